package bank

import (
	"slices"
	"strings"
	"testing"
)

func unitsOfLines(s *Statement) (units []int64) {
	for _, l := range s.Lines {
		units = append(units, l.Units/100)
	}
	return units
}

func TestMisleadingRows(t *testing.T) {
	t.Parallel()
	const split = "Date,Description,Reference,Money In,Money Out"
	const textLast = "Date,Amount,Description\n"
	const refLast = "Date,Description,Amount,Reference\n2025-06-15,Rent,-20.00,abc\n"
	for name, c := range map[string]struct {
		file       string
		booked     []int64
		unreadable int
	}{
		"comma flips":        {split + "\n2025-06-15,Tom,,10.00,\n2025-06-17,Marsh,Ida,,50.00,", []int64{10}, 1},
		"comma drops":        {split + "\n2025-06-15,Tom,,10.00,\n2025-06-16,Hall, June,,,5.00", []int64{10}, 1},
		"comma in every row": {split + "\n2025-06-17,Marsh, Ida,,50.00,", nil, 1},
		"comma before notes": {split + ",Notes\n2025-06-15,Tom,,10.00,,\n2025-06-17,Marsh, Ida,,50.00,,x", []int64{10}, 1},
		"thousands":          {textLast + "2025-06-15,1,250.00,Gift\n2025-06-16,-20.00,Rent", []int64{-20}, 1},
		"thousands, no text": {refLast + "2025-06-16,Gift,1,250.00,", []int64{-20}, 1},
		"decimal commas":     {textLast + "2025-06-15,12,50,Gift\n2025-06-16,-20,75,Rent", nil, 2},
		"number in the text": {refLast + "2025-06-16,Invoices 12,13,-250.00,x", []int64{-20}, 1},
		"comma in last text": {textLast + "2025-06-15,50,Marsh, Ida\n2025-06-16,-20.00,12, High St", []int64{50, -20}, 0},
		"numbered rows":      {"Date,Amount,ID,Description\n2025-06-15,50,101,a, b\n2025-06-16,-20,102,c", []int64{50, -20}, 0},
		"open quote":         {refLast + "2025-06-16,\"Gift,9.00,\n2025-06-17,Pipe 3\",-3.00,", []int64{-20}, 1},
		"text of two lines":  {refLast + "2025-06-16,\"Gift of\n2025-06-01, thanks\",9.00,", []int64{-20, 9}, 0},
		"trailing commas":    {split + "\n2025-06-15,Tom,a,10.00,,\n2025-06-17,Shop,b,,5.00,", []int64{10, -5}, 0},
		"one stray comma":    {split + "\n2025-06-15,Tom,,10.00,\n2025-06-17,Shop,,,5.00,", []int64{10, -5}, 0},
		"credit taken back":  {split + "\n2025-06-15,Tom,,10.00,\n2025-06-17,Tom,,-10.00,", []int64{10, -10}, 0},
		"short row":          {"Date,Name,Memo,Amount\n2025-06-15,Ann,gift,25.00\n2025-06-16,Hall,-7.00", []int64{25}, 1},
		"cut row":            {"Date,Name,Memo,Amount\n2025-06-15,Ann,gift,25.00\n2025-06-16,Hall", []int64{25}, 1},
		"short, no amount":   {split + "\n2025-06-15,Tom,,10.00\n2025-06-16,Hall,rent,", []int64{10}, 1},
		"short, in place":    {split + "\n2025-06-15,Tom,,10.00\n2025-06-16,Hall,,,5.00", []int64{10, -5}, 0},
		"balance as amount":  {"Date,Name,Description,Amount,Balance\n2025-06-15,Ann,gift,25.00,125.00\n2025-06-16,Hall,-7.00,118.00", []int64{25}, 1},
		"test mode":          {"Date,Amount,Test Mode\n2025-06-15,4.00,FALSE\n2025-06-16,5.00,TRUE", []int64{4}, 0},
		"not live":           {"Date,Amount,livemode\n2025-06-15,4.00,1\n2025-06-16,5.00,0", []int64{4}, 0},
		"sandbox":            {"Date,Amount,Mode\n2025-06-15,4.00,Live\n2025-06-16,5.00,Sandbox", []int64{4}, 0},
	} {
		s := mustRead(t, c.file, Mapping{})
		if got := unitsOfLines(s); !slices.Equal(got, c.booked) || len(s.Findings) != c.unreadable {
			t.Errorf("%s: read %v, with the findings %v", name, got, s.Findings)
		}
	}
}

