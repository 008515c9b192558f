package frontend_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/mail/mailtest"
)

func TestMailActionsAreConfirmed(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	l.page(l.post("/mail/test", "to", mailtest.User), "It works")
	l.page(l.post("/mail/notices", "notices", mailtest.User), "Your choice about notices is saved.")

	ballot := lastPage(t, l.open(l.draft()))
	l.page(l.post(ballot+"/mail/send?kind=card", "sample-to", mailtest.User), "The sample is on its way.")
}

func TestErasuresAreConfirmed(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	member := regexp.MustCompile(`/members/[0-9a-f-]{36}`).FindString(l.page("/members").Text)
	l.page(l.post(member+"/remove", "sure", "yes"), "The member was removed")
	l.page(l.post("/voters/erase", "of", vault.MemberList, "sure", "yes"), "The details were erased")
}

func TestNewPasswordIsConfirmed(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	code := s.AddUser("anna", 0)
	c := s.Login("anna", code)
	saved := s.Post(c, "/account/password", "password", "another horse battery", "reauth", code())
	s.Get(c, lastPage(t, saved)).Want(t, http.StatusOK, "You have been logged out in any other browser.")
}

func TestLoginOverAFormSaysWhenItIsLimited(t *testing.T) {
	t.Parallel()
	s := newInterrupted(t)
	page := s.Post(s.browser, "/votes/new", s.fields...)
	for range 100 {
		page = s.Post(s.browser, "/votes/new", page.FilledForm(t, "login-password", "not the password", "login-code", "000000")...)
		if !strings.Contains(page.Text, "That did not work") {
			break
		}
	}
	page.Want(t, http.StatusUnauthorized, "Too many failed attempts", typedTitle)
}

func TestCardsPageSaysThatItsAddressIsBroken(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft()))
	l.offline.Store(true)
	l.page(ballot+"/cards", "The address on these cards does not work")
}

// newBookOnLaptop lets the laptop's user keep a new book, and returns its path.
func newBookOnLaptop(t *testing.T) (*laptop, string) {
	t.Helper()
	l := newLaptop(t)
	l.officer = l.Officer("tina", users.Treasurer)
	return l, l.post("/books/new", "title", "Relief", "currency", "GBP", "header", l.page("/books/new").Value(t, "header"))
}

func TestProgressOfImportingAStatement(t *testing.T) {
	t.Parallel()
	l, book := newBookOnLaptop(t)
	addCatchAllRules(t, l.Site, l.officer, book)
	preview := l.Upload(l.officer, book+"/import", "date,payee,amount\n2025-03-13,Ann,9\n", "account", "Bank")
	form := url.Values{"list": {preview.Value(t, "list")}, "account": {"Bank"}, "left": {"-"}}

	l.whileVaultIsBusy(func() {
		leave := l.submitAndLeave(book+"/import/write", form)
		defer leave()
		for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
			if strings.Contains(l.liveParts(book+"/import").Text, "Adding the statement") {
				return
			}
		}
		t.Error("the page shows no progress")
	})

	l.WaitFor(l.officer, book+"/import", "1 line was added")
	l.page(book+"/register?answered", "1 line was added")
}

func TestCorrectedNameIsConfirmed(t *testing.T) {
	t.Parallel()
	l, book := newBookOnLaptop(t)
	l.EnterForm(l.officer, book+"/do/donate", nil, "amount", "20", "to", "Bank", "ref", "G", "donor", "Ann Lea")
	entry := l.page(book + "/entry?ref=G")
	shown := []string{"header", entry.Value(t, "header"), "shown-who", entry.Value(t, "shown-who")}
	l.page(l.post(book+"/correct?ref=G", append(shown, "who", "Ann Lee")...), "The name is changed.")
}

func TestProgressOfASearch(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("anna", users.Admin)
	s.Fill("note", 0, 3000)

	// Nothing can hold a search, so it is repeated until a page has caught it.
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); {
		s.Post(c, "/records/search", "text", "nowhere")
		if page := s.Get(c, "/records/search"); strings.Contains(page.Text, "<progress") {
			page.Want(t, http.StatusOK, "records so far", "/records/search/stop")
			return
		}
	}
	t.Error("the page shows no progress")
}

func TestBackupPageShowsTheLastBackupAfterARestart(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	admin := s.Browser()
	welcome(s, admin).Want(t, http.StatusSeeOther)
	s.Post(admin, "/backup", "passphrase", mailPassphrase, "again", mailPassphrase, "code", webtest.Password).Want(t, http.StatusSeeOther)
	s.WaitFor(admin, "/backup", "Your backup is ready.")
	s.Get(admin, "/backup/file").Want(t, http.StatusOK)

	s = runAgain(t, s)
	logInWithPassword(s, admin, "anna").Want(t, http.StatusSeeOther)
	page := s.Get(admin, "/backup")
	if !regexp.MustCompile(`class="note good".*Last backup`).MatchString(page.Text) {
		t.Errorf("the page does not confirm the backup:\n%s", page.Text)
	}
}

func TestNewcomerIsToldOfAWithdrawnInvitation(t *testing.T) {
	t.Parallel()
	for page, handover := range map[string]bool{"/parties": true, "/setup": false} {
		s := startNewcomer(t, handover)
		nodetest.Must(t, s.Node.Core().Founding().Expire())
		s.Get(s.Officer("anna", users.Admin), page).Want(t, http.StatusOK, "has withdrawn this invitation")
	}
}

// Release 0.9.0 let a node store records after it had answered.
func TestNewcomerWithRecordsIsToldThatItCannotJoin(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	s.Store("note", "text", "too early")
	nodetest.Must(t, s.Node.Close())

	office := ledgertest.Origin("office").PeerID()
	i := &founding.Invitation{Network: "Town", From: "Office", To: "Oak", Node: office, Token: make([]byte, 16), Handover: true}
	i.Succeeds = &ledger.Hash{1}
	state := founding.State{Joining: &founding.Joining{Invitation: i, Party: "Oak", Key: ledgertest.Origin("oak")}}
	nodetest.Must(t, state.Write(s.Dir))

	s = webtest.RunSite(t, s.Dir, web.Options{})
	s.Get(s.Officer("anna", users.Admin), "/parties").Want(t, http.StatusOK, "but cannot join")
}

func TestRestoreFormKeepsTheLastFailure(t *testing.T) {
	t.Parallel()
	s := startVacant(t)
	admin := s.Officer("anna", users.Admin)
	s.Post(admin, "/setup/restore", "dir", t.TempDir(), "secret", mailPassphrase, "alone", "yes").Want(t, http.StatusSeeOther)
	s.WaitFor(admin, "/setup/restore", `class="note bad"`)
}

func TestEarlierNetworkIsWholeAfterAnApprovedChange(t *testing.T) {
	t.Parallel()
	s := startNode(t, networkWith()).Site
	s.Store("note", "text", "in the earlier network")
	_, err := s.Node.Core().Parties().Propose(t.Context(), change.Plan{Name: "Renamed"})
	nodetest.Must(t, err)
	wantRestartRequest(t, s)

	s = runAgain(t, s)
	s.Get(s.Officer("anna", users.Admin|users.Treasurer), "/earlier").Want(t, http.StatusOK, "All the earlier records are here.")
}
