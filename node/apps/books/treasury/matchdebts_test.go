package treasury_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

// newDebtCharity returns a book with accounts for bills, invoices and a provider, and a fund with terms.
func newDebtCharity(t *testing.T) *importer {
	y := newRoofCharity(t)
	zakat := &books.NewFund{Label: "Zakat", Restricted: true, Categories: []string{"poor"}, Administration: "amil", Cap: "1/8", Payout: "0"}
	y.act(books.BookAct{Batch: []books.BookAct{
		{Fund: zakat},
		{Account: &books.NewAccount{Label: "Stripe", Class: "holding", Asset: "USD/2"}},
		{Account: &books.NewAccount{Label: "Bills", Class: "liability", Asset: "USD/2"}},
		{Account: &books.NewAccount{Label: "Invoices", Class: "receivable", Asset: "USD/2"}},
		{Account: &books.NewAccount{Label: "Hire", Class: "income", Asset: "USD/2", Income: "fees"}},
	}})
	return y
}

// newDebtor returns such a book with money, and with bills from Dora Finch and Northern Water.
func newDebtor(t *testing.T) *importer {
	y := newDebtCharity(t)
	y.openFund("Bank", "General", "2024-12-31", "5000")
	y.withPayee("Dora Finch", books.NewTransaction{Debt: books.DebtBill, Ref: "B1", Date: "2025-02-01", Amount: "80"})
	y.withPayee("Dora Finch", books.NewTransaction{Debt: books.DebtBill, Ref: "B2", Date: "2025-03-01", Amount: "50"})
	y.withPayee("Northern Water", books.NewTransaction{Debt: books.DebtBill, Ref: "W", Date: "2025-02-01", Amount: "300"})
	return y
}

// withPayee books a transaction of the general fund with a private name, and returns its warnings.
func (y *importer) withPayee(who string, n books.NewTransaction) string {
	y.t.Helper()
	n.Fund = "General"
	done, err := y.Act(y.t.Context(), books.BookAct{Book: "Relief", Post: &n}, treasury.Private{Recipient: &vault.Person{Name: who}}, nil)
	nodetest.Must(y.t, err)
	return strings.Join(done.Warnings, "\n")
}

// expectOwed checks the payees and amounts of the open items.
func (y *importer) expectOwed(want string) {
	y.t.Helper()
	r, err := y.Revealer().Owed(y.t.Context(), books.ReportQuestion{BookQuestion: relief}, nil)
	nodetest.Must(y.t, err)
	var got []string
	for _, l := range r.Lines {
		got = append(got, strings.Fields(l.Who + " nobody")[0]+" "+l.Amount)
	}
	if got := strings.Join(got, ", "); got != want {
		y.t.Errorf("the open items are %q, want %q", got, want)
	}
}

// bookUnedited books the inbox's plan as it is.
func (y *importer) bookUnedited() error {
	y.t.Helper()
	return y.bookPlanOf(y.inbox())
}

func (y *importer) bookPlanOf(inbox *treasury.Inbox) error {
	y.t.Helper()
	var plan bytes.Buffer
	nodetest.Must(y.t, inbox.Plan(&plan))
	answers, err := treasury.ReadPlan(sheet.File{Reader: &plan})
	nodetest.Must(y.t, err)
	_, err = y.tryDeciding(treasury.Decisions{Plan: answers})
	return err
}

const allOwed = "Dora 80.00, Northern 300.00, Dora 50.00"

