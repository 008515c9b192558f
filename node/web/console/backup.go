package console

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"filippo.io/age"

	"pyvnode/node/access/users"
	"pyvnode/node/backup"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/settings"
	"pyvnode/node/web"
)

func (c *console) backupRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /backup", Handle: c.showBackup},
		{Pattern: "GET /api/parts/backup", Quiet: true, Handle: c.followBackup},
		{Pattern: "POST /backup", Handle: c.makeBackup},
		{Pattern: "GET /backup/file", Handle: c.sendBackup},
		{Pattern: "POST /backup/daily", Handle: c.backUpDaily},
		{Pattern: "POST /setup/restore", MaxBody: maxBackupUpload, Streamed: true, Handle: c.restoreBackup},
	}
	for i := range routes {
		routes[i].Needs = users.Admin
	}
	return routes
}

const (
	// backupDir and uploadDir are subdirectories of the data directory, for a backup to download
	// and an uploaded one. The secrets in them are encrypted with the passphrase.
	backupDir, uploadDir = "backup-to-save", "backup-to-restore"
	// backupJob and restoreJob name the jobs.
	backupJob, restoreJob = "backup", "restore"
	// minPassphrase is the minimum length of a backup's passphrase.
	minPassphrase = users.MinWebPassword
)

// backupData is what the page "backup" shows.
type backupData struct {
	Backups  *health.Backups // nil if there never was one
	Job      *job
	Ready    time.Time // creation time of the backup that is ready to download; zero if there is none
	Daily    string    // directory of the automatic backups
	Fixed    bool      // the operator configured that outside the console
	Key      string    // the key that decrypts the daily backups; shown once
	Form     *web.Form
	Enrolled bool // the user confirms with a code, and not with their password
}

