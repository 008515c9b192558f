package meetings

import (
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/console/ballotform"
	"pyvnode/node/frontend/web"
)

// newMeetingPage returns the data of the form for a new meeting, without the form's values.
func (h *Handlers) newMeetingPage(x *web.Exchange) (*ballotform.Page, error) {
	data, err := h.Editor.NewPage(x)
	if err != nil {
		return nil, err
	}
	data.Stored.Meeting = &ballots.DraftMeeting{Recorded: !data.CanSeal}
	return data, nil
}

func (h *Handlers) showNewMeeting(x *web.Exchange) error {
	data, err := h.newMeetingPage(x)
	if err != nil {
		return err
	}
	return h.Editor.ShowMeetingForm(x, data)
}

func (h *Handlers) submitNewMeeting(x *web.Exchange) error {
	data, err := h.newMeetingPage(x)
	if err != nil {
		return err
	}
	return h.Editor.SubmitMeetingForm(x, data)
}
