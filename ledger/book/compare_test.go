package book_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/count"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// eachHistory runs a test for random histories, in a few parallel parts: fewer with -short and under
// the race detector, and as many as PYVNODE_HISTORIES says.
func eachHistory(t *testing.T, usual, steps int, run func(t *testing.T, seed uint64, h *history)) {
	t.Helper()
	if testing.Short() {
		usual /= 5
	}
	all := uint64(usual/ledgertest.SeedStride) + 1
	if text := os.Getenv("PYVNODE_HISTORIES"); text != "" {
		n, err := strconv.ParseUint(text, 10, 32)
		must(t, err)
		all = n
	}
	const parts = 4
	for part := range uint64(parts) {
		t.Run(fmt.Sprint(part), func(t *testing.T) {
			t.Parallel()
			for seed := part; seed < all && !t.Failed(); seed += parts {
				run(t, seed, newHistory(t, seed, steps))
			}
		})
	}
}

// fed is an engine with what it was given.
type fed struct {
	g      *count.Graph
	books  *book.Books
	domain *book.Domain
	frozen map[ledger.Origin]uint64
	held   set
	ids    map[*item]count.ID
}

func newFed(h *history) *fed {
	g := count.NewGraph()
	return &fed{g, book.New(g, &h.rules), book.NewDomain(g, &h.rules), map[ledger.Origin]uint64{}, set{}, map[*item]count.ID{}}
}

func (f *fed) add(tb testing.TB, e *item) {
	tb.Helper()
	id, err := f.g.Add(&e.Entry)
	must(tb, err)
	if e.event.Kind != "" {
		f.books.Add(id, e.Hash, e.event)
	}
	f.domain.Add(id)
	f.held[e], f.ids[e] = true, id
}

// shuffled returns the entries in a random order, each after what it names.
func (h *history) shuffled(r *rand.Rand) (order []*item) {
	done, left := set{}, slices.Clone(h.items)
	for len(left) > 0 {
		i := r.IntN(len(left))
		e := left[i]
		if (e.prev != nil && !done[e.prev]) || slices.ContainsFunc(e.seen, func(s *item) bool { return !done[s] }) {
			continue
		}
		done[e], order, left = true, append(order, e), slices.Delete(left, i, i+1)
	}
	return order
}

// says puts everything about a domain into words: all verdicts, and each book with its balances.
func (f *fed) says(tb testing.TB) map[string]string {
	tb.Helper()
	out := map[string]string{}
	for _, v := range f.books.Verdicts(f.domain) {
		out[v.Event.String()] = string(v.Class) + "/" + string(v.Reason)
	}
	for _, id := range f.books.All(f.domain) {
		v, err := f.books.Book(f.domain, id)
		must(tb, err)
		sums, assertions := map[string]int64{}, 0
		for at, b := range v.Balances() {
			if b != (book.Balance{}) {
				out[fmt.Sprint(id, at)] = fmt.Sprint(b.Units, b.Committed)
			}
			sums[fmt.Sprint(at.Fund, asset(v, at.Account))] += b.Units
		}
		for where, sum := range sums {
			if sum != 0 {
				tb.Errorf("book %v: %s is off by %d", id, where, sum)
			}
		}
		for _, c := range v.Continuations() {
			out[fmt.Sprint(id, c.Place.Hash)] = fmt.Sprint(len(c.Approvals), " trustees agree")
		}
		if all := v.Predecessors(); len(all) > 0 {
			out[fmt.Sprint(id, " continues")] = all[0].String()
		}
		for p := range v.Promises() {
			out[fmt.Sprint(id, p.ID)] = fmt.Sprint("open ", p.Open)
		}
		for _, a := range v.Assertions() {
			out[fmt.Sprint(id, " assertion ", assertions)] = fmt.Sprint(a.Off)
			assertions++
		}
		for credit, units := range traced(v) {
			out[fmt.Sprint(id, credit)] = fmt.Sprint(units)
		}
	}
	return out
}

func asset(v *book.Book, account record.ContentID) book.Asset {
	for id, a := range v.Accounts() {
		if id == account {
			return a.Asset
		}
	}
	return ""
}

