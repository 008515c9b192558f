package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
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
	Draft   *ballots.BallotDraft
	Problem *problem.Problem
	Preview *ballots.Acted // nil until there is one
	Text    string         // the draft that is previewed, as JSON
	Header  uuid.UUID
	Amends  *ballots.BallotName // that is to be changed; nil if the ballot is new
	Parties []health.Party
	CanSeal bool // there are parties enough for a secret ballot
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
	return c.showDefineForm(x, defineData{Draft: draft})
}

// showAmend shows the form with a ballot as it is.
func (c *console) showAmend(x *web.Exchange) error {
	s, err := c.elections(x).Status(x.Context(), ballots.BallotQuestion{Ballot: x.PathValue("ballot")}, nil)
	if err != nil {
		return err
	}
	if len(s.Definition.Questions) > maxQuestions {
		return problem.Refuse(problem.ClassUsage, "too-large", "change it with the command amend", "the ballot has more questions than this form: %d", len(s.Definition.Questions))
	}
	if s.Definition.Zone == "" { // and its times have a difference to UTC
		for _, at := range []*string{&s.Definition.Opens, &s.Definition.Closes} {
			if t, err := time.Parse(time.RFC3339, *at); err == nil {
				*at = t.UTC().Format(time.RFC3339)
			}
		}
	}
	showTexts(s.Definition)
	return c.showDefineForm(x, defineData{Draft: s.Definition, Amends: &s.BallotName})
}

// showTexts makes everything visible that a form would hide in the texts of a ballot, which may come from a file.
func showTexts(d *ballots.BallotDraft) {
	texts := []*string{&d.Title, &d.Contact, &d.Zone, &d.Opens, &d.Closes}
	for i := range d.Questions {
		q := &d.Questions[i]
		texts = append(texts, &q.Text)
		for n := range q.Options {
			texts = append(texts, &q.Options[n].Label)
		}
	}
	for _, text := range texts {
		*text = visible.Text(strings.ReplaceAll(*text, "\n", " "))
	}
}

func (c *console) showDefineForm(x *web.Exchange, data defineData) error {
	data.Parties, data.CanSeal = c.status().Named, c.canSeal()
	return x.ShowPage("define", data)
}

// canSeal reports whether there are cosigners enough to be the trustees of a secret ballot.
func (c *console) canSeal() bool {
	return len(c.Node.Reader().Genesis().Cosigners) >= sealed.MinTrustees
}

// previewBallot shows a preview, or adds a question to the form.
func (c *console) previewBallot(x *web.Exchange) error {
	draft, err := c.readDraft(x)
	data := defineData{Draft: draft}
	act := ballots.Act{Action: election.ActionDefine, Draft: draft, DryRun: true}
	if act.Ballot = x.PathValue("ballot"); act.Ballot != "" {
		act.Action = ballots.ActionAmend
		s, err := c.elections(x).Status(x.Context(), ballots.BallotQuestion{Ballot: act.Ballot}, nil)
		if err != nil {
			return err
		}
		data.Amends = &s.BallotName
	}
	if x.PostFormValue("do") == "question" {
		if len(draft.Questions) < maxQuestions {
			draft.Questions = append(draft.Questions, ballots.DraftQuestion{})
		}
		return c.showDefineForm(x, data)
	}
	if err == nil {
		data.Preview, err = c.elections(x).Act(x.Context(), act, nil)
	}
	if err != nil {
		data.Problem = explain.Error(err)
		if data.Problem.Class == problem.ClassFailure && data.Amends == nil {
			return err
		}
		return c.showDefineForm(x, data)
	}
	raw, err := json.Marshal(draft)
	if err != nil {
		return err
	}
	data.Text = string(raw)
	if data.Header, err = newRecordHeader(); err != nil {
		return err
	}
	return c.showDefineForm(x, data)
}

func (c *console) defineBallot(x *web.Exchange) error {
	header, err := c.formHeader(x)
	if err != nil {
		return err
	}
	draft, err := ballots.ReadBallotDraft([]byte(x.PostFormValue("draft")))
	if err != nil {
		return err
	}
	act := ballots.Act{Action: election.ActionDefine, Draft: draft, Header: header}
	if act.Ballot = x.PostFormValue("amends"); act.Ballot != "" {
		act.Action = ballots.ActionAmend
		x.AllowMoreTime() // its whole roll is registered anew
	}
	done, err := c.elections(x).Act(x.Context(), act, nil)
	if err != nil {
		return err
	}
	if done.Put != nil && done.Put.ContentID != nil {
		return x.Redirect("/elections/" + done.Put.ContentID.String())
	}
	return x.Redirect("/elections")
}

