package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// earlierPart returns the part name of an earlier network's final ledger.
func earlierPart(network ledger.Hash) string { return earlierPrefix + network.Short() + ".entries" }

// incompletePart returns the part name of a copy of an earlier network's ledger that is not final.
func incompletePart(network ledger.Hash) string {
	return incompletePrefix + network.Short() + ".entries"
}

// earlierStore returns the store that an earlier ledger's part is restored to.
func earlierStore(part string) string {
	network := strings.TrimSuffix(strings.TrimPrefix(part, earlierPrefix), ".entries")
	return path.Join(store.EarlierDir, network, store.LedgerDir)
}

// findLedger returns the reader of a network, or nil.
func findLedger(all []*records.Reader, network ledger.Hash) *records.Reader {
	for _, r := range all {
		if r.Genesis().Network() == network {
			return r
		}
	}
	return nil
}

// earlierLost returns the error for an earlier ledger that the node should have, but lacks.
func (w *writer) earlierLost() error {
	return cmp.Or(w.EarlierError, errors.New("this node's ledger of an earlier network is missing or damaged"))
}

// earlier backs up the ledger of an earlier network. A final ledger in the backup is never dropped,
// nor replaced by an incomplete one.
func (w *writer) earlier(ctx context.Context, network ledger.Hash) (err error) {
	part := earlierPart(network)
	final := findLedger(w.Earlier, network)
	f, kept := w.lastGoodFile(ctx, part)

	switch {
	case final == nil && !kept:
		return w.incomplete(ctx, network)
	case final == nil:
		w.fail(earlierStore(part), w.earlierLost(), f.Time)
	case kept:
		f.Entries = final.Store().Held().Entries // old manifests lack the number
	default:
		f, err = w.addLedger(ctx, part, final)
	}

	if errors.As(err, new(sourceError)) {
		w.fail(earlierStore(part), err, time.Time{})
		return nil
	}
	w.next.Files = append(w.next.Files, f)
	return err
}

// incomplete backs up an earlier network when neither the node nor the backup has its final ledger. It
// saves the node's own copy, unless the backup already has one that is at least as long. The backup
// fails if the node has lost entries.
func (w *writer) incomplete(ctx context.Context, network ledger.Hash) error {
	name := earlierStore(earlierPart(network))
	own := findLedger(w.Incomplete, network)
	isShorter := func(entries uint64) bool { return own == nil || own.Store().Held().Entries < entries }

	var unreadable error
	f, kept := w.lastGoodFile(ctx, incompletePart(network))
	if own != nil && (!kept || own.Store().Held().Entries > f.Entries) {
		added, err := w.addLedger(ctx, incompletePart(network), own)
		switch {
		case errors.As(err, new(sourceError)):
			unreadable = err
		case err != nil:
			return err
		default:
			f = added
			kept = true
		}
	}
	if kept {
		w.next.Files = append(w.next.Files, f)
	}

	older := slices.IndexFunc(w.Generations, func(m *Manifest) bool { return m.Held.Network == network })
	hadLedger := len(w.last.of(earlierPart(network))) > 0 || len(w.last.of(incompletePart(network))) > 0
	switch {
	case unreadable != nil:
		w.fail(name, unreadable, f.Time)
	case older >= 0 && isShorter(w.Generations[older].Entries):
		m := w.Generations[older]
		w.fail(name, fmt.Errorf("%w; a full restore of generation %d has its records", w.earlierLost(), m.Number), m.Time)
	case w.EarlierError != nil, kept && isShorter(f.Entries), own == nil && (hadLedger || w.last.failed(name)):
		w.fail(name, w.earlierLost(), f.Time)
	case own == nil:
		w.warn("the backup lacks the ledger of the earlier network %s, because this node does not have it", network.Short())
	default:
		w.warn("the backup has this node's last copy of the earlier network %s, but not its final ledger, which the node lacks",
			network.Short())
	}
	return nil
}

// addLedger writes the whole ledger of an earlier network as a part of the new generation.
func (w *writer) addLedger(ctx context.Context, part string, r *records.Reader) (File, error) {
	f, err := w.add(ctx, part+compressedSuffix, compressed(func(out io.Writer) error {
		_, err := r.ExportEntries(ctx, out, nil)
		return err
	}))
	f.Entries = r.Store().Held().Entries
	return f, err
}
