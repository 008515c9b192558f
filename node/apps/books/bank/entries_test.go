package bank

import (
	"fmt"
	"strings"
	"testing"
)

// withRows returns a parser that has split a file into rows and columns.
func withRows(t *testing.T, file string, m Mapping) *parser {
	t.Helper()
	r := newParser("EUR/2", m)
	if err := r.file([]byte(file)); err != nil {
		t.Fatal(err)
	}
	return r
}

// withValues returns a parser that has parsed a file's amounts and dates, but has not chosen a
// reading.
func withValues(t *testing.T, file string, m Mapping) *parser {
	t.Helper()
	r := withRows(t, file, m)
	for _, step := range []func() error{r.chooseAccount, r.parseAmounts, r.parseDates} {
		if err := step(); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

// formatEntry formats an entry as LINE:UNITS=BALANCE, followed by its other properties.
func formatEntry(e entry) string {
	text := fmt.Sprintf("%d:%d", e.Line, e.Units)
	if e.hasBalance {
		text += fmt.Sprintf("=%d", e.balance)
	}
	if e.gap {
		text += " gap"
	}
	if e.late != 0 {
		text += fmt.Sprintf(" late %d", e.late)
	}
	if e.later {
		text += " as of " + e.asOf.String()
	}
	return text
}

func TestEntries(t *testing.T) {
	t.Parallel()
	const (
		running = "Date,Description,Amount,Balance\n2026-06-13,gift,5,15\n"
		plain   = "Date,Description,Amount\n2026-06-13,gift,5\n"
	)
	for name, c := range map[string]struct {
		file     string
		how      reading
		lateFees bool
		want     string
	}{
		"a movement has its amount and its balance": {
			file: running + "2026-06-14,ink,-2,13\n",
			want: "2:500=1500, 3:-200=1300",
		},
		"pending and foreign rows are left out": {
			file: "Date,Amount,Currency,Status\n2026-06-13,5,EUR,booked\n2026-06-14,6,EUR,pending\n2026-06-15,7,USD,booked\n",
			want: "2:500",
		},
		"a total is left out": {file: plain + "Total,,5\n", want: "2:500"},
		"a row without an amount counts only if it has a balance": {
			file: running + "2026-06-14,note,,13\n2026-06-15,note,,\n",
			want: "2:500=1500, 3:0=1300",
		},
		"an unreadable amount or date is a gap": {
			file: plain + "2026-06-14,ink,two\n,ink,-2\n",
			want: "2:500, 3:0 gap, 4:-200 gap",
		},
		"a labelled balance can stand in the amount column": {
			file: plain + ",Closing balance,15\n",
			want: "2:500, 3:0=1500",
		},
		"an opening balance in the footer comes first": {
			file: plain + ",Opening balance,10\n",
			want: "opens 3:0=1000, 2:500",
		},
		"an opening balance between rows stays in place": {
			file: plain + ",Opening balance,10\n2026-06-14,ink,-2\n",
			want: "2:500, 3:0=1000, 4:-200",
		},
		"a dated opening balance stays in place": {
			file: plain + "2026-06-01,Opening balance,10\n",
			want: "2:500, 3:0=1000",
		},
		"the footer does not replace an opening balance above the table": {
			file: "Opening balance,9\n" + plain + ",Opening balance,10\n",
			want: "opens 1:0=900, 3:500, 4:0=1000",
		},
		"a balance of a later day closes the file": {
			file: plain + ",Balance as of 2026-06-30,99\n",
			want: "2:500, closes 3:0=9900 as of 2026-06-30",
		},
		"a later balance can stand above the table": {
			file: "Balance as of 2026-06-30,99\n" + plain,
			want: "3:500, closes 1:0=9900 as of 2026-06-30",
		},
		"a later balance that equals the running balance is current": {
			file: running + ",Balance as of 2026-06-30,,15\n",
			want: "2:500=1500, closes 3:0=1500",
		},
		"a later balance that differs from the running balance is dropped": {
			file: running + ",Balance as of 2026-06-30,,99\n",
			want: "2:500=1500",
		},
		"the same balance in every row is not a running balance": {
			file: running + "2026-06-14,ink,-2,15\n",
			want: "2:500, 3:-200",
		},
		"debts are negative": {
			file: "Opening balance,20\nClosing balance,15\n" + running,
			how:  reading{owed: true},
			want: "opens 1:0=-2000, 4:500=-1500, closes 2:0=-1500",
		},
		"a daily balance belongs to the day's last row": {
			file: running + "2026-06-13,ink,-2,15\n2026-06-14,ink,-1,14\n",
			how:  reading{daily: true},
			want: "2:500, 3:-200=1500, 4:-100=1400",
		},
		"a profile can say that fees reach the balance late": {
			file:     "Date,Amount,Fee,Balance\n2026-06-13,5,1,15\n",
			lateFees: true,
			want:     "2:400=1500 late -100",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := withValues(t, c.file, Mapping{})
			r.profile = &profile{LateFees: c.lateFees}
			opening, entries, closing := r.entries(0, &c.how)

			var all []string
			if opening != nil {
				all = append(all, "opens "+formatEntry(*opening))
			}
			for _, e := range entries {
				all = append(all, formatEntry(e))
			}
			if closing != nil {
				all = append(all, "closes "+formatEntry(*closing))
			}
			if got := strings.Join(all, ", "); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
