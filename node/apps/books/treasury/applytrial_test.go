package treasury

import (
	"slices"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
)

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
		setUp       func(*writer, *bankAct)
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
			setUp: func(w *writer, a *bankAct) { a.after = w.lines[1] },
		},
		"a payout follows a waiting gift": {
			result: overdraft, review: true, want: outcome{doubt: DoubtFollows, repeat: true},
			setUp: func(_ *writer, a *bankAct) { a.line.Kind = bank.KindTransfer },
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
			w := newWriter(newTestClassifier(t, "Bank", test.review))
			payment := newTestLine("payment", bank.Line{Units: -500})
			waitingGift := newTestLine("gift", bank.Line{Units: 500})
			waitingGift.at = 1
			w.lines = []*line{payment, waitingGift}

			test.told.State = LineBooked
			test.told.Units = payment.Units
			w.out.Lines = []ImportedLine{test.told, {State: LineWrong}}
			a := &bankAct{line: payment, posts: []*books.NewTransaction{{}}, units: payment.Units}
			a.confirmed = test.told.By == ByPerson
			a.namesFund = true
			a.unattended = !test.review
			if test.setUp != nil {
				test.setUp(w, a)
			}

			repeat := w.judge(a, []books.BatchedAct{test.result}, test.incomeWaits)
			told := w.out.Lines[0]
			if got := (outcome{told.Doubt, len(told.Breaches), len(told.Findings), repeat, told.badDefault != nil}); got != test.want {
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
		w := newWriter(newTestClassifier(t, "Bank", false))
		w.out.Lines = []ImportedLine{{State: LineBooked}}
		posts := []*books.NewTransaction{{Type: string(book.Correction)}, {Type: string(book.Transfer)}}
		a := &bankAct{line: newTestLine("line", bank.Line{}), posts: slices.Clone(posts)}

		repeat := w.judge(a, []books.BatchedAct{test.correction, {}}, false)
		got := a.posts[0].Type + " " + a.posts[1].Type
		if moved := a.posts[0] != posts[0]; got != test.want || repeat != moved {
			t.Errorf("%s: the order is %q, want %q; repeat: %v", name, got, test.want, repeat)
		}
	}
}
