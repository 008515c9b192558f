package p2p

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/p2p/netstatus"
)

// headCheck is the own-head check, which keeps a node from forking its own log by accident. A data
// directory that was copied or restored from a backup lacks the entries signed since, so signing
// from it would equivocate. Before its first signature after a start, a node therefore asks its
// peers for the newest entry of its own log and fetches any that are missing.
//
// An entry with this node's signature is proof, whichever peer presents it, and no vote overrides
// it. The store records the newest one and signs nothing until it has that entry
// ([store.Store.NoteSigned]). The absence of a newer entry cannot be proved, so it is decided by
// the votes of members, cosigners and configured peers. A peer that has none of a non-empty log
// knows nothing about it, so its vote counts only as part of a majority.
//
// One vote is enough after a plain restart. A paused node needs more; see [netstatus.PauseRestored].
//
// ledger/model has a model of this rule. Change the model first: a test compares the two.
type headCheck struct {
	n      *Network
	others map[peer.ID]bool // peers whose votes count; set before start

	mu     sync.Mutex
	stage  netstatus.SigningState
	why    string
	asking map[peer.ID]bool
	knows  map[peer.ID]bool // peers that hold part or all of the local log and nothing newer
	// none holds the peers that had no entry of this node's log when first asked. A peer stays here
	// even if it then fetches the log from this node. A copy that came from this node cannot show
	// that no newer entries exist elsewhere.
	none     map[peer.ID]bool
	intact   map[peer.ID]uint64 // the last [have.intactSince] of each peer whose vote counts
	settling bool
	// lapsed holds the peers that a paused node must ask again, whether or not they have voted. round
	// counts how often all parties' answers have lapsed; see [headCheck.noteIntact].
	lapsed map[peer.ID]bool
	round  int
	rival  *rival // nil unless a peer contradicts the withheld entries
	// returned is the number of entries of this node's log that peers had sent back when voting
	// began.
	returned uint64

	pause string // the cause of the current pause, or ""
	// startCause is the cause of the pause in which the node started. It is also set if the node
	// learns later that it should have started paused.
	startCause      string
	startedEmpty    bool      // the node had no entry of its own log at the start
	twinBelieved    bool      // the current reports of a twin keep the node paused
	firstTwinReport time.Time // zero until a party has reported a twin
}

func newHeadCheck(n *Network) *headCheck {
	s := &headCheck{n: n, others: map[peer.ID]bool{}, asking: map[peer.ID]bool{},
		knows: map[peer.ID]bool{}, none: map[peer.ID]bool{}, returned: n.store.OwnLog().Returned}
	row, _ := n.store.Row(n.own)
	s.startedEmpty = row.Size() == 0
	s.startCause = n.o.Paused
	s.intact = map[peer.ID]uint64{}
	s.lapsed = map[peer.ID]bool{}
	if n.genesis.MayWrite(n.own) {
		s.pause = n.o.Paused
	}
	for id := range n.configured {
		if n.admits(id) { // in a private network, only readers can be asked
			s.others[id] = true
		}
	}
	for _, list := range [][]ledger.Origin{n.genesis.Members, n.genesis.Cosigners} {
		for _, o := range list {
			if o != n.own {
				s.others[o.PeerID()] = true
			}
		}
	}
	switch {
	case !n.genesis.MayWrite(n.own):
		s.stage, s.why = netstatus.SigningNever, fmt.Sprintf("the genesis document of %q does not allow %v to write", n.genesis.Name, n.own)
	case s.nobodyToAsk():
		s.stage = netstatus.SigningReady
	case n.o.Alone:
		n.log.Warn("signing without checking peers for newer entries of this node's log: if this directory is a copy or a restored backup, this forks the log")
		s.stage = netstatus.SigningReady
	default:
		s.wait()
	}
	return s
}

// nobodyToAsk reports whether no other node can be expected to hold this node's log. A paused node
// cannot tell, because others may have joined after the copy was made.
func (s *headCheck) nobodyToAsk() bool { return s.knowsNoPeer() && s.pause == "" }

