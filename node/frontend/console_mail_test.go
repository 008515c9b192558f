package frontend_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/mail/mailtest"
)

const mailPassphrase = "a passphrase for email"

// mailSite returns a site with an SMTP server, and a ballot whose voters are added but not emailed.
func mailSite(t *testing.T, o mailtest.Options) (s *webtest.Site, server *mailtest.Server, officer *http.Client, ballot string) {
	server, err := mailtest.Start(t.TempDir(), o)
	nodetest.Must(t, err)
	t.Cleanup(server.Close)
	s = webtest.NewSite(t, web.Options{}, webtest.Alone, func(o *node.RunOptions) {
		o.MailCA, o.Cast, o.CastPage = server.CAFile, true, &web.Options{Listen: "127.0.0.1:0"}
	})
	officer = s.Officer("olga", users.Officer)
	ballot = defineForMail(t, s, "name,email\n"+webtest.PlantedName+",zephyrine@example.org\nFarid Testa,farid@typo.example\nElsie Mockford,\nAda Byron,ada@example.org\n")
	return s, server, officer, ballot
}

// defineForMail creates the vault and a ballot, and registers a list of voters.
func defineForMail(t *testing.T, s *webtest.Site, list string) (ballot string) {
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	defer client.Close()
	key, err := vault.Passphrase(mailPassphrase)
	nodetest.Must(t, errors.Join(err, registry.CreateVault(t.Context(), s.Dir, key)))
	v, err := registry.OpenVault(t.Context(), s.Dir, key)
	nodetest.Must(t, err)
	g, err := records.OwnGenesis(s.Dir)
	nodetest.Must(t, err)
	id := ballottest.Act(t, remote.Elections(client), ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID
	ask := registry.EnterRoll{Ballot: id.String(), Cards: registry.CardFilesOf(s.Dir, id).Dir, DryRun: true}
	ask.Read.Otherwise = "card"
	r := &registry.Registry{Elections: remote.Elections(client), Genesis: g, Vault: v}
	plan, err := r.EnterRoll(t.Context(), strings.NewReader(list), ask, nil)
	nodetest.Must(t, err)
	ask.DryRun, ask.Agreed = false, plan.Agree
	_, err = r.EnterRoll(t.Context(), strings.NewReader(list), ask, nil)
	nodetest.Must(t, errors.Join(err, v.Close()))
	return id.String()
}

func TestMailPagesSetUpMailboxAndSendCards(t *testing.T) {
	t.Parallel()
	locked := make(chan struct{})
	release := sync.OnceFunc(func() { close(locked) })
	s, server, officer, ballot := mailSite(t, mailtest.Options{Recipient: func(to string) error {
		if to != mailtest.User {
			<-locked
		}
		return nil
	}})
	t.Cleanup(release)
	admin, treasurer, page := s.Officer("adam", users.Admin), s.Officer("theo", users.Treasurer), "/elections/"+ballot+"/mail"
	s.Post(officer, "/unlock", "unlock-first", "1", "passphrase", mailPassphrase).Want(t, http.StatusSeeOther)
	s.Get(officer, page).Want(t, http.StatusOK, "Email is not set up yet")

	settings := func(password string) []string {
		return []string{"from", mailtest.User, "provider", "other", "host", "127.0.0.1", "port", strconv.Itoa(server.Port), "user", mailtest.User,
			"password", password, "per-minute", "60000"}
	}
	s.Post(officer, "/mail", settings(mailtest.Password)...).Want(t, http.StatusForbidden)
	s.Post(admin, "/mail", settings("")...).Want(t, http.StatusUnprocessableEntity, `id="password-error"`)
	if a := s.Post(admin, "/mail", settings("guess-1234")...).Want(t, http.StatusUnprocessableEntity, "refused the login"); strings.Contains(a.Text, "guess-1234") {
		t.Error("the page shows the password")
	}
	s.Post(admin, "/mail", settings(mailtest.Password)...).Want(t, http.StatusSeeOther)
	unchanged := s.Get(admin, "/mail").FilledForm(t) // the mailing below shows that the password survives it
	s.Post(admin, "/mail", unchanged...).Want(t, http.StatusSeeOther)
	if again := s.Get(admin, "/mail").FilledForm(t); !slices.Equal(slices.Sorted(slices.Values(again)), slices.Sorted(slices.Values(unchanged))) {
		t.Errorf("saving %q gave %q", unchanged, again)
	}
	s.Post(treasurer, page+"/send").Want(t, http.StatusForbidden)
	s.Post(treasurer, "/books/"+ballot+"/mail/send?kind=card").Want(t, http.StatusNotFound)

	before := s.Get(officer, page).Want(t, http.StatusOK, "Send 3 emails", "1 has no email address", "This is a sample")
	webtest.CheckPage(t, page, before.Text)
	s.Post(officer, page+"/send", "sample-to", "").Want(t, http.StatusUnprocessableEntity, "Send 3 emails")
	s.Post(officer, page+"/send", "sample-to", mailtest.User).Want(t, http.StatusSeeOther)
	s.Post(officer, page+"/send").Want(t, http.StatusSeeOther)
	s.Get(officer, page).Want(t, http.StatusOK, "Sending 3 emails")

	// Sending continues while the vault is locked, and the task list needs no vault.
	s.Post(officer, "/voters/lock").Want(t, http.StatusSeeOther)
	release()
	s.WaitFor(officer, "/elections/"+ballot, "2 cards emailed. 1 email could not be delivered.")
	s.Get(officer, page).Want(t, http.StatusOK, `name="passphrase"`)
	if n := len(server.Messages()); n != 5 {
		t.Errorf("%d messages arrived, want two tests, a sample and two cards", n)
	}
	s.Post(officer, "/unlock", "unlock-first", "1", "passphrase", mailPassphrase)
	s.Post(officer, page+"?show=attention", "find", "farid").Want(t, http.StatusOK, "This address does not exist.", "Fix address")

	// Another address for an emailed card needs a confirmed replacement, which a second click does not repeat.
	s.Post(officer, page+"/send", "only", "").Want(t, http.StatusUnprocessableEntity, "is empty")
	id := regexp.MustCompile(`name="only" value="([^"]+)"`).FindStringSubmatch(s.Post(officer, page, "find", "byron").Text)[1]
	s.Post(officer, page+"/send", "only", id, "address", "farid@typo.example").Want(t, http.StatusOK, "voter has this address")
	fix := []string{"only", id, "address", "ada@example.net"}
	s.Post(officer, page+"/send", fix...).Want(t, http.StatusOK, "Replace the card and email it", "ada@example.org")
	for range 2 {
		s.Post(officer, page+"/send", append(fix, "sure", "yes")...).Want(t, http.StatusSeeOther)
	}
	lines, err := os.ReadFile(filepath.Join(s.Dir, journal.File))
	if n := strings.Count(string(lines), "replacing the card"); n != 1 {
		t.Errorf("the journal has %d replacements: %v", n, err)
	}
	s.KeepsSecret(mailtest.Password, "guess-1234", "farid@typo.example", "zephyrine@example.org", "Plantagenet")
}

func TestMailAPISendsCardsAndHidesSecrets(t *testing.T) {
	t.Parallel()
	s, server, _, ballot := mailSite(t, mailtest.Options{})
	admin, officer, treasurer := s.As("adam", users.Admin), s.Program("olga", false), s.As("theo", users.Treasurer)
	setup := fmt.Sprintf(`{"from":%q,"host":"127.0.0.1","port":%d,"user":%[1]q,"password":%[3]q,"per_minute":60000}`, mailtest.User, server.Port, mailtest.Password)
	officer.Send("PUT", "mail", setup).Want(t, http.StatusForbidden)
	admin.Send("PUT", "mail", `{"from":"office@example.org","sendmail":"/bin/true"}`).Want(t, http.StatusBadRequest)
	if a := admin.Send("PUT", "mail", setup).Want(t, http.StatusOK, mailtest.User); strings.Contains(a.Text, mailtest.Password) {
		t.Error("the API returns the password")
	}
	officer.Send("POST", "mail/test", `{"address":"olga@example.org"}`).Want(t, http.StatusOK)
	officer.Send("PUT", "mail/notices", `{"address":"olga@example.org"}`).Want(t, http.StatusOK, "olga@example.org")
	if a := treasurer.Get("mail"); strings.Contains(a.Text, "olga@") {
		t.Error("one user sees another's address")
	}

	cards := `{"kind":"card","of":"` + ballot + `"}`
	officer.Send("POST", "mail/send", cards).Want(t, http.StatusForbidden, "vault-locked")
	officer.Send("POST", "mail/unlock", `{"passphrase":"`+mailPassphrase+`"}`).Want(t, http.StatusOK)
	treasurer.Send("POST", "mail/send", cards).Want(t, http.StatusForbidden)
	officer.Send("POST", "mail/send", `{"kind":"statement","of":"any"}`).Want(t, http.StatusForbidden)
	officer.Send("POST", "mail/send", `{"kind":"card","only":"","of":"`+ballot+`"}`).Want(t, http.StatusBadRequest, "is empty")
	if report := webtest.Decode[mail.Report](t, officer.Send("POST", "mail/send", cards)); report.Selected != 3 || len(report.Recipients) != 4 {
		t.Errorf("report = %+v, want 3 of 4 recipients selected", report)
	}
	admin.Send("DELETE", "mail", "").Want(t, http.StatusOK, `"mailbox":null`)
}
