package livecount_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// network is some nodes' stores and views of them in one bubble of fake time. What a store gets
// goes to all others that are up, after a delay.
type network struct {
	t     *testing.T
	g     *ledger.Genesis
	names []string
	store []*store.Store
	live  []*livecount.Ledger
	delay time.Duration

	mu   sync.Mutex
	away map[int]bool
	wake []chan struct{}

	awaited map[ledger.Origin]uint64
	older   map[ledger.Origin]bool // these nodes cannot say that a client waits
	hurried []chan struct{}
}

const after = livecount.DefaultWitnessAfter

// start runs a network. It must be called in a bubble, and stop before the bubble ends.
func start(t *testing.T, g *ledger.Genesis, delay time.Duration, names ...string) (n *network, stop func()) {
	return startDelayed(t, g, delay, 0, names...)
}

// startDelayed is like start, with an explicit delay for witness entries.
func startDelayed(t *testing.T, g *ledger.Genesis, delay, witnessAfter time.Duration, names ...string) (n *network, stop func()) {
	n = &network{t: t, g: g, names: names, delay: delay, away: map[int]bool{}}
	n.awaited = map[ledger.Origin]uint64{}
	n.older = map[ledger.Origin]bool{}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for _, name := range names { // all before any of them runs
		s, _, err := store.Open(ctx, storetest.NewMemory(), g, store.Options{Key: ledgertest.Key(name)})
		must(t, err)
		n.store = append(n.store, s)
		n.live = append(n.live, livecount.New(s, ledgertest.Origin(name)))
		n.wake = append(n.wake, make(chan struct{}, 1))
		n.hurried = append(n.hurried, make(chan struct{}, 1))
	}
	for i, s := range n.store {
		running.Go(func() {
			vouch := func(ctx context.Context, cite map[ledger.Origin]uint64) error {
				d, err := livecount.Draft(ctx, g, ledger.KindWitness, new(record.Dict), cite)
				if err != nil {
					return err
				}
				_, err = s.Append(ctx, d)
				return err
			}
			must(t, n.live[i].Run(ctx, livecount.Options{
				WitnessAfter: witnessAfter,
				Vouch:        vouch,
				Awaited:      n.awaitedOf,
				Hurried:      n.hurried[i],
				Logger:       slog.New(slog.DiscardHandler),
			}))
		})
	}
	for i := range names {
		changed, stopWatch := n.store[i].Watch()
		running.Go(func() {
			defer stopWatch()
			before := make([]*store.Held, len(names))
			for {
				select {
				case <-changed:
				case <-n.wake[i]:
				case <-ctx.Done():
					return
				}
				time.Sleep(delay)
				for j := range names {
					if j == i || n.isAway(i) || n.isAway(j) {
						continue
					}
					now := n.store[i].Held()
					if ctx.Err() == nil && n.send(ctx, i, j, before[j], now) {
						before[j] = now
					}
				}
			}
		})
	}
	return n, func() {
		cancel()
		running.Wait()
		for _, s := range n.store {
			must(t, s.Close())
		}
	}
}

func (n *network) isAway(i int) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.away[i]
}

// setAway cuts a node off, or connects it again.
func (n *network) setAway(i int, away bool) {
	n.mu.Lock()
	n.away[i] = away
	n.mu.Unlock()
	for _, wake := range n.wake {
		select {
		case wake <- struct{}{}:
		default:
		}
	}
}

// send brings to one store what another has.
func (n *network) send(ctx context.Context, from, to int, before, now *store.Held) bool {
	for _, ev := range n.store[from].Evidence() {
		if _, err := n.store[to].AddEvidence(ctx, ev); err != nil {
			return false
		}
	}
	for e, err := range n.store[from].Added(ctx, before, now) {
		if err == nil {
			_, err = n.store[to].IngestDisputed(ctx, e.Entry)
		}
		if fork, ok := errors.AsType[*store.ForkError](err); ok {
			ev, err := proof.Fork(n.g, fork.Held, fork.Other)
			must(n.t, err)
			_, err = n.store[to].AddEvidence(ctx, ev)
			must(n.t, err)
			_, err = n.store[from].AddEvidence(ctx, ev)
			must(n.t, err)
			return false
		}
		if err != nil {
			return false
		}
	}
	return true
}

