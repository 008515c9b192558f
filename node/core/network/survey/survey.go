// Package survey keeps a node's record of its comparisons with each party, and collects the evidence
// when a party answers from another network of the chain.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with survey.go, which records the digests that package p2p exchanges anyway. Two kinds of peers
// need more: frontier.go compares with a party whose digest never stands still, and othernetwork.go
// with a peer in another network. evidence.go collects the proofs that other nodes have found.
package survey

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/earlier"
	"pyvnode/p2p/netstatus"
)

const (
	// tick is how often the peers are looked at.
	tick = time.Second
	// saveInterval is the minimum time between saves of the comparisons. A crash can lose the answers
	// of that much time.
	saveInterval = 15 * time.Second
	// probeInterval is how often a peer is probed while no sync waits.
	probeInterval = 15 * time.Second
	// syncInterval is how often every probe is repeated while a sync waits. One probe is not enough: it
	// can meet a peer that is restarting, or that finds evidence a moment later.
	syncInterval = 2 * time.Second
	// probeTime limits one probe, except for the download of a ledger.
	probeTime = 30 * time.Second
)

// Network is the part of [p2p.Network] that a survey uses.
type Network interface {
	Host() host.Host
	Peers() []netstatus.PeerInfo
	OtherNetworks() map[peer.ID]netstatus.NetworkReport
	DeliverableLedger() *store.Held
	DialReached(id, other peer.ID) bool
}

// Options configures a [Survey].
type Options struct {
	Data    string
	Store   *store.Store
	Chain   *handover.Chain // ends with the network of Store
	Network Network
	Earlier *earlier.Service
	// AskChain fetches a peer's chain, and lets the node adopt it.
	AskChain func(context.Context, peer.AddrInfo) (*handover.Chain, error)
	// WithLedger calls do with the node's copy of a network of the chain.
	WithLedger func(ctx context.Context, network ledger.Hash, do func(*store.Store) error) error
	Log        *slog.Logger
}

// Survey maintains the [health.Comparisons] of a running node. It is safe for concurrent use.
type Survey struct {
	o Options
	// urgent passes work to [Survey.Run], which stops that work before the ledgers are closed.
	urgent chan func(context.Context)

	saving sync.Mutex
	saved  health.Comparisons // guarded by saving

	mu   sync.Mutex
	last health.Comparisons
	// probes holds the probes that compare ledgers.
	probes probes
	// evidence holds the probes that ask for evidence.
	evidence probes
	// syncBegan is when the newest sync began, and syncPolled is when a sync last called
	// [Survey.Refresh].
	syncBegan, syncPolled time.Time
}

// probes holds one kind of probe for each connected peer.
type probes map[peer.ID]*probe

// probe is the state of the requests to one peer.
type probe struct {
	// These fields are guarded by Survey.mu.
	running   bool
	searching bool // the peer is a party in another network, whose logs are being compared
	// began is the start of the last run.
	began  time.Time
	covers time.Time // the start of the last completed run

	// searched is the digest of the last final ledger that was read from the peer. Only the running
	// probe uses it, so it needs no lock.
	searched ledger.Hash
}

// New returns a survey that starts from the comparisons that are stored in the data directory.
func New(o Options) *Survey {
	last, err := health.ReadComparisons(o.Data)
	if err != nil {
		o.Log.Warn("the dates of earlier comparisons are lost", "error", err)
	}
	return &Survey{
		o:        o,
		urgent:   make(chan func(context.Context)),
		saved:    maps.Clone(last),
		last:     last,
		probes:   probes{},
		evidence: probes{},
	}
}

// Run keeps the comparisons with the parties up to date, and saves them, until ctx is done.
func (s *Survey) Run(ctx context.Context) {
	var probing sync.WaitGroup
	var savedAt time.Time
	ticks := time.Tick(tick)
	for ctx.Err() == nil {
		select {
		case work := <-s.urgent:
			probing.Go(func() { work(ctx) })
			continue
		case <-ticks:
		case <-ctx.Done():
		}

		peers := s.o.Network.Peers()
		s.observe(peers)
		if ctx.Err() == nil {
			s.startProbes(ctx, &probing, peers)
		}
		if time.Since(savedAt) >= saveInterval && s.save() {
			savedAt = time.Now()
		}
	}
	probing.Wait()
	s.save()
}

// Comparisons records the answers of the given peers, and returns the last comparison with each
// party.
func (s *Survey) Comparisons(peers []netstatus.PeerInfo) health.Comparisons {
	s.observe(peers)

	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.last)
}

// Refresh returns the state of a sync, counting only the answers that arrived since it began. It also
// makes the survey ask promptly for the answers that are still missing.
func (s *Survey) Refresh(state health.SyncState, began time.Time) health.SyncState {
	peers := s.o.Network.Peers()
	state = state.Since(began, peers, s.Comparisons(peers))
	if state.Obstacle == "" { // the date that the sync reports must survive a crash
		s.save()
	}
	sources := s.evidenceSources()

	s.mu.Lock()
	defer s.mu.Unlock()
	if began.After(s.syncBegan) || time.Since(s.syncPolled) > tick {
		s.syncBegan = began
	}
	s.syncPolled = time.Now()
	for _, p := range s.probes {
		state.Comparing = state.Comparing || p.searching
	}
	// A sync waits for only one request to each source, or a slow peer could delay it for ever.
	for _, id := range sources {
		p := s.evidence[id]
		state.Comparing = state.Comparing || p == nil || p.covers.Before(began)
	}
	return state
}

