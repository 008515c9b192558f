package election

import "slices"

// VoterState holds the registrations of one voter, oldest first. Each replaced the one before it.
type VoterState []RegState

// Voter returns the state of the voter who was issued a card, or nil if the card is not on the roll.
// It fails like [Live.Brief].
func (l *Live) Voter(card CardKey) (VoterState, error) {
	t, err := l.current()
	if err != nil {
		return nil, err
	}
	n := t.ofCard(card)
	if n < 0 || t.regs[n].voter < 0 {
		return nil, nil
	}

	return t.voterState(t.regs[n].voter), nil
}

// CastTogether returns the other voters whose votes are cast by the same person as a card's: the
// card's proxy holder, and everybody whom that person represents. It fails like [Live.Brief].
func (l *Live) CastTogether(card CardKey) (others []VoterState, err error) {
	t, err := l.current()
	if err != nil {
		return nil, err
	}
	own := t.ofCard(card)
	if own < 0 || t.regs[own].voter < 0 {
		return nil, nil
	}
	person := t.def.CastBy(t.regs[own].Registration)
	if t.holds[person] == 0 {
		return nil, nil
	}

	for n := range t.regs {
		r := &t.regs[n]
		isOther := r.voter != t.regs[own].voter && t.def.CastBy(r.Registration) == person
		if isOther && t.active(r.VoterID) == int32(n) {
			others = append(others, t.voterState(r.voter))
		}
	}
	return others, nil
}

func (t *tally) voterState(voter int32) VoterState {
	t.paperOf(voter) // resolves this voter without verifying the proofs of all others

	var state VoterState
	for n := t.voters[voter].newest; n >= 0; n = t.regs[n].older {
		state = append(state, t.state(n))
	}
	slices.Reverse(state)
	return state
}

// VoterIn selects a voter's registrations from a list that is in the order of the registrar's log.
func VoterIn(registrations []RegState, voterID string) (state VoterState) {
	for i := range registrations {
		if r := &registrations[i]; r.VoterID == voterID && r.Class != OffRoll {
			state = append(state, *r)
		}
	}
	return state
}

// Deciding returns the registration that determines the voter's vote. It is zero for an empty state.
func (v VoterState) Deciding() RegState {
	for _, r := range v {
		if r.Decides {
			return r
		}
	}
	return RegState{}
}

// ReplacementRevivesVote reports whether the voter has withdrawn, and an older vote would count again
// if their registration were replaced. A withdrawal decides only on the newest registration.
func (v VoterState) ReplacementRevivesVote() bool {
	if v.Deciding().Stands != ActionWithdraw {
		return false
	}
	for _, r := range slices.Backward(v) {
		status := regStatus{annulled: r.Annulled, withdrawn: r.Stands == ActionWithdraw}
		if r.Stands == "" {
			status.last = -1
		}
		if status.decides(false) {
			return r.Stands == ActionCast
		}
	}
	return false
}
