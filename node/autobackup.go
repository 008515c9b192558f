package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"pyvnode/node/health"
	"pyvnode/node/problem"
)

// backups manages a running node's scheduled backups.
type backups struct {
	r *Running

	mu     sync.Mutex
	failed error // error of the last attempt

	nextKeyTried bool // owned by saveNextKey
}

// last returns the last backup if it is in the configured backup directory, and nil otherwise.
func (b *backups) last() *health.BackedUp {
	last, err := health.LastBackup(b.r.o.Data)
	if dir, failed := filepath.Abs(b.r.o.Backup.Dir); err != nil || failed != nil || last == nil || last.Dir != dir {
		return nil
	}
	return last
}

// once runs one backup.
func (b *backups) once(ctx context.Context) error {
	o, began := b.r.o.Backup, time.Now()
	o.Expected = b.last() != nil
	m, err := Backup(ctx, b.r.node, o)
	if errors.Is(err, context.Canceled) {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.failed = err
	if err != nil {
		b.r.log.Error("the backup failed", "dir", o.Dir, "error", err)
		return err
	}
	b.r.log.Info("backed up", "dir", o.Dir, "entries", m.Entries, "files", len(m.Files), "bytes", m.Size(), "took", time.Since(began).Round(time.Millisecond))
	return nil
}

// nextKeyCheck is the interval at which a node looks for a new next key.
const nextKeyCheck = 5 * time.Second

// saveNextKey backs up at once when a next key appears. An older backup would restore a key that the
// network is about to retire.
func (b *backups) saveNextKey(ctx context.Context) error {
	if b.nextKeyTried || !nextKeyUnsaved(b.r.o.Data) {
		return nil
	}
	b.nextKeyTried = true
	return b.once(ctx)
}

// nextKeyUnsaved reports whether a data directory has a next key that is newer than its last backup.
func nextKeyUnsaved(data string) bool {
	info, err := os.Stat(filepath.Join(data, NextIdentityFile))
	if err != nil {
		return false
	}
	last, err := health.LastBackup(data)
	return err != nil || last == nil || last.Time.Before(info.ModTime().Truncate(time.Second))
}

// state returns the backup status, or nil if the node has no backup and none is scheduled.
func (b *backups) state() *health.Backups {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := &health.Backups{}
	if b.r.o.Backup.Dir != "" {
		s.Every = b.r.o.BackupEvery
	}
	var err error
	if s.Last, err = health.LastBackup(b.r.o.Data); err != nil {
		s.Error = err.Error()
	}
	if b.failed != nil {
		s.Error = problem.MessageOf(b.failed)
	}
	if *s == (health.Backups{}) {
		return nil
	}
	return s
}

// backupAge exports the age of the last backup to Prometheus.
type backupAge struct{ data string }

var descBackupAge = prometheus.NewDesc("pyvnode_backup_age_seconds", "Time since the start of the last successful backup. Absent if there was none.", nil, nil)

// Describe implements [prometheus.Collector].
func (backupAge) Describe(to chan<- *prometheus.Desc) { to <- descBackupAge }

// Collect implements [prometheus.Collector].
func (b backupAge) Collect(to chan<- prometheus.Metric) {
	if last, err := health.LastBackup(b.data); err == nil && last != nil {
		to <- prometheus.MustNewConstMetric(descBackupAge, prometheus.GaugeValue, time.Since(last.Time).Seconds())
	}
}
