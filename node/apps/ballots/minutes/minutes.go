// Package minutes arranges the proceedings of a meeting as its minutes tell them: a section for each
// item of the agenda, with its amendments, run-offs and notes. Package public puts them into words.
//
// This package is internal to pyvnode, and can change with every release.
package minutes

import (
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
)

// Section is an item of the agenda. Without a Number, it holds notes on the meeting as a whole.
type Section struct {
	Number string
	Title  string // empty if the item was never published, and the agenda is not at hand

	Discussion []string // the secretary's notes, in paragraphs
	Events     []Event  // in the order in which they happened

	Moved     *ballots.BallotDraft    // the motion before its amendments; nil without any
	Movers    ballots.ItemParticulars // of Moved
	Undecided bool                    // the meeting ended without a vote on the motion itself
}

// IsRunOff reports whether a vote of the section is a run-off: an election that follows an earlier one.
// Its other votes with a derived number are amendments.
func (s *Section) IsRunOff(v *Vote) bool {
	isElection := slices.ContainsFunc(v.Definition.Questions, func(q ballots.DraftQuestion) bool { return !q.Motion })
	return isElection && v.Number != s.Number
}

// HasResultFor reports whether a vote's item was counted in the end, so that an attempt that was stopped
// need not quote the motion as well.
func (s *Section) HasResultFor(v *Vote) bool {
	return slices.ContainsFunc(s.Events, func(e Event) bool {
		return e.Vote != nil && e.Vote.Number == v.Number && e.Vote.Tally != nil
	})
}

// Event is a vote or, if Vote is nil, a published note of the chair.
type Event struct {
	Vote *Vote
	Note string
}

// Vote is an item that was opened.
type Vote struct {
	*election.ItemSummary
	ballots.SummaryItem
	Names ballots.ItemParticulars
}

// Arrange returns the sections in the order in which the meeting took them. With names, which may be
// nil, it adds the secretary's notes and the items without a vote.
func Arrange(s *ballots.Summary, names *ballots.MeetingNames) []*Section {
	o := outline{summary: s}
	if names != nil {
		o.names = *names
	}

	notes := s.Document.Meeting.Notes
	placed := 0
	for i, item := range s.Items {
		o.addNotes(notes[placed:item.NotesBefore])
		placed = item.NotesBefore
		o.addVote(&Vote{ItemSummary: &s.Document.Items[i], SummaryItem: item})
	}
	o.addNotes(notes[placed:])
	o.addAgenda()
	o.addDiscussion()
	return o.sections
}

type outline struct {
	summary  *ballots.Summary
	names    ballots.MeetingNames
	sections []*Section
}

// mainNumber returns the number of the item from which an amendment or run-off derives: 4 for 4a.
func mainNumber(number string) string { return strings.TrimRight(number, "abcdefghijklmnopqrstuvwxyz") }

// index returns the position of an item's section, or -1.
func (o *outline) index(number string) int {
	return slices.IndexFunc(o.sections, func(s *Section) bool { return s.Number != "" && s.Number == mainNumber(number) })
}

// section returns an item's section, which it appends if necessary.
func (o *outline) section(number string) *Section {
	if i := o.index(number); i >= 0 {
		return o.sections[i]
	}
	s := &Section{Number: mainNumber(number)}
	o.sections = append(o.sections, s)
	return s
}

func (o *outline) addNotes(notes []string) {
	for _, note := range notes {
		number, text := ballots.ParseNote(note, o.summary.Language)
		s := o.section(number)
		s.Events = append(s.Events, Event{Note: text})
	}
}

func (o *outline) addVote(v *Vote) {
	v.Names = o.names.Items[v.Definition.UUID]

	number, title := v.Number, v.Title
	if v.Moved != nil {
		number, title = v.Moved.Number, v.Moved.Title
	}
	s := o.section(number)
	if s.Title == "" {
		s.Title = title
	}
	if s.Moved == nil && v.Moved != nil {
		s.Moved = v.Moved
		s.Movers = o.names.Items[v.Moved.UUID]
	}
	s.Undecided = o.summary.Ended && v.Moved != nil
	s.Events = append(s.Events, Event{Vote: v})
}

// addAgenda adds what only the office knows. An item that left no trace in the ledger goes before the
// one that follows it on the agenda.
func (o *outline) addAgenda() {
	next := len(o.sections)
	for _, item := range slices.Backward(o.names.Agenda) {
		if i := o.index(item.Number); i >= 0 {
			next = i
		} else {
			o.sections = slices.Insert(o.sections, next, &Section{Number: mainNumber(item.Number)})
		}

		s := o.sections[next]
		if item.Number != s.Number {
			continue
		}
		if s.Title == "" {
			s.Title = item.Draft.Title
		}
		if item.Phase == ballots.ItemWaiting {
			s.Undecided = o.summary.Ended
		}
	}
}

// addDiscussion adds the secretary's notes: first those on a motion, then those on its amendments.
func (o *outline) addDiscussion() {
	for _, item := range o.names.Agenda {
		s := o.section(item.Number)
		notes := o.names.Items[item.ID].Notes.Paragraphs()
		if item.Number == s.Number {
			s.Discussion = append(notes, s.Discussion...)
		} else {
			s.Discussion = append(s.Discussion, notes...)
		}
	}
}
