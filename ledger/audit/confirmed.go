package audit

import (
	"cmp"
	"container/heap"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
)

// Counted summarizes which entries are backed and confirmed, as recomputed by the audit.
type Counted struct {
	Cosigners int          `json:"cosigners"`
	Quorum    int          `json:"quorum"`
	Events    count.Reach  `json:"events"` // undisputed entries other than witness entries
	Logs      []CountedLog `json:"logs"`   // logs with undisputed entries, by origin
	Alarms    []Alarm      `json:"alarms"`
}

// CountedLog holds the backed and confirmed prefixes of one log's undisputed part.
type CountedLog struct {
	Origin ledger.Origin `json:"origin"`
	count.Reach
}

// Alarm reports a safety violation: two conflicting branches of one log are both backed, so more
// cosigners are Byzantine than the network tolerates.
type Alarm struct {
	Origin    ledger.Origin   `json:"origin"`
	Seqs      [2]uint64       `json:"seqs"`      // of the newest backed entries of the two branches
	Cosigners []ledger.Origin `json:"cosigners"` // the cosigners that vouch for both
}

// Describe explains the alarm, with the names of the parties.
func (a Alarm) Describe(parties ledger.Parties) string {
	return fmt.Sprintf("two branches of the log of %s are both backed, by %s: more cosigners were dishonest than the network tolerates",
		parties.Of(a.Origin), parties.List(a.Cosigners))
}

// logCitations stores the citations and flags of one log's entries compactly, because an audit keeps
// them in memory for the whole ledger.
type logCitations struct {
	names []citationRef
	ends  []uint32 // by sequence number: end offset in names
	flags []flags
}

type citationRef struct {
	log   *logState
	seq   uint64
	other *ledger.Citation // set if the cited entry may be on a side branch
}

type flags uint8

const (
	isValid flags = 1 << iota
	isEvent
)

// note saves an entry's citations and flags for counting.
func (c *chain) note(l *logState, e *ledger.Entry, valid bool) {
	if c.genesis.Quorum == 0 || e.Header.Seq != uint64(len(l.said.ends)) {
		return // no cosigners, or an earlier entry was unreadable
	}
	for _, s := range e.Header.Seen {
		n := citationRef{log: c.log(s.Origin), seq: s.Seq}
		if c.disputed(s.Origin, s.Seq) {
			n.other = &s
		}
		l.said.names = append(l.said.names, n)
	}
	var f flags
	if valid {
		f |= isValid
	}
	if e.Header.Kind != ledger.KindWitness {
		f |= isEvent
	}
	l.said.ends, l.said.flags = append(l.said.ends, uint32(len(l.said.names))), append(l.said.flags, f)
}

// entry returns a main-branch entry in the form needed for counting.
func (l *logState) entry(seq uint64) (count.Entry, bool) {
	held := l.refs.at(seq)
	if seq >= uint64(len(l.said.ends)) || held == nil {
		return count.Entry{}, false
	}
	e := count.Entry{Citation: ledger.Citation{Origin: l.Origin, Seq: seq, Hash: held.hash, Height: held.height},
		Valid: l.said.flags[seq]&isValid != 0, Event: l.said.flags[seq]&isEvent != 0}
	from := uint32(0)
	if seq > 0 {
		from = l.said.ends[seq-1]
		if before := l.refs.at(seq - 1); before != nil {
			e.Prev = before.hash
		}
	}
	for _, n := range l.said.names[from:l.said.ends[seq]] {
		if n.other != nil {
			e.Seen = append(e.Seen, *n.other)
		} else if named := n.log.refs.at(n.seq); named != nil {
			e.Seen = append(e.Seen, ledger.Citation{Origin: n.log.Origin, Seq: n.seq, Hash: named.hash, Height: named.height})
		}
	}
	return e, true
}

// cursor iterates over the entries of one log, or over all side-branch entries.
type cursor struct {
	next count.Entry
	log  *logState // nil for side-branch entries
	left []*branch
}

func (l *cursor) advance(seq uint64) (ok bool) {
	if l.log != nil {
		l.next, ok = l.log.entry(seq)
		return ok
	}
	if len(l.left) == 0 {
		return false
	}
	b := l.left[0]
	l.left = l.left[1:]
	l.next = count.Entry{Citation: b.Citation, Prev: b.prev, Seen: b.seen, Valid: b.valid, Event: b.event}
	return true
}

type cursorHeap []*cursor

func (l cursorHeap) Len() int           { return len(l) }
func (l cursorHeap) Less(i, j int) bool { return l[i].next.Height < l[j].next.Height }
func (l cursorHeap) Swap(i, j int)      { l[i], l[j] = l[j], l[i] }
func (l *cursorHeap) Push(x any)        { *l = append(*l, x.(*cursor)) }
func (l *cursorHeap) Pop() any {
	last := (*l)[len(*l)-1]
	*l = (*l)[:len(*l)-1]
	return last
}

// count computes the confirmations of the entries that the frontier covers. It skips unreadable
// entries, which are already findings, and the entries that depend on them.
func (c *chain) count() *Counted {
	if c.genesis.Quorum == 0 {
		return nil
	}
	g := count.NewGraph()
	counter := count.NewCounter(g, &c.genesis.Rules, nil)
	led := c.reached()
	var all cursorHeap
	apart := &cursor{left: slices.SortedFunc(slices.Values(c.branchList), func(a, b *branch) int { return cmp.Compare(a.Height, b.Height) })}
	if apart.advance(0) {
		all = append(all, apart)
	}
	for _, l := range c.order {
		if lane := (&cursor{log: l}); lane.advance(0) {
			all = append(all, lane)
		}
	}
	heap.Init(&all)
	for len(all) > 0 {
		lane := all[0]
		e := lane.next
		if !c.disputed(e.Origin, e.Seq) || led[e.Hash] != nil {
			if id, err := g.Add(&e); err == nil {
				counter.Add(id)
			}
		}
		if lane.advance(e.Seq + 1) {
			heap.Fix(&all, 0)
		} else {
			heap.Pop(&all)
		}
	}
	counter.Settle()
	return c.counted(g, counter)
}

func (c *chain) counted(g *count.Graph, counter *count.Counter) *Counted {
	result := &Counted{Cosigners: len(c.genesis.Cosigners), Quorum: c.genesis.Quorum, Logs: []CountedLog{}, Alarms: []Alarm{}}
	for _, l := range slices.SortedFunc(slices.Values(c.order), func(a, b *logState) int { return a.Origin.Compare(b.Origin) }) {
		undisputed := l.next
		if z := c.frozen[l.Origin]; z != nil {
			undisputed = min(undisputed, z.seq)
		}
		if undisputed == 0 { // only disputed entries, which a directory may have but a file omits
			continue
		}
		reach := counter.Reach(l.Origin, undisputed)
		events := counter.Events(l.Origin, reach)
		result.Events.Entries += events.Entries
		result.Events.Backed += events.Backed
		result.Events.Confirmed += events.Confirmed
		result.Logs = append(result.Logs, CountedLog{l.Origin, reach})
	}
	for _, a := range counter.Alarms() {
		result.Alarms = append(result.Alarms, Alarm{a.Origin, [2]uint64{g.Seq(a.A), g.Seq(a.B)}, a.Both})
	}
	return result
}
