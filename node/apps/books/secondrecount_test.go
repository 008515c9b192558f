package books_test

import (
	"bytes"
	"testing"

	"pyvnode/ledger/handover"
	"pyvnode/ledger/recounttest"
	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
)

// The Python verifier follows a book that nodes have carried through two certified changes of parties.
func TestSecondRecountFollowsHandovers(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	n := reliefNetwork(t)
	n.act("alice", books.BookAct{Pledge: &books.NewPromise{Amount: "40", Asset: "USD/2"}}, books.BookAct{Close: "2026-01-31"})
	for _, ref := range []string{"R1", "R2"} {
		n = n.next(&handover.Terms{}, "alice", "bob", "carol")
		n.carry("alice")
		n.act("alice", refund(ref, "G1", "4"))
	}

	var file bytes.Buffer
	_, err := n.parties["alice"].ExportChain(t.Context(), &file, nil)
	nodetest.Must(t, err)
	report := recounttest.NewVerifier(t).Compare("handovers", file.Bytes())
	if report.Fails || len(report.Networks) != 3 {
		t.Errorf("the recount has %d networks, and failing is %t", len(report.Networks), report.Fails)
	}
}
