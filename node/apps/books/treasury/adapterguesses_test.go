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
	"pyvnode/node/nodetest"
)

// newDebtorOfEqualBills is like newDebtor, with two further bills of 50.
func newDebtorOfEqualBills(t *testing.T) *importer {
	y := newDebtor(t)
	y.withPayee("Dora Finch", books.NewTransaction{Debt: books.DebtBill, Ref: "B3", Date: "2025-03-02", Amount: "50"})
	y.withPayee("Town Hall", books.NewTransaction{Debt: books.DebtBill, Ref: "H", Date: "2025-03-02", Amount: "50"})
	return y
}

func TestScriptsGetGuessesAboutDebts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		line, warning string
		spent         int64 // including the bills of 530
		task          bool
	}{
		"short name":        {"2025-03-05,D FINCH,-50", "no exact match", 530, false},
		"equal bills":       {"2025-03-05,DORA FINCH,-50", "no exact match", 530, false},
		"no name":           {"2025-03-05,CHEQUE 104,-300", "no exact match", 530, false},
		"several payees":    {"2025-03-05,CHEQUE 104,-50", "names none", 530, true},
		"joined name":       {"2025-03-05,DD NORTHERNWATER 8812,-300", "no exact match", 530, false},
		"a common amount":   {"2025-03-05,CARD TESCO STORES,-50", "other payees' debts", 580, false},
		"before its bill":   {"2025-01-05,DORA FINCH,-80", "", 530, false},
		"several bills":     {"2025-03-05,DORA FINCH,-130", "", 530, false},
		"one other's debts": {"2025-03-05,SLATE ROOFING,-300", "no exact match", 530, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtorOfEqualBills(t)
			out := y.file(treasury.Importing{Account: "Bank", Fund: "General"}, bank.Mapping{}, textHeadings+c.line)
			booked := out.Sum().Booked == 1
			if booked != (c.warning != "") || !strings.Contains(fmt.Sprint(out.Warnings), c.warning) {
				t.Errorf("booked is %v, and the warnings are %q", booked, out.Warnings)
			}
			y.expectTotals(map[string]int64{"Aid": c.spent})
			if tasks := y.checked(books.Days{}).DebtPayments; (len(tasks) == 1) != c.task {
				t.Errorf("the tasks are %+v", tasks)
			}
		})
	}
}

// Reports give the first payment to the older debts, whose own payments must not become new spending.
func TestScriptPaysDebtsThatItsGuessesHide(t *testing.T) {
	t.Parallel()
	y := newDebtorOfEqualBills(t)
	y.script("Bank", textHeadings+"2025-03-05,CHEQUE 104,-50\n")
	y.script("Bank", textHeadings+"2025-03-10,CHEQUE 105,-80\n")
	y.script("Bank", textHeadings+"2025-03-20,NORTHERN WATER,-300\n")
	y.expectOwed("Dora 50.00, Town 50.00")
	y.expectTotals(map[string]int64{"Aid": 530})

	y.script("Bank", textHeadings+"2025-04-20,NORTHERN WATER,-300\n")
	y.expectTotals(map[string]int64{"Aid": 830})
}

