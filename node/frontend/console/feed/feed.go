package feed

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"pyvnode/legacy/replicate"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/console/site"
	"pyvnode/p2p/netstatus"
)

// Node is the part of the running node that this package uses.
type Node interface {
	Reader() *records.Reader
	Status() health.Status
	Peers() []health.Peer
	Holdings(context.Context, *health.Status) *health.Holdings
	Links() []netstatus.LinkInfo
	Replication(context.Context) ([]replicate.HostInfo, error)
}

// Limits of live updates.
const (
	MaxRows       = 40                     // rows of a topic that are sent at once
	rowsInterval  = 250 * time.Millisecond // minimum time between updates of rows
	stateInterval = time.Second            // minimum time between updates of states
	maxEvents     = 4096                   // events kept for clients that reconnect
	feedIdle      = time.Minute            // time without clients before the feed stops
	logTailLines  = 512                    // log lines kept
	paceInterval  = 10 * time.Second       // time between measurements of the record rate
	paceColumns   = 60                     // measurements kept
)

// topic is a subject of live updates.
type topic string

// The topics. Records and log lines are sequences, in which every item matters. For the others,
// only the latest state does.
const (
	topicRecords     topic = "records"
	topicLog         topic = "log"
	topicReplicator  topic = "replicator" // the replicator's log
	topicReplication topic = "replication"
	topicPace        topic = "pace" // records per second
	topicStatus      topic = "status"
	topicNetwork     topic = "network"   // the status, and the "I have / you have" table
	topicStandings   topic = "standings" // the newest records with their current confirmation states
	topicSearch      topic = "search"
)

// topics are all topics, with the roles that may follow them; 0 for everybody.
var topics = map[topic]users.Roles{
	topicRecords: 0, topicLog: users.Admin, topicReplicator: 0, topicReplication: 0, topicPace: 0, topicStatus: 0, topicStandings: 0, topicSearch: 0,
	topicNetwork: 0,
}

// News holds the updates since a cursor.
type News struct {
	ID string `json:"id"` // the cursor for the next request
	// Resync means that the updates since the cursor are no longer available. The client must
	// reload everything and continue from this ID.
	Resync bool             `json:"resync,omitempty"`
	News   map[topic]any    `json:"news,omitempty"` // the updates by topic, if any
	HTML   map[topic]string `json:"html,omitempty"` // the updates as HTML, if a page was requested
}

// Rows are the newest records or log lines, the newest first.
type Rows[T any] struct {
	Rows []T    `json:"rows"` // at most MaxRows
	More uint64 `json:"more"` // the number of rows omitted
}

// Network is a node's status, and its view of the other nodes.
type Network struct {
	Status   *health.Status   `json:"status"`
	Holdings *health.Holdings `json:"holdings"`
	// HasPredecessor means that the status counts the records of earlier networks, but not their confirmations.
	HasPredecessor bool `json:"-"`

	plain bool // see [Network.Plain]
}

// Plain returns a copy for the page of a user who is no administrator.
func (n Network) Plain() *Network {
	n.plain = true
	return &n
}

// ShownWarnings are the warnings that a page lists.
type ShownWarnings struct {
	Listed   []health.Warning
	ForAdmin *site.AdminNotice // nil unless the user must ask an administrator
}

// Warnings returns the warnings for the page.
func (n *Network) Warnings() ShownWarnings {
	if !n.plain {
		return ShownWarnings{Listed: n.Status.Warnings}
	}
	listed, notice := site.GatherTechnical(n.Status.Warnings)
	return ShownWarnings{Listed: listed, ForAdmin: notice}
}

// Network returns the state of the network, given the node's status s.
func (f *Feed) Network(ctx context.Context, s *health.Status) *Network {
	return &Network{
		Status:         s,
		Holdings:       f.node.Holdings(ctx, s),
		HasPredecessor: f.node.Reader().Genesis().Predecessor != nil,
	}
}

