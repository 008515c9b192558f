package books

import (
	"fmt"

	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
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

// explainRepaymentByCard replaces the error for an unknown source account, if a debt is to be paid from a card.
func (v *bookView) explainRepaymentByCard(err error, n *NewTransaction) error {
	if n.Debt != DebtRepay || n.From == "" {
		return err
	}
	for _, card := range v.accounts("", book.Payable) {
		if v.isNamed(card, n.From) {
			return problem.Refuse(problem.ClassNotFound, "no-such-account", "book an ordinary payment from the card, and pick the bill as the same money",
				"%s is a card, which the counting rules allow to pay only for spending", v.Label(card))
		}
	}
	return err
}
