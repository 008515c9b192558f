package treasury_test

import (
	"slices"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// importSplit books a line of 300 as gifts of 200 and 100, and returns its reference.
func (y *importer) importSplit() string {
	y.t.Helper()
	line := y.importOnly("Bank", statementHeadings+"2025-03-07,Ann Lee,deposit,300\n").Lines[0].Ref
	y.decide(treasury.Decisions{Accept: []string{y.inbox().Groups[0].ID}, Parts: []model.Answer{
		{What: model.AsGift, Amount: "200", Fund: "Roof"},
		{What: model.AsGift, Amount: "100", Fund: "General"},
	}})
	y.expectTotals(map[string]int64{"Bank": 5300})
	return line
}

func TestTypedEntryMayRepeatAPartOfALine(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	part := y.importSplit() + "+2"

	gift := books.NewTransaction{Type: "donation", Date: "2025-03-07", Amount: "100", From: "Gifts", To: "Bank", Fund: "General"}
	_, err := y.Write(t.Context(), books.BookAct{Book: "Relief", Post: new(gift)}, nil)
	treasurytest.ExpectRefusal(t, err, part)

	gift.SameAs = part
	_, err = y.Write(t.Context(), books.BookAct{Book: "Relief", Post: &gift}, nil)
	nodetest.Must(t, err)
	y.expectTotals(map[string]int64{"Bank": 5300})
}

func TestAllEntriesOfALineAreCancelledTogether(t *testing.T) {
	t.Parallel()
	for _, suffix := range []string{"", "+2"} {
		for _, isReversal := range []bool{false, true} {
			y := newDebtor(t)
			ref := y.importSplit() + suffix
			if isReversal {
				y.act(books.BookAct{Post: &books.NewTransaction{Type: "correction", Target: ref}})
			} else {
				y.cancel(ref)
			}
			y.expectTotals(map[string]int64{"Bank": 5000})

			y.answer("", model.Answer{What: model.AsGift, Fund: "General"})
			y.expectTotals(map[string]int64{"Bank": 5300, "Gifts General": 300})
		}
	}
}

func TestReversalOfASplitLineDropsNoField(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	part := y.importSplit() + "+2"

	_, err := y.Write(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "correction", Target: part, Ref: "mine"}}, nil)
	treasurytest.ExpectRefusal(t, err, "makes the line wait again")

	_, err = y.Write(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "correction", Target: part, Date: "2025-04-02"}}, nil)
	treasurytest.ExpectRefusal(t, err, "is cancelled on 2025-03-07")
	y.expectTotals(map[string]int64{"Bank": 5300})
}

func TestRuleDoesNotBringACancelledTransferBack(t *testing.T) {
	t.Parallel()
	for _, account := range []string{"Bank", "Stripe"} {
		y := newDebtor(t)
		line := y.importOnly("Bank", statementHeadings+"2025-03-02,,Move,-500\n").Lines[0].Ref
		y.answer("Move", model.Answer{What: model.AsTransfer, Account: "Stripe", Fund: "General"})
		y.importOnly("Stripe", statementHeadings+"2025-03-03,,Topup,500\n")
		y.answer("Topup", model.Answer{What: model.AsTransfer, Account: "Bank", Fund: "General", Remember: "yes"})

		y.cancel(line)
		y.importOnly(account, statementHeadings+"2025-03-12,,Other,-5\n")
		y.expectTotals(map[string]int64{"Bank": 5000, "Stripe": 0})
	}
}

func TestAmendedTransferMayRepeatALineOfItsNewAccount(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Savings", Class: "holding", Asset: "USD/2"}})
	right := y.importOnly("Savings", statementHeadings+"2025-03-03,,Topup,500\n").Lines[0].Ref
	y.answer("Topup", model.Answer{What: model.AsTransfer, Account: "Bank", Fund: "General"})
	wrong := y.importOnly("Bank", statementHeadings+"2025-03-02,,Move,-500\n").Lines[0].Ref
	y.answer("Move", model.Answer{What: model.AsTransfer, Account: "Stripe", Fund: "General", Settles: model.None})

	amend := treasury.Correction{BookQuestion: relief, Changes: books.NewCorrection{Ref: wrong, To: "Savings"}}
	_, err := y.Correct(t.Context(), amend, nil)
	treasurytest.ExpectRefusal(t, err, right)

	amend.Changes.SameAs = right
	_, err = y.Correct(t.Context(), amend, nil)
	nodetest.Must(t, err)
	y.acceptAll()
	y.expectTotals(map[string]int64{"Bank": 4500, "Savings": 500, "Stripe": 0})
}

