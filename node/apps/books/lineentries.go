package books

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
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

// siblings returns the entries that are cancelled with a transaction: the others of its statement line, or
// the credit notes of a typed payment. A credit note has none, because no bank balance depends on it.
func (v *bookView) siblings(of *book.Posted) (all []book.Posted) {
	line := LineOf(of.Ref)
	if !slices.ContainsFunc(of.Moves, v.movesMoney) {
		return nil
	}
	if line == "" {
		return v.typedCreditNotes(of)
	}
	for i := range v.Transactions() {
		if ref := v.Body(i).Ref; ref == of.Ref || !strings.HasPrefix(ref, line) || LineOf(ref) != line {
			continue
		}
		if sibling := v.Transaction(i); !sibling.Reversed {
			all = append(all, sibling)
		}
	}
	return all
}

// hasStatements reports whether an account is a bank account, a cash box or a card.
func (v *bookView) hasStatements(account record.ContentID) bool {
	class := v.Account(account).Class
	return class == book.Holding || class == book.Payable
}

// movesMoney reports whether a posting changes an account that has statements.
func (v *bookView) movesMoney(m book.Move) bool {
	return v.hasStatements(m.From) || v.hasStatements(m.To)
}

// siblingReversals returns a correction like reversal for each of a transaction's siblings.
func (v *bookView) siblingReversals(of *book.Posted, reversal *book.Transaction) (all []*book.Transaction) {
	for _, sibling := range v.siblings(of) {
		t := v.reversalOf(&sibling, reversal.Purpose)
		if LineOf(sibling.Ref) != "" {
			t.Ref = v.freeRef(sibling.Ref + ReturnsLine)
		}
		t.Date = max(t.Date, reversal.Date)
		all = append(all, t)
	}
	return all
}

// refusePartialAmendment refuses to change the amount, or the bank account or card, of one of a line's
// several entries. They would no longer add up to the line. Only a transfer can get another date: see
// [bookView.moveSiblings].
func (v *bookView) refusePartialAmendment(of *book.Posted, replacement *book.Transaction) error {
	keepsAccount := func(was, now record.ContentID) bool {
		return was == now || (!v.hasStatements(was) && !v.hasStatements(now))
	}
	keepsMoney := func(was, now book.Move) bool {
		return was.Units == now.Units && keepsAccount(was.From, now.From) && keepsAccount(was.To, now.To)
	}
	keepsDay := dayOf(of.Transaction) == dayOf(replacement)
	keepsLine := slices.EqualFunc(of.Moves, replacement.Moves, keepsMoney) && (keepsDay || of.Type == book.Transfer)
	if !keepsLine && LineOf(of.Ref) != "" && v.siblings(of) != nil {
		return problem.Refuse(problem.ClassFailure, "part-of-line", "cancel it, and answer the line again",
			"entry %s is one of several that add up to a statement line, so its date, amount and bank account cannot change alone", of.Ref)
	}
	return nil
}

// moveSiblings gives the other entries of a statement line the new date of one of its transfers. A transfer
// is on two statements, whose dates may lie in different years.
func (v *bookView) moveSiblings(c *correction) error {
	day := dayOf(c.replacement)
	if c.of.Type != book.Transfer || LineOf(c.of.Ref) == "" || day == dayOf(c.of.Transaction) {
		return nil
	}
	for _, sibling := range v.siblings(&c.of) {
		if dayOf(sibling.Transaction) == day {
			continue
		}
		reversal := v.reversalOf(&sibling, c.reversal.Purpose)
		reversal.Date = max(reversal.Date, c.reversal.Date)
		replacement, err := v.replacement(&sibling, &NewCorrection{Date: day.String()}, reversal.Date)
		if err != nil {
			return err
		}
		c.moved = append(c.moved, reversal, replacement)
		c.redatedRefs = append(c.redatedRefs, sibling.Ref)
	}
	return nil
}

// dateReturnedLine dates the entry of a statement line that was cancelled, and is booked again. No day may count
// both entries, and a closed period's figures must stay as they are.
func (v *bookView) dateReturnedLine(t *book.Transaction) {
	if LineOf(t.Ref) == "" {
		return
	}
	whole, _, _ := strings.Cut(t.Ref, "+")
	number, ok := v.Find(previousVersion(whole) + ReturnsLine)
	if !ok {
		return
	}

	cancellation := v.Transaction(number)
	if day := CorrectionDate(max(t.Date, cancellation.Date), v.Closed(), v.YearStart()); day != t.Date {
		t.Replaces = &cancellation.ID // Without this link, the rules ignore Happened.
		t.Happened = t.Date
		t.Date = day
	}
}

// nameFrom is like [bookView.earlierRefs], but stops where a statement line got a new name: when it was answered
// again, or replaced by a typed entry that names somebody.
func (v *bookView) nameFrom(t *book.Transaction) (refs []string) {
	party := cmp.Or(t.Donor, t.Recipient)
	for earlier := range v.replaced(t.Replaces) {
		hasNewName := party != cmp.Or(earlier.Donor, earlier.Recipient) || v.hasRef(earlier.Ref+ReturnsLine)
		if hasNewName && LineOf(earlier.Ref) != "" {
			break
		}
		refs = append(refs, earlier.Ref)
	}
	return refs
}

// wholeLine turns the reversal of an entry that has siblings into the cancellation of all of them. It
// returns any other act unchanged.
func (k *Local) wholeLine(ctx context.Context, a BookAct) (BookAct, error) {
	n := a.Post
	if n == nil || (n.Type != string(book.Correction) && n.Proposal == "") || n.hasAmount() {
		return a, nil
	}
	err := k.view(ctx, a.Book, nil, func(v *bookView) error {
		of, err := v.findTransaction(v.reversedBy(n))
		if err != nil || of.Reversed {
			return nil // The act itself reports an unknown entry.
		}
		if err := v.checkLineReversal(n, &of); err != nil || v.siblings(&of) == nil {
			return err
		}
		a.Post = nil
		a.Correct = &NewCorrection{Ref: of.Ref, Reason: n.Purpose, Cancel: true}
		return nil
	})
	return a, err
}

// checkLineReversal refuses a reference or a date for the reversal of a line's entry, unless it is the default.
// The line waits again only with that reference, and any other date would count its money twice for a while.
// A typed entry may have both, unless it has credit notes.
func (v *bookView) checkLineReversal(n *NewTransaction, of *book.Posted) error {
	day := CorrectionDate(of.Date, v.Closed(), v.YearStart())
	given, _ := readDate(n.Date) // An invalid date differs too.
	switch {
	case n.Ref == "" && (n.Date == "" || given == day):
		return nil
	case LineOf(of.Ref) == "":
		return v.refuseLoneReversal(of)
	case n.Ref != "" && n.Ref != of.Ref+ReturnsLine:
		return problem.Refuse(problem.ClassUsage, "usage", "leave the reference out",
			"entry %s came from a statement line, so its reversal gets a reference that makes the line wait again", of.Ref)
	case n.Date != "" && given != day:
		return problem.Refuse(problem.ClassUsage, "usage", "leave the date out; if the money came back later, book that as a refund",
			"entry %s came from a statement line, so it is cancelled on %v, where that line is booked again", of.Ref, day)
	}
	return nil
}

// reversedBy returns the reference of the entry that a request or its approved proposal reverses, or "".
func (v *bookView) reversedBy(n *NewTransaction) string {
	if n.Proposal == "" {
		return n.Target
	}
	if p, err := v.unusedApproval(n.Proposal); err == nil && p.Type == book.Correction {
		return v.refOf(p.Target)
	}
	return ""
}
