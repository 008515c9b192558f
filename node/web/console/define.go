package console

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/sealed"
	"pyvnode/node/ballots"
	"pyvnode/node/health"
	"pyvnode/node/problem/explain"
	"pyvnode/node/web"
)

// defineData is what the page "define" shows: the form for a new or amended ballot, and a preview.
// The same form edits an item of a meeting's agenda. A meeting itself has the page "newmeeting".
type defineData struct {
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
}

// newDefinePage returns the page's data without the form. The path names the ballot to amend, if any.
func (c *console) newDefinePage(x *web.Exchange) (*defineData, error) {
	data := &defineData{Stored: new(ballots.BallotDraft), Parties: c.status().Named}
	if name := x.PathValue("ballot"); name != "" {
		s, err := c.elections(x).Status(x.Context(), ballots.BallotQuestion{Ballot: name}, nil)
		if err != nil {
			return nil, err
		}
		data.Stored, data.Amends = s.Definition, &s.BallotName
	}
	data.Sole = ballots.OneParty(&c.Node.Reader().Genesis().Rules)
	data.CanSeal = data.Sole || len(c.Node.Reader().Genesis().Cosigners) >= sealed.MinTrustees || data.Stored.Sealed != nil
	return data, nil
}

func (c *console) showDefine(x *web.Exchange) error {
	data, err := c.newDefinePage(x)
	if err != nil {
		return err
	}
	if data.Stored.Meeting != nil {
		return c.showMeetingForm(x, data)
	}
	header, err := newRecordHeader()
	if err != nil {
		return err
	}
	data.Form, data.Fresh = formOfDraft(data.Stored), true
	data.Form.Values.Set("header", header.String())
	if data.Amends == nil {
		addQuestion(data.Form, x.URL.Query().Get("kind"))
		if data.Focus = "title"; data.CanSeal {
			data.Form.Values.Set("votes", votesSecret)
		}
	}
	if data.Stored.Sealed == nil {
		for _, p := range data.Trustees() {
			data.Form.Values.Add("trustee", p.Origin.String())
		}
	}
	return data.show(x)
}

// show renders the form with a preview of its current values, which may be incomplete.
func (d *defineData) show(x *web.Exchange) error {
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

func (c *console) submitDefine(x *web.Exchange) error {
	data, err := c.newDefinePage(x)
	if err != nil {
		return err
	}
	if data.Stored.Meeting != nil {
		return c.submitMeetingForm(x, data)
	}
	return data.submit(x, c.saveDraft)
}

// submit handles all buttons of the form. It calls save with a complete draft.
func (d *defineData) submit(x *web.Exchange, save func(*web.Exchange, *defineData, *ballots.BallotDraft) error) error {
	d.Form = x.TypedForm()
	switch form := d.Form; {
	case form.Value("add-question") != "":
		d.Focus = addQuestion(form, form.Value("add-question"))
	case form.Value("add-candidate") != "":
		d.Focus = addCandidate(form, form.Value("add-candidate"))
	case form.Value("remove-question") != "":
		removeQuestion(form, form.Value("remove-question"))
	case form.Value("save") != "":
		if draft := readDraft(x, form, d); !form.Failed() {
			return save(x, d, draft)
		}
	}
	return d.show(x)
}

// saveDraft writes a ballot. If there are warnings, or it is an amendment, the officer first has to
// see the consequences of exactly this draft.
func (c *console) saveDraft(x *web.Exchange, data *defineData, draft *ballots.BallotDraft) (err error) {
	act := ballots.Act{Action: election.ActionDefine, Draft: draft, DryRun: true}
	if data.Amends != nil {
		act.Action, act.Ballot = ballots.ActionAmend, data.Amends.ID.String()
		x.AllowMoreTime() // the whole roll is registered again
	}
	if act.Header, err = c.formHeader(x); err != nil {
		return err
	}
	done, err := c.elections(x).Act(x.Context(), act, nil)
	if err == nil && done.Put == nil { // Put is set if the form was sent twice
		notices := draftNotices(x, done)
		var raw []byte
		if raw, err = json.Marshal([]any{draft, notices}); err != nil {
			return err
		}
		if digest := fmt.Sprintf("%x", sha256.Sum256(raw)); len(notices) > 0 && digest != data.Form.Value("reviewed") {
			data.Notices, data.Reviewed = notices, digest
			return data.show(x)
		}
		act.DryRun = false
		done, err = c.elections(x).Act(x.Context(), act, nil)
	}
	switch {
	case err != nil:
		data.Form.FailWith(fieldOfReason[explain.Error(err).Reason], err)
		return data.show(x)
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
		return notices // its task list says what follows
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
func (d *defineData) Questions() (all []formQuestion) {
	for i, key := range questionKeys(d.Form) {
		all = append(all, formQuestion{Key: key, Number: i + 1, Motion: d.Form.Value(key+"-kind") == kindMotion,
			Candidates: candidateKeys(d.Form, key), Lot: storedQuestion(d.Stored, d.Form.Value(key+"-id")).LotLabels()})
	}
	return all
}

// Filled reports whether any of the fields with a prefix has a value, so that its fold starts open.
func (d *defineData) Filled(prefix string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return d.Form.Value(prefix+name) != "" })
}

// DefaultAnswers returns the labels that a motion's empty fields stand for.
func (d *defineData) DefaultAnswers() [3]string {
	return ballots.DefaultAnswers(d.Form.Value("language"))
}

// Desks returns the nodes that can be desks: the parties, and any other node that is one already.
func (d *defineData) Desks() []health.Party { return withOthers(d.Parties, d.Stored.Desks) }

// Trustees returns the nodes that can be trustees: the cosigners, and any other node that is one already.
func (d *defineData) Trustees() []health.Party {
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
func (d *defineData) TrusteesChanged() bool {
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
