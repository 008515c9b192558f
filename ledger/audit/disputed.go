package audit

import (
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
)

// Evidence freezes the accused's log, and entries at or after the freeze are disputed. The audit
// holds them to the store's admission rules. On the main branch they must be as valid as any other
// entry, except for their signatures: the accused may have signed an entry on top of an unsigned
// one, which is then the evidence. On a side branch, an entry's dependencies must be present with
// the exact hash and height, and nothing else about it counts. An entry file contains only the
// disputed entries that are reachable from undisputed ones, and all of them are checked as
// side-branch entries.

// Evidence describes a piece of evidence in the ledger that the audit has verified.
type Evidence struct {
	Origin ledger.Origin `json:"origin"` // the accused
	Seq    uint64        `json:"seq"`    // the first disputed entry
	Kind   string        `json:"kind"`
	ID     ledger.Hash   `json:"id"`
	What   string        `json:"what"` // the misbehavior, as a phrase without a subject
	// Ended is the ID of the evidence's network if that is an earlier one, and otherwise zero.
	Ended ledger.Hash `json:"ended,omitzero"`
}

// freeze is the position at which a log is frozen. If the evidence is damaged, the position is
// unknown and the whole log counts as disputed, so that the damage is reported once instead of for
// every entry.
type freeze struct {
	seq      uint64
	evidence *proof.Evidence // nil if it is damaged
}

// node is an entry in the dependency graph.
type node struct {
	ledger.Citation // Height is zero if unknown
	prev            ledger.Hash
	seen            []ledger.Citation // for main-branch entries, only the citations of disputed entries
}

// branch is a side-branch entry.
type branch struct {
	node
	where  string // its key, or its offset in a file
	entry  bool   // The entry was readable.
	valid  bool   // The entry is sound. This is computed only with cosigners.
	event  bool   // see [count.Entry]
	signed bool   // The signature is valid. This is checked only if no evidence disputes the entry.
}

func (c *chain) disputed(o ledger.Origin, seq uint64) bool {
	f := c.frozen[o]
	return f != nil && seq >= f.seq
}

// cites records citations of disputed entries, on which the frontier depends.
func (c *chain) cites(by logPosition, seen []ledger.Citation) {
	if len(c.frozen) == 0 {
		return
	}
	for _, s := range seen {
		switch {
		case !c.disputed(s.Origin, s.Seq):
		case c.disputed(by.Origin, by.Seq):
			c.onward[by] = append(c.onward[by], s)
		default:
			c.led[s.Hash] = s
			c.citedDisputed = append(c.citedDisputed, savedCitation{by, s})
			if c.genesis.Quorum > 0 {
				c.vouched[by.Origin] = append(c.vouched[by.Origin], madeCitation{by, s})
			}
		}
	}
}

// exact returns the entry with the given position and hash, from the main branch or a side branch.
// lost reports that the entry at that position is unreadable or missing, and so might be the one.
func (c *chain) exact(want ledger.Citation) (n *node, lost bool) {
	if b := c.branches[want.Hash]; b != nil && b.Origin == want.Origin && b.Seq == want.Seq {
		return &b.node, false
	}
	l := c.logs[want.Origin]
	if l == nil {
		return nil, want.Seq < c.expected[want.Origin]
	}
	switch held := l.refs.at(want.Seq); {
	case held == nil:
		return nil, want.Seq < max(l.next, c.expected[want.Origin])
	case held.hash.IsZero():
		return nil, true
	case held.hash != want.Hash:
		return nil, false
	default:
		n := &node{Citation: want, seen: c.onward[logPosition{Origin: want.Origin, Seq: want.Seq}]}
		n.Height = held.height
		if want.Seq > 0 {
			if before := l.refs.at(want.Seq - 1); before != nil {
				n.prev = before.hash
			}
		}
		return n, false
	}
}

// reached returns the disputed entries that are reachable from undisputed ones, by hash. An entry
// is newest if it is not the predecessor of another reachable entry. It deliberately avoids
// [ledger.Follow], which stores use, so that the audit does not share their bugs.
func (c *chain) reached() map[ledger.Hash]*reachableEntry {
	all := map[ledger.Hash]*reachableEntry{}
	followed := map[ledger.Hash]bool{}
	for todo := slices.Collect(maps.Values(c.led)); len(todo) > 0; {
		at := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if all[at.Hash] != nil || !c.disputed(at.Origin, at.Seq) {
			continue
		}
		n, _ := c.exact(at)
		if n == nil {
			continue // The entry that refers to it has already been reported.
		}
		all[at.Hash] = &reachableEntry{Citation: n.Citation}
		todo = append(todo, n.seen...)
		if at.Seq > 0 {
			followed[n.prev] = true
			todo = append(todo, ledger.Citation{Origin: at.Origin, Seq: at.Seq - 1, Hash: n.prev})
		}
	}
	for hash, led := range all {
		led.newest = !followed[hash]
	}
	return all
}

type reachableEntry struct {
	ledger.Citation
	newest bool
}

