package frontend_test

import (
	"net/http"
	"testing"
)

// clickTwice submits the form of a page twice. It checks that both clicks lead to the same page.
func (l *laptop) clickTwice(page, action string, edits ...string) {
	l.t.Helper()
	form := l.page(page).FilledForm(l.t, edits...)
	first := l.post(action, form...)
	if second := l.post(action, form...); second != first {
		l.t.Errorf("%s: the first click leads to %s, and the second to %s", action, first, second)
	}
	l.page(first)
}

func TestDoubleClickAddsAMemberOnce(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	add := ballot + "/add"

	l.emailsOf(1, func() { l.clickTwice(add, add, "name", "Fay", "email", "fay@example.org") })
	l.page(ballot+"/voters", "6 members")
	l.clickTwice("/members/new", "/members/new", "name", "Gus")
	l.page("/members", "7 members")

	// The same values in a fresh form are no double click.
	l.Post(l.officer, add, l.page(add).FilledForm(t, "name", "Fay", "email", "fay@example.org")...).
		Want(t, http.StatusUnprocessableEntity, "Fay can already vote")
	l.Post(l.officer, "/members/new", l.page("/members/new").FilledForm(t, "name", "Gus")...).
		Want(t, http.StatusUnprocessableEntity, "already on the list")
}

func TestDoubleClickOnAStepShowsNoError(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	l.clickTwice(withdrawalOf(l.voterPage(ballot, "Ada")), ballot+"/do/withdraw")
	l.clickTwice(ballot+"/do/open", ballot+"/do/open")
	l.clickTwice(ballot+"/do/closing", ballot+"/do/closing")
	l.WaitFor(l.officer, ballot, "See the result")
}
