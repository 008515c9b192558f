package p2p_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// Elections over several nodes: what each writes by itself, and what all come to. Package election
// has the rules.

const viewAfter = livetally.DefaultViewAfter

// poll is a ballot over a town.
type poll struct {
	*town
	registrar *party
	d         *election.Definition
	voters    []voter
	opened    store.Ack
	closing   store.Ack
}

// voter is a registration, and the key of the card if there is one.
type voter struct {
	*election.Registration
	at  store.Ack
	key ed25519.PrivateKey
}

// found defines a ballot with some desks, which serve it.
func (w *town) poll(registrar *party, title string, desks ...*party) *poll {
	return w.pollWith(registrar, title, nil, desks...)
}

// pollWith does so with a liar's desk besides.
func (w *town) pollWith(registrar *party, title string, liar *p2ptest.Liar, desks ...*party) *poll {
	p := &poll{town: w, registrar: registrar}
	d := &election.Definition{Registrar: ledgertest.Origin(registrar.Name), Title: title, UUID: "uuid of " + title, Voters: election.ByBoth, Overwrite: -1,
		Questions: []election.Question{{ID: "q", Text: "?", Max: 1, Seats: 1, Options: []election.Option{{ID: "a", Label: "A"}, {ID: "b", Label: "B"}}}}}
	for _, desk := range desks {
		d.Desks = append(d.Desks, ledgertest.Origin(desk.Name))
	}
	if liar != nil {
		d.Desks = append(d.Desks, ledgertest.Origin(liar.Name))
	}
	payload, err := d.Payload()
	must(w.t, err)
	_, d.ID = p.act(registrar, election.KindBallot, payload)
	p.d = d
	time.Sleep(time.Second)
	for _, desk := range desks {
		p.officer(desk, election.ActionServe)
	}
	return p
}

// act lets a party write a record, and returns where it stands and its content ID.
func (p *poll) act(by *party, kind string, payload *record.Dict) (store.Ack, record.ContentID) {
	p.t.Helper()
	p2ptest.Ready(p.t, by.Node)
	ctx, cancel := context.WithTimeout(p.t.Context(), time.Minute)
	defer cancel()
	d, ack, err := write(ctx, by.Node, kind, payload, nil)
	if err != nil {
		p.t.Fatalf("%s: %v", by.Name, err)
	}
	return ack, d.Facts.ContentID
}

func (p *poll) officer(by *party, a election.Action) store.Ack {
	p.t.Helper()
	payload, err := election.OfficerPayload(a, p.d.ID)
	must(p.t, err)
	ack, _ := p.act(by, election.KindBallot, payload)
	return ack
}

// register registers a voter with a card, or at a desk.
func (p *poll) register(desk *party) {
	p.t.Helper()
	if desk == nil {
		p.registerAt(ledger.Origin{})
	} else {
		p.registerAt(ledgertest.Origin(desk.Name))
	}
}

// registerAt registers a voter at a desk, or with a card if the desk is zero.
func (p *poll) registerAt(desk ledger.Origin) {
	p.t.Helper()
	n := len(p.voters)
	r := &election.Registration{Ballot: p.d.ID, BUUID: p.d.UUID, VoterID: fmt.Sprint("voter ", n), ElectronicID: fmt.Sprint("electronic ", n),
		Weight: 1, Commit: "commitment"}
	v := voter{Registration: r}
	if r.Desk = desk; desk == (ledger.Origin{}) {
		v.key = ledgertest.Key(fmt.Sprint("card ", n, " of ", p.d.Title))
		r.Card = election.CardKeyOf(v.key)
	}
	payload, err := r.Payload()
	must(p.t, err)
	v.at, r.ID = p.act(p.registrar, election.KindVote, payload)
	p.voters = append(p.voters, v)
}