func TestPlansAndGroupsGetGuesses(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		line  string
		spent int64 // 0 if the line must wait
	}{
		"other amounts":     {"2025-03-05,DORA FINCH,-12", 12},
		"a common amount":   {"2025-03-05,CARD TESCO STORES,-50", 50},
		"less than a bill":  {"2025-03-05,NORTHERN WATER,-15", 15},
		"different entries": {"2025-03-05,CORNER SHOP,-45", 45},
		"before its bill":   {"2025-01-05,DORA FINCH,-80", 0},
	} {
		prepare := func(t *testing.T) *importer {
			y := newDebtorOfEqualBills(t)
			for _, category := range []string{"food", "tools"} {
				y.withPayee("Corner Shop", books.NewTransaction{Type: "payment", From: "Bank", Date: "2025-02-01", Amount: "10", Category: category})
			}
			y.review("Bank", textHeadings+c.line)
			if row := y.register().Waiting[0]; row.Ready() || (row.IsMatch && row.Acceptable) {
				t.Errorf("the register suggests %+v", row.Answer)
			}
			return y
		}

		t.Run(name+" in a plan", func(t *testing.T) {
			t.Parallel()
			y := prepare(t)
			inbox := y.inbox()
			treasury.FillGuesses(inbox.Groups[0].Lines)
			var plan bytes.Buffer
			nodetest.Must(t, inbox.Plan(&plan))
			marked := strings.Contains(plan.String(), "only a guess")
			answers, err := treasury.ReadPlan(sheet.File{Reader: &plan})
			nodetest.Must(t, err)

			_, err = y.tryDeciding(treasury.Decisions{Plan: answers})
			if guessed := c.spent > 0; marked != guessed || (err == nil) != guessed {
				t.Errorf("marked is %v, and the plan gives %v", marked, err)
			}
			y.expectTotals(map[string]int64{"Aid": 550 + c.spent})
			rules, err := y.Rules(t.Context(), relief, nil)
			if err != nil || len(rules.Rules) > 0 {
				t.Errorf("the plan taught %+v, and the error is %v", rules, err)
			}
		})
		t.Run(name+" in a group", func(t *testing.T) {
			t.Parallel()
			y := prepare(t)
			g := y.inbox().Groups[0]
			out, err := y.tryDeciding(treasury.Decisions{Accept: []string{g.ID}})
			if (err == nil) != (c.spent > 0) {
				t.Fatalf("accepting gives %v", err)
			}
			if err == nil && g.IsMatch() && !strings.Contains(fmt.Sprint(out.Warnings), "it settles no") {
				t.Errorf("the warnings are %q", out.Warnings)
			}
			y.expectTotals(map[string]int64{"Aid": 550 + c.spent})
		})
	}
}

func TestInexactMatchLeavesOlderDebtsAlone(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"D FINCH", "CHEQUE 104", "Leaflets B2"} {
		t.Run(text, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.script("Bank", textHeadings+"2025-03-05,"+text+",-50\n")
			y.expectOwed("Dora 80.00, Northern 300.00")
		})
	}
}

func TestRuleForDebtsNeedsNoName(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	owed := model.Answer{What: model.AsOwed, Account: "Bills", Fund: "General"}
	y.decide(treasury.Decisions{Rule: &classify.Rule{Says: "Hall cleaning", Way: classify.Left, Answer: owed}})

	y.script("Bank", textHeadings+"2025-03-05,Hall cleaning,-50\n")
	y.expectOwed("Dora 80.00, Northern 300.00")
}

