package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"pyvnode/ledger"
	"pyvnode/node/base/removals"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
)

// Warnings returns the warnings about the backups of a stopped node, which are scheduled at an interval.
func (o *BackupOptions) Warnings(reader *records.Reader, every time.Duration, now time.Time) []health.Warning {
	return o.check(reader, every, new(backupProbe)).Warnings(now)
}

// contentsOf summarises a generation for the [health.BackupCheck].
func contentsOf(m *backup.Manifest) *health.BackupContents {
	c := &health.BackupContents{
		Network:    m.Held.Network,
		Entries:    m.Entries,
		Keys:       m.SavedOrigins,
		Recipients: m.RecipientsOf(identity.File),
		Removal:    m.Removal,
	}
	for _, s := range m.Shares {
		c.Shares = append(c.Shares, s.Ballot)
		if s.Opened {
			c.OpenShares = append(c.OpenShares, s.Ballot)
		}
	}
	if c.Keys == nil && m.Origin != nil && !m.Secrets().IsZero() { // written by release 0.2.0 or earlier
		c.Keys = []ledger.Origin{*m.Origin}
	}
	if saved := m.Store(vault.Dir); saved != nil {
		c.VaultKey = saved.KeyID
	}
	return c
}

// neededContents returns the network, the keys and the removals that a backup must have now.
func (o *BackupOptions) neededContents(reader *records.Reader) health.BackupContents {
	g := reader.Genesis()
	own, hasKey := reader.Own()
	c := health.BackupContents{
		Network:    g.Network(),
		VaultKey:   vault.KeyID(o.Data),
		Recipients: backup.RecipientsID(o.Recipients),
		Removal:    removals.Last(o.Data),
	}
	shares := KeyShares(o.Data)
	c.Destroyed = shares.Destroyed
	for _, s := range shares.Live {
		if s.Opened {
			c.OpenShares = append(c.OpenShares, s.Ballot)
		}
	}
	if !hasKey || (!g.MayWrite(own) && !g.Private) {
		// The key needs no backup if it only reads a public network, which any other key can do too.
		return c
	}

	c.Keys = []ledger.Origin{own}
	if next, err := identity.ReadNext(o.Data); err == nil {
		c.Keys = append(c.Keys, ledger.OriginOf(next))
	}
	return c
}

// configured returns the log's entry for the configured backup directory, or nil.
func (o *BackupOptions) configured(log *health.BackupLog) *health.Destination {
	dir, err := filepath.Abs(o.Dir)
	if err != nil || o.Dir == "" {
		return nil
	}
	return log.Destination(dir)
}

// nodeFailure returns why the node's last own backup to the configured directory failed, or "".
func (o *BackupOptions) nodeFailure(log *health.BackupLog) string {
	dir, err := filepath.Abs(o.Dir)
	if err != nil || log.NodeFailure == nil || log.NodeFailure.Dir != dir {
		return ""
	}
	return log.NodeFailure.Error
}

