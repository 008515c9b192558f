package livetally

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/ledger/store"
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

// Overview is like [Elections.Brief] under the normal rules, and adds flags, challenges and stated
// results.
func (e *Elections) Overview(ctx context.Context, ballot record.ContentID, progress func(done, total uint64)) (r *election.Result, err error) {
	err = e.count(ctx, countKey{ballot: ballot}, progress, func(l *election.Live) (err error) {
		r, err = l.Overview()
		return err
	})
	return r, err
}

// Definition returns the definition of an official ballot.
func (e *Elections) Definition(ctx context.Context, ballot record.ContentID) (*election.Definition, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	if err := e.official(ballot); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.board.ballots[ballot].Definition, nil
}

// Newest returns the latest amendment of a ballot, or the ballot itself if it has none.
func (e *Elections) Newest(ctx context.Context, ballot record.ContentID) (record.ContentID, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return ballot, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.board.newest(ballot), nil
}

// Weakened returns the secret ballots that a definition amends without keeping their secrecy.
func (e *Elections) Weakened(ctx context.Context, def *election.Definition) (ids []record.ContentID, err error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, id := range def.Amends {
		if old := e.board.ballots[id]; old != nil && !def.KeepsSecrecy(old.Definition) {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// Key returns the DKG state of a sealed ballot, based on all stored entries.
func (e *Elections) Key(ctx context.Context, ballot record.ContentID) (key *ceremony.KeyState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		key, err = l.Key(e.frozen)
		return err
	})
	return key, err
}

// Said returns the trustee records of a sealed ballot, based on all stored entries.
func (e *Elections) Said(ctx context.Context, ballot record.ContentID) (said *ceremony.Held, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		said, err = l.Said(e.frozen)
		return err
	})
	return said, err
}

// Unled returns those of the given entries that are in other logs and not yet in the causal past of
// this node's log.
func (e *Elections) Unled(ctx context.Context, places []election.Place) (unled []election.Place, err error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	past := new(count.Set)
	if log, ok := e.graph.LogOf(e.own); ok {
		past = e.graph.Past(e.graph.Tail(e.graph.Chains(log)[0]))
	}
	for _, at := range places {
		if id, ok := e.graph.Find(at.Origin, at.Seq, at.Hash); at.Origin != e.own && (!ok || !past.Has(id)) {
			unled = append(unled, at)
		}
	}
	return unled, nil
}

// frozen implements [election.Frozen]. The caller holds mu.
func (e *Elections) frozen(o ledger.Origin) (from uint64, frozen bool) {
	if ev := e.held.Evidence(o); ev != nil {
		return ev.Seq(), true
	}
	return 0, false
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

// minPrefix is the minimum number of hex digits in an abbreviated ID.
const minPrefix = 4

// Find looks up registrations by voter ID or content ID prefix, without requiring cosigners; see
// [election.Live.Find].
func (e *Elections) Find(ctx context.Context, ballot record.ContentID, name string) (found []election.RegState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		found, err = l.Find(name, minPrefix)
		return err
	})
	return found, err
}

// Registrations returns the accepted registrations of a voter ID, or all of them if it is empty. It
// does not require cosigners.
func (e *Elections) Registrations(ctx context.Context, ballot record.ContentID, voter string) (some []election.RegState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		some, err = l.Registrations(voter)
		return err
	})
	return some, err
}

// Story returns the events that match a name, and all other events of the same voters; see
// [election.Events.Story].
func (e *Elections) Story(ctx context.Context, ballot record.ContentID, name string) ([]election.Subject, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.events.Story(ballot, name, minPrefix), nil
}

// Locate returns a ballot's events with the given IDs, in no particular order.
func (e *Elections) Locate(ctx context.Context, ballot record.ContentID, ids map[ledger.Hash]bool) ([]election.Subject, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.events.Locate(ballot, ids), nil
}

// Part is like [Elections.Brief] under the normal rules, and adds the verdicts on the given events;
// see [election.Live.Part].
func (e *Elections) Part(ctx context.Context, ballot record.ContentID, of []election.Subject, progress func(done, total uint64)) (r *election.Result, err error) {
	err = e.count(ctx, countKey{ballot: ballot}, progress, func(l *election.Live) (err error) {
		r, err = l.Part(of)
		return err
	})
	return r, err
}

// Page is like [Elections.Part] for one page of events; see [election.Live.Page].
func (e *Elections) Page(ctx context.Context, ballot record.ContentID, after ledger.Hash, events int, progress func(done, total uint64)) (r *election.Result, of []election.Subject, err error) {
	err = e.count(ctx, countKey{ballot: ballot}, progress, func(l *election.Live) (err error) {
		r, of, err = l.Page(after, events)
		return err
	})
	return r, of, err
}

