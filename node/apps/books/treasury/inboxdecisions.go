package treasury

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Decisions holds a person's answers to waiting lines.
type Decisions struct {
	books.BookQuestion
	// Accept books the lines of some groups by their suggestions, or by Change. It also confirms the inbox's
	// other items.
	Accept []string `json:"accept,omitempty"`
	// Reject keeps both of two entries that may be doubled, or undoes an old guess.
	Reject []string `json:"reject,omitempty"`
	Only   []string `json:"only,omitempty"` // the references of some lines in the accepted groups; default: all

	// Change holds cells for the accepted lines. If it has a kind or settles something, it replaces their
	// suggestions. Otherwise the suggestions fill its empty cells.
	Change model.Answer `json:"change,omitzero"`
	// Parts splits each accepted line, in place of Change. Their amounts must add up to the line's.
	Parts []model.Answer `json:"parts,omitempty"`

	// Rows answers lines by reference, as a plan or the register does. [Treasury.Decide] removes the answers
	// that it has used, to free their memory.
	Rows map[string]model.Answer `json:"-"`

	// Rule is saved first. Undoing the import of the first line that it matches removes it.
	Rule *classify.Rule `json:"rule,omitempty"`

	Deriver *vault.Deriver `json:"-"`
}

// Decided is the result of answering waiting lines.
type Decided struct {
	Booked   int                  `json:"booked"`
	Matched  int                  `json:"matched"`
	Skipped  int                  `json:"skipped"`
	Refused  []model.ImportedLine `json:"refused"`  // answered lines that still wait
	Warnings []string             `json:"warnings"` // the shortfalls and breaches of the booked lines, and rows that were not used
	Inbox
}

// resolve returns the answers by line.
func (d *Decisions) resolve(inbox *Inbox) (map[string]model.Answer, error) {
	if len(d.Parts) > 0 {
		if d.Change != (model.Answer{}) || len(d.Parts) > model.MaxParts || d.Parts[0].What == "" {
			return nil, problem.Refuse(problem.ClassUsage, "usage", "say what each part is",
				"a split has up to %d parts, and no other change", model.MaxParts)
		}
		d.Change = d.Parts[0].And(d.Parts[1:]...)
	}
	for _, id := range d.Reject {
		if err := inbox.checkRejection(id); err != nil {
			return nil, err
		}
	}

	answers := d.Rows
	if answers == nil {
		answers = map[string]model.Answer{}
	}
	for _, id := range d.Accept {
		// These are not groups of lines, so Decide handles them separately.
		if inbox.isOpening(id) || inbox.isDateChange(id) || inbox.isDoubled(id) || inbox.isUnread(id) || inbox.guess(id) != nil {
			continue
		}
		if err := d.answerGroup(inbox, id, answers); err != nil {
			return nil, err
		}
	}

	isUnedited := d.Rule == nil && isUneditedPlan(inbox, answers)
	for _, g := range inbox.Groups {
		for i := range g.Lines {
			switch l := &g.Lines[i]; {
			case answers[l.BankRef].Accept:
				answers[l.BankRef] = withSuggestion(answers[l.BankRef], l)
			case isUnedited && g.Why == classify.RuleDecides: // An entry or an approval has released it since the rules ran.
				answers[l.BankRef] = model.Answer{Holds: true}
			}
		}
	}
	return answers, nil
}

// isUneditedPlan reports whether some answers are a plan whose rows only repeat what the inbox shows.
func isUneditedPlan(inbox *Inbox, answers map[string]model.Answer) (isPlan bool) {
	for _, g := range inbox.Groups {
		for i := range g.Lines {
			a, answered := answers[g.Lines[i].BankRef]
			if answered && (!a.InPlan || a.Accept || a.Remember != "" || a.Mark() != g.Lines[i].Answer.Mark()) {
				return false
			}
			isPlan = isPlan || answered
		}
	}
	return isPlan
}

// checkRejection returns an error unless the inbox has an item with an ID that can be rejected.
func (in *Inbox) checkRejection(id string) error {
	guess := in.guess(id)
	switch {
	case in.isDoubled(id), guess != nil && guess.Matched:
		return nil
	case guess != nil:
		return problem.Refuse(problem.ClassUsage, "usage", "amend or cancel those that are wrong",
			"the entries of group %s are booked, so there is no match to reject", id)
	}
	if _, err := in.Group(id); err != nil {
		return err
	}
	return problem.Refuse(problem.ClassUsage, "usage", "accept the group, and say that it settles none",
		"the lines of group %s wait, so there is no match to reject", id)
}

// answerGroup adds an answer for each chosen line of an accepted group.
func (d *Decisions) answerGroup(inbox *Inbox, id string, answers map[string]model.Answer) error {
	g, err := inbox.Group(id)
	if err != nil {
		return err
	}
	replacesSuggestion := d.Change.What != "" || d.Change.Settles != ""
	hasAnswer := g.Acceptable || g.Why == classify.RuleDecides
	if !replacesSuggestion && !hasAnswer && (g.Lines[0].Answer.What == "" || d.Change.IsEmpty()) {
		return problem.Refuse(problem.ClassUsage, "usage", "say what its lines are, or what they settle",
			"group %s has no suggestion: %s", id, g.Why).Try(problem.GiveOption, "what")
	}

	for i := range g.Lines {
		l := &g.Lines[i]
		if len(d.Only) > 0 && !slices.Contains(d.Only, l.BankRef) && !slices.Contains(d.Only, l.Ref) {
			continue
		}
		a := withName(d.Change, l.Answer.Who).Filled(l.Answer)
		a.Seen = l.Seen()
		a.Accept = !replacesSuggestion
		answers[l.BankRef] = a
	}
	return nil
}

