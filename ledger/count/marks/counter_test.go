package marks

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/store/cache"
)

// history is a set of entries in causal order.
type history struct {
	rules   *ledger.Rules
	entries []count.Entry
	main    map[ledger.Origin][]count.Entry
	reads   int
}

const logs = 6 // the last is never a cosigner's

func origin(i int) ledger.Origin { return ledger.Origin{byte(i + 1)} }

func newHistory(cosigners int) *history {
	h := &history{rules: new(ledger.Rules), main: map[ledger.Origin][]count.Entry{}}
	h.rules.Quorum = cosigners/2 + 1
	for i := range cosigners {
		h.rules.Cosigners = append(h.rules.Cosigners, origin(i))
	}
	return h
}

// add adds e after prev, which is nil for a log's first entry.
func (h *history) add(e count.Entry, prev *count.Entry) {
	copy(e.Hash[:], fmt.Sprint(len(h.entries)+1))
	if prev != nil {
		e.Seq = prev.Seq + 1
		e.Prev = prev.Hash
	}
	if e.Seq == uint64(len(h.main[e.Origin])) && (prev == nil || h.onMain(prev)) {
		h.main[e.Origin] = append(h.main[e.Origin], e)
	}
	h.entries = append(h.entries, e)
}

func (h *history) onMain(e *count.Entry) bool {
	main := h.main[e.Origin]
	return e.Seq < uint64(len(main)) && main[e.Seq].Hash == e.Hash
}

// newest returns a log's newest entry after skipping some, or nil.
func (h *history) newest(o ledger.Origin, skip int) *count.Entry {
	for i := range slices.Backward(h.entries) {
		if h.entries[i].Origin != o {
			continue
		}
		if skip == 0 {
			return &h.entries[i]
		}
		skip--
	}
	return nil
}

// addRandom adds an entry that may fork its log or be invalid. One log at a time is offline.
func (h *history) addRandom(r *rand.Rand) {
	offline := len(h.entries) / 40
	writer := (offline + 1 + r.IntN(logs-1)) % logs
	e := count.Entry{Valid: r.IntN(100) > 0, Event: r.IntN(2) == 0}
	e.Origin = origin(writer)

	for other := range logs {
		if cited := h.newest(origin(other), r.IntN(3)); other != writer && cited != nil && r.IntN(2) == 0 {
			e.Seen = append(e.Seen, cited.Citation)
		}
	}

	skip := 0
	if writer > 1 && r.IntN(15) == 0 {
		skip = 1 + r.IntN(4)
	}
	h.add(e, h.newest(e.Origin, skip))
}

func (h *history) read(o ledger.Origin, from, to uint64) (all [][]ledger.Citation, _ error) {
	for _, e := range h.main[o][from:to] {
		all = append(all, e.Seen)
		h.reads++
	}
	return all, nil
}

func (h *history) count(t *testing.T, c *Counter, entries ...count.Entry) {
	t.Helper()
	c.generation = 3
	c.landmarkEvery = 8
	for _, e := range entries {
		if err := c.Add(&e, h.onMain(&e), h.read); err != nil {
			t.Fatal(err)
		}
	}
}

// TestAgainstGraph compares all answers with those of the graph-based counter, across saves.
func TestAgainstGraph(t *testing.T) {
	dir := cache.Dir{Path: t.TempDir()}
	var alarms, unsound, reads int

	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 0))
		h := newHistory(1 + int(seed%5))
		graph := count.NewGraph()
		reference := count.NewCounter(graph, h.rules, nil)
		reference.Follow(origin(0))
		c := New(h.rules)

		for i := range 240 {
			h.addRandom(r)
			id, err := graph.Add(&h.entries[i])
			if err != nil {
				t.Fatal(err)
			}
			reference.Add(id)
			h.count(t, c, h.entries[i])

			if r.IntN(120) == 0 {
				Saved{Counter: c}.Save(dir)
				c = Load(dir, h.rules)[0].Counter
			}
			if i%10 == 9 {
				c.Follow(origin(0))
				reference.Settle()
				h.compare(t, seed, c, reference)
			}
			if !graph.Sound(id) {
				unsound++
			}
		}

		whole := New(h.rules)
		h.count(t, whole, h.entries...)
		if !c.Equal(whole) || c.Ahead(whole) {
			t.Fatalf("seed %d: the resumed count differs from an uninterrupted one", seed)
		}
		alarms += len(c.Alarms())
		reads += h.reads
	}

	if alarms == 0 || unsound == 0 || reads == 0 {
		t.Errorf("%d alarms, %d unsound entries and %d reads; want some of each", alarms, unsound, reads)
	}
}