// check gathers the facts about the last backup of a running or stopped node.
func (o *BackupOptions) check(reader *records.Reader, every time.Duration, probe *backupProbe) *health.BackupCheck {
	log, err := health.ReadBackupLog(o.Data)
	c := &health.BackupCheck{
		Status: &health.Backups{Last: log.Last(), Error: log.Error},
		Log:    log,
		Node:   o.neededContents(reader),
	}
	if o.Dir != "" {
		c.Status.Every = every
		c.NoRecipient = every > 0 && len(o.Recipients) == 0
	}
	configured := o.configured(log)
	if err != nil {
		c.Status.Error = err.Error()
	} else if configured != nil {
		// A successful backup elsewhere must not hide a failure in the configured directory.
		c.Status.Error = cmp.Or(configured.Error, log.Error)
	}
	if failure := o.nodeFailure(log); failure != "" && c.Status.Every > 0 {
		c.Status.Error = failure
		c.Status.ByNode = true
	}

	g := reader.Genesis()
	own, hasKey := reader.Own()
	entries := reader.Store().Held().Entries
	soleWriter := hasKey && g.OnlyWriter(own)
	unused := entries == 0 && g.Predecessor == nil
	c.Needed = c.Node.VaultKey != "" || (len(c.Node.Keys) > 0 && !unused)
	if log.Contents == nil {
		return c
	}

	isNewer := func(secret string) bool {
		info, err := os.Stat(filepath.Join(o.Data, secret))
		return err == nil && info.ModTime().Truncate(time.Second).After(log.Secrets)
	}
	secretsChanged := isNewer(filepath.Join(vault.Dir, vault.Sealed))
	for dir := range o.Stores.Collections() {
		secretsChanged = secretsChanged || isNewer(dir)
	}
	c.Unsaved = secretsChanged || (soleWriter && entries > log.Contents.Entries)

	destination := cmp.Or(log.Destination(log.Dir), new(health.Destination))
	if destination != configured {
		c.Node.Recipients = "" // a backup elsewhere may be meant for other keys
	}
	if destination.Copied {
		return c
	}

	// A disk for manual backups may be unplugged. But if it is mounted, it must have the backup.
	found := probe.look(log.Dir)
	scheduled := destination == configured && every > 0
	diskIsMounted := log.Disk != "" && log.Disk == found.disk
	if found.exists || scheduled || diskIsMounted {
		c.Missing = cmp.Or(found.err, checkUnreplaced(log, found.newest))
	}
	c.SameDisk = log.SameDisk || (found.exists && o.holdsData(found.disk))
	return c
}

// checkUnreplaced returns an error if the generation that a directory holds now is older than the
// last backup there, or belongs to another node. newest is nil if it is unknown.
func checkUnreplaced(log *health.BackupLog, newest *backup.Manifest) error {
	if newest == nil || log.Disk == "" { // a restore may have chosen any generation
		return nil
	}

	found := contentsOf(newest)
	if newest.Time.Before(log.Time) || found.Entries < log.Contents.Entries || found.Lacks(*log.Contents) != "" {
		return fmt.Errorf("%s now holds another backup, made on %s", log.Dir, newest.Time.Format(time.DateOnly))
	}
	return nil
}

// holdsData reports whether a disk is that of the data directory.
func (o *BackupOptions) holdsData(disk string) bool {
	return disk != "" && disk == backup.DiskOf(o.Data)
}

const (
	probeTimeout = 5 * time.Second
	// After a probe, the next one waits this many times as long as it took, unless the directory changes.
	probePause = 100
)

// backupProbe looks at a backup directory for the node's status, which pages ask for all the time. It
// keeps a large backup or a hanging network disk from blocking them. The zero value is ready for use.
type backupProbe struct {
	flight  singleflight.Group
	hanging atomic.Bool
	last    probeResult // owned by the call in flight
}

type probeResult struct {
	exists bool   // the directory has files of a backup
	disk   string // see [backup.DiskOf]
	err    error  // see [backup.CheckFiles]
	newest *backup.Manifest

	stamp string // identifies the directory and its last change
	until time.Time
}

func (p *backupProbe) look(dir string) probeResult {
	if !p.hanging.Load() {
		done := p.flight.DoChan("", func() (any, error) { return p.refresh(dir), nil })
		select {
		case result := <-done:
			found, _ := result.Val.(probeResult)
			return found
		case <-time.After(probeTimeout):
			p.hanging.Store(true)
			go func() {
				<-done
				p.hanging.Store(false)
			}()
		}
	}
	return probeResult{err: fmt.Errorf("the disk of %s does not answer", dir)}
}

func (p *backupProbe) refresh(dir string) probeResult {
	began := time.Now()
	found := probeResult{disk: backup.DiskOf(dir), err: fmt.Errorf("it is no longer in %s", dir)}
	info, err := os.Stat(dir)
	if err != nil {
		return found
	}
	found.stamp = fmt.Sprintln(dir, found.disk, info.ModTime())
	if found.stamp == p.last.stamp && began.Before(p.last.until) {
		return p.last
	}

	found.exists = backup.Exists(dir)
	// Another user, such as root in a cron job, may have written files that the node cannot read.
	if found.newest, err = backup.CheckFiles(dir); errors.Is(err, fs.ErrPermission) {
		found.err = nil
	} else if found.exists {
		found.err = err
	}
	found.until = began.Add(probePause * time.Since(began))
	p.last = found
	return found
}
