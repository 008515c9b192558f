package ballotform

import (
	"cmp"
	"maps"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/drafts"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// publishField is the button that publishes a new ballot. The page "review" submits the values that it
// shows with it, so a colleague's later edit is never published unseen.
const publishField = "publish"

// draftField holds the ID of the saved draft that a form edits or publishes.
const draftField = "draft"

// DraftRoutes returns the pages of unpublished votes and meetings.
func (e *Editor) DraftRoutes() []web.Route {
	return site.Require(users.Officer, []web.Route{
		{Pattern: "GET /votes/drafts/{id}", Handle: e.showReview},
		{Pattern: "POST /votes/drafts/{id}/open", Handle: e.submitReview},
		{Pattern: "GET /votes/drafts/{id}/edit", Handle: e.editDraft},
		{Pattern: "POST /votes/drafts/{id}/edit", MaxBody: MaxBody, Handle: e.submitDraft},
		{Pattern: "POST /votes/drafts/{id}/delete", Handle: e.deleteDraft},
	})
}

func draftPath(id uuid.UUID) string { return "/votes/drafts/" + id.String() }

// draftID returns the ID of the form's saved draft, or zero if it has none.
func (d *Page) draftID() uuid.UUID {
	id, err := uuid.Parse(d.Form.Value(draftField))
	if err != nil {
		return uuid.Nil
	}
	return id
}

// DraftPath returns the page of the form's saved draft, or "".
func (d *Page) DraftPath() string {
	if d.draftID() == uuid.Nil {
		return ""
	}
	return draftPath(d.draftID())
}

// keepUnpublished stores a valid form as a draft. A new draft is named after the form's header, so that a
// second click does not duplicate it.
func (e *Editor) keepUnpublished(x *web.Exchange, data *Page, ballot *ballots.BallotDraft, header uuid.UUID) error {
	id := cmp.Or(data.draftID(), uuid.NewSHA1(header, nil)) // the header itself would publish the time of drafting
	if err := e.refusePublished(x, id); err != nil {
		return err
	}
	before, _ := drafts.Load(e.Data, id) // a new draft has no message
	d := drafts.Draft{ID: id, Meeting: data.Stored.Meeting != nil, Form: data.Form.Values, Message: before.Message}
	if err := ballotops.SaveDraft.Do(x.Context(), e.Caller(x), e.Data, d); err != nil {
		return err
	}

	if data.draftID() == uuid.Nil && data.opensAtOnce(ballot) {
		return x.Redirect(e.pathThroughSetup(x, data, draftPath(id)))
	}
	return x.Redirect(draftPath(id))
}

// refusePublished returns an error if a draft is being opened, or is already in the ledger.
func (e *Editor) refusePublished(x *web.Exchange, id uuid.UUID) error {
	if id == uuid.Nil {
		return nil
	}
	if e.IsRunning(openingJobName(id)) {
		return site.ErrJobRunning
	}
	b, err := drafts.Published(x.Context(), e.Elections(x), id)
	if b != nil {
		return drafts.ErrNoDraft
	}
	return err
}

// draftPage returns the form of the draft that the path names.
func (e *Editor) draftPage(x *web.Exchange) (*Page, error) {
	id, err := uuid.Parse(x.PathValue("id"))
	if err != nil {
		return nil, drafts.ErrNoDraft
	}
	d, err := drafts.Load(e.Data, id)
	if err != nil {
		return nil, err
	}
	return e.pageOf(x, d)
}

// pageOf returns the form of a saved draft.
func (e *Editor) pageOf(x *web.Exchange, d drafts.Draft) (*Page, error) {
	data, err := e.NewPage(x)
	if err != nil {
		return nil, err
	}
	header, err := site.NewRecordHeader() // it dates the record, so the saved one would backdate it
	if err != nil {
		return nil, err
	}

	data.Form = &web.Form{Values: maps.Clone(d.Form)}
	data.Form.Values.Set("header", header.String())
	data.Form.Values.Set(draftField, d.ID.String())
	if d.Meeting {
		data.Stored.Meeting = new(ballots.DraftMeeting)
	}
	return data, nil
}

func (e *Editor) editDraft(x *web.Exchange) error {
	data, err := e.draftPage(x)
	if err != nil {
		return err
	}
	return data.Show(x)
}

func (e *Editor) submitDraft(x *web.Exchange) error {
	data, err := e.draftPage(x)
	if err != nil {
		return err
	}
	return e.submit(x, data)
}

func (e *Editor) deleteDraft(x *web.Exchange) error {
	id, err := uuid.Parse(x.PathValue("id"))
	if err != nil {
		return drafts.ErrNoDraft
	}
	if !site.IsConfirmed(x) {
		return site.ShowStep(x, site.Step{Do: "draft.delete", Of: x.Text("draft.title"), Back: draftPath(id), Changes: []string{x.Text("draft.deletes")}})
	}
	if err := ballotops.DeleteDraft.Do(x.Context(), e.Caller(x), e.Data, id); err != nil {
		return err
	}
	return x.Redirect("/votes")
}

// OffersRehearsal reports whether the form has the box for a rehearsal. A node without partners uses
// practice instead, which leaves no record.
func (d *Page) OffersRehearsal() bool { return !d.Sole || d.Form.Value("test") != "" }
