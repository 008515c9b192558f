package balances

import (
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// nthDay returns the nth day after an arbitrary date.
func nthDay(n int) book.Date {
	start, _ := book.ParseDate("2025-06-10")
	return start.AddDays(n)
}

func TestBalanceIncludes(t *testing.T) {
	t.Parallel()
	const (
		yes         = "yes"
		no          = "no"
		probably    = "probably"
		probablyNot = "probably not"
	)
	answers := map[[2]bool]string{{true, true}: yes, {false, true}: no, {true, false}: probably, {false, false}: probablyNot}

	// The question is always about the balance of file 1, which lists the days 31 to 60.
	files := []model.SequencedFile{
		{Import: &bankfeed.Import{First: nthDay(1)}, Day: nthDay(30)},
		{Import: &bankfeed.Import{First: nthDay(31)}, Day: nthDay(60)},
		{Import: &bankfeed.Import{First: nthDay(40)}, Day: nthDay(90)},
	}
	const never = 3 // the value of placement.posted for a line that was only ever pending
	postedIn := func(file int, day int, units int64) *placement {
		return &placement{date: nthDay(day), units: units, first: file, last: file, posted: file}
	}
	pendingIn := func(file int, day int) *placement {
		return &placement{date: nthDay(day), first: file, last: file, posted: never}
	}
	withBalance := func(p *placement) *placement {
		p.checked = true
		return p
	}
	dropped := postedIn(0, 35, 5) // file 1 begins before its date, and lacks it

	for name, test := range map[string]struct {
		item      balanceItem
		continued bool // file 2 begins exactly where file 1 ends
		want      string
	}{
		"an opening balance of any date": {
			item: balanceItem{opening: true, date: nthDay(99)}, want: yes,
		},
		"a typed entry of the last day": {
			item: balanceItem{date: nthDay(60)}, want: yes,
		},
		"a typed entry of the day after it": {
			item: balanceItem{date: nthDay(61)}, want: no,
		},

		"a cancelled line of this file": {
			item: balanceItem{cancelled: true, place: postedIn(1, 45, 5)}, want: probablyNot,
		},
		"a cancelled line of an earlier file": {
			item: balanceItem{cancelled: true, place: postedIn(0, 20, 5)}, want: no,
		},
		"a cancelled line of a later file": {
			item: balanceItem{cancelled: true, place: postedIn(2, 45, 5)}, want: no,
		},

		"a posted line of this file": {
			item: balanceItem{unbooked: true, place: postedIn(1, 45, 5)}, want: yes,
		},
		"a posted line of an earlier file": {
			item: balanceItem{unbooked: true, place: postedIn(0, 20, 5)}, want: yes,
		},
		"a booked line that the bank seems to drop": {
			item: balanceItem{place: dropped}, want: yes,
		},
		"an unbooked line that the bank seems to drop": {
			item: balanceItem{unbooked: true, place: dropped}, want: probably,
		},

		"a line that is pending in this file": {
			item: balanceItem{place: pendingIn(1, 45)}, want: no,
		},
		"a line that is dated after this file": {
			item: balanceItem{place: postedIn(2, 61, 5)}, want: no,
		},
		"a booked line that was pending earlier": {
			item: balanceItem{place: pendingIn(0, 20)}, want: yes,
		},
		"an unbooked line that was pending earlier": {
			item: balanceItem{unbooked: true, place: pendingIn(0, 20)}, want: probablyNot,
		},
		"a line of the file that continues it": {
			item: balanceItem{place: postedIn(2, 45, 5)}, continued: true, want: no,
		},

		"a newer file's line of the last day": {
			item: balanceItem{place: postedIn(2, 60, 5)}, want: probablyNot,
		},
		"a newer file's payment that may be late": {
			item: balanceItem{place: postedIn(2, 55, -5)}, want: probablyNot,
		},
		"a newer file's line, if that has a balance": {
			item: balanceItem{place: withBalance(postedIn(2, 45, 5))}, want: probablyNot,
		},
		"a newer file's line, if that has no balance": {
			item: balanceItem{place: postedIn(2, 45, 5)}, want: yes,
		},
		"a newer file's line of the first day": {
			item: balanceItem{place: withBalance(postedIn(2, 31, 5))}, want: probably,
		},
		"a newer file's line from before the first day": {
			item: balanceItem{place: withBalance(postedIn(2, 20, 5))}, want: yes,
		},
	} {
		c := &Check{files: files, continued: map[int]bool{1: test.continued}}
		included, certain := c.includes(1, &test.item)
		if got := answers[[2]bool{included, certain}]; got != test.want {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}
}

func TestBalanceMayLackALatePaymentFromBeforeItsFile(t *testing.T) {
	t.Parallel()
	c := &Check{files: []model.SequencedFile{{Import: &bankfeed.Import{First: nthDay(58)}, Day: nthDay(60)}}}
	item := &balanceItem{place: &placement{date: nthDay(55), units: -5, first: 1, last: 1, posted: 1}}
	if included, certain := c.includes(0, item); !included || certain {
		t.Errorf("included: %v, certain: %v; want it probably included", included, certain)
	}
}
