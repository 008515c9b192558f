package bookvault

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/vault"
)

// Reader reads the private data of books, and cannot change it.
type Reader struct {
	vault *vault.Vault
}

// NewReader returns a reader of a vault, which may be nil.
func NewReader(v *vault.Vault) Reader { return Reader{v} }

// IsOpen reports whether there is an unlocked vault to read.
func (r Reader) IsOpen() bool { return r.vault != nil }

// Get returns an entry by its ID. The vault must be open.
func (r Reader) Get(id uuid.UUID) (vault.Entry, error) { return r.vault.Get(id) }

// Reveal opens a commitment. The vault must be open.
func (r Reader) Reveal(commit ledger.Hash) (vault.Revelation, error) { return r.vault.Reveal(commit) }

// Match searches a book's people and its banks' descriptions for a text. The vault must be open.
func (r Reader) Match(b *books.BookBalance, text string) ([]vault.Match, error) {
	return r.vault.Match(text, StatementNote, b.VaultKeys()...)
}

// ByCommitments calls each for the commitments whose entries the vault has. The vault must be open.
func (r Reader) ByCommitments(commits []ledger.Hash, each func(index int, e *vault.Entry)) error {
	return r.vault.ByCommitments(commits, each)
}

// Store is a [Reader] that also adds and erases entries. Writing needs an open vault.
type Store struct {
	Reader
}

// NewStore returns a store in a vault, which may be nil.
func NewStore(v *vault.Vault) Store { return Store{NewReader(v)} }

// Put adds entries. More than [vault.MaxBatch] of them take several writes.
func (s Store) Put(ctx context.Context, entries []vault.Entry) error {
	for some := range slices.Chunk(entries, vault.MaxBatch) {
		if _, err := s.vault.Put(ctx, some...); err != nil {
			return err
		}
	}
	return nil
}

// Replace erases some entries and adds others, in one atomic write.
func (s Store) Replace(ctx context.Context, erase []uuid.UUID, add []vault.Entry) error {
	if len(erase) == 0 && len(add) <= vault.MaxBatch { // appending is much cheaper than rewriting
		return s.Put(ctx, add)
	}
	_, err := s.vault.Replace(ctx, erase, add)
	return err
}

// Forget erases entries. It cleans up after other writes, so it ignores cancellation.
func (s Store) Forget(ctx context.Context, ids []uuid.UUID) (err error) {
	if len(ids) > 0 {
		_, err = s.vault.Forget(context.WithoutCancel(ctx), ids...)
	}
	return err
}
