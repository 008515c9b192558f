package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// A backup holds one network. When the parties change, backups continue in a subdirectory that is
// named after the new network. It includes the final ledgers of the earlier networks, so it is
// complete by itself.

// earlierPrefix begins the part name of an earlier network's ledger.
const earlierPrefix = "earlier-"

// dirFor returns the directory for a node's backup: root, unless that has the backup of an earlier
// network.
func dirFor(root string, n *Node) string {
	own := filepath.Join(root, n.Store.Genesis().Network().Short())
	if _, err := os.Lstat(filepath.Join(own, ManifestFile)); err == nil {
		return own
	}
	if m, err := Read(root); err == nil && slices.Contains(n.Predecessors, m.Held.Network) {
		return own
	}
	return root
}

// newestDir returns root, or the subdirectory with the backup of its latest successor network.
func newestDir(root string) string {
	dir, most := root, 0
	if m, err := Read(root); err == nil {
		most = m.Predecessors
	}
	all, _ := os.ReadDir(root) // the caller reports an unreadable directory
	for _, e := range all {
		sub := filepath.Join(root, e.Name())
		if _, err := os.Lstat(filepath.Join(sub, ManifestFile)); err != nil || len(e.Name()) != len(ledger.Hash{}.Short()) {
			continue
		}
		m, err := Read(sub)
		if err != nil {
			return sub // falling back to an older network would hide the damage
		}
		if m.Predecessors > most {
			dir, most = sub, m.Predecessors
		}
	}
	return dir
}

// earlier writes the final ledgers of earlier networks that the backup lacks, and keeps the others.
func (w *writer) earlier(ctx context.Context, _ *store.Held) error {
	for _, r := range w.Earlier {
		part := earlierPrefix + r.Genesis().Network().Short() + ".entries"
		if there := w.last.of(part); len(there) == 1 && there[0].check(ctx, w.dir) == nil {
			w.next.Files = append(w.next.Files, there[0])
			continue
		}
		if err := w.add(ctx, part+compressedSuffix, compressed(func(out io.Writer) error {
			_, err := r.ExportEntries(ctx, out, nil)
			return err
		})); err != nil {
			return err
		}
	}
	return w.keepLostLedgers(ctx)
}

// keepLostLedgers keeps the earlier ledgers that only the backup still has.
func (w *writer) keepLostLedgers(ctx context.Context) error {
	if w.last == nil {
		return nil
	}
	for _, f := range w.last.Files {
		if !isEarlier(f.part()) || len(w.next.of(f.part())) > 0 {
			continue
		}
		if err := f.check(ctx, w.dir); err != nil {
			return fmt.Errorf("neither this node nor its backup has an intact ledger of an earlier network: %w", err)
		}
		w.Logger.Warn("this node's ledger of an earlier network is missing or damaged; the backup keeps its copy", "file", f.Name)
		w.next.Files = append(w.next.Files, f)
	}
	return nil
}

func isEarlier(part string) bool { return strings.HasPrefix(part, earlierPrefix) }

// restoreEarlier imports an earlier network's ledger. The node checks its digest when it opens it.
func restoreEarlier(ctx context.Context, f *File, from, data string, o *RestoreOptions) (err error) {
	g, err := f.genesis(from)
	if err != nil {
		return err
	}
	d, err := stageLedger(ctx, o.EarlierData(data, g.Network()), g, o.Ledger)
	if err != nil {
		return err
	}
	_, err = importSegment(ctx, d.Store, f, from, func(uint64) {})
	return errors.Join(err, d.Close())
}
