package ballotform

import (
	"crypto/sha256"
	"embed"
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/drafts"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	Address() *reach.Service
}

// Editor shows the forms, saves their drafts, and publishes or opens them.
type Editor struct {
	*site.Site
	Node     Node
	Ballots  *ballotpage.Loader
	Mail     *mail.Service
	Practice bool // the node is a throw-away one, whose members cannot be emailed

	opening sync.Mutex // serialises the buttons of the review
}

// Page is what the page "define" shows: the form for a new or amended ballot, and a preview.
// The same form edits an item of a meeting's agenda. A meeting itself has the page "newmeeting".
type Page struct {
	Form    *web.Form
	Stored  *ballots.BallotDraft // the ballot being amended; empty for a new one
	Amends  *ballots.BallotName  // nil for a new ballot
	Preview *ballots.BallotDraft
	Focus   string // the field that was just added
	Fresh   bool   // nothing was typed yet
	// Notices are shown before the ballot is saved. Reviewed is the digest of the draft and the
	// notices, which the form sends back to confirm them.
	Notices  []string
	Reviewed string

	Meeting *ballots.MeetingStatus // the meeting whose item is edited; otherwise nil
	Item    string                 // the ID of that item; empty for a new one

	Parties []health.Party
	CanSeal bool // a secret ballot is possible: there are enough cosigners, or this is the only party
	Sole    bool // this node would hold the only key
	Locked  bool // the vault exists, and is locked
}

// Variant implements [web.Varied].
func (p *Page) Variant() string {
	if p.Meeting != nil {
		return "item"
	}
	return ""
}

// NewPage returns the page's data without the form. The path names the ballot to amend, if any.
func (e *Editor) NewPage(x *web.Exchange) (*Page, error) {
	data := &Page{Stored: new(ballots.BallotDraft), Parties: e.Status().Named}
	if name := x.PathValue("ballot"); name != "" {
		s, err := e.Elections(x).Status(x.Context(), ballots.BallotQuestion{Ballot: name}, nil)
		if err != nil {
			return nil, err
		}
		data.Stored, data.Amends = s.Definition, &s.BallotName
	}
	data.Sole = ballots.OneParty(&e.Reader().Genesis().Rules)
	data.Locked = e.Vault.Locked() && vault.Exists(e.Data)
	data.CanSeal = data.Sole || len(e.Reader().Genesis().Cosigners) >= sealed.MinTrustees || data.Stored.Sealed != nil
	return data, nil
}

// ShowForm shows the form for a new ballot, or for the ballot or meeting that the path names.
func (e *Editor) ShowForm(x *web.Exchange) error {
	data, err := e.NewPage(x)
	if err != nil {
		return err
	}
	if data.Stored.Meeting != nil {
		return e.ShowMeetingForm(x, data)
	}
	header, err := site.NewRecordHeader()
	if err != nil {
		return err
	}
	data.Form, data.Fresh = FormOfDraft(data.Stored), true
	data.Form.Values.Set("header", header.String())
	if data.Amends == nil {
		AddQuestion(data.Form, x.URL.Query().Get("kind"))
		if e.Practice {
			data.Form.Values.Set(cardsField, cardsOnPaper)
		}
		if data.Focus = "title"; data.CanSeal {
			data.Form.Values.Set("votes", VotesSecret)
		}
	}
	if data.Stored.Sealed == nil {
		for _, p := range data.Trustees() {
			data.Form.Values.Add("trustee", p.Origin.String())
		}
	}
	return data.Show(x)
}

// Show renders the form with a preview of its current values, which may be incomplete.
func (d *Page) Show(x *web.Exchange) error {
	if d.Stored.Meeting != nil {
		return x.ShowPageAs(d.Form.Status(), "newmeeting", d)
	}
	d.Preview = readDraft(x, &web.Form{Values: d.Form.Values}, d)
	if d.Meeting != nil {
		d.Preview.Item = &d.Meeting.ID
	}
	for i := range d.Preview.Questions {
		q := &d.Preview.Questions[i]
		q.Options = q.Answers(d.Preview.Language)
	}
	return x.ShowPageAs(d.Form.Status(), "define", d)
}

// SubmitForm handles the form of [Editor.ShowForm].
func (e *Editor) SubmitForm(x *web.Exchange) error {
	data, err := e.NewPage(x)
	if err != nil {
		return err
	}
	return e.submit(x, data)
}

