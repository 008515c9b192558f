package books

import (
	"fmt"

	"pyvnode/ledger/book"
)

// CardOverpaidWarning returns the warning for a fund that pays other funds' debts on a card.
func CardOverpaidWarning(card, fund string) string {
	return fmt.Sprintf("%s pays more than it owes on %s, where other funds owe money too. Each fund should pay its own share", fund, card)
}

// cardBillWarnings warns if a payment to a card takes more from a fund than the fund owes there,
// while another fund owes money on the card.
func (v *bookView) cardBillWarnings(t *book.Transaction) []string {
	if t.Type != book.Payment || len(t.Moves) != 1 {
		return nil
	}
	m := t.Moves[0]
	if a := v.Account(m.To); a == nil || a.Class != book.Payable || -v.Balance(m.To, m.Fund).Units >= m.Units {
		return nil
	}

	for fund := range v.Funds() {
		if fund != m.Fund && v.Balance(m.To, fund).Units < 0 {
			return []string{CardOverpaidWarning(v.Label(m.To), v.Label(m.Fund))}
		}
	}
	return nil
}
