package livetally

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

// ballotSnapshot is a snapshot of the state, for counting one ballot in the background.
type ballotSnapshot struct {
	graph      *count.Graph
	events     *election.Events
	domain     count.Set
	highest    count.ID
	version    uint64
	generation uint64
}

// snapshot returns a snapshot of the current state. The caller holds mu.
func (e *Elections) snapshot(ballot record.ContentID) *ballotSnapshot {
	g := new(count.Graph)
	e.graph.Snapshot(g)
	return &ballotSnapshot{g, e.events.Snapshot(g, ballot), e.domain.Clone(), e.highest, e.version, e.generation}
}

// cachedResult is a cached full result, which can be large. For the live domain it is valid for one
// version.
type cachedResult struct {
	*election.Result
	version        uint64
	generation     uint64
	trusteeRecords int
	asked          time.Time
	document       func() (*election.Document, error) // memoized
}

// remember wraps a result for caching.
func (e *Elections) remember(r *election.Result, of *ballotSnapshot) *cachedResult {
	return &cachedResult{
		Result:         r,
		version:        of.version,
		generation:     of.generation,
		trusteeRecords: of.events.TrusteeRecords(r.Definition.ID),
		asked:          time.Now(),
		document: sync.OnceValues(func() (*election.Document, error) {
			return r.Document(e.store.Genesis().Network())
		}),
	}
}

// Document returns the document for a result that e computed. The caller must not modify it.
// Building a document scans all verdicts, so it is built only once for a cached result.
func (e *Elections) Document(r *election.Result) (*election.Document, error) {
	e.mu.Lock()
	all := slices.AppendSeq(slices.Collect(maps.Values(e.results)), maps.Values(e.finals))
	e.mu.Unlock()
	if i := slices.IndexFunc(all, func(known *cachedResult) bool { return known.Result == r }); i >= 0 {
		return all[i].document()
	}
	return r.Document(e.store.Genesis().Network())
}

// Result returns a ballot's full result over the live domain, with a verdict for every event. If
// there is a valid close, it is the result of that close. The result is counted from scratch,
// reporting to progress if that is not nil, and cached until something changes.
func (e *Elections) Result(ctx context.Context, ballot record.ContentID, progress func(done, total uint64)) (*election.Result, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	if err := e.official(ballot); err != nil {
		return nil, err
	}
	if err := acquire(ctx, e.reporting); err != nil {
		return nil, err
	}
	defer func() { <-e.reporting }()
	e.mu.Lock()
	known := e.results[ballot]
	if known != nil && !e.isCurrent(known) {
		known = nil
	}
	if known != nil && !e.mayOpen(known) {
		known.asked = time.Now()
		e.mu.Unlock()
		return known.Result, nil
	}
	now := e.snapshot(ballot)
	e.mu.Unlock()
	var result *election.Result
	var err error
	if known != nil {
		result, err = e.open(known.Result, now)
	} else {
		result, err = election.Count(now.graph, e.board.rules, now.events, ballot, &now.domain, tellOf(ctx, progress))
	}
	if err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.results) >= maxCachedResults {
		clear(e.results)
	}
	e.results[ballot] = e.remember(result, now)
	return result, nil
}

// isCurrent reports whether a cached result is still valid. The result of a close stays valid as
// long as no entry leaves the domain and the registrar's log does not fork. The caller holds mu.
func (e *Elections) isCurrent(r *cachedResult) bool {
	if r.version == e.version || r.Close == nil || r.generation != e.generation {
		return r.version == e.version
	}
	log, ok := e.graph.LogOf(r.Definition.Registrar)
	return ok && len(e.graph.Chains(log)) == 1
}

// mayOpen reports whether the trustees of a sealed ballot may have published more partial
// decryptions since r was cached. The caller holds mu.
func (e *Elections) mayOpen(r *cachedResult) bool {
	switch {
	case !r.Unsettled():
		return false
	case r.generation != e.generation:
		return true
	case r.Sealed.Settled != nil && r.Sealed.Proved == nil: // it may stay unproved for good
		return r.trusteeRecords != e.events.TrusteeRecords(r.Definition.ID)
	}
	return r.version != e.version
}

// TrusteeRecords calls [election.Events.TrusteeRecords].
func (e *Elections) TrusteeRecords(ballot record.ContentID) int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.events.TrusteeRecords(ballot)
}

// open applies the trustees' latest records to an unsettled sealed result. It returns other results
// unchanged.
func (e *Elections) open(r *election.Result, now *ballotSnapshot) (*election.Result, error) {
	if !r.Unsettled() {
		return r, nil
	}
	return r.Open(now.graph, e.board.rules, now.events, &now.domain)
}

// tellOf returns a callback that reports progress and aborts the count when ctx is done.
func tellOf(ctx context.Context, progress func(done, total uint64)) election.Tell {
	return func(done, total uint64) error {
		if progress != nil {
			progress(done, total)
		}
		return ctx.Err()
	}
}

// Brief returns a ballot's state over the live domain, without the parts that need a full scan; see
// [election.Live.Brief]. After a long idle period it counts from scratch. If word is set, it
// accepts all stored entries as if there were no cosigners. A node uses that mode to decide what to
// write, because its own newest entries are not backed yet.
func (e *Elections) Brief(ctx context.Context, ballot record.ContentID, word bool, progress func(done, total uint64)) (r *election.Result, err error) {
	err = e.count(ctx, countKey{ballot, word}, progress, func(l *election.Live) (err error) {
		r, err = l.Brief()
		return err
	})
	return r, err
}

// RegistrarIsDesk is [election.Live.RegistrarIsDesk] for all stored entries, backed or not.
func RegistrarIsDesk(ctx context.Context, e *Elections, ballot record.ContentID) (is bool, err error) {
	if err := e.Update(ctx); err != nil {
		return false, err
	}
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		is, err = l.RegistrarIsDesk()
		return err
	})
	return is, err
}

// UnsafeWithdrawal is [election.Live.UnsafeWithdrawal] for all stored entries, backed or not.
func UnsafeWithdrawal(ctx context.Context, e *Elections, ballot, reg record.ContentID) (reason count.Reason, err error) {
	if err := e.Update(ctx); err != nil {
		return "", err
	}
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		reason, err = l.UnsafeWithdrawal(reg)
		return err
	})
	return reason, err
}

// Overview is like [Elections.Brief] under the normal rules, and adds flags, challenges and stated
// results.
func (e *Elections) Overview(ctx context.Context, ballot record.ContentID, progress func(done, total uint64)) (r *election.Result, err error) {
	err = e.count(ctx, countKey{ballot: ballot}, progress, func(l *election.Live) (err error) {
		r, err = l.Overview()
		return err
	})
	return r, err
}

// Beside returns a ballot's challenges and stated results, including those after its close.
func (e *Elections) Beside(ctx context.Context, ballot record.ContentID, progress func(done, total uint64)) (*election.Beside, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	if err := e.official(ballot); err != nil {
		return nil, err
	}
	e.mu.Lock()
	results, challenged := e.events.Stated(ballot, &e.domain)
	e.mu.Unlock()
	if !challenged {
		return &election.Beside{Results: results}, nil
	}
	r, err := e.Overview(ctx, ballot, progress)
	if err != nil {
		return nil, err
	}
	return &r.Beside, nil
}
