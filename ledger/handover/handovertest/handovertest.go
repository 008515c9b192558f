// Package handovertest builds handovers for tests, with the named parties of package ledgertest.
//
// This package is internal to pyvnode, and can change with every release.
package handovertest

import (
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
)

// Terms returns proposer's terms for succeeding old with doc.
func Terms(tb testing.TB, old *ledger.Genesis, proposer string, doc ledger.GenesisDoc) *handover.Terms {
	tb.Helper()
	doc.Predecessor = &ledger.Predecessor{Network: old.Network(), Digest: handover.Placeholder}
	return &handover.Terms{Proposer: ledgertest.Origin(proposer), Genesis: string(ledgertest.Genesis(tb, doc).Bytes())}
}

// Extend returns c with a link to doc, which names the cut with the given digest. The link is
// certified if the signers are a quorum.
func Extend(tb testing.TB, c *handover.Chain, doc ledger.GenesisDoc, digest ledger.Hash, signers ...string) *handover.Chain {
	tb.Helper()
	old := c.Last().Network()
	doc.Predecessor = &ledger.Predecessor{Network: old, Digest: digest}
	next := ledgertest.Genesis(tb, doc)
	signatures := map[ledger.Origin]handover.Signature{}
	for _, name := range signers {
		signatures[ledgertest.Origin(name)] = handover.Sign(ledgertest.Key(name), old, handover.ActionSign, next.Network())
	}
	c, err := c.Extend(next, signatures)
	if err != nil {
		tb.Fatal(err)
	}
	return c
}

// Record returns party's signed record of an action on the terms. The digest matters only for
// [handover.ActionSign].
func Record(tb testing.TB, old *ledger.Genesis, party string, action handover.Action, t *handover.Terms, digest ledger.Hash) *handover.Record {
	tb.Helper()
	raw, err := t.Encode()
	if err != nil {
		tb.Fatal(err)
	}
	r := &handover.Record{Action: action, Proposal: handover.ProposalID(raw)}
	subject := r.Proposal
	switch action {
	case handover.ActionPropose:
		r.Terms = raw
	case handover.ActionSign:
		next, err := t.Successor(digest)
		if err != nil {
			tb.Fatal(err)
		}
		r.Digest, subject = digest, next.Network()
	}
	r.Sig = handover.Sign(ledgertest.Key(party), old.Network(), action, subject)
	return r
}

// Draft is like [Record] for the actions before the cut, and returns the record ready to append.
func Draft(tb testing.TB, old *ledger.Genesis, party string, action handover.Action, t *handover.Terms) *ledger.Draft {
	tb.Helper()
	checker := ledger.Checker{Genesis: old}
	d, err := checker.Draft(handover.Kind, ledgertest.Fresh(tb, Record(tb, old, party, action, t, ledger.Hash{}).Payload()))
	if err != nil {
		tb.Fatal(err)
	}
	return d
}
