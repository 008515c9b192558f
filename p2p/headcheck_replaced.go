package p2p

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/p2p/netstatus"
)

// rival is a peer's entry of this node's log that contradicts the withheld entries; see [withholding].
// It is the first entry in which the two copies of the log differ.
//
// While it knows of a rival, the node neither signs nor releases anything. If every other party
// answers without the contradicted entries, the node has them set aside. If one of them turns out to
// have left the node after all, the fork is real, and the node publishes the evidence.
type rival struct {
	entry    *ledger.Entry
	evidence *proof.Evidence
	from     peer.ID // empty if an earlier run found the rival

	accused, settled bool // the evidence was stored; [Options.Replaced] was called
}

// findRival compares a peer's copy of this node's log, which ends with head, with the local one. It
// returns nil if one continues the other.
func (s *headCheck) findRival(ctx context.Context, source statementSource, from peer.ID, head *ledger.Entry) (*rival, error) {
	n := s.n
	row, _ := n.store.Row(n.own)
	if row.Size() == 0 {
		return nil, nil
	}
	theirs, err := firstDifference(source, n.own, min(head.Header.Seq, row.Seq), n.holds)
	if theirs == nil {
		return nil, err
	}
	return n.newRival(ctx, theirs, from)
}

// newRival returns an error unless a peer's entry is the first that differs from this node's log.
func (n *Network) newRival(ctx context.Context, theirs *ledger.Entry, from peer.ID) (*rival, error) {
	ours, err := n.store.Get(ctx, store.Ref{Origin: n.own, Seq: theirs.Header.Seq})
	if err != nil {
		return nil, fmt.Errorf("read entry %d of this node's log: %w", theirs.Header.Seq, err)
	}
	evidence, err := proof.Fork(n.genesis, ours.Entry, theirs) // verifies the signatures
	if err != nil {
		return nil, fmt.Errorf("the peer's entry %d of this node's log proves nothing: %w", theirs.Header.Seq, err)
	}
	if theirs.Header.Prev != ours.Header.Prev {
		return nil, fmt.Errorf("the peer's entry %d of this node's log does not follow its previous one", theirs.Header.Seq)
	}
	return &rival{entry: theirs, evidence: evidence, from: from}, nil
}

// recallRival adopts [Options.Rival], because the peer that showed it may be offline by now. It is
// called before the check starts.
func (s *headCheck) recallRival() (err error) {
	if s.n.o.Rival == nil {
		return nil
	}
	if s.rival, err = s.n.newRival(s.n.ctx, s.n.o.Rival, ""); err != nil {
		return fmt.Errorf("check the stored contradiction of this node's log: %w", err)
	}
	return nil
}

// noteRival keeps the rival with the lowest position. The caller holds mu.
func (s *headCheck) noteRival(r *rival) {
	seq := r.entry.Header.Seq
	if s.rival != nil && seq >= s.rival.entry.Header.Seq {
		return
	}

	s.rival = r
	s.n.log.Warn("a peer has a different entry of this node's log", "seq", seq, "peer", r.from)
	if s.n.withheld.hides(s.n.own, seq) { // otherwise it becomes evidence
		s.n.o.Contradicted(r.entry)
	}
}

// noteDifference asks a neighbour again if its frontier has entries of this node's log that the local
// ledger lacks. It may have received a rival since it answered.
func (s *headCheck) noteDifference(b *neighbour, w *want) {
	isOwn := func(row ledger.Row) bool { return row.Origin == s.n.own }
	differs := slices.ContainsFunc(w.missing, isOwn) || slices.ContainsFunc(w.other, isOwn)
	if !differs || !s.n.withheld.isActive() {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.rival != nil || s.asking[b.id] {
		return
	}

	if s.others[b.id] {
		s.lapsed[b.id] = true
	}
	b.asked = false
	b.kick()
}

// followWithheld decides on the withheld entries. The caller holds mu.
func (s *headCheck) followWithheld() {
	n := s.n
	if err := n.releaseCited(); err != nil {
		n.log.Debug("cannot tell which of the withheld entries are cited", "error", err)
		return
	}

	r := s.rival
	if r != nil && !r.accused && !n.withheld.hides(n.own, r.entry.Header.Seq) {
		r.accused = true
		n.running.Go(func() { n.storeEvidence(r.evidence, r.from) })
	}
	if !n.withheld.isActive() || s.twinBelieved || len(s.unanswered()) > 0 {
		return
	}

	switch {
	case r == nil:
		// No answer can end the pause of a node that lacks entries, but its peers may need the others.
		if s.stage == netstatus.SigningBehind || s.ownMissing() > 0 {
			s.stopWithholding()
		}
	case !r.accused && !r.settled:
		r.settled = true
		n.o.Replaced(r.entry)
	}
}

// stopWithholding lets peers fetch the whole log. The caller holds mu.
func (s *headCheck) stopWithholding() {
	if s.n.withheld.stop() {
		s.compareWithAll()
	}
}

// describeRival explains why a node that knows of a rival waits. The caller holds mu.
func (s *headCheck) describeRival() string {
	why := netstatus.ContradictedError(s.rival.entry, s.pause).Why
	if silent := s.unanswered(); len(silent) > 0 {
		return why + ". Ending the wait now would fork the log. The node sets its own entries aside once these parties " +
			"have answered without them: " + strings.Join(silent, ", ")
	}
	return why + ". The node sets its own entries aside when it restarts. If it has tried already, its log output says what failed"
}
