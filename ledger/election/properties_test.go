package election_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"

	"pyvnode/ledger/ledgertest"
)

// histories returns how many random histories a test looks at: fewer with -short and under the race
// detector, and as many as PYVNODE_HISTORIES says.
func histories(t *testing.T, usual int) uint64 {
	t.Helper()
	if text := os.Getenv("PYVNODE_HISTORIES"); text != "" {
		n, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			t.Fatalf("PYVNODE_HISTORIES: %v", err)
		}
		return n
	}
	if testing.Short() {
		usual /= 5
	}
	return uint64(usual/ledgertest.SeedStride) + 1
}

// eachHistory runs a test for random histories, in a few parallel parts: for every other one, but in make soak.
func eachHistory(t *testing.T, usual, steps int, run func(t *testing.T, seed uint64, h *history)) {
	t.Parallel()
	const parts = 8
	if ledgertest.Stride > 1 {
		usual /= 2
	}
	all := histories(t, usual)
	for part := range uint64(parts) {
		t.Run(fmt.Sprint(part), func(t *testing.T) {
			t.Parallel()
			for seed := part; seed < all && !t.Failed(); seed += parts {
				run(t, seed, seeded(seed, steps))
			}
		})
	}
}

// closesOf returns the entries by which the registrar might have closed the ballot.
func (h *history) closesOf() (all []*item) {
	for _, e := range h.order {
		if e.Kind == "ballot" && e.Origin == h.registrar.name && e.Payload["Action"] == "close" && e.Payload["ballot"] == h.ballot {
			all = append(all, e)
		}
	}
	return all
}

// validCloses returns the counts of all valid closes.
func (h *history) validCloses() (all []*naive) {
	for _, e := range h.closesOf() {
		if n := h.countAt(h.ballot, e.Hash); n != nil && n.closed == e {
			all = append(all, n)
		}
	}
	return all
}

// withstood reports whether no more cosigners lie than the network withstands.
func (h *history) withstood() bool {
	return h.genesis.K > 0 && h.liars <= 2*h.genesis.K-len(h.genesis.Cosigners)-1
}

// TestNaiveSums: every event has one verdict, and every voter one place in the sums of rule 9.
func TestNaiveSums(t *testing.T) {
	eachHistory(t, 100, 45, func(t *testing.T, seed uint64, h *history) {
		for _, n := range append(h.validCloses(), h.countIn(h.ballot, h.everything())) {
			listed := 0
			for _, e := range n.entries() {
				if n.listed(e) {
					listed++
				}
			}
			if len(n.verdicts) != listed+len(n.statements) {
				t.Fatalf("seed %d: %d verdicts of %d entries and %d statements", seed, len(n.verdicts), listed, len(n.statements))
			}
			for _, q := range n.questions() {
				for name, part := range n.question(q) {
					if sums, is := part.(totals); is && !sums.balanced() {
						t.Fatalf("seed %d: %s does not come out: %+v", seed, name, sums)
					}
				}
			}
		}
	})
}

func (t totals) balanced() bool {
	for i := range t.Registered {
		if t.Registered[i] != t.Valid[i]+t.Blank[i]+t.NotVoted[i]+t.Withdrawn[i]+t.Sealed[i] {
			return false
		}
	}
	return true
}

// withStrangers returns the same history with entries by origins that have no rights, which others
// cite, and what the hashes of its entries are now.
func (h *history) withStrangers(c chooser) (*history, map[string]string) {
	now := map[string]string{}
	out := &history{world: newWorld(h.genesis), choose: c, ballot: h.ballot, def: h.def, config: h.config, registrar: &party{},
		uid: 10_000, roll: h.roll}
	out.registrar.tips = []*item{nil}
	strangers := []*party{}
	for i := range 2 {
		strangers = append(strangers, &party{name: fmt.Sprint("X", i), tips: []*item{nil}, cited: map[string]*item{}})
	}
	out.parties = strangers
	for _, old := range h.order {
		e := old.renamed(now)
		for _, x := range strangers {
			if tip := x.tips[c.IntN(len(x.tips))]; tip != nil && c.IntN(2) == 0 && out.nothingNew(e, tip) {
				e.Seen = append(e.Seen, seen{tip.Origin, tip.Seq, tip.Hash})
			}
		}
		out.add(e)
		now[old.Hash] = e.Hash
		if old == h.def {
			out.def = e
		}
		if out.entries[h.def.Hash] == nil && out.def == h.def {
			continue
		}
		for _, x := range strangers {
			if c.IntN(5) == 0 {
				out.trespass(x)
			}
		}
	}
	return out, now
}

