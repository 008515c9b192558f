package datadir

import (
	"context"
	"errors"

	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// MissingWarnings warns that results are incomplete if r lacks an earlier ledger. A second warning
// follows if the reason is damage.
func MissingWarnings(r *records.Reader) []health.Warning {
	missing := r.Missing(context.Background())
	if missing == nil {
		return nil
	}

	incomplete := health.Warning{
		Reason:  problem.EarlierMissing,
		Message: "older records are left out: this copy has no intact ledger of the earlier network " + missing.Network.Short(),
		Hint:    "a running node fetches the ledger from any peer that has it; or import another party's export",
	}
	damaged := !isUnfetched(missing) && NeedsRebuild(missing.Cause)
	if damaged || hasNoPartyToAsk(r, missing) {
		incomplete.Hint = problem.HintRebuild
		incomplete.ToDo = problem.Do(problem.RebuildLedger)
	}
	if !damaged {
		return []health.Warning{incomplete}
	}

	return []health.Warning{incomplete, {
		Reason:  "damaged-ledger",
		Message: missing.Error(),
		Hint:    problem.HintRebuild,
		ToDo:    problem.Do(problem.RebuildLedger),
		Grave:   true,
	}}
}

// checkEarlierLost returns an error if r lacks an earlier ledger. A ledger that the node has not
// fetched yet is no error, as long as there is a party to fetch it from.
func checkEarlierLost(ctx context.Context, r *records.Reader) error {
	missing := r.Missing(ctx)
	if missing == nil || (isUnfetched(missing) && !hasNoPartyToAsk(r, missing)) {
		return nil
	}
	return missing
}

// isUnfetched reports whether the node has no copy of an earlier ledger, or only one that is not final.
// Both are normal after joining a network, and after a change of parties.
func isUnfetched(missing *records.MissingError) bool {
	return errors.As(missing.Cause, new(*records.NoLedgerError)) || explain.Error(missing.Cause).Reason == "wrong-digest"
}

// hasNoPartyToAsk reports whether r's node is the only party, so that nobody can send it the
// missing ledger. It reports false if the earlier network's parties did not certify the change,
// because the node may then never have had that ledger.
func hasNoPartyToAsk(r *records.Reader, missing *records.MissingError) bool {
	own, hasKey := r.Own()
	return missing.Certified && hasKey && r.Genesis().OnlyWriter(own)
}
