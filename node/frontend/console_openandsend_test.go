package frontend_test

import (
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"pyvnode/node"
	"pyvnode/node/apps/ballots/drafts"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/mail/mailtest"
)

// lastPage returns the page that a redirect leads to, after any pages that set something up.
func lastPage(t *testing.T, a webtest.Answer) string {
	t.Helper()
	path := a.Want(t, http.StatusSeeOther).Header.Get("Location")
	for strings.Contains(path, "?next=") {
		u, err := url.Parse(path)
		nodetest.Must(t, err)
		path = u.Query().Get("next")
	}
	return path
}

// laptop is an organisation that works alone. Two of its five members can be emailed.
type laptop struct {
	*webtest.Site
	t         *testing.T
	officer   *http.Client
	smtp      *mailtest.Server
	offline   atomic.Bool // it has left the Wi-Fi
	badLogin  atomic.Bool
	slowLogin sync.RWMutex // logins wait while it is locked
	restarts  int
}

func newLaptop(t *testing.T) *laptop {
	l := &laptop{t: t}
	var err error
	l.smtp, err = mailtest.Start(t.TempDir(), mailtest.Options{Login: func() error {
		l.slowLogin.RLock()
		defer l.slowLogin.RUnlock()
		if l.badLogin.Load() {
			return &smtp.SMTPError{Code: 535, Message: "wrong password"}
		}
		return nil
	}})
	nodetest.Must(t, err)
	t.Cleanup(l.smtp.Close)

	l.Site = webtest.NewSite(t, web.Options{}, l.options)
	l.officer = l.Officer("olga", users.Officer|users.Admin)
	l.post("/mail", "from", mailtest.User, "provider", "other", "host", "127.0.0.1", "port", strconv.Itoa(l.smtp.Port),
		"password", mailtest.Password, "per-minute", strconv.Itoa(mail.MaxPerMinute))
	l.importMembers("Ada,ada@example.org\nBen,ben@example.org\nCem,\nDev,home@example.org\nEve,home@example.org\n")
	return l
}

func (l *laptop) options(o *node.RunOptions) {
	o.Alone = true
	o.Cast = true
	o.MailCA = l.smtp.CAFile
	o.Address.Address.LAN = true
	o.Address.Listen = "127.0.0.1:0"
	o.Address.FindLAN = func() (netip.Addr, bool) {
		if l.offline.Load() {
			return netip.Addr{}, false
		}
		return netip.MustParseAddr("127.0.0.1"), true
	}
}

// restart calls meanwhile while the node is stopped. The vault is locked afterwards.
func (l *laptop) restart(meanwhile func()) {
	nodetest.Must(l.t, l.Node.Close())
	meanwhile()
	l.Site = webtest.RunSite(l.t, l.Dir, web.Options{}, l.options)
	l.restarts++
	l.officer = l.Officer("petra"+strconv.Itoa(l.restarts), users.Officer) // users outlive a restart
}

func (l *laptop) post(path string, fields ...string) string {
	l.t.Helper()
	return lastPage(l.t, l.Post(l.officer, path, fields...))
}

func (l *laptop) page(path string, wants ...string) webtest.Answer {
	l.t.Helper()
	a := l.Get(l.officer, path).Want(l.t, http.StatusOK, wants...)
	webtest.CheckPage(l.t, path, a.Text)
	return a
}

func (l *laptop) importMembers(rows string) {
	const path = "/members/import"
	list := l.Upload(l.officer, path, "Name,Email\n"+rows, "passphrase", mailPassphrase, "again", mailPassphrase)
	l.post(path, "file", list.Value(l.t, "file"), "apply", list.Value(l.t, "apply"), "agreed", "yes", "missing", "keep")
}

func (l *laptop) draft(edits ...string) string {
	edits = append([]string{"title", webtest.PlantedTitle, "q0-list", "Ana\nBo", "save", "yes"}, edits...)
	return l.post("/votes/new", l.page("/votes/new").FilledForm(l.t, edits...)...)
}

// outcome waits until a draft is no longer being opened, and returns its page or its redirect.
func (l *laptop) outcome(draft string) webtest.Answer {
	for {
		if a := l.Get(l.officer, draft); a.Header.Get("Refresh") == "" {
			return a
		}
		time.Sleep(10 * time.Millisecond)
	}
}

func (l *laptop) open(draft string) webtest.Answer {
	l.post(draft+"/open", "shown", l.page(draft).Value(l.t, "shown"))
	return l.outcome(draft)
}

