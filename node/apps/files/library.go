package files

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
	"pyvnode/p2p/netstatus"
)

// IndexDir is the subdirectory of a data directory that holds the index.
const IndexDir = "file-index"

// library reads the files of a data directory. It does not need a running node.
type library struct {
	reader *records.Reader // of the current network, which decides who may write and exchange files
	// copied has the statements. It is the same as reader, unless the node has only a [Host.LastCopy].
	copied *records.Reader
	own    ledger.Origin
	index  *logindex.Index
	ledger *historyReader
	disk   *disk
	packs  *packs
	access *readers.Cache

	changed  chan struct{} // has a value after a summary has changed
	adding   sync.Mutex    // held from an upload's last check of the quota until it is recorded
	sweeping sync.Mutex    // held during a sweep, and taken before adding
	start    string        // identifies this library in the index; see [sweepMark]
}

// newLibrary returns the library of a host's Data, Reader, LastCopy, Access and Log. The caller must close its
// index, which is in memory if indexData is empty.
func newLibrary(h *Host, own ledger.Origin, indexData string) *library {
	copied := cmp.Or(h.LastCopy, h.Reader)
	layout := layoutFor(h.Reader.Genesis().Network(), own)
	if h.LastCopy != nil {
		layout.Version += "-last-copy"
	}
	return &library{
		reader:  h.Reader,
		copied:  copied,
		own:     own,
		index:   logindex.New(layout, copied, indexData, h.Log),
		ledger:  newHistoryReader(copied),
		disk:    newDisk(h.Data),
		packs:   &packs{dir: filepath.Join(h.Data, PacksDir)},
		access:  h.Access,
		changed: make(chan struct{}, 1),
		start:   newStart(),
	}
}

// hasOnlyLastCopy reports whether the statements come from a [Host.LastCopy].
func (l *library) hasOnlyLastCopy() bool { return l.copied != l.reader }

// isUnused reports whether there have never been files or private records, so that the node needs no index of them.
// See [App.announce].
func (l *library) isUnused(ctx context.Context) bool {
	return !l.hasStatements(ctx) && !durable.Exists(filepath.Join(l.disk.data, Dir))
}

// hasStatements reports whether any ledger has a record of [notary.Kind].
func (l *library) hasStatements(ctx context.Context) bool {
	return slices.ContainsFunc(l.copied.Ledgers(ctx), func(in *records.Reader) bool {
		c, err := store.CatalogOf(ctx, in.Store())
		return err != nil || c.Count(notary.Kind) > 0 // A lookup reports the error.
	})
}

// read calls f with the index, which has all statements and packs, but may have outdated summaries.
func (l *library) read(ctx context.Context, f func(*logindex.View) error) error {
	err := l.index.Read(ctx, logindex.Scope{}, func(v *logindex.View) error {
		var scannedBy string
		err := v.Get(ctx, packsRow, &scannedBy)
		if err == nil && scannedBy != l.start {
			err = l.scanPacks(ctx, v)
		}
		if err != nil {
			return err
		}
		return f(v)
	})
	if err != nil {
		return fmt.Errorf("look the files up: %w", err)
	}
	return nil
}

func (l *library) scanPacks(ctx context.Context, v *logindex.View) error {
	if err := l.packs.scan(ctx, v); err != nil {
		return err
	}
	return v.Write(ctx, map[string]any{packsRow: l.start})
}

// holding returns what the disk has of a file or a document.
func (l *library) holding(ctx context.Context, v *logindex.View, id ledger.Hash) (holding, error) {
	h, err := l.disk.stat(id)
	if err == nil {
		err = l.packs.addTo(ctx, v, id, &h)
	}
	return h, err
}

// histories returns what the ledger says about some files, whomever they concern.
func (l *library) histories(ctx context.Context, ids []ledger.Hash) ([]history, error) {
	all := make([]history, len(ids))
	err := l.read(ctx, func(v *logindex.View) (err error) {
		for i, id := range ids {
			if all[i], err = l.ledger.read(ctx, v, id); err != nil {
				return err
			}
		}
		return nil
	})
	return all, err
}

