package meetings

import (
	"slices"

	"pyvnode/node/ballots"
	"pyvnode/node/web"
	"pyvnode/node/web/console/ballotpage"
)

// ShowMinutes shows a meeting's results and minutes.
func (h *Handlers) ShowMinutes(x *web.Exchange, b ballotpage.View) (err error) {
	if !b.Officer { // the agenda is private
		b.Meeting.Agenda = slices.DeleteFunc(b.Meeting.Agenda, func(item ballots.AgendaItem) bool { return item.Ballot == nil })
	}
	data := ballotpage.Minutes{View: b, PublicPage: h.Ballots.ResultPage(b)}
	if data.Summary, err = h.Ballots.SummaryOf(x, b); err != nil {
		return err
	}
	return x.ShowPage("minutes", data)
}
