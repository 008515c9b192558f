package records_test

import (
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

func listedHashes(t *testing.T, r *records.Reader, l records.Listing, kind string) (all []ledger.Hash) {
	for e, err := range r.List(t.Context(), l) {
		nodetest.Must(t, err)
		if e.Kind == kind {
			all = append(all, e.Hash)
		}
	}
	return all
}

func TestListOfAKindHasTheOrderOfTheWholeList(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob"))
	doc.Members = ledgertest.Doc("alice", "bob", "mallory", "trudy").Members
	g := ledgertest.Genesis(t, doc)

	for seed := range uint64(4) {
		random := rand.New(rand.NewPCG(seed, 0))
		n := 0
		entries := ledgertest.ForksOf(t, g, random, 100, func(string, []*ledger.Entry) *ledger.Draft {
			n++
			return ledgertest.Draft(t, g, fmt.Sprint("kind", n%8), n)
		})
		s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
		nodetest.Must(t, err)
		for a := storetest.NewArrival(s, random, entries); a.Step(t); {
		}

		r := records.NewReader(s, nil)
		for _, kind := range append(s.Kinds(), "unused") {
			want := listedHashes(t, r, records.Listing{}, kind)
			if got := listedHashes(t, r, records.Listing{Kind: kind}, kind); !slices.Equal(got, want) {
				t.Errorf("seed %d, %s: got %v, want %v", seed, kind, got, want)
			}
		}
		nodetest.Must(t, s.Close())
	}
}

// scanCounter counts the rows that scans yield.
type scanCounter struct {
	store.Datastore
	rows atomic.Int64
}

func (d *scanCounter) Scan(ctx context.Context, lower, upper string) iter.Seq2[store.Pair, error] {
	return func(yield func(store.Pair, error) bool) {
		for pair, err := range d.Datastore.Scan(ctx, lower, upper) {
			d.rows.Add(1)
			if !yield(pair, err) {
				return
			}
		}
	}
}

func TestListOfARareKindSkipsTheOthers(t *testing.T) {
	t.Parallel()
	const rare = 40
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	n := ledgertest.NewNetwork(t, g)
	for i := range 10 * rare {
		kind := "common"
		if i%10 == 0 {
			kind = "rare"
		}
		n.PutDraft("alice", ledgertest.Draft(t, g, kind, i))
	}

	memory := storetest.NewMemory()
	s, _, err := store.Open(t.Context(), memory, g, store.Options{})
	nodetest.Must(t, err)
	_, err = s.IngestRange(t.Context(), n.Entries)
	nodetest.Must(t, err)
	nodetest.Must(t, s.Close())

	counter := &scanCounter{Datastore: memory}
	s, _, err = store.Open(t.Context(), counter, g, store.Options{ReadOnly: true})
	nodetest.Must(t, err)
	defer func() { nodetest.Must(t, s.Close()) }()

	counter.rows.Store(0)
	listed := listedHashes(t, records.NewReader(s, nil), records.Listing{Kind: "rare"}, "rare")
	if rows := counter.rows.Load(); len(listed) != rare || rows > rare {
		t.Errorf("it scans %d rows to list %d entries, want %d of each", rows, len(listed), rare)
	}
}
