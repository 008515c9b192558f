package public

import (
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
	"pyvnode/node/problem"
)

// meetingMinutes is the data of a meeting's minutes, which also serve as its printed certificate.
// Apart from times and signatures, it renders the summary.
type meetingMinutes struct {
	Page      string // as in [paperData]
	Network   *ledger.Genesis
	Status    *ballots.BallotStatus
	Summary   *ballots.Summary
	Items     []minutedItem
	Signers   []signer
	Certified bool
}

// minutedItem is an item of a meeting, with its result if it has one.
type minutedItem struct {
	*election.ItemSummary
	ballots.SummaryItem
	Results []shownQuestion
}

// meetingMinutesPage is the name of the page that renders [meetingMinutes].
const meetingMinutesPage = "meetingminutes"

func newMeetingMinutes(ctx context.Context, e ballots.Reader, g *ledger.Genesis, status *ballots.BallotStatus, at string, p problem.Progress) (*meetingMinutes, error) {
	s, err := ballots.SummaryOf(ctx, e, ballots.BallotQuestion{Ballot: status.ID.String(), At: at}, p)
	if err != nil {
		return nil, err
	}
	m := &meetingMinutes{Network: g, Status: status, Summary: s, Certified: s.Certified()}
	for i, details := range s.Items {
		item := minutedItem{ItemSummary: &s.Document.Items[i], SummaryItem: details}
		if details.Tally != nil {
			item.Results = questionsShown(details.Tally)
		}
		m.Items = append(m.Items, item)
	}
	for _, o := range s.Signers {
		m.Signers = append(m.Signers, signer{o, slices.Contains(s.Signed, o), slices.Contains(s.Differ, o)})
	}
	return m, nil
}

// HasSecretItem reports whether any vote of the meeting was secret.
func (m *meetingMinutes) HasSecretItem() bool {
	return slices.ContainsFunc(m.Items, func(i minutedItem) bool { return i.Secret })
}
