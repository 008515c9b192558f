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

// Counts that are kept up to date with each entry. What is not asked for is not counted, so
// strangers who define thousands of ballots cost nothing.
const (
	mostCounts = 16               // kept at a time
	idle       = 10 * time.Minute // how long a count is kept that nobody asks for
	mostFinals = 16               // whole results that are remembered, now and of the past of an entry

	// How often strangers make the count of a ballot begin, and how many at once.
	strangerEvery, strangerBurst = 10 * time.Second, mostCounts
)

// ballotCount is a count that is kept up to date.
type ballotCount struct {
	live  *election.Live
	asked time.Time
}

// countKey is what a count is of: a ballot by the rules, or with all that is held taken at its word.
type countKey struct {
	ballot record.ContentID
	word   bool
}

// moment is what is followed at some time, to count one ballot with beside everything else.
type moment struct {
	graph      *count.Graph
	events     *election.Events
	domain     count.Set
	highest    count.ID
	version    uint64
	generation uint64
}

// moment returns what is followed now. The caller holds mu.
func (e *Elections) moment(ballot record.ContentID) *moment {
	g := new(count.Graph)
	e.graph.Snapshot(g)
	return &moment{g, e.events.Snapshot(g, ballot), e.domain.Clone(), e.highest, e.version, e.generation}
}

// wholeResult is a whole result of a ballot, which takes much room. That of the live domain is as of a
// version.
type wholeResult struct {
	*election.Result
	version    uint64
	generation uint64
	asked      time.Time
	document   func() (*election.Document, error) // makes it once
}

// remember returns a result as it is remembered.
func (e *Elections) remember(r *election.Result, of *moment) *wholeResult {
	return &wholeResult{r, of.version, of.generation, time.Now(), sync.OnceValues(func() (*election.Document, error) {
		return r.Document(e.store.Genesis().Network())
	})}
}

// Document returns the document of a result that was counted here; nobody may change it. To make one
// takes a look at all verdicts, so that of a remembered result is made once.
func (e *Elections) Document(r *election.Result) (*election.Document, error) {
	e.mu.Lock()
	all := slices.AppendSeq(slices.Collect(maps.Values(e.results)), maps.Values(e.finals))
	e.mu.Unlock()
	if i := slices.IndexFunc(all, func(known *wholeResult) bool { return known.Result == r }); i >= 0 {
		return all[i].document()
	}
	return r.Document(e.store.Genesis().Network())
}

// Result returns how a ballot stands in the live domain, with the verdicts of all events: the result of
// the close, if there is a valid one. It is counted from the beginning, during which progress is
// called if it is not nil, and remembered until something changes.
func (e *Elections) Result(ctx context.Context, ballot record.ContentID, progress func(done, total uint64)) (*election.Result, error) {
	if err := e.begun(ctx); err != nil {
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
	now := e.moment(ballot)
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
	if len(e.results) >= mostFinals {
		clear(e.results)
	}
	e.results[ballot] = e.remember(result, now)
	return result, nil
}

// isCurrent reports whether a result is still what a count would give. That of a close is, while nothing
// leaves the domain and the registrar's log has no other branch. The caller holds mu.
func (e *Elections) isCurrent(r *wholeResult) bool {
	if r.version == e.version || r.Close == nil || r.generation != e.generation {
		return r.version == e.version
	}
	log, ok := e.graph.LogOf(r.Definition.Registrar)
	return ok && len(e.graph.Chains(log)) == 1
}

// mayOpen reports whether trustees of a sealed ballot may have said more about the sum of a result since it
// was remembered. The caller holds mu.
func (e *Elections) mayOpen(r *wholeResult) bool {
	return r.Unsettled() && (r.version != e.version || r.generation != e.generation)
}

// open returns a result with what trustees of a sealed ballot have said about its sum; others as they are.
func (e *Elections) open(r *election.Result, now *moment) (*election.Result, error) {
	if !r.Unsettled() {
		return r, nil
	}
	return r.Open(now.graph, e.board.rules, now.events, &now.domain)
}

// tellOf makes a count tell how far it is, and end with ctx.
func tellOf(ctx context.Context, progress func(done, total uint64)) election.Tell {
	return func(done, total uint64) error {
		if progress != nil {
			progress(done, total)
		}
		return ctx.Err()
	}
}

// Brief returns how a ballot stands in the live domain, closed or not, without what takes a look at all
// events; see [election.Live.Brief]. If nobody has asked for a while, it is counted from the
// beginning. With word, what is held is taken at its word, as if nobody cosigned: that is what a node
// goes by in what it writes itself, since its newest entries are not vouched for yet.
func (e *Elections) Brief(ctx context.Context, ballot record.ContentID, word bool, progress func(done, total uint64)) (r *election.Result, err error) {
	err = e.count(ctx, countKey{ballot, word}, progress, func(l *election.Live) (err error) {
		r, err = l.Brief()
		return err
	})
	return r, err
}

// Overview is [Elections.Brief] by the rules, with flags and with what people say.
func (e *Elections) Overview(ctx context.Context, ballot record.ContentID, progress func(done, total uint64)) (r *election.Result, err error) {
	err = e.count(ctx, countKey{ballot: ballot}, progress, func(l *election.Live) (err error) {
		r, err = l.Overview()
		return err
	})
	return r, err
}

// Definition returns the definition of an official ballot.
func (e *Elections) Definition(ctx context.Context, ballot record.ContentID) (*election.Definition, error) {
	if err := e.begun(ctx); err != nil {
		return nil, err
	}
	if err := e.official(ballot); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.board.ballots[ballot].Definition, nil
}

// Newest returns the ballot that takes the place of another one; that one itself if none does.
func (e *Elections) Newest(ctx context.Context, ballot record.ContentID) (record.ContentID, error) {
	if err := e.begun(ctx); err != nil {
		return ballot, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.board.newest(ballot), nil
}

// Weakened returns the secret ballots that a definition amends without keeping their secrecy.
func (e *Elections) Weakened(ctx context.Context, def *election.Definition) (ids []record.ContentID, err error) {
	if err := e.begun(ctx); err != nil {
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

// Key returns how far the key of a sealed ballot is, by all that is held.
func (e *Elections) Key(ctx context.Context, ballot record.ContentID) (key *ceremony.KeyState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		key, err = l.Key(e.frozen)
		return err
	})
	return key, err
}

// Said returns what is said for the trustees of a sealed ballot, by all that is held.
func (e *Elections) Said(ctx context.Context, ballot record.ContentID) (said *ceremony.Held, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		said, err = l.Said(e.frozen)
		return err
	})
	return said, err
}

