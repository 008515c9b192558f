package recounttest

import (
	"bytes"
	"slices"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recount"
)

// checkRecount fails the test unless package recount, which works without a store, agrees with the
// report of a node's counters on the same file.
func checkRecount(tb testing.TB, name string, file []byte, want *Report) {
	tb.Helper()
	l, err := recount.Read(tb.Context(), bytes.NewReader(file), recount.Options{})
	must(tb, err)
	ballots, err := l.Ballots(tb.Context(), record.ContentID{})
	must(tb, err)

	fails := slices.ContainsFunc(ballots, func(b recount.Ballot) bool { return len(b.Failures) > 0 })
	for _, n := range want.Networks {
		for entry, agrees := range n.Signed {
			if !agrees && !fails {
				tb.Errorf("%s: the recount misses the false signature in entry %v", name, entry)
			}
		}
		for _, got := range ballots {
			if b := n.Ballots[got.ID]; got.Network == n.Network && b != nil && !agrees(&got, b) {
				tb.Errorf("%s: the recount of %q gives %v, and a node %v", name, got.Title, got.Digest, b.Digest)
			}
		}
		for id, b := range n.Books {
			got := l.Books(id)
			if len(got) != 1 || (got[0].Agreeing == 0 && got[0].Transactions != b.Transactions) {
				tb.Errorf("%s: the recount of %q gives %+v, and a node %d transactions", name, b.Title, got, b.Transactions)
			}
		}
	}
}

// agrees compares the results of a ballot that is closed in the whole ledger. The recount also accepts
// a close that is not backed yet.
func agrees(got *recount.Ballot, want *Ballot) bool {
	document, err := election.ParseDocument(want.Document)
	switch {
	case err != nil || document.Close == nil:
		return true
	case got.Skipped != "":
		return got.Sealed != nil && want.Decryption == ""
	case got.Meeting != nil:
		return want.SummaryDigest == nil || bytes.Contains(want.SummaryDigest, []byte(got.Digest.String()))
	}
	return got.Digest == want.Digest
}
