package frontend_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"pyvnode/node/nodetest/webtest"
)

var voterMention = regexp.MustCompile(`(?i)voter [0-9a-f]{8}-|registration [0-9a-f]{12}`)

// wantNames fails if a page speaks of a member by an ID.
func wantNames(t *testing.T, page webtest.Answer) {
	t.Helper()
	if id := voterMention.FindString(page.Text); id != "" {
		t.Errorf("the page says %q", id)
	}
}

// newProxyVote returns the path of a vote whose members can each hold one proxy.
func newProxyVote(t *testing.T) (*laptop, string) {
	l := newLaptop(t)
	ballot := l.DefineVote(l.officer, "title", "Chair", "q0-list", "Ana\nBo", "votes", "recorded", "proxies", "1")
	l.post(ballot+"/list/enter", "source", "members")
	l.WaitFor(l.officer, ballot, "5 members can vote.")
	return l, ballot
}

func TestAppointingAProxyMovesAnEmailedCard(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	l.post(ballot + "/mail/send?kind=card")
	l.WaitFor(l.officer, ballot, "2 cards emailed.")

	form := []string{"voter", "Ada", "holder", "Ben", "email", "yes"}
	wantNames(t, l.Post(l.officer, ballot+"/proxy", form...).
		Want(t, http.StatusOK, "Ben holds the vote of Ada", "a new one replaces it", "ben@example.org", "Appoint and email the card"))
	done := l.Post(l.officer, ballot+"/proxy", append(form, "sure", "yes")...)
	l.page(lastPage(t, done), "The card is on its way to the proxy.")

	for len(l.smtp.Messages()) < 5 { // the mailbox's test, two cards, and these two
		time.Sleep(10 * time.Millisecond)
	}
	sent := l.smtp.Messages()[3:]
	wantText(t, messageTo(t, sent, "ben@example.org").Text, "This is the card of Ada")
	wantText(t, messageTo(t, sent, "ada@example.org").Text, "has cancelled")
}

func TestProxyWithoutAnAddressIsAppointedAnyway(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)

	form := []string{"voter", "Ada", "holder", "Cem", "email", "yes"}
	l.Post(l.officer, ballot+"/proxy", form...).Want(t, http.StatusOK, "will not be emailed", "Cem has no valid email address")
	done := l.Post(l.officer, ballot+"/proxy", append(form, "sure", "yes")...)
	if page := l.page(lastPage(t, done), "Someone else votes for this member"); strings.Contains(page.Text, "on its way") {
		t.Error("the page says that the card was emailed")
	}
}

func TestOfficersSeeNames(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	l.post(ballot+"/proxy", "voter", "Ada", "holder", "Cem", "sure", "yes")
	l.post(ballot + "/mail/send?kind=card")
	l.WaitFor(l.officer, ballot, "2 cards emailed.")

	reg := regexp.MustCompile(`/voter/([0-9a-f]+)`).FindStringSubmatch(l.Post(l.officer, ballot+"/voters", "find", "Ada").Text)[1]
	emailForm := l.page(ballot+"/voter/"+reg).Value(t, "only")
	for want, page := range map[string]webtest.Answer{
		"Cem holds 1 vote for others already": l.Post(l.officer, ballot+"/proxy", "voter", "Ben", "holder", "Cem"),
		"Nobody in this vote has the name":    l.Post(l.officer, ballot+"/proxy", "voter", "Zed", "holder", "Ben"),
		"Ada gets another way to vote":        l.Post(l.officer, ballot+"/voter/"+reg+"/card"),
		"Ada is taken off the roll":           l.Get(l.officer, ballot+"/do/withdraw?voter="+reg),
		"The new card goes to":                l.Post(l.officer, ballot+"/mail/send?kind=card", "only", emailForm, "address", "new@example.org"),
	} {
		if !strings.Contains(page.Text, want) {
			t.Errorf("a page does not say %q: %s", want, page.Text)
		}
		wantNames(t, page)
	}
}
