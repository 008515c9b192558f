package trustee_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	ds "github.com/ipfs/go-datastore"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/explain"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// party is one whose node does all that it does in elections.
type party struct {
	*world
	name      string
	own       ledger.Origin
	data      *storetest.Memory
	dir       string // of its secrets
	node      *p2ptest.Node
	elections *livetally.Elections
	office    ballots.Elections
	stop      func()
	// lies is what the party's node says as a trustee instead; nil if it is honest.
	lies func(says ceremony.Statement) ceremony.Statement
}

// world is a network of cosigners in fake time, and a ballot whose trustees they are.
type world struct {
	*testing.T
	g       *ledger.Genesis
	sim     *p2ptest.Sim
	parties []*party
	ballot  string
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func newWorld(t *testing.T, seed uint64, names ...string) *world {
	w := &world{T: t, g: ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc(names...))), sim: p2ptest.NewSim(t, seed)}
	t.Cleanup(w.sim.Close)
	for _, name := range names {
		p := &party{world: w, name: name, own: ledgertest.Origin(name), data: storetest.NewMemory(), dir: t.TempDir()}
		w.parties = append(w.parties, p)
		t.Cleanup(func() {
			if p.stop != nil {
				p.stop()
			}
		})
	}
	for _, p := range w.parties {
		p.start(true)
	}
	return w
}

// start starts the node of a party. Alone it does not ask others how far its log goes.
func (p *party) start(alone bool) {
	p.Helper()
	s, _, err := store.Open(p.Context(), p.data, p.g, store.Options{Key: ledgertest.Key(p.name)})
	p.must(err)
	var others []peer.AddrInfo
	for _, other := range p.parties {
		if other != p {
			others = append(others, p.sim.Info(other.name))
		}
	}
	node := p.sim.Start(p.g, p.name, p2p.Options{Store: s, Peers: others, Alone: alone})
	p.node = node
	ctx, cancel := context.WithCancel(context.Background())
	write := func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
		if _, says, err := ceremony.Decode(payload); p.lies != nil && err == nil && says != nil {
			if says = p.lies(says); says == nil {
				return context.Canceled
			}
			id, err := record.ParseContentID(p.ballot)
			p.must(err)
			payload = says.Payload(id)
		}
		d, err := livecount.Draft(ctx, p.g, kind, payload, cite)
		if err == nil {
			_, err = node.Append(ctx, d)
		}
		return err
	}
	vouch := func(ctx context.Context, cite map[ledger.Origin]uint64) error {
		return write(ctx, ledger.KindWitness, new(record.Dict), cite)
	}
	log, counted := slog.New(slog.DiscardHandler), livecount.New(s, p.own)
	p.elections = livetally.New(s, counted, p.own)
	secrets := trustee.In(p.dir)
	var running sync.WaitGroup
	running.Go(func() { p.check(counted.Run(ctx, livecount.Options{Vouch: vouch, Logger: log})) })
	running.Go(func() {
		p.check(p.elections.Run(ctx, livetally.Options{Write: write, MaySign: node.MaySign, Logger: log}))
	})
	running.Go(func() {
		trustee.Run(ctx, trustee.Options{Secrets: secrets, Elections: p.elections, Own: p.own, Write: write, MaySign: node.MaySign, Logger: log})
	})
	p.office = ballots.NewElections(records.NewReader(s, &p.own), ballots.ElectionOptions{
		Writer: admission.NewWriter(p.g, intake.SubmitTo(node.Submit), authority.Operator()), Follows: p.elections, Secrets: secrets})
	p.stop = func() {
		cancel()
		running.Wait()
		p.must(node.Close())
		p.must(s.Close())
		p.stop = nil
	}
}

func (p *party) check(err error) {
	if err != nil {
		p.Errorf("%s: %v", p.name, err)
	}
}

