package store

import (
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Soundness determines which disputed entries in a store are sound; see [ledger.Soundness]. It
// caches its results and is not safe for concurrent use.
type Soundness struct {
	s    *Store
	logs map[ledger.Origin]*soundLog
}

type soundLog struct {
	*ledger.Soundness
	undisputed uint64
}

// NewSoundness returns a Soundness with an empty cache.
func (s *Store) NewSoundness() *Soundness {
	return &Soundness{s: s, logs: map[ledger.Origin]*soundLog{}}
}

// Check returns nil if a stored, disputed entry is sound, assuming that the undisputed part of its
// log is, and a [*ledger.InvalidError] if it is not. Other errors come from reading the store.
func (x *Soundness) Check(ctx context.Context, e *ledger.Entry) error {
	l, err := x.log(ctx, e.Header.Origin)
	if err != nil {
		return err
	}
	if e.Header.Seq < l.undisputed {
		return fmt.Errorf("entry %d of %v is not disputed", e.Header.Seq, e.Header.Origin)
	}
	run := []*ledger.Entry{e} // back to the first checked or undisputed ancestor
	for at := e; at.Header.Seq > l.undisputed && !l.Known(at.Header.Prev); run = append(run, at) {
		if at, err = x.s.exact(ctx, Ref{at.Header.Origin, at.Header.Seq - 1}, at.Header.Prev, true); err != nil {
			return err
		}
	}
	for _, at := range slices.Backward(run) {
		if err = l.Check(at); err != nil && !l.Known(at.Hash) {
			return err
		}
	}
	return err
}

// log returns the cached state for a log. The cache is discarded when the log's freeze moves.
func (x *Soundness) log(ctx context.Context, o ledger.Origin) (*soundLog, error) {
	x.s.mu.RLock()
	h := x.s.logs[o]
	undisputed := x.s.frozen[o].undisputed(h.Size())
	x.s.mu.RUnlock()
	if l := x.logs[o]; l != nil && l.undisputed == undisputed {
		return l, nil
	}

	log, err := x.s.logAt(ctx, o, undisputed)
	if err != nil {
		return nil, err
	}
	said := func(kind string, id record.ContentID) (bool, error) {
		refs, err := x.s.ByContent(context.WithoutCancel(ctx), kind, id) // later checks outlive ctx
		return slices.ContainsFunc(refs, func(ref Ref) bool { return ref.Origin == o && ref.Seq < undisputed }), err
	}
	l := &soundLog{ledger.NewSoundness(x.s.genesis, log, said), undisputed}
	x.logs[o] = l
	return l, nil
}
