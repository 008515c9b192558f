package election

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// wild is a random history of parties that fork their logs, cite what they like, act out of turn,
// and sometimes write entries that are not valid. Its entries have no bytes, and which signatures
// of cards are right is decided by lot, so that many histories can be counted in little time.
type wild struct {
	*rand.Rand
	rules   ledger.Rules
	parties []ledger.Origin
	entries []count.Entry
	events  []Event
	tips    [][]int // of each party: entries without a successor
	ballots []record.ContentID
	regs    []record.ContentID
	made    int
}

func newWild(tb testing.TB, seed uint64, steps int) *wild {
	tb.Helper()
	w := &wild{Rand: rand.New(rand.NewPCG(seed, 7))}
	doc := ledgertest.Doc("alice", "bob", "carol", "dave")
	w.parties = append(doc.Members, ledgertest.Origin("stranger"), ledgertest.Origin("other"))
	if n := w.IntN(5); n > 1 {
		doc.Cosigners = doc.Members[:n]
		doc.Quorum = n/2 + 1
	}
	w.rules = ledgertest.Genesis(tb, doc).Rules
	w.tips = make([][]int, len(w.parties))
	w.prologue()
	for len(w.entries) < steps {
		who := w.IntN(len(w.parties))
		if w.chance(20) {
			who = 0 // who is the registrar
		}
		w.write(who, w.event(who))
	}
	return w
}

// prologue defines a ballot, and mostly registers some voters and opens it.
func (w *wild) prologue() {
	w.write(0, w.define(0))
	if w.chance(20) {
		return
	}
	voters := int64(1 + w.IntN(6))
	for i := range voters {
		e := Event{Kind: KindVote, Content: w.fresh(), Ballot: w.ballots[0], NamesBallot: true}
		w.register(&e, fmt.Sprint("v", i))
		e.Registration.Replaces = nil
		w.write(0, e)
	}
	w.write(0, Event{Kind: KindBallot, Content: w.fresh(), Action: ActionOpen, Ballot: w.ballots[0], NamesBallot: true, Open: &Open{voters, voters}})
}

func (w *wild) chance(percent int) bool { return w.IntN(100) < percent }

func (w *wild) fresh() record.ContentID { w.made++; return numbered(w.made, 1) }

// write writes one entry, on any branch of its log and perhaps on a new one.
func (w *wild) write(who int, event Event) {
	prev := -1
	if tips := w.tips[who]; len(tips) > 0 {
		prev = tips[w.IntN(len(tips))]
	}
	forks := prev >= 0 && w.IntN(80) == 0
	e := count.Entry{Citation: ledger.Citation{Origin: w.parties[who], Hash: numbered(len(w.entries), 2)}, Valid: w.IntN(400) > 0, Event: true}
	if prev >= 0 {
		e.Seq, e.Prev = w.entries[prev].Seq+1, w.entries[prev].Hash
	}
	for other, tips := range w.tips {
		if other != who && len(tips) > 0 && w.chance(45) {
			e.Seen = append(e.Seen, w.entries[tips[w.IntN(len(tips))]].Citation)
		}
	}
	w.events = append(w.events, event)
	w.entries = append(w.entries, e)
	switch {
	case prev < 0 || forks:
		w.tips[who] = append(w.tips[who], len(w.entries)-1)
	default:
		for i := range w.tips[who] {
			if w.tips[who][i] == prev {
				w.tips[who][i] = len(w.entries) - 1
			}
		}
	}
}

func (w *wild) event(who int) Event {
	if len(w.events) > 3 && w.chance(2) {
		return w.events[w.IntN(len(w.events))] // a copy
	}
	if len(w.ballots) < 2 && w.chance(2) {
		return w.define(who)
	}
	e := Event{Kind: KindVote, Content: w.fresh(), Ballot: w.ballots[0], NamesBallot: true}
	if w.chance(10) {
		e.Ballot = w.ballots[len(w.ballots)-1]
	}
	if w.chance(30) {
		w.officer(who, &e)
		return e
	}
	w.vote(who, &e)
	return e
}

