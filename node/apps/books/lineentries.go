package books

import (
	"context"
	"regexp"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
)

// A statement line can have several entries, such as a payout that moves two funds. They are cancelled together,
// because the bank's balance is right only with all of them, or with a line that waits again.

// ReturnsLine ends the reference of a correction that cancels the entry of a statement line. The line then
// waits again, and its next entry gets a new reference.
const ReturnsLine = "/reversed"

// lineEntryRef matches the reference of a line's entry, with its version and part. Its group is the line's.
var lineEntryRef = regexp.MustCompile(`^(b-[0-9a-f]{20})(?:[/+~]\d+)*$`)

// LineOf returns the reference of the statement line from which an entry was booked, or "" if there is none.
func LineOf(ref string) string {
	if match := lineEntryRef.FindStringSubmatch(ref); match != nil {
		return match[1]
	}
	return ""
}

// siblingReversals returns a correction like reversal for each other entry of a transaction's statement line.
func (v *bookView) siblingReversals(of *book.Posted, reversal *book.Transaction) (all []*book.Transaction) {
	line := LineOf(of.Ref)
	if line == "" {
		return nil
	}
	for i := range v.Transactions() {
		if ref := v.Body(i).Ref; ref == of.Ref || !strings.HasPrefix(ref, line) || LineOf(ref) != line {
			continue
		}
		if sibling := v.Transaction(i); !sibling.Reversed {
			t := v.reversalOf(&sibling, reversal.Purpose)
			t.Ref = v.freeRef(sibling.Ref + ReturnsLine)
			t.Date = max(t.Date, reversal.Date)
			all = append(all, t)
		}
	}
	return all
}

// wholeLine turns the reversal of one of a line's several entries into the cancellation of all of them. It
// returns any other act unchanged.
func (k *Local) wholeLine(ctx context.Context, a BookAct) (BookAct, error) {
	n := a.Post
	if n == nil || n.Type != string(book.Correction) || n.hasAmount() {
		return a, nil
	}
	err := k.view(ctx, a.Book, nil, func(v *bookView) error {
		of, err := v.findTransaction(n.Target)
		if err != nil || of.Reversed || v.siblingReversals(&of, v.reversalOf(&of, "")) == nil {
			return nil // The act itself reports an unknown entry.
		}
		if n.Ref != "" {
			return problem.Refuse(problem.ClassUsage, "usage", "leave the reference out",
				"the statement line of entry %s has several entries, which are cancelled together", of.Ref)
		}

		a.Post = nil
		a.Correct = &NewCorrection{Ref: of.Ref, Reason: n.Purpose, Cancel: true}
		if n.Date != "" {
			a.cancelOn, err = readDate(n.Date)
		}
		return err
	})
	return a, err
}
