package chores

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// TestDue: what was done long ago is due, and a clock that was wrong puts nothing off for longer than usual.
func TestDue(t *testing.T) {
	t.Parallel()
	if wait := Due(time.Time{}, time.Hour); wait > 0 {
		t.Errorf("never done: in %v", wait)
	}
	if wait := Due(time.Now().AddDate(1, 0, 0), time.Hour); wait != time.Hour {
		t.Errorf("done next year: in %v", wait)
	}
}

// A laptop's timers stop while it sleeps. The daily backup is due by the wall clock all the same.
func TestChoreAfterSleep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var slept atomic.Int64
		var runs atomic.Int32
		c := New(t.Context())
		defer c.Stop()
		c.wallClock = func() time.Time { return time.Now().Add(time.Duration(slept.Load())) }
		c.Repeat(24*time.Hour, 24*time.Hour, func(context.Context) error { runs.Add(1); return nil })
		time.Sleep(time.Hour)
		slept.Store(int64(30 * time.Hour))
		time.Sleep(2 * time.Minute)
		if n := runs.Load(); n != 1 {
			t.Errorf("the chore ran %d times after a sleep of 30 hours, want 1", n)
		}
	})
}
