package livetally

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Elections tracks the ballots in a store. It is safe for concurrent use. Long counts run on a
// snapshot, so they do not block other callers.
type Elections struct {
	store   *store.Store
	counted *livecount.Ledger
	causal  *livecount.Graph // of counted
	own     ledger.Origin
	idle    *store.IdleMark // see idle.go

	asked     chan struct{} // closed after the first query
	ask       sync.Once
	turn      chan struct{} // cancelable mutex for following the store
	building  chan struct{} // cancelable mutex for building a live count
	reporting chan struct{} // cancelable mutex for computing a full result
	read      atomic.Uint64 // entries read so far, for Progress
	strangers *rate.Limiter // limits how often strangers can start a count
	checked   *Checked      // guarded by turn; nil if there is no cache
	proofs    *proofCache   // nil if there is no cache
	noticed   time.Time     // guarded by turn, as is reached
	reached   *store.Held   // target of an interrupted update

	mu         sync.Mutex
	held       *store.Held  // the snapshot processed last; nil before the first update
	graph      *count.Graph // private copy as of the last update, so that long counts do not block the ledger's own counting
	domain     count.Set    // the entries processed
	highest    count.ID     // highest ID in the domain
	events     *election.Events
	board      *board
	counts     map[countKey]*ballotCount
	results    map[record.ContentID]*cachedResult
	finals     map[finalKey]*cachedResult
	meetings   map[record.ContentID]*meetingLog
	summaries  *summaries
	forkHashes map[count.ID]ledger.Hash // of the entries that joined a forked or frozen log
	version    uint64                   // incremented by every update
	generation uint64                   // incremented when entries leave or rejoin the domain
	awaited    atomic.Pointer[[]Awaited]
	changed    chan struct{} // closed by the next change
}

// New returns a tracker for the ballots in s. counted is the live count of the same store, and own
// is this node's origin. It reads nothing until the first query, or until [Elections.Run] finds
// that this node takes part in elections.
func New(s *store.Store, counted *livecount.Ledger, own ledger.Origin) *Elections {
	rules := &s.Genesis().Rules
	g := count.NewGraph()
	e := &Elections{
		store: s, counted: counted, own: own, strangers: rate.NewLimiter(rate.Every(strangerEvery), strangerBurst), asked: make(chan struct{}),
		turn: make(chan struct{}, 1), building: make(chan struct{}, 1), reporting: make(chan struct{}, 1),
		graph: g, events: election.NewEvents(g, s.Genesis().Network()), counts: map[countKey]*ballotCount{},
		meetings: map[record.ContentID]*meetingLog{}, forkHashes: map[count.ID]ledger.Hash{},
		results: map[record.ContentID]*cachedResult{}, finals: map[finalKey]*cachedResult{}, changed: make(chan struct{}),
	}
	e.causal = counted.Graph()
	e.idle = store.NewIdleMark(s, "ballots", election.KindBallot)
	e.board = newBoard(rules, own, e.backed)
	e.awaited.Store(new([]Awaited))
	return e
}

// backed reports whether an entry is backed in the ledger's count.
func (e *Elections) backed(id count.ID) (backed bool) {
	e.causal.View(func(_ *count.Graph, c *count.Counter, _ *store.Held) { backed = c.Backed(id) })
	return backed
}

// standing returns the confirmation status of an entry. A later call of [Elections.follow] processes
// at least the entries from which this status was computed.
func (e *Elections) standing(at election.Place) livecount.EntryStatus {
	return e.causal.Standing(at.Origin, at.Seq, at.Hash)
}

// Remember sets the cache of verified card signatures. It must be called before any other method.
func (e *Elections) Remember(c *Checked) { e.checked = c }

// keepChecked saves the signature cache, unless an update is in progress.
func (e *Elections) keepChecked() {
	select {
	case e.turn <- struct{}{}:
		e.checked.save(1)
		<-e.turn
	default:
	}
}