// wantOpenedOnce checks that there is one ballot, no draft, and one email for each member with an address.
func (l *laptop) wantOpenedOnce(ballot string) {
	l.t.Helper()
	l.WaitFor(l.officer, ballot, "2 cards emailed.")
	l.page(ballot, "Voting is open", "0 of 5 have voted", "Print 3 cards")
	if votes := l.page("/votes").Text; strings.Count(votes, `href="/elections/`) != 1 || strings.Contains(votes, "/drafts/") {
		l.t.Errorf("want one ballot and no draft:\n%s", votes)
	}
	if n := len(l.smtp.Messages()); n != 3 {
		l.t.Errorf("%d emails, want the mailbox's test and 2 cards", n)
	}
}

func TestOpenAndSendIgnoresMoreClicks(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	draft := l.draft()
	review := l.page(draft, "2 by email, 3 on printed cards", "Open and send 2 emails")
	click := func() { l.post(draft+"/open", "shown", review.Value(t, "shown"), "message", "Please <b>vote</b>.") }

	var clicks sync.WaitGroup
	for range 3 {
		clicks.Go(click)
	}
	clicks.Wait()
	ballot := lastPage(t, l.outcome(draft))
	click()

	l.wantOpenedOnce(ballot)
	if m := l.smtp.Messages()[1]; !strings.Contains(m.Text, "Please <b>vote</b>.") || strings.Contains(m.HTML, "<b>vote") {
		t.Errorf("the personal message is missing, or became markup:\n%s", m.HTML)
	}
	rest := l.Post(l.officer, ballot+"/cards/print", "who", "not-emailed").Want(t, http.StatusOK, "Cem", "Dev", "Eve")
	if n := strings.Count(rest.Text, `class="code"`); n != 3 {
		t.Errorf("%d cards were printed, want the 3 that were not emailed", n)
	}
}

// Each case leaves the ledger, the outbox and the draft as a crash after that step does.
func TestOpenAndSendContinuesAfterARestart(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for done, name := range []string{"published", "registered", "opened", "sent"} {
		t.Run(name, func(t *testing.T) {
			l := newLaptop(t)
			draft := l.draft()
			saved, err := drafts.List(l.Dir)
			nodetest.Must(t, err)
			ballot := strings.TrimSuffix(l.post("/votes/new", l.page(draft).FilledForm(t, "publish", "yes")...), "/list")
			steps := []func(){
				func() {
					l.post(ballot+"/list/enter", "source", "members")
					l.WaitFor(l.officer, ballot, "5 members can vote.")
				},
				func() { l.Step(l.officer, ballot+"/do/open") },
				func() {
					l.post(ballot + "/mail/send")
					l.WaitFor(l.officer, ballot, "2 cards emailed.")
				},
			}
			for _, step := range steps[:done] {
				step()
			}
			saved[0].Opening = true
			l.restart(func() { nodetest.Must(t, drafts.Save(l.Dir, saved[0])) })

			l.page(lastPage(t, l.outcome(draft)), "Continue where it stopped")
			l.WaitFor(l.officer, "/", "Finish opening")
			l.Post(l.officer, draft+"/open").Want(t, http.StatusOK, `name="passphrase"`)
			l.post(draft+"/open", "unlock-first", "1", "passphrase", mailPassphrase)
			l.wantOpenedOnce(lastPage(t, l.outcome(draft)))
		})
	}
}

func TestOpenAndSendChecksBeforeItPublishes(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	draft := l.draft()
	records := l.Node.Status().Records

	shown := l.page(draft, "Ready to open").Value(t, "shown")
	l.Post(l.officer, draft+"/open", "shown", shown, "message", strings.Repeat("é", 2001)).Want(t, http.StatusUnprocessableEntity, "Shorten it")
	l.importMembers("Flo,\n")
	l.Post(l.officer, draft+"/open", "shown", shown, "message", "Kept").Want(t, http.StatusUnprocessableEntity, "has just changed", "Kept")
	l.Post(l.officer, draft+"/open", "do", "sample").Want(t, http.StatusOK, "The sample is on its way")

	l.badLogin.Store(true)
	l.open(draft).Want(t, http.StatusOK, "refused the login")
	l.offline.Store(true)
	l.open(draft).Want(t, http.StatusOK, "Before you open", "not on a local network", "Fix the address")

	if now := l.Node.Status().Records; now != records {
		t.Errorf("refused openings wrote %d records", now-records)
	}
}

