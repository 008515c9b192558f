package frontend_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/mail/mailtest"
)

func TestUnchangedSettingsFormsChangeNothing(t *testing.T) {
	t.Parallel()
	server, err := mailtest.Start(t.TempDir(), mailtest.Options{})
	nodetest.Must(t, err)
	t.Cleanup(server.Close)
	proxy := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(proxy.Close)
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) {
		o.MailCA, o.Cast, o.Address.Listen = server.CAFile, true, "127.0.0.1:0"
		o.Settings = backupSettings(t.TempDir(), "age1…")
	})
	code := s.AddUser("anna", users.Administrator)
	admin := s.Login("anna", code)
	s.Post(admin, "/administration/users/roles", "name", "anna", "role", "admin", "role", "officer", "role", "desk", "reauth", code()).Want(t, http.StatusSeeOther)
	s.Post(admin, "/mail", "from", mailtest.User, "provider", "other", "host", "127.0.0.1", "port", strconv.Itoa(server.Port),
		"user", mailtest.User, "password", mailtest.Password, "per-minute", "60000").Want(t, http.StatusSeeOther)
	s.Post(admin, "/mail/notices", "notices", "anna@example.org").Want(t, http.StatusSeeOther)
	s.Post(admin, "/address", "address", proxy.URL).Want(t, http.StatusSeeOther)

	stored := func() string {
		chosen, err := os.ReadFile(filepath.Join(s.Dir, settings.ChosenFile))
		nodetest.Must(t, err)
		anna, err := s.Users.User(t.Context(), "anna")
		nodetest.Must(t, err)
		notices := s.Get(admin, "/mail").FormsTo(t, "/mail/notices")
		slices.Sort(notices) // the fields come in any order
		return fmt.Sprint(string(chosen), anna.Roles(), notices)
	}
	before := stored()
	for _, form := range []struct {
		page, action, has string
		status            int
	}{
		{"/administration", "/administration/users/roles", "desk", http.StatusSeeOther},
		{"/mail", "/mail/notices", "anna@example.org", http.StatusSeeOther},
		{"/address", "/address", proxy.URL, http.StatusSeeOther},
		{"/backup", "/backup/daily", "dir", http.StatusUnprocessableEntity}, // it starts empty, because saving replaces the key
	} {
		fields := s.Get(admin, form.page).Want(t, http.StatusOK).FormsTo(t, form.action)
		if !slices.Contains(fields, form.has) {
			t.Errorf("the form for %s has %q, want %q among them", form.action, fields, form.has)
		}
		s.Post(admin, form.action, fields...).Want(t, form.status)
		if after := stored(); after != before {
			t.Fatalf("%s changed\n%s\nto\n%s", form.action, before, after)
		}
	}
}