// observe records the digests and networks that the parties have last reported.
func (s *Survey) observe(peers []netstatus.PeerInfo) {
	entries := s.o.Store.Held().Entries
	for _, p := range peers {
		party := originOf(p.ID)
		switch {
		case p.Digest == nil || !s.o.Store.Genesis().Names(party):
		case p.Agrees, p.LacksOnlyWithheld:
			s.noteMatch(party, *p.Digest, p.LastHeard)
		case p.Entries < entries:
			s.note(party, health.ResultBehind, p.LastHeard)
		default:
			s.note(party, health.ResultDiffers, p.LastHeard)
		}
	}
	s.observeOtherNetworks()
}

func (s *Survey) note(party ledger.Origin, result string, at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last[party] = s.last[party].With(result, at)
}

func (s *Survey) noteMatch(party ledger.Origin, digest ledger.Hash, at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last[party] = s.last[party].WithMatch(digest, at)
}

// save writes the comparisons to the data directory if they have changed, and reports whether they
// had.
func (s *Survey) save() (changed bool) {
	s.saving.Lock()
	defer s.saving.Unlock()

	now := s.Comparisons(nil)
	if maps.Equal(now, s.saved) {
		return false
	}
	s.saved = now
	if err := now.Write(s.o.Data); err != nil {
		s.o.Log.Warn("cannot store the dates of the last comparisons", "error", err)
	}
	return true
}

// startProbes starts the background requests to peers that are due. Some ask for evidence of forks.
// The others compare ledgers with peers about which normal syncing says too little. Those are peers
// that may be parties but are not syncing with this node, and parties whose digest has not matched
// this node's recently.
func (s *Survey) startProbes(ctx context.Context, probing *sync.WaitGroup, peers []netstatus.PeerInfo) {
	syncing := map[peer.ID]netstatus.PeerInfo{}
	for _, p := range peers {
		if p.Digest != nil && p.LastError == "" {
			syncing[p.ID] = p
		}
	}
	connected := s.o.Network.Host().Network().Peers()

	s.mu.Lock()
	defer s.mu.Unlock()
	gone := func(id peer.ID, p *probe) bool { return !p.running && !slices.Contains(connected, id) }
	maps.DeleteFunc(s.probes, gone)
	maps.DeleteFunc(s.evidence, gone)

	for _, id := range s.evidenceSources() {
		s.start(probing, s.evidence, id, s.due(evidenceInterval), func(*probe) error { return s.fetchEvidence(ctx, id) })
	}

	due := s.due(probeInterval)
	waiting := s.syncWaits()
	for _, id := range connected {
		party := originOf(id)
		info, syncs := syncing[id]
		_, retired := s.standsIn(id)
		unmatched := !info.Agrees && s.o.Store.Genesis().Names(party) && s.last[party].Matched.Before(due)
		// A party that has no place for this node is probed only while a sync waits for its answer.
		worthAsking := waiting || !info.Full

		switch {
		case retired, !syncs && s.mayBeParty(id):
			s.start(probing, s.probes, id, due, func(p *probe) error { return s.probeNetwork(ctx, id, p) })
		case syncs && unmatched && worthAsking:
			s.start(probing, s.probes, id, due, func(*probe) error { return s.probeFrontier(ctx, party, waiting) })
		}
	}
}

// syncWaits reports whether a sync is waiting for answers. The caller holds mu.
func (s *Survey) syncWaits() bool { return time.Since(s.syncPolled) < tick }

// due returns a cutoff: a probe that last began before it must run again. The cutoff is one interval
// ago or, if a sync is waiting and began later than that, the start of the sync. The caller holds mu.
func (s *Survey) due(interval time.Duration) time.Time {
	due := time.Now().Add(-interval)
	if s.syncWaits() && s.syncBegan.After(due) {
		return s.syncBegan
	}
	return due
}

// start runs a probe, unless one is running or has begun since due. While a sync waits, it also repeats
// a probe after syncInterval. The caller holds mu.
func (s *Survey) start(probing *sync.WaitGroup, all probes, id peer.ID, due time.Time, run func(*probe) error) {
	if all[id] == nil {
		all[id] = new(probe)
	}
	p := all[id]
	repeats := s.syncWaits() && time.Since(p.began) >= syncInterval
	if p.running || (p.began.After(due) && !repeats) {
		return
	}

	p.running = true
	p.began = time.Now()
	probing.Go(func() {
		if err := run(p); err != nil {
			s.o.Log.Debug("cannot compare ledgers with a peer", "peer", id, "error", err)
		}

		s.mu.Lock()
		defer s.mu.Unlock()
		p.running = false
		p.covers = p.began
		p.searching = false
	})
}

// mayBeParty reports whether a peer has a key that the chain names, or is at an address that this node
// dialled. Strangers who connect by themselves cause no work.
func (s *Survey) mayBeParty(id peer.ID) bool {
	dialled := func(c network.Conn) bool { return c.Stat().Direction == network.DirOutbound }
	return names(s.o.Chain, originOf(id)) || slices.ContainsFunc(s.o.Network.Host().Network().ConnsToPeer(id), dialled)
}

// names reports whether any network of a chain names a key.
func names(c *handover.Chain, key ledger.Origin) bool {
	return c.First.Names(key) || slices.ContainsFunc(c.Links, func(l handover.Link) bool { return l.Genesis.Names(key) })
}

// originOf returns a peer's key, or zero if it is not an Ed25519 key.
func originOf(id peer.ID) ledger.Origin {
	key, _ := ledger.ParseOrigin(id.String())
	return key
}