func TestLinesAndDebts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		line     string
		script   string // what is owed after an import without a review
		unedited string // and after a review, and its unedited plan
	}{
		"exact":         {"2025-02-05,DORA FINCH FEB,-80", "Northern 300.00, Dora 50.00", "Northern 300.00, Dora 50.00"},
		"before a bill": {"2025-01-05,DORA FINCH DEC,-80", allOwed, allOwed},
		"other words":   {"2025-02-05,SLATE ROOFING DEPOSIT,-300", "Dora 80.00, Dora 50.00", allOwed},
		"no name":       {"2025-02-05,CHEQUE 104,-300", "Dora 80.00, Dora 50.00", "Dora 80.00, Dora 50.00"},
		"short name":    {"2025-02-05,D FINCH,-80", "Northern 300.00, Dora 50.00", "Northern 300.00, Dora 50.00"},
		"part":          {"2025-02-05,NORTHERN WATER,-100", allOwed, allOwed},
		"several":       {"2025-03-05,DORA FINCH,-130", allOwed, "Northern 300.00"},
		"too much":      {"2025-03-05,NORTHERN WATER,-310", allOwed, allOwed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.script("Bank", textHeadings+c.line)
			y.expectOwed(c.script)
			y.undo("Bank", textHeadings+c.line)

			y.review("Bank", textHeadings+c.line)
			if waits := y.inbox().Waiting > 0; waits == (name == "exact") {
				t.Errorf("waiting is %v", waits)
			}
			if err := y.bookUnedited(); (err != nil) != (c.unedited == allOwed) {
				t.Errorf("the unedited plan gives %v", err)
			}
			y.expectOwed(c.unedited)
		})
	}
}

func TestUneditedPlanDoesNotSkipAnotherPayeesLine(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		file    string
		waiting int
	}{
		"another name":  {statementHeadings + "2025-03-20,Northern Water,W,-300\n", 1},
		"another text":  {textHeadings + "2025-03-20,NORTHERN WATER,-300\n", 1},
		"nobody's name": {textHeadings + "2025-03-20,CHEQUE 104,-300\n", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.withPayee("Slate Roofing", books.NewTransaction{Type: "payment", From: "Bank", Date: "2025-03-18", Amount: "300"})
			y.review("Bank", c.file)

			err := y.bookUnedited()
			if got := y.inbox().Waiting; got != c.waiting || (err != nil) != (c.waiting > 0) {
				t.Errorf("%d lines wait, and the unedited plan gives %v", got, err)
			}
			y.expectOwed(allOwed)
		})
	}
}

func TestOnlyAPersonMatchesAnotherPayeesEntry(t *testing.T) {
	t.Parallel()
	for name, confirm := range map[string]func(*importer) treasury.Decisions{
		"in a group": func(y *importer) treasury.Decisions {
			return treasury.Decisions{Accept: y.expectInbox("1 duplicate"), Change: model.Answer{What: model.AsSkipped}}
		},
		"in the register": func(y *importer) treasury.Decisions {
			row := y.register().Waiting[0]
			return treasury.Decisions{Rows: map[string]treasury.RowAnswer{row.BankRef: {Seen: row.Seen, Accept: row.Acceptable}}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.withPayee("Slate Roofing", books.NewTransaction{Type: "payment", From: "Bank", Date: "2025-03-18", Amount: "300"})
			y.review("Bank", statementHeadings+"2025-03-20,Northern Water,W,-300\n")

			if _, err := y.tryDeciding(treasury.Decisions{Accept: []string{y.inbox().Groups[0].ID}}); err == nil {
				t.Fatal("accepting the group merged the payments")
			}
			if out := y.decide(confirm(y)); out.Matched != 1 {
				t.Errorf("after the confirmation, %d lines are matched", out.Matched)
			}
		})
	}
}

func TestChosenDebtsAreNotAskedAboutAgain(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.review("Bank", textHeadings+"2025-01-05,DORA FINCH,-80\n2025-03-05,NORTHERN WATER,-310\n")
	rows := map[string]treasury.RowAnswer{}
	for i, row := range y.register().Waiting {
		rows[row.BankRef] = treasury.RowAnswer{Seen: row.Seen, Debts: []string{"B1", "W"}[i]}
	}
	y.decide(treasury.Decisions{Rows: rows})
	y.expectOwed("Dora 50.00, Northern -10.00")
	y.expectWarnings(books.Days{}, "")

	y.review("Bank", textHeadings+"2025-03-20,NORTHERN WATER REFUND,10\n")
	y.expectOwed("Dora 50.00")
}

