package livetally

import (
	"context"
	"fmt"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// NotFoundError reports that an entry is not in the live domain.
type NotFoundError struct{ At store.Ref }

func (e *NotFoundError) Error() string {
	return fmt.Sprintf("entry %v is not counted: this node does not have it, or it is disputed and no other entry depends on it", e.At)
}

// finalKey identifies the result for the causal past of an entry.
type finalKey struct {
	ballot record.ContentID
	at     ledger.Hash
}

// CountAt counts a ballot over the causal past of an entry. The result never changes, except that a
// sealed ballot's tally is decrypted as the trustees' records arrive.
func (e *Elections) CountAt(ctx context.Context, ballot record.ContentID, at election.Place, progress func(done, total uint64)) (*election.Result, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	if err := acquire(ctx, e.reporting); err != nil {
		return nil, err
	}
	defer func() { <-e.reporting }()
	key := finalKey{ballot, at.Hash}
	e.mu.Lock()
	id, ok := e.graph.Find(at.Origin, at.Seq, at.Hash)
	if !ok || !e.domain.Has(id) {
		e.mu.Unlock()
		return nil, &NotFoundError{store.Ref{Origin: at.Origin, Seq: at.Seq}}
	}
	known := e.finals[key]
	if known != nil && !e.mayOpen(known) {
		known.asked = time.Now()
		e.mu.Unlock()
		return known.Result, nil
	}
	now := e.snapshot(ballot)
	e.mu.Unlock()
	var r *election.Result
	var err error
	if known != nil {
		r = known.Result
	} else if r, err = election.CountAt(now.graph, e.board.rules, now.events, ballot, id, tellOf(ctx, progress)); err != nil {
		return nil, err
	} else if r.Domain.Hash.IsZero() { // the entry is not an event, for example a witness entry
		r.Domain.Hash = at.Hash
	}
	if r, err = e.open(r, now); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.finals) >= maxCachedResults {
		clear(e.finals)
	}
	e.finals[key] = e.remember(r, now)
	return r, nil
}

// Certainty describes how far a result can be relied on.
type Certainty string

// The levels of certainty.
const (
	// Provisional means that there is no close yet, or that it is not confirmed.
	Provisional Certainty = "provisional"
	// Final means that the close is confirmed.
	Final Certainty = "final"
	// FinalLapsed means that the close was confirmed, but no longer is because a confirmer is
	// frozen.
	FinalLapsed Certainty = "final; a confirmer was frozen since"
	// OnePartysWord means that the network has no cosigners.
	OnePartysWord Certainty = "one party's word"
)

// Closed returns the result of a ballot's close and its certainty. It returns nil if the live
// domain has no valid close.
func (e *Elections) Closed(ctx context.Context, ballot record.ContentID, progress func(done, total uint64)) (*election.Result, Certainty, error) {
	r, err := e.Result(ctx, ballot, progress)
	if err != nil || r.Close == nil {
		return nil, "", err
	}
	return r, e.Certainty(*r.Close), nil
}

// Certainty returns the certainty of a valid close's result.
func (e *Elections) Certainty(close election.Place) Certainty {
	if e.board.rules.Quorum == 0 {
		return OnePartysWord
	}
	switch s := e.standing(close); {
	case s.Confirmed:
		return Final
	case s.Lapsed && s.Backed:
		return FinalLapsed
	}
	return Provisional
}