func (n *network) name(o ledger.Origin) string {
	for _, name := range n.names {
		if ledgertest.Origin(name) == o {
			return name
		}
	}
	return o.String()
}

// put writes an event into a node's log.
func (n *network) put(i, number int) store.Ack {
	ack, err := n.store[i].Append(n.t.Context(), ledgertest.Draft(n.t, n.g, "vote", number))
	must(n.t, err)
	return ack
}

// witnesses returns how many witness entries there are in each log.
func (n *network) witnesses() (counts []int) {
	for i, name := range n.names {
		found := 0
		for e, err := range n.store[i].Log(n.t.Context(), ledgertest.Origin(name), 0, ledger.MaxSeq) {
			must(n.t, err)
			if e.Header.Kind == ledger.KindWitness {
				found++
			}
		}
		counts = append(counts, found)
	}
	return counts
}

func names(n int) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprintf("party %d", i))
	}
	return all
}

func defaultQuorum(n int) int { return (n + (n-1)/3 + 2) / 2 }

// TestQuiet checks that one event is confirmed everywhere within four witness intervals, after
// at most two or three witness entries per cosigner. After that, no node writes anything more.
func TestQuiet(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	for _, cosigners := range []int{2, 3, 5, 25} {
		t.Run(fmt.Sprint(cosigners), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				all := names(cosigners)
				n, stop := start(t, cosigned(t, defaultQuorum(cosigners), all...), 20*time.Millisecond, all...)
				defer stop()
				ack := n.put(0, 1)
				time.Sleep(4 * after)
				for i := range all {
					if s := n.live[i].Standing(ack.Origin, ack.Seq, ack.Hash); !s.Confirmed {
						t.Errorf("%s says %+v, want confirmed", all[i], s)
					}
				}
				most := 1 + (defaultQuorum(cosigners)-1+15)/16
				written := n.witnesses()
				for i, w := range written {
					if w > most {
						t.Errorf("%s has written %d witness entries, at most %d are wanted", all[i], w, most)
					}
				}
				time.Sleep(time.Hour / ledgertest.Stride)
				synctest.Wait()
				if now := n.witnesses(); fmt.Sprint(now) != fmt.Sprint(written) {
					t.Errorf("witness entries long after: %v, want %v", now, written)
				}
			})
		})
	}
}

// TestAway: what happens while a cosigner is away is confirmed without it, and it has its say when
// it is back.
func TestAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := names(4)
		n, stop := start(t, cosigned(t, 3, all...), 20*time.Millisecond, all...)
		defer stop()
		time.Sleep(after) // what is there when a node first looks may have been so for long
		n.setAway(3, true)
		ack := n.put(0, 1)
		lost := n.put(3, 2) // nobody hears of it
		time.Sleep(4 * after)
		for i := range 3 {
			if s := n.live[i].Standing(ack.Origin, ack.Seq, ack.Hash); !s.Confirmed || s.Backers != 3 {
				t.Errorf("%s says %+v with one away, want confirmed by three", all[i], s)
			}
			ref, ok := n.live[i].Unvouched(ledgertest.Origin(all[3]), ack.Origin)
			if want := ack.Ref; !ok || ref != want {
				t.Errorf("the one that is away has not vouched for %v, %v; want %v", ref, ok, want)
			}
		}
		if s := n.live[3].Standing(lost.Origin, lost.Seq, lost.Hash); s.Backed || s.Backers != 1 {
			t.Errorf("cut off, an entry stands as %+v, want one that only its own node vouches for", s)
		}
		n.setAway(2, true)
		second := n.put(1, 3)
		time.Sleep(10 * after)
		if s := n.live[0].Standing(second.Origin, second.Seq, second.Hash); s.Backed {
			t.Errorf("with two of four away: %+v, want nothing to be backed", s)
		}
		silent := func(i int) (who []string) {
			for _, s := range n.live[i].Silent(time.Now(), 4*after) {
				who = append(who, n.name(s.Origin))
			}
			return who
		}
		if got, want := fmt.Sprint(silent(0)), fmt.Sprint(all[2:]); got != want {
			t.Errorf("silent are %s, want %s", got, want)
		}
		if _, ok := n.live[0].CutOff(); ok {
			t.Error("a node for which another one vouches says that it is cut off")
		}
		if since, ok := n.live[3].CutOff(); !ok || time.Since(since.At) < 10*after || since.AtStart {
			t.Errorf("a node that is cut off says so since %v, %v", since, ok)
		}
		n.setAway(2, false)
		n.setAway(3, false)
		time.Sleep(4 * after)
		for i := range all {
			for _, a := range []store.Ack{ack, lost, second} {
				if s := n.live[i].Standing(a.Origin, a.Seq, a.Hash); !s.Confirmed {
					t.Errorf("%s says %+v of entry %v when all are back, want confirmed", all[i], s, a.Ref)
				}
			}
		}
		for i := range all {
			if s := silent(i); len(s) > 0 {
				t.Errorf("%s says that %v are silent when all are back", all[i], s)
			}
			if _, ok := n.live[i].CutOff(); ok {
				t.Errorf("%s says that it is cut off when all are back", all[i])
			}
			if at := n.live[i].Confirmed(ack.Origin); at.IsZero() || time.Since(at) > 4*after {
				t.Errorf("%s says that something was last confirmed at %v", all[i], at)
			}
		}
		if _, ok := n.live[0].Unvouched(ledgertest.Origin(all[3]), ack.Origin); ok {
			t.Error("the one that is back still has something to vouch for")
		}
	})
}

