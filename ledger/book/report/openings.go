package report

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// An opening balance is a fact: on this day, this account held so much for this fund. The opening entry
// states the fact until a [book.Held] note takes over. This file reads the facts from a book, and
// openingrule.go derives the opening entries that make them true.

// Fact is a balance on a day. The zero value means that none was stated.
type Fact struct {
	Date  book.Date
	Units int64
	Noted bool // it comes from a [book.Held] note, and not from the opening entry
}

// FundOpening is the opening balance of one fund in one account.
type FundOpening struct {
	Fund record.ContentID
	Fact Fact
	// Withdrawn is the last stated balance that was withdrawn, for example because a statement
	// overrode it.
	Withdrawn Fact

	Entries []int     // the opening transactions that are not reversed
	Units   int64     // the sum of Entries
	Date    book.Date // the earliest date among Entries
	Closed  bool      // one of Entries is in a closed period

	first       Fact      // the fact as it was first stated
	firstBooked Fact      // the date and amount of its first opening entry
	firstEntry  int       // the number of its first opening entry
	oldest      book.Date // the earliest date of any opening entry, reversed or not
	cancelled   book.Date // the latest date of an opening entry that was reversed and not replaced
	// debits and credits count the Entries in each direction.
	debits  int
	credits int
}

// Repeated reports whether the fund has several opening entries in the same direction. Its stated
// balance cannot be inferred from them then.
func (f *FundOpening) Repeated() bool { return f.debits > 1 || f.credits > 1 }

// Movement is a change to a fund's balance in an account, other than by an opening entry.
type Movement struct {
	Fund     record.ContentID
	Day      book.Date
	Cleared  book.Date // 0 if it has not cleared
	Units    int64
	Imported bool
}

// Opening holds the opening balances of one account.
type Opening struct {
	Account record.ContentID
	Funds   []*FundOpening
	// Total is the balance of all funds together, according to a statement.
	Total Fact
	Rest  record.ContentID // the fund that gets the money outside the other funds' stated balances
	Noted bool             // the account has notes

	Movements []Movement // in log order; omits those after horizon

	horizon   book.Date // the latest day of any fact or opening entry, past or present
	closed    book.Date
	yearStart book.YearStart
	refuses   bool // the account cannot be overdrawn
	byFund    map[record.ContentID]*FundOpening
}

// Of returns a fund's opening balance, and adds an empty one if it has none.
func (o *Opening) Of(fund record.ContentID) *FundOpening {
	if o.byFund[fund] == nil {
		o.byFund[fund] = &FundOpening{Fund: fund}
		o.Funds = append(o.Funds, o.byFund[fund])
	}
	return o.byFund[fund]
}

// Apply updates the stated balances from a [book.Held] note.
func (o *Opening) Apply(note *book.Held) {
	o.Noted = true
	o.horizon = max(o.horizon, note.Date)
	fact := Fact{Date: note.Date, Units: note.Units, Noted: true}
	f := o.Of(note.Fund)

	switch {
	case note.Total && note.Date == 0:
		o.Total = Fact{}
	case note.Total:
		o.Total = fact
		o.Rest = note.Fund
	case note.Date == 0:
		f.Withdrawn = f.Fact
		f.Fact = Fact{}
	default:
		f.Fact = fact
		f.first = cmp.Or(f.first, fact)
	}
}

// ForwardPurpose describes the transactions that bring balances into a new network.
const ForwardPurpose = "brought forward"

// BringsForward reports whether a transaction brought balances into a new network.
func BringsForward(v *book.Book, t *book.Transaction) bool {
	reserved := t.Ref == book.OpeningRef(0) || strings.TrimRight(t.Ref, "0123456789") == book.OpeningRef(0)+"-"
	return reserved && t.Type == book.Opening && t.Purpose == ForwardPurpose && v.Forward() != nil
}

// IsImported reports whether a reference was derived from a line of a bank statement.
func IsImported(ref string) bool { return strings.HasPrefix(ref, "b-") }