// pausedWithoutPeers reports whether the node is paused, as after a restore, and has no peer whose
// answer could end the pause. The caller holds mu.
func (s *headCheck) pausedWithoutPeers() bool { return s.pause != "" && s.knowsNoPeer() }

// knowsNoPeer reports whether there is no peer to ask for the newest entry of this node's log. It
// is always false in an open network, where any stranger may hold the log. It ignores former
// parties, which stay in the peer list although their nodes may never run again.
func (s *headCheck) knowsNoPeer() bool {
	for id := range s.others {
		if !s.hasLeft(id) {
			return false
		}
	}
	return !s.n.genesis.Open
}

// hasLeft reports whether a peer was a party of an earlier network, and is none of this one.
func (s *headCheck) hasLeft(id peer.ID) bool {
	chain := s.n.o.Chain
	for i := 0; chain != nil && i < len(chain.Links); i++ {
		for _, o := range chain.At(i).Named() {
			if o.PeerID() == id {
				return !s.n.genesis.Names(o)
			}
		}
	}
	return false
}

const noPeerHint = ". No peer is configured: list other nodes in bootstrap.json, unless they find this one"

// wait starts a new round of voting. The caller holds mu.
func (s *headCheck) wait() {
	clear(s.knows)
	s.stage = netstatus.SigningWaiting
	if s.needsOperator() || (s.pausedWithoutPeers() && s.confirmable()) {
		s.why = netstatus.DescribePause(s.pause) + ", and cannot tell whether another node has newer records"
		return
	}
	s.why = fmt.Sprintf("waiting for %d of the parties or configured peers to report which entries of this node's log they hold; "+
		"a peer that holds none of a non-empty log counts only as part of a majority", s.wanted())
	if netstatus.MayLackOwnEntries(s.pause) {
		s.why += ". This directory was " + s.pause + `: only if no other node ever had the ledger, start it once with the setting "alone"`
	}
	if len(s.n.configured) == 0 {
		s.why += noPeerHint
	}
}

func frozenWhy(ev *proof.Evidence) string {
	if ev.IsRevocation() {
		return "its key was revoked. Another party has to propose a new key for it"
	}
	return fmt.Sprintf("its own log is frozen at entry %d: %s. Find out who else has this node's key (a copied or restored directory, or a thief), "+
		"and continue with a new identity", ev.Seq(), ev)
}

// MaySign returns nil if the node may sign, and a [*netstatus.NotReadyError] otherwise.
func (n *Network) MaySign() error {
	if err := n.headCheck.check(); err != nil {
		return err
	}
	return nil
}

// ConfirmOnlyCopy ends the wait for peers, on the operator's word that no other copy of this node has
// signed. It returns a [*netstatus.NotReadyError] if the node knows better, or cannot sign for
// another reason.
func (n *Network) ConfirmOnlyCopy() error {
	s := n.headCheck
	s.mu.Lock()
	s.update()
	if s.confirmable() {
		n.twins.dismiss()
		s.twinBelieved = false
		s.becomeReady()
		n.log.Warn("signing without an answer from peers: the operator confirmed that this is the only copy of the node")
	}
	s.mu.Unlock()
	return n.MaySign()
}

// confirmable reports whether the operator may end the node's wait for its peers with
// [Network.ConfirmOnlyCopy], and so let it sign. The operator may not while entries of the node's
// own log are known to be missing or contradicted. If the node is paused, as after a restore, and has
// other parties to ask, enough peers must also have answered. The caller holds mu.
func (s *headCheck) confirmable() bool {
	switch {
	case s.stage != netstatus.SigningWaiting:
		return s.heldBack()
	case s.ownMissing() > 0, s.rival != nil:
		return false
	case s.twinBelieved, len(s.awaited()) > 0:
		return s.enough()
	case s.needsOperator():
		return s.returned == 0 || s.enough()
	}
	return s.returned == 0 && (s.pause == "" || s.knowsNoPeer())
}