// Under steady writing, the newest record is never vouched for yet. That is not a sign of an outage.
func TestBusyNetworkHasNoSilentCosigners(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := names(2)
		n, stop := start(t, cosigned(t, 2, all...), 400*time.Millisecond, all...)
		defer stop()

		number := 0
		writeSteadily := func() (silent, cutOff bool) {
			for end := time.Now().Add(5 * after); time.Now().Before(end); number++ {
				n.put(0, number)
				time.Sleep(300 * time.Millisecond)
			}
			since, ok := n.live[0].CutOff()
			return len(n.live[0].Silent(time.Now(), 4*after)) > 0, ok && time.Since(since.At) >= 4*after
		}

		if silent, cutOff := writeSteadily(); silent || cutOff {
			t.Errorf("while the other cosigner keeps up: silent is %v, and cut off is %v", silent, cutOff)
		}
		n.setAway(1, true)
		if silent, cutOff := writeSteadily(); !silent || !cutOff {
			t.Errorf("while the other cosigner is offline: silent is %v, and cut off is %v", silent, cutOff)
		}
	})
}

// TestStrangers: however many strangers write in an open network, a cosigner writes no more about
// all of them together than one witness entry at a time, what a named origin writes is confirmed in
// time, and theirs is in the end. PYVNODE_STRANGERS is how many there are.
func TestStrangers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := names(3)
		doc := ledgertest.Doc()
		doc.Open, doc.Quorum = true, 2
		for _, name := range all {
			doc.Cosigners = append(doc.Cosigners, ledgertest.Origin(name))
		}
		g := ledgertest.Genesis(t, doc)
		n, stop := start(t, g, 20*time.Millisecond, all...)
		defer stop()
		strangers := ledgertest.NewNetwork(t, g)
		many := ledgertest.Number(t, "PYVNODE_STRANGERS", 100)
		for i := range many {
			strangers.Put(fmt.Sprintf("stranger %d", i))
		}
		for some := range slices.Chunk(strangers.Entries, 500) {
			_, err := n.store[0].Ingest(t.Context(), some...)
			must(t, err)
		}
		begin := time.Now()
		ack := n.put(0, 1_000_000)
		time.Sleep(4 * after)
		if s := n.live[1].Standing(ack.Origin, ack.Seq, ack.Hash); !s.Confirmed {
			t.Errorf("an entry of a named origin stands as %+v, want confirmed", s)
		}
		confirmed := func() (all int) {
			for _, e := range strangers.Entries {
				if n.live[2].Standing(e.Header.Origin, 0, e.Hash).Confirmed {
					all++
				}
			}
			return all
		}
		for range 20 {
			time.Sleep(after)
			span := time.Since(begin)
			for i, w := range n.witnesses() {
				if most := int(span/after) + 1 + 2; w > most { // two about the named origin
					t.Fatalf("%s has written %d witness entries in %v, at most %d are wanted", all[i], w, span, most)
				}
			}
		}
		// Each witness entry cites 16, and is to be seen twice.
		if got, want := confirmed(), min(many, 20*ledger.MaxSeen/2); got < want {
			t.Errorf("%d entries of strangers are confirmed, want %d", got, want)
		}
	})
}