// Unled returns those of some entries of others to which this node's log does not lead yet.
func (e *Elections) Unled(ctx context.Context, places []election.Place) (unled []election.Place, err error) {
	if err := e.begun(ctx); err != nil {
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

// frozen is an [election.Frozen]. The caller holds mu.
func (e *Elections) frozen(o ledger.Origin) (from uint64, frozen bool) {
	if ev := e.held.Evidence(o); ev != nil {
		return ev.Seq(), true
	}
	return 0, false
}

// Beside returns what people say of a ballot up to now, also after its close.
func (e *Elections) Beside(ctx context.Context, ballot record.ContentID, progress func(done, total uint64)) (*election.Beside, error) {
	if err := e.begun(ctx); err != nil {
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

// minPrefix is how many hex digits name a registration at least.
const minPrefix = 4

// Find returns the registrations that a name means, by the word of the registrar alone: a voter ID, or
// the beginning of a content ID; see [election.Live.Find].
func (e *Elections) Find(ctx context.Context, ballot record.ContentID, name string) (found []election.RegState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		found, err = l.Find(name, minPrefix)
		return err
	})
	return found, err
}

// Registrations returns the registrations that the registrar's log accepts, by its word alone: those of a
// voter ID, or all if it is empty.
func (e *Elections) Registrations(ctx context.Context, ballot record.ContentID, voter string) (some []election.RegState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		some, err = l.Registrations(voter)
		return err
	})
	return some, err
}

// Story returns the events that a name means, with all others of their voters; see [election.Events.Story].
func (e *Elections) Story(ctx context.Context, ballot record.ContentID, name string) ([]election.Subject, error) {
	if err := e.begun(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.events.Story(ballot, name, minPrefix), nil
}

// Locate returns the events of a ballot with some IDs, in no order.
func (e *Elections) Locate(ctx context.Context, ballot record.ContentID, ids map[ledger.Hash]bool) ([]election.Subject, error) {
	if err := e.begun(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.events.Locate(ballot, ids), nil
}

// Part is [Elections.Brief] by the rules, with the verdicts of some events; see [election.Live.Part].
func (e *Elections) Part(ctx context.Context, ballot record.ContentID, of []election.Subject, progress func(done, total uint64)) (r *election.Result, err error) {
	err = e.count(ctx, countKey{ballot: ballot}, progress, func(l *election.Live) (err error) {
		r, err = l.Part(of)
		return err
	})
	return r, err
}

// Page is [Elections.Part] of the events that come after one; see [election.Live.Page].
func (e *Elections) Page(ctx context.Context, ballot record.ContentID, after ledger.Hash, events int, progress func(done, total uint64)) (r *election.Result, of []election.Subject, err error) {
	err = e.count(ctx, countKey{ballot: ballot}, progress, func(l *election.Live) (err error) {
		r, of, err = l.Page(after, events)
		return err
	})
	return r, of, err
}

// BySlip returns the registration for which its desk wrote a vote with a slip; nil if there is none.
func (e *Elections) BySlip(ctx context.Context, ballot record.ContentID, slip ledger.Hash) (r *election.RegState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		r, err = l.BySlip(slip)
		return err
	})
	return r, err
}

