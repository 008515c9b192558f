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
// time, and another for batches of documents. So one owner's statements cannot delay another's files.
type fetcher struct {
	app     *App
	workers sync.WaitGroup

	mu     sync.Mutex
	queues map[list]*queue
}

// queue is the state of one goroutine. The fetcher's mutex guards its fields.
type queue struct {
	length  int         // the number of files to fetch, as of the last plan
	newest  ledger.Hash // the first of those
	refused *refusal    // from the last round
	grown   chan struct{}
}

// refusal is a limit that has kept an owner's file out.
type refusal struct {
	owner ledger.Origin
	err   error
}

func newFetcher(a *App) *fetcher { return &fetcher{app: a, queues: map[list]*queue{}} }

// wait returns once the goroutines have ended, which they do when the context of plan is done.
func (f *fetcher) wait() { f.workers.Wait() }

// plan starts or wakes the goroutine of each owner that has new files to fetch.
func (f *fetcher) plan(ctx context.Context) error {
	t, err := f.app.totals(ctx)
	if err != nil {
		return err
	}
	for of, length := range t.Members {
		if !of.isForFetching() {
			continue
		}
		ids, _, err := f.app.members(ctx, logindex.Forward(of.prefix()), 1)
		if err != nil {
			return err
		}
		if ids != nil {
			f.wake(ctx, of, length, ids[0])
		}
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	for of, q := range f.queues {
		if t.Members[of] == 0 {
			q.length = 0
			q.refused = nil
		}
	}
	return nil
}

func (f *fetcher) wake(ctx context.Context, of list, length int, newest ledger.Hash) {
	f.mu.Lock()
	defer f.mu.Unlock()
	q := f.queues[of]
	if q == nil {
		q = &queue{grown: make(chan struct{}, 1)}
		f.queues[of] = q
		f.workers.Go(func() { f.work(ctx, of, q) })
	}
	if length > q.length || newest != q.newest {
		notify(q.grown)
	}
	q.length = length
	q.newest = newest
}

// work fetches the files of one list in rounds, until ctx is done. The newest file comes first, but the oldest
// document, because followers wait for that.
func (f *fetcher) work(ctx context.Context, of list, q *queue) {
	all := logindex.Forward(of.prefix())
	atOnce := 1
	if of.hasDocuments() {
		all = logindex.Backward(of.prefix())
		atOnce = maxDocuments
	}
	rest := all
	for delay := firstRetry; ; {
		r := &round{app: f.app, failed: map[ledger.Origin]bool{}}
		isComplete, err := r.run(ctx, &rest, atOnce)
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

	for _, of := range slices.Sorted(maps.Keys(f.queues)) {
		if refused := f.queues[of].refused; refused != nil {
			what := "a file"
			if of.hasDocuments() {
				what = "a private record"
			}
			p := explain.Error(refused.err)
			all = append(all, health.Warning{
				Reason:  "files-not-fetched",
				Message: what + " of " + f.app.host.Genesis().Parties.Of(refused.owner) + " is not fetched: " + p.Message,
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
	refused *refusal
	wasted  time.Duration
}

// run fetches the files in the rest of a list, which it advances. It reports whether it has reached the end.
func (r *round) run(ctx context.Context, rest *logindex.Span, atOnce int) (isComplete bool, err error) {
	for r.wasted < maxWaste && r.app.upToDate() {
		began := time.Now()
		ids, next, err := r.app.members(ctx, *rest, atOnce)
		if ids == nil {
			return err == nil, err
		}
		*rest = next

		wanted, err := r.app.itemsOf(ctx, ids)
		if err != nil {
			return false, err
		}
		if wanted = slices.DeleteFunc(wanted, func(it item) bool { return !it.isWanted() }); len(wanted) == 0 {
			continue
		}

		var gotBytes bool
		if wanted[0].isDocument() {
			gotBytes = r.fetchDocuments(ctx, wanted)
		} else if gotBytes, err = r.fetchFile(ctx, wanted[0]); err != nil {
			return false, err
		}
		if !gotBytes {
			r.wasted += min(time.Since(began), maxWaste)
		}
	}
	return false, nil
}

// hasRoom reports whether the limits allow an object of a size in place of an item's holding.
func (r *round) hasRoom(ctx context.Context, it item, size int64) bool {
	a := r.app
	err := a.checkQuota(ctx, it.add.party, it.holding, size)
	if err == nil {
		err = a.limits.checkSpace(a.host.Data, max(0, size-it.partial))
	}
	if err != nil {
		r.refused = &refusal{it.add.party, err}
	}
	return err == nil
}

// mayAsk reports whether a holder is worth asking. An observer is not connected to every party, so it dials.
func (r *round) mayAsk(ctx context.Context, holder ledger.Origin) bool {
	a := r.app
	return !r.failed[holder] && (a.host.Reachable(holder) || a.host.Observer()) && a.mayExchange(ctx, holder)
}

// fetchFile asks the possible holders of a file in turn, and reports whether it has got any bytes.
func (r *round) fetchFile(ctx context.Context, it item) (gotBytes bool, err error) {
	if !r.hasRoom(ctx, it, it.add.Size) {
		return false, nil
	}
	for _, holder := range it.sources(it.own) {
		if !r.mayAsk(ctx, holder) {
			continue
		}
		began := time.Now()
		if err := r.app.transfer(ctx, holder, it); err == nil || r.noteFailure(holder, it, began, err) {
			break
		}
	}

	// Bytes of an unfinished transfer count towards the quota too, or an owner could fill the disk with those.
	after, err := r.app.item(ctx, it.id)
	return !after.isWanted() || after.partial > it.partial, err
}

// fetchDocuments asks the possible holders of one owner's documents in turn, and reports whether it has got any.
func (r *round) fetchDocuments(ctx context.Context, wanted []item) (gotBytes bool) {
	var size int64
	var holders []ledger.Origin
	for _, it := range wanted {
		size += it.add.Size
		holders = append(holders, it.sources(it.own)...)
	}
	if !r.hasRoom(ctx, wanted[0], size) {
		return len(wanted) > 1 && r.fetchDocuments(ctx, wanted[:len(wanted)/2])
	}

	asked := map[ledger.Origin]bool{}
	for _, holder := range holders {
		for !asked[holder] && len(wanted) > 0 && r.mayAsk(ctx, holder) {
			began := time.Now()
			got, err := r.app.transferDocuments(ctx, holder, wanted)
			if err != nil {
				r.noteFailure(holder, wanted[0], began, err)
			}
			wanted = slices.DeleteFunc(wanted, func(it item) bool { return slices.Contains(got, it.id) })
			gotBytes = gotBytes || got != nil
			asked[holder] = got == nil // A response has a size limit.
		}
	}
	return gotBytes
}

// noteFailure notes a failed transfer. It reports whether no other holder needs to be asked.
func (r *round) noteFailure(holder ledger.Origin, it item, began time.Time, err error) bool {
	log := r.app.host.Log.With("file", it.id, "peer", holder, "error", err)
	switch {
	case errors.Is(err, errErased):
		return true
	case errors.As(err, new(*problem.RefusedError)):
		r.refused = &refusal{it.add.party, err}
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