// TestBusy: while one node puts 1,000 records a second, the others write few witness entries,
// and all records are confirmed in time.
func TestBusy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := names(4)
		n, stop := start(t, cosigned(t, 3, all...), 20*time.Millisecond, all...)
		defer stop()
		records := 2_100 / ledgertest.Stride
		var last store.Ack
		for i := range records {
			last = n.put(0, i)
			time.Sleep(time.Millisecond)
		}
		time.Sleep(4 * after)
		for i, name := range all {
			if s := n.live[i].Standing(last.Origin, last.Seq, last.Hash); !s.Confirmed {
				t.Errorf("%s says %+v of the last record, want confirmed", name, s)
			}
			if s := n.live[i].Events(); s.Confirmed != uint64(records) {
				t.Errorf("%s says that %d of %d records are confirmed", name, s.Confirmed, records)
			}
		}
		most := 30 + records/32
		for i, w := range n.witnesses() {
			if w > most {
				t.Errorf("%s has written %d witness entries, at most %d are wanted", all[i], w, most)
			}
		}
	})
}

// TestManyNamed checks that simultaneous records of up to 128 named origins are confirmed in
// time, and those of more origins a little later. A cosigner cites at most 64 logs per witness
// interval, and each record needs two rounds of witnessing.
func TestManyNamed(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	for many, within := range map[int]time.Duration{128: 4 * after, 256: 7 * after} {
		t.Run(fmt.Sprint(many), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				all := names(4)
				doc := ledgertest.Doc(all...)
				doc.Cosigners, doc.Quorum = doc.Members, 3
				var members []string
				for i := range many {
					members = append(members, fmt.Sprint("member ", i))
					doc.Members = append(doc.Members, ledgertest.Origin(members[i]))
				}
				g := ledgertest.Genesis(t, doc)
				n, stop := start(t, g, 20*time.Millisecond, all...)
				defer stop()
				others := ledgertest.NewNetwork(t, g)
				for _, name := range members {
					others.Put(name)
				}
				_, err := n.store[0].Ingest(t.Context(), others.Entries...)
				must(t, err)
				time.Sleep(within)
				for _, e := range others.Entries {
					if s := n.live[2].Standing(e.Header.Origin, 0, e.Hash); !s.Confirmed {
						t.Fatalf("entry of %v stands as %+v, want confirmed", e.Header.Origin, s)
					}
				}
			})
		})
	}
}

// TestProgress: what counts says how far it is, and stops when it is told to.
func TestProgress(t *testing.T) {
	t.Parallel()
	written := ledgertest.Vouching(t, 40)
	s := open(t, storetest.NewMemory(), written.Genesis, store.Options{})
	_, err := s.Ingest(t.Context(), written.Entries...)
	must(t, err)
	l := livecount.New(s, ledger.Origin{})
	var said []uint64
	l.ShowProgress(func(counted, of uint64) { said = append(said, counted, of) })
	stopped, stop := context.WithCancel(t.Context())
	stop()
	if _, err := l.Update(stopped, time.Now()); !errors.Is(err, context.Canceled) || len(said) > 0 {
		t.Errorf("an update that was stopped says %v, %v", said, err)
	}
	_, err = l.Update(t.Context(), time.Now())
	must(t, err)
	if n := len(said); n < 2 || said[n-2] != 40 || said[n-1] != 40 {
		t.Errorf("it said %v, want 40 of 40 at the end", said)
	}
}