func (p *poll) open() {
	p.t.Helper()
	payload, err := (&election.Open{Registered: int64(len(p.voters)), Weight: int64(len(p.voters))}).Payload(p.d.ID)
	must(p.t, err)
	p.opened, _ = p.act(p.registrar, election.KindBallot, payload)
}

// cast lets a voter vote through a party's node.
func (p *poll) cast(at *party, v voter, option string) store.Ack {
	p.t.Helper()
	ack, _ := p.act(at, election.KindVote, p.vote(v, option, uint64(time.Now().Unix())))
	return ack
}

func (p *poll) vote(v voter, option string, n uint64) *record.Dict {
	p.t.Helper()
	choices := election.Choices{"q": {option}}
	var payload *record.Dict
	var err error
	if v.key != nil {
		s := &election.Statement{Network: p.g.Network(), Ballot: p.d.ID, Reg: v.ID, Action: election.ActionCast, Choices: choices, N: n}
		must(p.t, s.Sign(v.key))
		payload, err = s.Payload(p.d, v.Registration)
	} else {
		payload, err = (&election.Vote{Choices: choices}).Payload(election.ActionCast, p.d, v.Registration)
	}
	must(p.t, err)
	return payload
}

// draft makes a record that a liar may sign.
func (p *poll) draft(kind string, payload *record.Dict, err error) *ledger.Draft {
	p.t.Helper()
	must(p.t, err)
	d, err := livecount.Draft(p.t.Context(), p.g, kind, payload, nil)
	must(p.t, err)
	return d
}

// announce lets the registrar announce the end.
func (p *poll) announce() { p.closing = p.officer(p.registrar, election.ActionClosing) }

// closeWhenReady lets the registrar close once it has what it needs, or has waited twice as long as
// views may take.
func (p *poll) closeWhenReady() election.Place {
	p.t.Helper()
	until := time.Now().Add(2 * viewAfter)
	ready := func(a livetally.Awaited) bool {
		return a.Ballot == p.d.ID && (len(a.Views) == 0 || (time.Now().After(until) && a.Viewed >= p.g.Quorum))
	}
	for !slices.ContainsFunc(p.registrar.elections.Awaited(), ready) {
		if time.Sleep(time.Second); time.Now().After(until.Add(time.Minute)) {
			p.t.Fatalf("still awaited: %+v", p.registrar.elections.Awaited())
		}
	}
	time.Sleep(3 * after)
	ack := p.officer(p.registrar, election.ActionClose)
	return election.Place{Origin: ack.Origin, Seq: ack.Seq, Hash: ack.Hash}
}

// document returns what a party computes for the past of an entry.
func (p *poll) document(of *party, at election.Place) (*election.Result, []byte) {
	p.t.Helper()
	r, err := of.elections.CountAt(p.t.Context(), p.d.ID, at, nil)
	if err != nil {
		p.t.Fatalf("%s: %v", of.Name, err)
	}
	document, err := r.Document(p.g.Network())
	must(p.t, err)
	text, err := document.Bytes()
	must(p.t, err)
	return r, text
}

// agreed wants all honest parties to compute the same bytes for the same close, and returns the
// result.
func (p *poll) agreed(at election.Place) *election.Result {
	p.t.Helper()
	var first []byte
	var result *election.Result
	for _, of := range p.honest {
		r, document := p.document(of, at)
		if first == nil {
			first, result = document, r
		}
		if !bytes.Equal(document, first) {
			p.t.Errorf("%s computes another document:\n%s\nwant\n%s", of.Name, document, first)
		}
		if r.Close == nil || *r.Close != at {
			p.t.Errorf("%s: the close is %v, want %v: %s", of.Name, r.Close, at, document)
		}
	}
	return result
}

