package admin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

func (h *Handlers) backupRoutes() []web.Route {
	return site.Require(users.Admin, []web.Route{
		{Pattern: "GET /backup", Handle: h.showBackup},
		{Pattern: "GET /api/parts/backup", Quiet: true, Handle: h.followBackup},
		{Pattern: "POST /backup", Secret: "code", Handle: h.makeBackup},
		{Pattern: "GET /backup/file", Handle: h.sendBackup},
		{Pattern: "GET /backup/key-shares", Handle: h.sendKeyShares},
		{Pattern: "POST /backup/daily", Secret: "daily-code", Handle: h.backUpDaily},
		{Pattern: "POST /backup/now", Handle: h.backUpNow},
		{Pattern: "POST /backup/accept", Handle: h.acceptLoss},
		{Pattern: "POST /backup/purge", Handle: h.purgeBackups},
		{Pattern: "POST /backup/test", Secret: "secret", Handle: h.testBackup},
		{Pattern: "GET /backup/report", Handle: h.showRestoreReport},
		{Pattern: "POST /backup/report", Handle: h.dismissRestoreReport},
	})
}

const (
	// backupDir is the subdirectory of the data directory that holds a backup to download.
	backupDir = "backup-to-save"
	backupJob = "backup"
	// minPassphrase is the minimum length of a backup's passphrase.
	minPassphrase = users.MinWebPassword
)

// backupData is what the page "backup" shows.
type backupData struct {
	Backups  *health.Backups // nil if there never was one
	Doubt    *health.Warning // why the last backup would not restore the node; usually nil
	Job      *site.Job
	Ready    time.Time // creation time of the backup that is ready to download; zero if there is none
	Shares   bool      // the key shares of that backup are ready to download
	TooLarge bool      // that backup is too large to upload when restoring in the console
	Daily    string    // directory of the automatic backups
	Fixed    bool      // the operator configured that outside the console
	LacksKey bool      // they have no recipient, and the console can choose one
	Key      string    // the key that decrypts the daily backups; shown once
	Form     *web.Form
	Enrolled bool // the user confirms with a code, and not with their password

	Recipients  string             // the public keys of the daily backup
	Generations []*backup.Manifest // of the daily backup, newest first
	Warnings    []string           // of the job
	Tested      bool               // the job was a test, and passed
}

// AwaitsFirst reports whether no backup has been made in the daily folder yet, and none has failed.
func (d backupData) AwaitsFirst() bool {
	b := cmp.Or(d.Backups, new(health.Backups))
	return b.Error == "" && (b.Last == nil || b.Last.Dir != filepath.Clean(d.Daily))
}

func (h *Handlers) readBackup(*web.Exchange) (any, error) {
	status := h.Node.Status()
	data := backupData{
		Backups:    status.Backups,
		Doubt:      health.BackupWarning(status.Warnings),
		Job:        h.Job(backupJob),
		Daily:      h.Settings.Text(settings.BackupDir),
		Fixed:      h.Settings.IsFixed(settings.BackupDir),
		Recipients: h.Settings.Text(settings.BackupRecipients),
	}
	data.LacksKey = h.lacksKey()
	if data.Daily != "" {
		if c, err := backup.List(data.Daily); err == nil { // the status explains a missing backup
			data.Generations = c.Generations
		}
	}
	if data.Job != nil {
		switch made := data.Job.Made.(type) {
		case passedTest:
			data.Tested = true
			data.Warnings = made.Warnings
		case *backup.Result:
			data.Warnings = cmp.Or(made, new(backup.Result)).Warnings
		}
	}
	// A download removes the backup, which must not happen while the job still checks it.
	if isBeingMade := data.Job != nil && !data.Job.Over; isBeingMade {
		return data, nil
	}
	if m, err := backup.Read(filepath.Join(h.Data, backupDir)); err == nil {
		data.Ready = m.Time
		data.TooLarge = sizeOfDir(filepath.Join(h.Data, backupDir)) > site.MaxBackupUpload
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	shares, err := backup.SharesIn(filepath.Join(h.Data, backupDir))
	data.Shares = len(shares) > 0
	return data, err
}

// lacksKey reports whether automatic backups have a directory, but no recipient.
func (h *Handlers) lacksKey() bool {
	return h.Settings.Text(settings.BackupDir) != "" && h.Settings.Text(settings.BackupRecipients) == ""
}

// sizeOfDir returns about the size of a tar archive of the files in a directory.
func sizeOfDir(dir string) (size int64) {
	const overhead = 2 << 10 // of each file: its headers, with a long name, and padding

	entries, _ := os.ReadDir(dir) // the download reports an unreadable backup
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			size += info.Size() + overhead
		}
	}
	return size
}

