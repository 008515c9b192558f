package storetest

import (
	"errors"
	"testing"

	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
)

// Evidence builds evidence from the error with which a store rejected an entry. It returns nil if
// the error proves no misbehavior.
func Evidence(tb testing.TB, s *store.Store, refused error) *proof.Evidence {
	tb.Helper()
	var fork *store.ForkError
	var double *store.DoubleCitationError
	var ev *proof.Evidence
	var err error
	switch {
	case errors.As(refused, &fork):
		ev, err = proof.Fork(s.Genesis(), fork.Held, fork.Other)
	case errors.As(refused, &double):
		ev, err = s.ProveDoubleCitation(tb.Context(), double)
	}
	if err != nil {
		tb.Fatal(err)
	}
	return ev
}
