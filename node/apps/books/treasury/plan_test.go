package treasury_test

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"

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

// planWithoutGuesses does what "book inbox --output --no-guesses" does.
func (y *importer) planWithoutGuesses() *planTable {
	y.t.Helper()
	inbox := y.inbox()
	for _, g := range inbox.Groups {
		treasury.DropGuesses(g.Lines)
	}
	var text bytes.Buffer
	nodetest.Must(y.t, inbox.Plan(&text))
	return parsePlan(y.t, text.String())
}

func (p *planTable) cell(row []string, column string) *string {
	return &row[slices.Index(p.headings, column)]
}

// rowsWith returns the rows whose cells from the bank contain a text.
func (p *planTable) rowsWith(text string) [][]string {
	return slices.DeleteFunc(slices.Clone(p.rows), func(row []string) bool {
		return !strings.Contains(strings.Join(row[1:4], ","), text)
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
	_, err := y.tryDeciding(treasury.Decisions{Plan: p.answers(y.t)})
	return err
}
