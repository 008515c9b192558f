//go:build !js

package audit

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
)

// readEvidence reads the evidence and determines which logs are frozen.
func (a *datastoreAudit) readEvidence(ctx context.Context, c *chain) {
	for raw, err := range raw.ScanEvidence(ctx, a.d) {
		switch {
		case err != nil:
			a.report.where("/v", ReasonUnreadable, "%v", err)
			return
		case raw.Err == nil:
			c.freeze(raw.Key, raw.Evidence, a.g)
		default:
			a.report.where(raw.Key, ReasonEvidence, "%v", raw.Err)
			if raw.Origin != (ledger.Origin{}) {
				c.frozen[raw.Origin] = &freeze{}
			}
		}
	}
	a.checkFrozen(ctx, c)
}

// checkFrozen compares the evidence with its marker rows. If a piece is lost, its marker still
// gives the position of the freeze.
func (a *datastoreAudit) checkFrozen(ctx context.Context, c *chain) {
	listed := map[ledger.Origin]bool{}
	for raw, err := range raw.ScanFrozen(ctx, a.d) {
		if err != nil {
			a.report.where("/frozen", ReasonUnreadable, "%v", err)
			return
		}
		listed[raw.Origin] = true
		switch frozen := c.frozen[raw.Origin]; {
		case raw.Err != nil:
			a.report.where(raw.Key, ReasonIndex, "%v", raw.Err)
		case frozen == nil:
			a.report.where(raw.Key, ReasonMissing, "evidence %v froze the log of %v at entry %d, and is not there", raw.ID, raw.Origin, raw.Seq)
			c.frozen[raw.Origin] = &freeze{seq: raw.Seq}
		case frozen.evidence == nil: // already reported as damaged
		case raw.Lacks(frozen.evidence):
			a.report.where(raw.Key, ReasonMissing, "evidence %v froze the log of %v at entry %d, and has been replaced by %v",
				raw.ID, raw.Origin, raw.Seq, frozen.evidence.ID())
		case raw.ID != frozen.evidence.ID() || raw.Seq != frozen.seq:
			a.report.where(raw.Key, ReasonIndex, "refers to evidence %v, but %v is stored", raw.ID, frozen.evidence.ID())
		}
	}
	for o, place := range c.frozen {
		if place.evidence != nil && !listed[o] {
			a.report.where(raw.FrozenKey(o), ReasonMissing, "there is evidence against this origin, but its marker is missing")
		}
	}
}

// readBranches reads the side-branch entries and runs the stateless checks on each.
func (a *datastoreAudit) readBranches(ctx context.Context, c *chain) {
	r, checker := a.report, ledger.Checker{Genesis: a.g}
	for raw, err := range raw.ScanBranches(ctx, a.d) {
		if err != nil {
			r.where("/b", ReasonUnreadable, "%v", err)
			return
		}
		r.Entries++
		b := &branch{where: raw.Key, entry: raw.Err == nil}
		b.Origin, b.Seq, b.Hash = raw.Origin, raw.Seq, raw.Hash
		if raw.Err != nil {
			if r.where(raw.Key, unreadable(raw.Err), "%v", raw.Err); raw.Hash.IsZero() {
				continue
			}
		} else {
			b.Height, b.prev = raw.Entry.Header.Height, raw.Entry.Header.Prev
			b.seen = slices.Clone(raw.Entry.Header.Seen)
			r.noteHandover(raw.Entry, true)
			b.event = raw.Entry.Header.Kind != ledger.KindWitness
			if _, err := checker.Check(raw.Entry); err != nil {
				b.report(r, unreadable(err), "%v", err)
			} else {
				r.Records++
			}
			if !c.disputed(b.Origin, b.Seq) {
				b.signed = raw.Entry.VerifySignature()
			}
		}
		c.addBranch(b)
	}
}

// checkBranches checks the side-branch entries against the rest of the ledger, once all of it has
// been read.
func (a *datastoreAudit) checkBranches(ctx context.Context, c *chain) {
	signed := map[logPosition]int{}
	for _, b := range c.branchList {
		if b.signed {
			signed[logPosition{Origin: b.Origin, Seq: b.Seq}]++
		}
	}
	for _, b := range c.branchList {
		if c.disputed(b.Origin, b.Seq) {
			a.report.Disputed++
		}
		var main *ref
		if l := c.logs[b.Origin]; l != nil {
			main = l.refs.at(b.Seq)
		}
		switch {
		case main != nil && main.hash == b.Hash:
			b.report(a.report, ReasonSurplus, "the log itself has this entry")
		case c.disputed(b.Origin, b.Seq):
		case b.signed && (signed[logPosition{Origin: b.Origin, Seq: b.Seq}] > 1 || a.signed(ctx, b.Origin, b.Seq)):
			b.report(a.report, ReasonFork, "the origin signed another entry for this place, and there is no evidence that freezes its log here")
		default:
			b.report(a.report, ReasonSurplus, "an entry of another branch, and there is no evidence that freezes the log here")
		}
		if b.entry {
			c.checkBranch(b)
		}
	}
}

// signed reports whether the main-branch entry at a position has a valid signature.
func (a *datastoreAudit) signed(ctx context.Context, o ledger.Origin, seq uint64) bool {
	for number, h := range a.heads {
		if h.Log.Origin != o {
			continue
		}
		raw, err := raw.GetEntry(ctx, a.d, number, seq)
		if err != nil || raw.Err != nil {
			return false
		}
		e, err := ledger.DecodeEntry(raw.Bytes)
		return err == nil && e.VerifySignature()
	}
	return false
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

// checkFreezeMark checks that the evidence recorded in a watermark row is still present, or was replaced
// by a lesser piece.
func checkFreezeMark(row *ledger.Row, c *chain, report *Report) {
	before, now := row.Frozen, c.frozen[row.Origin]
	if now == nil || (now.evidence != nil && cmp.Or(cmp.Compare(now.seq, before.Seq), now.evidence.ID().Compare(before.Evidence)) > 0) {
		report.at(row.Origin, before.Seq, ReasonRollback, "evidence %s froze the log here when "+store.WatermarkFile+" was written, and is not there", before.Evidence.Short())
	}
}
