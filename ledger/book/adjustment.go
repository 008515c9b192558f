package book

import (
	"slices"

	"pyvnode/ledger/record"
)

// Adjustment is a correction or refund of a transaction in an earlier network.
//
// No verdict may depend on another network's ledger, so the record is an [Opening] that makes the same
// changes through an equity account. Every release counts that alike, with the usual limits and
// approvals. A joined book shows the adjustment in its place.
type Adjustment struct {
	Type   Type // [Correction] or [Refund]
	Target record.ContentID
	Moves  []Move // empty for a correction
}

// lenientAdjustment returns nil for an invalid adjustment, because earlier releases ignore the field.
func (f *fields) lenientAdjustment(of Type) *Adjustment {
	if of != Opening || !f.Has(fieldAdjusts) {
		return nil
	}
	sub := newFields(f.Dict).sub(fieldAdjusts)
	a := &Adjustment{typeOf(sub.Text(fieldType, MaxName, true)), sub.ID(fieldTarget), sub.moves()}
	if sub.shape(a.Type, a.Moves, &a.Target); sub.Why != "" {
		return nil
	}
	return a
}

func (p payload) adjustment(a *Adjustment) payload {
	if a == nil {
		return p
	}
	return p.part(fieldAdjusts, newPayload().text(fieldType, string(a.Type)).id(fieldTarget, &a.Target).moves(a.Moves))
}

// Adjust returns the body to write for an event. That is an [Adjustment] for a transaction or proposal
// whose target is in an earlier network, and otherwise body itself. The function equity selects an
// asset's equity account.
func (v *Book) Adjust(body any, equity func(Asset) (record.ContentID, error)) (_ any, err error) {
	switch b := body.(type) {
	case *Transaction:
		if a := v.adjustment(b.Type, b.Target, b.Moves); a != nil {
			t := *b
			t.Type, t.Target, t.Adjusts = Opening, nil, a
			t.Moves, err = v.throughEquity(a, equity)
			return &t, err
		}
	case *Proposal:
		if a := v.adjustment(b.Type, b.Target, b.Moves); a != nil {
			p := *b
			p.Type, p.Target, p.Adjusts = Opening, nil, a
			p.Moves, err = v.throughEquity(a, equity)
			return &p, err
		}
	}
	return body, nil
}

// adjustment returns nil unless the target is in an earlier network, and the accounts suit it.
func (v *Book) adjustment(t Type, target *record.ContentID, moves []Move) *Adjustment {
	if target == nil || !v.canAdjust(t, *target, moves, v.offset()) {
		return nil
	}
	return &Adjustment{t, *target, moves}
}

// canAdjust checks an adjustment's references. Events of earlier networks have positions below offset.
func (s *state) canAdjust(t Type, target record.ContentID, moves []Move, offset uint32) bool {
	of := s.posting(target)
	return of != nil && of.event < offset && of.Type != Correction && !s.checkReferences(t, moves, &target).refused()
}

func (a *Adjustment) transaction() *Transaction {
	return &Transaction{Type: a.Type, Target: &a.Target, Moves: a.Moves}
}

// throughEquity returns the moves of an opening that has the adjustment's effect.
func (s *state) throughEquity(a *Adjustment, equity func(Asset) (record.ContentID, error)) (moves []Move, err error) {
	for _, c := range slices.Clone(s.effect(a.transaction()).changes) {
		through, err := equity(c.account.Asset)
		switch {
		case err != nil:
			return nil, err
		case c.Account == through: // The other moves already add up to this account's change.
		case c.units > 0:
			moves = append(moves, Move{through, c.Account, c.Fund, c.units})
		case c.units < 0:
			moves = append(moves, Move{c.Account, through, c.Fund, -c.units})
		}
	}
	return moves, nil
}

// describes reports whether an adjustment has exactly the effect of its record's moves. The ledger
// does not check that, so a writer could claim anything.
func (s *state) describes(a *Adjustment, moves []Move, offset uint32) bool {
	if a == nil || !s.canAdjust(a.Type, a.Target, a.Moves, offset) {
		return false
	}
	rest := s.effect(a.transaction())
	for _, m := range moves {
		rest.change(nil, Cell{m.From, m.Fund}, m.Units)
		rest.change(nil, Cell{m.To, m.Fund}, -m.Units)
	}
	return !slices.ContainsFunc(rest.changes, func(c change) bool { return c.units != 0 })
}

// resolve is the inverse of [Book.Adjust].
func (s *state) resolve(body any, offset uint32) any {
	switch b := body.(type) {
	case *Transaction:
		if a := b.Adjusts; s.describes(a, b.Moves, offset) {
			t := *b
			t.Type, t.Target, t.Moves, t.Adjusts = a.Type, &a.Target, a.Moves, nil
			return &t
		}
	case *Proposal:
		if a := b.Adjusts; s.describes(a, b.Moves, offset) {
			p := *b
			p.Type, p.Target, p.Moves, p.Adjusts = a.Type, &a.Target, a.Moves, nil
			return &p
		}
	}
	return body
}

// applyAdjustments replaces the adjustments of a joined state by what they stand for, and marks their
// targets. One that the rules would refuse, such as a second refund, stays an opening with Adjusts set.
func (s *state) applyAdjustments(offset uint32) {
	retired := s.retired
	// The ledger accepted the moves, so none of their accounts was retired at the time.
	s.retired = nil
	defer func() { s.retired = retired }()

	for id, p := range s.proposed {
		s.proposed[id] = s.resolve(p, offset).(*Proposal)
	}
	for i := range s.journal {
		switch p := &s.journal[i]; {
		case p.event < offset:
		case p.Adjusts != nil:
			t := s.resolve(p.Transaction, offset).(*Transaction)
			if t.Adjusts != nil {
				continue // The adjustment could not be resolved.
			}
			if t.Type == Correction && (p.reversed || t.Date < s.posting(*t.Target).Date) {
				continue // A correction cannot be reversed itself, or be dated before its target.
			}
			if w := s.effect(t); !s.judgeTarget(t, w).refused() {
				p.Transaction = t
				s.undo(t, w)
			}
		case p.Type == Correction:
			if of := s.posting(*p.Target); of.Type == Refund && s.posting(*of.Target).event < offset {
				s.addRefunded(*of.Target, s.effect(p.Transaction))
			}
		}
	}
}
