package survey

import (
	"context"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/delay"
	"pyvnode/ledger/store"
	"pyvnode/p2p"
)

// probeFrontier compares with a party while the ledger grows, when two digests are rarely equal. The
// ledgers match once each side has the entries that the other had when asked. With retry, it waits for
// a party that is behind.
func (s *Survey) probeFrontier(ctx context.Context, party ledger.Origin, retry bool) error {
	ctx, cancel := context.WithTimeout(ctx, probeInterval)
	defer cancel()

	own := s.o.Network.DeliverableLedger()
	for delay.Sleep(ctx, tick) { // in which the party can fetch this node's newest entries
		asked := time.Now()
		theirs, err := p2p.AskFrontier(ctx, s.o.Network.Host(), party.PeerID(), s.o.Store)
		if err != nil {
			return err
		}

		if reaches(theirs, own.Frontier) && s.awaitHeads(ctx, theirs) {
			if now := s.o.Network.DeliverableLedger(); reaches(theirs, now.Frontier) {
				own = now
			}
			s.noteMatch(party, own.Digest, asked)
			return nil
		}
		if !retry {
			return nil
		}
	}
	return ctx.Err()
}

// awaitHeads waits until the ledger has everything in a frontier, and reports false if ctx is done first.
func (s *Survey) awaitHeads(ctx context.Context, theirs ledger.Frontier) bool {
	for !reaches(s.o.Store.Frontier(), theirs) {
		if !delay.Sleep(ctx, tick/10) {
			return false
		}
	}

	for _, row := range theirs {
		if row.Size() == 0 {
			continue
		}
		head, err := s.o.Store.Get(ctx, store.Ref{Origin: row.Origin, Seq: row.Seq})
		if err != nil || head.Hash != row.Hash {
			return false
		}
	}
	return true
}

// reaches reports whether every log of b is at least as long in a, and frozen there if it is in b.
func reaches(a, b ledger.Frontier) bool {
	for _, want := range b {
		have, _ := a.Row(want.Origin)
		if have.Size() < want.Size() || (want.Frozen != nil && have.Frozen == nil) {
			return false
		}
	}
	return true
}
