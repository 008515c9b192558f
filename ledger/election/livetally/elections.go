package livetally

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Elections follows the ballots of a store. Its methods may be called concurrently. What takes long is
// counted from a snapshot, so that nobody waits for it who does not ask for it.
type Elections struct {
	store   *store.Store
	counted *livecount.Ledger
	own     ledger.Origin

	asked     chan struct{} // closed once somebody has asked for elections
	ask       sync.Once
	turn      chan struct{} // is full while somebody follows
	building  chan struct{} // is full while somebody begins to keep a count
	reporting chan struct{} // is full while somebody counts a whole result
	read      atomic.Uint64 // entries, while it begins to follow
	strangers *rate.Limiter // counts that strangers make begin
	checked   *Checked      // belongs to whoever follows; nil if nothing is remembered
	noticed   time.Time     // belongs to whoever follows, as does reached
	reached   *store.Held   // what somebody was following when it was stopped

	mu         sync.Mutex
	held       *store.Held  // what is followed; nil before the first time
	graph      *count.Graph // what was counted when something was last followed, so that long counts keep nobody else from counting
	domain     count.Set    // what is followed
	highest    count.ID     // of the domain
	events     *election.Events
	board      *board
	counts     map[countKey]*ballotCount
	results    map[record.ContentID]*wholeResult
	finals     map[finalKey]*wholeResult
	confirmed  map[ledger.Hash]bool // closes that were confirmed at some time
	version    uint64               // of what is followed
	generation uint64               // goes up whenever entries leave the domain, or come back to it
	awaited    atomic.Pointer[[]Awaited]
	changed    chan struct{} // closed by the next change
}

// New returns a view of the ballots of a store, which is counted by a ledger. It follows nothing
// before it is asked, or [Elections.Run] finds that this node has a part in elections. Own is this
// node's origin.
func New(s *store.Store, counted *livecount.Ledger, own ledger.Origin) *Elections {
	rules := &s.Genesis().Rules
	g := count.NewGraph()
	e := &Elections{
		store: s, counted: counted, own: own, strangers: rate.NewLimiter(rate.Every(strangerEvery), strangerBurst), asked: make(chan struct{}),
		turn: make(chan struct{}, 1), building: make(chan struct{}, 1), reporting: make(chan struct{}, 1),
		graph: g, events: election.NewEvents(g, s.Genesis().Network()), board: newBoard(rules, own), counts: map[countKey]*ballotCount{},
		results: map[record.ContentID]*wholeResult{}, finals: map[finalKey]*wholeResult{}, confirmed: map[ledger.Hash]bool{}, changed: make(chan struct{}),
	}
	e.awaited.Store(new([]Awaited))
	return e
}

// Remember makes elections use and keep what is remembered of signatures of cards. It must be called
// before anything else.
func (e *Elections) Remember(c *Checked) { e.checked = c }

// keepChecked writes all that is remembered, unless somebody is following just now.
func (e *Elections) keepChecked() {
	select {
	case e.turn <- struct{}{}:
		e.checked.save(1)
		<-e.turn
	default:
	}
}

