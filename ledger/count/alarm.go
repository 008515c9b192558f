package count

import (
	"bytes"
	"cmp"
	"slices"

	"pyvnode/ledger"
)

// Alarm reports a safety violation: two conflicting branches of one log are both backed, so more
// cosigners are Byzantine than the network tolerates.
type Alarm struct {
	Origin ledger.Origin
	A, B   ID              // the newest backed entries of two branches
	Both   []ledger.Origin // the cosigners that vouch for both, in the order of the genesis document
}

// Alarms returns an alarm for every pair of backed branches of a log (rule C8). They are sorted by
// origin, then by the entries' positions and hashes, so the same domain always gives the same
// result.
func (b *Backing) Alarms() []Alarm {
	if b.alone {
		return nil
	}
	var all []Alarm
	for i := range b.g.logs {
		l := &b.g.logs[i]
		if len(l.chains) == 1 {
			continue
		}
		newest := b.newestBackedOf(l)
		for i, a := range newest {
			for _, earlier := range newest[:i] {
				all = append(all, Alarm{Origin: l.origin, A: earlier, B: a, Both: b.both(earlier, a)})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Alarm) int { return a.Origin.Compare(b.Origin) })
	return all
}

// newestBackedOf returns the tips of a log's backed branches, sorted by position and hash. Unlike
// the chains, the result does not depend on the order in which entries were added.
func (b *Backing) newestBackedOf(l *log) []ID {
	var backed []ID
	for _, n := range l.chains {
		if id, ok := b.newestBacked(n); ok {
			backed = append(backed, id)
		}
	}
	newest := slices.DeleteFunc(slices.Clone(backed), func(a ID) bool {
		return slices.ContainsFunc(backed, func(other ID) bool { return a != other && b.g.Precedes(a, other) })
	})
	slices.SortFunc(newest, func(one, other ID) int {
		x, y := &b.g.entries[one], &b.g.entries[other]
		return cmp.Or(cmp.Compare(x.seq, y.seq), bytes.Compare(x.key[:], y.key[:]))
	})
	return newest
}

// newestBacked returns the newest backed entry within chain n, excluding its ancestors.
func (b *Backing) newestBacked(n uint32) (ID, bool) {
	ch := &b.g.chains[n]
	to, from := min(b.whole.backedTo(n), ch.sound), uint64(0)
	if ch.parent != none {
		from = b.g.entries[ch.parent].seq + 1
	}
	if to <= from {
		return 0, false
	}
	id := ch.tail
	for b.g.entries[id].seq+1 > to {
		id = b.g.entries[id].prev
	}
	return id, true
}

func (b *Backing) both(one, other ID) []ledger.Origin {
	var list []ledger.Origin
	first, second := b.whole.of(b.g.entries[one].chain), b.whole.of(b.g.entries[other].chain)
	for i, o := range b.rules.Cosigners {
		if first[i] > b.g.entries[one].seq && second[i] > b.g.entries[other].seq {
			list = append(list, o)
		}
	}
	return list
}
