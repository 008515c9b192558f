package treasury

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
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
	Change Answer `json:"change,omitzero"`

	// Parts splits each accepted line, in place of Change. Their amounts must add up to the line's.
	Parts []Answer `json:"parts,omitempty"`
	// Plan answers lines by reference. Its edited rows become a [PlanRule] each. [Decide] may remove
	// the answers that it has used, to free their memory.
	Plan map[string]Answer `json:"-"`

	// Rows answers lines of the register by reference, in place of the fields above. No rules are
	// learned from them.
	Rows map[string]RowAnswer `json:"-"`

	// Rule is saved first. Undoing the import of the first line that it matches removes it.
	Rule *Rule `json:"rule,omitempty"`

	Deriver *vault.Deriver `json:"-"`
}

// Decided is the result of answering waiting lines.
type Decided struct {
	Booked   int            `json:"booked"`
	Matched  int            `json:"matched"`
	Skipped  int            `json:"skipped"`
	Refused  []ImportedLine `json:"refused"`  // answered lines that still wait
	Warnings []string       `json:"warnings"` // accepted guesses, and the shortfalls and breaches of the booked lines
	Inbox
}

// changed returns a suggestion with a person's changes.
func (a Answer) changed(by Answer, line *ImportedLine) Answer {
	parts := by.parts()
	if by.What == "" {
		parts = a.parts()
	}
	for i := range parts {
		if by.What == "" {
			for n, field := range parts[i].fields() {
				*field = cmp.Or(*by.fields()[n], *field)
			}
		}
		parts[i].Who = cmp.Or(parts[i].Who, line.Answer.Who)

		// A transfer keeps its other end, and a refund its original, unless the kind or account changed.
		hasCounterpart := a.What == AsTransfer || a.What == AsRefund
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
func rejectionOf(l *ImportedLine) rejection {
	if l.Debts != nil {
		return rejectsDebts
	}
	return rejectsMatch
}

// resolve returns the answers by line, and the lines whose match is rejected.
func (d *Decisions) resolve(inbox *Inbox) (answers map[string]Answer, distinct map[string]rejection, err error) {
	if d.Rows != nil {
		return resolveRows(d.Rows, inbox)
	}
	if len(d.Parts) > 0 {
		if d.Change != (Answer{}) || len(d.Parts) > MaxParts || d.Parts[0].What == "" {
			return nil, nil, problem.Refuse(problem.ClassUsage, "usage", "say what each part is", "a split has up to %d parts, and no other change", MaxParts)
		}
		d.Change = d.Parts[0].And(d.Parts[1:]...)
	}
	if len(d.Accept)+len(d.Reject) == 0 {
		return d.Plan, nil, nil
	}
	answers = map[string]Answer{}
	distinct = map[string]rejection{}
	maps.Copy(answers, d.Plan)
	for i, id := range slices.Concat(d.Accept, d.Reject) {
		// These are not groups of lines, so Decide handles them separately.
		rejected := i >= len(d.Accept)
		isCorrection := inbox.isOpening(id) || inbox.isDateChange(id)
		if inbox.isDoubled(id) || (isCorrection && !rejected) {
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
		case !rejected && !g.Acceptable && d.Change == (Answer{}):
			return nil, nil, problem.Refuse(problem.ClassUsage, "usage", "say what its lines are", "group %s has no complete suggestion: %s", id, g.Why)
		}
		for j := range g.Lines {
			l := g.Lines[j].withoutHistory()
			if len(d.Only) == 0 {
				l = g.Lines[j].inGroup()
			}

			switch {
			case len(d.Only) > 0 && !slices.Contains(d.Only, l.bankRef) && !slices.Contains(d.Only, l.Ref):
			case rejected:
				distinct[l.bankRef] = rejectionOf(l)
			case d.Change == Answer{}:
				answers[l.bankRef] = l.Answer.changed(d.Change, l).Since(l.mark)
			default:
				answers[l.bankRef] = l.Answer.changed(d.Change, l)
			}
		}
	}
	return answers, distinct, nil
}

// Decide books the answered lines, and with them those that a rule or an exact match now decides, such
// as their fees. A line that matches an approved payment is booked only if it is answered itself. If
// the book refuses an answer, Decide books the others and also returns an error.
func Decide(ctx context.Context, t *Treasury, d Decisions, p problem.Progress) (*Decided, error) {
	inbox, err := ListInbox(ctx, t, d.BookQuestion, p)
	if err != nil {
		return nil, err
	}
	answers, distinct, err := d.resolve(inbox)
	if err != nil {
		return nil, err
	}
	out := &Decided{Refused: []ImportedLine{}, Warnings: inbox.guessWarnings()}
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
	if err := t.saveRule(ctx, &d, inbox, p); err != nil {
		return nil, err
	}

	// Accounts with answers go first. Each run sees what the earlier ones booked.
	var first, rest []accountKey
	for _, g := range inbox.Groups {
		key := accountKey{g.Account, g.Asset}
		if slices.ContainsFunc(g.lines, func(l *line) bool { return answers[l.ref].What != "" }) {
			first = append(first, key)
		}
		rest = append(rest, key)
	}
	waited := inbox.Waiting
	inbox.Groups = nil // each run loads its own lines

	var accounts []accountKey
	for _, key := range append(first, rest...) {
		if !slices.Contains(accounts, key) {
			accounts = append(accounts, key)
		}
	}

	// An accepted transfer may need the money of an account that comes later, so it gets another run.
	for todo := accounts; len(todo) > 0; {
		booked := out.Booked
		var again []accountKey
		for _, key := range todo {
			follows, err := t.decideAccount(ctx, &d, key, answers, distinct, out, p)
			if err != nil {
				return nil, err
			}
			if follows {
				again = append(again, key)
			}
		}
		if out.Booked == booked {
			break
		}
		todo = again
		distinct = nil // the rejections are stored now
	}

	if err := t.updateInbox(ctx, d.BookQuestion, len(accounts) > 1 || doubled, p); err != nil {
		return nil, err
	}
	if inbox, err = t.settledInbox(ctx, d.BookQuestion, inbox.settling, out, p); err != nil {
		return nil, err
	}
	out.Inbox = *inbox
	out.Matched = max(0, waited-out.Waiting-out.Booked-out.Skipped)
	if n := len(out.Refused); n > 0 {
		hint := "they are still in the inbox"
		if n == 1 {
			hint = "it is still in the inbox"
		}
		return out, problem.Refuse(problem.ClassBad, "wrong-lines", hint,
			"%s cannot be booked as answered: %s", problem.Plural(n, "line", "lines"), listReasons(out.Refused))
	}
	return out, nil
}

// listReasons returns why some lines wait. If their reasons differ, it names the first few lines.
func listReasons(lines []ImportedLine) string {
	const maxNamed = 5
	if !slices.ContainsFunc(lines, func(l ImportedLine) bool { return l.Why != lines[0].Why }) {
		return lines[0].Why
	}

	var reasons []string
	for _, l := range lines[:min(len(lines), maxNamed)] {
		reasons = append(reasons, fmt.Sprintf("for the line of %v for %s, %s", l.Date, l.Amount, l.Why))
	}
	return strings.Join(reasons, "; ")
}

// decideAccount books the answered lines of one account, and removes their answers. It reports whether
// some answers remain, because their lines follow others that still wait.
func (t *Treasury) decideAccount(
	ctx context.Context, d *Decisions, key accountKey, answers map[string]Answer, distinct map[string]rejection, out *Decided, p problem.Progress,
) (follows bool, err error) {
	ix, err := t.indexInbox(ctx, d.BookQuestion, p)
	if err != nil || ix.byLabel[key] == nil {
		return false, err
	}
	w := ix.review(ix.byLabel[key], d.Deriver)
	w.in.Answers = answers
	w.once = d.Plan == nil
	for _, l := range w.lines {
		if rejected, ok := distinct[l.ref]; ok && l.Repeats != "" { // It is no repeat, but may still match a typed entry.
			l.Repeats = ""
		} else if ok {
			l.Distinct = true
			l.PaysNoDebt = rejected == rejectsDebts
		}
	}

	if err := w.draft(ctx, p); err != nil {
		return false, err
	}
	answered, follows := w.releaseAnswers()
	if err := w.try(ctx, p); err != nil {
		return false, err
	}
	out.Warnings = append(out.Warnings, w.shortfalls...)
	out.count(w.out.Lines, answered)
	return follows, w.write(ctx, p)
}

// releaseAnswers frees the used answers and the indexes of waiting lines before the simulation, in
// which memory peaks. It reports which of w.out.Lines used an answer, and whether it kept any answer
// for a line that follows others.
func (w *writer) releaseAnswers() (answered []bool, kept bool) {
	answered = make([]bool, len(w.out.Lines))
	for _, l := range w.lines {
		a, ok := w.in.Answers[l.ref]
		if ok && a.followsOthers(l) && w.out.Lines[l.at].Doubt == DoubtFollows {
			kept = true
			continue
		}
		answered[l.at] = ok
		delete(w.in.Answers, l.ref)
	}
	w.account.stored = nil
	w.account.pairable = nil
	return answered, kept
}

func (out *Decided) count(lines []ImportedLine, answered []bool) {
	for i := range lines {
		l := &lines[i]
		switch {
		case l.State == LineBooked:
			out.Booked++
			out.Warnings = append(out.Warnings, l.Findings...)
			if answered[i] && l.assumed {
				out.Warnings = append(out.Warnings, l.Remark)
			}
		case l.State == LineSkipped:
			out.Skipped++
		case l.Doubt == DoubtFollows && l.Transfer != "" && l.Units > 0:
			// The line receives a payout, and is matched with it once the provider's line is booked.
		case l.State == LineWrong && answered[i]:
			out.Refused = append(out.Refused, *l)
		}
	}
	slices.Sort(out.Warnings)
	out.Warnings = slices.Compact(out.Warnings)
}

func (t *Treasury) saveRule(ctx context.Context, d *Decisions, inbox *Inbox, p problem.Progress) error {
	if d.Rule == nil {
		return nil
	}
	rules := []Rule{*d.Rule}
	if err := checkRules(rules); err != nil {
		return err
	}
	b, err := t.Books.Balance(ctx, d.BookQuestion, p)
	if err != nil {
		return err
	}
	var source string
	for _, g := range inbox.Groups {
		set := newRuleSet(rules, g.Account, func(*Rule) bool { return true })
		if at := slices.IndexFunc(g.lines, func(l *line) bool { return len(set.matching(l)) > 0 }); at >= 0 {
			source = cmp.Or(source, g.lines[at].Source.Import)
		}
	}
	return t.addRules(ctx, b, source, rules)
}
