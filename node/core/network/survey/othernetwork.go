package survey

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// downloadTime limits the search of an earlier ledger, for which a sync waits.
const downloadTime = 5 * time.Minute

// holdTime limits how long [Survey.CompareEarlier] delays a party that has missed a handover.
const holdTime = 10 * time.Second

// CompareEarlier compares logs with a peer if it is a party in an earlier network. Call it before the peer
// learns of the handovers: it may follow them at once, and then no longer serves the history that it had.
func (s *Survey) CompareEarlier(id peer.ID) {
	if len(s.o.Chain.Links) == 0 || !names(s.o.Chain, originOf(id)) {
		return
	}

	done := make(chan struct{})
	work := func(ctx context.Context) {
		defer close(done)
		if err := s.compareEarlier(ctx, id); err != nil {
			s.o.Log.Debug("cannot compare an earlier ledger with a peer", "peer", id, "error", err)
		}
	}

	select {
	case s.urgent <- work:
		<-done
	case <-time.After(tick): // the survey has ended
	}
}

func (s *Survey) compareEarlier(ctx context.Context, id peer.ID) error {
	ctx, cancel := context.WithTimeout(ctx, holdTime)
	defer cancel()

	theirs, err := s.askNetwork(ctx, id)
	g := s.o.Chain.Find(theirs)
	if err != nil || g == nil || g == s.o.Chain.Last() {
		return err
	}

	evidence, err := s.searchLogs(ctx, id, new(probe), handover.NewChain(g), g)
	if party, ok := s.partyOf(originOf(id), handover.NewChain(g)); ok {
		s.noteEvidence(party, evidence)
	}
	return err
}

// askNetwork returns the ID of a peer's network, which is the hash of its genesis document. It does
// not ask for the peer's chain. A node calls [Survey.CompareEarlier] before it serves its chain, so
// two nodes that asked for each other's chains here would each wait for the other.
func (s *Survey) askNetwork(ctx context.Context, id peer.ID) (ledger.Hash, error) {
	stream, err := s.o.Network.Host().NewStream(network.WithNoDial(ctx, "connected"), id, p2p.GenesisProtocolID)
	if err != nil {
		return ledger.Hash{}, fmt.Errorf("ask for its genesis document: %w", err)
	}
	defer func() { _ = stream.Reset() }() // the response has been read by then
	defer context.AfterFunc(ctx, func() { _ = stream.Reset() })()

	raw, err := io.ReadAll(io.LimitReader(stream, ledger.MaxGenesis))
	return sha256.Sum256(raw), err
}

// observeOtherNetworks records the parties that have reported another network and are no longer connected.
// Nodes of unrelated networks disconnect at once, usually before [Survey.probeNetwork] can run. Such a party
// must not pass for one that is offline, whose earlier answers still count.
func (s *Survey) observeOtherNetworks() {
	for id, report := range s.o.Network.OtherNetworks() {
		party := originOf(id)
		isConnected := s.o.Network.Host().Network().Connectedness(id) != network.NotConnected
		if !isConnected && s.o.Store.Genesis().Names(party) {
			s.note(party, health.ResultOtherNetwork, report.At)
		}
	}
}

// probeNetwork finds out why a connected peer does not sync as a party. If the peer is in another
// network, it compares the last ledger that both chains have.
func (s *Survey) probeNetwork(ctx context.Context, id peer.ID, p *probe) error {
	asked := time.Now()
	theirs, err := s.o.AskChain(ctx, peer.AddrInfo{ID: id})
	if err != nil {
		return fmt.Errorf("ask for its handovers: %w", err)
	}

	own := s.o.Chain
	current := own.Last().Network()
	switch key := originOf(id); {
	case !names(own, key) && !names(theirs, key):
		return nil
	case theirs.Last().Network() == current:
		if party, ok := s.standsIn(id); ok {
			s.note(party, health.ResultRetiredKey, asked)
		}
		return s.probeAdmission(ctx, key)
	case theirs.Continues(current): // the node is about to follow
		return nil
	}

	var evidence ledger.Hash
	if common := lastCommon(own, theirs); common != nil {
		evidence, err = s.searchLogs(ctx, id, p, theirs, common)
	}
	if split := handover.FindSplit(own, theirs); split != nil { // AskChain has stored it
		evidence = split.ID()
	}

	result := health.ResultOtherNetwork
	if own.Index(theirs.Last().Network()) >= 0 {
		result = health.ResultEarlierNetwork
	}
	if party, ok := s.partyOf(originOf(id), theirs); ok {
		s.note(party, result, asked)
		s.noteEvidence(party, evidence)
	}
	return err
}

