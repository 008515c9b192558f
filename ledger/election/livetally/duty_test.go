package livetally

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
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

// world is a ledger that several parties write, as one of them holds it.
type world struct {
	t         testing.TB
	g         *ledger.Genesis
	own       string
	data      *storetest.Memory
	store     *store.Store
	elections *Elections
	others    *ledgertest.Network
	taken     int // how many entries of others the store has
	shut      time.Time
	viewed    time.Time
	now       time.Time
}

// newWorld makes a network of members, of whom some cosign.
func newWorld(t testing.TB, own string, members []string, cosigners, quorum int) *world {
	doc := ledgertest.Doc(members...)
	doc.Cosigners, doc.Quorum = slices.Clone(doc.Members[:cosigners]), quorum
	return worldOf(t, own, doc)
}

func worldOf(t testing.TB, own string, doc ledger.GenesisDoc) *world {
	g := ledgertest.Genesis(t, doc)
	w := &world{t: t, g: g, own: own, data: storetest.NewMemory(), others: ledgertest.NewNetwork(t, g), now: time.Now()}
	w.reopen()
	return w
}

// reopen lets this node begin anew with what it holds.
func (w *world) reopen() {
	w.t.Helper()
	if w.store != nil {
		must(w.t, w.store.Close())
	}
	s, _, err := store.Open(w.t.Context(), w.data, w.g, store.Options{Key: ledgertest.Key(w.own)})
	must(w.t, err)
	w.t.Cleanup(func() { _ = s.Close() })
	w.store, w.elections = s, New(s, livecount.New(s, ledgertest.Origin(w.own)), ledgertest.Origin(w.own))
	w.shut, w.viewed = time.Time{}, time.Time{}
}

func (w *world) draft(kind string, payload *record.Dict, err error, cite map[ledger.Origin]uint64) *ledger.Draft {
	w.t.Helper()
	must(w.t, err)
	d, err := livecount.Draft(w.t.Context(), w.g, kind, payload, cite)
	must(w.t, err)
	return d
}

// says lets a party write a record. Others cite the heads of all others that they know of.
func (w *world) says(who, kind string, payload *record.Dict, err error, cite ...string) (at election.Place, content record.ContentID) {
	w.t.Helper()
	d := w.draft(kind, payload, err, nil)
	if who == w.own {
		ack, err := w.store.Append(w.t.Context(), d)
		must(w.t, err)
		return election.Place{Origin: ack.Origin, Seq: ack.Seq, Hash: ack.Hash}, d.Facts.ContentID
	}
	e := w.others.PutDraft(who, d, cite...)
	w.take()
	return election.Place{Origin: e.Header.Origin, Seq: e.Header.Seq, Hash: e.Hash}, d.Facts.ContentID
}

// take lets this node have what others wrote.
func (w *world) take() {
	w.t.Helper()
	_, err := w.store.Ingest(w.t.Context(), w.others.Entries[w.taken:]...)
	must(w.t, err)
	w.taken = len(w.others.Entries)
}

func (w *world) define(registrar string, desks ...string) record.ContentID {
	w.t.Helper()
	d := &election.Definition{Registrar: ledgertest.Origin(registrar), Title: rand.Text(), UUID: rand.Text(), Voters: election.ByBoth, Overwrite: -1,
		Questions: []election.Question{{ID: "q", Max: 1, Seats: 1, Options: []election.Option{{ID: "a", Label: "A"}, {ID: "b", Label: "B"}}}}}
	for _, desk := range desks {
		d.Desks = append(d.Desks, ledgertest.Origin(desk))
	}
	payload, err := d.Payload()
	_, id := w.says(registrar, election.KindBallot, payload, err)
	return id
}

func (w *world) officer(who string, a election.Action, ballot record.ContentID, cite ...string) election.Place {
	w.t.Helper()
	payload, err := election.OfficerPayload(a, ballot)
	at, _ := w.says(who, election.KindBallot, payload, err, cite...)
	return at
}

func (w *world) open(who string, ballot record.ContentID, registered int64) election.Place {
	w.t.Helper()
	payload, err := (&election.Open{Registered: registered, Weight: registered}).Payload(ballot)
	at, _ := w.says(who, election.KindBallot, payload, err)
	return at
}