// act does something that must not be refused.
func (p *party) act(a ballots.Act) *ballots.Acted {
	p.Helper()
	if a.Action != election.ActionDefine {
		a.Ballot = p.ballot
	}
	done, err := p.office.Act(p.Context(), a, nil)
	if err != nil {
		p.Fatalf("%s: %s: %v", p.name, a.Action, err)
	}
	return done
}

func (p *party) accept() { p.Helper(); p.act(ballots.Act{Action: election.ActionKeyOffer}) }

// refused does something that must be refused for a reason.
func (p *party) refused(a ballots.Act, reason string) {
	p.Helper()
	a.Ballot = p.ballot
	if done, err := p.office.Act(p.Context(), a, nil); err == nil || explain.Error(err).Reason != reason {
		p.Errorf("%s: %s: %+v, %v; want %s", p.name, a.Action, done, err, reason)
	}
}

// restart ends the party's node and starts it again.
func (p *party) restart() {
	p.stop()
	p.start(false)
}

// copied returns a copy of what the party's node holds.
func (p *party) copied() *storetest.Memory {
	to := storetest.NewMemory()
	for pair, err := range p.data.Scan(p.Context(), "\x00", "\xff") {
		p.must(err)
		p.must(to.Put(p.Context(), ds.RawKey(string(pair.Key)), pair.Value))
	}
	return to
}

func (p *party) status() *ballots.BallotStatus {
	p.Helper()
	s, err := p.office.Status(p.Context(), ballots.BallotQuestion{Ballot: p.ballot}, nil)
	p.must(err)
	return s
}

// said returns what the party's log says for the ballot's trustees, in order.
func (p *party) said() (actions []string) {
	p.Helper()
	for e, err := range p.parties[0].node.Store.Log(p.Context(), p.own, 0, ledger.MaxSeq) {
		p.must(err)
		r, err := record.Parse(e.Record)
		p.must(err)
		if e.Header.Kind != election.KindBallot {
			continue
		}
		if event := election.Decode(election.KindBallot, r); event.Trustee != nil && event.Ballot.String() == p.ballot {
			actions = append(actions, string(event.Action))
		}
	}
	return actions
}

func (p *party) wantsSaid(actions ...string) {
	p.Helper()
	if got := p.said(); !slices.Equal(got, actions) {
		p.Errorf("%s said %q, want %q", p.name, got, actions)
	}
}

// draft is a secret ballot of some trustees; without any, of all cosigners.
func draft(trustees ...string) *ballots.BallotDraft {
	d := &ballots.BallotDraft{Title: "Board", Sealed: new(ballots.DraftSealed),
		Questions: []ballots.DraftQuestion{{Text: "Who?", Options: []ballots.DraftOption{{Label: "Ana"}, {Label: "Ben"}}}}}
	for _, name := range trustees {
		d.Sealed.Trustees = append(d.Sealed.Trustees, ledgertest.Origin(name).String())
	}
	return d
}

// define defines a secret ballot on the first party's node.
func (w *world) define(trustees ...string) {
	w.Helper()
	w.ballot = w.parties[0].act(ballots.Act{Action: election.ActionDefine, Draft: draft(trustees...)}).Ballot.ID.String()
	w.pass(10 * time.Second)
}

// pass lets time pass.
func (w *world) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// wants wants all nodes that run to say how far the key is, and for whom it waits.
func (w *world) wants(key ceremony.Stage, waits ...string) {
	w.Helper()
	for _, p := range w.parties {
		if p.stop == nil {
			continue
		}
		s := p.status()
		if got := w.names(s.Sealed.Awaited()); s.Sealed.Key != key || !slices.Equal(got, waits) {
			w.Errorf("%s says that the key is at %q and waits for %v, want %q and %v", p.name, s.Sealed.Key, got, key, waits)
		}
	}
}

func (w *world) names(origins []ledger.Origin) (names []string) {
	for _, o := range origins {
		names = append(names, w.parties[slices.IndexFunc(w.parties, func(p *party) bool { return p.own == o })].name)
	}
	return names
}

