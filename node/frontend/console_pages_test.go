package frontend_test

import (
	"context"
	"crypto/rand"
	"html"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/pquerna/otp/totp"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/handover"
	"pyvnode/legacy"
	"pyvnode/legacy/legacytest"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/p2p"
)

func TestPagesShowPartnerConnectionAndEquivocation(t *testing.T) {
	t.Parallel()
	home, err := os.MkdirTemp("", "w")
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(home) })
	north, south := filepath.Join(home, "n"), filepath.Join(home, "s")
	key, _, err := identity.Create(south, rand.Reader)
	nodetest.Must(t, err)
	g, _, err := node.FoundNetwork(t.Context(), north, ledger.GenesisDoc{
		Name: "City", Strength: 1, Members: []ledger.Origin{ledger.OriginOf(key)},
		Parties: ledger.Parties{{}: "North <b>", ledger.OriginOf(key): "South"},
	})
	nodetest.Must(t, err)
	s := webtest.RunSite(t, north, web.Options{}, webtest.Alone)
	c := s.Login("anna", s.AddUser("anna", users.Administrator))
	s.Get(c, "/").Want(t, http.StatusOK, "1 partner is offline.", "Alone: no other node is connected, and no peers are configured.")
	s.Get(c, "/network").Want(t, http.StatusOK, "North &lt;b&gt;", "South")

	_, err = node.DataDir(south).Join(t.Context(), g, s.Node.Status().Listen...)
	nodetest.Must(t, err)
	first, err := peer.AddrInfoFromString(s.Node.Status().Listen[0])
	nodetest.Must(t, err)
	other, err := node.Run(t.Context(), node.RunOptions{Options: node.Options{Data: south}, Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Peers: []peer.AddrInfo{*first}}})
	nodetest.Must(t, err)
	s.Store("vote", "name", "Ana")
	s.WaitFor(c, "/network", "<small>the same as here</small>")
	if home := s.Get(c, "/").Text; strings.Contains(home, "is offline") {
		t.Errorf("the partner is connected, but the home page says otherwise:\n%s", home)
	}
	nodetest.Must(t, other.Close())
	s.WaitFor(c, "/", "1 partner is offline.")

	s.Accuse(g, key)
	s.Get(c, "/").Want(t, http.StatusOK, "South signed two histories")
	page := s.Get(c, "/network").Want(t, http.StatusOK, "signed two different entries")
	file := regexp.MustCompile(`/network/evidence/[0-9a-f]+`).FindString(page.Text)
	_, err = records.VerifyAccusation(strings.NewReader(s.Get(c, file).Want(t, http.StatusOK).Text), "evidence", handover.NewChain(g))
	nodetest.Must(t, err)

	// Pages and commands say the same.
	status, overview := s.Node.Status(), s.Get(c, "/").Text
	for _, w := range status.Warnings {
		if !strings.Contains(overview, html.EscapeString(w.Message[1:])) && w.Reason != "cosigner-away" { // which tells for how long
			t.Errorf("the overview does not say %q", w.Message)
		}
	}
}

