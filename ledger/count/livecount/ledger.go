package livecount

import (
	"context"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/store"
)

// Ledger tracks which entries of a store are backed and confirmed. It is safe for concurrent use.
type Ledger struct {
	store *store.Store
	rules *ledger.Rules
	own   ledger.Origin

	updating  chan struct{}    // cancelable mutex held during an update
	soundness *store.Soundness // guarded by updating, as is reached
	reached   *store.Held      // target of an interrupted update
	progress  func(counted, of uint64)
	final     bool // see Finalize

	needed chan struct{} // closed by Need
	need   sync.Once

	mu       sync.RWMutex
	held     *store.Held  // the counted view; nil before the first update
	graph    *count.Graph // every entry ever counted; IDs survive recounts
	counter  *count.Counter
	wider    *count.Counter // see lapsed.go; usually nil
	alarms   []count.Alarm
	duties   duties
	activity activity
	builtIn  map[ledger.Origin]uint64 // each named log's length up to its newest record of a built-in kind
	seen     observations
	changed  chan struct{} // closed by the next update
}

// New returns a Ledger for s that has not counted anything yet. If own is a cosigner, the Ledger
// tracks its duties.
func New(s *store.Store, own ledger.Origin) *Ledger {
	l := &Ledger{
		store:     s,
		rules:     &s.Genesis().Rules,
		own:       own,
		updating:  make(chan struct{}, 1),
		soundness: s.NewSoundness(),
		needed:    make(chan struct{}),
		graph:     count.NewGraph(),
		duties:    newDuties(),
		builtIn:   map[ledger.Origin]uint64{},
		seen:      observations{confirmed: map[ledger.Origin]confirmedTo{}},
		changed:   make(chan struct{}),
	}
	l.counter = l.newCounter()
	return l
}

func (l *Ledger) newCounter() *count.Counter {
	c := count.NewCounter(l.graph, l.rules, nil)
	c.Follow(l.own)
	return c
}

// Need enables counting in a network without cosigners, for callers that query the causal graph.
func (l *Ledger) Need() { l.need.Do(func() { close(l.needed) }) }

// counts reports whether counting is enabled: the network has cosigners, or Need was called.
func (l *Ledger) counts() bool {
	select {
	case <-l.needed:
		return true
	default:
		return l.rules.Quorum > 0
	}
}

// Rules returns the network's cosigners and quorum.
func (l *Ledger) Rules() *ledger.Rules { return l.rules }

// ShowProgress sets a function that updates call after each batch of entries and on completion. It
// must be called before the first update.
func (l *Ledger) ShowProgress(show func(counted, of uint64)) { l.progress = show }

// Finalize declares that a quorum has signed this ledger as its network's last state. No other branch
// can be backed any more, so backed entries are reported as confirmed. It must be called before the
// first update.
func (l *Ledger) Finalize() { l.final = true }

// batchSize is the number of entries counted per batch. Queries are served between batches.
const batchSize = 1024

// Update brings the count up to date with the store. In a network without cosigners it does nothing
// unless Need was called. anew reports whether a full recount was necessary.
func (l *Ledger) Update(ctx context.Context, now time.Time) (anew bool, err error) {
	if !l.counts() {
		return false, nil
	}
	select {
	case l.updating <- struct{}{}:
	case <-ctx.Done():
		return false, ctx.Err()
	}
	defer func() { <-l.updating }()
	return l.update(ctx, now, nil)
}

// Ahead is a hook that receives each batch of entries in canonical order before it is counted,
// concurrently with the counting of earlier batches. It returns a function to call once the batch
// is counted; an error from that function ends the update.
type Ahead func(next *store.Held, entries []store.HeldEntry) (counted func() error)