// withSuggestion fills the empty cells of an answer from its line's suggestion. If the person who answered
// has seen another suggestion, it marks the answer as outdated instead.
func withSuggestion(a model.Answer, l *model.ImportedLine) model.Answer {
	s := l.Suggestion
	if s == nil || !s.WasSeen(a.Seen) {
		a.IsOutdated = a.Seen.HasSuggestion()
		return a
	}
	if s.Who != "" && a.Who == l.Answer.Who { // An earlier entry may have a better name than the bank's.
		a.Who = s.Who
	}
	if strings.EqualFold(a.Settles, model.None) && s.Settles != "" {
		return a
	}
	if s.Settles != "" && !a.IsSplit() {
		a.Settles = cmp.Or(a.Settles, s.Settles)
	}
	return a.Filled(s.Answer)
}

// Decide books the answered lines, and then those that facts and rules now decide, such as their fees. If
// an answered line still waits, Decide also returns an error.
func (t *Treasury) Decide(ctx context.Context, d Decisions, p problem.Progress) (*Decided, error) {
	inbox, err := t.ListInbox(ctx, d.BookQuestion, p)
	if err != nil {
		return nil, err
	}
	answers, err := d.resolve(inbox)
	if err != nil {
		return nil, err
	}
	unused, err := t.checkUnusedRows(ctx, d.BookQuestion, rowsOutside(inbox, answers), p)
	if err != nil {
		return nil, err
	}
	run := t.newRun(d.BookQuestion, answers, d.Deriver, p)
	out := run.out
	out.Warnings = append(out.Warnings, unused...)
	if slices.ContainsFunc(d.Accept, inbox.isOpening) {
		if err := t.acceptOpenings(ctx, &d, inbox, out); err != nil {
			return nil, err
		}
	}
	if err := t.acceptDates(ctx, &d, inbox, out); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(d.Accept, inbox.isUnread) {
		if err := t.dismissUnread(ctx, &d, p); err != nil {
			return nil, err
		}
	}
	if slices.ContainsFunc(slices.Concat(d.Accept, d.Reject), inbox.isDoubled) {
		if err := t.answerDoubled(ctx, &d, p); err != nil {
			return nil, err
		}
	}
	if slices.ContainsFunc(slices.Concat(d.Accept, d.Reject), func(id string) bool { return inbox.guess(id) != nil }) {
		if err := t.answerGuesses(ctx, &d, p); err != nil {
			return nil, err
		}
	}
	if err := t.saveRule(ctx, &d, inbox, p); err != nil {
		return nil, err
	}

	inbox.Groups = nil // each run loads its own lines
	if err := run.bookAll(ctx); err != nil {
		return nil, err
	}
	if err := t.updateInbox(ctx, d.BookQuestion, p); err != nil {
		return nil, err
	}
	if inbox, err = t.settledInbox(ctx, d.BookQuestion, inbox.settling, &out.Warnings, p); err != nil {
		return nil, err
	}
	out.Inbox = *inbox
	out.Refused = run.stillWaiting()
	return out, refuseWaiting(out.Refused)
}

// refuseWaiting returns the error about some answered lines that still wait, or nil if there are none.
func refuseWaiting(lines []model.ImportedLine) error {
	if len(lines) == 0 {
		return nil
	}
	hint := "they are still in the inbox"
	if len(lines) == 1 {
		hint = "it is still in the inbox"
	}

	later := 0
	var refused []model.ImportedLine
	for _, l := range lines {
		if l.Why == classify.LeftForLater {
			later++
		} else {
			refused = append(refused, l)
		}
	}

	var facts []string
	if later > 0 {
		facts = append(facts, problem.Plural(later, "line is", "lines are")+" left for later")
	}
	if refused != nil {
		facts = append(facts, problem.Plural(len(refused), "line still waits", "lines still wait")+": "+listReasons(refused))
	}
	return problem.Refuse(problem.ClassBad, "wrong-lines", hint, "%s", strings.Join(facts, ", and "))
}

// listReasons returns why some lines wait. If their reasons differ, it names the first few lines.
func listReasons(lines []model.ImportedLine) string {
	const maxNamed = 5
	if !slices.ContainsFunc(lines, func(l model.ImportedLine) bool { return l.Why != lines[0].Why }) {
		return lines[0].Why
	}

	var reasons []string
	for _, l := range lines[:min(len(lines), maxNamed)] {
		reasons = append(reasons, fmt.Sprintf("for the line of %v for %s, %s", l.Date, l.Amount, l.Why))
	}
	return strings.Join(reasons, "; ")
}

func (t *Treasury) saveRule(ctx context.Context, d *Decisions, inbox *Inbox, p problem.Progress) error {
	if d.Rule == nil {
		return nil
	}
	rules := []classify.Rule{*d.Rule}
	if err := checkRules(rules); err != nil {
		return err
	}
	b, err := t.Books.Balance(ctx, d.BookQuestion, p)
	if err != nil {
		return err
	}
	var source string
	for _, g := range inbox.Groups {
		set := classify.NewRuleSet(rules, g.Account, b.Accounts)
		if at := slices.IndexFunc(g.lines, func(l *model.Line) bool { return len(set.Matching(l)) > 0 }); at >= 0 {
			source = cmp.Or(source, g.lines[at].Source.Import)
		}
	}
	return t.addRules(ctx, b, source, rules)
}

// withName gives a name to the parts of an answer that have none.
func withName(a model.Answer, who string) model.Answer {
	parts := a.Parts()
	for i := range parts {
		parts[i].Who = cmp.Or(parts[i].Who, who)
	}
	return parts[0].And(parts[1:]...)
}
