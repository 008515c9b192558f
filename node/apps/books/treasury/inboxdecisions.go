package treasury

import (
	"cmp"
	"context"
	"fmt"
	"maps"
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
	Accept []string `json:"accept,omitempty"` // groups to book as suggested
	Reject []string `json:"reject,omitempty"` // groups whose suggested match is wrong
	Only   []string `json:"only,omitempty"`   // the references of some lines in those groups; default: all
	// Change overrides the suggestion for the accepted groups. If its What is set, it replaces the
	// whole suggestion. Otherwise only its non-empty fields apply.
	Change model.Answer `json:"change,omitzero"`

	// Parts splits each accepted line, in place of Change. Their amounts must add up to the line's.
	Parts []model.Answer `json:"parts,omitempty"`

	// AsWritten books Change or Parts as they are. Only an empty name is taken from the suggestion.
	AsWritten bool `json:"-"`

	// Plan answers lines by reference. Its edited rows become a rule each. [Treasury.Decide] may remove
	// the answers that it has used, to free their memory.
	Plan map[string]model.Answer `json:"-"`

	// Rows answers lines of the register by reference, in place of the fields above. No rules are
	// learned from them.
	Rows map[string]RowAnswer `json:"-"`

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
	Warnings []string             `json:"warnings"` // accepted guesses, and the shortfalls and breaches of the booked lines
	Inbox
}

// changedAnswer returns a suggestion with a person's changes.
func changedAnswer(a model.Answer, by model.Answer, line *model.ImportedLine) model.Answer {
	parts := by.Parts()
	if by.What == "" {
		parts = a.Parts()
	}
	for i := range parts {
		if by.What == "" {
			for n, field := range parts[i].Fields() {
				*field = cmp.Or(*by.Fields()[n], *field)
			}
		}
		parts[i].Who = cmp.Or(parts[i].Who, line.Answer.Who)

		// A transfer keeps its other end, and a refund its original, unless the kind or account changed.
		hasCounterpart := a.What == model.AsTransfer || a.What == model.AsRefund
		if hasCounterpart && parts[i].What == a.What && parts[i].Account == a.Account {
			parts[i].Settles = cmp.Or(parts[i].Settles, a.Settles)
		}
	}
	return parts[0].And(parts[1:]...)
}

// rejection is the kind of match that a person has rejected for a line.
type rejection int

const (
	rejectsMatch rejection = iota + 1
	rejectsDebts
)

// rejectionOf returns what a person rejects by answering a line's question with no.
func rejectionOf(l *model.ImportedLine) rejection {
	if l.Debts != nil {
		return rejectsDebts
	}
	return rejectsMatch
}

