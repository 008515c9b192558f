package bank

import (
	"fmt"
	"strings"
	"testing"
)

func TestNumbersAsSpreadsheetsSaveThem(t *testing.T) {
	const file = "Date,Description,Amount\n46328.4167,Ann,4.500E+01\n46329,Shop,-1.23450E+02\n46330,Rounded,1.23E+04\n"
	read, err := Read(strings.NewReader(file), "GBP/2", Mapping{Today: 20270101})
	if err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, l := range read.Lines {
		got = append(got, fmt.Sprint(l.Date, " ", l.Units))
	}
	if want := "[2026-11-02 4500 2026-11-03 -12345]"; fmt.Sprint(got) != want || len(read.Findings) != 1 {
		t.Errorf("the lines are %v, want %s; findings: %v", got, want, read.Findings)
	}
}