func TestNegativeCreditsAreAQuestion(t *testing.T) {
	t.Parallel()
	const file = "Date,Description,Debit,Credit\n2025-11-16,Shop,30.00,\n2025-11-17,Shop,,-10.00\n"
	q := mustAsk(t, file, Mapping{})
	for i, want := range [][]int64{{-30, -10}, {-30, 10}} {
		if got := unitsOfLines(mustRead(t, file, q.Choices[i].Answer)); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", q.Choices[i].Label, got, want)
		}
	}
}

func TestDatedTotalsWait(t *testing.T) {
	t.Parallel()
	const file = `Date,Description,Paid out,Paid in
2025-03-13,Gas,50.00,
2025-03-14,Rent,20.00,
2025-03-31,Total for March,70.00,
2025-04-13,Gas,10.00,
2025-04-14,Rent,20.00,
2025-04-15,Insurance,30.00,
2025-04-30,Subtotal,60.00,
2025-04-30,Grand total,130.00,
2025-05-02,Total petrol station,45.00,
`
	var waiting []int
	for _, l := range mustRead(t, file, Mapping{}).Lines {
		if l.Kind == KindAsk {
			waiting = append(waiting, l.Line)
		}
	}
	if want := []int{4, 8, 9}; !slices.Equal(waiting, want) {
		t.Errorf("lines %v wait, want %v", waiting, want)
	}
}

func TestFileOfShortRows(t *testing.T) {
	t.Parallel()
	s := mustRead(t, "Date,Name,Memo,Note,Amount\n2025-06-15,Ann,gift,25.00\n2025-06-16,Hall,rent,-12.80\n", Mapping{})
	if len(s.Findings) != 2 || len(s.LeftOut) != 0 {
		t.Errorf("got the findings %v and left out %v, want two unreadable rows", s.Findings, s.LeftOut)
	}
}

func TestBalanceOfAShortRowIsNotSummed(t *testing.T) {
	t.Parallel()
	s := mustRead(t, "Date,Name,Description,Amount,Balance\n2025-06-15,Ann,gift,25.00,125.00\n2025-06-16,Hall,-7.00,118.00", Mapping{})
	if len(s.Omitted) != 1 || s.Omitted[0].Total != (Total{Rows: 1}) {
		t.Errorf("left out %+v, want one row without money", s.Omitted)
	}
}

func TestEmptyAmountIsReported(t *testing.T) {
	t.Parallel()
	s := mustRead(t, "Date,Name,Amount\n2025-06-15,Ann,25.00\n2025-06-16,Hall,\n2025-06-17,Shop,0.00\n", Mapping{})
	if got := strings.Join(s.Warnings, "; "); !strings.Contains(got, "1 row is left out for having no amount, first line 3") {
		t.Errorf("got the warnings %q", got)
	}
}

func TestFileOfGarbledRows(t *testing.T) {
	t.Parallel()
	for rows, want := range map[string]int{
		"2025-06-15;Ann;25.00\n2025-06-16;Hall;-7.00": 2,
		"mid June,Ann,ten":                             1,
		"No transactions since 2025-06-01":             0,
		"Total,,0.00":                                  0,
		"Date,Name,Amount":                             0,
		"2025-06-15,Ann,25.00\nElm Bank,Leeds,England": 0,
	} {
		if s := mustRead(t, "Date,Name,Amount\n"+rows, Mapping{}); len(s.Findings) != want {
			t.Errorf("%q: got the findings %v, want %d", rows, s.Findings, want)
		}
	}
}