func TestRecordContentIsEscaped(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Login("anna", s.AddUser("anna", 0))
	const script = "<script>alert(1)</script>"
	header := s.Store("vote", "text", script, script, "\u202egnp.exe", "long", strings.Repeat("word ", 1000))
	page := s.Get(c, "/record?ref="+header).Want(t, http.StatusOK,
		"This record is intact.", html.EscapeString(script), `<span class="odd">\u202e</span>gnp.exe`, "Show all", "Its node signed it")
	for _, path := range []string{"/record?ref=" + header, "/records", "/records?kind=vote", "/live", "/records?ref=" + script, "/live?filter=" + script} {
		if a := s.Get(c, path).Want(t, http.StatusOK); strings.Contains(a.Text, script) || strings.Contains(a.Text, "\u202e") {
			t.Errorf("%s does not escape the record's text:\n%s", path, a.Text)
		}
	}
	place := regexp.MustCompile(`/record/file\?ref=[^"&]+`).FindString(html.UnescapeString(page.Text))
	if a := s.Get(c, place).Want(t, http.StatusOK, header); !strings.HasPrefix(a.Header.Get("Content-Disposition"), "attachment") {
		t.Errorf("record download has headers %v, want an attachment", a.Header)
	}
	position, _, _ := strings.Cut(place, "@")
	s.Get(c, position+"@"+strings.Repeat("0", 12)).Want(t, http.StatusConflict, "The history differs")
	s.Get(c, "/records?ref="+header).Want(t, http.StatusSeeOther)
	s.Get(c, "/records?ref=00000000-0000-1000-8000-000000000000").Want(t, http.StatusOK, "This record was not found.")
	s.Get(c, "/record?ref=nonsense").Want(t, http.StatusBadRequest)
}

func TestAuditStartedFromPageIsStored(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Login("anna", s.AddUser("anna", 0))
	s.Store("note", "text", "hello")
	s.Get(c, "/audit").Want(t, http.StatusOK, "There has been no audit yet.")
	s.Post(c, "/audit").Want(t, http.StatusSeeOther)
	s.WaitFor(c, "/audit", "Nothing is damaged.")
	last, err := health.NewAudits(s.Dir).Last()
	nodetest.Must(t, err)
	if last.Report.Entries != 1 || !last.Report.Clean() || *last.Report.Digest != s.Node.Status().Digest {
		t.Errorf("stored report = %+v, want a clean audit of 1 entry with the node's digest", last.Report)
	}

	wantInstead := func(text string) {
		t.Helper()
		if page := s.Get(c, "/audit").Want(t, http.StatusOK, text); strings.Contains(page.Text, "Nothing is damaged.") {
			t.Errorf("the page says %q, and also that nothing is damaged", text)
		}
	}
	nodetest.Must(t, health.NoteDamage(s.Dir, "a table"))
	wantInstead("read a damaged file")
	wantInstead("stays until an audit is clean")
	nodetest.Must(t, os.Remove(filepath.Join(s.Dir, health.DamageFile)))
	nodetest.Must(t, health.NewAudits(s.Dir).Keep(new(audit.Report)))
	wantInstead("there are no entries")
	nodetest.Must(t, os.WriteFile(filepath.Join(s.Dir, health.AuditFile), []byte("{"), 0o600))
	wantInstead("cannot be read")
}