func (w *wild) define(who int) Event {
	d := &Definition{ID: w.fresh(), Registrar: w.parties[who], Title: "t", UUID: "B", Voters: ByBoth, Desks: []ledger.Origin{w.parties[0], w.parties[1], w.parties[2]},
		Late: w.chance(50), Original: w.chance(60), Overwrite: w.IntN(4) - 1, Questions: []Question{{ID: "q", Options: []Option{{ID: "a", Label: "Ann"}, {ID: "b", Label: "Bob"}}, Max: 1, Seats: 1}}}
	w.ballots = append(w.ballots, d.ID)
	return Event{Kind: KindBallot, Action: ActionDefine, Content: d.ID, Definition: d}
}

func (w *wild) officer(who int, e *Event) {
	e.Kind = KindBallot
	can := []Action{ActionServe, ActionView, ActionView, ActionShut}
	if who == 0 || w.chance(10) {
		can = append(can, ActionOpen, ActionClosing, ActionClose, ActionClose)
	}
	switch e.Action = can[w.IntN(len(can))]; e.Action {
	case ActionOpen:
		n := int64(w.IntN(4))
		e.Open = &Open{n, n}
	case ActionView, ActionShut:
		e.NamesBallot, e.Ballot = false, record.ContentID{}
		for i := range w.events {
			if w.events[i].Action == ActionClosing && w.chance(70) {
				e.Closings = append(e.Closings, w.entries[i].Hash)
			}
		}
		if len(e.Closings) == 0 {
			e.Closings = []ledger.Hash{numbered(0, 9)}
		}
	}
}

func (w *wild) vote(who int, e *Event) {
	e.BUUID = "B"
	reg := record.ContentID(numbered(0, 9))
	if len(w.regs) > 0 {
		reg = w.regs[w.IntN(len(w.regs))]
	}
	voter := fmt.Sprint("v", w.IntN(6))
	choices := []Choices{{"q": {"a"}}, {"q": {"b"}}, {}, {"q": {"z"}}}[w.IntN(4)]
	if who == 0 && w.chance(25) {
		w.register(e, voter)
		return
	}
	e.Action = []Action{ActionCast, ActionCast, ActionCast, ActionCast, ActionUncast, ActionWithdraw, ActionChallenge}[w.IntN(7)]
	if e.Action != ActionCast {
		choices = nil
	}
	switch {
	case w.chance(50) || e.Action == ActionChallenge:
		e.Statement = &Statement{Ballot: e.Ballot, Reg: reg, Action: e.Action, Choices: choices, N: uint64(1 + w.IntN(4))}
	case w.chance(40) && len(w.regs) > 0:
		e.NamesBallot, e.Ballot = w.chance(10), record.ContentID{}
		if e.NamesBallot {
			e.Ballot = w.ballots[0]
		}
		e.Vote = new(Vote)
		e.Labels = Labels{VoterID: voter, Prim: []string{"a", "Bob", "None", "zz"}[w.IntN(4)], HasPrim: true}
		if e.NamesBallot && w.chance(40) {
			e.Labels, e.BUUID = Labels{}, "" // which names the ballot and nothing else
		}
	default:
		e.Vote = &Vote{Reg: reg, HasReg: true, Choices: choices, HasChoices: choices != nil}
	}
}

func (w *wild) register(e *Event, voter string) {
	e.Action, e.BUUID = ActionRegister, "B"
	e.Registration = &Registration{ID: e.Content, Ballot: e.Ballot, BUUID: "B", VoterID: voter, ElectronicID: "e" + voter, Weight: 1}
	if e.Registration.Card = CardKey(numbered(w.made, 4)); w.chance(50) {
		e.Registration.Card, e.Registration.Desk = CardKey{}, w.parties[w.IntN(3)]
	}
	if len(w.regs) > 0 && w.chance(40) {
		old := w.regs[w.IntN(len(w.regs))]
		e.Registration.Replaces = &old
		for i := range w.events {
			if w.events[i].Content == old {
				e.Registration.VoterID, e.Registration.ElectronicID = w.events[i].Registration.VoterID, w.events[i].Registration.ElectronicID
			}
		}
	}
	w.regs = append(w.regs, e.Content)
}

