package bank

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"pyvnode/ledger/book"
)

// bait is text that a reader could mistake for evidence.
var bait = []string{
	"", "Sale", "Purchase", "AUTOPAY PAYMENT", "debit", "credit", "CR", "S", "H", "-", "+", "pending", "failed", "Total",
	"Turnover", "USD", "-12.50", "1,250", "2026-01-31", "13/01/2026", "NL00BANK0000000001", `a "b", c`,
}

// generated is a random statement and the lines that it must yield.
type generated struct {
	rows [][]string // headings first; column 1 is the description
	want string
	open bool // nothing in it marks a debit, so an unread column might
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// generate returns a statement in one of the ways in which banks mark debits.
func generate(random *rand.Rand) generated {
	const twoColumns, words, giftsOnly = 1, 2, 3 // style 0 has signs
	style, balances, statuses := random.IntN(4), random.IntN(2) == 0, random.IntN(2) == 0
	headings := append([]string{"Date", "Description"}, [][]string{{"Amount"}, {"Debit", "Credit"}, {"Amount", "Debit/Credit"}, {"Amount"}}[style]...)
	optional := func(cells []string, status, balance string) []string {
		if statuses {
			cells = append(cells, status)
		}
		if balances {
			cells = append(cells, balance)
		}
		return cells
	}
	g := generated{rows: [][]string{optional(headings, "Status", "Balance")}, open: style == giftsOnly}
	text := book.Asset("EUR/2").Text
	var want []string
	balance := int64(1_000_000)
	for i := range 2 + random.IntN(7) {
		units, day := 1+random.Int64N(50_000), fmt.Sprintf("11-%02d", 10+i)
		if style != giftsOnly && (i == 0 || random.IntN(2) == 0) {
			units = -units
		}
		cells := []string{"2026-" + day, "gift", text(units)}
		switch {
		case style == twoColumns && units < 0:
			cells = append(cells[:2], text(-units), "")
		case style == twoColumns:
			cells = append(cells[:2], "", text(units))
		case style == words:
			cells = append(cells[:2], text(abs(units)), map[bool]string{true: "Debit", false: "Credit"}[units < 0])
		}
		if statuses && i > 0 && random.IntN(4) == 0 {
			g.rows = append(g.rows, optional(cells, "Pending", ""))
			continue
		}
		balance += units
		g.rows, want = append(g.rows, optional(cells, "Booked", text(balance))), append(want, fmt.Sprintf("%s=%d", day, units))
	}
	g.want = strings.Join(want, " ")
	return g
}

func asCSV(t *testing.T, rows [][]string) *bytes.Buffer {
	t.Helper()
	var file bytes.Buffer
	if err := csv.NewWriter(&file).WriteAll(rows); err != nil {
		t.Fatal(err)
	}
	return &file
}

// addUnread inserts a column with an unknown heading, filled with a few kinds of bait.
func addUnread(random *rand.Rand, rows [][]string, first int) {
	at := first + random.IntN(len(rows[0])+1-first)
	values := []string{pick(random, bait), pick(random, bait), pick(random, bait)}[:1+random.IntN(3)]
	rows[0] = slices.Insert(rows[0], at, pick(random, []string{"card_funding", "Tax claim status", "Extra", "Letter sent", ""}))
	for i := 1; i < len(rows); i++ {
		rows[i] = slices.Insert(rows[i], min(at, len(rows[i])), pick(random, values))
	}
}

// checkOutcomes checks that each of the rows has exactly one outcome.
func checkOutcomes(t *testing.T, s *Statement, rows [][]string) {
	t.Helper()
	checkTotals(t, s, "EUR/2")
	booked := map[int]bool{}
	for _, l := range s.Lines {
		booked[l.Line] = true
	}
	lines := slices.Concat(slices.Collect(maps.Keys(booked)), s.LeftOut, s.Others, s.Withheld)
	for _, f := range s.Findings {
		lines = append(lines, f.Line)
	}
	slices.Sort(lines)
	if n := len(rows) - 1; len(lines) != n || len(slices.Compact(lines)) != n {
		t.Fatalf("%q: the outcomes cover lines %v", rows, lines)
	}
}

// TestUnreadTextNeverDecides replaces descriptions and adds unread columns. The only permitted
// effect is a question about such a column, or about a file in which nothing else marks a debit.
func TestUnreadTextNeverDecides(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		g := generate(random)
		for _, cells := range g.rows[1:] {
			cells[1] = pick(random, bait)
		}
		added := random.IntN(3)
		for range added {
			addUnread(random, g.rows, 0)
		}
		s, err := Read(asCSV(t, g.rows), "EUR/2", Mapping{})
		var m Mapping
		if q, ok := errors.AsType[*Question](err); ok && added > 0 && strings.Contains(q.Text, "is not read") {
			m = q.Choices[len(q.Choices)-1].Answer
			s, err = Read(asCSV(t, g.rows), "EUR/2", m)
		}
		if q, ok := errors.AsType[*Question](err); ok && g.open && added > 0 {
			s, err = Read(asCSV(t, g.rows), "EUR/2", m.With(q.Choices[0].Answer))
		}
		if err != nil {
			t.Fatalf("%q: %v", g.rows, err)
		}
		if got := amounts(s); got != g.want {
			t.Fatalf("%q: %s, want %s", g.rows, got, g.want)
		}
		checkOutcomes(t, s, g.rows)
	}
}

