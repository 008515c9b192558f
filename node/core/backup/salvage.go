package backup

import (
	"io"

	"pyvnode/ledger"
	"pyvnode/ledger/salvage"
)

// Ledgers returns the backup's copies of a network's ledger, newest first. final has those that were
// made after the network had ended. Ledgers are not encrypted, and their entries are signed, so a reader
// needs neither a key nor intact files.
func (c *Catalog) Ledgers(network ledger.Hash) (final, others []salvage.Source) {
	seen := map[string]bool{}
	add := func(to []salvage.Source, files []File) []salvage.Source {
		if len(files) == 0 || seen[files[len(files)-1].Name] { // a newer generation continues this one
			return to
		}

		var readers []salvage.File
		for _, f := range files {
			seen[f.Name] = true
			readers = append(readers, func(use func(io.Reader) error) error { return f.read(c.dir, use) })
		}
		return append(to, salvage.EntryFiles("the backup in "+c.dir, network, readers...))
	}

	for _, m := range c.Generations {
		final = add(final, m.of(earlierPart(network)))
		if m.Held.Network == network {
			others = add(others, m.of(segment))
		}
	}
	return final, others
}
