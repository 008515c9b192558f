package treasury_test

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
)

// This file invents what happened to a charity in the months around a year end, and adds up the true
// figures without any of the product's code. debtmodel_test.go enters those facts into a book.

const (
	firstMonth  = book.Date(20240901)
	modelMonths = 6
	modelYear   = book.Date(20241231)
	startCents  = 2_000_000 // of General, and of Roof
)

// trueDebt is a bill or an invoice.
type trueDebt struct {
	ref, who, category string // an invoice has no category
	date               book.Date
	cents              int64
	open               int64  // negative while a refund is due
	typedCategory      string // differs from category if the year end corrects it
}

// creditNote reduces a bill or an invoice.
type creditNote struct {
	ref   string
	of    *trueDebt
	date  book.Date
	cents int64
}

// trueLine is a line of a statement, with the treasurer's answer.
type trueLine struct {
	account   string
	date      book.Date
	cents     int64
	who, text string
	answer    []model.Answer // nil for a fee or a payout, whose suggestion must be right
	corrected *model.Answer  // the truth, if the answer is a mistake
}

// trueMonth holds the facts of a month.
type trueMonth struct {
	first, last book.Date
	debts       []*trueDebt
	credits     []creditNote
	lines       []*trueLine
	bank        string // the statements
	stripe      string
	closing     int64 // at the bank
}

// figure identifies an amount in an annual report.
type figure struct {
	year         int
	basis, label string
	restricted   bool
}

// debtHistory holds a model book's events, and the figures that follow from them.
type debtHistory struct {
	random *rand.Rand
	months []*trueMonth
	debts  []*trueDebt
	refund map[*trueDebt]string // the credit note whose refund is due

	held    map[string]int64    // by account and fund
	figures map[figure]int64    // income and spending are both positive
	owed    [2]map[string]int64 // by payee, at the year end and at the end
}

var (
	modelSuppliers = []string{"Dora Finch", "Slate Roofing", "Northern Water"}
	modelCustomers = []string{"Eastgate Choir", "Lotus Yoga"}
	modelSpending  = []string{"Cleaning", "Repairs", "Utilities"}
	modelFunds     = []string{"General", "Roof"}
)

// cleanerCents is the same every month, so that the amount cannot tell the cleaner's payments apart.
const cleanerCents = 8000

func newDebtHistory(seed uint64) *debtHistory {
	h := &debtHistory{
		random:  rand.New(rand.NewPCG(seed, 2<<32)),
		refund:  map[*trueDebt]string{},
		held:    map[string]int64{"Bank General": startCents, "Bank Roof": startCents},
		figures: map[figure]int64{},
	}
	balance := int64(2 * startCents)
	for i := range modelMonths {
		first := firstMonth.AddMonths(i)
		m := &trueMonth{first: first, last: first.AddMonths(1).AddDays(-1)}
		h.months = append(h.months, m)

		h.addGiftsAndPayments(m)
		for _, who := range slices.Concat(modelSuppliers, modelCustomers) {
			h.addSettlement(m, who)
		}
		h.addProviderMonth(m)
		h.addDebts(m)

		m.bank = "Date,Payee,Description,Amount,Balance"
		for _, l := range m.lines {
			if l.account == "Bank" {
				balance += l.cents
				m.bank += fmt.Sprintf("\n%v,%s,%s,%s,%s", l.date, l.who, l.text, dollars.Text(l.cents), dollars.Text(balance))
			}
		}
		m.closing = balance
		if m.last == modelYear {
			h.owed[0] = h.owedByPayee()
		}
	}
	h.owed[1] = h.owedByPayee()
	return h
}

func (h *debtHistory) chance(percent int) bool { return h.random.IntN(100) < percent }

func (h *debtHistory) amount() int64 { return 2000 + h.random.Int64N(40000) }

func (h *debtHistory) pick(from []string) string { return from[h.random.IntN(len(from))] }

// count adds an amount to the annual figures, on the given bases.
func (h *debtHistory) count(day book.Date, label, fund string, cents int64, bases ...string) {
	for _, basis := range bases {
		h.figures[figure{day.Time().Year(), basis, label, fund != "General"}] += cents
	}
}

