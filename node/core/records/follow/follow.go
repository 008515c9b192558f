package follow

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/delay"
	"pyvnode/ledger/handover"
	"pyvnode/node/base/inflight"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
)

const (
	maxKinds = 64
	// documentPoll is how often a request looks for an awaited document, whose arrival changes no log.
	documentPoll = 100 * time.Millisecond
)

// Source is a ledger to follow.
type Source struct {
	Reader *records.Reader
	// Live is the count of the current network. The caller keeps it up to date.
	Live  *livecount.Ledger
	Chain *handover.Chain
	// MaySign returns nil once the node expects no more entries of its own log from peers. It may be nil.
	MaySign func() error
	// Documents may be nil. All private records are then hidden.
	Documents Documents
}

// Query asks for the next page.
type Query struct {
	// Cursor is that of the previous page. Omit it to start at the beginning, give a network's ID to
	// skip the networks before it, or give "now" to skip all that the node could deliver already.
	Cursor    string   `json:"cursor,omitempty"`
	Kinds     []string `json:"kinds,omitempty"`     // only records of these kinds
	Confirmed *bool    `json:"confirmed,omitempty"` // with false, also unconfirmed records, which can be retracted
	Limit     int      `json:"limit,omitempty"`     // at most this many records; a page never has more than 1,000
	// SkipWaiting delivers a private record without its document, instead of pausing its writer's log until that arrives.
	SkipWaiting bool `json:"skip_waiting,omitempty"`

	EventCursors bool `json:"-"` // also return a cursor for each event
}

// Page is a batch of events.
type Page struct {
	client.Page
	// Cursors has a cursor for each event if [Query.EventCursors] is set. Resuming from an event's
	// cursor never skips a later event.
	Cursors []string `json:"cursors,omitempty"`
}

func (q *Query) confirmedOnly() bool { return q.Confirmed == nil || *q.Confirmed }

func (q *Query) selects(kind string) bool {
	return !records.IsProtocolKind(kind) && (len(q.Kinds) == 0 || slices.Contains(q.Kinds, kind))
}

// fingerprint identifies the filter. Skipped records advance a cursor, so another filter would miss them.
func (q *Query) fingerprint() [8]byte {
	kinds := slices.Compact(slices.Sorted(slices.Values(q.Kinds)))
	sum := sha256.Sum256(fmt.Appendf(nil, "%t %q", q.confirmedOnly(), kinds))
	return [8]byte(sum[:])
}

func (q *Query) check() error {
	if q.Limit < 0 {
		return problem.Refuse(problem.ClassUsage, "usage", "", "the limit is negative")
	}
	if len(q.Kinds) > maxKinds {
		return problem.Refuse(problem.ClassUsage, "usage", "omit them to follow all", "more than %d kinds", maxKinds)
	}
	for _, kind := range q.Kinds {
		if err := ledger.CheckKind(kind); err != nil {
			return problem.Refuse(problem.ClassUsage, "usage", "", "kinds: %v", err)
		}
		if records.IsProtocolKind(kind) {
			return problem.Refuse(problem.ClassUsage, "usage", "list them instead", "entries of kind %q cannot be followed", kind)
		}
	}
	return nil
}

