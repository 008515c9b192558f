package files

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records/logindex"
)

const (
	// After a round that leaves files to fetch, the pause doubles between these bounds.
	firstRetry = 100 * time.Millisecond
	lastRetry  = 10 * time.Second
	// A round ends early once it has spent maxWaste without getting bytes, and the pause is longer by
	// wasteFactor times what it spent.
	maxWaste    = 200 * time.Millisecond
	wasteFactor = 10
)

// fetcher fetches the files that the node lacks. Each owner has a goroutine that fetches one file at a
// time, so one owner's statements cannot delay another's files.
type fetcher struct {
	app     *App
	workers sync.WaitGroup

	mu     sync.Mutex
	queues map[ledger.Origin]*queue // by owner
}

// queue is the state of one owner's goroutine. The fetcher's mutex guards its fields.
type queue struct {
	length  int         // the number of files to fetch, as of the last plan
	newest  ledger.Hash // the first of those
	refused error       // the limit that kept a file out in the last round
	grown   chan struct{}
}

func newFetcher(a *App) *fetcher { return &fetcher{app: a, queues: map[ledger.Origin]*queue{}} }

// wait returns once the goroutines have ended, which they do when the context of plan is done.
func (f *fetcher) wait() { f.workers.Wait() }

// plan starts or wakes the goroutine of each owner that has new files to fetch.
func (f *fetcher) plan(ctx context.Context) error {
	t, err := f.app.totals(ctx)
	if err != nil {
		return err
	}
	for of, length := range t.Members {
		owner, ok := of.fetchedOwner()
		if !ok {
			continue
		}
		ids, _, err := f.app.members(ctx, logindex.Forward(of.prefix()), 1)
		if err != nil {
			return err
		}
		if ids != nil {
			f.wake(ctx, owner, length, ids[0])
		}
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	for owner, q := range f.queues {
		if t.Members[toFetchOf(owner)] == 0 {
			q.length = 0
			q.refused = nil
		}
	}
	return nil
}

func (f *fetcher) wake(ctx context.Context, owner ledger.Origin, length int, newest ledger.Hash) {
	f.mu.Lock()
	defer f.mu.Unlock()
	q := f.queues[owner]
	if q == nil {
		q = &queue{grown: make(chan struct{}, 1)}
		f.queues[owner] = q
		f.workers.Go(func() { f.work(ctx, owner, q) })
	}
	if length > q.length || newest != q.newest {
		notify(q.grown)
	}
	q.length = length
	q.newest = newest
}

// work fetches one owner's files in rounds, newest first, until ctx is done.
func (f *fetcher) work(ctx context.Context, owner ledger.Origin, q *queue) {
	all := logindex.Forward(toFetchOf(owner).prefix())
	rest := all
	for delay := firstRetry; ; {
		r := &round{app: f.app, failed: map[ledger.Origin]bool{}}
		isComplete, err := r.run(ctx, &rest)
		if err != nil && ctx.Err() == nil {
			f.app.host.Log.Debug("cannot look for files to fetch", "error", err)
		}
		if isComplete {
			rest = all
		}

		f.mu.Lock()
		q.refused = r.refused
		isIdle := q.length == 0
		f.mu.Unlock()

		var retry <-chan time.Time
		if !isIdle {
			retry = time.After(delay + wasteFactor*r.wasted)
			delay = min(2*delay, lastRetry)
		}
		select {
		case <-retry:
		case <-q.grown:
			delay = firstRetry
			rest = all
		case <-ctx.Done():
			return
		}
	}
}

// warnings reports the owners whose files are over a limit.
func (f *fetcher) warnings() (all []health.Warning) {
	f.mu.Lock()
	defer f.mu.Unlock()

	for _, owner := range slices.SortedFunc(maps.Keys(f.queues), ledger.Origin.Compare) {
		if refused := f.queues[owner].refused; refused != nil {
			p := explain.Error(refused)
			all = append(all, health.Warning{
				Reason:  "files-not-fetched",
				Message: "a file of " + f.app.host.Genesis().Parties.Of(owner) + " is not fetched: " + p.Message,
				Hint:    p.Hint,
			})
		}
	}
	return all
}

// round is one attempt at each of an owner's files.
type round struct {
	app     *App
	failed  map[ledger.Origin]bool // holders that are not asked again in this round
	refused error
	wasted  time.Duration
}

// run fetches the files in the rest of a list, which it advances. It reports whether it has reached the end.
func (r *round) run(ctx context.Context, rest *logindex.Span) (isComplete bool, err error) {
	for r.wasted < maxWaste && r.app.upToDate() {
		began := time.Now()
		ids, next, err := r.app.members(ctx, *rest, 1)
		if ids == nil {
			return err == nil, err
		}
		*rest = next

		before, err := r.app.item(ctx, ids[0])
		if err != nil {
			return false, err
		}
		if !before.isWanted() {
			continue
		}
		r.fetch(ctx, before)

		// Bytes of an unfinished transfer count towards the quota too, or an owner could fill the disk with those.
		after, err := r.app.item(ctx, before.id)
		if err != nil {
			return false, err
		}
		if after.isWanted() && after.partial <= before.partial {
			r.wasted += min(time.Since(began), maxWaste)
		}
	}
	return false, nil
}

// fetch asks the possible holders of a file in turn, starting with its owner.
func (r *round) fetch(ctx context.Context, it item) {
	a := r.app
	err := a.checkQuota(ctx, it.add.party, it.holding, it.add.Size)
	if err == nil {
		err = a.limits.checkSpace(a.host.Data, max(0, it.add.Size-it.partial))
	}
	if err != nil {
		r.refused = err
		return
	}

	for _, holder := range slices.Concat([]ledger.Origin{it.add.party}, it.add.recipients) {
		if holder == a.own || r.failed[holder] || !a.host.Reachable(holder) || !a.mayExchange(ctx, holder) {
			continue
		}
		if r.ask(ctx, holder, it) {
			return
		}
	}
}

// ask fetches a file from one holder. It reports whether no other holder needs to be asked.
func (r *round) ask(ctx context.Context, holder ledger.Origin, it item) bool {
	began := time.Now()
	err := r.app.transfer(ctx, holder, it)
	if err == nil || errors.Is(err, errErased) {
		return true
	}

	log := r.app.host.Log.With("file", it.id, "peer", holder, "error", err)
	switch {
	case errors.As(err, new(*problem.RefusedError)):
		r.refused = err
		return true
	case errors.Is(err, notary.ErrMismatch):
		log.Warn("a party sent wrong bytes for a file")
		r.wasted += time.Since(began)
	case !errors.Is(err, errAbsent):
		log.Debug("a file has not been fetched yet")
		r.failed[holder] = true
	}
	return false
}
