// Package chores runs a node's background tasks, and the periodic ones at the lowest priority.
//
// This package is internal to pyvnode, and can change with every release.
package chores

import (
	"context"
	"runtime"
	"sync"
	"time"
)

// maxRetry is the maximum delay before a failed chore is retried.
const maxRetry = time.Hour

// Runner owns a group of background tasks.
type Runner struct {
	ctx       context.Context
	stop      context.CancelFunc
	running   sync.WaitGroup
	wallClock func() time.Time
}

// New returns a runner whose tasks end when ctx is done, or with [Runner.Stop].
func New(ctx context.Context) *Runner {
	c := &Runner{wallClock: time.Now}
	c.ctx, c.stop = context.WithCancel(ctx)
	return c
}

// Context returns the context that the tasks are given.
func (c *Runner) Context() context.Context { return c.ctx }

// Go starts a task at the normal priority.
func (c *Runner) Go(task func(context.Context)) {
	c.running.Go(func() { task(c.ctx) })
}

// Repeat calls do after the initial delay, and then periodically. A failure is retried sooner.
func (c *Runner) Repeat(after, every time.Duration, do func(context.Context) error) {
	c.running.Go(func() {
		runtime.LockOSThread() // never unlocked, so the low-priority thread exits with this goroutine
		beNice()
		for wait := after; ; {
			if !c.sleepUntil(c.wallClock().Add(wait), every) {
				return
			}
			wait = every
			if do(c.ctx) != nil {
				wait = min(every, maxRetry)
			}
		}
	})
}

// sleepUntil waits until the wall clock reaches t, and reports false if the chores end first. Timers
// stop while a laptop sleeps, so it checks the clock every minute. A clock that is set back delays it
// by no more than limit.
func (c *Runner) sleepUntil(t time.Time, limit time.Duration) bool {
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

// Cancel tells all tasks to end, without waiting for them.
func (c *Runner) Cancel() { c.stop() }

// Wait waits until all tasks have ended.
func (c *Runner) Wait() { c.running.Wait() }

// Stop stops all chores and waits for them.
func (c *Runner) Stop() {
	c.stop()
	c.running.Wait()
}

// Due returns the time until a task that last ran at last is due. It is at most every, even if the
// clock was set back.
func Due(last time.Time, every time.Duration) time.Duration {
	return min(every, time.Until(last.Add(every)))
}
