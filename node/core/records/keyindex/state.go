package keyindex

import (
	"context"
	"strings"

	"pyvnode/ledger/document"
	"pyvnode/node/core/records/logindex"
)

// These bound the time and the memory for a page. The keys that a query filters out count too.
const (
	maxKeysRead  = 1000
	maxBytesRead = 1 << 20
)

// StateQuery asks for a page of keys with their current records.
type StateQuery struct {
	Filter
	Kind      string
	Key       string // only this key, even if it is deleted or not published
	Prefix    string // only keys that begin with this text
	After     string // only keys that sort after this one
	Conflicts bool   // only keys with several current records
	Limit     int    // the maximum number of keys
}

// KeyState is a key with its current records, of which there is at least one.
type KeyState struct {
	Key     string
	Current []Version
}

// IsDeleted reports whether a key's only current document is null.
func (k *KeyState) IsDeleted() bool {
	return len(k.Current) == 1 && string(k.Current[0].JSON) == "null"
}

// StatePage is the answer to a [StateQuery].
type StatePage struct {
	Keys []KeyState // sorted by key
	Last string     // the last key that was read, if others follow
	// Unlisted reports that a list may lack keys, because some records of the kind do not publish theirs.
	Unlisted bool
}

// State returns a page of keys with their current records.
func (x *Index) State(ctx context.Context, q StateQuery) (page *StatePage, err error) {
	err = x.withResolver(ctx, q.Kind, q.Key, q.Filter, func(r *resolver) error {
		p := statePager{resolver: r, query: &q}
		page = &p.page
		if q.Key != "" {
			return p.read(ctx, q.Key)
		}
		if err := p.list(ctx); err != nil {
			return err
		}
		return p.findUnlisted(ctx)
	})
	return page, err
}

// statePager fills a [StatePage].
type statePager struct {
	*resolver
	query *StateQuery
	page  StatePage

	lastKey   string
	keysRead  int
	bytesRead int
}

// list reads the keys that a record that counts has published, until the page is full.
func (p *statePager) list(ctx context.Context) error {
	names := namesPrefix(p.kind)
	all := logindex.Forward(names + p.query.Prefix)
	all.Skip(names + p.query.After + nameEnd)

	return p.Walk(ctx, all, func(at logindex.Row, rest *logindex.Span) error {
		key := strings.TrimSuffix(at.Prefix[len(names):], nameEnd)
		if key != p.lastKey {
			if p.isFull() {
				p.page.Last = p.lastKey
				rest.Stop()
				return nil
			}
			p.lastKey = key
			p.keysRead++
		}

		if counts, err := p.counts(ctx, at.Match); !counts {
			return err
		}
		rest.Skip(at.Prefix)
		return p.read(ctx, key)
	})
}

func (p *statePager) isFull() bool {
	return len(p.page.Keys) == p.query.Limit || p.keysRead == maxKeysRead || p.bytesRead >= maxBytesRead
}

// read adds a key to the page, unless the query filters it out.
func (p *statePager) read(ctx context.Context, key string) error {
	current, err := p.current(ctx, key)
	if err != nil || len(current) == 0 {
		return err
	}
	for i := range current {
		p.bytesRead += len(current[i].Entry.Record)
		if current[i].Confirmed, err = p.IsConfirmed(ctx, current[i].Match); err != nil {
			return err
		}
	}

	state := KeyState{Key: key, Current: current}
	isHidden := state.IsDeleted() && p.query.Key == ""
	if !isHidden && (len(current) > 1 || !p.query.Conflicts) {
		p.page.Keys = append(p.page.Keys, state)
	}
	return nil
}

func (p *statePager) findUnlisted(ctx context.Context) error {
	return p.Walk(ctx, logindex.Forward(unlistedPrefix(p.kind)), func(log logindex.Row, _ *logindex.Span) error {
		if p.Party == "" || p.Party == log.In.PartyNames(ctx).Of(log.Origin) {
			p.page.Unlisted = true
		}
		return nil
	})
}

// Current returns the records that a new record of a key must replace. They may be unconfirmed.
func (x *Index) Current(ctx context.Context, kind, key string) (current []Version, err error) {
	err = x.withResolver(ctx, kind, key, Filter{Unconfirmed: true}, func(r *resolver) error {
		current, err = r.current(ctx, key)
		return err
	})
	return current, err
}

// FindUpdate returns a record that may have a given update and that accept accepts, or nil if there is none.
// It may be unconfirmed.
func (x *Index) FindUpdate(ctx context.Context, kind string, u *document.Update, accept func(*Version) bool) (found *Version, err error) {
	prefix := replacedPrefix(kind, u.Key, replacedOrZero(u)[0])
	err = x.withResolver(ctx, kind, u.Key, Filter{Unconfirmed: true}, func(r *resolver) error {
		return r.walkCounted(ctx, logindex.Forward(prefix), func(at logindex.Row, rest *logindex.Span) error {
			v, err := readVersion(ctx, at.Match)
			if err == nil && accept(&v) {
				found = &v
				rest.Stop()
			}
			return err
		})
	})
	return found, err
}

// IDsToReplace returns the content IDs of as many of a key's current records as one record can replace.
func IDsToReplace(current []Version) (ids []string) {
	for _, v := range current[:min(len(current), document.MaxReplaced)] {
		ids = append(ids, v.ID.String())
	}
	return ids
}