// acquire locks a cancelable mutex.
func acquire(ctx context.Context, turn chan struct{}) error {
	select {
	case turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Update brings the ledger's count and the elections up to date with the store.
func (e *Elections) Update(ctx context.Context) error {
	if err := acquire(ctx, e.turn); err != nil {
		return err
	}
	defer func() { <-e.turn }()
	if e.held == nil { // only the holder of turn writes it
		if err := e.first(ctx); err != nil {
			return err
		}
	}
	if _, err := e.causal.Update(ctx); err != nil {
		return err
	}
	return e.followLocked(ctx)
}

// first processes the entries in the same pass as the graph's first update, if that has not run
// yet.
func (e *Elections) first(ctx context.Context) error {
	if e.checked != nil {
		if err := e.checked.keepHeld(ctx, e.store); err != nil {
			return err
		}
	}
	if e.proofs != nil {
		e.events.ResumeChecks(e.proofs.all, e.proofs.add)
	}
	began := false
	next, err := e.causal.First(ctx, func(next *store.Held, entries []store.HeldEntry) func() error {
		batch := e.decode(entries)
		return func() error {
			if !began {
				if err := e.begin(ctx, next); err != nil {
					return err
				}
				began = true
			} else {
				e.mu.Lock()
				e.snapshotGraph()
				e.mu.Unlock()
			}
			return e.take(ctx, batch)
		}
	})
	if err == nil && next != nil && began {
		e.end(next)
	}
	return err
}

// ensureLoaded runs the first update if there has been none. After that, [Elections.Run] keeps the state
// current.
func (e *Elections) ensureLoaded(ctx context.Context) error {
	e.mu.Lock()
	begun := e.held != nil
	e.mu.Unlock()
	if begun {
		return nil
	}
	defer e.ask.Do(func() { close(e.asked) })
	return e.Update(ctx)
}

// Progress returns how many entries the initial load has read, and the total. done is 0 before the
// load starts and equals total after it.
func (e *Elections) Progress() (done, total uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.held != nil {
		return e.held.Entries, e.held.Entries
	}
	total = e.store.Held().Entries
	return min(e.read.Load(), total), total
}

// Changed returns a channel that is closed by the next update that changes anything.
func (e *Elections) Changed() <-chan struct{} {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.changed
}

// batchSize is the number of entries processed per batch. Queries are served between batches.
const batchSize = 4096

// decodedEntry is a decoded entry that is joining the domain.
type decodedEntry struct {
	store.HeldEntry
	event *election.Event // nil if irrelevant to elections
	id    count.ID        // set by join
}

func (a *decodedEntry) place() election.Place {
	return election.Place{Origin: a.Header.Origin, Seq: a.Header.Seq, Hash: a.Hash}
}

// follow catches up with the ledger's count.
func (e *Elections) follow(ctx context.Context) error {
	if err := acquire(ctx, e.turn); err != nil {
		return err
	}
	defer func() { <-e.turn }()
	return e.followLocked(ctx)
}

// followLocked implements follow. The caller holds turn.
func (e *Elections) followLocked(ctx context.Context) error {
	next, err := e.causal.Follow(ctx)
	if err != nil || next == e.held {
		return err
	}
	if err := e.begin(ctx, next); err != nil {
		return err
	}
	for batch, err := range store.Batches(e.store.Added(ctx, e.held, next), next.Since(e.held), batchSize, e.decode) {
		if err != nil {
			return err
		}
		if err := e.take(ctx, batch); err != nil {
			return err
		}
	}
	e.end(next)
	return nil
}

// begin starts an update: it copies the graph, and removes the entries that the next snapshot no
// longer covers.
func (e *Elections) begin(ctx context.Context, next *store.Held) error {
	e.mu.Lock()
	e.snapshotGraph()
	e.events.Grow(int(e.store.Count(election.KindBallot) + e.store.Count(election.KindVote)))
	e.mu.Unlock()
	var gone []count.ID
	for _, before := range []*store.Held{e.held, e.reached} {
		if before == nil {
			continue
		}
		for entry, err := range e.store.Gone(ctx, before, next) {
			if err != nil {
				return err
			}
			if id, ok := e.graph.Find(entry.Header.Origin, entry.Header.Seq, entry.Hash); ok && e.domain.Has(id) {
				gone = append(gone, id)
			}
		}
	}
	e.reached, e.noticed = next, time.Now()
	e.read.Store(0)
	if len(gone) == 0 {
		return nil
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.generation++
	for _, id := range gone {
		e.domain.Remove(id)
	}
	clear(e.counts) // rebuilt on demand
	e.board.rebuild(e.graph, e.domain.Has)
	return nil
}

// snapshotGraph copies the ledger's current graph. The caller holds mu.
func (e *Elections) snapshotGraph() {
	e.causal.View(func(g *count.Graph, _ *count.Counter, _ *store.Held) { g.Snapshot(e.graph) })
}

// end finishes an update and publishes its snapshot.
func (e *Elections) end(next *store.Held) {
	e.reached = nil
	e.checked.save(saveThreshold)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.held = next
	e.version++
	awaited := e.board.awaited(e.graph, next)
	e.awaited.Store(&awaited)
	close(e.changed)
	e.changed = make(chan struct{})
}

// registered reports whether the log of a ballot's registrar has a registration for that ballot.
func (e *Elections) registered(ctx context.Context, d *election.Definition, id record.ContentID) (bool, error) {
	copies, err := store.Copies(ctx, e.store, election.KindVote, id)
	i := slices.IndexFunc(copies, func(c *store.Stored) bool { return c.Header.Origin == d.Registrar })
	if err != nil || i < 0 {
		return false, err
	}

	event := ballotindex.EventOf(new(election.Decoder), copies[i].Entry, false)
	return event != nil && event.Registration != nil && event.Registration.Ballot == d.ID, nil
}

// decode decodes the entries that are about to join the domain.
func (e *Elections) decode(entries []store.HeldEntry) []decodedEntry {
	batch, checked := make([]decodedEntry, len(entries)), e.checked.of(entries)
	inParallel(len(batch), func(from, to int) {
		d := election.Decoder{Network: e.store.Genesis().Network()}
		for i := from; i < to; i++ {
			event := ballotindex.EventOf(&d, entries[i].Entry, checked[i])
			if batch[i] = (decodedEntry{HeldEntry: entries[i], event: event}); event != nil {
				e.events.Prepare(event)
			}
		}
	})
	return batch
}

// take verifies a batch of entries and adds it to the domain.
func (e *Elections) take(ctx context.Context, batch []decodedEntry) error {
	events := make([]*election.Event, 0, len(batch))
	for i := range batch {
		if event := batch[i].event; event != nil {
			events = append(events, event)
		}
	}
	e.mu.Lock()
	checks := e.events.Unchecked(events)
	e.mu.Unlock()
	inParallel(len(checks), func(from, to int) { election.CheckSignatures(checks[from:to]) })
	for i := range batch {
		if event := batch[i].event; event != nil && event.Checked() {
			e.checked.add(&batch[i].HeldEntry)
		}
	}
	e.mu.Lock()
	proofs := e.events.Unproven(events)
	e.mu.Unlock()
	election.CheckProofs(proofs)
	e.mu.Lock()
	for i := range batch {
		e.join(&batch[i])
	}
	e.mu.Unlock()
	e.read.Add(uint64(len(batch)))
	return e.carry(ctx, batch)
}

// carry records which strangers' logs carry statements by cards registered for an official ballot.
// A carrier cites the registrar's log, so the registration always arrives first.
func (e *Elections) carry(ctx context.Context, batch []decodedEntry) error {
	for i := range batch {
		a := &batch[i]
		if a.event == nil || !a.event.Signed() || e.board.rules.Names(a.Header.Origin) {
			continue
		}
		e.mu.Lock()
		ballot, known := e.board.ballots[a.event.Ballot], e.board.carried(a.event.Ballot, a.Header.Origin)
		e.mu.Unlock()
		if ballot == nil || known {
			continue
		}
		registered, err := e.registered(ctx, ballot.Definition, a.event.Statement.Reg)
		if err != nil {
			return err
		}
		if registered {
			e.mu.Lock()
			e.board.carries(a.event.Ballot, a.Header.Origin, a.id)
			e.mu.Unlock()
		}
	}
	return nil
}

// inParallel splits the range [0, n) over all cores.
func inParallel(n int, part func(from, to int)) {
	const least = 64 // smaller parts are not worth a goroutine
	size := max(least, (n+runtime.GOMAXPROCS(0)-1)/runtime.GOMAXPROCS(0))
	var all sync.WaitGroup
	for from := 0; from < n; from += size {
		if to := min(from+size, n); from == 0 && to == n {
			part(from, to)
		} else {
			all.Go(func() { part(from, to) })
		}
	}
	all.Wait()
}

// join adds one entry to the domain. The caller holds mu.
func (e *Elections) join(a *decodedEntry) {
	id, ok := e.graph.Find(a.Header.Origin, a.Header.Seq, a.Hash)
	if !ok || !e.domain.Add(id) {
		return
	}
	if a.id = id; id <= e.highest {
		e.generation++ // the entry is rejoining
	}
	e.highest = max(e.highest, id)
	disputed := e.store.Disputed(store.Ref{Origin: e.graph.Origin(id), Seq: e.graph.Seq(id)})
	if disputed || len(e.graph.Chains(e.graph.Log(id))) > 1 {
		e.forkHashes[id] = a.Hash
	}
	if a.event != nil {
		e.events.Add(id, a.Hash, a.event)
		if a.event.Kind == election.KindBallot || a.event.Registration != nil {
			e.board.add(e.graph, fact{id: id, at: a.place(), event: a.event, joined: e.noticed})
		}
	}
	for _, c := range e.counts {
		c.live.Add(id)
	}
}
