package records

import (
	"context"
	"slices"
	"strings"

	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Watch returns a channel that is signalled after ledger changes, until stop is called. Changes are
// coalesced while the receiver is busy.
func (r *Reader) Watch() (changed <-chan struct{}, stop func()) { return r.s.Watch() }

// Arrivals is a feed of the entries that arrive at a node. It reads a limited number of each kind,
// however many arrive, so it never slows down storage. It is not safe for concurrent use.
type Arrivals struct {
	r    *Reader
	seen map[string]sequence // by kind, as of the last call
}

// Arrivals returns a feed of the entries that arrive from now on.
func (r *Reader) Arrivals() *Arrivals {
	a := &Arrivals{r: r, seen: map[string]sequence{}}
	_, _ = a.arrived(context.Background()) // Next reports an error that persists
	return a
}

// newEntries locates the entries of a kind that arrived since the last call.
type newEntries struct {
	in sequence
	// tail is the position from which all entries are new.
	tail uint64
	// inserted has the positions of new entries before tail, in the current network's listing.
	inserted []uint64
}

func (n newEntries) count() uint64 { return n.in.len() - n.tail + uint64(len(n.inserted)) }

// read returns the given number of entries, preferring the newest.
func (n newEntries) read(ctx context.Context, count uint64) ([]*store.Stored, error) {
	end := n.in.len()
	appended := min(count, end-n.tail)
	entries, err := n.in.between(ctx, end-appended, end)
	if err != nil {
		return nil, err
	}

	for _, position := range n.inserted[:count-appended] {
		one, err := n.in.current().Range(ctx, position, position+1)
		if err != nil {
			return nil, err
		}
		entries = append(entries, one...)
	}
	return entries, nil
}

func (a *Arrivals) arrived(ctx context.Context) (since []newEntries, err error) {
	kinds, err := Listing{}.kinds(ctx, a.r)
	if err != nil {
		return nil, err
	}

	seen := make(map[string]sequence, len(kinds))
	for _, kind := range kinds {
		now, err := a.r.sequenceOf(ctx, kind)
		if err != nil {
			return nil, err
		}

		n := newEntries{in: now}
		if old := a.seen[kind]; old != nil {
			n.tail, n.inserted = now.current().Since(old.current())
			n.tail += now.offset()
		}
		if n.count() > 0 {
			since = append(since, n)
		}
		seen[kind] = now
	}
	a.seen = seen
	return since, nil
}

// Next returns the entries that arrived since the last call, newest first and excluding witness
// entries. If there are more than most, it returns the newest ones and the number
// omitted. Entries that cannot be read are not retried.
func (a *Arrivals) Next(ctx context.Context, most int) (entries []Listed, others uint64, err error) {
	since, err := a.arrived(ctx)
	if err != nil {
		return nil, 0, err
	}

	var stored []*store.Stored
	for _, of := range since {
		some, err := of.read(ctx, min(of.count(), uint64(most))) // the newest may all be of one kind
		if err != nil {
			return nil, 0, err
		}
		stored = append(stored, some...)
		slices.SortStableFunc(stored, func(x, y *store.Stored) int { return a.r.compare(ctx, y.Entry, x.Entry) })
		stored = stored[:min(len(stored), most)]
		others += of.count()
	}
	others -= uint64(len(stored))

	for _, e := range stored {
		l := a.r.listedStored(ctx, e)
		l.Says = contentLine(e)
		entries = append(entries, l)
	}
	return entries, others, nil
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
