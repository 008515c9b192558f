package ballots

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Attendees implements [Meetings].
func (o *OfficeReader) Attendees(ctx context.Context, q AttendeesQuestion, p problem.Progress) ([]Attendee, error) {
	o, err := o.holder(ctx, q.Meeting, p)
	if err != nil {
		return nil, err
	}
	b, err := o.findMeeting(ctx, q.Meeting)
	if err != nil {
		return nil, err
	}
	m, err := o.loadLog(ctx, b)
	if err == nil {
		err = o.loadAgenda(m)
	}
	if err != nil {
		return nil, err
	}
	i := 0
	if q.Card != nil {
		if i = slices.IndexFunc(m.members, func(r member) bool { return r.Card == *q.Card }); i < 0 {
			return []Attendee{}, nil
		}
	}
	all, err := o.attendees(ctx, m)
	if err == nil && q.Card != nil {
		all = all[i : i+1]
	}
	return all, err
}

// attendees describes the members of a meeting, in their order.
func (o *OfficeReader) attendees(ctx context.Context, m *sitting) ([]Attendee, error) {
	all, byID := make([]Attendee, len(m.members)), make(map[string]*Attendee, len(m.members))
	for i, r := range m.members {
		all[i] = Attendee{
			VoterID: r.VoterID,
			Commit:  r.Commit,
			Weight:  r.Weight,
			Proxy:   m.Holder(r.Registration),
			Present: r.present,
			Queued:  r.queued,
		}
		byID[r.VoterID] = &all[i]
	}
	for i := range all {
		if holder := byID[all[i].Proxy]; holder != nil {
			holder.Holds++
		}
	}
	err := o.tallies.Meeting(ctx, m.ID, func(log *election.MeetingLog) {
		for i := range all {
			a := &all[i]
			a.Came, a.RepresentedBy = log.Came(a.VoterID)
			a.Holders = log.Holders(a.VoterID)
			switch {
			case !m.members[i].queued:
			case a.Proxy == "":
				a.Came = true
			case a.Proxy != a.RepresentedBy:
				a.RepresentedBy = a.Proxy
				a.Holders = append(a.Holders, a.Proxy)
			}
		}
	})
	if err != nil {
		return nil, err
	}
	checkIns, err := o.tallies.CheckIns(ctx, m.ID)
	if err != nil {
		return nil, err
	}
	for _, c := range checkIns {
		if a := byID[c.VoterID]; a != nil {
			a.Signed, a.SharedDevice = c.Present, c.SharedDevice
		}
	}
	open := m.openItem()
	if open == nil {
		return all, nil
	}
	roll, err := o.tallies.Registrations(ctx, open.Definition.ID, "")
	for i := range roll {
		if r, a := &roll[i], byID[roll[i].VoterID]; a != nil && r.Class != election.OffRoll {
			a.OnRoll, a.Voted = true, a.Voted || (r.Decides && r.Stands == election.ActionCast)
		}
	}
	return all, err
}

// Attend implements [Meetings].
func (o *Office) Attend(ctx context.Context, a Attending, p problem.Progress) (*MeetingStatus, error) {
	var warnings []string
	err := o.asOffice(ctx, a.Meeting, p, func(m *sitting) error {
		a.In = m.voterIDs(a.In)
		a.Out = m.voterIDs(a.Out)
		a.Undo = m.voterIDs(a.Undo)
		changes, err := m.staffChanges(&a)
		if err != nil {
			return err
		}
		warnings = m.repeatedCheckIns(a.In)
		if err := o.undoArrivals(m, a.Undo); err != nil {
			return err
		}
		if m.openItem() == nil {
			maps.DeleteFunc(changes, func(_ string, c presence) bool { return c.present })
			if err := o.setArrivals(m, slices.Concat(m.agenda.Arrivals.Voters, a.In)); err != nil {
				return err
			}
		}
		return o.overrule(ctx, m, changes)
	})
	if err == nil {
		err = o.asOffice(ctx, a.Meeting, p, func(m *sitting) error { return o.admitArrivals(ctx, m) })
	}
	if err != nil {
		return nil, err
	}

	s, err := o.Meeting(ctx, MeetingQuestion{Meeting: a.Meeting}, p)
	if err != nil {
		return nil, err
	}
	s.Warnings = append(s.Warnings, warnings...)
	return s, nil
}

// overrule writes the changes that staff made. It answers those members' own statements too, or one of
// them could later undo a change.
func (o *Office) overrule(ctx context.Context, m *sitting, changes map[string]presence) error {
	if len(changes) == 0 {
		return nil
	}
	unanswered, err := o.unanswered(ctx, m)
	if err != nil {
		return err
	}
	for _, c := range unanswered {
		if change, ok := changes[c.VoterID]; ok {
			change.statement = c.Statement
			changes[c.VoterID] = change
		}
	}
	return o.writeAttendance(ctx, m, changes)
}

// awaitedVotes counts the members present who can vote in the open item, and have not.
func awaitedVotes(all []Attendee) (n int) {
	for _, a := range all {
		if a.OnRoll && a.Present && !a.Voted {
			n++
		}
	}
	return n
}

