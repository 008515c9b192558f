package audit

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store/raw"
)

// A disputed entry's citations count only if the entry is sound. Disputed entries on the main
// branch get the usual checks. The extra checks here are needed only for counting: the ledger
// stores side-branch entries as they are, so a failure is not a finding.

// needsSoundness reports whether the soundness of a log's disputed entries must be determined: the network
// has cosigners and the log may have side branches.
func (c *chain) needsSoundness(o ledger.Origin) bool {
	z := c.frozen[o]
	return c.genesis.Quorum > 0 && z != nil && z.evidence != nil && (c.file || c.branched[o])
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
		l.soundness = ledger.NewSoundness(c.genesis, undisputed, func(kind string, id record.ContentID) (bool, error) {
			first, ok := l.records[identity{kind, id}]
			return ok && first < freeze, nil
		})
	}
	return l.soundness.Check(e) == nil
}

// checkBranchSoundness determines which side-branch entries are sound, after the logs have been read.
func (a *datastoreAudit) checkBranchSoundness(ctx context.Context, c *chain) {
	if c.genesis.Quorum == 0 {
		return
	}
	for raw, err := range raw.ScanBranches(ctx, a.d) {
		if err != nil {
			return // reported by readBranches
		}
		if b := c.branches[raw.Hash]; b != nil && raw.Err == nil && c.disputed(b.Origin, b.Seq) && c.needsSoundness(b.Origin) {
			b.valid = c.isSound(raw.Entry)
		}
	}
}
