package treasury

import (
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// bookIndex adds a book's rules to its [model.Index], and connects both with the vault and the ledger.
type bookIndex struct {
	*Treasury
	*model.Index
	question   books.BookQuestion
	rules      *classify.Rules
	history    *classify.History
	oldRecords map[*model.Account][]oldRecord
	check      *books.BookCheck // cached by bookIndex.ledgerCheck
}

// emptyIndex returns an index that has no accounts and no rules.
func (t *Treasury) emptyIndex(q books.BookQuestion, b *books.BookBalance) *bookIndex {
	ix := model.NewIndex(b, vaultNames{t})
	return &bookIndex{
		Treasury:   t,
		Index:      ix,
		question:   q,
		history:    classify.NewHistory(ix),
		oldRecords: map[*model.Account][]oldRecord{},
	}
}

// vaultNames is the [model.NameReader] for a treasury's vault.
type vaultNames struct{ treasury *Treasury }

func (n vaultNames) Details(party string, commits []ledger.Hash) (books.PrivateDetails, error) {
	return n.treasury.Revealer().Details(party, commits)
}

func (n vaultNames) ByCommitments(commits []ledger.Hash, each func(int, *vault.Entry)) error {
	if n.treasury.Vault == nil { // A typed entry is also checked while the vault is locked.
		return nil
	}
	return n.treasury.Vault.ByCommitments(commits, each)
}

// indexAll is like [Treasury.indexBook], and reads the stored lines itself.
func (t *Treasury) indexAll(ctx context.Context, q books.BookQuestion, b *books.BookBalance, p problem.Progress) (*bookIndex, error) {
	stored, err := t.storedLines(b)
	if err != nil {
		return nil, err
	}
	return t.indexBook(ctx, q, b, stored, p)
}

// indexBook reads a book in one pass. The stored lines are those of [Treasury.storedLines]. It first
// converts the data of releases without a feed.
func (t *Treasury) indexBook(ctx context.Context, q books.BookQuestion, b *books.BookBalance, stored []*model.Line, p problem.Progress) (*bookIndex, error) {
	ix, err := t.indexLedger(ctx, q, b, stored, p)
	if err != nil {
		return nil, err
	}
	if err := ix.loadImports(); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(ix.OwnAccounts, ix.needsConversion) || q.Unjoined || b.RequireHistory() != nil {
		return ix, nil
	}

	if err := ix.convert(ctx); err != nil {
		return nil, err
	}
	return t.indexAll(ctx, q, b, p)
}

// indexLedger is like indexBook, but without the imports.
func (t *Treasury) indexLedger(ctx context.Context, q books.BookQuestion, b *books.BookBalance, stored []*model.Line, p problem.Progress) (*bookIndex, error) {
	return t.indexWith(q, b, stored, func(add func(*books.BookTransaction)) error {
		return t.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q}, p, func(one *books.BookTransaction) error {
			add(one)
			return nil
		})
	})
}

// indexWith is like indexBook, for the transactions that read supplies, and without the imports.
func (t *Treasury) indexWith(q books.BookQuestion, b *books.BookBalance, stored []*model.Line, read func(add func(*books.BookTransaction)) error) (*bookIndex, error) {
	ix := t.emptyIndex(q, b)
	rules, err := t.rulesOf(b)
	if err != nil {
		return nil, err
	}
	ix.rules = &rules.Rules

	renamed, err := t.reader().Attributions(b)
	if err != nil {
		return nil, err
	}
	if err := ix.Load(read, renamed.Of, stored); err != nil {
		return nil, err
	}
	return ix, nil
}
