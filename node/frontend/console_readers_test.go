package frontend_test

import (
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/console"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/audience"
)

func TestPrivateNetworkNeedsRoles(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "w") // short enough for a socket
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	_, _, err = node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Club", Strength: 1, Private: true})
	nodetest.Must(t, err)
	s := webtest.RunSite(t, dir, web.Options{})
	s.EmptyBook("Fees")

	guest, wildcard := s.Login("guest", s.AddUser("guest", 0)), regexp.MustCompile(`\{[^$}]+\}`)
	for _, route := range console.Routes() {
		if route.Audience != web.Anybody {
			method, path, _ := strings.Cut(strings.TrimSuffix(wildcard.ReplaceAllString(route.Pattern, "x"), "{$}"), " ")
			r, err := http.NewRequest(method, s.URL+path, nil)
			nodetest.Must(t, err)
			s.Do(guest, r).Want(t, http.StatusForbidden, web.RoleNeeded)
		}
	}
	s.Get(guest, "/account").Want(t, http.StatusOK)
	s.Program("guest", true).Get("records").Want(t, http.StatusForbidden)

	admin, officer, treasurer := s.As("ada", users.Admin), s.As("olga", users.Officer), s.As("tom", users.Treasurer)
	const publish = `{"subject": "Fees", "audience": "everyone"}`
	officer.Send(http.MethodPost, "audiences", publish).Want(t, http.StatusForbidden)
	treasurer.Send(http.MethodPost, "audiences", `{"subject": "Fees", "audience": "all"}`).Want(t, http.StatusBadRequest)
	treasurer.Send(http.MethodPost, "audiences", publish).Want(t, http.StatusOK)
	officer.Send(http.MethodGet, "audiences", "").Want(t, http.StatusOK, `"audience":"everyone"`)

	officer.Send(http.MethodPost, "member-link", "").Want(t, http.StatusForbidden)
	link := webtest.Decode[audience.MemberLink](t, admin.Send(http.MethodPost, "member-link", "").Want(t, http.StatusOK))
	admin.Send(http.MethodPost, "member-link", "").Want(t, http.StatusOK, link.Code)
	s.KeepsSecret(link.Code)
}