func TestUserChangesTakeEffectAndAreJournaled(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	code := s.AddUser("anna", users.Administrator)
	c := s.Login("anna", code)
	guest := s.Login("bob", s.AddUser("bob", 0))
	s.Get(guest, "/administration").Want(t, http.StatusForbidden)
	s.Post(guest, "/administration/users", "name", "eve", "password", webtest.Password).Want(t, http.StatusForbidden)

	s.Post(c, "/administration/users", "name", "carol", "password", "short", "reauth", code()).Want(t, http.StatusUnprocessableEntity, `value="carol"`)
	s.Post(c, "/administration/users", "name", "carol", "password", webtest.Password).Want(t, http.StatusSeeOther)
	s.Post(c, "/administration/users/roles", "name", "carol", "role", "desk", "role", "officer").Want(t, http.StatusSeeOther)
	secret := s.Post(c, "/administration/users/enrol", "name", "carol").Want(t, http.StatusOK, `<svg class="qr"`).Value(t, "secret")
	s.Post(c, "/administration/users/enrol", "name", "carol", "secret", secret, "factor", "wrong").Want(t, http.StatusUnprocessableEntity)
	s.Post(s.Login("carol", func() string { return "" }), "/logout") // an unfinished enrolment changes nothing
	factor, err := totp.GenerateCode(secret, time.Now())
	nodetest.Must(t, err)
	s.Post(c, "/administration/users/enrol", "name", "carol", "secret", secret, "factor", factor).Want(t, http.StatusSeeOther)
	carol, err := s.Users.User(context.Background(), "carol")
	nodetest.Must(t, err)
	if carol.Roles() != users.Desk|users.Officer || !carol.Enrolled {
		t.Errorf("carol = %+v, want an enrolled user with the desk and officer roles", carol)
	}

	// An administrator finds what needs a role, gives it to himself, and stays logged in whatever he changes about himself.
	s.Get(guest, "/").Want(t, http.StatusOK)
	s.Get(guest, "/books").Want(t, http.StatusForbidden, "You need one of these roles: treasurer.")
	s.Post(guest, "/administration/users/roles/own", "role", "treasurer").Want(t, http.StatusForbidden)
	s.Get(c, "/").Want(t, http.StatusOK, `href="/votes"`, `href="/members"`, `href="/books"`)
	for path, role := range map[string]string{"/votes/new": "officer", "/books": "treasurer"} {
		next := s.Get(c, path).Want(t, http.StatusForbidden, "Give me the role <bdi>"+role).Value(t, "next")
		to := s.Post(c, "/administration/users/roles/own", "role", role, "next", next).Want(t, http.StatusSeeOther).Header.Get("Location")
		if to != path {
			t.Errorf("after taking the role %s: %s, want %s", role, to, path)
		}
		s.Get(c, to).Want(t, http.StatusOK)
	}
	other := s.Browser()
	oneTime := regexp.MustCompile(`[A-Z2-7]{4}(-[A-Z2-7]{4}){2}`).FindString(s.Post(c, "/administration/users/code", "name", "anna").Text)
	s.Post(other, "/login/code", "code", oneTime).Want(t, http.StatusSeeOther)
	s.Post(c, "/administration/users/roles", "name", "anna", "role", "admin", "role", "officer").Want(t, http.StatusSeeOther)
	s.Get(other, "/").Want(t, http.StatusSeeOther) // a role is gone, and this may be somebody else
	s.Post(c, "/administration/users/password", "name", "anna", "password", webtest.Password+"!").Want(t, http.StatusSeeOther)
	s.Post(c, "/administration/users/enrol", "name", "anna").Want(t, http.StatusOK, "Their old phone stops working at once")
	s.Post(c, "/administration/users/enrol", "name", "anna", "sure", "yes").Want(t, http.StatusOK, `<svg class="qr"`)
	s.Post(c, "/administration/users/roles", "name", "anna").Want(t, http.StatusBadRequest, "You cannot remove your own role admin")
	s.Post(c, "/administration/users/delete", "name", "carol").Want(t, http.StatusBadRequest)
	s.Post(c, "/administration/users/delete", "name", "carol", "again", "carol").Want(t, http.StatusSeeOther)

	s.Get(c, "/administration/journal").Want(t, http.StatusOK, "time,user,way,", ",user added,carol,")
	s.Get(guest, "/administration/journal").Want(t, http.StatusForbidden)
	page := s.Get(c, "/administration").Want(t, http.StatusOK, "<bdi>user added</bdi> <bdi>carol</bdi>", "<bdi>user deleted</bdi> <bdi>carol</bdi>", "given officer,desk", "127.0.0.1")
	sessions := regexp.MustCompile(`name="id" value="([^"]+)"`).FindAllStringSubmatch(page.Text, -1)
	if len(sessions) != 2 {
		t.Fatalf("%d sessions, want 2", len(sessions))
	}
	s.Post(c, "/administration/sessions/end", "id", html.UnescapeString(sessions[1][1])).Want(t, http.StatusSeeOther)
	s.Get(guest, "/").Want(t, http.StatusSeeOther) // to log in
}

