package meetings

import (
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/frontend/console/ballotform"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

func (h *Handlers) showAgenda(x *web.Exchange) error {
	b, err := h.meetingOf(x, "agenda")
	if err != nil {
		return err
	}
	return x.ShowPage("agenda", agendaData{View: b, Form: web.NewForm()})
}

// agendaData is the data of the page "agenda".
type agendaData struct {
	ballotpage.View
	// Form is the form that adds an item without a vote.
	Form *web.Form
}

// EditsTopics reports whether the user can add and remove items without a vote.
func (d agendaData) EditsTopics() bool { return d.Registers() && !d.Interrupted() }

// agendaRow is an item, with the places that it can move to.
type agendaRow struct {
	ballots.AgendaItem
	Editable bool
	// Up is the ID of the item above this one, and Down of the one below. Each is empty if the two
	// cannot change places.
	Up, Down string
}

// Rows returns the agenda.
func (d agendaData) Rows() []agendaRow {
	rows := make([]agendaRow, len(d.Meeting.Agenda))
	for i, item := range d.Meeting.Agenda {
		rows[i] = agendaRow{AgendaItem: item, Editable: d.Chairs() && item.Phase == ballots.ItemWaiting}
		if item.Phase == ballots.ItemNoVote {
			rows[i].Editable = d.EditsTopics()
		}
		if i > 0 && rows[i].Editable && rows[i-1].Editable {
			rows[i].Up, rows[i-1].Down = rows[i-1].ID, item.ID
		}
	}
	return rows
}

// changeAgenda moves an item before another one, or removes it.
func (h *Handlers) changeAgenda(x *web.Exchange) error {
	b, err := h.meetingOf(x, "agenda")
	if err != nil {
		return err
	}
	item := findItem(b.Meeting, x.PostFormValue("item"))
	if item == nil {
		return x.Redirect(b.Path() + "/agenda") // the form was sent twice
	}
	ask := ballots.Chairing{Meeting: b.ID.String(), Action: ballots.ChairMove, Item: item.ID, Before: x.PostFormValue("before")}
	if x.PostFormValue("remove") != "" {
		if ask.Action = ballots.ChairRemove; !site.IsConfirmed(x) {
			changes := []string{x.Text("agenda.remove-means")}
			if item.Announced {
				changes = append(changes, x.Text("agenda.stays-public"))
			}
			return site.ShowStep(x, site.Step{Do: "agenda.remove-item", Who: item.Draft.Title, Of: b.Title, Back: b.Path() + "/agenda", Changes: changes})
		}
	}
	if _, err := ballotops.Chair.Run(x.Context(), h.Caller(x), h.Ballots.Meetings(x), ask); err != nil {
		return err
	}
	return x.Redirect(b.Path() + "/agenda")
}

// addTopic adds an item without a vote.
func (h *Handlers) addTopic(x *web.Exchange) error {
	b, err := h.meetingOf(x, "agenda")
	if err != nil {
		return err
	}
	form := x.TypedForm()
	ask := ballots.Chairing{Meeting: b.ID.String(), Action: ballots.ChairTopic, Text: form.Value("topic"), Before: form.Value("before")}
	if _, err := ballotops.Chair.Run(x.Context(), h.Caller(x), h.Ballots.Meetings(x), ask); err != nil {
		form.FailWith("topic", err)
		return x.ShowPageAs(form.Status(), "agenda", agendaData{View: b, Form: form})
	}
	return x.Redirect(b.Path() + "/agenda")
}

// newItemPage returns the data of the form for an agenda item, without the form's values.
func (h *Handlers) newItemPage(x *web.Exchange) (*ballotform.Page, error) {
	b, err := h.meetingOf(x, "define")
	if err != nil {
		return nil, err
	}
	data := &ballotform.Page{Stored: new(ballots.BallotDraft), Meeting: b.Meeting, Sole: ballots.OneParty(&h.Reader().Genesis().Rules)}
	if id := x.FormValue("item"); id != "" {
		item := findItem(b.Meeting, id)
		if item == nil || item.Phase == ballots.ItemNoVote {
			return nil, web.ErrNoPage
		}
		data.Item, data.Stored = item.ID, item.Draft
	}
	return data, nil
}

func (h *Handlers) showItemForm(x *web.Exchange) error {
	data, err := h.newItemPage(x)
	if err != nil {
		return err
	}
	data.Form = ballotform.FormOfDraft(data.Stored)
	values, query := data.Form.Values, x.URL.Query()
	values.Set("language", data.Meeting.Language)
	if data.Item != "" {
		return data.Show(x)
	}
	kind := ballotform.KindMotion
	if query.Get("kind") == ballotform.KindElection {
		kind = ballotform.KindElection
	}
	ballotform.AddQuestion(data.Form, kind)
	if data.Focus = "title"; !data.Meeting.Definition.Meeting.Recorded {
		values.Set("votes", ballotform.VotesSecret)
	}
	values.Set("added", query.Get("added"))
	values.Set("next", "on")
	return data.Show(x)
}

func (h *Handlers) submitItemForm(x *web.Exchange) error {
	data, err := h.newItemPage(x)
	if err != nil {
		return err
	}
	return data.Submit(x, h.saveItem)
}

// saveItem adds an item to the agenda, or changes one.
func (h *Handlers) saveItem(x *web.Exchange, data *ballotform.Page, d *ballots.BallotDraft) error {
	draft := ballots.BallotDraft{Title: d.Title, Questions: d.Questions, Unopposed: d.Unopposed, Sealed: d.Sealed, Recorded: d.Recorded}
	draft.Overwrite = data.Stored.Overwrite // the form has no such field
	if !data.HasElection() {
		draft.Unopposed = data.Stored.Unopposed
	}
	ask := ballots.Chairing{Meeting: data.Meeting.ID.String(), Action: ballots.ChairAdd, Drafts: []ballots.BallotDraft{draft}}
	if data.Item != "" {
		ask.Action, ask.Item = ballots.ChairEdit, data.Item
	} else if next := nextItem(data.Meeting); next != nil && data.Form.Value("next") != "" {
		ask.Before = next.ID
	}
	if _, err := ballotops.Chair.Run(x.Context(), h.Caller(x), h.Ballots.Meetings(x), ask); err != nil {
		data.Form.FailWith("", err)
		return data.Show(x)
	}
	path := "/elections/" + ask.Meeting
	switch {
	case data.Form.Value("save") == "more":
		return x.Redirect(path + "/agenda/item?added=yes")
	case data.Meeting.Phase == election.PhaseOpen:
		return x.Redirect(path + "/chair")
	}
	return x.Redirect(path + "/agenda")
}