func TestSleepDuringVotingOffersAnExtension(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft("cards", "paper", "votes", "recorded", "closes", "2099-01-18T20:00")))
	l.restart(func() {
		lastSeen := []byte(`{"uptime": {"seen": "2020-01-01T00:00:00Z"}}`)
		nodetest.Must(t, os.WriteFile(filepath.Join(l.Dir, reach.StateFile), lastSeen, 0o600))
	})

	l.page(ballot, "This computer was asleep", "Extend the deadline", `value="2099-01-18T21:00"`, "Print 5 cards")
	l.WaitFor(l.officer, "/", "Members could not vote for a while")
	l.page(ballot+"/do/closing", "days early, although 5 members have not voted, and the voting page was unavailable")
	l.Step(l.officer, ballot+"/do/reschedule?closes=2099-01-18T21:00")
	if strings.Contains(l.page(ballot, "This computer was asleep").Text+l.page("/").Text, "Extend the deadline") {
		t.Error("the extension is offered again")
	}

	// The next vote's form unlocks the member list, and does not store the passphrase.
	l.page(l.draft("title", "Next", "passphrase", mailPassphrase), "Open and send 2 emails")
	if all, err := drafts.List(l.Dir); err != nil || all[0].Form.Has("passphrase") {
		t.Errorf("drafts = %v, %v; want no passphrase", all, err)
	}
}

func TestCardsAreNotCalledEmailedWithoutTheOutbox(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft()))
	l.WaitFor(l.officer, ballot, "2 cards emailed.")

	// Delete the outbox, as a restore would. The node still knows how many emails it prepared, but
	// no longer knows which of them were sent.
	l.restart(func() { nodetest.Must(t, os.Remove(filepath.Join(l.Dir, vault.Dir, "outbox"))) })
	l.Post(l.officer, "/unlock", "unlock-first", "1", "passphrase", mailPassphrase)
	l.page(ballot+"/mail?kind=card", "2 emails may have gone out")
	if text := l.page(ballot, "2 emails may have gone out").Text; strings.Contains(text, "cards emailed") {
		t.Error("the cards count as emailed")
	}
}

func TestOrdinaryCloseLeavesNothingToWithdraw(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	l.Step(l.officer, ballot+"/do/open")

	if strings.Contains(l.page(ballot+"/do/closing", "5 of 5 voters have not voted").Text, `type="checkbox"`) {
		t.Error("an ordinary close has a tick box")
	}
	l.Step(l.officer, ballot+"/do/closing")
	l.WaitFor(l.officer, ballot, "See the result")
	if strings.Contains(l.page(l.voterPage(ballot, "Ada")).Text, "/do/withdraw") {
		t.Error("a closed ballot offers to withdraw a voter")
	}
}

func TestNoCardsThroughAProxyBeforeAPhone(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft("cards", "paper")))
	l.post("/address", "tunnel", strings.TrimPrefix(l.URL, "http://"))

	l.Post(l.officer, ballot+"/mail/send").Want(t, http.StatusUnprocessableEntity, "on a phone with Wi-Fi turned off")
}

func TestDraftErrorsCiteNoIDs(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	refused := func(kind, want string, edits ...string) {
		t.Helper()
		form := l.page("/votes/new?kind="+kind).FilledForm(t, append(edits, "title", "Roof", "save", "yes")...)
		l.Post(l.officer, "/votes/new", form...).Want(t, http.StatusUnprocessableEntity, want)
	}

	refused("motion", "question 1: two options", "q0-for", "Roof", "q0-against", "Roof")
	refused("election", "question 1: the threshold", "q0-list", "Ana\nBo",
		"q0-majority", "other", "q0-share", "1/2", "q0-of", "for-and-against")
	refused("motion", "Enter a share such as", "q0-turnout", "1/9999999999")
	refused("motion", "Enter a share above zero", "q0-turnout", "0%")
	refused("election", "too long for a name", "q0-list", strings.Repeat("Ana Lee, ", 200))
}

func TestTaskOffersToEmailALateMember(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft()))
	addMember := func(row string) {
		l.importMembers(row)
		l.post(ballot+"/list/enter", "source", "members")
		l.WaitFor(l.officer, ballot, "Email the remaining cards")
	}
	l.WaitFor(l.officer, ballot, "2 cards emailed.")
	l.page(ballot, "Print 3 cards", "See who")

	addMember("Fay,fay@example.org\n")
	l.page(ballot+"/mail?kind=card", "Send 1 email")
	l.post(ballot + "/mail/send")
	l.WaitFor(l.officer, ballot, "3 cards emailed.")
	l.page(ballot, "Print 3 cards", "See who")

	// The task cannot read addresses. It learns that one is missing when the mailing's page is opened.
	addMember("Gus,\n")
	l.page(ballot+"/mail?kind=card", "2 have no email address")
	l.restart(func() {})
	l.page(ballot, "Print 4 cards", "See who")
}
