package casting

import (
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/node/apps/ballots"
)

// refuseIneffective refuses an action that the count would not carry out. The vote may be nil.
func refuseIneffective(d *election.Definition, vote *livetally.VoteState, action election.Action) *Refusal {
	votes := action == election.ActionCast || action == election.ActionUncast
	switch {
	case vote == nil || action == election.ActionChallenge:
		return nil
	case vote.Source == livetally.LaterCard, vote.Replaced && action == election.ActionWithdraw:
		return refuse(RefusedReplaced, "%s", ended[RefusedReplaced])
	case votes && vote.Left == 0:
		return refuse(RefusedLimit, "the card's vote cannot be changed any more: in this ballot %s", ballots.Replaceable(d.Overwrite))
	case action == election.ActionUncast && d.Meeting != nil && (vote.Inherited() || vote.Action != election.ActionCast):
		return refuse(RefusedInherited, "this card has not checked in: to leave, first check in with it, or ask staff to check you out")
	case action == election.ActionUncast && vote.Inherited():
		return refuse(RefusedInherited,
			"a vote from before this card was issued still counts, and this card cannot take it back: to replace it, vote with this card")
	}
	return nil
}

// Obstacle returns the refusal that an action would meet, as far as the paper shows, or nil. Clients
// call it before the voter signs.
func (p *Paper) Obstacle(action election.Action) *Refusal {
	if p.Ended != "" && action != election.ActionChallenge {
		return RefuseEnded(p.Definition, p.Ended, p.Deadline)
	}
	return refuseIneffective(p.Definition, p.Vote, action)
}

// Deciding returns the card's statement that determines the voter's vote, or nil.
func (p *Paper) Deciding() *Known {
	for i := range p.Known {
		if p.Vote != nil && p.Known[i].Statement.ID() == p.Vote.Event {
			return &p.Known[i]
		}
	}
	return nil
}