// says is what the second engine makes of the same.
func (n *naive) says(held set, frozen map[ledger.Origin]uint64) map[string]string {
	out, last := map[string]string{}, map[record.ContentID]*item{}
	for _, e := range n.items {
		if !held[e] || e.event.Kind != book.Kind {
			continue
		}
		v := n.verdict(e)
		own := false
		if d, ok := e.event.Body.(*book.Definition); ok {
			own = d.Writer == e.Origin
		} else if c := n.creation(e.event.Book, held); c != nil {
			own = c.Origin == e.Origin
		}
		if own && !slices.Contains([]string{"refused/unsound", "refused/malformed", "refused/unknown-book", "refused/not-authorised"}, v) {
			if !n.counts(e, held, frozen) {
				v = "refused/forked"
			} else if old := last[namedBook(e)]; old == nil || follows(e, old) {
				last[namedBook(e)] = e
			}
		}
		out[e.Hash.String()] = v
	}
	for id, e := range last {
		l := n.line(id, e)
		if l == nil {
			continue
		}
		if l.def.Renews != nil {
			out[fmt.Sprint(id, " continues")] = l.def.Renews.String()
		}
		for _, p := range n.items {
			if l.def.Continues != nil && p.event.Content == *l.def.Continues {
				out[fmt.Sprint(id, " continues")] = p.event.Book.String()
			}
			if body, ok := p.event.Body.(*book.Proposal); ok && held[p] && body.Continues != nil && p.event.Book == id && !refused(n.verdict(p)) {
				out[fmt.Sprint(id, p.Hash)] = fmt.Sprint(n.agreed(held, l.def, p), " trustees agree")
			}
		}
		for _, a := range l.events {
			switch a.event.Body.(type) {
			case *book.Account:
				for _, f := range l.events {
					if _, ok := f.event.Body.(*book.Fund); !ok {
						continue
					}
					at := book.Cell{Account: a.event.Content, Fund: f.event.Content}
					if units, committed := l.balance(at), l.committed(at); units != 0 || committed != 0 {
						out[fmt.Sprint(id, at)] = fmt.Sprint(units, committed)
					}
				}
			case *book.Promise:
				out[fmt.Sprint(id, a.event.Content)] = fmt.Sprint("open ", l.open(a.event.Content))
			}
		}
		assertions := 0
		for i, a := range l.events {
			body, ok := a.event.Body.(*book.Assertion)
			if !ok {
				continue
			}
			sum := int64(0)
			for _, e := range l.events[:i] {
				if t := transaction(e); t != nil && t.Date <= body.Date {
					sum += net(l.moved(t), func(a, _ record.ContentID) bool { return a == body.Account })
				}
			}
			out[fmt.Sprint(id, " assertion ", assertions)] = fmt.Sprint(body.Units - sum)
			assertions++
		}
		for credit, units := range l.traced() {
			out[fmt.Sprint(id, credit)] = fmt.Sprint(units)
		}
	}
	return out
}

// agreed counts the trustees who approve a proposal.
func (n *naive) agreed(held set, d *book.Definition, proposal *item) int {
	agree := map[ledger.Origin]bool{}
	for _, e := range n.items {
		a, ok := e.event.Body.(*book.Approval)
		if ok && held[e] && a.Proposal == proposal.event.Content && e.event.Book == proposal.event.Book && slices.Contains(d.Trustees, e.Origin) && !refused(n.verdict(e)) {
			agree[e.Origin] = true
		}
	}
	return len(agree)
}

// different tells where two outcomes part, with the events that they are about.
func (h *history) different(engine, naive map[string]string) string {
	var text strings.Builder
	for _, e := range h.items {
		hash := e.Hash.String()
		if engine[hash] != naive[hash] || e.event.Action == book.ActionCreate {
			fmt.Fprintf(&text, "%.8s, entry %d of %d, book %.8s, %s %+v: engine %q, naive %q\n", hash, e.Seq, slices.Index(h.parties, e.Origin), namedBook(e), e.event.Action,
				e.event.Body, engine[hash], naive[hash])
		}
		delete(engine, hash)
		delete(naive, hash)
	}
	return text.String() + cmp.Diff(naive, engine)
}

// part says where a part of a credit went: transactions by their numbers, −1 for none.
type part struct {
	credit, taker int
	from, in      record.ContentID // the funds where the credit came in, and where the part is or was taken
	asset         book.Asset
	moved         bool
}

func traced(v *book.Book) map[part]int64 {
	parts, trace := map[part]int64{}, v.Trace()
	for _, s := range trace.Slices {
		p := part{-1, s.Transaction, record.ContentID{}, s.Fund, s.Asset, s.Moved}
		if s.Credit >= 0 {
			p.credit, p.from = trace.Credits[s.Credit].Transaction, trace.Credits[s.Credit].Fund
		}
		parts[p] += s.Units
	}
	for _, r := range trace.Rests {
		c := trace.Credits[r.Credit]
		parts[part{c.Transaction, -1, c.Fund, r.Fund, c.Asset, false}] += r.Units
	}
	return parts
}

// unit is the smallest unit of an asset, on its way through the funds.
type unit struct {
	credit, order int
	fund          record.ContentID
}

type poolKey struct {
	fund  record.ContentID
	asset book.Asset
}

