package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/node/ballots"
	"pyvnode/node/text/visible"
	"pyvnode/node/web"
)

// draftForm reads the fields of the form "define", and remembers the first error.
type draftForm struct {
	x   *web.Exchange
	err error
}

func (f *draftForm) value(name string) string { return strings.TrimSpace(f.x.PostFormValue(name)) }

func (f *draftForm) checked(name string) bool { return f.value(name) != "" }

func (f *draftForm) number(name, what string) int {
	text := f.value(name)
	n, err := strconv.Atoi(text)
	if text != "" && err != nil && f.err == nil {
		f.err = web.BadRequest("", "%s: %q is not a whole number", what, web.Shorten(text))
	}
	return n
}

func (f *draftForm) share(name, least string) *ballots.DraftThreshold {
	text := f.value(name)
	if text == "" {
		return nil
	}
	var part [2]int64
	if n, err := fmt.Sscanf(text+" ", "%d/%d ", &part[0], &part[1]); (n != 2 || err != nil) && f.err == nil {
		f.err = web.BadRequest("", "%q is not a share: want one such as 1/2", web.Shorten(text))
	}
	if f.checked(least) {
		return &ballots.DraftThreshold{Least: part}
	}
	return &ballots.DraftThreshold{More: part}
}

// readDraft returns what was typed, even if there is an error. Shown is the draft that the form
// started with; whatever has no field in the form is taken from it.
func readDraft(x *web.Exchange, shown *ballots.BallotDraft) (*ballots.BallotDraft, error) {
	f, d := &draftForm{x: x}, *shown
	d.Title, d.Contact, d.Language, d.Voters = f.value("title"), f.value("contact"), f.value("language"), f.value("voters")
	d.Opens, d.Closes, d.Autoclose, d.Desks = f.value("opens"), f.value("closes"), f.checked("autoclose"), x.PostForm["desk"]
	d.Weights, d.Late, d.Test = f.checked("weights"), f.checked("late"), f.checked("test")
	d.Original, d.Personal = f.checked("original"), f.checked("personal")
	d.Proxies = f.number("proxies", "how many votes a voter may hold for others")
	if d.Opens != "" || d.Closes != "" || shown.Zone != "" {
		d.Zone = cmp.Or(f.value("zone"), shown.Zone, defaultZone)
	}
	if d.Sealed = nil; f.value("votes") == "secret" { // the fields of open ballots are hidden then
		d.Desks, d.Voters, d.Original, d.Personal = nil, "", false, false
		d.Sealed = new(*cmp.Or(shown.Sealed, new(ballots.DraftSealed)))
		d.Sealed.Trustees, d.Sealed.Threshold = x.PostForm["trustee"], f.number("threshold", "how many trustees open the count")
	}
	if d.Overwrite = nil; f.value("overwrite") != "" {
		d.Overwrite = new(f.number("overwrite", "how often a vote may be replaced"))
	}
	d.Questions = nil
	for i := range min(max(f.number("questions", "questions"), 1), maxQuestions) {
		q := f.question(i, shown)
		if q.Text == "" && len(q.Options) == 0 && !q.Motion && len(d.Questions) > 0 {
			continue // it was left empty, or emptied
		}
		d.Questions = append(d.Questions, q)
	}
	return &d, f.err
}

// question reads the question at an index of the form.
func (f *draftForm) question(i int, shown *ballots.BallotDraft) (q ballots.DraftQuestion) {
	name := func(field string) string { return fmt.Sprintf("q%d-%s", i, field) }
	switch was := questionByID(shown, f.value(name("id"))); {
	case was != nil:
		q = *was
	case !f.x.PostForm.Has(name("id")) && i < len(shown.Questions):
		q = shown.Questions[i]
	}
	before := q.Options
	q.Text, q.Motion, q.Rule = f.value(name("text")), f.checked(name("motion")), ranked.Rule(f.value(name("rule")))
	q.Min, q.Seats = f.number(name("min"), "least"), f.number(name("seats"), "seats")
	if limit := f.number(name("max"), "most"); q.Rule != "" && limit == 1 && !f.checked(name("rank-one")) {
		q.Max = 0 // 1 is the form's default, and a ranking takes all options by default
	} else {
		q.Max = limit
	}
	q.Options = relabelled(before, f.x.PostFormValue(name("options")))
	q.Lot = slices.DeleteFunc(slices.Clone(q.Lot), func(id string) bool {
		return !slices.ContainsFunc(q.Options, func(o ballots.DraftOption) bool { return o.ID == id })
	})
	if q.Rule == "" || len(q.Lot) == 0 || f.checked(name("discard-lot")) {
		q.Lot = nil
	}
	q.For, q.Against, q.Abstain, q.NoAbstain = "", "", "", false
	usualBase := election.OfValid
	if q.Motion {
		q.Max, q.Seats, usualBase = 1, 1, election.OfForAndAgainst
		q.For, q.Against, q.NoAbstain = f.value(name("for")), f.value(name("against")), f.checked(name("no-abstain"))
		if !q.NoAbstain {
			q.Abstain = f.value(name("abstain"))
		}
		if q.For+q.Against+q.Abstain != "" || q.NoAbstain {
			q.Options = nil
		}
		q.NameAnswers() // options that were typed before the question became a motion
	}
	if q.Threshold = f.share(name("share"), name("least")); q.Threshold != nil {
		q.Threshold.Of = cmp.Or(election.ThresholdOf(f.value(name("of"))), usualBase)
	}
	q.Turnout = f.share(name("turnout"), name("turnout-least"))
	return q
}