func TestRecordSearchWorksWithoutJavaScript(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Login("anna", s.AddUser("anna", 0))
	header := s.Store("gift", "donor", "Ana Núñez")
	s.Store("note", "text", "nothing from Ana")
	s.Get(c, "/records/search").Want(t, http.StatusOK, "Nobody has searched")
	s.Get(c, "/records?kind=gift").Want(t, http.StatusOK, `name="kind" value="gift"`)
	s.Post(c, "/records/search", "text", "ANA", "kind", "gift").Want(t, http.StatusSeeOther)
	s.WaitFor(c, "/records/search", "1 record was searched.")
	s.Get(c, "/records/search").Want(t, http.StatusOK, "1 record contains", header)
	s.Get(c, "/records/search?after=1").Want(t, http.StatusOK, "1 record contains")
	s.Get(c, "/records/search?after=x").Want(t, http.StatusBadRequest)
	s.Post(c, "/records/search/stop").Want(t, http.StatusSeeOther)
	s.Post(c, "/records/search", "text", " ").Want(t, http.StatusBadRequest)
}

func TestAdminManagesOriginalServersAndUserFiles(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) {
		o.Legacy = &legacy.Options{Address: "127.0.0.1:0", Dir: filepath.Join(o.Data, "legacy"), ThrottleOff: true}
	})
	c := s.Login("anna", s.AddUser("anna", users.Administrator))
	guest := s.Login("bob", s.AddUser("bob", 0))

	const host = "192.0.2.7:6666"
	s.Post(guest, "/network/hosts", "host", host).Want(t, http.StatusForbidden)
	s.Post(c, "/network/hosts", "host", "nonsense").Want(t, http.StatusBadRequest, "HOST:PORT")
	s.Post(c, "/network/hosts", "host", host).Want(t, http.StatusSeeOther)
	s.Get(c, "/network").Want(t, http.StatusOK, `name="host" value="`+host+`"`)
	s.Post(c, "/network/hosts/remove", "host", host).Want(t, http.StatusSeeOther)
	if a := s.Get(c, "/network").Want(t, http.StatusOK); strings.Contains(a.Text, `value="`+host+`"`) {
		t.Error("the removed host is still listed")
	}

	p := legacytest.Dial(t, s.Node.Status().Legacy)
	p.StartSession(t)
	p.Login(t, "bob", webtest.Password)
	const content = "<script>alert(1)</script>"
	if reply := p.Upload(t, "a b.html", []byte(content)); !legacytest.IsOK(reply) {
		t.Fatal(legacytest.Show(reply))
	}
	const list, file = "/administration/files?user=bob", "/administration/file?user=bob&name=a+b.html"
	s.Get(guest, list).Want(t, http.StatusForbidden)
	s.Get(guest, file).Want(t, http.StatusForbidden)
	s.Get(c, list).Want(t, http.StatusOK, "a b.html", "25")
	s.Get(c, "/administration/files?user=anna").Want(t, http.StatusOK, "There are no files.")
	a := s.Get(c, file).Want(t, http.StatusOK, content)
	if !strings.HasPrefix(a.Header.Get("Content-Disposition"), "attachment") || a.Header.Get("Content-Type") != "application/octet-stream" {
		t.Errorf("file download has headers %v, want a binary attachment", a.Header)
	}
	for _, name := range []string{"", ".", "..", "../anna/x", "/etc/passwd", "none", ".part/x", "a%00b"} {
		s.Get(c, "/administration/file?user=bob&name="+name).Want(t, http.StatusNotFound, "There is no such file")
	}
	s.Post(c, "/administration/files/delete", "user", "bob", "name", "a b.html").Want(t, http.StatusSeeOther)
	s.Post(c, "/administration/files/delete", "user", "bob", "name", "a b.html").Want(t, http.StatusNotFound)
	s.Get(c, list).Want(t, http.StatusOK, "There are no files.")
	s.Get(c, "/administration").Want(t, http.StatusOK, "<bdi>file deleted</bdi> <bdi>bob</bdi>")
}