// BySlip returns the registration whose desk recorded a vote with the given slip hash, or nil.
func (e *Elections) BySlip(ctx context.Context, ballot record.ContentID, slip ledger.Hash) (r *election.RegState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		r, err = l.BySlip(slip)
		return err
	})
	return r, err
}

// BusyError reports that a ballot cannot be counted now, because strangers have started too many
// other counts.
type BusyError struct{ Ballot record.ContentID }

func (e *BusyError) Error() string {
	return fmt.Sprintf("ballot %v cannot be counted now because too many others were requested recently; try again later", e.Ballot)
}

// Card returns the state of an official ballot and of a card in it, over the live domain. Pass the
// zero key for the ballot alone. Strangers may call it, so starting a new count is rate-limited and
// can fail with a [*BusyError]. An unknown ballot yields an [*election.UnknownBallotError].
func (e *Elections) Card(ctx context.Context, ballot record.ContentID, card election.CardKey) (s election.CardState, err error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return s, err
	}
	if err := e.official(ballot); err != nil {
		return s, err
	}
	e.mu.Lock()
	counted := e.counts[countKey{ballot: ballot}] != nil
	if of := e.board.ballots[ballot]; of != nil && of.Item != nil && e.board.phase(e.graph, ballot) == election.PhaseOpen {
		counted = true // a whole hall asks for it at once
	}
	e.mu.Unlock()
	if !counted && !e.strangers.Allow() {
		return s, &BusyError{ballot}
	}
	err = e.count(ctx, countKey{ballot: ballot}, nil, func(l *election.Live) (err error) {
		s, err = l.Card(card)
		return err
	})
	if err != nil || s.Spent || len(s.Carriers) == 0 {
		return s, err
	}
	// Votes that are not backed yet will count toward the limit once they are.
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) error {
		held, err := l.Card(card)
		s.Spent = held.Spent
		return err
	})
	return s, err
}

// ProofsHold verifies the proofs of a sealed vote before it is stored, so that counts need not; see
// [election.Events.ProofsHold].
func (e *Elections) ProofsHold(in *sealed.Election, s *election.Statement, card election.CardKey) bool {
	return e.events.ProofsHold(in, s, card)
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
	rules := *e.board.rules
	rules.Cosigners, rules.Quorum = nil, 0
	return &rules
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

// NotFoundError reports that an entry is not in the live domain.
type NotFoundError struct{ At store.Ref }

func (e *NotFoundError) Error() string {
	return fmt.Sprintf("entry %v is not counted: this node does not have it, or it is disputed and no other entry depends on it", e.At)
}

// finalKey identifies the result for the causal past of an entry.
type finalKey struct {
	ballot record.ContentID
	at     ledger.Hash
}

// CountAt counts a ballot over the causal past of an entry. The result never changes, except that a
// sealed ballot's tally is decrypted as the trustees' records arrive.
func (e *Elections) CountAt(ctx context.Context, ballot record.ContentID, at election.Place, progress func(done, total uint64)) (*election.Result, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	if err := acquire(ctx, e.reporting); err != nil {
		return nil, err
	}
	defer func() { <-e.reporting }()
	key := finalKey{ballot, at.Hash}
	e.mu.Lock()
	known := e.finals[key]
	if known != nil && !e.mayOpen(known) {
		known.asked = time.Now()
		e.mu.Unlock()
		return known.Result, nil
	}
	id, ok := e.graph.Find(at.Origin, at.Seq, at.Hash)
	if !ok || !e.domain.Has(id) {
		e.mu.Unlock()
		return nil, &NotFoundError{store.Ref{Origin: at.Origin, Seq: at.Seq}}
	}
	now := e.snapshot(ballot)
	e.mu.Unlock()
	var r *election.Result
	var err error
	if known != nil {
		r = known.Result
	} else if r, err = election.CountAt(now.graph, e.board.rules, now.events, ballot, id, tellOf(ctx, progress)); err != nil {
		return nil, err
	} else if r.Domain.Hash.IsZero() { // the entry is not an event, for example a witness entry
		r.Domain.Hash = at.Hash
	}
	if r, err = e.open(r, now); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.finals) >= maxCachedResults {
		clear(e.finals)
	}
	e.finals[key] = e.remember(r, now)
	return r, nil
}

// Certainty describes how far a result can be relied on.
type Certainty string

// The levels of certainty.
const (
	// Provisional means that there is no close yet, or that it is not confirmed.
	Provisional Certainty = "provisional"
	// Final means that the close is confirmed.
	Final Certainty = "final"
	// FinalLapsed means that the close was confirmed, but no longer is because a confirmer is
	// frozen.
	FinalLapsed Certainty = "final; a confirmer was frozen since"
	// OnePartysWord means that the network has no cosigners.
	OnePartysWord Certainty = "one party's word"
)