func (h *history) compare(t *testing.T, seed uint64, c *Counter, reference *count.Counter) {
	t.Helper()
	same := func(what string, got, want any) {
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d, %d entries: %s is %+v, want %+v", seed, len(h.entries), what, got, want)
		}
	}

	for id, e := range h.entries {
		same("a standing", c.Standing(e.Citation), reference.Standing(count.ID(id)))
	}
	for o, main := range h.main {
		size := uint64(len(main))
		reach := reference.Reach(o, size)
		same("the reach", c.Reach(o, size), reach)
		same("the events", c.Events(o, reach), reference.Events(o, reach))
		same("the duty", c.Duty(o, size), reference.Duty(o, size))
		same("the cited prefix", c.Cited(o), reference.Cited(o))
		same("the prefix seen backed", c.SeenBacked(o, size), reference.SeenBacked(o, size))
		for _, cosigner := range h.rules.Cosigners {
			same("the unvouched event", fmt.Sprint(c.Unvouched(cosigner, o, size)), fmt.Sprint(reference.Unvouched(cosigner, o, size)))
		}
	}

	alarms := c.Alarms()
	same("the number of alarms", len(alarms), len(reference.Alarms()))
	for _, a := range reference.Alarms() {
		want := Alarm{a.Origin, h.entries[a.A].Seq, h.entries[a.B].Seq, a.Both}
		same("an alarm's presence", slices.ContainsFunc(alarms, func(got Alarm) bool { return reflect.DeepEqual(got, want) }), true)
	}
}

func TestReturningCosignerReadsLittle(t *testing.T) {
	h := newHistory(4)
	write := func(writer int) {
		e := count.Entry{Valid: true}
		e.Origin = origin(writer)
		if len(h.entries) > 0 {
			e.Seen = []ledger.Citation{h.entries[len(h.entries)-1].Citation}
		}
		h.add(e, h.newest(e.Origin, 0))
	}
	for i := range 3000 {
		write(i % 3)
	}
	c := New(h.rules)
	h.count(t, c, h.entries...)

	h.reads = 0
	write(3)
	h.count(t, c, h.entries[3000])
	if h.reads > 50 {
		t.Errorf("the returning cosigner's first entry caused %d reads", h.reads)
	}
}

func TestLoadRejectsMalformedState(t *testing.T) {
	h := newHistory(3)
	for r := rand.New(rand.NewPCG(1, 0)); len(h.entries) < 50; {
		h.addRandom(r)
	}

	for name, spoil := range map[string]func(*chain){
		"no bits":         func(ch *chain) { ch.Events.Words = nil },
		"other cosigners": func(ch *chain) { ch.Best = nil },
		"no main branch":  func(ch *chain) { ch.Main = false },
		"an unknown past": func(ch *chain) { ch.Past.Cover.To.raise(1000, 1) },
	} {
		c := New(h.rules)
		h.count(t, c, h.entries...)
		spoil(c.Chains[0])

		dir := cache.Dir{Path: t.TempDir()}
		Saved{Counter: c}.Save(dir)
		if len(Load(dir, h.rules)) > 0 {
			t.Errorf("a count with %s was loaded", name)
		}
	}
}

func TestBitVector(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	var b bitVector
	var ones []uint64

	for i := range uint64(3 * blockWords * wordBits) {
		b.add(i, true)
		b.removeLast(i)

		one := r.IntN(3) == 0
		b.add(i, one)
		if one {
			ones = append(ones, i)
		}
	}

	for range 2 {
		for n, at := range ones {
			if b.nth(uint64(n)) != at || b.rank(at) != uint64(n) {
				t.Fatalf("one number %d is at %d, but nth gives %d and rank %d", n, at, b.nth(uint64(n)), b.rank(at))
			}
		}
		b.index()
	}
}
