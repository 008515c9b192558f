package change

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p/netstatus"
)

// sim is a network whose nodes have real stores and cuts, and take turns instead of running. Before
// each turn a node is restarted, and the first attempt at each of its automatic records fails as if
// the node had been killed. Every history therefore has a crash at each step.
type sim struct {
	t       *testing.T
	genesis *ledger.Genesis
	nodes   []*simNode
	linked  func(a, b string) bool
	notes   int // for distinct records

	ballots map[string]string // the title of each registrar's open ballot
	loose   []string
}

type simNode struct {
	*Party
	sim      *sim
	name     string
	dir      string
	disk     *storetest.Memory
	store    *store.Store
	down     bool
	restored bool
	crashes  bool // at the next write
}

var errKilled = errors.New("killed")

// newSim returns a network of cosigners with a simple majority as the quorum, and of readers.
func newSim(t *testing.T, signers string, readers ...string) *sim {
	t.Parallel()
	names := strings.Fields(signers)
	doc := ledgertest.Doc(names...)
	if len(names) > 1 {
		doc = ledgertest.Cosigned(doc)
	}
	doc.Parties = ledger.Parties{}
	for _, name := range names {
		doc.Parties[ledgertest.Origin(name)] = name
	}
	s := &sim{t: t, genesis: ledgertest.Genesis(t, doc), linked: func(_, _ string) bool { return true }}
	for _, name := range append(names, readers...) {
		n := &simNode{sim: s, name: name, dir: t.TempDir(), disk: storetest.NewMemory()}
		n.restart()
		t.Cleanup(func() { s.must(n.store.Close()) })
		s.nodes = append(s.nodes, n)
	}
	return s
}

func (s *sim) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *sim) node(name string) *simNode {
	return s.nodes[slices.IndexFunc(s.nodes, func(n *simNode) bool { return n.name == name })]
}

func (s *sim) up() []*simNode {
	return slices.DeleteFunc(slices.Clone(s.nodes), func(n *simNode) bool { return n.down })
}

func (n *simNode) neighbours() []*simNode {
	return slices.DeleteFunc(n.sim.up(), func(o *simNode) bool { return o == n || !n.sim.linked(n.name, o.name) })
}

// restart discards everything that the node holds in memory.
func (n *simNode) restart() {
	s, key := n.sim, ledgertest.Key(n.name)
	if n.store != nil {
		s.must(n.store.Close())
	}
	var err error
	n.store, _, err = store.Open(s.t.Context(), n.disk, s.genesis, store.Options{Key: key})
	s.must(err)
	n.Party = New(Options{
		Data: n.dir, Store: n.store, Gate: NewGate(n.store, ledger.OriginOf(key)), Node: n, Key: key, Restored: n.restored,
		Chain: handover.NewChain(s.genesis), Log: slog.New(slog.DiscardHandler),
		NextKey: func() (ledger.Origin, bool) { return ledgertest.Origin(n.name + "'"), true },
	})
	if c := n.storedChain(); c != nil {
		n.chain = c
		n.o.Gate.End()
	}
}

