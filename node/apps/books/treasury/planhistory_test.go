package treasury_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
)

// planHistory is what really happened in two months, with the accidents that make plans hard.
type planHistory struct {
	random   *rand.Rand
	lines    []*planLine
	typed    []*typedEntry
	stripe   string           // the provider's statement
	balances map[string]int64 // by "ACCOUNT FUND", as [importer.totals] has them
	owed     map[string]int64 // by the bill's reference
	used     map[int64]bool   // the amounts so far
}

// planLine is a statement line and its true answer.
type planLine struct {
	account string
	date    book.Date
	cents   int64
	who     string
	answer  []model.Answer

	// entry is the typed entry that is the same money, or the bill that the line pays.
	entry *typedEntry
}

// typedEntry is an entry that the treasurer types in.
type typedEntry struct {
	books.NewTransaction
	who string

	// isLate is set if it is typed in between the writing and the booking of a plan.
	isLate, isTyped bool
}

const planOpening = 900_000

var (
	planAccounts = []string{"Stripe", "Card", "Bank", "Savings"}
	planStart, _ = book.ParseDate("2025-03-01")
	planDonors   = []string{"Ann Reed", "Bilal Anwar", "Chloe Marsh", "Dev Patel"}
	planShops    = []string{"Hill Street Shop", "Builders Depot", "Ace Print"}
)

func newPlanHistory(seed uint64) *planHistory {
	h := &planHistory{
		random:   rand.New(rand.NewPCG(seed, 146)),
		balances: map[string]int64{"Bank General": planOpening, "Bank Roof": planOpening, "Savings General": planOpening},
		owed:     map[string]int64{},
		used:     map[int64]bool{},
	}
	events := []func(book.Date){h.gift, h.gift, h.payment, h.payment, h.hire, h.transfer, h.typedGift, h.typedPayment, h.bill}
	for range 10 + h.random.IntN(10) {
		choose(h, events)(planStart.AddDays(h.random.IntN(50)))
	}
	h.providerMonths()
	h.cardMonth()
	slices.SortStableFunc(h.lines, func(a, b *planLine) int { return int(a.date - b.date) })
	return h
}

func choose[T any](h *planHistory, all []T) T { return all[h.random.IntN(len(all))] }

func (h *planHistory) fund() string { return choose(h, []string{"General", "Roof"}) }

// amount returns an amount that no other event has.
func (h *planHistory) amount() int64 {
	for {
		if cents := 500 + h.random.Int64N(40_000); !h.used[cents] {
			h.used[cents] = true
			return cents
		}
	}
}

func (h *planHistory) add(account string, date book.Date, cents int64, who string, answer ...model.Answer) *planLine {
	l := &planLine{account: account, date: date, cents: cents, who: who, answer: answer}
	h.lines = append(h.lines, l)
	return l
}

func (h *planHistory) receive(date book.Date, who, what, account string) *planLine {
	a := model.Answer{What: what, Account: account, Fund: h.fund()}
	l := h.add("Bank", date, h.amount(), who, a)
	h.balances["Bank "+a.Fund] += l.cents
	h.balances[account+" "+a.Fund] += l.cents
	return l
}

func (h *planHistory) spend(account string, date book.Date, who string) *planLine {
	a := model.Answer{What: model.AsPayment, Account: "Aid", Fund: h.fund(), Category: choose(h, []string{"Food", "Repairs"})}
	l := h.add(account, date, -h.amount(), who, a)
	h.balances["Aid "+a.Fund] -= l.cents
	h.balances["Bank "+a.Fund] += l.cents // The card's bill is paid from there too.
	return l
}

func (h *planHistory) gift(date book.Date) {
	h.receive(date, choose(h, planDonors), model.AsGift, "Gifts")
}
func (h *planHistory) hire(date book.Date) {
	h.receive(date, choose(h, planDonors), model.AsIncome, "Hire")
}
func (h *planHistory) payment(date book.Date) { h.spend("Bank", date, choose(h, planShops)) }

func (h *planHistory) typeIn(who string, n books.NewTransaction) *typedEntry {
	e := &typedEntry{NewTransaction: n, who: who, isLate: h.random.IntN(2) == 0}
	h.typed = append(h.typed, e)
	return e
}

// typedGift is a gift that is also typed in, under the bank's name or another.
func (h *planHistory) typedGift(date book.Date) {
	l := h.receive(date, "MARGARET LUND", model.AsGift, "Gifts")
	n := books.NewTransaction{Type: "donation", From: "Gifts", To: "Bank", Fund: l.answer[0].Fund, Units: l.cents}
	n.Date = date.AddDays(-h.random.IntN(3)).String()
	l.entry = h.typeIn(choose(h, []string{"Margaret Lund", "M Lund", "Peggy Lund"}), n)
}

func (h *planHistory) typedPayment(date book.Date) {
	l := h.spend("Bank", date, "CORNER STORES")
	a := l.answer[0]
	n := books.NewTransaction{Type: "payment", From: "Bank", To: "Aid", Fund: a.Fund, Category: a.Category, Units: -l.cents}
	n.Date = date.AddDays(-h.random.IntN(8)).String()
	l.entry = h.typeIn(choose(h, []string{"Corner Stores", "Ben Ito"}), n)
}

