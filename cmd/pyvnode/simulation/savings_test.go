//go:build unix

package simulation

import "fmt"

// savingsBalance is the bank's closing balance of every savings account.
const savingsBalance = 730.0

// savingsAccount is the model of an account whose only statement has been reconciled.
type savingsAccount struct {
	agrees   bool // the annual report has the bank's balance
	misdated bool // an entry is in a later year than its payment
}

// reconcile opens a savings account, and reconciles it at the end of 2025. The treasurer has also typed
// in the payment on its statement, in the way that the argument names.
func (w *world) reconcile(args []string) {
	name := fmt.Sprintf("Savings%03d", w.next())
	ref := "P" + name
	pay := func(date string) {
		w.office.unlocked("book", "pay", book, "300.00", "--from", name, "--date", date, "--ref", ref, "--recipient", "Elm Hall", "--same-as", "none")
	}
	importStatement := func(kind, description string) {
		rows := "2025-11-20,SO,WATER BOARD,-30.00,1030.00\n" +
			fmt.Sprintf("2025-12-30,%s,%s,-300.00,730.00\n", kind, description)
		file := w.write("savings.csv", "Date,Type,Description,Amount,Balance\n"+rows)
		w.importAnswered(file, name, []string{"-30.00", "-300.00"}, "--opening")
	}
	w.office.run("book", "account", book, name, "--class", "holding", "--asset", "GBP/2")

	account := savingsAccount{agrees: true}
	switch args[0] {
	case "exact":
		pay("2025-12-30")
		importStatement("DD", "ELM HALL")
	case "cheque": // it clears weeks later
		pay("2025-12-14")
		importStatement("CHQ", "000104")
	case "next-year":
		pay("2026-01-02")
		importStatement("DD", "ELM HALL")
		account = savingsAccount{misdated: true}
	case "cancelled": // the correction stays in the old year
		importStatement("DD", "ELM HALL")
		pay("2025-12-30")
		w.office.run("book", "correct", book, ref)
	default:
		check(fmt.Errorf("unknown payment %q", args[0]))
	}

	balance := fmt.Sprintf("%.2f", savingsBalance)
	w.office.run("book", "assert", book, name, "2025-12-31", balance)
	w.savings[name] = account
	w.set(fact{kindSavings, name}, balance)
}

func (m *machine) observeSavings(got facts) {
	if len(m.w.savings) == 0 {
		return
	}
	for _, r := range reconciliationsIn(m.run(annualReport...)) {
		if _, ok := m.w.savings[r.Account]; ok {
			got.put(fact{kindSavings, r.Account}, r.Statement)
		}
	}
}
