package treasury_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/nodetest"
)

const roofFebruary = balanceHeadings + "2025-02-10,Ann Reed roof,150.00,1040.00\n2025-02-20,Elm Hall,-40.00,1000.00\n"

// newRoofCharity returns a book with Bank, Cash and the restricted fund Roof, which has no deadline.
func newRoofCharity(t *testing.T) *importer {
	return newImporter(t,
		books.BookAct{Fund: &books.NewFund{Label: "Roof", Restricted: true}},
		books.BookAct{Account: &books.NewAccount{Label: "Bank", Class: "holding", Asset: "USD/2"}},
		books.BookAct{Account: &books.NewAccount{Label: books.OpeningAccount, Class: "equity", Asset: "USD/2"}})
}

// post books a transaction, and returns its warnings.
func (y *importer) post(t books.NewTransaction) string {
	y.t.Helper()
	return y.warningsOf(books.BookAct{Post: &t})
}

// warningsOf carries out an act, and returns its warnings.
func (y *importer) warningsOf(a books.BookAct) string {
	y.t.Helper()
	a.Book = "Relief"
	done, err := y.checker().Act(y.t.Context(), a, nil)
	nodetest.Must(y.t, err)
	return strings.Join(done.Warnings, "\n")
}

func (y *importer) openFund(account, fund, date, amount string) {
	y.t.Helper()
	y.post(books.NewTransaction{Type: "opening", Ref: account + fund, To: account, Fund: fund, Date: date, Amount: amount})
}

func (y *importer) confirmOpening(account string) {
	y.t.Helper()
	y.act(books.BookAct{Opening: &books.NewOpening{Account: account}})
}

func TestEarlierMonthKeepsEachFundsBalance(t *testing.T) {
	t.Parallel()
	for _, review := range []bool{false, true} {
		y := newRoofCharity(t)
		y.post(books.NewTransaction{Type: "opening", Date: "2025-03-09", Parts: []books.NewPart{
			{Amount: "800", From: books.OpeningAccount, To: "Bank", Fund: "General"},
			{Amount: "200", From: books.OpeningAccount, To: "Bank", Fund: "Roof"},
			{Amount: "5", From: books.OpeningAccount, To: "Cash", Fund: "General"},
		}})
		y.importAnswered("Bank", march)
		y.reconcile()

		y.fileIf(!review, treasury.Importing{Account: "Bank", Opening: new(true)}, roofFebruary)
		y.acceptAll()
		want := map[string]int64{"Bank General": 780, "Bank Roof": 200, "Cash": 5}
		y.expectTotals(want)
		y.expectWarnings(books.Days{}, "")

		y.undo("Bank", roofFebruary)
		y.expectTotals(want)
		y.expectWarnings(books.Days{}, "")
	}
}

func TestTransferBeforeAStatedBalanceKeepsItsFund(t *testing.T) {
	t.Parallel()
	const earlier = balanceHeadings + "2025-02-14,Bob Stone,1500.00,3200.00\n2025-03-20,transfer to Cash,-500.00,2700.00\n"
	for name, c := range map[string]struct {
		in   treasury.Importing
		fund string // of the balance that is stated for Cash
	}{
		"opening not confirmed": {treasury.Importing{}, "General"},
		"opening confirmed":     {treasury.Importing{Opening: new(true)}, "General"},
		"script":                {treasury.Importing{}, "General"},
		"restricted cash box":   {treasury.Importing{}, "Roof"},
	} {
		t.Run(name, func(t *testing.T) {
			y := newRoofCharity(t)
			y.openFund("Bank", "General", "2025-03-31", "200")
			y.openFund("Bank", "Roof", "2025-03-31", "2500")
			y.openFund("Cash", c.fund, "2025-03-31", "600")
			_, err := y.EditRules(t.Context(), treasury.RuleEdit{BookQuestion: relief, Rules: []classify.Rule{
				{Says: "Bob Stone", Way: "in", Answer: model.Answer{What: model.AsGift, Fund: "Roof"}},
				{Says: "transfer to Cash", Way: "out", Answer: model.Answer{What: model.AsTransfer, Account: "Cash"}},
			}}, nil)
			nodetest.Must(t, err)

			c.in.Account = "Bank"
			y.file(c.in, bank.Mapping{}, earlier)
			y.acceptAll()
			y.confirmOpening("Bank")
			y.confirmOpening("Cash")

			y.expectTotals(map[string]int64{"Bank General": 200, "Bank Roof": 2500, "Cash": 600, "Cash " + c.fund: 600})
			y.expectWarnings(books.Days{}, "")
		})
	}
}