func (h *Handlers) showBackup(x *web.Exchange) error { return h.showBackupWith(x, nil, "") }

func (h *Handlers) showBackupWith(x *web.Exchange, form *web.Form, key string) error {
	read, err := h.readBackup(x)
	if err != nil {
		return err
	}
	data, _ := read.(backupData)
	data.Form, data.Key, data.Enrolled = form, key, x.User.Enrolled
	return x.ShowPageAs(form.Status(), "backup", data)
}

func (h *Handlers) followBackup(x *web.Exchange) error {
	return h.FollowParts(x, "backup", h.readBackup, "progress", "generations")
}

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
func (h *Handlers) makeBackup(x *web.Exchange) error {
	form, passphrase := x.TypedForm(), x.PostFormValue("passphrase")
	switch {
	case len([]rune(passphrase)) < minPassphrase:
		form.Fail("passphrase", x.Text("backup.short", "Least", minPassphrase))
	case passphrase != x.PostFormValue("again"):
		form.Fail("again", x.Text("unlock.differ"))
	}
	if verifyUser(x, form, "code"); form.Failed() {
		return h.showBackupWith(x, form, "")
	}
	dir := filepath.Join(h.Data, backupDir)
	err := h.StartJob(backupJob, h.StepJob(x, operations.BackUp, "to be saved", func(ctx context.Context, p problem.Progress) (any, error) {
		if err := os.RemoveAll(dir); err != nil { // it may have another passphrase
			return nil, err
		}
		return h.Node.BackUpTo(ctx, dir, backup.Options{Passphrase: passphrase, Progress: countEntries(p)})
	}))
	if err != nil {
		return err
	}
	return x.Redirect("/backup")
}

// sendBackup answers with the backup as one file.
func (h *Handlers) sendBackup(x *web.Exchange) error {
	dir := filepath.Join(h.Data, backupDir)
	m, err := backup.Read(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return web.ErrNoPage
	}
	if err != nil {
		return err
	}
	if err := operations.DownloadBackup.Begin(x.Context(), h.Caller(x), "", ""); err != nil {
		return err
	}

	x.SetFileHeaders("backup "+site.FileName(h.Reader().Genesis().Name)+" "+m.Time.Format(time.DateOnly)+".tar", "application/x-tar")
	if err := backup.Pack(x.Context(), dir, x.LongAnswer()); err != nil {
		h.Log.Warn("a backup was not saved completely", x.LogAttr(), "error", err)
		panic(http.ErrAbortHandler) // so that the browser notices
	}
	return backup.RemoveDownloaded(dir)
}

// sendKeyShares answers with the second file of a backup, which its owner deletes after the count.
func (h *Handlers) sendKeyShares(x *web.Exchange) error {
	dir := filepath.Join(h.Data, backupDir)
	if ballots, err := backup.SharesIn(dir); err != nil || len(ballots) == 0 {
		return cmp.Or(err, error(web.ErrNoPage))
	}
	if err := operations.DownloadBackup.Begin(x.Context(), h.Caller(x), "key shares", ""); err != nil {
		return err
	}

	var file bytes.Buffer
	if err := backup.PackShares(x.Context(), dir, &file); err != nil {
		return err
	}
	name := "keys of secret votes " + time.Now().UTC().Format(time.DateOnly) + ".tar"
	if err := x.SendFile(name, "application/x-tar", file.Bytes()); err != nil {
		return err
	}
	return backup.RemoveDownloadedShares(dir)
}

// backUpDaily enables daily backups to another disk. It generates their decryption key and shows it
// once.
func (h *Handlers) backUpDaily(x *web.Exchange) error {
	// Reloading the page sends the form again, which must not replace the key that the user has saved.
	if x.PostFormValue("replaces") != h.Settings.Text(settings.BackupRecipients) {
		return x.Redirect("/backup")
	}

	form := x.TypedForm()
	dir := form.Value("dir")
	onlyKey := dir == "" && h.lacksKey()
	if !filepath.IsAbs(dir) && !onlyKey {
		form.Fail("dir", x.Text("backup.relative"))
	}
	if verifyUser(x, form, "daily-code"); form.Failed() {
		return h.showBackupWith(x, form, "")
	}
	key, err := backup.NewIdentity()
	if err != nil {
		return err
	}
	err = operations.ScheduleBackups.Do(x.Context(), h.Caller(x), h.Data, operations.BackupSchedule{Dir: dir, Recipient: key.Recipient().String()})
	if err != nil {
		form.FailWith("dir", err)
		return h.showBackupWith(x, form, "")
	}
	h.Node.Restart()
	return h.showBackupWith(x, nil, key.String())
}
