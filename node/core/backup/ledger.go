package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/oserror"
	"pyvnode/ledger/store"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

// checkExtends returns an error unless the last generation is this node's, and the ledger extends it.
// Otherwise the only copy of some entries could expire.
func (w *writer) checkExtends(ctx context.Context) error {
	other := func(format string, args ...any) error {
		return problem.Refuse(problem.ClassDisagree, "other-backup", "name another directory",
			"the backup in %s is %s", w.dir, fmt.Sprintf(format, args...))
	}
	last, g := w.last, w.Store.Genesis()
	if last.Held == nil {
		return nil
	}
	ended := slices.Contains(w.Predecessors, last.Held.Network)
	if !ended && last.Held.Network != g.Network() {
		return other("of another network, %v", last.Held.Network)
	}
	if otherKey := last.Origin != nil && w.Origin != nil && *last.Origin != *w.Origin; otherKey {
		replacedByHandover := ended && !g.Names(*last.Origin)
		if !replacedByHandover {
			return other("of another node, %v", last.Origin)
		}
	}
	if ended || w.damage != nil { // there is no ledger to compare
		return nil
	}

	var back *store.RollbackError
	err := last.Held.Check(ctx, w.dir, w.Store)
	if !errors.As(err, &back) {
		w.extends = err == nil
		return err
	}
	if slices.Contains(w.AcceptLoss, store.LedgerDir) {
		return nil
	}
	return problem.Refuse(problem.ClassDisagree, "newer-backup",
		"if you restored an older backup on purpose, name another directory; "+
			"otherwise let the node run until it has fetched what it lacks, or rebuild its ledger with this backup",
		"the backup in %s holds more than this ledger, such as entry %d of %v: it was left as it is", w.dir, back.Held.Seq, back.Held.Origin)
}

// isLedgerDamage reports whether an error in reading a ledger is due to its files or their disk.
func isLedgerDamage(err error) bool {
	return err != nil && (oserror.IsDeviceFault(err) || explain.Error(err).Reason == "damaged-ledger")
}

// ledger backs up the ledger of the current network. If that is damaged, it keeps the last copy.
func (w *writer) ledger(ctx context.Context, held *store.Held) error {
	if w.damage == nil {
		err := w.extendLedger(ctx, held)
		if !errors.As(err, new(sourceError)) || !isLedgerDamage(err) {
			return err
		}
		w.damage = err
	}
	return w.keepLedger(ctx, held)
}

// keepLedger gives the new generation the ledger of the last one, or an empty ledger if there is
// none. It marks the backup as failed, and the operator cannot override that: a successful backup
// would let the older, good generations expire.
func (w *writer) keepLedger(ctx context.Context, held *store.Held) error {
	var kept time.Time
	sameNetwork := w.last.Held != nil && w.last.Held.Network == w.next.Held.Network
	if sameNetwork && w.canRead(w.last.of(segment)[0].Key) {
		// Keep all pieces as they are, even if some are damaged, because a salvage can use the rest.
		w.next.Files = w.last.of(segment)
		w.next.Held = w.last.Held
		w.next.Entries = w.last.Entries
		if w.intact(ctx, w.next.Files...) {
			kept = w.last.LedgerTime()
		}
	} else if err := w.emptyLedger(ctx); err != nil {
		return err
	}
	w.next.Failures = append(w.next.Failures, Failure{store.LedgerDir, problem.MessageOf(w.damage), kept})

	// A node that is restored from this generation must know what it lacks, or it could fork its log.
	if w.next.GapFrom.IsZero() || kept.Before(w.next.GapFrom) {
		w.next.GapFrom = kept
	}
	if w.Origin != nil {
		now, _ := held.Frontier.Row(*w.Origin)
		size := max(now.Size(), w.Unopened.OwnSize)
		copied, _ := w.next.Held.Frontier.Row(*w.Origin)
		if size > copied.Size() {
			w.next.FormerSize = max(w.next.FormerSize, size)
		}
	}
	return nil
}

// emptyLedger gives the new generation a segment without entries, because every manifest needs one.
func (w *writer) emptyLedger(ctx context.Context) error {
	empty, err := w.addEntries(ctx, segment, w.Store.Genesis(), (*pieceWriter).begin)
	w.next.Files = empty
	w.next.Held = w.Store.Watermark(&store.Held{Frontier: ledger.Frontier{}})
	w.next.Entries = 0
	return err
}

// extendLedger writes a segment with the new entries, or with all entries if a piece is damaged or
// is not encrypted with one of the node's keys.
func (w *writer) extendLedger(ctx context.Context, held *store.Held) error {
	var before ledger.Frontier
	if pieces := w.last.of(segment); w.extends && w.keys.node.open(pieces...) && w.intact(ctx, pieces...) {
		before = w.last.Held.Frontier
		w.next.Files = pieces
		if w.next.Held.Digest == w.last.Held.Digest {
			return nil
		}
	}

	added, err := w.addEntries(ctx, segment, w.Store.Genesis(), func(p *pieceWriter) error {
		return writeSegment(ctx, p, w.Store, before, held, w.Progress)
	})
	w.next.Files = append(w.next.Files, added...)
	return err
}

// writeSegment writes the evidence and entries that a ledger has gained since before. progress may be nil.
func writeSegment(ctx context.Context, f *pieceWriter, s *store.Store, before ledger.Frontier, held *store.Held, progress func(done, total uint64)) error {
	if err := f.begin(); err != nil { // an empty ledger needs a piece too
		return err
	}
	same := map[ledger.Origin]bool{} // frozen logs whose disputed entries are unchanged
	for _, now := range s.Evidence() {
		o := now.Origin()
		ev := held.Evidence(o)
		if ev == nil {
			// The evidence arrived after the snapshot was taken.
			continue
		}
		was, _ := before.Row(o)
		is, _ := held.Frontier.Row(o)
		if was.Frozen != nil && was.Frozen.Evidence == ev.ID() {
			same[o] = is.Frozen != nil && *is.Frozen == *was.Frozen
			continue
		}
		if err := f.WriteEvidence(ev.Bytes()); err != nil {
			return err
		}
	}
	total, done := held.Entries-min(held.Entries, before.Entries()), uint64(0)
	for e, err := range s.Added(ctx, &store.Held{Frontier: before}, held) {
		if err != nil {
			return err
		}
		if e.Disputed && same[e.Header.Origin] {
			continue
		}
		if err := f.Write(e.Entry); err != nil {
			return err
		}
		if done++; progress != nil {
			progress(done, total)
		}
	}
	return nil
}
