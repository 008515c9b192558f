package ballots

import (
	"cmp"
	"context"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// MovedEnd records a change to a ballot's planned end.
type MovedEnd struct {
	From string         `json:"from,omitempty"` // RFC 3339, as planned before
	To   string         `json:"to"`
	At   records.Place  `json:"at"`
	Time problem.Moment `json:"time"` // when it was moved
}

// plan returns the registrar's latest schedule for the ballot's end.
func (s *ballotState) plan() election.Schedule { return s.course.Plan }

// draft returns the definition as a draft, with the current planned end.
func (s *ballotState) draft() *BallotDraft { return rescheduledDraft(s.Definition, s.plan()) }

// rescheduledDraft returns a definition as a draft, with the end that plan gives instead of the
// original one.
func rescheduledDraft(def *election.Definition, plan election.Schedule) *BallotDraft {
	d := DraftOf(def)
	d.setEnd(plan)
	return d
}

// movedEnds returns the changes to the planned end, oldest first.
func (o *OfficeReader) movedEnds(ctx context.Context, s *ballotState) (all []MovedEnd, err error) {
	before := s.Closes
	for _, m := range s.course.Moved {
		if m.Closes == before {
			continue // only Autoclose changed
		}
		when, err := o.timeOf(ctx, m.At)
		if err != nil {
			return nil, err
		}
		all = append(all, MovedEnd{before, m.Closes, records.Place(m.At), problem.Moment{Time: when}})
		before = m.Closes
	}
	return all, nil
}

// PlannedEnd returns the planned end of voting, or the zero time if there is none.
func (b *BallotStatus) PlannedEnd() time.Time {
	at, _ := time.Parse(time.RFC3339, b.Definition.Closes) // the field may hold free text
	return at
}

// Overdue reports whether the planned end has passed while voting is still open.
func (b *BallotStatus) Overdue() bool {
	end := b.PlannedEnd()
	return b.Phase == election.PhaseOpen && !end.IsZero() && time.Now().After(end)
}

// Unheard returns the parties that a closing ballot is waiting for: desks that have not shut, and
// cosigners that have not published their views.
func (b *BallotStatus) Unheard() (all []ledger.Origin) {
	for _, d := range b.Desks {
		if d.Serves && !d.Shut && !d.Frozen {
			all = append(all, d.Origin)
		}
	}
	for _, v := range b.Views {
		if !v.Viewed && !slices.Contains(all, v.Origin) {
			all = append(all, v.Origin)
		}
	}
	return all
}

// reschedule plans a change to the planned end or to automatic closing.
func (o *OfficeReader) reschedule(p *recordPlan, s *ballotState, a *Act) (err error) {
	if err := s.asRegistrar("move its planned end"); err != nil {
		return err
	}
	ballot, before := p.Ballot.Short(), s.plan()
	switch {
	case s.closed != nil || s.word.Closing != nil:
		return problem.Refuse(problem.ClassFailure, "closing", "see how far it is", "the end of the ballot was announced, for good").Try(problem.ShowBallot, ballot)
	case s.Rules() < election.StatutesRulesVersion && s.word.Opened == nil:
		return problem.Refuse(problem.ClassFailure, "older-rules", "amend the ballot: that changes its times too", "the ballot is counted by older rules, which do not allow moving the planned end").Try(problem.AmendBallot, ballot)
	case s.Rules() < election.StatutesRulesVersion:
		return problem.Refuse(problem.ClassFailure, "older-rules", "tell the voters in another way; voting goes on until you end it, whatever time was planned",
			"the ballot is counted by older rules, which do not allow moving the planned end")
	}
	now := before
	if a.Closes != "" {
		closes, warning, err := parseTime(a.Closes, cmp.Or(a.Zone, s.Zone))
		if err != nil {
			return problem.Refuse(problem.ClassUsage, "bad-time", "", "%v", err)
		}
		if now.Closes = inZone(closes, s.Zone); warning != "" {
			p.warns("%s", warning)
		}
	}
	switch {
	case a.Autoclose != nil:
		now.Autoclose = *a.Autoclose
	case before.Closes == "":
		now.Autoclose = now.Closes != "" && s.Meeting == nil // as for a new ballot
	}
	end, ending := time.Parse(time.RFC3339, now.Closes)
	opens, opening := time.Parse(time.RFC3339, s.Opens)
	switch {
	case now == before:
		return problem.Refuse(problem.ClassFailure, "unchanged", "", "that is already the planned end: %s", s.endWords(before))
	case ending != nil:
		return problem.Refuse(problem.ClassUsage, "bad-time", "say when the ballot is to end", "the ballot has no planned end")
	case now.Closes != before.Closes && !end.After(time.Now()):
		return problem.Refuse(problem.ClassUsage, "bad-time", "to end the voting now, announce the end", "%s is over", problem.TimeInZone(now.Closes, s.Zone)).Try(problem.AnnounceClosing, ballot)
	case s.word.Opened == nil && opening == nil && !end.After(opens):
		return problem.Refuse(problem.ClassUsage, "bad-time", "", "the ballot is to open on %s, which is not earlier", problem.TimeInZone(s.Opens, s.Zone))
	}
	p.warnOfEnd(now, s.Zone)
	p.payload, err = now.Payload(s.ID)
	if now.Closes != before.Closes {
		p.changes("the planned end is %s; every reader can see that it was moved, and when", problem.TimeInZone(now.Closes, s.Zone))
	}
	if was, parsing := time.Parse(time.RFC3339, before.Closes); parsing == nil && end.Before(was) && s.word.Opened != nil {
		p.warnOfRisk(ShortensVoting, "people were told that they could vote until %s, which is %s later", problem.TimeInZone(before.Closes, s.Zone), Span(was.Sub(end)))
	}
	if now.Autoclose {
		p.changes("this node ends the voting then by itself, and closes the ballot; it has to run")
	} else {
		p.changes("voting goes on until you end it")
		p.next("when time is up, announce the end", problem.AnnounceClosing)
	}
	return err
}

// endWords describes a planned end.
func (s *ballotState) endWords(plan election.Schedule) string {
	words := problem.TimeInZone(plan.Closes, s.Zone)
	if plan.Closes == "" {
		words = "no time"
	}
	if plan.Autoclose {
		words += ", and this node ends it by itself"
	}
	return words
}