// nothingNew reports whether a stranger's entry has nothing in its past but strangers' entries and
// what is in the past of another entry, which will cite it: that is no news to anybody.
func (h *history) nothingNew(e, tip *item) bool {
	known := set{}
	add := func(hash string) {
		for k := range h.past(hash) {
			known[k] = true
		}
	}
	if e.Prev != nil {
		add(*e.Prev)
	}
	for _, s := range e.Seen {
		add(s.hash)
	}
	for k := range h.past(tip.Hash) {
		if !known[k] && h.entries[k].Origin[0] != 'X' {
			return false
		}
	}
	return true
}

// trespass lets a stranger write what it has no right to.
func (h *history) trespass(p *party) {
	switch h.choose.IntN(6) {
	case 0:
		h.put(p, "ballot", h.fresh(pick(h, "open", "closing", "close", "serve", "frobnicate"), "number", int64(1), "weight", int64(1)), h.def)
	case 1:
		h.put(p, "vote", h.registration("v1", "e1", 1))
	case 2:
		closing := h.some("closing", anyItem)
		if closing == nil {
			return
		}
		h.put(p, "ballot", h.closings(pick(h, "view", "shut"), closing), closing)
	case 3: // a copy of what is not signed by a card
		if e := h.order[h.choose.IntN(len(h.order))]; e.Kind != "witness" && !signed(e) && e.Payload["code"] == nil {
			h.put(p, e.Kind, e.Payload)
		}
	default:
		reg := h.some("register", anyItem)
		if reg == nil {
			return
		}
		payload := h.fresh(pick(h, "cast", "uncast", "withdraw"), "reg", contentOf(reg), "choices", h.choices())
		if h.percent(50) {
			payload["n"], payload["sig"] = int64(9), "forged"
		}
		h.put(p, "vote", payload, h.def)
	}
}

// TestNaiveNonInterference: entries without rights change no other verdict and no sum.
func TestNaiveNonInterference(t *testing.T) {
	eachHistory(t, 80, 40, func(t *testing.T, seed uint64, h *history) {
		with, now := h.withStrangers(rand.New(rand.NewPCG(seed, 15)))
		old := map[string]string{}
		for from, to := range now {
			old[to] = from
		}
		compare := func(n, m *naive) {
			if (n == nil) != (m == nil) {
				t.Fatalf("seed %d: there is a definition in one of two", seed)
			}
			if n == nil {
				return
			}
			for id, v := range m.verdicts {
				if e := with.entries[id]; e != nil && e.Origin[0] == 'X' {
					if v.class != "refused" && v.class != "copy" && v.reason != "result" {
						t.Fatalf("seed %d: %v for %v of a stranger", seed, v, e.Payload)
					}
					continue
				}
				if from, entry := old[id]; entry {
					id = from
				}
				if was := n.verdicts[id]; was.String() != v.String() {
					t.Fatalf("seed %d: %v becomes %v for %v", seed, was, v, h.entries[id])
				}
			}
			if was, is := n.document("")["questions"], m.document("")["questions"]; canonical(was) != canonical(is) {
				t.Fatalf("seed %d: sums change from %s to %s", seed, canonical(was), canonical(is))
			}
		}
		compare(h.countIn(h.ballot, h.everything()), with.countIn(h.ballot, with.everything()))
		for _, e := range h.closesOf() {
			compare(h.countAt(h.ballot, e.Hash), with.countAt(h.ballot, now[e.Hash]))
		}
	})
}

// TestNaiveSafe is property (i) of rule 5: a vote that is confirmed by entries without the closing
// in their past, with its registration and the opening, takes part in every valid close of it.
func TestNaiveSafe(t *testing.T) {
	safe := make([]int, 8)
	eachHistory(t, 200, 45, func(t *testing.T, seed uint64, h *history) {
		if !h.withstood() {
			return
		}
		for _, n := range h.validCloses() {
			confirmed := h.confirmedBefore(n.closing)
			for _, x := range h.order {
				r, ok := h.safe(n, x, confirmed)
				if !ok {
					continue
				}
				safe[seed%8]++
				id := x.Hash
				if signed(x) {
					id = eventID(h.statementOf(x.Payload))
				}
				v := n.verdicts[id]
				if v.reason == "" || v.reason == "not-in-time" || v.reason == "forked" || v.reason == "not-registered" || v.reason == "before-open" {
					t.Fatalf("seed %d: %s of registration %s was safe before closing %s and gets %v", seed, x.Hash, r.id, n.closing.Hash, v)
				}
			}
			if alarms := n.alarms(); len(alarms) > 0 {
				t.Fatalf("seed %d: %d liars, and alarms %v", seed, h.liars, alarms)
			}
		}
	})
	t.Cleanup(func() {
		sum := 0
		for _, n := range safe {
			sum += n
		}
		if sum == 0 && histories(t, 200) > 100 && !t.Failed() { // a few may have none
			t.Error("no vote was ever safe")
		}
	})
}