// awaited names the parties that a paused node still waits for. The caller holds mu.
func (s *headCheck) awaited() []string {
	if s.pause == "" || s.confirmations() > 0 || s.stage != netstatus.SigningWaiting {
		return nil
	}
	return s.unanswered()
}

// check returns the reason why this node may not sign, or nil. Any stored evidence against its log
// stops signing.
func (s *headCheck) check() *netstatus.NotReadyError {
	ev := s.n.store.EvidenceOf(s.n.own)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.update()

	if ev != nil {
		return &netstatus.NotReadyError{State: netstatus.SigningStopped, Why: frozenWhy(ev)}
	}
	if s.stage == netstatus.SigningReady && !s.heldBack() {
		return nil
	}

	refusal := &netstatus.NotReadyError{State: s.stage, Why: s.why, Confirmable: s.confirmable(), Paused: s.pause}
	refusal.SoleParty = s.needsOperator()
	refusal.Contradicted = s.rival != nil
	missing := s.ownMissing()
	switch awaited := s.awaited(); {
	case s.stage == netstatus.SigningReady:
		refusal.State = netstatus.SigningWaiting
		refusal.Paused = netstatus.PauseTwin
		refusal.Why = s.describeTwinWait()
		refusal.Twin = true
	case s.rival != nil && !s.twinBelieved:
		refusal.Why = s.describeRival()
		refusal.AwaitsRestart = s.rival.settled
	case s.shownEntriesAreLost():
		s.explainLoss(refusal)
	case s.stage != netstatus.SigningWaiting:
	case missing > 0:
		refusal = netstatus.ShortLogError(missing, s.pause)
		refusal.Contradicted = s.rival != nil
		refusal.AwaitsRival = s.n.o.SetAside && len(s.unanswered()) > 0
		if len(awaited) > 0 {
			refusal.Why += ". These parties have not answered: " + strings.Join(awaited, ", ")
		}
	case s.twinBelieved:
		refusal.Why = s.describeTwinWait()
		refusal.Twin = true
	case len(awaited) > 0:
		refusal.Why = netstatus.DescribePause(s.pause) + ", and these parties may have newer records but have not answered: " +
			strings.Join(awaited, ", ")
		if s.hasLapsedVote() {
			refusal.Why += ". Earlier answers no longer count, because a party has reported a rollback of its own"
		}
		if len(s.n.configured) == 0 && !s.enough() {
			refusal.Why += noPeerHint
		}
	case (s.pausedWithoutPeers() || s.needsOperator()) && !refusal.Confirmable:
		refusal.Why = netstatus.DescribePause(s.pause) + ", and another node has returned newer records. " +
			"Once every node with a copy has synced, restart this one, and confirm that it may write"
	}
	return refusal
}

// refresh is like update, but takes mu.
func (s *headCheck) refresh() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.update()
}

// update brings the state up to date with the store and the peers' reports. The caller holds mu.
func (s *headCheck) update() {
	s.followOwnLog()
	s.followOperator()
	s.followTwinReports()
	s.followWithheld()
	if !s.settling && s.decided() {
		s.settling = true
		s.n.running.Go(s.waitForNewerEntries)
	}
}

// decided reports whether a waiting node has all the votes that it needs. The caller holds mu.
func (s *headCheck) decided() bool {
	logIsInDoubt := s.ownMissing() > 0 || s.rival != nil
	if s.stage != netstatus.SigningWaiting || s.twinBelieved || s.needsOperator() || logIsInDoubt {
		return false
	}
	return s.enough() && len(s.awaited()) == 0
}

