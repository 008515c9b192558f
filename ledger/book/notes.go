package book

import (
	"fmt"
	"iter"
	"math/big"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// KindNote is the kind of the records by which a book's writer says something beside the book, or another party says that it has
// compared its opening: no verdict or balance depends on them, and older releases pass them over.
const KindNote = "book-note"

// What a note says. The type of its body follows from it.
const (
	ActionTemplate Action = "template" // *Template
	ActionPlan     Action = "plan"     // *Plan
	ActionRate     Action = "rate"     // *Rate
	ActionBooking  Action = "booking"  // *Booking
	ActionForward  Action = "forward"  // *BroughtForward
	ActionCompare  Action = "compare"  // *OpeningCompared, which others than the writer say
)

// isNote reports whether a body is that of a note.
func isNote(body any) bool {
	switch body.(type) {
	case *Template, *Plan, *Rate, *Booking, *BroughtForward, *OpeningCompared:
		return true
	}
	return false
}

// Template is a transaction that is written again and again, such as wages. The newest with a label counts.
type Template struct {
	Label     string
	Type      Type
	Moves     []Move // none if it is no longer used
	Category  string
	Purpose   string
	Recipient string // a name that is public
}

// Plan is what is to be spent, or to come in, in a period. The newest for the same thing and period counts.
type Plan struct {
	Fund         record.ContentID
	Account      *record.ContentID // of income; nil for spending
	Category     string            // of spending; "" for all that has none of its own
	Asset        Asset
	Units        int64 // 0 if nothing is planned any more
	Since, Until Date  // both included
}

// Rate is how much of one asset another one was worth on a day.
type Rate struct {
	Date     Date
	Of, In   Asset
	Quantity string // of In for one of Of, as a decimal such as 0.9215
	Source   string // whose rate it is, such as a central bank's
}

// Value returns the rate as a number; nil if it is none.
func (r *Rate) Value() *big.Rat {
	value, ok := new(big.Rat).SetString(r.Quantity)
	if !ok || !decimal.MatchString(r.Quantity) || value.Sign() == 0 {
		return nil
	}
	return value
}

// Moment is a minute by the clock where something is, as YYYY-MM-DD HH:MM. Moments compare as texts do.
type Moment string

// ParseMoment reads one.
func ParseMoment(text string) (Moment, error) {
	const layout = "2006-01-02 15:04"
	t, err := time.Parse(layout, strings.TrimSpace(text))
	if err != nil || t.Year() < 1 {
		return "", fmt.Errorf("%q is not a time: want YYYY-MM-DD HH:MM, such as 2027-01-12 10:00", record.Shorten(text))
	}
	return Moment(t.Format(layout)), nil
}

// Booking reserves a resource for somebody, or cancels that.
type Booking struct {
	Cancels      *record.ContentID // another booking; all else is empty then
	Holder       record.ContentID  // an account
	Since, Until Moment
	What         string // which one, if there are several
	Purpose      string
}

func (f *fields) booking() *Booking {
	if f.Has(fieldCancels) {
		return &Booking{Cancels: f.optional(fieldCancels)}
	}
	b := &Booking{Holder: f.ID(fieldAccount), What: f.Text(fieldLabel, MaxLabel, false), Purpose: f.Text(fieldPurpose, MaxLabel, false)}
	for key, at := range map[string]*Moment{fieldSince: &b.Since, fieldUntil: &b.Until} {
		var err error
		if *at, err = ParseMoment(f.Text(key, MaxName, true)); err != nil {
			f.Bad("%v", err)
		}
	}
	if b.Since >= b.Until {
		f.Bad("the booking ends before it begins")
	}
	return b
}

func (f *fields) note(a Action) any {
	switch a {
	case ActionBooking:
		return f.booking()
	case ActionForward:
		return &BroughtForward{f.Hash(fieldNetwork), f.ID(fieldOf), Place{f.Origin(fieldOrigin), uint64(f.Number(fieldSeq, 0, ledger.MaxSeq, nil)), f.Hash(fieldHash)}}
	case ActionCompare:
		return &OpeningCompared{f.ID(fieldOf)}
	case ActionTemplate:
		t := &Template{Label: f.Text(fieldLabel, MaxName, true), Type: typeOf(f.Text(fieldType, MaxName, false)), Moves: f.moves(),
			Category: f.Text(fieldCategory, MaxLabel, false), Purpose: f.Text(fieldPurpose, MaxLabel, false), Recipient: f.Text(fieldRecipient, MaxLabel, false)}
		if len(t.Moves) > 0 && !slices.Contains([]Type{Donation, Payment, Fee, Transfer}, t.Type) {
			f.Bad("a template is of type %s, %s, %s or %s", Donation, Payment, Fee, Transfer)
		}
		return t
	case ActionPlan:
		p := &Plan{Fund: f.ID(fieldFund), Account: f.optional(fieldAccount), Category: f.Text(fieldCategory, MaxLabel, false), Asset: f.asset(),
			Units: f.Number(fieldAmount, 0, MaxUnits, nil), Since: f.date(fieldSince, true), Until: f.date(fieldUntil, true)}
		if p.Since > p.Until {
			f.Bad("the period ends before it begins")
		}
		return p
	case ActionRate:
		r := &Rate{Date: f.date(fieldDate, true), Of: f.asset(), Quantity: f.Text(fieldRate, MaxName, true), Source: f.Text(fieldSource, MaxLabel, false)}
		in, err := ParseAsset(f.Text(fieldIn, MaxName, true))
		if r.In = in; err != nil {
			f.Bad("%v", err)
		}
		if r.Value() == nil || r.Of == r.In {
			f.Bad("a rate is a decimal number, more than 0, between two assets")
		}
		return r
	}
	f.Bad("nobody knows the note %q", record.Shorten(string(a)))
	return nil
}

// noteFields returns the action that the body of a note belongs to, and its fields; "" of what is none.
func noteFields(body any) (a Action, p payload) {
	p = newPayload()
	switch b := body.(type) {
	case *Booking:
		if b.Cancels != nil {
			return ActionBooking, p.id(fieldCancels, b.Cancels)
		}
		return ActionBooking, p.id(fieldAccount, &b.Holder).text(fieldSince, string(b.Since)).text(fieldUntil, string(b.Until)).text(fieldLabel, b.What).text(fieldPurpose, b.Purpose)
	case *BroughtForward:
		return ActionForward, p.text(fieldNetwork, b.Network.String()).id(fieldOf, &b.Book).text(fieldOrigin, b.UpTo.Origin.String()).number(fieldSeq, int64(b.UpTo.Seq)).text(fieldHash, b.UpTo.Hash.String())
	case *OpeningCompared:
		return ActionCompare, p.id(fieldOf, &b.Of)
	case *Template:
		return ActionTemplate, p.text(fieldLabel, b.Label).text(fieldType, string(b.Type)).moves(b.Moves).text(fieldCategory, b.Category).text(fieldPurpose, b.Purpose).text(fieldRecipient, b.Recipient)
	case *Plan:
		return ActionPlan, p.id(fieldFund, &b.Fund).id(fieldAccount, b.Account).text(fieldCategory, b.Category).text(fieldAsset, string(b.Asset)).
			number(fieldAmount, b.Units).text(fieldSince, b.Since.String()).text(fieldUntil, b.Until.String())
	case *Rate:
		return ActionRate, p.text(fieldDate, b.Date.String()).text(fieldAsset, string(b.Of)).text(fieldIn, string(b.In)).text(fieldRate, b.Quantity).text(fieldSource, b.Source)
	}
	return "", p
}

// Notes yields the content IDs and the bodies of what the writer said beside the book, in the order of the log; first those of books that it
// continues.
func (v *Book) Notes() iter.Seq2[record.ContentID, any] {
	b := v.books
	return func(yield func(record.ContentID, any) bool) {
		for _, id := range slices.Backward(append([]record.ContentID{v.ID}, v.Predecessors()...)) {
			writer := b.g.Origin(b.events[b.books[id].creates[0]].id)
			for _, i := range b.notes[id] {
				if e := &b.events[i]; b.g.Origin(e.id) == writer && v.domain.Counts(e.id) && !yield(e.content, e.body) {
					return
				}
			}
		}
	}
}
