package ballots

import (
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
)

// TestMustCite: a record cites the newest of what it needs of each log, and nothing of its own.
func TestMustCite(t *testing.T) {
	t.Parallel()
	own, alice, bob := ledgertest.Origin("own"), ledgertest.Origin("alice"), ledgertest.Origin("bob")
	p := &recordPlan{Acted: &Acted{}}
	for _, at := range []election.Place{{Origin: alice, Seq: 4}, {Origin: own, Seq: 9}, {Origin: bob, Seq: 1}, {Origin: alice, Seq: 7}, {Origin: alice, Seq: 2}} {
		p.cites(own, at)
	}
	if len(p.MustCite) != 2 || p.MustCite[0].Seq != 7 || p.MustCite[1].Seq != 1 {
		t.Errorf("cites %v", p.MustCite)
	}
}
