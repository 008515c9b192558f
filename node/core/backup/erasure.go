package backup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"pyvnode/node/core/health"
)

// ConsoleDirs matches the subdirectories of a data directory in which the console keeps a backup that is
// to be downloaded or restored. Every erasure must remove them with [DiscardConsoleDir].
const ConsoleDirs = "backup-to-*"

// Erased is the reason for [DiscardConsoleDir] after an erasure.
const Erased = "an erasure deleted it before it was downloaded"

// DiscardConsoleDir removes one of the [ConsoleDirs]. If it has the node's last backup, which nobody has
// downloaded yet, that backup is recorded as failed for the given reason, so that the node asks for a new one.
func DiscardConsoleDir(dir, reason string) error {
	data := filepath.Dir(dir)
	log, _ := health.ReadBackupLog(data) // the node's status reports damage
	isLast := Exists(dir) && filepath.Base(log.Dir) == filepath.Base(dir)

	// The erasure comes first, because it must work on a full disk.
	if err := os.RemoveAll(dir); err != nil || !isLast {
		return err
	}

	log.BackedUp = health.BackedUp{}
	log.Contents = nil
	log.Error = reason
	if err := log.Write(data); err != nil {
		return fmt.Errorf("record that the last backup is deleted: %w", err)
	}
	return nil
}

// ErasureNotice says where and for how long data that is erased now stays in the backups of a data
// directory. It returns "" if no backup directory is known.
func ErasureNotice(data string) string {
	log, _ := health.ReadBackupLog(data) // the node's status reports damage
	if len(log.Destinations) == 0 {
		return ""
	}
	return fmt.Sprintf("Unless you purge them, the backups in %s keep the old data until %s, or longer if backups stop or fail.",
		strings.Join(log.Dirs(), ", "), Expiry(time.Now()).Format("2 January 2006"))
}

// RemoveDownloaded removes the generation from one of the [ConsoleDirs] once it has been downloaded, and the
// directory too unless key shares still wait there.
func RemoveDownloaded(dir string) error {
	if err := saveSharesKey(dir); err != nil {
		return err
	}

	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if !isSharesFile(e.Name()) {
			err = errors.Join(err, os.Remove(filepath.Join(dir, e.Name())))
		}
	}
	return errors.Join(err, finishDownload(dir))
}

// RemoveDownloadedShares is like [RemoveDownloaded] for the key shares.
func RemoveDownloadedShares(dir string) error {
	ballots, err := SharesIn(dir)
	for _, ballot := range ballots {
		err = errors.Join(err, DestroyShare(dir, ballot))
	}
	err = errors.Join(err, os.RemoveAll(filepath.Join(dir, sharesKeyFile)))
	return errors.Join(err, finishDownload(dir))
}

// finishDownload removes one of the [ConsoleDirs] if it is empty, and then records that its backup is downloaded.
func finishDownload(dir string) error {
	if isEmpty := os.Remove(dir) == nil; !isEmpty {
		return nil
	}
	data := filepath.Dir(dir)
	log, _ := health.ReadBackupLog(data) // the node's status reports damage
	if !log.Undownloaded {
		return nil
	}

	log.Undownloaded = false
	if err := log.Write(data); err != nil {
		return fmt.Errorf("record that the backup is downloaded: %w", err)
	}
	return nil
}
