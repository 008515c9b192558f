package announce

import (
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce/sentence"
)

// Deadline says when voting ends. Once that time has passed, the first sentence is a warning. There is no
// sentence without a deadline, or after the organiser has ended the voting.
func Deadline(b *ballots.BallotStatus) []Sentence {
	d := b.Definition
	when := sentence.Schedule{Text: d.Closes, Zone: d.Zone}
	switch {
	case b.Phase != election.PhaseDefined && b.Phase != election.PhaseOpen:
		return nil
	case b.ClosingHeld && slices.ContainsFunc(b.Caveats, ballots.IsRestore): // the caveat gives the reason
		return []Sentence{sentence.Say(sentence.Warning, "on-hold", "When", when)}
	case b.ClosingHeld:
		return []Sentence{sentence.Say(sentence.Warning, "on-hold", "When", when), say("held")}
	case b.DeadlinePassed():
		return []Sentence{sentence.Say(sentence.Warning, "closed", "When", when), say("not-counted")}
	case b.Overdue():
		return []Sentence{sentence.Say(sentence.Warning, "overdue", "When", when), say("stays-open")}
	}
	return sentence.Deadline(when, d.ClosesItself())
}

// Zone returns the name of a ballot's time zone: its own, or that of its meeting. If it is empty, the
// organisation's zone applies. The item is nil outside a meeting.
func Zone(d *ballots.BallotDraft, item *ballots.ItemFacts) string {
	if d.Zone == "" && item != nil {
		return item.Zone
	}
	return d.Zone
}
