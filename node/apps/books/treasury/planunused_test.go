package treasury_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/nodetest"
)

// expectUnusedRows matches the warnings about the unused rows of a plan against a pattern.
func expectUnusedRows(t *testing.T, warnings []string, pattern string) {
	t.Helper()
	isOther := func(text string) bool { return !regexp.MustCompile(`^\d+ rows? \(`).MatchString(text) }
	got := strings.Join(slices.DeleteFunc(slices.Clone(warnings), isOther), "\n")
	if !regexp.MustCompile("^" + pattern + "$").MatchString(got) {
		t.Errorf("the warnings are %q, want %q", got, pattern)
	}
}

const mixedStatement = statementHeadings +
	"2025-04-01,Sara Lind,thanks,65.00\n" +
	"2025-04-02,Tom Hale,slates,10.00\n" +
	"2025-04-03,Ace Print,order,-70.00\n" +
	"2025-04-04,Northern Water,part,-30.00\n" +
	"2025-04-05,Hope Trust,sent,-20.00\n"

// answerMixed answers the plan of [mixedStatement]. It splits the order between two funds.
func answerMixed(p *planTable) *planTable {
	p.edit("Sara", "what=skip")
	p.edit("Tom", "what=gift", "fund=roof")
	p.edit("part", "settles=W")
	p.edit("sent", "what=transfer", "account=Stripe", "fund=General")
	p.edit("order", "what=payment", "category=ink", "fund=General", "amount=-65.00")

	second := slices.Clone(p.rowsWith("order")[0])
	*p.cell(second, "amount") = "-5.00"
	*p.cell(second, "fund") = "Roof"
	p.rows = append(p.rows, second)
	return p
}

func TestChangedRowsOfABookedPlanWarn(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importOnly("Bank", mixedStatement)
	text := answerMixed(y.plan()).String()
	plan := func() *planTable { return parsePlan(t, text) }
	nodetest.Must(t, y.bookPlan(plan()))

	const one, two = "1 row .* changed nothing.*", "2 rows .* changed nothing.*"
	for _, c := range []struct {
		plan *planTable
		want string
	}{
		{plan(), ""},
		{plan().edit("Tom", "what=later"), ""},
		{plan().edit("Sara", "what=gift").edit("Tom", "fund=General"), two},
		{plan().edit("Tom", "what=skip"), one},
		{plan().edit("Tom", "what=income"), one},
		{plan().edit("order", "category=paper"), two},
		{plan().edit("-65.00", "amount=-60.00").edit("-5.00", "amount=-10.00"), two},
		{plan().edit("part", "what=payment", "account=", "settles="), one},
		{plan().edit("sent", "account=Cash"), one},
	} {
		expectUnusedRows(t, y.decide(treasury.Decisions{Rows: c.plan.answers(t)}).Warnings, c.want)
	}
}

func TestRowsOfUnknownLinesWarn(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importOnly("Bank", mixedStatement)
	plan := answerMixed(y.plan())
	const want = "6 rows .* has no such line.*"

	expectUnusedRows(t, newDebtor(t).decide(treasury.Decisions{Rows: plan.answers(t)}).Warnings, want)

	nodetest.Must(t, y.bookPlan(plan))
	y.undo("Bank", mixedStatement)
	expectUnusedRows(t, y.decide(treasury.Decisions{Rows: plan.answers(t)}).Warnings, want)
}

func TestRowOfACancelledEntryDoesNotWarn(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importOnly("Bank", statementHeadings+"2025-04-01,Sara Lind,thanks,65.00\n").Lines[0]
	plan := y.plan().edit("Sara", "what=gift")
	nodetest.Must(t, y.bookPlan(plan))

	y.post(books.NewTransaction{Type: "correction", Target: line.Ref, Date: "2025-04-01"})
	expectUnusedRows(t, y.decide(treasury.Decisions{Rows: plan.answers(t)}).Warnings, "")
}
