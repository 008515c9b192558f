package bank

import (
	"fmt"
	"strings"
	"testing"
)

// TestUnreadColumns puts values under a heading that means nothing in any language.
func TestUnreadColumns(t *testing.T) {
	t.Parallel()
	const warns, silent = "warns", "silent"
	for values, want := range map[[3]string]string{ // the lines after the first answer
		{"EUR", "usd", "EUR"}:                          "06-13=5000 06-15=-700",
		{"OK", "Отклонено", "OK"}:                      "06-13=5000 06-15=-700",
		{"1.50", "", ""}:                               "06-13=5000 06-13=-150 06-14=2000 06-15=-700",
		{"Donation", "Donation", "Payout"}:             "06-13=5000 06-14=2000 06-15=-700",
		{"Teljesült", "Sikertelen", "Teljesült"}:       warns,
		{"Folyószámla", "Megtakarítás", "Folyószámla"}: warns,
		{"2", "1", "0"}:                                warns,
		{"", "USD", ""}:                                warns,
		{"INV-1", "INV-2", "INV-3"}:                    warns,
		{"", "2026-06-20", ""}:                         warns,
		{"EUR", "EUR", "EUR"}:                          silent,
		{"50.00", "20.00", "7.00"}:                     silent,
		{"a@example.org", "b@example.org", ""}:         silent,
		{"2026-06-14", "2026-06-15", ""}:               silent,
	} {
		file := fmt.Sprintf("Date,Name,Amount,Qq\n2026-06-13,Ida,50,%s\n2026-06-14,Tom,20,%s\n2026-06-15,Una,-7,%s\n", values[0], values[1], values[2])
		switch want {
		case silent:
			mustRead(t, file, Mapping{Review: true})
		case warns:
			mustAsk(t, file, Mapping{Review: true})
			if s := mustRead(t, file, Mapping{}); len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], `"Qq"`) {
				t.Errorf("%q: warnings %q", values, s.Warnings)
			}
		default:
			if got := amounts(mustRead(t, file, mustAsk(t, file, Mapping{}).Choices[0].Answer)); got != want {
				t.Errorf("%q: %s, want %s", values, got, want)
			}
		}
		if s := mustRead(t, file, Mapping{Review: true, Columns: map[string]Column{"Qq": Note}}); len(s.Warnings) > 0 {
			t.Errorf("%q as a note: %q", values, s.Warnings)
		}
	}
}

func TestTaxColumnWarnsAndPossibleFeeAsks(t *testing.T) {
	t.Parallel()
	const file = "Date,Description,Amount,%s\n2026-06-13,Gift,20.00,5.00\n2026-06-14,Ink,-24.00,4.00\n"
	for _, heading := range []string{"VAT", "VAT amount (EUR)", "VAT 20%", "Gift Aid", "GiftAid claimed", "davon MwSt."} {
		s := mustRead(t, fmt.Sprintf(file, heading), Mapping{})
		if got, want := amounts(s), "06-13=2000 06-14=-2400"; got != want {
			t.Errorf("%s: %s, want %s", heading, got, want)
		}
		if len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], heading) {
			t.Errorf("%s: warnings %q, want one that names the column", heading, s.Warnings)
		}
	}

	for _, heading := range []string{"Commission", "VAT on fees", "Charge incl. VAT", "Gift Aid fee", "Tax withheld"} {
		mustAsk(t, fmt.Sprintf(file, heading), Mapping{})
	}

	// Ignoring the column would lose a row that has no other amount.
	mustAsk(t, fmt.Sprintf(file, "Gift Aid")+"2026-06-15,Claim,,9.00\n", Mapping{})
}

func TestUnreadAccountColumn(t *testing.T) {
	t.Parallel()
	const file = "Date,Name,Amount,Qq\n2026-06-13,Ida,5,Main xx7301\n2026-06-14,Tom,2,Savings xx8842\n2026-06-15,Una,-7,Main xx7301\n"
	m := mustAsk(t, file, Mapping{}).Choices[0].Answer
	for _, m := range []Mapping{m.With(mustAsk(t, file, m).Choices[0].Answer), {Number: "7301"}} {
		if got := amounts(mustRead(t, file, m)); got != "06-13=500 06-15=-700" {
			t.Errorf("%+v: %s", m, got)
		}
	}
}

func TestAssumedSigns(t *testing.T) {
	t.Parallel()
	first := mustRead(t, "Date,Amount\n2026-06-13,5\n", Mapping{Card: true})
	if amounts(first) != "06-13=-500" || len(first.Warnings) != 1 {
		t.Errorf("%s, %q", amounts(first), first.Warnings)
	}
	mustAsk(t, "Date,Amount\n2026-07-13,-5\n", Mapping{Card: true, Assumed: first.CardSign})

	mustAsk(t, "Date,Description,Amount\n2026-06-13,Shop,5\n2026-06-14,Payment received,-5\n", Mapping{})
	if got := amounts(mustRead(t, "Date,Amount,S/H\n2026-06-13,5,H\n2026-06-14,2,S\n", Mapping{Out: "-"})); got != "06-13=500 06-14=-200" {
		t.Errorf("after an answer about a file without debits: %s", got)
	}

	const flagged = "Date,Name,Amount,Qq\n2026-06-13,Shop,5,\n2026-06-14,Bank,5,Y\n"
	m := Mapping{Card: true}
	if got := amounts(mustRead(t, flagged, m.With(mustAsk(t, flagged, m).Choices[2].Answer))); got != "06-13=-500 06-14=500" {
		t.Errorf("credits marked by a flag: %s", got)
	}
}

func TestAmountsInCents(t *testing.T) {
	t.Parallel()
	const file = "Date,Amount\n2026-06-13,1250\n"
	for decimal, want := range map[string]string{".": "06-13=125000", Cents: "06-13=1250"} {
		if s := mustRead(t, file, Mapping{Decimal: decimal, Out: "-"}); amounts(s) != want || len(s.Warnings) > 0 {
			t.Errorf("with %q: %s, %q", decimal, amounts(s), s.Warnings)
		}
	}
}

func TestUnknownCurrencies(t *testing.T) {
	t.Parallel()
	const start = "Date,Amount,Currency\n2026-06-13,-1,EUR\n2026-06-14,"
	for cells, alwaysAsks := range map[string]bool{"-2,$": true, "-2,dollars": true, "-2,руб.": true, "-2,840": true, "-2,BTC": false, "-2,₿": false, "-£2,": true} {
		file := start + cells + "\n"
		q := mustAsk(t, file, Mapping{Review: !alwaysAsks})
		for i, want := range []string{"06-13=-100 06-14=-200", "06-13=-100"} {
			if s := mustRead(t, file, q.Choices[i].Answer); amounts(s) != want || len(s.Warnings) > 0 {
				t.Errorf("%s, if %s: %s, %q", cells, q.Choices[i].Label, amounts(s), s.Warnings)
			}
		}
		if !alwaysAsks && len(mustRead(t, file, Mapping{}).Warnings) != 1 {
			t.Errorf("%s: no warning", cells)
		}
	}
	for _, cells := range []string{"-2,978", "-2,XXX", "-2,€", "-₹2,"} { // the last is not read at all
		if _, err := Read(strings.NewReader(start+cells), "EUR/2", Mapping{Review: true}); err != nil {
			t.Errorf("%s: %v", cells, err)
		}
	}
}
