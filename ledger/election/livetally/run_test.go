package livetally

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// run lets this node run until stop is called. It may sign once ready is set.
func (w *world) run(ready *atomic.Bool) (stop func()) {
	ctx, cancel := context.WithCancel(w.t.Context())
	var running sync.WaitGroup
	write := func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
		_, err := w.store.Append(ctx, w.draft(kind, payload, nil, cite))
		return err
	}
	maySign := func() error {
		if ready.Load() {
			return nil
		}
		return errors.New("not yet")
	}
	log := slog.New(slog.DiscardHandler)
	e := w.elections
	running.Go(func() { must(w.t, e.counted.Run(ctx, livecount.Options{Logger: log})) })
	running.Go(func() { must(w.t, e.Run(ctx, Options{Write: write, MaySign: maySign, Logger: log})) })
	return func() {
		cancel()
		running.Wait()
		must(w.t, w.store.Close())
	}
}

// written returns what of elections stands in the node's own log.
func (w *world) written() (actions []election.Action) {
	for e, err := range w.store.Log(w.t.Context(), ledgertest.Origin(w.own), 0, ledger.MaxSeq) {
		must(w.t, err)
		if event := ballotindex.EventOf(new(election.Decoder), e, false); event != nil {
			actions = append(actions, event.Action)
		}
	}
	return actions
}

// TestRunAlone: where nobody cosigns, a desk's node shuts by itself all the same, once it may sign;
// the result is one party's word. A node that has no part in elections counts nothing until it is
// asked.
func TestRunAlone(t *testing.T) {
	t.Parallel()
	for _, own := range []string{"desk", "observer"} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, own, []string{"registrar", "desk", "observer"}, 0, 0)
			var ready atomic.Bool
			stop := w.run(&ready)
			defer stop()
			time.Sleep(time.Minute)
			if held := w.elections.counted.Held(); held != nil {
				t.Error("without ballots something is counted")
			}
			ballot := w.define("registrar", "desk")
			w.officer("desk", election.ActionServe, ballot, "registrar")
			w.open("registrar", ballot, 0)
			time.Sleep(time.Second)
			w.officer("registrar", election.ActionClosing, ballot)
			time.Sleep(time.Minute)
			if own == "observer" {
				if held := w.elections.counted.Held(); held != nil {
					t.Error("nobody has asked, and something is counted")
				}
			} else if got := w.written(); len(got) != 1 {
				t.Errorf("before it may sign, the desk has written %q", got)
			}
			ready.Store(true)
			time.Sleep(time.Minute)
			if got := w.written(); own == "desk" && !slices.Equal(got, []election.Action{election.ActionServe, election.ActionShut}) {
				t.Errorf("the desk has written %q, want it to serve and to shut", got)
			}
			w.officer("registrar", election.ActionClose, ballot)
			time.Sleep(time.Second)
			asked, err := w.elections.Ballots(t.Context())
			if err != nil || len(asked) != 1 || asked[0].Phase != election.PhaseClosed {
				t.Errorf("the ballots are %+v, %v; want one that is closed", asked, err)
			}
			if r, certainty, err := w.elections.Closed(t.Context(), ballot, nil); err != nil || r == nil || certainty != OnePartysWord {
				t.Errorf("the result is %v, %q, %v; want one party's word", r, certainty, err)
			}
			second := w.define("registrar")
			time.Sleep(time.Second)
			if asked, err = w.elections.Ballots(t.Context()); err != nil || len(asked) != 2 || asked[1].ID != second {
				t.Errorf("the ballots are %+v, %v; want that it goes on to follow", asked, err)
			}
			time.Sleep(time.Hour)
			if got := w.written(); own == "desk" && len(got) != 2 {
				t.Errorf("an hour later the desk has written %q", got)
			}
		})
	}
}

// TestStrangersDefine: ballots of strangers, and copies of others', are listed, and cost nothing
// else: nothing is kept of what is said about them, nothing is counted and nothing is owed.
func TestStrangersDefine(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Doc("cosigner", "third")
	doc.Cosigners, doc.Quorum, doc.Open = slices.Clone(doc.Members), 2, true
	doc.Members = nil
	w := worldOf(t, "cosigner", doc)
	copied := w.define("third")
	for i := range 200 {
		stranger := fmt.Sprint("stranger ", i)
		ballot := w.define(stranger, "cosigner")
		w.open(stranger, ballot, 0)
		w.officer(stranger, election.ActionClosing, ballot)
		w.officer(stranger, election.ActionClosing, copied, "third")
		w.officer(stranger, election.ActionServe, copied)
	}
	w.expect("only strangers did something")
	e := w.elections
	if len(e.board.facts) != 1 || len(e.board.closings)+len(e.board.carriers)+len(e.counts) > 0 {
		t.Errorf("kept are %d facts, %d closings, %d carriers and %d counts, want one fact", len(e.board.facts), len(e.board.closings), len(e.board.carriers), len(e.counts))
	}
	all, err := e.Ballots(t.Context())
	must(t, err)
	if len(all) != 201 || all[0].Standing != Official || all[1].Standing != Other {
		t.Errorf("%d ballots, the first ones %v; want an official one and 200 others", len(all), all[:2])
	}
	var unknown *election.UnknownBallotError
	if _, err := e.Result(t.Context(), all[1].ID, nil); !errors.As(err, &unknown) {
		t.Errorf("the count of a stranger's ballot: %v", err)
	}
	if len(e.counts) > 0 {
		t.Errorf("%d counts were begun for ballots of strangers", len(e.counts))
	}
}

// TestMostCounts: of many ballots that are asked for, few counts are kept, and those forgotten are
// counted again when they are asked for again.
func TestMostCounts(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "desk", []string{"registrar", "desk"}, 2, 2)
	var ballots []record.ContentID
	for range 3 * maxCounts {
		ballots = append(ballots, w.define("registrar"))
	}
	for range 2 {
		for _, ballot := range ballots {
			r, err := w.elections.Result(t.Context(), ballot, nil)
			if err != nil || r.Definition.ID != ballot {
				t.Fatalf("ballot %v: %v, %v", ballot, r, err)
			}
			if n := len(w.elections.counts); n > maxCounts {
				t.Fatalf("%d counts are kept, at most %d are wanted", n, maxCounts)
			}
		}
	}
}
