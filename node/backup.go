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
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/access/journal"
	"pyvnode/node/access/users"
	"pyvnode/node/backup"
	"pyvnode/node/ballots"
	"pyvnode/node/books/bank"
	"pyvnode/node/health"
	"pyvnode/node/logo"
	"pyvnode/node/mail"
	"pyvnode/node/records"
	"pyvnode/node/settings"
	"pyvnode/node/vault"
)

const (
	// RestoredFile marks a restored data directory until peers have reported the head of the node's
	// log. While it exists the node signs nothing, even if it is the network's only writer.
	RestoredFile = "restored"
	// SettingsFile is the name of the configuration file in a backup. It is restored into the data
	// directory, where no node reads it.
	SettingsFile = "config.json"
)

// BackupOptions configures [Backup].
type BackupOptions struct {
	Dir       string // the backup directory
	Data      string // the data directory
	Config    string // the configuration file; empty if there is none
	LegacyDir string // see [settings.Config.LegacyDir]
	MinFree   uint64 // see [Options]
	backup.Options
}

// BackupOptionsOf returns the backup options for a configuration.
func BackupOptionsOf(c *settings.Config, logger *slog.Logger) BackupOptions {
	return BackupOptions{Dir: c.Text(settings.BackupDir), Data: c.Data(), Config: c.File, LegacyDir: c.LegacyDir(), MinFree: minFree(c),
		Options: backup.Options{Recipients: c.Recipients(), Logger: logger}}
}

// openParts returns the non-secret files to back up besides the ledger.
func (o *BackupOptions) openParts() []backup.Part {
	parts := []backup.Part{{Name: settings.BootstrapFile, Path: filepath.Join(o.Data, settings.BootstrapFile)}}
	for _, name := range []string{logo.File, handover.ChainFile} {
		parts = append(parts, backup.Part{Name: name, Path: filepath.Join(o.Data, name)})
	}
	if o.Config != "" {
		parts = append(parts, backup.Part{Name: SettingsFile, Path: o.Config})
	}
	return parts
}

// secretParts returns the secret files to back up. Voting cards are never included, because anyone
// who reads one can vote with it.
func (o *BackupOptions) secretParts() []backup.Part {
	parts := []backup.Part{{Name: settings.LegacyDirName, Path: o.LegacyDir}}
	for _, name := range []string{IdentityFile, NextIdentityFile, DeriverFile, users.File, journal.File, mail.File, bank.MappingsFile, bank.ProfilesDir, ballots.AgendaDir} {
		parts = append(parts, backup.Part{Name: name, Path: filepath.Join(o.Data, name)})
	}
	parts = append(parts, backup.Part{Name: EarlierDir, Path: filepath.Join(o.Data, EarlierDir), Only: o.earlierVaults(), Also: vault.IsFile})
	return append(parts, backup.Part{Name: vault.Dir, Path: filepath.Join(o.Data, vault.Dir), Only: []string{vault.Sealed, vault.Mark}, Also: vault.IsFile,
		During: func(ctx context.Context, copying func() error) error {
			return vault.WithWriteLock(ctx, o.Data, copying)
		}})
}

// earlierVaults returns the vault files and saved checkpoints of earlier networks.
func (o *BackupOptions) earlierVaults() []string {
	all := []string{}
	for _, name := range []string{vault.Dir + "/" + vault.Sealed, vault.Dir + "/" + vault.Mark, CheckpointsFile} {
		found, _ := durable.Glob(filepath.Join(o.Data, EarlierDir), "*/"+name) // the pattern is valid
		for _, file := range found {
			inside, _ := filepath.Rel(filepath.Join(o.Data, EarlierDir), file)
			all = append(all, inside)
		}
	}
	return all
}

// Backup updates a node's backup; see [backup.Write]. It records the backup in the data directory,
// if that is writable.
func Backup(ctx context.Context, n *Node, o BackupOptions) (*backup.Manifest, error) {
	dir, err := filepath.Abs(o.Dir)
	if err != nil {
		return nil, err
	}
	o.Logger = part(o.Logger, settings.PartNode)
	o.Least = 2 * o.MinFree // stay above the threshold of the low-disk warning
	of := backup.Node{Store: n.store, Data: o.Data, Origin: n.own, Open: o.openParts(), Secrets: o.secretParts()}
	if of.Predecessors, err = predecessors(o.Data, n.Genesis()); err != nil {
		return nil, err
	}
	for e := range records.History(ctx, n.Reader) {
		of.Earlier = append(of.Earlier, e.Reader)
	}
	m, err := backup.Write(ctx, dir, of, o.Options)
	if err != nil {
		return nil, err
	}
	if err := health.KeepBackup(o.Data, &health.BackedUp{Time: m.Time, Dir: dir, Secrets: m.Secrets()}); err != nil {
		o.Logger.Warn("the backup is complete, but could not be recorded in the data directory", "error", err)
	}
	return m, nil
}

// predecessors returns the IDs of the known networks before g, the network of a data directory.
func predecessors(data string, g *ledger.Genesis) (all []ledger.Hash, err error) {
	if g.Predecessor == nil {
		return nil, nil
	}
	chain, err := ReadChain(data)
	if err != nil {
		return nil, err
	}
	for i := range len(chain.Links) + 1 {
		if before := chain.At(i).Predecessor; before != nil {
			all = append(all, before.Network)
		}
	}
	return all, nil
}

// RestoreOptions configures [Restore].
type RestoreOptions struct {
	Options
	Unlock   func(passphrase bool) ([]age.Identity, error) // see [backup.RestoreOptions]
	Progress func(done, total uint64)
}

// Restore creates a data directory from a backup; see [backup.Restore]. Unless o.Alone is set, the
// node signs nothing until peers have reported the head of its log.
func Restore(ctx context.Context, from string, o RestoreOptions) (*backup.Manifest, error) {
	every := BackupOptions{Config: SettingsFile}
	return backup.Restore(ctx, from, o.Data, backup.RestoreOptions{
		Unlock: o.Unlock, Open: names(every.openParts()), Secrets: names(every.secretParts()), Ledger: o.store(store.Options{}), Progress: o.Progress,
		EarlierData: EarlierData,
		Finish: func(dir string, m *backup.Manifest) error {
			if key, err := ReadIdentity(dir); err == nil && m.Origin != nil && ledger.OriginOf(key) != *m.Origin {
				return &IdentityError{Path: from, Detail: fmt.Sprintf("it belongs to %v, but the backup is of %v", ledger.OriginOf(key), m.Origin)}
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

// restored reports whether a data directory was restored and has not yet checked its log with
// peers.
func restored(data string) bool {
	_, err := os.Lstat(filepath.Join(data, RestoredFile))
	return err == nil
}

// forgetRestored removes [RestoredFile], once peers have reported the log's head or the operator
// has declared that nobody has more of it.
func forgetRestored(data string) error {
	if err := os.Remove(filepath.Join(data, RestoredFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
