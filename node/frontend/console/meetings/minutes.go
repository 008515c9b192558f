package meetings

import (
	"slices"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/web"
)

// minutesData is the data of the page "minutes".
type minutesData struct {
	ballotpage.Minutes
	Form   *web.Form // the names and notes; nil unless the user can read them
	Locked bool      // the vault is locked
	Saved  bool
}

// ShowMinutes shows a meeting's results and minutes.
func (h *Handlers) ShowMinutes(x *web.Exchange, b ballotpage.View) (err error) {
	data := minutesData{Saved: x.URL.Query().Has("saved")}
	if b.Registers() {
		if data.Form, err = h.particularsForm(x, b); err != nil {
			return err
		}
		data.Locked = data.Form == nil
	}
	return h.showMinutesWith(x, b, data)
}

func (h *Handlers) showMinutesWith(x *web.Exchange, b ballotpage.View, data minutesData) (err error) {
	if !b.Officer { // the agenda is private
		b.Meeting.Agenda = slices.DeleteFunc(b.Meeting.Agenda, func(item ballots.AgendaItem) bool { return item.Ballot == nil })
	}
	data.Minutes = ballotpage.Minutes{View: b, PublicPage: h.Ballots.ResultPage(b), OwnLink: h.Ballots.ResultLink(x, b)}
	if data.Summary, err = h.Ballots.SummaryOf(x, b); err != nil {
		return err
	}
	return x.ShowPageAs(data.Form.Status(), "minutes", data)
}
