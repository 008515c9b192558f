package model

import "fmt"

// The claims about a handover.
const (
	OneSuccessor   Claim = "at most one successor is certified"
	KeepsConfirmed Claim = "a certified cut keeps every confirmed entry"
	CanFinish      Claim = "once an honest signer has sealed, the honest signers can finish"
)

// Handover follows rules R1 to R7 of docs/design/handover.md. A record, once written, can reach any
// signer at any time or never. So a step may rely on a record's existence, but no signer can be
// relied on to know of one. A restart changes nothing, because every step is durable.
//
// Signers are numbered from 0, and proposal p is made by signer p. handover_steps.go has the steps.
type Handover struct {
	Signers, Quorum int
	// Byzantine has at most one signer. It approves, vouches, seals and signs whatever helps to break
	// a safety claim, and is silent where that breaks CanFinish.
	Byzantine Set
	// Rivals lets signers 0 and 1 make and withdraw proposals. Otherwise all have approved proposal 0
	// at the start, and a member has written a record that they may confirm.
	Rivals bool
	// Force lets administrators approve a proposal while another that they approved is pending.
	Force bool
	// Losses is how many signers may stop for good, and Restores how many may return to a backup from
	// before their seal.
	Losses, Restores int
	// Override lets a restored signer write without waiting for the others' answers.
	Override bool
	// LosesEntries means that a restored signer cannot reproduce its cut, because no other node has all
	// of its entries.
	LosesEntries bool

	// FollowsLostCut plants a bug: a signer that has signed must take over, even if nobody has its cut.
	FollowsLostCut bool
	// WritesAfterSeal plants a bug: it drops rule R3.
	WritesAfterSeal bool

	finishes map[HandoverState]bool // caches canFinish
}

// Progress is how far a signer's log goes.
type Progress uint8

// The stages of a signer's log.
const (
	Active Progress = iota
	Sealed
	Signed
)

// signer is the state of one signer's node.
type signer struct {
	approved Set // proposals
	backers  Set // the signers that vouch for the member's record in the past of this signer's log
	holds    Set // the cuts on its disk
	progress Progress
	heard    Progress // how much of its log another honest signer is known to hold
	lost     bool
}

// cut is an assembled final ledger. Signer i assembles cuts 2i and 2i+1, which all differ.
type cut struct {
	exists     bool
	proposal   uint8
	keeps      bool // the member's record is backed in this cut
	signatures Set  // signers
}

// AssemblerOf returns the signer that assembles a cut.
func AssemblerOf(cut int) int { return cut / 2 }

// HandoverState is the state of the signers, and the records that exist.
type HandoverState struct {
	signers             [4]signer
	cuts                [8]cut
	seals               [proposals]Set // the signers that have sealed each proposal
	sealBackers         [4]Set         // by signer: the record's backers in the past of its first seal
	proposed, withdrawn Set            // proposals
	named               int8           // the signer that the administrators name by R7, or nobody
	losses, restores    uint8
}

const (
	proposals = 2 // the most that are ever made
	nobody    = -1
)

// Action is the kind of a [HandoverStep].
type Action string

// The actions.
const (
	Propose   Action = "proposes"
	Withdraw  Action = "withdraws"
	Approve   Action = "approves"
	Vouch     Action = "cites the record"
	Confirm   Action = "sees the record backed"
	Seal      Action = "seals"
	Assemble  Action = "assembles and signs"
	Fetch     Action = "fetches"
	Reproduce Action = "reproduces"
	Sign      Action = "signs"
	Name      Action = "is named to take over"
	Lose      Action = "stops for good"
	Restore   Action = "is restored"
)

// HandoverStep is an action of one signer.
type HandoverStep struct {
	Signer   int
	Action   Action
	Proposal int
	Cut      int
	Seals    Set      // for Assemble: whose seals the cut holds
	Survives Progress // for Lose and Restore: what the other honest signers hold of its log
}

