package tiles_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/tlog/tiles"
)

// history is a random ledger of one network, with the true time of every entry. Some parties have
// wrong clocks, and all are sometimes restored from a backup, which may fork their logs.
type history struct {
	t       *testing.T
	random  *rand.Rand
	genesis *ledger.Genesis
	parties []*party
	now     time.Time

	entries []*ledger.Entry
	byHash  map[ledger.Hash]*ledger.Entry
	created map[ledger.Hash]time.Time
}

// party is the state of one cosigner in a [history].
type party struct {
	name       string
	rightClock bool
	log        []*ledger.Entry
	cited      map[*party]*ledger.Entry // the newest citation of each other party
}

func newHistory(t *testing.T, random *rand.Rand, start time.Time, names []string) *history {
	h := &history{
		t:       t,
		random:  random,
		genesis: ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc(names...))),
		now:     start,
		byHash:  map[ledger.Hash]*ledger.Entry{},
		created: map[ledger.Hash]time.Time{},
	}
	for _, name := range names {
		h.parties = append(h.parties, &party{name: name, rightClock: random.IntN(2) == 0, cited: map[*party]*ledger.Entry{}})
	}

	for range 40 {
		h.now = h.now.Add(time.Duration(random.IntN(1500)) * time.Millisecond)
		p := h.parties[random.IntN(len(h.parties))]
		if random.IntN(20) == 0 {
			h.restore(p)
		}
		h.write(p)
	}
	return h
}

// clock reads a party's clock. A wrong one jumps about, and is usually slow.
func (h *history) clock(p *party) time.Time {
	if p.rightClock {
		return h.now
	}
	return h.now.Add(time.Duration(h.random.IntN(100)-90) * time.Second)
}

// restore drops the end of a party's log. If nobody has cited the dropped entries, they are lost.
// Otherwise the party's next entry forks its log.
func (h *history) restore(p *party) {
	keep := max(0, len(p.log)-1-h.random.IntN(3))
	dropped := p.log[keep:]
	p.log = slices.Clone(p.log[:keep])

	isDropped := func(c ledger.Named) bool { return slices.Contains(dropped, h.byHash[c.Hash]) }
	isKnown := slices.ContainsFunc(h.entries, func(e *ledger.Entry) bool {
		return !slices.Contains(dropped, e) && slices.ContainsFunc(e.Header.Names(), isDropped)
	})
	if !isKnown {
		h.entries = slices.DeleteFunc(h.entries, func(e *ledger.Entry) bool { return slices.Contains(dropped, e) })
	}
}

// write adds a party's next entry. It cites some other logs, but never two branches of one.
func (h *history) write(p *party) {
	var seen []ledger.Citation
	for _, other := range h.parties {
		if other == p || len(other.log) == 0 || h.random.IntN(2) == 0 {
			continue
		}
		head := other.log[len(other.log)-1]
		if before := p.cited[other]; before == nil || h.covers(head, before) {
			p.cited[other] = head
			seen = append(seen, head.Citation())
		}
	}

	log := &ledger.Log{Origin: ledgertest.Origin(p.name)}
	for _, e := range p.log {
		log.Advance(e)
	}
	draft := ledgertest.Draft(h.t, h.genesis, "bid", len(h.created))
	e, err := log.Sign(h.genesis, ledgertest.Key(p.name), draft, seen, h.clock(p).UnixMilli(), nil)
	must(h.t, err)

	p.log = append(p.log, e)
	h.entries = append(h.entries, e)
	h.byHash[e.Hash] = e
	h.created[e.Hash] = h.now
}

// covers reports whether e is head, or precedes it on the same branch.
func (h *history) covers(head, e *ledger.Entry) bool {
	for head != nil && head != e {
		head = h.byHash[head.Header.Prev]
	}
	return head == e
}

// receive returns a store that has received the entries in a random order.
func (h *history) receive() *store.Store {
	s := openStore(h.t, storetest.NewMemory(), h.genesis)
	for arrival := storetest.NewArrival(s, h.random, h.entries); arrival.Step(h.t); {
	}
	return s
}

