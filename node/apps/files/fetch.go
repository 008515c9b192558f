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
)

const (
	// After a round that leaves files to fetch, the pause doubles between these bounds.
	firstRetry = 100 * time.Millisecond
	lastRetry  = 10 * time.Second
	// A round ends early once it has spent maxWaste on absent or wrong bytes, and the pause is longer by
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

// queue is the work for one owner. The fetcher's mutex guards its fields.
type queue struct {
	wanted  []item // newest first
	usage   usage  // as of the survey that made wanted
	refused error  // the limit that kept a file out in the last round
	grown   chan struct{}
}

func newFetcher(a *App) *fetcher { return &fetcher{app: a, queues: map[ledger.Origin]*queue{}} }

// wait returns once the goroutines have ended, which they do when the context of plan is done.
func (f *fetcher) wait() { f.workers.Wait() }

// wants reports whether a file is to be fetched.
func (f *fetcher) wants(it item) bool {
	return it.transferable(f.app.own) && !it.hasMarker() && !it.isIntact()
}

// plan replaces the work of all owners with the result of a survey.
func (f *fetcher) plan(ctx context.Context, all []item) {
	wanted := map[ledger.Origin][]item{}
	for _, it := range all {
		if f.wants(it) {
			wanted[it.add.party] = append(wanted[it.add.party], it)
		}
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	for owner := range wanted {
		if f.queues[owner] == nil {
			q := &queue{grown: make(chan struct{}, 1)}
			f.queues[owner] = q
			f.workers.Go(func() { f.work(ctx, q) })
		}
	}

	for owner, q := range f.queues {
		next := wanted[owner]
		hasNewWork := len(next) > len(q.wanted) || (len(next) > 0 && next[0].id != q.wanted[0].id)
		q.wanted = next
		q.usage = usageOf(all, owner, f.app.own)
		if len(next) == 0 {
			q.refused = nil
		}
		if hasNewWork && len(q.grown) == 0 {
			q.grown <- struct{}{}
		}
	}
}

// work fetches one owner's files in rounds, until ctx is done.
func (f *fetcher) work(ctx context.Context, q *queue) {
	next := 0 // the position in wanted at which the last round ended early
	for delay := firstRetry; ; {
		f.mu.Lock()
		wanted := q.wanted
		r := &round{app: f.app, usage: q.usage, failed: map[ledger.Origin]bool{}}
		f.mu.Unlock()

		if next >= len(wanted) {
			next = 0
		}
		for ; next < len(wanted) && r.mayContinue(ctx); next++ {
			if it, err := f.app.lastKnown(wanted[next].id); err == nil && f.wants(it) {
				r.fetch(ctx, it)
			}
		}

		f.mu.Lock()
		q.refused = r.refused
		f.mu.Unlock()

		var retry <-chan time.Time
		if len(wanted) > 0 {
			retry = time.After(delay + wasteFactor*r.wasted)
			delay = min(2*delay, lastRetry)
		}
		select {
		case <-retry:
		case <-q.grown:
			delay = firstRetry
			next = 0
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
	usage   usage
	failed  map[ledger.Origin]bool // holders that are not asked again in this round
	refused error
	wasted  time.Duration
}

func (r *round) mayContinue(ctx context.Context) bool {
	return ctx.Err() == nil && r.wasted < maxWaste && r.app.upToDate()
}

// fetch asks the possible holders of a file in turn, starting with its owner.
func (r *round) fetch(ctx context.Context, it item) {
	a := r.app
	others := r.usage.without(it)
	if err := a.limits.checkQuota(others, it.add.Size); err != nil {
		r.refused = err
		return
	}
	if err := a.limits.checkSpace(a.host.Data, max(0, it.add.Size-it.partial)); err != nil {
		r.refused = err
		return
	}

	for _, holder := range slices.Concat([]ledger.Origin{it.add.party}, it.add.recipients) {
		if holder == a.own || r.failed[holder] || !a.host.Reachable(holder) || !a.mayExchange(ctx, holder) {
			continue
		}
		if r.ask(ctx, holder, it) {
			break
		}
	}

	// Bytes of an unfinished transfer count too, or an owner could fill the disk with those.
	if held, err := a.disk.stat(it.id); err == nil {
		it.holding = held
	}
	r.usage = others
	r.usage.add(it)
}

// ask fetches a file from one holder. It reports whether no other holder needs to be asked.
func (r *round) ask(ctx context.Context, holder ledger.Origin, it item) bool {
	began := time.Now()
	err := r.app.transfer(ctx, holder, it)
	if err == nil || errors.Is(err, errErased) {
		r.app.noteChange()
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
	case errors.Is(err, errAbsent):
		r.wasted += time.Since(began)
	default:
		log.Debug("a file has not been fetched yet")
		r.failed[holder] = true
	}
	return false
}
