package follow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
)

// These bound the time and memory of one request. Skipped entries count towards maxBytes too.
const (
	maxRecords = 1000
	maxBytes   = 1 << 20

	// maxCursorBytes limits the total size of the cursors of a page's events.
	maxCursorBytes = 4 << 20
)

// pager fills one page from the logs of one network.
type pager struct {
	query     *Query
	reader    *records.Reader
	store     *store.Store
	genesis   *ledger.Genesis
	held      *store.Held
	count     *livecount.Ledger
	ended     bool // no more entries will arrive
	certified bool // a quorum signed this ledger as final
	// complete is the node's own log, or zero while the node still waits for lost entries of that log.
	complete  ledger.Origin
	documents Documents // may be nil

	cursor      *cursor
	page        Page
	recordsLeft int
	bytesLeft   int
	cursorBytes int
}

func newPager(q *Query, r *records.Reader, count *livecount.Ledger, c *cursor) *pager {
	s := r.Store()
	return &pager{
		query:       q,
		reader:      r,
		store:       s,
		genesis:     s.Genesis(),
		held:        s.Held(),
		count:       count,
		cursor:      c,
		page:        Page{Page: client.Page{Events: []client.Event{}}},
		recordsLeft: min(cmp.Or(q.Limit, maxRecords), maxRecords),
		bytesLeft:   maxBytes,
	}
}

// skip moves a new cursor past everything that fill would deliver now.
func (p *pager) skip(ctx context.Context) error {
	for _, row := range p.held.Frontier {
		at := position{Origin: row.Origin, Passed: p.held.Undisputed(row.Origin)}
		if p.query.confirmedOnly() {
			at.Passed = p.confirmed(row.Origin)
		}
		if at.Passed > 0 {
			last, err := p.store.Get(ctx, store.Ref{Origin: at.Origin, Seq: at.Passed - 1})
			if err != nil {
				return err
			}
			at.Last = last.Hash
		}
		p.cursor.logs[at.Origin] = at
	}

	// Only forks and their confirmed branches are left.
	p.recordsLeft = math.MaxInt
	p.bytesLeft = math.MaxInt
	_, err := p.fill(ctx)
	return err
}

// fill reads the logs until the page is full, and advances the cursor.
func (p *pager) fill(ctx context.Context) (*Page, error) {
	c := p.cursor
	if alarms := p.count.Alarms(); len(alarms) > 0 {
		return nil, p.alarm(alarms[0].Origin)
	}
	for _, row := range p.held.Frontier {
		if _, ok := c.logs[row.Origin]; !ok {
			c.logs[row.Origin] = position{Origin: row.Origin}
		}
		if len(c.logs) > maxLogs {
			return nil, problem.Refuse(problem.ClassFailure, "too-many-logs", "list or export the records instead",
				"a network with more than %d logs cannot be followed", maxLogs)
		}
	}

	origins := slices.SortedFunc(maps.Keys(c.logs), ledger.Origin.Compare)
	for i := range origins {
		turn := (int(c.Turn) + i) % len(origins)
		at := c.logs[origins[turn]]
		if err := p.readLog(ctx, &at); err != nil {
			return nil, err
		}
		c.logs[at.Origin] = at
		if p.page.More {
			c.Turn = uint16(turn + 1)
			break
		}
	}
	return &p.page, nil
}

func (p *pager) readLog(ctx context.Context, at *position) error {
	if err := p.reportFork(ctx, at); err != nil {
		return err
	}
	if ok, err := p.resume(ctx, at); !ok || err != nil {
		return err
	}

	confirmed := p.confirmed(at.Origin)
	at.Confirmed = max(at.Confirmed, min(at.Passed, confirmed))
	end := p.held.Undisputed(at.Origin)
	if p.query.confirmedOnly() {
		end = confirmed
	}
	if at.Passed < end {
		for e, err := range p.store.Log(ctx, at.Origin, at.Passed, end) {
			if err != nil {
				return err
			}
			if mayGoOn, err := p.pass(ctx, at, e, e.Header.Seq < confirmed); !mayGoOn {
				return err
			}
		}
	}
	return p.readDisputed(ctx, at)
}

