package logindex

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"pyvnode/ledger/store"
)

// Span is the part of a walk that is still to come: the rows from lower on, and before upper.
type Span struct {
	lower, upper string
	isBackward   bool
}

// Forward returns the span of the rows with a prefix, which must begin with a slash.
func Forward(prefix string) Span { return Span{lower: prefix, upper: after(prefix)} }

// Backward is like [Forward], in descending order.
func Backward(prefix string) Span { return Span{lower: prefix, upper: after(prefix), isBackward: true} }

// after returns the least text that is greater than all texts with a prefix, which must begin with a slash.
func after(prefix string) string {
	last := len(prefix) - 1
	for prefix[last] == 0xFF {
		last--
	}
	return prefix[:last] + string([]byte{prefix[last] + 1})
}

// Skip passes the rows with a prefix, and all that come before them.
func (s *Span) Skip(prefix string) {
	if s.isBackward {
		s.upper = min(s.upper, prefix)
	} else {
		s.SkipTo(after(prefix))
	}
}

// SkipTo passes the rows of a forward span that sort before a text.
func (s *Span) SkipTo(text string) { s.lower = max(s.lower, text) }

// Stop ends the walk.
func (s *Span) Stop() { s.upper = s.lower }

// Walk calls visit for each row of a span. visit may narrow the span to skip rows.
func (v *View) Walk(ctx context.Context, rest Span, visit func(r Row, rest *Span) error) error {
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
func (v *View) resolve(text string) (r Row, isValid bool, err error) {
	r, tag, err := decodeRow(text)
	if err != nil {
		return r, false, indexError{err}
	}
	network, ok := v.networks[tag]
	r.In = network.reader
	return r, ok && (r.IsDisputed() || !network.catalog.IsDisputed(r.Ref())), nil
}

// scan merges the stored and the extra rows of a span.
func (v *View) scan(ctx context.Context, s Span) iter.Seq2[string, error] {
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

func (v *View) stored(ctx context.Context, s Span) iter.Seq2[store.Pair, error] {
	switch {
	case v.db == nil:
		return func(func(store.Pair, error) bool) {}
	case s.isBackward:
		return v.db.ScanBackward(ctx, s.lower, s.upper)
	}
	return v.db.Scan(ctx, s.lower, s.upper)
}
