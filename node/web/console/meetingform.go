package console

import (
	"cmp"
	"math"
	"strconv"

	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
	"pyvnode/node/web"
)

// votesAllSecret is the choice of a meeting in which every item must be a secret ballot.
const votesAllSecret = "all-secret"

// newMeetingPage returns the data of the form for a new meeting, without the form's values.
func (c *console) newMeetingPage(x *web.Exchange) (*defineData, error) {
	data, err := c.newDefinePage(x)
	if err != nil {
		return nil, err
	}
	data.Stored.Meeting = &ballots.DraftMeeting{Recorded: !data.CanSeal}
	return data, nil
}

func (c *console) showNewMeeting(x *web.Exchange) error {
	data, err := c.newMeetingPage(x)
	if err != nil {
		return err
	}
	return c.showMeetingForm(x, data)
}

func (c *console) submitNewMeeting(x *web.Exchange) error {
	data, err := c.newMeetingPage(x)
	if err != nil {
		return err
	}
	return c.submitMeetingForm(x, data)
}

// showMeetingForm shows the settings of a new or amended meeting.
func (c *console) showMeetingForm(x *web.Exchange, data *defineData) error {
	header, err := newRecordHeader()
	if err != nil {
		return err
	}
	data.Form, data.Fresh = formOfDraft(data.Stored), true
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
		values.Set("votes", votesSecret)
	}
	if values["trustee"] = m.Trustees; len(m.Trustees) == 0 {
		for _, p := range data.Trustees() {
			values.Add("trustee", p.Origin.String())
		}
	}
	return data.show(x)
}

func (c *console) submitMeetingForm(x *web.Exchange, data *defineData) error {
	data.Form = x.TypedForm()
	if draft := readMeeting(x, data); !data.Form.Failed() {
		return c.saveDraft(x, data, draft)
	}
	return data.show(x)
}

// readMeeting returns the meeting that the form describes, and records errors at their fields.
func readMeeting(x *web.Exchange, page *defineData) *ballots.BallotDraft {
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