// rows returns the frontier of the entries read.
func (c *chain) rows() ledger.Frontier {
	var f ledger.Frontier
	for _, l := range c.order {
		if z := c.frozen[l.Origin]; l.any && (z == nil || z.evidence == nil) {
			f = append(f, ledger.Row{Citation: l.newest})
		}
	}
	cited := map[ledger.Origin][]ledger.Hash{}
	for hash, led := range c.reached() {
		if led.newest {
			cited[led.Origin] = append(cited[led.Origin], hash)
		}
	}
	for o, z := range c.frozen {
		if z.evidence == nil {
			continue
		}
		row := ledger.Row{Citation: ledger.Citation{Origin: o}, Frozen: &ledger.Freeze{Seq: z.seq, Evidence: z.evidence.ID(), Cited: ledger.CitedHash(cited[o])}}
		if l := c.logs[o]; l != nil && !l.undisputed.Hash.IsZero() {
			row.Citation = l.undisputed
		}
		if c.genesis.Covers(&row) {
			f = append(f, row)
		}
	}
	f.Sort()
	return f
}

// freeze verifies and applies a piece of evidence. Invalid evidence is a finding.
func (c *chain) freeze(where string, ev *proof.Evidence, g *ledger.Genesis) {
	o := ev.Origin()
	frozen := c.frozen[o]
	if err := ev.Verify(g); err != nil {
		c.report.where(where, ReasonEvidence, "%v", err)
		if frozen == nil {
			c.frozen[o] = &freeze{}
		}
		return
	}
	if frozen == nil || frozen.evidence == nil || ev.Compare(frozen.evidence) < 0 {
		c.frozen[o] = &freeze{ev.Seq(), ev}
	}
}

// evidence returns the effective evidence against each origin, sorted by origin.
func (c *chain) evidence() []Evidence {
	list := []Evidence{}
	for _, o := range slices.SortedFunc(maps.Keys(c.frozen), ledger.Origin.Compare) {
		if ev := c.frozen[o].evidence; ev != nil {
			list = append(list, describeEvidence(ev))
		}
	}
	return list
}

// addBranch records a side-branch entry.
func (c *chain) addBranch(b *branch) {
	c.branches[b.Hash], c.branched[b.Origin] = b, true
	c.branchList = append(c.branchList, b)
}

// acceptDisputed processes a disputed entry from an entry file.
func (c *chain) acceptDisputed(it *item) {
	r, h := c.report, &it.entry.Header
	b := &branch{where: it.where, entry: true}
	b.Citation, b.prev, b.seen = it.entry.Citation(), h.Prev, slices.Clone(h.Seen) // clone, because it.entry is reused
	if c.branches[b.Hash] != nil {
		b.report(r, ReasonSurplus, "duplicate entry")
		return
	}
	c.addBranch(b)
	r.noteHandover(it.entry, true)
	b.valid, b.event = c.needsSoundness(b.Origin) && c.isSound(it.entry), h.Kind != ledger.KindWitness
	bad := slices.DeleteFunc(it.invalid, isSignature)
	for _, err := range bad {
		b.report(r, unreadable(err), "%v", err)
	}
	if len(bad) == 0 {
		r.Records++
	}
}

// checkDisputed checks that each disputed entry in an entry file has its dependencies and is
// reachable from an undisputed entry.
func (c *chain) checkDisputed() {
	led := c.reached()
	for _, b := range c.branchList {
		c.report.Disputed++
		c.checkBranch(b)
		if led[b.Hash] == nil {
			b.report(c.report, ReasonSurplus, "it is disputed, and no undisputed entry leads to it")
		}
	}
}

func (b *branch) report(r *Report, reason ledger.Reason, format string, args ...any) {
	r.add(Finding{Origin: &b.Origin, Seq: b.Seq, Where: b.where, Reason: reason, Detail: fmt.Sprintf(format, args...)})
}

func (c *chain) checkBranch(b *branch) {
	r := c.report
	height, known := uint64(0), true
	if b.Seq > 0 {
		switch before, lost := c.exact(ledger.Citation{Origin: b.Origin, Seq: b.Seq - 1, Hash: b.prev}); {
		case before != nil:
			height, known = before.Height, before.Height > 0
		case lost:
			known = false
		default:
			known = false
			b.report(r, ledger.ReasonPrev, "names %s as predecessor, which is not held", b.prev.Short())
		}
	}
	for _, s := range b.seen {
		switch n, lost := c.exact(s); {
		case n == nil && !lost:
			b.report(r, ledger.ReasonCitation, "cites entry %d of %v as %s, which is not held", s.Seq, s.Origin, s.Hash.Short())
		case n != nil && n.Height != 0 && n.Height != s.Height:
			b.report(r, ledger.ReasonCitation, "cites entry %d of %v with height %d, which has %d", s.Seq, s.Origin, s.Height, n.Height)
		}
	}
	if want := ledger.NextHeight(height, b.seen); known && b.Height != want {
		b.report(r, ledger.ReasonHeight, "states %d, its predecessor and citations make it %d", b.Height, want)
	}
}
