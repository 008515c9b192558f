package treasury_test

import (
	"bytes"
	"crypto/sha256"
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

// newPayerOfShops returns a book in which no fund or spending account is the default. The earlier entries
// of Pump Works agree with each other, and those of Corner Shop do not.
func newPayerOfShops(t *testing.T) *importer {
	y := newDebtor(t)
	y.act(books.BookAct{Batch: []books.BookAct{
		{Fund: &books.NewFund{Label: "Youth"}},
		{Account: &books.NewAccount{Label: "Projects", Class: "spending", Asset: "USD/2"}},
	}})
	for _, paid := range [][2]string{{"Pump Works", "pumps"}, {"Corner Shop", "food"}, {"Corner Shop", "tools"}} {
		y.withPayee(paid[0], books.NewTransaction{Type: "payment", From: "Bank", To: "Projects", Date: "2025-02-01", Amount: "10", Category: paid[1]})
	}
	return y
}

// importWithPlan does what "book import" does with --output or --plan.
func (y *importer) importWithPlan(in treasury.Importing, statement string) *treasury.ImportedStatement {
	y.t.Helper()
	in.BookQuestion = relief
	in.Account = "Bank"
	in.ForPlan = true
	in.AskPerLine = true
	out, err := y.Import(y.t.Context(), in, strings.NewReader(statement), bank.Mapping{Out: "-"}, &y.deriver, nil)
	if out == nil {
		y.t.Fatal(err)
	}
	return out
}

// planOf writes the plan of a statement, applies an edit to its text, and reads it back.
func (y *importer) planOf(in treasury.Importing, statement string, guess func([]model.ImportedLine), edit ...string) map[string]model.Answer {
	y.t.Helper()
	in.DryRun = true
	out := y.importWithPlan(in, statement)
	guess(out.Lines)

	var plan bytes.Buffer
	nodetest.Must(y.t, out.Plan(&plan))
	answers, err := treasury.ReadPlan(sheet.File{Reader: strings.NewReader(strings.NewReplacer(edit...).Replace(plan.String()))})
	nodetest.Must(y.t, err)
	return answers
}

func TestOptionsFillAPlansEmptyCells(t *testing.T) {
	t.Parallel()
	options := treasury.Importing{To: "Aid", Fund: "Youth", Category: "misc"}

	for name, c := range map[string]struct {
		payee            string
		writing, booking treasury.Importing
		noGuesses        bool
		edit             []string

		want  string
		rules int
	}{
		"no options": {
			payee: "Pump Works",
			want:  "payment, Projects, General, pumps",
		},
		"options only when booking": {
			payee:   "Pump Works",
			booking: options,
			want:    "payment, Aid, Youth, misc",
		},
		"options that agree with the guesses": {
			payee:   "Pump Works",
			booking: treasury.Importing{To: "Projects", Fund: "general"},
			want:    "payment, Projects, General, pumps",
		},
		"earlier entries that disagree": {
			payee:   "Corner Shop",
			booking: options,
			want:    "payment, Aid, Youth, misc",
		},
		"an edited cell": {
			payee:   "Pump Works",
			booking: options,
			edit:    []string{"Pump Works,,,,", "Pump Works,,,pipes,"},
			want:    "payment, Aid, Youth, pipes",
			rules:   1,
		},
		"other options when writing": {
			payee:   "Pump Works",
			writing: treasury.Importing{To: "Projects", Fund: "General", Category: "pumps"},
			booking: options,
			want:    "payment, Projects, General, pumps",
		},
		"a plan without guesses": {
			payee:     "Pump Works",
			noGuesses: true,
			booking:   options,
			want:      "payment, Projects, General, pumps",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newPayerOfShops(t)
			statement := textHeadings + "2025-03-05," + c.payee + ",-45\n"
			guess := treasury.FillGuesses
			if c.noGuesses {
				guess = treasury.DropGuesses
			}

			c.booking.Answers = y.planOf(c.writing, statement, guess, c.edit...)
			out := y.importWithPlan(c.booking, statement)

			if l := out.Lines[0]; l.State != model.LineBooked || treasury.Summarise(l.Answer) != c.want {
				t.Errorf("the line is %s as %q, want %q", l.State, treasury.Summarise(l.Answer), c.want)
			}
			rules, err := y.Rules(t.Context(), relief, nil)
			if err != nil || len(rules.Rules) != c.rules {
				t.Errorf("the plan taught %+v, and the error is %v", rules, err)
			}
		})
	}
}

func TestUneditedPlanBooksNoFeeThatBreaksTerms(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Fund: &books.NewFund{Label: "Alms", Restricted: true, Categories: []string{"poor"}}})
	y.openFund("Bank", "Alms", "2024-12-31", "100")

	const statement = textHeadings + "2025-03-05,Bank fee,-4.50\n"
	in := treasury.Importing{Fund: "Alms"}
	in.Answers = y.planOf(in, statement, treasury.FillGuesses)

	if l := y.importWithPlan(in, statement).Lines[0]; l.State != model.LineWrong || !strings.Contains(l.Why, "terms of Alms") {
		t.Errorf("the fee is %s, because %q", l.State, l.Why)
	}
}

