package keyindex

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
	"pyvnode/node/core/records"
)

// Match locates an entry whose record has a given key.
type Match struct {
	In *records.Reader // of its network
	// The hash can be zero unless the entry is disputed.
	ledger.Citation
}

// Ref returns the entry's place in its network.
func (m Match) Ref() store.Ref { return store.Ref{Origin: m.Origin, Seq: m.Seq} }

// String returns the entry's place as NETWORK/ORIGIN/SEQ.
func (m Match) String() string { return records.PlaceRef(m.In.Genesis().Network(), m.Ref()) }

// Read returns the entry.
func (m Match) Read(ctx context.Context) (*ledger.Entry, error) {
	if !m.Hash.IsZero() {
		return m.In.Store().Exact(ctx, m.Ref(), m.Hash)
	}
	e, err := m.In.Store().Get(ctx, m.Ref())
	if err != nil {
		return nil, err
	}
	return e.Entry, nil
}

// History returns up to limit entries with a key, oldest network first, and in canonical order within
// each. It starts after a match, or at the beginning if that is the zero value.
func (x *Index) History(ctx context.Context, key Key, after Match, limit int) (all []Match, err error) {
	x.used.Store(true)
	ledgers := x.reader.Ledgers(ctx)
	ledgers = ledgers[max(0, slices.Index(ledgers, after.In)):]

	err = x.withUpdated(ctx, func() error {
		all = nil
		from := after.Citation
		for _, in := range ledgers {
			found, err := x.find(ctx, in.Store(), key, from, limit-len(all))
			if err != nil {
				return err
			}
			for _, c := range found {
				all = append(all, Match{In: in, Citation: c})
			}
			from = ledger.Citation{}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("look the key up: %w", err)
	}
	return all, nil
}

// Newest returns the last entry with a key in this party's logs, whichever node key signed them. It
// returns nil if there is none.
func (x *Index) Newest(ctx context.Context, key Key) (newest *Match, err error) {
	x.used.Store(true)
	err = x.withUpdated(ctx, func() error {
		for _, in := range slices.Backward(x.reader.Ledgers(ctx)) {
			last, err := x.findLast(ctx, in.Store(), key, in.PartyKey())
			if err != nil {
				return err
			}
			if last != nil {
				newest = &Match{In: in, Citation: *last}
				return nil
			}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("look the key up: %w", err)
	}
	return newest, nil
}

// find returns the first entries with a key in one network that come after a citation.
func (x *Index) find(ctx context.Context, s *store.Store, key Key, after ledger.Citation, limit int) ([]ledger.Citation, error) {
	c, err := store.CatalogOf(ctx, s)
	if err != nil || limit == 0 || c.Count(key.kind) == 0 {
		return nil, err
	}
	passed := func(at ledger.Citation) bool { return compare(at, after) <= 0 }

	var found []ledger.Citation
	if x.db != nil {
		prefix := key.prefix(s.Genesis().Network())
		for at, err := range undisputed(c, prefix, x.db.Scan(ctx, entryRow(prefix, after), raw.After(prefix))) {
			if err != nil {
				return nil, err
			}
			if len(found) == limit {
				break
			}
			if !passed(at) {
				found = append(found, at)
			}
		}
	}

	others, err := x.findUnindexed(ctx, s, c, key)
	if err != nil {
		return nil, err
	}
	found = append(found, slices.DeleteFunc(others, passed)...)
	slices.SortFunc(found, compare)
	return found[:min(len(found), limit)], nil
}

// findLast returns the last entry with a key in one log, or nil.
func (x *Index) findLast(ctx context.Context, s *store.Store, key Key, o ledger.Origin) (*ledger.Citation, error) {
	c, err := store.CatalogOf(ctx, s)
	if err != nil || c.Count(key.kind) == 0 {
		return nil, err
	}

	others, err := x.findUnindexed(ctx, s, c, key)
	if err != nil {
		return nil, err
	}
	others = slices.DeleteFunc(others, func(at ledger.Citation) bool { return at.Origin != o })
	if len(others) > 0 { // unindexed entries follow the indexed part of the log
		return new(slices.MaxFunc(others, compare)), nil
	}
	if x.db == nil {
		return nil, nil
	}

	prefix := key.prefix(s.Genesis().Network())
	for at, err := range undisputed(c, prefix, x.db.ScanBackward(ctx, prefix, raw.After(prefix))) {
		if err != nil {
			return nil, err
		}
		if at.Origin == o {
			return &at, nil
		}
	}
	return nil, nil
}

// undisputed decodes rows of the index. It skips the entries that were disputed after being indexed.
func undisputed(c *store.Catalog, prefix string, rows iter.Seq2[store.Pair, error]) iter.Seq2[ledger.Citation, error] {
	return func(yield func(ledger.Citation, error) bool) {
		for row, err := range rows {
			var at ledger.Citation
			if err == nil {
				at, err = parseEntryRow(prefix, row.Key)
			}
			if err != nil {
				yield(at, indexError{err})
				return
			}
			if !c.IsDisputed(store.Ref{Origin: at.Origin, Seq: at.Seq}) && !yield(at, nil) {
				return
			}
		}
	}
}

// findUnindexed returns the entries with a key that are after the marks, or disputed.
func (x *Index) findUnindexed(ctx context.Context, s *store.Store, c *store.Catalog, key Key) (found []ledger.Citation, err error) {
	for _, log := range s.Logs() {
		from := x.indexed[logID{s.Genesis().Network(), log.Origin}]
		to := c.Undisputed(log.Origin)
		if from >= to {
			continue
		}

		for e, err := range s.Log(ctx, log.Origin, from, to) {
			if err != nil {
				return nil, err
			}
			if KeyOf(e.Header.Kind, e.Header.RecordUUID) == key {
				found = append(found, e.Citation())
			}
		}
	}

	for _, d := range c.Disputed() {
		if KeyOf(d.Kind, d.Header) == key {
			found = append(found, d.Citation)
		}
	}
	return found, nil
}

// compare orders entries canonically.
func compare(a, b ledger.Citation) int {
	return cmp.Or(
		cmp.Compare(a.Height, b.Height),
		a.Origin.Compare(b.Origin),
		cmp.Compare(a.Seq, b.Seq),
		a.Hash.Compare(b.Hash),
	)
}
