package node

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"pyvnode/node/backup"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// backups manages a running node's scheduled backups.
type backups struct {
	r *Running

	mu     sync.Mutex
	failed error // error of the last attempt, if the backup log could not record it

	nextKeyTried bool // owned by saveNextKey
}

// scheduled returns the log's entry for the configured backup directory, or nil.
func (b *backups) scheduled(log *health.BackupLog) *health.Destination {
	dir, err := filepath.Abs(b.r.o.Backup.Dir)
	if err != nil || b.r.o.Backup.Dir == "" {
		return nil
	}
	return log.Destination(dir)
}

// last returns the time of the last scheduled backup. It is zero if that failed, or if the parties
// have changed since.
func (b *backups) last() time.Time {
	log, _ := health.ReadBackupLog(b.r.o.Data) // state reports damage
	if d := b.scheduled(log); d != nil && d.Error == "" && d.Network == b.r.node.Genesis().Network() {
		return d.Time
	}
	return time.Time{}
}

// fetchPatience is how long a scheduled backup waits for the ledger of an earlier network.
const fetchPatience = 10 * time.Minute

// firstDue returns the time until the first scheduled backup after a start. Without an earlier ledger,
// the newest generation would restore less than the one before. The node restarts when it has fetched it.
func (b *backups) firstDue(ctx context.Context, every time.Duration) time.Duration {
	wait := due(b.last(), every)
	if records.Missing(ctx, b.r.node.Reader) != nil {
		return max(wait, min(every, fetchPatience))
	}
	return wait
}

// once runs a scheduled backup. An incomplete one is not retried early, because it needs a person.
func (b *backups) once(ctx context.Context) error {
	if result, err := b.run(ctx, backup.Options{}); result == nil {
		return err
	}
	return nil
}

// run backs up to the configured directory and recipients.
func (b *backups) run(ctx context.Context, how backup.Options) (*backup.Result, error) {
	select {
	case <-b.r.carried: // a book that is half brought forward would be restored without its history
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}

	o, began := b.r.o.Backup, time.Now()
	log, err := health.ReadBackupLog(o.Data)
	o.Expected = err != nil || b.scheduled(log) != nil
	o.AcceptLoss = how.AcceptLoss
	o.Purge = how.Purge
	o.Progress = how.Progress
	result, err := Backup(ctx, b.r.node, o)
	if errors.Is(err, context.Canceled) {
		return nil, err
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	b.failed = nil
	if err != nil {
		b.r.log.Error("the backup failed", "dir", o.Dir, "error", err)
	}
	if result == nil {
		if log, _ := health.ReadBackupLog(o.Data); log.Error == "" || b.scheduled(log) == nil {
			b.failed = err
		}
		return nil, err
	}
	for _, w := range result.Warnings {
		b.r.log.Warn("backup: "+w, "dir", o.Dir)
	}
	b.r.log.Info("backed up", "dir", o.Dir, "generation", result.Number, "entries", result.TotalEntries(), "bytes", result.Size(),
		"took", time.Since(began).Round(time.Millisecond))
	return result, err
}

// download writes a one-off backup, for the console to offer.
func (b *backups) download(ctx context.Context, dir string, how backup.Options) (*backup.Result, error) {
	o := b.r.o.Backup
	o.Dir = dir
	o.Data = b.r.o.Data
	o.Options = how
	o.download = true
	return Backup(ctx, b.r.node, o)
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
	log, err := health.ReadBackupLog(b.r.o.Data)
	s.Last = log.Last()
	s.Error = log.Error
	if err != nil {
		s.Error = err.Error()
	} else if d := b.scheduled(log); d != nil { // success elsewhere must not hide its failure
		s.Error = cmp.Or(d.Error, s.Error)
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
