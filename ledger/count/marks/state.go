package marks

import (
	"slices"

	"pyvnode/ledger"
)

// state is the part of a [Counter] that is saved. Its fields are exported for encoding/gob.
type state struct {
	Chains []*chain
	Whole  coverage // of the domain
}

// position locates a counted entry.
type position struct {
	Chain int
	Seq   uint64
}

// chain is a run of consecutive entries of one log. A log's first chain is its main branch, and may
// be empty.
type chain struct {
	Origin     ledger.Origin
	Main       bool
	Parent     int         // the chain of entry Start−1, if Start is not 0
	Start, End uint64      // End is exclusive
	Sound      uint64      // the sequence number after its newest sound entry or ancestor
	Tip        ledger.Hash // of entry End−1
	Events     bitVector   // from Start
	Side       []links     // from Start; empty on a main branch
	Best       []uint64    // by cosigner: the longest prefix backed in the past of one of its entries
	Past       past        // of its newest sound entry; empty unless it is a cosigner's chain
}

// links holds an entry's hash and citations.
type links struct {
	Hash ledger.Hash
	Seen []position
}

// past is a causally closed set of entries.
type past struct {
	Ends  lengths // by chain
	Cover coverage
}

// coverage records how far each cosigner vouches for each chain in a set of entries.
type coverage struct {
	To     lengths // by chain and cosigner
	Backed lengths // by chain: the longest prefix for which a quorum vouches
}

// lengths is a list of prefix lengths that is implicitly padded with zeros.
type lengths []uint64

func (l lengths) at(i int) uint64 {
	if i < len(l) {
		return l[i]
	}
	return 0
}

func (l *lengths) pad(size int) {
	if size > len(*l) {
		*l = append(*l, make(lengths, size-len(*l))...)
	}
}

// raise sets element i to at least n, and reports whether it grew.
func (l *lengths) raise(i int, n uint64) bool {
	if n <= l.at(i) {
		return false
	}
	l.pad(i + 1)
	(*l)[i] = n
	return true
}

func (v *coverage) clone() coverage { return coverage{slices.Clone(v.To), slices.Clone(v.Backed)} }

func (p *past) clone() past { return past{slices.Clone(p.Ends), p.Cover.clone()} }

func (s *state) clone() state {
	to := state{Whole: s.Whole.clone()}
	for _, ch := range s.Chains {
		copied := *ch
		copied.Events = bitVector{Words: slices.Clone(ch.Events.Words)}
		copied.Side = slices.Clone(ch.Side)
		copied.Best = slices.Clone(ch.Best)
		copied.Past = ch.Past.clone()
		to.Chains = append(to.Chains, &copied)
	}
	return to
}

// parent returns the predecessor of the chain's first entry. ok is false if the chain starts its log.
func (ch *chain) parent() (p position, ok bool) {
	return position{ch.Parent, ch.Start - 1}, ch.Start > 0
}

func (ch *chain) tip() ledger.Citation {
	return ledger.Citation{Origin: ch.Origin, Seq: ch.End - 1, Hash: ch.Tip}
}

// newestEvent returns the chain's newest event with from ≤ seq < to.
func (ch *chain) newestEvent(from, to uint64) (seq uint64, ok bool) {
	events := ch.Events.rank(max(to, ch.Start) - ch.Start)
	if events <= ch.Events.rank(max(from, ch.Start)-ch.Start) {
		return 0, false
	}
	return ch.Start + ch.Events.nth(events-1), true
}