// Replication is the replication state of other nodes.
type Replication struct {
	Peers []health.Peer        `json:"peers"`
	Links []netstatus.LinkInfo `json:"links"`
	Hosts []replicate.HostInfo `json:"hosts"` // original servers
	// Received counts the entries received from peers.
	Received netstatus.ReceivedEntries `json:"received"`

	plain bool // see [Replication.Plain]
}

// Plain returns a copy for the page of a user who is no administrator. It says who is not connected,
// without addresses and error messages.
func (r Replication) Plain() *Replication {
	r.plain = true
	return &r
}

// ShowsDetails reports whether the page shows the addresses and error messages of peers.
func (r *Replication) ShowsDetails() bool { return !r.plain }

// Failing returns the parties and configured peers that are not connected, or whose last exchange failed.
func (r *Replication) Failing() []health.Peer {
	return slices.DeleteFunc(slices.Clone(r.Peers), func(p health.Peer) bool {
		matters := p.Protected || p.Cosigner || p.Party != ""
		works := !p.Since.IsZero() && p.LastError == ""
		return !matters || works
	})
}

// Replication returns the replication state, given the node's status s.
func (f *Feed) Replication(ctx context.Context, s *health.Status) (*Replication, error) {
	hosts, err := f.node.Replication(ctx)
	return &Replication{
		Peers: append([]health.Peer{}, f.node.Peers()...), Links: append([]netstatus.LinkInfo{}, f.node.Links()...), Hosts: append([]replicate.HostInfo{}, hosts...),
		Received: s.Received,
	}, err
}

// Feed collects a node's updates once for all clients. It never blocks the ledger: it skips rows
// during a burst. It stops while there are no clients.
type Feed struct {
	site     *site.Site
	node     Node
	tail     *LogTail
	searches *records.Searches
	pace     pace
	boot     string // random for each start of the node

	mu sync.Mutex
	// runs is set while the goroutine [Feed.run] is active.
	runs   bool
	used   time.Time     // when the last client asked
	next   chan struct{} // closed at the next update
	n      uint64        // the number of the latest event, counting from 1
	ring   [maxEvents]feedEvent
	lost   map[topic]uint64 // each topic's newest event that was evicted from the ring
	states map[topic]topicState
	parts  map[renderedKey]string // HTML cached until the next event
}

// feedEvent is a new row and the number of rows skipped with it. A state change is an event without
// a row.
type feedEvent struct {
	topic  topic
	row    any
	others uint64
}

// topicState is the newest state of a topic, and the number of its event.
type topicState struct {
	n     uint64
	value any
	json  []byte
}

// renderedKey identifies the cached HTML of a topic's updates since an event.
type renderedKey struct {
	page, lang string
	topic      topic
	after      uint64
	admin      bool
}

// New returns a feed, which starts with its first client.
func New(s *site.Site, node Node, tail *LogTail, searches *records.Searches) *Feed {
	return &Feed{
		site: s, node: node, tail: tail, searches: searches,
		boot: strings.ToLower(rand.Text()[:8]), next: make(chan struct{}),
		lost: map[topic]uint64{}, states: map[topic]topicState{}, parts: map[renderedKey]string{},
	}
}

// CurrentID returns the current cursor. A page takes it before reading its data and starts live
// updates from it, so that it misses nothing.
func (f *Feed) CurrentID() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.wake()
	return f.id(f.n)
}

func (f *Feed) id(n uint64) string { return f.boot + "." + strconv.FormatUint(n, 10) }

// wake starts run if it is not running. The caller holds mu.
func (f *Feed) wake() {
	f.used = time.Now()
	if f.runs || f.site.Stopping().Err() != nil {
		return
	}
	f.runs = true
	if f.n > 0 { // the feed was stopped and may have missed updates
		f.add(feedEvent{})
		f.lost[topicRecords], f.lost[topicLog], f.lost[topicReplicator] = f.n, f.n, f.n
	}
	arrivals := f.node.Reader().Arrivals()
	_, _, lines := f.tail.LinesAfter(0, 0)
	f.site.Go(func() { f.run(arrivals, lines) })
}

