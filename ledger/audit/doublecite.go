package audit

import (
	"maps"

	"pyvnode/ledger"
)

// In a network with cosigners, no undisputed entry may cite a different branch of a log than its
// own log did earlier: that would be evidence, and the entry would be disputed. Like the rest of
// the audit, this check shares no code with the store. It walks each branch down to the freeze,
// once for each log that cites it.

// path is the ancestry of a disputed entry, down to its log's freeze.
type path struct {
	top    uint64
	hashes map[uint64]ledger.Hash // by sequence number
}

// checkDoubleCitations reports the first entry of each log that cites a second branch of another.
func (c *chain) checkDoubleCitations() {
	for _, l := range c.order {
		paths := map[ledger.Origin]*path{}
		for _, cited := range c.vouched[l.Origin] {
			to := cited.seq
			if !c.follow(paths, to) {
				c.report.at(l.Origin, cited.by.Seq, ReasonDoubleCitation,
					"cites entry %d of %v, %s, on another branch than an earlier entry cites, and there is no evidence that freezes the log here",
					to.Seq, to.Origin, to.Hash.Short())
				break
			}
		}
	}
}

// follow reports whether an entry lies on or extends the path of its log, and extends the path if
// so.
func (c *chain) follow(paths map[ledger.Origin]*path, to ledger.Citation) bool {
	p := paths[to.Origin]
	if p != nil && to.Seq <= p.top {
		return p.hashes[to.Seq] == to.Hash
	}
	next := map[uint64]ledger.Hash{}
	for at := to; c.disputed(at.Origin, at.Seq); {
		if p != nil && at.Seq == p.top {
			if at.Hash != p.hashes[p.top] {
				return false
			}
			break
		}
		n, _ := c.exact(at)
		if n == nil {
			return true // reported at the entry that refers to it
		}
		next[at.Seq] = at.Hash
		if at.Seq == 0 {
			break
		}
		at = ledger.Citation{Origin: at.Origin, Seq: at.Seq - 1, Hash: n.prev}
	}
	if p == nil {
		p = &path{hashes: next}
		paths[to.Origin] = p
	}
	maps.Copy(p.hashes, next)
	p.top = to.Seq
	return true
}
