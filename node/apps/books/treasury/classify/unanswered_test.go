package classify

import (
	"testing"

	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
)

func TestDecideLine(t *testing.T) {
	t.Parallel()
	const (
		gift     = "gift, Gifts, General"
		interest = "income, Interest earned, General"
	)
	fromAnn := bank.Line{Who: "Ann Lee", Units: 500}
	skipAll := func(c *Classifier, _ *model.Line) {
		c.ruleSet = c.applicableRules(Rule{Says: "Ann Lee", Way: BothWays, Answer: model.Answer{What: model.AsSkipped}})
	}
	pledged := func(c *Classifier, _ *model.Line) {
		pledge := &model.ExpectedItem{Answer: model.Answer{What: model.AsGift, Who: "Ann Lee", Fund: "General", Settles: "p1"}}
		c.Expected = map[int64][]*model.ExpectedItem{500: {pledge}}
	}
	billed := func(c *Classifier, _ *model.Line) {
		bill := books.ReportLine{Ref: "7", Who: "Ace Print", Of: "Bills", Fund: "General", Units: 500}
		bill.What = string(report.Owes)
		c.SetExpected([]books.ReportLine{bill}, nil, nil, nil)
	}
	twin := func(who string, g model.Grade) func(*Classifier, *model.Line) {
		return func(_ *Classifier, l *model.Line) {
			l.Twin = model.Match[*model.Entry]{Found: []*model.Entry{newTestEntry("7", who, 500, 1)}, Grade: g}
		}
	}
	savingsPaid := func(c *Classifier, _ *model.Line) {
		c.OtherAccount("Savings").Pairable[-500] = []*model.Line{newTestLine("end", bank.Line{Text: "to Bank", Units: -500})}
	}

	for name, test := range map[string]struct {
		line   bank.Line
		review bool
		setUp  func(*Classifier, *model.Line)
		want   wantedDecision
	}{
		"without a rule, money in is a gift": {
			line: fromAnn,
			want: wantedDecision{answer: gift, by: model.ByFallback},
		},
		"a review asks about a line without a rule": {
			line: fromAnn, review: true,
			want: wantedDecision{answer: gift, by: model.ByFallback, why: NoRule},
		},
		"an erased line keeps its own question": {
			line: fromAnn, review: true,
			setUp: func(_ *Classifier, l *model.Line) { l.Question = model.DetailsErased },
			want:  wantedDecision{answer: gift, by: model.ByFallback, why: model.DetailsErased},
		},
		"a review suggests the fund of the donor's earlier gift": {
			line: fromAnn, review: true,
			setUp: func(c *Classifier, _ *model.Line) {
				earlier := precedent{Answer: model.Answer{What: model.AsGift, Account: "Gifts", Fund: "Zakat"}}
				c.history.learnPayees(c.Account).byName[payeeKeyOf(500, "Ann Lee")] = []precedent{earlier}
			},
			want: wantedDecision{answer: "gift, Gifts, Zakat", by: model.ByFallback, why: NoRule},
		},
		"a rule that skips the line comes before a pledge": {
			line: fromAnn,
			setUp: func(c *Classifier, l *model.Line) {
				skipAll(c, l)
				pledged(c, l)
			},
			want: wantedDecision{answer: model.AsSkipped, by: model.ByRule},
		},
		"skipping a line that was left out before gives a warning": {
			line: fromAnn,
			setUp: func(c *Classifier, l *model.Line) {
				skipAll(c, l)
				l.Question = model.LeftOutBefore
			},
			want: wantedDecision{answer: model.AsSkipped, by: model.ByRule, warning: model.LeftOutBefore},
		},
		"the word interest alone is interest, and needs its account": {
			line: bank.Line{Text: "Interest", Units: 500},
			want: wantedDecision{answer: interest, by: model.ByRule, why: "needs the account Interest"},
		},
		"the word interest may be part of a name": {
			line: bank.Line{Text: "Local Interest Society", Units: 500},
			want: wantedDecision{answer: interest, by: model.ByRule, why: "needs the account", warning: mayBeInterest},
		},
		"a gift settles its donor's pledge": {
			line: fromAnn, setUp: pledged,
			want: wantedDecision{answer: gift, settles: "p1", by: model.ByMatch, warning: "settles a pledge"},
		},
		"a payment settles its payee's bill": {
			line: bank.Line{Who: "Ace Print", Units: -500}, setUp: billed,
			want: wantedDecision{answer: "owed, Bills, General", settles: "7", by: model.ByMatch},
		},
		"a file's split needs confirming": {
			line: bank.Line{Who: "Ann Lee", Units: 500, Parts: &[]bank.Line{{Units: 200, Fund: "Zakat"}, {Units: 300}}},
			want: wantedDecision{answer: "gift, Gifts, Zakat", why: "the file splits it"},
		},
		"a refund finds its gift": {
			line: bank.Line{Who: "Ann Lee", Units: -500, Kind: bank.KindRefund},
			setUp: func(c *Classifier, _ *model.Line) {
				addOldestEntry(c, newTestEntry("7", "Ann Lee", 500, 1))
			},
			want: wantedDecision{answer: model.AsRefund, settles: "7", by: model.ByMatch},
		},
		"a fee has the fund of its gift": {
			line: bank.Line{Units: -20, Kind: bank.KindFee, ID: "ch_1"},
			setUp: func(c *Classifier, l *model.Line) {
				e := newTestEntry("7", "Ann Lee", 500, 0)
				e.ID = l.ProviderID()
				e.Fund = "Zakat"
				addOldestEntry(c, e)
			},
			want: wantedDecision{answer: "fee, Costs, Zakat", by: model.ByRule},
		},
		"a line that names an own account may be a transfer": {
			line: bank.Line{Who: "Savings", Units: -500},
			want: wantedDecision{answer: "transfer, Savings, General", why: "mentions your account Savings"},
		},
		"a line pairs with the waiting end of a transfer": {
			line: bank.Line{Units: 500}, setUp: savingsPaid,
			want: wantedDecision{
				answer: "transfer, Savings, General", settles: "end", doubt: model.DoubtTransfer, why: "opposite amount",
			},
		},
		"a line whose match was rejected is not paired": {
			line: bank.Line{Units: 500},
			setUp: func(c *Classifier, l *model.Line) {
				savingsPaid(c, l)
				l.Distinct = true
			},
			want: wantedDecision{answer: gift, by: model.ByFallback},
		},
		"a line that is worded like an earlier transfer is one too": {
			line: bank.Line{Text: "Nest egg", Units: -500},
			setUp: func(c *Classifier, l *model.Line) {
				key, _ := transferKey(l.Units, "", l.Text)
				c.transfers = map[payeeKey]string{key: "Savings"}
			},
			want: wantedDecision{answer: "transfer, Savings, General", by: model.ByRule, warning: likeEarlierTransfer},
		},
		"a transfer comes from the fund that has the money": {
			line:  bank.Line{Units: -500, Kind: bank.KindTransfer, Account: "Savings"},
			setUp: func(c *Classifier, _ *model.Line) { c.Pending.Add(c.Account, "Zakat", lineDay, 500) },
			want:  wantedDecision{answer: "transfer, Savings, Zakat", by: model.ByRule},
		},
		"a gift goes to the fund that its text names": {
			line: bank.Line{Who: "Ann Lee", Text: "Zakat", Units: 500},
			want: wantedDecision{answer: "gift, Gifts, Zakat", by: model.ByFallback},
		},
		"a line that may repeat another statement's waits": {
			line:  fromAnn,
			setUp: func(_ *Classifier, l *model.Line) { l.Repeats = "other" },
			want:  wantedDecision{answer: model.AsSkipped, by: model.ByFallback, doubt: model.DoubtDuplicate, why: "another statement"},
		},
		"a line that resembles an entry waits": {
			line: fromAnn, setUp: twin("Ann Lee", model.Doubtful),
			want: wantedDecision{answer: gift, by: model.ByFallback, doubt: model.DoubtDuplicate, why: "this amount. Skip"},
		},
		"a review suggests skipping a line that resembles an entry": {
			line: fromAnn, review: true, setUp: twin("Ann Lee", model.Likely),
			want: wantedDecision{answer: model.AsSkipped, by: model.ByFallback, doubt: model.DoubtDuplicate, why: "this amount. Skip"},
		},
		"a part of a batch follows the batch's waiting total": {
			line: fromAnn,
			setUp: func(c *Classifier, l *model.Line) {
				l.Batch = []string{"total"}
				c.Account.Stored["total"] = newTestLine("total", bank.Line{Units: 900})
			},
			want: wantedDecision{by: model.ByFallback, doubt: model.DoubtFollows, why: "a batch"},
		},
		"a review suggests nothing if that entry has another name": {
			line: fromAnn, review: true, setUp: twin("Ben Ito", model.Doubtful),
			want: wantedDecision{by: model.ByFallback, doubt: model.DoubtDuplicate, why: "under another name"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestClassifier(t, "Bank", test.review)
			l := newTestLine("line", test.line)
			if test.setUp != nil {
				test.setUp(c, l)
			}
			test.want.check(t, c.decide(l, c.ruleSet))
		})
	}
}
