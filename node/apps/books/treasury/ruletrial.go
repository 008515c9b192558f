package treasury

import (
	"context"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// TryRule returns the waiting lines that a rule applies to. If among is not nil, it is the whole
// list of rules to try, and includes r. Otherwise r is added to the book's rules for the trial.
func (t *Treasury) TryRule(ctx context.Context, q books.BookQuestion, r classify.Rule, among []classify.Rule) (lines []model.ImportedLine, err error) {
	if err := checkRules([]classify.Rule{r}); err != nil {
		return nil, err
	}
	ix, err := t.indexInbox(ctx, q, nil)
	if err != nil || ix.rules == nil {
		return nil, err
	}
	ix.rules = ix.rules.With(r)
	if among != nil {
		ix.rules = classify.RulesFrom(among)
	}
	number := 1 + slices.Index(ix.rules.All(), r)
	err = ix.eachWaiting(ctx, nil, func(w *writer, l *model.Line) {
		if slices.Contains(w.classifier.AppliedRules(l), number) {
			lines = append(lines, w.out.Lines[l.At])
		}
	})
	return lines, err
}

func (t *Treasury) countMatches(ctx context.Context, q books.BookQuestion, rules *classify.Rules, p problem.Progress) error {
	ix, err := t.indexInbox(ctx, q, p)
	if err != nil {
		return err
	}
	ix.rules = rules
	rules.Matches = make([]int, len(rules.All()))
	return ix.eachWaiting(ctx, p, func(w *writer, l *model.Line) {
		for _, number := range w.classifier.AppliedRules(l) {
			rules.Matches[number-1]++
		}
	})
}

// eachWaiting classifies the waiting lines, without writing anything.
func (ix *bookIndex) eachWaiting(ctx context.Context, p problem.Progress, each func(*writer, *model.Line)) error {
	for _, a := range ix.OwnAccounts {
		if len(a.Waiting) == 0 {
			continue
		}
		w := ix.review(a, new(vault.Deriver))
		if err := w.draft(ctx, p); err != nil {
			return err
		}
		for _, l := range w.Lines {
			each(w, l)
		}
	}
	return ix.Err
}