// answers returns how many shuts and views of a closing a party has written.
func (p *poll) answers(by *party, closing ledger.Hash) (shuts, views int) {
	for e, err := range by.Store.Log(p.t.Context(), ledgertest.Origin(by.Name), 0, ledger.MaxSeq) {
		must(p.t, err)
		if e.Header.Kind != election.KindBallot {
			continue
		}
		r, err := record.Parse(e.Record)
		must(p.t, err)
		event := election.Decode(e.Header.Kind, r)
		switch {
		case !slices.Contains(event.Closings, closing):
		case event.Action == election.ActionShut:
			shuts++
		case event.Action == election.ActionView:
			views++
		}
	}
	return shuts, views
}

// answered wants each desk that serves the ballot to have shut, and each cosigner to have viewed,
// exactly once.
func (p *poll) answered(parties ...*party) {
	p.t.Helper()
	for _, by := range parties {
		shuts, views := p.answers(by, p.closing.Hash)
		wantShuts, wantViews := 0, 0
		if slices.Contains(p.d.Desks, ledgertest.Origin(by.Name)) {
			wantShuts = 1
		}
		if slices.Contains(p.g.Cosigners, ledgertest.Origin(by.Name)) {
			wantViews = 1
		}
		if shuts != wantShuts || views != wantViews {
			p.t.Errorf("%s has written %d shuts and %d views, want %d and %d", by.Name, shuts, views, wantShuts, wantViews)
		}
	}
}

// counted wants so many votes for the two options.
func (p *poll) counted(r *election.Result, a, b int64) {
	p.t.Helper()
	got := r.Questions[0].All.Options
	if got[0].Number != a || got[1].Number != b {
		p.t.Errorf("the options have %+v, want %d and %d", got, a, b)
	}
}

// TestElection: desks and cosigners answer the announced end by themselves, once each, and all
// compute the same.
func TestElection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := found(t, 14, names("node", 4), names("member", 1), nil)
		for _, name := range slices.Concat(names("node", 4), names("member", 1)) {
			w.honest = append(w.honest, w.add(name))
		}
		registrar, desk, other, carrier, member := w.honest[0], w.honest[1], w.honest[2], w.honest[3], w.honest[4]
		time.Sleep(after)
		p := w.poll(registrar, "mayor", desk, member)
		for range 2 {
			p.register(nil)
			p.register(desk)
			p.register(member)
		}
		p.open()
		time.Sleep(time.Second)
		p.cast(desk, p.voters[1], "a")
		p.cast(member, p.voters[2], "b")
		p.cast(carrier, p.voters[0], "a")
		p.cast(other, p.voters[3], "b")
		p.cast(desk, p.voters[4], "b")
		vote := p.cast(member, p.voters[5], "a")
		time.Sleep(4 * after)
		safety, err := other.elections.Safe(t.Context(), election.Place{Origin: vote.Origin, Seq: vote.Seq, Hash: vote.Hash})
		must(t, err)
		if !safety.Safe() {
			t.Errorf("a vote that was cast in time stands as %+v, want it to be safe", safety)
		}
		if list := other.elections.Awaited(); len(list) > 0 {
			t.Errorf("awaited before the end is announced: %+v", list)
		}
		p.announce()
		time.Sleep(2 * time.Second)
		p.answered(w.honest...)
		close := p.closeWhenReady()
		time.Sleep(4 * after)
		w.agree()
		r := p.agreed(close)
		if len(r.Missing.Cosigners)+len(r.Missing.Desks) > 0 {
			t.Errorf("missing are %+v, want nobody", r.Missing)
		}
		for _, of := range w.honest {
			if list := of.elections.Awaited(); len(list) > 0 {
				t.Errorf("%s still awaits %+v", of.Name, list)
			}
		}
		written, _ := w.witnesses()
		time.Sleep(time.Hour / ledgertest.Stride)
		p.answered(w.honest...)
		if now, _ := w.witnesses(); fmt.Sprint(now) != fmt.Sprint(written) {
			t.Errorf("witness entries long after: %v, want %v", now, written)
		}
		p.counted(r, 3, 3)
		w.everything()
	})
}

