package files

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// readBatch is the number of entries that the catalog reads at once. Each can have 60 KiB.
const readBatch = 256

// statement is a verified statement with its entry. It is immutable.
type statement struct {
	*notary.Statement
	id        ledger.Hash // of the file
	network   ledger.Hash
	place     records.Place
	time      time.Time // by the writer's clock
	confirmed bool

	// The keys that By and To have in the current network.
	party      ledger.Origin
	recipients []ledger.Origin
}

// concerns reports whether a party is the owner or a recipient of the file that s adds.
func (s *statement) concerns(party ledger.Origin) bool {
	return s.party == party || slices.Contains(s.recipients, party)
}

// history is what the ledger says about one file. Copies may be read without a lock, because the
// catalog replaces claims instead of modifying it.
type history struct {
	add    *statement // nil unless the file concerns this party
	claims []*statement
}

// claim returns a party's statement of an action, or nil. It may be unconfirmed.
func (h history) claim(party ledger.Origin, action notary.Action) *statement {
	for _, c := range h.claims {
		if c.party == party && c.Action == action {
			return c
		}
	}
	return nil
}

// said returns the time of a party's confirmed claim, or zero.
func (h history) said(party ledger.Origin, action notary.Action) time.Time {
	if c := h.claim(party, action); c != nil && c.confirmed {
		return c.time
	}
	return time.Time{}
}

// withdrawn reports whether the owner or this party has said that it erased the file.
func (h history) withdrawn(own ledger.Origin) bool {
	return !h.said(h.add.party, notary.Erased).IsZero() || !h.said(own, notary.Erased).IsZero()
}

// transferable reports whether the file may be fetched and served. An erasure suspends transfers even
// before it is confirmed, because a node that has just synced counts the confirmations later.
func (h history) transferable(own ledger.Origin) bool {
	if h.add == nil || !h.add.confirmed {
		return false
	}
	return h.claim(h.add.party, notary.Erased) == nil && h.claim(own, notary.Erased) == nil
}

// catalog indexes the statements of a ledger and its predecessors, in memory. It reads the index of
// kinds instead of following the logs, so a fork in one log does not hide the files of another.
type catalog struct {
	reader *records.Reader
	own    ledger.Origin

	mu      sync.Mutex
	scans   map[ledger.Hash]*scan // by network
	files   map[ledger.Hash]history
	version uint64 // increases with each change of files
}

// scan is the catalog's progress in one network.
type scan struct {
	reader   *records.Reader
	final    bool                 // a quorum signed the ledger, so its undisputed entries are confirmed
	read     uint64               // entries of the kind, in order of arrival
	branches map[ledger.Hash]bool // disputed entries that were read
	waiting  []*statement         // not confirmed yet

	// As of the last check of waiting.
	checked  int             // its length
	evidence int             // the number of forked logs
	heads    []records.Place // its first undisputed statement of each log, and all disputed ones
}

func newCatalog(r *records.Reader, own ledger.Origin) *catalog {
	return &catalog{
		reader: r,
		own:    own,
		scans:  map[ledger.Hash]*scan{},
		files:  map[ledger.Hash]history{},
	}
}

// update reads new statements, and checks whether the waiting ones are confirmed.
func (c *catalog) update(ctx context.Context) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	for earlier := range c.reader.History(ctx) {
		if err := c.updateNetwork(ctx, earlier.Reader, earlier.Certified()); err != nil {
			return fmt.Errorf("read the files of an earlier network: %w", err)
		}
	}
	if err := c.updateNetwork(ctx, c.reader, false); err != nil {
		return fmt.Errorf("read the files in the ledger: %w", err)
	}
	return nil
}

func (c *catalog) updateNetwork(ctx context.Context, r *records.Reader, final bool) error {
	network := r.Genesis().Network()
	s := c.scans[network]
	if s == nil {
		s = &scan{reader: r, final: final, branches: map[ledger.Hash]bool{}}
		c.scans[network] = s
	}

	if err := c.readArrivals(ctx, s); err != nil {
		return err
	}
	if err := c.readBranches(ctx, s); err != nil {
		return err
	}
	return c.confirm(ctx, s)
}

func (c *catalog) readArrivals(ctx context.Context, s *scan) error {
	entries := s.reader.Store()
	for {
		refs, err := entries.Arrivals(ctx, notary.Kind, s.read, s.read+readBatch)
		if err != nil || len(refs) == 0 {
			return err
		}
		batch, err := entries.GetAll(ctx, refs)
		if err = cmp.Or(err, context.Cause(ctx)); err != nil {
			return err
		}

		for _, e := range batch {
			c.read(ctx, s, e.Entry)
		}
		s.read += uint64(len(refs))
	}
}

// readBranches reads the disputed entries of forked logs. The index of kinds has only the branch that
// arrived first, and the cosigners may have confirmed another.
func (c *catalog) readBranches(ctx context.Context, s *scan) error {
	entries := s.reader.Store()
	for _, evidence := range entries.Evidence() {
		for _, cited := range entries.Held().Cited(evidence.Origin()) {
			if s.branches[cited.Hash] {
				continue
			}
			e, err := entries.Exact(ctx, store.Ref{Origin: cited.Origin, Seq: cited.Seq}, cited.Hash)
			if err != nil {
				return err
			}
			s.branches[cited.Hash] = true
			c.read(ctx, s, e)
		}
	}
	return nil
}