var bothBases = []string{books.CashBasis, books.AccrualBasis}

// addBankLine adds a line on the month's next day, so that its date identifies it.
func (h *debtHistory) addBankLine(m *trueMonth, who string, cents int64, answer ...model.Answer) *trueLine {
	l := &trueLine{account: "Bank", date: m.first.AddDays(len(m.lines)), cents: cents, who: who, answer: answer}
	l.text = fmt.Sprint("REF ", h.random.IntN(9000))
	m.lines = append(m.lines, l)
	return l
}

func (h *debtHistory) addGiftsAndPayments(m *trueMonth) {
	for i, who := range []string{"Ann Reed", "Bilal Anwar"} {
		gift := model.Answer{What: model.AsGift, Account: "Gifts", Fund: modelFunds[i]}
		if h.chance(20) {
			gift.Fund = modelFunds[1-i]
		}
		l := h.addBankLine(m, who, h.amount(), gift)
		h.held["Bank "+gift.Fund] += l.cents
		h.count(l.date, "Gifts", gift.Fund, l.cents, bothBases...)
	}

	h.addPayment(m, "Hill Street Shop", h.amount(), "Repairs")
	if h.openDebts("Dora Finch") == nil && h.chance(60) { // for work that the book has no bill for
		h.addPayment(m, "Dora Finch", cleanerCents, "Cleaning")
	}
}

// addPayment adds ordinary spending, which the treasurer sometimes books wrongly.
func (h *debtHistory) addPayment(m *trueMonth, who string, cents int64, category string) {
	payment := model.Answer{What: model.AsPayment, Account: "Aid", Fund: "General", Category: category}
	l := h.addBankLine(m, who, -cents, payment)
	if m.last <= modelYear && h.chance(30) {
		payment.Fund = "Roof"
		payment.Category = h.pick(modelSpending)
		l.corrected = &payment
	}
	h.held["Bank "+payment.Fund] -= cents
	h.count(l.date, payment.Category, payment.Fund, cents, bothBases...)
}

func (h *debtHistory) openDebts(who string) (open []*trueDebt) {
	for _, d := range h.debts {
		if d.who == who && d.open > 0 {
			open = append(open, d)
		}
	}
	return open
}

// label returns the line of the annual report under which a debt counts.
func (d *trueDebt) label() string {
	if d.category == "" {
		return "Hire"
	}
	return d.category
}

// sign is that of the bank's line that settles the debt.
func (d *trueDebt) sign() int64 {
	if d.category == "" {
		return 1
	}
	return -1
}

func (d *trueDebt) answer(ref string, cents int64) model.Answer {
	account := "Bills"
	if d.category == "" {
		account = "Invoices"
	}
	return model.Answer{What: model.AsOwed, Account: account, Fund: "General", Settles: ref, Amount: dollars.Text(d.sign() * cents)}
}

// addSettlement adds at most one line for a payee: a refund, or the payment of one or several debts, of
// which the last may be paid in part.
func (h *debtHistory) addSettlement(m *trueMonth, who string) {
	var parts []model.Answer
	var total int64
	pay := func(d *trueDebt, ref string, cents int64) {
		parts = append(parts, d.answer(ref, cents))
		total += d.sign() * cents
		d.open -= cents
		h.count(m.first, d.label(), "General", cents, books.CashBasis)
	}

	at := slices.IndexFunc(h.debts, func(d *trueDebt) bool { return d.who == who && d.open < 0 })
	open := h.openDebts(who)
	switch {
	case at >= 0 && h.chance(70):
		pay(h.debts[at], h.refund[h.debts[at]], h.debts[at].open)
	case open == nil || h.chance(25):
		return
	default:
		chosen := open[:1+h.random.IntN(len(open))]
		if who != "Dora Finch" && h.chance(25) {
			chosen = open[len(open)-1:]
		}
		for i, d := range chosen {
			cents := d.open
			if i == len(chosen)-1 && cents > 500 && h.chance(30) {
				cents = 1 + h.random.Int64N(cents-1)
			}
			pay(d, d.ref, cents)
		}
	}
	h.addBankLine(m, who, total, parts...)
	h.held["Bank General"] += total
}

