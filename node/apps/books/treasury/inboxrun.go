package treasury

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// answerRun books the waiting lines that answers, facts and rules decide, account by account. Each account
// sees what the earlier ones have booked.
type answerRun struct {
	*Treasury
	question books.BookQuestion
	answers  map[string]model.Answer // It loses the answers that have been used.
	deriver  *vault.Deriver
	progress problem.Progress

	out *Decided
	// outcomes, if not nil, collects the reports of the lines that no longer wait, by reference.
	outcomes map[string]model.ImportedLine
	// waiting holds the answered lines that each account's latest run has left waiting.
	waiting map[model.AccountKey][]model.ImportedLine
}

func (t *Treasury) newRun(q books.BookQuestion, answers map[string]model.Answer, d *vault.Deriver, p problem.Progress) *answerRun {
	return &answerRun{
		Treasury: t,
		question: q,
		answers:  answers,
		deriver:  d,
		progress: p,
		out:      &Decided{Refused: []model.ImportedLine{}, Warnings: []string{}},
		waiting:  map[model.AccountKey][]model.ImportedLine{},
	}
}

// bookAll runs each account that has waiting lines, until none can book any more. A line may need what
// another account's run books, or a rule that it saves.
func (r *answerRun) bookAll(ctx context.Context) error {
	ix, err := r.indexInbox(ctx, r.question, r.progress)
	if err != nil {
		return err
	}
	queue := r.accountsOf(ix)

	var stalled []model.AccountKey
	for ; len(queue) > 0; queue = queue[1:] {
		if ix == nil {
			if ix, err = r.indexInbox(ctx, r.question, r.progress); err != nil {
				return err
			}
		}
		key := queue[0]
		result, err := r.bookAccount(ctx, ix, key)
		if err != nil {
			return err
		}
		ix = nil // A run changes its index.

		if result.changed {
			queue = append(queue, stalled...)
			stalled = nil
		}
		switch {
		case result.changed && result.mayContinue:
			queue = append(queue, key)
		case result.waits:
			stalled = append(stalled, key)
		}
	}
	return nil
}

// accountsOf returns the accounts that have waiting lines, starting with those that only collect money.
// Otherwise a payment could reach the book before an earlier gift in another account, and the book's check
// would call that gift backdated.
func (r *answerRun) accountsOf(ix *bookIndex) []model.AccountKey {
	spends := func(l *model.Line) bool {
		return l.Units < 0 && l.Kind == bank.KindPayment
	}
	var collecting, others []model.AccountKey
	for _, a := range ix.OwnAccounts {
		key := model.AccountKey{Label: a.Label, Asset: a.Asset}
		switch {
		case len(a.Waiting) == 0:
		case slices.ContainsFunc(a.Waiting, spends):
			others = append(others, key)
		default:
			collecting = append(collecting, key)
		}
	}
	return append(collecting, others...)
}

// accountResult is what one run over an account has achieved.
type accountResult struct {
	changed     bool // Some line no longer waits.
	waits       bool // Some line still does.
	mayContinue bool // Another run over the account may decide one of those.
}

// bookAccount books the lines of one account that can be decided.
func (r *answerRun) bookAccount(ctx context.Context, ix *bookIndex, key model.AccountKey) (result accountResult, err error) {
	a := ix.ByLabel[key]
	if a == nil {
		return result, nil
	}
	w := ix.review(a, r.deriver)
	w.options.Answers = r.answers
	if err := w.draft(ctx, r.progress); err != nil {
		return result, err
	}
	a.Stored = nil // Memory peaks in the simulation.
	if err := w.simulate(ctx, r.progress); err != nil {
		return result, err
	}

	r.waiting[key] = nil
	for i := range w.out.Lines {
		l := &w.out.Lines[i]
		if l.State != model.LineWrong {
			result.changed = true
			r.count(l)
			continue
		}
		result.waits = true
		answer, answered := r.answers[l.BankRef]
		onlyRulesOut := answer.What == "" && answer.Settles == model.None && l.Doubt != model.DoubtCandidates
		if answered && !onlyRulesOut {
			r.waiting[key] = append(r.waiting[key], *l)
		}
		hasAnswer := l.Answer.What != "" || !answer.IsEmpty()
		result.mayContinue = result.mayContinue || hasAnswer || len(w.learned) > 0
	}

	r.out.Warnings = slices.Concat(r.out.Warnings, w.out.Warnings, w.booker.Shortfalls)
	slices.Sort(r.out.Warnings)
	r.out.Warnings = slices.Compact(r.out.Warnings)
	return result, w.write(ctx, r.progress)
}

// count adds a line that no longer waits to the result, and removes its answer.
func (r *answerRun) count(l *model.ImportedLine) {
	switch l.State {
	case model.LineBooked:
		r.out.Booked++
		r.out.Warnings = append(r.out.Warnings, l.Findings...)
	case model.LineSkipped:
		r.out.Skipped++
	default:
		r.out.Matched++
	}
	if r.outcomes != nil {
		r.outcomes[l.BankRef] = *l
	}
	delete(r.answers, l.BankRef)
}

// stillWaiting returns the answered lines that could not be booked, by date.
func (r *answerRun) stillWaiting() []model.ImportedLine {
	lines := []model.ImportedLine{}
	for _, waiting := range r.waiting {
		lines = append(lines, waiting...)
	}
	slices.SortFunc(lines, func(a, b model.ImportedLine) int {
		return cmp.Or(cmp.Compare(a.Date, b.Date), strings.Compare(a.BankRef, b.BankRef))
	})
	return lines
}
