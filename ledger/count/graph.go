package count

import (
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger"
)

// Entry holds the properties of a ledger entry that counting needs.
type Entry struct {
	ledger.Citation
	Prev ledger.Hash       // zero at seq 0
	Seen []ledger.Citation // its citations
	// Valid reports that the entry has a valid signature and passes every validity rule. It is
	// sound if all its predecessors are valid too.
	Valid bool
	// Event reports that cosigners should vouch for the entry. It is false for a witness entry,
	// which has no content: if each one required another, cosigners would never stop writing.
	Event bool
}

// EntryOf converts a ledger entry to an Entry.
func EntryOf(e *ledger.Entry, valid bool) Entry {
	h := &e.Header
	return Entry{Citation: e.Citation(), Prev: h.Prev, Seen: h.Seen, Valid: valid, Event: h.Kind != ledger.KindWitness}
}

// ID is an entry's index in a [Graph], in insertion order. An entry's dependencies have lower IDs.
type ID uint32

// MaxEntries is the maximum number of entries in a graph.
const MaxEntries = 1<<32 - 1

// none means no entry, such as the predecessor of a log's first entry.
const none = ^ID(0)

// Graph is a compact in-memory DAG of entries. It uses about 60 bytes per entry and 4 per citation.
// It may be read concurrently, but not while entries are being added.
type Graph struct {
	entries []node
	seen    []ID // the citations of all entries, concatenated
	logs    []log
	byName  map[ledger.Origin]uint32
	chains  []chain
}

type node struct {
	key   hashKey
	prev  ID
	chain uint32
	seen  uint64 // offset of its citations in Graph.seen; they end at the next node's offset
	seq   uint64
	sound bool
	event bool
}

// hashKey is the first half of an entry's hash, which distinguishes it from others at the same
// position. Producing a collision would take 2^64 attempts.
type hashKey [ledger.HashSize / 2]byte

func keyOf(h ledger.Hash) hashKey { return hashKey(h[:len(hashKey{})]) }

type log struct {
	origin ledger.Origin
	main   []ID           // by seq: the entries of its first chain
	events []uint32       // by seq: the running count of events in main
	others map[hashKey]ID // the entries of its other chains
	chains []uint32       // numbers of its chains
}

// chain is a run of consecutive entries of one log. Each fork starts a new chain.
type chain struct {
	log    uint32
	parent ID     // predecessor of its first entry; none if it starts the log
	end    uint64 // the sequence number after its newest entry
	sound  uint64 // length of the sound prefix of the branch that ends in this chain
	tail   ID
}

// NewGraph returns an empty graph.
func NewGraph() *Graph { return &Graph{byName: map[ledger.Origin]uint32{}} }

// MissingError reports that an entry cannot be added yet because a dependency is missing.
type MissingError struct {
	Entry, Missing ledger.Citation // Missing is as the entry states it; a predecessor's height is zero
}

func (e *MissingError) Error() string {
	return fmt.Sprintf("entry %d of %v depends on entry %d of %v, which is missing", e.Entry.Seq, e.Entry.Origin, e.Missing.Seq, e.Missing.Origin)
}

// Grow preallocates space for a total of entries entries.
func (g *Graph) Grow(entries int) { g.entries = GrowTo(g.entries, entries) }

// GrowTo ensures that s has capacity for a total of items elements. If it must reallocate, it adds
// 25% headroom, because such slices usually keep growing.
func GrowTo[S ~[]E, E any](s S, items int) S {
	if items <= cap(s) {
		return s
	}
	return slices.Grow(s, items+items/4-len(s))
}

// Len returns the number of entries.
func (g *Graph) Len() int { return len(g.entries) }

// Find returns the ID of an entry.
func (g *Graph) Find(o ledger.Origin, seq uint64, hash ledger.Hash) (ID, bool) {
	n, ok := g.byName[o]
	if !ok {
		return 0, false
	}
	l := &g.logs[n]
	key := keyOf(hash)
	if seq < uint64(len(l.main)) {
		if id := l.main[seq]; g.entries[id].key == key {
			return id, true
		}
	}
	id, ok := l.others[key]
	if ok && g.entries[id].seq != seq {
		return 0, false
	}
	return id, ok
}

// Seq returns the sequence number of an entry.
func (g *Graph) Seq(id ID) uint64 { return g.entries[id].seq }

// Origin returns the origin of an entry.
func (g *Graph) Origin(id ID) ledger.Origin { return g.logs[g.logOf(id)].origin }

// Key returns the first half of an entry's hash, which identifies it within its log.
func (g *Graph) Key(id ID) [ledger.HashSize / 2]byte { return g.entries[id].key }

// Prev returns an entry's predecessor. ok is false for a log's first entry.
func (g *Graph) Prev(id ID) (prev ID, ok bool) {
	prev = g.entries[id].prev
	return prev, prev != none
}

// Seen returns the entries that an entry cites. The caller must not modify the slice.
func (g *Graph) Seen(id ID) []ID {
	end := uint64(len(g.seen))
	if int(id)+1 < len(g.entries) {
		end = g.entries[id+1].seen
	}
	return g.seen[g.entries[id].seen:end]
}

// Sound reports whether an entry and all its predecessors are valid (rule C3).
func (g *Graph) Sound(id ID) bool { return g.entries[id].sound }

// Chain returns the number of the chain that contains an entry. A chain is a run of consecutive
// entries of one log; each fork starts a new one.
func (g *Graph) Chain(id ID) uint32 { return g.entries[id].chain }

