package console_test

import (
	"net/http"
	"strings"
	"testing"

	"pyvnode/node/access/users"
	"pyvnode/node/backup"
	"pyvnode/node/nodetest"
	"pyvnode/node/web"
	"pyvnode/node/web/webtest"
)

func TestBackupDownloadRequiresReauthentication(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	code := s.AddUser("anna", users.Administrator)
	admin := s.Login("anna", code)
	const passphrase = "four words for later"
	s.Get(admin, "/backup/file").Want(t, http.StatusNotFound)
	s.Post(admin, "/backup", "passphrase", "short", "again", "short").Want(t, http.StatusUnprocessableEntity, "at least 12 characters")
	s.Post(admin, "/backup", "passphrase", passphrase, "again", passphrase+"s").Want(t, http.StatusUnprocessableEntity, "not the same")
	s.Post(admin, "/backup", "passphrase", passphrase, "again", passphrase, "code", "000000").Want(t, http.StatusUnprocessableEntity, "Wrong or already used code")
	s.Post(admin, "/backup/daily", "dir", t.TempDir(), "daily-code", "000000").Want(t, http.StatusUnprocessableEntity, "Wrong or already used code")
	s.Post(admin, "/backup", "passphrase", passphrase, "again", passphrase, "code", code()).Want(t, http.StatusSeeOther)
	s.WaitFor(admin, "/backup", "Your backup is ready.")
	webtest.CheckPage(t, "/backup", s.Get(admin, "/backup").Text)
	file := s.Get(admin, "/backup/file").Want(t, http.StatusOK)
	dir := t.TempDir()
	nodetest.Must(t, backup.Unpack(t.Context(), strings.NewReader(file.Text), dir))
	if m, err := backup.Read(dir); err != nil || m.Name != "City <election>" {
		t.Errorf("downloaded backup: manifest %+v, error %v; want this network's name", m, err)
	}
	s.Get(admin, "/backup/file").Want(t, http.StatusNotFound) // once it is saved, nothing is left of it here
	s.Get(s.Officer("olga", users.Officer), "/backup").Want(t, http.StatusForbidden)
}
