package ballots

import (
	"context"
	"fmt"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
)

// OlderRulesWarning is shown for a ballot that does not require share proofs, until it is closed.
const OlderRulesWarning = "this vote has older counting rules, which accept a decryption without proof: " +
	"unless enough trustees add their proofs at the close, one of them could change the totals unnoticed"

const unprovedWarning = "the decryption is unproved: these totals rest on the trustees' word. " +
	"One of them, with one voting card, could have changed them"

const contradictedAlarm = "ALARM: the totals are contradicted by the trustees' proofs, and must not be used"

// decryptionWarnings returns the warning about unproved totals or the alarm about contradicted ones,
// if either applies.
func decryptionWarnings(r *election.Result, parties ledger.Parties) []string {
	switch r.Sealed.Decryption() {
	case election.DecryptionUnproved:
		return []string{fmt.Sprintf("%s. There is no proof from %s. An upgraded node adds its proof if it has its key share; "+
			"with fewer than %d left, the totals stay unproved for good",
			unprovedWarning, parties.List(r.Sealed.Unproved), r.Definition.Sealed.Threshold)}
	case election.DecryptionContradicted:
		return []string{contradictedAlarm + ". The proved totals are " + provedTotals(r)}
	}
	return nil
}

// provedTotals describes the totals of the proved shares.
func provedTotals(r *election.Result) string {
	var questions []string
	for i, q := range r.Definition.Questions {
		totals := r.Sealed.Proved.Totals[i]
		var options []string
		for n, o := range q.Options {
			options = append(options, fmt.Sprintf("%q %d", o.Label, totals[n+1]))
		}
		questions = append(questions, fmt.Sprintf("%s: %s, blank %d", q.ID, strings.Join(options, ", "), totals[0]))
	}
	return strings.Join(questions, "; ")
}

// addDecryption adds whether the totals of r are proved.
func (t *Tally) addDecryption(r *election.Result) {
	t.Decryption = r.Sealed.Decryption()
	if t.Decryption == election.DecryptionContradicted {
		t.ProvedTotals = r.Sealed.Proved.Totals
	}
}

// refuseContradicted refuses to build on totals that are known to be wrong.
func refuseContradicted(b BallotName, state election.Decryption) error {
	if state != election.DecryptionContradicted {
		return nil
	}
	return problem.Refuse(problem.ClassBad, "contradicted", "your statutes decide whether to vote again; see the proved totals",
		"the totals of %q are contradicted by the trustees' proofs", b.Title).Try(problem.CountBallot, b.Short())
}

// warnOfOlderRules warns an officer of a ballot whose rules do not require share proofs.
func (p *recordPlan) warnOfOlderRules(d *election.Definition) {
	if d.AcceptsUnproved() {
		p.warns(OlderRulesWarning)
	}
}

// certificateWarnings returns the warning about a certificate whose signers state no proof.
func certificateWarnings(state election.Decryption) []string {
	if state != election.DecryptionUnproved {
		return nil
	}
	return []string{"the secret totals were unproved when this was signed, so one trustee could have changed them: " +
		"check the tally of a current ledger, or the archive with verify.py count --require-proof"}
}

// ProofsOf returns the file of share proofs that accompanies a secret ballot's archive.
func ProofsOf(ctx context.Context, e Reader, q BallotQuestion, p problem.Progress) ([]byte, error) {
	t, err := e.Tally(ctx, TallyQuestion{BallotQuestion: q, Proofs: true}, p)
	switch {
	case err != nil:
		return nil, err
	case t.Sealed == nil:
		return nil, problem.Refuse(problem.ClassFailure, "not-secret", "", "the ballot is not secret, so nothing was decrypted")
	case t.Sealed.Hides():
		return nil, notOpen(t.BallotName, "there are no proofs", t.Secrecy())
	}
	return t.Proofs, nil
}