// First performs the first [Ledger.Update] and passes every entry to ahead, so that a caller that
// also needs all entries does not read them twice. If the Ledger has already been updated, First
// does nothing and returns nil.
func (l *Ledger) First(ctx context.Context, now time.Time, ahead Ahead) (*store.Held, error) {
	l.Need()
	select {
	case l.updating <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	defer func() { <-l.updating }()
	if l.held != nil {
		return nil, nil
	}
	if _, err := l.update(ctx, now, ahead); err != nil {
		return nil, err
	}
	return l.held, nil
}

// update counts the store's current contents. The caller holds l.updating.
func (l *Ledger) update(ctx context.Context, now time.Time, ahead Ahead) (anew bool, err error) {
	next := l.store.Held()
	if next == l.held {
		return false, nil
	}
	c, anew, err := l.forget(ctx, next)
	if err != nil {
		return anew, err
	}
	l.reached = next
	l.mu.Lock()
	l.graph.Grow(int(next.Entries))
	l.mu.Unlock()
	wider := l.wider
	if anew {
		wider = nil
	}
	if err := l.add(ctx, next, ahead, c, wider); err != nil {
		return anew, err
	}
	if anew {
		if wider, err = l.widen(ctx, c, next); err != nil {
			return anew, err
		}
	}
	l.reached = nil
	l.mu.Lock()
	defer l.mu.Unlock()
	c.Settle()
	l.held, l.counter, l.wider, l.alarms = next, c, narrow(wider, c), c.Alarms()
	if anew {
		l.duties = l.duties.anew()
	}
	for _, o := range c.Touched() {
		l.duties.note(o, l.owes(o), l.rules.Names(o), now)
	}
	close(l.changed)
	l.changed = make(chan struct{})
	return anew, nil
}

// forget removes the entries that next no longer covers. If a cosigner was frozen or its entries
// are among them, incremental removal is impossible, so forget recounts the rest in a new counter
// while the old one keeps serving queries.
func (l *Ledger) forget(ctx context.Context, next *store.Held) (c *count.Counter, anew bool, err error) {
	if l.held == nil {
		return l.newCounter(), true, nil
	}
	gone := map[count.ID]bool{}
	for _, before := range []*store.Held{l.held, l.reached} {
		if before == nil {
			continue
		}
		for e, err := range l.store.Gone(ctx, before, next) {
			if err != nil {
				return nil, false, err
			}
			if id, ok := l.graph.Find(e.Header.Origin, e.Header.Seq, e.Hash); ok && l.counter.Has(id) {
				gone[id] = true
			}
		}
	}
	if !l.froze(next) && l.remove(gone) {
		return l.counter, false, nil
	}
	c = l.newCounter()
	for id := range l.counter.Domain().All() {
		if err := ctx.Err(); err != nil {
			return nil, true, err
		}
		if !gone[id] {
			c.Add(id)
		}
	}
	return c, true, nil
}

// froze reports whether a cosigner's freeze is new in next, or has moved.
func (l *Ledger) froze(next *store.Held) bool {
	return slices.ContainsFunc(l.rules.Cosigners, func(o ledger.Origin) bool {
		was, is := l.held.Evidence(o), next.Evidence(o)
		return is != nil && (was == nil || was.Seq() != is.Seq())
	})
}

// remove removes entries from the counter, and reports whether that was possible without a recount.
func (l *Ledger) remove(gone map[count.ID]bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for id := range gone {
		if !l.counter.Remove(id) {
			return false
		}
	}
	return true
}

// add counts the entries that next adds to l.held. ahead and any of the counters may be nil.
func (l *Ledger) add(ctx context.Context, next *store.Held, ahead Ahead, counters ...*count.Counter) error {
	done, all := uint64(0), next.Since(l.held)
	type batch struct {
		entries []store.HeldEntry
		counted func() error
	}
	for b, err := range store.Batches(l.store.Added(ctx, l.held, next), all, batchSize, func(entries []store.HeldEntry) batch {
		if ahead == nil {
			return batch{entries, func() error { return nil }}
		}
		return batch{entries, ahead(next, entries)}
	}) {
		if err != nil {
			return err
		}
		if err := l.count(ctx, b.entries, counters); err != nil {
			return err
		}
		if err := b.counted(); err != nil {
			return err
		}
		if done += uint64(len(b.entries)); l.progress != nil {
			l.progress(min(done, all), all) // all excludes disputed entries
		}
	}
	if l.progress != nil {
		l.progress(all, all)
	}
	return nil
}

// count adds a batch of entries to the graph and the counters.
func (l *Ledger) count(ctx context.Context, entries []store.HeldEntry, counters []*count.Counter) error {
	valid, err := l.valid(ctx, entries)
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, e := range entries {
		counted := count.EntryOf(e.Entry, valid[i])
		id, err := l.graph.Add(&counted)
		if err != nil {
			return err
		}
		for _, c := range counters {
			if c != nil {
				c.Add(id)
			}
		}
		l.noteActivity(&e.Header)
	}
	return nil
}

// View calls f with the current graph, counter and counted view, which is nil before the first
// update. f must not retain or modify them, and must be quick because it blocks counting. An
// entry's ID never changes.
func (l *Ledger) View(f func(g *count.Graph, c *count.Counter, held *store.Held)) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	f(l.graph, l.counter, l.held)
}

// Held returns the counted view, or nil before the first update.
func (l *Ledger) Held() *store.Held {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.held
}

// Changed returns a channel that the next update closes.
func (l *Ledger) Changed() <-chan struct{} {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.changed
}

