package model

import (
	"encoding/json"
	"testing"

	"pyvnode/node/apps/books/bank"
)

// TestLineStoresNoFieldOfARun fails if a new exported field lacks its JSON tag, and so would reach the vault.
func TestLineStoresNoFieldOfARun(t *testing.T) {
	t.Parallel()
	l := &Line{Line: &bank.Line{Who: "Ann Lee"}, LineState: LineState{Distinct: true}, Ref: "b-1"}
	l.Prepare()

	got, err := json.Marshal(l)
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"source":null,"distinct":true,"aligned":false}`
	if string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
