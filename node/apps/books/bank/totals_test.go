package bank

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"pyvnode/ledger/book"
)

// checkTotals checks that the lines and omissions account for all money in the file.
func checkTotals(t *testing.T, s *Statement, asset book.Asset) {
	t.Helper()
	var lines Total
	rows := map[int]bool{}
	for _, l := range s.Lines {
		lines.Add(l.Units)
		rows[l.Line] = true
	}
	lines.Rows = len(rows)
	sums := map[book.Asset]Total{asset: lines}
	for _, o := range s.Omitted {
		if sums[o.Asset] = sums[o.Asset].Plus(o.Total); o.Reason == OmitZero && (o.In != 0 || o.Out != 0) {
			t.Errorf("money is left out: %+v", o)
		}
	}
	for asset, file := range s.File {
		if got := sums[asset]; got != file {
			t.Errorf("the file has %+v of %s, its outcomes %+v", file, asset, got)
		}
	}
}

func TestTotals(t *testing.T) {
	t.Parallel()
	s := mustRead(t, "Date,Gross,Net,Currency,Status\n2026-06-13,9,8,EUR,\n2026-06-13,5,5,EUR,Failed\n2026-06-13,-700,-700,JPY,\nsoon,2,2,EUR,\n", Mapping{})
	file := map[book.Asset]Total{"EUR/2": {3, 1600, 100}, "JPY/0": {1, 0, 700}}
	omitted := []Omission{
		{Total{1, 500, 0}, OmitUnmoved, "EUR/2", []int{3}},
		{Total{1, 0, 700}, OmitOther, "JPY/0", []int{4}},
		{Total{1, 200, 0}, OmitInvalid, "EUR/2", []int{5}},
	}
	if !maps.Equal(s.File, file) || !reflect.DeepEqual(s.Omitted, omitted) {
		t.Errorf("%+v, %+v", s.File, s.Omitted)
	}
}

// TestCompleteFiles reads each file whole, and then without its row marked X.
func TestCompleteFiles(t *testing.T) {
	t.Parallel()
	const plain = "Date,Name,Amount,Balance\n"
	for name, c := range map[string]struct {
		in   string
		line int // of the finding
	}{
		"daily balances": {plain + "2026-06-13,,1,3\n2026-06-13,,2,3\n2026-06-14,X,4,15\n2026-06-14,,8,15\n", 4},
		"newest first":   {plain + "2026-06-14,,8,15\n2026-06-14,X,4,15\n2026-06-13,,2,3\n2026-06-13,,1,3\n", 2},
		"shuffled day":   {"Opening balance,0\n" + plain + "2026-06-13,,2,3\n2026-06-13,X,1,1\n2026-06-14,,4,7\n", 3},
		"balances before fees": {"datetime,kind,amount,netAmount,balance,oppositeAccountName\n" +
			"2026-06-13,,10,9,10,\n2026-06-14,,20,18,27,X\n2026-06-15,,30,27,57,\n", 3},
	} {
		if s := mustRead(t, c.in, Mapping{}); len(s.Findings) > 0 {
			t.Errorf("%s: %v", name, s.Findings)
		}
		s := mustRead(t, regexp.MustCompile(".*X.*\n").ReplaceAllString(c.in, ""), Mapping{})
		if len(s.Lines) > 0 || len(s.Findings) != 1 || s.Findings[0].Line != c.line {
			t.Errorf("%s, incomplete: %s", name, said(s))
		}
	}
	if s := mustRead(t, plain+"2026-06-13,,-3,0\n2026-06-13,,3,3\n", Mapping{}); s.Held != nil {
		t.Errorf("either row could be the last, but the closing balance is %+v", s.Held)
	}
}

func TestHintsNameTheCause(t *testing.T) {
	t.Parallel()
	s := mustRead(t, "Date,Name,Amount,Balance\n2026-06-13,a,1,1\n2026-06-14,\"b\"c,2,3\n2026-06-15,d,4,7\n", Mapping{})
	if !strings.Contains(said(s), "because line 3 cannot be read") {
		t.Error(said(s))
	}
	if _, err := Read(strings.NewReader("1781308800,Shop,-2.00\n"), "EUR/2", Mapping{}); !strings.Contains(fmt.Sprint(err), `"1781308800"`) {
		t.Error(err)
	}
	if got := amounts(mustRead(t, "20260613120000[0:GMT],Shop,-2.00\n", Mapping{})); got != "06-13=-200" {
		t.Error(got)
	}
}
