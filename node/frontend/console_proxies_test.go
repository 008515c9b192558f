package frontend_test

import (
	"net/http"
	"path"
	"regexp"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/mail/mailtest"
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

// voterPage returns the path of a member's page in a vote.
func (l *laptop) voterPage(ballot, name string) string {
	l.t.Helper()
	found := regexp.MustCompile(`/voter/[0-9a-f]+`).FindString(l.Post(l.officer, ballot+"/voters", "find", name).Text)
	if found == "" {
		l.t.Fatalf("%s is not on the roll", name)
	}
	return ballot + found
}

// emailsOf returns the messages that do sends, once n have arrived.
func (l *laptop) emailsOf(n int, do func()) []mailtest.Message {
	l.t.Helper()
	before := len(l.smtp.Messages())
	do()
	for len(l.smtp.Messages()) < before+n || !l.Node.Mail().Idle() {
		time.Sleep(10 * time.Millisecond)
	}

	sent := l.smtp.Messages()[before:]
	if len(sent) != n {
		l.t.Fatalf("%d emails were sent, want %d: %+v", len(sent), n, sent)
	}
	return sent
}

// cardWorks reports whether the card in an email is that of a voter in a ballot.
func (l *laptop) cardWorks(ballot string, m mailtest.Message) (works bool) {
	l.t.Helper()
	id, err := record.ParseContentID(path.Base(ballot))
	nodetest.Must(l.t, err)
	code, err := election.ParseCode(codeIn(m))
	nodetest.Must(l.t, err)

	key := election.CardKeyOf(code.CardKey(l.Node.Status().Network, id))
	err = l.elections().Voters(l.t.Context(), ballots.VotersQuestion{Ballot: id.String()}, nil, func(v *ballots.Voter) error {
		works = works || (v.Card != nil && *v.Card == key && v.Class != election.OffRoll)
		return nil
	})
	nodetest.Must(l.t, err)
	return works
}

func TestWhoeverVotesHasTheOnlyValidCard(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	held := messageTo(t, l.emailsOf(2, func() { l.post(ballot + "/mail/send?kind=card") }), "ada@example.org")

	// change checks that the card moves to an address, and that the last one is told why.
	change := func(holder, address, card, why string) {
		t.Helper()
		form := l.voterPage(ballot, "Ada") + "/proxy"
		wantNames(t, l.Post(l.officer, form, "holder", holder).Want(t, http.StatusOK, "the old one is void", address, held.To))
		if !l.cardWorks(ballot, held) {
			t.Fatal("the card was cancelled before the confirmation")
		}

		sent := l.emailsOf(2, func() { l.page(l.post(form, "holder", holder, "sure", "yes"), "The card is on its way") })
		notice, fresh := messageTo(t, sent, held.To), messageTo(t, sent, address)
		wantText(t, notice.Subject+notice.Text, "Voting card of Ada cancelled", why)
		wantText(t, fresh.Text, card)
		if l.cardWorks(ballot, held) || !l.cardWorks(ballot, fresh) {
			t.Fatalf("%s does not have the only valid card", address)
		}
		held = fresh
	}

	change("Ben", "ben@example.org", "This is the card of Ada", "A proxy now votes for Ada")
	change("Dev", "home@example.org", "This is the card of Ada", "Another proxy now votes for Ada")
	change("", "ada@example.org", "Dear Ada", "The proxy has ended")
	change("Ben", "ben@example.org", "Dear Ben", "A proxy now votes for Ada")

	l.Post(l.officer, ballot+"/proxy", "voter", "Ada", "holder", "Ben", "sure", "yes")
	if !l.cardWorks(ballot, held) {
		t.Fatal("a second click replaced the card again")
	}

	l.Step(l.officer, ballot+"/do/open")
	l.restart(func() {})
	l.Post(l.officer, ballot+"/proxy", "voter", "Ada", "sure", "yes")
	if !l.cardWorks(ballot, held) {
		t.Fatal("the card was replaced while the vault was locked")
	}
	l.post("/unlock", "passphrase", mailPassphrase, "unlock-first", "1")
	change("", "ada@example.org", "Dear Ada", "The proxy has ended")
}

func TestProxyWithoutAnAddressGetsAPrintedCard(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	old := messageTo(t, l.emailsOf(2, func() { l.post(ballot + "/mail/send?kind=card") }), "ada@example.org")

	form := []string{"voter", "Ada", "holder", "Cem"}
	l.Post(l.officer, ballot+"/proxy", form...).Want(t, http.StatusOK, "will not be emailed", "Cem has no valid email address")
	var page webtest.Answer
	notice := l.emailsOf(1, func() {
		page = l.page(l.post(ballot+"/proxy", append(form, "sure", "yes")...), "Give it only to the proxy")
	})
	wantText(t, messageTo(t, notice, "ada@example.org").Text, "A proxy now votes for Ada")
	if l.cardWorks(ballot, old) {
		t.Error("Ada can still vote with her card")
	}
	l.Post(l.officer, ballot+"/cards/print", "voter", page.Value(t, "voter")).Want(t, http.StatusOK, "Ada", "Cem")

	// A later mailing must not give Ada the card that Cem holds.
	wantRecipients(t, l.emailsOf(1, func() { l.post(ballot+"/mail/send?kind=card", "again", "yes") }), "ben@example.org")
}

func TestOfficersSeeNames(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	l.post(ballot+"/proxy", "voter", "Dev", "holder", "Cem", "sure", "yes")
	l.post(ballot + "/mail/send?kind=card")
	l.WaitFor(l.officer, ballot, "3 cards emailed.")

	reg := regexp.MustCompile(`/voter/([0-9a-f]+)`).FindStringSubmatch(l.Post(l.officer, ballot+"/voters", "find", "Ada").Text)[1]
	emailForm := l.page(ballot+"/voter/"+reg).Value(t, "only")
	for want, page := range map[string]webtest.Answer{
		"Cem holds 1 vote for others already": l.Post(l.officer, ballot+"/proxy", "voter", "Ben", "holder", "Cem"),
		"Nobody in this vote has the name":    l.Post(l.officer, ballot+"/proxy", "voter", "Ben", "holder", "Zed"),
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
