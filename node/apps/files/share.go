package files

import (
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
)

// Share adds recipients to files or private records that this node has, and returns those. It checks all before it
// shares any. Repeating it stores nothing new.
func (s *Service) Share(ctx context.Context, req client.Sharing, _ problem.Progress) (*client.FilePage, error) {
	a := s.app
	to, err := a.recipients(ctx, req.To)
	if err != nil {
		return nil, err
	}
	if len(to) == 0 {
		return nil, refuseRecipient("name at least one other party or observer")
	}
	all, err := s.toShare(ctx, req)
	if err != nil {
		return nil, err
	}

	var ids, unshared []ledger.Hash
	seen := map[ledger.Hash]bool{}
	for _, it := range all {
		if err := s.checkShare(it); err != nil {
			return nil, err
		}
		if seen[it.id] {
			continue
		}
		seen[it.id] = true
		ids = append(ids, it.id)
		isNew := func(key ledger.Origin) bool { return !slices.Contains(it.sources(key), a.own) }
		if slices.ContainsFunc(to, isNew) {
			unshared = append(unshared, it.id)
		}
	}
	for some := range slices.Chunk(unshared, a.idsPerStatement(len(to))) {
		out, err := s.ledger.Writer.Put(ctx, a.signList(&notary.Statement{Action: notary.Share, IDs: some, To: to}))
		if err != nil {
			return nil, err
		}
		s.ledger.Hurry(out.Ack.Ref)
	}

	if all, err = a.itemsOf(context.WithoutCancel(ctx), ids); err != nil {
		return nil, err
	}
	page, err := a.describeAll(ctx, all)
	if err == nil {
		page.Rows[0].Warnings = a.deliveryWarnings(ctx, req.To, to)
	}
	return page, err
}

// toShare returns the items that a request names. A key's erased records are not among them.
func (s *Service) toShare(ctx context.Context, req client.Sharing) (all []item, err error) {
	key := KeyRef{req.Kind, req.Key}
	if (key == KeyRef{}) == (len(req.IDs) == 0) {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "", "give either IDs, or a kind and a key")
	}
	for _, id := range req.IDs {
		it, err := s.find(ctx, Ref{ID: id})
		if err != nil {
			return nil, err
		}
		all = append(all, it)
	}
	if all != nil {
		return all, nil
	}

	if all, err = s.withKey(ctx, key); err != nil {
		return nil, err
	}
	if left := slices.DeleteFunc(slices.Clone(all), isErasedByAnyone); len(left) > 0 {
		return left, nil
	}
	return all, nil
}

// isErasedByAnyone reports whether this party or the owner has erased an item.
func isErasedByAnyone(it item) bool {
	return it.isErasedHere() || (it.add != nil && it.decision(it.add.party) == notary.Erased)
}

// checkShare returns an error unless this node could serve an item to more recipients.
func (s *Service) checkShare(it item) error {
	if it.add == nil {
		return errNotRecorded(it)
	}
	if err := s.app.checkReadable(it); err != nil {
		return err
	}

	own := 0
	for _, share := range it.shares {
		if share.party == it.own {
			own++
		}
	}
	switch {
	case isErasedByAnyone(it):
		return problem.Refuse(problem.ClassFailure, "file-erased", "", "the owner has erased %s, so no node passes it on", it.name())
	case !it.hasObject():
		return errAbsentHere(it)
	case it.isDamaged():
		return errDamaged(it)
	case own >= maxShares:
		return problem.Refuse(problem.ClassFailure, overLimit, "ask another holder", "this party has shared %s %d times, which is the limit", it.name(), own)
	}
	return nil
}