// BusyError says that a ballot is not counted now, because strangers asked for too many others.
type BusyError struct{ Ballot record.ContentID }

func (e *BusyError) Error() string {
	return fmt.Sprintf("ballot %v is not counted at this moment, and others were asked for shortly before; ask again later", e.Ballot)
}

// Card returns how an official ballot and a card in it stand in the live domain. A zero card is none.
// Strangers may ask: of ballots that are not counted at the time few are begun with, the others get a
// [*BusyError]. Another error is an [*election.UnknownBallotError].
func (e *Elections) Card(ctx context.Context, ballot record.ContentID, card election.CardKey) (s election.CardState, err error) {
	if err := e.begun(ctx); err != nil {
		return s, err
	}
	if err := e.official(ballot); err != nil {
		return s, err
	}
	e.mu.Lock()
	counted := e.counts[countKey{ballot: ballot}] != nil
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
	// Votes that nobody vouches for yet use up the limit as soon as somebody does.
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) error {
		held, err := l.Card(card)
		s.Spent = held.Spent
		return err
	})
	return s, err
}

// ProofsHold checks the proofs of a sealed vote that is about to be stored, so that no count has to: see
// [election.Events.ProofsHold].
func (e *Elections) ProofsHold(in *sealed.Election, s *election.Statement, card election.CardKey) bool {
	return e.events.ProofsHold(in, s, card)
}

// count calls use, which must be short, with a count that is up to date.
func (e *Elections) count(ctx context.Context, of countKey, progress func(done, total uint64), use func(*election.Live) error) error {
	if err := e.begun(ctx); err != nil {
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
		if done, err := e.use(of, use); done { // others may have waited for the same
			return err
		}
		if done, err := e.build(ctx, of, progress, use); done || err != nil {
			return err
		}
	}
}

// use calls use with a count that is there, and that is not to be counted anew.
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

