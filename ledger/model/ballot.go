package model

// The claims about the end of a ballot. A tally has a vote if it counts that vote or a later one of
// the same card.
const (
	SafeInResult      Claim = "a vote that was reported safe is in the backed close"
	SafeInAnyClose    Claim = "a vote that was reported safe is in every valid close"
	SafeInAgreed      Claim = "a vote that was reported safe is in a result that officers sign after a closing"
	SafeInUnannounced Claim = "a vote that was reported safe is in a result that officers sign without a closing"
	OneClose          Claim = "at most one close is backed, as a certified one must be"
	LateVoteLost      Claim = "a vote that is stored after k views never counts"
)

// Ballot is the end of a ballot with one card. The definition, the registration and the opening are
// confirmed before it starts. ballot_steps.go has the steps.
type Ballot struct {
	*Network
	Budget int // limits the entries of a Byzantine party, on both branches together

	// TwoVotes lets the card vote again. The carrier may receive the two votes in either order.
	TwoVotes bool
	// NoReplacing makes the count refuse the second vote if it has the first.
	NoReplacing bool
	// RegistrarLost means that there is never a close. Instead, the last party writes the entry at which
	// the officers sign the result.
	RegistrarLost bool

	// BackedIsEnough plants a bug: a backed vote is taken for a confirmed one.
	BackedIsEnough bool
	// TrustsRegistrar plants a bug: a closing or close can make a vote safe although it is not backed.
	TrustsRegistrar bool
	// SkipsViews plants a bug: officers sign at an entry from before the closing.
	SkipsViews bool
}

// The roles of the first two parties.
const (
	registrar = 0
	carrier   = 1 // stores the card's votes
)

// BallotState is a history, and what the voter has been told. The voter asks after every entry.
type BallotState struct {
	History
	Told Set // the votes that a node has reported as safe
}

// Votes returns the card's votes.
func (h *History) Votes() Set { return h.Of(Record) | h.Of(SecondVote) }

// Tally is the count at an entry.
type Tally struct {
	Closing Set  // has at most one element
	Viewed  bool // k cosigners have a view of the closing
	Valid   bool // the entry would be a valid close (rule V21)
	Votes   Set  // those that are counted or superseded
}

// TallyAt counts the past of the entry in a slot (rules V4, V13 and V21).
func (m *Ballot) TallyAt(h *History, slot int) Tally {
	past := h[slot].Past
	line := h[slot].Vouches
	if h[slot].Kind != Close {
		line = m.Backed(h, past)
	}
	closing := line & h.Of(Closing)

	viewed := m.quorum(past, func(s int) Set { return h[s].Views })
	inTime := m.quorum(past, func(s int) Set {
		if h.before(h[s]).Views&closing != 0 {
			return 0
		}
		return h[s].Vouches
	})
	return Tally{
		Closing: closing,
		Viewed:  closing&viewed != 0,
		Valid:   closing&viewed&inTime != 0,
		Votes:   m.accepted(h, inTime),
	}
}

// accepted returns the votes among some entries that are within the ballot's limit (rule V19).
func (m *Ballot) accepted(h *History, entries Set) Set {
	if first := entries & h.Of(Record); m.NoReplacing && first != 0 {
		return first
	}
	return entries & h.Votes()
}

// Domain returns the domain of a node that holds the whole history, and so has evidence of any fork.
func (m *Ballot) Domain(h *History) Set { return m.Live(h, m.Forked(h, h.Written())) }

// Safe returns the votes that a node with the whole history calls safe (rule V24).
func (m *Ballot) Safe(h *History) Set {
	domain := m.Domain(h)
	backed := m.Backed(h, domain)
	votes := backed & h.Votes()
	if votes == 0 {
		return 0
	}
	if !m.BackedIsEnough {
		votes &= m.Confirmed(h, domain)
	}
	if m.TrustsRegistrar {
		backed = domain
	}

	if closes := backed & h.Of(Close); closes != 0 {
		return votes & m.TallyAt(h, closes.first()).Votes
	}

	votes &= m.accepted(h, domain)
	closings := domain & h.Of(Closing)
	switch {
	case closings == 0:
		return votes
	case closings&backed == 0:
		return 0
	}
	return votes & m.TallyAt(h, (closings&backed).first()).Votes
}

// Broken implements [System].
func (m *Ballot) Broken(s BallotState) []Claim {
	h := &s.History
	closes := h.Of(Close)
	chosen := h.Of(Chosen)

	var omitting Set // the tallies that lack a vote which was reported safe
	late := false
	for slot := range (closes | chosen).All() {
		tally := m.TallyAt(h, slot)
		if !tally.Votes.Contains(s.Told) {
			omitting |= one(slot)
		}
		for vote := range tally.Votes.All() {
			late = late || tally.Closing&m.viewedWithout(h, vote) != 0
		}
	}

	backedCloses := closes & m.Backed(h, h.Written())
	announced := m.announced(h)
	return failing(
		check{SafeInResult, omitting&backedCloses == 0},
		check{SafeInAnyClose, omitting&closes == 0},
		check{SafeInAgreed, omitting&chosen == 0 || !announced},
		check{SafeInUnannounced, omitting&chosen == 0 || announced},
		check{OneClose, backedCloses.Len() <= 1},
		check{LateVoteLost, !late},
	)
}

// announced reports whether a node with the whole history holds a closing.
func (m *Ballot) announced(h *History) bool { return m.Domain(h)&h.Of(Closing) != 0 }

// viewedWithout returns the closings that have k views without a vote in their pasts. The vote may
// have been stored after all of those views.
func (m *Ballot) viewedWithout(h *History, vote int) Set {
	return m.quorum(h.Written(), func(slot int) Set {
		if h[slot].Past.Has(vote) {
			return 0
		}
		return h[slot].Views
	})
}
