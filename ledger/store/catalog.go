package store

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Catalog is the set of entries that a store shows to readers: those that its digest covers, so that
// nodes with equal digests show the same records. [KeepsDisputed] describes the one exception.
//
// The on-disk indexes cannot serve as that set once a log is frozen. They have whichever branch
// arrived before the evidence, and lack the side branches, which may be confirmed. A Catalog corrects
// them in memory, and costs nothing while no log is frozen.
//
// A Catalog follows new entries but not new evidence, so get a fresh one for each query. It is safe
// for concurrent use.
type Catalog struct {
	s       *Store
	frozen  map[ledger.Origin]*frozenLog // the state that it was built from
	logs    map[ledger.Origin]*disputedLog
	patches map[string]*indexPatch // by kind, if its indexes need correcting
}

// DisputedEntry describes a disputed entry of a [Catalog].
type DisputedEntry struct {
	ledger.Citation
	Kind   string
	Header uuid.UUID // of its record

	side    bool             // it is on a side branch, so the indexes lack it
	content record.ContentID // set only on a side branch
}

// Compare orders entries canonically.
func (d *DisputedEntry) Compare(o *DisputedEntry) int {
	return cmp.Or(cmp.Compare(d.Height, o.Height), d.Origin.Compare(o.Origin), cmp.Compare(d.Seq, o.Seq), d.Hash.Compare(o.Hash))
}

func newDisputedEntry(e *ledger.Entry) *DisputedEntry {
	return &DisputedEntry{Citation: e.Citation(), Kind: e.Header.Kind, Header: e.Header.RecordUUID}
}

// disputedLog is the disputed part of a frozen log.
type disputedLog struct {
	entries []*DisputedEntry    // those in the catalog, in canonical order
	end     uint64              // the main branch is in the catalog below this sequence number
	dropped map[string][]uint64 // by kind: index positions of the main-branch entries from end on
}

// catalogCache holds the newest catalog of a store.
type catalogCache struct {
	mu      sync.Mutex
	catalog *Catalog
}

// KeepsDisputed reports whether catalogs keep the entries of o's log that arrived before its
// freeze, even if the digest no longer covers them. That is the case if o is the network's only
// party. Such a party's entries are final on its word alone, and no other log cites them. Without
// this exception, the party could fork its log to make its entries vanish from an auditor's lists.
func KeepsDisputed(g *ledger.Genesis, o ledger.Origin) bool {
	return g.Names(o) && len(g.Named()) == 1
}

// CatalogOf returns the current catalog of s. It reads the disputed part of each log whose freeze has
// changed since the last call.
func CatalogOf(ctx context.Context, s *Store) (*Catalog, error) {
	cache := &s.catalogCache
	cache.mu.Lock()
	defer cache.mu.Unlock()

	s.mu.RLock()
	frozen := s.frozen
	s.mu.RUnlock()

	if cache.catalog == nil {
		cache.catalog = &Catalog{s: s}
	}
	if !maps.Equal(frozen, cache.catalog.frozen) {
		next, err := cache.catalog.update(ctx, frozen)
		if err != nil {
			return nil, err
		}
		cache.catalog = next
	}
	return cache.catalog, nil
}

// update returns the catalog for a later state of the frozen logs. It shares the unchanged parts.
func (c *Catalog) update(ctx context.Context, frozen map[ledger.Origin]*frozenLog) (*Catalog, error) {
	logs := make(map[ledger.Origin]*disputedLog, len(frozen))
	for o, f := range frozen {
		if old := c.frozen[o]; old != nil && old.evidence.Seq() == f.evidence.Seq() && old.cited == f.cited {
			logs[o] = c.logs[o]
			continue
		}

		l, err := c.s.readDisputedLog(ctx, o, f)
		if err != nil {
			return nil, fmt.Errorf("read the disputed entries of %v: %w", o, err)
		}
		logs[o] = l
	}

	patches := newIndexPatches(logs)
	for kind, p := range patches {
		if old := c.patches[kind]; old != nil && old.digest == p.digest {
			patches[kind] = old
		}
	}
	return &Catalog{s: c.s, frozen: frozen, logs: logs, patches: patches}, nil
}