func TestDebtThatAGuessSettlesIsStillOffered(t *testing.T) {
	t.Parallel()
	for _, deposit := range []string{"120", "100"} {
		t.Run(deposit, func(t *testing.T) {
			t.Parallel()
			y := newDebtCharity(t)
			y.openFund("Bank", "General", "2024-12-31", "5000")
			y.withPayee("Thames Water", books.NewTransaction{Debt: books.DebtBill, Ref: "W", Date: "2025-03-01", Amount: "120"})
			// A batch names no debt, as in release 0.7.0.
			y.act(books.BookAct{Batch: []books.BookAct{{Post: &books.NewTransaction{
				Debt: books.DebtRepay, From: "Bank", Fund: "General", Date: "2025-03-10", Amount: deposit, Recipient: "Slate Roofing",
			}}}})

			y.review("Bank", statementHeadings+"2025-04-20,Thames Water,W,-120\n")
			if err := y.bookUnedited(); err == nil {
				t.Fatal("the unedited plan books the line")
			}
			row := y.register().Waiting[0]
			y.decide(treasury.Decisions{Rows: map[string]treasury.RowAnswer{row.BankRef: {Seen: row.Seen, Debts: "W"}}})
			y.expectOwed("Slate -" + deposit + ".00")
			y.expectTotals(map[string]int64{"Aid": 120})
		})
	}
}

func TestPrivatePayeeChoosesTheDebt(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	repay := func(who, ref, amount, settles string) string {
		return y.withPayee(who, books.NewTransaction{Debt: books.DebtRepay, From: "Bank", Ref: ref, Date: "2025-04-01", Amount: amount, Settles: settles})
	}
	if warnings := repay("Northern Water Ltd", "P1", "300", ""); strings.Contains(warnings, "debt") {
		t.Errorf("an exact match gives %q", warnings)
	}
	if warnings := repay("Slate Roofing", "P2", "50", ""); !strings.Contains(warnings, "settles no debt") {
		t.Errorf("a deposit gives %q", warnings)
	}
	y.expectOwed("Dora 80.00, Dora 50.00, Slate -50.00")
	y.expectWarnings(books.Days{}, "entry P2 settles no debt")
	y.act(books.BookAct{Allocate: &books.NewAllocation{Ref: "P2"}})
	y.expectWarnings(books.Days{}, "")

	if warnings := repay("Slate Roofing", "P3", "80", "B1"); !strings.Contains(warnings, "somebody else") {
		t.Errorf("another payee's debt gives %q", warnings)
	}
	if n := y.checked(books.Days{}).UncomparedPayees; n != 2 {
		t.Errorf("%d payments are not compared, want 2", n)
	}
	y.inbox() // compares the names
	y.expectWarnings(books.Days{}, "entry P3 settles somebody else's debt: entry B1")
	y.expectWarnings(books.Days{Until: 20250331}, "")
	y.act(books.BookAct{Allocate: &books.NewAllocation{Ref: "P3", Debts: []string{books.NoDebt}}})
	y.expectWarnings(books.Days{}, "")
	y.expectOwed("Dora 80.00, Dora 50.00, Slate -50.00, Slate -80.00")
}