// build counts a ballot from the beginning, beside everything else, and then takes in what came
// meanwhile. It reports false if something left the domain, or came back: then it begins again.
func (e *Elections) build(ctx context.Context, of countKey, progress func(done, total uint64), use func(*election.Live) error) (done bool, err error) {
	e.mu.Lock()
	now := e.moment(of.ballot)
	e.mu.Unlock()
	live := election.NewLive(now.graph, e.rulesOf(of), now.events, of.ballot)
	tell, taken, total := tellOf(ctx, progress), uint64(0), uint64(now.domain.Len())
	for id := range now.domain.All() {
		if live.Add(id); taken%atOnce == 0 {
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

// official returns an [*election.UnknownBallotError] unless a ballot is official: only then there is
// something to count.
func (e *Elections) official(ballot record.ContentID) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.board.ballots[ballot] != nil {
		return nil
	}
	return &election.UnknownBallotError{Ballot: ballot, Defined: slices.ContainsFunc(e.board.defined, func(b Ballot) bool { return b.ID == ballot })}
}

// rulesOf returns by which rules a count is done.
func (e *Elections) rulesOf(of countKey) *ledger.Rules {
	if !of.word {
		return e.board.rules
	}
	rules := *e.board.rules
	rules.Cosigners, rules.Quorum = nil, 0
	return &rules
}

// evict forgets counts and results that nobody has asked for lately, and if there are too many counts,
// those that were asked for longest ago. The caller holds mu.
func (e *Elections) evict(but countKey) {
	maps.DeleteFunc(e.results, func(_ record.ContentID, r *wholeResult) bool { return time.Since(r.asked) >= idle })
	maps.DeleteFunc(e.finals, func(_ finalKey, r *wholeResult) bool { return time.Since(r.asked) >= idle })
	for id, c := range e.counts {
		if id != but && time.Since(c.asked) >= idle {
			delete(e.counts, id)
		}
	}
	for len(e.counts) > mostCounts {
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

// NotFoundError says that no entry of the live domain is meant.
type NotFoundError struct{ At store.Ref }

func (e *NotFoundError) Error() string {
	return fmt.Sprintf("entry %v is not among those that are counted: it is not here, or disputed without anything that leads to it", e.At)
}

// finalKey is what a result of a past depends on.
type finalKey struct {
	ballot record.ContentID
	at     ledger.Hash
}

// CountAt counts a ballot in the past of an entry. Nothing changes that result any more, but that the count
// of a sealed ballot is opened: by what trustees have said up to now.
func (e *Elections) CountAt(ctx context.Context, ballot record.ContentID, at election.Place, progress func(done, total uint64)) (*election.Result, error) {
	if err := e.begun(ctx); err != nil {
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
	now := e.moment(ballot)
	e.mu.Unlock()
	var r *election.Result
	var err error
	if known != nil {
		r = known.Result
	} else if r, err = election.CountAt(now.graph, e.board.rules, now.events, ballot, id, tellOf(ctx, progress)); err != nil {
		return nil, err
	} else if r.Domain.Hash.IsZero() { // that of an entry which is no event, such as a witness
		r.Domain.Hash = at.Hash
	}
	if r, err = e.open(r, now); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.finals) >= mostFinals {
		clear(e.finals)
	}
	e.finals[key] = e.remember(r, now)
	return r, nil
}

// Certainty says what a result is worth.
type Certainty string

// What a result is worth.
const (
	// Provisional is a result before the close, or of a close that is not confirmed.
	Provisional Certainty = "provisional"
	// Final is a result whose close is confirmed.
	Final Certainty = "final"
	// FinalLapsed is one whose close was confirmed, and is not while a confirmer is frozen.
	FinalLapsed Certainty = "final; a confirmer was frozen since"
	// OnePartysWord is a result where nobody cosigns.
	OnePartysWord Certainty = "one party's word"
)

// Closed returns the result of a ballot's close, and what it is worth; nil if the live domain shows
// no valid close.
func (e *Elections) Closed(ctx context.Context, ballot record.ContentID, progress func(done, total uint64)) (*election.Result, Certainty, error) {
	r, err := e.Result(ctx, ballot, progress)
	if err != nil || r.Close == nil {
		return nil, "", err
	}
	return r, e.Certainty(*r.Close), nil
}

// Certainty says what the result of a valid close is worth.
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

// Standing says whose log a ballot's definition stands in.
type Standing string

// Whose log a ballot's definition stands in.
const (
	Official Standing = "official" // the log of its registrar, whom the genesis document names
	Copied   Standing = "copy"     // another's than its registrar's
	Other    Standing = "other"    // that of a registrar whom the genesis document does not name
)

// Ballot is a ballot that an entry of the live domain defines.
type Ballot struct {
	ID        record.ContentID
	Title     string
	UUID      string
	Registrar ledger.Origin
	Test      bool
	At        election.Place
	Standing  Standing
	// Phase says how far an official one is, by what its registrar said. The count has the last
	// word.
	Phase election.Phase
	// Newest is the ballot that takes the place of an official one, which may be it itself.
	Newest record.ContentID

	id count.ID
}

// Ballots returns all ballots, official ones first, in the order in which they came.
func (e *Elections) Ballots(ctx context.Context) ([]Ballot, error) {
	if err := e.begun(ctx); err != nil {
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
	rank := func(b Ballot) int { return slices.Index([]Standing{Official, Copied, Other}, b.Standing) }
	slices.SortStableFunc(all, func(a, b Ballot) int { return rank(a) - rank(b) })
	return all, nil
}

// Safety says how what a vote rests on stands.
type Safety struct {
	Vote, Registration, Open livecount.Standing
}

// Safe reports whether the vote counts in every valid close that comes: it, its registration and
// the open are confirmed.
func (s Safety) Safe() bool { return s.Vote.Confirmed && s.Registration.Confirmed && s.Open.Confirmed }

// Safe says how far a vote in a log is from being safe: one that a desk wrote, or a carrier of a
// card's statement.
func (e *Elections) Safe(ctx context.Context, at election.Place) (Safety, error) {
	var s Safety
	if err := e.begun(ctx); err != nil {
		return s, err
	}
	stored, err := e.store.Get(ctx, store.Ref{Origin: at.Origin, Seq: at.Seq})
	if err != nil {
		return s, err
	}
	event := eventOf(new(election.Decoder), stored.Entry, false)
	if stored.Hash != at.Hash || event == nil || !event.NamesBallot {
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
	registration, ref, err := e.registration(ctx, ballot.Definition, reg)
	if err != nil || registration == nil {
		return s, err
	}
	registered, err := e.store.Get(ctx, ref)
	if err != nil {
		return s, err
	}
	s.Registration = e.counted.Standing(ref.Origin, ref.Seq, registered.Hash)
	return s, nil
}

// regOf returns the registration that an event names.
func regOf(event *election.Event) (record.ContentID, bool) {
	switch {
	case event.Statement != nil:
		return event.Statement.Reg, true
	case event.Vote != nil:
		return event.Vote.Reg, event.Vote.HasReg
	}
	return record.ContentID{}, false
}

// Awaited returns what is awaited, from whom and since when, of the ballots whose end is announced
// and that are not closed: the longest first, and at most 64. It is empty before anything is
// followed.
func (e *Elections) Awaited() []Awaited { return *e.awaited.Load() }
