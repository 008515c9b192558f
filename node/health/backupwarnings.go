package health

import (
	"time"

	"pyvnode/node/problem"
)

// backupAge is the maximum age of the last backup, if none are scheduled.
const backupAge = 30 * 24 * time.Hour

// ofBackups warns of failed or old backups. It ignores a node that was never backed up, because
// peers may have all its data.
func (w *warnings) ofBackups(b *Backups) {
	most := backupAge
	if b != nil && b.Every > 0 {
		most = 2 * b.Every
	}
	switch {
	case b == nil:
	case b.Error != "":
		w.warn(BackupFailed, "fix that, then back up again", "the last backup failed: %s", b.Error).try(problem.BackUp)
	case b.Last == nil: // the first backup is in progress
	case w.now.Sub(b.Last.Time) > most:
		w.warn("old-backup", "back this node up", "the last good backup is old: it is from %s", b.Last.Time.UTC().Format(onDay)).try(problem.BackUp, b.Last.Dir)
	case !b.Last.Secrets.IsZero() && w.now.Sub(b.Last.Secrets) > most:
		w.warn("old-backup", "back up with a recipient or a passphrase", "the secrets in the last backup, such as the vault, are old: they are from %s",
			b.Last.Secrets.UTC().Format(onDay)).try(problem.BackUp, b.Last.Dir)
	}
}
