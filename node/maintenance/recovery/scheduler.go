package recovery

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"sync"
	"time"

	"pyvnode/node/base/chores"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// Scheduler makes and checks the backups of a running node.
type Scheduler struct {
	Options BackupOptions
	Every   time.Duration // scheduled backups need both an interval and a directory
	Reader  *records.Reader
	// Ready is closed once backups may begin. A book that is half brought forward would be restored
	// without its history.
	Ready <-chan struct{}
	Log   *slog.Logger

	probe backupProbe

	mu     sync.Mutex
	failed error                  // error of the last attempt, if the backup log could not record it
	tried  *health.BackupContents // the contents that the last attempt was to save
	retry  time.Time              // when to repeat that attempt; zero if it wrote a generation
}

// Start adds the scheduled backups, if any, to a node's chores.
func (s *Scheduler) Start(c *chores.Runner) {
	if s.Options.Data != "" {
		c.Repeat(outdatedCheck, outdatedCheck, func(context.Context) error { return destroyUndownloadedShares(s.Options.Data) })
	}

	if s.isOn() {
		c.Repeat(s.firstDue(c.Context(), s.Every), s.Every, s.once)
		c.Repeat(outdatedCheck, outdatedCheck, s.CatchUp)
	}
}

// isOn reports whether backups are scheduled. Without a recipient, the status says that none can be made.
func (s *Scheduler) isOn() bool {
	return s.Options.Dir != "" && s.Every > 0 && len(s.Options.Recipients) > 0
}

// last returns the time of the last scheduled backup. It is zero if that failed, is dated in the
// future, or if the parties have changed since.
func (s *Scheduler) last() time.Time {
	log, _ := health.ReadBackupLog(s.Options.Data) // Check reports damage
	if s.Options.nodeFailure(log) != "" {
		return time.Time{}
	}

	d := s.Options.configured(log)
	if d != nil && d.Error == "" && d.Network == s.Reader.Genesis().Network() && d.Time.Before(time.Now()) {
		return d.Time
	}
	return time.Time{}
}

// fetchPatience is how long a scheduled backup waits for the ledger of an earlier network.
const fetchPatience = 10 * time.Minute

// firstDue returns the time until the first scheduled backup after a start. Without an earlier ledger,
// the newest generation would restore less than the one before. The node restarts when it has fetched it.
func (s *Scheduler) firstDue(ctx context.Context, every time.Duration) time.Duration {
	wait := chores.Due(s.last(), every)
	if s.Reader.Missing(ctx) != nil {
		return max(wait, min(every, fetchPatience))
	}
	return wait
}

// once runs a scheduled backup. An incomplete one is not retried early, because it needs a person.
func (s *Scheduler) once(ctx context.Context) error {
	if result, err := s.BackUp(ctx, backup.Options{}); result == nil {
		return err
	}
	return nil
}

// BackUp backs up to the configured directory and recipients.
func (s *Scheduler) BackUp(ctx context.Context, how backup.Options) (*backup.Result, error) {
	s.mu.Lock()
	s.tried = new(s.Options.neededContents(s.Reader))
	s.mu.Unlock()

	select {
	case <-s.Ready:
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}

	o, began := s.Options, time.Now()
	log, err := health.ReadBackupLog(o.Data)
	o.Expected = err != nil || s.Options.configured(log) != nil
	o.byNode = true
	o.AcceptLoss = how.AcceptLoss
	o.Purge = how.Purge
	o.Progress = how.Progress
	result, err := Backup(ctx, s.Reader, o)
	if errors.Is(err, context.Canceled) {
		return nil, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.failed = nil
	s.retry = time.Time{}
	if err != nil {
		s.Log.Error("the backup failed", "dir", o.Dir, "error", err)
	}
	if result == nil {
		s.retry = time.Now().Add(outdatedRetry)
		if log, _ := health.ReadBackupLog(o.Data); s.Options.nodeFailure(log) != problem.MessageOf(err) {
			s.failed = err
		}
		return nil, err
	}
	for _, w := range result.Warnings {
		s.Log.Warn("backup: "+w, "dir", o.Dir)
	}
	s.Log.Info("backed up", "dir", o.Dir, "generation", result.Number, "entries", result.TotalEntries(), "bytes", result.Size(),
		"took", time.Since(began).Round(time.Millisecond))
	return result, err
}

// BackUpTo writes a one-off backup, for the console to offer.
func (s *Scheduler) BackUpTo(ctx context.Context, dir string, how backup.Options) (*backup.Result, error) {
	o := s.Options
	o.Dir = dir
	o.Options = how
	o.download = true
	result, err := Backup(ctx, s.Reader, o)
	if result == nil {
		return nil, err
	}
	if tooLarge := backup.CheckPackable(dir); tooLarge != nil {
		return nil, errors.Join(tooLarge, backup.DiscardConsoleDir(dir, tooLarge.Error()))
	}
	return result, err
}

const (
	// outdatedCheck is the interval at which a node looks for changes that its scheduled backup lacks.
	outdatedCheck = 5 * time.Second
	// outdatedRetry is how long it then waits if it cannot write a generation.
	outdatedRetry = time.Minute
)

// CatchUp backs up at once after a change that must not wait for the next scheduled backup: a new key, an
// erasure, a removed user or token, or the opening or count of a secret ballot.
func (s *Scheduler) CatchUp(ctx context.Context) error {
	o := &s.Options
	needed := o.neededContents(s.Reader)
	log, _ := health.ReadBackupLog(o.Data) // Check reports damage
	if d := o.configured(log); d != nil && d.Contents.Outdated(needed) == "" {
		return nil
	}

	s.mu.Lock()
	isDue := !s.retry.IsZero() && time.Now().After(s.retry)
	tried := reflect.DeepEqual(s.tried, &needed) && !isDue
	s.mu.Unlock()
	if tried || s.Reader.Missing(ctx) != nil { // see firstDue
		return nil
	}
	return s.once(ctx)
}

// finishPatience is how long a stopping node works on its last backup.
const finishPatience = time.Minute

// Finish makes the backup that [Scheduler.CatchUp] owes for a removal or a secret ballot when the node stops,
// because it may never start again. New keys and parties wait for the restart that they cause.
func (s *Scheduler) Finish() {
	if !s.isOn() {
		return
	}
	needed := s.Options.neededContents(s.Reader)
	log, _ := health.ReadBackupLog(s.Options.Data) // Check reports damage
	d := s.Options.configured(log)
	if d == nil || d.Contents.Lacks(needed) != "" || d.Contents.Outdated(needed) == "" {
		return
	}

	ctx, cancel := context.WithTimeout(context.Background(), finishPatience)
	defer cancel()
	_ = s.once(ctx) // it logs and records a failure
}

// Check returns the backup status, which is nil if the node has no backup and none is scheduled, and
// the warnings of the [health.BackupCheck].
func (s *Scheduler) Check() (*health.Backups, []health.Warning) {
	o := s.Options
	c := o.check(s.Reader, s.Every, &s.probe)

	s.mu.Lock()
	if s.failed != nil {
		c.Status.Error = problem.MessageOf(s.failed)
		c.Status.ByNode = true
	}
	s.mu.Unlock()

	warnings := c.Warnings(time.Now())
	if *c.Status == (health.Backups{}) {
		return nil, warnings
	}
	return c.Status, warnings
}
