package node

import (
	"cmp"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"

	"pyvnode/node/base/removals"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/maintenance/recovery"
)

// wantVerdict checks the reason of the backup's warning after some time has passed.
func (b *backupRig) wantVerdict(after time.Duration, want string) {
	b.t.Helper()
	n, err := OpenForReading(b.t.Context(), Options{Data: b.Data})
	must(b.t, err)
	all := b.Warnings(n.Reader, 0, time.Now().Add(after))
	must(b.t, n.Close())
	if got := cmp.Or(health.BackupWarning(all), new(health.Warning)); got.Reason != want {
		b.t.Errorf("got the warnings %+v, want %q", all, want)
	}
}

func (b *backupRig) rotateVault() {
	key, err := vault.CreateKeyFile(filepath.Join(b.t.TempDir(), "key"), b.Data)
	must(b.t, err)
	_, err = b.open(b.Data).Rotate(b.t.Context(), key)
	must(b.t, err)
	b.vaultKey = key
}

func TestBackupCheck(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	nothing := func(*backupRig) {}
	write := func(b *backupRig) { putNote(b.t, b.Data) }
	notCopied := func(b *backupRig) {
		b.Copied = new(false)
		b.backUp("")
	}

	for name, c := range map[string]struct {
		after  time.Duration
		want   string
		change func(*backupRig)
	}{
		"no change":         {3 * day, "", nothing},
		"a recent record":   {day, "", write},
		"an unsaved record": {3 * day, health.OldBackup, write},
		"a wrong date":      {-3 * day, health.OldBackup, nothing},
		"the same disk":     {0, health.BackupSameDisk, notCopied},
		"a new vault key":   {0, health.BackupOutdated, (*backupRig).rotateVault},
		"an erasure":        {0, health.BackupOutdated, func(b *backupRig) { must(b.t, removals.Note(b.Data)) }},
		"a new recovery key": {0, health.BackupOutdated, func(b *backupRig) {
			_, err := b.open(b.Data).NewRecoveryKey(b.t.Context())
			must(b.t, err)
		}},
		"a new recipient": {0, health.BackupOutdated, func(b *backupRig) {
			key, err := backup.NewIdentity()
			must(b.t, err)
			b.Recipients = []age.Recipient{key.Recipient()}
		}},
		"a next key": {0, health.NextKeyUnsaved, func(b *backupRig) {
			_, _, err := identity.CreateNext(b.Data)
			must(b.t, err)
		}},
		"a record of release 0.3.0": {0, health.BackupOutdated, func(b *backupRig) {
			plant(b.t, b.Data, health.BackupFile, fmt.Sprintf(`{"time":%q,"dir":%q}`, time.Now().Format(time.RFC3339), b.Dir))
		}},
		"a deleted backup": {0, health.BackupMissing, func(b *backupRig) {
			notCopied(b)
			must(b.t, os.RemoveAll(b.Dir))
			b.New = true
		}},
		"a truncated file": {0, health.BackupMissing, func(b *backupRig) {
			notCopied(b)
			plant(b.t, b.Dir, b.backUp("").AllFiles()[0].Name, "")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBackupRig(t)
			b.wantVerdict(0, health.NoBackup)
			b.Copied = new(true) // the test has only one disk
			b.backUp("")

			c.change(b)
			b.wantVerdict(c.after, c.want)

			b.Copied = new(true)
			b.backUp("")
			b.wantVerdict(0, "")
		})
	}
}

func TestBackupCheckNoticesReplacedBackup(t *testing.T) {
	t.Parallel()
	b, stranger := newBackupRig(t), newBackupRig(t)
	stranger.backUp("")
	b.backUp("")
	older := filepath.Join(t.TempDir(), "older")
	must(t, os.CopyFS(older, os.DirFS(b.Dir)))
	b.rotateVault()
	b.backUp("")
	b.wantVerdict(0, health.BackupSameDisk)

	for _, replacement := range []string{older, stranger.Dir} {
		must(t, os.RemoveAll(b.Dir))
		must(t, os.Rename(replacement, b.Dir))
		b.wantVerdict(0, health.BackupMissing)
	}
}

