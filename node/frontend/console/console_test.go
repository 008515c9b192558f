package console

import (
	"context"
	"iter"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/console/meetings"
	"pyvnode/node/frontend/console/members"
	"pyvnode/node/frontend/console/votes"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/scripttest"
	"pyvnode/node/services/mail"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// listening is a console with users, on a stub node.
type listening struct {
	*web.Server
	users *users.Accounts
}

func listen(t testing.TB, o Options) *listening {
	t.Helper()
	accounts, err := users.Open(t.TempDir(), users.Options{})
	must(t, err)
	o.Mail = new(mail.Service)
	s, err := Listen(t.Context(), web.Options{Listen: "127.0.0.1:0", Genesis: &ledger.Genesis{}, Users: accounts, Log: slog.New(slog.DiscardHandler)}, o)
	must(t, err)
	t.Cleanup(func() {
		must(t, s.Shutdown())
		must(t, accounts.Close())
	})
	return &listening{s, accounts}
}

func TestAllTemplatesParse(t *testing.T) {
	t.Parallel()
	scripttest.Templates(t, web.Site{Languages: []language.Tag{language.English}, Files: files, Functions: templateFunctions()})
}

// login adds a user and returns the cookie of their session.
func (s *listening) login(t testing.TB, name string, roles users.Roles) *http.Cookie {
	t.Helper()
	must(t, s.users.Add(t.Context(), name, "correct horse battery", 0))
	_, err := s.users.Enrol(t.Context(), name)
	must(t, err)
	_, err = s.users.ChangeRoles(t.Context(), name, roles, 0)
	must(t, err)
	login, err := s.LoginCode(t.Context(), name)
	must(t, err)
	answer := s.ask(http.MethodPost, "/login/code", nil, url.Values{"code": {login.Code}})
	if cookies := answer.Result().Cookies(); len(cookies) == 2 && answer.Code == http.StatusSeeOther {
		return cookies[0]
	}
	t.Fatalf("login: status %d, headers %v; want a redirect with cookies for the session and the user's name", answer.Code, answer.Header())
	return nil
}

// ask makes a request without a network.
func (s *listening) ask(method, path string, cookie *http.Cookie, form url.Values) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, "http://localhost"+path, strings.NewReader(form.Encode()))
	r.RemoteAddr = "127.0.0.1:1"
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if cookie != nil {
		r.AddCookie(cookie)
	}
	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)
	return w
}

// auditedNode is a node whose audits end only when somebody stops them.
type auditedNode struct {
	Node
	audits *health.Audits
	ledger *storetest.Memory
	g      *ledger.Genesis
}

func (n *auditedNode) Reader() *records.Reader { return nil }

func (n *auditedNode) Status() (s health.Status) { return s }

func (n *auditedNode) Audits() *health.Audits { return n.audits }

func (n *auditedNode) BeginAudit() error {
	return n.audits.Begin(func() (store.Snapshot, error) { return endless{n.ledger}, nil }, n.g, 1, func(*audit.Report, error) {})
}

// endless is a ledger whose scans block until they are cancelled.
type endless struct{ *storetest.Memory }

func (endless) Close() error { return nil }

func (endless) Scan(ctx context.Context, _, _ string) iter.Seq2[store.Pair, error] {
	return func(yield func(store.Pair, error) bool) {
		<-ctx.Done()
		yield(store.Pair{}, ctx.Err())
	}
}

func TestStoppedAuditIsDiscardedAndJournaled(t *testing.T) {
	t.Parallel()
	n := &auditedNode{audits: health.NewAudits(t.TempDir()), ledger: storetest.NewMemory(), g: ledgertest.Genesis(t, ledgertest.Doc("alice"))}
	_, _, err := store.Open(t.Context(), n.ledger, n.g, store.Options{})
	must(t, err)
	data := t.TempDir()
	log, err := journal.Open(data, time.Now)
	must(t, err)
	s := listen(t, Options{Node: n, Data: data, Journal: log})
	anna := s.login(t, "anna", 0)
	does := func(what string, want int, shown string) {
		t.Helper()
		if code := s.ask(http.MethodPost, "/audit"+what, anna, nil).Code; code != want {
			t.Errorf("audit%s: %d, want %d", what, code, want)
		}
		run, _ := n.audits.Run()
		var part strings.Builder
		must(t, s.RenderPart(&part, "en", "audit", "status", &health.Status{Audit: &run}))
		if !strings.Contains(part.String(), shown) {
			t.Errorf("after audit%s the page does not say %q:\n%s", what, shown, &part)
		}
	}
	does("", http.StatusSeeOther, "An audit is running.")
	does("", http.StatusConflict, "An audit is running.")
	does("/stop", http.StatusSeeOther, "The last audit was stopped.")
	if last, err := n.audits.Last(); last != nil || err != nil {
		t.Errorf("last audit = %+v, %v; want none after stopping", last, err)
	}
	var noted []string
	for e, err := range log.Read(t.Context(), journal.Query{}) {
		must(t, err)
		noted = append(noted, e.Who+": "+e.What)
	}
	if want := []string{"anna: audit begun", "anna: audit begun", "anna: audit stopped"}; !slices.Equal(noted, want) {
		t.Errorf("journal = %q, want %q", noted, want)
	}
}

func TestElectionPagesRequireRoleLoginAndSameOrigin(t *testing.T) {
	t.Parallel()
	s := listen(t, Options{Node: &auditedNode{}})
	nobody, desk := s.login(t, "nobody", 0), s.login(t, "dora", users.Desk|users.Treasurer)
	for _, r := range slices.Concat(new(votes.Handlers).Routes(), new(meetings.Handlers).Routes(), new(members.Handlers).Routes()) {
		allowed := users.Officer | users.Desk
		if strings.Contains(r.Pattern, " /voters") { // the vault also holds the books' names
			allowed = users.Officer | users.Treasurer | users.Admin
		}
		if r.Needs&^allowed != 0 || r.Needs == 0 {
			t.Errorf("%s needs roles %v, want some of %v", r.Pattern, r.Needs, allowed)
		}
		method, path, _ := strings.Cut(r.Pattern, " ")
		path = strings.NewReplacer("{", "", "}", "").Replace(path)
		if code := s.ask(method, path, nobody, nil).Code; code != http.StatusForbidden {
			t.Errorf("%s without a role: status %d, want 403", r.Pattern, code)
		}
		if code := s.ask(method, path, nil, nil).Code; code != http.StatusUnauthorized && code != http.StatusSeeOther {
			t.Errorf("%s without a login: status %d, want 401 or 303", r.Pattern, code)
		}
		if r.Needs == users.Officer {
			if code := s.ask(method, path, desk, nil).Code; code != http.StatusForbidden {
				t.Errorf("%s with the desk role: status %d, want 403", r.Pattern, code)
			}
		}
		if method != http.MethodGet {
			ask := httptest.NewRequest(method, "http://localhost"+path, nil)
			ask.RemoteAddr = "127.0.0.1:1"
			ask.Header.Set("Origin", "http://127.0.0.1:1")
			ask.AddCookie(desk)
			w := httptest.NewRecorder()
			if s.ServeHTTP(w, ask); w.Code != http.StatusForbidden || !strings.Contains(w.Body.String(), "cross-origin") {
				t.Errorf("%s from another origin: status %d, want a cross-origin 403", r.Pattern, w.Code)
			}
		}
	}
}
