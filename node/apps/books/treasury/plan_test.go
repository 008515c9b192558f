package treasury_test

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/nodetest"
)

// planTable is a plan as a spreadsheet holds it.
type planTable struct {
	headings []string
	rows     [][]string
}

func parsePlan(t *testing.T, text string) *planTable {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(text, "\ufeff"))).ReadAll()
	nodetest.Must(t, err)
	return &planTable{rows[0], rows[1:]}
}

// plan does what "book inbox --output" does.
func (y *importer) plan() *planTable {
	y.t.Helper()
	var text bytes.Buffer
	nodetest.Must(y.t, y.inbox().Plan(&text))
	return parsePlan(y.t, text.String())
}

func (p *planTable) cell(row []string, column string) *string {
	return &row[slices.Index(p.headings, column)]
}

// rowsWith returns the rows whose cells from the bank contain a text.
func (p *planTable) rowsWith(text string) [][]string {
	return slices.DeleteFunc(slices.Clone(p.rows), func(row []string) bool {
		return !strings.Contains(strings.Join(row[2:5], ","), text)
	})
}

// edit sets some cells, given as COLUMN=VALUE, in the rows that contain a text.
func (p *planTable) edit(text string, changes ...string) *planTable {
	for _, row := range p.rowsWith(text) {
		for _, change := range changes {
			column, value, _ := strings.Cut(change, "=")
			*p.cell(row, column) = value
		}
	}
	return p
}

func (p *planTable) String() string {
	var text strings.Builder
	_ = csv.NewWriter(&text).WriteAll(append([][]string{p.headings}, p.rows...)) // Writing to memory cannot fail.
	return text.String()
}

func (p *planTable) answers(t *testing.T) map[string]model.Answer {
	t.Helper()
	answers, err := treasury.ReadPlan(sheet.File{Reader: strings.NewReader(p.String())})
	nodetest.Must(t, err)
	return answers
}

func (y *importer) bookPlan(p *planTable) error {
	y.t.Helper()
	_, err := y.tryDeciding(treasury.Decisions{Rows: p.answers(y.t)})
	return err
}

// expectWaiting books a plan, and checks why it fails.
func (y *importer) expectWaiting(p *planTable, why string) {
	y.t.Helper()
	if err := y.bookPlan(p); err == nil || !strings.Contains(err.Error(), why) {
		y.t.Errorf("the error is %v, want %q, for:\n%s", err, why, p)
	}
}

func TestRowWaitsWithAReason(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		amount  string
		changes []string
		typed   *books.NewTransaction // It is typed in after the plan is written.
		why     string
	}{
		"an empty row":              {"-70.00", nil, nil, "no rule says"},
		"a row for later":           {"-70.00", []string{"what=later"}, nil, "later"},
		"income from gifts":         {"70.00", []string{"what=income", "account=Gifts"}, nil, "name one of: Hire"},
		"a transfer without a fund": {"70.00", []string{"what=transfer", "account=Stripe"}, nil, "which fund it moves"},
		"an entry typed meanwhile": {
			"-70.00", []string{"what=payment"},
			&books.NewTransaction{Type: "payment", From: "Bank", Date: "2025-04-01", Amount: "70"}, "may be the same money",
		},
		"a bill typed meanwhile": {
			"-70.00", []string{"what=payment"},
			&books.NewTransaction{Debt: books.DebtBill, Date: "2025-03-20", Amount: "90"}, "may be the same money",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.importOnly("Bank", statementHeadings+"2025-04-01,Ace Print,order,"+c.amount+"\n")
			plan := y.plan().edit("order", c.changes...)
			if c.typed != nil {
				y.withPayee("Ace Print", *c.typed)
			}

			before := y.transactions()
			y.expectWaiting(plan, c.why)
			if y.transactions() != before {
				t.Error("the line is booked")
			}
		})
	}
}

func TestSplitRowsMayBeFormattedAsMoney(t *testing.T) {
	t.Parallel()
	for _, amounts := range [][2]string{{"-$30.00", "-$40.00"}, {"(30.00)", "($40.00)"}} {
		y := newDebtor(t)
		y.importOnly("Bank", statementHeadings+"2025-04-01,Ace Print,order,-70.00\n")
		plan := y.plan().edit("order", "what=payment", "category=ink", "amount="+amounts[0])
		second := append([]string{}, plan.rows[0]...)
		*plan.cell(second, "amount") = amounts[1]
		*plan.cell(second, "category") = "paper"
		plan.rows = append(plan.rows, second)

		nodetest.Must(t, y.bookPlan(plan))
		y.expectTotals(map[string]int64{"Bank": 4930})
	}
}