// confirmed returns the number of a log's undisputed entries that can no longer be taken back.
func (p *pager) confirmed(o ledger.Origin) uint64 {
	if p.certified || p.genesis.Quorum == 0 {
		return p.held.Undisputed(o)
	}
	return min(p.held.Undisputed(o), p.count.Log(o).Confirmed)
}

// readDisputed continues along the confirmed branch of a forked log.
func (p *pager) readDisputed(ctx context.Context, at *position) error {
	// Cited lists each entry after its predecessor.
	for _, c := range p.held.Cited(at.Origin) {
		if c.Seq != at.Passed || !p.count.Standing(c.Origin, c.Seq, c.Hash).Confirmed {
			continue
		}
		e, err := p.store.Exact(ctx, store.Ref{Origin: c.Origin, Seq: c.Seq}, c.Hash)
		if err != nil {
			return err
		}
		if !at.Last.IsZero() && e.Header.Prev != at.Last {
			return p.alarm(at.Origin)
		}
		if mayGoOn, err := p.pass(ctx, at, e, true); !mayGoOn {
			return err
		}
	}
	return nil
}

// reportFork tells the follower of a fork that is new to it, or earlier than the one it knows.
func (p *pager) reportFork(ctx context.Context, at *position) error {
	evidence := p.held.Evidence(at.Origin)
	switch {
	case evidence == nil:
		return nil
	case store.KeepsDisputed(p.genesis, at.Origin):
		return p.alarm(at.Origin)
	case at.Fork != 0 && at.Fork-1 <= evidence.Seq():
		return nil
	}

	at.Fork = evidence.Seq() + 1
	p.notify(client.EventFork, at.Origin, evidence.Seq())
	if p.query.confirmedOnly() || at.Passed <= evidence.Seq() {
		return nil
	}
	return p.rewind(ctx, at, min(evidence.Seq(), at.Confirmed))
}

// resume reports whether this node can continue a log from a position.
func (p *pager) resume(ctx context.Context, at *position) (bool, error) {
	mayArrive := !p.ended && at.Origin != p.complete
	if mayArrive && at.Fork != 0 && !p.held.Disputed(store.Ref{Origin: at.Origin, Seq: at.Fork - 1}) {
		p.page.Behind = true // without the evidence, this node might deliver the losing branch
		return false, nil
	}

	undisputed := p.held.Undisputed(at.Origin)
	if at.Last.IsZero() && at.Passed <= undisputed {
		return true, nil
	}
	_, err := p.store.Exact(ctx, store.Ref{Origin: at.Origin, Seq: at.Passed - 1}, at.Last)
	if !errors.Is(err, store.ErrNotFound) {
		return true, err
	}

	if mayArrive && at.Passed > undisputed {
		p.page.Behind = true
		return false, nil
	}

	// A final ledger may lack the end of a log, and the cursor then moves back. But it must have every
	// record that was delivered as confirmed.
	kept := min(at.Confirmed, undisputed)
	lacksConfirmedRecord := at.Delivered > kept && p.query.confirmedOnly()
	if p.ended && kept < at.Passed && !lacksConfirmedRecord {
		return true, p.rewind(ctx, at, kept)
	}
	return false, problem.Refuse(problem.ClassDisagree, "cursor-diverged",
		"the log has forked, or lost entries in a restore: compare the nodes, and try another one. "+
			"If there is none, start again without a cursor, and skip the content IDs that you know",
		"the cursor has passed an entry %d of %s that is not in this node's copy of the log",
		at.Passed-1, p.genesis.Parties.Of(at.Origin))
}

// rewind moves a position back, and retracts the records in between. Callers go back to a confirmed
// entry, because the cursor cannot show where the follower's branch left the one that remains.
func (p *pager) rewind(ctx context.Context, at *position, to uint64) error {
	if at.Delivered > to {
		p.notify(client.EventRetract, at.Origin, to)
	}
	*at = position{Origin: at.Origin, Passed: to, Delivered: min(at.Delivered, to), Confirmed: to, Fork: at.Fork}
	if to == 0 || to > p.confirmed(at.Origin) {
		return nil
	}

	last, err := p.store.Get(ctx, store.Ref{Origin: at.Origin, Seq: to - 1})
	if err != nil {
		return err
	}
	at.Last = last.Hash
	return nil
}

