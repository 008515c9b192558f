package ballots

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/sealed"
	"pyvnode/node/base/problem"
)

// hintRecorded is the way out of a refusal to make a vote secret.
const hintRecorded = "to publish each voter's choice instead, make it a recorded vote"

// withSecrecy returns the draft with its secrecy spelled out. A draft that chooses neither becomes
// secret if byDefault is set, and recorded otherwise. Only a user's input goes through here: a stored
// draft without trustees has always meant a recorded vote.
func (d *BallotDraft) withSecrecy(byDefault bool) (*BallotDraft, error) {
	out := *d
	switch {
	case d.Sealed != nil && d.Recorded:
		return nil, problem.Refuse(problem.ClassUsage, "bad-draft", "choose one", "a vote cannot be both sealed and recorded")
	case d.Meeting != nil && d.Recorded:
		return nil, problem.Refuse(problem.ClassUsage, "bad-draft", "", "a meeting is not recorded as a whole: its items can be").
			Try(problem.GiveOption, "none-secret")
	case d.Meeting != nil, d.Sealed != nil, d.Recorded:
	case !byDefault:
		out.Recorded = true
	case d.needsRecording() != "":
		return nil, cannotBeSecret(d.needsRecording())
	default:
		out.Sealed = new(DraftSealed)
	}
	return &out, nil
}

// withSecrecy is [BallotDraft.withSecrecy] for an item of the meeting.
func (m *sitting) withSecrecy(d *BallotDraft, byDefault bool) (*BallotDraft, error) {
	if m.Meeting.Secret { // there is no choice
		return d, nil
	}
	return d.withSecrecy(byDefault)
}

// needsRecording names the part of a draft that a secret ballot cannot have, or returns "".
func (d *BallotDraft) needsRecording() string {
	switch {
	case d.Original:
		return "the original server's programs cannot encrypt votes"
	case len(d.Desks) > 0 || d.Voters == string(election.ByDesk):
		return "a desk cannot encrypt votes"
	case slices.ContainsFunc(d.Questions, func(q DraftQuestion) bool { return q.Rule != "" }):
		return "rankings cannot be counted in secret"
	}
	return ""
}

// refuseWithoutTrustees refuses a secret ballot that leaves its trustees to a network that has none.
func (d *BallotDraft) refuseWithoutTrustees(rules *ledger.Rules) error {
	if d.Sealed == nil || len(d.Sealed.Trustees) > 0 || OneParty(rules) || len(rules.Cosigners) >= sealed.MinTrustees {
		return nil
	}
	return problem.Refuse(problem.ClassUsage, "not-secret", "name the trustees who share its key; or, "+hintRecorded,
		"a secret ballot needs at least %d trustees, and this network has too few cosigners", sealed.MinTrustees).
		Try(problem.GiveOption, "recorded")
}

func cannotBeSecret(why string) error {
	return problem.Refuse(problem.ClassUsage, "not-secret", hintRecorded, "this vote cannot be secret, because %s", why).
		Try(problem.GiveOption, "recorded")
}
