package frontend_test

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/network/change"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// The console asks before a change of parties leaves minutes unsigned, and then stops offering to sign.
func TestUnsignedMinutes(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("olga", users.Officer|users.Admin)
	confirm := func(path string, form webtest.Answer, edits ...string) webtest.Answer {
		t.Helper()
		return s.Post(c, path, form.FilledForm(t, edits...)...).Want(t, http.StatusSeeOther)
	}
	made := confirm("/meetings/new", s.Get(c, "/meetings/new"), "publish", "yes", "title", "AGM")
	path := strings.TrimSuffix(made.Header.Get("Location"), "/list")
	confirm(path+"/do/open", s.Get(c, path+"/do/open"), "sure", "yes")
	confirm(path+"/chair", s.Post(c, path+"/chair", "action", "end"), "sure", "yes")
	s.WaitFor(c, path+"/count", "Sign the minutes")
	s.Post(c, "/parties/propose", "party", "Club").Want(t, http.StatusOK, "nobody can sign them after the change")

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, err := s.Node.Core().Parties().Propose(ctx, change.Plan{Party: "Club"})
	nodetest.Must(t, err)
	if err := s.Node.Wait(ctx); !errors.Is(err, node.ErrDecided) {
		t.Fatalf("the parties did not change: %v", err)
	}
	nodetest.Must(t, s.Node.Close())
	nodetest.Must(t, node.DataDir(s.Dir).Settle(ctx, slog.New(slog.DiscardHandler)))

	s = webtest.RunSite(t, s.Dir, web.Options{})
	c = s.Officer("omar", users.Officer)
	s.Get(c, path+"/count").Want(t, http.StatusOK, "nobody can sign any more")
	for _, page := range []string{"/", path, path + "/count"} {
		text := s.Get(c, page).Want(t, http.StatusOK).Text
		if strings.Contains(text, "Sign the minutes") || strings.Contains(text, "Sign and publish") {
			t.Errorf("%s offers to sign", page)
		}
	}
}