// pass moves a position past the next entry, and delivers its events. It leaves the position alone while a document
// is awaited. It reports whether the log's next entry may follow.
func (p *pager) pass(ctx context.Context, at *position, e *ledger.Entry, confirmed bool) (mayGoOn bool, err error) {
	state := client.Recorded
	if confirmed {
		state = client.Confirmed
	}
	events, awaited, err := p.eventsOf(ctx, e, state)
	if err != nil {
		return false, fmt.Errorf("entry %v/%d: %w", at.Origin, e.Header.Seq, err)
	}
	if awaited != nil && !p.query.SkipWaiting {
		p.page.Waiting = append(p.page.Waiting, awaited...)
		return false, nil
	}

	next := *at
	next.Passed++
	next.Last = e.Hash
	if confirmed {
		next.Confirmed = next.Passed
	}
	for i, event := range events {
		p.cursor.logs[at.Origin] = *at
		if i == len(events)-1 { // A follower that stops between an entry's events gets both again.
			next.Delivered = next.Passed
			p.cursor.logs[at.Origin] = next
		}
		p.add(event)
		if event.Type == client.EventRecord {
			p.recordsLeft--
		}
		if event.Private != "" {
			p.bytesLeft -= len(event.JSON)
		}
	}
	*at = next

	p.bytesLeft -= len(e.RawHeader) + len(e.Record)
	p.page.More = p.recordsLeft == 0 || p.bytesLeft <= 0 || p.cursorBytes >= maxCursorBytes
	return !p.page.More, nil
}

// eventsOf returns the events that the query selects for an entry, and the documents that must arrive first.
func (p *pager) eventsOf(ctx context.Context, e *ledger.Entry, state client.State) (events []client.Event, awaited []string, err error) {
	statement, awaited, err := p.statementEvent(ctx, e, state)
	if statement != nil {
		events = append(events, *statement)
	}
	if err != nil || !p.query.selects(e.Header.Kind) {
		return events, awaited, err
	}

	event, err := p.recordEvent(ctx, e, state)
	if err != nil {
		return nil, nil, err
	}
	isAwaited, err := Reveal(ctx, p.documents, &event.Entry)
	if isAwaited {
		awaited = append(awaited, event.ID)
	}
	return append(events, event), awaited, err
}

func (p *pager) recordEvent(ctx context.Context, e *ledger.Entry, state client.State) (client.Event, error) {
	entry, err := EntryOf(ctx, p.reader, e)
	if err != nil {
		return client.Event{}, err
	}
	entry.State = state
	entry.Disputed = p.held.Disputed(store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq})

	routes, err := p.reader.Routes(ctx, []records.Place{records.PlaceOf(e)})
	if err != nil {
		return client.Event{}, err
	}
	return client.Event{
		Type:      client.EventRecord,
		Network:   p.genesis.Network().String(),
		Entry:     entry,
		Hops:      routes[0].Hops,
		HopsKnown: routes[0].HopsKnown,
		Arrival:   routes[0].Arrival,
	}, nil
}

// notify adds an event about a log, such as a fork or a retraction. The event's cursor points before
// the event, so that a follower that stops between a fork and its retraction gets both again.
func (p *pager) notify(t client.EventType, o ledger.Origin, seq uint64) {
	p.add(client.Event{Type: t, Network: p.genesis.Network().String(), Entry: client.Entry{Origin: o.String(), Seq: seq}})
}

func (p *pager) add(e client.Event) {
	p.page.Events = append(p.page.Events, e)
	if p.query.EventCursors {
		cursor := p.cursor.String()
		p.page.Cursors = append(p.page.Cursors, cursor)
		p.cursorBytes += len(cursor)
	}
}

func (p *pager) alarm(o ledger.Origin) error {
	return problem.Refuse(problem.ClassDisagree, "alarm",
		"people must decide which records hold; then continue with the ID of a successor network as the cursor",
		"%s has signed two histories, and both count as final", p.genesis.Parties.Of(o))
}