const commitment = "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"

// vote opens the ballot for one voter more than will vote, and has people vote. It can close the ballot too.
func (w *world) vote(voters int, closes bool) {
	w.Helper()
	registrar := w.parties[0]
	for i := range voters + 1 {
		card := election.CardKeyOf(ledgertest.Key(fmt.Sprint("v", i))).String()
		registrar.act(ballots.Act{Action: election.ActionRegister, Register: &ballots.Registering{VoterID: fmt.Sprint("v", i), Commit: commitment, Card: card}})
	}
	registrar.act(ballots.Act{Action: election.ActionOpen})
	for i := range voters {
		w.cast(i)
	}
	w.pass(time.Minute)
	if !closes {
		return
	}
	registrar.act(ballots.Act{Action: election.ActionClosing})
	w.pass(2 * time.Minute)
	registrar.act(ballots.Act{Action: election.ActionClose})
	w.pass(time.Minute)
}

// cast has a voter vote, for one of the options in turn.
func (w *world) cast(number int) {
	w.Helper()
	registrar, voter := w.parties[0], fmt.Sprint("v", number)
	id, err := record.ParseContentID(w.ballot)
	w.must(err)
	key, err := registrar.elections.Key(w.Context(), id)
	w.must(err)
	def, err := registrar.elections.Definition(w.Context(), id)
	w.must(err)
	vote, _, err := key.Election.Encrypt(ledgertest.Key(voter), 1, [][]bool{{number%2 == 0, number%2 == 1}}, ledgertest.NewRand(uint64(number)))
	w.must(err)
	regs, err := registrar.elections.Registrations(w.Context(), id, voter)
	w.must(err)
	s := &election.Statement{Network: w.g.Network(), Ballot: id, Reg: regs[0].ID, Action: election.ActionCast, Sealed: vote, N: 1}
	w.must(s.Sign(ledgertest.Key(voter)))
	payload, err := s.Payload(def, regs[0].Registration)
	w.must(err)
	d, err := livecount.Draft(w.Context(), w.g, election.KindVote, payload, nil)
	w.must(err)
	_, err = registrar.node.Append(w.Context(), d)
	w.must(err)
}

// newest returns the newest entry of a party's log, after it has seen all that others wrote.
func (w *world) newest(p *party) string {
	w.Helper()
	w.pass(time.Minute)
	d, err := livecount.Draft(w.Context(), w.g, "note", ledgertest.Texts("text", p.name), nil)
	w.must(err)
	ack, err := p.node.Append(w.Context(), d)
	w.must(err)
	w.pass(time.Minute)
	return ack.Hash.String()
}

// Officers accept in any order, and the nodes do the rest, though connections break and nodes are
// restarted. Nothing is written twice.
func TestTrusteesCompleteElection(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, "anna", "bert", "cora", "dora")
		w.define()
		w.wants(ceremony.AwaitsOffers, "anna", "bert", "cora", "dora")
		anna, bert, cora, dora := w.parties[0], w.parties[1], w.parties[2], w.parties[3]
		dora.accept()
		bert.accept()
		w.pass(time.Minute)
		w.wants(ceremony.AwaitsOffers, "anna", "cora")
		dora.restart()
		w.sim.Split(map[string]int{"anna": 0, "bert": 0, "cora": 1, "dora": 1})
		anna.accept()
		cora.accept()
		w.pass(time.Minute)
		bert.restart()
		w.sim.Split(nil)
		w.pass(3 * time.Second) // in the middle of it
		anna.restart()
		w.pass(2 * time.Minute)
		w.wants(ceremony.Made)
		dora.stop()
		w.vote(11, true)
		for _, p := range []*party{anna, bert, cora} {
			if s := p.status(); s.Sealed.Count != ceremony.Opened {
				t.Errorf("%s says that the count is at %+v", p.name, s.Sealed)
			}
			p.wantsSaid("key-offer", "key-deal", "key-ready", "count-sum", "count-share")
		}
		dora.start(false)
		w.pass(time.Minute)
		dora.wantsSaid("key-offer", "key-deal", "key-ready") // the others have proved the totals
		if s := dora.status(); s.Sealed.Count != ceremony.Opened || !s.Sealed.Destroyed {
			t.Errorf("%s says that the count is at %+v", dora.name, s.Sealed)
		}
	})
}

