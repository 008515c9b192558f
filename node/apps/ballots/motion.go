package ballots

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/text/locale"
)

// A motion is stored and counted by position: for, against, abstain.
const (
	roleFor = iota
	roleAgainst
	roleAbstain
	roleCount
)

var (
	roleNames = [roleCount]string{"for", "against", "abstain"}
	// roleIDs are the same in every language, so that scripts can vote with them.
	roleIDs = [roleCount]string{"yes", "no", "abstain"}
)

var defaultAnswers = map[language.Tag][roleCount]string{
	language.English: {"Yes", "No", "Abstain"},
	language.Arabic:  {"نعم", "لا", "امتناع"},
	language.French:  {"Oui", "Non", "Abstention"},
	language.Spanish: {"Sí", "No", "Abstención"},
	language.German:  {"Ja", "Nein", "Enthaltung"},
	language.Turkish: {"Evet", "Hayır", "Çekimser"},
	language.Urdu:    {"ہاں", "نہیں", "غیر جانبدار"},
}

// DefaultAnswers returns the labels for, against and abstain in a ballot's language. It falls back
// to English.
func DefaultAnswers(lang string) [3]string {
	return cmp.Or(defaultAnswers[locale.Spoken(lang)], defaultAnswers[language.English])
}

// MotionAnswers are the labels of a motion's options, by role.
type MotionAnswers struct {
	Question string `json:"question"` // its ID
	For      string `json:"for"`
	Against  string `json:"against"`
	Abstain  string `json:"abstain,omitempty"` // empty if voters cannot abstain
}

// motions returns the answers of all motions of a complete draft.
func (d *BallotDraft) motions() (all []MotionAnswers) {
	for _, q := range d.Questions {
		if q.Motion {
			q.NameAnswers()
			all = append(all, MotionAnswers{Question: q.ID, For: q.For, Against: q.Against, Abstain: q.Abstain})
		}
	}
	return all
}

// Role returns how the option at an index is counted in a motion: "for", "against" or "abstain". It
// is empty for other questions.
func (q DraftQuestion) Role(option int) string {
	if !q.Motion || option >= roleCount {
		return ""
	}
	return roleNames[option]
}

// NameAnswers moves the labels of a motion's two or three options into For, Against and Abstain. It
// leaves any other question unchanged.
func (q *DraftQuestion) NameAnswers() {
	if !q.Motion || len(q.Options) <= roleAgainst || len(q.Options) > roleCount {
		return
	}
	q.For, q.Against, q.NoAbstain = q.Options[roleFor].Label, q.Options[roleAgainst].Label, len(q.Options) < roleCount
	if !q.NoAbstain {
		q.Abstain = q.Options[roleAbstain].Label
	}
	q.Options = nil
}

// expandAnswers is the reverse of NameAnswers, and fills in the defaults of the ballot's language.
func (q *DraftQuestion) expandAnswers(lang string) error {
	named := q.For != "" || q.Against != "" || q.Abstain != "" || q.NoAbstain
	switch {
	case named && len(q.Options) > 0:
		return errors.New("give a motion either options or the answers for, against and abstain, not both")
	case q.NoAbstain && q.Abstain != "":
		return errors.New("the motion has a label for abstaining, but allows no abstention")
	case !named && (!q.Motion || len(q.Options) > 0):
		return nil
	}
	labels, defaults := []string{q.For, q.Against, q.Abstain}, DefaultAnswers(lang)
	if q.NoAbstain {
		labels = labels[:roleAbstain]
	}
	q.Motion, q.For, q.Against, q.Abstain, q.NoAbstain, q.Options = true, "", "", "", false, nil
	for role, label := range labels {
		q.Options = append(q.Options, DraftOption{ID: roleIDs[role], Label: cmp.Or(strings.TrimSpace(label), defaults[role])})
	}
	return nil
}

// Answers returns the options that voters see. For a motion with named answers, it fills in the
// defaults of the ballot's language.
func (q DraftQuestion) Answers(lang string) []DraftOption {
	_ = q.expandAnswers(lang) // on an error, the options stay as they are
	return q.Options
}

// inheritAnswerIDs gives the named answers of an amended motion the IDs that their roles had. If
// answers have changed roles, the old IDs would mislead, and the standard ones are used.
func (q *DraftQuestion) inheritAnswerIDs(was *DraftQuestion) {
	if !was.Motion || was.LooksReversed() {
		return
	}
	for role, o := range q.Options {
		if at := slices.IndexFunc(was.Options, func(old DraftOption) bool { return old.Label == o.Label }); at >= 0 && at != role {
			return
		}
	}
	for role := range min(len(q.Options), len(was.Options)) {
		q.Options[role].ID = was.Options[role].ID
	}
}

// LooksReversed reports whether the question is a motion whose options read as if they were in
// another order than for, against, abstain. It never affects the count.
func (q DraftQuestion) LooksReversed() bool {
	if !q.Motion {
		return false
	}
	hints := 0
	for position, o := range q.Options {
		role, match := recogniseAnswer(o.Label)
		// A generated ID is the label's first word, and adds nothing to it.
		idRole, idMatch := recogniseAnswer(o.ID)
		idRepeatsLabel := match != unknown && idRole == role
		if idMatch == certain && idRole != position && !idRepeatsLabel {
			return true
		}
		switch {
		case match == unknown || role == position:
		case match == certain:
			return true
		default:
			hints++
		}
	}
	return hints > 1
}

// countedAs describes the roles of a motion's options.
func (q DraftQuestion) countedAs() string {
	parts := make([]string, min(len(q.Options), roleCount))
	for role := range parts {
		o := q.Options[role]
		parts[role] = fmt.Sprintf("%q counts as %s", record.Shorten(cmp.Or(o.Label, o.ID)), roleNames[role])
	}
	return strings.Join(parts, ", ")
}

// ReversalWarning returns the warning for a stored motion that looks reversed, and "" for any other
// question. Release 0.1.0 accepted such motions, and their results must stay as they were counted.
func (q DraftQuestion) ReversalWarning() string {
	if !q.LooksReversed() {
		return ""
	}
	return fmt.Sprintf("the answers of motion %s look reversed: %s. The result may be the opposite of what voters meant", q.ID, q.countedAs())
}

// reversalWarnings returns the warnings for all motions of a ballot.
func (d *BallotDraft) reversalWarnings() (warnings []string) {
	for _, q := range d.Questions {
		if text := q.ReversalWarning(); text != "" {
			warnings = append(warnings, text)
		}
	}
	return warnings
}

// asksMotions warns about elections that look like motions. In an election, "No" can be elected and
// "Abstain" is an ordinary option.
func (p *recordPlan) asksMotions(d *election.Definition) {
	for i := range d.Questions {
		q := &d.Questions[i]
		if q.Motion || q.Seats > 1 || q.Max > 1 || len(q.Options) < 2 || len(q.Options) > 3 {
			continue
		}
		if role, match := recogniseAnswer(q.Options[0].Label); role != roleFor || match != certain {
			continue
		}
		text := fmt.Sprintf("%q is an election, in which %q can be elected", record.Shorten(cmp.Or(q.Text, d.Title)), q.Options[1].Label)
		if len(q.Options) == 3 && q.Threshold != nil {
			text += fmt.Sprintf(", and votes for %q count against %q", q.Options[2].Label, q.Options[0].Label)
		}
		p.warns("%s; if it is to be carried or rejected, define it as a motion", text)
	}
}
