package files

import (
	"context"
	"fmt"
	"iter"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
	"pyvnode/p2p/netstatus"
)

// IndexDir is the subdirectory of a data directory that holds the index.
const IndexDir = "file-index"

// library reads the files of a data directory. It does not need a running node.
type library struct {
	reader *records.Reader
	own    ledger.Origin
	index  *logindex.Index
	disk   *disk

	changed  chan struct{} // has a value after a summary has changed
	adding   sync.Mutex    // held from an upload's last check of the quota until it is recorded
	sweeping sync.Mutex    // held during a sweep, and taken before adding
	start    string        // identifies this library in the index; see [sweepMark]
}

// newLibrary returns a library, whose index the caller must close. That is in memory if indexData is empty.
func newLibrary(data, indexData string, r *records.Reader, log *slog.Logger) *library {
	own, _ := r.Own()
	return &library{
		reader:  r,
		own:     own,
		index:   logindex.New(layoutFor(r.Genesis().Network(), own), r, indexData, log),
		disk:    newDisk(data),
		changed: make(chan struct{}, 1),
		start:   newStart(),
	}
}

// isUnused reports whether there have never been files, so that the node needs no index of them.
func (l *library) isUnused(ctx context.Context) bool {
	hasStatements := func(in *records.Reader) bool {
		c, err := store.CatalogOf(ctx, in.Store())
		return err != nil || c.Count(notary.Kind) > 0 // A lookup reports the error.
	}
	return !slices.ContainsFunc(l.reader.Ledgers(ctx), hasStatements) && !durable.Exists(filepath.Join(l.disk.data, Dir))
}

// read calls f with the index, which has all statements but may have outdated summaries.
func (l *library) read(ctx context.Context, f func(*logindex.View) error) error {
	if err := l.index.Read(ctx, statementScope, f); err != nil {
		return fmt.Errorf("look the files up: %w", err)
	}
	return nil
}

// item returns the current facts about a file, which may be unknown. Call it after each change on the disk too,
// because it updates the file's summary.
func (l *library) item(ctx context.Context, id ledger.Hash) (it item, err error) {
	err = l.read(ctx, func(v *logindex.View) error {
		it, err = l.itemIn(ctx, v, id)
		return err
	})
	return it, err
}

func (l *library) itemIn(ctx context.Context, v *logindex.View, id ledger.Hash) (item, error) {
	h, err := readHistory(ctx, l.reader, v, id)
	if err != nil {
		return item{}, err
	}
	it := item{id: id, own: l.own, history: h}
	if it.holding, err = l.disk.stat(id); err != nil {
		return item{}, err
	}
	// A node whose key was replaced still has the files that now belong to the new key.
	if h.add != nil && !h.add.concerns(l.reader.CurrentKey(ctx, h.add.network, l.own)) {
		it.add = nil
	}
	it.mayLackRecord = it.add == nil && it.hasBytes() && l.mayLackRecords(ctx)

	s := summarise(it)
	if l.isUndelivered(ctx, h) {
		s.Lists = append(s.Lists, undeliveredOf(h.add.party))
	}
	changed, err := writeSummary(ctx, v, id, s)
	if changed {
		notify(l.changed)
	}
	return it, err
}

// isUndelivered reports whether a recipient of any party's file can still get it, and has not answered.
func (l *library) isUndelivered(ctx context.Context, h history) bool {
	isSilent := func(party ledger.Origin) bool {
		return !h.has(party, notary.Received) && h.decision(party) != notary.Erased && l.mayExchange(ctx, party)
	}
	return h.isOffered() && slices.ContainsFunc(h.add.recipients, isSilent)
}

// members returns the IDs of up to limit rows of a list or of the summaries, and the rest of that span.
func (l *library) members(ctx context.Context, rows logindex.Span, limit int) (ids []ledger.Hash, rest logindex.Span, err error) {
	var names []string
	err = l.read(ctx, func(v *logindex.View) error {
		names, err = v.Names(ctx, rows, limit)
		return err
	})
	for _, name := range names {
		id, err := idAtEnd(name)
		if err != nil {
			return nil, rows, fmt.Errorf("the index of files has the row %q: %w", name, err)
		}
		ids = append(ids, id)
		rows.Skip(name)
	}
	return ids, rows, err
}

// items yields the current facts about the files in a span of a list. An error ends the sequence.
func (l *library) items(ctx context.Context, rest logindex.Span) iter.Seq2[item, error] {
	return func(yield func(item, error) bool) {
		for {
			ids, next, err := l.members(ctx, rest, batchSize)
			if err != nil {
				yield(item{}, err)
			}
			if ids == nil {
				return
			}
			for _, id := range ids {
				if it, err := l.item(ctx, id); !yield(it, err) || err != nil {
					return
				}
			}
			rest = next
		}
	}
}

// totals returns the totals of the summaries.
func (l *library) totals(ctx context.Context) (t totals, err error) {
	err = l.read(ctx, func(v *logindex.View) error {
		t, err = readTotals(ctx, v)
		return err
	})
	return t, err
}

// isPaused reports whether the node may have lost its own newest statements, in a restore or a rollback.
func (l *library) isPaused() bool {
	return netstatus.MayLackOwnEntries(health.ReadRestoreState(l.disk.data).Pause())
}

// mayLackRecords reports whether the node is paused, or lacks an earlier network's ledger.
func (l *library) mayLackRecords(ctx context.Context) bool {
	return l.isPaused() || l.reader.Missing(ctx) != nil
}

// mayExchange reports whether a key may send and receive files: it belongs to a party of the current
// network, and no network has frozen its log.
func (l *library) mayExchange(ctx context.Context, key ledger.Origin) bool {
	return l.reader.Genesis().Names(key) && !slices.Contains(l.reader.FrozenKeys(ctx), key)
}

// notify gives a channel with room for one value that value, unless it has one.
func notify(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