func TestPayeeIsNotAlwaysTheCreditor(t *testing.T) {
	t.Parallel()
	y := newDebtCharity(t)
	y.openFund("Bank", "General", "2024-12-31", "5000")
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	wages := []books.NewPart{{Amount: "800", From: "Bank", To: "Aid"}, {Amount: "200", From: "Bills", To: "Aid"}}
	y.withPayee("Ann Reed", books.NewTransaction{Date: "2025-01-31", Parts: wages})
	y.withPayee("Hill Street Shop", books.NewTransaction{Type: "payment", Date: "2025-01-31", Amount: "30", From: "Card", To: "Aid"})

	y.withPayee("Tax office", books.NewTransaction{Debt: books.DebtRepay, Date: "2025-02-20", Amount: "200", From: "Bank", To: "Bills"})
	y.withPayee("Plastic Ltd", books.NewTransaction{Debt: books.DebtRepay, Date: "2025-02-20", Amount: "30", From: "Bank", To: "Card"})
	y.inbox() // compares the names
	y.expectOwed("")
	y.expectWarnings(books.Days{}, "")
}

func TestPlanAndRegisterLearnFromCorrections(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.openFund("Bank", "Roof", "2024-12-31", "500")
	line := y.review("Bank", statementHeadings+"2025-01-05,Hill Street Shop,,-10\n").Lines[0]
	nodetest.Must(t, y.bookPlan(y.planWithoutGuesses().edit("Hill", "category=Food")))
	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: line.Ref, Fund: "Roof", Category: new("Repairs")}})

	const february = statementHeadings + "2025-02-05,Hill Street Shop,,-11\n"
	planned := y.file(treasury.Importing{Account: "Bank", ForPlan: true, DryRun: true}, bank.Mapping{}, february).Lines[0].Answer
	y.review("Bank", february)
	row := y.register().Waiting[0]
	if got := fmt.Sprintln(planned.Fund, planned.Category, row.Fund, row.Category.Name); got != "Roof Repairs Roof Repairs\n" {
		t.Errorf("the plan and the register suggest %s", got)
	}
	nodetest.Must(t, y.bookUnedited())
	y.expectTotals(map[string]int64{"Aid Roof": 21})
}

func TestRuleFromAPlanFollowsACorrection(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.openFund("Bank", "Roof", "2024-12-31", "500")
	line := y.review("Bank", statementHeadings+"2025-01-05,Hill Street Shop,,-10\n").Lines[0]
	food := model.Answer{What: model.AsPayment, Who: "Hill Street Shop", Fund: "General", Category: "Food"}
	y.decide(treasury.Decisions{Plan: map[string]model.Answer{line.BankRef: food}})
	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: line.Ref, Fund: "Roof", Category: new("Repairs")}})
	y.review("Bank", statementHeadings+"2025-02-05,Hill Street Shop,,-11\n")
	nodetest.Must(t, y.bookUnedited())

	y.script("Bank", statementHeadings+"2025-03-05,Hill Street Shop,,-12\n")
	y.expectTotals(map[string]int64{"Aid Roof": 33})
	rules, err := y.Rules(t.Context(), relief, nil)
	nodetest.Must(t, err)
	if len(rules.Rules) != 1 || rules.Rules[0].Category != "Repairs" {
		t.Errorf("the rules are %+v", rules.Rules)
	}
}

