package ballots

import (
	"fmt"
	"strings"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// parseTime reads a time that an officer typed, and returns it in RFC 3339; empty stays empty. The
// warning is set if daylight saving skips or repeats that time.
func parseTime(text, zoneName string) (parsed, warning string, err error) {
	if text == "" {
		return "", "", nil
	}
	if _, err := time.Parse(time.RFC3339, text); err == nil {
		return inZone(text, zoneName), "", nil
	}
	zone, err := time.LoadLocation(zoneName)
	if err != nil {
		return "", "", fmt.Errorf("this machine knows no time zone %q: want one such as Europe/Madrid, or times such as 2026-12-01T08:00:00+01:00", record.Shorten(zoneName))
	}
	if zoneName == "" {
		return "", "", fmt.Errorf("%q: want 2026-12-01T08:00:00+01:00, or 2026-12-01 08:00 with a zone such as Europe/Madrid", record.Shorten(text))
	}
	local := strings.Replace(text, "T", " ", 1) // browsers send the T
	for _, layout := range []string{"2006-01-02 15:04", time.DateTime} {
		typed, err := time.Parse(layout, local)
		if err != nil {
			continue
		}
		at := time.Date(typed.Year(), typed.Month(), typed.Day(), typed.Hour(), typed.Minute(), typed.Second(), 0, zone)
		parsed = at.Format(time.RFC3339)
		switch {
		case at.Format(time.DateTime) != typed.Format(time.DateTime):
			warning = fmt.Sprintf("%s does not exist in %s, because daylight saving skips it; %s is used instead", local, zoneName, at.Format("2006-01-02 15:04"))
		case isRepeated(at):
			warning = fmt.Sprintf("%s occurs twice in %s, because daylight saving ends; %s is used", local, zoneName, parsed)
		}
		return parsed, warning, nil
	}
	return "", "", fmt.Errorf("%q is not a time: want 2026-12-01 08:00 or 2026-12-01T08:00:00+01:00", record.Shorten(text))
}

// isRepeated reports whether the local clock shows the same time at another instant.
func isRepeated(at time.Time) bool {
	_, offset := at.Zone()
	for _, nearby := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, other := at.Add(nearby).Zone()
		twin := at.Add(time.Duration(offset-other) * time.Second)
		if other != offset && twin.Format(time.DateTime) == at.Format(time.DateTime) {
			return true
		}
	}
	return false
}

// inZone converts an RFC 3339 time to a zone, if that zone is known. Pages and letters print the
// stored clock time beside the zone's name, so the two must agree.
func inZone(text, zoneName string) string {
	at, err := time.Parse(time.RFC3339, text)
	zone, unknown := time.LoadLocation(zoneName)
	if err != nil || unknown != nil || zoneName == "" {
		return text
	}
	return at.In(zone).Format(time.RFC3339)
}

// shortVoting is the time left before an automatic end below which the officer is warned.
const shortVoting = 10 * time.Minute

// warnOfEnd compares a planned end with the clock. Defining, amending, opening and rescheduling all
// call it.
func (p *recordPlan) warnOfEnd(plan election.Schedule, zone string) {
	end, err := time.Parse(time.RFC3339, plan.Closes)
	if err != nil {
		return
	}

	when := problem.TimeInZone(plan.Closes, zone)
	switch left := time.Until(end); {
	case left <= 0 && plan.Autoclose:
		p.warnOfRisk(ShortensVoting, "the planned end, %s, is over: as soon as the ballot is open and this node runs, it closes for good", when)
	case left <= 0:
		p.warns("the planned end, %s, is in the past", when)
	case left < shortVoting && plan.Autoclose:
		// The text must not change by the minute, because the console asks again if a warning has changed.
		p.warns("the ballot closes by itself in less than %s, on %s", Span(shortVoting), when)
	}
}

// checkEndAtOpening refuses to open a ballot that the running node would close before anybody could
// vote. Without a running node it only warns, so that a past paper vote can be entered.
func (o *OfficeReader) checkEndAtOpening(p *recordPlan, s *ballotState) error {
	plan := s.plan()
	if !o.live || PassedDeadline(plan).IsZero() {
		p.warnOfEnd(plan, s.Zone)
		return nil
	}

	fix := problem.MoveEnd
	if s.Rules() < election.StatutesRulesVersion {
		fix = problem.AmendBallot
	}
	return problem.Refuse(problem.ClassUsage, "bad-time", "set a later end, or turn off the automatic end",
		"the planned end, %s, is over, so the ballot would close by itself at once, for good",
		problem.TimeInZone(plan.Closes, s.Zone)).Try(fix, p.Ballot.Short())
}