// resolve returns the answers by line, and the lines whose match is rejected.
func (d *Decisions) resolve(inbox *Inbox) (answers map[string]model.Answer, distinct map[string]rejection, err error) {
	if d.Rows != nil {
		return resolveRows(d.Rows, inbox)
	}
	if len(d.Parts) > 0 {
		if d.Change != (model.Answer{}) || len(d.Parts) > model.MaxParts || d.Parts[0].What == "" {
			return nil, nil, problem.Refuse(problem.ClassUsage, "usage", "say what each part is", "a split has up to %d parts, and no other change", model.MaxParts)
		}
		d.Change = d.Parts[0].And(d.Parts[1:]...)
	}
	if len(d.Accept)+len(d.Reject) == 0 {
		return d.Plan, nil, nil
	}
	answers = map[string]model.Answer{}
	distinct = map[string]rejection{}
	maps.Copy(answers, d.Plan)
	for i, id := range slices.Concat(d.Accept, d.Reject) {
		// These are not groups of lines, so Decide handles them separately.
		rejected := i >= len(d.Accept)
		isCorrection := inbox.isOpening(id) || inbox.isDateChange(id)
		if inbox.isDoubled(id) || (isCorrection && !rejected) {
			continue
		}
		if guess := inbox.guess(id); guess != nil {
			if rejected && !guess.Matched {
				return nil, nil, problem.Refuse(problem.ClassUsage, "usage", "amend or cancel those that are wrong",
					"the entries of group %s are booked, so there is no match to reject", id)
			}
			continue
		}
		g, err := inbox.Group(id)
		if err != nil {
			return nil, nil, err
		}
		// The console answers chosen lines of a group, and gets no guesses.
		if !rejected && len(d.Only) == 0 && d.Change.What == "" && d.Change.Settles == "" {
			g.FillGuess()
		}
		switch {
		case rejected && !g.IsMatch():
			return nil, nil, problem.Refuse(problem.ClassUsage, "usage", "say what its lines are", "group %s suggests no match to reject", id)
		case !rejected && !g.Acceptable && d.Change == (model.Answer{}):
			return nil, nil, problem.Refuse(problem.ClassUsage, "usage", "say what its lines are", "group %s has no complete suggestion: %s", id, g.Why)
		}
		for j := range g.Lines {
			l := withoutHistory(&g.Lines[j])
			if len(d.Only) == 0 {
				l = inGroup(&g.Lines[j])
			}

			switch {
			case len(d.Only) > 0 && !slices.Contains(d.Only, l.BankRef) && !slices.Contains(d.Only, l.Ref):
			case rejected:
				distinct[l.BankRef] = rejectionOf(l)
			case d.AsWritten:
				answers[l.BankRef] = asWritten(l, withName(d.Change, l.Answer.Who))
			case d.Change == model.Answer{}:
				answers[l.BankRef] = changedAnswer(l.Answer, d.Change, l).Since(l.Mark)
			default:
				answers[l.BankRef] = changedAnswer(l.Answer, d.Change, l)
			}
		}
	}
	return answers, distinct, nil
}

// Decide books the answered lines, and with them those that a rule or an exact match now decides, such
// as their fees. A line that matches an approved payment is booked only if it is answered itself. If
// the book refuses an answer, Decide books the others and also returns an error.
func (t *Treasury) Decide(ctx context.Context, d Decisions, p problem.Progress) (*Decided, error) {
	inbox, err := t.ListInbox(ctx, d.BookQuestion, p)
	if err != nil {
		return nil, err
	}
	answers, distinct, err := d.resolve(inbox)
	if err != nil {
		return nil, err
	}
	unused, err := t.checkUnusedRows(ctx, d.BookQuestion, rowsOutside(inbox, d.Plan), p)
	if err != nil {
		return nil, err
	}
	out := &Decided{Refused: []model.ImportedLine{}, Warnings: append([]string{}, unused...)}
	if slices.ContainsFunc(d.Accept, inbox.isOpening) {
		if err := t.acceptOpenings(ctx, &d, inbox, out); err != nil {
			return nil, err
		}
	}
	if err := t.acceptDates(ctx, &d, inbox, out); err != nil {
		return nil, err
	}
	doubled := slices.ContainsFunc(slices.Concat(d.Accept, d.Reject), inbox.isDoubled)
	if doubled {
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

	run := &answerRun{Treasury: t, Decisions: &d, answers: answers, distinct: distinct, out: out, progress: p}
	run.isOlderCall = model.HasOlderAnswers(answers) || (len(d.Accept) > 0 && !d.AsWritten)
	run.disputed = pairEnds(answers, inbox)
	accounts := run.accountsOf(inbox)
	waited := inbox.Waiting
	inbox.Groups = nil // each run loads its own lines
	if err := run.bookAccounts(ctx, accounts); err != nil {
		return nil, err
	}

	if err := t.updateInbox(ctx, d.BookQuestion, len(accounts) > 1 || doubled, p); err != nil {
		return nil, err
	}
	if inbox, err = t.settledInbox(ctx, d.BookQuestion, inbox.settling, out, p); err != nil {
		return nil, err
	}
	out.Inbox = *inbox
	out.Matched = max(0, waited-out.Waiting-out.Booked-out.Skipped)
	out.Refused = run.stillWaiting(inbox)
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
		facts = append(facts, problem.Plural(len(refused), "line", "lines")+" cannot be booked as answered: "+listReasons(refused))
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
		set := classify.NewRuleSet(rules, g.Account, func(*classify.Rule) bool { return true })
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