// TestUnreadColumnsInProfiles adds unread columns to the sample of every profile.
func TestUnreadColumnsInProfiles(t *testing.T) {
	t.Parallel()
	profiles, err := loadProfiles("")
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(3, 4))
	for _, p := range profiles {
		text := strings.Join(p.Sample.File, "\n")
		want, err := Read(strings.NewReader(text), p.Sample.Asset, Mapping{})
		if err != nil {
			t.Fatal(err)
		}
		h, _ := (&parser{asset: p.Sample.Asset}).findHeader(text, ",;", profiles)
		for range 20 {
			var table [][]string
			for line, cells := range rows(text, h.separator, nil) {
				if line >= h.line {
					table = append(table, slices.Clone(cells))
				}
			}
			addUnread(random, table, 1)
			if s, err := Read(asCSV(t, table), p.Sample.Asset, Mapping{}); err != nil || amounts(s) != amounts(want) {
				t.Fatalf("%q: %+v, %v, want %s", table, s, err, amounts(want))
			}
		}
	}
}

// TestEveryRowHasOneOutcome damages a cell, and checks that no row disappears.
func TestEveryRowHasOneOutcome(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(5, 6))
	for range 1000 {
		g := generate(random)
		cells := pick(random, g.rows[1:])
		cells[random.IntN(len(cells))] = pick(random, append([]string{"Opening balance", "Closing balance"}, bait...))
		s, err := Read(asCSV(t, g.rows), "EUR/2", Mapping{})
		if err == nil {
			checkOutcomes(t, s, g.rows)
		} else if q, ok := errors.AsType[*Question](err); !ok || len(q.Choices) < 2 {
			t.Fatalf("%q: %v", g.rows, err)
		}
	}
}

// asWorkbook stores the dates and amounts of each table as numbers in random formats.
func asWorkbook(t *testing.T, random *rand.Rand, tables ...[][]string) *bytes.Buffer {
	t.Helper()
	formats := []string{"General", "#,##0", "#,##0.00;[Red]#,##0.00", "0%", "0.0E+00", "m/d/yyyy h:mm", "dd.mm.yy", "mmm", ";;;", `0.00 "CR"`, "0.000"}
	f := excelize.NewFile()
	var errs []error
	for n, table := range tables {
		name := fmt.Sprintf("Sheet%d", n+1)
		_, err := f.NewSheet(name)
		errs = append(errs, err)
		for y, cells := range table {
			for x, cell := range cells {
				at, format := fmt.Sprintf("%c%d", 'A'+x, y+1), pick(random, formats)
				if day, err := time.Parse(time.DateOnly, cell); err == nil {
					cell = fmt.Sprint(day.Sub(time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)).Hours()/24 + 0.5)
				}
				style, err := f.NewStyle(&excelize.Style{CustomNumFmt: &format})
				errs = append(errs, err, f.SetCellDefault(name, at, cell), f.SetCellStyle(name, at, at, style))
			}
		}
	}
	file, err := f.WriteToBuffer()
	if err := errors.Join(append(errs, err, f.Close())...); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestNumberFormatsNeverDecide(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(7, 8))
	for range 40 {
		g := generate(random)
		s, err := Read(asWorkbook(t, random, g.rows), "EUR/2", Mapping{Decimal: ",", Dates: "day-first"})
		if err != nil || amounts(s) != g.want {
			t.Fatalf("%q: %+v, %v, want %s", g.rows, s, err, g.want)
		}
	}
}

func TestChooseSheet(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(9, 10))
	cover, one, other := [][]string{{"Our accounts"}}, generate(random), generate(random)
	if s, err := Read(asWorkbook(t, random, cover, one.rows), "EUR/2", Mapping{}); err != nil || amounts(s) != one.want {
		t.Errorf("beside a cover sheet: %+v, %v", s, err)
	}
	file := asWorkbook(t, random, cover, one.rows, other.rows).String()
	_, err := Read(strings.NewReader(file), "EUR/2", Mapping{})
	q, ok := errors.AsType[*Question](err)
	if !ok || len(q.Choices) != 2 {
		t.Fatalf("two statements: %v", err)
	}
	if s, err := Read(strings.NewReader(file), "EUR/2", q.Choices[1].Answer); err != nil || amounts(s) != other.want {
		t.Errorf("the second: %+v, %v", s, err)
	}
}
