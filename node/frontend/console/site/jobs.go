package site

import (
	"context"
	"errors"
	"os"
	"sync"
	"time"

	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
)

// jobs tracks long-running work by name. A job outlives its request and is cancelled when the node
// stops. The last job of each name is kept.
type jobs struct {
	mu     sync.Mutex
	byName map[string]*Job
}

// Job is the progress and the result of a job.
type Job struct {
	Work    problem.Work
	Over    bool
	Problem *problem.Problem // if it failed
	done    chan struct{}    // closed when the job is over
	Made    any              // the result, if it did not
}

// ErrJobRunning says that the same job is still running.
var ErrJobRunning = &problem.Problem{Class: problem.ClassFailure, Reason: "goes-on", Message: "this is already in progress", Hint: "wait until it has ended"}

// StartJob starts a job, unless one with the same name is running.
func (s *Site) StartJob(name string, do func(context.Context, problem.Progress) (any, error)) error {
	s.jobs.mu.Lock()
	defer s.jobs.mu.Unlock()
	if j := s.jobs.byName[name]; j != nil && !j.Over {
		return ErrJobRunning
	}
	if s.Stopping().Err() != nil {
		return problem.ErrStopping
	}
	if s.jobs.byName == nil {
		s.jobs.byName = map[string]*Job{}
	}
	j := &Job{done: make(chan struct{})}
	s.jobs.byName[name] = j
	s.Go(func() {
		defer close(j.done)
		made, err := do(s.Stopping(), func(w problem.Work) {
			s.jobs.mu.Lock()
			defer s.jobs.mu.Unlock()
			j.Work = w
		})
		s.jobs.mu.Lock()
		defer s.jobs.mu.Unlock()
		if j.Over, j.Made = true, made; err != nil {
			j.Problem = explain.Error(err)
		}
	})
	return nil
}

// Job returns a snapshot of the last job with the given name, or nil.
func (s *Site) Job(name string) *Job {
	s.jobs.mu.Lock()
	defer s.jobs.mu.Unlock()
	j := s.jobs.byName[name]
	if j == nil {
		return nil
	}
	now := *j
	return &now
}

// jobPatience is how long a request waits for a job before it shows the job's progress instead.
const jobPatience = 8 * time.Second

// FailsSoon waits briefly for a job, and reports whether it failed in that time.
func (s *Site) FailsSoon(ctx context.Context, name string) bool {
	j := s.Job(name)
	if j == nil {
		return false
	}
	select {
	case <-j.done:
		return s.Job(name).Problem != nil
	case <-time.After(jobPatience):
	case <-ctx.Done():
	}
	return false
}

// IsRunning reports whether a job has started and is not over.
func (s *Site) IsRunning(name string) bool {
	j := s.Job(name)
	return j != nil && !j.Over
}

// StepJob returns a job that runs a step of the operations table as the request's user.
func (s *Site) StepJob(x *web.Exchange, step operations.Step, on string, do func(context.Context, problem.Progress) (any, error)) func(context.Context, problem.Progress) (any, error) {
	caller := s.Caller(x)
	return func(ctx context.Context, p problem.Progress) (made any, err error) {
		err = step.Do(ctx, caller, on, func(*operations.Note) error {
			made, err = do(ctx, p)
			return err
		})
		return made, err
	}
}

// RemoveAfter wraps a job so that it removes an upload when it ends, whatever the outcome.
func RemoveAfter(path string, do func(context.Context, problem.Progress) (any, error)) func(context.Context, problem.Progress) (any, error) {
	return func(ctx context.Context, p problem.Progress) (any, error) {
		made, err := do(ctx, p)
		return made, errors.Join(err, os.RemoveAll(path))
	}
}