// opens reports whether a transaction is an opening balance of an account. An opening entry that was
// matched with a statement's line is a deposit, and one that names a person is a single debt.
func (c *Clearing) opens(transaction int, account record.ContentID) bool {
	t := c.v.Body(transaction)
	if t.Type != book.Opening || t.Adjusts != nil {
		return false
	}
	class := c.v.Account(account).Class
	_, isDeposit := c.Date(transaction, account)
	isSingleDebt := class.Owed() && (t.Donor != "" || t.Recipient != "")
	return class.Carried() && !isDeposit && !isSingleDebt
}

// Openings returns the opening balances of the accounts that have any. It omits an account whose earlier
// entries are in a network that the book is not joined with. Each account in also is included even if it
// has no opening balance, with its movements up to at least the given day.
func (c *Clearing) Openings(also map[record.ContentID]book.Date) map[record.ContentID]*Opening {
	r := &openingReader{Clearing: c, all: map[record.ContentID]*Opening{}, yearStart: c.v.YearStart()}
	for account, day := range also {
		r.of(account).horizon = day
	}

	carried := r.readEntries()
	for note, before := range c.v.HeldNotes() {
		o := r.of(note.Account)
		// f.first should be the balance that the treasurer first stated. At this point it is the
		// amount of the fund's first opening entry. But if that entry is newer than the record of a
		// stated balance (note), the program calculated its amount. Clear f.first then, so that
		// Apply sets it from the stated balance.
		if f := o.Of(note.Fund); !f.first.Noted && f.firstEntry >= before {
			f.first = Fact{}
		}
		o.Apply(note)
	}
	for _, account := range carried {
		delete(r.all, account)
	}

	usual := r.usualFund()
	for _, o := range r.all {
		o.Rest = cmp.Or(o.Rest, usual)
		if !o.Noted {
			r.recoverFacts(o)
		}
		for _, f := range o.Funds {
			if derived := o.Total.Date != 0 && f.Fund == o.Rest; !derived && f.Entries != nil {
				f.Fact = cmp.Or(f.Fact, Fact{Date: f.Date, Units: f.Units})
			}
		}
	}
	if len(r.all) > 0 {
		r.readMovements()
	}
	return r.all
}

// openingReader holds the state of [Clearing.Openings].
type openingReader struct {
	*Clearing
	all       map[record.ContentID]*Opening
	yearStart book.YearStart
	newest    map[int]int // the last version of each transaction that was replaced, by its first version
}

func (r *openingReader) of(account record.ContentID) *Opening {
	if r.all[account] == nil {
		r.all[account] = &Opening{
			Account:   account,
			closed:    r.v.Closed(),
			yearStart: r.yearStart,
			refuses:   r.v.Account(account).Limit.Refuse,
			byFund:    map[record.ContentID]*FundOpening{},
		}
	}
	return r.all[account]
}

// eachSide calls do for both sides of each of a transaction's moves.
func eachSide(t *book.Transaction, do func(account, fund record.ContentID, units int64)) {
	for i := range t.Moves {
		m := &t.Moves[i]
		do(m.From, m.Fund, -m.Units)
		do(m.To, m.Fund, m.Units)
	}
}

// readEntries reads the opening entries, and returns the accounts whose balances were brought forward.
func (r *openingReader) readEntries() (carried []record.ContentID) {
	r.newest = map[int]int{}
	for version, first := range r.original {
		r.newest[first] = max(r.newest[first], version)
	}

	for i := range r.v.Transactions() {
		t := r.v.Body(i)
		if t.Type != book.Opening {
			continue
		}
		eachSide(t, func(account, fund record.ContentID, units int64) {
			if BringsForward(r.v, t) {
				carried = append(carried, account)
			} else if r.opens(i, account) {
				r.addEntry(r.of(account), i, fund, units)
			}
		})
	}
	return carried
}