// kill kills a party's node with kill -9, and starts it again. It asks others how far its log goes
// before it signs.
func (p *party) kill() {
	killed := clone(p.town.t, p.data)
	p.leave()
	p.data = killed
	p.start(p2p.Options{})
}

// TestElectionKilled: whichever node is killed between any two steps, the election goes on, and
// nothing is said twice.
func TestElectionKilled(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for who := range 3 { // the registrar, a desk, a cosigner
		synctest.Test(t, func(t *testing.T) {
			w := found(t, uint64(20+who), names("node", 4), nil, nil)
			for _, name := range names("node", 4) {
				w.honest = append(w.honest, w.add(name))
			}
			registrar, desk, victim := w.honest[0], w.honest[1], w.honest[who]
			time.Sleep(after)
			kill := func() { victim.kill() }
			p := w.poll(registrar, "budget", desk)
			kill()
			for range 3 {
				p.register(desk)
				kill()
			}
			p.register(nil)
			p.open()
			kill()
			time.Sleep(time.Second)
			for _, v := range p.voters {
				p.cast(desk, v, "a")
				kill()
			}
			time.Sleep(4 * after)
			p.announce()
			for range 8 { // while all answer
				kill()
				time.Sleep(50 * time.Millisecond)
			}
			time.Sleep(2 * viewAfter)
			p.answered(w.honest...)
			close := p.closeWhenReady()
			kill()
			time.Sleep(4 * after)
			w.agree()
			p.counted(p.agreed(close), 4, 0)
			p.answered(w.honest...)
			w.everything()
		})
	}
}

// TestTwoOfficers: two officers announce the end at once, and two close at once. The first counts,
// each cosigner answers once, and all agree.
func TestTwoOfficers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := found(t, 15, names("node", 4), nil, nil)
		for _, name := range names("node", 4) {
			w.honest = append(w.honest, w.add(name))
		}
		registrar, desk := w.honest[0], w.honest[1]
		time.Sleep(after)
		p := w.poll(registrar, "statutes", desk)
		p.register(desk)
		p.open()
		time.Sleep(time.Second)
		p.cast(desk, p.voters[0], "b")
		time.Sleep(4 * after)
		both := func(a election.Action) (first election.Place) {
			var acks [2]store.Ack
			var two sync.WaitGroup
			for i := range acks {
				two.Go(func() { acks[i] = p.officer(registrar, a) })
			}
			two.Wait()
			if acks[1].Seq < acks[0].Seq {
				acks[0], acks[1] = acks[1], acks[0]
			}
			if a == election.ActionClosing {
				p.closing = acks[0]
				time.Sleep(2 * viewAfter)
				if _, views := p.answers(registrar, acks[1].Hash); views > 0 {
					t.Error("a second closing has a view")
				}
			}
			return election.Place{Origin: acks[0].Origin, Seq: acks[0].Seq, Hash: acks[0].Hash}
		}
		both(election.ActionClosing)
		p.answered(w.honest...)
		close := both(election.ActionClose)
		time.Sleep(4 * after)
		w.agree()
		p.counted(p.agreed(close), 0, 1)
		w.everything()
	})
}

