package electioncmd

import (
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
)

// warnOfEffect tells the voter, before they sign, if the action will not do all that it promises.
func (v *voteCommand) warnOfEffect(p *casting.Paper) {
	if refused := p.Obstacle(v.action); refused != nil {
		v.Talk("warning: %s", refused.Message)
		return
	}
	if p.Definition.Meeting != nil || (v.action != election.ActionCast && v.action != election.ActionUncast) {
		return
	}

	switch {
	case p.Vote == nil: // the card is not on the roll
	case v.action == election.ActionUncast && p.Vote.Action != election.ActionCast:
		v.Talk("You have no vote to take back.")
	case p.Vote.Left == 1:
		v.Talk("In this ballot %s: after this, the card cannot vote again.", ballots.Replaceable(p.Definition.Overwrite))
	}
}

// warnOfOtherVote warns if the card's own statements do not decide the vote, because the item was
// stopped or because the voter used an earlier or later card or desk.
func (v *voteCommand) warnOfOtherVote(p *casting.Paper) {
	switch {
	case p.Vote == nil || p.Definition.Meeting != nil:
	case p.Vote.Stopped:
		v.Talk("warning: this item was stopped, so no vote in it counts")
	case p.Vote.Inherited():
		v.Talk("warning: a vote from before this card was issued still counts")
	case p.Vote.Source == livetally.LaterCard:
		v.Talk("warning: this card's vote does not count, because the card or desk that replaced it was used")
	}
}
