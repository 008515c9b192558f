package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/sealed"
	"pyvnode/node/ballots"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/text/visible"
	"pyvnode/node/web"
)

// defineData is what the page "define" shows: the form, and a preview of the ballot.
type defineData struct {
	Draft   *ballots.BallotDraft // as it was typed
	Shown   *ballots.BallotDraft // the form's initial values; empty for a new ballot
	Edited  bool                 // the form was changed after its last preview
	Problem *problem.Problem
	Preview *ballots.Acted // nil until there is one
	Text    string         // the draft that is previewed, as JSON
	Header  uuid.UUID
	Amends  *ballots.BallotName // the ballot being amended; nil for a new one
	Parties []health.Party
	CanSeal bool // there are enough parties for a secret ballot
}

// maxQuestions is how many questions the form takes; a draft in a file can have more.
const maxQuestions = 20

// defaultZone is used unless a script fills in the time zone of the browser.
const defaultZone = "UTC"

func (c *console) showDefine(x *web.Exchange) error {
	draft := &ballots.BallotDraft{Questions: make([]ballots.DraftQuestion, 1)}
	if c.canSeal() {
		draft.Sealed = new(ballots.DraftSealed)
	}
	return c.showDefineForm(x, defineData{Draft: draft, Shown: new(ballots.BallotDraft)})
}

// showAmend shows the form filled in with an existing ballot.
func (c *console) showAmend(x *web.Exchange) error {
	s, err := c.elections(x).Status(x.Context(), ballots.BallotQuestion{Ballot: x.PathValue("ballot")}, nil)
	if err != nil {
		return err
	}
	if len(s.Definition.Questions) > maxQuestions {
		return problem.Refuse(problem.ClassUsage, "too-large", "change it with the command amend", "the ballot has more questions than this form: %d", len(s.Definition.Questions))
	}
	shown := shownDraft(s.Definition)
	return c.showDefineForm(x, defineData{Draft: shown, Shown: shown, Amends: &s.BallotName})
}

func (c *console) showDefineForm(x *web.Exchange, data defineData) error {
	data.Parties, data.CanSeal = c.status().Named, c.canSeal() || data.Shown.Sealed != nil
	return x.ShowPage("define", data)
}

// canSeal reports whether there are enough cosigners to act as trustees of a secret ballot.
func (c *console) canSeal() bool {
	return len(c.Node.Reader().Genesis().Cosigners) >= sealed.MinTrustees
}

// readDefineForm returns the form as it was filled in, and the act that it asks for. Ballot names
// the ballot to amend, and is empty for a new one.
func (c *console) readDefineForm(x *web.Exchange, ballot string) (data defineData, act ballots.Act, err error) {
	act, stored := defineAct(ballot), new(ballots.BallotDraft)
	if ballot != "" {
		s, err := c.elections(x).Status(x.Context(), ballots.BallotQuestion{Ballot: ballot}, nil)
		if err != nil {
			return data, act, err
		}
		data.Amends, stored = &s.BallotName, s.Definition
	}
	data.Shown = shownDraft(stored)
	if data.Draft, err = readDraft(x, data.Shown); err != nil {
		data.Problem = explain.Error(err)
	}
	act.Draft = restoreUnedited(data.Draft, stored)
	raw, err := json.Marshal(act.Draft)
	data.Text = visible.Text(string(raw)) // this uses JSON escapes, so the result is still JSON
	return data, act, err
}

func defineAct(amends string) ballots.Act {
	if amends != "" {
		return ballots.Act{Action: ballots.ActionAmend, Ballot: amends}
	}
	return ballots.Act{Action: election.ActionDefine}
}

// previewBallot shows a preview, or adds a question to the form.
func (c *console) previewBallot(x *web.Exchange) error {
	data, act, err := c.readDefineForm(x, x.PathValue("ballot"))
	if err != nil {
		return err
	}
	if x.PostFormValue("do") != "question" {
		return c.showPreview(x, data, act)
	}
	if len(data.Draft.Questions) < maxQuestions {
		data.Draft.Questions = append(data.Draft.Questions, ballots.DraftQuestion{})
	}
	return c.showDefineForm(x, data)
}

// showPreview shows the form below its preview, or below the reason why there is none.
func (c *console) showPreview(x *web.Exchange, data defineData, act ballots.Act) (err error) {
	if act.DryRun = true; data.Problem == nil {
		if data.Preview, err = c.elections(x).Act(x.Context(), act, nil); err != nil {
			data.Problem = explain.Error(err)
		}
	}
	if data.Header, err = newRecordHeader(); err != nil {
		return err
	}
	return c.showDefineForm(x, data)
}

