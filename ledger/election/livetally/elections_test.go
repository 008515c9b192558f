package livetally

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// office is what parties, two of whom fork their logs, say in an election: alice is the registrar,
// bob and mallory have desks, and all cosign.
type office struct {
	t      *testing.T
	g      *ledger.Genesis
	r      *rand.Rand
	course []*ledger.Draft // what the registrar says at last, in order
	d      *election.Definition
	voters []*election.Registration
}

func newOffice(t *testing.T, g *ledger.Genesis, r *rand.Rand) *office {
	o := &office{t: t, g: g, r: r}
	o.d = &election.Definition{Registrar: ledgertest.Origin("alice"), Title: "t", UUID: "u", Voters: election.ByBoth, Overwrite: -1, Late: true,
		Questions: []election.Question{{ID: "q", Max: 1, Seats: 1, Options: []election.Option{{ID: "a", Label: "A"}, {ID: "b", Label: "B"}}}},
		Desks:     []ledger.Origin{ledgertest.Origin("bob"), ledgertest.Origin("mallory")}}
	payload, err := o.d.Payload()
	define := o.draft(election.KindBallot, payload, err)
	o.d.ID = define.Facts.ContentID
	o.course = append(o.course, define)
	for i, name := range []string{"", "", "bob", "mallory"} {
		v := &election.Registration{Ballot: o.d.ID, BUUID: "u", VoterID: fmt.Sprint(i), ElectronicID: fmt.Sprint("e", i), Weight: 1, Commit: "c"}
		if v.Card = election.CardKeyOf(ledgertest.Key(v.VoterID)); name != "" {
			v.Card, v.Desk = election.CardKey{}, ledgertest.Origin(name)
		}
		payload, err := v.Payload()
		d := o.draft(election.KindVote, payload, err)
		v.ID = d.Facts.ContentID
		o.voters, o.course = append(o.voters, v), append(o.course, d)
	}
	payload, err = (&election.Open{Registered: 4, Weight: 4}).Payload(o.d.ID)
	o.course = append(o.course, o.draft(election.KindBallot, payload, err))
	return o
}

func (o *office) draft(kind string, payload *record.Dict, err error) *ledger.Draft {
	must(o.t, err)
	d, err := livecount.Draft(o.t.Context(), o.g, kind, payload, nil)
	must(o.t, err)
	return d
}

func (o *office) officer(a election.Action) *ledger.Draft {
	payload, err := election.OfficerPayload(a, o.d.ID)
	return o.draft(election.KindBallot, payload, err)
}

// says returns what a party says after some entries.
func (o *office) says(party string, before []*ledger.Entry) *ledger.Draft {
	if party == "alice" {
		switch {
		case len(o.course) > 0:
			d := o.course[0]
			o.course = o.course[1:]
			return d
		case len(before) > 60 && o.r.IntN(2) == 0:
			return o.officer([]election.Action{election.ActionClosing, election.ActionClose}[o.r.IntN(2)])
		}
	}
	switch o.r.IntN(8) {
	case 0:
		return o.officer([]election.Action{election.ActionServe, election.ActionClosing}[o.r.IntN(2)])
	case 1, 2:
		var closings []ledger.Hash
		for _, e := range before {
			if r, err := record.Parse(e.Record); err == nil && election.Decode(e.Header.Kind, r).Action == election.ActionClosing {
				closings = append(closings, e.Hash)
			}
		}
		if len(closings) > 0 {
			payload, err := election.ClosingsPayload([]election.Action{election.ActionShut, election.ActionView}[o.r.IntN(2)], closings[:min(len(closings), 64)])
			return o.draft(election.KindBallot, payload, err)
		}
	case 3, 4, 5:
		v := o.voters[o.r.IntN(len(o.voters))]
		choices := election.Choices{"q": {[]string{"a", "b"}[o.r.IntN(2)]}}
		if v.Desk != (ledger.Origin{}) {
			payload, err := (&election.Vote{Choices: choices}).Payload(election.ActionCast, o.d, v)
			return o.draft(election.KindVote, payload, err)
		}
		s := &election.Statement{Network: o.g.Network(), Ballot: o.d.ID, Reg: v.ID, Action: election.ActionCast, Choices: choices, N: 1 + o.r.Uint64N(5)}
		must(o.t, s.Sign(ledgertest.Key(v.VoterID)))
		payload, err := s.Payload(o.d, v)
		return o.draft(election.KindVote, payload, err)
	}
	return o.draft(ledger.KindWitness, new(record.Dict), nil)
}

// said is all that elections say of a ledger.
func said(t *testing.T, e *Elections, ballot record.ContentID) string {
	t.Helper()
	text := new(bytes.Buffer)
	r, err := e.Result(t.Context(), ballot, nil)
	if err != nil {
		return err.Error()
	}
	document, err := r.Document(e.store.Genesis().Network())
	must(t, err)
	packed, err := document.Bytes()
	must(t, err)
	fmt.Fprintf(text, "%s\n%v\n", packed, r.Verdicts)
	for _, word := range []bool{false, true} {
		brief, err := e.Brief(t.Context(), ballot, word, nil)
		must(t, err)
		fmt.Fprintf(text, "%v %v\n", brief.Phase, brief.Questions)
	}
	all, err := e.Ballots(t.Context())
	must(t, err)
	for _, b := range all {
		b.id = 0
		fmt.Fprintf(text, "%+v\n", b)
	}
	for _, a := range e.Awaited() {
		a.Since = time.Time{}
		fmt.Fprintf(text, "%+v\n", a)
	}
	e.counted.View(func(_ *count.Graph, c *count.Counter, _ *store.Held) {
		steps, _ := e.board.due(&dutyContext{graph: e.graph, counter: c, held: e.held, now: time.Now().Add(time.Hour), viewAfter: time.Minute, pace: time.Second, most: 64})
		for i := range steps {
			slices.SortFunc(steps[i].closings, ledger.Hash.Compare)
		}
		fmt.Fprintf(text, "%v\n", steps)
	})
	return text.String()
}

