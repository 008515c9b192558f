package frontend_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/console"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// The server checks a route's role before it calls the handler. Every route that changes something
// must name one, or be listed here.
func TestChangingRoutesNeedARole(t *testing.T) {
	t.Parallel()
	anyUser := []string{
		"/logout", "/find", "/records/search", "/records/search/stop", "/api/v1/search", "/audit", "/audit/stop", "/api/v1/audit",
		"/account/password", "/account/factor", // they change only the user's own login, after reauthentication
		"/api/v1/records/follow",                                        // it only reads
		"/api/v1/records", "/api/v1/records/batch", "/api/v1/elections", // the role depends on the record, and admission checks it
	}
	for _, r := range console.Routes() {
		method, path, _ := strings.Cut(r.Pattern, " ")
		if method != http.MethodGet && !r.Open && r.Needs == 0 && !slices.Contains(anyUser, path) {
			t.Errorf("%s needs no role", r.Pattern)
		}
	}
}

func TestForbiddenAcceptHasNoEffect(t *testing.T) {
	t.Parallel()
	home, err := os.MkdirTemp("", "w") // short enough for a socket
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(home) })
	dir := filepath.Join(home, "node")
	_, _, err = node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Strength: 1, Members: []ledger.Origin{ledgertest.Origin("bob")}})
	nodetest.Must(t, err)
	s := webtest.RunSite(t, dir, web.Options{}, webtest.Alone)
	const define = `{"action":"define","draft":{"title":"Board","sealed":{},"questions":[{"text":"Who?","options":[{"label":"Ana"},{"label":"Ben"}]}]}}`
	s.As("olga", users.Officer).Send(http.MethodPost, "elections", define).Want(t, http.StatusOK)

	s.As("guest", 0).Send(http.MethodPost, "elections", `{"action":"key-offer","ballot":"Board"}`).Want(t, http.StatusForbidden)
	if shares, err := trustee.In(dir).Ballots(); err != nil || len(shares) > 0 {
		t.Errorf("a forbidden request left key shares %v (%v)", shares, err)
	}
}
