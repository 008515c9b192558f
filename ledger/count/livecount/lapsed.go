package livecount

import (
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/store"
)

// When a cosigner is frozen, its entries from there on leave the live domain, unless something
// undisputed leads to them. What they confirmed is only backed then, until others confirm it. It is
// shown as lapsed meanwhile. That cannot be derived from what the digest covers: an entry that is
// not covered may be known to one honest node and unknown to another. But the node that has shown
// something as confirmed holds all that it has counted, also after a restart. So a second counter
// counts that too, in a domain of its own, and what it confirms besides is this node's own
// knowledge.

// widen returns a counter that counts, besides what the next moment covers, what this node still
// holds of what freezes have taken out of it. It is nil if no cosigner is frozen.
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

// keep adds a disputed entry to a counter, after what it names. That may be of another branch, which
// is not covered either.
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

// number returns the number of a disputed entry in the graph. If it was never counted it is added.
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

// narrow returns a wider counter, or nil if all that it can confirm is confirmed.
func narrow(wider, c *count.Counter) *count.Counter {
	if wider == nil {
		return nil
	}
	if wider.Settle(); !wider.Ahead(c) {
		return nil
	}
	return wider
}
