package book_test

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// books yields each book of a history as it stands in the end.
func (f *fed) eachBook(tb testing.TB, each func(v *book.Book)) {
	tb.Helper()
	for _, id := range f.books.All(f.domain) {
		v, err := f.books.Book(f.domain, id)
		must(tb, err)
		each(v)
	}
}

// TestInvariants: in every book each fund balances for each asset, no account that refuses is below
// its limit, and what is used and left of a credit is the credit.
func TestInvariants(t *testing.T) {
	t.Parallel()
	eachHistory(t, 60, 300, func(t *testing.T, seed uint64, h *history) {
		f := newFed(h)
		for _, e := range h.items {
			f.add(t, e)
		}
		f.eachBook(t, func(v *book.Book) {
			accounts := maps.Collect(v.Accounts())
			sums := map[poolKey]int64{}
			for at, b := range v.Balances() {
				a := accounts[at.Account]
				sums[poolKey{at.Fund, a.Asset}] += b.Units
				if l := limitOf(a, at.Fund); l.Refuse && b.Available() < min(0, l.Least) {
					t.Errorf("seed %d: %v has %+v, and refuses below %d", seed, at, b, l.Least)
				}
			}
			for k, sum := range sums {
				if sum != 0 {
					t.Errorf("seed %d: %v is off by %d", seed, k, sum)
				}
			}
			trace := v.Trace()
			left := make([]int64, len(trace.Credits))
			for i, c := range trace.Credits {
				left[i] = c.Units
			}
			for _, s := range trace.Slices {
				if s.Credit >= 0 && !s.Moved {
					left[s.Credit] -= s.Units
				}
			}
			for _, r := range trace.Rests {
				left[r.Credit] -= r.Units
			}
			for i, rest := range left {
				if rest != 0 {
					t.Errorf("seed %d: %d of credit %d went nowhere", seed, rest, i)
				}
			}
		})
	})
}

// TestNonInterference checks that a stranger's records change no book and no other party's
// verdict, even if the parties cite those records, or the stranger copies theirs.
func TestNonInterference(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	eachHistory(t, 40, 160, func(t *testing.T, seed uint64, _ *history) {
		h := historyOf(t, seed, 160, stranger)
		before := newFed(h)
		for _, e := range h.items {
			before.add(t, e)
		}
		with := *h
		with.Rand, with.items, with.tips = rand.New(rand.NewPCG(seed, 5)), nil, make([][]*item, numParties)
		after, copies := newFed(h), map[*item]*item{nil: nil}
		known := &naive{pasts: map[*item]set{}}
		for _, e := range h.items {
			c := *e
			c.prev, c.seen = copies[e.prev], nil
			for _, s := range e.seen {
				c.seen = append(c.seen, copies[s])
			}
			c.Seen = slices.Clone(e.Seen)
			if tips := with.tips[stranger]; len(tips) > 0 {
				if tip := pick(&with, tips); nothingNew(known, &c, tip) {
					c.seen, c.Seen = append(c.seen, tip), append(c.Seen, tip.Citation)
				}
			}
			copies[e] = &c
			with.items, with.tips[slices.Index(h.parties, e.Origin)] = append(with.items, &c), []*item{&c}
			for with.chance(40) {
				with.trespass(stranger)
			}
		}
		for _, e := range with.items {
			after.add(t, e)
		}
		got := after.says(t)
		for what, want := range before.says(t) {
			if got[what] != want {
				t.Errorf("seed %d: %s was %q, and is %q with a stranger", seed, what, want, got[what])
			}
		}
	})
}

// nothingNew reports whether an entry that cites another one learns nothing by it but of strangers.
func nothingNew(n *naive, e, cited *item) bool {
	past := set{}
	for _, named := range append(slices.Clone(e.seen), e.prev) {
		if named != nil {
			for y := range n.past(named) {
				past[y] = true
			}
		}
	}
	for y := range n.past(cited) {
		if !past[y] && y.Origin != cited.Origin {
			return false
		}
	}
	return true
}

// trespass writes something into a book of somebody else, or a copy of what stands there.
func (h *history) trespass(who int) {
	k := *pick(h, h.books)
	k.approved = nil // some of them come later
	switch h.IntN(4) {
	case 0:
		h.administer(who, &k)
	case 1:
		e := pick(h, h.items)
		h.put(who, e.event, e.payload)
	default:
		h.move(who, &k)
	}
}

// TestPayloads: what is read from a record is written the same again.
func TestPayloads(t *testing.T) {
	t.Parallel()
	h := begin(t, 1, &history{acting: numParties, honest: true})
	for len(h.items) < 1000 {
		h.step()
	}
	actions := map[book.Action]bool{}
	for _, e := range h.items {
		if e.event.Kind != book.Kind || e.event.Malformed != "" {
			continue
		}
		payload, err := book.Payload(e.event.Book, e.event.Body)
		must(t, err)
		whole := ledgertest.Texts("Default", "None")
		for k, v := range payload.All() {
			whole.Set(k, v)
		}
		if packed, err := record.AppendPack(nil, whole); err != nil || !bytes.Equal(packed, e.payload) {
			t.Errorf("%s is written as %s, %v; want %s", e.event.Action, packed, err, e.payload)
		}
		actions[e.event.Action] = true
	}
	if len(actions) < 13 {
		t.Errorf("only %d actions are tested: %v", len(actions), actions)
	}
}

