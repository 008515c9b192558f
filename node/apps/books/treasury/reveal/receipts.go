package reveal

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Receipt describes an attached file.
type Receipt struct {
	Commit ledger.Hash `json:"commit"`
	Name   string      `json:"name,omitempty"` // "" if this node cannot read the file

	file vault.Person
}

// Receipts looks up the files behind commitments.
func (r Reader) Receipts(commits []ledger.Hash) (all []Receipt, err error) {
	for _, commit := range commits {
		one := Receipt{Commit: commit}
		opened, err := r.Reveal(commit)
		if err != nil {
			return nil, err
		}
		if opened != nil {
			one.Name, one.file = opened.Person.Name, opened.Person
		}
		all = append(all, one)
	}
	return all, nil
}

// ReceiptsOf lists the receipts of the transaction with a reference, or of the proposal with an ID.
func (r Reader) ReceiptsOf(ctx context.Context, q books.BookQuestion, of string, p problem.Progress) ([]Receipt, error) {
	found, missing := books.Search(ctx, r.Books, books.EntriesQuestion{BookQuestion: q, Ref: of, Limit: 1}, p)
	if missing == nil && of != "" {
		return r.Receipts(found.Entries[0].Attached)
	}
	proposals, err := books.Proposals(ctx, r.Books, q.Book, p)
	for i := range proposals {
		if one := &proposals[i].BookProposal; of != "" && books.Names(of, one.ID, "") {
			return r.Receipts(one.Attached)
		}
	}
	return nil, cmp.Or(err, missing)
}

// HasContent reports whether one of the receipts is a file with the given content.
func HasContent(receipts []Receipt, content []byte) bool {
	return slices.ContainsFunc(receipts, func(r Receipt) bool { return r.file.Describes(content) })
}
