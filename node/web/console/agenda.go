package console

import (
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
	"pyvnode/node/web"
)

func (c *console) showAgenda(x *web.Exchange) error {
	b, err := c.meetingOf(x, "agenda")
	if err != nil {
		return err
	}
	return x.ShowPage("agenda", agendaData{b})
}

// agendaData is the data of the page "agenda".
type agendaData struct{ ballotData }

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
		if i > 0 && rows[i].Editable && rows[i-1].Editable {
			rows[i].Up, rows[i-1].Down = rows[i-1].ID, item.ID
		}
	}
	return rows
}

// changeAgenda moves an item before another one, or removes it.
func (c *console) changeAgenda(x *web.Exchange) error {
	b, err := c.meetingOf(x, "agenda")
	if err != nil {
		return err
	}
	item := findItem(b.Meeting, x.PostFormValue("item"))
	if item == nil {
		return x.Redirect(b.Path() + "/agenda") // the form was sent twice
	}
	ask := ballots.Chairing{Meeting: b.ID.String(), Action: ballots.ChairMove, Item: item.ID, Before: x.PostFormValue("before")}
	if x.PostFormValue("remove") != "" {
		if ask.Action = ballots.ChairRemove; !c.isConfirmed(x) {
			return c.showStep(x, stepData{Do: "agenda.remove-item", Who: item.Draft.Title, Of: b.Title, Back: b.Path() + "/agenda",
				Changes: []string{x.Text("agenda.remove-means")}})
		}
	}
	if _, err := c.meetings(x).Chair(x.Context(), ask, nil); err != nil {
		return err
	}
	return x.Redirect(b.Path() + "/agenda")
}

// newItemPage returns the data of the form for an agenda item, without the form's values.
func (c *console) newItemPage(x *web.Exchange) (*defineData, error) {
	b, err := c.meetingOf(x, "define")
	if err != nil {
		return nil, err
	}
	data := &defineData{Stored: new(ballots.BallotDraft), Meeting: b.Meeting, Sole: ballots.OneParty(&c.Node.Reader().Genesis().Rules)}
	if id := x.FormValue("item"); id != "" {
		item := findItem(b.Meeting, id)
		if item == nil {
			return nil, web.ErrNoPage
		}
		data.Item, data.Stored = item.ID, item.Draft
	}
	return data, nil
}

func (c *console) showItemForm(x *web.Exchange) error {
	data, err := c.newItemPage(x)
	if err != nil {
		return err
	}
	data.Form = formOfDraft(data.Stored)
	values, query := data.Form.Values, x.URL.Query()
	values.Set("language", data.Meeting.Language)
	if data.Item != "" {
		return data.show(x)
	}
	kind := kindMotion
	if query.Get("kind") == kindElection {
		kind = kindElection
	}
	addQuestion(data.Form, kind)
	if data.Focus = "title"; !data.Meeting.Definition.Meeting.Recorded {
		values.Set("votes", votesSecret)
	}
	values.Set("added", query.Get("added"))
	values.Set("next", "on")
	return data.show(x)
}

func (c *console) submitItemForm(x *web.Exchange) error {
	data, err := c.newItemPage(x)
	if err != nil {
		return err
	}
	return data.submit(x, c.saveItem)
}

// saveItem adds an item to the agenda, or changes one.
func (c *console) saveItem(x *web.Exchange, data *defineData, d *ballots.BallotDraft) error {
	draft := ballots.BallotDraft{Title: d.Title, Questions: d.Questions, Unopposed: d.Unopposed, Sealed: d.Sealed}
	ask := ballots.Chairing{Meeting: data.Meeting.ID.String(), Action: ballots.ChairAdd, Drafts: []ballots.BallotDraft{draft}}
	if data.Item != "" {
		ask.Action, ask.Item = ballots.ChairEdit, data.Item
	} else if next := nextItem(data.Meeting); next != nil && data.Form.Value("next") != "" {
		ask.Before = next.ID
	}
	if _, err := c.meetings(x).Chair(x.Context(), ask, nil); err != nil {
		data.Form.FailWith("", err)
		return data.show(x)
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

// InSession reports whether the form adds an item from the floor.
func (d *defineData) InSession() bool {
	return d.Item == "" && d.Meeting.Phase == election.PhaseOpen
}

// HasElection reports whether a question of the form has candidates.
func (d *defineData) HasElection() bool {
	return slices.ContainsFunc(d.Questions(), func(q formQuestion) bool { return !q.Motion })
}

// baseOption is a choice of the members that a share is measured against.
type baseOption struct {
	Of       election.ThresholdOf
	Text     string // text key
	Selected bool
}

// Bases returns those choices. An item's roll has only the members who are present.
func (d *defineData) Bases(chosen string) []baseOption {
	all := []baseOption{{Of: election.OfRegistered, Text: "define.of-registered"}}
	if d.Meeting != nil {
		all = []baseOption{{Of: election.OfRegistered, Text: "agenda.of-present"}, {Of: election.OfMembers, Text: "define.of-registered"}}
	}
	for i := range all {
		all[i].Selected = string(all[i].Of) == chosen
	}
	return all
}