func TestOneLineMayPaySeveralLateBills(t *testing.T) {
	t.Parallel()
	for _, account := range []string{"Bank", "Card"} {
		y := newDebtor(t)
		y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
		line := y.importAnswered(account, statementHeadings+"2025-03-12,Ace Print,orders,-310\n").Lines[0].Ref

		bill := books.NewTransaction{Debt: books.DebtBill, Ref: "P1", From: "Bills", Date: "2025-03-01", Amount: "130"}
		if got := y.typeWith("Ace Print", bill); !slices.Equal(got, []string{line}) {
			t.Fatalf("%s: the candidates are %q", account, got)
		}
		bill.SameAs = line
		y.typeWith("Ace Print", bill)
		y.typeWith("Ace Print", books.NewTransaction{Debt: books.DebtBill, Ref: "P2", From: "Bills", Date: "2025-03-02", Amount: "230"})
		y.answer("orders", model.Answer{Settles: "P1,P2"})
		y.expectTotals(map[string]int64{"Aid": 790, "Bills": 480})
	}
}

func TestPartOfALineKeepsItsAmountAndBankAccount(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importSplit()
	amend := func(n books.NewCorrection) error {
		n.SameAs = model.None
		_, err := y.Correct(t.Context(), treasury.Correction{BookQuestion: relief, Changes: n}, nil)
		return err
	}

	for _, ref := range []string{line, line + "+2"} {
		treasurytest.ExpectRefusal(t, amend(books.NewCorrection{Ref: ref, Amount: "150"}), "one of several")
		treasurytest.ExpectRefusal(t, amend(books.NewCorrection{Ref: ref, To: "Stripe"}), "one of several")
		treasurytest.ExpectRefusal(t, amend(books.NewCorrection{Ref: ref, Date: "2025-04-01"}), "one of several")
	}
	nodetest.Must(t, amend(books.NewCorrection{Ref: line + "+2", Fund: "Roof"}))
	y.expectTotals(map[string]int64{"Bank": 5300, "Gifts Roof": 300})
}

func TestLineOfAClosedPeriodCanBeAnsweredAgain(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importSplit()
	y.act(books.BookAct{Close: "2025-03-31"})
	y.cancel(line)

	y.decide(treasury.Decisions{Accept: []string{y.inbox().Groups[0].ID}, Parts: []model.Answer{
		{What: model.AsGift, Amount: "150", Fund: "Roof"},
		{What: model.AsGift, Amount: "150", Fund: "General"},
	}})
	y.expectTotals(map[string]int64{"Bank": 5300, "Gifts Roof": 150, "Gifts General": 150})
	err := y.Books.Transactions(t.Context(), books.TransactionsQuestion{BookQuestion: relief}, nil, func(one *books.BookTransaction) error {
		isNewEntry := books.LineOf(one.Ref) != "" && !one.Reversed
		if isNewEntry && (one.Date.String() != "2025-12-31" || one.Day().String() != "2025-03-07") {
			t.Errorf("entry %s is dated %v, and happened on %v", one.Ref, one.Date, one.Day())
		}
		return nil
	})
	nodetest.Must(t, err)
}

// cardPaysLateBill books a card's purchase of 130, and then types its bill. It returns the line's reference.
func (y *importer) cardPaysLateBill(file string) string {
	y.t.Helper()
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	line := y.importAnswered("Card", file).Lines[0].Ref
	y.typeWith("Ace Print", books.NewTransaction{Debt: books.DebtBill, Ref: "P1", From: "Bills", Date: "2025-03-01", Amount: "130", SameAs: line})
	y.expectTotals(map[string]int64{"Aid": 560, "Bills": 430})
	return line
}

func TestLateBillOpensAgainWithoutItsPurchase(t *testing.T) {
	t.Parallel()
	const file = statementHeadings + "2025-03-12,Ace Print,orders,-130\n"
	for name, c := range map[string]struct {
		undo     func(y *importer, line string)
		spending int64
	}{
		"cancel":      {func(y *importer, line string) { y.cancel(line) }, 560},
		"undo":        {func(y *importer, _ string) { y.undo("Card", file) }, 560},
		"credit note": {func(y *importer, line string) { y.cancel(line + "+2") }, 690},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			c.undo(y, y.cardPaysLateBill(file))
			y.expectTotals(map[string]int64{"Aid": c.spending, "Bills": 560})
		})
	}
}

func TestPurchaseSettlesOnlyOneLateBill(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.cardPaysLateBill(statementHeadings + "2025-03-12,Ace Print,orders,-130\n")
	second := books.NewTransaction{Debt: books.DebtBill, Ref: "P2", From: "Bills", Date: "2025-03-10", Amount: "130"}
	if got := y.typeWith("Ace Print", second); got != nil {
		t.Errorf("the candidates are %q", got)
	}
}

