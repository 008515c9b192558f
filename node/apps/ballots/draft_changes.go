package ballots

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
)

// Change is one difference between a ballot and its previous version.
type Change struct {
	What Changed `json:"what"`
	// Of is the text of the affected question. It is empty for a change to the ballot, or to the
	// question's text.
	Of string `json:"of,omitempty"`
	// Before and After are display texts or numbers. One is empty for an addition or removal. Both
	// are empty for a change that has no short description.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

// Changed identifies the part of a ballot that changed.
type Changed string

// The parts of a ballot that can change.
const (
	ChangedTitle     Changed = "title"
	ChangedOpens     Changed = "opens"
	ChangedCloses    Changed = "closes"
	ChangedContact   Changed = "contact"
	ChangedDesks     Changed = "desks"
	ChangedTrustees  Changed = "trustees"
	ChangedQuestion  Changed = "question"
	ChangedOption    Changed = "option"
	ChangedChoices   Changed = "choices" // how many options may be chosen
	ChangedSeats     Changed = "seats"
	ChangedThreshold Changed = "threshold"
	ChangedTurnout   Changed = "turnout"
	ChangedRules     Changed = "rules" // anything else
)

// String describes the change in English.
func (c Change) String() string {
	what := map[Changed]string{ChangedOpens: "planned start", ChangedCloses: "planned end", ChangedChoices: "number of choices", ChangedRules: "other rules"}[c.What]
	if what = cmp.Or(what, string(c.What)); c.Of != "" {
		what += fmt.Sprintf(" of %q", c.Of)
	}
	switch {
	case c.Before == "" && c.After == "":
		return what + ": changed"
	case c.Before == "":
		return fmt.Sprintf("%s: added %q", what, c.After)
	case c.After == "":
		return fmt.Sprintf("%s: removed %q", what, c.Before)
	}
	return fmt.Sprintf("%s: %q instead of %q", what, c.After, c.Before)
}

// differences collects changes.
type differences struct {
	of  string // the current question
	all []Change
}

func (d *differences) add(what Changed, before, after string) {
	if before != after {
		d.all = append(d.all, Change{what, d.of, before, after})
	}
}

// rest adds a generic change of rules if before and after differ.
func (d *differences) rest(before, after any) {
	if fmt.Sprintf("%+v", before) != fmt.Sprintf("%+v", after) {
		d.all = append(d.all, Change{What: ChangedRules, Of: d.of})
	}
}

// changesOf returns the differences between two complete drafts.
func changesOf(before, after *BallotDraft, parties ledger.Parties) []Change {
	d := new(differences)
	d.add(ChangedTitle, before.Title, after.Title)
	d.add(ChangedOpens, problem.TimeInZone(before.Opens, before.Zone), problem.TimeInZone(after.Opens, after.Zone))
	d.add(ChangedCloses, problem.TimeInZone(before.Closes, before.Zone), problem.TimeInZone(after.Closes, after.Zone))
	d.add(ChangedContact, before.Contact, after.Contact)
	d.add(ChangedDesks, partyNames(before.Desks, parties), partyNames(after.Desks, parties))
	d.add(ChangedTrustees, trusteeNames(before.Sealed, parties), trusteeNames(after.Sealed, parties))
	if before.Meeting != nil && after.Meeting != nil {
		was, is := before.Meeting, after.Meeting
		d.add(ChangedTrustees, trusteeNames(was.sealed(), parties), trusteeNames(is.sealed(), parties))
		d.rest([]any{was.Quorum, was.Secret}, []any{is.Quorum, is.Secret})
	}
	rest := func(b *BallotDraft) any {
		return []any{b.Voters, b.Weights, b.AllowsLate(), b.Original, b.Personal, b.Test, b.ClosesItself(), b.Proxies, b.Language, b.Unopposed, *b.Overwrite}
	}
	d.rest(rest(before), rest(after))
	find := func(in *BallotDraft, id string) *DraftQuestion {
		if i := slices.IndexFunc(in.Questions, func(q DraftQuestion) bool { return q.ID == id }); i >= 0 {
			return &in.Questions[i]
		}
		return nil
	}
	for i := range before.Questions {
		if q := &before.Questions[i]; find(after, q.ID) == nil {
			d.add(ChangedQuestion, q.Text, "")
		}
	}
	for i := range after.Questions {
		q := &after.Questions[i]
		was := find(before, q.ID)
		if was == nil {
			d.add(ChangedQuestion, "", cmp.Or(q.Text, q.ID))
			continue
		}
		d.add(ChangedQuestion, was.Text, q.Text)
		if d.of = ""; len(after.Questions) > 1 {
			d.of = q.Text
		}
		d.question(was, q)
		d.of = ""
	}
	if len(d.all) == 0 { // only the order can differ
		ids := func(in *BallotDraft) (all []string) {
			for _, q := range in.Questions {
				all = append(all, q.ID)
				for _, o := range q.Options {
					all = append(all, o.ID)
				}
			}
			return all
		}
		d.rest(ids(before), ids(after))
	}
	return d.all
}

// question adds the differences between two versions of a question.
func (d *differences) question(before, after *DraftQuestion) {
	label := func(q *DraftQuestion, id string) string {
		if i := slices.IndexFunc(q.Options, func(o DraftOption) bool { return o.ID == id }); i >= 0 {
			return q.Options[i].Label
		}
		return ""
	}
	d.add(ChangedQuestion, before.Details, after.Details)
	for _, is := range after.Options {
		if i := slices.IndexFunc(before.Options, func(o DraftOption) bool { return o.ID == is.ID }); i >= 0 {
			was := before.Options[i]
			was.Label = is.Label // a new label is reported below
			d.add(ChangedOption, was.profile(), is.profile())
		}
	}
	if before.Motion && after.Motion { // by role, so that swapped answers are reported
		was, is := *before, *after
		was.NameAnswers()
		is.NameAnswers()
		d.add(ChangedOption, was.For, is.For)
		d.add(ChangedOption, was.Against, is.Against)
		d.add(ChangedOption, was.Abstain, is.Abstain)
	} else {
		for _, o := range before.Options {
			d.add(ChangedOption, o.Label, label(after, o.ID))
		}
		for _, o := range after.Options {
			if label(before, o.ID) == "" {
				d.add(ChangedOption, "", o.Label)
			}
		}
	}
	choices := func(q *DraftQuestion) string {
		if q.Rule != "" && q.Max == len(q.Options) {
			return "" // unlimited
		}
		return fmt.Sprintf("%d–%d", q.Min, q.Max)
	}
	d.add(ChangedChoices, choices(before), choices(after))
	d.add(ChangedSeats, strconv.Itoa(before.Seats), strconv.Itoa(after.Seats))
	d.add(ChangedThreshold, shareOf(before.Threshold), shareOf(after.Threshold))
	d.add(ChangedTurnout, shareOf(before.Turnout), shareOf(after.Turnout))
	rest := func(q *DraftQuestion) any {
		of := election.ThresholdOf("")
		if q.Threshold != nil {
			of = q.Threshold.Of
		}
		return []any{q.Motion, q.Rule, q.Lot, of, q.Shuffle}
	}
	d.rest(rest(before), rest(after))
}

// profile returns an option's label with its statement and link, or "" if it has neither.
func (o DraftOption) profile() string {
	if o.Statement == "" && o.Link == "" {
		return ""
	}
	return o.Label + ": " + strings.TrimSpace(o.Statement+" "+o.Link)
}

// shareOf formats a threshold in a language-neutral way.
func shareOf(t *DraftThreshold) string {
	switch {
	case t == nil:
		return ""
	case t.Least != [2]int64{}:
		return fmt.Sprintf("≥ %d/%d", t.Least[0], t.Least[1])
	}
	return fmt.Sprintf("> %d/%d", t.More[0], t.More[1])
}

// partyNames returns the names of the parties with the given IDs, separated by commas.
func partyNames(ids []string, parties ledger.Parties) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		if names[i] = id; id != "" {
			if o, err := ledger.ParseOrigin(id); err == nil {
				names[i] = parties.Of(o)
			}
		}
	}
	return strings.Join(names, ", ")
}

func trusteeNames(s *DraftSealed, parties ledger.Parties) string {
	if s == nil {
		return ""
	}
	return fmt.Sprintf("%d/%d: %s", s.Threshold, len(s.Trustees), partyNames(s.Trustees, parties))
}