// TestElectionAway: with one of four cosigners away a ballot is closed all the same. When that one
// is back, it has its say, and the result is the same for it.
func TestElectionAway(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := found(t, 16, names("node", 4), nil, nil)
		for _, name := range names("node", 4) {
			w.honest = append(w.honest, w.add(name))
		}
		everyone := w.honest
		registrar, desk, away := everyone[0], everyone[1], everyone[3]
		time.Sleep(after)
		p := w.poll(registrar, "board", desk, away)
		p.register(desk)
		p.register(away)
		p.open()
		time.Sleep(time.Second)
		p.cast(desk, p.voters[0], "a")
		p.cast(away, p.voters[1], "b")
		time.Sleep(4 * after)
		away.leave()
		w.honest = everyone[:3]
		p.announce()
		time.Sleep(viewAfter - 2*time.Second)
		for _, of := range w.honest {
			list := of.elections.Awaited()
			if len(list) != 1 || len(list[0].Shuts) != 1 || list[0].Shuts[0] != ledgertest.Origin(away.Name) || list[0].Viewed != 0 ||
				time.Since(list[0].Since) < viewAfter-3*time.Second {
				t.Errorf("%s awaits %+v, want the shut of %s", of.Name, list, away.Name)
			}
		}
		time.Sleep(4 * time.Second)
		for _, of := range w.honest {
			list := of.elections.Awaited()
			if len(list) != 1 || len(list[0].Views) != 1 || list[0].Views[0] != ledgertest.Origin(away.Name) || list[0].Viewed != 3 {
				t.Errorf("%s awaits %+v, want the view of %s", of.Name, list, away.Name)
			}
		}
		close := p.closeWhenReady()
		time.Sleep(4 * after)
		r := p.agreed(close)
		if fmt.Sprint(r.Missing.Cosigners, r.Missing.Desks) != fmt.Sprint([]ledger.Origin{ledgertest.Origin(away.Name)}, []ledger.Origin{ledgertest.Origin(away.Name)}) {
			t.Errorf("missing are %+v, want %s as desk and cosigner", r.Missing, away.Name)
		}
		away.start(p2p.Options{Alone: true})
		w.honest = everyone
		w.agree()
		time.Sleep(2 * viewAfter)
		p.answered(everyone...)
		p.counted(p.agreed(close), 1, 1)
		w.everything()
	})
}

// TestElectionOldCopy: a desk that cosigns comes back from a copy of before it shut and viewed. It
// fetches its own log first, and says neither again.
func TestElectionOldCopy(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := found(t, 17, names("node", 4), nil, nil)
		for _, name := range names("node", 4) {
			w.honest = append(w.honest, w.add(name))
		}
		registrar, desk := w.honest[0], w.honest[1]
		time.Sleep(after)
		p := w.poll(registrar, "council", desk)
		p.register(desk)
		p.open()
		time.Sleep(time.Second)
		p.cast(desk, p.voters[0], "a")
		time.Sleep(4 * after)
		old := clone(t, desk.data)
		p.announce()
		time.Sleep(4 * after)
		p.answered(w.honest...)
		desk.leave()
		desk.data = old
		desk.start(p2p.Options{})
		time.Sleep(2 * viewAfter)
		p.answered(w.honest...)
		close := p.closeWhenReady()
		time.Sleep(4 * after)
		w.agree()
		p.answered(w.honest...)
		p.counted(p.agreed(close), 1, 0)
		w.everything()
	})
}