// defineBallot writes the draft that was previewed. The button sends the form's fields too: if they
// were edited since, nothing is written, and the officer gets a new preview.
func (c *console) defineBallot(x *web.Exchange) (err error) {
	previewed, act := x.PostFormValue("draft"), defineAct(x.PostFormValue("amends"))
	var form *defineData
	if x.PostForm.Has("questions") {
		data, current, err := c.readDefineForm(x, act.Ballot)
		if err != nil {
			return err
		}
		if data.Edited = data.Text != previewed; data.Edited || data.Problem != nil {
			return c.showPreview(x, data, current)
		}
		form = &data
	}
	if act.Header, err = c.formHeader(x); err != nil {
		return err
	}
	if act.Draft, err = ballots.ReadBallotDraft([]byte(previewed)); err != nil {
		return err
	}
	if act.Action == ballots.ActionAmend {
		x.AllowMoreTime() // the whole roll is registered again
	}
	done, err := c.elections(x).Act(x.Context(), act, nil)
	switch {
	case err != nil && form != nil && explain.Error(err).Class == problem.ClassUsage: // such as an end that has passed meanwhile
		form.Problem = explain.Error(err)
		return c.showDefineForm(x, *form)
	case err != nil:
		return err
	case done.Put != nil && done.Put.ContentID != nil:
		return x.Redirect("/elections/" + done.Put.ContentID.String())
	}
	return x.Redirect("/elections")
}

// DefaultAnswers returns the labels that a motion's empty fields stand for.
func (d defineData) DefaultAnswers() [3]string { return ballots.DefaultAnswers(d.Draft.Language) }

// StoredLot returns the order that was drawn for a question of the ballot being amended.
func (d defineData) StoredLot(q ballots.DraftQuestion) []string {
	if was := questionByID(d.Shown, q.ID); was != nil {
		return was.LotLabels()
	}
	return nil
}

// Desks returns the nodes that can be desks: the parties, and any other node that is one already.
func (d defineData) Desks() []health.Party { return withOthers(d.Parties, d.Shown.Desks) }

// Trustees returns the nodes that can be trustees: the cosigners, and any other node that is one already.
func (d defineData) Trustees() []health.Party {
	cosigners := slices.DeleteFunc(slices.Clone(d.Parties), func(p health.Party) bool { return !p.Cosigner })
	if d.Shown.Sealed == nil {
		return cosigners
	}
	return withOthers(cosigners, d.Shown.Sealed.Trustees)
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

// Lines returns the options of a question, one per line.
func (defineData) Lines(q ballots.DraftQuestion) string {
	var lines strings.Builder
	for _, o := range q.Options {
		lines.WriteString(o.Label + "\n")
	}
	return lines.String()
}

// Zone returns the time zone of the form.
func (d defineData) Zone() string { return cmp.Or(d.Draft.Zone, defaultZone) }

// Share returns the share of a threshold, such as 1/2.
func (defineData) Share(t *ballots.DraftThreshold) string {
	switch {
	case t == nil:
	case t.Least[1] != 0:
		return fmt.Sprintf("%d/%d", t.Least[0], t.Least[1])
	case t.More[1] != 0:
		return fmt.Sprintf("%d/%d", t.More[0], t.More[1])
	}
	return ""
}

// leastField is the form field that selects "at least" instead of "more than".
type leastField struct {
	Name  string
	Least bool
}

// Least returns that field for a threshold. By default, votes must exceed a threshold and turnout
// must reach it.
func (defineData) Least(name string, t *ballots.DraftThreshold, usual bool) leastField {
	if t == nil {
		return leastField{name, usual}
	}
	return leastField{name, t.Least[1] != 0}
}

// ThresholdIs reports whether a question's threshold has the given base.
func (defineData) ThresholdIs(q ballots.DraftQuestion, of string) bool {
	return q.Threshold != nil && string(q.Threshold.Of) == of
}

// MaxReplacements returns how often a vote can be replaced; empty if there is no limit.
func (d defineData) MaxReplacements() string {
	if n := d.Draft.Overwrite; n != nil && *n >= 0 {
		return strconv.Itoa(*n)
	}
	return ""
}

// NamesTrustees reports whether the draft names its trustees instead of using all cosigners.
func (d defineData) NamesTrustees() bool {
	cosigners := 0
	for _, p := range d.Parties {
		if p.Cosigner {
			cosigners++
		}
	}
	return d.Draft.Sealed != nil && len(d.Draft.Sealed.Trustees) > 0 && len(d.Draft.Sealed.Trustees) < cosigners
}

// IsTrustee reports whether a party is selected as a trustee.
func (d defineData) IsTrustee(o ledger.Origin) bool {
	return d.Draft.Sealed == nil || len(d.Draft.Sealed.Trustees) == 0 || slices.Contains(d.Draft.Sealed.Trustees, o.String())
}

// HasDesk reports whether a party is selected as a desk.
func (d defineData) HasDesk(o ledger.Origin) bool {
	for _, desk := range d.Draft.Desks {
		if desk == o.String() {
			return true
		}
	}
	return false
}