// add adds an event. The caller holds mu.
func (f *Feed) add(e feedEvent) {
	f.n++
	at := &f.ring[f.n%maxEvents]
	if at.topic != "" {
		f.lost[at.topic] = f.n - maxEvents
	}
	*at = e
}

// run polls for updates at most once per rowsInterval, until there have been no clients for a
// while.
func (f *Feed) run(arrivals *records.Arrivals, lines uint64) {
	ctx, node, tail := f.site.Stopping(), f.node, f.tail
	changed, stop := node.Reader().Watch()
	defer stop()
	logged, stopLog := tail.watch()
	defer stopLog()
	second := time.NewTicker(stateInterval)
	defer second.Stop()
	newest, _, err := node.Reader().Newest(ctx, MaxRows) // some of them are sent again below, which does no harm
	if err != nil && ctx.Err() == nil {
		f.site.Log.Warn("cannot read the newest records for live pages", "error", err)
	}
	readStates := true
	var exchanged *Replication // the state at the last replicator log update
	for {
		records, others, err := arrivals.Next(ctx, MaxRows)
		if err != nil && ctx.Err() == nil {
			f.site.Log.Warn("cannot read new records for live pages", "error", err)
		}
		newest = append(records[:len(records):len(records)], newest...)
		newest = newest[:min(len(newest), MaxRows)]
		events := eventsOf(topicRecords, records, others)
		written, others, now := tail.LinesAfter(lines, MaxRows)
		events, lines = append(events, eventsOf(topicLog, written, others)...), now
		var states map[topic]any
		if readStates {
			states = f.readStates(ctx, newest)
			if r, ok := states[topicReplication].(*Replication); ok {
				if exchanged != nil {
					events = append(events, eventsOf(topicReplicator, ReplicatorLog(exchanged, r, time.Now()), 0)...)
				}
				exchanged = r
			}
		}
		if !f.publish(events, states) {
			return
		}
		select {
		case <-time.After(rowsInterval):
		case <-ctx.Done():
			return
		}
		readStates = false
		select {
		case <-changed:
		case <-logged:
		case <-second.C:
			readStates = true
		case <-ctx.Done():
			return
		}
	}
}

// eventsOf converts rows to events, newest last.
func eventsOf[T any](t topic, rows []T, others uint64) []feedEvent {
	events := make([]feedEvent, len(rows))
	for i, row := range rows {
		events[len(rows)-1-i] = feedEvent{topic: t, row: row}
	}
	if len(events) > 0 {
		events[len(events)-1].others = others
	}
	return events
}

// readStates reads the states of all topics. newest are the records whose confirmation pages show.
func (f *Feed) readStates(ctx context.Context, newest []records.Listed) map[topic]any {
	status := f.node.Status()
	states := map[topic]any{topicStatus: &status, topicNetwork: f.Network(ctx, &status), topicPace: f.pace.columns()}
	if r, err := f.Replication(ctx, &status); err == nil {
		states[topicReplication] = r
	}
	newest = slices.Clone(newest)
	if err := f.node.Reader().Refresh(ctx, newest); err == nil && len(newest) > 0 {
		states[topicStandings] = &Rows[records.Listed]{Rows: newest}
	}
	if is, err := f.NewestSearch(ctx, 0); err == nil && is != nil {
		states[topicSearch] = is
	}
	return states
}

// publish stores updates and wakes the clients. It returns false if there have been no clients for
// a while.
func (f *Feed) publish(events []feedEvent, states map[topic]any) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	before := f.n
	for _, e := range events {
		f.add(e)
	}
	for t, value := range states {
		raw, err := json.Marshal(value)
		if err == nil && !bytes.Equal(raw, f.states[t].json) {
			f.add(feedEvent{})
			f.states[t] = topicState{f.n, value, raw}
		}
	}
	if f.n > before {
		clear(f.parts)
		close(f.next)
		f.next = make(chan struct{})
	}
	f.runs = time.Since(f.used) < feedIdle
	return f.runs
}

// subscription is a client's topics and cursor.
type subscription struct {
	topics []topic
	page   string // the page to render HTML for; empty for JSON
	lang   string // of the page
	admin  bool   // the page may show technical details

	after uint64 // the newest event that the client has
	new   bool   // the client has no state yet
	// lost is set if the node has restarted since the client's last event.
	lost bool
}