func TestPlanWithoutGuessesBooksWhatTheRegisterDoes(t *testing.T) {
	t.Parallel()
	prepare := func() *importer {
		y := newDebtor(t)
		y.script("Bank", statementHeadings+"2025-01-05,Hill Street Shop,,-10\n2025-01-06,Ann Reed,,20\n")
		y.review("Bank", statementHeadings+"2025-04-01,Hill Street Shop,,-11\n2025-04-02,Ann Reed,,21\n"+
			"2025-04-03,Slate Roofing,,-120\n2025-04-04,Ben Okafor,,155\n2025-04-05,Eva Lind,Zakat,40\n2025-04-06,,Transfer to savings,-70\n")
		return y
	}

	console := prepare()
	rows := map[string]treasury.RowAnswer{}
	for _, row := range console.register().Waiting {
		rows[row.BankRef] = treasury.RowAnswer{Seen: row.Seen, Who: row.Who, Category: row.Category, Fund: row.Fund}
	}
	console.decide(treasury.Decisions{Rows: rows})

	planned := prepare()
	inbox := planned.inbox()
	guesses := 0
	for _, g := range inbox.Groups {
		guesses += treasury.CountGuesses(g.Lines)
		treasury.DropGuesses(g.Lines)
	}
	var plan bytes.Buffer
	nodetest.Must(t, inbox.Plan(&plan))
	if n := strings.Count(plan.String(), "the same as last time"); n != 2 {
		t.Errorf("the plan explains %d rows by earlier entries:\n%s", n, &plan)
	}
	answers, err := treasury.ReadPlan(sheet.File{Reader: &plan})
	nodetest.Must(t, err)
	left, _ := planned.tryDeciding(treasury.Decisions{Plan: answers}) // the error names the lines that wait

	expectSame(t, "balances", console.totals(), planned.totals())
	if waiting := console.inbox().Waiting; left.Waiting != waiting || waiting != 4 || guesses < 3 {
		t.Errorf("%d lines wait after the plan and %d after the register, and %d were guesses", left.Waiting, waiting, guesses)
	}
}

func TestPayoutWaitsForItsFee(t *testing.T) {
	t.Parallel()
	const (
		gifts = "txn_1,2025-03-01 10:00:00,usd,100.00,2.00,98.00,charge,ch_1,ch_1,Gift,Ann\n" +
			"txn_2,2025-03-02 10:00:00,usd,50.00,1.00,49.00,charge,ch_2,ch_2,Wells,Ben\n"
		payout = "txn_3,2025-03-05 10:00:00,usd,-147.00,0.00,-147.00,payout,po_1,,Payout to Bank,\n"
	)
	headings := exportHeadings["Stripe"]
	addPayoutRule := func(y *importer) {
		toBank := model.Answer{What: model.AsTransfer, Account: "Bank"}
		y.decide(treasury.Decisions{Rule: &classify.Rule{Says: "*payout*", Way: "out", Answer: toBank}})
	}
	// answerLine answers the line with an amount as a transfer, and ignores that it may keep waiting.
	answerLine := func(y *importer, units int64, a model.Answer) {
		for _, g := range y.inbox().Groups {
			if l := g.Lines[0]; l.Units == units {
				_, _ = y.tryDeciding(treasury.Decisions{Plan: map[string]model.Answer{l.BankRef: a}})
				return
			}
		}
		y.t.Fatalf("no line of %d waits", units)
	}

	for name, enter := range map[string]func(*importer){
		"unedited plan": func(y *importer) {
			y.review("Stripe", headings+gifts+payout)
			if err := y.bookUnedited(); err == nil {
				y.t.Error("the unedited plan books a fee against its fund's terms")
			}
		},
		"edited payout": func(y *importer) {
			y.script("Stripe", headings+gifts)
			y.review("Stripe", headings+payout)
			wells := model.Answer{What: model.AsTransfer, Account: "Bank", Fund: "Wells", Amount: "-49"}
			general := model.Answer{What: model.AsTransfer, Account: "Bank", Fund: "General", Amount: "-98"}
			answerLine(y, -14700, wells.And(general))
		},
		"the bank's line": func(y *importer) {
			y.script("Stripe", headings+gifts)
			y.review("Stripe", headings+payout)
			y.review("Bank", textHeadings+"2025-03-06,STRIPE PAYOUT,147\n")
			answerLine(y, 14700, model.Answer{What: model.AsTransfer, Account: "Stripe", Fund: "General"})
		},
		"script": func(y *importer) {
			addPayoutRule(y)
			y.script("Stripe", headings+gifts+payout)
		},
		"plan of a later file": func(y *importer) {
			y.script("Stripe", headings+gifts)
			in := treasury.Importing{Account: "Stripe", ForPlan: true, DryRun: true}
			line := y.file(in, bank.Mapping{}, headings+payout).Lines[0]
			in.DryRun = false
			in.Answers = map[string]model.Answer{line.BankRef: line.Answer.Since(line.Mark)}
			y.file(in, bank.Mapping{}, headings+payout)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.act(books.BookAct{Fund: &books.NewFund{Label: "Wells", Restricted: true, Categories: []string{"pumps"}}})
			enter(y)
			y.expectTotals(map[string]int64{"Stripe Wells": 50, "Stripe General": 98})

			for _, g := range y.inbox().Groups {
				if g.Doubt == model.DoubtFund {
					y.decide(treasury.Decisions{Accept: []string{g.ID}, Change: model.Answer{Fund: "General"}})
				}
			}
			nodetest.Must(t, y.bookUnedited())
			y.expectTotals(map[string]int64{"Stripe Wells": 0, "Stripe General": 0, "Bank Wells": 50})
		})
	}
}