// feed gives the entries to a graph and its events, in a random order, and calls each after each.
func (w *wild) feed(tb testing.TB, r *rand.Rand, g *count.Graph, ev *Events, each func(n int, id count.ID)) {
	tb.Helper()
	done, left := make([]bool, len(w.entries)), len(w.entries)
	at := map[ledger.Hash]int{}
	for i := range w.entries {
		at[w.entries[i].Hash] = i
	}
	for left > 0 {
		i := r.IntN(len(w.entries))
		e := &w.entries[i]
		ready := !done[i] && (e.Seq == 0 || done[at[e.Prev]])
		for _, c := range e.Seen {
			ready = ready && done[at[c.Hash]]
		}
		if !ready {
			continue
		}
		id, err := g.Add(e)
		if err != nil {
			tb.Fatal(err)
		}
		if w.events[i].Kind != ledger.KindWitness {
			w.events[i].Sign(w.events[i].Content[3]%16 > 0)
			ev.Add(id, e.Hash, &w.events[i])
		}
		done[i] = true
		left--
		each(len(w.entries)-left, id)
	}
}

// beside counts a ballot with a snapshot, as another goroutine would, and wants the same. It returns a
// live count that began so; nil if the ballot is not defined.
func (w *wild) beside(t *testing.T, g *count.Graph, ev *Events, ballot record.ContentID, held []count.ID, want *Result) *Live {
	t.Helper()
	now, domain := new(count.Graph), new(count.Set)
	g.Snapshot(now)
	events := ev.Snapshot(now, ballot)
	live := NewLive(now, &w.rules, events, ballot)
	for _, id := range held {
		domain.Add(id)
		live.Add(id)
	}
	got, err := Count(now, &w.rules, events, ballot, domain, func(uint64, uint64) error { return nil })
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("a snapshot gives %v; %s", err, cmp.Diff(want, got))
	}
	if _, err := live.Brief(); err != nil {
		return nil
	}
	live.Move(g, ev)
	return live
}

// TestLiveEqualsFresh checks that an incremental count always equals a count from scratch, and
// that its sums add up.
func TestLiveEqualsFresh(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	status, refused := map[Phase]int{}, map[string]int{}
	for seed := range uint64(150) {
		w := newWild(t, seed, 120)
		r := rand.New(rand.NewPCG(seed, 8))
		g := count.NewGraph()
		ev := NewEvents(g, ledger.Hash{})
		live := make([]*Live, len(w.ballots))
		for i := range live {
			live[i] = NewLive(g, &w.rules, ev, w.ballots[i])
		}
		held := []count.ID{}
		w.feed(t, r, g, ev, func(n int, id count.ID) {
			held = append(held, id)
			for i := range live {
				live[i].Add(id)
				if r.IntN(4) > 0 && n < len(w.entries) {
					continue
				}
				fresh := NewLive(g, &w.rules, ev, w.ballots[i])
				for _, id := range held {
					fresh.Add(id)
				}
				want, wantErr := fresh.Result()
				beside := w.beside(t, g, ev, w.ballots[i], held, want)
				brief, _ := live[i].Brief()
				got, err := live[i].Result()
				if (err == nil) != (wantErr == nil) || !reflect.DeepEqual(got, want) {
					t.Fatalf("seed %d, ballot %d after %d entries: %v, want %v; %s", seed, i, n, err, wantErr, cmp.Diff(want, got))
				}
				if err == nil && want.Close == nil && !reflect.DeepEqual(brief.Questions, want.Questions) {
					t.Fatalf("seed %d, ballot %d after %d entries: brief %v, want %v", seed, i, n, brief.Questions, want.Questions)
				}
				if beside != nil && r.IntN(3) == 0 {
					live[i] = beside
				}
				if err == nil && n == len(w.entries) {
					status[want.Phase]++
					for _, v := range want.Verdicts {
						refused[string(v.Class)+"/"+string(v.Reason)]++
					}
				}
			}
		})
	}
	if status[PhaseOpen]*status[PhaseClosing]*status[PhaseClosed] == 0 {
		t.Errorf("not every status is reached: %v", status)
	}
	if len(refused) < 30 {
		t.Errorf("few verdicts are reached: %v", refused)
	}
	t.Log(status, refused)
}
