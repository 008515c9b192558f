package store

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"pyvnode/ledger"
	"pyvnode/ledger/store/raw"
)

// The floor is the newest entry known to carry this node's signature. A data directory that was
// copied, or restored from an old backup, may lack it. The store signs nothing until it has that
// entry, because signing a second entry at the same position would fork the log (equivocation). The
// floor is persisted so that it survives a restart.

// BehindError reports that the store cannot sign, because it lacks an entry that this node's key
// has already signed.
type BehindError struct {
	Missing ledger.Citation // an entry of this node's log
}

func (e *BehindError) Error() string {
	return fmt.Sprintf("this node's key has already signed entry %d, which this ledger lacks: it is not the newest copy. "+
		"Run the node until it has fetched the entry, or its status says what else to do", e.Missing.Seq)
}

// OwnLog is the status of this node's own log.
type OwnLog struct {
	// Signed is the number of entries signed since the store was opened.
	Signed uint64
	// Returned is the number of this node's own entries that it has received from elsewhere since
	// the store was opened.
	Returned uint64
	// FirstReturned and LastReturned are the sequence numbers of the first and last entries counted
	// in Returned.
	FirstReturned, LastReturned uint64
	// Missing is an entry that this node's key has signed but this ledger lacks, or nil if none is
	// known.
	Missing *ledger.Citation
}

// ownLog holds the counters for [OwnLog]. The builder counts an entry when it is signed, before it
// is durable.
type ownLog struct{ signed, returned, firstReturned, lastReturned atomic.Uint64 }

// countReturned counts an entry of this node's log that came from elsewhere.
func (l *ownLog) countReturned(seq uint64) {
	if l.returned.Load() == 0 {
		l.firstReturned.Store(seq)
	}
	l.lastReturned.Store(seq)
	l.returned.Add(1)
}

// OwnLog returns the status of this node's own log.
func (s *Store) OwnLog() OwnLog {
	own := OwnLog{Signed: s.own.signed.Load(), Returned: s.own.returned.Load()}
	own.FirstReturned, own.LastReturned = s.own.firstReturned.Load(), s.own.lastReturned.Load()
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.floor != nil {
		c := s.floor.Citation()
		own.Missing = &c
	}
	return own
}

// NoteSigned tells the store about an entry of this node's log that a peer has; the record may be
// omitted. If the ledger lacks the entry, the store signs nothing until it arrives. That
// restriction is durable when NoteSigned returns. Entries not signed by this node's key for this
// network are rejected. A different entry at an occupied position is a [*ForkError].
func (s *Store) NoteSigned(ctx context.Context, e *ledger.Entry) error {
	switch {
	case e.Header.Origin != s.origin:
		return fmt.Errorf("entry %d belongs to %v, not to this node", e.Header.Seq, e.Header.Origin)
	case e.Header.Network != s.genesis.Network():
		return fmt.Errorf("%w: entry %d of %v", ErrOtherNetwork, e.Header.Seq, e.Header.Origin)
	case !e.VerifySignature():
		return fmt.Errorf("entry %d of %v: this node did not sign it", e.Header.Seq, e.Header.Origin)
	}
	p, err := s.enqueue(ctx, &request{signed: e})
	if err != nil {
		return err
	}
	_, err = p.Wait(ctx)
	return err
}

// ForgetFloor gives up the entry in [OwnLog.Missing]. It takes effect when the store is next opened.
func ForgetFloor(ctx context.Context, s *Store) error {
	key := raw.Key(raw.KeyFloor)
	if err := s.ds.Delete(ctx, key); err != nil {
		return fmt.Errorf("delete %s: %w", raw.KeyFloor, err)
	}
	return s.ds.Sync(ctx, key)
}

// raiseFloor makes e the floor, unless e is already stored or the floor is at least as new.
func (b *builder) raiseFloor(e *ledger.Entry) error {
	if h := b.logs[b.s.origin]; h != nil && e.Header.Seq < h.Log.Size() {
		own, err := b.citation(h, e.Header.Seq)
		if err != nil || own.Hash == e.Hash {
			return err
		}
		first, err := b.entry(raw.Place{Log: h.Number, Seq: e.Header.Seq})
		if err != nil {
			return err
		}
		return &ForkError{Held: first, Other: e}
	}
	if b.floor != nil && b.floor.Header.Seq >= e.Header.Seq {
		return nil
	}
	b.floor, b.cur.floor = e, e
	b.cur.others = append(b.cur.others, raw.KeyValue{Key: raw.KeyFloor, Value: slices.Concat(e.Signature[:], e.RawHeader)})
	return nil
}

// checkFloor returns a [*BehindError] while the floor is missing from the log.
func (b *builder) checkFloor() error {
	if b.floor == nil {
		return nil
	}
	if h := b.logs[b.s.origin]; h != nil && h.Log.Size() > b.floor.Header.Seq {
		own, err := b.citation(h, b.floor.Header.Seq)
		if err != nil {
			return err
		}
		if own.Hash == b.floor.Hash {
			b.floor = nil
			return nil
		}
	}
	return &BehindError{b.floor.Citation()}
}

// noteReturned raises the floor if entries, which were rejected for missing dependencies, include
// one from this node's log. An earlier run or another holder of the key must have signed it.
func (b *builder) noteReturned(entries []*checkedEntry) error {
	var newest *checkedEntry
	for _, e := range entries {
		if e.Header.Origin == b.s.origin && (newest == nil || e.Header.Seq > newest.Header.Seq) {
			newest = e
		}
	}
	if newest == nil || !newest.VerifySignature() {
		return nil
	}
	return b.raiseFloor(newest.Entry)
}

// publishFloor publishes the floor of a durable batch, and clears the floor once the log has reached
// it. The caller holds mu.
func (s *Store) publishFloor(e *ledger.Entry) {
	if e != nil {
		s.floor = e
	}
	if s.floor == nil {
		return
	}
	if h := s.logs[s.origin]; h != nil && h.Log.Size() > s.floor.Header.Seq {
		s.floor = nil // a different entry there is a fork, which evidence handles
	}
}

// loadFloor reads the floor, the newest entry known to carry this node's signature. It ignores a
// stored floor that another key signed, which belongs to a previous identity of this directory.
func (s *Store) loadFloor(ctx context.Context) error {
	f, ok, err := raw.ReadFloor(ctx, s.ds)
	if err != nil || !ok {
		return err
	}
	if f.Err != nil {
		return damage(f.Key, "%v", f.Err)
	}
	if f.Entry.Header.Origin != s.origin || f.Entry.Header.Network != s.genesis.Network() {
		return nil
	}
	s.publishFloor(f.Entry)
	return nil
}
