package files

import (
	"bytes"
	"context"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/core/records/logindex"
)

// findRetry decides a private request if this party has stored it before. Each attempt has another salt, and so
// another content ID. Only the stored document can tell.
func (a *App) findRetry(ctx context.Context, p *pendingPut) error {
	earlier, err := a.earlierAttempt(ctx, p)
	if err != nil || earlier == nil {
		return err
	}
	it, err := a.item(ctx, ledger.Hash(earlier.ID))
	switch {
	case err != nil || it.add == nil || !it.isOwn():
		return err
	case it.isErasedHere():
		return problem.Refuse(problem.ClassFailure, "file-erased", "a new record needs another time, or must replace the key's current record",
			"this put was stored before as %s, which was erased", it.name())
	case !it.hasObject():
		return errAbsentHere(it)
	}

	_, doc, err := a.readDocument(ctx, it)
	if err != nil {
		return errDamaged(it)
	}
	sameNow := p.badTo == nil && slices.Equal(sortedKeys(it.add.recipients), sortedKeys(p.to))
	if (sameNow || a.wasAddressedTo(ctx, it.add, p.request.To)) && bytes.Equal(doc, p.doc) {
		*p.out = records.Outcome{
			Kind:      p.request.Kind,
			Header:    earlier.Header,
			ContentID: earlier.ID,
			Fate:      records.Duplicate,
			Held:      earlier.Ref(),
			Ended:     earlier.In.Ended(),
		}
	}
	return nil // The ledger refuses any other document as a conflict, or as out of date.
}

// wasAddressedTo reports whether some names give a record's recipients in that record's own network.
func (a *App) wasAddressedTo(ctx context.Context, put *statement, names []string) bool {
	g := put.In.Genesis()
	keys := append(slices.Clone(put.To), put.By)
	named := map[ledger.Origin]bool{put.By: true}
	for _, name := range names {
		if name == AllParties {
			for _, key := range g.Named() {
				if slices.Contains(keys, key) || !slices.Contains(a.reader.FrozenKeys(ctx), key) {
					named[key] = true
				}
			}
			continue
		}

		i := slices.IndexFunc(keys, func(key ledger.Origin) bool {
			return slices.Contains([]string{key.String(), put.In.PartyNames(ctx).Of(key)}, name)
		})
		if i < 0 || name == "" {
			return false
		}
		named[keys[i]] = true
	}
	return slices.Equal(sortedKeys(slices.Collect(maps.Keys(named))), sortedKeys(keys))
}

func sortedKeys(keys []ledger.Origin) []ledger.Origin {
	return slices.SortedFunc(slices.Values(keys), ledger.Origin.Compare)
}

// earlierAttempt returns this party's private record that may be the same as a request, or nil.
func (a *App) earlierAttempt(ctx context.Context, p *pendingPut) (*keyindex.Version, error) {
	req := &p.request
	if req.Replaces != nil && !req.Replaces.Current {
		update, err := req.Update()
		if err != nil {
			return nil, err
		}
		return a.host.Keys.FindUpdate(ctx, req.Kind, update, func(v *keyindex.Version) bool {
			return v.ClaimsPrivacy && v.Origin == v.In.PartyKey() && slices.Equal(v.Update.Replaces, update.Replaces)
		})
	}
	if req.Key == "" && req.Header == nil {
		return nil, nil
	}

	for _, in := range a.reader.Ledgers(ctx) {
		c, err := store.CatalogOf(ctx, in.Store())
		if err != nil {
			return nil, err
		}
		entries, err := c.ByHeader(ctx, req.Kind, p.header)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			content, err := document.Parse(req.Kind, e.Record)
			if err != nil {
				return nil, err
			}
			if content.ClaimsPrivacy && e.Header.Origin == in.PartyKey() && (content.Update != nil) == (req.Replaces != nil) {
				return &keyindex.Version{Match: logindex.Match{In: in, Citation: e.Citation()}, Content: content}, nil
			}
		}
	}
	return nil, nil
}
