package frontend_test

import (
	"net/http"
	"strings"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

func TestUnlockRepeatsTheRequest(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("olga", users.Officer)
	const passphrase = "four words for voters"
	search := func(more ...string) webtest.Answer {
		return s.Post(c, "/find", append(more, "q", "Zebedee", "names", "yes")...)
	}
	search().Want(t, http.StatusOK, "Protect private details", `name="q" value="Zebedee"`)
	page := search("unlock-first", "1", "passphrase", passphrase, "again", "other").
		Want(t, http.StatusUnprocessableEntity, `id="again-error"`, `name="q" value="Zebedee"`)
	if strings.Contains(page.Text, passphrase) {
		t.Error("the passphrase is sent back")
	}
	search("unlock-first", "1", "passphrase", passphrase, "again", passphrase).Want(t, http.StatusOK, "Nothing matches")

	for next, want := range map[string]string{"/votes": "/votes", "//example.org/": "/"} {
		if got := s.Get(c, "/unlock?next="+next).Want(t, http.StatusSeeOther).Header.Get("Location"); got != want {
			t.Errorf("next=%s redirects to %s, want %s", next, got, want)
		}
	}
	s.Post(s.Officer("dora", users.Desk), "/unlock", "unlock-first", "1", "passphrase", passphrase).Want(t, http.StatusForbidden)
}
