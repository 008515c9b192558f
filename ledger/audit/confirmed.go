package audit

import (
	"encoding/binary"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/marks"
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
	Origin ledger.Origin `json:"origin"`
	// Seqs holds the sequence number of the newest backed entry on each branch.
	Seqs      [2]uint64       `json:"seqs"`
	Cosigners []ledger.Origin `json:"cosigners"` // the cosigners that vouch for both
}

// Describe explains the alarm, with the names of the parties.
func (a Alarm) Describe(parties ledger.Parties) string {
	return fmt.Sprintf("two branches of the log of %s are both backed, by %s: more cosigners were dishonest than the network tolerates",
		parties.Of(a.Origin), parties.List(a.Cosigners))
}

// logCitations stores the citations and flags of one log's entries.
type logCitations struct {
	// entries has a row for each entry that was read, with its flags and the end of its rows in
	// cited.
	entries table
	// cited has a row for each citation, with the cited position.
	cited table
	// hashes holds the cited hash for each row of cited that names a disputed position.
	hashes map[uint64]ledger.Hash
}

const entryBytes = 1 + 8

// The flags of an entry.
const (
	isValid = 1 << iota
	isEvent
)

func newLogCitations(s *scratch) logCitations {
	return logCitations{s.newTable(entryBytes), s.newTable(positionBytes), map[uint64]ledger.Hash{}}
}

// noted returns the sequence number after the last entry that [chain.note] has saved.
func (l *logState) noted() uint64 { return l.refs.skipped.size + l.said.entries.rows }

// saidAt returns the row of a noted entry.
func (l *logState) saidAt(seq uint64) (flags byte, end uint64) {
	row := l.said.entries.row(seq - l.refs.skipped.size)
	return row[0], binary.LittleEndian.Uint64(row[1:])
}

// note saves an entry's citations and flags for counting.
func (c *chain) note(l *logState, e *ledger.Entry, valid bool) {
	said := &l.said
	if c.genesis.Quorum == 0 || e.Header.Seq != l.noted() {
		return // no cosigners, or an earlier entry was unreadable
	}

	row := make([]byte, 0, max(entryBytes, positionBytes))
	for _, s := range e.Header.Seen {
		c.log(s.Origin) // the count may look up any cited log
		if c.disputed(s.Origin, s.Seq) {
			said.hashes[said.cited.rows] = s.Hash
		}
		said.cited.add(c.origins.appendPosition(row, logPosition{s.Origin, s.Seq}))
	}

	var flags byte
	if valid {
		flags |= isValid
	}
	if e.Header.Kind != ledger.KindWitness {
		flags |= isEvent
	}
	said.entries.add(binary.LittleEndian.AppendUint64(append(row, flags), said.cited.rows))
}

// entry returns a main-branch entry in the form needed for counting.
func (c *chain) entry(l *logState, seq uint64) (count.Entry, bool) {
	held := l.refs.at(seq)
	if seq >= l.noted() || held == nil {
		return count.Entry{}, false
	}

	flags, _ := l.saidAt(seq)
	e := count.Entry{
		Citation: ledger.Citation{Origin: l.Origin, Seq: seq, Hash: held.hash, Height: held.height},
		Seen:     c.citedBy(l, seq),
		Valid:    flags&isValid != 0,
		Event:    flags&isEvent != 0,
	}
	if seq > 0 {
		if before := l.refs.at(seq - 1); before != nil {
			e.Prev = before.hash
		}
	}
	return e, true
}

// citedBy returns the citations of a main-branch entry, except those of missing entries. Only citations
// of disputed positions have a hash.
func (c *chain) citedBy(l *logState, seq uint64) []ledger.Citation {
	var from uint64
	if seq > l.refs.skipped.size {
		_, from = l.saidAt(seq - 1)
	}
	_, to := l.saidAt(seq)

	seen := make([]ledger.Citation, 0, min(to-from, ledger.MaxSeen))
	for row := from; row < to && c.scratch.readErr == nil; row++ {
		at := c.origins.parsePosition(l.said.cited.row(row))
		hash, disputed := l.said.hashes[row]
		if c.log(at.Origin).refs.has(at.Seq) || disputed {
			seen = append(seen, ledger.Citation{Origin: at.Origin, Seq: at.Seq, Hash: hash})
		}
	}
	return seen
}

// citations implements [marks.Source].
func (c *chain) citations(o ledger.Origin, from, to uint64) (all [][]ledger.Citation, _ error) {
	l := c.logs[o]
	if skipped := l.refs.skipped; from < skipped.size {
		for _, e := range skipped.read(from, min(to, skipped.size)) {
			all = append(all, e.Header.Seen)
		}
		from = skipped.size
	}

	for seq := from; seq < to; seq++ {
		all = append(all, c.citedBy(l, seq))
	}
	return all, c.scratch.readErr
}

func (c *chain) counted(counter *marks.Counter) *Counted {
	result := &Counted{Cosigners: len(c.genesis.Cosigners), Quorum: c.genesis.Quorum, Logs: []CountedLog{}, Alarms: []Alarm{}}
	for _, l := range slices.SortedFunc(slices.Values(c.order), func(a, b *logState) int { return a.Origin.Compare(b.Origin) }) {
		undisputed := l.next
		if z := c.frozen[l.Origin]; z != nil {
			undisputed = min(undisputed, z.seq)
		}
		// A directory may hold a log that has only disputed entries, but a file omits it.
		if undisputed == 0 {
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
		result.Alarms = append(result.Alarms, Alarm{a.Origin, [2]uint64{a.A, a.B}, a.Both})
	}
	return result
}
