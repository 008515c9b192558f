package book

import (
	"iter"
	"sort"

	"pyvnode/ledger/record"
)

// Held is a note that says what an account held on a day. It keeps the fact behind an opening balance
// when the opening entry is moved back to make room for earlier entries. The newest note for an
// account and a fund applies, and so does the account's newest total.
type Held struct {
	Account record.ContentID
	Fund    record.ContentID
	Date    Date  // 0 withdraws the earlier note
	Units   int64 // with the book's sign convention
	// Total means that Units covers all funds, as a bank statement's balance does. The part of Units
	// that the other funds do not hold then belongs to Fund.
	Total bool
}

// HeldNotes yields the [Held] notes in log order, each with the number of transactions that precede it.
// It omits those that name an unknown account or fund, or that a former writer wrote after a takeover.
func (v *Book) HeldNotes() iter.Seq2[*Held, int] {
	return func(yield func(*Held, int) bool) {
		for position, note := range v.placedNotes() {
			h, ok := note.(*Held)
			if !ok || position == afterTakeover || v.Account(h.Account) == nil || v.Fund(h.Fund) == nil {
				continue
			}
			before := sort.Search(len(v.journal), func(i int) bool { return v.journal[i].event > position })
			if !yield(h, before) {
				return
			}
		}
	}
}

func (f *fields) held() *Held {
	return &Held{
		Account: f.ID(fieldAccount),
		Fund:    f.ID(fieldFund),
		Date:    f.date(fieldDate, false),
		Units:   f.Number(fieldAmount, -MaxUnits, MaxUnits, nil),
		Total:   f.Flag(fieldTotal),
	}
}

func (p payload) held(h *Held) payload {
	return p.id(fieldAccount, &h.Account).id(fieldFund, &h.Fund).
		text(fieldDate, h.Date.String()).number(fieldAmount, h.Units).flag(fieldTotal, h.Total)
}
