package livecount

import (
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/store"
)

// When a cosigner is frozen, its disputed entries leave the live domain unless they are reachable
// from undisputed ones. Entries that they helped confirm drop back to backed until others confirm
// them, and are shown as lapsed in the meantime. That status cannot be derived from the live
// domain, because honest nodes may differ in which uncovered entries they have. But a node that
// reported an entry as confirmed still stores everything it counted, even after a restart. A second
// counter therefore counts that wider domain, and its extra confirmations are local knowledge.

// widen returns a counter for c's domain plus the stored entries that freezes have removed from it.
// It returns nil if no cosigner is frozen.
func (l *Ledger) widen(ctx context.Context, c *count.Counter, next *store.Held) (*count.Counter, error) {
	if !slices.ContainsFunc(l.rules.Cosigners, func(o ledger.Origin) bool { return next.Evidence(o) != nil }) {
		return nil, nil
	}
	w := count.NewCounter(l.graph, l.rules, nil)
	w.AddAll(c.Domain())
	for e, err := range l.store.Kept(ctx, next) {
		if err != nil {
			return nil, err
		}
		if err := l.keep(ctx, w, e.Entry); err != nil {
			return nil, err
		}
	}
	return w, nil
}

// keep adds a disputed entry to w after its dependencies, which may be uncovered entries on side
// branches.
func (l *Ledger) keep(ctx context.Context, w *count.Counter, e *ledger.Entry) error {
	counted := func(c ledger.Citation) bool {
		id, ok := l.graph.Find(c.Origin, c.Seq, c.Hash)
		return ok && w.Has(id)
	}
	for todo := []*ledger.Entry{e}; len(todo) > 0; {
		last := todo[len(todo)-1]
		names := last.Header.Names()
		i := slices.IndexFunc(names, func(n ledger.Named) bool { return !counted(n.Citation) })
		if i < 0 {
			id, err := l.number(ctx, last)
			if err != nil {
				return err
			}
			w.Add(id)
			todo = todo[:len(todo)-1]
			continue
		}
		named, err := l.store.Exact(ctx, store.Ref{Origin: names[i].Origin, Seq: names[i].Seq}, names[i].Hash)
		if err != nil {
			return err
		}
		todo = append(todo, named)
	}
	return nil
}

// number returns a disputed entry's ID, adding the entry to the graph if needed.
func (l *Ledger) number(ctx context.Context, e *ledger.Entry) (count.ID, error) {
	if id, ok := l.graph.Find(e.Header.Origin, e.Header.Seq, e.Hash); ok {
		return id, nil
	}
	valid, err := l.valid(ctx, []store.HeldEntry{{Entry: e, Disputed: true}})
	if err != nil {
		return 0, err
	}
	counted := count.EntryOf(e, valid[0])
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.graph.Add(&counted)
}

// narrow returns wider, or nil if it can confirm nothing that c does not.
func narrow(wider, c *count.Counter) *count.Counter {
	if wider == nil {
		return nil
	}
	if wider.Settle(); !wider.Ahead(c) {
		return nil
	}
	return wider
}
