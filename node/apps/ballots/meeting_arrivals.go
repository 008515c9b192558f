package ballots

import (
	"context"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
)

// arrivals holds the check-ins by staff that are not in the ledger yet. Written one by one, they
// would let anybody who watched the door, or knows the order of a roll call, match voter IDs to names.
type arrivals struct {
	Voters []string `json:"voters"` // sorted
	// NextAttend is the number that the meeting's next attend record had when the queue was saved. It
	// is 0 in the files of 0.9.0.
	NextAttend int `json:"next_attend,omitempty"`
}

// dropOverruled removes the members who were checked in or out after the queue was saved. That happens
// if the agenda comes from a backup, and other parties have returned newer records.
func (q *arrivals) dropOverruled(m *sitting) {
	overruled := map[string]bool{}
	for _, r := range m.members {
		if q.NextAttend > 0 && r.lastAttend >= q.NextAttend {
			overruled[r.VoterID] = true
		}
	}
	q.Voters = slices.DeleteFunc(slices.Clone(q.Voters), func(id string) bool { return overruled[id] })
	q.NextAttend = m.attends + 1
}

// loadAgenda adds the office's agenda to a meeting's state, and counts queued arrivals as present.
func (o *OfficeReader) loadAgenda(m *sitting) (err error) {
	m.agenda = &agenda{Version: agendaVersion}
	if !m.isOffice() {
		return nil
	}
	name := nameOf(m.Definition)
	load := o.meetings.agenda
	if m.closing != nil {
		load = o.meetings.read // another process may have replaced it with [EmptyAgenda]
	}
	if m.agenda, err = load(name.First()); err != nil {
		return err
	}

	queue := &m.agenda.Arrivals
	if m.closing != nil {
		queue.Voters = nil
	}
	queue.dropOverruled(m)

	a := &m.attendance
	for i := range m.members {
		r := &m.members[i]
		if _, queued := slices.BinarySearch(queue.Voters, m.CastBy(r.Registration)); !queued || r.present {
			continue
		}
		r.present, r.queued = true, true
		one := election.Amount{Number: 1, Weight: r.Weight}
		a.Present.Add(one)
		if m.Holder(r.Registration) != "" {
			a.ByProxy.Add(one)
		}
	}
	a.QuorumMet = a.MeetsQuorum(m.Weights)
	return nil
}

// setArrivals stores the queue, if it has changed. It sorts voters in place.
func (o *Office) setArrivals(m *sitting, voters []string) error {
	slices.Sort(voters)
	if voters = slices.Compact(voters); slices.Equal(voters, m.agenda.Arrivals.Voters) {
		return nil
	}
	m.agenda.Arrivals.Voters = voters
	return o.saveAgenda(m)
}

// repeatedCheckIns returns a warning for each of the voters who is already present. Staff who meant
// another member would otherwise undo this member's real check-in.
func (m *sitting) repeatedCheckIns(voters []string) (warnings []string) {
	arriving := make(map[string]bool, len(voters))
	for _, id := range voters {
		arriving[id] = true
	}
	for _, r := range m.members {
		if r.present && arriving[r.VoterID] {
			warnings = append(warnings, "voter "+r.VoterID+" was already checked in, so there is nothing to undo")
		}
	}
	return warnings
}

// undoArrivals drops the voters' queued check-ins without writing a record. It drops none of them
// unless all are queued.
func (o *Office) undoArrivals(m *sitting, voters []string) error {
	for _, r := range m.members {
		if r.queued || !slices.Contains(voters, r.VoterID) {
			continue
		}
		if r.present {
			return problem.Refuse(problem.ClassFailure, "not-queued", "check the member out, and add a note to the minutes",
				"the check-in of voter %s is already published, so it cannot be undone", r.VoterID)
		}
		return problem.Refuse(problem.ClassFailure, "not-queued", "if the minutes list the member by mistake, add a note to them",
			"voter %s is not checked in", r.VoterID)
	}

	undone := func(id string) bool { return slices.Contains(voters, id) }
	return o.setArrivals(m, slices.DeleteFunc(slices.Clone(m.agenda.Arrivals.Voters), undone))
}

// flushArrivals writes the queued check-ins.
func (o *Office) flushArrivals(ctx context.Context, m *sitting) error {
	changes := map[string]presence{}
	for _, id := range m.agenda.Arrivals.Voters {
		changes[id] = presence{present: true}
	}
	return o.overrule(ctx, m, changes)
}

// flushDeparting writes the queued check-ins by which departing members are present: their own, or
// their proxy holder's. Otherwise the ledger would never show that these members attended. The rest of
// the queue stays, because a small batch would identify the others.
func (o *Office) flushDeparting(ctx context.Context, m *sitting, changes map[string]presence) error {
	checkIns := map[string]presence{}
	for _, r := range m.members {
		if c, ok := changes[r.VoterID]; ok && !c.present && r.queued {
			checkIns[m.CastBy(r.Registration)] = presence{present: true}
		}
	}
	if len(checkIns) == 0 {
		return nil
	}

	if err := o.writeAttendance(ctx, m, checkIns); err != nil {
		return err
	}
	for i := range m.members {
		if r := &m.members[i]; checkIns[m.CastBy(r.Registration)].present {
			r.queued = false
		}
	}
	return nil
}

// settleAttendance writes the attendance that must precede a record about a meeting: the queue before
// its closing, and a member's departure before their proxy is granted or ended.
func (o *Office) settleAttendance(ctx context.Context, p *recordPlan) error {
	if !p.Ballot.IsMeeting || (p.Action != election.ActionClosing && !p.changesProxy) {
		return nil
	}
	m, err := o.loadSitting(ctx, p.Ballot.ID.String())
	switch {
	case err != nil || m.mustBeOpen() != nil:
		return err
	case p.changesProxy:
		return o.overrule(ctx, m, map[string]presence{p.Voter: {force: true}})
	}
	return o.flushArrivals(ctx, m)
}