func (r *openingReader) addEntry(o *Opening, transaction int, fund record.ContentID, units int64) {
	day := dayOf(r.v.Body(transaction))
	o.horizon = max(o.horizon, day)
	f := o.Of(fund)
	if f.oldest == 0 {
		f.first = Fact{Date: day, Units: units}
		f.firstBooked = f.first
		f.firstEntry = transaction
	}
	f.oldest = earlier(f.oldest, day)
	if r.reversedBy[transaction] != 0 {
		if r.newest[r.Original(transaction)] <= transaction {
			f.cancelled = max(f.cancelled, day)
		}
		return
	}

	f.Units += units
	f.Date = earlier(f.Date, day)
	f.Closed = f.Closed || day <= o.closed
	if n := len(f.Entries); n > 0 && f.Entries[n-1] == transaction {
		return
	}
	f.Entries = append(f.Entries, transaction)
	if units > 0 {
		f.debits++
	} else {
		f.credits++
	}
}

func (r *openingReader) readMovements() {
	for i := range r.v.Transactions() {
		if r.reversedBy[i] != 0 {
			continue
		}
		t := r.v.Body(i)
		eachSide(t, func(account, fund record.ContentID, units int64) {
			o := r.all[account]
			if o == nil || r.opens(i, account) {
				return
			}
			cleared, _ := r.Date(i, account)
			if earlier(dayOf(t), cleared) <= o.horizon {
				o.Movements = append(o.Movements, Movement{fund, dayOf(t), cleared, units, IsImported(t.Ref)})
			}
		})
	}
}

// GeneralFund is the label of the fund that a new book has.
const GeneralFund = "General"

// usualFund returns the general fund, or else the oldest unrestricted one, or else zero.
func (r *openingReader) usualFund() (usual record.ContentID) {
	for _, id := range r.v.Made() {
		if f := r.v.Fund(id); f == nil || f.Restricted || r.v.Retired(id) {
			continue
		}
		if r.v.Label(id) == GeneralFund {
			return id
		}
		usual = cmp.Or(usual, id)
	}
	return usual
}

// OldStatementPurpose is the description that release 0.6.0, which wrote no notes, gave to the opening
// entries that it added or moved.
const OldStatementPurpose = "Opening balance from the first statement"

// recoverFacts recovers the stated balances of opening entries that release 0.6.0 moved to an earlier
// date. That release adjusted one fund's amount so that the account matched the bank statement. It
// changed only the dates of the other funds' entries.
func (r *openingReader) recoverFacts(o *Opening) {
	var total Fact
	for _, f := range o.Funds {
		total.Units += f.Units
		if len(f.Entries) != 1 {
			continue
		}
		typed, moved := r.typedVersion(f.Entries[0], o.Account)
		if !moved {
			continue
		}

		total.Date = earlier(total.Date, f.Date)
		if f.Fund != o.Rest && typed.Units == f.Units && o.byFund[o.Rest] != nil {
			f.Fact = typed
		} else {
			f.Withdrawn = typed
		}
	}
	if slices.ContainsFunc(o.Funds, func(f *FundOpening) bool { return f.Fact.Date > f.Date }) {
		o.Total = total
	}
}

// typedVersion returns the date and amount that the treasurer typed for an opening entry, before
// release 0.6.0 moved the entry to an earlier date. moved is false if that release did not move it.
func (r *openingReader) typedVersion(transaction int, account record.ContentID) (typed Fact, moved bool) {
	t := r.v.Body(transaction)
	for ; t.Purpose == OldStatementPurpose; t = r.v.Body(transaction) {
		if r.Original(transaction) == transaction {
			return Fact{}, false
		}
		transaction, _ = r.v.FindID(*t.Replaces)
		moved = true
	}

	typed.Date = dayOf(t)
	eachSide(t, func(of, _ record.ContentID, units int64) {
		if of == account {
			typed.Units += units
		}
	})
	return typed, moved
}

// earlier returns the earlier of two dates, and ignores one that is zero.
func earlier(a, b book.Date) book.Date { return min(cmp.Or(a, b), cmp.Or(b, a)) }
