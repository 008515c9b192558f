package treasury

import (
	"context"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
)

// returned is what banks and shops write beside money that goes back.
var returned = []string{"refund", "refunded", "reversal", "returned", "chargeback", "retoure", "rückzahlung", "rückerstattung", "erstattung", "remboursement", "terugbetaling", "teruggave", "devolución", "reembolso",
	"estorno", "rimborso", "zwrot", "återbetalning", "tilbakebetaling", "tilbagebetaling", "iade"}

// settled is a gift or a payment that can be given back.
type settled struct {
	ref   string
	gift  bool
	who   string // as names are compared
	units int64  // that can still be given back
}

// listSettled lists gifts and payments with whom they were of, if a line says that money goes back.
func (s *statement) listSettled(ctx context.Context, lines []bank.Line, p problem.Progress) error {
	if !slices.ContainsFunc(lines, func(l bank.Line) bool { return l.Says(returned...) }) {
		return nil
	}
	names := map[string]string{}
	for e, err := range s.entriesOf(s.balance) {
		if err != nil {
			return err
		}
		names[e.ID.String()] = e.Person.Name
	}
	return s.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: s.in.BookQuestion}, p, func(one *books.BookTransaction) error {
		if one.Reversed || one.Type != book.Donation && one.Type != book.Payment || len(one.Moves) != 1 || one.Moves[0].Asset != s.out.Asset {
			return nil
		}
		was, who := settled{ref: one.Ref, gift: one.Type == book.Donation, units: one.Moves[0].Units}, one.Recipient
		if was.gift {
			who = one.Donor
		}
		if names[who] != "" {
			who = names[who]
		}
		for _, back := range one.Refunded {
			was.units -= back.Units
		}
		if was.who = vault.Fold(who); was.who != "" {
			s.settled = append(s.settled, was)
		}
		return nil
	})
}

// refund says what a line gives back: the newest transaction with the same person that was as much. Why asks what it is, if there is none.
func (s *statement) refund(l *bank.Line) (a Answer, why string) {
	if !l.Says(returned...) || s.isCard() {
		return a, ""
	}
	who, gift, units := vault.Fold(l.Who), l.Units < 0, max(l.Units, -l.Units)
	for i := range slices.Backward(s.settled) {
		if was := &s.settled[i]; who != "" && was.who == who && was.gift == gift && was.units >= units {
			was.units -= units
			return Answer{What: AsRefund, Settles: was.ref}, ""
		}
	}
	for _, one := range slices.Backward(s.acts) { // of the same statement
		line := &s.out.Lines[one.at]
		if was := line.Units; who != "" && vault.Fold(line.Answer.Who) == who && (was < 0) == (l.Units > 0) && max(was, -was) >= units {
			return Answer{What: AsRefund, Settles: one.act.Post.Ref}, ""
		}
	}
	return a, "this looks like a refund. If it is, name the refunded entry by its reference in the book; otherwise say what it is"
}
