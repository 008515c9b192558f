package public

import (
	"cmp"
	"context"
	"slices"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
	"pyvnode/node/problem"
	"pyvnode/node/text/locale"
	"pyvnode/node/web/published"
)

// meetingMinutes is the data of a meeting's minutes, which also serve as its printed certificate.
// Apart from times and signatures, it renders the summary.
type meetingMinutes struct {
	Page      string // as in [paperData]
	Network   *ledger.Genesis
	Status    *ballots.BallotStatus
	Summary   *ballots.Summary
	Items     []minutedItem
	LastNotes []string              // those after the last item
	Names     *ballots.MeetingNames // nil in the public copy
	Signers   []signer
	Certified bool
}

// minutedItem is an item of a meeting, with its result if it has one.
type minutedItem struct {
	*election.ItemSummary
	ballots.SummaryItem
	Results []shownQuestion
	Asked   []published.Question // instead of Results, if it has none
	Notes   []string             // those since the previous item
	AsMoved *movedMotion         // the motion that it amends, unless the minutes have shown that already
	Names   ballots.ItemParticulars
	// Undecided marks the last amendment to a motion on which the meeting ended without voting.
	Undecided bool
}

// movedMotion is a motion before its amendments.
type movedMotion struct {
	*ballots.BallotDraft
	Asked []published.Question
	Names ballots.ItemParticulars
}

// meetingMinutesPage is the name of the page that renders [meetingMinutes].
const meetingMinutesPage = "meetingminutes"

func newMeetingMinutes(ctx context.Context, e ballots.Reader, g *ledger.Genesis, status *ballots.BallotStatus, at string, p problem.Progress) (*meetingMinutes, error) {
	s, err := ballots.SummaryOf(ctx, e, ballots.BallotQuestion{Ballot: status.ID.String(), At: at}, p)
	if err != nil {
		return nil, err
	}
	m := &meetingMinutes{Network: g, Status: status, Summary: s, Certified: s.Certified()}
	notes, noted := s.Document.Meeting.Notes, 0
	shown := map[string]bool{} // by uuid
	for i, details := range s.Items {
		if details.Definition == nil { // the running node is still of release 0.2.0
			details.Definition = new(ballots.BallotDraft)
		}
		item := minutedItem{ItemSummary: &s.Document.Items[i], SummaryItem: details}
		if details.Tally != nil {
			item.Results = questionsShown(details.Tally)
			for n := range item.Results {
				item.Results[n].Zone = cmp.Or(status.Definition.Zone, "UTC")
			}
		} else {
			item.Asked = published.Asked(details.Definition, status.Definition.Weights)
		}
		if d := details.Moved; d != nil && !shown[d.UUID] {
			item.AsMoved, shown[d.UUID] = &movedMotion{BallotDraft: d, Asked: published.Asked(d, d.Weights)}, true
		}
		shown[details.Definition.UUID] = true
		item.Undecided = s.Ended && details.Moved != nil && !returnsTo(s.Items[i+1:], details.Moved.UUID)
		item.Notes, noted = notes[noted:details.NotesBefore], details.NotesBefore
		m.Items = append(m.Items, item)
	}
	m.LastNotes = notes[noted:]
	for _, o := range s.Signers {
		m.Signers = append(m.Signers, signer{o, slices.Contains(s.Signed, o), slices.Contains(s.Differ, o)})
	}
	return m, nil
}

// returnsTo reports whether any of the items is a motion, given by its uuid, or an amendment to it.
func returnsTo(items []ballots.SummaryItem, motion string) bool {
	return slices.ContainsFunc(items, func(i ballots.SummaryItem) bool {
		return i.Definition != nil && i.Definition.UUID == motion || i.Moved != nil && i.Moved.UUID == motion
	})
}

// HasSecretItem reports whether any vote of the meeting was secret.
func (m *meetingMinutes) HasSecretItem() bool {
	return slices.ContainsFunc(m.Items, func(i minutedItem) bool { return i.Secret })
}

// NamedMinutes is like [Paper] for the office's copy of a meeting's minutes. The public site never
// serves it.
func NamedMinutes(
	ctx context.Context, e ballots.Reader, g *ledger.Genesis, q ballots.BallotQuestion, names *ballots.MeetingNames, tag language.Tag, p problem.Progress,
) ([]byte, error) {
	s, err := e.Status(ctx, ballots.BallotQuestion{Ballot: q.Ballot}, p)
	if err != nil {
		return nil, err
	}
	m, err := newMeetingMinutes(ctx, e, g, s, q.At, p)
	if err != nil {
		return nil, err
	}
	m.Names = names
	for i := range m.Items {
		item := &m.Items[i]
		item.Names = names.Items[item.Definition.UUID]
		if item.AsMoved != nil {
			item.AsMoved.Names = names.Items[item.AsMoved.UUID]
		}
	}
	return printPaper(g, meetingMinutesPage, m, cmp.Or(tag, locale.Spoken(s.Language), language.English))
}
