package records

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/store"
)

// Distinct is the view of a chain of networks that the original protocol needs. It counts each record
// once, and numbers the records of a kind in the order in which they first reached this node.
type Distinct struct{ Reader *Reader }

// Kinds returns the kinds of all records, sorted. Witness entries are excluded.
func (d Distinct) Kinds(ctx context.Context) ([]string, error) { return Listing{}.kinds(ctx, d.Reader) }

// numbered returns the ledgers whose records are numbered. It fails with a [*MissingError] while the
// node awaits an earlier ledger, because every number would change when that arrives. The
// predecessor of an uncertified network may never arrive, so it is not waited for.
func (d Distinct) numbered(ctx context.Context) ([]*Reader, error) {
	if missing := d.Reader.Missing(ctx); missing != nil && missing.Certified {
		return nil, missing
	}
	return d.Reader.Ledgers(ctx), nil
}

// Count returns the number of records of a kind.
func (d Distinct) Count(ctx context.Context, kind string) (uint64, error) {
	return d.sum(ctx, func(s *store.Store) (uint64, error) { return s.RecordCount(ctx, kind) })
}

// Revision returns a text that changes whenever a frozen log renumbers the records of a kind.
func (d Distinct) Revision(ctx context.Context, kind string) (string, error) {
	all, err := d.Reader.sequenceOf(ctx, kind)
	if err != nil {
		return "", err
	}

	var revision strings.Builder
	for _, l := range all {
		revision.WriteString(l.Revision())
	}
	return revision.String(), nil
}

// CountIn returns the number of records of a kind whose header timestamp is in a span.
func (d Distinct) CountIn(ctx context.Context, kind string, span store.TimeSpan) (uint64, error) {
	return d.sum(ctx, func(s *store.Store) (uint64, error) { return s.RecordsIn(ctx, kind, span) })
}

func (d Distinct) sum(ctx context.Context, count func(*store.Store) (uint64, error)) (total uint64, err error) {
	all, err := d.numbered(ctx)
	if err != nil {
		return 0, err
	}
	for _, l := range all {
		n, err := count(l.s)
		if err != nil {
			return 0, err
		}
		total += n
	}
	return total, nil
}

// Named returns the record with a header, or [store.ErrNotFound]. Among several it prefers this
// node's own, so that clients read back what they wrote, and otherwise the first to arrive. A disputed
// entry that is not backed is the last choice.
func (d Distinct) Named(ctx context.Context, kind string, header uuid.UUID) (*store.Stored, error) {
	entries, err := d.Reader.withHeader(ctx, kind, header)
	if err != nil {
		return nil, err
	}
	if len(entries) == 0 {
		return nil, fmt.Errorf("record %v of kind %q: %w", header, kind, store.ErrNotFound)
	}

	counted, _, err := d.Reader.splitByBacking(ctx, entries)
	if err != nil {
		return nil, err
	}
	if len(counted) > 0 {
		entries = counted
	}

	first := entries[0]
	for _, e := range entries {
		if d.IsOwn(ctx, e) {
			return e, nil
		}
		if e.Header.Network == first.Header.Network && e.Position < first.Position {
			first = e
		}
	}
	return first, nil
}

// IsOwn reports whether this node wrote an entry, with its current key or an earlier one.
func (d Distinct) IsOwn(ctx context.Context, e *store.Stored) bool {
	own, ok := d.Reader.holder(ctx, e.Entry).Own()
	return ok && own == e.Header.Origin
}

// At returns the record with a number, or [store.ErrNotFound].
func (d Distinct) At(ctx context.Context, kind string, number uint64) (*store.Stored, error) {
	all, err := d.numbered(ctx)
	if err != nil {
		return nil, err
	}

	var before uint64
	for _, l := range all {
		n, err := l.s.RecordCount(ctx, kind)
		if err != nil {
			return nil, err
		}
		if number < before+n {
			return store.Numbered(ctx, l.s, kind, number-before)
		}
		before += n
	}
	return nil, fmt.Errorf("record %d of kind %q: %w", number, kind, store.ErrNotFound)
}

// Number returns the number of the record that [Distinct.Named] returns.
func (d Distinct) Number(ctx context.Context, kind string, header uuid.UUID) (uint64, error) {
	all, err := d.numbered(ctx)
	if err != nil {
		return 0, err
	}
	e, err := d.Named(ctx, kind, header)
	if err != nil {
		return 0, err
	}

	var before uint64
	for _, l := range all {
		if number, err := store.NumberOf(ctx, l.s, e); !errors.Is(err, store.ErrNotFound) {
			return before + number, err
		}
		n, err := l.s.RecordCount(ctx, kind)
		if err != nil {
			return 0, err
		}
		before += n
	}
	return 0, fmt.Errorf("record %v of kind %q: %w", header, kind, store.ErrNotFound)
}

// Latest is like [store.Store.Latest] for all networks.
func (d Distinct) Latest(ctx context.Context, kind string, span store.TimeSpan, limit int) (headers []uuid.UUID, more bool, err error) {
	all, err := d.numbered(ctx)
	if err != nil {
		return nil, false, err
	}
	for _, l := range slices.Backward(all) {
		some, more, err := l.s.Latest(ctx, kind, span, limit-len(headers))
		if more || err != nil {
			return nil, more, err
		}
		headers = append(headers, some...)
	}
	return headers, false, nil
}