func (w *world) answers(who string, a election.Action, closings []ledger.Hash, cite ...string) {
	w.t.Helper()
	payload, err := election.ClosingsPayload(a, closings)
	w.says(who, election.KindBallot, payload, err, cite...)
}

// due says what this node owes.
func (w *world) due() (steps []step, again time.Time) {
	w.t.Helper()
	must(w.t, w.store.VerifySignatures(w.t.Context(), nil))
	must(w.t, w.elections.Update(w.t.Context()))
	e := w.elections
	e.counted.View(func(_ *count.Graph, c *count.Counter, _ *store.Held) {
		steps, again = e.board.due(&dutyContext{graph: e.graph, counter: c, held: e.held, now: w.now, viewAfter: time.Minute, pace: 5 * time.Second,
			shut: w.shut, viewed: w.viewed, most: election.MaxClosings})
	})
	return steps, again
}

// write writes a step, as the node would.
func (w *world) write(s step) {
	w.t.Helper()
	r := runLoop{Elections: w.elections, Options: Options{Logger: slog.New(slog.DiscardHandler),
		Write: func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
			_, err := w.store.Append(ctx, w.draft(kind, payload, nil, cite))
			return err
		}}}
	must(w.t, r.write(w.t.Context(), s))
	switch s.action {
	case election.ActionShut:
		w.shut = w.now
	case election.ActionView:
		w.viewed = w.now
	}
}

// expect wants steps of these actions, where nothing stands for a witness entry.
func (w *world) expect(what string, actions ...election.Action) []step {
	w.t.Helper()
	steps, _ := w.due()
	var got []election.Action
	for _, s := range steps {
		got = append(got, s.action)
		if len(s.cite) > ledger.MaxSeen || len(s.closings) > election.MaxClosings {
			w.t.Errorf("%s: %d citations and %d closings in one entry", what, len(s.cite), len(s.closings))
		}
	}
	if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", actions) {
		w.t.Fatalf("%s: the node owes %q, want %q", what, got, actions)
	}
	return steps
}

// fork lets a party write another entry in the place of its newest one, and this node know.
func (w *world) fork(who string) {
	w.t.Helper()
	head := w.others.Entries[len(w.others.Entries)-1]
	i := slices.IndexFunc(w.others.Entries, func(e *ledger.Entry) bool { return e.Header.Origin == ledgertest.Origin(who) })
	log := &ledger.Log{Origin: ledgertest.Origin(who)}
	for _, e := range w.others.Entries[i:] {
		if e.Header.Origin == log.Origin {
			if head = e; e.Header.Seq+1 < w.others.Log(who).Size() {
				log.Advance(e)
			}
		}
	}
	other, err := log.Sign(w.g, ledgertest.Key(who), ledgertest.Draft(w.t, w.g, "vote", 77), nil, 0, nil)
	must(w.t, err)
	ev, err := proof.Fork(w.g, head, other)
	must(w.t, err)
	_, err = w.store.AddEvidence(w.t.Context(), ev)
	must(w.t, err)
}

func parties(n int) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprint("party ", i))
	}
	return all
}

// TestShut: a desk's node shuts at once, and once, for the closings of official ballots that it
// serves and that were opened.
func TestShut(t *testing.T) {
	t.Parallel()
	for _, cosigners := range []int{0, 3} {
		w := newWorld(t, "desk", []string{"registrar", "other", "third", "desk"}, cosigners, min(cosigners, 2))
		w.expect("nothing is there")
		served, unserved := w.define("registrar", "desk"), w.define("registrar", "desk")
		w.officer("desk", election.ActionServe, served)
		early := w.officer("registrar", election.ActionClosing, served)
		w.open("registrar", served, 0)
		w.open("registrar", unserved, 0)
		w.officer("registrar", election.ActionClosing, unserved)
		w.officer("other", election.ActionClosing, served, "registrar")
		w.expect("nothing that the desk serves was announced to end")
		closing := w.officer("registrar", election.ActionClosing, served)
		second := w.officer("registrar", election.ActionClosing, served)
		steps := w.expect("the end was announced", election.ActionShut)
		if got := steps[0].closings; !slices.Equal(got, []ledger.Hash{closing.Hash}) {
			t.Errorf("the shut names %v, want %v, and neither %v nor %v", got, closing.Hash, early.Hash, second.Hash)
		}
		if got := steps[0].cite; len(got) != 1 || got[closing.Origin] != closing.Seq {
			t.Errorf("the shut cites %v, want entry %d of the registrar", got, closing.Seq)
		}
		w.reopen()
		w.expect("it was killed before it wrote", election.ActionShut)
		w.write(steps[0])
		w.now = w.now.Add(time.Hour)
		w.expect("it has shut")
		w.reopen()
		w.expect("it has shut, and was started again")
		w.officer("desk", election.ActionServe, unserved)
		w.expect("it serves another ballot only after its end was announced", election.ActionShut)
	}
}