// Closed returns the result of a ballot's close and its certainty. It returns nil if the live
// domain has no valid close.
func (e *Elections) Closed(ctx context.Context, ballot record.ContentID, progress func(done, total uint64)) (*election.Result, Certainty, error) {
	r, err := e.Result(ctx, ballot, progress)
	if err != nil || r.Close == nil {
		return nil, "", err
	}
	return r, e.Certainty(*r.Close), nil
}

// Certainty returns the certainty of a valid close's result.
func (e *Elections) Certainty(close election.Place) Certainty {
	if e.board.rules.Quorum == 0 {
		return OnePartysWord
	}
	s := e.counted.Standing(close.Origin, close.Seq, close.Hash)
	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case s.Confirmed:
		e.confirmed[close.Hash] = true
		return Final
	case e.confirmed[close.Hash] && s.Backed:
		return FinalLapsed
	}
	return Provisional
}

// Authenticity classifies a ballot's definition by the log that contains it.
type Authenticity string

// The kinds of definitions.
const (
	Official Authenticity = "official" // in the log of its registrar, who is named in the genesis document
	Copied   Authenticity = "copy"     // in a log other than its registrar's
	Other    Authenticity = "other"    // in the log of a registrar who is not named in the genesis document
)

// Ballot describes a ballot defined in the live domain.
type Ballot struct {
	ID        record.ContentID
	Title     string
	UUID      string
	Registrar ledger.Origin
	Test      bool
	At        election.Place
	Standing  Authenticity
	// Phase is an official ballot's phase according to its registrar's entries. Only the count is
	// authoritative.
	Phase election.Phase
	// Newest is the latest amendment of an official ballot, or the ballot itself.
	Newest record.ContentID
	// IsMeeting is set for a meeting, and ItemOf for an item of one.
	IsMeeting bool
	ItemOf    *record.ContentID

	id count.ID
}

// Ballots returns all ballots, official ones first, in order of arrival.
func (e *Elections) Ballots(ctx context.Context) ([]Ballot, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	all := slices.Clone(e.board.defined)
	for i := range all {
		if b := &all[i]; b.Standing == Official {
			b.Phase, b.Newest = e.board.phase(e.graph, b.ID), e.board.newest(b.ID)
		}
	}
	rank := func(b Ballot) int { return slices.Index([]Authenticity{Official, Copied, Other}, b.Standing) }
	slices.SortStableFunc(all, func(a, b Ballot) int { return rank(a) - rank(b) })
	return all, nil
}

// Safety holds the confirmation status of a vote and of the entries it relies on.
type Safety struct {
	Vote, Registration, Open livecount.EntryStatus
}

// Safe reports whether the vote, its registration and the opening are all confirmed, so that the
// vote counts in every future valid close.
func (s Safety) Safe() bool { return s.Vote.Confirmed && s.Registration.Confirmed && s.Open.Confirmed }

// Safe returns the confirmation status of a desk's vote or of a carrier of a card's statement.
func (e *Elections) Safe(ctx context.Context, at election.Place) (Safety, error) {
	var s Safety
	if err := e.ensureLoaded(ctx); err != nil {
		return s, err
	}
	entry, err := e.store.Exact(ctx, store.Ref{Origin: at.Origin, Seq: at.Seq}, at.Hash)
	if err != nil {
		return s, err
	}
	event := eventOf(new(election.Decoder), entry, false)
	if event == nil || !event.NamesBallot {
		return s, &NotFoundError{store.Ref{Origin: at.Origin, Seq: at.Seq}}
	}
	e.mu.Lock()
	ballot := e.board.ballots[event.Ballot]
	var opened *mark
	if ballot != nil {
		opened = ballot.opened()
	}
	e.mu.Unlock()
	s.Vote = e.counted.Standing(at.Origin, at.Seq, at.Hash)
	if ballot == nil || opened == nil {
		return s, nil
	}
	s.Open = e.counted.Standing(opened.at.Origin, opened.at.Seq, opened.at.Hash)
	reg, ok := regOf(event)
	if !ok {
		return s, nil
	}
	registered, err := e.registration(ctx, ballot.Definition, reg)
	if err != nil || registered == nil {
		return s, err
	}
	s.Registration = e.counted.Standing(registered.Header.Origin, registered.Header.Seq, registered.Hash)
	return s, nil
}

// regOf returns the registration that an event refers to.
func regOf(event *election.Event) (record.ContentID, bool) {
	switch {
	case event.Statement != nil:
		return event.Statement.Reg, true
	case event.Vote != nil:
		return event.Vote.Reg, event.Vote.HasReg
	}
	return record.ContentID{}, false
}

// Awaited lists up to 64 ballots that have a closing but no close, longest wait first, with the
// parties they are waiting for. It is empty before the first update.
func (e *Elections) Awaited() []Awaited { return *e.awaited.Load() }
