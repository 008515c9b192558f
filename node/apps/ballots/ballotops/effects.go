package ballotops

import (
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem/ignored"
)

// These requests serve several actions, and each action reads only some of their fields.

func ballotEffects(a *ballots.Act) ignored.Effects {
	is := func(actions ...election.Action) bool { return slices.Contains(actions, a.Action) }
	return ignored.Effects{
		"ballot":         !is(election.ActionDefine),
		"draft":          is(election.ActionDefine, ballots.ActionAmend),
		"register":       is(election.ActionRegister),
		"decide":         is(election.ActionDecide),
		"voter":          is(election.ActionCast, election.ActionUncast, election.ActionWithdraw),
		"chosen":         is(election.ActionCast),
		"code":           is(election.ActionChallenge),
		"text":           is(election.ActionChallenge),
		"at":             is(election.ActionResult, election.ActionCertify, election.ActionCountSum),
		"no_wait":        is(election.ActionClose),
		"registrar_lost": is(election.ActionCountSum),
		"without_voters": is(election.ActionOpen),
		"accept_risk":    is(election.ActionOpen, election.ActionCountSum),
		"closes":         is(election.ActionReschedule),
		"zone":           is(election.ActionReschedule),
		"autoclose":      is(election.ActionReschedule),
	}
}

func registrationEffects(r *ballots.Registering) ignored.Effects {
	return ignored.Effects{"card": !r.NewCard, "desk": !r.NewCard && r.Card == "", "in_person": r.Proxy == ""}
}

// setByMeeting lists the fields of an item's draft that its meeting decides.
var setByMeeting = ignored.Fields("uuid", "voters", "desks", "opens", "closes", "zone", "autoclose", "weights", "late", "original",
	"personal", "test", "contact", "proxies", "meeting", "item", "members", "number")

func chairEffects(c *ballots.Chairing) ignored.Effects {
	is := func(actions ...ballots.ChairAction) bool { return slices.Contains(actions, c.Action) }
	opens := is(ballots.ChairOpen, ballots.ChairAnnounce, ballots.ChairRunOff)
	return ignored.Effects{
		"item":           !is(ballots.ChairAdd, ballots.ChairTopic, ballots.ChairDoor, ballots.ChairNote, ballots.ChairEnd),
		"before":         is(ballots.ChairAdd, ballots.ChairTopic, ballots.ChairMove),
		"drafts":         is(ballots.ChairAdd, ballots.ChairEdit),
		"text":           is(ballots.ChairTopic, ballots.ChairNote, ballots.ChairWithdraw, ballots.ChairAmend, ballots.ChairRestate),
		"about":          is(ballots.ChairNote),
		"question":       is(ballots.ChairRunOff),
		"door":           is(ballots.ChairDoor),
		"without_quorum": opens,
		"accept_risk":    is(ballots.ChairOpen, ballots.ChairRunOff),
		"amount":         is(ballots.ChairAmend, ballots.ChairRestate),
		"by":             opens,
		"figures":        is(ballots.ChairClose),
		"declared":       is(ballots.ChairClose),
	}
}