// TestView: a cosigner waits for the desks that serve a ballot and are not frozen, but not for ever.
func TestView(t *testing.T) {
	t.Parallel()
	begin := func() (w *world, closing election.Place) {
		w = newWorld(t, "cosigner", []string{"registrar", "cosigner", "third", "desk", "idle"}, 3, 2)
		ballot := w.define("registrar", "desk", "idle")
		w.officer("desk", election.ActionServe, ballot, "registrar")
		w.open("registrar", ballot, 0)
		w.expect("nothing was announced")
		return w, w.officer("registrar", election.ActionClosing, ballot)
	}
	wantsView := func(w *world, closing election.Place, what string) step {
		s := w.expect(what, election.ActionView)[0]
		if !slices.Equal(s.closings, []ledger.Hash{closing.Hash}) {
			t.Errorf("%s: the view names %v, want %v", what, s.closings, closing.Hash)
		}
		if s.cite[closing.Origin] < closing.Seq {
			t.Errorf("%s: the view cites %v, want the registrar's log up to %d", what, s.cite, closing.Seq)
		}
		return s
	}

	w, closing := begin()
	_, again := w.due()
	if wait := again.Sub(w.elections.board.closings[closing.Hash].joined); wait != time.Minute {
		t.Errorf("a view waits %v for a desk, want a minute", wait)
	}
	w.answers("idle", election.ActionShut, []ledger.Hash{closing.Hash}, "registrar")
	w.answers("third", election.ActionShut, []ledger.Hash{closing.Hash}, "registrar")
	w.expect("only others have shut")
	w.answers("desk", election.ActionShut, []ledger.Hash{closing.Hash}, "registrar")
	s := wantsView(w, closing, "the desk has shut")
	if len(s.cite) != 4 {
		t.Errorf("the view cites %v, want all logs with something new", s.cite)
	}
	w.write(s)
	w.now = w.now.Add(time.Hour)
	w.reopen()
	w.expect("it has its view")

	w, closing = begin()
	w.now = w.now.Add(2 * time.Minute)
	wantsView(w, closing, "the desk is gone")

	w, closing = begin()
	w.fork("desk")
	wantsView(w, closing, "the desk is frozen")
}

// TestViewOfDisputed: a closing that is disputed is answered if it is backed and the cosigner has
// it in its past, since officers may state a result for it.
func TestViewOfDisputed(t *testing.T) {
	t.Parallel()
	begin := func() *world {
		w := newWorld(t, "cosigner", []string{"registrar", "cosigner", "third", "fourth"}, 4, 3)
		ballot := w.define("registrar")
		w.open("registrar", ballot, 0)
		w.officer("registrar", election.ActionClosing, ballot)
		return w
	}
	w := begin()
	w.fork("registrar")
	w.others.Put("third")
	w.take()
	w.expect("it is disputed, and nobody has cited it")

	w = begin()
	w.others.Put("third", "registrar")
	w.take()
	w.says("cosigner", "note", new(record.Dict), nil)
	w.fork("registrar")
	w.expect("the cosigner has cited it before, and it is backed: by this, the third and the registrar", election.ActionView)
}

