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

// refundWords are the words with which banks and shops describe a refund.
var refundWords = newPhraseSet([]string{"refund", "refunded", "reversal", "returned", "chargeback", "retoure", "rücklastschrift", "ruecklastschrift", "rückbuchung", "storno", "stornering", "impayé", "rückzahlung", "rückerstattung", "erstattung", "remboursement", "terugbetaling", "teruggave", "devolución", "reembolso",
	"estorno", "rimborso", "zwrot", "återbetalning", "tilbakebetaling", "tilbagebetaling", "iade"})

// refundable is a gift or a payment that can be refunded.
type refundable struct {
	ref   string
	gift  bool
	who   string // folded for comparison
	units int64  // amount not yet refunded
}

// listSettled loads the refundable gifts and payments with their counterparties, if any line looks
// like a refund.
func (s *statement) listSettled(ctx context.Context, lines []bank.Line, p problem.Progress) error {
	if !slices.ContainsFunc(lines, func(l bank.Line) bool { return refundWords.in(&l) }) {
		return nil
	}
	return s.withParties(ctx, p, func(one *books.BookTransaction, who string) {
		if one.Reversed || one.Type != book.Donation && one.Type != book.Payment || len(one.Moves) != 1 || one.Moves[0].Asset != s.out.Asset {
			return
		}
		was := refundable{ref: one.Ref, gift: one.Type == book.Donation, units: one.Moves[0].Units}
		for _, back := range one.Refunded {
			was.units -= back.Units
		}
		if was.who = vault.Fold(who); was.who != "" {
			s.settled = append(s.settled, was)
		}
	})
}

// refund classifies a line as a refund of the latest transaction with the same counterparty and at
// least that amount. If there is none, why asks the user to decide.
func (s *statement) refund(l *bank.Line) (a Answer, why string) {
	if !refundWords.in(l) || s.isCard() {
		return a, ""
	}
	who, gift, units := vault.Fold(l.Who), l.Units < 0, max(l.Units, -l.Units)
	for i := range slices.Backward(s.settled) {
		if was := &s.settled[i]; who != "" && was.who == who && was.gift == gift && was.units >= units {
			was.units -= units
			return Answer{What: AsRefund, Settles: was.ref}, ""
		}
	}
	for _, one := range slices.Backward(s.acts) { // earlier lines of this statement
		line := &s.out.Lines[one.at]
		if was := line.Units; who != "" && vault.Fold(line.Answer.Who) == who && (was < 0) == (l.Units > 0) && max(was, -was) >= units {
			return Answer{What: AsRefund, Settles: one.post.Ref}, ""
		}
	}
	return a, "this looks like a refund. If it is, name the refunded entry by its reference in the book; otherwise say what it is"
}