// TestWrongSecrets: a trustee whose node sends others wrong secrets is found out, and everybody names it.
func TestWrongSecrets(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 2, "anna", "bert", "cora")
		w.define()
		w.parties[1].lies = func(says ceremony.Statement) ceremony.Statement {
			if d, ok := says.(ceremony.Deal); ok {
				d.Secrets = []([]byte){d.Secrets[0], d.Secrets[1], d.Secrets[0]}
				return d
			}
			return says
		}
		for _, p := range w.parties {
			p.accept()
		}
		w.pass(time.Minute)
		w.wants(ceremony.Failed)
		w.parties[2].wantsSaid("key-offer", "key-deal", "key-complaint")
		for _, p := range w.parties {
			for _, trustee := range p.status().Sealed.Trustees {
				if trustee.Guilty != (trustee.Origin == w.parties[1].own) {
					t.Errorf("%s says %+v", p.name, trustee)
				}
			}
		}
		w.parties[0].refused(ballots.Act{Action: election.ActionOpen}, "no-key")
		w.parties[0].refused(ballots.Act{Action: election.ActionRegister, Register: &ballots.Registering{Commit: commitment, NewCard: true}}, "no-key")
	})
}

// TestTrusteeAway: everybody sees who does not accept, and the ballot is defined anew without that trustee.
func TestTrusteeAway(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3, "anna", "bert", "cora")
		w.parties[2].stop()
		w.define()
		w.parties[0].accept()
		w.parties[1].accept()
		w.pass(time.Hour)
		w.wants(ceremony.AwaitsOffers, "cora")
		early := w.parties[0].act(ballots.Act{Action: election.ActionRegister, Register: &ballots.Registering{Commit: commitment, NewCard: true}})
		if len(early.Warnings) == 0 {
			t.Error("nobody is warned of cards before there is a key")
		}
		w.parties[0].refused(ballots.Act{Action: election.ActionOpen}, "no-key")
		w.define("anna", "bert")
		w.parties[0].accept()
		w.parties[1].accept()
		w.pass(time.Minute)
		w.wants(ceremony.Made)
	})
}

// TestOldBackup: a trustee's node that goes on from an old backup, with the secret that was saved, finds out what it
// has said and does the rest. Without the secret it says that it lacks it.
func TestOldBackup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 4, "anna", "bert", "cora")
		w.define()
		anna, bert, cora := w.parties[0], w.parties[1], w.parties[2]
		old := bert.copied()
		bert.accept()
		w.pass(time.Minute)
		id, err := record.ParseContentID(w.ballot)
		w.must(err)
		saved, err := trustee.In(bert.dir).Of(id)
		w.must(err)
		anna.accept()
		cora.accept()
		w.pass(300 * time.Millisecond)
		bert.stop()
		bert.data, bert.dir = old, t.TempDir()
		bert.start(false)
		w.pass(time.Minute)
		if s := bert.status(); !s.Sealed.Trustees[1].Lost || len(s.Warnings) == 0 {
			t.Errorf("without its secret it says %+v, %q", s.Sealed, s.Warnings)
		}
		bert.refused(ballots.Act{Action: election.ActionKeyOffer}, "no-secret")
		w.must(trustee.In(bert.dir).Keep(t.Context(), saved)) // as another process does
		w.pass(time.Minute)
		w.wants(ceremony.Made)
		bert.wantsSaid("key-offer", "key-deal", "key-ready")
	})
}

