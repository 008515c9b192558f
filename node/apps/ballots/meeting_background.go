package ballots

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

const (
	// The conductor pauses for meetingPause between turns. While the ledger does not change, it takes a
	// turn every meetingTick. Without an unfinished meeting, it uses the scheduler's slower pace.
	meetingPause = 100 * time.Millisecond
	meetingTick  = time.Second
)

// RunMeetings does a node's automatic work in meetings until ctx is done. As the office, it checks
// members in, copies arrivals to the open item, and closes items. As a trustee, it
// joins the key generation of items. Due work is derived from the ledger and the agenda, so it resumes
// after a crash. It uses the Elections, MaySign and Logger of o.
func RunMeetings(ctx context.Context, o SchedulerOptions) {
	c := &conductor{Office: o.Elections, maySign: o.MaySign, log: o.Logger, told: map[record.ContentID]string{}}
	for {
		changed, edited := c.tallies.Changed(), c.meetings.agendaChanged()
		wait, tick := pause, DefaultInterval
		if active, busy := c.turn(ctx); busy {
			wait, tick = meetingPause, 0
		} else if active {
			wait, tick = meetingPause, meetingTick
		}
		select {
		case <-changed:
		case <-edited:
		case <-time.After(tick):
		case <-ctx.Done():
		}
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return
		}
	}
}

// conductor holds the state of [RunMeetings] between turns.
type conductor struct {
	*Office
	maySign func() error
	log     *slog.Logger
	told    map[record.ContentID]string // the last error logged for each meeting
}

// turn does the work that is due. It reports whether a meeting is unfinished, and whether more work
// follows shortly.
func (c *conductor) turn(ctx context.Context) (active, busy bool) {
	if livetally.Idle(c.tallies) {
		return false, false
	}
	all, err := c.tallies.Ballots(ctx)
	if err != nil {
		return false, false
	}
	closing := map[record.ContentID]bool{} // meetings with an item that awaits its close
	for _, b := range all {
		if b.ItemOf != nil && b.Phase == election.PhaseClosing {
			closing[*b.ItemOf] = true
		}
	}
	var crowd Crowd
	for i := range all {
		b := &all[i]
		isCurrentMeeting := b.IsMeeting && b.Standing == livetally.Official && b.Newest == b.ID
		finished := b.Phase == election.PhaseClosed && !closing[b.ID]
		if !isCurrentMeeting || finished {
			continue
		}
		if active = true; b.Phase == election.PhaseDefined {
			continue
		}
		m, err := c.loadLog(ctx, b)
		if err == nil {
			crowd.Present, crowd.Openings = crowd.Present+int(m.attendance.Present.Number), crowd.Openings+len(m.items)
			crowd.Absent += int(m.attendance.Members.Number - m.attendance.Present.Number)
			var more bool
			more, err = c.conduct(ctx, m)
			busy = busy || (more && err == nil)
		}
		c.logFailure(ctx, b.ID, err)
	}
	c.venue.crowd.Store(&crowd)
	return active, busy
}

// conduct does this node's work in one meeting, and reports whether more follows shortly.
func (c *conductor) conduct(ctx context.Context, m *sitting) (more bool, err error) {
	item := m.prepared()
	joins := item != nil && item.Trustee(m.own) > 0 && m.closing == nil && c.tallies.Consented(m.ID, m.own)
	if !joins && !m.isOffice() {
		return false, nil
	}
	if err := c.maySign(); err != nil {
		return false, err
	}
	if joins {
		c.acting.Lock()
		if err = c.countHeld(ctx, nil); err == nil {
			err = c.joinKey(ctx, item)
		}
		c.acting.Unlock()
	}
	if !m.isOffice() {
		return false, err
	}
	failed := c.asOffice(ctx, m.ID.String(), nil, func(m *sitting) (err error) {
		more, err = c.runOffice(ctx, m)
		return err
	})
	return more, errors.Join(err, failed)
}

// runOffice takes the office's next steps, the most urgent first.
func (c *conductor) runOffice(ctx context.Context, m *sitting) (more bool, err error) {
	closes, err := c.closeDue(ctx, m.ID)
	if err != nil || m.mustBeOpen() != nil {
		return closes, err
	}
	if err := c.admitArrivals(ctx, m); err != nil {
		return false, err
	}
	answered, err := c.answerCheckIns(ctx, m)
	return answered || closes, err
}

// logFailure logs an error, unless it repeats the meeting's previous one.
func (c *conductor) logFailure(ctx context.Context, meeting record.ContentID, err error) {
	if err == nil || ctx.Err() != nil {
		delete(c.told, meeting)
	} else if text := problem.MessageOf(err); text != c.told[meeting] {
		c.told[meeting] = text
		c.log.Warn("a step of a meeting failed; will retry", "meeting", meeting, "error", err)
	}
}
