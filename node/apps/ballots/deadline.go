package ballots

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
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
func (b *BallotStatus) DeadlinePassed() bool { return b.Overdue() && b.Definition.Autoclose }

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

// HoldsDir is the subdirectory of the data directory that has a file for each ballot that was defined
// with [HoldAfterOutage]. The file is named after the ballot's uuid.
const HoldsDir = "holds"

// HoldAfterOutage returns a definition whose ballot does not close by itself if members could not vote
// for a while. Its officer then chooses between extending the deadline and counting.
func HoldAfterOutage(define Act) Act {
	define.holdAfterOutage = true
	return define
}

// Outages records the times at which voters could not reach this node.
type Outages interface {
	// LostTime returns the length of the outages that no move of the deadline has made up for.
	LostTime(Period) time.Duration
	// CheckDeadline records any outage that was in progress at a deadline, however short. The caller
	// noticed at the given time that the deadline had passed.
	CheckDeadline(ctx context.Context, deadline, noticed time.Time)
}

// Holds decides whether the registrar holds back the closing of a ballot.
type Holds struct {
	Data    string // the data directory
	Outages Outages
}

// file returns the path of the file that marks a ballot for [HoldAfterOutage]. Other registrars may
// use any text as a uuid. Such a ballot has no file, and ok is false.
func (h *Holds) file(ballotUUID string) (path string, ok bool) {
	id, err := uuid.Parse(ballotUUID)
	if h == nil || err != nil {
		return "", false
	}
	return filepath.Join(h.Data, HoldsDir, id.String()+".json"), true
}

// markBefore marks a new or amended ballot before its definition is stored, so that no crash can leave
// it unmarked. An amendment can change the uuid, and then inherits the mark.
func (h *Holds) markBefore(p *recordPlan, a *Act, former *ballotState) error {
	wanted := a.holdAfterOutage
	if former != nil {
		var err error
		if wanted, err = h.isMarked(former.UUID); err != nil {
			return err
		}
	}
	path, ok := h.file(p.Ballot.UUID)
	if !wanted || !ok || p.Ballot.IsMeeting {
		return nil
	}

	p.admitted = func(context.Context) error {
		if err := durable.MkdirAll(filepath.Dir(path)); err != nil {
			return fmt.Errorf("mark the ballot: %w", err)
		}
		return durable.WriteFile(path, []byte("{}\n"), 0o600)
	}
	return nil
}

func (h *Holds) isMarked(ballotUUID string) (bool, error) {
	path, ok := h.file(ballotUUID)
	if !ok {
		return false, nil
	}
	_, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// holdsBack reports whether a ballot's deadline has passed, and its closing waits for the officer.
func (h *Holds) holdsBack(b *BallotStatus) (bool, error) {
	period, ok := b.VotingPeriod()
	if !ok || !b.DeadlinePassed() {
		return false, nil
	}
	marked, err := h.isMarked(b.UUID)
	return marked && h.Outages.LostTime(period) > 0, err
}