func (s *Store) readDisputedLog(ctx context.Context, o ledger.Origin, f *frozenLog) (*disputedLog, error) {
	unread := make(map[ledger.Hash]uint64, len(f.disputed)) // sequence numbers of the covered entries
	for _, c := range f.disputed {
		unread[c.Hash] = c.Seq
	}

	// If the digest covers an entry, it also covers the entry's predecessor. The entries that the
	// catalog drops are therefore a suffix of the main branch.
	l := &disputedLog{end: f.evidence.Seq(), dropped: map[string][]uint64{}}
	keep := KeepsDisputed(s.genesis, o)
	for e, err := range s.Stored(ctx, o, f.evidence.Seq(), ledger.MaxSeq) {
		if err != nil {
			return nil, err
		}
		if _, covered := unread[e.Hash]; !covered && !keep {
			l.dropped[e.Header.Kind] = append(l.dropped[e.Header.Kind], e.Position)
			continue
		}
		delete(unread, e.Hash)
		l.entries = append(l.entries, newDisputedEntry(e.Entry))
		l.end++
	}

	for hash, seq := range unread {
		e, err := s.exact(ctx, Ref{o, seq}, hash, true)
		if err != nil {
			return nil, err
		}
		d := newDisputedEntry(e)
		d.side = true
		if d.content, err = contentOf(&Stored{Entry: e}); err != nil {
			return nil, err
		}
		l.entries = append(l.entries, d)
	}

	slices.SortFunc(l.entries, (*DisputedEntry).Compare)
	return l, nil
}

// Count returns the number of entries of a kind.
func (c *Catalog) Count(kind string) uint64 { return c.patch(kind).count(c.s.Count(kind)) }

// Kinds returns the kinds that have entries, sorted.
func (c *Catalog) Kinds() []string {
	kinds := slices.AppendSeq(c.s.Kinds(), maps.Keys(c.patches))
	slices.Sort(kinds)
	return slices.DeleteFunc(slices.Compact(kinds), func(kind string) bool { return c.Count(kind) == 0 })
}

func (c *Catalog) patch(kind string) *indexPatch { return cmp.Or(c.patches[kind], &noPatch) }

// IsDisputed reports whether ref is at or after its log's freeze.
func (c *Catalog) IsDisputed(ref Ref) bool {
	f := c.frozen[ref.Origin]
	return f != nil && ref.Seq >= f.evidence.Seq()
}

// Undisputed returns the number of undisputed entries in a log.
func (c *Catalog) Undisputed(o ledger.Origin) uint64 {
	c.s.mu.RLock()
	defer c.s.mu.RUnlock()
	return c.frozen[o].undisputed(c.s.logs[o].Size())
}

// Disputed returns the disputed entries of all logs, in canonical order.
func (c *Catalog) Disputed() (all []*DisputedEntry) {
	for _, l := range c.logs {
		all = append(all, l.entries...)
	}
	slices.SortFunc(all, (*DisputedEntry).Compare)
	return all
}

