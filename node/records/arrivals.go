package records

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Watch returns a channel that is signalled after ledger changes, until stop is called. Changes are
// coalesced while the receiver is busy.
func (r *Reader) Watch() (changed <-chan struct{}, stop func()) { return r.s.Watch() }

// Arrivals is a feed of the entries that arrive at a node. It reads only the entries it returns,
// however many arrive, so it never slows down storage. It is not safe for concurrent use.
type Arrivals struct {
	r    *Reader
	seen map[string]uint64 // number of entries seen, by kind
}

// Arrivals returns a feed of the entries that arrive from now on.
func (r *Reader) Arrivals() *Arrivals {
	a := &Arrivals{r: r, seen: map[string]uint64{}}
	a.arrived(context.Background())
	return a
}

// kindCount is the number of entries of a kind that arrived since the last call.
type kindCount struct {
	kind string
	n    uint64
}

func (a *Arrivals) arrived(ctx context.Context) (since []kindCount) {
	for _, kind := range (Listing{}).kinds(ctx, a.r) {
		if now := Count(ctx, a.r, kind); now > a.seen[kind] {
			since = append(since, kindCount{kind, now - a.seen[kind]})
			a.seen[kind] = now
		}
	}
	return since
}

// Next returns the entries that arrived since the last call, newest first and excluding witness
// entries. If there are more than most, it returns a sample across all kinds and the number
// omitted. Entries that cannot be read are not retried.
func (a *Arrivals) Next(ctx context.Context, most int) (entries []Listed, others uint64, err error) {
	since := a.arrived(ctx)
	slices.SortFunc(since, func(a, b kindCount) int { return cmp.Compare(a.n, b.n) })
	var stored []*store.Stored
	for i, of := range since {
		share := min(of.n, uint64((most-len(stored))/(len(since)-i))) // frequent kinds get the quota that rare kinds leave
		to := a.seen[of.kind]
		some, err := a.r.arrivals(ctx, of.kind, to-share, to)
		if err != nil {
			return nil, 0, err
		}
		stored = append(stored, some...)
		others += of.n - share
	}
	slices.SortStableFunc(stored, func(x, y *store.Stored) int { return a.r.compare(ctx, y.Entry, x.Entry) })
	for _, e := range stored {
		l := a.r.listed(ctx, e.Entry)
		l.Says = contentLine(e)
		entries = append(entries, l)
	}
	return entries, others, nil
}

// arrivals returns the entries of a kind with from ≤ position < to. Positions continue from each
// network to the next.
func (r *Reader) arrivals(ctx context.Context, kind string, from, to uint64) (all []*store.Stored, err error) {
	for _, l := range Ledgers(ctx, r) {
		refs, err := l.s.Arrivals(ctx, kind, from, to)
		if err != nil {
			return nil, err
		}
		if len(refs) > 0 {
			entries, err := l.s.GetAll(ctx, refs)
			if err != nil {
				return nil, err
			}
			all = append(all, entries...)
		}

		n := l.s.Count(kind)
		from -= min(from, n)
		to -= min(to, n)
	}
	return all, ctx.Err()
}

// maxLine is the maximum length in bytes of a content preview.
const maxLine = 400

// contentLine returns a one-line preview of a record's payload.
func contentLine(e *store.Stored) string {
	r, err := record.Parse(e.Record)
	if err != nil {
		return "" // [Reader.Check] reports the reason
	}
	var line []byte
	for name, value := range r.Payload().All() {
		if len(line) > 0 {
			line = append(line, ", "...)
		}
		line = append(appendPlain(line, name), ": "...)
		if line = appendPlain(line, value); len(line) > maxLine {
			return strings.ToValidUTF8(string(line[:maxLine]), "") + "…"
		}
	}
	return string(line)
}

// appendPlain appends text verbatim and other values as JSON.
func appendPlain(to []byte, v record.Value) []byte {
	if text, ok := v.(record.Text); ok {
		return append(to, text...)
	}
	to, _ = record.AppendJSON(to, v) // values without a JSON form are omitted
	return to
}
