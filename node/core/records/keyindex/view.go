package keyindex

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"

	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/node/core/records"
)

// view has the rows that one lookup needs: those in the database, and those of the entries that the database
// lacks, because they are disputed or not indexed yet.
type view struct {
	db       pebbledb.DB // nil if there is none
	extra    []string    // sorted
	ledgers  []*records.Reader
	networks map[networkTag]viewedNetwork
}

type viewedNetwork struct {
	reader  *records.Reader
	catalog *store.Catalog
}

// scope selects the records that a lookup may need: those with a key or, if allKeys is set, with its kind.
type scope struct {
	key     Key
	allKeys bool
}

func (s scope) has(key Key) bool { return key == s.key || (s.allKeys && key.kind == s.key.kind) }

// withView locks and updates the index, and calls read. It calls read again if the index turns out to be unusable.
func (x *Index) withView(ctx context.Context, wanted scope, read func(*view) error) error {
	x.used.Store(true)
	return x.withUpdated(ctx, func() error {
		v := &view{db: x.db, ledgers: x.reader.Ledgers(ctx), networks: map[networkTag]viewedNetwork{}}
		extra := rowSet{}
		for _, in := range v.ledgers {
			c, err := store.CatalogOf(ctx, in.Store())
			if err != nil {
				return err
			}
			v.networks[tagOf(in.Genesis().Network())] = viewedNetwork{in, c}
			if err := x.addUnindexed(ctx, extra, in.Store(), c, wanted); err != nil {
				return err
			}
		}

		v.extra = slices.Sorted(maps.Keys(extra))
		return read(v)
	})
}

// addUnindexed adds the rows of the wanted entries that are after the marks, or disputed.
func (x *Index) addUnindexed(ctx context.Context, rows rowSet, s *store.Store, c *store.Catalog, wanted scope) error {
	if c.Count(wanted.key.kind) == 0 {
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
			if err == nil && wanted.has(KeyOf(e.Header.Kind, e.Header.RecordUUID)) {
				err = rows.add(g, e, false)
			}
			if err != nil {
				return err
			}
		}
	}

	disputed := slices.DeleteFunc(c.Disputed(), func(d *store.DisputedEntry) bool { return !wanted.has(KeyOf(d.Kind, d.Header)) })
	for e, err := range c.Read(ctx, disputed) {
		if err == nil {
			err = rows.add(g, e, true)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// compare orders matches as a key's history does.
func (v *view) compare(a, b Match) int {
	return cmp.Or(cmp.Compare(slices.Index(v.ledgers, a.In), slices.Index(v.ledgers, b.In)), compare(a.Citation, b.Citation))
}

// span is the part of a walk that is still to come: the rows from lower on, and before upper.
type span struct {
	lower, upper string
	isBackward   bool
}

func forward(prefix string) span { return span{lower: prefix, upper: after(prefix)} }

func backward(prefix string) span { return span{lower: prefix, upper: after(prefix), isBackward: true} }

// after returns the least text that is greater than all texts with a prefix, which must begin with a slash.
func after(prefix string) string {
	last := len(prefix) - 1
	for prefix[last] == 0xFF {
		last--
	}
	return prefix[:last] + string([]byte{prefix[last] + 1})
}

// skip passes the remaining rows with a prefix of the current row.
func (s *span) skip(prefix string) {
	if s.isBackward {
		s.upper = prefix
	} else {
		s.lower = after(prefix)
	}
}

// stop ends the walk.
func (s *span) stop() { s.upper = s.lower }

// walk calls visit for each row of a span. visit may narrow the span to skip rows.
func (v *view) walk(ctx context.Context, rest span, visit func(r row, rest *span) error) error {
	// Passing a few rows is cheaper than a new scan.
	const maxPassed = 16

scanning:
	for rest.lower < rest.upper {
		passed := 0
		for text, err := range v.scan(ctx, rest) {
			if err != nil {
				return indexError{err}
			}
			if text < rest.lower || text >= rest.upper {
				if passed++; passed > maxPassed {
					continue scanning
				}
				continue
			}
			passed = 0

			r, isValid, err := v.resolve(text)
			if isValid {
				err = visit(r, &rest)
			}
			if err != nil || rest.lower >= rest.upper {
				return err
			}
		}
		break
	}
	return nil
}

// resolve decodes a row. It is not valid if its network is not in the chain, or if its entry was disputed
// after being indexed.
func (v *view) resolve(text string) (r row, isValid bool, err error) {
	r, tag, err := decodeRow(text)
	if err != nil {
		return r, false, indexError{err}
	}
	network, ok := v.networks[tag]
	r.In = network.reader
	return r, ok && (r.IsDisputed() || !network.catalog.IsDisputed(r.Ref())), nil
}

// scan merges the stored and the extra rows of a span.
func (v *view) scan(ctx context.Context, s span) iter.Seq2[string, error] {
	from, _ := slices.BinarySearch(v.extra, s.lower)
	to, _ := slices.BinarySearch(v.extra, s.upper)
	step := 1
	next := from
	if s.isBackward {
		step = -1
		next = to - 1
	}
	hasExtra := func() bool { return next >= from && next < to }

	return func(yield func(string, error) bool) {
		for pair, err := range v.stored(ctx, s) {
			text := string(pair.Key)
			for ; err == nil && hasExtra() && cmp.Compare(text, v.extra[next]) == step; next += step {
				if !yield(v.extra[next], nil) {
					return
				}
			}
			if !yield(text, err) || err != nil {
				return
			}
		}
		for hasExtra() && yield(v.extra[next], nil) {
			next += step
		}
	}
}

func (v *view) stored(ctx context.Context, s span) iter.Seq2[store.Pair, error] {
	switch {
	case v.db == nil:
		return func(func(store.Pair, error) bool) {}
	case s.isBackward:
		return v.db.ScanBackward(ctx, s.lower, s.upper)
	}
	return v.db.Scan(ctx, s.lower, s.upper)
}
