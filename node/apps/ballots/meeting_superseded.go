package ballots

import (
	"context"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
)

// disposalKey identifies the records that a cached disposal reflects.
type disposalKey struct {
	item                 record.ContentID
	marks                int // as in itemCount
	superseded, followed bool
}

// itemCounts looks up the counts of a meeting's items in the live tally.
func (o *OfficeReader) itemCounts(ctx context.Context) election.ItemCounts {
	return election.ItemCounts{
		Closed: func(item *election.Item) (*election.Result, error) {
			s, err := o.loadState(ctx, item.Definition.ID.String(), nil)
			if err != nil {
				return nil, err
			}
			return s.closed, nil
		},
		Decisions: func(r *election.Result, upTo *election.Place) ([]election.Decision, error) {
			return o.decisionsOn(ctx, r, upTo)
		},
		Cached: func(item *election.Item, compute computeDisposal) (election.Disposal, error) {
			return o.cachedDisposal(ctx, item, compute)
		},
	}
}

// computeDisposal counts an item, and returns its disposal and the result behind it.
type computeDisposal = func() (election.Disposal, *election.Result, error)

// cachedDisposal returns an item's disposal, and caches it once it is final.
func (o *OfficeReader) cachedDisposal(ctx context.Context, item *election.Item, compute computeDisposal) (election.Disposal, error) {
	course, err := o.tallies.Course(ctx, item.Definition.ID)
	if err != nil {
		return election.Disposal{}, err
	}
	marks, cacheable := o.marksOf(item.Definition, course)
	key := disposalKey{item.Definition.ID, marks, item.Superseded != nil, item.Followed != nil}

	cache := o.meetings
	cache.mu.Lock()
	d, known := cache.disposals[key]
	cache.mu.Unlock()
	if cacheable && known {
		return d, nil
	}

	d, r, err := compute()
	if err != nil || r == nil {
		return d, err
	}

	confirmed := o.tallies.Certainty(*r.Close) != Provisional
	awaitsDecryption := !d.Void && !r.Known()
	if confirmed && !d.Late && !awaitsDecryption {
		cache.mu.Lock()
		cache.disposals[key] = d
		cache.mu.Unlock()
	}
	return d, nil
}

// decisionsOn returns the decisions about a closed ballot, including those that are not confirmed yet.
func (o *OfficeReader) decisionsOn(ctx context.Context, r *election.Result, upTo *election.Place) (all []election.Decision, err error) {
	document, err := o.tallies.Document(r)
	if err != nil {
		return nil, err
	}
	digest, err := document.Digest()
	if err != nil {
		return nil, err
	}
	recorded, err := o.tallies.Decisions(ctx, r, digest, upTo)
	for _, d := range recorded {
		all = append(all, d.Decision)
	}
	return all, err
}

// proceedingsOf derives the wording of a meeting's motions. It also marks the items that contradict
// earlier ones as invalid, and superseded ones as stopped.
func (o *OfficeReader) proceedingsOf(ctx context.Context, items []election.Item) (*election.Proceedings, error) {
	counts := o.itemCounts(ctx)
	p, err := counts.Proceedings(items)
	if err != nil {
		return nil, err
	}
	for i := range items {
		item := &items[i]
		if item.Superseded != nil {
			d, err := counts.Disposal(item)
			if err != nil {
				return nil, err
			}
			item.Stopped = d.Void
		}
		if fault := p.Faults[item.Definition.ID]; fault != "" {
			item.Fault, item.FaultSeq = fault, item.Opened.Seq
		}
	}
	return p, nil
}

// contradiction returns the reason why an item of a meeting contradicts the earlier ones, or "".
func (o *OfficeReader) contradiction(ctx context.Context, d *election.Definition) (string, error) {
	var items []election.Item
	if err := o.tallies.Meeting(ctx, *d.Item, func(log *election.MeetingLog) { items = slices.Clone(log.Items) }); err != nil {
		return "", err
	}
	p, err := o.proceedingsOf(ctx, items)
	if err != nil {
		return "", err
	}
	return p.Faults[d.ID], nil
}

// supersede gives up a secret item that is closed but not decrypted, so that it can be repeated or
// withdrawn. It refuses if the office could know the result.
func (o *Office) supersede(ctx context.Context, m *sitting, item *AgendaItem) error {
	s, err := o.loadState(ctx, item.Ballot.String(), nil)
	if err != nil {
		return err
	}
	countable := s.closed == nil || s.closed.Known()
	if !countable {
		if countable, err = o.canDecrypt(ctx, s); err != nil {
			return err
		}
	}
	if countable {
		return problem.Refuse(problem.ClassFailure, "already", "wait for its result, or agree to its decryption",
			"item %s is closed, and can be counted", item.Number).Try(problem.ShowMeeting, m.short())
	}

	payload, err := (&election.Supersession{Meeting: m.ID, Item: *item.Ballot}).Payload()
	if err != nil {
		return err
	}
	item.Phase = ItemStopped
	return o.put(ctx, payload)
}

// canDecrypt reports whether this node's key share and the published partial decryptions suffice for
// a closed item. A sole trustee's share always would, so it may decline to reveal votes.
func (o *OfficeReader) canDecrypt(ctx context.Context, s *ballotState) (bool, error) {
	if exposed, err := o.needsApproval(ctx, s); err != nil || (exposed && s.SoleTrustee()) {
		return false, err
	}
	shares, err := o.partialDecryptions(ctx, s.ID)
	if err != nil {
		return false, err
	}
	own := s.Trustee(s.own)
	secret, _ := o.secret(s.ID) // a damaged file counts as lost
	return secret != nil && !shares[own] && len(shares)+1 >= s.Sealed.Threshold, nil
}

// partialDecryptions returns the numbers of the trustees who have published a partial decryption.
func (o *OfficeReader) partialDecryptions(ctx context.Context, ballot record.ContentID) (map[int]bool, error) {
	said, err := o.tallies.Said(ctx, ballot)
	if err != nil {
		return nil, err
	}

	published := map[int]bool{}
	for _, r := range said.Records {
		if _, ok := r.Says.(ceremony.Share); ok {
			published[r.Trustee] = true
		}
	}
	return published, nil
}

// needsApproval reports whether the totals of a closed item could reveal secret votes, so that officers
// decide on their decryption.
func (o *OfficeReader) needsApproval(ctx context.Context, s *ballotState) (bool, error) {
	own, _ := o.secret(s.ID) // the item's status reports damage
	c, err := trustee.CountOf(ctx, o.tallies, s.closed, s.worth == Final, own)
	return c != nil && c.Exposure.Any(), err
}

// reopenable is like [sitting.pending], but first supersedes an item whose count is stuck.
func (o *Office) reopenable(ctx context.Context, m *sitting, name string) (*AgendaItem, error) {
	if item, err := m.named(name); err == nil && item.Phase == ItemCounting {
		return item, o.supersede(ctx, m, item)
	}
	return m.pending(name)
}
