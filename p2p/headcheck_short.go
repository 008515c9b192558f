package p2p

import (
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/p2p/netstatus"
)

// MissingOwnEntries returns the number of entries that a node's log lacks, if it once had the size
// former. A frozen log lacks none, because it is never continued.
func MissingOwnEntries(s *store.Store, own ledger.Origin, former uint64) uint64 {
	if former == 0 || s.EvidenceOf(own) != nil {
		return 0
	}
	row, _ := s.Row(own)
	return former - min(former, row.Size())
}

// ownMissing returns the number of entries by which the node's log falls short of [Options.FormerSize].
func (s *headCheck) ownMissing() uint64 {
	return MissingOwnEntries(s.n.store, s.n.own, s.n.o.FormerSize)
}

// shownEntriesAreLost reports whether the entries that a peer has shown seem to exist no more: every
// other party has answered without them since. A sole party goes by its configured peers instead. The
// caller holds mu.
func (s *headCheck) shownEntriesAreLost() bool {
	if s.stage != netstatus.SigningBehind {
		return false
	}
	if len(s.expectedParties()) > 0 {
		return len(s.unanswered()) == 0
	}

	for id := range s.others {
		if !s.hasVoted(id) && !s.hasLeft(id) {
			return false
		}
	}
	return len(s.knows)+len(s.none) > 0
}

// explainLoss adds to a refusal that the entries which a peer has shown are lost, and can be given up.
func (s *headCheck) explainLoss(refusal *netstatus.NotReadyError) {
	shown := s.n.store.OwnLog().Missing
	if shown == nil { // it has just arrived
		return
	}

	refusal.OwnMissing = MissingOwnEntries(s.n.store, s.n.own, max(shown.Seq+1, s.n.o.FormerSize))
	refusal.Why = fmt.Sprintf("a peer once showed entry %d of its log, but every node that it waits for has since answered without it. "+
		"If no observer or backup has the missing entries, give them up: stop the node, and have a rebuild accept the loss", shown.Seq)
}