func TestWaitingPayoutKeepsItsAccount(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Fund: &books.NewFund{Label: "Wells", Restricted: true, Categories: []string{"pumps"}}})
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Reserve", Class: "holding", Asset: "USD/2"}})
	y.script("Stripe", exportHeadings["Stripe"]+
		"txn_1,2025-03-01 10:00:00,usd,100.00,2.00,98.00,charge,ch_1,ch_1,Gift,Ann\n"+
		"txn_2,2025-03-02 10:00:00,usd,50.00,1.00,49.00,charge,ch_2,ch_2,Wells,Ben\n")
	y.review("Stripe", exportHeadings["Stripe"]+"txn_3,2025-03-05 10:00:00,usd,-147.00,0.00,-147.00,payout,po_1,,Payout,\n")
	payout := func() model.ImportedLine {
		for _, g := range y.inbox().Groups {
			if g.Lines[0].Units == -14700 {
				return g.Lines[0]
			}
		}
		t.Fatal("the payout does not wait")
		return model.ImportedLine{}
	}

	line := payout()
	answer := model.Answer{What: model.AsTransfer, Account: "Reserve", Fund: "General"}
	if _, err := y.tryDeciding(treasury.Decisions{Plan: map[string]model.Answer{line.BankRef: answer}}); err == nil {
		t.Error("the payout is booked before its fee")
	}
	if got := payout().Answer.Account; got != "Reserve" {
		t.Errorf("the payout goes to %q, want Reserve", got)
	}
}

func TestScriptWarnsOfAPayoutBeforeAnEarlierFilesFee(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Fund: &books.NewFund{Label: "Wells", Restricted: true, Categories: []string{"pumps"}}})
	y.script("Stripe", exportHeadings["Stripe"]+
		"txn_1,2025-03-01 10:00:00,usd,100.00,2.00,98.00,charge,ch_1,ch_1,Gift,Ann\n"+
		"txn_2,2025-03-02 10:00:00,usd,50.00,1.00,49.00,charge,ch_2,ch_2,Wells,Ben\n")
	toBank := model.Answer{What: model.AsTransfer, Account: "Bank"}
	y.decide(treasury.Decisions{Rule: &classify.Rule{Says: "*payout*", Way: "out", Answer: toBank}})

	out := y.file(treasury.Importing{Account: "Stripe"}, bank.Mapping{}, exportHeadings["Stripe"]+
		"txn_3,2025-03-05 10:00:00,usd,-98.00,0.00,-98.00,payout,po_1,,Payout to Bank,\n")
	if out.Sum().Booked != 1 || !strings.Contains(fmt.Sprint(out.Warnings), "still wait in the inbox") {
		t.Errorf("the lines are %+v, and the warnings %q", out.Lines, out.Warnings)
	}
}