func TestTypedEarlierEntriesCorrectTheCashBox(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.openFund("Cash", "Roof", "2025-03-31", "200")
	y.post(books.NewTransaction{Type: "payment", From: "Cash", Fund: "Roof", Date: "2025-04-05", Amount: "190"})
	gift := books.NewTransaction{Type: "donation", To: "Cash", Fund: "Roof", Date: "2025-02-10", Amount: "150"}
	if got := y.post(gift); !strings.Contains(got, "already includes this") {
		t.Errorf("the warnings are %q", got)
	}
	y.expectWarnings(books.Days{}, "Cash should open with 50.00 USD on 2025-02-09")

	y.confirmOpening("Cash")
	y.expectTotals(map[string]int64{"Cash Roof": 10})
	y.expectWarnings(books.Days{}, "")

	y.act(books.BookAct{Opening: &books.NewOpening{Account: "Cash", Fund: "Roof", Amount: "210"}})
	y.expectTotals(map[string]int64{"Cash Roof": 20})
	y.expectWarnings(books.Days{}, "")

	y.post(gift)
	y.expectWarnings(books.Days{}, "said to hold 210.00 USD for Roof on 2025-03-31")
	y.act(books.BookAct{Opening: &books.NewOpening{Account: "Cash", Withdraw: true}})
	y.expectWarnings(books.Days{}, "")
}

func TestOpeningAndTheEntriesOfItsOwnDay(t *testing.T) {
	t.Parallel()
	for day, want := range map[string]int64{"2025-03-31": 100, "2025-04-01": 110, "2025-04-15": 110} {
		y := newRoofCharity(t)
		y.openFund("Bank", "General", day, "100")
		y.enter("same", day, "10", "General")
		y.expectWarnings(books.Days{}, "")

		y.enter("earlier", "2025-03-05", "20", "General")
		y.confirmOpening("Bank")
		y.expectTotals(map[string]int64{"Bank": want})
		y.expectWarnings(books.Days{}, "")
	}
}

func TestClosedOpeningIsNamedButNotChanged(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.openFund("Bank", "Roof", "2025-03-31", "200")
	y.enter("G", "2025-02-10", "150", "Roof")
	y.act(books.BookAct{Close: "2025-03-31"})
	y.expectWarnings(books.Days{}, "would change a closed period. To correct it in the open period, amend entry BankRoof to 50.00 on 2025-02-09")
	if _, err := y.Books.Act(t.Context(), books.BookAct{Book: "Relief", Opening: &books.NewOpening{Account: "Bank"}}, nil); err == nil {
		t.Error("a closed opening balance was corrected")
	}

	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "BankRoof", Amount: "50", Date: "2025-02-09"}})
	y.expectWarnings(books.Days{}, "")
}

func TestOnlyTheFirstOpeningExcusesAShortfall(t *testing.T) {
	t.Parallel()
	for name, raise := range map[string]books.BookAct{
		"amended":  {Correct: &books.NewCorrection{Ref: "BankRoof", Amount: "90"}},
		"restated": {Opening: &books.NewOpening{Account: "Bank", Fund: "Roof", Amount: "90"}},
		"redated":  {Opening: &books.NewOpening{Account: "Bank", Fund: "Roof", Amount: "50", Date: "2025-03-31"}},
	} {
		t.Run(name, func(t *testing.T) {
			y := newRoofCharity(t)
			y.enter("P", "2025-03-10", "-30", "Roof")
			y.openFund("Bank", "Roof", "2025-01-31", "50")
			y.expectWarnings(books.Days{}, "")

			y.enter("Q", "2025-03-11", "-45", "Roof")
			y.act(raise)
			y.expectWarnings(books.Days{}, "overspent by 25.00 USD on 2025-03-11. This was covered afterwards by entry")
		})
	}
}

func TestOneFundsOpeningBlocksNoOther(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.act(books.BookAct{Fund: &books.NewFund{Label: "Reserve"}})
	y.openFund("Bank", "Roof", "2024-12-31", "200")
	y.openFund("Bank", "Reserve", "2025-01-31", "100")
	y.start(march)
	y.expectTotals(map[string]int64{"Bank General": 680, "Bank Roof": 200, "Bank Reserve": 100})
	y.expectWarnings(books.Days{}, "")
}

func TestDescriptionIsNoFlag(t *testing.T) {
	t.Parallel()
	for _, purpose := range []string{report.ForwardPurpose, report.OldStatementPurpose} {
		y := newRoofCharity(t)
		y.post(books.NewTransaction{Type: "opening", To: "Bank", Fund: "General", Date: "2025-03-09", Amount: "1000", Purpose: purpose})
		y.start(march)
		y.undo("Bank", march)
		y.expectTotals(map[string]int64{"Bank": 1000})
	}
}

