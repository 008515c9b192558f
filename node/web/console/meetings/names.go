package meetings

import (
	"bytes"

	"pyvnode/node/ballots"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/operations"
	"pyvnode/node/text/locale"
	"pyvnode/node/web"
	"pyvnode/node/web/console/ballotpage"
	"pyvnode/node/web/console/site"
	"pyvnode/node/web/public"
)

// namesData is the data of the page "minutesnames", the form for the place and names in the minutes.
type namesData struct {
	ballotpage.View
	Form *web.Form
}

// eachParticular calls visit with every field of that form and its stored text, which it may change.
func eachParticular(p *ballots.Particulars, agenda []ballots.AgendaItem, visit func(field string, text *string)) {
	visit("place", &p.Place)
	visit("chair", &p.Chair)
	visit("secretary", &p.Secretary)
	for _, item := range agenda {
		of := p.Items[item.ID]
		visit("mover-"+item.ID, &of.Mover)
		visit("seconder-"+item.ID, &of.Seconder)
		visit("tellers-"+item.ID, &of.Tellers)
		p.Items[item.ID] = of
	}
}

func (h *Handlers) showNames(x *web.Exchange) error {
	b, err := h.meetingOf(x, "minutes")
	if err != nil {
		return err
	}
	return h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		p, err := registry.Particulars(x.Context(), r, b.ID.String())
		if err != nil {
			return err
		}
		form := web.NewForm()
		eachParticular(p, b.Meeting.Agenda, func(field string, text *string) { form.Values.Set(field, *text) })
		return x.ShowPage("minutesnames", namesData{b, form})
	})
}

func (h *Handlers) saveNames(x *web.Exchange) error {
	b, err := h.meetingOf(x, "minutes")
	if err != nil {
		return err
	}
	form := x.TypedForm()
	edit := func(p *ballots.Particulars) {
		eachParticular(p, b.Meeting.Agenda, func(field string, text *string) {
			if form.Values.Has(field) {
				*text = form.Value(field)
			}
		})
	}
	err = h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		return operations.EditParticulars.Do(x.Context(), h.Caller(x), r, operations.ParticularsEdit{Meeting: b.ID.String(), Edit: edit})
	})
	if err != nil {
		form.FailWith("", err)
		return x.ShowPageAs(form.Status(), "minutesnames", namesData{b, form})
	}
	return x.Redirect(b.Path() + "/count")
}

// sendNamed sends the minutes with names, or the attendance list.
func (h *Handlers) sendNamed(x *web.Exchange) error {
	b, err := h.meetingOf(x, "minutes")
	if err != nil {
		return err
	}
	var names *ballots.MeetingNames
	err = h.Ballots.WithRegistry(x, func(r *registry.Registry) (err error) {
		names, err = operations.ExportMeetingNames.Run(x.Context(), h.Caller(x), r, b.ID.String())
		return err
	})
	if err != nil {
		return err
	}

	if x.PostFormValue("as") == "table" {
		var table bytes.Buffer
		if err := names.WriteCSV(&table); err != nil {
			return err
		}
		return x.SendFile("attendance.csv", "text/csv; charset=utf-8", table.Bytes())
	}
	q, spoken := ballots.BallotQuestion{Ballot: b.ID.String()}, locale.Spoken(x.PostFormValue("language"))
	raw, err := public.NamedMinutes(x.Context(), h.Elections(x), h.GenesisOf(x, b.Ended), q, names, spoken, nil)
	if err != nil {
		return err
	}
	return site.SendPrintable(x, raw)
}
