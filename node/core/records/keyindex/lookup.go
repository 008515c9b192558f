package keyindex

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// Match locates an entry whose record has a given key.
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

// History returns up to limit entries with a key, oldest network first, and in canonical order within
// each. It starts after a match, or at the beginning if that is the zero value. limit must be positive.
func (x *Index) History(ctx context.Context, key Key, after Match, limit int) (first []Match, err error) {
	err = x.withView(ctx, scope{key: key}, func(v *view) error {
		first = nil
		return v.walk(ctx, forward(key.prefix()), func(r row, rest *span) error {
			switch at, _ := slices.BinarySearchFunc(first, r.Match, v.compare); {
			case at == limit:
				rest.skip(r.log)
			case v.compare(r.Match, after) > 0:
				first = slices.Insert(first[:min(len(first), limit-1)], at, r.Match)
			case r.In == after.In:
				rest.lower = string(binary.BigEndian.AppendUint64([]byte(r.log), after.Height))
			default: // The cursor is in a later network.
				rest.skip(r.log)
			}
			return nil
		})
	})
	if err != nil {
		return nil, fmt.Errorf("look the key up: %w", err)
	}
	return first, nil
}

// Newest returns the last entry with a key in this party's logs, whichever node key signed them. It
// returns nil if there is none.
func (x *Index) Newest(ctx context.Context, key Key) (newest *Match, err error) {
	err = x.withView(ctx, scope{key: key}, func(v *view) error {
		newest = nil
		return v.walk(ctx, backward(key.prefix()), func(r row, rest *span) error {
			if r.Origin == r.In.PartyKey() && (newest == nil || v.compare(r.Match, *newest) > 0) {
				newest = &r.Match
			}
			rest.skip(r.log)
			return nil
		})
	})
	if err != nil {
		return nil, fmt.Errorf("look the key up: %w", err)
	}
	return newest, nil
}

// compare orders entries canonically.
func compare(a, b ledger.Citation) int {
	return cmp.Or(
		cmp.Compare(a.Height, b.Height),
		a.Origin.Compare(b.Origin),
		cmp.Compare(a.Seq, b.Seq),
		a.Hash.Compare(b.Hash),
	)
}