// Release 0.6.0 moved a restricted fund's opening entry back without changing its amount.
func TestGiftThatAnOlderReleaseCountedTwiceIsFound(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.openFund("Bank", "General", "2025-03-09", "800")
	y.openFund("Bank", "Roof", "2025-03-09", "200")
	for ref, amount := range map[string]string{"BankGeneral": "690", "BankRoof": "200"} {
		y.act(books.BookAct{Correct: &books.NewCorrection{Ref: ref, Amount: amount, Date: "2025-02-09", Purpose: new(report.OldStatementPurpose)}})
	}
	y.importAnswered("Bank", roofFebruary)
	y.expectWarnings(books.Days{}, "50.00 for Roof instead of 200.00")

	y.confirmOpening("Bank")
	y.expectTotals(map[string]int64{"Bank General": 800, "Bank Roof": 200})
	y.expectWarnings(books.Days{}, "")
	if notes := fmt.Sprint(y.annual("2025").Annual.Notes); strings.Contains(notes, "The treasurer wrote") {
		t.Errorf("the notes are %s", notes)
	}
}

func TestBlankFirstAmountIsAnnounced(t *testing.T) {
	t.Parallel()
	out := newCharity(t).start(strings.Replace(march, "10.00,", ",", 1) + "2025-03-21,Tom Hale,5.00,985.00\n")
	if got := fmt.Sprint(out.Warnings); !strings.Contains(got, "line 2 has a date and a balance but no amount") {
		t.Errorf("the warnings are %s", got)
	}
}

func TestLaterBalanceExcusesNoBackdatedEntry(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.openFund("Bank", "General", "2025-01-31", "100")
	y.openFund("Bank", "Roof", "2025-01-31", "10")
	y.enter("P", "2025-03-10", "-30", "Roof")
	y.post(books.NewTransaction{Type: "fund-change", Ref: "X", From: "Bank", Fund: "General", ToFund: "Roof", Date: "2025-03-05", Amount: "25"})
	y.act(books.BookAct{Opening: &books.NewOpening{Account: "Bank", Fund: "Roof", Amount: "5", Date: "2025-03-31"}})
	y.expectWarnings(books.Days{}, "covered afterwards by entry X")
}

func TestAmendingAFirstOpeningEntryCorrectsItsFact(t *testing.T) {
	t.Parallel()
	for name, amendment := range map[string]books.NewCorrection{
		"fund":      {Ref: "1", Fund: "Roof"},
		"amount":    {Ref: "1", Amount: "850"},
		"date":      {Ref: "1", Date: "2024-12-31"},
		"cancelled": {Ref: "1", Cancel: true},
	} {
		t.Run(name, func(t *testing.T) {
			y := newRoofCharity(t)
			y.act(books.BookAct{Opening: &books.NewOpening{Account: "Bank", Fund: "General", Amount: "800", Date: "2025-03-31"}})
			y.act(books.BookAct{Correct: &amendment})
			if amendment.Date != "" {
				y.enter("G", "2025-02-10", "50", "General")
			}
			y.expectWarnings(books.Days{}, "")
		})
	}
}

func TestReversingAMovedOpeningEntryNamesItsFact(t *testing.T) {
	t.Parallel()
	for name, reversal := range map[string]books.BookAct{
		"amended":  {Correct: &books.NewCorrection{Ref: "BankRoof/2", Fund: "General"}},
		"reversed": {Post: &books.NewTransaction{Type: "correction", Target: "BankRoof/2"}},
	} {
		y := newRoofCharity(t)
		y.openFund("Bank", "Roof", "2025-03-31", "200")
		y.enter("G", "2025-02-10", "150", "Roof")
		y.confirmOpening("Bank")
		if got := y.warningsOf(reversal); !strings.Contains(got, "still said to have held 200.00 USD for Roof on 2025-03-31") {
			t.Errorf("%s: the warnings are %q", name, got)
		}
	}
}

// Under release 0.6.0, an opening entry could add older money to a fund that already had some.
func TestOpeningThatTheBankConfirmsIsNotCorrected(t *testing.T) {
	t.Parallel()
	for _, closed := range []bool{false, true} {
		y := newRoofCharity(t)
		y.enter("G", "2025-02-10", "70", "Roof")
		y.openFund("Bank", "Roof", "2025-06-10", "200")
		y.act(assertion("Bank", "2025-12-31", "270"))
		if closed {
			y.act(books.BookAct{Close: "2025-12-31"})
		}

		y.expectWarnings(books.Days{}, "If the book is right, correct the opening balance to 270.00 for Roof on 2025-06-10")
		if _, err := y.Books.Act(t.Context(), books.BookAct{Book: "Relief", Opening: &books.NewOpening{Account: "Bank"}}, nil); err == nil {
			t.Error("the correction was made")
		}

		y.act(books.BookAct{Opening: &books.NewOpening{Account: "Bank", Fund: "Roof", Amount: "270"}})
		y.expectTotals(map[string]int64{"Bank Roof": 270})
		y.expectWarnings(books.Days{}, "")
	}
}

