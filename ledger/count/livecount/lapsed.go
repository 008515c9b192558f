package livecount

import (
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count/marks"
	"pyvnode/ledger/store"
)

// When a cosigner is frozen, its disputed entries leave the live domain unless they are reachable
// from undisputed ones. Entries that they helped confirm drop back to backed until others confirm
// them, and are shown as lapsed in the meantime. That status cannot be derived from the live
// domain, because honest nodes may differ in which uncovered entries they have. But a node that
// reported an entry as confirmed still stores everything it counted, even after a restart. A second
// counter therefore counts that wider domain, and its extra confirmations are local knowledge.

// widen returns a counter for the working count's domain plus the stored entries that freezes have
// removed from it. It returns nil if no cosigner is frozen.
func (l *Ledger) widen(ctx context.Context, next *store.Held) (*marks.Counter, error) {
	if !l.hasFrozenCosigner(next) {
		return nil, nil
	}

	w := l.working.Clone()
	uncovered := l.store.NewMerge()
	for o, freeze := range store.Freezes(next) {
		uncovered.Add(o, max(freeze, w.MainSize(o)), ledger.MaxSeq)
	}
	for e, err := range uncovered.All(ctx) {
		if err != nil {
			return nil, err
		}
		if err := l.keep(ctx, w, e.Entry); err != nil {
			return nil, err
		}
	}
	return w, nil
}

func (l *Ledger) hasFrozenCosigner(held *store.Held) bool {
	return slices.ContainsFunc(l.rules.Cosigners, func(o ledger.Origin) bool { return held.Evidence(o) != nil })
}

// keep adds a disputed entry to w after its dependencies, which may be uncovered entries on side
// branches.
func (l *Ledger) keep(ctx context.Context, w *marks.Counter, e *ledger.Entry) error {
	for todo := []*ledger.Entry{e}; len(todo) > 0; {
		last := todo[len(todo)-1]
		missing, err := l.uncountedDependency(ctx, w, last)
		if err != nil {
			return err
		}
		if missing != nil {
			todo = append(todo, missing)
			continue
		}

		if err := l.count(ctx, []store.HeldEntry{{Entry: last, Disputed: true}}, w); err != nil {
			return err
		}
		todo = todo[:len(todo)-1]
	}
	return nil
}

// uncountedDependency returns a dependency of e that w has not counted, or nil.
func (l *Ledger) uncountedDependency(ctx context.Context, w *marks.Counter, e *ledger.Entry) (_ *ledger.Entry, err error) {
	for _, n := range e.Header.Names() {
		counted, certain := w.Has(n.Citation)
		if !certain {
			if counted, err = store.OnMainBranch(ctx, l.store, n.Citation); err != nil {
				return nil, err
			}
		}
		if !counted {
			return l.store.Exact(ctx, refOf(n.Citation), n.Hash)
		}
	}
	return nil, nil
}

// narrow returns wider, or nil if it can confirm nothing that c does not.
func narrow(wider, c *marks.Counter) *marks.Counter {
	if wider == nil || !wider.Ahead(c) {
		return nil
	}
	return wider
}
