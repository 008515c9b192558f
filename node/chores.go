package node

import (
	"context"
	"runtime"
	"sync"
	"time"

	"pyvnode/node/ballots/registry"
	"pyvnode/node/books"
	"pyvnode/node/books/disclosure"
)

const (
	// choreRetry is the maximum delay before a failed chore is retried.
	choreRetry = time.Hour
	// auditAfter delays the first audit after startup, to leave the disk to other work.
	auditAfter = 10 * time.Minute
)

// chores runs a node's periodic background tasks at the lowest priority.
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

// begin calls do after the initial delay, and then periodically. A failure is retried sooner.
func (c *chores) begin(after, every time.Duration, do func(context.Context) error) {
	c.running.Go(func() {
		runtime.LockOSThread() // never unlocked, so the low-priority thread exits with this goroutine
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

// end stops all chores and waits for them.
func (c *chores) end() {
	c.stop()
	c.running.Wait()
}

// due returns the time until a task that last ran at last is due. It is at most every, even if the
// clock was set back.
func due(last time.Time, every time.Duration) time.Duration {
	return min(every, time.Until(last.Add(every)))
}

// beginChores schedules backups and audits, and starts exchanging the details of proposals.
func (r *Running) beginChores() {
	r.chores.running.Go(func() { r.listUnconfirmed(r.chores.ctx) })
	r.chores.running.Go(func() { r.fetchCheckpoints(r.chores.ctx) })
	r.chores.running.Go(func() { r.findLostNames(r.chores.ctx) })
	r.chores.running.Go(func() { r.watchAccess(r.chores.ctx) })
	r.chores.running.Go(func() { r.carryBooks(r.chores.ctx) })
	r.chores.running.Go(func() { r.destroySpentShares(r.chores.ctx) })
	r.chores.begin(time.Minute, time.Minute, func(ctx context.Context) error {
		err := registry.DeleteSpentCodes(ctx, r.o.Data, r.office(nil))
		if err != nil {
			r.log.Warn("cannot delete the codes of a closed ballot", "error", err)
		}
		return err
	})
	if h := r.net.Host(); h != nil && !r.node.Genesis().OnlyWriter(*r.node.own) {
		r.chores.running.Go(func() {
			reader, err := DisclosuresOf(r.o.Data)
			if err != nil {
				r.log.Warn("cannot exchange the details of proposals", "error", err)
				return
			}
			s := disclosure.Service{Reader: reader, Host: h, Ledger: r.node.Reader, Books: books.NewBooks(r.node.Reader, nil, r.books, nil), Log: r.log}
			s.Run(r.chores.ctx)
		})
	}
	if every := r.o.BackupEvery; r.o.Backup.Dir != "" && every > 0 {
		r.chores.begin(r.backups.firstDue(r.chores.ctx, every), every, r.backups.once)
		r.chores.begin(newKeysCheck, newKeysCheck, r.backups.saveNewKeys)
	}
	if every := r.o.AuditEvery; every > 0 {
		r.chores.begin(max(due(r.audits.Since(), every), min(every, auditAfter)), every, func(context.Context) error { return r.beginAudit(1) })
	}
}
