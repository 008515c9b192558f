package classify

import (
	"cmp"
	"strings"
	"testing"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
)

func TestMatchOtherEnd(t *testing.T) {
	t.Parallel()
	const caution = "does not name this account"
	var (
		guessed   = Decision{Outcome: model.Outcome{Answer: model.Answer{What: model.AsGift}}, By: model.ByFallback}
		ruled     = Decision{Outcome: model.Outcome{Answer: model.Answer{What: model.AsGift}}, By: model.ByRule, rule: &numberedRule{Rule: &Rule{Says: "Ann"}}}
		caught    = Decision{Outcome: model.Outcome{Answer: model.Answer{What: model.AsGift}}, By: model.ByRule, rule: &numberedRule{Rule: &Rule{Says: anyText}}}
		unsure    = Decision{Outcome: model.Outcome{Answer: model.Answer{What: model.AsTransfer}, Why: "say with which"}}
		toSavings = Decision{Outcome: model.Outcome{Answer: model.Answer{What: model.AsTransfer, Account: "Savings"}}, By: model.ByRule}
		learned   = Decision{Outcome: toSavings.Outcome, By: model.ByRule, learned: true}

		namesBank = bank.Line{Who: "Bank"}
		unpaired  = wantedDecision{answer: model.AsGift, by: model.ByFallback}
	)
	paired := func(why string) wantedDecision {
		return wantedDecision{answer: "transfer, Savings", settles: "end", doubt: model.DoubtTransfer, why: why}
	}

	for name, test := range map[string]struct {
		account string    // default: Bank
		line    bank.Line // its default amount is 500
		before  Decision
		review  bool

		endIn  string // default: Savings
		end    bank.Line
		booked bool // the end is an entry instead of a waiting line
		setUp  func(c *Classifier, end *model.Line)

		want    wantedDecision
		careful bool // the question must include the caution
	}{
		"an end that names this account pairs with a guess": {
			before: guessed, end: namesBank, want: paired("opposite amount"),
		},
		"an end that its provider calls a transfer pairs too": {
			before: guessed, end: bank.Line{Kind: bank.KindTransfer}, want: paired("opposite amount"),
		},
		"a rule for all lines counts as a guess": {
			before: caught, end: namesBank, want: paired("opposite amount"),
		},
		"a specific rule stands": {
			before: ruled, end: namesBank, want: wantedDecision{answer: model.AsGift, by: model.ByRule},
		},
		"an end pairs only once": {
			before: guessed, end: namesBank, want: unpaired,
			setUp: func(c *Classifier, _ *model.Line) { c.paired["end"] = true },
		},
		"a guess leaves a reserved end to its transfer": {
			before: guessed, end: namesBank, want: unpaired,
			setUp: func(c *Classifier, _ *model.Line) { c.reserved = map[string]bool{"end": true} },
		},
		"a transfer takes a reserved end": {
			before: unsure, end: namesBank, want: paired("opposite amount"),
			setUp: func(c *Classifier, _ *model.Line) { c.reserved = map[string]bool{"end": true} },
		},
		"money in does not come from a card": {
			before: guessed, endIn: "Card", end: namesBank, want: unpaired,
		},
		"a purchase on a card is no transfer": {
			account: "Card", line: bank.Line{Units: -500}, before: guessed, end: bank.Line{Who: "Card"}, want: unpaired,
		},
		"an end whose match was rejected is left alone": {
			before: unsure, want: wantedDecision{answer: model.AsTransfer, why: unsure.Why},
			setUp: func(_ *Classifier, end *model.Line) { end.Distinct = true },
		},
		"a transfer pairs with an unnamed end, with a caution": {
			before: unsure, want: paired("opposite amount"), careful: true,
		},
		"a decided transfer is booked, and its waiting end finds it later": {
			before: toSavings, end: namesBank, want: wantedDecision{answer: "transfer, Savings", by: model.ByRule},
		},
		"a learned transfer names its waiting end": {
			before: learned, end: namesBank, want: wantedDecision{answer: "transfer, Savings", settles: "end", by: model.ByRule},
		},
		"a decided transfer ignores the ends in other accounts": {
			line: bank.Line{Units: -500}, before: learned, endIn: "Card", end: namesBank,
			want: wantedDecision{answer: "transfer, Savings", by: model.ByRule},
		},
		"amounts alone pair nothing outside a review": {
			before: guessed, want: unpaired,
		},
		"a review pairs two lines without names": {
			before: guessed, review: true, want: paired("opposite amount"), careful: true,
		},
		"a review pairs two lines with one name": {
			line: bank.Line{Who: "Ann"}, before: guessed, review: true, end: bank.Line{Who: "Ann"},
			want: paired("opposite amount"), careful: true,
		},
		"a review does not pair a donor with an unnamed end": {
			line: bank.Line{Who: "Ann"}, before: guessed, review: true, want: unpaired,
		},
		"the word transfer pairs a line with an unnamed end": {
			line: bank.Line{Who: "Ann", Text: "transfer"}, before: guessed, want: paired("opposite amount"), careful: true,
		},
		"the word transfer does not pair different names": {
			line: bank.Line{Who: "Ann", Text: "transfer"}, before: guessed, end: bank.Line{Who: "Ben"}, want: unpaired,
		},
		"a booked end is offered for correction, and gives money in its fund": {
			before: toSavings, end: namesBank, booked: true,
			want: wantedDecision{
				answer: "transfer, Savings, General", settles: "end", doubt: model.DoubtTransfer, why: "booked as",
			},
		},
		"a booked end does not give money out its fund": {
			line: bank.Line{Units: -500}, before: toSavings, end: namesBank, booked: true, want: paired("booked as"),
		},
		"a plain gift ignores booked ends": {
			before: guessed, end: namesBank, booked: true, want: unpaired,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestClassifier(t, test.account, test.review)
			test.line.Units = cmp.Or(test.line.Units, 500)
			test.end.Units = -test.line.Units
			end := newTestLine("end", test.end)
			if other := c.OtherAccount(cmp.Or(test.endIn, "Savings")); test.booked {
				other.ByAmount[end.Units] = []*model.Entry{newTestEntry("end", end.Who, end.Units, 0)}
			} else {
				other.Pairable[end.Units] = []*model.Line{end}
			}
			if test.setUp != nil {
				test.setUp(c, end)
			}

			d := test.before
			c.matchOtherEnd(newTestLine("line", test.line), &d)
			test.want.check(t, d)
			if strings.Contains(d.Why, caution) != test.careful {
				t.Errorf("the question is %q, want a caution: %v", d.Why, test.careful)
			}
		})
	}
}

func TestMatchOtherEndPrefersAnUnnamedEndToAPayment(t *testing.T) {
	t.Parallel()
	c := newTestClassifier(t, "Bank", false)
	c.OtherAccount("Savings").Pairable[-500] = []*model.Line{
		newTestLine("payment", bank.Line{Who: "Ace Print", Units: -500}),
		newTestLine("unnamed", bank.Line{Units: -500}),
	}

	d := Decision{Outcome: model.Outcome{Answer: model.Answer{What: model.AsTransfer}, Why: "say with which"}}
	c.matchOtherEnd(newTestLine("line", bank.Line{Units: 500}), &d)
	if d.Settles != "unnamed" {
		t.Errorf("the other end is %q", d.Settles)
	}
}
