package frontend_test

import (
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/mail/mailtest"
	"pyvnode/node/services/serviceops"
)

func TestOnlyAnAdministratorMailsTheMemberLink(t *testing.T) {
	t.Parallel()
	server, err := mailtest.Start(t.TempDir(), mailtest.Options{})
	nodetest.Must(t, err)
	t.Cleanup(server.Close)
	dir, err := os.MkdirTemp("", "w") // short enough for a socket
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	_, _, err = node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Club", Strength: 1, Private: true})
	nodetest.Must(t, err)
	s := webtest.RunSite(t, dir, web.Options{}, func(o *node.RunOptions) {
		o.MailCA = server.CAFile
		o.Public = &web.Options{Listen: "127.0.0.1:0"}
	})

	ballot := defineForMail(t, s, "name,email\nAda Byron,ada@example.org\n")
	client, err := localapi.Dial(t.Context(), dir)
	nodetest.Must(t, err)
	defer client.Close()
	for _, action := range []election.Action{election.ActionOpen, election.ActionClosing, election.ActionClose} {
		ballottest.Act(t, remote.Elections(client), ballots.Act{Action: action, Ballot: ballot})
	}

	officer := s.Officer("olga", users.Officer)
	admin := s.Officer("adam", users.Admin|users.Officer)
	s.Post(admin, "/mail", "from", mailtest.User, "provider", "other", "host", "127.0.0.1", "port", strconv.Itoa(server.Port),
		"user", mailtest.User, "password", mailtest.Password, "per-minute", "60000").Want(t, http.StatusSeeOther)
	s.Post(admin, "/unlock", "unlock-first", "1", "passphrase", mailPassphrase).Want(t, http.StatusSeeOther)

	page := "/elections/" + ballot + "/mail?kind=result"
	form := "/elections/" + ballot + "/mail/send?kind=result"
	s.Get(admin, page).Want(t, http.StatusOK, `name="member-link" value="yes">`, "cannot recount without it", "every book and recorded vote",
		`<button hidden formmethod="dialog">`, `<button form="with-link" class="go">`)
	s.Get(officer, page).Want(t, http.StatusOK, "Only an administrator", "cannot recount without it")
	s.Post(officer, form, "member-link", "yes").Want(t, http.StatusUnprocessableEntity, "admin")

	send := func(fields ...string) string {
		s.Post(admin, form, fields...).Want(t, http.StatusSeeOther)
		s.WaitFor(admin, page, `name="again"`)
		all := server.Messages()
		return all[len(all)-1].Text
	}
	const endsLinks = "result emails that you have already sent stop working"
	if step := s.Post(admin, "/readers/link/replace").Want(t, http.StatusOK); strings.Contains(step.Text, endsLinks) {
		t.Errorf("the page warns before any result was emailed:\n%s", step.Text)
	}
	usual := send()
	sample := send("member-link", "yes", "sample-to", mailtest.User)
	wantText(t, sample, "The member link goes here")
	if strings.Contains(usual+sample, audience.LinkPath) {
		t.Errorf("the member link is in:\n%s\n%s", usual, sample)
	}

	// The one tick must reach every button that sends.
	html := s.Get(admin, page).Want(t, http.StatusOK, `<form id="with-link"`, `name="again" value="yes" form="with-link"`).Text
	if !regexp.MustCompile(`name="only" value="[^"]+" form="with-link"`).MatchString(html) {
		t.Errorf("Resend ignores the tick:\n%s", html)
	}

	// Every way to a new link asks first, because it ends the link that was just emailed.
	s.Post(admin, "/readers/link").Want(t, http.StatusOK, endsLinks)
	s.Post(admin, "/readers/link/replace").Want(t, http.StatusOK, endsLinks)
	step := s.Post(admin, form, "member-link", "yes", "again", "yes").Want(t, http.StatusOK, endsLinks, `action="`+form+`"`)
	webtest.CheckPage(t, form, step.Text)

	linked := send(step.FilledForm(t)...)
	s.Post(admin, "/readers/link").Want(t, http.StatusOK, "Send this only to members")
	send("member-link", "yes", "again", "yes") // the link exists now, so nothing ends
	link, err := localapi.Call(t.Context(), client, serviceops.ShowMemberLink, operations.None{}, nil)
	nodetest.Must(t, err)
	wantText(t, linked, "\n"+link.URL+"\n", link.Code, "Count it again")

	program := s.As("api", users.Admin)
	if shown := program.Send(http.MethodPost, "member-link", "").Want(t, http.StatusOK); strings.Contains(shown.Text, "warnings") {
		t.Errorf("the API warns although the link stays: %s", shown.Text)
	}
	program.Send(http.MethodPost, "member-link/replace", "").Want(t, http.StatusOK, `"warnings":["a new member link ends`)

	// A restore suspends member links. The page must say so before the administrator sends one.
	const warning = "emailed member link does not work yet"
	if strings.Contains(html, warning) {
		t.Errorf("the page warns of a link that works:\n%s", html)
	}
	nodetest.Must(t, health.UpdateRestoreState(dir, func(state *health.RestoreState) { state.Unreviewed = true }))
	s.Get(admin, page).Want(t, http.StatusOK, warning, `name="member-link" value="yes">`)
}