func TestDefaultAmountWarnsOfAGuess(t *testing.T) {
	t.Parallel()
	y := newDebtorOfEqualBills(t)
	y.script("Bank", textHeadings+"2025-03-05,CHEQUE 104,-50\n")

	rest := books.NewTransaction{Debt: books.DebtRepay, Settles: "B1", From: "Bank", Date: "2025-03-06"}
	if warnings := y.withPayee("Dora Finch", rest); !strings.Contains(warnings, "pays only the rest") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestRuleOutweighsADebtWithASimilarName(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.withPayee("Ann Lee-Jones", books.NewTransaction{Debt: books.DebtBill, Ref: "L", Date: "2025-03-02", Amount: "100"})
	wages := model.Answer{What: model.AsPayment, Fund: "General", Category: "wages"}
	y.decide(treasury.Decisions{Rule: &classify.Rule{Says: "Ann Lee", Way: classify.Left, Answer: wages}})

	const headings = "Date,Name,Description,Amount\n"
	y.script("Bank", headings+"2025-03-05,Ann Lee,wages,-100\n")
	y.expectOwed(allOwed + ", Ann 100.00")

	y.review("Bank", headings+"2025-04-05,Ann Lee,wages,-100\n")
	g := y.inbox().Groups[0]
	if len(g.Lines[0].Debts) != 1 {
		t.Errorf("the review does not offer the debt: %+v", g.Lines[0])
	}
	y.decide(treasury.Decisions{Accept: []string{g.ID}})
	y.expectOwed(allOwed + ", Ann 100.00")
}

// Every way in which a script books a line must follow the answer that an earlier plan gave.
func TestScriptsFollowAnEditedPlan(t *testing.T) {
	t.Parallel()
	const headings = "Date,Name,Description,Amount\n"
	ways := map[string]func(y *importer, statement string){
		"import": func(y *importer, statement string) { y.script("Bank", statement) },
		"group": func(y *importer, statement string) {
			y.review("Bank", statement)
			for _, g := range y.inbox().Groups { // The review itself may have followed the rule.
				y.decide(treasury.Decisions{Accept: []string{g.ID}})
			}
		},
		"plan": func(y *importer, statement string) {
			y.review("Bank", statement)
			inbox := y.inbox()
			for _, g := range inbox.Groups {
				treasury.FillGuesses(g.Lines)
			}
			nodetest.Must(y.t, y.bookPlanOf(inbox))
		},
	}

	hire := model.Answer{What: model.AsIncome, Account: "Hire", Fund: "General"}
	renamed := hire
	renamed.Who = "Village Choir"
	spending := model.Answer{What: model.AsPayment, Account: "Aid", Fund: "General"}
	instalment := spending
	instalment.Settles = "W"

	for name, c := range map[string]struct {
		line    string // a format for the amount
		edit    model.Answer
		account string
		total   int64
	}{
		"another account": {"J SMITH,order,%d", hire, "Hire", 92},
		"another name":    {"J SMITH,order,%d", renamed, "Hire", 92},
		"an instalment":   {"Northern Water,order,-%d", instalment, "Aid", 441},
		"a similar name":  {"D FINCH,order,-%d", spending, "Aid", 533},
		"a bill's amount": {",BRITISH GAS,-%d", spending, "Aid", 533},
	} {
		for way, book := range ways {
			t.Run(name+" by "+way, func(t *testing.T) {
				t.Parallel()
				y := newDebtor(t)
				y.script("Bank", headings+"2025-03-05,"+fmt.Sprintf(c.line, 11))
				y.review("Bank", headings+"2025-04-05,"+fmt.Sprintf(c.line, 12))
				y.decide(treasury.Decisions{Plan: map[string]model.Answer{y.register().Waiting[0].BankRef: c.edit}})

				book(y, headings+"2025-05-05,"+fmt.Sprintf(c.line, 80))
				y.expectTotals(map[string]int64{c.account: c.total})
			})
		}
	}
}

// A script that names a fund or an account must get it, even for a payee who was booked otherwise.
func TestPlanKeepsWhatTheImportNamed(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Fund: &books.NewFund{Label: "Steeple", Restricted: true}})
	y.review("Bank", "Date,Name,Description,Amount\n2025-03-05,Ann Lee,thanks,300\n")
	earlier := model.Answer{What: model.AsIncome, Account: "Hire", Fund: "Steeple"}
	y.decide(treasury.Decisions{Accept: []string{y.inbox().Groups[0].ID}, Change: earlier})

	in := treasury.Importing{Account: "Bank", From: "Gifts", Review: true}
	y.file(in, bank.Mapping{}, "Date,Name,Description,Amount\n2025-04-05,Ann Lee,again,15\n")
	lines := y.inbox().Groups[0].Lines
	if got := lines[0].Answer; got.Account != "Hire" || got.Fund != "Steeple" {
		t.Errorf("without guesses, the plan has %+v", got)
	}

	treasury.FillGuesses(lines)
	if got := lines[0].Answer; got.What != model.AsGift || got.Account != "Gifts" || got.Fund != "General" {
		t.Errorf("with guesses, the plan has %+v", got)
	}
	if n := treasury.CountGuesses(lines); n != 1 {
		t.Errorf("%d lines count as guessed", n)
	}
}

func TestExactMatchWarnsOfAnotherFund(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Fund: &books.NewFund{Label: "Steeple", Restricted: true}})

	out := y.review("Bank", textHeadings+"2025-03-05,NORTHERN WATER for Steeple,-300\n")
	if !strings.Contains(fmt.Sprint(out.Warnings), "another fund") {
		t.Errorf("the warnings are %q", out.Warnings)
	}
	y.expectOwed("Dora 80.00, Dora 50.00")
}