func (c *console) readBackup(*web.Exchange) (any, error) {
	data := backupData{Backups: c.Node.Status().Backups, Job: c.job(backupJob), Daily: c.setting(settings.BackupDir), Fixed: c.insisted(settings.BackupDir)}
	if m, err := backup.Read(filepath.Join(c.Data, backupDir)); err == nil {
		data.Ready = m.Time
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return data, nil
}

func (c *console) showBackup(x *web.Exchange) error { return c.showBackupWith(x, nil, "") }

func (c *console) showBackupWith(x *web.Exchange, form *web.Form, key string) error {
	read, err := c.readBackup(x)
	if err != nil {
		return err
	}
	data, _ := read.(backupData)
	data.Form, data.Key, data.Enrolled = form, key, x.User.Enrolled
	return x.ShowPageAs(form.Status(), "backup", data)
}

func (c *console) followBackup(x *web.Exchange) error {
	return c.followParts(x, "backup", c.readBackup, "progress")
}

// proveFactor checks the field of the part "second-factor".
func (c *console) proveFactor(x *web.Exchange) error { return x.VerifyUser(x.PostFormValue("code")) }

// verifyUser checks the code or password in a field. A backup contains the node's key, so an
// unattended session must not be enough to get one.
func verifyUser(x *web.Exchange, form *web.Form, name string) {
	if form.Failed() { // do not use up the code
		return
	}
	if err := x.VerifyUser(x.PostFormValue(name)); err != nil {
		form.Fail(name, web.Sentence(explain.Error(err).Message))
	}
}

// makeBackup creates a backup for the user to download.
func (c *console) makeBackup(x *web.Exchange) error {
	form, passphrase := x.TypedForm(), x.PostFormValue("passphrase")
	switch {
	case len([]rune(passphrase)) < minPassphrase:
		form.Fail("passphrase", x.Text("backup.short", "Least", minPassphrase))
	case passphrase != x.PostFormValue("again"):
		form.Fail("again", x.Text("unlock.differ"))
	}
	if verifyUser(x, form, "code"); form.Failed() {
		return c.showBackupWith(x, form, "")
	}
	to, err := age.NewScryptRecipient(passphrase)
	if err != nil {
		return err
	}
	dir := filepath.Join(c.Data, backupDir)
	err = c.startJob(backupJob, c.jobWithJournal(x, "backup", "to be saved", func(ctx context.Context, p problem.Progress) (any, error) {
		if err := os.RemoveAll(dir); err != nil { // it may have another passphrase
			return nil, err
		}
		return c.Node.BackUp(ctx, dir, []age.Recipient{to}, p)
	}))
	if err != nil {
		return err
	}
	return x.Redirect("/backup")
}

// sendBackup answers with the backup as one file.
func (c *console) sendBackup(x *web.Exchange) error {
	dir := filepath.Join(c.Data, backupDir)
	m, err := backup.Read(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return web.ErrNoPage
	}
	if err != nil {
		return err
	}
	x.SetFileHeaders("backup "+fileName(m.Name)+" "+m.Time.Format(time.DateOnly)+".tar", "application/x-tar")
	if err := backup.Pack(x.Context(), dir, x.LongAnswer()); err != nil {
		c.log.Warn("a backup was not saved completely", x.LogAttr(), "error", err)
		panic(http.ErrAbortHandler) // so that the browser notices
	}
	return os.RemoveAll(dir)
}

// backUpDaily enables daily backups to another disk. It generates their decryption key and shows it
// once.
func (c *console) backUpDaily(x *web.Exchange) error {
	form := x.TypedForm()
	dir := form.Value("dir")
	if !filepath.IsAbs(dir) {
		form.Fail("dir", x.Text("backup.relative"))
	}
	if verifyUser(x, form, "daily-code"); form.Failed() {
		return c.showBackupWith(x, form, "")
	}
	key, err := age.GenerateX25519Identity()
	if err != nil {
		return err
	}
	err = c.withJournal(x, "settings chosen", settings.BackupDir, dir, func() error {
		test := filepath.Join(dir, ".pyvnode-can-write")
		if err := os.WriteFile(test, nil, 0o600); err != nil {
			return web.BadRequest("create the folder, and allow pyvnode to write there", "this folder cannot be written to: %v", errors.Unwrap(err))
		}
		if err := os.Remove(test); err != nil {
			return err
		}
		return settings.Choose(c.Data, map[string]string{settings.BackupDir: dir, settings.BackupRecipients: key.Recipient().String()})
	})
	if err != nil {
		form.FailWith("dir", err)
		return c.showBackupWith(x, form, "")
	}
	c.Node.Restart()
	return c.showBackupWith(x, nil, key.String())
}

// restoreBackup replaces this node, which must be new, with a backup.
func (c *console) restoreBackup(x *web.Exchange) error {
	if j := c.job(restoreJob); j != nil && !j.Over { // it may be reading an upload
		return errJobRunning
	}
	upload, started := filepath.Join(c.Data, uploadDir), false
	defer func() {
		if !started {
			_ = os.RemoveAll(upload) // the next upload tries again
		}
	}()
	received, err := x.ReceiveFile("file", func(in io.Reader) error {
		if err := errors.Join(os.RemoveAll(upload), os.Mkdir(upload, 0o700)); err != nil {
			return err
		}
		return backup.Unpack(x.Context(), in, upload)
	})
	if errors.As(err, new(*web.Refusal)) {
		return err
	}
	if err != nil {
		return c.showSetupProblem(x, err)
	}
	from, secret := strings.TrimSpace(x.PostFormValue("dir")), x.PostFormValue("secret")
	if received {
		from = upload
	}
	if from == "" {
		return c.showSetupProblem(x, web.BadRequest("choose the backup file, or enter its folder on this computer", "no backup was chosen"))
	}
	unlock := func(passphrase bool) ([]age.Identity, error) {
		if !passphrase {
			return age.ParseIdentities(strings.NewReader(secret))
		}
		return backup.Passphrase(secret)
	}
	alone := x.PostFormValue("alone") != ""
	err = c.startJob(restoreJob, removing(upload, c.jobWithJournal(x, "restore", from, func(ctx context.Context, p problem.Progress) (any, error) {
		return nil, c.Node.Restore(ctx, from, alone, unlock, p)
	})))
	if err != nil {
		return err
	}
	started = true
	return x.Redirect("/setup")
}
