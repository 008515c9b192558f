package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/access/journal"
	"pyvnode/node/access/users"
	"pyvnode/node/backup"
	"pyvnode/node/books/bank"
	"pyvnode/node/health"
	"pyvnode/node/settings"
	"pyvnode/node/vault"
)

const (
	// RestoredFile is the file that a data directory has from when it was restored until others have said
	// how far the log of its key goes: meanwhile nothing is signed, not even where nobody else may write.
	RestoredFile = "restored"
	// SettingsFile is the name of the node's configuration file in a backup, and where it is restored
	// in the data directory, in which no node looks for it.
	SettingsFile = "config.json"
)

// BackupOptions say what is backed up, and where to.
type BackupOptions struct {
	Dir       string // of the backup
	Data      string // the data directory
	Config    string // the configuration file; empty if there is none
	LegacyDir string // see [settings.Config.LegacyDir]
	MinFree   uint64 // see [Options]
	backup.Options
}

// BackupOptionsOf returns the options that a configuration makes.
func BackupOptionsOf(c *settings.Config, logger *slog.Logger) BackupOptions {
	return BackupOptions{Dir: c.Text(settings.BackupDir), Data: c.Data(), Config: c.File, LegacyDir: c.LegacyDir(), MinFree: minFree(c),
		Options: backup.Options{Recipients: c.Recipients(), Logger: logger}}
}

// openParts are what a backup has besides the ledger that is no secret.
func (o *BackupOptions) openParts() []backup.Part {
	parts := []backup.Part{{Name: settings.BootstrapFile, Path: filepath.Join(o.Data, settings.BootstrapFile)}}
	if o.Config != "" {
		parts = append(parts, backup.Part{Name: SettingsFile, Path: o.Config})
	}
	return parts
}

// secretParts are what nobody else may read. Cards that were made are none of them: whoever reads one
// can vote with it.
func (o *BackupOptions) secretParts() []backup.Part {
	parts := []backup.Part{{Name: settings.LegacyDirName, Path: o.LegacyDir}}
	for _, name := range []string{IdentityFile, users.File, journal.File, bank.MappingsFile} {
		parts = append(parts, backup.Part{Name: name, Path: filepath.Join(o.Data, name)})
	}
	parts = append(parts, backup.Part{Name: EarlierDir, Path: filepath.Join(o.Data, EarlierDir), Only: o.earlierVaults()})
	return append(parts, backup.Part{Name: vault.Dir, Path: filepath.Join(o.Data, vault.Dir), Only: []string{vault.Sealed, vault.Mark},
		During: func(ctx context.Context, copying func() error) error {
			return vault.WithWriteLock(ctx, o.Data, copying)
		}})
}

// earlierVaults returns the files of the vaults of earlier networks, which nobody else has. Their ledgers the other parties have too.
func (o *BackupOptions) earlierVaults() []string {
	all := []string{}
	for _, name := range []string{vault.Sealed, vault.Mark} {
		found, _ := durable.Glob(filepath.Join(o.Data, EarlierDir), "*/"+vault.Dir+"/"+name) // the pattern is valid
		for _, file := range found {
			inside, _ := filepath.Rel(filepath.Join(o.Data, EarlierDir), file)
			all = append(all, inside)
		}
	}
	return all
}

// Backup brings a backup of a node up to date; see [backup.Write]. The data directory remembers it, if
// it can be written to.
func Backup(ctx context.Context, n *Node, o BackupOptions) (*backup.Manifest, error) {
	dir, err := filepath.Abs(o.Dir)
	if err != nil {
		return nil, err
	}
	o.Logger = part(o.Logger, settings.PartNode)
	o.Least = 2 * o.MinFree // the ledger goes on, and nobody is even warned
	m, err := backup.Write(ctx, dir, backup.Node{Store: n.store, Data: o.Data, Origin: n.own, Open: o.openParts(), Secrets: o.secretParts()}, o.Options)
	if err != nil {
		return nil, err
	}
	if err := health.KeepBackup(o.Data, &health.BackedUp{Time: m.Time, Dir: dir, Secrets: m.Secrets()}); err != nil {
		o.Logger.Warn("the backup is complete, but could not be recorded in the data directory", "error", err)
	}
	return m, nil
}

// RestoreOptions say how to restore.
type RestoreOptions struct {
	Options
	Unlock   func(passphrase bool) ([]age.Identity, error) // see [backup.RestoreOptions]
	Progress func(done, total uint64)
}

// Restore makes the data directory of a backup; see [backup.Restore]. Unless the options say Alone, the
// node signs nothing before others have said how far its own log goes.
func Restore(ctx context.Context, from string, o RestoreOptions) (*backup.Manifest, error) {
	every := BackupOptions{Config: SettingsFile}
	return backup.Restore(ctx, from, o.Data, backup.RestoreOptions{
		Unlock: o.Unlock, Open: names(every.openParts()), Secrets: names(every.secretParts()), Ledger: o.store(store.Options{}), Progress: o.Progress,
		Finish: func(dir string, m *backup.Manifest) error {
			if key, err := ReadIdentity(dir); err == nil && m.Origin != nil && ledger.OriginOf(key) != *m.Origin {
				return &IdentityError{Path: from, Detail: fmt.Sprintf("it is that of %v, and the backup is of %v", ledger.OriginOf(key), m.Origin)}
			} else if err != nil && !errors.Is(err, ErrNoIdentity) {
				return err
			}
			if o.Alone {
				return nil
			}
			text := fmt.Sprintf("Restored from the backup of %s. As long as this file is here, the node signs nothing before others have said how far its own log goes.\n",
				m.Time.Format(time.RFC3339))
			return durable.WriteFile(filepath.Join(dir, RestoredFile), []byte(text), 0o600)
		},
	})
}

func names(parts []backup.Part) (names []string) {
	for _, p := range parts {
		names = append(names, p.Name)
	}
	return names
}

// restored reports whether a data directory was restored and nobody was asked since.
func restored(data string) bool {
	_, err := os.Lstat(filepath.Join(data, RestoredFile))
	return err == nil
}

// forgetRestored is called when others have said how far the log goes, or an operator that nobody holds
// more of it.
func forgetRestored(data string) error {
	if err := os.Remove(filepath.Join(data, RestoredFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
