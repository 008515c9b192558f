package ballots

import (
	"context"
	"slices"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
)

// PassedDeadline returns the planned end if it is automatic and has passed, and otherwise the zero
// time. From then on nodes refuse votes, even if the registrar has not written the closing yet. The
// count ignores the deadline, which only decides which votes a node stores.
func PassedDeadline(plan election.Schedule) time.Time {
	end, err := time.Parse(time.RFC3339, plan.Closes)
	if err != nil || !plan.Autoclose || time.Now().Before(end) {
		return time.Time{}
	}
	return end
}

// DescribePassedDeadline says why a vote is refused after a deadline.
func DescribePassedDeadline(end time.Time, zone string) string {
	return "voting closed at the deadline, on " + problem.TimeInZone(inZone(end.Format(time.RFC3339), zone), zone)
}

// DeadlinePassed reports whether an open ballot takes no more votes; see [PassedDeadline].
func (b *BallotStatus) DeadlinePassed() bool { return b.Overdue() && b.Definition.ClosesItself() }

// AwaitsClosing is [BallotStatus.DeadlinePassed] for a ballot that was listed in this process.
func (b *ListedBallot) AwaitsClosing() bool { return b.Phase == election.PhaseOpen && b.pastDeadline }

// refuseAfterDeadline refuses a desk's record after an automatic end. Without a running node it
// allows the record, so that a past paper vote can be entered.
func (o *OfficeReader) refuseAfterDeadline(s *ballotState) error {
	end := PassedDeadline(s.plan())
	if end.IsZero() || !o.live {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "closed", "only the registrar can extend the deadline",
		"%s", DescribePassedDeadline(end, s.Zone))
}

// Period is the time in which members were meant to be able to vote.
type Period struct {
	Opened time.Time
	Moved  time.Time // when the deadline was last moved; zero if it never was
	Until  time.Time // the deadline, the closing or now, whichever came first
	Over   bool      // Until is the deadline
}

// VotingPeriod returns the period of voting. It reports false unless the ballot is a vote that this
// node has opened.
func (b *BallotStatus) VotingPeriod() (Period, bool) {
	if b.Opened == nil || b.IsMeeting || !b.Is("registrar") {
		return Period{}, false
	}

	p := Period{Opened: b.Opened.Time.Time, Until: time.Now()}
	if n := len(b.Moved); n > 0 {
		p.Moved = b.Moved[n-1].Time.Time
	}
	if b.Closing != nil {
		p.Until = b.Closing.Time.Time
	}
	if end := b.PlannedEnd(); end.After(p.Opened) && end.Before(p.Until) {
		p.Until = end
		p.Over = true
	}
	return p, true
}

// Outages records the times at which voters could not reach this node.
type Outages interface {
	// LostTime returns the length of the outages that no move of the deadline has made up for.
	LostTime(Period) time.Duration
	// CheckDeadline records any outage that was in progress at a deadline, however short. The caller
	// noticed at the given time that the deadline had passed.
	CheckDeadline(ctx context.Context, deadline, noticed time.Time)
}

// closingHeld reports whether a ballot's deadline has passed, and its closing waits because members could
// not vote for a while. Its officer then chooses between extending the deadline and counting.
func (o *OfficeReader) closingHeld(b *BallotStatus) bool {
	period, ok := b.VotingPeriod()
	if !ok || !b.DeadlinePassed() {
		return false
	}
	hadOutage := o.outages != nil && o.outages.LostTime(period) > 0
	return hadOutage || b.TimeLostToRestore() > 0
}

// TimeLostToRestore returns the part of the voting period that a restore of this node, the registrar, has
// undone, unless the deadline was moved afterwards. [Outages] can lack that time, because a backup knows
// nothing of a ballot that opened later.
func (b *BallotStatus) TimeLostToRestore() time.Duration {
	period, ok := b.VotingPeriod()
	i := slices.IndexFunc(b.Caveats, func(c Caveat) bool { return c.Kind == CaveatRestored && c.Party == b.Registrar })
	if !ok || i < 0 {
		return 0
	}

	restore := b.Caveats[i]
	from := slices.MaxFunc([]time.Time{restore.From, period.Opened, period.Moved}, time.Time.Compare)
	until := slices.MinFunc([]time.Time{restore.Until, period.Until}, time.Time.Compare)
	return max(0, until.Sub(from))
}