// TestForkedTrustee: a trustee whose directory was copied says two things in one place of its log. There will be no key, and
// everybody knows because of whom.
func TestForkedTrustee(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 5, "anna", "bert", "cora")
		w.define()
		for _, p := range w.parties[1:] {
			p.accept()
		}
		w.pass(time.Minute)
		bert := w.parties[1]
		old := bert.copied()
		w.sim.Split(map[string]int{"anna": 0, "bert": 0, "cora": 1})
		w.parties[0].accept()
		w.pass(time.Minute)
		bert.stop()
		bert.data = old
		w.sim.Split(map[string]int{"anna": 0, "bert": 1, "cora": 1})
		bert.start(true)
		w.pass(time.Minute)
		_, err := bert.office.Act(t.Context(), ballots.Act{Action: election.ActionDefine, Draft: draft()}, nil)
		w.must(err)
		w.pass(time.Minute)
		w.sim.Split(nil)
		w.pass(2 * time.Minute)
		w.wants(ceremony.Failed)
		for _, p := range w.parties {
			if s := p.status(); !s.Sealed.Trustees[1].Guilty {
				t.Errorf("%s says %+v", p.name, s.Sealed)
			}
		}
	})
}

// TestOneSumOnly: without the registrar officers decide what is opened. Who gave a share of it gives none of anything
// else, whatever they decide afterwards.
func TestOneSumOnly(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 6, "anna", "bert", "cora")
		w.define()
		for _, p := range w.parties {
			p.accept()
		}
		w.pass(time.Minute)
		w.vote(2, false)
		anna, bert, cora := w.parties[0], w.parties[1], w.parties[2]
		anna.refused(ballots.Act{Action: election.ActionCountSum}, "not-closed")
		first := w.newest(bert)
		anna.refused(ballots.Act{Action: election.ActionCountSum, At: first}, "early-close")
		keep := func(says ceremony.Statement) ceremony.Statement {
			if _, ok := says.(ceremony.Share); ok {
				return nil // it is lost on its way
			}
			return says
		}
		anna.lies = keep
		for _, p := range []*party{anna, bert} {
			if done := p.act(ballots.Act{Action: election.ActionCountSum, At: first, RegistrarLost: true}); len(done.Warnings) < 3 {
				t.Errorf("two votes without a close: %q", done.Warnings)
			}
		}
		w.pass(time.Minute)
		if s := cora.status(); !warns(s.Warnings, "nodes refuse further votes") {
			t.Errorf("nothing says that voting has ended: %q", s.Warnings)
		}
		w.cast(2)
		second := w.newest(cora)
		cora.act(ballots.Act{Action: election.ActionCountSum, At: second, RegistrarLost: true})
		bert.refused(ballots.Act{Action: election.ActionCountSum, At: second, RegistrarLost: true}, "other-sum")
		anna.refused(ballots.Act{Action: election.ActionCountSum, At: second, RegistrarLost: true}, "other-sum")
		payload, err := ballots.ShareElsewhere(t.Context(), records.NewReader(anna.node.Store, &anna.own), trustee.In(anna.dir), w.ballot, nil)
		w.must(err)
		d, err := livecount.Draft(t.Context(), w.g, election.KindBallot, payload, nil)
		w.must(err)
		_, err = cora.node.Append(t.Context(), d) // as if anna's log were frozen
		w.must(err)
		w.pass(time.Minute)
		tally, err := cora.office.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: w.ballot, At: first}}, nil)
		w.must(err)
		if tally.Document.Sealed.Opened != 1 {
			t.Errorf("the count up to the first entry is %+v", tally.Document.Sealed)
		}
		bert.wantsSaid("key-offer", "key-deal", "key-ready", "count-sum", "count-share")
		cora.wantsSaid("key-offer", "key-deal", "key-ready", "count-sum", "count-share") // which is that of anna
	})
}
