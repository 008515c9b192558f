package trustee

import (
	"context"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
)

// addItem applies the rules for the items of a meeting to the sum of r.
func (c *Count) addItem(ctx context.Context, e *livetally.Elections, r *election.Result) error {
	item, err := e.ItemOf(ctx, r)
	if err != nil {
		return err
	}
	c.Void = item.Abandoned(r) || item.Invalid(r.Close) != ""
	if d := r.Definition; d.Sealed.Threshold == len(d.Sealed.Trustees) {
		c.first = d.Trustee(d.Registrar)
	}
	return nil
}

// itemState reports whether the key share for an item will never be needed again and, if it may be,
// whether the item needs no work now.
func (r *runner) itemState(ctx context.Context, def *election.Definition) (spent, idle bool, err error) {
	var item *election.Item
	var end *election.Place
	var newest bool
	err = r.Elections.Meeting(ctx, *def.Item, func(m *election.MeetingLog) {
		if i := m.Item(def.ID); i != nil {
			item = new(*i)
		}
		end, newest = m.Closing, len(m.Defined) > 0 && m.Defined[len(m.Defined)-1].ID == def.ID
	})
	switch {
	case err != nil:
		return false, true, err
	case item == nil: // the office opens only the item that it defined last
		return r.confirmed(end), !newest, nil
	case item.Stopped || item.Invalid(item.Closing) != "":
		return r.confirmed(item.Closing) || r.confirmed(end), true, nil
	case item.Closing == nil:
		return false, false, nil
	}
	seen, err := Look(ctx, r.Elections, &Secret{Ballot: def.ID})
	if err != nil {
		return false, false, err
	}
	for i := range seen.Counts {
		c := &seen.Counts[i]
		if !c.Confirmed || c.Void || !c.decrypted() {
			spent = spent || (c.Confirmed && c.Void)
			continue
		}
		owed, err := r.owesProof(ctx, def, seen, c)
		if err != nil {
			return false, false, err
		}
		spent = spent || !owed
	}
	return spent, false, nil
}

// confirmed reports whether an entry exists and can no longer be displaced.
func (r *runner) confirmed(at *election.Place) bool {
	return at != nil && r.Elections.Certainty(*at) != livetally.Provisional
}
