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

// KindNote is the record kind for auxiliary notes on a book, by its writer or by a party that
// verified its opening balances. No verdict or balance depends on notes, and older releases ignore
// them.
const KindNote = "book-note"

// The actions of notes, each with the type of its Event.Body.
const (
	ActionTemplate Action = "template" // *Template
	ActionPlan     Action = "plan"     // *Plan
	ActionRate     Action = "rate"     // *Rate
	ActionBooking  Action = "booking"  // *Booking
	ActionForward  Action = "forward"  // *BroughtForward
	ActionAttach   Action = "attach"   // *Attachment
	ActionYear     Action = "year"     // *YearStart
	ActionPayout   Action = "payout"   // *Payout
	ActionCleared  Action = "cleared"  // *Cleared
	ActionHeld     Action = "held"     // *Held
	ActionCite     Action = "cite"     // *Cited
	ActionCompare  Action = "compare"  // *OpeningCompared, by a party other than the writer

	ActionOrganisation Action = "organisation" // *Organisation
	ActionAllocate     Action = "allocate"     // *Allocation
	ActionAdopted      Action = "adopted"      // *Adoption
	ActionExplain      Action = "explain"      // *Explanation
)

// isNote reports whether a body is that of a note.
func isNote(body any) bool {
	switch body.(type) {
	case *Template, *Plan, *Rate, *Booking, *Attachment, *YearStart, *Payout, *Cited, *BroughtForward, *OpeningCompared, *Organisation, *Cleared, *Held,
		*Allocation, *Adoption, *Explanation:
		return true
	}
	return false
}

// Attachment ties documents, such as receipts, to a transaction or a proposal.
type Attachment struct {
	Of      record.ContentID
	Commits []ledger.Hash // a salted commitment to each document's name and SHA-256
}

// Allocation says which debts a payment settles, in place of the payment's own Settles. It applies to
// every version of the payment.
type Allocation struct {
	Of    record.ContentID
	Debts []record.ContentID // in the order in which they are paid; empty for a payment on account
}

// MaxAllocated is the maximum number of debts in an [Allocation].
const MaxAllocated = 100

func (f *fields) allocation() *Allocation {
	a := &Allocation{Of: f.ID(fieldOf)}
	f.each(fieldSettles, MaxAllocated, func(one *fields) { a.Debts = append(a.Debts, one.ID(fieldSettles)) })
	return a
}

// Adoption says that a stored transaction, in any of its versions, books a gift of an earlier network.
// It has the meaning of [Transaction.Adopts].
type Adoption struct {
	Of   record.ContentID
	Gift record.ContentID
}

// Explanation is the writer's account of a finding that no correction can undo, such as a past
// overdraft. The newest one for a finding applies.
type Explanation struct {
	Finding string // the finding's ID, which the check of the book assigns
	Reason  string
}

// Organisation names the legal entity whose accounts a book holds.
type Organisation struct {
	LegalName    string `json:"legal_name"`
	Registration string `json:"registration,omitempty"` // such as a charity number
}

// Organisation returns the book's newest [Organisation] note, or the zero value.
func (v *Book) Organisation() (o Organisation) {
	for _, note := range v.Notes() {
		if newer, ok := note.(*Organisation); ok {
			o = *newer
		}
	}
	return o
}

// Template describes a recurring transaction, such as wages. The newest template with a given label
// applies.
type Template struct {
	Label     string
	Type      Type
	Moves     []Move // empty if the template is withdrawn
	Category  string
	Purpose   string
	Recipient string // a public name
}

// Plan is a budget line: the planned spending or income for a period. The newest plan for the same
// item and period applies.
type Plan struct {
	Fund         record.ContentID
	Account      *record.ContentID // the income account; nil for spending
	Category     string            // the spending category; "" covers all categories without their own plan
	Asset        Asset
	Units        int64     // 0 withdraws the plan
	Since, Until Date      // inclusive
	Motion       *Citation // the vote that adopted it; optional
}

// Rate is the exchange rate between two assets on a day.
type Rate struct {
	Date     Date
	Of, In   Asset
	Quantity string // amount of In per one Of, as a decimal such as 0.9215
	Source   string // who published the rate, such as a central bank
}

// Value returns the rate as a number, or nil if it is not a positive decimal.
func (r *Rate) Value() *big.Rat {
	value, ok := new(big.Rat).SetString(r.Quantity)
	if !ok || !decimal.MatchString(r.Quantity) || value.Sign() == 0 {
		return nil
	}
	return value
}

// Moment is a local wall-clock time in the form YYYY-MM-DD HH:MM. Moments compare correctly as
// strings.
type Moment string

// ParseMoment parses a Moment.
func ParseMoment(text string) (Moment, error) {
	const layout = "2006-01-02 15:04"
	t, err := time.Parse(layout, strings.TrimSpace(text))
	if err != nil || t.Year() < 1 {
		return "", fmt.Errorf("%q is not a time: want YYYY-MM-DD HH:MM, such as 2027-01-12 10:00", record.Shorten(text))
	}
	return Moment(t.Format(layout)), nil
}