// presence is a member's wanted state, and the statement of theirs that it answers, if any.
type presence struct {
	present   bool
	statement ledger.Hash
	force     bool // write it even if a proxy hides the member's own state
}

// voterIDs replaces each short registration ID, as lists of voters show it, with that member's voter ID.
// Other names stay as they are.
func (m *sitting) voterIDs(names []string) []string {
	byName := make(map[string]string, 2*len(m.members))
	for _, r := range m.members {
		byName[r.ID.String()[:records.ShortVoter]] = r.VoterID
	}
	for _, r := range m.members { // A voter ID wins over a short ID that looks the same.
		byName[r.VoterID] = r.VoterID
	}

	ids := make([]string, len(names))
	for i, name := range names {
		ids[i] = cmp.Or(byName[name], name)
	}
	return ids
}

// staffChanges validates a request, and returns its arrivals and departures by voter ID.
func (m *sitting) staffChanges(a *Attending) (map[string]presence, error) {
	if err := m.mustBeOpen(); err != nil {
		return nil, err
	}
	holders := make(map[string]string, len(m.members))
	for _, r := range m.members {
		holders[r.VoterID] = m.Holder(r.Registration)
	}
	changes := map[string]presence{}
	for i, id := range slices.Concat(a.In, a.Out, a.Undo) {
		holder, known := holders[id]
		before, twice := changes[id]
		undoes := i >= len(a.In)+len(a.Out)
		switch arrives := i < len(a.In); {
		case !known:
			return nil, problem.Refuse(problem.ClassNotFound, "not-registered", "see who is registered", "no member has the voter ID %q", record.Shorten(id)).
				Try(problem.ListVoters, m.short())
		case holder != "":
			return nil, problem.Refuse(problem.ClassFailure, "represented", "check the holder in or out; or end the proxy, with a new card",
				"voter %s has given a proxy to voter %s, and is present whenever that voter is", id, holder).Try(problem.VoteInPerson, m.short(), id)
		case undoes && twice:
			return nil, problem.Refuse(problem.ClassUsage, "usage", "",
				"voter %s cannot be checked in or out while their check-in is undone", id)
		case undoes: // see undoArrivals
		case twice && before.present != arrives:
			return nil, problem.Refuse(problem.ClassUsage, "usage", "", "voter %s cannot both arrive and leave", id)
		default:
			changes[id] = presence{present: arrives}
		}
	}
	return changes, nil
}

// unanswered returns the members' statements that the office has not acted on.
func (o *OfficeReader) unanswered(ctx context.Context, m *sitting) ([]election.CheckIn, error) {
	all, err := o.tallies.CheckIns(ctx, m.ID)
	if err != nil {
		return nil, err
	}
	err = o.tallies.Meeting(ctx, m.ID, func(log *election.MeetingLog) {
		all = slices.DeleteFunc(all, func(c election.CheckIn) bool { return log.Answered(c.Statement) })
	})
	return all, err
}

// answerCheckIns turns the members' new statements into attendance, and reports whether there were any.
func (o *Office) answerCheckIns(ctx context.Context, m *sitting) (bool, error) {
	if m.staffOnly() {
		return false, nil
	}
	unanswered, err := o.unanswered(ctx, m)
	if err != nil || len(unanswered) == 0 {
		return false, err
	}
	changes := map[string]presence{}
	for _, c := range unanswered {
		changes[c.VoterID] = presence{present: c.Present, statement: c.Statement}
	}
	return true, o.writeAttendance(ctx, m, changes)
}

// writeAttendance writes the attend records for changes by voter ID, which replace queued check-ins.
func (o *Office) writeAttendance(ctx context.Context, m *sitting, changes map[string]presence) error {
	const overhead, perVoter = 1024, election.MaxName + 80 // bytes
	if err := o.flushDeparting(ctx, m, changes); err != nil {
		return err
	}

	queued := slices.DeleteFunc(slices.Clone(m.agenda.Arrivals.Voters), func(id string) bool {
		_, changed := changes[id]
		return changed
	})
	moves := map[string]bool{}
	for _, r := range m.members {
		recorded := r.present && !r.queued
		c, ok := changes[r.VoterID]
		differs := ok && c.present != recorded
		// A member who has given a proxy comes and goes with its holder.
		if c.force || (differs && m.Holder(r.Registration) == "") {
			moves[r.VoterID] = true
		} else if ok && c.statement.IsZero() {
			delete(changes, r.VoterID)
		}
	}
	most := min(election.MaxAttend, max(1, (o.reader.Genesis().RecordLimit()-overhead)/perVoter))
	for ids := range slices.Chunk(slices.Sorted(maps.Keys(changes)), most) {
		a := &election.Attend{Meeting: m.ID}
		for _, id := range ids {
			c := changes[id]
			if moves[id] && c.present {
				a.In = append(a.In, id)
			} else if moves[id] {
				a.Out = append(a.Out, id)
			}
			if !c.statement.IsZero() {
				a.Answers = append(a.Answers, c.statement)
			}
		}
		payload, err := a.Payload()
		if err == nil {
			err = o.put(ctx, payload)
		}
		if err != nil {
			return err
		}
	}
	return o.setArrivals(m, queued)
}