func TestNewKeyStartsScheduledBackup(t *testing.T) {
	t.Parallel()
	b := newBackupRig(t)
	b.backUp("")
	b.rotateVault()
	r, _ := running(t, RunOptions{Options: Options{Data: b.Data}, Backup: b.BackupOptions})

	wantWarning(t, r, health.BackupOutdated, true)
	must(t, r.backups.CatchUp(t.Context()))
	wantWarning(t, r, health.BackupOutdated, false)
}

func TestOnlyTheNodeEndsTheWarningOfItsFailedBackup(t *testing.T) {
	t.Parallel()
	b := newBackupRig(t)
	b.Copied = new(true) // the test has only one disk
	b.Dir = filepath.Join(b.Dir, "backups")
	n, err := OpenForReading(t.Context(), Options{Data: b.Data})
	must(t, err)
	defer func() { must(t, n.Close()) }()

	ready := make(chan struct{})
	close(ready)
	restart := func() *recovery.Scheduler {
		return &recovery.Scheduler{
			Options: b.BackupOptions,
			Every:   time.Hour,
			Reader:  n.Reader,
			Ready:   ready,
			Log:     slog.New(slog.DiscardHandler),
		}
	}
	expect := func(when string, s *recovery.Scheduler, failed bool) {
		t.Helper()
		_, warnings := s.Check()
		if w := health.BackupWarning(warnings); (w != nil && w.Reason == health.BackupFailed) != failed {
			t.Errorf("%s: the warnings are %+v", when, warnings)
		}
	}

	must(t, os.WriteFile(b.Dir, nil, 0o600))
	node := restart()
	if _, err := node.BackUp(t.Context(), backup.Options{}); err == nil {
		t.Fatal("a backup into a plain file succeeded")
	}

	must(t, os.Remove(b.Dir))
	_, err = recovery.Backup(t.Context(), n.Reader, b.BackupOptions)
	must(t, err)
	expect("after a command's backup", node, true)
	expect("after a restart", restart(), true)

	turnedOff := restart()
	turnedOff.Every = 0
	expect("without automatic backups", turnedOff, false)

	_, err = node.BackUp(t.Context(), backup.Options{})
	must(t, err)
	expect("after the node's backup", node, false)
	expect("after another restart", restart(), false)
}

func TestUnannouncedGapSurvivesAnotherRestore(t *testing.T) {
	t.Parallel()
	b := newBackupRig(t)
	b.Now = func() time.Time { return time.Now().Add(-time.Hour) }
	first := b.backUp("")
	b.Data = b.restore()
	b.Now = nil
	b.backUp("")

	if gap := health.ReadRestoreState(b.restore()).Gap; !gap.From.Equal(first.Time) {
		t.Errorf("the gap begins at %v, want %v", gap.From, first.Time)
	}
}

func TestScheduledBackupWaitsForBooks(t *testing.T) {
	t.Parallel()
	b := newBackupRig(t)
	r, _ := running(t, RunOptions{Options: Options{Data: b.Data}, Backup: b.BackupOptions})
	if r.backups.Ready != r.books.Carried() {
		t.Error("the node's backups do not wait for its books")
	}

	ready := make(chan struct{})
	s := &recovery.Scheduler{Options: b.BackupOptions, Reader: r.host.Reader, Ready: ready, Log: quietLog}
	done := make(chan error, 1)
	go func() {
		_, err := s.BackUp(t.Context(), backup.Options{})
		done <- err
	}()
	select {
	case ready <- struct{}{}:
		must(t, <-done)
	case err := <-done:
		t.Errorf("the backup did not wait, and returned %v", err)
	}
}