// traced follows each single unit.
func (l *line) traced() map[part]int64 {
	parts, pools, debts := map[part]int64{}, map[poolKey][]unit{}, map[poolKey][]int{}
	order, number := 0, -1
	numbers := map[record.ContentID]int{}
	put := func(k poolKey, u unit) {
		if d := debts[k]; len(d) > 0 {
			parts[part{u.credit, d[0], u.fund, k.fund, k.asset, false}]++
			debts[k] = d[1:]
			return
		}
		at, _ := slices.BinarySearchFunc(pools[k], u, func(a, b unit) int {
			if a.order <= b.order {
				return -1
			}
			return 1
		})
		pools[k] = slices.Insert(pools[k], at, u)
	}
	for _, e := range l.events {
		t := transaction(e)
		if t == nil {
			continue
		}
		number++
		numbers[e.event.Content] = number
		if t.Type == book.Correction || l.reversed(e) {
			continue
		}
		var carried []*unit
		for _, m := range t.Moves {
			from, to := l.account(m.From), l.account(m.To)
			k := poolKey{m.Fund, from.Asset}
			if from.Class == book.Holding && to.Class != book.Holding {
				for range m.Units {
					i := 0
					if t.Type == book.Refund {
						i = max(0, slices.IndexFunc(pools[k], func(u unit) bool { return u.credit == numbers[*t.Target] }))
					}
					if len(pools[k]) == 0 {
						debts[k], carried = append(debts[k], number), append(carried, nil)
						continue
					}
					u := pools[k][i]
					pools[k] = slices.Delete(pools[k], i, i+1)
					parts[part{u.credit, number, u.fund, k.fund, k.asset, t.Type == book.FundChange}]++
					carried = append(carried, &u)
				}
			}
			if from.Class != book.Holding && to.Class == book.Holding {
				order++
				for i := range m.Units {
					if t.Type == book.FundChange && carried[i] != nil {
						put(k, *carried[i])
					} else {
						put(k, unit{number, order, k.fund})
					}
				}
			}
		}
	}
	for k, units := range pools {
		for _, u := range units {
			parts[part{u.credit, -1, u.fund, k.fund, k.asset, false}]++
		}
	}
	for k, all := range debts {
		for _, taker := range all {
			parts[part{-1, taker, record.ContentID{}, k.fund, k.asset, false}]++
		}
	}
	return parts
}

// reached collects which verdicts the histories of a test have.
type reached struct {
	sync.Mutex
	count map[string]int
}

// TestAgreement: both engines say the same of random histories, in whatever order entries arrive and
// whenever they are asked, and so does one that is given everything at once.
func TestAgreement(t *testing.T) {
	t.Parallel()
	seen := reached{count: map[string]int{}}
	t.Run("histories", func(t *testing.T) {
		eachHistory(t, 120, 160, func(t *testing.T, seed uint64, h *history) {
			n := &naive{rules: &h.rules, items: h.items, verdicts: map[*item]string{}, pasts: map[*item]set{}}
			r := rand.New(rand.NewPCG(seed, 2))
			f := newFed(h)
			for i, e := range h.shuffled(r) {
				f.add(t, e)
				if h.IntN(300) == 0 {
					f.frozen[e.Origin] = e.Seq
					f.domain.Freeze(e.Origin, e.Seq)
				}
				if i+1 < len(h.items) && r.IntN(60) > 0 {
					continue
				}
				got, want := f.says(t), n.says(f.held, f.frozen)
				if !maps.Equal(got, want) {
					t.Fatalf("seed %d after %d entries:\n%s", seed, i+1, h.different(got, want))
				}
				if i+1 == len(h.items) {
					seen.Lock()
					for _, v := range f.books.Verdicts(f.domain) {
						seen.count[string(v.Class)+"/"+string(v.Reason)]++
					}
					seen.Unlock()
				}
			}
			events := 0
			for _, e := range h.items {
				if e.event.Kind == book.Kind {
					events++
				}
			}
			if sum := f.books.Verdicts(f.domain).Tally().Sum(); sum != int64(events) {
				t.Errorf("seed %d: %d verdicts of %d events", seed, sum, events)
			}
			at := pick(h, h.items)
			f.domain = f.books.Past(f.ids[at])
			if got, want := f.says(t), n.says(n.past(at), nil); !maps.Equal(got, want) {
				t.Fatalf("seed %d, in the past of one entry:\n%s", seed, h.different(got, want))
			}
		})
	})
	t.Log(seen.count)
	if testing.Short() || ledgertest.SeedStride > 1 || os.Getenv("PYVNODE_HISTORIES") != "" {
		return // there may be too few
	}
	for _, w := range book.Catalogue {
		name := string(w.Class) + "/" + string(w.Reason)
		if seen.count[name] == 0 && w.Reason != book.ReasonOverflow {
			t.Errorf("no history has a verdict %s", strings.TrimSpace(name))
		}
	}
}
