package bankfeed

import "pyvnode/ledger/book"

// Maximum number of days between a line and its entry.
const (
	DaysApart  = 4  // dated differently by the bookkeeper
	DaysToSend = 10 // a transfer, or a payment that was booked before it was sent
)

// DaysBetween returns the distance between two dates, in either order.
func DaysBetween(a, b book.Date) int { return max(a.Sub(b), b.Sub(a)) }

// MayBeLate reports whether the bank may have posted a line after a day, although it has an earlier date.
// Card payments keep the date of the purchase.
func MayBeLate(date book.Date, units int64, day book.Date) bool {
	return units < 0 && day.Sub(date) <= DaysToSend
}

// CenturyLater returns the date that release 0.1.0 gave a line from before 2000 with a two-digit year.
func CenturyLater(date book.Date) book.Date { return date.AddMonths(100 * 12) }
