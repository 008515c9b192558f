package frontend_test

import (
	"net/http"
	"strings"
	"testing"
)

// withdrawalOf returns the path that confirms the withdrawal of a voter, given the path of their page.
func withdrawalOf(voterPage string) string {
	return strings.Replace(voterPage, "/voter/", "/do/withdraw?voter=", 1)
}

func TestObjectionIsNotCalledARemoval(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft("cards", "paper"))) // a secret ballot
	ada := l.voterPage(ballot, "Ada")
	l.page(ada, "Object to their vote")

	wantUnseen(t, l.page(withdrawalOf(ada), "<h1>Object to their vote", "their vote counts"), "Remove this member")
	l.Step(l.officer, withdrawalOf(ada))

	history := l.page(ada, "The organiser objected", "warns if it could have changed the outcome")
	for _, wrong := range []string{"Withdrawn", "totals without", "Object to their vote"} {
		wantUnseen(t, history, wrong)
	}

	// The count keeps the objection when the card is replaced, so the list must too.
	l.post(ada+"/card", "sure", "yes")
	l.Post(l.officer, ballot+"/voters", "find", "Ada").Want(t, http.StatusOK, "Disputed")
	wantUnseen(t, l.Post(l.officer, ballot+"/voters", "find", "Ben"), "Disputed")
}

func TestRemovalIsNotCalledAnObjection(t *testing.T) {
	t.Parallel()
	l, ballot, _ := newDeskVote(t)
	ada := l.voterPage(ballot, "Ada")
	l.removeVoter(ballot, "Ada")
	wantUnseen(t, l.page(ada, "Removed from the vote"), "Withdrawn")

	// The organiser's own desk can withdraw its voters after the opening too.
	l.Step(l.officer, ballot+"/do/serve")
	l.Step(l.officer, ballot+"/do/open")
	ben := l.voterPage(ballot, "Ben")
	wantUnseen(t, l.page(ben, "Withdraw for good"), "Object to their vote")
	l.page(withdrawalOf(ben), "Ben withdraws, for good")
}