// read adds an entry to the waiting statements, if it is one that matters to this party.
func (c *catalog) read(ctx context.Context, s *scan, e *ledger.Entry) {
	network := e.Header.Network
	party := c.reader.CurrentKey(ctx, network, e.Header.Origin)
	if party != c.own && !s.reader.Genesis().Names(e.Header.Origin) {
		return // anybody can write to an open network
	}
	parsed := notary.Of(e)
	if parsed == nil {
		return
	}
	parsed.Signature = nil // it is verified, and statements stay in memory

	st := &statement{
		Statement: parsed,
		id:        parsed.FileID(),
		network:   network,
		place:     records.PlaceOf(e),
		time:      ledger.EntryTime(&e.Header),
		party:     party,
	}
	for _, key := range parsed.To {
		st.recipients = append(st.recipients, c.reader.CurrentKey(ctx, network, key))
	}
	// A node whose key was replaced still has the files that now belong to the new key.
	if st.Action != notary.Add || st.concerns(c.reader.CurrentKey(ctx, network, c.own)) {
		s.waiting = append(s.waiting, st)
	}
}

// confirm indexes the waiting statements. An unconfirmed one is indexed as such, so that the node does
// not write it twice, unless its network has ended and it can never be confirmed.
func (c *catalog) confirm(ctx context.Context, s *scan) error {
	if stalled, err := s.isStalled(ctx); stalled || err != nil {
		return err
	}

	places := make([]records.Place, len(s.waiting))
	for i, st := range s.waiting {
		places[i] = st.place
	}
	standings, err := s.reader.Standings(ctx, places)
	if err != nil {
		return fmt.Errorf("count the confirmations: %w", err)
	}

	needsNoCosigners := s.final || s.reader.Genesis().Quorum == 0
	held := s.reader.Store().Held()
	var waiting []*statement
	for i, st := range s.waiting {
		disputed := held.Disputed(store.Ref{Origin: st.place.Origin, Seq: st.place.Seq})

		switch {
		case isConfirmed(standings[i]) || (needsNoCosigners && !disputed):
			confirmed := *st
			confirmed.confirmed = true
			c.index(&confirmed)
		case s.reader != c.reader: // its network has ended
		case disputed:
			c.unindex(st)
			waiting = append(waiting, st)
		default:
			c.index(st)
			waiting = append(waiting, st)
		}
	}
	s.waiting = waiting
	s.noteWaiting(held)
	return nil
}

// noteWaiting prepares isStalled after a check of the waiting statements.
func (s *scan) noteWaiting(held *store.Held) {
	s.checked = len(s.waiting)
	s.evidence = len(s.reader.Store().Evidence())
	s.heads = nil

	seen := map[ledger.Origin]bool{}
	for _, st := range s.waiting {
		at := st.place
		if !seen[at.Origin] || held.Disputed(store.Ref{Origin: at.Origin, Seq: at.Seq}) {
			s.heads = append(s.heads, at)
		}
		seen[at.Origin] = true
	}
}

// isStalled reports whether the waiting statements are as they were. Every request updates the catalog,
// so a long backlog must be cheap. A log is confirmed in order, so its first statement stands for all.
func (s *scan) isStalled(ctx context.Context) (bool, error) {
	if len(s.waiting) != s.checked || len(s.reader.Store().Evidence()) != s.evidence {
		return false, nil
	}
	standings, err := s.reader.Standings(ctx, s.heads)
	if err != nil {
		return false, fmt.Errorf("count the confirmations: %w", err)
	}
	return !slices.ContainsFunc(standings, isConfirmed), nil
}

func isConfirmed(s *records.Standing) bool { return s != nil && s.State == records.Confirmed }

// index keeps a statement, unless the catalog has an equivalent one that is at least as good.
func (c *catalog) index(st *statement) {
	h := c.files[st.id]
	known := h.add
	if st.Action != notary.Add {
		known = h.claim(st.party, st.Action)
	}
	if known != nil && (known.confirmed || !st.confirmed) {
		return
	}

	if st.Action == notary.Add {
		h.add = st
	} else {
		h.claims = append(without(h.claims, known), st)
	}
	c.files[st.id] = h
	c.version++
}

// unindex removes an unconfirmed statement that a fork has put in doubt.
func (c *catalog) unindex(st *statement) {
	h := c.files[st.id]
	switch {
	case h.add == st:
		h.add = nil
	case slices.Contains(h.claims, st):
		h.claims = without(h.claims, st)
	default:
		return
	}
	c.files[st.id] = h
	c.version++
}

// without returns a copy of claims that lacks one statement.
func without(claims []*statement, st *statement) []*statement {
	return slices.DeleteFunc(slices.Clone(claims), func(c *statement) bool { return c == st })
}

// get returns the history of a file, which is empty for an unknown one.
func (c *catalog) get(id ledger.Hash) history {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.files[id]
}

// all returns the files that concern this party.
func (c *catalog) all() map[ledger.Hash]history {
	c.mu.Lock()
	defer c.mu.Unlock()

	all := map[ledger.Hash]history{}
	for id, h := range c.files {
		if h.add != nil {
			all[id] = h
		}
	}
	return all
}

// currentVersion returns a number that changes whenever a history does.
func (c *catalog) currentVersion() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.version
}