// acquire waits for a turn.
func acquire(ctx context.Context, turn chan struct{}) error {
	select {
	case turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Update counts what the store holds now, and follows that.
func (e *Elections) Update(ctx context.Context) error {
	if err := acquire(ctx, e.turn); err != nil {
		return err
	}
	defer func() { <-e.turn }()
	if e.held == nil { // which nobody else changes
		if err := e.first(ctx); err != nil {
			return err
		}
	}
	e.counted.Need()
	if _, err := e.counted.Update(ctx, time.Now()); err != nil {
		return err
	}
	return e.goOn(ctx)
}

// first follows what is counted for the first time now, if nothing was counted before.
func (e *Elections) first(ctx context.Context) error {
	if e.checked != nil {
		if err := e.checked.keepHeld(ctx, e.store); err != nil {
			return err
		}
	}
	began := false
	next, err := e.counted.First(ctx, time.Now(), func(next *store.Held, entries []store.HeldEntry) func() error {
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

// begun makes sure that something is followed. What that is after the first time, [Elections.Run]
// keeps up to date.
func (e *Elections) begun(ctx context.Context) error {
	e.mu.Lock()
	begun := e.held != nil
	e.mu.Unlock()
	if begun {
		return nil
	}
	defer e.ask.Do(func() { close(e.asked) })
	return e.Update(ctx)
}

// Progress says how many entries were read, of how many, since it began to follow the store; done
// is 0 before that, and both are equal when all of them are.
func (e *Elections) Progress() (done, total uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.held != nil {
		return e.held.Entries, e.held.Entries
	}
	total = e.store.Held().Entries
	return min(e.read.Load(), total), total
}

// Changed returns a channel that the next change of what is followed closes.
func (e *Elections) Changed() <-chan struct{} {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.changed
}

// atOnce is how many entries are taken in, or counted, in one go. Questions are answered in
// between.
const atOnce = 4096

// arrived is an entry that joins the domain.
type arrived struct {
	store.HeldEntry
	event *election.Event // nil if it is of no interest to elections
	id    count.ID        // once it was taken in
}

func (a *arrived) place() election.Place {
	return election.Place{Origin: a.Header.Origin, Seq: a.Header.Seq, Hash: a.Hash}
}

// follow goes on to what is counted now.
func (e *Elections) follow(ctx context.Context) error {
	if err := acquire(ctx, e.turn); err != nil {
		return err
	}
	defer func() { <-e.turn }()
	return e.goOn(ctx)
}

// goOn is follow for who has the turn.
func (e *Elections) goOn(ctx context.Context) error {
	next := e.counted.Held()
	if next == e.held {
		return nil
	}
	if err := e.begin(ctx, next); err != nil {
		return err
	}
	for batch, err := range store.Batches(e.store.Added(ctx, e.held, next), next.Since(e.held), atOnce, e.decode) {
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

// begin looks at the entries that are counted now, and takes out what the next moment does not cover
// any more.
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
	clear(e.counts) // they are begun with again when somebody asks
	e.board.again(e.graph, e.domain.Has)
	return nil
}

// snapshotGraph takes the entries that are counted now. The caller holds mu.
func (e *Elections) snapshotGraph() {
	e.counted.View(func(g *count.Graph, _ *count.Counter, _ *store.Held) { g.Snapshot(e.graph) })
}

// end says that a moment is followed.
func (e *Elections) end(next *store.Held) {
	e.reached = nil
	e.checked.save(worthWriting)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.held = next
	e.version++
	awaited := e.board.awaited(e.graph, next)
	e.awaited.Store(&awaited)
	close(e.changed)
	e.changed = make(chan struct{})
}

// eventOf says what an entry is to elections; nil if it is nothing. Checked says that its event was
// checked before.
func eventOf(d *election.Decoder, entry *ledger.Entry, checked bool) *election.Event {
	h := &entry.Header
	if h.Kind != election.KindBallot && h.Kind != election.KindVote {
		return nil
	}
	event, err := d.Decode(h.Kind, entry.Record, checked)
	if err != nil { // of a disputed entry nothing may have been checked
		return nil
	}
	return &event
}

// registration reads a registration from the log of a ballot's registrar; nil if it is not there.
func (e *Elections) registration(ctx context.Context, d *election.Definition, id record.ContentID) (*election.Registration, store.Ref, error) {
	refs, err := e.store.ByContent(ctx, election.KindVote, id)
	if err != nil {
		return nil, store.Ref{}, err
	}
	for _, ref := range refs {
		if ref.Origin != d.Registrar {
			continue
		}
		stored, err := e.store.Get(ctx, ref)
		if err != nil {
			return nil, ref, err
		}
		r, err := record.Parse(stored.Record)
		if err != nil {
			return nil, ref, err
		}
		if event := election.Decode(election.KindVote, r); event.Registration != nil && event.Registration.Ballot == d.ID {
			return event.Registration, ref, nil
		}
	}
	return nil, store.Ref{}, nil
}

// decode decodes entries that are to join the domain.
func (e *Elections) decode(entries []store.HeldEntry) []arrived {
	batch, checked := make([]arrived, len(entries)), e.checked.of(entries)
	spread(len(batch), func(from, to int) {
		d := election.Decoder{Network: e.store.Genesis().Network()}
		for i := from; i < to; i++ {
			event := eventOf(&d, entries[i].Entry, checked[i])
			if batch[i] = (arrived{HeldEntry: entries[i], event: event}); event != nil {
				e.events.Prepare(event)
			}
		}
	})
	return batch
}

// take takes in entries that joined the domain.
func (e *Elections) take(ctx context.Context, batch []arrived) error {
	events := make([]*election.Event, 0, len(batch))
	for i := range batch {
		if event := batch[i].event; event != nil {
			events = append(events, event)
		}
	}
	e.mu.Lock()
	checks := e.events.Unchecked(events)
	e.mu.Unlock()
	spread(len(checks), func(from, to int) { election.CheckSignatures(checks[from:to]) })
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

// carry notes which strangers' logs carry statements of cards that the registrar of an official
// ballot has registered. A carrier cites the registrar's log, so the registration is there before it.
func (e *Elections) carry(ctx context.Context, batch []arrived) error {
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
		registration, _, err := e.registration(ctx, ballot.Definition, a.event.Statement.Reg)
		if err != nil {
			return err
		}
		if registration != nil {
			e.mu.Lock()
			e.board.carries(a.event.Ballot, a.Header.Origin, a.id)
			e.mu.Unlock()
		}
	}
	return nil
}

// spread lets all cores do parts of something.
func spread(n int, part func(from, to int)) {
	const least = 64 // less is not worth a goroutine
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

// join takes in one entry. The caller holds mu.
func (e *Elections) join(a *arrived) {
	id, ok := e.graph.Find(a.Header.Origin, a.Header.Seq, a.Hash)
	if !ok || !e.domain.Add(id) {
		return
	}
	if a.id = id; id < e.highest {
		e.generation++ // it comes back
	}
	e.highest = max(e.highest, id)
	if a.event != nil {
		e.events.Add(id, a.Hash, a.event)
		if a.event.Kind == election.KindBallot {
			e.board.add(e.graph, fact{id: id, at: a.place(), event: a.event, joined: e.noticed})
		}
		if r := a.event.Registration; r != nil {
			e.board.registered(r, a.Header.Origin)
		}
	}
	for _, c := range e.counts {
		c.live.Add(id)
	}
}