func (s HandoverStep) String() string {
	text := fmt.Sprintf("%c %s", 'a'+s.Signer, s.Action)
	switch s.Action {
	case Propose, Withdraw, Approve, Seal:
		text += fmt.Sprintf(" proposal %d", s.Proposal)
	case Assemble:
		text += fmt.Sprintf(" cut %d, with the seals of", s.Cut)
		for i := range s.Seals.All() {
			text += fmt.Sprintf(" %c", 'a'+i)
		}
	case Fetch, Reproduce, Sign:
		text += fmt.Sprintf(" cut %d", s.Cut)
	case Lose, Restore:
		text += "; the others hold " + [...]string{"no seal of it", "its seal", "its seal and signature"}[s.Survives]
	}
	return text
}

// isQuorum reports whether some signers are a quorum together with the Byzantine one.
func (m *Handover) isQuorum(signers Set) bool { return (signers | m.Byzantine).Len() >= m.Quorum }

// backs reports whether the signers that vouch for the member's record are a quorum.
func (m *Handover) backs(backers Set) bool { return backers.Len() >= m.Quorum }

// running returns the signers that are honest and have not stopped for good.
func (m *Handover) running(s *HandoverState) (signers Set) {
	for i := range m.Signers {
		if !s.signers[i].lost {
			signers |= one(i)
		}
	}
	return signers &^ m.Byzantine
}

// served returns the cuts that running signers hold.
func (m *Handover) served(s *HandoverState) (cuts Set) {
	for i := range m.running(s).All() {
		cuts |= s.signers[i].holds
	}
	return cuts
}

// Certified returns the cuts whose successors have the signatures of a quorum.
func (m *Handover) Certified(s HandoverState) (cuts Set) {
	for c, cut := range s.cuts {
		if cut.exists && m.isQuorum(cut.signatures) {
			cuts |= one(c)
		}
	}
	return cuts
}

// Keeps reports whether the member's record is backed in a cut; see [Handover.Rivals].
func (s HandoverState) Keeps(cut int) bool { return s.cuts[cut].keeps }

// Broken implements [System].
func (m *Handover) Broken(s HandoverState) []Claim {
	certified := m.Certified(s)
	kept := true
	for c := range certified.All() {
		kept = kept && s.Keeps(c)
	}

	var sealed, confirmers Set
	for i, signer := range s.signers {
		if signer.progress > Active {
			sealed |= one(i)
		}
		if m.backs(signer.backers) || m.backs(s.sealBackers[i]) {
			confirmers |= one(i)
		}
	}

	return failing(
		check{OneSuccessor, certified.Len() <= 1},
		check{KeepsConfirmed, kept || !m.isQuorum(confirmers)},
		check{CanFinish, sealed&m.running(&s) == 0 || m.canFinish(s)},
	)
}

// canFinish reports whether, without further faults and without the Byzantine signer, some steps lead
// to a certified successor whose cut a running signer holds.
func (m *Handover) canFinish(s HandoverState) (can bool) {
	for c := range m.served(&s).All() {
		if s.cuts[c].signatures.Len() >= m.Quorum {
			return true
		}
	}

	s.forgetRecord()
	s.named = nobody
	if can, known := m.finishes[s]; known {
		return can
	}

	try := func(_ HandoverStep, next HandoverState) { can = can || m.canFinish(next) }
	for i := range m.running(&s).All() {
		t := turn{Handover: m, state: s, signer: i, calm: true, yield: try}
		t.complete()
	}

	if m.finishes == nil {
		m.finishes = map[HandoverState]bool{}
	}
	m.finishes[s] = can
	return can
}

// forgetRecord clears all state about the member's record, so that states that differ only in that
// respect become equal.
func (s *HandoverState) forgetRecord() {
	for i := range s.signers {
		s.signers[i].backers = 0
		s.sealBackers[i] = 0
	}
	for c := range s.cuts {
		s.cuts[c].keeps = false
	}
}
