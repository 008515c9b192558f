// Package livehandover follows the state of a handover in a store.
//
// This package is internal to pyvnode, and can change with every release.
package livehandover

import (
	"context"
	"errors"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
)

// State is the state of a handover at one point in time.
type State struct {
	*handover.State
	Justified *handover.Entry // an undisputed, justified seal, or nil
}

// Reader reads the handover records of a store incrementally. It is safe for concurrent use.
type Reader struct {
	store *store.Store

	mu    sync.Mutex
	state *State
	next  uint64 // arrival position of the first unread record
	// freezes holds the freezes of the signers' logs at the time when state was computed.
	freezes []ledger.Freeze
	entries []handover.Entry // the handover records in the signers' logs
	past    map[[2]ledger.Hash]bool
}

// New returns a Reader of s.
func New(s *store.Store) *Reader { return &Reader{store: s, past: map[[2]ledger.Hash]bool{}} }

// TermsInForce returns the terms under which next succeeds the network of cut; see
// [handover.State.TermsInForce].
func TermsInForce(ctx context.Context, cut *store.Store, next *ledger.Genesis) (*handover.Terms, error) {
	if next.Predecessor == nil || *next.Predecessor != (ledger.Predecessor{Network: cut.Genesis().Network(), Digest: cut.Held().Digest}) {
		return nil, errors.New("the ledger is not the cut that the successor names")
	}
	s, err := New(cut).State(ctx)
	if err != nil {
		return nil, err
	}
	return s.TermsInForce(next)
}

// State returns the current state. It is cheap unless a handover record or evidence has arrived.
func (r *Reader) State(ctx context.Context) (*State, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	count := r.store.Count(handover.Kind)
	freezes := r.signerFreezes()
	refrozen := !slices.Equal(freezes, r.freezes)
	if r.state != nil && count == r.next && !refrozen {
		return r.state, nil
	}
	entries, from := slices.Clip(r.entries), r.next
	var err error
	if refrozen {
		from = 0
		if entries, err = r.readDisputed(ctx); err != nil {
			return nil, err
		}
	}
	if entries, err = r.appendUndisputed(ctx, entries, from, count); err != nil {
		return nil, err
	}
	if r.state == nil || refrozen || len(entries) > len(r.entries) {
		s := &State{State: handover.NewState(r.store.Genesis(), entries)}
		if s.Justified, err = s.JustifiedSeal(func(x, of handover.Entry) (bool, error) { return r.inPast(ctx, x, of) }); err != nil {
			return nil, err
		}
		r.state = s
	}
	r.next, r.freezes, r.entries = count, freezes, entries
	return r.state, nil
}

// signerFreezes returns the freezes of the signers' logs. They change with the evidence, and with
// the set of disputed entries that are held.
func (r *Reader) signerFreezes() (all []ledger.Freeze) {
	signers, _ := handover.Signers(r.store.Genesis())
	for _, o := range signers {
		if row, _ := r.store.Row(o); row.Frozen != nil {
			all = append(all, *row.Frozen)
		}
	}
	return all
}

func (r *Reader) appendUndisputed(ctx context.Context, entries []handover.Entry, from, to uint64) ([]handover.Entry, error) {
	refs, err := r.store.Arrivals(ctx, handover.Kind, from, to)
	if err != nil {
		return nil, err
	}
	for _, ref := range refs {
		if !handover.IsSigner(r.store.Genesis(), ref.Origin) || r.store.Disputed(ref) {
			continue
		}
		e, err := r.store.Get(ctx, ref)
		if err != nil {
			return nil, err
		}
		entries = handover.AppendEntry(entries, e.Entry, false)
	}
	return entries, nil
}

// readDisputed reads the signers' disputed records that are in the past of undisputed entries.
func (r *Reader) readDisputed(ctx context.Context) (entries []handover.Entry, err error) {
	held := r.store.Held()
	signers, _ := handover.Signers(r.store.Genesis())
	for _, o := range signers {
		for _, c := range held.Cited(o) {
			e, err := r.store.Exact(ctx, store.Ref{Origin: o, Seq: c.Seq}, c.Hash)
			if err != nil {
				return nil, err
			}
			entries = handover.AppendEntry(entries, e, true)
		}
	}
	return entries, nil
}

// inPast searches the past of an entry breadth first, no deeper than the height of x. A seal usually
// cites the log in question directly, so the search is short.
func (r *Reader) inPast(ctx context.Context, x, of handover.Entry) (bool, error) {
	key := [2]ledger.Hash{x.Hash, of.Hash}
	if known, ok := r.past[key]; ok {
		return known, nil
	}
	visited := map[ledger.Hash]bool{}
	for queue := []ledger.Citation{of.Citation}; len(queue) > 0; queue = queue[1:] {
		c := queue[0]
		ref := store.Ref{Origin: c.Origin, Seq: c.Seq}

		// The undisputed entries of a log form one chain, so a later one has x in its past.
		laterInLog := c.Origin == x.Origin && c.Seq > x.Seq && !r.store.Disputed(ref) && !x.Disputed
		if c.Hash == x.Hash || laterInLog {
			r.past[key] = true
			return true, nil
		}
		if c.Height <= x.Height || visited[c.Hash] {
			continue
		}
		visited[c.Hash] = true
		e, err := r.store.Exact(ctx, ref, c.Hash)
		if err != nil {
			return false, err
		}
		queue = append(queue, e.Header.Seen...)
		// The predecessor's height is not known, so use its upper bound.
		if c.Seq > 0 {
			queue = append(queue, ledger.Citation{Origin: c.Origin, Seq: c.Seq - 1, Hash: e.Header.Prev, Height: e.Header.Height - 1})
		}
	}
	r.past[key] = false
	return false, nil
}
