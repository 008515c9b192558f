package livetally

import (
	"context"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
)

// Limits on live counts. Ballots are counted only on demand, so a stranger who defines thousands of
// them costs nothing.
const (
	maxCounts        = 16               // live counts kept at a time
	idle             = 10 * time.Minute // how long an unused count is kept
	maxCachedResults = 16               // size of each cache of full results (current, and as of an entry)

	// Rate limit for counts started by strangers.
	strangerEvery, strangerBurst = 10 * time.Second, maxCounts
)

// ballotCount is a live count and the time of its last use.
type ballotCount struct {
	live  *election.Live
	asked time.Time
}

// countKey identifies a live count. If word is set, the count accepts all stored entries without
// requiring cosigners.
type countKey struct {
	ballot record.ContentID
	word   bool
}

// count calls use with an up-to-date count. use must return quickly.
func (e *Elections) count(ctx context.Context, of countKey, progress func(done, total uint64), use func(*election.Live) error) error {
	if err := e.ensureLoaded(ctx); err != nil {
		return err
	}
	if err := e.official(of.ballot); err != nil {
		return err
	}
	if done, err := e.use(of, use); done {
		return err
	}
	if err := acquire(ctx, e.building); err != nil {
		return err
	}
	defer func() { <-e.building }()
	for {
		if done, err := e.use(of, use); done { // another goroutine may have built it meanwhile
			return err
		}
		if done, err := e.build(ctx, of, progress, use); done || err != nil {
			return err
		}
	}
}

// use calls use with an existing count, unless there is none or it needs a full recount.
func (e *Elections) use(of countKey, use func(*election.Live) error) (done bool, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	c := e.counts[of]
	if c == nil || c.live.Anew() {
		return false, nil
	}
	c.asked = time.Now()
	return true, use(c.live)
}

// build counts a ballot from a snapshot, then catches up with the entries that arrived meanwhile.
// It reports false if entries left or rejoined the domain, in which case the caller must retry.
func (e *Elections) build(ctx context.Context, of countKey, progress func(done, total uint64), use func(*election.Live) error) (done bool, err error) {
	e.mu.Lock()
	now := e.snapshot(of.ballot)
	e.mu.Unlock()
	live := election.NewLive(now.graph, e.rulesOf(of), now.events, of.ballot)
	tell, taken, total := tellOf(ctx, progress), uint64(0), uint64(now.domain.Len())
	for id := range now.domain.All() {
		if live.Add(id); taken%batchSize == 0 {
			if err := tell(taken, total); err != nil {
				return false, err
			}
		}
		taken++
	}
	if _, err := live.Brief(); err != nil {
		return false, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if now.generation != e.generation {
		return false, nil
	}
	live.Move(e.graph, e.events)
	for id := now.highest + 1; id <= e.highest; id++ {
		if e.domain.Has(id) {
			live.Add(id)
		}
	}
	e.counts[of] = &ballotCount{live, time.Now()}
	e.evict(of)
	return true, use(live)
}

// official returns an [*election.UnknownBallotError] unless the ballot is official. Other ballots
// are never counted.
func (e *Elections) official(ballot record.ContentID) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.board.ballots[ballot] != nil {
		return nil
	}
	return &election.UnknownBallotError{Ballot: ballot, Defined: slices.ContainsFunc(e.board.defined, func(b Ballot) bool { return b.ID == ballot })}
}

// rulesOf returns the rules for a count.
func (e *Elections) rulesOf(of countKey) *ledger.Rules {
	if !of.word {
		return e.board.rules
	}
	return ballotindex.WithoutCosigners(*e.board.rules)
}

// evict drops idle counts and results, and then the least recently used counts if there are too
// many. It keeps the count given by but. The caller holds mu.
func (e *Elections) evict(but countKey) {
	maps.DeleteFunc(e.results, func(_ record.ContentID, r *cachedResult) bool { return time.Since(r.asked) >= idle })
	maps.DeleteFunc(e.finals, func(_ finalKey, r *cachedResult) bool { return time.Since(r.asked) >= idle })
	for id, c := range e.counts {
		if id != but && time.Since(c.asked) >= idle {
			delete(e.counts, id)
		}
	}
	for len(e.counts) > maxCounts {
		var oldest countKey
		var at time.Time
		for id, c := range e.counts {
			if id != but && (at.IsZero() || c.asked.Before(at)) {
				oldest, at = id, c.asked
			}
		}
		delete(e.counts, oldest)
	}
}
