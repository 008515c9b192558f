package books_test

import (
	"errors"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest/treasurytest"
)

func TestProposalCannotPublishItsDebtsName(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	proposal := &books.NewTransaction{Debt: books.DebtRepay, Settles: "B50", Purpose: "for Best Builders"}
	act := books.BookAct{Book: "Relief", Propose: proposal}
	_, err := b.treasury.Act(t.Context(), act, treasury.Private{}, nil)
	treasurytest.ExpectRefusal(t, err, "private name")

	locked := treasury.Treasury{Books: b.treasury.Books, Locked: true}
	if _, err := locked.Write(t.Context(), act, nil); !errors.Is(err, vault.ErrLocked) {
		t.Errorf("while the vault is locked: got %v", err)
	}
}
