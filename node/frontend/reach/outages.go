package reach

import (
	"context"
	"slices"
	"time"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/health"
)

const (
	// minOutage is the shortest outage that is reported, except at a deadline. It exceeds the time
	// between two checks.
	minOutage = 3 * time.Minute
	// maxLateness is how long a running node takes at most to notice a deadline.
	maxLateness = 5 * time.Second
	// maxOutages is how many outages are kept.
	maxOutages = 200
)

// Outage is a time during a vote in which voters could not reach the voting page.
type Outage struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
	// Asleep means that the machine was asleep or the node stopped. Otherwise the address failed its test.
	Asleep bool `json:"asleep,omitempty"`
	// AtDeadline means that a deadline passed during the outage.
	AtDeadline bool `json:"at_deadline,omitempty"`
}

// uptime is the stored record of outages. It uses the wall clock, because the monotonic one stops
// while a machine sleeps.
type uptime struct {
	// Seen is when the node last ran. To spare the disk, it advances only while a ballot is open.
	Seen    time.Time `json:"seen,omitzero"`
	Outages []Outage  `json:"outages,omitempty"`
}

// add records an outage, or extends the last one.
func (u *uptime) add(o Outage) {
	if n := len(u.Outages); n > 0 {
		if last := &u.Outages[n-1]; last.Asleep == o.Asleep && !o.From.After(last.Until) {
			if o.From.Before(last.From) {
				last.From = o.From
			}
			last.Until = o.Until
			last.AtDeadline = last.AtDeadline || o.AtDeadline
			return
		}
	}
	u.Outages = append(u.Outages, o)
	u.Outages = u.Outages[max(0, len(u.Outages)-maxOutages):]
}

// noteUptime records whether voters could vote since the last check.
func (s *Service) noteUptime(a *health.Address, voting bool, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	u := &s.state.Uptime
	if a.Kind == "" {
		s.checked = time.Time{}
		u.Seen = time.Time{}
		return
	}

	now = now.Round(0)
	voting = voting || s.state.Voting != "" // a ballot may have closed by itself on waking
	switch {
	case !voting || s.checked.IsZero():
	case s.sleptLocked(now):
		u.add(Outage{From: s.checked, Until: now, Asleep: true})
	case a.Problem != nil:
		u.add(Outage{From: s.checked, Until: now})
	}

	s.checked = now
	if voting || u.Seen.IsZero() {
		u.Seen = now
	}
}

// CheckDeadline implements [ballots.Outages]. The regular tests are minutes apart, so it tests the
// address again.
func (s *Service) CheckDeadline(ctx context.Context, deadline, noticed time.Time) {
	justBefore := deadline.Add(-time.Second)
	if len(s.Outages(justBefore, deadline)) > 0 {
		return
	}

	s.mu.Lock()
	asleep := s.started.IsZero() || s.started.After(deadline) || noticed.Sub(deadline) > maxLateness
	atPartner := s.isAtPartnerLocked()
	from := s.checked
	s.mu.Unlock()

	if asleep && atPartner { // Without any address, voters send their votes to the node itself.
		return
	}
	if !asleep && s.worksNow(ctx) {
		return
	}
	if from.IsZero() || from.After(justBefore) {
		from = justBefore
	}

	s.mu.Lock()
	s.state.Uptime.add(Outage{From: from, Until: time.Now().Round(0), Asleep: asleep, AtDeadline: true})
	s.mu.Unlock()
	s.wakeUp() // to save the outage
}

// worksNow tests the address, and reports whether it has no problem.
func (s *Service) worksNow(ctx context.Context) bool {
	s.refresh(ctx)
	s.test(ctx, false)
	return s.Status().Problem == nil
}

// isAtPartnerLocked reports whether voters use a partner's address, which works without this node.
func (s *Service) isAtPartnerLocked() bool {
	return s.address.Via != "" && !s.state.Offers[s.viaLocked().String()].Forwards
}

// neededLocked reports whether voters depend on this node's address.
func (s *Service) neededLocked() bool { return !s.isAtPartnerLocked() && !s.checked.IsZero() }

// sleptLocked reports whether the node has missed its checks, and voters depend on it.
func (s *Service) sleptLocked(now time.Time) bool {
	return s.neededLocked() && now.Sub(s.checked) >= minOutage
}

// LostTime returns the length of the outages in a period of voting, since the deadline was last
// moved. The end of an outage is noticed late, so an outage that began before the move counts only if
// it went on for long enough afterwards, or until the new deadline.
func (s *Service) LostTime(p ballots.Period) (total time.Duration) {
	for _, o := range s.Outages(p.Opened, p.Until) {
		if o.From.After(p.Moved) {
			total += o.Until.Sub(o.From)
		} else if rest := o.Until.Sub(p.Moved); rest >= minOutage || (p.Over && o.Until.Equal(p.Until)) {
			total += rest
		}
	}
	return total
}

// Outages returns the outages in a period of voting, oldest first, and cut to that period.
func (s *Service) Outages(from, until time.Time) (within []Outage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := uptime{Outages: slices.Clone(s.state.Uptime.Outages)}
	if now := time.Now(); s.sleptLocked(now) { // the machine has only just woken up
		all.add(Outage{From: s.checked, Until: now, Asleep: true})
	}

	for _, o := range all.Outages {
		reportable := o.Until.Sub(o.From) >= minOutage || o.AtDeadline
		overlapsPeriod := o.Until.After(from) && o.From.Before(until)
		if !reportable || !overlapsPeriod {
			continue
		}
		if o.From.Before(from) {
			o.From = from
		}
		if o.Until.After(until) {
			o.Until = until
		}
		within = append(within, o)
	}
	return within
}
