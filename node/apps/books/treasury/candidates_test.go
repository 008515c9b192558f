package treasury_test

import (
	"fmt"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestOnlyFactsAndRulesBook(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importAnswered("Bank", statementHeadings+"2025-03-01,Ann Lee,thanks,5\n")
	before := y.transactions()
	y.importOnly("Bank", statementHeadings+
		"2025-04-01,Ann Lee,thanks,5\n2025-04-02,Northern Water,W,-300\n2025-04-03,,Gross interest,1\n2025-04-04,Ben Ito,Roof,9\n")

	plan := y.plan()
	for _, row := range plan.rows {
		for _, column := range []string{"what", "account", "fund", "category", "settles", "accept"} {
			if cell := *plan.cell(row, column); cell != "" {
				t.Errorf("the row %q has a guess under %s", row, column)
			}
		}
	}
	y.expectWaiting(plan, "4 lines")
	if y.transactions() != before {
		t.Error("a line was booked without an answer")
	}
}

func TestCandidatesHaveNoTimeLimitAndIgnoreNames(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.addCatchAlls()
	y.withPayee("Caretaker", books.NewTransaction{Type: "payment", Ref: "C", From: "Bank", Date: "2025-01-02", Amount: "45"})
	y.enter("G1", "2025-01-03", "20", "General")
	y.enter("G2", "2025-02-04", "35", "General")
	y.act(books.BookAct{Pledge: &books.NewPromise{Amount: "77", Asset: "USD/2", Fund: "Roof"}})

	for line, want := range map[string]string{
		"J SMITH,,-45":       model.MayBeEntry,
		",CHEQUES,55":        model.MayBeEntries,
		"Tom Reed,,77":       model.MayBePromise,
		"Ace Print,,-300":    model.MayBeDebt,
		"NORTHERN WATER,,-7": model.MayBeDebt,
		"Ace Print,,-7":      "",
		"Tom Reed,,5000":     "", // not the opening balance
	} {
		l := y.file(treasury.Importing{Account: "Bank", DryRun: true}, bank.Mapping{}, statementHeadings+"2026-06-01,"+line+"\n").Lines[0]
		var got string
		if len(l.Candidates) > 0 {
			got = l.Candidates[0].Kind
		}
		if got != want || (l.State == model.LineWrong) != (want != "") {
			t.Errorf("%s is %s with the candidates %v, want %q", line, l.State, l.Candidates, want)
		}
	}
}

func TestNoneCoversOnlyWhatWasShown(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.enter("G1", "2025-01-03", "20", "General")
	y.importOnly("Bank", statementHeadings+"2025-04-01,Ann Lee,thanks,20\n")
	plan := y.plan().edit("Ann", "what=gift", "settles=none")

	y.enter("G2", "2025-03-30", "20", "General")
	y.expectWaiting(plan, "its row did not show")
	nodetest.Must(t, y.bookPlan(y.plan().edit("Ann", "what=gift", "settles=none")))
	y.expectTotals(map[string]int64{"Gifts": 60})
}

func TestRuleDoesNotReplaceARefusedAnswer(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.addCatchAlls()
	y.withPayee("Ann Lee", books.NewTransaction{Type: "payment", Ref: "C", From: "Bank", Date: "2025-03-30", Amount: "45"})
	y.importOnly("Bank", statementHeadings+"2025-04-01,Ann Lee,first,-45\n2025-04-01,Ann Lee,second,-45\n")
	before := y.transactions()

	plan := y.plan().edit("Ann Lee", "accept=yes")
	y.expectWaiting(plan, "another line is matched")
	y.expectWaiting(plan, "answer it again")
	y.expectWaiting(y.plan(), "answer it again")
	if y.transactions() != before {
		t.Error("the line was booked although its answer was refused")
	}

	nodetest.Must(t, y.bookPlan(y.plan().edit("Ann Lee", "accept=yes")))
	y.expectTotals(map[string]int64{"Bank": 4910})
}

func TestUneditedPlanLeavesAReleasedLine(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.addCatchAlls()
	y.enter("G1", "2025-01-03", "20", "General")
	y.importOnly("Bank", statementHeadings+"2025-04-01,Ann Lee,thanks,20\n")
	y.cancel("G1")

	y.expectWaiting(y.plan(), "accept it")
	y.expectTotals(map[string]int64{"Gifts": 0})
	nodetest.Must(t, y.bookPlan(y.plan().edit("Ann", "accept=yes")))
	y.expectTotals(map[string]int64{"Gifts": 20})
}

func TestOldPlanIsRefused(t *testing.T) {
	t.Parallel()
	const plan = "line,date,amount,bank says,what,who,account,fund,category,settles,note,reference\n" +
		"2,2025-04-01,20.00,Ann,gift,Ann,Gifts,General,,,,b-0123456789abcdef0123\n"
	_, err := treasury.ReadPlan(sheet.File{Reader: strings.NewReader(plan)})
	treasurytest.ExpectRefusal(t, err, "older release")
}

func TestCancelledEntryReturnsItsLine(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.addCatchAlls()
	y.cancel(y.importOnly("Bank", statementHeadings+"2025-04-01,Ann Lee,thanks,20\n").Lines[0].Ref)
	y.decide(treasury.Decisions{})
	y.expectTotals(map[string]int64{"Bank": 5000})

	y.answer("", model.Answer{What: model.AsIncome, Account: "Hire"})
	y.expectTotals(map[string]int64{"Bank": 5020, "Hire": 20, "Gifts": 0})
}

func TestUnreadableRowStaysListed(t *testing.T) {
	t.Parallel()
	const rows = statementHeadings + "2025-04-01,Ann,,5\n2025-04-%s,Ben,,6\n2025-04-20,Cy,,7\n"
	for name, end := range map[string]func(*importer){
		"corrected": func(y *importer) { y.importOnly("Bank", fmt.Sprintf(rows, "10")) },
		"dismissed": func(y *importer) { y.decide(treasury.Decisions{Accept: []string{y.inbox().Unread[0].ID}}) },
		"undone":    func(y *importer) { y.undo("Bank", fmt.Sprintf(rows, "31")) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.addCatchAlls()
			if got := states(y.importOnly("Bank", fmt.Sprintf(rows, "31"))); got != "unreadable booked booked" {
				t.Fatalf("got %q", got)
			}
			y.importOnly("Bank", statementHeadings+"2025-05-01,Ann,,5\n")
			y.importOnly("Bank", statementHeadings+"2025-03-30,Dee,,1\n2025-04-25,Eve,,2\n") // the same days, but other lines
			if !strings.Contains(y.lockedWarnings(), "read") {
				t.Errorf("the warnings are %q", y.lockedWarnings())
			}
			end(y)
			y.expectWarnings(books.Days{}, "")
		})
	}
}