// TestDeskForks: a desk shows each half of the network another vote of the same voter. Neither
// counts, what it wrote before does, and nobody waits for it. When it forks once more after the
// close, from before all that, it changes nothing.
func TestDeskForks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := found(t, 18, names("node", 4), nil, names("liar", 1))
		for _, name := range names("node", 4) {
			w.honest = append(w.honest, w.add(name))
		}
		liar := w.liars[0]
		desk := ledgertest.Origin(liar.Name)
		time.Sleep(after)
		p := w.pollWith(w.honest[0], "bridge", liar, w.honest[1])
		p.registerAt(desk)
		p.registerAt(desk)
		p.register(w.honest[1])
		p.open()
		time.Sleep(time.Second)
		_, nodes := up(w.honest)
		payload, err := election.OfficerPayload(election.ActionServe, p.d.ID)
		log := []*ledger.Entry{liar.Say(nil, p.draft(election.KindBallot, payload, err), liar.Heads(nodes[0])...)}
		vote := func(branch []*ledger.Entry, v int, option string) []*ledger.Entry {
			d := p.draft(election.KindVote, p.vote(p.voters[v], option, 1), nil)
			return append(branch[:len(branch):len(branch)], liar.Say(branch, d, liar.Heads(nodes[0])...))
		}
		early := vote(log, 0, "a")
		liar.Push(nodes[:1], early...)
		p.cast(w.honest[1], p.voters[2], "b")
		time.Sleep(4 * after)
		w.sim.Split(map[string]int{"node02": 1, "node03": 1, liar.Name: p2ptest.EverySide})
		one, other := vote(early, 1, "a"), vote(early, 1, "b")
		liar.Push(nodes[:1], one...)
		liar.Push(nodes[2:3], other...)
		time.Sleep(2 * after)
		w.sim.Split(nil)
		w.agree()
		p.announce()
		time.Sleep(2 * time.Second)
		p.answered(w.honest...) // nobody has waited for the desk that is frozen
		close := p.closeWhenReady()
		time.Sleep(4 * after)
		w.agree()
		r := p.agreed(close)
		p.counted(r, 1, 1)
		for _, branch := range [][]*ledger.Entry{one, other} {
			v, _, ok := r.Verdicts.Find(branch[len(branch)-1].Hash)
			if ok && v.Reason != election.ReasonNotInTime && v.Reason != election.ReasonForked {
				t.Errorf("a vote on a branch has the verdict %+v", v)
			}
		}
		_, before := p.document(w.honest[0], close)
		earlier := vote(log, 0, "b")
		liar.Hand(w.honest[3].Node, earlier...)
		time.Sleep(4 * after)
		w.agree()
		p.agreed(close)
		for _, of := range w.honest {
			if ev := of.Store.EvidenceOf(desk); ev == nil || ev.Seq() != 1 {
				t.Errorf("%s: the evidence against the desk is %v, want a fork at entry 1", of.Name, ev)
			}
			fresh := livecount.New(of.Store, ledger.Origin{})
			again := livetally.New(of.Store, fresh, ledger.Origin{})
			must(t, again.Update(t.Context()))
			r, err := again.CountAt(t.Context(), p.d.ID, close, nil)
			must(t, err)
			document, err := r.Document(w.g.Network())
			must(t, err)
			if text, err := document.Bytes(); err != nil || !bytes.Equal(text, before) {
				t.Errorf("%s: after the fork the document is %s, %v; want %s", of.Name, text, err, before)
			}
		}
		w.everything()
	})
}

// TestElections holds elections with as many Byzantine cosigners as the network tolerates, while
// nodes are cut off, slowed down, killed and restarted.
//
// A vote that was safe before the end was announced must count. A vote cast after a quorum has
// responded to that announcement must not. All honest nodes must compute the same result.
// PYVNODE_SIMS sets the number of histories.
func TestElections(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	for i := range max(1, sims(t)/2) {
		seed := uint64(31_000 + i)
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := found(t, seed, names("node", 5), names("member", 1), names("liar", 2))
				for _, name := range slices.Concat(names("node", 5), names("member", 1)) {
					w.honest = append(w.honest, w.add(name))
				}
				newCampaign(w).run()
			})
		})
	}
}

// campaign is a poll in a town of liars.
type campaign struct {
	*poll
	desks []*party
	told  map[string]int
	votes []cast
	safe  map[ledger.Hash]bool // events that some honest node showed as safe before the end was announced
	late  map[ledger.Hash]bool // events made after enough views
}

// cast is a vote that an honest node took.
type cast struct {
	at    election.Place
	event ledger.Hash // what its verdict is listed by
}

func newCampaign(w *town) *campaign {
	time.Sleep(after)
	c := &campaign{desks: []*party{w.honest[1], w.honest[2], w.honest[5]}, told: map[string]int{}, safe: map[ledger.Hash]bool{}, late: map[ledger.Hash]bool{}}
	c.poll = w.pollWith(w.honest[0], "parliament", w.liars[0], c.desks...)
	return c
}

