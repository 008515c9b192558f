package livebook

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// keeper says what parties write that each keep a book and pay each other. Liars fork theirs.
type keeper struct {
	t     *testing.T
	g     *ledger.Genesis
	r     *rand.Rand
	books map[string][]record.ContentID // of each party: the book, fund, and accounts
	made  int
}

func (k *keeper) draft(kind string, payload *record.Dict, err error) *ledger.Draft {
	must(k.t, err)
	d, err := livecount.Draft(k.t.Context(), k.g, kind, payload, nil)
	must(k.t, err)
	return d
}

func (k *keeper) says(party string, before []*ledger.Entry) *ledger.Draft {
	all := k.books[party]
	var of record.ContentID
	if len(all) > 0 {
		of = all[0]
	}
	account := func(class book.Class) any {
		return &book.Account{Label: string(class), Class: class, Asset: "USD/2", Limit: book.Limit{Refuse: class == book.Holding}}
	}
	begin := []any{&book.Definition{Writer: ledgertest.Origin(party), Title: party}, &book.Fund{Label: "General"}, account(book.Income), account(book.Holding), account(book.Spending)}
	if len(all) < len(begin) {
		payload, err := book.Payload(of, begin[len(all)])
		d := k.draft(book.Kind, payload, err)
		k.books[party] = append(all, d.Facts.ContentID)
		return d
	}
	if k.r.IntN(5) == 0 {
		return k.draft(ledger.KindWitness, new(record.Dict), nil)
	}
	k.made++
	t := &book.Transaction{Ref: fmt.Sprint(k.made), Date: 20261218, Type: book.Donation, Moves: []book.Move{{From: all[2], To: all[3], Fund: all[1], Units: int64(1 + k.r.IntN(50))}}}
	if k.r.IntN(2) == 0 {
		t.Type, t.Moves[0].From, t.Moves[0].To = book.Payment, all[3], all[4]
		if other := k.books[[]string{"alice", "bob", "mallory", "trudy"}[k.r.IntN(4)]]; len(other) > 0 {
			t.Pays = &other[0]
		}
	} else if e := before[k.r.IntN(len(before))]; k.r.IntN(3) == 0 {
		if r, err := record.Parse(e.Record); err == nil {
			if paid, ok := book.Decode(e.Header.Kind, r).Body.(*book.Transaction); ok {
				t.Moves[0].Units, t.Source = paid.Moves[0].Units, &book.Place{Origin: e.Header.Origin, Seq: e.Header.Seq, Hash: e.Hash}
			}
		}
	}
	payload, err := book.Payload(of, t)
	return k.draft(book.Kind, payload, err)
}

// said is all that books say of a ledger.
func said(t *testing.T, b *Books) string {
	t.Helper()
	must(t, b.Update(t.Context()))
	text := new(strings.Builder)
	b.View(func(books *book.Books, d *book.Domain) {
		for _, v := range books.Verdicts(d) {
			fmt.Fprintln(text, v.Event, v.Class, v.Reason)
		}
		all := books.All(d)
		slices.SortFunc(all, func(a, b record.ContentID) int { return strings.Compare(a.String(), b.String()) })
		for _, id := range all {
			v, err := books.Book(d, id)
			must(t, err)
			fmt.Fprintf(text, "%v up to %v\n", id, v.Newest())
			for at, balance := range v.Balances() {
				fmt.Fprintln(text, at, balance)
			}
			fmt.Fprintf(text, "%+v %+v\n", v.Accepted(), *v.Trace())
		}
	})
	return text.String()
}

// TestFollow: whatever comes in whatever order, what was followed says the same as what begins anew,
// and all who hold the same say the same.
func TestFollow(t *testing.T) {
	t.Parallel()
	reached := map[string]int{}
	for seed := uint64(0); seed < 8; seed += ledgertest.Stride {
		doc := ledgertest.Doc("alice", "bob", "mallory", "trudy")
		if seed%4 > 0 {
			doc.Cosigners, doc.Quorum = doc.Members, 3
		}
		g := ledgertest.Genesis(t, doc)
		k := &keeper{t: t, g: g, r: rand.New(rand.NewPCG(seed, 1)), books: map[string][]record.ContentID{}}
		entries := ledgertest.ForksOf(t, g, k.r, 140, k.says)
		var first string
		for run := range uint64(2) {
			r := rand.New(rand.NewPCG(seed, 2+run))
			s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
			must(t, err)
			begin := func() *Books { return New(s, livecount.New(s, ledger.Origin{})) }
			b := begin()
			compare := func() string {
				got, want := said(t, b), said(t, begin())
				if got != want {
					t.Fatalf("seed %d, run %d: what was followed says\n%s\nwant\n%s", seed, run, got, want)
				}
				return got
			}
			for a := storetest.NewArrival(s, r, entries); a.Step(t); {
				if r.IntN(20) == 0 {
					compare()
				}
			}
			must(t, s.VerifySignatures(t.Context(), nil))
			last := compare()
			if first == "" {
				first = last
			} else if last != first {
				t.Fatalf("seed %d: with the same entries one says\n%s\nanother\n%s", seed, last, first)
			}
			b.View(func(books *book.Books, d *book.Domain) {
				for class, reasons := range books.Verdicts(d).Tally() {
					for reason, n := range reasons {
						reached[string(class)+"/"+string(reason)] += int(n)
					}
				}
			})
			must(t, s.Close())
		}
	}
	t.Log(reached)
	for _, want := range []string{"counted/counted", "refused/forked", "refused/insufficient"} {
		if reached[want] == 0 {
			t.Errorf("nothing is %s: %v", want, reached)
		}
	}
}

// Pages read a book while an import extends it. This test relies on the race detector.
func TestViewDuringUpdate(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob", "mallory", "trudy"))
	k := &keeper{t: t, g: g, r: rand.New(rand.NewPCG(1, 1)), books: map[string][]record.ContentID{}}
	entries := ledgertest.ForksOf(t, g, k.r, 140, k.says)
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
	must(t, err)
	defer func() { must(t, s.Close()) }()
	b := New(s, livecount.New(s, ledger.Origin{}))

	var readers sync.WaitGroup
	defer readers.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	readers.Go(func() {
		for ctx.Err() == nil {
			b.View(func(books *book.Books, d *book.Domain) { books.Verdicts(d) })
		}
	})
	for a := storetest.NewArrival(s, k.r, entries); a.Step(t); {
		must(t, b.Update(ctx))
	}
	if got, want := said(t, b), said(t, New(s, livecount.New(s, ledger.Origin{}))); got != want {
		t.Errorf("books after concurrent reads:\n%s\nwant\n%s", got, want)
	}
}
