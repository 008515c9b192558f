package treasurytest

import (
	"cmp"
	"context"
	"strings"
	"testing"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

// ImportAnswered imports a statement with its [ObviousAnswers].
func ImportAnswered(
	ctx context.Context, y *treasury.Treasury, in treasury.Importing, file string, m bank.Mapping, d *vault.Deriver,
) (*treasury.ImportedStatement, error) {
	trial := in
	trial.DryRun = true
	tried, err := y.Import(ctx, trial, strings.NewReader(file), m, d, nil)
	if tried == nil {
		return nil, err
	}
	in.Answers = ObviousAnswers(tried.Lines)
	return y.Import(ctx, in, strings.NewReader(file), m, d, nil)
}

// ObviousAnswers answers waiting lines for a test that only needs a filled book. A line is its only candidate
// if that is an entry. Without candidates, it has its suggestion, or else is a gift or a payment of the fund
// that it names. The other lines get no answer.
func ObviousAnswers(lines []model.ImportedLine, funds ...string) map[string]model.Answer {
	answers := map[string]model.Answer{}
	for i := range lines {
		l := &lines[i]
		if l.State != model.LineWrong {
			continue
		}
		if a := obviousAnswer(l, funds); !a.IsEmpty() {
			a.Who = cmp.Or(a.Who, l.Answer.Who)
			a.Seen = l.Seen()
			answers[l.BankRef] = a
		}
	}
	return answers
}

func obviousAnswer(l *model.ImportedLine, funds []string) model.Answer {
	switch {
	case len(l.Candidates) == 1 && l.Candidates[0].Kind == model.MayBeEntry:
		return model.Answer{Settles: l.Candidates[0].Ref}
	case l.Doubt != "":
		return model.Answer{}
	case l.Suggestion != nil:
		return l.Answer.Filled(l.Suggestion.Answer)
	case l.Why != classify.NoRule:
		return model.Answer{}
	}

	a := model.Answer{What: model.AsGift}
	if l.Units < 0 {
		a.What = model.AsPayment
	}
	for _, fund := range funds {
		if strings.Contains(strings.ToLower(l.Said), strings.ToLower(fund)) {
			a.Fund = fund
		}
	}
	return a.Filled(l.Answer)
}

// AddCatchAlls saves rules in the book "Relief" that make every other line a gift or a payment.
func AddCatchAlls(t *testing.T, y *treasury.Treasury) {
	t.Helper()
	rules, err := y.Rules(t.Context(), Relief, nil)
	nodetest.Must(t, err)
	all := append(rules.All(),
		classify.Rule{Says: "*", Way: classify.CameIn, Answer: model.Answer{What: model.AsGift}},
		classify.Rule{Says: "*", Way: classify.Left, Answer: model.Answer{What: model.AsPayment}})
	deriver, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	_, err = y.EditRules(t.Context(), treasury.RuleEdit{BookQuestion: Relief, Rules: all, Deriver: &deriver}, nil)
	nodetest.Must(t, err)
}