func (c *campaign) run() {
	t := c.t
	for i := range 12 {
		switch {
		case i%4 == 3:
			c.register(nil)
		case i%6 == 5:
			c.registerAt(ledgertest.Origin(c.liars[0].Name))
		default:
			c.register(c.desks[i%3])
		}
	}
	c.open()
	time.Sleep(2 * time.Second)
	c.steps(40)
	c.noteSafe()
	if len(c.safe) == 0 { // chance has kept a quorum apart, so votes must become safe once it is together
		c.heal()
		time.Sleep(4 * after)
		c.noteSafe()
	}
	c.announce()
	c.steps(15)
	c.heal()
	time.Sleep(2 * viewAfter)
	c.afterViews()
	close := c.closeWhenReady()
	c.steps(6)
	c.settle(nil)
	w := c.town
	r := c.agreed(close)
	verdicts := map[ledger.Hash]count.Verdict{}
	for _, v := range r.Verdicts {
		verdicts[v.Event] = v
	}
	denied := []count.Reason{election.ReasonNotInTime, election.ReasonForked, election.ReasonNotRegistered, election.ReasonBeforeOpen}
	for event := range c.safe {
		if v, ok := verdicts[event]; !ok || slices.Contains(denied, v.Reason) {
			t.Errorf("event %v was safe, and its verdict is %+v", event, v)
		}
	}
	for event := range c.late {
		if v, ok := verdicts[event]; ok && v.Class == election.Counted {
			t.Errorf("event %v was made after enough views, and its verdict is %+v", event, v)
		}
	}
	for _, of := range w.honest {
		shuts, views := c.answers(of, c.closing.Hash)
		if shuts > 1 || views > 1 {
			t.Errorf("%s has written %d shuts and %d views", of.Name, shuts, views)
		}
		live, certainty, err := of.elections.Closed(t.Context(), c.d.ID, nil)
		if err != nil || live.Close == nil || *live.Close != close || certainty != livetally.Final {
			t.Errorf("%s: %v, %q, %v; want the close to be final", of.Name, live, certainty, err)
		}
	}
	if len(c.safe) == 0 || len(c.late) == 0 {
		t.Errorf("%d events were safe and %d late: nothing was tested", len(c.safe), len(c.late))
	}
	t.Logf("figure: lies %v; %d votes, %d of them safe, %d late; verdicts %v", c.told, len(c.votes), len(c.safe), len(c.late), r.Verdicts.Tally())
}

// steps lets things happen, good and bad.
func (c *campaign) steps(many int) {
	w := c.town
	some := func() *party { all, _ := up(w.honest); return all[w.rand.IntN(len(all))] }
	for range many {
		switch p := w.rand.IntN(100); {
		case p < 45:
			c.vote(c.voters[w.rand.IntN(len(c.voters))])
		case p < 70:
			_, nodes := up(w.honest)
			c.lie(w.liars[w.rand.IntN(len(w.liars))], nodes)
		case p < 76:
			sides := map[string]int{}
			for _, p := range w.honest {
				sides[p.Name] = w.rand.IntN(2)
			}
			for _, l := range w.liars {
				sides[l.Name] = p2ptest.EverySide
			}
			w.sim.Split(sides)
		case p < 86:
			w.sim.Split(nil)
		case p < 88:
			w.sim.Loss(w.rand.Float64() * 0.3)
		case p < 91:
			w.sim.Slow(some().Name, time.Duration(w.rand.Int64N(int64(2*time.Second))))
		default:
			if p := some(); p != c.registrar {
				p.kill()
			}
		}
		time.Sleep(time.Duration(w.rand.Int64N(int64(3 * time.Second))))
	}
}

// heal lets all honest nodes hear each other.
func (c *campaign) heal() {
	c.sim.Split(nil)
	c.sim.Loss(0)
	for _, p := range c.honest {
		c.sim.Slow(p.Name, 0)
	}
}