// Parent returns the predecessor of a chain's first entry. ok is false if the chain starts its log.
func (g *Graph) Parent(chain uint32) (id ID, ok bool) {
	id = g.chains[chain].parent
	return id, id != none
}

// Log returns the number of the log that contains an entry.
func (g *Graph) Log(id ID) uint32 { return g.logOf(id) }

// LogOf returns the number of an origin's log; ok is false if it has no entry.
func (g *Graph) LogOf(o ledger.Origin) (log uint32, ok bool) {
	log, ok = g.byName[o]
	return log, ok
}

// Chains returns the numbers of a log's chains. The caller must not modify the slice. The division
// into chains depends on the order in which entries were added.
func (g *Graph) Chains(log uint32) []uint32 { return g.logs[log].chains }

// Tail returns the newest entry of a chain.
func (g *Graph) Tail(chain uint32) ID { return g.chains[chain].tail }

// Precedes reports whether a is b or one of its predecessors (rule C2).
func (g *Graph) Precedes(a, b ID) bool {
	for g.entries[a].chain != g.entries[b].chain {
		if b = g.chains[g.entries[b].chain].parent; b == none {
			return false
		}
	}
	return g.entries[a].seq <= g.entries[b].seq
}

// Snapshot copies g into to, which may then be read while entries are added to g. The copy shares
// the immutable data, so its cost is per log, not per entry.
func (g *Graph) Snapshot(to *Graph) {
	*to = Graph{entries: slices.Clip(g.entries), seen: slices.Clip(g.seen), logs: slices.Clone(g.logs), byName: maps.Clone(g.byName), chains: slices.Clone(g.chains)}
	for i := range to.logs {
		to.logs[i].others = maps.Clone(to.logs[i].others)
	}
}

func (g *Graph) logOf(id ID) uint32 { return g.chains[g.entries[id].chain].log }

// Add adds an entry and returns its ID. If a dependency is missing, it adds nothing and returns a
// [*MissingError]. An entry that is already present keeps its ID.
func (g *Graph) Add(e *Entry) (ID, error) {
	if id, ok := g.Find(e.Origin, e.Seq, e.Hash); ok {
		return id, nil
	}
	if len(g.entries) >= MaxEntries {
		return 0, fmt.Errorf("entry %d of %v: %d entries are the limit", e.Seq, e.Origin, uint32(MaxEntries))
	}
	prev, sound := none, e.Valid
	if e.Seq > 0 {
		var ok bool
		if prev, ok = g.Find(e.Origin, e.Seq-1, e.Prev); !ok {
			return 0, &MissingError{e.Citation, ledger.Citation{Origin: e.Origin, Seq: e.Seq - 1, Hash: e.Prev}}
		}
		sound = sound && g.entries[prev].sound
	}
	begin := len(g.seen)
	for _, c := range e.Seen {
		cited, ok := g.Find(c.Origin, c.Seq, c.Hash)
		if !ok {
			g.seen = g.seen[:begin]
			return 0, &MissingError{e.Citation, c}
		}
		g.seen = append(g.seen, cited)
	}
	id := ID(len(g.entries))
	n := g.chainFor(e.Origin, prev)
	c := &g.chains[n]
	c.tail, c.end = id, e.Seq+1
	if sound {
		c.sound = e.Seq + 1
	}
	g.entries = append(g.entries, node{key: keyOf(e.Hash), prev: prev, chain: n, seen: uint64(begin), seq: e.Seq, sound: sound, event: e.Event})
	l := &g.logs[c.log]
	if n == l.chains[0] {
		l.main = append(l.main, id)
		events := uint32(0)
		if e.Seq > 0 {
			events = l.events[e.Seq-1]
		}
		if e.Event {
			events++
		}
		l.events = append(l.events, events)
	} else {
		if l.others == nil {
			l.others = map[hashKey]ID{}
		}
		l.others[keyOf(e.Hash)] = id
	}
	return id, nil
}

// chainFor returns the chain that an entry with the given predecessor extends, creating one if
// needed.
func (g *Graph) chainFor(o ledger.Origin, prev ID) uint32 {
	n, known := g.byName[o]
	if !known {
		n = uint32(len(g.logs))
		g.logs, g.byName[o] = append(g.logs, log{origin: o}), n
	}
	c := chain{log: n, parent: prev, tail: none}
	if prev != none {
		before := g.entries[prev].chain
		if g.chains[before].tail == prev {
			return before
		}
		if g.entries[prev].sound {
			c.sound = g.entries[prev].seq + 1
		} else {
			c.sound = g.chains[before].sound
		}
	}
	number := uint32(len(g.chains))
	g.chains = append(g.chains, c)
	g.logs[n].chains = append(g.logs[n].chains, number)
	return number
}

// newestEvent returns the newest event of a chain with from ≤ seq < to.
func (g *Graph) newestEvent(chain uint32, from, to uint64) (ID, bool) {
	c := &g.chains[chain]
	if to = min(to, c.end); from >= to {
		return 0, false
	}
	id := c.tail
	if main := g.logs[c.log].main; chain == g.logs[c.log].chains[0] {
		id = main[to-1]
	}
	for ; id != none && g.entries[id].chain == chain && g.entries[id].seq >= from; id = g.entries[id].prev {
		if g.entries[id].event && g.entries[id].seq < to {
			return id, true
		}
	}
	return 0, false
}
