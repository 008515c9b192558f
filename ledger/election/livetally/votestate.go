package livetally

import (
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
)

// VoteState describes how a voter's vote is counted, as seen from one of the voter's cards.
type VoteState struct {
	// Action is the cast, uncast or withdrawal that decides. It is empty if there is none.
	Action election.Action `json:"action,omitempty"`
	Source Source          `json:"source,omitempty"`
	// Event identifies the deciding statement if this card signed it.
	Event ledger.Hash `json:"event,omitzero"`
	// Left is how many more casts and uncasts the count accepts from this card, or -1 without a limit.
	Left int `json:"left"`
	// Replaced is set as soon as a replacement of the card is stored, even before it is backed.
	Replaced bool `json:"replaced,omitempty"`
	// Closing means that the registrar has ended the voting, so the deadline can no longer move.
	Closing bool `json:"closing,omitempty"`
	// Final means that no further statement can change the state.
	Final bool `json:"final,omitempty"`
	// Stopped means that the ballot is an item that was abandoned, in which no vote counts.
	Stopped bool `json:"stopped,omitempty"`
}

// Source says which of a voter's registrations decides.
type Source string

// The sources.
const (
	ThisCard    Source = "this"
	EarlierCard Source = "earlier" // a card or desk that this card replaced
	LaterCard   Source = "later"   // a card or desk that replaced this card
)

// Inherited reports whether a vote from before the card was issued counts. The card can replace that
// vote, but cannot take it back.
func (v *VoteState) Inherited() bool {
	return v.Action == election.ActionCast && v.Source == EarlierCard
}

// VoteOf returns the state of a card's voter, or nil if the card is not on the roll. Until the ballot
// is closed it counts all stored entries, as the close will once cosigners have backed them.
func (e *Elections) VoteOf(ctx context.Context, def *election.Definition, card election.CardKey) (*VoteState, error) {
	var voter election.VoterState
	err := e.count(ctx, countKey{def.ID, true}, nil, func(l *election.Live) (err error) {
		voter, err = l.Voter(card)
		return err
	})
	if err != nil || voter == nil {
		return nil, err
	}

	course, err := e.Course(ctx, def.ID)
	if err != nil {
		return nil, err
	}
	final, err := e.finalResult(ctx, def, course)
	if err != nil {
		return nil, err
	}
	if final != nil {
		voter = election.VoterIn(final.Registrations, voter[0].VoterID)
	}
	item, err := e.Item(ctx, def)
	if err != nil {
		return nil, err
	}

	state := newVoteState(voter, card, def.Overwrite)
	state.Closing = course.Closing != nil
	state.Stopped = item != nil && item.Abandoned(final)
	state.Final = final != nil || state.Stopped
	return state, nil
}

// newVoteState describes a voter as seen from a card. A card that is not among the voter's
// registrations was issued too late for the close, and is therefore the newest.
func newVoteState(voter election.VoterState, card election.CardKey, overwrite int) *VoteState {
	state := &VoteState{Left: -1}
	own := len(voter)
	for i, r := range slices.Backward(voter) {
		if r.Card != card {
			continue
		}
		own = i
		state.Replaced = r.Replaced != nil
		if overwrite >= 0 {
			state.Left = max(0, overwrite+1-r.Used)
		}
		break
	}

	for i, r := range voter {
		if !r.Decides || r.Stands == "" {
			continue
		}
		state.Action = r.Stands
		switch {
		case i < own:
			state.Source = EarlierCard
		case i > own:
			state.Source = LaterCard
		default:
			state.Source = ThisCard
			state.Event = r.Holding
		}
	}
	return state
}

// finalResult returns the result that the trustees decrypt, or else that of the backed close. It
// returns nil if there is neither.
func (e *Elections) finalResult(ctx context.Context, def *election.Definition, course *Course) (*election.Result, error) {
	closes, err := e.validCloses(ctx, def.ID, course)
	if err != nil {
		return nil, err
	}
	sums, err := e.NamedSums(ctx, def)
	switch {
	case err != nil:
		return nil, err
	case len(sums) > 0:
		return e.resultOfSum(ctx, def, sums[0], closes)
	}
	return e.bindingClose(closes), nil
}