// Next returns the page after a cursor. While there are no events, it waits until ctx is done, and then
// returns an empty page.
//
// If ctx has an [inflight.Answer], pages are read during its turns, and the caller must end the last one.
// If no turn comes in time, the page is empty and has More set. If the answer is shared, Next returns
// [inflight.ErrShared].
func (s *Source) Next(ctx context.Context, q Query) (page *Page, err error) {
	reading := context.WithoutCancel(ctx) // ctx limits only the wait
	if err := q.check(); err != nil {
		return nil, err
	}
	if q.Cursor == client.FromNow {
		return s.present(reading, &q)
	}
	c, err := s.openCursor(reading, &q)
	if err != nil {
		return nil, err
	}

	turn := turn{answer: inflight.AnswerOf(ctx), wait: ctx, atLeast: time.Now().Add(turnPatience)}
	isReady := func() bool { return err != nil || len(page.Events) > 0 || page.More }
	for {
		records.Await(ctx, s.Reader.Store(), s.Live, func() bool {
			if page, err = s.read(reading, &q, c, turn); isReady() {
				return true
			}
			turn.answer.EndTurn()
			return page.Waiting != nil
		})
		if isReady() || page.Waiting == nil || !delay.Sleep(ctx, documentPoll) {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	page.Cursor = c.String()
	return page, nil
}

// present returns an empty page whose cursor is after the records that are available now.
func (s *Source) present(ctx context.Context, q *Query) (*Page, error) {
	if _, err := s.Live.Update(ctx, time.Now()); err != nil { // the count lags after a start
		return nil, fmt.Errorf("count the confirmations: %w", err)
	}
	q.EventCursors = false
	c := s.startOf(s.Reader.Genesis().Network(), q)
	if err := newPager(q, s.Reader, s.Live, c).skip(ctx); err != nil {
		return nil, err
	}
	return &Page{Page: client.Page{Events: []client.Event{}, Cursor: c.String()}}, nil
}

func (s *Source) openCursor(ctx context.Context, q *Query) (*cursor, error) {
	if q.Cursor == "" {
		if missing := s.Reader.Missing(ctx); missing != nil {
			return nil, s.missingError(ctx, missing)
		}
		return s.startOf(s.Reader.Ledgers(ctx)[0].Genesis().Network(), q), nil
	}
	if network, err := ledger.ParseHash(q.Cursor); err == nil {
		return s.startOf(network, q), nil
	}

	c, err := parseCursor(q.Cursor)
	if err == nil && c.Filter != q.fingerprint() {
		return nil, badCursor("the cursor belongs to other kinds, or to another choice of confirmed records")
	}
	return c, err
}

// startOf returns the cursor before a network's first record.
func (s *Source) startOf(network ledger.Hash, q *Query) *cursor {
	h := cursorHeader{Version: cursorVersion, Filter: q.fingerprint(), Network: network, Root: network}
	if i := s.Chain.Index(network); i >= 0 {
		h.Root = s.Chain.Root(i).Network()
		h.Depth = uint32(i - s.Chain.Index(h.Root))
	}
	return &cursor{h, map[ledger.Origin]position{}}
}

// read returns the events that are available now, and advances c past them.
func (s *Source) read(ctx context.Context, q *Query, c *cursor, t turn) (*Page, error) {
	successor := s.Reader.Genesis().Network()
	if c.Network == successor {
		// Whether the node's own log is complete must be decided before the pager reads the logs.
		var complete ledger.Origin
		if own, ok := s.Reader.Own(); ok && s.MaySign != nil && s.MaySign() == nil {
			complete = own
		}
		p := newPager(q, s.Reader, s.Live, c)
		p.complete = complete
		p.documents = s.Documents
		return t.fill(ctx, p)
	}
	for e := range s.Reader.History(ctx) {
		if c.Network == e.Genesis().Network() {
			return s.readEarlier(ctx, q, c, e, successor, t)
		}
		successor = e.Genesis().Network()
	}

	root := s.Chain.Index(c.Root)
	if root >= 0 && root+int(c.Depth) > s.Chain.Index(s.Reader.Genesis().Network()) {
		return &Page{Page: client.Page{Events: []client.Event{}, Behind: true}}, nil
	}
	if m := s.Reader.Missing(ctx); m != nil && (m.Network == c.Network || s.Chain.Index(c.Network) >= 0) {
		return nil, s.missingError(ctx, m)
	}
	return nil, badCursor("the cursor belongs to another network, " + c.Network.Short())
}

// readEarlier reads a network that has ended. After its last record, it moves c to the successor.
func (s *Source) readEarlier(
	ctx context.Context, q *Query, c *cursor, e *records.Earlier, successor ledger.Hash, t turn,
) (*Page, error) {
	// A certified ledger without forks needs no count, because all its entries are final.
	if !e.Certified() || len(e.Evidence()) > 0 {
		if _, err := e.Counted.Update(ctx, time.Now()); err != nil {
			return nil, fmt.Errorf("count the confirmations of an earlier network: %w", err)
		}
	}
	p := newPager(q, e.Reader, e.Counted, c)
	p.documents = s.Documents
	p.ended = true
	p.certified = e.Certified()
	page, err := t.fill(ctx, p)
	if err != nil || page.More || page.Waiting != nil {
		return page, err
	}

	page.More = true
	switch {
	case e.Certified():
		*c = *s.startOf(successor, q)
		p.add(client.Event{Type: client.EventNetwork, Network: successor.String()})
	case len(page.Events) == 0:
		hint := "if you trust the new network, continue with its ID as the cursor: " + successor.String()
		if !q.confirmedOnly() {
			hint = "an unconfirmed document comes again if its writer resubmits it, with a time 100 ns later, so skip such copies; " + hint
		}
		return nil, problem.Refuse(problem.ClassDisagree, "uncertified-successor", hint,
			"network %s has ended, but no quorum signed its successor, so confirmed records may be missing", c.Network.Short())
	}
	return page, nil
}

func (s *Source) missingError(ctx context.Context, missing *records.MissingError) error {
	oldest := s.Reader.Ledgers(ctx)[0].Genesis().Network()
	hint := "wait until this node has fetched it, or ask another node; to skip it, use the cursor " + oldest.String()
	return problem.Refuse(problem.ClassFailure, problem.EarlierMissing, hint,
		"this node lacks the ledger of the earlier network %s", missing.Network.Short())
}
