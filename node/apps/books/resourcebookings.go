package books

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/core/records"
)

// NewBooking reserves a time slot for a holder of a resource. Bookings of the same item cannot
// overlap, and one that names no item takes all of them.
type NewBooking struct {
	Holder  string `json:"holder"`
	Since   string `json:"since"`          // YYYY-MM-DD HH:MM, in the resource's local time
	Until   string `json:"until"`          // same format, or HH:MM on the same day
	What    string `json:"what,omitempty"` // the item, if the resource has several, such as rooms
	Purpose string `json:"purpose,omitempty"`
}

// Booked is a reserved time slot.
type Booked struct {
	ID      record.ContentID `json:"id"`
	Since   string           `json:"since"`
	Until   string           `json:"until"`
	Holder  string           `json:"holder"`
	What    string           `json:"what,omitempty"`
	Purpose string           `json:"purpose,omitempty"`
}

// readTimes parses the start and end of a booking.
func (n *NewBooking) readTimes() (since, until book.Moment, err error) {
	text := strings.TrimSpace(n.Until)
	if day, _, ok := strings.Cut(strings.TrimSpace(n.Since), " "); ok && !strings.Contains(text, "-") {
		text = day + " " + text
	}
	if since, err = book.ParseMoment(n.Since); err == nil {
		until, err = book.ParseMoment(text)
	}
	if err == nil && until <= since {
		err = fmt.Errorf("it ends at %s, before it begins", until)
	}
	if err != nil {
		return "", "", problem.Refuse(problem.ClassUsage, "usage", "write it like \"2027-01-12 10:00\", and the end like 12:00", "%v", err)
	}
	return since, until, nil
}

// calendar returns the book's calendar, which it builds on first use.
func (v *bookView) calendar() *calendar {
	if v.booked == nil {
		v.booked = newCalendar()
		for id, note := range v.Notes() {
			if b, ok := note.(*book.Booking); ok {
				v.applyBooking(id, b)
			}
		}
	}
	return v.booked
}

// applyBooking applies a booking or a cancellation to the calendar, if that has been built.
func (v *bookView) applyBooking(id record.ContentID, b *book.Booking) {
	switch {
	case v.booked == nil:
	case b.Cancels != nil:
		v.booked.cancel(*b.Cancels)
	case v.Label(b.Holder) != "":
		v.booked.add(&Booked{id, string(b.Since), string(b.Until), v.Label(b.Holder), b.What, b.Purpose})
	}
}

// booking builds a booking, provided that the slot is free.
func (v *bookView) booking(plan *BookActed, n *NewBooking) (any, error) {
	since, until, err := n.readTimes()
	if err != nil {
		return nil, err
	}
	holders := slices.DeleteFunc(v.accounts("", book.Holding), func(id record.ContentID) bool { return strings.EqualFold(v.Label(id), ResourcePool) })
	holder, err := v.findOne("account", "holder", n.Holder, holders)
	if err != nil {
		return nil, err
	}
	one := Booked{Since: string(since), Until: string(until), Holder: v.Label(holder), What: strings.TrimSpace(n.What), Purpose: n.Purpose}
	if other := v.calendar().conflict(&one); other != nil {
		return nil, problem.Refuse(problem.ClassFailure, "taken", "choose another time", "%s has it from %s to %s", other.Holder, other.Since, other.Until)
	}
	plan.What = one.String()
	return &book.Booking{Holder: holder, Since: since, Until: until, What: one.What, Purpose: n.Purpose}, nil
}

func (b Booked) String() string {
	text := fmt.Sprintf("%s has %s from %s to %s", b.Holder, cmp.Or(b.What, "it"), b.Since, b.Until)
	if b.Purpose != "" {
		text += ", for " + b.Purpose
	}
	return text
}

// cancelBooking builds the cancellation of the booking with the given ID prefix.
func (v *bookView) cancelBooking(plan *BookActed, name string) (any, error) {
	if b := v.calendar().find(name); b != nil {
		plan.What = "cancelled: " + b.String()
		return &book.Booking{Cancels: &b.ID}, nil
	}

	if v.inBatch { // a batch may cancel a booking twice, which has the same effect as once
		beforeBatch, err := v.other(v.BookName.ID.String())
		if err != nil {
			return nil, err
		}
		if cancellation, err := beforeBatch.cancelBooking(plan, name); err == nil {
			plan.Warnings = append(plan.Warnings, "an earlier record of this batch has already cancelled this booking")
			return cancellation, nil
		}
	}
	return nil, problem.Refuse(problem.ClassNotFound, "no-such-booking", "see the calendar", "nothing is booked under %q", record.Shorten(name)).Try(problem.ShowCalendar, v.Short())
}

// Calendar lists a resource's reservations.
type Calendar struct {
	BookName
	Days
	UpTo     records.Place `json:"up_to"`
	Bookings []Booked      `json:"bookings"` // sorted by start time
}

// CalendarOf returns the bookings of a resource that overlap a period.
func CalendarOf(ctx context.Context, b Books, q BookQuestion, of Period, p problem.Progress) (*Calendar, error) {
	days, err := of.Days()
	if err != nil {
		return nil, err
	}
	has, err := b.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	out := &Calendar{BookName: has.BookName, Days: days, UpTo: has.UpTo, Bookings: []Booked{}}
	for _, one := range has.Bookings {
		if one.Until >= days.Since.String() && one.Since[:len("2006-01-02")] <= days.Until.String() {
			out.Bookings = append(out.Bookings, one)
		}
	}
	return out, nil
}

// Page returns the calendar as a printable page.
func (c *Calendar) Page() *paper.Page { return c.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (c *Calendar) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Title: "Calendar", About: c.about(c.UpTo, [2]string{"period", c.Days.In(w)}), Heads: paper.Heads("day,from,to,what,who,purpose,booking")}
	p.Heads[3].Spare, p.Heads[5].Spare = true, true
	for _, b := range c.Bookings {
		day, from, _ := strings.Cut(b.Since, " ")
		until, to, _ := strings.Cut(b.Until, " ")
		if until != day {
			to = b.Until
		}
		if at, err := time.Parse(time.DateOnly, day); err == nil && w.Format != nil {
			day = w.Format.Weekday(at) + " " + w.Format.Date(at)
		} else if err == nil {
			day = at.Format("Mon ") + day
		}
		p.Rows = append(p.Rows, []string{day, from, to, b.What, b.Holder, b.Purpose, b.ID.String()[:records.ShortBallot]})
	}
	return p
}
