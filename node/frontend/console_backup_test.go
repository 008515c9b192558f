package frontend_test

import (
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/maintenance/recovery"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

func TestBackupDownloadRequiresReauthentication(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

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
	if m, err := backup.Read(dir); err != nil || m.Name != "" {
		t.Errorf("downloaded backup: manifest %+v, error %v; want one that hides the network's name", m, err)
	}
	s.Get(admin, "/backup/file").Want(t, http.StatusNotFound) // once it is saved, nothing is left of it here
	s.Get(s.Officer("olga", users.Officer), "/backup").Want(t, http.StatusForbidden)
}

func TestVoteNeedsBackupUntilBothFilesAreDownloaded(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	s := startNode(t, networkWith()).Site
	code := s.AddUser("anna", users.Administrator)
	admin := s.Login("anna", code)
	officer := s.Officer("olga", users.Officer)
	elections := remote.Elections(dialSite(t, s))
	ballot := defineSecretVote(t, elections)
	openSecretVote(t, elections, ballot)
	const task = "Download a backup"
	s.WaitFor(officer, "/elections/"+ballot, task)

	const passphrase = "four words for later"
	s.Post(admin, "/backup", "passphrase", passphrase, "again", passphrase, "code", code()).Want(t, http.StatusSeeOther)
	s.WaitFor(admin, "/backup", "Your backup is ready.")
	for _, file := range []string{"/backup/file", "/backup/key-shares"} {
		s.Get(officer, "/elections/"+ballot).Want(t, http.StatusOK, task)
		s.Get(admin, file).Want(t, http.StatusOK)
	}
	if page := s.Get(officer, "/elections/"+ballot).Want(t, http.StatusOK); strings.Contains(page.Text, task) {
		t.Error("the task remains after both downloads")
	}
}

const backupQualified = "That does not cover the parts that are named below."

// backupSettings returns the settings of daily backups, as the console sees them.
func backupSettings(dir, recipient string) []settings.Value {
	return []settings.Value{
		{Setting: settings.Setting{Name: settings.BackupDir}, Text: dir, Source: settings.FromConsole},
		{Setting: settings.Setting{Name: settings.BackupRecipients}, Text: recipient, Source: settings.FromConsole},
	}
}

func TestDailyBackupsWithoutAKeyAreFixedInOneStep(t *testing.T) {
	t.Parallel()
	disk := t.TempDir()
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) {
		o.Backup = recovery.BackupOptions{Stores: node.Stores, Dir: disk, Data: o.Data}
		o.BackupEvery = time.Hour
		o.Settings = []settings.Value{{Setting: settings.Setting{Name: settings.BackupDir}, Text: disk, Source: settings.FromFlag}}
	})
	code := s.AddUser("anna", users.Administrator)
	admin := s.Login("anna", code)
	s.Get(admin, "/").Want(t, http.StatusOK, "makes no automatic backups")
	webtest.CheckPage(t, "/backup", s.Get(admin, "/backup").Want(t, http.StatusOK, "Make a key").Text)

	s.Post(admin, "/backup/daily", "daily-code", code()).Want(t, http.StatusOK, "AGE-SECRET-KEY-")
	chosen, err := os.ReadFile(filepath.Join(s.Dir, settings.ChosenFile))
	nodetest.Must(t, err)
	if !strings.Contains(string(chosen), `"age1`) || strings.Contains(string(chosen), settings.BackupDir) || backup.Exists(disk) {
		t.Errorf("the console chose %s, and a backup exists: %v", chosen, backup.Exists(disk))
	}
}

