package booker

import (
	"slices"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// newTestBooker returns a booker for the account Bank of an empty book in memory. The book also has the
// accounts Savings and Costs, and the funds General and Zakat.
func newTestBooker(t *testing.T) *Booker {
	t.Helper()
	const asset = "USD/2"
	b := &books.BookBalance{
		Accounts: []books.BookAccount{
			{ID: record.ContentID{1}, Label: "Bank", Class: book.Holding, Asset: asset},
			{ID: record.ContentID{2}, Label: "Savings", Class: book.Holding, Asset: asset},
			{ID: record.ContentID{3}, Label: "Costs", Class: book.Spending, Asset: asset},
		},
		Funds: []books.BookFund{{Label: "General"}, {Label: "Zakat", Restricted: true}},
	}

	noTransactions := func(func(*books.BookTransaction)) error { return nil }
	ix := model.NewIndex(b, nil)
	if err := ix.Load(noTransactions, nil, nil); err != nil {
		t.Fatal(err)
	}
	return New(ix.NewView(ix.ByLabel[model.AccountKey{Label: "Bank", Asset: asset}]), new([]model.ImportedLine), Access{})
}

func newTestLine(ref string, cells bank.Line) *model.Line {
	l := &model.Line{Line: &cells, Source: new(bankfeed.Source), Ref: ref}
	l.Prepare()
	return l
}

func TestJudgeSimulatedLine(t *testing.T) {
	t.Parallel()
	const asset = "USD/2"
	paid := []books.BalanceChange{{Account: "Bank", Asset: asset, Units: -500}, {Account: "Costs", Asset: asset, Units: 500}}
	var (
		accepted   = books.BatchedAct{Balances: paid}
		elsewhere  = books.BatchedAct{Balances: []books.BalanceChange{{Account: "Savings", Asset: asset, Units: -500}}}
		setAside   = books.BatchedAct{Balances: paid, Warnings: []string{"other", books.StillSetAside}}
		noMoney    = books.BatchedAct{Refused: &problem.RefusedError{Reason: string(book.ReasonInsufficient)}}
		badOptions = books.BatchedAct{Refused: &problem.RefusedError{Class: problem.ClassUsage}}
	)
	breach := func(b books.BookBreach) books.BatchedAct {
		b.Text = "breach"
		return books.BatchedAct{Balances: paid, Breaches: []books.BookBreach{b}}
	}
	overdraft := breach(books.BookBreach{Account: "Bank", Fund: "Zakat"})
	breaksTerms := breach(books.BookBreach{Fund: "Zakat"})

	type outcome struct {
		doubt              string // empty if the line is booked
		breaches, findings int
		repeat             bool
	}
	for name, test := range map[string]struct {
		result      books.BatchedAct
		told        model.ImportedLine
		incomeWaits bool
		setUp       func(*Booker, *Act)
		want        outcome
	}{
		"an accepted line is booked": {result: accepted},
		"a breach is reported":       {result: overdraft, want: outcome{breaches: 1, findings: 1}},
		"a breach by the order of entry is minor": {
			result: breach(books.BookBreach{ByEntryOrder: true}), want: outcome{breaches: 1},
		},
		"a commitment that stays open is a finding": {result: setAside, want: outcome{findings: 1}},
		"a refused line waits":                      {result: noMoney, want: outcome{doubt: model.DoubtRefused}},
		"a line that moves another account waits": {
			result: elsewhere, want: outcome{doubt: model.DoubtRefused, repeat: true},
		},
		"a line follows the line that it depends on": {
			result: accepted, want: outcome{doubt: model.DoubtFollows, repeat: true},
			setUp: func(b *Booker, a *Act) { a.after = b.Lines[1] },
		},
		"a payout follows a waiting gift": {
			result: overdraft, told: model.ImportedLine{Transfer: "Savings"}, want: outcome{doubt: model.DoubtFollows, repeat: true},
			setUp: func(b *Booker, a *Act) {
				a.splits = true
				a.Line.Date = 20250302
				b.refusedOn = 20250301
			},
		},
		"a fee that breaks a restricted fund's terms waits": {
			result: breaksTerms, told: model.ImportedLine{Fee: true}, want: outcome{doubt: model.DoubtFund, repeat: true},
		},
		"a person may book such a fee": {
			result: breaksTerms, told: model.ImportedLine{Fee: true, By: model.ByPerson}, want: outcome{breaches: 1, findings: 1},
		},
		"a fee that only overdraws is booked": {
			result: overdraft, told: model.ImportedLine{Fee: true}, want: outcome{breaches: 1, findings: 1},
		},
		"an overdraft follows waiting income": {
			result: overdraft, incomeWaits: true, want: outcome{doubt: model.DoubtFollows, repeat: true},
		},
		"a refusal for lack of money follows waiting income": {
			result: noMoney, incomeWaits: true, want: outcome{doubt: model.DoubtFollows},
		},
		"an overdraft without waiting income is booked": {
			result: overdraft, want: outcome{breaches: 1, findings: 1},
		},
		"a person's payment does not follow waiting income": {
			result: overdraft, told: model.ImportedLine{By: model.ByPerson}, incomeWaits: true,
			want: outcome{breaches: 1, findings: 1},
		},
		"a wrong rule holds up its line": {
			result: badOptions, told: model.ImportedLine{Rule: true}, want: outcome{doubt: model.DoubtRefused},
		},
		"a wrong answer holds up its line": {
			result: badOptions, told: model.ImportedLine{By: model.ByPerson}, want: outcome{doubt: model.DoubtRefused},
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := newTestBooker(t)
			payment := newTestLine("payment", bank.Line{Units: -500})
			waitingGift := newTestLine("gift", bank.Line{Units: 500})
			waitingGift.At = 1
			b.Lines = []*model.Line{payment, waitingGift}

			test.told.State = model.LineBooked
			test.told.Units = payment.Units
			*b.reports = []model.ImportedLine{test.told, {State: model.LineWrong}}
			a := &Act{Line: payment, Posts: []*books.NewTransaction{{}}, units: payment.Units}
			a.confirmed = test.told.By == model.ByPerson
			a.namesFund = true
			if test.setUp != nil {
				test.setUp(b, a)
			}

			repeat := b.judge(a, []books.BatchedAct{test.result}, test.incomeWaits)
			told := (*b.reports)[0]
			if got := (outcome{told.Doubt, len(told.Breaches), len(told.Findings), repeat}); got != test.want {
				t.Errorf("got %+v, want %+v", got, test.want)
			}
		})
	}
}

func TestJudgeMovesAFailingCorrectionLast(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		correction books.BatchedAct
		want       string
	}{
		"it is accepted":     {books.BatchedAct{}, "correction transfer"},
		"it is refused":      {books.BatchedAct{Refused: new(problem.RefusedError)}, "transfer correction"},
		"it causes a breach": {books.BatchedAct{Breaches: []books.BookBreach{{}}}, "transfer correction"},
	} {
		b := newTestBooker(t)
		*b.reports = []model.ImportedLine{{State: model.LineBooked}}
		posts := []*books.NewTransaction{{Type: string(book.Correction)}, {Type: string(book.Transfer)}}
		a := &Act{Line: newTestLine("line", bank.Line{}), Posts: slices.Clone(posts)}

		repeat := b.judge(a, []books.BatchedAct{test.correction, {}}, false)
		got := a.Posts[0].Type + " " + a.Posts[1].Type
		if moved := a.Posts[0] != posts[0]; got != test.want || repeat != moved {
			t.Errorf("%s: the order is %q, want %q; repeat: %v", name, got, test.want, repeat)
		}
	}
}