// followOwnLog updates the state when entries of this node's log arrive from peers or are known to
// exist. Such entries were signed by an earlier run, unless this run has also signed, in which case
// another node has the same key. The caller holds mu.
func (s *headCheck) followOwnLog() {
	own := s.n.store.OwnLog()
	turnedUp := own.Returned > s.returned
	s.returned = own.Returned
	switch {
	case !turnedUp && own.Missing == nil, s.stage == netstatus.SigningStopped:
	case own.Signed > 0:
		s.stage = netstatus.SigningStopped
		s.why = "entries of its own log came from another node, although this one has signed since it started. Stop the other node " +
			"that has this node's key (a copied or restored directory, or a thief), then start this one again"
		s.n.log.Error("another node is signing with this node's key; signing has stopped")
	case s.startedEmpty && !s.startedAsCopy() && !s.n.o.Alone && !s.knowsNoPeer():
		s.startCause = netstatus.PauseRebuilt // this is not the key's first start after all
		s.beginPause(s.startCause)
	case s.stage == netstatus.SigningReady && s.startedAsCopy():
		s.beginPause(s.startCause)
	case s.pause == "" && !s.n.o.Alone && len(s.n.otherParties()) > 0:
		s.startCause = netstatus.PauseCopied // the entries prove a rollback that the files did not show
		s.beginPause(s.startCause)
	case s.stage == netstatus.SigningReady:
		s.n.log.Warn("peers had newer entries of this node's log; asking them again")
		s.wait()
	}

	switch {
	case s.stage == netstatus.SigningWaiting && own.Missing != nil:
		clear(s.knows) // only later answers can show that nobody has the entry any more
		s.compareWithAll()
		s.stage = netstatus.SigningBehind
		s.why = fmt.Sprintf("peers hold entry %d of this node's log, which is missing here: this directory is not the newest. "+
			"The node fetches the missing entries whenever a peer that has them is connected. Keep all parties' nodes running", own.Missing.Seq)
		s.n.log.Warn("peers have newer entries of this node's log; fetching them", "seq", own.Missing.Seq)
	case s.stage == netstatus.SigningBehind && own.Missing == nil:
		s.wait()
		s.compareWithAll()
	}
}

// confirmations returns [Options.Confirmations] if it applies to the current wait, and otherwise 0.
// The caller holds mu.
func (s *headCheck) confirmations() int {
	if s.n.o.FullPause && s.pause != "" {
		return 0
	}
	return s.n.o.Confirmations
}

// wanted returns the least number of votes that the current wait needs. The caller holds mu.
func (s *headCheck) wanted() int { return max(1, s.confirmations()) }

// enough reports whether the votes suffice. The caller holds mu.
func (s *headCheck) enough() bool {
	if s.confirmations() == 0 && s.allPartiesVoted() { // an offline observer must not prolong the wait
		return true
	}

	answered := len(s.knows) + len(s.none)
	if row, _ := s.n.store.Row(s.n.own); row.Size() == 0 {
		// The local log is empty, so a peer that has no entry of it agrees, and counts as a full
		// vote.
		return answered >= s.wanted() || s.nobodyToAsk()
	}

	majorityAnswered := answered >= s.wanted() && answered > len(s.others)/2
	return len(s.knows) >= s.wanted() || s.nobodyToAsk() || majorityAnswered
}

// waitForNewerEntries gives all connected voting peers time to present a newer entry, then enables
// signing.
func (s *headCheck) waitForNewerEntries() {
	begin := time.Now()
	for pause := settleTime; ; pause = settleStep {
		select {
		case <-time.After(pause):
		case <-s.n.ctx.Done():
			return
		}
		silent := 0
		for _, b := range s.n.allNeighbours() {
			if s.others[b.id] && !s.answered(b.id) {
				silent++
			}
		}
		s.mu.Lock()
		s.update()
		switch {
		case !s.decided():
			s.settling = false
			s.mu.Unlock()
			return
		case silent == 0 || time.Since(begin) >= settleMost:
			s.becomeReady()
			s.settling = false
			s.n.log.Info("ready to sign", "confirmed_by", len(s.knows), "without_it", len(s.none), "silent", silent)
			s.mu.Unlock()
			return
		}
		s.mu.Unlock()
	}
}

// underWay reports whether the check still needs answers from peers.
func (s *headCheck) underWay() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stage == netstatus.SigningWaiting || s.stage == netstatus.SigningBehind
}