// addProviderMonth adds online gifts with their fees, and their payout.
func (h *debtHistory) addProviderMonth(m *trueMonth) {
	if h.chance(30) {
		return
	}

	m.stripe = exportHeadings["Stripe"]
	var gifts []*trueLine
	var payout int64
	for i := range 1 + h.random.IntN(3) {
		fund, feeLabel := "General", "Bank charges"
		if h.chance(50) {
			fund, feeLabel = "Zakat", "amil"
		}
		gift := &trueLine{account: "Stripe", date: m.first.AddDays(i), cents: h.amount(), who: h.pick([]string{"Sara Lind", "Omar Said"})}
		gift.answer = []model.Answer{{What: model.AsGift, Account: "Gifts", Fund: fund}}
		if fund == "Zakat" && h.chance(50) { // otherwise only the treasurer knows
			gift.text = "Zakat"
		}
		gifts = append(gifts, gift)

		fee := 20 + gift.cents/70
		id := fmt.Sprint(int(m.first), "_", i)
		m.stripe += fmt.Sprintf("txn_%s,%v 10:00:00,usd,%s,%s,%s,charge,ch_%[1]s,ch_%[1]s,%[6]s,%[7]s\n",
			id, gift.date, dollars.Text(gift.cents), dollars.Text(fee), dollars.Text(gift.cents-fee), gift.text, gift.who)
		payout += gift.cents - fee
		h.held["Bank "+fund] += gift.cents - fee
		h.count(gift.date, "Gifts", fund, gift.cents, bothBases...)
		h.count(gift.date, feeLabel, fund, fee, bothBases...)
	}

	day := m.first.AddDays(19)
	m.stripe += fmt.Sprintf("txn_%d,%v 10:00:00,usd,-%s,0.00,-%[3]s,payout,po_%[1]d,,,\n", int(m.first), day, dollars.Text(payout))
	h.addBankLine(m, "Stripe Payments", payout).date = day.AddDays(2)
	m.lines = append(m.lines, gifts...)
}

// addDebts adds the month's bills, invoices and credit notes, all dated after its statement lines.
func (h *debtHistory) addDebts(m *trueMonth) {
	for _, who := range slices.Concat(modelSuppliers, modelCustomers) {
		if h.chance(35) {
			continue
		}
		d := &trueDebt{ref: fmt.Sprint("D", len(h.debts)+1), who: who, date: m.first.AddDays(24), cents: h.amount()}
		if who == "Dora Finch" {
			d.cents = cleanerCents
		}
		if i := slices.Index(modelSuppliers, who); i >= 0 {
			d.category = modelSpending[i]
		}
		d.typedCategory = d.category
		if d.category != "" && m.last <= modelYear && h.chance(15) {
			d.typedCategory = "Sundries"
		}

		d.open = d.cents
		h.debts = append(h.debts, d)
		m.debts = append(m.debts, d)
		h.count(d.date, d.label(), "General", d.cents, books.AccrualBasis)
	}

	// A credit note reduces an unpaid debt, or makes a refund due for a paid one. An entry with a credit
	// note cannot be corrected.
	for _, d := range h.debts {
		cents := 100 + h.random.Int64N(900)
		fits := d.open == 0 || d.open > cents
		if !fits || h.refund[d] != "" || d.typedCategory != d.category || !h.chance(8) {
			continue
		}
		note := creditNote{ref: "C" + d.ref, of: d, date: m.first.AddDays(26), cents: cents}
		m.credits = append(m.credits, note)
		d.open -= cents
		h.refund[d] = note.ref
		h.count(note.date, d.label(), "General", -cents, books.AccrualBasis)
	}
}

func (h *debtHistory) owedByPayee() map[string]int64 {
	owed := map[string]int64{}
	for _, d := range h.debts {
		owed[d.who] += d.open
	}
	return owed
}
