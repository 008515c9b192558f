package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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
	kept := w.lastGoodFiles(ctx, part)

	var files []File
	switch {
	case final == nil && kept == nil:
		return w.incomplete(ctx, network)
	case final == nil:
		w.fail(earlierStore(part), w.earlierLost(), kept[0].Time)
		files, err = w.carryEntries(ctx, kept)
	case kept != nil && w.keys.node.open(kept...):
		files = kept
	default:
		files, err = w.addLedger(ctx, part, final)
		if errors.As(err, new(sourceError)) && kept != nil {
			w.fail(earlierStore(part), err, kept[0].Time)
			files, err = w.carryEntries(ctx, kept)
		}
	}

	if errors.As(err, new(sourceError)) {
		w.fail(earlierStore(part), err, time.Time{})
		return nil
	}
	w.next.Files = append(w.next.Files, files...)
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
	files, err := w.carryEntries(ctx, w.lastGoodFiles(ctx, incompletePart(network)))
	if err == nil && own != nil && (files == nil || own.Store().Held().Entries > countEntries(files)) {
		var added []File
		if added, err = w.addLedger(ctx, incompletePart(network), own); err == nil {
			files = added
		}
	}
	if errors.As(err, new(sourceError)) {
		unreadable = err
	} else if err != nil {
		return err
	}
	w.next.Files = append(w.next.Files, files...)

	var asOf time.Time
	if files != nil {
		asOf = files[0].Time
	}
	older := slices.IndexFunc(w.Generations, func(m *Manifest) bool { return m.Held.Network == network })
	hadLedger := len(w.last.of(earlierPart(network))) > 0 || len(w.last.of(incompletePart(network))) > 0
	switch {
	case unreadable != nil:
		w.fail(name, unreadable, asOf)
	case older >= 0 && isShorter(w.Generations[older].Entries):
		m := w.Generations[older]
		w.fail(name, fmt.Errorf("%w; a full restore of generation %d has its records", w.earlierLost(), m.Number), m.Time)
	case w.EarlierError != nil, files != nil && isShorter(countEntries(files)), own == nil && (hadLedger || w.last.failed(name)):
		w.fail(name, w.earlierLost(), asOf)
	case own == nil:
		w.warn("the backup lacks the ledger of the earlier network %s, because this node does not have it", network.Short())
	default:
		w.warn("the backup has this node's last copy of the earlier network %s, but not its final ledger, which the node lacks",
			network.Short())
	}
	return nil
}

// addLedger writes the whole ledger of an earlier network as a part of the new generation.
func (w *writer) addLedger(ctx context.Context, part string, r *records.Reader) ([]File, error) {
	return w.addEntries(ctx, part, r.Genesis(), func(p *pieceWriter) error {
		return writeSegment(ctx, p, r.Store(), nil, r.Store().Held(), nil)
	})
}
