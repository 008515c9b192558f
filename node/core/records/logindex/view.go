package logindex

import (
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/node/core/records"
)

// View has the rows that one lookup needs: those in the database, and those of the entries that the database
// lacks, because they are disputed or not indexed yet. It is not safe for concurrent use.
type View struct {
	db       pebbledb.DB // nil if there is none
	extra    []string    // sorted
	reader   *records.Reader
	ledgers  []*records.Reader
	networks map[networkTag]viewedNetwork
	// confirmed caches the number of each log's confirmed entries, so that it cannot change during a lookup.
	confirmed map[logID]uint64
}

type viewedNetwork struct {
	reader  *records.Reader
	catalog *store.Catalog
}

// Scope selects the records that a lookup may need. A view can have others too.
type Scope struct {
	Kind string                      // empty for all kinds
	Has  func(header uuid.UUID) bool // nil for all records of the kind
}

func (s Scope) hasKind(kind string) bool { return s.Kind == "" || s.Kind == kind }

// mayMatch reports whether a ledger has records of the scope's kind.
func (s Scope) mayMatch(c *store.Catalog) bool { return s.Kind == "" || c.Count(s.Kind) > 0 }

// Read locks and updates the index, and calls read. It calls read again if the index turns out to be unusable.
func (x *Index) Read(ctx context.Context, wanted Scope, read func(*View) error) error {
	return x.withUpdated(ctx, func() error {
		v, err := x.view(ctx, wanted)
		if err != nil {
			return err
		}
		return read(v)
	})
}

// Scan reads a ledger once, and returns a view that has all its rows in memory.
func Scan(ctx context.Context, layout Layout, r *records.Reader, wanted Scope) (*View, error) {
	return New(layout, r, "", nil).view(ctx, wanted)
}

func (x *Index) view(ctx context.Context, wanted Scope) (*View, error) {
	v := &View{
		db:        x.db,
		reader:    x.reader,
		ledgers:   x.reader.Ledgers(ctx),
		networks:  map[networkTag]viewedNetwork{},
		confirmed: map[logID]uint64{},
	}
	var catalogs []*store.Catalog
	unindexed := newRows()
	for _, in := range v.ledgers {
		c, err := store.CatalogOf(ctx, in.Store())
		if err != nil {
			return nil, err
		}
		catalogs = append(catalogs, c)
		v.networks[tagOf(in.Genesis().Network())] = viewedNetwork{in, c}
		if err := x.addUnindexed(ctx, unindexed, in.Store(), c, wanted); err != nil {
			return nil, err
		}
	}

	var err error
	v.extra, err = x.disputedRows(ctx, catalogs, wanted)
	if len(unindexed.all) > 0 {
		v.extra = slices.AppendSeq(slices.Clone(v.extra), maps.Keys(unindexed.all))
		slices.Sort(v.extra)
		v.extra = slices.Compact(v.extra)
	}
	return v, err
}

// addUnindexed adds the rows of the wanted entries that are after the marks, and not disputed.
func (x *Index) addUnindexed(ctx context.Context, rows *Rows, s *store.Store, c *store.Catalog, wanted Scope) error {
	if !wanted.mayMatch(c) {
		return nil
	}
	g := s.Genesis()
	for _, log := range s.Logs() {
		from := x.indexed[logID{g.Network(), log.Origin}]
		to := c.Undisputed(log.Origin)
		if from >= to {
			continue
		}

		for e, err := range s.Log(ctx, log.Origin, from, to) {
			if err == nil && wanted.hasKind(e.Header.Kind) && (wanted.Has == nil || wanted.Has(e.Header.RecordUUID)) {
				err = x.layout.add(rows, g, e, false)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// disputedRows caches the rows of one kind's disputed entries. A fork can put a whole log in dispute.
type disputedRows struct {
	catalogs []*store.Catalog // of each network; a catalog is replaced when its disputed entries change
	sorted   []string
}

// disputedRows returns the sorted rows of a kind's disputed entries, which the caller must not modify.
func (x *Index) disputedRows(ctx context.Context, catalogs []*store.Catalog, wanted Scope) ([]string, error) {
	if cached := x.disputed[wanted.Kind]; cached != nil && slices.Equal(cached.catalogs, catalogs) {
		return cached.sorted, nil
	}

	rows := newRows()
	for i, in := range x.reader.Ledgers(ctx) {
		ofKind := slices.DeleteFunc(catalogs[i].Disputed(), func(d *store.DisputedEntry) bool { return !wanted.hasKind(d.Kind) })
		for e, err := range catalogs[i].Read(ctx, ofKind) {
			if err == nil {
				err = x.layout.add(rows, in.Genesis(), e, true)
			}
			if err != nil {
				return nil, err
			}
		}
	}

	sorted := slices.Sorted(maps.Keys(rows.all))
	if slices.ContainsFunc(catalogs, wanted.mayMatch) {
		x.disputed[wanted.Kind] = &disputedRows{catalogs, sorted} // Callers can ask for any number of unknown kinds.
	}
	return sorted, nil
}
