package logindex

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// Match locates an entry in a chain of networks.
type Match struct {
	In *records.Reader // of its network
	// In the results of an [Index], the hash is zero unless the entry is disputed.
	ledger.Citation
}

// Ref returns the entry's place in its network.
func (m Match) Ref() store.Ref { return store.Ref{Origin: m.Origin, Seq: m.Seq} }

// IsDisputed reports whether an entry that an [Index] has found is disputed.
func (m Match) IsDisputed() bool { return !m.Hash.IsZero() }

// String returns the entry's place as NETWORK/ORIGIN/SEQ.
func (m Match) String() string { return records.PlaceRef(m.In.Genesis().Network(), m.Ref()) }

// Read returns the entry.
func (m Match) Read(ctx context.Context) (*ledger.Entry, error) {
	if !m.Hash.IsZero() {
		return m.In.Store().Exact(ctx, m.Ref(), m.Hash)
	}
	e, err := m.In.Store().Get(ctx, m.Ref())
	if err != nil {
		return nil, err
	}
	return e.Entry, nil
}

// Compare orders matches by network, oldest first, and then canonically.
func (v *View) Compare(a, b Match) int {
	return cmp.Or(cmp.Compare(slices.Index(v.ledgers, a.In), slices.Index(v.ledgers, b.In)), Compare(a.Citation, b.Citation))
}

// Compare orders entries canonically.
func Compare(a, b ledger.Citation) int {
	return cmp.Or(
		cmp.Compare(a.Height, b.Height),
		a.Origin.Compare(b.Origin),
		cmp.Compare(a.Seq, b.Seq),
		a.Hash.Compare(b.Hash),
	)
}

// MayBeConfirmed reports whether an entry that is not confirmed can still be.
func (v *View) MayBeConfirmed(m Match) bool { return m.In == v.reader && !m.IsDisputed() }

// IsConfirmed reports whether an entry's writer can no longer take it back.
func (v *View) IsConfirmed(ctx context.Context, m Match) (bool, error) {
	g := m.In.Genesis()
	if g.Quorum == 0 || v.reader.IsFinal(ctx, m.In.Ended(), m.Ref()) {
		return !m.IsDisputed(), nil
	}

	count := m.In.Count()
	log := logID{g.Network(), m.Origin}
	if _, ok := v.confirmed[log]; !ok {
		if _, err := count.Update(ctx, time.Now()); err != nil {
			return false, fmt.Errorf("count the confirmations: %w", err)
		}
		v.confirmed[log] = count.Log(m.Origin).Confirmed
	}
	if m.IsDisputed() {
		return count.Standing(m.Origin, m.Seq, m.Hash).Confirmed, nil
	}
	return m.Seq < v.confirmed[log], nil
}