func TestTransferCanBeAmendedIntoACardsBillAndBack(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	y.act(books.BookAct{Post: &books.NewTransaction{Type: "payment", Ref: "C", Amount: "70", From: "Card", To: "Aid", Fund: "General"}})
	y.act(books.BookAct{Post: &books.NewTransaction{Type: "transfer", Ref: "T", Amount: "70", From: "Bank", To: "Stripe", Fund: "General"}})

	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "T", To: "Card"}})
	y.expectTotals(map[string]int64{"Bank": 4930, "Stripe": 0, "Card": 0})
	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "T/2", To: "Stripe"}})
	y.expectTotals(map[string]int64{"Bank": 4930, "Stripe": 70})

	_, err := y.Write(t.Context(), books.BookAct{Book: "Relief", Correct: &books.NewCorrection{Ref: "T/3", From: "Card"}}, nil)
	treasurytest.ExpectRefusal(t, err, "can only pay for spending")
	_, err = y.Write(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "refund", Target: "C"}}, nil)
	treasurytest.ExpectRefusal(t, err, "no refund to a card")
}

func TestLineReturnsWithTheBanksNameAndFund(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importOnly("Bank", "Date,Name,Description,Amount,Campaign\n2025-03-07,Ann Lee,tithe,300,Roof\n").Lines[0].Ref
	y.decide(treasury.Decisions{Accept: []string{y.inbox().Groups[0].ID}, Parts: []model.Answer{
		{What: model.AsGift, Amount: "200", Fund: "Roof", Who: "Bob Ray"},
		{What: model.AsGift, Amount: "100", Fund: "Roof", Who: "Cy Dee"},
	}})
	y.cancel(line)

	if l := y.waiting("tithe")[0]; l.Answer.Who != "Ann Lee" {
		t.Errorf("the line is from %q", l.Answer.Who)
	}
	y.answer("tithe", model.Answer{What: model.AsGift})
	y.expectTotals(map[string]int64{"Gifts Roof": 300})
}

func TestLineReturnsWithTheBanksNameAfterARenaming(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importSplit()
	for _, ref := range []string{line, line + "+2"} {
		_, err := y.Correct(t.Context(), treasury.Correction{BookQuestion: relief, Changes: books.NewCorrection{Ref: ref}, Name: new("Bob Ray")}, nil)
		nodetest.Must(t, err)
	}
	y.cancel(line)
	if l := y.waiting("deposit")[0]; l.Answer.Who != "Ann Lee" {
		t.Errorf("the line is from %q", l.Answer.Who)
	}

	y.answer("deposit", model.Answer{What: model.AsGift, Fund: "General"})
	list, err := y.Donors(t.Context(), relief, books.Period{}, nil)
	if err != nil || len(list.Gifts) != 1 || list.Gifts[0].Donor.Name != "Ann Lee" {
		t.Errorf("the donors are %+v, %v", list, err)
	}
}

func TestLateBillPicksAnyLineThatPaidIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		account, row string
		parts        []model.Answer
		isOffered    bool
	}{
		"a split line":        {"Bank", "2025-03-12,Ace Print,orders,-130", []model.Answer{{Amount: "100"}, {Amount: "30"}}, true},
		"a card's other fund": {"Card", "2025-03-12,Ace Print,orders,-130", []model.Answer{{Amount: "130", Fund: "Roof"}}, true},
		"an older line":       {"Bank", "2025-01-12,J Smith,orders,-150", []model.Answer{{Amount: "150"}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
			line := y.importOnly(c.account, statementHeadings+c.row+"\n").Lines[0].Ref
			for i := range c.parts {
				c.parts[i] = c.parts[i].Filled(model.Answer{What: model.AsPayment, Fund: "General"})
			}
			y.decide(treasury.Decisions{Accept: []string{y.inbox().Groups[0].ID}, Parts: c.parts})

			bill := books.NewTransaction{Debt: books.DebtBill, Ref: "P1", From: "Bills", Date: "2025-03-01", Amount: "130"}
			if c.isOffered && !slices.Equal(y.typeWith("Ace Print", bill), []string{line}) {
				t.Fatal("the line is no candidate")
			}
			bill.SameAs = line
			y.typeWith("Ace Print", bill)
			y.answer("orders", model.Answer{Settles: "P1", Who: "Ace Print"})
			y.expectTotals(map[string]int64{"Aid": 560, "Aid Roof": 0})
		})
	}
}

func TestLateBillSettlesAClosedPaymentOnItsOwnDate(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importAnswered("Bank", statementHeadings+"2025-03-28,Ace Print,orders,-130\n").Lines[0].Ref
	y.act(books.BookAct{Close: "2025-03-31"})
	y.typeWith("Ace Print", books.NewTransaction{Debt: books.DebtBill, From: "Bills", Date: "2025-04-02", Amount: "130", SameAs: line})

	april, err := y.Revealer().Owed(t.Context(), books.ReportQuestion{BookQuestion: relief, Period: books.Period{Until: "2025-04-30"}}, nil)
	if err != nil || len(april.Lines) != 3 {
		t.Errorf("April owes %+v, %v", april, err)
	}
}
