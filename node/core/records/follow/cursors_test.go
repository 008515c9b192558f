package follow

import (
	"context"
	"math/rand/v2"
	"slices"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/client"
	"pyvnode/node/nodetest"
)

// readNow returns a page without waiting.
func readNow(t *testing.T, s *Source, q Query) *Page {
	t.Helper()
	_, err := s.Live.Update(t.Context(), ledgertest.Start)
	nodetest.Must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	page, err := s.Next(ctx, q)
	nodetest.Must(t, err)
	return page
}

// recordsOf returns the sorted content IDs of the records among events.
func recordsOf(events []client.Event) (ids []string) {
	for _, e := range events {
		if e.Type == client.EventRecord {
			ids = append(ids, e.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// withForks calls check with confirmed and unconfirmed queries. Each call of arrive delivers more of some
// forked logs, and reports whether any are left.
func withForks(t *testing.T, check func(s *Source, q Query, arrive func() bool)) {
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob"))
	doc.Members = ledgertest.Doc("alice", "bob", "mallory", "trudy").Members
	g := ledgertest.Genesis(t, doc)

	for seed := range uint64(6) {
		r := rand.New(rand.NewPCG(seed, 0))
		s := newSource(t, g)
		arrival := storetest.NewArrival(s.Reader.Store(), r, ledgertest.Forks(t, g, r, 60))
		check(s, Query{Confirmed: new(seed%2 == 0), EventCursors: true}, func() bool { return arrival.Step(t) })
	}
}

func TestEachEventsCursorResumesAfterIt(t *testing.T) {
	t.Parallel()
	withForks(t, func(s *Source, q Query, arrive func() bool) {
		for arrive() {
			page := readNow(t, s, q)
			for i := range page.Events {
				q.Cursor = page.Cursors[i]
				got := readNow(t, s, q).Events
				want := page.Events[i+1:]
				if !slices.Equal(recordsOf(got), recordsOf(want)) || len(got) < len(want) {
					t.Fatalf("after event %d of %d, got %d events, want %d", i, len(page.Events), len(got), len(want))
				}
			}
			q.Cursor = page.Cursor
		}
	})
}

func TestFromNowGetsWhatAFollowerThatIsUpToDateGets(t *testing.T) {
	t.Parallel()
	withForks(t, func(s *Source, old Query, arrive func() bool) {
		for more := true; more; {
			old.Cursor = readNow(t, s, old).Cursor
			fresh := old
			fresh.Cursor = client.FromNow
			start := readNow(t, s, fresh)
			fresh.Cursor = start.Cursor

			more = arrive()
			got := slices.Concat(start.Events, readNow(t, s, fresh).Events)
			if want := readNow(t, s, old).Events; !slices.Equal(recordsOf(got), recordsOf(want)) {
				t.Fatalf("with confirmed = %v, got %v, want %v", *old.Confirmed, recordsOf(got), recordsOf(want))
			}
		}
	})
}
