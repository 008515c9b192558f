//go:build unix

package simulation

import (
	"fmt"
	"slices"
)

// officeWithVote returns the office if its voting page serves the ballot of the phone's last vote.
func (w *world) officeWithVote() []*machine {
	vote := w.phone.vote
	return only(w.office, vote != nil && vote.network == w.network && w.phoneReads())
}

// saysVoteSafe asks the node whether the phone's last vote is safe or, once the vote is final,
// whether it was counted. It uses the same HTTP routes as the voting page.
func (m *machine) saysVoteSafe() (answer, string) {
	w := m.w
	var card struct {
		Known       []struct{ Decides bool }
		Vote        struct{ Final bool }
		Unconfirmed bool
	}
	if err := w.fetch(w.phone.vote.cardPath(), &card); err != nil {
		return notKnown, err.Error()
	}

	words := fmt.Sprintf("%+v", card)
	switch {
	case len(card.Known) == 0:
		return no, words
	case card.Unconfirmed || !card.Known[0].Decides:
		return notKnown, words
	case !card.Vote.Final:
		return yes, words
	}

	outcome, err := w.fetchOutcome()
	if err != nil || outcome.Verdict == "counting" {
		return notKnown, fmt.Sprint(outcome.Verdict, err)
	}
	return yesIf(outcome.Verdict == "counted"), outcome.Verdict
}

func (m *machine) voteIsSafe() answer {
	w := m.w
	vote := w.phone.vote
	switch {
	case w.facts[fact{kindBallot, vote.title}] == "": // a restore has lost the whole ballot
		return notKnown
	case vote.lost, w.loneVote:
		return no
	case m.inDoubt():
		return notKnown
	}
	return yes
}

// newestBallot returns the title of the newest ballot, or "".
func (w *world) newestBallot() string {
	return slices.Max(append(w.facts.ids(kindBallot), ""))
}

// ballotReaders returns the office, and one partner as an example of the others.
func (w *world) ballotReaders() []*machine {
	if w.newestBallot() == "" || w.office.isDamaged() {
		return nil
	}
	nodes := w.ownNodes()
	return nodes[:min(len(nodes), 2)]
}

func (m *machine) newestTally() (t tally, words string, ok bool) {
	out := m.reply("election", "tally", m.w.newestBallot())
	if out.err != nil {
		return t, out.String(), false
	}
	t = decode[tally](out.stdout)
	return t, fmt.Sprintf("it is %s and %s, with the votes %q and the caveats %v", t.Status, t.Final, t.votes(), t.Caveats), true
}

// saysResultFinal is never "no", because a provisional result may already be final on another node.
func (m *machine) saysResultFinal() (answer, string) {
	t, words, ok := m.newestTally()
	if !ok || t.Status != "closed" || t.Final == "provisional" {
		return notKnown, words
	}
	return yes, words
}

func (m *machine) resultIsFinal() answer {
	w := m.w
	title := w.newestBallot()
	t, _, ok := m.newestTally()
	closed := w.facts[fact{kindBallot, title}] == "closed"

	switch {
	case !ok || t.Status != "closed":
		if closed && !m.inDoubt() {
			return yes
		}
		return notKnown
	case w.office.inDoubt() && w.losesHistory():
		return notKnown
	}
	return yesIf(closed && t.votes() == w.facts[fact{kindVotes, title}])
}

func (m *machine) saysNoVotesLost() (answer, string) {
	t, words, ok := m.newestTally()
	if !ok {
		return notKnown, words
	}
	return yesIf(!slices.Contains(t.Caveats, caveat{"restored"})), words
}

// noVotesLost returns the model's answer to whether the newest ballot has lost no votes. After a
// rollback, a node may warn of lost votes even if none were lost, because it cannot tell. The model
// accepts any reply in that case.
func (m *machine) noVotesLost() answer {
	w := m.w
	title := w.newestBallot()
	rolledBack := slices.ContainsFunc(w.parties(), func(party *machine) bool { return party.rolledBack })

	switch {
	case w.lostVotes[title] && m == w.office:
		return no
	case rolledBack, w.facts[fact{kindGap, title}] != "":
		return notKnown
	}
	return yes
}

// losesHistory reports whether a rollback of the office loses records for good.
func (w *world) losesHistory() bool { return len(w.partners) == 0 && w.auditor == nil }
