package recount

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/bookshelf"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
)

const (
	batchSize       = 4096 // entries that are decoded before their card signatures are verified
	signaturesPerGo = 256  // card signatures that one goroutine verifies
)

// network holds the entries of one network in the forms that the counts need.
type network struct {
	genesis   *ledger.Genesis
	graph     *count.Graph
	hashes    []ledger.Hash  // by count.ID; the graph keeps only half of each
	counter   *count.Counter // its domain is all entries
	frozen    map[ledger.Origin]*frozenLog
	handovers []handover.Entry

	events     *election.Events
	index      *ballotindex.Index
	official   []*ballotindex.Ballot    // in the order of the file
	slowChecks map[record.ContentID]int // registrations and secret votes, by ballot
	shelf      *bookshelf.Shelf
	unreadable int // see [Ledger.Unreadable]
	uncounted  []Uncounted

	decoder election.Decoder
	checker record.Checker
	pending []ballotindex.Record // decoded, but not yet in events and index
}

func newNetwork(g *ledger.Genesis, verified func(ledger.Hash)) *network {
	graph := count.NewGraph()
	counter := count.NewCounter(graph, &g.Rules, nil)
	events := election.NewEvents(graph, g.Network())
	events.ResumeChecks(slices.Values([]ledger.Hash{}), verified)

	return &network{
		genesis:    g,
		graph:      graph,
		counter:    counter,
		frozen:     map[ledger.Origin]*frozenLog{},
		events:     events,
		index:      ballotindex.New(&g.Rules, counter.Backed),
		slowChecks: map[record.ContentID]int{},
		decoder:    election.Decoder{Network: g.Network()},
		shelf: &bookshelf.Shelf{
			Genesis: g,
			Books:   book.New(graph, &g.Rules),
			Domain:  book.NewDomain(graph, &g.Rules),
		},
	}
}

// read loads the network's part of an entry file. It calls advance with the size of each batch.
func (n *network) read(file *ledger.EntryFileReader, advance func(entries int) error) error {
	for more := true; more; {
		before := n.graph.Len()
		err := n.readBatch(file)
		if err != nil && err != io.EOF {
			return err
		}
		more = err == nil

		n.addPending()
		if err := advance(n.graph.Len() - before); err != nil {
			return err
		}
	}

	n.counter.Settle()
	for origin, log := range n.frozen {
		n.shelf.Domain.Freeze(origin, log.freeze)
	}
	return nil
}

// readBatch reads up to batchSize items. It returns [io.EOF] at the end of the network.
func (n *network) readBatch(file *ledger.EntryFileReader) error {
	for range batchSize {
		kind, item, err := file.Next()
		if err != nil {
			return err
		}

		add := n.addEntry
		if kind == ledger.EvidenceItem {
			add = n.addEvidence
		}
		if err := add(bytes.Clone(item)); err != nil { // the reader reuses its buffer
			return err
		}
	}
	return nil
}

func (n *network) addEntry(raw []byte) error {
	e, err := ledger.DecodeEntry(raw)
	if err != nil {
		return err
	}
	h := &e.Header

	valid, disputed := true, false
	if log := n.frozen[h.Origin]; log != nil {
		disputed = h.Seq >= log.freeze
		if valid, err = log.add(e); err != nil {
			return err
		}
	}

	id, err := n.graph.Add(new(count.EntryOf(e, valid)))
	if err != nil {
		return err
	}
	if int(id) != len(n.hashes) {
		return fmt.Errorf("entry %d of %v appears twice", h.Seq, h.Origin)
	}
	n.hashes = append(n.hashes, e.Hash)
	n.counter.Add(id)

	if h.Kind == handover.Kind && handover.IsSigner(n.genesis, h.Origin) {
		n.handovers = handover.AppendEntry(n.handovers, e, disputed)
	}
	n.decodeEvent(id, e)
	n.shelf.Domain.Add(id)
	return nil
}

// decodeEvent passes an entry's record to the ballots or the books, if it concerns them.
func (n *network) decodeEvent(id count.ID, e *ledger.Entry) {
	unreadable := false
	if event := ballotindex.EventOf(&n.decoder, e, false); event != nil {
		n.pending = append(n.pending, ballotindex.Record{ID: id, At: n.place(id), Event: event})
		unreadable = event.Action == election.ActionDefine && event.Malformed != ""
	}
	if event := bookshelf.EventOf(&n.checker, e); event != nil {
		n.shelf.Books.Add(id, e.Hash, *event)
		unreadable = event.Action == book.ActionCreate && event.Malformed != ""
	}

	if unreadable && n.genesis.Names(e.Header.Origin) {
		n.unreadable++
		n.noteNewerRules(id, e)
	}
}

// addPending verifies the card signatures of the pending events in batches, which is much faster than
// one by one, and then adds the events.
func (n *network) addPending() {
	events := make([]*election.Event, len(n.pending))
	for i, r := range n.pending {
		n.events.Prepare(r.Event)
		events[i] = r.Event
	}

	var verifying sync.WaitGroup
	for checks := range slices.Chunk(n.events.Unchecked(events), signaturesPerGo) {
		verifying.Go(func() { election.CheckSignatures(checks) })
	}
	verifying.Wait()

	for _, r := range n.pending {
		n.addElectionEvent(r)
	}
	n.pending = n.pending[:0]
}

func (n *network) addElectionEvent(r ballotindex.Record) {
	e := r.Event
	n.events.Add(r.ID, r.At.Hash, e)

	isNew := e.Definition != nil && n.index.Ballot(e.Definition.ID) == nil
	if n.index.Add(n.graph, r) && isNew {
		n.official = append(n.official, n.index.Ballot(e.Definition.ID))
	}

	if e.Registration != nil || (e.Statement != nil && e.Statement.Sealed != nil) {
		n.slowChecks[e.Ballot]++
	}
}

func (n *network) place(id count.ID) election.Place {
	return election.Place{Origin: n.graph.Origin(id), Seq: n.graph.Seq(id), Hash: n.hashes[id]}
}

// find looks up an entry by its hash.
func (n *network) find(hash ledger.Hash) (count.ID, error) {
	i := slices.Index(n.hashes, hash)
	if i < 0 {
		return 0, uncountableError(fmt.Sprintf("no entry %q is held here", hash))
	}
	return count.ID(i), nil
}