func TestRefusedEarlierPaymentPointsToTheOpeningBalance(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.openFund("Cash", "General", "2025-03-31", "100")
	for day, want := range map[string]bool{"2025-01-15": true, "2025-04-15": false} {
		payment := &books.NewTransaction{Type: "payment", From: "Cash", Fund: "General", Date: day, Amount: "150"}
		_, err := y.Books.Act(t.Context(), books.BookAct{Book: "Relief", Post: payment}, nil)
		if refused, ok := errors.AsType[*problem.RefusedError](err); !ok || strings.Contains(refused.Hint, "opening balance") != want {
			t.Errorf("%s: got %#v", day, err)
		}
	}
}

func TestOpeningCorrectionSaysEachAmountOnce(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.openFund("Bank", "General", "2025-03-31", "100")
	y.openFund("Bank", "Roof", "2025-03-31", "200")
	y.enter("G", "2025-02-10", "150", "Roof")
	y.expectWarnings(books.Days{}, "(100.00 for General, moved from 2025-03-31; 50.00 for Roof instead of 200.00")
}

func TestEarliestStatementCorrectsAnOpeningFromALaterOne(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.start(balanceHeadings + "2025-07-10,Ann Reed,10.00,510.00\n2025-07-20,Elm Hall,-5.00,505.00\n")
	y.importAnswered("Bank", roofFebruary)
	y.confirmOpening("Bank") // the months in between are missing, so this works back to a wrong amount

	y.expectWarnings(books.Days{Until: 20250331}, "Bank should open with 890.00 USD on 2025-02-09")
}

func TestCancelledOpeningLeavesOtherFundsAlone(t *testing.T) {
	t.Parallel()
	for name, cancel := range map[string]books.BookAct{
		"cancelled": {Correct: &books.NewCorrection{Ref: "CashRoof", Cancel: true}},
		"reversed":  {Post: &books.NewTransaction{Type: "correction", Target: "CashRoof"}},
	} {
		t.Run(name, func(t *testing.T) {
			y := newRoofCharity(t)
			y.openFund("Cash", "General", "2025-03-31", "1000")
			y.openFund("Cash", "Roof", "2025-03-31", "300")
			y.post(books.NewTransaction{Type: "donation", To: "Cash", Fund: "Roof", Date: "2025-02-01", Amount: "300"})
			y.act(books.BookAct{Close: "2025-04-30"})
			y.expectWarnings(books.Days{}, "cancel entry CashRoof")

			y.act(cancel)
			y.expectTotals(map[string]int64{"Cash General": 1000, "Cash Roof": 300})
			y.expectWarnings(books.Days{}, "")
		})
	}
}

func TestClosedOpeningAdviceCoversAllFunds(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.openFund("Bank", "General", "2025-03-31", "100")
	y.openFund("Bank", "Roof", "2025-03-31", "200")
	y.enter("G", "2025-02-10", "30", "General")
	y.enter("R", "2025-02-10", "200", "Roof")
	y.act(books.BookAct{Close: "2025-04-30"})
	y.expectWarnings(books.Days{}, "amend entry BankGeneral to 70.00 on 2025-02-09, and also cancel entry BankRoof")

	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "BankGeneral", Amount: "70", Date: "2025-02-09"}})
	y.cancel("BankRoof")
	y.expectTotals(map[string]int64{"Bank General": 100, "Bank Roof": 200})
	y.expectWarnings(books.Days{}, "")
}

func TestMissingOpeningIsAddedAfterAClose(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.importAnswered("Bank", february)
	y.act(books.BookAct{Close: "2025-03-31"})
	y.expectWarnings(books.Days{}, "enter an opening balance of 900.00 for General and then amend that entry’s date to 2025-02-09")

	y.openFund("Bank", "General", "2025-04-01", "900")
	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "BankGeneral", Date: "2025-02-09"}})
	y.expectTotals(map[string]int64{"Bank": 1000})
	y.expectWarnings(books.Days{}, "")
}

// The check must not suggest an entry for the difference. Such an entry would also lower the stated
// balance, so the same difference would come back.
func TestClosedOpeningOfSeveralFundsGetsNoGuess(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.post(books.NewTransaction{Type: "opening", Date: "2025-03-31", Parts: []books.NewPart{
		{Amount: "800", From: books.OpeningAccount, To: "Bank", Fund: "General"},
		{Amount: "200", From: books.OpeningAccount, To: "Bank", Fund: "Roof"},
	}})
	y.enter("R", "2025-02-10", "150", "Roof")
	y.act(books.BookAct{Close: "2025-04-30"})
	y.expectWarnings(books.Days{}, "No amendment is known to correct it")
}