func (e *Editor) submit(x *web.Exchange, data *Page) error {
	if data.Stored.Meeting != nil {
		return e.SubmitMeetingForm(x, data)
	}
	return data.Submit(x, e.saveDraft)
}

// Submit handles all buttons of the form. It calls save with a complete draft.
func (d *Page) Submit(x *web.Exchange, save func(*web.Exchange, *Page, *ballots.BallotDraft) error) error {
	d.Form = x.TypedForm()
	switch form := d.Form; {
	case form.Value("add-question") != "":
		d.Focus = AddQuestion(form, form.Value("add-question"))
	case form.Value("add-candidate") != "":
		d.Focus = addCandidate(form, form.Value("add-candidate"))
	case form.Value("remove-question") != "":
		removeQuestion(form, form.Value("remove-question"))
	case form.Value("save") != "", form.Value(publishField) != "":
		if draft := readDraft(x, form, d); !form.Failed() {
			return save(x, d, draft)
		}
	}
	return d.Show(x)
}

// saveDraft stores a new ballot as a draft, or publishes it or an amendment. If there are warnings, or
// it is an amendment, the officer first has to see the consequences of exactly this draft.
func (e *Editor) saveDraft(x *web.Exchange, data *Page, draft *ballots.BallotDraft) (err error) {
	// The review counts the members, so unlocking the vault now saves the officer a page.
	if data.Locked && data.Form.Value("passphrase") != "" {
		if e.UnlockWith(x, data.Form); data.Form.Failed() {
			return data.Show(x)
		}
		data.Locked = false
	}
	data.Form.Values.Del("passphrase") // the form is about to be stored

	act := ballots.Act{Action: election.ActionDefine, Draft: draft, DryRun: true}
	if data.Amends != nil {
		act.Action, act.Ballot = ballots.ActionAmend, data.Amends.ID.String()
		x.AllowMoreTime() // the whole roll is registered again
	}
	if act.Header, err = site.FormHeader(x); err != nil {
		return err
	}
	done, err := ballotops.ActInBallot.Run(x.Context(), e.Caller(x), e.Elections(x), act)
	if err == nil && done.Put == nil { // Put is set if the form was sent twice
		if err := e.refusePublished(x, data.draftID()); err != nil {
			return err
		}
		notices := draftNotices(x, done)
		var raw []byte
		if raw, err = json.Marshal([]any{draft, notices}); err != nil {
			return err
		}
		if digest := fmt.Sprintf("%x", sha256.Sum256(raw)); len(notices) > 0 && digest != data.Form.Value("reviewed") {
			data.Notices, data.Reviewed = notices, digest
			return data.Show(x)
		}
		if data.Amends == nil && data.Form.Value(publishField) == "" {
			return e.keepUnpublished(x, data, draft, *act.Header)
		}
		if id := data.draftID(); id != uuid.Nil {
			if _, err := drafts.Load(e.Data, id); err != nil { // a colleague has deleted it
				return err
			}
			draft.UUID = id.String()
		}
		act.DryRun = false
		done, err = ballotops.ActInBallot.Run(x.Context(), e.Caller(x), e.Elections(x), act)
	}
	if err == nil && data.draftID() != uuid.Nil {
		err = ballotops.DeleteDraft.Do(x.Context(), e.Caller(x), e.Data, data.draftID())
	}
	switch {
	case err != nil:
		data.Form.FailWith(fieldOfReason[explain.Error(err).Reason], err)
		return data.Show(x)
	case done.Put.ContentID == nil:
		return x.Redirect("/votes")
	case data.Amends == nil && (draft.Sealed == nil || data.Sole): // with no key to wait for, the members are next
		return x.Redirect("/elections/" + done.Put.ContentID.String() + "/list")
	}
	return x.Redirect("/elections/" + done.Put.ContentID.String())
}

// fieldOfReason maps the reason for refusing a draft to the field that causes it.
var fieldOfReason = map[string]string{"secrecy-weakened": "votes"}

// draftNotices returns the notices that an officer has to read before a draft is saved.
func draftNotices(x *web.Exchange, plan *ballots.Acted) []string {
	// The form itself shows these warnings, beside the choice.
	notices := slices.DeleteFunc(slices.Clone(plan.Warnings), func(w string) bool {
		return w == ballots.SoleTrusteeWarning || w == ballots.ConsentNotice
	})
	if plan.Action != ballots.ActionAmend && plan.Definition.Meeting != nil {
		// The meeting's task list explains the next steps.
		return notices
	}
	if plan.Action != ballots.ActionAmend {
		return append(notices, plan.Changes...)
	}
	for _, change := range plan.Amended {
		notices = append(notices, change.String())
	}
	if s := plan.Definition.Sealed; s != nil && len(s.Trustees) == 1 {
		notices = append(notices, x.Text("define.new-sole-key"))
	} else if s != nil {
		notices = append(notices, x.Text("define.new-key"))
	}
	return notices
}