func TestDailyBackupIsListedTestedAndPurged(t *testing.T) {
	t.Parallel()
	key, err := backup.NewIdentity()
	nodetest.Must(t, err)
	disk := t.TempDir()
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) {
		o.Backup = recovery.BackupOptions{Stores: node.Stores, Dir: disk, Data: o.Data, Options: backup.Options{Recipients: []age.Recipient{key.Recipient()}}}
		o.Settings = backupSettings(disk, key.Recipient().String())
	})
	admin := s.Login("anna", s.AddUser("anna", users.Administrator))
	run := func(path string, fields ...string) webtest.Answer {
		t.Helper()
		s.Post(admin, path, fields...).Want(t, http.StatusSeeOther)
		for strings.Contains(s.Get(admin, "/backup").Text, "<progress") {
			runtime.Gosched()
		}
		return s.Get(admin, "/backup")
	}

	s.Get(admin, "/backup").Want(t, http.StatusOK, "There are none yet.")
	run("/backup/now").Want(t, http.StatusOK, "<td>1</td>")
	whole := run("/backup/test", "secret", key.String()).Want(t, http.StatusOK, "The backup can be restored.")
	if strings.Contains(whole.Text, backupQualified) {
		t.Error("the test of a whole backup is qualified")
	}
	page := run("/backup/test", "secret", "x"+key.String()).Want(t, http.StatusOK, "not a valid private key")
	if strings.Contains(page.Text+s.Log.String(), key.String()) {
		t.Error("the key was shown or logged")
	}

	nodetest.Must(t, os.WriteFile(filepath.Join(s.Dir, "statements.json"), nil, 0o600))
	webtest.CheckPage(t, "/backup", run("/backup/now").Want(t, http.StatusOK, "Accept the loss").Text)
	s.WaitFor(admin, "/", "The last backup failed")
	s.Post(admin, "/backup/accept", "store", "statements.json").Want(t, http.StatusOK, "last good copy of")
	run("/backup/accept", "store", "statements.json", "sure", "yes")
	s.Post(admin, "/backup/purge").Want(t, http.StatusOK, "deletes all older ones")
	run("/backup/purge", "sure", "yes")
	if c, err := backup.List(disk); err != nil || len(c.Generations) != 1 {
		t.Errorf("after the purge: %+v, %v", c, err)
	}

	nodetest.Must(t, os.RemoveAll(disk))
	s.Get(admin, "/backup").Want(t, http.StatusOK, "None were found.")
}

func TestRestoreReportIsShownUntilDismissed(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	report := health.RestoreReport{Generation: 1, Losses: []health.Loss{{Message: "the cards are lost"}}}
	report.Names = []health.LostName{
		{Book: "b00c", Ref: "gift-7"},
		{Book: "b00c", Ref: "pay-8", Receipts: true},
		{Book: "b00c", Proposal: "cafe", Receipts: true},
	}
	nodetest.Must(t, health.UpdateRestoreState(s.Dir, func(state *health.RestoreState) { state.RestoreReport = &report }))
	admin := s.Login("anna", s.AddUser("anna", users.Administrator))

	s.WaitFor(admin, "/", "Read the report")
	webtest.CheckPage(t, "/backup/report", s.Get(admin, "/backup/report").Want(t, http.StatusOK, "cards are lost", "/books/b00c/entry?ref=gift-7").Text)
	s.Get(admin, "/backup/report").Want(t, http.StatusOK, "Receipts of book entry", "entry?ref=pay-8", "Receipts of a proposed payment")
	s.Post(s.Officer("olga", users.Officer), "/backup/report").Want(t, http.StatusForbidden)
	s.Post(admin, "/backup/report").Want(t, http.StatusSeeOther)
	s.Get(admin, "/backup/report").Want(t, http.StatusSeeOther)
}

func TestRestoreReportAsksToUnlockOnlyALockedVault(t *testing.T) {
	t.Parallel()
	const unlock = "Unlock the private details to check"
	const passphrase = "a boat for every member"
	s := webtest.NewSite(t, web.Options{})
	admin := s.Login("anna", s.AddUser("anna", users.Administrator))
	restore := func() {
		lost := health.LostName{Book: "b00c", Ref: "gift-7", Commits: []ledger.Hash{{1}}}
		nodetest.Must(t, health.UpdateRestoreState(s.Dir, func(state *health.RestoreState) {
			state.RestoreReport = &health.RestoreReport{Names: []health.LostName{lost}}
		}))
	}

	restore()
	s.Get(admin, "/backup/report").Want(t, http.StatusOK, "are presumed missing", unlock, "/unlock?next=/backup/report")

	// The records arrive after the vault was unlocked.
	officer := s.Officer("olga", users.Officer)
	s.Post(officer, "/voters/vault", "passphrase", passphrase, "again", passphrase).Want(t, http.StatusSeeOther)
	restore()
	page := s.Get(admin, "/backup/report").Want(t, http.StatusOK, "are missing", "gift-7")
	if strings.Contains(page.Text, unlock) {
		t.Errorf("the report asks to unlock a vault that is unlocked:\n%s", page.Text)
	}
}