// firstSightings returns the citing entries that a search for e must find. It reads every undisputed
// entry of every cosigner.
func (h *history) firstSightings(s *store.Store, e *ledger.Entry) (first []*ledger.Entry) {
	citesEntry := func(c ledger.Citation) bool { return h.covers(h.byHash[c.Hash], e) }
	for _, o := range h.genesis.Cosigners {
		for citing, err := range s.Log(h.t.Context(), o, 0, s.Held().Undisputed(o)) {
			must(h.t, err)
			if slices.ContainsFunc(citing.Header.Seen, citesEntry) {
				first = append(first, citing)
				break
			}
		}
	}
	return first
}

// existence returns what a receipt of e proves, if a random quorum cosigns it now.
func (h *history) existence(e *ledger.Entry, sightings []proof.Sighting) *proof.Existence {
	checkpoint := &proof.Signed{Cosigned: map[ledger.Origin]time.Time{}}
	for _, i := range h.random.Perm(len(h.parties))[:h.genesis.Quorum] {
		p := h.parties[i]
		checkpoint.Cosigned[ledgertest.Origin(p.name)] = h.clock(p).Truncate(time.Second)
	}

	seen, err := json.Marshal(sightings)
	must(h.t, err)
	proven := proof.Proven{Entry: e, Checkpoint: checkpoint}
	existence, err := proven.Existence(h.genesis, seen)
	must(h.t, err)
	return existence
}

func (h *history) hasRightClock(named proof.PartyTime) bool {
	return slices.ContainsFunc(h.parties, func(p *party) bool { return p.rightClock && ledgertest.Origin(p.name) == named.Origin })
}

// coverage counts the kinds of cases that a test has reached.
type coverage struct {
	assured   int // a named clock was right
	backdated int // all named clocks were wrong, and the time was too early
	disputed  int // the entry was beyond a fork, and had a sighting
	lost      int // entries that a restore removed
}

// check verifies the time of every entry that s shows.
func (h *history) check(logs *tiles.Logs, s *store.Store, reached *coverage) {
	reached.lost += len(h.created) - len(h.entries)
	for e, err := range s.Chain(h.t.Context()) {
		must(h.t, err)
		wantCiting(h.t, logs, e, h.firstSightings(s, h.byHash[e.Hash])...)

		existence := h.existence(e, sightingsOf(h.t, logs, e))
		created := h.created[e.Hash]
		early := !existence.By.After(created)
		switch assured := slices.ContainsFunc(existence.Parties, h.hasRightClock); {
		case assured && early:
			h.t.Errorf("an entry of %v has %+v", created, existence)
		case assured:
			reached.assured++
		case early:
			reached.backdated++
		}

		if len(existence.Parties) < h.genesis.Quorum {
			h.t.Errorf("%+v names fewer parties than the quorum of %d", existence, h.genesis.Quorum)
		}
		for _, seen := range existence.Seen {
			if h.hasRightClock(seen) && !seen.Time.After(created) {
				h.t.Errorf("an entry of %v is seen at %v", created, seen.Time)
			}
		}
		if len(existence.Seen) > 0 && s.Disputed(store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq}) {
			reached.disputed++
		}
	}
}

// Each network of 2-of-2, 2-of-3 or 3-of-4 is succeeded by one with other parties and another quorum.
func TestExistedByIsNeverEarlyWhileOneNamedClockIsRight(t *testing.T) {
	t.Parallel()
	seeds := uint64(25)
	if testing.Short() {
		seeds = 4
	}

	networks := [][]string{{"alice", "bob"}, {"alice", "bob", "carol"}, {"bob", "carol", "dave", "erin"}}
	var reached coverage
	for i, names := range networks {
		for seed := range seeds {
			t.Run(fmt.Sprintf("%d parties, seed %d", len(names), seed), func(t *testing.T) {
				random := rand.New(rand.NewPCG(seed, uint64(i)))
				earlier := newHistory(t, random, ledgertest.Start, names)
				current := newHistory(t, random, earlier.now, networks[(i+1)%len(networks)])

				earlierStore := earlier.receive()
				currentStore := current.receive()
				logs := tiles.New(currentStore, nil, nil)
				logs.AddEarlier(earlierStore, nil, true)

				earlier.check(logs, earlierStore, &reached)
				current.check(logs, currentStore, &reached)
			})
		}
	}

	t.Logf("reached %+v", reached)
	if min(reached.assured, reached.backdated, reached.disputed, reached.lost) == 0 {
		t.Errorf("some kinds of cases were never reached: %+v", reached)
	}
}