// formQuestion is a question of the form.
type formQuestion struct {
	Key        string // prefix of its fields, such as q0
	Number     int
	Motion     bool
	Candidates []string // prefixes of their fields, such as q0-c0
	Lot        []string // labels in the order drawn by lot, from the stored question
}

// Questions returns the questions of the form.
func (d *Page) Questions() (all []formQuestion) {
	for i, key := range questionKeys(d.Form) {
		all = append(all, formQuestion{Key: key, Number: i + 1, Motion: d.Form.Value(key+"-kind") == KindMotion,
			Candidates: candidateKeys(d.Form, key), Lot: storedQuestion(d.Stored, d.Form.Value(key+"-id")).LotLabels()})
	}
	return all
}

// Filled reports whether any of the fields with a prefix has a value, so that its fold starts open.
func (d *Page) Filled(prefix string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return d.Form.Value(prefix+name) != "" })
}

// Short reports whether the form is for a new vote of an organisation that works alone. It then asks how
// the cards go out, and folds away the rules that have usual answers.
func (d *Page) Short() bool { return d.Sole && d.Amends == nil && d.Meeting == nil }

// Unfolded reports whether a rule that the short form folds away is shown nevertheless. It is shown
// if its field differs from the usual value, the form has an error, or a draft is being edited.
func (d *Page) Unfolded(field, usual string) bool {
	return d.Form.Value(field) != usual || d.Form.Failed() || d.DraftPath() != ""
}

// DefaultAnswers returns the labels that a motion's empty fields stand for.
func (d *Page) DefaultAnswers() [3]string {
	return ballots.DefaultAnswers(d.Form.Value("language"))
}

// Desks returns the nodes that can be desks: the parties, and any other node that is one already.
func (d *Page) Desks() []health.Party { return withOthers(d.Parties, d.Stored.Desks) }

// Trustees returns the nodes that can be trustees: the cosigners, and any other node that is one already.
func (d *Page) Trustees() []health.Party {
	cosigners := slices.DeleteFunc(slices.Clone(d.Parties), func(p health.Party) bool { return !p.Cosigner })
	switch {
	case d.Stored.Meeting != nil:
		return withOthers(cosigners, d.Stored.Meeting.Trustees)
	case d.Stored.Sealed != nil:
		return withOthers(cosigners, d.Stored.Sealed.Trustees)
	}
	return cosigners
}

// TrusteesChanged reports whether the form leaves out a trustee, or has an error about them.
func (d *Page) TrusteesChanged() bool {
	return len(d.Form.Values["trustee"]) < len(d.Trustees()) ||
		slices.ContainsFunc(d.Form.Errors, func(e web.FieldError) bool { return e.Field == "threshold" })
}

func withOthers(parties []health.Party, ids []string) []health.Party {
	for _, id := range ids {
		o, err := ledger.ParseOrigin(id)
		if err == nil && !slices.ContainsFunc(parties, func(p health.Party) bool { return p.Origin == o }) {
			parties = append(slices.Clip(parties), health.Party{Origin: o})
		}
	}
	return parties
}

// InSession reports whether the form adds an item from the floor.
func (d *Page) InSession() bool {
	return d.Item == "" && d.Meeting.Phase == election.PhaseOpen
}

// HasElection reports whether a question of the form has candidates.
func (d *Page) HasElection() bool {
	return slices.ContainsFunc(d.Questions(), func(q formQuestion) bool { return !q.Motion })
}

// baseOption is a choice of the members that a share is measured against.
type baseOption struct {
	Of       election.ThresholdOf
	Text     string // text key
	Selected bool
}

// Bases returns the groups of members that a share can be measured against. An item's roll has only
// the members who are present.
func (d *Page) Bases(chosen string) []baseOption {
	all := []baseOption{{Of: election.OfRegistered, Text: "define.of-registered"}}
	if d.Meeting != nil {
		all = []baseOption{{Of: election.OfRegistered, Text: "agenda.of-present"}, {Of: election.OfMembers, Text: "define.of-registered"}}
	}
	for i := range all {
		all[i].Selected = string(all[i].Of) == chosen
	}
	return all
}
