package salvage

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

// Source is a copy of a ledger, which may be damaged or incomplete.
type Source struct {
	name string
	read func(ctx context.Context, visit func(item) error) error // can be called repeatedly

	doubts func(*ledger.Header) bool // doubts may be nil; see [Source.Doubting].
}

// Doubting returns a source whose log may end in entries that their writer has since replaced. If
// doubts is true for an entry, the entry is used only if its hash is already known, or if a later
// entry of the same log is used.
func (source Source) Doubting(doubts func(*ledger.Header) bool) Source {
	source.doubts = doubts
	return source
}

// Entries calls visit for each entry of the network g in the source, unless known reports true for it,
// or it is invalid. Entries come in any order, and may repeat. visit may keep them.
func (source Source) Entries(
	ctx context.Context, g *ledger.Genesis, known func(*ledger.Entry) (bool, error), visit func(*ledger.Entry) error,
) error {
	checker := ledger.Checker{Genesis: g}
	return source.read(ctx, func(it item) error {
		if it.kind != ledger.EntryItem {
			return nil
		}
		e, err := ledger.DecodeEntry(bytes.Clone(it.encoded))
		if err != nil || e.Header.Network != g.Network() {
			return nil
		}

		// Verifying a signature takes longer than a lookup, so it comes last.
		if skip, err := known(e); skip || err != nil {
			return err
		}
		if !isValid(&checker, e) {
			return nil
		}
		return visit(e)
	})
}

// item is an unverified entry or piece of evidence. Its bytes are valid only during the visit.
type item struct {
	kind    ledger.ItemKind
	encoded []byte
	arrival []byte // the local metadata of a [raw.Value]; nil if unknown
	version uint64 // see [pebbledb.Row]
}

// Database returns the source for a ledger's database directory. A missing directory is empty.
func Database(dir string) Source { return databaseSource(newLedgerScanner(), dir) }

func newLedgerScanner() *pebbledb.Scanner {
	return &pebbledb.Scanner{Prefixes: []string{raw.PrefixBranch, raw.PrefixEntry, raw.PrefixEvidence}}
}

// databaseSource returns the source for the ledger in a database directory.
func databaseSource(s *pebbledb.Scanner, dir string) Source {
	return Source{name: dir, read: func(ctx context.Context, visit func(item) error) error {
		return s.ScanDir(ctx, dir, func(r pebbledb.Row) error {
			if r.Fragment {
				return visitCarved(ctx, r.Value, visit)
			}
			if bytes.HasPrefix(r.Key, []byte(raw.PrefixEvidence)) {
				return visit(item{kind: ledger.EvidenceItem, encoded: r.Value})
			}
			v, err := raw.ParseValue(r.Value)
			if err != nil {
				s.Skipped = true
				return nil
			}

			found := item{kind: ledger.EntryItem, encoded: v.Entry, version: r.Version}
			if bytes.HasPrefix(r.Key, []byte(raw.PrefixEntry)) { // a side branch has no positions
				found.arrival = r.Value[:raw.ValuePrefix]
			}
			return visit(found)
		})
	}}
}

// Saved returns the source for the entries that a rebuild has saved in a ledger's database directory.
func Saved(dir string) Source { return savedSource(newSavedScanner(), dir) }

func newSavedScanner() *pebbledb.Scanner { return &pebbledb.Scanner{Prefixes: []string{prefixSaved}} }

// savedSource returns the source for the entries that a rebuild has saved in a database directory.
func savedSource(s *pebbledb.Scanner, dir string) Source {
	saved := filepath.Join(dir, SavedDir)
	return Source{name: saved, read: func(ctx context.Context, visit func(item) error) error {
		return s.ScanDir(ctx, saved, func(r pebbledb.Row) error {
			if r.Fragment {
				return visitCarved(ctx, r.Value, visit)
			}
			return visit(item{kind: ledger.EntryItem, encoded: r.Value})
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
