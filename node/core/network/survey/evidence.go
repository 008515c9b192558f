package survey

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
)

const (
	// evidenceInterval is how often a peer is asked for its evidence while no sync waits.
	evidenceInterval = 10 * time.Minute
	// evidenceTime limits one request for evidence, because a sync waits for the answer.
	evidenceTime = 10 * time.Second
)

// evidenceSources returns the connected peers to ask for evidence about earlier networks.
func (s *Survey) evidenceSources() []peer.ID {
	if len(s.o.Chain.Links) == 0 {
		return nil
	}
	return slices.DeleteFunc(s.o.Network.Host().Network().Peers(), func(id peer.ID) bool { return !s.mayBeParty(id) })
}

// fetchEvidence fetches and stores a peer's evidence about earlier networks. A party that rewrote its
// log serves the rewritten log only until it follows the handovers. A node that connects later can
// learn of the fork only from the nodes that saw it.
func (s *Survey) fetchEvidence(ctx context.Context, id peer.ID) error {
	ctx, cancel := context.WithTimeout(ctx, evidenceTime)
	defer cancel()

	return s.o.Earlier.AskEvidence(ctx, id, func(raw []byte) error {
		if handover.IsSplit(raw) {
			return s.takeSplit(raw)
		}
		return s.takeFork(ctx, raw)
	})
}

func (s *Survey) takeSplit(raw []byte) error {
	split, err := handover.ParseSplit(raw) // verifies the signatures
	if err != nil {
		return fmt.Errorf("parse the evidence of two successors: %w", err)
	}
	if s.o.Chain.Find(split.Network.Network()) == nil {
		return nil
	}

	_, err = health.SaveSplit(s.o.Data, split)
	return err
}

func (s *Survey) takeFork(ctx context.Context, raw []byte) error {
	ev, err := proof.ParseEvidence(raw)
	if err != nil {
		return fmt.Errorf("parse the evidence of a fork: %w", err)
	}
	if g := s.o.Chain.Find(ev.Network()); g == nil || g == s.o.Chain.Last() {
		return nil
	}

	f := &forkFinder{data: s.o.Data, ended: true}
	err = s.o.WithLedger(ctx, ev.Network(), func(own *store.Store) error {
		f.own = own
		return f.takeEvidence(ctx, raw)
	})
	if party, ok := s.currentKey(ev.Origin(), s.o.Chain); ok {
		s.noteEvidence(party, f.found)
	}
	return err
}
