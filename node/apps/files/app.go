package files

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pyvnode/ledger/delay"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/chores"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records/intake"
)

const (
	// claimEvery is the minimum interval between the claims that a node writes.
	claimEvery = time.Second
	// surveyEvery is the longest time for which a change on the disk goes unnoticed.
	surveyEvery = time.Minute
	// minPause and restFactor keep a busy ledger from occupying a CPU: after each pass, the application
	// rests for minPause, plus restFactor times as long as the pass took.
	minPause   = 20 * time.Millisecond
	restFactor = 4
	// maxPause keeps a long pass over one party's statements from delaying the next file of another.
	maxPause = time.Second
	// caughtUpFor is how long a node is taken to be up to date after it was last seen to be.
	caughtUpFor = time.Second
)

// App implements core.App for files.
type App struct {
	*library
	host    *Host
	limits  Limits
	fetcher *fetcher

	adding   sync.Mutex    // held from an upload's last check of the quota until it is recorded
	changed  chan struct{} // has a value after a change on the disk
	caughtUp atomic.Pointer[time.Time]
	warnings atomic.Pointer[[]health.Warning] // as of the last survey
}

// New returns the application, which the caller must attach to the node.
func New(h *Host, limits Limits) *App {
	a := &App{
		library: newLibrary(h.Data, h.Reader, h.Own),
		host:    h,
		limits:  limits,
		changed: make(chan struct{}, 1),
	}
	a.fetcher = newFetcher(a)

	if err := a.disk.removeUploads(); err != nil {
		h.Log.Warn("cannot remove an interrupted upload", "error", err)
	}
	return a
}

// Run implements core.App.
func (a *App) Run(ctx context.Context) {
	claims := make(chan []item, 1)
	tasks := chores.New(ctx)
	tasks.Go(a.serve)
	tasks.Go(func(ctx context.Context) { a.writeClaims(ctx, claims) })

	a.watch(ctx, claims)
	a.fetcher.wait()
	tasks.Wait()
}

// watch surveys the files whenever the statements or the disk have changed, until ctx is done. It sends
// the files that lack a claim to claims, replacing any list that has not been taken.
func (a *App) watch(ctx context.Context, claims chan []item) {
	stored, stop := a.reader.Watch()
	defer stop()
	periodic := time.NewTicker(surveyEvery)
	defer periodic.Stop()

	var surveyed uint64
	for due := true; ; {
		began := time.Now()
		counted := a.host.Live.Changed()

		err := a.catalog.update(ctx)
		if version := a.catalog.currentVersion(); err == nil && (due || version != surveyed) {
			surveyed = version
			err = a.survey(ctx, claims)
		}
		if err != nil && due && ctx.Err() == nil {
			a.host.Log.Warn("cannot look after the files", "error", err)
		}

		if !delay.Sleep(ctx, min(minPause+restFactor*time.Since(began), maxPause)) {
			return
		}
		due = false
		select {
		case <-stored:
		case <-counted:
		case <-a.changed:
			due = true
		case <-periodic.C:
			due = true
		case <-ctx.Done():
			return
		}
	}
}

func (a *App) survey(ctx context.Context, claims chan []item) error {
	all, err := a.settledItems(ctx)
	if err != nil {
		return err
	}
	a.warnings.Store(new(stateWarnings(all, a.own)))
	a.fetcher.plan(ctx, all)

	unclaimed := slices.DeleteFunc(all, func(it item) bool { return a.missingClaim(it) == "" })
	select {
	case <-claims:
	default:
	}
	claims <- unclaimed
	return nil
}

// settledItems is like items, but waits for a file that is being added, which would show as not recorded.
func (a *App) settledItems(ctx context.Context) ([]item, error) {
	a.adding.Lock()
	defer a.adding.Unlock()
	return a.items(ctx)
}

// noteChange asks for a survey.
func (a *App) noteChange() {
	select {
	case a.changed <- struct{}{}:
	default: // one is pending
	}
}

// refresh brings the warnings up to date at once, so that a user sees the effect of their action.
func (a *App) refresh(ctx context.Context) error {
	defer a.noteChange()
	all, err := a.items(ctx)
	if err == nil {
		a.warnings.Store(new(stateWarnings(all, a.own)))
	}
	return err
}

// missingClaim returns the claim that the disk justifies and the node's log lacks, or "".
func (a *App) missingClaim(it item) notary.Action {
	var justified notary.Action
	switch {
	case it.add == nil || !it.add.confirmed:
		return ""
	case it.hasMarker() && !it.hasBytes():
		justified = notary.Erased
	case it.isIntact() && it.add.party != a.own:
		justified = notary.Received
	default:
		return ""
	}

	if it.claim(a.own, justified) != nil {
		return ""
	}
	return justified
}

// writeClaims works through the newest list of files that lack a claim, until ctx is done.
func (a *App) writeClaims(ctx context.Context, claims <-chan []item) {
	var queue []item
	for {
		if len(queue) == 0 || len(claims) > 0 {
			select {
			case queue = <-claims:
				continue
			case <-ctx.Done():
				return
			}
		}

		last := len(queue) - 1 // the oldest file, so that a flood of new ones cannot delay it
		if err := a.writeClaim(ctx, queue[last]); err != nil {
			a.host.Log.Debug("a claim about a file has not been written yet", "file", queue[last].id, "error", err)
		} else {
			queue = queue[:last]
		}
		if !delay.Sleep(ctx, claimEvery) {
			return
		}
	}
}

func (a *App) writeClaim(ctx context.Context, planned item) error {
	if err := a.host.MayWrite(); err != nil {
		return err
	}
	it, err := a.item(ctx, planned.id)
	if err != nil {
		return err
	}
	action := a.missingClaim(it)
	if action == "" {
		return nil
	}

	request, err := a.sign(&notary.Statement{Action: action, ID: it.id})
	if err != nil {
		return err
	}
	_, err = a.host.AutomaticWriter().By(authority.Node()).Put(ctx, request)
	return err
}

// sign signs a statement with the node's key, and returns the request that stores it.
func (a *App) sign(s *notary.Statement) (intake.PutRequest, error) {
	key, err := identity.Read(a.host.Data)
	if err != nil {
		return intake.PutRequest{}, fmt.Errorf("sign a statement about a file: %w", err)
	}
	doc := s.Sign(key)
	if s.By != a.own {
		return intake.PutRequest{}, fmt.Errorf("sign a statement about a file: %s has changed since the node started", identity.File)
	}
	return intake.PutRequest{Kind: notary.Kind, JSON: doc, Key: s.FileID().String(), Time: time.Now()}, nil
}

// upToDate reports whether the node can expect to know of every erasure. Otherwise it transfers nothing.
func (a *App) upToDate() bool {
	if a.host.MayWrite() != nil {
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
	if ofStates := a.warnings.Load(); ofStates != nil {
		all = append(all, *ofStates...)
	}
	return all
}

// Unfinished implements core.App. Transfers and claims continue in the next network.
func (a *App) Unfinished(context.Context, change.WorkKind) ([]change.Unfinished, error) {
	return nil, nil
}
