package ballotform

import (
	"cmp"
	"math"
	"strconv"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// votesAllSecret is the choice of a meeting in which every item must be a secret ballot.
const votesAllSecret = "all-secret"

// ShowMeetingForm shows the settings of a new or amended meeting.
func (e *Editor) ShowMeetingForm(x *web.Exchange, data *Page) error {
	header, err := site.NewRecordHeader()
	if err != nil {
		return err
	}
	data.Form, data.Fresh = FormOfDraft(data.Stored), true
	values, m := data.Form.Values, data.Stored.Meeting
	values.Set("header", header.String())
	values.Set("threshold", formNumber(m.Threshold))
	if m.Quorum > 0 {
		values.Set("quorum", strconv.FormatInt(m.Quorum, 10))
	}
	switch {
	case m.Secret:
		values.Set("votes", votesAllSecret)
	case !m.Recorded:
		values.Set("votes", VotesSecret)
	}
	if values["trustee"] = m.Trustees; len(m.Trustees) == 0 {
		for _, p := range data.Trustees() {
			values.Add("trustee", p.Origin.String())
		}
	}
	return data.Show(x)
}

// SubmitMeetingForm saves a meeting, or shows its form again with the errors.
func (e *Editor) SubmitMeetingForm(x *web.Exchange, data *Page) error {
	data.Form = x.TypedForm()
	if draft := readMeeting(x, data); !data.Form.Failed() {
		return e.saveDraft(x, data, draft)
	}
	return data.Show(x)
}

// readMeeting returns the meeting that the form describes, and records errors at their fields.
func readMeeting(x *web.Exchange, page *Page) *ballots.BallotDraft {
	r, stored := draftReader{page.Form, x}, page.Stored
	votes := cmp.Or(r.Value("votes"), votesRecorded)
	m := &ballots.DraftMeeting{Quorum: int64(r.number("quorum", 0, math.MaxInt32)), Secret: votes == votesAllSecret, Recorded: votes == votesRecorded}
	d := &ballots.BallotDraft{
		Meeting: m, Language: r.Value("language"), Weights: r.checked("weights"), Test: r.checked("test"),
		Contact: r.line("contact", election.MaxLabel, stored.Contact), Proxies: r.number("proxies", 0, election.MaxProxies),
	}
	if d.Title = r.line("title", election.MaxLabel, stored.Title); d.Title == "" {
		r.fail("title", "define.no-title")
	}
	r.times(d, stored)
	if !m.Recorded {
		m.Trustees, m.Threshold = r.trustees(stored.Meeting.Trustees, page.Sole)
	}
	return d
}
