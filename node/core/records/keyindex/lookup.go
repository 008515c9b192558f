package keyindex

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"pyvnode/node/core/records/logindex"
)

// History returns up to limit entries with a key, oldest network first, and in canonical order within
// each. It starts after a match, or at the beginning if that is the zero value. limit must be positive.
func (x *Index) History(ctx context.Context, key Key, after logindex.Match, limit int) (first []logindex.Match, err error) {
	err = x.withView(ctx, key.kind, &key, func(v *logindex.View) error {
		first = nil
		return v.Walk(ctx, logindex.Forward(key.prefix()), func(r logindex.Row, rest *logindex.Span) error {
			switch at, _ := slices.BinarySearchFunc(first, r.Match, v.Compare); {
			case at == limit:
				rest.Skip(r.Log)
			case v.Compare(r.Match, after) > 0:
				first = slices.Insert(first[:min(len(first), limit-1)], at, r.Match)
			case r.In == after.In:
				rest.SkipTo(string(binary.BigEndian.AppendUint64([]byte(r.Log), after.Height)))
			default: // The cursor is in a later network.
				rest.Skip(r.Log)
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
func (x *Index) Newest(ctx context.Context, key Key) (newest *logindex.Match, err error) {
	err = x.withView(ctx, key.kind, &key, func(v *logindex.View) error {
		newest = nil
		return v.Walk(ctx, logindex.Backward(key.prefix()), func(r logindex.Row, rest *logindex.Span) error {
			if r.Origin == r.In.PartyKey() && (newest == nil || v.Compare(r.Match, *newest) > 0) {
				newest = &r.Match
			}
			rest.Skip(r.Log)
			return nil
		})
	})
	if err != nil {
		return nil, fmt.Errorf("look the key up: %w", err)
	}
	return newest, nil
}