func (n *simNode) storedChain() *handover.Chain {
	raw, err := os.ReadFile(filepath.Join(n.dir, handover.ChainFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	c, err := handover.ParseChain(raw)
	n.sim.must(err)
	return c
}

func (n *simNode) Submit(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error) {
	if n.crashes {
		return store.Pending{}, errKilled
	}
	return n.store.Submit(ctx, drafts...)
}

func (n *simNode) MaySign() error { return nil }

func (n *simNode) Present(o ledger.Origin) bool {
	return slices.ContainsFunc(n.sim.up(), func(other *simNode) bool { return other.own == o })
}

func (n *simNode) PartyNames(context.Context) *records.PartyNames { return nil }

func (n *simNode) ReplacedKeys(context.Context) map[ledger.Hash]map[ledger.Origin]ledger.Origin {
	return nil
}

func (n *simNode) Unfinished(_ context.Context, kind WorkKind) (all []Unfinished, _ error) {
	switch kind {
	case Blocking:
		for registrar, title := range n.sim.ballots {
			all = append(all, Unfinished{Text: title, Party: ledgertest.Origin(registrar)})
		}
	case LooseEnd:
		for _, text := range n.sim.loose {
			all = append(all, Unfinished{Text: text})
		}
	}
	return all, nil
}

func (n *simNode) FindBook(context.Context, string, []string) (record.ContentID, []handover.Amount, error) {
	return record.ContentID{}, nil, store.ErrNotFound
}

func (n *simNode) BookChanges(context.Context, *handover.Terms, *ledger.Genesis) ([]BookChange, error) {
	return nil, nil
}

// Invited reports that the newcomer e has answered, and so has b with a new key.
func (n *simNode) Invited() []Invited {
	return []Invited{{Party: "e", Key: new(ledgertest.Origin("e"))}, {Party: "b", Key: new(ledgertest.Origin("b'"))}}
}

func (n *simNode) BeforeSeal(context.Context) {}
func (n *simNode) Restart()                   {}

func (n *simNode) FetchCut(ctx context.Context, digest ledger.Hash, take func(context.Context, io.Reader) error) error {
	for _, from := range n.neighbours() {
		var file bytes.Buffer
		n.sim.must(from.ExportCut(ctx, digest, &file))
		if file.Len() > 0 && take(ctx, &file) == nil {
			return nil
		}
	}
	return store.ErrNotFound
}

// copyLedger adds the entries and evidence of one store to another.
func (s *sim) copyLedger(to, from *store.Store) {
	s.t.Helper()
	var file bytes.Buffer
	s.must(export(s.t.Context(), from, &file))
	_, err := intake.RestoreEntries(s.t.Context(), to, &file, nil)
	s.must(err)
}

// sync fetches the neighbours' entries.
func (n *simNode) sync() {
	for _, from := range n.neighbours() {
		if from.store.Held().Digest != n.store.Held().Digest {
			n.sim.copyLedger(n.store, from.store)
		}
	}
}

// put writes a user's record, which also vouches for everything that the node holds.
func (n *simNode) put(d *ledger.Draft) error {
	pending, err := n.o.Gate.Submit(n.sim.t.Context(), n.store.Submit, d)
	if err == nil {
		_, err = pending.Wait(n.sim.t.Context())
	}
	return err
}

func (s *sim) note() *ledger.Draft {
	s.notes++
	return ledgertest.Draft(s.t, s.genesis, "note", s.notes)
}

// turn lets the node synchronise, serve a user and take a step.
func (n *simNode) turn() {
	s, ctx := n.sim, n.sim.t.Context()
	n.restart()
	n.sync()
	for _, from := range n.neighbours() {
		s.must(n.Adopt(from.Chain()))
	}
	if n.genesis.Names(n.own) {
		if err := n.put(s.note()); !errors.As(err, new(*netstatus.NotReadyError)) {
			s.must(err)
		}
	}
	_ = n.fetchCuts(ctx) // the holder may be down
	n.crashes = true
	err := n.step(ctx)
	if n.crashes = false; errors.Is(err, errKilled) {
		n.restart()
		err = n.step(ctx)
	}
	s.must(err)
}

// rounds is more than a handover needs, even through a relaying reader.
const rounds = 7

func (s *sim) round() {
	for _, n := range s.up() {
		n.turn()
	}
}

// run gives the nodes turns until all know a successor, and reports whether they do.
func (s *sim) run() bool {
	for range rounds {
		if s.round(); !slices.ContainsFunc(s.up(), func(n *simNode) bool { return n.storedChain() == nil }) {
			return true
		}
	}
	return false
}

// spread lets entries reach every node, without any steps.
func (s *sim) spread() {
	for range 2 {
		for _, n := range s.up() {
			n.sync()
		}
	}
}

func (s *sim) propose(by string, plan Plan) string {
	s.t.Helper()
	p, err := s.node(by).Propose(s.t.Context(), plan)
	s.must(err)
	s.spread()
	return p.ID.String()
}

func (s *sim) approve(a Approval, by ...string) {
	s.t.Helper()
	for _, name := range by {
		_, err := s.node(name).Approve(s.t.Context(), a)
		s.must(err)
	}
	s.spread()
}

// forge appends a handover record to a node's log, bypassing the protocol.
func (n *simNode) forge(r *handover.Record) {
	d, err := n.mint(n.sim.t.Context(), handover.Kind, r.Payload(), nil)
	n.sim.must(err)
	_, err = n.store.Append(n.sim.t.Context(), d)
	n.sim.must(err)
}

// act makes a Byzantine node sign an action.
func (n *simNode) act(action handover.Action, t *handover.Terms, digest ledger.Hash) {
	n.forge(handovertest.Record(n.sim.t, n.genesis, n.name, action, t, digest))
}

// freeze stops a node, and tells all nodes that it forked its log at its newest entry.
func (s *sim) freeze(n *simNode) {
	row, _ := n.store.Row(n.own)
	e, err := n.store.Get(s.t.Context(), store.Ref{Origin: n.own, Seq: row.Seq})
	s.must(err)
	header := e.Header
	header.Time++
	ev, err := proof.Fork(s.genesis, e.Entry, ledger.Sign(n.o.Key, header, e.Record))
	s.must(err)
	n.down = true
	for _, other := range s.nodes {
		_, err := other.store.AddEvidence(s.t.Context(), ev)
		s.must(err)
	}
}

func (s *sim) wantRefusal(reason string, err error) {
	s.t.Helper()
	if refused, ok := errors.AsType[*problem.RefusedError](err); !ok || refused.Reason != reason {
		s.t.Errorf("got %v, want a refusal with the reason %q", err, reason)
	}
}

// wantActive checks that some rounds later, no running node has sealed.
func (s *sim) wantActive() {
	s.t.Helper()
	s.round()
	s.round()
	for _, n := range s.up() {
		if err := n.o.Gate.Check(s.t.Context()); err != nil {
			s.t.Fatalf("%s: %v", n.name, err)
		}
	}
}

// complete runs the handover to its end, checks the protocol's guarantees, and returns the successor.
func (s *sim) complete() *ledger.Genesis {
	s.t.Helper()
	if !s.run() {
		s.t.Fatal("the handover does not complete")
	}
	next := s.up()[0].storedChain().Last()
	all, _, err := store.Open(s.t.Context(), storetest.NewMemory(), s.genesis, store.Options{})
	s.must(err)
	defer func() { s.must(all.Close()) }()
	var holder *simNode
	for _, n := range s.up() {
		if c := n.storedChain(); c.Last().Network() != next.Network() || !c.Links[0].Certified {
			s.t.Errorf("%s follows another or an uncertified successor", n.name)
		}
		if n.cuts.has(next.Predecessor.Digest) {
			holder = n
		}
		s.copyLedger(all, n.store)
		n.checkSilence()
	}
	if holder == nil {
		s.t.Fatal("no running node holds the cut")
	}
	s.must(holder.cuts.read(s.t.Context(), next.Predecessor.Digest, func(cut *store.Store) error {
		ever, final := s.count(all), s.count(cut)
		for _, o := range s.genesis.Members {
			if confirmed, backed := ever.Log(o).Confirmed, final.Log(o).Backed; backed < confirmed {
				s.t.Errorf("%d entries of %s are confirmed, but the cut backs %d", confirmed, s.genesis.Parties[o], backed)
			}
		}
		return nil
	}))
	return next
}

func (s *sim) count(held *store.Store) *livecount.Ledger {
	l := livecount.New(held, ledger.Origin{})
	_, err := l.Update(s.t.Context(), time.Time{})
	s.must(err)
	return l
}

// checkSilence checks R3 and R5: after its seal, the node's log has at most one entry, a signature
// that cites nothing.
func (n *simNode) checkSilence() {
	s := n.sim
	state, err := n.state(s.t.Context())
	s.must(err)
	row, _ := n.store.Row(n.own)
	for _, p := range state.Proposals {
		for _, seal := range p.Seals {
			if seal.Origin != n.own || row.Seq == seal.Seq {
				continue
			}
			last, err := n.store.Get(s.t.Context(), store.Ref{Origin: n.own, Seq: row.Seq})
			s.must(err)
			if row.Seq != seal.Seq+1 || !state.HasSigned(n.own) || len(last.Header.Seen) > 0 {
				s.t.Errorf("%s wrote %d entries after its seal, the last with %d citations", n.name, row.Seq-seal.Seq, len(last.Header.Seen))
			}
		}
	}
}

// loseDisk restores a node from a backup that has no entries.
func (n *simNode) loseDisk() {
	n.disk = storetest.NewMemory()
	n.dir = n.sim.t.TempDir()
	n.restored = true
	n.restart()
}