// Release 0.8.0 filled in its guesses, and marked each with a hash in the row's reference.
func TestOptionsReplaceTheMarkedCellsOfAnOlderPlan(t *testing.T) {
	t.Parallel()
	mark := func(cell string) string { return fmt.Sprintf("/%.4x", sha256.Sum256([]byte(cell))) }
	const statement = textHeadings + "2025-03-05,Pump Works,-45\n"

	for name, c := range map[string]struct{ rows, want string }{
		"unedited":       {"-45,payment,Projects,General,pumps,REF", "payment, Aid, Youth, misc"},
		"an edited cell": {"-45,payment,Projects,General,pipes,REF", "payment, Aid, Youth, pipes"},
		"a split":        {"-30,payment,Projects,General,pumps,REF\n-15,payment,Aid,Youth,,REF", "payment, Projects, General, pumps"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newPayerOfShops(t)
			line := y.importWithPlan(treasury.Importing{DryRun: true}, statement).Lines[0]
			ref := line.BankRef + "/" + line.Mark + mark("Projects") + mark("General") + mark("pumps")
			plan := "amount,what,account,fund,category,reference\n" + strings.ReplaceAll(c.rows, "REF", ref)
			answers, err := treasury.ReadPlan(sheet.File{Reader: strings.NewReader(plan)})
			nodetest.Must(t, err)

			out := y.importWithPlan(treasury.Importing{To: "Aid", Fund: "Youth", Category: "misc", Answers: answers}, statement)
			if got := treasury.Summarise(out.Lines[0].Answer); got != c.want {
				t.Errorf("the line is booked as %q, want %q", got, c.want)
			}
			if warns := strings.Contains(fmt.Sprint(out.Warnings), "replaces"); warns == (name == "a split") {
				t.Errorf("the warnings are %q", out.Warnings)
			}
		})
	}
}

func TestSplitRowKeepsTheGuessesOfItsPlan(t *testing.T) {
	t.Parallel()
	y := newPayerOfShops(t)
	const statement = textHeadings + "2025-03-05,Pump Works,-45\n"

	var in treasury.Importing
	in.Answers = y.planOf(in, statement, treasury.FillGuesses, ",-45.00,", ",-30.00,")
	for ref, first := range in.Answers {
		in.Answers[ref] = first.And(model.Answer{What: model.AsPayment, Account: "Aid", Fund: "Youth", Amount: "(£15.00)"})
	}

	y.importWithPlan(in, statement)
	y.expectTotals(map[string]int64{"Projects General": 60, "Aid Youth": 15})
}

// A guess without a fund is still of use, because the command that books the plan can name one.
func TestPlanKeepsAGuessThatLacksItsFund(t *testing.T) {
	t.Parallel()
	y := newPayerOfShops(t)
	book := func(line string, edit ...string) model.Answer {
		in := treasury.Importing{To: "Aid", Fund: "Youth"}
		in.Answers = y.planOf(treasury.Importing{}, textHeadings+line, treasury.FillGuesses, edit...)
		l := y.importWithPlan(in, textHeadings+line).Lines[0]
		if l.State != model.LineBooked {
			t.Errorf("%s is %s, because %s", line, l.State, l.Why)
		}
		return l.Answer
	}

	book("2025-03-05,Hall Trust,-31", ",payment,,,", ",payment,,Projects,")
	if got := book("2025-04-05,Hall Trust,-31"); got.Account != "Projects" {
		t.Errorf("the next plan forgot the edited account, and booked %+v", got)
	}
	book("2025-04-06,Northern Water,-15") // less than its bill
}

// The command that books a plan need not repeat the options with which the plan was written.
func TestTransferKeepsTheFundOfItsPlan(t *testing.T) {
	t.Parallel()
	y := newPayerOfShops(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Reserve", Class: "holding", Asset: "USD/2"}})
	y.openFund("Bank", "Youth", "2024-12-31", "500")
	const statement = textHeadings + "2025-03-05,Transfer to Reserve,-200\n"

	answers := y.planOf(treasury.Importing{Fund: "Youth"}, statement, treasury.FillGuesses)
	out := y.importWithPlan(treasury.Importing{Answers: answers}, statement)

	if l := out.Lines[0]; l.State != model.LineBooked || l.Parts != nil || treasury.Summarise(l.Answer) != "transfer, Reserve, Youth" {
		t.Errorf("the transfer is %s as %+v", l.State, l.Answer)
	}
}

func TestPlanWarnsIfATransferGetsOtherFunds(t *testing.T) {
	t.Parallel()
	y := newPayerOfShops(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Reserve", Class: "holding", Asset: "USD/2"}})
	y.openFund("Bank", "Youth", "2024-12-31", "500")
	const statement = textHeadings + "2025-03-05,Transfer to Reserve,-200\n"

	answers := y.planOf(treasury.Importing{Fund: "Youth"}, statement, treasury.FillGuesses)
	spent := books.NewTransaction{Type: "payment", From: "Bank", To: "Aid", Fund: "Youth", Amount: "450", Date: "2025-01-05"}
	y.act(books.BookAct{Post: &spent})
	out := y.importWithPlan(treasury.Importing{Answers: answers}, statement)

	if !strings.Contains(fmt.Sprint(out.Warnings), "differ from those in the plan") {
		t.Errorf("the warnings are %q", out.Warnings)
	}
}

func TestUneditedRowReportsItsRule(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	wages := model.Answer{What: model.AsPayment, Account: "Aid", Fund: "General"}
	y.decide(treasury.Decisions{Rule: &classify.Rule{Says: "Ann Lee", Way: classify.Left, Answer: wages}})

	const statement = textHeadings + "2025-03-05,Ann Lee,-45\n"
	answers := y.planOf(treasury.Importing{}, statement, treasury.FillGuesses)
	l := y.importWithPlan(treasury.Importing{Answers: answers}, statement).Lines[0]
	if l.State != model.LineBooked || !l.Rule || l.RuleNumber == 0 {
		t.Errorf("the line is %s, with rule %t and number %d", l.State, l.Rule, l.RuleNumber)
	}
}