func TestLaterRuleLeavesALineWithARefusedAnswer(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importOnly("Bank", statementHeadings+"2025-03-10,Ann Lee,SO,2000\n")
	loan := model.Answer{What: model.AsOwed, Account: "No such account", Settles: model.None}
	if _, err := y.tryDeciding(treasury.Decisions{Accept: []string{y.inbox().Groups[0].ID}, Change: loan}); err == nil {
		t.Fatal("the answer was booked")
	}

	y.addCatchAlls()
	y.importOnly("Bank", statementHeadings+"2025-04-10,Ann Lee,SO,20\n")
	y.expectTotals(map[string]int64{"Gifts": 20})
}

func TestEntryIsSuggestedToItsNearestLine(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.typeWith("Elm Hall", books.NewTransaction{Type: "payment", Date: "2025-03-09", Amount: "20", From: "Bank"})
	y.importOnly("Bank", statementHeadings+"2025-02-10,Elm Hall,SO,-20\n2025-03-10,Elm Hall,SO,-20\n")
	for _, l := range y.waiting("") {
		if isNearest := l.Date.String() == "2025-03-10"; (l.Suggestion != nil) != isNearest {
			t.Errorf("the line of %v has the suggestion %+v", l.Date, l.Suggestion)
		}
	}
}
