package frontend_test

import (
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
)

// candidate returns the value of the button that adds somebody from the member list.
func (l *laptop) candidate(ballot, name string) string {
	l.t.Helper()
	button := regexp.MustCompile(`name="member" value="([^"]+)"[^\n]*"unseen">\W*` + name).FindStringSubmatch(l.page(ballot + "/add").Text)
	if button == nil {
		l.t.Fatalf("%s cannot be chosen", name)
	}
	return button[1]
}

func (l *laptop) removeVoter(ballot, name string) {
	l.t.Helper()
	_, reg, _ := strings.Cut(l.voterPage(ballot, name), "/voter/")
	step := l.page(ballot+"/do/withdraw?voter="+reg, "It stays in the public record")
	if strings.Contains(step.Text, "cannot be undone") {
		l.t.Error("the removal is called final, although the member can be added again")
	}
	l.post(ballot+"/do/withdraw", "header", step.Value(l.t, "header"), "voter", reg)
}

func TestAddingAMemberDeliversTheirCard(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	l.removeVoter(ballot, "Ada")
	l.Step(l.officer, ballot+"/do/open")
	add := ballot + "/add"
	l.page(add, "Removed from this vote", "you cannot remove them again")

	sent := l.emailsOf(1, func() {
		l.page(l.post(add, "name", "Fay <b>", "email", "fay@example.org"), "This member can now vote.", "on its way to the member", "Fay &lt;b&gt;")
	})
	if !l.cardWorks(ballot, messageTo(t, sent, "fay@example.org")) {
		t.Error("the emailed card does not work")
	}
	l.page("/members", "fay@example.org")

	printed := l.Post(l.officer, add, "name", "Gus").Want(t, http.StatusOK, "Gus")
	if n := strings.Count(printed.Text, `class="code"`); n != 1 {
		t.Errorf("%d cards were printed for a member without an address", n)
	}
	l.page(ballot+"/voters", "6 members")

	// The removed member comes back only when she is chosen.
	sent = l.emailsOf(1, func() { l.post(add, "member", l.candidate(ballot, "Ada")) })
	if !l.cardWorks(ballot, messageTo(t, sent, "ada@example.org")) {
		t.Error("the card of the readmitted member does not work")
	}
	l.page(ballot+"/voters", "7 members")
}

func TestAddingAMemberGivesNobodyTwoVotes(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	add := ballot + "/add"

	var clicks sync.WaitGroup
	for range 3 {
		clicks.Go(func() { l.Post(l.officer, add, "name", "Fay", "email", "fay@example.org") })
	}
	clicks.Wait()

	for want, form := range map[string][]string{
		"Ada can already vote":        {"name", "ada"},
		"only if they are two people": {"name", "Ada", "email", "other@example.org"},
		`id="email-error"`:            {"name", "Gus", "email", "gus at home"},
		`id="name-error"`:             {"email", "gus@example.org"},
	} {
		if page := l.Post(l.officer, add, form...); !strings.Contains(page.Text, want) {
			t.Errorf("the answer to %q does not say %q:\n%s", form, want, page.Text)
		}
	}
	l.page(ballot+"/voters", "6 members")
	l.page("/members", "6 members")

	l.post(add, "name", "Ada", "email", "other@example.org", "sure", "yes")
	l.page(ballot+"/voters", "7 members")
}

func TestListedMemberGetsTheTypedWeight(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	ballot := l.DefineVote(l.officer, "title", "Chair", "q0-list", "Ana\nBo", "votes", "recorded", "weights", "on")
	ada := l.candidate(ballot, "Ada")

	l.Post(l.officer, ballot+"/add", "member", ada).Want(t, http.StatusOK, "has no weight")
	l.post(ballot+"/add", "member", ada, "weight", "7")
	if page := l.page(l.voterPage(ballot, "Ada")); !regexp.MustCompile(`Weight(\s|<[^>]*>)*7\b`).MatchString(page.Text) {
		t.Errorf("the voter's page does not show the weight 7:\n%s", page.Text)
	}
}

func TestAddedMemberIsToldOfAFailedEmail(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	l.offline.Store(true)
	l.restart(func() {})

	form := []string{"name", "Fay", "email", "fay@example.org"}
	l.Post(l.officer, ballot+"/add", form...)
	l.page(ballot+"/voters", "5 members") // the vault is locked

	l.post("/unlock", "passphrase", mailPassphrase, "unlock-first", "1")
	l.Post(l.officer, ballot+"/add", form...).Want(t, http.StatusOK, "This member can now vote.", "The card was not emailed", "Print the card")
}

func TestRemovedMemberStaysOffWhenAListIsAdded(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	l.removeVoter(ballot, "Ada")
	l.importMembers("Ada,moved@example.org\nFay,fay@example.org\n")

	l.page(ballot+"/list", "1 person was removed from this vote", "Ada", "Add 1 member")
	l.post(ballot+"/list/enter", "source", "members")
	l.WaitFor(l.officer, ballot+"/voters", "Fay")

	file := l.Upload(l.officer, ballot+"/list", "Name,Email\nAda,ada@example.org\nGus,gus@example.org\n").Want(t, http.StatusOK, "stays off it", "Add 1 member")
	l.post(ballot+"/list/enter", "file", file.Value(t, "file"))
	l.WaitFor(l.officer, ballot+"/voters", "Gus")
	wantUnseen(t, l.page(ballot+"/voters", "6 members"), "Ada")
}
