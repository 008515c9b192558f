package salvage

import (
	"context"
	"errors"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
)

// ProveForks adds evidence to s for each log that contradicts an entry saved in the database directory
// dir. That happens if a writer has replaced its history, and a peer has sent the new one.
//
// The log of own is exempt: a node must never freeze itself with entries that it has given up.
func ProveForks(ctx context.Context, dir string, s *store.Store, own ledger.Origin) error {
	return eachEntry(ctx, dir, prefixSaved, func(ctx context.Context, _ pebbledb.DB, e *ledger.Entry) error {
		return proveFork(ctx, s, own, e)
	})
}

// proveFork adds evidence to s if e contradicts the stored entry at its position, or the log's last
// entry if e would be the next one. It skips entries of own, and those without a valid signature.
func proveFork(ctx context.Context, s *store.Store, own ledger.Origin, e *ledger.Entry) error {
	h := &e.Header
	if h.Origin == own {
		return nil
	}

	at := store.Ref{Origin: h.Origin, Seq: h.Seq}
	claimed := e.Hash
	if row, _ := s.Row(h.Origin); h.Seq > 0 && h.Seq == row.Size() {
		at.Seq--
		claimed = h.Prev
	}
	if s.Disputed(at) {
		return nil
	}

	held, err := s.Get(ctx, at)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil
	case err != nil:
		return fmt.Errorf("compare entry %v with the ledger: %w", at, err)
	case held.Hash == claimed:
		return nil
	}

	ev, err := proof.Conflict(s.Genesis(), at.Seq, proof.Claim{Entry: held.Entry}, proof.Claim{Entry: e})
	if err != nil {
		return nil // a damaged entry proves nothing
	}
	if _, err := s.AddEvidence(ctx, ev); err != nil {
		return fmt.Errorf("store the evidence of a fork: %w", err)
	}
	return nil
}

// EachLacking calls visit for each entry that a rebuild saved in the database directory dir, and that
// s lacks. It skips the logs for which s has evidence of a fork.
func EachLacking(ctx context.Context, dir string, s *store.Store, visit func(*ledger.Entry)) error {
	return eachEntry(ctx, dir, prefixSaved, func(ctx context.Context, _ pebbledb.DB, e *ledger.Entry) error {
		at := store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq}
		if s.EvidenceOf(at.Origin) != nil {
			return nil
		}

		held, err := s.Get(ctx, at)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return fmt.Errorf("compare entry %v with the ledger: %w", at, err)
		}
		if err != nil || held.Hash != e.Hash {
			visit(e)
		}
		return nil
	})
}