// errCursor says that the ID in the query is invalid.
var errCursor = &problem.Problem{
	Class: problem.ClassUsage, Reason: "usage", Message: "after is not a valid event id", Hint: "use the id of the last event, or omit it to start now",
}

// start sets where a subscription starts: at an ID, or now if it is empty.
func (f *Feed) start(id string, w *subscription) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.wake()
	if id == "" {
		w.after, w.new = f.n, true
		return nil
	}
	boot, number, _ := strings.Cut(id, ".")
	n, err := strconv.ParseUint(number, 10, 64)
	if err != nil || len(boot) != len(f.boot) {
		return errCursor
	}
	w.after, w.lost = n, boot != f.boot || n > f.n
	return nil
}

// newsFor returns a client's updates, and a channel that is closed when there are more.
func (f *Feed) newsFor(w *subscription) (n *News, more <-chan struct{}, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.wake()
	n = &News{ID: f.id(f.n)}
	for _, t := range w.topics {
		n.Resync = n.Resync || w.lost || f.lost[t] > w.after
	}
	for _, t := range w.topics {
		if n.Resync {
			break
		}
		value := f.topicNews(t, w)
		switch {
		case value == nil:
		case w.page == "":
			if n.News == nil {
				n.News = map[topic]any{}
			}
			n.News[t] = f.withCommands(value)
		default:
			if n.HTML == nil {
				n.HTML = map[topic]string{}
			}
			if n.HTML[t], err = f.renderTopic(renderedKey{w.page, w.lang, t, w.after, w.admin}, value); err != nil {
				return nil, nil, err
			}
		}
	}
	w.after, w.new, w.lost = f.n, false, false
	return n, f.next, nil
}

// withCommands adds command lines to the hints in a topic's state, for clients that get JSON.
func (f *Feed) withCommands(value any) any {
	switch v := value.(type) {
	case *health.Status:
		return v.With(f.site.Commands)
	case *Network:
		return Network{Status: new(v.Status.With(f.site.Commands)), Holdings: v.Holdings}
	}
	return value
}

// empty reports whether nothing is new.
func (n *News) empty() bool { return !n.Resync && n.News == nil && n.HTML == nil }

// topicNews returns a topic's updates, or nil. The caller holds mu.
func (f *Feed) topicNews(t topic, w *subscription) any {
	switch t {
	case topicRecords:
		return rowsAfter[records.Listed](f, t, w.after)
	case topicLog:
		return rowsAfter[LogLine](f, t, w.after)
	case topicReplicator:
		return rowsAfter[ReplicatorLine](f, t, w.after)
	}
	if s := f.states[t]; s.n > w.after || (w.new && s.n > 0) {
		return s.value
	}
	return nil
}

func rowsAfter[T any](f *Feed, t topic, after uint64) any {
	var rows Rows[T]
	for i := f.n; i > after; i-- {
		e := &f.ring[i%maxEvents]
		if e.topic != t {
			continue
		}
		rows.More += e.others
		if len(rows.Rows) < MaxRows {
			rows.Rows = append(rows.Rows, e.row.(T))
		} else {
			rows.More++
		}
	}
	if rows.Rows == nil {
		return nil
	}
	return &rows
}

// renderTopic renders a topic's updates and caches the result for other clients. The caller holds
// mu.
func (f *Feed) renderTopic(key renderedKey, value any) (string, error) {
	text, ok := f.parts[key]
	if ok {
		return text, nil
	}
	if !key.admin {
		value = plainState(value)
	}

	var out strings.Builder
	if err := f.site.RenderPart(&out, key.lang, key.page, string(key.topic), value); err != nil {
		return "", err
	}
	f.parts[key] = out.String()
	return out.String(), nil
}

// plainState returns a topic's state for the page of a user who is no administrator.
func plainState(value any) any {
	switch v := value.(type) {
	case *Network:
		return v.Plain()
	case *Replication:
		return v.Plain()
	}
	return value
}
