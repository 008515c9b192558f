package node

import (
	"context"
	"runtime"
	"sync"
	"time"
)

const (
	// choreRetry is how long a node waits after a chore that failed, at most.
	choreRetry = time.Hour
	// auditAfter is how long a node that was started leaves the disk to others, at most, before it audits.
	auditAfter = 10 * time.Minute
)

// chores are what a node that runs does by itself every now and then, at the least priority.
type chores struct {
	ctx       context.Context
	stop      context.CancelFunc
	running   sync.WaitGroup
	wallClock func() time.Time
}

// sleepUntil waits until the wall clock reaches t, and reports false if the chores end first. Timers
// stop while a laptop sleeps, so it checks the clock every minute. A clock that is set back delays it
// by no more than limit.
func (c *chores) sleepUntil(t time.Time, limit time.Duration) bool {
	for start := time.Now(); time.Since(start) < limit; {
		left := t.Round(0).Sub(c.wallClock())
		if left <= 0 {
			break
		}
		select {
		case <-time.After(min(left, time.Minute)):
		case <-c.ctx.Done():
			return false
		}
	}
	return c.ctx.Err() == nil
}

func newChores() *chores {
	c := &chores{wallClock: time.Now}
	c.ctx, c.stop = context.WithCancel(context.Background())
	return c
}

// begin does something first after a while, and then each time when so long has passed. What fails is
// tried again sooner.
func (c *chores) begin(after, every time.Duration, do func(context.Context) error) {
	c.running.Go(func() {
		runtime.LockOSThread() // for ever: the thread ends with this
		beNice()
		for wait := after; ; {
			if !c.sleepUntil(c.wallClock().Add(wait), every) {
				return
			}
			wait = every
			if do(c.ctx) != nil {
				wait = min(every, choreRetry)
			}
		}
	})
}

// end ends all, and waits until they have.
func (c *chores) end() {
	c.stop()
	c.running.Wait()
}

// due returns how long there is time until something is to be done that was done last at some time.
// Whatever the clock says, it is no longer than usual.
func due(last time.Time, every time.Duration) time.Duration {
	return min(every, time.Until(last.Add(every)))
}

// beginChores begins what the node is to do by itself.
func (r *Running) beginChores() {
	if every := r.o.BackupEvery; r.o.Backup.Dir != "" && every > 0 {
		var last time.Time
		if b := r.backups.last(); b != nil {
			last = b.Time
		}
		r.chores.begin(due(last, every), every, r.backups.once)
	}
	if every := r.o.AuditEvery; every > 0 {
		r.chores.begin(max(due(r.audits.Since(), every), min(every, auditAfter)), every, func(context.Context) error { return r.beginAudit(1) })
	}
}
