package books_test

import (
	"strings"
	"testing"
	"time"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestCalendar: of one thing only one booking has a time, until it is cancelled.
func TestCalendar(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	_, err := books.DefineResource(t.Context(), b, books.NewResource{Title: "Rooms", Unit: "hours", Holders: []string{"North", "South"}}, nil)
	nodetest.Must(t, err)
	book := func(holder, since, until, what string) books.BookAct {
		return books.BookAct{Book: "Rooms", Booking: &books.NewBooking{Holder: holder, Since: since, Until: until, What: what}}
	}
	var last *books.BookActed
	for _, a := range []books.BookAct{book("North", "2027-01-12 10:00", "12:00", "Hall"), book("South", "2027-01-12 12:00", "2027-01-13 09:00", "hall"), book("South", "2027-01-12 10:00", "11:00", "Loft"), book("South", "2027-01-11 10:00", "11:00", "")} {
		last, err = b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	for words, a := range map[string]books.BookAct{
		"North has it from 2027-01-12 10:00": book("South", "2027-01-12 11:59", "13:00", "hall"),
		"South has it from 2027-01-11 10:00": book("North", "2027-01-11 10:30", "13:00", "Hall"),
		"South has it from 2027-01-12 12:00": book("North", "2027-01-12 15:00", "16:00", ""),
		"ends at 2027-01-12 09:00, before":   book("South", "2027-01-12 11:59", "09:00", ""),
		"is not a time":                      book("South", "tomorrow", "09:00", ""),
		"no account \"Pool\"":                book("Pool", "2027-02-12 11:59", "13:00", ""),
		"nothing is booked under":            {Book: "Rooms", Cancel: "ffffffff"},
	} {
		refusedFor(t, b, a, words)
	}
	_, err = b.Act(t.Context(), books.BookAct{Book: "Rooms", Cancel: last.ID.String()[:8]}, nil)
	nodetest.Must(t, err)
	c, err := books.CalendarOf(t.Context(), b, books.BookQuestion{Book: "Rooms"}, books.Period{Since: "2027-01-13", Until: "2027-01-31"}, nil)
	nodetest.Must(t, err)
	if rows := c.Page().Rows; len(rows) != 1 || strings.Join(rows[0][:5], "|") != "Tue 2027-01-12|12:00|2027-01-13 09:00|hall|South" {
		t.Errorf("calendar: %q", rows)
	}
}

func TestEarlyReservationOutlastsManyLaterOnes(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	_, err := books.DefineResource(t.Context(), b, books.NewResource{Title: "Hall", Unit: "hours", Holders: []string{"North", "South"}}, nil)
	nodetest.Must(t, err)
	reserve := func(holder string, day int) books.BookAct {
		since := time.Date(2027, 1, day, 10, 0, 0, 0, time.UTC).Format("2006-01-02 15:04")
		return books.BookAct{Book: "Hall", Booking: &books.NewBooking{Holder: holder, Since: since, Until: "12:00"}}
	}

	const days = 2100
	batch := []books.BookAct{reserve("North", days)}
	for day := range days {
		batch = append(batch, reserve("South", day))
	}
	_, err = b.Act(t.Context(), books.BookAct{Book: "Hall", Batch: batch}, nil)
	nodetest.Must(t, err)

	refusedFor(t, b, reserve("South", days), "North has it")
}