// vote lets a voter vote where he may, if that is an honest node.
func (c *campaign) vote(v voter) (at cast, ok bool) {
	where := c.honest[c.rand.IntN(len(c.honest))]
	if v.key == nil {
		i := slices.IndexFunc(c.desks, func(p *party) bool { return ledgertest.Origin(p.Name) == v.Desk })
		if i < 0 {
			return at, false
		}
		where = c.desks[i]
	}
	if where.MaySign() != nil { // it was killed, and hears nobody
		return at, false
	}
	payload := c.poll.vote(v, []string{"a", "b"}[c.rand.IntN(2)], uint64(time.Now().UnixNano()>>20)&(election.MaxN-1)+1)
	ack, _ := c.act(where, election.KindVote, payload)
	at = cast{at: election.Place{Origin: ack.Origin, Seq: ack.Seq, Hash: ack.Hash}, event: ack.Hash}
	if v.key != nil {
		at.event = c.eventOf(where, ack)
	}
	c.votes = append(c.votes, at)
	return at, true
}

// eventOf returns the ID of the statement that an entry carries.
func (c *campaign) eventOf(at *party, ack store.Ack) ledger.Hash {
	stored, err := at.Store.Get(c.t.Context(), ack.Ref)
	must(c.t, err)
	r, err := record.Parse(stored.Record)
	must(c.t, err)
	s := election.Decode(election.KindVote, r).Statement
	s.Network = c.g.Network()
	return s.ID()
}

// noteSafe notes which votes some honest node shows as safe now.
func (c *campaign) noteSafe() {
	for _, v := range c.votes {
		for _, of := range c.honest {
			if s, err := of.elections.Safe(c.t.Context(), v.at); err == nil && s.Safe() {
				c.safe[v.event] = true
			}
		}
	}
}

// afterViews lets votes be made at nodes that have enough views in their pasts.
func (c *campaign) afterViews() {
	for _, v := range c.voters {
		if list := c.honest[1].elections.Awaited(); len(list) != 1 || list[0].Viewed < c.g.Quorum {
			c.t.Fatalf("awaited are %+v, want enough views to be there", list)
		}
		if at, ok := c.vote(v); ok {
			c.late[at.event] = true
		}
	}
	time.Sleep(time.Second)
}

// lie lets a liar do what an honest cosigner would, or lie about the election or anything else.
func (c *campaign) lie(l *p2ptest.Liar, nodes []*p2ptest.Node) {
	n := nodes[c.rand.IntN(len(nodes))]
	tell := func(what, kind string, payload *record.Dict, err error) {
		c.told[what]++
		l.Tell(n, c.draft(kind, payload, err))
	}
	officer := func(a election.Action) {
		payload, err := election.OfficerPayload(a, c.d.ID)
		tell(string(a), election.KindBallot, payload, err)
	}
	v := c.voters[c.rand.IntN(len(c.voters))]
	switch c.rand.IntN(12) {
	case 0, 1:
		l.Behave(nodes)
	case 2, 10, 11:
		c.told[l.Act(nodes)]++
	case 3:
		officer([]election.Action{election.ActionClosing, election.ActionClose, election.ActionServe}[c.rand.IntN(3)])
	case 4:
		payload, err := (&election.Open{Registered: 1, Weight: 1}).Payload(c.d.ID)
		tell("open", election.KindBallot, payload, err)
	case 5, 6:
		a := []election.Action{election.ActionShut, election.ActionView}[c.rand.IntN(2)]
		closing := c.closing.Hash
		if c.rand.IntN(4) == 0 {
			closing = ledger.Hash{1}
		}
		payload, err := election.ClosingsPayload(a, []ledger.Hash{closing})
		tell(string(a), election.KindBallot, payload, err)
	case 7, 8:
		tell("cast", election.KindVote, c.poll.vote(v, "a", uint64(1+c.rand.IntN(1<<30))), nil)
	case 9: // a carrier of what somebody's card never said
		if v.key != nil {
			v.key = ledgertest.Key("another card")
			tell("forged cast", election.KindVote, c.poll.vote(v, "b", election.MaxN), nil)
		}
	}
}