// itemsOf is like [library.item] for several files.
func (l *library) itemsOf(ctx context.Context, ids []ledger.Hash) ([]item, error) {
	all := make([]item, len(ids))
	err := l.read(ctx, func(v *logindex.View) (err error) {
		for i, id := range ids {
			if all[i], err = l.itemIn(ctx, v, id); err != nil {
				return err
			}
		}
		return nil
	})
	return all, err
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
	h, err := l.ledger.read(ctx, v, id)
	if err != nil {
		return item{}, err
	}
	it := item{id: id, own: l.own, history: h}
	if it.holding, err = l.holding(ctx, v, id); err != nil {
		return item{}, err
	}
	// A node whose key was replaced still has the files that now belong to the new key.
	if h.add != nil && !h.concerns(l.copied.CurrentKey(ctx, h.add.network, l.own)) {
		it.add = nil
	}
	it.mayLackRecord = it.add == nil && it.hasBytes() && l.mayLackRecords(ctx)
	it.isKeptLocally = it.add != nil && it.isWithdrawn() && l.disk.isKept(id)
	it.hasNoSource = it.add != nil && !it.isIntact() && !l.hasSource(ctx, h)

	s := summarise(it)
	s.Lists = append(s.Lists, l.undelivered(ctx, h)...)
	changed, err := writeSummary(ctx, v, id, s)
	if changed {
		notify(l.changed)
	}
	return it, err
}

// hasSource reports whether a party may still send a recorded file to this node.
func (l *library) hasSource(ctx context.Context, h history) bool {
	if l.isShutOut(ctx) {
		return false
	}
	return l.reader.Missing(ctx) != nil || slices.ContainsFunc(h.sources(l.own), func(party ledger.Origin) bool {
		return l.mayExchange(ctx, party) && h.decision(party) != notary.Erased
	})
}

// isShutOut reports whether this node is known to get no files, because it has left or is not admitted.
func (l *library) isShutOut(ctx context.Context) bool {
	if l.reader.Missing(ctx) != nil { // The admission may be in the missing ledger.
		return health.HasMarker(l.disk.data, health.RefusedFile)
	}
	return !l.mayReceive(ctx, l.own)
}

// undelivered returns the lists of a file's deliveries that no recipient has answered. A recipient that is not a
// party gets a list of its own, because an observer can be admitted and removed without a statement about the file.
func (l *library) undelivered(ctx context.Context, h history) (lists []list) {
	if !h.isOffered() {
		return nil
	}
	for _, s := range h.deliveries() {
		if h.decision(s.party) == notary.Erased {
			continue
		}
		for _, key := range s.recipients {
			switch {
			case key == h.add.party || h.has(key, notary.Received) || h.decision(key) == notary.Erased:
			case !l.reader.Genesis().Names(key):
				lists = append(lists, sentToObserver(s.party, key))
			case l.mayExchange(ctx, key):
				lists = append(lists, undeliveredOf(s.party))
			}
		}
	}
	slices.Sort(lists)
	return slices.Compact(lists)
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
func (l *library) isPaused() bool { return isPaused(l.disk.data, l.reader) }

// isPaused is false for a node that cannot write, such as an observer. Nothing would ever end its pause.
func isPaused(data string, r *records.Reader) bool {
	own, _ := r.Own()
	return r.Genesis().MayWrite(own) && netstatus.MayLackOwnEntries(health.ReadRestoreState(data).Pause())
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

// mayReceive reports whether a key may fetch files: as a party, or as an admitted observer.
func (l *library) mayReceive(ctx context.Context, key ledger.Origin) bool {
	if l.reader.Genesis().Names(key) {
		return l.mayExchange(ctx, key)
	}
	access, err := l.access.State(ctx)
	return err == nil && access.IsObserver(key)
}

// notify gives a channel with room for one value that value, unless it has one.
func notify(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
