package ballots

import (
	"context"
	"slices"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

// itemWaitsFactor is how long the office waits for missing views, as a multiple of itemPause.
const itemWaitsFactor = 3

// itemPause returns how long votes that nodes accepted before an item's closing have to arrive.
func (o *OfficeReader) itemPause() time.Duration { return min(o.viewAfter, livetally.ItemViewAfter) }

// finish waits a limited time until a ballot of a meeting, which may be nil, is closed and counted. If
// the node is not running, it does instead what the node would do now.
func (o *Office) finish(ctx context.Context, meeting string, ballot *record.ContentID, p problem.Progress) error {
	for start := time.Now(); ; {
		changed, done := o.tallies.Changed(), true
		err := o.asOffice(ctx, meeting, p, func(m *sitting) error {
			if _, err := o.closeDue(ctx, m.ID); err != nil {
				return err
			}
			if !o.live {
				return o.advanceItemKeys(ctx, m)
			}
			if *ballot == m.ID {
				done = m.phase == election.PhaseClosed
				return nil
			}
			i := slices.IndexFunc(m.items, func(i election.Item) bool { return i.Definition.ID == *ballot })
			if i < 0 {
				return nil
			}
			c, err := o.countItem(ctx, &m.items[i])
			done = err != nil || c.phase != ItemCounting || c.needsApproval
			return err
		})
		if err != nil || done || time.Since(start) > chairPatience {
			return err
		}
		p.Tell(problem.Work{What: "counting"})
		if err := await(ctx, changed); err != nil {
			return err
		}
	}
}

// closeDue writes the closes that are due in a meeting and its items, and reports whether any is still
// to come. The caller holds acting.
func (o *Office) closeDue(ctx context.Context, meeting record.ContentID) (waits bool, err error) {
	all, err := o.tallies.Ballots(ctx)
	if err != nil {
		return false, err
	}
	own, _ := o.reader.Own()
	for _, b := range slices.Backward(all) { // items before their meeting
		ofMeeting := b.ID == meeting || (b.ItemOf != nil && *b.ItemOf == meeting)
		if !ofMeeting || b.Phase != election.PhaseClosing || b.Registrar != own {
			continue
		}
		closed, err := o.closeIfDue(ctx, b.ID)
		if err != nil {
			return true, err
		}
		waits = waits || !closed
	}
	return waits, nil
}

// closeIfDue closes an item or a meeting once all cosigners have written their views, or a quorum has
// and the others are late.
func (o *Office) closeIfDue(ctx context.Context, ballot record.ContentID) (closed bool, err error) {
	course, err := o.tallies.Course(ctx, ballot)
	if err != nil || course.Closing == nil || len(course.Views) < course.Quorum {
		return false, err
	}
	closing, err := o.timeOf(ctx, *course.Closing)
	if err != nil {
		return false, err
	}
	var wait time.Duration
	if len(course.Unviewed()) > 0 {
		wait = itemWaitsFactor * o.itemPause()
	} else if course.Quorum == 0 && o.live {
		wait = o.itemPause()
	}
	if since := time.Since(closing); since >= 0 && since < wait {
		return false, nil
	}
	_, err = o.perform(ctx, &Act{Action: election.ActionClose, Ballot: ballot.String()}, nil)
	if err != nil && explain.Error(err).Reason == "early-close" { // the closing is not backed yet
		return false, nil
	}
	return err == nil, err
}

// advanceItemKeys takes a sole trustee's steps in those items of a meeting whose keys still exist.
func (o *Office) advanceItemKeys(ctx context.Context, m *sitting) error {
	if o.secrets == nil {
		return nil
	}
	kept, err := o.secrets.Ballots()
	for _, d := range m.defined {
		if err == nil && slices.Contains(kept, d.ID) {
			err = o.advanceSoleTrustee(ctx, d.ID)
		}
	}
	return err
}
