package book

import "pyvnode/ledger/record"

const fieldAmends = "amends"

// Amendment describes a whole correction to its approver. A correction consists of several
// transactions, and only those above the approval limit are proposed. No verdict depends on it.
type Amendment struct {
	Of     record.ContentID // the transaction that is corrected
	Reason string

	// The values of the replacement. Moves is empty if the transaction is cancelled.
	Date     Date // the day on which the money moved
	Moves    []Move
	Category string
	Purpose  string
}

// lenientAmendment returns nil for an invalid field, because older releases do not read it.
func (f *fields) lenientAmendment() *Amendment {
	if !f.Has(fieldAmends) {
		return nil
	}
	sub := newFields(f.Dict).sub(fieldAmends)
	a := &Amendment{
		Of:       sub.ID(fieldOf),
		Reason:   sub.Text(fieldReason, MaxText, false),
		Date:     sub.date(fieldDate, false),
		Moves:    sub.moves(),
		Category: sub.Text(fieldCategory, MaxLabel, false),
		Purpose:  sub.Text(fieldPurpose, MaxText, false),
	}
	if sub.Why != "" {
		return nil
	}
	return a
}

func (p payload) amendment(a *Amendment) payload {
	if a == nil {
		return p
	}
	return p.part(fieldAmends, newPayload().id(fieldOf, &a.Of).text(fieldReason, a.Reason).
		text(fieldDate, a.Date.String()).moves(a.Moves).text(fieldCategory, a.Category).text(fieldPurpose, a.Purpose))
}