// Read yields disputed entries in the given order. An error ends the sequence.
func (c *Catalog) Read(ctx context.Context, some []*DisputedEntry) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		for _, d := range some {
			e, err := c.s.exact(ctx, Ref{d.Origin, d.Seq}, d.Hash, true)
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// Chain yields all entries in canonical order. An error ends the sequence.
func (c *Catalog) Chain(ctx context.Context) iter.Seq2[*ledger.Entry, error] {
	undisputed := func(yield func(*ledger.Entry, error) bool) {
		m := c.s.NewMerge()
		for _, h := range c.s.heads() {
			m.Add(h.Log.Origin, 0, c.frozen[h.Log.Origin].undisputed(h.Size()))
		}
		for e, err := range m.All(ctx) {
			if err != nil {
				yield(nil, err)
				return
			}
			if !yield(e.Entry, nil) {
				return
			}
		}
	}

	if disputed := c.Disputed(); len(disputed) > 0 {
		return ledger.Chain(undisputed, c.Read(ctx, disputed))
	}
	return undisputed
}

// At returns the entries at a position of a log. Only a forked log can have more than one.
func (c *Catalog) At(ctx context.Context, ref Ref) ([]*Stored, error) {
	var main []Ref
	if info, ok := c.s.LogInfo(ref.Origin); ok && ref.Seq <= info.Seq {
		main = []Ref{ref}
	}

	var side []*DisputedEntry
	if c.IsDisputed(ref) {
		for _, d := range c.logs[ref.Origin].entries {
			if d.side && d.Seq == ref.Seq {
				side = append(side, d)
			}
		}
	}
	return c.lookUp(ctx, main, side)
}

// ByHeader returns the entries with a kind and record header.
func (c *Catalog) ByHeader(ctx context.Context, kind string, id uuid.UUID) ([]*Stored, error) {
	main, err := c.s.ByHeader(ctx, kind, id)
	if err != nil {
		return nil, err
	}
	return c.lookUp(ctx, main, c.patch(kind).byHeader[id])
}

// ByContent returns the entries with a kind and content ID. An empty kind matches every kind.
func (c *Catalog) ByContent(ctx context.Context, kind string, id record.ContentID) ([]*Stored, error) {
	main, err := c.s.ByContent(ctx, kind, id)
	if err != nil {
		return nil, err
	}

	var side []*DisputedEntry
	for k, p := range c.patches {
		if kind == "" || k == kind {
			side = append(side, p.byContent[id]...)
		}
	}
	return c.lookUp(ctx, main, side)
}

// lookUp reads entries of any kinds, with their positions in a [Listing], in canonical order.
func (c *Catalog) lookUp(ctx context.Context, main []Ref, side []*DisputedEntry) ([]*Stored, error) {
	entries, err := c.readAll(ctx, main, side)
	if err != nil {
		return nil, err
	}

	for _, e := range entries {
		l, err := c.List(ctx, e.Header.Kind)
		if err != nil {
			return nil, err
		}
		l.renumber(e)
	}
	slices.SortFunc(entries, func(a, b *Stored) int { return ledger.CompareCanonical(a.Entry, b.Entry) })
	return entries, nil
}

// readAll reads main-branch entries, unless they were dropped, and side-branch entries. It modifies main.
func (c *Catalog) readAll(ctx context.Context, main []Ref, side []*DisputedEntry) (entries []*Stored, err error) {
	if main = slices.DeleteFunc(main, c.isDropped); len(main) > 0 {
		if entries, err = c.s.GetAll(ctx, main); err != nil {
			return nil, err
		}
	}

	for e, err := range c.Read(ctx, side) {
		if err != nil {
			return nil, err
		}
		entries = append(entries, &Stored{Entry: e})
	}
	return entries, nil
}

// isDropped reports whether the main-branch entry at ref is outside the catalog.
func (c *Catalog) isDropped(ref Ref) bool {
	l := c.logs[ref.Origin]
	return l != nil && ref.Seq >= l.end
}

// EntriesAt is [Catalog.At] on the current catalog of s. It returns [ErrNotFound] if there are none.
func EntriesAt(ctx context.Context, s *Store, ref Ref) ([]*Stored, error) {
	c, err := CatalogOf(ctx, s)
	if err != nil {
		return nil, err
	}

	entries, err := c.At(ctx, ref)
	if err == nil && len(entries) == 0 {
		err = fmt.Errorf("entry %v: %w", ref, ErrNotFound)
	}
	return entries, err
}

// Copies is [Catalog.ByContent] on the current catalog of s.
func Copies(ctx context.Context, s *Store, kind string, id record.ContentID) ([]*Stored, error) {
	c, err := CatalogOf(ctx, s)
	if err != nil {
		return nil, err
	}
	return c.ByContent(ctx, kind, id)
}

// HasKind reports whether the current catalog of s may have entries of a kind. It is meant for skipping
// work, so it reports true if the store cannot be read.
func HasKind(ctx context.Context, s *Store, kind string) bool {
	c, err := CatalogOf(ctx, s)
	return err != nil || c.Count(kind) > 0
}

// List is [Catalog.List] on the current catalog of s.
func List(ctx context.Context, s *Store, kind string) (*Listing, error) {
	c, err := CatalogOf(ctx, s)
	if err != nil {
		return nil, err
	}
	return c.List(ctx, kind)
}