// EntryStatus is an entry's confirmation status in the live domain.
type EntryStatus struct {
	count.Standing
	Counted bool // false if the entry is outside the live domain or not counted yet
	// Lapsed reports that the entry was confirmed until one of its confirmers was frozen. Other
	// nodes with the same digest may not know that; see lapsed.go.
	Lapsed bool
}

// Standing returns an entry's confirmation status.
func (l *Ledger) Standing(o ledger.Origin, seq uint64, hash ledger.Hash) EntryStatus {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.standing(o, seq, hash)
}

func (l *Ledger) standing(o ledger.Origin, seq uint64, hash ledger.Hash) EntryStatus {
	id, ok := l.graph.Find(o, seq, hash)
	if !ok || !l.counter.Has(id) {
		return EntryStatus{}
	}
	s := l.statusOf(l.counter.Standing(id))
	s.Lapsed = !s.Confirmed && l.wider != nil && l.wider.Standing(id).Confirmed
	return s
}

// statusOf returns the status of a counted entry. See [Ledger.Finalize].
func (l *Ledger) statusOf(s count.Standing) EntryStatus {
	s.Confirmed = s.Confirmed || l.final && s.Backed
	return EntryStatus{Standing: s, Counted: true}
}

// Wait blocks until wanted accepts the entry's status, and returns that status. If ctx is done
// first, it returns the latest status with the error.
func (l *Ledger) Wait(ctx context.Context, o ledger.Origin, seq uint64, hash ledger.Hash, wanted func(EntryStatus) bool) (EntryStatus, error) {
	for {
		l.mu.RLock()
		s, changed := l.standing(o, seq, hash), l.changed
		l.mu.RUnlock()
		if wanted(s) {
			return s, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return s, ctx.Err()
		}
	}
}

// Log returns the backed and confirmed prefixes of a log's undisputed part.
func (l *Ledger) Log(o ledger.Origin) count.Reach {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.log(o)
}

func (l *Ledger) log(o ledger.Origin) count.Reach {
	if l.held == nil {
		return count.Reach{}
	}
	return l.counter.Reach(o, l.held.Undisputed(o))
}

// SeenBacked returns how many undisputed entries of a log are backed in the past of this node's own
// newest entry; 0 if it does not cosign.
func (l *Ledger) SeenBacked(o ledger.Origin) uint64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.held == nil {
		return 0
	}
	return l.counter.SeenBacked(o, l.held.Undisputed(o))
}

// Events returns how many undisputed events there are in all, and how many are backed and
// confirmed.
func (l *Ledger) Events() (sum count.Reach) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.held == nil {
		return sum
	}
	for i := range l.held.Frontier {
		o := l.held.Frontier[i].Origin
		log := l.counter.Events(o, l.log(o))
		sum.Entries += log.Entries
		sum.Backed += log.Backed
		sum.Confirmed += log.Confirmed
	}
	return sum
}

// Unvouched returns the oldest undisputed event of a log that a cosigner does not vouch for; ok is
// false if there is none.
func (l *Ledger) Unvouched(cosigner, o ledger.Origin) (ref store.Ref, ok bool) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.held == nil {
		return ref, false
	}
	seq, ok := l.counter.Unvouched(cosigner, o, l.held.Undisputed(o))
	return store.Ref{Origin: o, Seq: seq}, ok
}

// Vouchers returns the cosigners that vouch for an undisputed entry.
func (l *Ledger) Vouchers(o ledger.Origin, seq uint64) map[ledger.Origin]bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	all := map[ledger.Origin]bool{}
	for _, cosigner := range l.rules.Cosigners {
		if l.counter.Vouched(cosigner, o) > seq {
			all[cosigner] = true
		}
	}
	return all
}

// Alarm reports a safety violation: two conflicting branches of one log are both backed, so more
// cosigners are Byzantine than the network tolerates.
type Alarm struct {
	Origin ledger.Origin   `json:"origin"`
	A, B   store.Ref       `json:"-"`
	Both   []ledger.Origin `json:"cosigners"` // the cosigners that vouch for both
}

// Alarms returns all alarms.
func (l *Ledger) Alarms() []Alarm {
	l.mu.RLock()
	defer l.mu.RUnlock()
	var all []Alarm
	for _, a := range l.alarms {
		all = append(all, Alarm{Origin: a.Origin, Both: a.Both,
			A: store.Ref{Origin: a.Origin, Seq: l.graph.Seq(a.A)}, B: store.Ref{Origin: a.Origin, Seq: l.graph.Seq(a.B)}})
	}
	return all
}

// Silent describes a cosigner that is overdue in vouching for an event.
type Silent struct {
	Origin ledger.Origin `json:"origin"`
	Since
}

