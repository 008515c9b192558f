package treasury

import (
	"slices"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
)

// newTestBooker returns a booker for the account Bank of an empty book in memory. The book also has the
// accounts Savings and Costs, and the funds General and Zakat.
func newTestBooker(t *testing.T) *booker {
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
	ix := newIndex(b, nil)
	if err := ix.load(noTransactions, nil, nil); err != nil {
		t.Fatal(err)
	}
	return newBooker(ix.newAccountView(ix.byLabel[accountKey{"Bank", asset}]), new([]ImportedLine), access{})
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
		doubt                 string // empty if the line is booked
		breaches, findings    int
		repeat, blamesOptions bool
	}
	for name, test := range map[string]struct {
		result      books.BatchedAct
		told        ImportedLine
		review      bool
		incomeWaits bool
		setUp       func(*booker, *bankAct)
		want        outcome
	}{
		"an accepted line is booked": {result: accepted},
		"a breach is reported":       {result: overdraft, want: outcome{breaches: 1, findings: 1}},
		"a breach by the order of entry is minor": {
			result: breach(books.BookBreach{ByEntryOrder: true}), want: outcome{breaches: 1},
		},
		"a commitment that stays open is a finding": {result: setAside, want: outcome{findings: 1}},
		"a refused line waits":                      {result: noMoney, want: outcome{doubt: DoubtRefused}},
		"a line that moves another account waits": {
			result: elsewhere, want: outcome{doubt: DoubtRefused, repeat: true},
		},
		"a line follows the line that it depends on": {
			result: accepted, want: outcome{doubt: DoubtFollows, repeat: true},
			setUp: func(b *booker, a *bankAct) { a.after = b.lines[1] },
		},
		"a payout follows a waiting gift": {
			result: overdraft, review: true, want: outcome{doubt: DoubtFollows, repeat: true},
			setUp: func(_ *booker, a *bankAct) { a.line.Kind = bank.KindTransfer },
		},
		"a fee that breaks a restricted fund's terms waits": {
			result: breaksTerms, told: ImportedLine{Fee: true}, want: outcome{doubt: DoubtFund, repeat: true},
		},
		"a person may book such a fee": {
			result: breaksTerms, told: ImportedLine{Fee: true, By: ByPerson}, want: outcome{breaches: 1, findings: 1},
		},
		"a fee that only overdraws is booked": {
			result: overdraft, told: ImportedLine{Fee: true}, want: outcome{breaches: 1, findings: 1},
		},
		"in a review, an overdraft follows waiting income": {
			result: overdraft, review: true, incomeWaits: true, want: outcome{doubt: DoubtFollows, repeat: true},
		},
		"in a review, a refusal for lack of money follows waiting income": {
			result: noMoney, review: true, incomeWaits: true, want: outcome{doubt: DoubtFollows},
		},
		"in a review, an overdraft without waiting income is booked": {
			result: overdraft, review: true, want: outcome{breaches: 1, findings: 1},
		},
		"a person's payment does not follow waiting income": {
			result: overdraft, told: ImportedLine{By: ByPerson}, review: true, incomeWaits: true,
			want: outcome{breaches: 1, findings: 1},
		},
		"outside a review, a payment does not follow waiting income": {
			result: overdraft, incomeWaits: true, want: outcome{breaches: 1, findings: 1},
		},
		"outside a review, a transfer follows waiting income": {
			result: overdraft, told: ImportedLine{Transfer: "Savings"}, incomeWaits: true,
			want: outcome{doubt: DoubtFollows, repeat: true},
		},
		"a wrong default is blamed": {result: badOptions, want: outcome{doubt: DoubtRefused, blamesOptions: true}},
		"a wrong rule holds up its line": {
			result: badOptions, told: ImportedLine{Rule: true}, want: outcome{doubt: DoubtRefused},
		},
		"a wrong answer holds up its line": {
			result: badOptions, told: ImportedLine{By: ByPerson}, want: outcome{doubt: DoubtRefused},
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := newTestBooker(t)
			payment := newTestLine("payment", bank.Line{Units: -500})
			waitingGift := newTestLine("gift", bank.Line{Units: 500})
			waitingGift.at = 1
			b.lines = []*line{payment, waitingGift}

			test.told.State = LineBooked
			test.told.Units = payment.Units
			*b.reports = []ImportedLine{test.told, {State: LineWrong}}
			a := &bankAct{line: payment, posts: []*books.NewTransaction{{}}, units: payment.Units}
			a.confirmed = test.told.By == ByPerson
			a.namesFund = true
			a.unattended = !test.review
			if test.setUp != nil {
				test.setUp(b, a)
			}

			repeat := b.judge(a, []books.BatchedAct{test.result}, test.incomeWaits)
			told := (*b.reports)[0]
			if got := (outcome{told.Doubt, len(told.Breaches), len(told.Findings), repeat, told.internals().badDefault != nil}); got != test.want {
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
		*b.reports = []ImportedLine{{State: LineBooked}}
		posts := []*books.NewTransaction{{Type: string(book.Correction)}, {Type: string(book.Transfer)}}
		a := &bankAct{line: newTestLine("line", bank.Line{}), posts: slices.Clone(posts)}

		repeat := b.judge(a, []books.BatchedAct{test.correction, {}}, false)
		got := a.posts[0].Type + " " + a.posts[1].Type
		if moved := a.posts[0] != posts[0]; got != test.want || repeat != moved {
			t.Errorf("%s: the order is %q, want %q; repeat: %v", name, got, test.want, repeat)
		}
	}
}
