package files

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"pyvnode/ledger"
	"pyvnode/ledger/delay"
	"pyvnode/node/base/chores"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
)

const (
	// A change on the disk goes unnoticed for sweepEvery, plus sweepRest times as long as the last sweep took.
	sweepEvery = time.Minute
	sweepRest  = 100
	// minPause and restFactor keep a busy ledger from occupying a CPU: after each pass, the application
	// rests for minPause, plus restFactor times as long as the pass took, and at most for maxPause.
	minPause   = 20 * time.Millisecond
	restFactor = 4
	maxPause   = time.Second
	// caughtUpFor is how long a node is taken to be up to date after it was last seen to be.
	caughtUpFor = time.Second
)

// App implements core.App for files.
type App struct {
	*library
	host    *Host
	limits  Limits
	fetcher *fetcher

	claimsDue chan struct{}                      // has a value if claims may be missing
	checked   *lru.Cache[ledger.Hash, time.Time] // when objects were last found intact for a transfer
	caughtUp  atomic.Pointer[time.Time]
	warning   sync.Mutex // held while ofStates is computed, so that older warnings never replace newer ones
	ofStates  atomic.Pointer[[]health.Warning]
}

// New returns the application, which the caller must attach to the node, and close before the ledger.
func New(h *Host, limits Limits) *App {
	own, _ := h.Reader.Own()
	a := &App{
		library:   newLibrary(h, own, h.Data),
		host:      h,
		limits:    limits,
		claimsDue: make(chan struct{}, 1),
	}
	a.fetcher = newFetcher(a)
	a.checked, _ = lru.New[ledger.Hash, time.Time](maxChecked) // only a size below 1 fails

	if err := a.disk.removeUploads(); err != nil {
		h.Log.Warn("cannot remove an interrupted upload", "error", err)
	}
	return a
}

// Close saves the index.
func (a *App) Close() { a.index.Close() }

// Run implements core.App.
func (a *App) Run(ctx context.Context) {
	tasks := chores.New(ctx)
	tasks.Go(a.serve)
	tasks.Go(a.writeClaims)
	tasks.Go(a.sweepNowAndThen)

	a.watch(ctx)
	a.fetcher.wait()
	tasks.Wait()
}

// watch hands out the work that follows from each change of the ledger or the disk, until ctx is done.
func (a *App) watch(ctx context.Context) {
	stored, stop := a.reader.Watch()
	defer stop()

	for failed := false; ; {
		began := time.Now()
		counted := a.host.Live.Changed()
		more, err := a.pass(ctx)
		if err != nil && !failed && ctx.Err() == nil {
			a.host.Log.Warn("cannot look after the files", "error", err)
		}
		if failed = err != nil; more && !failed {
			continue
		}

		if !delay.Sleep(ctx, min(minPause+restFactor*time.Since(began), maxPause)) {
			return
		}
		select {
		case <-stored:
		case <-counted:
		case <-a.changed:
		case <-ctx.Done():
			return
		}
	}
}

// pass reads some new statements, and wakes whatever has work. It reports whether statements are left.
func (a *App) pass(ctx context.Context) (more bool, err error) {
	if a.isUnused(ctx) {
		return false, nil
	}
	if more, err = a.step(ctx); err == nil && !more {
		err = a.sweep(ctx, false)
	}
	if err != nil {
		return false, err
	}

	if records.MayWrite(a.reader) == nil { // An observer cannot answer.
		notify(a.claimsDue)
	}
	if err := a.fetcher.plan(ctx); err != nil {
		return false, err
	}
	return more, a.updateWarnings(ctx)
}

// sweepNowAndThen looks for changes on the disk until ctx is done.
func (a *App) sweepNowAndThen(ctx context.Context) {
	for took := time.Duration(0); delay.Sleep(ctx, sweepEvery+sweepRest*took); {
		if a.isUnused(ctx) {
			continue
		}
		began := time.Now()
		if err := a.sweep(ctx, true); err != nil && ctx.Err() == nil {
			a.host.Log.Warn("cannot look for missing files", "error", err)
		}
		took = time.Since(began)
		notify(a.changed)
	}
}

func (a *App) updateWarnings(ctx context.Context) error {
	a.warning.Lock()
	defer a.warning.Unlock()
	all, err := a.warnings(ctx)
	if err == nil {
		a.ofStates.Store(&all)
	}
	return err
}

// refresh is like [library.item], and also updates the warnings, so that a user sees the effect of their action.
func (a *App) refresh(ctx context.Context, id ledger.Hash) (item, error) {
	it, err := a.item(ctx, id)
	if err != nil {
		return it, err
	}
	return it, a.updateWarnings(ctx)
}

// upToDate reports whether the node can expect to know of every erasure. Otherwise it transfers nothing.
func (a *App) upToDate() bool {
	if a.hasOnlyLastCopy() || (a.host.MayWrite() != nil && !a.host.Observer()) {
		return false
	}
	// Under load, a node lags for moments all the time.
	if seen := a.caughtUp.Load(); seen != nil && time.Since(*seen) < caughtUpFor {
		return true
	}
	if a.host.Behind() {
		return false
	}
	a.caughtUp.Store(new(time.Now()))
	return true
}

// Warnings implements core.App.
func (a *App) Warnings() []health.Warning {
	all := a.fetcher.warnings()
	if ofStates := a.ofStates.Load(); ofStates != nil {
		all = append(all, *ofStates...)
	}
	return all
}

// Unfinished implements core.App. Transfers and claims continue in the next network, but nobody fetches from a
// party that has left. An observer never says received, so every file that was sent to one counts.
func (a *App) Unfinished(ctx context.Context, kind change.WorkKind) (work []change.Unfinished, err error) {
	if kind != change.LooseEnd || a.isUnused(ctx) {
		return nil, nil
	}
	if err := a.catchUp(ctx); err != nil {
		return nil, err
	}
	t, err := a.totals(ctx)
	if err != nil {
		return nil, err
	}

	access, err := a.access.State(ctx)
	if err != nil {
		return nil, err
	}

	type delivery struct {
		of   list
		whom string // describes the recipients of the files in the list
	}
	for _, sender := range a.host.Genesis().Named() {
		if !a.mayExchange(ctx, sender) {
			continue
		}
		deliveries := []delivery{{undeliveredOf(sender), "a party that has not said received"}}
		for _, o := range access.Observers() {
			if !o.Lapsed {
				whom := fmt.Sprintf("the observer %q, which cannot say received: ask it to sync first", o.Name)
				deliveries = append(deliveries, delivery{sentToObserver(sender, o.Peer), whom})
			}
		}

		for _, d := range deliveries {
			for example, err := range a.items(ctx, logindex.Forward(d.of.prefix())) {
				if err != nil {
					return nil, err
				}
				text := a.nameOf(ctx, sender) + " has shared " + someFiles(example, t.Members[d.of]) + " with " + d.whom
				work = append(work, change.Unfinished{Text: text, Party: sender})
				break
			}
		}
	}
	return work, nil
}