// TestMalformed: what is wrong with a record is said in words.
func TestMalformed(t *testing.T) {
	t.Parallel()
	id := func(n byte) record.ContentID { return record.ContentID{n} }
	move := book.Move{From: id(1), To: id(2), Fund: id(3), Units: 5}
	back := book.Move{From: id(2), To: id(1), Fund: id(4), Units: 5}
	target := id(9)
	day := book.Date(20261218)
	for want, body := range map[string]any{
		"the approver is the writer":            &book.Definition{Writer: ledgertest.Origin("a"), Title: "t", Approver: ledgertest.Origin("a"), Above: []book.Amount{{Asset: first, Units: 1}}},
		"an approver and approval thresholds":   &book.Definition{Writer: ledgertest.Origin("a"), Title: "t", Approver: ledgertest.Origin("b")},
		"is listed twice":                       &book.Definition{Writer: ledgertest.Origin("a"), Title: "t", Trustees: []ledger.Origin{ledgertest.Origin("b"), ledgertest.Origin("b")}},
		"both a proposal and approvals":         &book.Definition{Writer: ledgertest.Origin("a"), Title: "t", Continues: &target},
		"title is missing":                      &book.Definition{Writer: ledgertest.Origin("a")},
		`"USD" is not an asset`:                 &book.Account{Label: "Cash", Class: book.Holding, Asset: "USD"},
		`class is "cash"`:                       &book.Account{Label: "Cash", Class: "cash", Asset: first},
		"only a holding account has limits":     &book.Account{Label: "Gifts", Class: book.Income, Asset: first, Limit: book.Limit{Refuse: true}},
		"cap is not a whole number from 1":      &book.Fund{Label: "Zakat", Terms: book.Terms{Administration: "amil"}},
		"ref is missing":                        &book.Transaction{Date: day, Type: book.Transfer, Moves: []book.Move{move}},
		"date is missing":                       &book.Transaction{Ref: "1", Type: book.Transfer, Moves: []book.Move{move}},
		`unknown transaction type "gift"`:       &book.Transaction{Ref: "1", Date: day, Type: "gift", Moves: []book.Move{move}},
		"a correction must have no moves":       &book.Transaction{Ref: "1", Date: day, Type: book.Correction, Moves: []book.Move{move}, Target: &target},
		"correction must have a target":         &book.Transaction{Ref: "1", Date: day, Type: book.Refund, Moves: []book.Move{move}},
		"from an account to itself":             &book.Transaction{Ref: "1", Date: day, Type: book.Transfer, Moves: []book.Move{{From: id(1), To: id(1), Fund: id(3), Units: 5}}},
		"amount is not a whole number from 1":   &book.Transaction{Ref: "1", Date: day, Type: book.Transfer, Moves: []book.Move{{From: id(1), To: id(2), Fund: id(3)}}},
		"moves has 33 items":                    &book.Transaction{Ref: "1", Date: day, Type: book.Transfer, Moves: slices.Repeat([]book.Move{move}, 33)},
		"exchange takes two moves":              &book.Transaction{Ref: "1", Date: day, Type: book.Exchange, Moves: []book.Move{move}},
		"must stay within one fund":             &book.Transaction{Ref: "1", Date: day, Type: book.Exchange, Moves: []book.Move{move, back}},
		"change of funds must move one amount":  &book.Transaction{Ref: "1", Date: day, Type: book.FundChange, Moves: []book.Move{move, {From: id(2), To: id(1), Fund: id(4), Units: 6}}},
		"label has 501 bytes, at most 500":      &book.Rename{Of: id(1), Label: fmt.Sprintf("%501d", 1)},
		"amount is not a whole number from 1 t": &book.Promise{Fund: id(1), Asset: first, Units: book.MaxUnits + 1},
	} {
		if _, err := book.Payload(id(7), body); err == nil || !bytes.Contains([]byte(err.Error()), []byte(want)) {
			t.Errorf("%+v: %v, want %s", body, err, want)
		}
	}
	if _, err := book.Payload(id(7), &book.Transaction{Ref: "1", Date: day, Type: book.FundChange, Moves: []book.Move{move, back}}); err != nil {
		t.Error(err)
	}
	h := begin(t, 2, &history{honest: true})
	late, _ := h.record(h.books[0].id, &book.Close{Date: 20261219}) // records are of 18 December
	today, _ := h.record(h.books[0].id, &book.Close{Date: 20261218})
	if late.Malformed == "" || today.Malformed != "" {
		t.Errorf("a period is closed before it ends: %q, and after: %q", late.Malformed, today.Malformed)
	}
}
