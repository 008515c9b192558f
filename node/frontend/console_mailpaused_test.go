package frontend_test

import "testing"

func TestCardIsNotOnItsWayWhileSendingIsPaused(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	l.badLogin.Store(true)
	l.post(ballot + "/mail/send?kind=card")
	l.showsProgress(ballot, "Sending is paused.")
	l.page(ballot+"/mail?kind=card", "Sending is paused", "Sending 2 emails")

	for _, page := range []string{
		l.post(ballot+"/add", "name", "Fay", "email", "fay@example.org"),
		l.post(ballot+"/proxy", "voter", "Cem", "holder", "Ben", "sure", "yes"),
	} {
		wantUnseen(t, l.page(page, "has not been sent yet"), "on its way")
	}
}