func questionByID(d *ballots.BallotDraft, id string) *ballots.DraftQuestion {
	if i := slices.IndexFunc(d.Questions, func(q ballots.DraftQuestion) bool { return q.ID == id }); i >= 0 && id != "" {
		return &d.Questions[i]
	}
	return nil
}

// relabelled returns an option for each line. An option keeps its ID, and with it its place in the
// lot, if its label is unchanged or was corrected in place.
func relabelled(before []ballots.DraftOption, lines string) (options []ballots.DraftOption) {
	for line := range strings.Lines(lines) {
		if label := strings.TrimSpace(line); label != "" {
			options = append(options, ballots.DraftOption{Label: label})
		}
	}
	find := func(in []ballots.DraftOption, label string) int {
		return slices.IndexFunc(in, func(o ballots.DraftOption) bool { return o.Label == label })
	}
	for i := range options {
		if at := find(before, options[i].Label); at >= 0 {
			options[i].ID = before[at].ID
		} else if len(options) == len(before) && find(options, before[i].Label) < 0 {
			options[i].ID = before[i].ID
		}
	}
	return options
}

// formText returns a stored text as a field shows it: on one line, and with nothing invisible.
func formText(text string) string {
	return strings.TrimSpace(visible.Text(strings.ReplaceAll(text, "\n", " ")))
}

// localTime formats an RFC 3339 time for a datetime-local input.
func localTime(text string) string {
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at.Format("2006-01-02T15:04")
	}
	return text
}

// shownDraft returns a stored ballot as the form shows it. Fields cannot hold every stored value;
// restoreUnedited undoes the loss.
func shownDraft(stored *ballots.BallotDraft) *ballots.BallotDraft {
	d := *stored
	d.UUID = "" // the amendment inherits it
	d.Title, d.Contact, d.Zone = formText(d.Title), formText(d.Contact), formText(d.Zone)
	for _, text := range []*string{&d.Opens, &d.Closes} {
		if at, err := time.Parse(time.RFC3339, *text); err == nil && stored.Zone == "" {
			*text, d.Zone = at.UTC().Format(time.RFC3339), defaultZone
		}
		*text = formText(localTime(*text))
	}
	d.Questions = slices.Clone(d.Questions)
	defaults := ballots.DefaultAnswers(d.Language)
	for i := range d.Questions {
		q := &d.Questions[i]
		q.Text, q.Options = formText(q.Text), slices.Clone(q.Options)
		for n := range q.Options {
			q.Options[n].Label = formText(q.Options[n].Label)
		}
		q.NameAnswers()
		if q.For == defaults[0] && q.Against == defaults[1] && (q.NoAbstain || q.Abstain == defaults[2]) {
			q.For, q.Against, q.Abstain = "", "", "" // so that they follow a change of language
		}
	}
	return &d
}

// restoreUnedited returns the typed draft, with the stored value of every field that was not edited.
func restoreUnedited(typed, stored *ballots.BallotDraft) *ballots.BallotDraft {
	d, shown := *typed, shownDraft(stored)
	restore := func(text *string, storedTexts ...string) {
		if i := slices.IndexFunc(storedTexts, func(s string) bool { return formText(s) == *text }); i >= 0 {
			*text = storedTexts[i]
		}
	}
	restore(&d.Title, stored.Title)
	restore(&d.Contact, stored.Contact)
	if d.Zone == shown.Zone {
		if d.Opens == shown.Opens && d.Closes == shown.Closes {
			d.Zone = stored.Zone
		}
		if d.Opens == shown.Opens {
			d.Opens = stored.Opens
		}
		if d.Closes == shown.Closes {
			d.Closes = stored.Closes
		}
	}
	// Checkboxes have no order, but the order of trustees is part of the key ceremony.
	if sameMembers(d.Desks, stored.Desks) {
		d.Desks = stored.Desks
	}
	if d.Sealed != nil && stored.Sealed != nil && sameMembers(d.Sealed.Trustees, stored.Sealed.Trustees) {
		d.Sealed = new(*d.Sealed)
		d.Sealed.Trustees = stored.Sealed.Trustees
	}
	d.Questions = slices.Clone(d.Questions)
	for i := range d.Questions {
		q := &d.Questions[i]
		was := questionByID(stored, q.ID)
		if was == nil {
			continue
		}
		var labels []string
		for _, o := range was.Options {
			labels = append(labels, o.Label)
		}
		restore(&q.Text, was.Text)
		restore(&q.For, labels...)
		restore(&q.Against, labels...)
		restore(&q.Abstain, labels...)
		q.Options = slices.Clone(q.Options)
		for n := range q.Options {
			restore(&q.Options[n].Label, labels...)
		}
	}
	return &d
}

func sameMembers(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}
