package p2p

import (
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
)

// These functions let a test deliver the messages of the own-head check one at a time.

// Times that the own-head check waits for.
const (
	SettleTime = settleTime
	TwinTime   = twinTime
)

// HearOfRollback has the node receive the time of a peer's last rollback, which is zero if there was none.
func (n *Network) HearOfRollback(from peer.ID, at time.Time) {
	n.headCheck.noteIntact(from, wireTime(at))
}

// HearPull has the node receive a peer's request for its own log, from a position on.
func (n *Network) HearPull(from peer.ID, size uint64) { n.headCheck.serves(from, size) }

// AskForHead asks a peer that holds the given copy of this node's log. It returns a function that
// delivers the answer, or nil if the node has no question for the peer.
func (n *Network) AskForHead(to peer.ID, log []*ledger.Entry) (deliver func() error) {
	s := n.headCheck
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.needsAnswer(to, false) {
		return nil
	}

	q := question{to: to, round: s.round}
	return func() error {
		_, err := s.ask(n.ctx, heldLog(log), q)
		return err
	}
}

// ServedSize returns the size of this node's log in the frontier that it shows to peers.
func (n *Network) ServedSize() uint64 {
	row := n.view().row(n.own)
	return row.Size()
}

// heldLog is a peer's copy of one log.
type heldLog []*ledger.Entry

func (l heldLog) statement(_ ledger.Origin, seq uint64) (*ledger.Entry, error) {
	if seq == newest && len(l) > 0 {
		return l[len(l)-1], nil
	}
	if seq >= uint64(len(l)) {
		return nil, nil
	}
	return l[seq], nil
}
