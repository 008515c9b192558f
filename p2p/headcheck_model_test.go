package p2p_test

import (
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/model"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/p2ptest"
)

// TestSigningFollowsModel replays traces of [model.Signing] on a real node with a real store. The test
// plays the peers, so that it can deliver each message when the trace says so. It takes the model's word
// for what the node's other files reveal at a start.
func TestSigningFollowsModel(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	t.Parallel()

	samples := 40
	if os.Getenv("PYVNODE_MODELS") == "all" {
		samples = 1000
	}
	for name, m := range map[string]model.Signing{
		"sole party":     {Observer: true, Listed: true, Writes: 2, Images: 1, Accidents: 2, Careless: true},
		"two backups":    {Parties: 1, Writes: 2, Images: 2, Accidents: 2, Citations: true},
		"twins":          {Parties: 1, Writes: 2, Images: 1, Accidents: 2, Twins: true},
		"observer":       {Parties: 1, Observer: true, Listed: true, Writes: 2, Images: 1, Accidents: 2},
		"late answers":   {Parties: 2, Writes: 2, Images: 1, Accidents: 2, LateAnswers: true},
		"snapshots":      {Parties: 2, Writes: 4, Images: 1, Accidents: 1, Careless: true},
		"four, observer": {Parties: 3, Observer: true, Writes: 1, Accidents: 1},
	} {
		t.Run(name, func(t *testing.T) {
			result := model.Explore(&m)
			traces := result.Sample(samples)
			for _, claim := range result.Broken() {
				traces = append(traces, result.Counterexamples[claim])
			}
			for _, trace := range traces {
				replaySigning(t, &m, trace)
			}
		})
	}
}

// TestSigningAvoidsPlantedBugs leads the node along the traces on which a faulty rule fails. A sample
// would rarely contain them.
func TestSigningAvoidsPlantedBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	t.Parallel()

	for _, planted := range model.PlantedSigningBugs {
		t.Run(planted.Name, func(t *testing.T) {
			trace := model.Explore(&planted.Model).Counterexamples[planted.Breaks]
			planted.Model.Bug = model.NoBug
			replaySigning(t, &planted.Model, trace)
		})
	}
}

// replaySigning follows a trace until it ends in a fork, or the model does not allow its next step.
func replaySigning(t *testing.T, m *model.Signing, trace []model.SigningStep) {
	synctest.Test(t, func(t *testing.T) {
		r := newSigningReplay(t, m)
		for i, step := range trace {
			next, allowed := r.successor(step)
			if !allowed || next.Forked() {
				return
			}

			r.apply(step, &next)
			r.state = next
			r.compare()
			if t.Failed() {
				t.Fatalf("the node and the model disagree after %q", trace[:i+1])
			}
		}
	})
}

// signingReplay is alice's node, and the state of the model that it must match.
type signingReplay struct {
	*testing.T
	model   *model.Signing
	state   model.SigningState
	sim     *p2ptest.Sim
	genesis *ledger.Genesis
	peers   []string // the other parties, and then the observer

	signed     map[model.Head]*ledger.Entry
	rolledBack map[uint8]time.Time // the time of each party's last rollback
	drafts     int

	database store.Datastore
	citing   *ledger.Log // the log in database with which a party cites alice

	// The remaining fields last for one run.
	store      *store.Store
	node       *p2ptest.Node
	twin       bool
	lateAnswer func() error
	rival      *ledger.Entry // as the node would have stored it
	replaced   bool
}

func newSigningReplay(t *testing.T, m *model.Signing) *signingReplay {
	parties := []string{"bob", "carol", "dave"}[:m.Parties]
	r := &signingReplay{
		T:          t,
		model:      m,
		sim:        p2ptest.NewSim(t, 1),
		genesis:    ledgertest.Genesis(t, ledgertest.Doc(append([]string{"alice"}, parties...)...)),
		peers:      append(parties, "observer"),
		signed:     map[model.Head]*ledger.Entry{},
		rolledBack: map[uint8]time.Time{},
	}
	t.Cleanup(r.sim.Close)
	r.replaceLedger(model.Disk{})
	return r
}

