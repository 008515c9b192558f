package node

import (
	"context"
	"errors"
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
	r     *Running
	probe backupProbe

	mu     sync.Mutex
	failed error                  // error of the last attempt, if the backup log could not record it
	tried  *health.BackupContents // the contents that the last attempt was to save
}

// last returns the time of the last scheduled backup. It is zero if that failed, is dated in the
// future, or if the parties have changed since.
func (b *backups) last() time.Time {
	log, _ := health.ReadBackupLog(b.r.o.Data) // check reports damage
	d := b.r.o.Backup.configured(log)
	if d != nil && d.Error == "" && d.Network == b.r.node.Genesis().Network() && d.Time.Before(time.Now()) {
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
	b.mu.Lock()
	b.tried = new(b.r.o.Backup.neededContents(b.r.node))
	b.mu.Unlock()

	select {
	case <-b.r.carried: // a book that is half brought forward would be restored without its history
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}

	o, began := b.r.o.Backup, time.Now()
	log, err := health.ReadBackupLog(o.Data)
	o.Expected = err != nil || b.r.o.Backup.configured(log) != nil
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
		if log, _ := health.ReadBackupLog(o.Data); log.Error == "" || b.r.o.Backup.configured(log) == nil {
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

// newKeysCheck is the interval at which a node looks for keys that its scheduled backup lacks.
const newKeysCheck = 5 * time.Second

// saveNewKeys backs up at once when a key changes, since the old one may be gone before the next
// scheduled backup. It makes one attempt for each change.
func (b *backups) saveNewKeys(ctx context.Context) error {
	o := &b.r.o.Backup
	if len(o.Recipients) == 0 {
		return nil
	}
	needed := o.neededContents(b.r.node)
	log, _ := health.ReadBackupLog(o.Data) // check reports damage
	if d := o.configured(log); d != nil && d.Contents.Lacks(needed) == "" {
		return nil
	}

	b.mu.Lock()
	tried := b.tried.Lacks(needed) == ""
	b.mu.Unlock()
	if tried || records.Missing(ctx, b.r.node.Reader) != nil { // see firstDue
		return nil
	}
	return b.once(ctx)
}

// check returns the backup status, which is nil if the node has no backup and none is scheduled, and
// the warnings of the [health.BackupCheck].
func (b *backups) check() (*health.Backups, []health.Warning) {
	if b.r.o.practice != nil {
		return nil, nil
	}
	o := b.r.o.Backup
	o.Data = b.r.o.Data
	c := o.check(b.r.node, b.r.o.BackupEvery, &b.probe)

	b.mu.Lock()
	if b.failed != nil {
		c.Status.Error = problem.MessageOf(b.failed)
	}
	b.mu.Unlock()

	warnings := c.Warnings(time.Now())
	if *c.Status == (health.Backups{}) {
		return nil, warnings
	}
	return c.Status, warnings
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