// Booking reserves a resource for a holder, or cancels a reservation.
type Booking struct {
	Cancels      *record.ContentID // the booking to cancel; the other fields are then empty
	Holder       record.ContentID  // an account
	Since, Until Moment
	What         string // which resource, if there are several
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
	case ActionAttach:
		attachment := &Attachment{f.ID(fieldOf), f.commits()}
		if len(attachment.Commits) == 0 {
			f.Bad("an attachment requires a commitment")
		}
		return attachment
	case ActionYear:
		start, err := ParseYearStart(f.Text(fieldBegins, MaxName, true))
		if err != nil {
			f.Bad("%v", err)
		}
		return &start
	case ActionOrganisation:
		return &Organisation{f.Text(fieldLabel, MaxLabel, true), f.Text(fieldRegistration, MaxName, false)}
	case ActionPayout:
		return &Payout{f.ID(fieldFund), int(f.Number(fieldPayout, 0, MaxPayoutDays, nil))}
	case ActionCleared:
		return &Cleared{f.ID(fieldAccount), f.ID(fieldOf), f.date(fieldDate, false)}
	case ActionHeld:
		return f.held()
	case ActionAllocate:
		return f.allocation()
	case ActionAdopted:
		return &Adoption{Of: f.ID(fieldOf), Gift: f.ID(fieldAdopts)}
	case ActionExplain:
		return &Explanation{f.Text(fieldRef, MaxName, true), f.Text(fieldReason, MaxLabel, true)}
	case ActionCite:
		return &Cited{f.ID(fieldOf), f.citation()}
	case ActionCompare:
		return &OpeningCompared{f.ID(fieldOf)}
	case ActionTemplate:
		t := &Template{Label: f.Text(fieldLabel, MaxName, true), Type: typeOf(f.Text(fieldType, MaxName, false)), Moves: f.moves(),
			Category: f.Text(fieldCategory, MaxLabel, false), Purpose: f.Text(fieldPurpose, MaxLabel, false), Recipient: f.Text(fieldRecipient, MaxLabel, false)}
		if len(t.Moves) > 0 && !slices.Contains([]Type{Donation, Payment, Fee, Transfer}, t.Type) {
			f.Bad("a template must be of type %s, %s, %s or %s", Donation, Payment, Fee, Transfer)
		}
		return t
	case ActionPlan:
		p := &Plan{Fund: f.ID(fieldFund), Account: f.optional(fieldAccount), Category: f.Text(fieldCategory, MaxLabel, false), Asset: f.asset(),
			Units: f.Number(fieldAmount, 0, MaxUnits, nil), Since: f.date(fieldSince, true), Until: f.date(fieldUntil, true), Motion: f.lenientCitation()}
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
			f.Bad("a rate must be a positive decimal number between two different assets")
		}
		return r
	}
	f.Bad("unknown note %q", record.Shorten(string(a)))
	return nil
}

// noteFields returns the action and fields for a note's body. The action is "" if body is not a
// note.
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
	case *Attachment:
		return ActionAttach, p.id(fieldOf, &b.Of).list(fieldCommits, texts(b.Commits, ledger.Hash.String))
	case *YearStart:
		return ActionYear, p.text(fieldBegins, b.String())
	case *Organisation:
		return ActionOrganisation, p.text(fieldLabel, b.LegalName).text(fieldRegistration, b.Registration)
	case *Payout:
		return ActionPayout, p.id(fieldFund, &b.Fund).number(fieldPayout, int64(b.Days))
	case *Cleared:
		return ActionCleared, p.id(fieldAccount, &b.Account).id(fieldOf, &b.Of).text(fieldDate, b.Date.String())
	case *Held:
		return ActionHeld, p.held(b)
	case *Allocation:
		return ActionAllocate, p.id(fieldOf, &b.Of).list(fieldSettles, texts(b.Debts, record.ContentID.String))
	case *Adoption:
		return ActionAdopted, p.id(fieldOf, &b.Of).id(fieldAdopts, &b.Gift)
	case *Explanation:
		return ActionExplain, p.text(fieldRef, b.Finding).text(fieldReason, b.Reason)
	case *Cited:
		return ActionCite, p.id(fieldOf, &b.Of).citation(&b.Motion)
	case *OpeningCompared:
		return ActionCompare, p.id(fieldOf, &b.Of)
	case *Template:
		return ActionTemplate, p.text(fieldLabel, b.Label).text(fieldType, string(b.Type)).moves(b.Moves).text(fieldCategory, b.Category).text(fieldPurpose, b.Purpose).text(fieldRecipient, b.Recipient)
	case *Plan:
		return ActionPlan, p.id(fieldFund, &b.Fund).id(fieldAccount, b.Account).text(fieldCategory, b.Category).text(fieldAsset, string(b.Asset)).
			number(fieldAmount, b.Units).text(fieldSince, b.Since.String()).text(fieldUntil, b.Until.String()).citation(b.Motion)
	case *Rate:
		return ActionRate, p.text(fieldDate, b.Date.String()).text(fieldAsset, string(b.Of)).text(fieldIn, string(b.In)).text(fieldRate, b.Quantity).text(fieldSource, b.Source)
	}
	return "", p
}

// Notes yields the content ID and body of each of the writer's notes in log order, starting with
// those of the book's predecessors.
func (v *Book) Notes() iter.Seq2[record.ContentID, any] {
	return func(yield func(record.ContentID, any) bool) {
		for n := range v.allNotes() {
			if !yield(n.id, n.body) {
				return
			}
		}
	}
}

// lineage returns the book's predecessors, oldest first, and then the book itself.
func (v *Book) lineage() []record.ContentID {
	all := append([]record.ContentID{v.ID}, v.Predecessors()...)
	slices.Reverse(all)
	return all
}

// notesOf yields the event indexes of the notes that a book's writer wrote on it.
func (v *Book) notesOf(id record.ContentID) iter.Seq[uint32] {
	b := v.books
	writer := b.g.Origin(b.events[b.books[id].creates[0]].id)
	return func(yield func(uint32) bool) {
		for _, i := range b.notes[id] {
			if e := &b.events[i]; b.g.Origin(e.id) == writer && v.domain.Counts(e.id) && !yield(i) {
				return
			}
		}
	}
}
