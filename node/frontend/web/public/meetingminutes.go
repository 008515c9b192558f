package public

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
	"pyvnode/node/apps/ballots/minutes"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/frontend/web/published"
)

// meetingMinutesPage is the name of the page that renders [meetingMinutes].
const meetingMinutesPage = "meetingminutes"

// maxQuotedWords is the length of the longest motion that the minutes quote. Longer ones are in the annex.
const maxQuotedWords = 50

// meetingMinutes is the data of a meeting's minutes, which also serve as its printed certificate.
type meetingMinutes struct {
	Page      string // as in [paperData]
	Network   *ledger.Genesis
	Status    *ballots.BallotStatus
	Summary   *ballots.Summary
	Names     *ballots.MeetingNames // nil in the public copy
	Signers   []signer
	Certified bool

	ResultProofs string // see [server.proofsOf]
}

func newMeetingMinutes(ctx context.Context, e ballots.Reader, g *ledger.Genesis, status *ballots.BallotStatus, at string, p problem.Progress) (*meetingMinutes, error) {
	s, err := ballots.SummaryOf(ctx, e, ballots.BallotQuestion{Ballot: status.ID.String(), At: at}, p)
	if err != nil {
		return nil, err
	}
	m := &meetingMinutes{Network: g, Status: status, Summary: s, Certified: s.Certified()}
	for _, o := range s.Signers {
		m.Signers = append(m.Signers, signer{o, slices.Contains(s.Signed, o), slices.Contains(s.Differ, o)})
	}
	return m, nil
}

// tallies returns the tally of each item, which is nil unless the item is counted.
func (m *meetingMinutes) tallies() (all []*ballots.Tally) {
	for _, item := range m.Summary.Items {
		all = append(all, item.Tally)
	}
	return all
}

// Sections returns the body of the minutes.
func (m *meetingMinutes) Sections() []*minutes.Section { return minutes.Arrange(m.Summary, m.Names) }

// Started returns the start that the secretary entered, or else that of the check-in.
func (m *meetingMinutes) Started() time.Time {
	zone := locale.Zone(m.Status.Definition.Zone)
	if m.Names != nil {
		if entered, err := time.ParseInLocation(ballots.StartLayout, m.Names.Started, zone); err == nil {
			return entered
		}
	}
	if m.Status.Opened == nil {
		return time.Time{}
	}
	return m.Status.Opened.Time.Time
}

// AlwaysQuorate reports whether there were votes, and each had a quorum.
func (m *meetingMinutes) AlwaysQuorate() bool {
	items := m.Summary.Document.Items
	return len(items) > 0 && !slices.ContainsFunc(items, func(i election.ItemSummary) bool { return !i.Attendance.QuorumMet })
}

// HasSecretItem reports whether any vote of the meeting was secret.
func (m *meetingMinutes) HasSecretItem() bool {
	return slices.ContainsFunc(m.Summary.Document.Items, func(i election.ItemSummary) bool { return i.Secret })
}

// HasAttestedItem reports whether any vote was by hands or on paper.
func (m *meetingMinutes) HasAttestedItem() bool {
	return slices.ContainsFunc(m.Summary.Document.Items, func(i election.ItemSummary) bool { return i.By != "" })
}

// Asked returns the questions of a motion or vote, without results.
func (m *meetingMinutes) Asked(d *ballots.BallotDraft) (all []minutedQuestion) {
	for _, q := range published.Asked(d, m.Status.Definition.Weights) {
		all = append(all, minutedQuestion{shownQuestion{Question: q}})
	}
	return all
}

// TallyOf returns the count of a vote, with its times in the meeting's zone. It is nil without a count.
func (m *meetingMinutes) TallyOf(v *minutes.Vote) *ballots.Tally {
	if v.Tally == nil {
		return nil
	}
	t, definition := *v.Tally, *v.Tally.Definition
	definition.Zone = m.Status.Definition.Zone
	t.Definition = &definition
	return &t
}

// Questions returns the questions of a vote, with their results if it was counted.
func (m *meetingMinutes) Questions(v *minutes.Vote) (all []minutedQuestion) {
	if v.Tally == nil {
		return m.Asked(v.Definition)
	}
	for _, q := range questionsShown(m.TallyOf(v)) {
		q.Announced = announce.InPast(q.Announced)
		all = append(all, minutedQuestion{q})
	}
	return all
}

// minutedQuestion is a question in the minutes. Its Result is nil unless it was counted.
type minutedQuestion struct{ shownQuestion }

// Quotation returns a motion's wording on one line, or "" if it is too long to quote.
func (q minutedQuestion) Quotation() string {
	words := strings.Fields(election.WordingOf(q.Ballot.Title, q.Text, q.Details, q.Amount != ""))
	if len(words) > maxQuotedWords && q.Details != "" {
		return ""
	}
	return strings.TrimSuffix(strings.Join(words, " "), ".")
}

// Votes returns the votes for the answer of a motion that has a role: for, against or abstain.
func (q minutedQuestion) Votes(role string) int64 {
	for _, o := range q.Figures.Options {
		if o.Role == role {
			return o.Votes
		}
	}
	return 0
}

// HasSpecialMajority reports whether winning takes more than a simple majority or a plurality.
func (q minutedQuestion) HasSpecialMajority() bool {
	simple := ballots.DraftThreshold{Of: election.OfForAndAgainst, More: [2]int64{1, 2}}
	return q.Threshold != nil && *q.Threshold != simple
}

// HasAnnexedWording reports whether the annex has text that the body leaves out.
func (q minutedQuestion) HasAnnexedWording() bool {
	if !q.Motion {
		return q.Details != ""
	}
	return q.Quotation() == "" || q.Ballot.Rewords != nil
}

// NeedsExplaining reports whether the annex has more to say than the figures in its table.
func (q minutedQuestion) NeedsExplaining() bool {
	hasRules := q.HasSpecialMajority() || q.Turnout != nil || q.Rule != "" || len(q.Lot) > 0
	wasSettled := len(q.Decisions)+len(q.LeftOut)+len(q.Unvoted) > 0 || q.Differs
	countNeedsExplaining := hasRules || wasSettled || len(q.Apart) > 0
	return q.HasAnnexedWording() || (q.Result != nil && countNeedsExplaining)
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
	return printPaper(g, meetingMinutesPage, m, cmp.Or(tag, locale.Spoken(s.Language), language.English))
}
