package meetings

import (
	"bytes"
	"errors"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/text/docx"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
)

// eachParticular calls visit with every field of the minutes' form and its stored text, which it may change.
func eachParticular(p *ballots.Particulars, agenda []ballots.AgendaItem, visit func(field string, text *string)) {
	visit("place", &p.Place)
	visit("chair", &p.Chair)
	visit("secretary", &p.Secretary)
	visit("started", &p.Started)
	visit("apologies", &p.Apologies)
	for _, item := range agenda {
		of := p.Items[item.ID]
		visit("mover-"+item.ID, &of.Mover)
		visit("seconder-"+item.ID, &of.Seconder)
		visit("tellers-"+item.ID, &of.Tellers)
		visit("notes-"+item.ID, (*string)(&of.Notes))
		p.Items[item.ID] = of
	}
}

// particularsForm returns the form with the stored names and notes, or nil if the vault is locked.
func (h *Handlers) particularsForm(x *web.Exchange, b ballotpage.View) (form *web.Form, err error) {
	err = h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		if r.Vault == nil {
			return nil
		}
		p, err := r.Particulars(x.Context(), b.ID.String())
		if err != nil {
			return err
		}
		form = web.NewForm()
		eachParticular(p, b.Meeting.Agenda, func(field string, text *string) { form.Values.Set(field, *text) })
		return nil
	})
	return form, err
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
		return ballotops.EditParticulars.Do(x.Context(), h.Caller(x), r, ballotops.ParticularsEdit{Meeting: b.ID.String(), Edit: edit})
	})
	if err != nil {
		form.FailWith("", err)
		return h.showMinutesWith(x, b, minutesData{Form: form, Locked: errors.Is(err, vault.ErrLocked)})
	}
	return x.Redirect(b.Path() + "/count?saved=yes")
}

// sendNamed sends the minutes with names, or the attendance list.
func (h *Handlers) sendNamed(x *web.Exchange) error {
	b, err := h.meetingOf(x, "minutes")
	if err != nil {
		return err
	}
	var names *ballots.MeetingNames
	err = h.Ballots.WithRegistry(x, func(r *registry.Registry) (err error) {
		names, err = ballotops.ExportMeetingNames.Run(x.Context(), h.Caller(x), r, b.ID.String())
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
	if x.PostFormValue("as") != "docx" {
		return site.SendPrintable(x, raw)
	}
	if raw, err = docx.FromHTML(raw); err != nil {
		return err
	}
	return x.SendFile("minutes.docx", docx.MediaType, raw)
}