// probeAdmission asks a party of a private network for its frontier. If the party refuses this node,
// it records the refusal.
func (s *Survey) probeAdmission(ctx context.Context, party ledger.Origin) error {
	if g := s.o.Store.Genesis(); !g.Private || !g.Names(party) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()

	asked := time.Now()
	_, err := p2p.AskFrontier(ctx, s.o.Network.Host(), party.PeerID(), s.o.Store)
	if errors.Is(err, netstatus.ErrNotAdmitted) {
		s.note(party, health.ResultRefused, asked)
		return nil
	}
	return err
}

func (s *Survey) noteEvidence(party ledger.Origin, id ledger.Hash) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if c := s.last[party]; !id.IsZero() {
		c.Evidence = id
		s.last[party] = c
	}
}

// lastCommon returns the newest network that is in both chains, or nil. Its genesis document fixes the
// ledgers before it, so only its own ledger can differ.
func lastCommon(a, b *handover.Chain) *ledger.Genesis {
	for i := len(a.Links); i >= 0; i-- {
		if b.Index(a.At(i).Network()) >= 0 {
			return a.At(i)
		}
	}
	return nil
}

// partyOf returns the party of the current network for which a peer with the given key speaks.
// theirs is the peer's chain of networks.
//
// Usually key is the party's current key. It may also be a key that the party has retired, or its
// key in a rival successor network that was also certified. Such a key is matched to the party by
// name, and is accepted only while no peer with the party's current key is connected.
func (s *Survey) partyOf(key ledger.Origin, theirs *handover.Chain) (party ledger.Origin, ok bool) {
	party, ok = s.currentKey(key, theirs)
	return party, ok && (party == key || s.o.Network.Host().Network().Connectedness(party.PeerID()) != network.Connected)
}

// currentKey maps a party's key in the chain theirs to that party's key in this node's current
// network.
func (s *Survey) currentKey(key ledger.Origin, theirs *handover.Chain) (party ledger.Origin, ok bool) {
	g := s.o.Store.Genesis()
	if g.Names(key) {
		return key, true
	}
	if common := lastCommon(s.o.Chain, theirs); common == nil || !theirs.Continues(common.Network()) {
		// Do not match by name: anybody can found an uncertified successor and copy the parties'
		// names.
		return party, false
	}

	for i := len(theirs.Links); i >= 0 && !ok; i-- {
		party, ok = records.KeysByName(theirs.At(i), g)[key]
	}
	return party, ok
}

// standsIn reports whether a peer answers at a party's address with a key that the party has
// replaced, and returns that party. At any other address, a peer with such a key is just a former
// machine of the party, and ok is false.
func (s *Survey) standsIn(id peer.ID) (party ledger.Origin, ok bool) {
	if !names(s.o.Chain, originOf(id)) {
		return party, false
	}
	party, ok = s.partyOf(originOf(id), s.o.Chain)
	return party, ok && s.o.Network.DialReached(party.PeerID(), id)
}

// searchLogs compares the peer's ledger of the network g with this node's, and keeps the evidence of
// every fork. It returns the ID of one piece, or zero.
func (s *Survey) searchLogs(ctx context.Context, id peer.ID, p *probe, theirs *handover.Chain, g *ledger.Genesis) (ledger.Hash, error) {
	s.mu.Lock()
	p.searching = true
	s.mu.Unlock()

	f := &forkFinder{data: s.o.Data, ended: g.Network() != s.o.Store.Genesis().Network()}
	err := s.o.WithLedger(ctx, g.Network(), func(own *store.Store) error {
		f.own = own
		if i := theirs.Index(g.Network()); i < len(theirs.Links) {
			return s.searchFinalLedger(ctx, id, p, theirs.At(i+1).Predecessor, f)
		}

		ctx, cancel := context.WithTimeout(ctx, probeTime)
		defer cancel()
		return p2p.FindDifferences(ctx, s.o.Network.Host(), id, own, func(e *ledger.Entry) error { return f.compare(ctx, e) })
	})
	return f.found, err
}

// searchFinalLedger compares a ledger that the peer has handed over, which it serves only as a whole.
func (s *Survey) searchFinalLedger(ctx context.Context, id peer.ID, p *probe, final *ledger.Predecessor, f *forkFinder) error {
	if final.Digest == f.own.Held().Digest || final.Digest == p.searched {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, downloadTime)
	defer cancel()

	return s.o.Earlier.Ask(ctx, id, final.Network, func(ctx context.Context, in io.Reader) error {
		// Mark the ledger as searched even if the download fails. Otherwise a slow peer could hold up
		// a sync for ever.
		p.searched = final.Digest
		return f.compareFile(ctx, in)
	})
}
