package audit

import "pyvnode/ledger"

// A disputed entry's citations count only if the entry is sound. Disputed entries on the main
// branch get the usual checks. The extra checks here are needed only for counting: the ledger
// stores side-branch entries as they are, so a failure is not a finding.

// needsSoundness reports whether the soundness of a log's disputed entries must be determined: the network
// has cosigners and the log may have side branches.
func (c *chain) needsSoundness(o ledger.Origin) bool {
	z := c.frozen[o]
	isFrozen := z != nil && z.evidence != nil
	if c.genesis.Quorum <= 0 || !isFrozen {
		return false
	}
	return c.file || c.branched[o]
}

// isSound reports whether a disputed entry is sound. Its predecessor and all undisputed entries must
// have been processed.
func (c *chain) isSound(e *ledger.Entry) bool {
	l := c.log(e.Header.Origin)
	if l.soundness == nil {
		freeze := c.frozen[l.Origin].seq
		undisputed := &ledger.Log{Origin: l.Origin}
		if l.next > 0 {
			tree, ok := l.tree()
			if !ok || l.next != freeze {
				return false // the missing entries are reported elsewhere
			}
			*undisputed = ledger.Log{Origin: l.Origin, Head: l.leaf, Height: l.Height, Tree: tree}
		}
		l.soundness = ledger.NewSoundness(c.genesis, undisputed, c.undisputedRecords(l.Origin))
	}
	return l.soundness.Check(e) == nil
}