// bill is a bill of a new supplier, which is paid in full or in part.
func (h *planHistory) bill(date book.Date) {
	ref := fmt.Sprint("B", len(h.owed)+1)
	who := "Supplier " + strings.Repeat(string(rune('A'+len(h.owed))), 4)
	paid := h.amount()
	total := paid
	if h.random.IntN(2) == 0 {
		total += 50_000
	}

	fund := h.fund()
	l := h.add("Bank", date, -paid, who, model.Answer{What: model.AsOwed, Account: "Bills", Fund: fund, Settles: ref})
	l.entry = h.typeIn(who, books.NewTransaction{
		Debt: books.DebtBill, From: "Bills", Ref: ref, Fund: fund, Units: total, Date: date.AddDays(-9).String(),
	})
	h.balances["Aid "+fund] += total
	h.balances["Bank "+fund] -= paid
	h.balances["Bills "+fund] += total - paid
	h.owed[ref] = total - paid
}

// transfer is one whose lines do not name the other account.
func (h *planHistory) transfer(date book.Date) {
	from, to := "Bank", "Savings"
	if h.random.IntN(2) == 0 {
		from, to = to, from
	}
	cents := h.amount()
	h.add(from, date, -cents, "HOPE TRUST RESERVE", model.Answer{What: model.AsTransfer, Account: to, Fund: "General"})
	arrival := date.AddDays(h.random.IntN(3))
	h.add(to, arrival, cents, "HOPE TRUST CURRENT", model.Answer{What: model.AsTransfer, Account: from, Fund: "General"})
	h.balances[from+" General"] -= cents
	h.balances[to+" General"] += cents
}

// providerMonths adds two months of gifts with fees and refunds. Each month's payout empties the provider.
func (h *planHistory) providerMonths() {
	h.stripe = exportHeadings["Stripe"]
	list := func(date book.Date, gross, fee int64, kind, charge, who string) {
		h.stripe += fmt.Sprintf("txn_%d,%v 10:00:00,usd,%s,%s,%s,%s,%[7]s,%[7]s,%[6]s,%[8]s\n",
			len(h.lines), date, dollars.Text(gross), dollars.Text(fee), dollars.Text(gross-fee), kind, charge, who)
	}

	for month := range 2 {
		first := planStart.AddDays(28 * month)
		var held int64
		for n := range 2 + h.random.IntN(3) {
			date, fund, gross, fee := first.AddDays(2*n), h.fund(), h.amount(), int64(11+len(h.lines))
			charge, who := fmt.Sprint("ch_", len(h.lines)), choose(h, planDonors)
			list(date, gross, fee, "charge", charge, who)
			h.add("Stripe", date, gross, who, model.Answer{What: model.AsGift, Account: "Gifts", Fund: fund})
			h.add("Stripe", date, -fee, "", model.Answer{What: model.AsFee, Account: "Aid"})

			if h.random.IntN(4) == 0 {
				list(date.AddDays(1), -gross/2, 0, "refund", charge, who)
				h.add("Stripe", date.AddDays(1), -gross/2, who, model.Answer{What: model.AsRefund})
				gross -= gross / 2
			}
			held += gross - fee
			h.balances["Gifts "+fund] += gross
			h.balances["Aid "+fund] += fee
			h.balances["Bank "+fund] += gross - fee
		}

		h.used[held] = true
		list(first.AddDays(20), -held, 0, "payout", "", "")
		h.add("Stripe", first.AddDays(20), -held, "", model.Answer{What: model.AsTransfer, Account: "Bank"})
		h.add("Bank", first.AddDays(22), held, "STRIPE PAYMENTS", model.Answer{What: model.AsTransfer, Account: "Stripe"})
	}
}

// cardMonth adds some purchases with a card, and the payment of their bill.
func (h *planHistory) cardMonth() {
	var owed int64
	for n := range 2 + h.random.IntN(2) {
		owed -= h.spend("Card", planStart.AddDays(3*n), choose(h, planShops)).cents
	}
	h.add("Bank", planStart.AddDays(30), -owed, "CARD SERVICES", model.Answer{What: model.AsTransfer, Account: "Card"})
	h.add("Card", planStart.AddDays(31), owed, "PAYMENT RECEIVED THANK YOU", model.Answer{What: model.AsTransfer, Account: "Bank"})
}

// statement returns an account's file, or "" if it has no lines.
func (h *planHistory) statement(account string) string {
	if account == "Stripe" {
		return h.stripe
	}
	var text string
	for i, l := range h.lines {
		if l.account == account {
			text += fmt.Sprintf("%v,%s,REF %d,%s\n", l.date, l.who, 1000+i, dollars.Text(l.cents))
		}
	}
	if text == "" {
		return ""
	}
	return statementHeadings + text
}

// find returns the line with a date and an amount. A transfer's two lines differ in their sign.
func (h *planHistory) find(date book.Date, cents int64) *planLine {
	return h.lines[slices.IndexFunc(h.lines, func(l *planLine) bool { return l.date == date && l.cents == cents })]
}

// known returns a line's answer as far as the treasurer knows it. They take a line for new money until its
// entry or its bill is typed in.
func (l *planLine) known() model.Answer {
	a := l.answer[0]
	switch {
	case l.entry == nil:
	case a.What == model.AsOwed && !l.entry.isTyped:
		return model.Answer{What: model.AsPayment, Account: "Aid", Fund: a.Fund}
	case a.What != model.AsOwed && l.entry.isTyped:
		return model.Answer{What: model.AsSkipped}
	}
	return a
}
