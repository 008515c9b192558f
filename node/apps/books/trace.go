package books

import (
	"context"
	"slices"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// TraceQuestion selects a transaction by its reference.
type TraceQuestion struct {
	BookQuestion
	Ref string `json:"ref"`
}

// BookTrace shows where a transaction's money went, or where it came from.
type BookTrace struct {
	BookName
	UpTo   records.Place `json:"up_to"` // a later correction can change the allocation
	Ref    string        `json:"ref"`
	Used   []BookPart    `json:"used"`             // the payments that it funded
	Taken  []BookPart    `json:"taken"`            // the incoming amounts that funded it
	Left   []BookPart    `json:"left"`             // the unspent remainder, by fund
	Undone string        `json:"undone,omitempty"` // why there is no trace: it was corrected, or is a correction
	Payout *PayoutStatus `json:"payout,omitempty"` // for money that is used up, or has a deadline

	Warnings []string `json:"warnings,omitempty"` // reasons to doubt the book, from its check
}

// BookPart is a slice of a traced amount.
type BookPart struct {
	// These fields describe the other transaction. Ref is empty if the slice is unspent or not yet
	// covered.
	Ref      string         `json:"ref,omitempty"`
	Date     book.Date      `json:"date,omitempty"`
	Type     book.Type      `json:"type,omitempty"`
	Category string         `json:"category,omitempty"`
	Purpose  string         `json:"purpose,omitempty"`
	Motion   *book.Citation `json:"motion,omitempty"`

	Fund   string     `json:"fund"`
	Asset  book.Asset `json:"asset"`
	Amount string     `json:"amount"`
	Units  int64      `json:"units"`
	Moved  bool       `json:"moved,omitempty"` // moved to another fund rather than spent
}

// Trace implements [Books].
func (k *Local) Trace(ctx context.Context, q TraceQuestion, p problem.Progress) (out *BookTrace, err error) {
	err = k.unjoinedIf(q.Unjoined).view(ctx, q.Book, p, func(v *bookView) error {
		of, ok := v.Find(q.Ref)
		if !ok {
			return problem.Refuse(problem.ClassNotFound, "no-such-transaction", v.See("transactions"), "the book has no transaction %q", record.Shorten(q.Ref)).
				Try(problem.ShowTransactions, v.Short())
		}
		out = &BookTrace{BookName: v.BookName, UpTo: records.Place(v.Newest()), Ref: q.Ref, Used: []BookPart{}, Taken: []BookPart{}, Left: []BookPart{}}
		switch t := v.Transaction(of); {
		case t.Reversed:
			out.Undone = "it was corrected, so it and its correction are left out"
		case t.Type == book.Correction:
			out.Undone = "it is a correction, so it and what it corrects are left out"
		case !slices.ContainsFunc(t.Moves, func(m book.Move) bool {
			return v.Account(m.From).Class == book.Holding || v.Account(m.To).Class == book.Holding
		}):
			out.Undone = "it moved no money: that was paid before, or is still owed"
		}
		trace := v.Payouts().Trace()
		for i := range trace.Slices {
			s, from := &trace.Slices[i], sourceOf(trace, i)
			if from == of {
				out.Used = append(out.Used, v.toPart(s.Transaction, s))
			}
			if s.Transaction == of {
				out.Taken = append(out.Taken, v.toPart(from, s))
			}
		}
		for _, r := range trace.Rests {
			if c := &trace.Credits[r.Credit]; c.Transaction == of {
				out.Left = append(out.Left, v.restToPart(c, r))
			}
		}
		out.Payout = v.payoutStatuses(trace, book.DateOf(time.Now()))[of]
		return nil
	})
	return out, err
}

// addTraces fills in Used and Left of the transactions. Their numbers must be in ascending order.
func (v *bookView) addTraces(all []BookTransaction, numbers []int) {
	trace := v.Payouts().Trace()
	for i := range trace.Slices {
		if at, ok := slices.BinarySearch(numbers, sourceOf(trace, i)); ok {
			all[at].Used = append(all[at].Used, v.toPart(trace.Slices[i].Transaction, &trace.Slices[i]))
		}
	}
	for _, r := range trace.Rests {
		c := &trace.Credits[r.Credit]
		if at, ok := slices.BinarySearch(numbers, c.Transaction); ok {
			all[at].Left = append(all[at].Left, v.restToPart(c, r))
		}
	}
	statuses := v.payoutStatuses(trace, book.DateOf(time.Now()))
	for at, number := range numbers {
		all[at].Payout = statuses[number]
	}
}

// sourceOf returns the number of the transaction that funded a slice, or -1 if the slice is not yet
// covered.
func sourceOf(t *book.Trace, slice int) int {
	if credit := t.Slices[slice].Credit; credit >= 0 {
		return t.Credits[credit].Transaction
	}
	return -1
}

// toPart converts a slice to its API form. Other is the number of the transaction at its other end,
// or -1 if there is none yet.
func (v *bookView) toPart(other int, s *book.Slice) BookPart {
	p := BookPart{Fund: v.Label(s.Fund), Asset: s.Asset, Amount: s.Asset.Text(s.Units), Units: s.Units, Moved: s.Moved}
	if other >= 0 {
		t := v.Transaction(other)
		p.Ref, p.Date, p.Type, p.Category, p.Purpose = t.Ref, t.Date, t.Type, t.Category, t.Purpose
		p.Motion = v.citationOf(&t)
	}
	return p
}

func (v *bookView) restToPart(c *book.Credit, r book.Rest) BookPart {
	return BookPart{Fund: v.Label(r.Fund), Asset: c.Asset, Amount: c.Asset.Text(r.Units), Units: r.Units}
}
