package ballots

import "pyvnode/ledger/election"

// rulesFor returns the version of the counting rules for a new ballot, which amends former unless that
// is nil. The version depends on the definitions alone. If it depended on what other nodes support, a
// party could remove a secret ballot's proofs by staying offline.
func rulesFor(d *election.Definition, former *ballotState) int {
	// An amendment does not change what the trustees of an existing ballot have agreed to.
	staysUnproved := former != nil && former.AcceptsUnproved()
	if (d.Trustees() != nil || d.Meeting != nil) && !staysUnproved {
		return election.ProofRulesVersion
	}
	return max(election.StatutesRulesVersion, d.OldestRules())
}