// Since is the time at which a condition began. A node knows nothing about the time before it
// started.
type Since struct {
	At      time.Time `json:"since"`              // when this node noticed
	AtStart bool      `json:"at_start,omitempty"` // already true when this node started, possibly long before
}

// Silent returns the other cosigners that have left an event of a member or cosigner unvouched for at
// least the given duration. It uses only the local clock.
func (l *Ledger) Silent(now time.Time, during time.Duration) (silent []Silent) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	for _, o := range l.rules.Cosigners {
		if since, ok := l.seen.silent[o]; ok && o != l.own && now.Sub(since) >= during {
			silent = append(silent, Silent{o, l.seen.since(since)})
		}
	}
	return silent
}

// Confirmed returns when the confirmed prefix of a member's or cosigner's log last grew, or the
// zero time if nothing in it is confirmed. Entries that were confirmed before this node started are
// dated at its start.
func (l *Ledger) Confirmed(o ledger.Origin) time.Time {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.seen.confirmed[o].at
}

// CutOff returns the time since which no other cosigner has vouched for further events of this node.
// ok is false if another cosigner has vouched for all of them.
func (l *Ledger) CutOff() (since Since, ok bool) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.seen.since(l.seen.cutOff), !l.seen.cutOff.IsZero()
}

// observations holds timestamped observations of the logs of members and cosigners.
type observations struct {
	began     time.Time
	looked    time.Time
	lags      map[ledger.Origin]logLags // by log
	silent    map[ledger.Origin]time.Time
	confirmed map[ledger.Origin]confirmedTo
	cutOff    time.Time
}

func (s *observations) since(at time.Time) Since { return Since{at.UTC(), !at.After(s.began)} }

// logLags has the lag of each cosigner that does not vouch for all events of a log.
type logLags map[ledger.Origin]lag

// lag is a cosigner's oldest unvouched event in a log. The clock restarts when that event changes,
// because even a healthy cosigner is always a little behind a busy log.
type lag struct {
	seq   uint64
	since time.Time
}

type confirmedTo struct {
	entries uint64
	at      time.Time
}

// reviewInterval is the minimum interval between reviews, which are costly with many members.
const reviewInterval = time.Second

// review updates l.seen with silent cosigners and new confirmations. It returns when to review
// again, or zero if that can wait for the next change.
func (l *Ledger) review(now time.Time) time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	if next := l.seen.looked.Add(reviewInterval); now.Before(next) {
		return next
	}
	l.seen.looked, l.seen.began = now, earlier(l.seen.began, now)

	lags := map[ledger.Origin]logLags{l.own: l.lagsOf(l.own, now)}
	silent := map[ledger.Origin]time.Time{}
	for i := range l.held.Frontier {
		o := l.held.Frontier[i].Origin
		if !l.rules.Names(o) {
			continue
		}
		log := l.log(o)
		if was := l.seen.confirmed[o]; log.Confirmed > was.entries {
			l.seen.confirmed[o] = confirmedTo{log.Confirmed, now}
		}

		lags[o] = l.lagsOf(o, now)
		for cosigner, lag := range lags[o] {
			if since, ok := silent[cosigner]; !ok || lag.since.Before(since) {
				silent[cosigner] = lag.since
			}
		}
	}

	l.seen.lags = lags
	l.seen.silent = silent
	l.seen.cutOff = l.cutOffSince(lags[l.own])
	return time.Time{}
}

// lagsOf returns the current lags of a log. A lag that is unchanged since the last review keeps its
// start time.
func (l *Ledger) lagsOf(o ledger.Origin, now time.Time) logLags {
	lags := logLags{}
	entries := l.held.Undisputed(o)
	for _, cosigner := range l.rules.Cosigners {
		seq, behind := l.counter.Unvouched(cosigner, o, entries)
		if !behind {
			continue
		}
		current, known := l.seen.lags[o][cosigner]
		if !known || current.seq != seq {
			current = lag{seq: seq, since: now}
		}
		lags[cosigner] = current
	}
	return lags
}

// cutOffSince returns when the last of the other cosigners stopped vouching for this node's log. It
// returns the zero time if one of them is up to date, or if there are none.
func (l *Ledger) cutOffSince(own logLags) (since time.Time) {
	for _, cosigner := range l.rules.Cosigners {
		lag, behind := own[cosigner]
		switch {
		case cosigner == l.own:
		case !behind:
			return time.Time{}
		case lag.since.After(since):
			since = lag.since
		}
	}
	return since
}

func earlier(was, now time.Time) time.Time {
	if was.IsZero() {
		return now
	}
	return was
}
