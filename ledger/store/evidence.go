package store

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store/raw"
)

// The store keeps one piece of evidence per accused origin: the least one seen, as ordered by
// [proof.Evidence.Compare], so nodes that have seen the same evidence keep the same piece. Evidence
// freezes the origin's log at the first disputed entry. From there on, the ledger accepts an entry
// only if undisputed entries cite it, because they could not be admitted otherwise. branches.go
// stores such entries, and freeze.go computes which disputed entries are reachable from undisputed
// ones. Entries stored before the freeze remain readable.

// LostEvidenceError reports that stored evidence has disappeared. The store refuses to open,
// because the accused origin's log would appear honest.
type LostEvidenceError struct {
	Origin ledger.Origin
	Seq    uint64      // the position at which the log was frozen
	ID     ledger.Hash // of the evidence
}

func (e *LostEvidenceError) Error() string {
	return fmt.Sprintf("the ledger has lost evidence %v, which freezes the log of %v at entry %d", e.ID, e.Origin, e.Seq)
}

// FrozenError reports that an entry belongs to the disputed part of a log.
type FrozenError struct {
	Entry    ledger.Citation
	Evidence *proof.Evidence
}

func (e *FrozenError) Error() string {
	return fmt.Sprintf("entry %d is disputed: the log of %v is frozen at %d, because it %s",
		e.Entry.Seq, e.Entry.Origin, e.Evidence.Seq(), e.Evidence.Reason())
}

// AddEvidence stores a piece of evidence, freezes the accused origin's log, and returns once that
// is durable. added is false if equal or better evidence was already stored. Evidence that fails
// verification is an error.
func (s *Store) AddEvidence(ctx context.Context, ev *proof.Evidence) (added bool, err error) {
	if held := s.EvidenceOf(ev.Origin()); held != nil && held.Compare(ev) <= 0 {
		return false, nil
	}
	if err := ev.Verify(s.genesis); err != nil {
		return false, err
	}
	p, err := s.enqueue(ctx, &request{evidence: ev})
	if err != nil {
		return false, err
	}
	r, err := p.Wait(ctx)
	return r.Joined > 0, err
}

// accept adds a piece of evidence to the current batch.
func (b *builder) accept(r *request) {
	o := r.evidence.Origin()
	if held := b.evidence[o]; held != nil && held.Compare(r.evidence) <= 0 {
		return
	}
	b.evidence[o] = r.evidence
	b.branching.frozen(o)
	b.cur.others = append(b.cur.others, raw.KeyValue{Key: raw.EvidenceKey(o), Value: r.evidence.Bytes()})
	b.cur.evidence = append(b.cur.evidence, r.evidence)
	b.markUncited(o)
	r.result.Joined = 1
}

// frozenAt returns the evidence that makes an entry disputed.
func (b *builder) frozenAt(o ledger.Origin, seq uint64) (*proof.Evidence, bool) {
	ev, ok := b.evidence[o]
	return ev, ok && seq >= ev.Seq()
}

// Accusable reports whether evidence against o should be accepted from any peer: the genesis
// document lists o, or the store has entries of o or evidence against it. Keys are free, so in an
// open network anyone could otherwise flood nodes with evidence against throwaway origins.
func (s *Store) Accusable(o ledger.Origin) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	_, held := s.row(o)
	return held || s.frozen[o] != nil || s.genesis.Names(o)
}

// EvidenceOf returns the evidence against an origin, or nil.
func (s *Store) EvidenceOf(o ledger.Origin) *proof.Evidence {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if f := s.frozen[o]; f != nil {
		return f.evidence
	}
	return nil
}

// Evidence returns all evidence, sorted by accused origin.
func (s *Store) Evidence() []*proof.Evidence {
	s.mu.RLock()
	defer s.mu.RUnlock()
	var all []*proof.Evidence
	for _, o := range slices.SortedFunc(maps.Keys(s.frozen), ledger.Origin.Compare) {
		all = append(all, s.frozen[o].evidence)
	}
	return all
}

// Disputed reports whether ref is at or after its log's freeze.
func (s *Store) Disputed(ref Ref) bool {
	ev := s.EvidenceOf(ref.Origin)
	return ev != nil && ref.Seq >= ev.Seq()
}

// loadEvidence reads the evidence and computes the freezes. The logs must be loaded first.
func (s *Store) loadEvidence(ctx context.Context, r *Recovery) error {
	all := map[ledger.Origin]*proof.Evidence{}
	for raw, err := range raw.ScanEvidence(ctx, s.ds) {
		if err != nil {
			return err
		}
		if raw.Err == nil {
			raw.Err = raw.Evidence.Verify(s.genesis)
		}
		if raw.Err != nil {
			return damage(raw.Key, "%v", raw.Err)
		}
		all[raw.Evidence.Origin()] = raw.Evidence
	}
	listed := map[ledger.Origin]ledger.Hash{}
	for raw, err := range raw.ScanFrozen(ctx, s.ds) {
		switch {
		case err != nil:
			return err
		case raw.Err != nil:
			return damage(raw.Key, "%v", raw.Err)
		case raw.Lacks(all[raw.Origin]):
			return &LostEvidenceError{raw.Origin, raw.Seq, raw.ID}
		}
		listed[raw.Origin] = raw.ID
	}
	var mend []raw.KeyValue
	for o, ev := range all {
		if listed[o] != ev.ID() {
			mend = append(mend, raw.FrozenRow(ev))
			r.Mended = append(r.Mended, fmt.Sprintf("evidence against %v was written but not listed", o))
		}
	}
	if len(mend) > 0 && !s.opts.ReadOnly {
		if err := writeBatch(s.ds, mend); err != nil {
			return err
		}
	}
	if len(all) == 0 {
		return nil
	}
	var err error
	s.frozen, err = s.refreeze(ctx, all)
	return err
}
