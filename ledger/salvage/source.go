package salvage

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
)

// Source is a copy of a ledger, which may be damaged or incomplete.
type Source struct {
	name string
	read func(ctx context.Context, visit func(item) error) error // can be called repeatedly

	doubts func(*ledger.Header) bool // may be nil
}

// Doubting returns a source whose log may end in entries that their writer has since replaced. An entry
// for which doubts is true is used only if its hash is known, or the source has a later one that is used.
func (source Source) Doubting(doubts func(*ledger.Header) bool) Source {
	source.doubts = doubts
	return source
}

// errFoundMore ends the search of [Source.HasMoreThan].
var errFoundMore = errors.New("found an entry that the ledger lacks")

// HasMoreThan reports whether the source has a valid entry of the network of s that s lacks.
func (source Source) HasMoreThan(ctx context.Context, s *store.Store) (bool, error) {
	checker := ledger.Checker{Genesis: s.Genesis()}
	err := source.read(ctx, func(it item) error {
		if it.kind != ledger.EntryItem {
			return nil
		}
		e, err := ledger.DecodeEntry(it.encoded)
		if err != nil {
			return nil
		}

		held, err := s.Get(ctx, store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq})
		switch {
		case err != nil && !errors.Is(err, store.ErrNotFound):
			return err
		case err == nil && held.Hash == e.Hash, !isValid(&checker, e):
			return nil
		}
		return errFoundMore
	})
	if errors.Is(err, errFoundMore) {
		return true, nil
	}
	return false, err
}

// item is an unverified entry or piece of evidence. Its bytes are valid only during the visit.
type item struct {
	kind    ledger.ItemKind
	encoded []byte
	arrival []byte // the local metadata of a [raw.Value]; nil if unknown
	version uint64 // see [row]
}

// Database returns the source for a ledger's database directory. A missing directory is empty.
func Database(dir string) Source {
	prefixes := []string{raw.PrefixBranch, raw.PrefixEntry, raw.PrefixEvidence}
	return Source{name: dir, read: func(ctx context.Context, visit func(item) error) error {
		return scanFiles(ctx, dir, prefixes, func(r row) error {
			if bytes.HasPrefix(r.key, []byte(raw.PrefixEvidence)) {
				return visit(item{kind: ledger.EvidenceItem, encoded: r.value})
			}
			v, err := raw.ParseValue(r.value)
			if err != nil {
				return nil
			}

			found := item{kind: ledger.EntryItem, encoded: v.Entry, version: r.version}
			if bytes.HasPrefix(r.key, []byte(raw.PrefixEntry)) { // a side branch has no positions
				found.arrival = r.value[:raw.ValuePrefix]
			}
			return visit(found)
		})
	}}
}

// File calls use with the content of an entry file.
type File = func(use func(io.Reader) error) error

// EntryFiles returns the source for entry files that together hold one history of a network. After
// damage in one file, it goes on with the next.
func EntryFiles(name string, network ledger.Hash, files ...File) Source {
	return Source{name: name, read: func(ctx context.Context, visit func(item) error) (first error) {
		for _, file := range files {
			err := file(func(in io.Reader) error { return readEntryFile(ctx, in, network, visit) })
			first = cmp.Or(first, err)
		}
		return first
	}}
}

func readEntryFile(ctx context.Context, in io.Reader, network ledger.Hash, visit func(item) error) error {
	f, err := ledger.NewEntryFileReader(in)
	for f != nil && f.Genesis().Network() != network {
		f, err = f.Predecessor()
	}
	if f == nil {
		return err
	}

	for ctx.Err() == nil {
		kind, encoded, err := f.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := visit(item{kind: kind, encoded: encoded}); err != nil {
			return err
		}
	}
	return ctx.Err()
}
