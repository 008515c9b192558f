package count

import "pyvnode/ledger"

// A cosigner has two duties: to attest that it has seen each event, and that it has seen a quorum
// do so. It does both through the citations in its regular entries, or in witness entries if it has
// nothing else to write.

// Follow makes the counter track the duties of the cosigner own. It must be called before adding
// entries. It does nothing if own is not a cosigner.
func (c *Counter) Follow(own ledger.Origin) {
	if i, ok := c.number[own]; ok {
		c.own = i
	}
}

func (c *Counter) touch(chain uint32) {
	if c.own >= 0 {
		c.touched.Add(ID(c.g.chains[chain].log))
	}
}

// Touched returns the origins of the logs for which the followed cosigner's duties may have changed
// since the last call.
func (c *Counter) Touched() []ledger.Origin {
	var all []ledger.Origin
	for n := range c.touched.All() {
		all = append(all, c.g.logs[n].origin)
	}
	c.touched = Set{}
	return all
}

// Duty describes a cosigner's outstanding duties for one log.
type Duty struct {
	// Uncited reports that the log has an undisputed event that the cosigner has not cited,
	// directly or through a later entry.
	Uncited bool
	// Unbacked reports that an event is backed in the domain, but not in the past of the cosigner's
	// newest entry.
	Unbacked bool
	// Lacking says whom this cosigner still has to cite if Unbacked is set. It lists the other
	// cosigners that have vouched for the event, but only in entries that are not yet in the causal
	// past of this cosigner's newest entry.
	Lacking []ledger.Origin
}

// Duty returns the followed cosigner's outstanding duties for a log with the given number of
// undisputed entries.
func (c *Counter) Duty(o ledger.Origin, undisputed uint64) (d Duty) {
	n, ok := c.g.byName[o]
	if c.own < 0 || !ok {
		return d
	}
	l := &c.g.logs[n]
	if o != c.rules.Cosigners[c.own] {
		_, d.Uncited = c.g.newestEvent(l.chains[0], c.ownCited(l.chains[0]), undisputed)
	}
	past := &c.pasts[c.own].cover
	for _, chain := range l.chains {
		to := min(c.whole.backedTo(chain), c.g.chains[chain].sound)
		id, ok := c.g.newestEvent(chain, past.backedTo(chain), to)
		if !ok {
			continue
		}
		d.Unbacked = true
		seq, known := c.g.entries[id].seq, past.of(chain)
		for i, to := range c.whole.of(chain) {
			if to <= seq || i == c.own {
				continue
			}
			if inOwnPast := known != nil && known[i] > seq; !inOwnPast {
				d.Lacking = append(d.Lacking, c.rules.Cosigners[i])
			}
		}
	}
	return d
}

// ownCited returns the length of the prefix of a chain that the followed cosigner has cited.
func (c *Counter) ownCited(chain uint32) uint64 {
	if to := c.whole.of(chain); to != nil {
		return to[c.own]
	}
	return 0
}

// Cited returns the length of the prefix of a log's main chain that the followed cosigner has
// cited.
func (c *Counter) Cited(o ledger.Origin) uint64 {
	n, ok := c.g.byName[o]
	if c.own < 0 || !ok {
		return 0
	}
	return c.ownCited(c.g.logs[n].chains[0])
}

// Knows reports whether an entry is in the past of the followed cosigner's newest entry.
func (c *Counter) Knows(id ID) bool { return c.own >= 0 && c.pasts[c.own].set.Has(id) }

// SeenBacked returns how many of the first entries of a log are backed in the past of the followed
// cosigner's newest entry. The entries must be of the log's main chain; see [Counter.Reach].
func (c *Counter) SeenBacked(o ledger.Origin, entries uint64) uint64 {
	n, ok := c.g.byName[o]
	if c.own < 0 || !ok {
		return 0
	}
	first := c.g.logs[n].chains[0]
	return min(entries, c.g.chains[first].sound, c.pasts[c.own].cover.backedTo(first))
}