// TestFortyLogs: what one entry cannot cite is cited by witness entries before the view, whatever
// comes in meanwhile. A node that is killed after any of them goes on, and views once.
func TestFortyLogs(t *testing.T) {
	t.Parallel()
	members := append([]string{"registrar", "cosigner"}, parties(38)...)
	for kill := range 4 {
		w := newWorld(t, "cosigner", members, 3, 2)
		ballot := w.define("registrar")
		w.open("registrar", ballot, 0)
		for _, name := range parties(38) {
			w.others.Put(name, "registrar")
		}
		w.officer("registrar", election.ActionClosing, ballot)
		steps := w.expect("39 logs have something new", "", "", election.ActionView)
		if kill < len(steps) {
			for _, s := range steps[:kill] {
				w.write(s)
			}
			w.reopen()
			for _, name := range parties(5) { // more comes in
				w.others.Put(name)
			}
			w.take()
			steps, _ = w.due()
			if kill == len(steps) {
				w.expect("all is cited but what came in", election.ActionView)
			}
		}
		for _, s := range steps {
			w.write(s)
		}
		w.now = w.now.Add(time.Hour)
		w.expect("it has its view")
		e := w.elections
		e.counted.View(func(_ *count.Graph, c *count.Counter, held *store.Held) {
			for _, name := range members {
				if o := ledgertest.Origin(name); name != "cosigner" && c.Cited(o) < held.Undisputed(o) {
					t.Errorf("kill %d: %d of %d entries of %s are cited", kill, c.Cited(o), held.Undisputed(o), name)
				}
			}
		})
		views := 0
		for _, c := range e.board.closings {
			views += len(c.views)
		}
		if views != 1 {
			t.Errorf("kill %d: %d views, want 1", kill, views)
		}
	}
}

// TestManyClosings: a registrar with very many ballots costs a cosigner a view for every 64 of
// them, at most one in a time.
func TestManyClosings(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "cosigner", []string{"registrar", "cosigner", "third"}, 3, 2)
	for range 150 {
		ballot := w.define("registrar")
		w.open("registrar", ballot, 0)
		w.officer("registrar", election.ActionClosing, ballot)
	}
	views := 0
	for ; ; views++ {
		steps, again := w.due()
		if len(steps) == 0 && again.IsZero() {
			break
		}
		if len(steps) == 0 {
			if again.Sub(w.viewed) != 5*time.Second {
				t.Fatalf("the next view is due %v after the one before", again.Sub(w.viewed))
			}
			w.now = again
			steps = w.expect("some time after", election.ActionView)
		}
		w.write(steps[0])
	}
	if views != 3 {
		t.Errorf("%d views for 150 closings, want 3", views)
	}
}

// TestStrangersCarry: a view cites the logs of strangers that carry statements of the ballot's
// cards, and no others.
func TestStrangersCarry(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Doc("registrar", "cosigner", "third")
	doc.Cosigners, doc.Quorum, doc.Open = slices.Clone(doc.Members), 2, true
	doc.Members = nil
	w := worldOf(t, "cosigner", doc)
	ballot := w.define("registrar")
	var d *election.Definition
	must(t, w.elections.Update(t.Context()))
	d = w.elections.board.ballots[ballot].Definition
	card := ledgertest.Key("card")
	r := &election.Registration{Ballot: ballot, BUUID: d.UUID, VoterID: "v", ElectronicID: "e", Weight: 1, Commit: "c", Card: election.CardKeyOf(card)}
	payload, err := r.Payload()
	_, r.ID = w.says("registrar", election.KindVote, payload, err)
	w.open("registrar", ballot, 1)
	say := func(stranger string, with string) {
		s := &election.Statement{Network: w.g.Network(), Ballot: ballot, Reg: r.ID, Action: election.ActionCast, Choices: election.Choices{"q": {"a"}}, N: 1}
		must(t, s.Sign(ledgertest.Key(with)))
		payload, err := s.Payload(d, r)
		w.says(stranger, election.KindVote, payload, err, "registrar")
	}
	say("carrier", "card")
	say("forger", "no card")
	w.others.Put("bystander", "registrar")
	w.officer("registrar", election.ActionClosing, ballot)
	s := w.expect("the end was announced", election.ActionView)[0]
	for name, want := range map[string]bool{"registrar": true, "carrier": true, "forger": false, "bystander": false} {
		if _, cited := s.cite[ledgertest.Origin(name)]; cited != want {
			t.Errorf("the view cites %s: %v, want %v", name, cited, want)
		}
	}
}
