package store

import (
	"context"
	"errors"
	"fmt"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store/raw"
)

// A disputed entry that arrived before the evidence stays in its log, on what this store treats as
// the main branch. This file stores the entries of side branches. They are keyed by hash and are
// not indexed, so readers find them through a [Catalog]. See evidence.go for an overview.

// IngestDisputed stores disputed entries that undisputed entries cite. Each entry must come after
// its dependencies. Undisputed entries among them are handled as by [Store.Ingest], with the same
// errors.
func (s *Store) IngestDisputed(ctx context.Context, entries ...*ledger.Entry) (Result, error) {
	p, err := s.prepareDisputed(entries)
	if err != nil {
		return Result{}, err
	}
	for _, e := range p.entries {
		raw.SetHops(e.value, raw.BranchHops)
	}
	pending, err := s.SubmitPrepared(ctx, p)
	if err != nil {
		return Result{}, err
	}
	return pending.Wait(ctx)
}

// prepareDisputed is like [Store.Prepare], for a mix of undisputed entries and entries that are
// disputed by durable evidence.
func (s *Store) prepareDisputed(entries []*ledger.Entry) (*Prepared, error) {
	p := &Prepared{entries: make([]*checkedEntry, len(entries)), verified: true, disputed: true}
	checker := ledger.Checker{Genesis: s.genesis}
	for i, e := range entries {
		facts, err := checker.Check(e)
		// A disputed entry is cited by its hash, which covers the signature, so it must be stored
		// even if the signature is bad.
		if err == nil && !s.Disputed(Ref{e.Header.Origin, e.Header.Seq}) {
			err = e.CheckSignature()
		}
		if err != nil {
			return nil, err
		}
		p.entries[i] = newChecked(e, facts)
	}
	return p, nil
}

// ingestDisputed adds an entry at or after a freeze, if the request allows disputed entries.
func (b *builder) ingestDisputed(r *request, e *checkedEntry, ev *proof.Evidence) error {
	_, held, err := b.exact(e.Header.Origin, e.Header.Seq, e.Hash)
	if err == nil && !held {
		if !r.disputed {
			return &FrozenError{Entry: e.Citation(), Evidence: ev}
		}
		held, err = b.joinDisputed(e)
	}
	switch {
	case err != nil:
		return err
	case held:
		r.result.Held++
	default:
		r.result.Joined++
	}
	return nil
}

// joinDisputed checks and adds a disputed entry. Its dependencies must be present and its height
// must be correct. Nothing else is required, because its record does not count.
func (b *builder) joinDisputed(e *checkedEntry) (held bool, err error) {
	h := &e.Header
	if _, held, err := b.exact(h.Origin, h.Seq, e.Hash); held || err != nil {
		return held, err
	}
	missing, err := b.missing(e)
	if err != nil {
		return false, err
	}
	height := uint64(0)
	if h.Seq > 0 {
		var held bool
		if height, held, err = b.exact(h.Origin, h.Seq-1, h.Prev); err != nil {
			return false, err
		} else if !held {
			missing = append(missing, ledger.Citation{Origin: h.Origin, Seq: h.Seq - 1, Hash: h.Prev})
		}
	}
	if len(missing) > 0 {
		return false, &MissingError{Entry: e.Citation(), Missing: missing}
	}
	if want := ledger.NextHeight(height, h.Seen); h.Height != want {
		return false, &ledger.InvalidError{Origin: h.Origin, Seq: h.Seq, Reason: ledger.ReasonHeight,
			Detail: fmt.Sprintf("states %d, its predecessor and citations make it %d", h.Height, want)}
	}
	key := raw.BranchKey(h.Origin, h.Seq, e.Hash)
	raw.SetHops(e.value, raw.BranchHops)
	b.cur.branches[key] = e.value
	b.cur.others = append(b.cur.others, raw.KeyValue{Key: key, Value: e.value})
	b.cur.bytes += len(e.value)
	b.cur.count++
	return false, nil
}

// missing returns the citations of e that are not in the store. A citation with the wrong height is
// an [*ledger.InvalidError].
func (b *builder) missing(e *checkedEntry) ([]ledger.Citation, error) {
	var missing []ledger.Citation
	for _, c := range e.Header.Seen {
		height, held, err := b.exact(c.Origin, c.Seq, c.Hash)
		switch {
		case err != nil:
			return nil, err
		case !held:
			missing = append(missing, c)
		case height != c.Height:
			return nil, &ledger.InvalidError{Origin: e.Header.Origin, Seq: e.Header.Seq, Reason: ledger.ReasonCitation,
				Detail: fmt.Sprintf("cites entry %d of %v with height %d, it has %d", c.Seq, c.Origin, c.Height, height)}
		}
	}
	return missing, nil
}

// exact looks up an entry by position and hash, and returns its height. Only disputed positions can
// have more than one entry.
func (b *builder) exact(o ledger.Origin, seq uint64, hash ledger.Hash) (height uint64, held bool, err error) {
	if h, ok := b.head(o); ok && seq < h.Log.Size() {
		here, err := b.citation(h, seq)
		if err != nil || here.Hash == hash {
			return here.Height, err == nil, err
		}
	}
	if _, disputed := b.frozenAt(o, seq); !disputed {
		return 0, false, nil
	}
	e, err := b.branchEntry(o, seq, hash)
	if e == nil || err != nil {
		return 0, false, err
	}
	return e.Header.Height, true, nil
}

// branchEntry returns a side-branch entry, or nil if it is not stored.
func (b *builder) branchEntry(o ledger.Origin, seq uint64, hash ledger.Hash) (*ledger.Entry, error) {
	key := raw.BranchKey(o, seq, hash)
	value, ok := b.cur.branches[key]
	if !ok && b.prev != nil {
		value, ok = b.prev.branches[key]
	}
	if !ok {
		var err error
		value, err = b.s.ds.Get(context.Background(), raw.Key(key))
		if errors.Is(err, ds.ErrNotFound) {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", key, err)
		}
	}
	stored, err := decodeStored(key, value)
	if err != nil {
		return nil, err
	}
	return stored.Entry, nil
}

// Exact returns the entry at ref with the given hash, from the main branch or a side branch, or
// [ErrNotFound].
func (s *Store) Exact(ctx context.Context, ref Ref, hash ledger.Hash) (*ledger.Entry, error) {
	return s.exact(ctx, ref, hash, s.Disputed(ref))
}

// exact is Exact for callers that already know whether ref is disputed. An undisputed position has
// no side branches, so the common lookup of an entry that has not arrived yet needs no read.
func (s *Store) exact(ctx context.Context, ref Ref, hash ledger.Hash, disputed bool) (*ledger.Entry, error) {
	e, err := s.Get(ctx, ref)
	switch {
	case err == nil && e.Hash == hash:
		return e.Entry, nil
	case err != nil && !errors.Is(err, ErrNotFound):
		return nil, err
	case !disputed:
		return nil, fmt.Errorf("entry %v with hash %s: %w", ref, hash.Short(), ErrNotFound)
	}
	key := raw.BranchKey(ref.Origin, ref.Seq, hash)
	value, err := s.ds.Get(ctx, raw.Key(key))
	if errors.Is(err, ds.ErrNotFound) {
		return nil, fmt.Errorf("entry %v with hash %s: %w", ref, hash.Short(), ErrNotFound)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", key, err)
	}
	stored, err := decodeStored(key, value)
	if err != nil {
		return nil, err
	}
	return stored.Entry, nil
}