// confirmedBefore returns a function that says whether an entry is confirmed by entries that do not
// have another one in their past.
func (h *history) confirmedBefore(c *item) func(*item) bool {
	known := map[*item]bool{}
	return func(x *item) bool {
		if is, ok := known[x]; ok {
			return is
		}
		known[x] = h.confirmed(x, h.everything(), func(e *item) bool { return !h.past(e.Hash)[c.Hash] })
		return known[x]
	}
}

// safe reports whether a vote is safe before a close: it is confirmed, with its registration and an
// opening in its past.
func (h *history) safe(n *naive, x *item, confirmed func(*item) bool) (*registered, bool) {
	action := x.Payload["Action"]
	if x.Kind != "vote" || x.Payload["ballot"] != h.ballot || (action != "cast" && action != "uncast" && action != "withdraw") || !confirmed(x) {
		return nil, false
	}
	for o := range h.past(x.Hash) {
		open := h.entries[o]
		if open.Origin != h.registrar.name || open.Payload["Action"] != "open" || !confirmed(open) {
			continue
		}
		m := newNaive(h.world, h.ballot, h.past(o), h.branchOf(open))
		if m.open != open {
			continue
		}
		for _, e := range h.order { // the registration, before the opening or after
			if e.Origin != h.registrar.name || contentOf(e) != x.Payload["reg"] || !confirmed(e) {
				continue
			}
			if h.follows(e, open) {
				m = newNaive(h.world, h.ballot, h.past(e.Hash), h.branchOf(e))
			}
			r := m.regs[contentOf(e)]
			if r == nil || r.removed || r.entry != e {
				continue
			}
			if signed(x) {
				if m.contradicts(x) || m.malformed(x) || m.mismatched(x) || !m.validSignature(x) {
					continue
				}
			} else if !n.entitled(x) || n.isRegistrars(x) {
				continue
			}
			return r, true
		}
	}
	return nil, false
}

// TestNaiveLate is property (ii): no event that was made after k views counts.
func TestNaiveLate(t *testing.T) {
	eachHistory(t, 200, 45, func(t *testing.T, seed uint64, h *history) {
		if !h.withstood() {
			return
		}
		for _, n := range h.validCloses() {
			for _, e := range n.entries() {
				if e.Kind == "vote" && n.timely(e) && len(n.viewers(h.past(e.Hash))) >= h.genesis.K {
					t.Fatalf("seed %d: %s was made after %d views and is in time", seed, e.Hash, h.genesis.K)
				}
			}
		}
	})
}

// TestNaiveStays is property (iii): what was confirmed stays backed wherever an honest confirming
// entry is held.
func TestNaiveStays(t *testing.T) {
	eachHistory(t, 60, 40, func(t *testing.T, seed uint64, h *history) {
		if !h.withstood() {
			return
		}
		for range 5 {
			x, e, y := h.anyone(), h.anyone(), h.anyone()
			if h.past(y.Hash)[e.Hash] && slices.Contains(h.genesis.Cosigners, e.Origin) && h.backed(x, h.past(e.Hash)) && !h.backed(x, h.past(y.Hash)) {
				t.Fatalf("seed %d: %s is backed in the past of %s, and not in that of %s", seed, x.Hash, e.Hash, y.Hash)
			}
		}
	})
}

func (h *history) anyone() *item { return h.order[h.choose.IntN(len(h.order))] }

// TestNaiveSameBytes is property (iv), and that a final result does not change: whoever holds the
// past of a close computes the same document, whatever else it holds.
func TestNaiveSameBytes(t *testing.T) {
	eachHistory(t, 60, 40, func(t *testing.T, seed uint64, h *history) {
		for _, n := range h.validCloses() {
			alone := newWorld(h.genesis)
			for _, e := range h.order {
				if n.domain[e.Hash] {
					alone.add(e)
				}
			}
			want := canonical(n.document(n.closed.Hash))
			if got := canonical(alone.countAt(h.ballot, n.closed.Hash).document(n.closed.Hash)); got != want {
				t.Fatalf("seed %d: with nothing but the past of the close:\n%s\nwith more:\n%s", seed, got, want)
			}
		}
	})
}
