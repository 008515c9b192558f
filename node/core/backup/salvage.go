package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// Copies are the copies of one network's ledger from which a rebuild fills holes.
type Copies struct {
	Final     []salvage.Source // made after the network had ended
	Others    []salvage.Source
	Leftovers []salvage.Source // see [salvage.Options.Leftovers]
}

// Ledgers returns the backup's copies of a network's ledger, newest first. Their entries are signed, so
// the files need not be intact. They are encrypted with the keys that [ListWith] was given.
func (c *Catalog) Ledgers(network ledger.Hash) (copies Copies) {
	seen := map[string]bool{}
	add := func(to []salvage.Source, files []File) []salvage.Source {
		if len(files) == 0 || seen[files[len(files)-1].Name] { // a newer generation continues this one
			return to
		}
		for _, f := range files {
			seen[f.Name] = true
		}
		return append(to, c.sourceOf(network, files))
	}

	for _, m := range c.Generations {
		copies.Final = add(copies.Final, m.of(earlierPart(network)))
		copies.Others = add(copies.Others, m.of(incompletePart(network)))
		if m.Held.Network == network {
			copies.Others = add(copies.Others, m.of(segment))
			copies.Leftovers = add(copies.Leftovers, m.of(savedPart))
		}
	}
	return copies
}

// DescribeOlderCopy tells the operator how to read the newest intact generation that was made while
// an earlier network was the current one. It returns "" if there is none with entries.
//
// Such a generation cannot replace the network's final ledger, because a node reads an earlier
// ledger only if it has the digest that its successor names.
func (c *Catalog) DescribeOlderCopy(ctx context.Context, network ledger.Hash) string {
	for _, m := range c.Generations {
		if m.Held.Network != network || m.Entries == 0 || !c.intact(ctx, m.of(segment)...) {
			continue
		}
		return fmt.Sprintf("keep the backup in %s: its generation %d has %s of the earlier network %s, as of %s. "+
			"To read them, restore that generation without secrets into another directory, and do not start a node there",
			c.dir, m.Number, problem.Plural(m.Entries, "entry", "entries"), network.Short(), FormatTime(m.LedgerTime()))
	}
	return ""
}

// Saved returns the entries that a rebuild had saved, but could not store yet, when the generation was
// written. It returns nil if there were none.
func (r *Result) Saved() []salvage.Source {
	files := r.of(savedPart)
	if len(files) == 0 {
		return nil
	}
	return []salvage.Source{r.catalog.sourceOf(r.Held.Network, files)}
}

// sourceOf returns the source for entry files of the backup.
func (c *Catalog) sourceOf(network ledger.Hash, files []File) salvage.Source {
	var readers []salvage.File
	for _, f := range files {
		readers = append(readers, func(use func(io.Reader) error) error { return c.read(f, use) })
	}
	return salvage.EntryFiles("the backup in "+c.dir, network, readers...)
}

// saved backs up the entries that a rebuild has saved, and that the new generation's ledger lacks.
func (w *writer) saved(ctx context.Context) error {
	database := filepath.Join(w.Data, store.LedgerDir)
	if !salvage.HasSaved(database) {
		return nil
	}

	files, err := w.addEntries(ctx, savedPart, w.Store.Genesis(), func(p *pieceWriter) (err error) {
		if w.next.FormerHeads, err = salvage.FormerHeads(ctx, database); err != nil {
			return err
		}
		if err := p.begin(); err != nil { // a restore takes the former heads only with a file
			return err
		}
		return salvage.EachSaved(ctx, database, w.next.Held.Frontier, p.Write)
	})
	if errors.As(err, new(sourceError)) {
		w.warn("the entries that a rebuild has saved are not in the backup, so rebuild again: %v", err)
		return nil
	}
	w.next.Files = append(w.next.Files, files...)
	return err
}
