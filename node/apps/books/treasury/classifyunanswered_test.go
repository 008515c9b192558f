package treasury

import (
	"testing"

	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
)

func TestDecideLine(t *testing.T) {
	t.Parallel()
	const (
		gift     = "gift, Gifts, General"
		interest = "income, Interest earned, General"
	)
	fromAnn := bank.Line{Who: "Ann Lee", Units: 500}
	skipAll := func(c *classifier, _ *line) {
		c.ruleSet = c.applicableRules(Rule{Says: "Ann Lee", Way: BothWays, Answer: Answer{What: AsSkipped}})
	}
	pledged := func(c *classifier, _ *line) {
		pledge := &expectedItem{Answer: Answer{What: AsGift, Who: "Ann Lee", Fund: "General", Settles: "p1"}}
		c.expected = map[int64][]*expectedItem{500: {pledge}}
	}
	billed := func(c *classifier, _ *line) {
		bill := books.ReportLine{Ref: "7", Who: "Ace Print", Of: "Bills", Fund: "General", Units: 500}
		bill.What = string(report.Owes)
		c.debts = newDebtIndex([]books.ReportLine{bill})
		c.debts.guessed = newDebtIndex(nil)
	}
	twin := func(who string, g grade) func(*classifier, *line) {
		return func(_ *classifier, l *line) {
			l.twin = match[*entry]{found: []*entry{newTestEntry("7", who, 500, 1)}, grade: g}
		}
	}
	savingsPaid := func(c *classifier, _ *line) {
		c.otherAccount("Savings").pairable[-500] = []*line{newTestLine("end", bank.Line{Text: "to Bank", Units: -500})}
	}

	for name, test := range map[string]struct {
		line   bank.Line
		review bool
		setUp  func(*classifier, *line)
		want   wantedDecision
	}{
		"without a rule, money in is a gift": {
			line: fromAnn,
			want: wantedDecision{answer: gift, by: ByFallback},
		},
		"a review asks about a line without a rule": {
			line: fromAnn, review: true,
			want: wantedDecision{answer: gift, by: ByFallback, why: noRule},
		},
		"an erased line keeps its own question": {
			line: fromAnn, review: true,
			setUp: func(_ *classifier, l *line) { l.Question = detailsErased },
			want:  wantedDecision{answer: gift, by: ByFallback, why: detailsErased},
		},
		"a review suggests the fund of the donor's earlier gift": {
			line: fromAnn, review: true,
			setUp: func(c *classifier, _ *line) {
				earlier := precedent{Answer: Answer{What: AsGift, Account: "Gifts", Fund: "Zakat"}}
				c.history.learnPayees(c.account).byName[payeeKeyOf(500, "Ann Lee")] = []precedent{earlier}
			},
			want: wantedDecision{answer: "gift, Gifts, Zakat", by: ByFallback, why: noRule},
		},
		"a rule that skips the line comes before a pledge": {
			line: fromAnn,
			setUp: func(c *classifier, l *line) {
				skipAll(c, l)
				pledged(c, l)
			},
			want: wantedDecision{answer: AsSkipped, by: ByRule},
		},
		"skipping a line that was left out before gives a warning": {
			line: fromAnn,
			setUp: func(c *classifier, l *line) {
				skipAll(c, l)
				l.Question = leftOutBefore
			},
			want: wantedDecision{answer: AsSkipped, by: ByRule, warning: leftOutBefore},
		},
		"the word interest alone is interest, and needs its account": {
			line: bank.Line{Text: "Interest", Units: 500},
			want: wantedDecision{answer: interest, by: ByRule, why: "needs the account Interest"},
		},
		"the word interest may be part of a name": {
			line: bank.Line{Text: "Local Interest Society", Units: 500},
			want: wantedDecision{answer: interest, by: ByRule, why: "needs the account", warning: mayBeInterest},
		},
		"a gift settles its donor's pledge": {
			line: fromAnn, setUp: pledged,
			want: wantedDecision{answer: gift, settles: "p1", by: ByMatch, warning: "settles a pledge"},
		},
		"a payment settles its payee's bill": {
			line: bank.Line{Who: "Ace Print", Units: -500}, setUp: billed,
			want: wantedDecision{answer: "owed, Bills, General", settles: "7", by: ByMatch},
		},
		"a file's split needs confirming": {
			line: bank.Line{Who: "Ann Lee", Units: 500, Parts: &[]bank.Line{{Units: 200, Fund: "Zakat"}, {Units: 300}}},
			want: wantedDecision{answer: "gift, Gifts, Zakat", why: "the file splits it"},
		},
		"a refund finds its gift": {
			line:  bank.Line{Who: "Ann Lee", Units: -500, Kind: bank.KindRefund},
			setUp: func(c *classifier, _ *line) { c.originals.all = []*entry{newTestEntry("7", "Ann Lee", 500, 1)} },
			want:  wantedDecision{answer: AsRefund, settles: "7", by: ByMatch},
		},
		"a fee has the fund of its gift": {
			line: bank.Line{Units: -20, Kind: bank.KindFee, ID: "ch_1"},
			setUp: func(c *classifier, l *line) {
				e := newTestEntry("7", "Ann Lee", 500, 0)
				e.id = l.providerID()
				e.fund = "Zakat"
				c.originals.all = []*entry{e}
			},
			want: wantedDecision{answer: "fee, Costs, Zakat", by: ByRule},
		},
		"a line that names an own account may be a transfer": {
			line: bank.Line{Who: "Savings", Units: -500},
			want: wantedDecision{answer: "transfer, Savings, General", why: "mentions your account Savings"},
		},
		"a line pairs with the waiting end of a transfer": {
			line: bank.Line{Units: 500}, setUp: savingsPaid,
			want: wantedDecision{
				answer: "transfer, Savings, General", settles: "end", doubt: DoubtTransfer, why: "opposite amount",
			},
		},
		"a line whose match was rejected is not paired": {
			line: bank.Line{Units: 500},
			setUp: func(c *classifier, l *line) {
				savingsPaid(c, l)
				l.Distinct = true
			},
			want: wantedDecision{answer: gift, by: ByFallback},
		},
		"a line that is worded like an earlier transfer is one too": {
			line: bank.Line{Text: "Nest egg", Units: -500},
			setUp: func(c *classifier, l *line) {
				key, _ := transferKey(l.Units, "", l.Text)
				c.transfers = map[payeeKey]string{key: "Savings"}
			},
			want: wantedDecision{answer: "transfer, Savings, General", by: ByRule, warning: likeEarlierTransfer},
		},
		"a transfer comes from the fund that has the money": {
			line:  bank.Line{Units: -500, Kind: bank.KindTransfer, Account: "Savings"},
			setUp: func(c *classifier, _ *line) { c.changes.add(c.account, "Zakat", lineDay, 500) },
			want:  wantedDecision{answer: "transfer, Savings, Zakat", by: ByRule},
		},
		"a gift goes to the fund that its text names": {
			line: bank.Line{Who: "Ann Lee", Text: "Zakat", Units: 500},
			want: wantedDecision{answer: "gift, Gifts, Zakat", by: ByFallback},
		},
		"a line that may repeat another statement's waits": {
			line:  fromAnn,
			setUp: func(_ *classifier, l *line) { l.Repeats = "other" },
			want:  wantedDecision{answer: AsSkipped, by: ByFallback, doubt: DoubtDuplicate, why: "another statement"},
		},
		"a line that resembles an entry waits": {
			line: fromAnn, setUp: twin("Ann Lee", doubtful),
			want: wantedDecision{answer: gift, by: ByFallback, doubt: DoubtDuplicate, why: "this amount. Skip"},
		},
		"a review suggests skipping a line that resembles an entry": {
			line: fromAnn, review: true, setUp: twin("Ann Lee", likely),
			want: wantedDecision{answer: AsSkipped, by: ByFallback, doubt: DoubtDuplicate, why: "this amount. Skip"},
		},
		"a part of a batch follows the batch's waiting total": {
			line: fromAnn,
			setUp: func(c *classifier, l *line) {
				l.Batch = []string{"total"}
				c.account.stored["total"] = newTestLine("total", bank.Line{Units: 900})
			},
			want: wantedDecision{by: ByFallback, doubt: DoubtFollows, why: "a batch"},
		},
		"a review suggests nothing if that entry has another name": {
			line: fromAnn, review: true, setUp: twin("Ben Ito", doubtful),
			want: wantedDecision{by: ByFallback, doubt: DoubtDuplicate, why: "under another name"},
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
