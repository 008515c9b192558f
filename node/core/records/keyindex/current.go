package keyindex

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records/logindex"
)

// Version is one record of a key.
type Version struct {
	logindex.Match
	document.Content
	Entry     *ledger.Entry
	Party     string // see [records.PartyNames]
	Confirmed bool   // set only by [Index.State]
}

// Filter selects the records that count for a key's state. The zero value selects the confirmed records of
// all parties.
type Filter struct {
	Party string // only this party's
	// Unconfirmed adds the records that can still be confirmed: the undisputed ones of the current network.
	Unconfirmed bool
}

// resolver finds current records. docs/reference/current-values.md has the rule.
type resolver struct {
	*logindex.View
	Filter
	kind string
}

// withResolver is like [Index.withView]. An empty key stands for all keys of the kind.
func (x *Index) withResolver(ctx context.Context, kind, key string, f Filter, read func(*resolver) error) error {
	if err := x.RequireChain(ctx); err != nil {
		return err
	}
	var only *Key
	if key != "" {
		only = new(NewKey(kind, key))
	}
	err := x.withView(ctx, kind, only, func(v *logindex.View) error {
		return read(&resolver{View: v, Filter: f, kind: kind})
	})
	if err != nil {
		return fmt.Errorf("look the key up: %w", err)
	}
	return nil
}

// RequireChain returns an error if the node lacks an earlier ledger, without which no key's state is known.
func (x *Index) RequireChain(ctx context.Context) error {
	if x.Reader().PartyNames(ctx) != nil {
		return nil
	}
	missing := x.Reader().Ledgers(ctx)[0].Genesis().Predecessor
	return problem.Refuse(problem.ClassFailure, problem.EarlierMissing, "wait until this node has fetched it, or ask another node",
		"current values are not known: this node lacks the ledger of the earlier network %s", missing.Network.Short())
}

// current returns the current records of a key, in the order of its history.
func (r *resolver) current(ctx context.Context, key string) (current []Version, err error) {
	candidates, err := r.lastOfEachParty(ctx, key)
	if err != nil {
		return nil, err
	}

	for i, v := range candidates {
		isReplaced := false
		if i < len(candidates)-1 { // No record follows the last one.
			if isReplaced, err = r.isReplaced(ctx, key, &v); err != nil {
				return nil, err
			}
		}
		isCopy := slices.ContainsFunc(current, func(other Version) bool { return other.ID == v.ID })
		if !isReplaced && !isCopy {
			current = append(current, v)
		}
	}
	return current, nil
}

// lastOfEachParty returns each party's last record of a key that counts, in the order of the key's history.
func (r *resolver) lastOfEachParty(ctx context.Context, key string) ([]Version, error) {
	last := map[string]Version{}
	err := r.walkCounted(ctx, logindex.Backward(NewKey(r.kind, key).prefix()), func(at logindex.Row, rest *logindex.Span) error {
		v, err := readVersion(ctx, at.Match)
		if err != nil {
			return err
		}
		if v.Update != nil && v.Update.Key != key { // The two keys have the same hash.
			return nil
		}

		if other, ok := last[v.Party]; !ok || r.Compare(v.Match, other.Match) > 0 {
			last[v.Party] = v
		}
		rest.Skip(at.Log)
		return nil
	})
	return slices.SortedFunc(maps.Values(last), func(a, b Version) int { return r.Compare(a.Match, b.Match) }), err
}

// isReplaced reports whether a later record that counts names a record as replaced.
func (r *resolver) isReplaced(ctx context.Context, key string, v *Version) (isReplaced bool, err error) {
	err = r.walkCounted(ctx, logindex.Backward(replacedPrefix(r.kind, key, v.ID)), func(by logindex.Row, rest *logindex.Span) error {
		rest.Skip(by.Log)
		if r.Compare(by.Match, v.Match) > 0 {
			isReplaced = true
			rest.Stop()
		}
		return nil
	})
	return isReplaced, err
}

// walkCounted is like [logindex.View.Walk], but visits only the records that count.
func (r *resolver) walkCounted(ctx context.Context, s logindex.Span, visit func(logindex.Row, *logindex.Span) error) error {
	return r.Walk(ctx, s, func(at logindex.Row, rest *logindex.Span) error {
		counts, err := r.counts(ctx, at.Match)
		if !counts {
			return err
		}
		return visit(at, rest)
	})
}

// counts reports whether the filter selects a record.
func (r *resolver) counts(ctx context.Context, m logindex.Match) (bool, error) {
	switch party := m.In.PartyNames(ctx).Of(m.Origin); {
	case party == "", r.Party != "" && party != r.Party:
		return false, nil
	case r.Unconfirmed && r.MayBeConfirmed(m):
		return true, nil
	}
	return r.IsConfirmed(ctx, m)
}

func readVersion(ctx context.Context, m logindex.Match) (v Version, err error) {
	v.Match = m
	v.Party = m.In.PartyNames(ctx).Of(m.Origin)
	if v.Entry, err = m.Read(ctx); err == nil {
		v.Content, err = document.Parse(v.Entry.Header.Kind, v.Entry.Record)
	}
	if err != nil {
		return v, fmt.Errorf("entry %v: %w", m.String(), err)
	}
	return v, nil
}