// readDraft reads the form. It returns what was typed even if there is an error.
func (c *console) readDraft(x *web.Exchange) (*ballots.BallotDraft, error) {
	get := func(name string) string { return strings.TrimSpace(x.PostFormValue(name)) }
	d := &ballots.BallotDraft{
		Title: get("title"), Contact: get("contact"), Language: get("language"), Voters: get("voters"), Desks: x.PostForm["desk"], Opens: get("opens"), Closes: get("closes"),
		Weights: get("weights") != "", Late: get("late") != "", Original: get("original") != "", Personal: get("personal") != "", Test: get("test") != "", Autoclose: get("autoclose") != "",
	}
	if get("votes") == "secret" { // what belongs to open ballots is hidden then
		d.Sealed, d.Desks, d.Voters, d.Original, d.Personal = &ballots.DraftSealed{Trustees: x.PostForm["trustee"]}, nil, "", false, false
	}
	if d.Opens != "" || d.Closes != "" {
		d.Zone = cmp.Or(get("zone"), defaultZone)
	}
	var wrong error
	number := func(name, what string) int {
		text := get(name)
		n, err := strconv.Atoi(text)
		if text != "" && err != nil && wrong == nil {
			wrong = web.BadRequest("", "%s: %q is not a whole number", what, web.Shorten(text))
		}
		return n
	}
	share := func(name, least string) *ballots.DraftThreshold {
		text := get(name)
		if text == "" {
			return nil
		}
		var part [2]int64
		if n, err := fmt.Sscanf(text+" ", "%d/%d ", &part[0], &part[1]); (n != 2 || err != nil) && wrong == nil {
			wrong = web.BadRequest("", "%q is not a share: want one such as 1/2", web.Shorten(text))
		}
		if get(least) != "" {
			return &ballots.DraftThreshold{Least: part}
		}
		return &ballots.DraftThreshold{More: part}
	}
	if d.Sealed != nil {
		d.Sealed.Threshold = number("threshold", "how many trustees open the count")
	}
	d.Proxies = number("proxies", "how many votes a voter may hold for others")
	if get("overwrite") != "" {
		n := number("overwrite", "how often a vote may be replaced")
		d.Overwrite = &n
	}
	for i := range min(max(number("questions", "questions"), 1), maxQuestions) {
		name := func(field string) string { return fmt.Sprintf("q%d-%s", i, field) }
		q := ballots.DraftQuestion{Text: get(name("text")), Min: number(name("min"), "least"), Max: number(name("max"), "most"), Seats: number(name("seats"), "seats")}
		for line := range strings.Lines(x.PostFormValue(name("options"))) {
			if label := strings.TrimSpace(line); label != "" {
				q.Options = append(q.Options, ballots.DraftOption{Label: label})
			}
		}
		if q.Motion = get(name("motion")) != ""; q.Motion {
			q.Max, q.Seats = 1, 1
		}
		if q.Rule = ranked.Rule(get(name("rule"))); q.Rule != "" && q.Max == 1 { // what the form begins with
			q.Max = 0
		}
		if q.Threshold = share(name("share"), name("least")); q.Threshold != nil {
			usual := election.OfValid
			if q.Motion {
				usual = election.OfForAndAgainst
			}
			q.Threshold.Of = cmp.Or(election.ThresholdOf(get(name("of"))), usual)
		}
		q.Turnout = share(name("turnout"), name("turnout-least"))
		if q.Text == "" && len(q.Options) == 0 && len(d.Questions) > 0 {
			continue // an added question that was left empty
		}
		d.Questions = append(d.Questions, q)
	}
	return d, wrong
}

// LocalTime returns an announced time as browsers want it in a form.
func (defineData) LocalTime(text string) string {
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at.Format("2006-01-02T15:04")
	}
	return text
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

// leastField is a field of the form that says whether a share is enough to reach.
type leastField struct {
	Name  string
	Least bool
}

// Least returns the field of a threshold. Usually votes have to exceed it; a turnout has to be reached.
func (defineData) Least(name string, t *ballots.DraftThreshold, usual bool) leastField {
	if t == nil {
		return leastField{name, usual}
	}
	return leastField{name, t.Least[1] != 0}
}

// ThresholdIs reports whether the threshold of a question is a share of this.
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

// NamesTrustees reports whether the draft says who keeps the key: otherwise all cosigners do.
func (d defineData) NamesTrustees() bool {
	cosigners := 0
	for _, p := range d.Parties {
		if p.Cosigner {
			cosigners++
		}
	}
	return d.Draft.Sealed != nil && len(d.Draft.Sealed.Trustees) > 0 && len(d.Draft.Sealed.Trustees) < cosigners
}

// IsTrustee reports whether a party keeps the key.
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