func TestOnePlanAnswersBothEndsOfAPayout(t *testing.T) {
	t.Parallel()
	for name, bankGift := range map[string]string{"provider first": "", "bank first": "2025-02-20,CARL DUNN,7\n"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.review("Bank", textHeadings+bankGift+"2025-03-06,STRIPE PAYOUT,98\n")
			y.review("Stripe", exportHeadings["Stripe"]+
				"txn_1,2025-03-01 10:00:00,usd,100.00,2.00,98.00,charge,ch_1,ch_1,Gift,Ann\n"+
				"txn_3,2025-03-05 10:00:00,usd,-98.00,0.00,-98.00,payout,po_1,,Payout to Bank,\n")

			plan := map[string]model.Answer{}
			for _, g := range y.inbox().Groups {
				for _, l := range g.Lines {
					plan[l.BankRef] = l.Answer.Since(l.Mark)
					if l.Units == 9800 {
						plan[l.BankRef] = model.Answer{What: model.AsTransfer, Account: "Stripe", Fund: "General"}
					}
				}
			}
			y.decide(treasury.Decisions{Plan: plan})
			y.expectInbox("")
			y.expectTotals(map[string]int64{"Stripe General": 0})
		})
	}
}

func TestFeeDoesNotBreakTermsUnasked(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Fund: &books.NewFund{Label: "Wells", Restricted: true, Categories: []string{"pumps"}}})
	y.script("Stripe", exportHeadings["Stripe"]+
		"txn_1,2025-03-01 10:00:00,usd,100.00,2.00,98.00,charge,ch_1,ch_1,Zakat,Ann\n"+
		"txn_2,2025-03-02 10:00:00,usd,50.00,1.00,49.00,charge,ch_2,ch_2,Wells,Ben\n")
	y.expectTotals(map[string]int64{"Aid Zakat": 2, "Aid Wells": 0})
	if err := y.bookUnedited(); err == nil || !strings.Contains(err.Error(), "would break the terms of Wells") {
		t.Errorf("the unedited plan gives %v", err)
	}

	y.decide(treasury.Decisions{Accept: y.expectInbox("1 fee, Aid fund"), Change: model.Answer{Fund: "General"}})
	y.expectWarnings(books.Days{}, "")
}

func TestUndoWarnsOfClosedLines(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	const file = statementHeadings + "2025-01-05,Ann,,10\n2025-02-05,Ann,,20\n"
	y.script("Bank", file)
	y.act(books.BookAct{Close: "2025-01-31"})
	past, err := y.Imports(t.Context(), relief, nil)
	nodetest.Must(t, err)
	dry, err := y.ReverseImport(t.Context(), relief, past[0].ID, true, nil)
	nodetest.Must(t, err)
	if past[0].Closed != 1 || !strings.Contains(fmt.Sprint(dry.Warnings), "1 line cannot be booked again") {
		t.Errorf("%d lines are closed, and the warnings are %q", past[0].Closed, dry.Warnings)
	}

	y.undo("Bank", file)
	for _, l := range y.annual("2025").Annual.Lines {
		if l.Label == "Gifts" {
			t.Errorf("the year still has gifts of %s", l.Total)
		}
	}
}

func TestChequesOfSeveralDaysBankedTogether(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.enter("C1", "2025-03-01", "20", "General")
	y.enter("C2", "2025-03-03", "35", "General")
	y.enter("C3", "2025-03-08", "11", "General")
	y.review("Bank", textHeadings+"2025-03-09,CHEQUES PAID IN,66\n")
	y.acceptFirst("1 skip duplicate")
	y.expectTotals(map[string]int64{"Gifts": 66})
}

func TestShuffledStatementSaysThatItGivesNoOpening(t *testing.T) {
	t.Parallel()
	out := newCharity(t).start("Date,Description,Amount,Balance\n2025-03-05,B,5,115\n2025-03-09,C,7,122\n2025-03-01,A,10,110\n2025-03-10,D,1,123\n")
	if out.Opening == nil && !strings.Contains(fmt.Sprint(out.Warnings), "out of order") {
		t.Errorf("the warnings are %q", out.Warnings)
	}
}