// successor returns the state after a step, and reports whether the model allows the step.
func (r *signingReplay) successor(step model.SigningStep) (next model.SigningState, allowed bool) {
	r.model.Next(r.state, func(offered model.SigningStep, s model.SigningState) {
		if offered == step {
			next = s
			allowed = true
		}
	})
	return next, allowed
}

// apply does to the node what a step does to the model. next is the model's state after the step.
func (r *signingReplay) apply(step model.SigningStep, next *model.SigningState) {
	switch step.Event {
	case model.NodeStarts:
		r.start(next.Rival())
	case model.NodeStops, model.NodeCrashes:
		must(r.T, r.node.Close())
		must(r.T, r.store.Close())
	case model.NodeSettles:
		r.sleep(p2p.SettleTime)
	case model.NodeWrites:
		r.write(next.Disk.Head)
	case model.CommandWrites:
		r.writeStopped(next.Disk.Head)
	case model.TwinReportsChange:
		if r.twin = !r.twin; !r.twin {
			r.sleep(p2p.TwinTime)
		}
	case model.FloorIsGivenUp:
		r.openStore()
		must(r.T, store.ForgetFloor(r.Context(), r.store))
		must(r.T, r.store.Close())
	case model.PeerAnswers, model.LateAnswerLeaves, model.NodeFetches, model.NodeServes, model.PartyCites:
		r.exchange(step, next)
	case model.LateAnswerArrives:
		must(r.T, r.lateAnswer())
	case model.PartyIsRestored, model.PartyLosesLog:
		r.rolledBack[step.Peer] = time.Now().Add(time.Duration(r.nextNumber()) * time.Millisecond)
	case model.PeersSync, model.PartyBacksUp, model.ImageIsTaken: // the node takes no part
	default:
		r.replaceLedger(next.Disk)
	}
}

// exchange carries out a step that begins with a comparison between the node and a peer.
func (r *signingReplay) exchange(step model.SigningStep, next *model.SigningState) {
	id := ledgertest.Origin(r.peers[step.Peer]).PeerID()
	held := r.log(r.state.Held[step.Peer])
	r.node.HearOfRollback(id, r.rolledBack[step.Peer])

	switch step.Event {
	case model.PeerAnswers:
		if deliver := r.node.AskForHead(id, held); deliver != nil {
			must(r.T, deliver())
		}
	case model.LateAnswerLeaves:
		if r.lateAnswer = r.node.AskForHead(id, held); r.lateAnswer == nil {
			r.Fatal("the node has no question for the peer")
		}
	case model.NodeFetches:
		r.ingest(r.signed[next.Disk.Head])
	case model.NodeServes:
		r.node.HearPull(id, uint64(len(held)))
	case model.PartyCites:
		r.cite(held[len(held)-1])
	}
}

// compare fails the test unless the node is in the model's state.
func (r *signingReplay) compare() {
	want := &r.state
	if !want.Running() {
		return
	}

	if r.twin {
		for _, party := range r.peers[:r.model.Parties] {
			r.node.ToldOfTwin(ledgertest.Origin(party).PeerID())
		}
	}
	_ = r.node.MaySign() // starts any wait for newer entries
	if _, settles := r.successor(model.SigningStep{Event: model.NodeSettles}); !settles {
		r.sleep(p2p.SettleTime) // time alone must change nothing
	}

	got := r.node.Overview()
	if maySign := r.node.MaySign() == nil; maySign != want.MaySign() {
		r.Errorf("the node may sign: %t (%s)", maySign, got.SigningWhy)
	}
	if paused := want.Disk.Pause != model.NotPaused; (got.Paused != "") != paused {
		r.Errorf("the node has the pause %q", got.Paused)
	}
	if served := r.node.ServedSize(); served != uint64(want.Size(want.Served())) {
		r.Errorf("the node serves %d entries of its log", served)
	}
	if suggests := got.Signing == netstatus.SigningBehind && got.OwnMissing > 0; suggests != r.model.SuggestsLoss(want) {
		r.Errorf("the node suggests giving entries up: %t", suggests)
	}
	if r.rival != r.signed[want.Rival()] || got.Contradicted != (want.Rival() != 0) {
		r.Errorf("the node has stored a rival: %t, and reports one: %t", r.rival != nil, got.Contradicted)
	}
	if r.replaced != (want.Rival() != 0 && want.Disk.Replaced) {
		r.Errorf("the node has entries set aside: %t", r.replaced)
	}
	if evidence := r.store.Evidence(); len(evidence) > 0 {
		r.Errorf("the node has evidence: %v", evidence)
	}
}

