package book_test

import (
	"reflect"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// FuzzDecode gives hostile records to Decode. It never fails, and what it takes for well-formed can
// be written down again and says the same.
func FuzzDecode(f *testing.F) {
	kinds := []string{book.Kind, book.KindNote, book.KindCharity}
	seen := map[book.Action]int{}
	for _, e := range newHistory(f, 3, 400).items {
		if seen[e.event.Action]++; (e.event.Kind != book.Kind && e.event.Kind != book.KindNote) || e.event.Malformed != "" || seen[e.event.Action] > 4 {
			continue
		}
		packed, err := recordOf(f, &e.event).Normal()
		must(f, err)
		for kind := range kinds {
			f.Add(kind, packed)
		}
	}
	f.Fuzz(func(t *testing.T, n int, packed []byte) {
		r, err := record.Parse(packed)
		if err != nil {
			return
		}
		kind := kinds[uint(n)%uint(len(kinds))]
		e := book.Decode(kind, r)
		if again := book.Decode(kind, r); !reflect.DeepEqual(e, again) {
			t.Fatalf("the same record says %+v, then %+v", e, again)
		}
		if again, err := book.DecodePacked(new(record.Checker), kind, packed); err != nil || !reflect.DeepEqual(e, again) {
			t.Fatalf("%+v says %+v when it is packed (%v)", e, again, err)
		}
		if e.Malformed != "" || kind == book.KindCharity {
			return
		}
		again := recordOf(t, &e)
		if header, ok := r.Get(record.KeyHeader); ok {
			again.Set(record.KeyHeader, header)
		}
		said := book.Decode(kind, again)
		first, err := book.Payload(e.Book, e.Body)
		must(t, err)
		second, err := book.Payload(said.Book, said.Body)
		must(t, err)
		if !record.Equal(first, second) {
			t.Fatalf("%v becomes %v", first, second)
		}
	})
}

func recordOf(tb testing.TB, e *book.Event) *record.Record {
	tb.Helper()
	payload, err := book.Payload(e.Book, e.Body)
	must(tb, err)
	r, err := record.FromDict(new(record.Dict).Set(record.Text(record.KeyPayload), payload))
	must(tb, err)
	return r
}
