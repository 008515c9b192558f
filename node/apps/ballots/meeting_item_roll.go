package ballots

import (
	"context"
	"maps"
	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"slices"
)

// rollBatch limits the records that one step writes to an item's roll, so that preparing an item
// does not hold up check-ins.
const rollBatch = 200

// inRollOrder returns the members in the order in which registrations are published.
func (m *sitting) inRollOrder() []member {
	return slices.SortedFunc(slices.Values(m.members), func(a, b member) int {
		return compareVoters(a.VoterID, m.Holder(a.Registration), b.VoterID, m.Holder(b.Registration))
	})
}

// copyTo returns a member's registration for an item.
func (r member) copyTo(item *election.Definition) *election.Registration {
	c := *r.Registration
	c.Ballot, c.BUUID, c.Replaces, c.Proxy = item.ID, item.UUID, nil, item.Holder(r.Registration)
	return &c
}

// loadRoll returns the active registrations of an item.
func (o *OfficeReader) loadRoll(ctx context.Context, item *election.Definition) (*activeRoll, error) {
	s, err := o.loadState(ctx, item.ID.String(), nil)
	if err != nil {
		return nil, err
	}
	return o.activeRoll(ctx, s)
}

// updateRoll writes a batch of the records that make an unopened item's roll equal the members
// present. It reports whether the roll was equal already.
func (o *Office) updateRoll(ctx context.Context, m *sitting, item *election.Definition, p problem.Progress) (equal bool, err error) {
	roll, err := o.loadRoll(ctx, item)
	if err != nil {
		return false, err
	}
	var missing []member
	kept := map[string]bool{}
	for _, r := range m.inRollOrder() {
		// A holder cannot be taken off the roll while they hold a proxy, so the proxy goes with them.
		old, holder := roll.voters[r.VoterID], m.Holder(r.Registration)
		holderLeaves := holder != "" && !kept[holder]
		if r.present && old != nil && m.SameVoter(r.Registration, old.Registration) && !holderLeaves {
			kept[r.VoterID] = true
		} else if r.present {
			missing = append(missing, r)
		}
	}
	stale := slices.DeleteFunc(slices.Collect(maps.Values(roll.voters)), func(r *election.RegState) bool { return kept[r.VoterID] })
	slices.SortFunc(stale, func(a, b *election.RegState) int { return compareVoters(b.VoterID, b.Proxy, a.VoterID, a.Proxy) })
	left := len(stale) + len(missing)
	if left == 0 {
		return true, nil
	}
	total := uint64(m.attendance.Present.Number) + uint64(len(stale))
	p.Tell(problem.Work{What: RegisteringVoters, Unit: "voters", Done: total - uint64(left), Total: total})
	batch := make([]records.ToMake, min(left, rollBatch))
	for i := range batch {
		batch[i].Kind = election.KindVote
		if i < len(stale) {
			r := stale[i].Registration
			batch[i].Payload, err = (&election.Vote{Reg: r.ID, HasReg: true}).Payload(election.ActionWithdraw, item, r)
		} else {
			batch[i].Payload, err = missing[i-len(stale)].copyTo(item).Payload()
		}
		if err != nil {
			return false, err
		}
	}
	return false, o.writeRoll(ctx, item, batch)
}

// admitArrivals copies the members who have arrived, and replaced cards, to the open item. Members who
// have left stay on its roll.
func (o *Office) admitArrivals(ctx context.Context, m *sitting) error {
	open := m.openItem()
	if open == nil || open.Fault != "" || !open.Definition.Late {
		return nil
	}
	roll, err := o.loadRoll(ctx, open.Definition)
	if err != nil {
		return err
	}
	due := func(r member) bool {
		old := roll.voters[r.VoterID]
		if old == nil {
			return r.present
		}
		return !m.SameVoter(r.Registration, old.Registration)
	}
	if !slices.ContainsFunc(m.members, due) {
		return nil
	}
	var batch []records.ToMake
	for _, r := range m.inRollOrder() {
		if !due(r) {
			continue
		}
		c := r.copyTo(open.Definition)
		if old := roll.voters[r.VoterID]; old != nil {
			c.Replaces = &old.ID
		}
		if roll.mayHold(c) != nil { // for example, the holder is absent: the proxy applies from the next item
			continue
		}
		payload, err := c.Payload()
		if err != nil {
			return err
		}
		roll.put(&election.RegState{Registration: c})
		batch = append(batch, records.ToMake{Kind: election.KindVote, Payload: payload})
	}
	return o.writeRoll(ctx, open.Definition, batch)
}

func (o *Office) writeRoll(ctx context.Context, item *election.Definition, batch []records.ToMake) error {
	if len(batch) == 0 {
		return nil
	}
	if _, err := o.enter(ctx, item.ID, batch, nil); err != nil {
		return err
	}
	return o.countHeld(ctx, nil)
}
