package bank

import (
	"slices"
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
	for name, c := range map[string]struct {
		file       string
		booked     []int64
		unreadable int
	}{
		"comma flips":        {split + "\n2025-06-15,Tom,,10.00,\n2025-06-17,Marsh,Ida,,50.00,", []int64{10}, 1},
		"comma drops":        {split + "\n2025-06-15,Tom,,10.00,\n2025-06-16,Hall, June,,,5.00", []int64{10}, 1},
		"comma in every row": {split + "\n2025-06-17,Marsh, Ida,,50.00,", nil, 1},
		"comma before notes": {split + ",Notes\n2025-06-15,Tom,,10.00,,\n2025-06-17,Marsh, Ida,,50.00,,x", []int64{10}, 1},
		"trailing commas":    {split + "\n2025-06-15,Tom,a,10.00,,\n2025-06-17,Shop,b,,5.00,", []int64{10, -5}, 0},
		"one stray comma":    {split + "\n2025-06-15,Tom,,10.00,\n2025-06-17,Shop,,,5.00,", []int64{10, -5}, 0},
		"credit taken back":  {split + "\n2025-06-15,Tom,,10.00,\n2025-06-17,Tom,,-10.00,", []int64{10, -10}, 0},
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
