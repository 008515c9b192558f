package console

import (
	"context"
	"sync"
	"time"

	"pyvnode/node/access/journal"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/web"
)

// jobs tracks long-running work by name. A job outlives its request and is cancelled when the node
// stops. The last job of each name is kept.
type jobs struct {
	mu     sync.Mutex
	byName map[string]*job
}

// job is the progress and the result of a job.
type job struct {
	Work    problem.Work
	Over    bool
	Problem *problem.Problem // if it failed
	done    chan struct{}    // closed when the job is over
	Made    any              // the result, if it did not
}

// errJobRunning says that the same job is still running.
var errJobRunning = &problem.Problem{Class: problem.ClassFailure, Reason: "goes-on", Message: "this is already in progress", Hint: "wait until it has ended"}

// startJob starts a job, unless one with the same name is running.
func (c *console) startJob(name string, do func(context.Context, problem.Progress) (any, error)) error {
	c.jobs.mu.Lock()
	defer c.jobs.mu.Unlock()
	if j := c.jobs.byName[name]; j != nil && !j.Over {
		return errJobRunning
	}
	if c.Stopping().Err() != nil {
		return problem.ErrStopping
	}
	if c.jobs.byName == nil {
		c.jobs.byName = map[string]*job{}
	}
	j := &job{done: make(chan struct{})}
	c.jobs.byName[name] = j
	c.Go(func() {
		defer close(j.done)
		made, err := do(c.Stopping(), func(w problem.Work) {
			c.jobs.mu.Lock()
			defer c.jobs.mu.Unlock()
			j.Work = w
		})
		c.jobs.mu.Lock()
		defer c.jobs.mu.Unlock()
		if j.Over, j.Made = true, made; err != nil {
			j.Problem = explain.Error(err)
		}
	})
	return nil
}

// job returns a snapshot of the last job with the given name, or nil.
func (c *console) job(name string) *job {
	c.jobs.mu.Lock()
	defer c.jobs.mu.Unlock()
	j := c.jobs.byName[name]
	if j == nil {
		return nil
	}
	now := *j
	return &now
}

// jobPatience is how long a request waits for a job before it shows the job's progress instead.
const jobPatience = 8 * time.Second

// failsSoon waits briefly for a job, and reports whether it failed in that time.
func (c *console) failsSoon(ctx context.Context, name string) bool {
	j := c.job(name)
	if j == nil {
		return false
	}
	select {
	case <-j.done:
		return c.job(name).Problem != nil
	case <-time.After(jobPatience):
	case <-ctx.Done():
	}
	return false
}

// isRunning reports whether a job has started and is not over.
func (c *console) isRunning(name string) bool {
	j := c.job(name)
	return j != nil && !j.Over
}

// jobWithJournal wraps a job so that it is recorded in the journal.
func (c *console) jobWithJournal(x *web.Exchange, what, on string, do func(context.Context, problem.Progress) (any, error)) func(context.Context, problem.Progress) (any, error) {
	as := journal.Entry{Way: journal.Web, Who: x.User.Name, From: x.From.String(), What: what, On: on}
	return func(ctx context.Context, p problem.Progress) (made any, err error) {
		err = c.Journal.Do(ctx, as, func() error {
			made, err = do(ctx, p)
			return err
		})
		return made, err
	}
}