func (r *signingReplay) sleep(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (r *signingReplay) start(rival model.Head) {
	disk := r.model.Opened(r.state)
	if disk.Head != r.state.Disk.Head { // entries were set aside
		r.replaceLedger(disk)
	}
	r.openStore()
	r.twin = false
	r.rival = r.signed[rival]
	r.replaced = false

	o := p2p.Options{
		Store:        r.store,
		Paused:       map[model.Pause]string{model.PausedAsCopy: netstatus.PauseRestored, model.PausedAsTwin: netstatus.PauseTwin}[disk.Pause],
		FormerSize:   uint64(disk.FormerSize),
		Rival:        r.rival,
		Contradicted: func(rival *ledger.Entry) { r.rival = rival },
		Replaced:     func(*ledger.Entry) { r.replaced = true },
	}
	if r.model.Listed {
		o.Peers = []peer.AddrInfo{{ID: ledgertest.Origin("observer").PeerID()}}
	}
	r.node = r.sim.Start(r.genesis, "alice", o)
}

func (r *signingReplay) openStore() {
	s, _, err := store.Open(r.Context(), r.database, r.genesis, store.Options{Key: ledgertest.Key("alice")})
	must(r.T, err)
	r.Cleanup(func() { _ = s.Close() })
	r.store = s
}

// replaceLedger gives the stopped node a new database with the content of a disk.
func (r *signingReplay) replaceLedger(disk model.Disk) {
	r.database = storetest.NewMemory()
	r.citing = &ledger.Log{Origin: ledgertest.Origin("bob")}
	r.openStore()

	log := r.log(disk.Head)
	for _, e := range log {
		r.ingest(e)
	}
	if disk.Cited > 0 {
		r.cite(log[disk.Cited-1])
	}
	if disk.Floor != 0 {
		must(r.T, r.store.NoteSigned(r.Context(), r.signed[disk.Floor]))
	}
	must(r.T, r.store.Close())
}

// log returns the entries of one of the model's logs.
func (r *signingReplay) log(head model.Head) (entries []*ledger.Entry) {
	for ; head != 0; head = r.state.Parent(head) {
		entries = append(entries, r.signed[head])
	}
	slices.Reverse(entries)
	return entries
}

func (r *signingReplay) ingest(e *ledger.Entry) {
	_, err := r.store.Ingest(r.Context(), e)
	must(r.T, err)
}

func (r *signingReplay) cite(e *ledger.Entry) {
	citing := ledgertest.Sign(r, r.genesis, "bob", r.citing, r.nextNumber(), e.Citation())
	r.citing.Advance(citing)
	r.ingest(citing)
}

func (r *signingReplay) nextNumber() int {
	r.drafts++
	return r.drafts
}

// draft returns a record that cites nothing, because the model's entries depend on no other log.
func (r *signingReplay) draft() *ledger.Draft {
	d := ledgertest.Draft(r, r.genesis, "vote", r.nextNumber())
	d.CiteNothing = true
	return d
}

func (r *signingReplay) write(as model.Head) {
	ack, err := r.node.Append(r.Context(), r.draft())
	must(r.T, err)
	r.remember(ack, as)
}

// writeStopped appends like a sole party's command, unless the model has refused that.
func (r *signingReplay) writeStopped(as model.Head) {
	if as == r.state.Disk.Head {
		return
	}

	r.openStore()
	ack, err := r.store.Append(r.Context(), r.draft())
	must(r.T, err)
	r.remember(ack, as)
	must(r.T, r.store.Close())
}

func (r *signingReplay) remember(ack store.Ack, as model.Head) {
	e, err := r.store.Get(r.Context(), ack.Ref)
	must(r.T, err)
	r.signed[as] = e.Entry
}
