package backup

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// A backup's ledgers have only the entries that their digests cover. The node's other entries, such as
// those that a fork has hidden, go into separate files. A generation shares these files with the last
// one and adds to them, so the entries stay even if the node loses them.

// DroppedDir is the subdirectory of a data directory into which those files are restored.
const DroppedDir = "dropped"

// droppedPart returns the part name of the files with a network's dropped entries.
func droppedPart(network ledger.Hash) string { return droppedPrefix + network.Short() + ".entries" }

func (f *File) isDropped() bool { return strings.HasPrefix(f.part(), droppedPrefix) }

// dropped backs up the dropped entries of all networks.
func (w *writer) dropped(ctx context.Context) error {
	for _, f := range w.last.Files {
		if !f.isDropped() || !w.intact(ctx, f) {
			continue
		}
		carried, err := w.carryEntries(ctx, []File{f})
		if errors.As(err, new(sourceError)) {
			w.warn("only generation %d still has some dropped records: %v", w.last.Number, problem.MessageOf(err))
		} else if err != nil {
			return err
		}
		w.next.Files = append(w.next.Files, carried...)
	}

	var ledgers []*store.Store
	if w.damage == nil { // otherwise it is unknown which entries the ledger has
		ledgers = append(ledgers, w.Store)
	}
	for _, r := range slices.Concat(w.Earlier, w.Incomplete) {
		ledgers = append(ledgers, r.Store())
	}

	for _, s := range ledgers {
		err := w.addDropped(ctx, s)
		if errors.As(err, new(sourceError)) {
			w.warn("dropped records of network %s may be missing from the backup: %v", s.Genesis().Network().Short(), err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// addDropped writes the dropped entries of one network that the generation lacks, if any.
func (w *writer) addDropped(ctx context.Context, s *store.Store) error {
	g := s.Genesis()
	part := droppedPart(g.Network())

	saved := map[ledger.Hash]bool{}
	noteSaved := func(e *ledger.Entry) (bool, error) {
		saved[e.Hash] = true
		return true, nil
	}
	if err := w.sourceOf(g.Network(), w.next.of(part)).Entries(ctx, g, noteSaved, nil); err != nil {
		return sourceError{err}
	}

	remains := salvage.Remains{
		Sources: w.Remains,
		Warn:    func(err error) { w.warn("dropped records may be missing from the backup: %v", err) },
	}
	files, err := w.addEntries(ctx, part, g, func(p *pieceWriter) error {
		return salvage.EachUncovered(ctx, s, remains, saved, p.Write)
	})
	w.next.Files = append(w.next.Files, files...)
	return err
}

// RestoreDropped copies the newest generation's files with dropped entries into a data directory, unless
// they are there already.
func (c *Catalog) RestoreDropped(ctx context.Context, data string) error {
	return c.restoreDropped(ctx, c.Generations[0], data)
}

// restoreDropped copies a generation's files with dropped entries into [DroppedDir]. It
// names each after its hash, because files from several backups can meet there.
func (c *Catalog) restoreDropped(ctx context.Context, m *Manifest, data string) error {
	dir := filepath.Join(data, DroppedDir)
	for _, f := range m.Files {
		path := filepath.Join(dir, f.SHA256.Short()+".entries")
		if !f.isDropped() || durable.Exists(path) {
			continue
		}
		if err := f.check(ctx, c.dir); err != nil {
			return err
		}

		if err := durable.MkdirAll(dir); err != nil {
			return err
		}
		if err := durable.Give(dir, data); err != nil {
			return err
		}
		if err := c.read(f, func(in io.Reader) error { return copyEntryFile(path, in) }); err != nil {
			return err
		}
	}
	return nil
}

// copyEntryFile copies entry by entry, so that a small hostile file cannot expand into a disk full of zeros.
func copyEntryFile(path string, in io.Reader) error {
	from, err := ledger.NewEntryFileReader(in)
	if err != nil {
		return err
	}
	f, err := durable.Create(path, durable.Private)
	if err != nil {
		return err
	}
	defer func() { _ = f.Abort() }() // no-op after Commit
	if err := durable.Give(f.Name(), filepath.Dir(path)); err != nil {
		return err
	}
	to, err := ledger.NewEntryFileWriter(f, from.Genesis())
	if err != nil {
		return err
	}

	copied := map[ledger.Hash]bool{}
	for {
		_, encoded, err := from.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		e, err := ledger.DecodeEntry(encoded)
		if err != nil {
			return err
		}
		if copied[e.Hash] {
			return errors.New("it has an entry twice")
		}

		copied[e.Hash] = true
		if err := to.Write(e); err != nil {
			return err
		}
	}

	if err := to.Close(); err != nil {
		return err
	}
	return f.Commit()
}