// TestFollow checks that an incrementally updated [Elections] agrees with a new one, in whatever
// order entries arrive. It compares results, lists, awaited entries and this node's duties. The new
// one loads the cache of verified card signatures, as after a restart.
func TestFollow(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	left, closed, owed := 0, 0, 0
	for seed := uint64(0); seed < 10; seed += ledgertest.SeedStride {
		doc := ledgertest.Doc("alice", "bob", "mallory", "trudy")
		doc.Cosigners, doc.Quorum = doc.Members, 3
		g := ledgertest.Genesis(t, doc)
		r := rand.New(rand.NewPCG(seed, 1))
		o := newOffice(t, g, r)
		entries := ledgertest.ForksOf(t, g, r, 120, o.says)
		var first string
		for run := range uint64(2) {
			r := rand.New(rand.NewPCG(seed, 2+run))
			s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
			must(t, err)
			a := storetest.NewArrival(s, r, entries)
			bob := ledgertest.Origin("bob")
			begin := func() *Elections { return New(s, livecount.New(s, bob), bob) }
			e, file := begin(), filepath.Join(t.TempDir(), "checked")
			compare := func() string {
				must(t, e.Update(t.Context()))
				anew := begin()
				anew.Remember(OpenChecked(file, slog.New(slog.DiscardHandler)))
				got, want := said(t, e, o.d.ID), said(t, anew, o.d.ID)
				anew.checked.save(1)
				if got != want {
					t.Fatalf("seed %d, run %d: what was followed says\n%s\nwant\n%s", seed, run, got, want)
				}
				return got
			}
			for a.Step(t) {
				if r.IntN(20) == 0 {
					compare()
				}
			}
			must(t, s.VerifySignatures(t.Context(), nil))
			last := compare()
			left += int(e.generation)
			if first == "" {
				first = last
			} else if last != first {
				t.Fatalf("seed %d: with the same entries one says\n%s\nanother\n%s", seed, last, first)
			}
			if result, _, err := e.Closed(t.Context(), o.d.ID, nil); err == nil && result != nil {
				closed++
			}
			owed += len(e.board.unviewed) + len(e.board.unshut)
			must(t, s.Close())
		}
	}
	if ledgertest.SeedStride == 1 && (left == 0 || closed == 0 || owed == 0) { // the race detector's few seeds may lack some
		t.Errorf("entries left or came back %d times, %d ballots were closed, %d answers owed; none of these is tested", left, closed, owed)
	}
	t.Logf("figure: entries left or came back %d times, %d ballots were closed, %d answers owed", left, closed, owed)
}

// TestAskedMeanwhile: whole results, sums and cards are asked for while entries come in and leave. All
// counts share what does not change, which the race detector looks at; in the end they say the same
// as one that begins anew.
func TestAskedMeanwhile(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Doc("alice", "bob", "mallory", "trudy")
	doc.Cosigners, doc.Quorum = doc.Members, 3
	g := ledgertest.Genesis(t, doc)
	r := rand.New(rand.NewPCG(3, 1))
	o := newOffice(t, g, r)
	entries := ledgertest.ForksOf(t, g, r, 200, o.says)
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
	must(t, err)
	defer func() { must(t, s.Close()) }()
	bob := ledgertest.Origin("bob")
	begin := func() *Elections { return New(s, livecount.New(s, bob), bob) }
	e := begin()
	enough := make(chan struct{})
	var asking sync.WaitGroup
	for _, ask := range []func() error{
		func() error { _, err := e.Result(t.Context(), o.d.ID, nil); return err },
		func() error { _, err := e.Brief(t.Context(), o.d.ID, true, nil); return err },
		func() error { _, err := e.Overview(t.Context(), o.d.ID, nil); return err },
		func() error { _, err := e.Card(t.Context(), o.d.ID, election.CardKey{}); return err },
	} {
		asking.Go(func() {
			for {
				select {
				case <-enough:
					return
				default:
				}
				if err := ask(); err != nil && !errors.As(err, new(*election.UnknownBallotError)) && !errors.As(err, new(*BusyError)) {
					t.Error(err)
					return
				}
			}
		})
	}
	for a := storetest.NewArrival(s, r, entries); a.Step(t); {
		if r.IntN(4) == 0 {
			must(t, e.Update(t.Context()))
		}
	}
	must(t, s.VerifySignatures(t.Context(), nil))
	must(t, e.Update(t.Context()))
	close(enough)
	asking.Wait()
	if got, want := said(t, e, o.d.ID), said(t, begin(), o.d.ID); got != want {
		t.Errorf("what was asked all the time says\n%s\nwant\n%s", got, want)
	}
}
