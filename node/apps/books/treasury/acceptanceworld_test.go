package treasury_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
)

const acceptanceMonths = 18

// world is the truth about a charity's months: what its providers list, and what its treasurer types in.
type world struct {
	*rand.Rand
	rows  []*trueRow // Each one's position is the number in its text.
	typed []*trueEntry

	totals map[string]int64 // as in [importer.totals]
	donors map[string]int64
	debts  map[string]int64 // what stays open, by account and name
}

// trueRow is a row of a statement, with what it really is.
type trueRow struct {
	account   string
	day       int
	units     int64
	who, text string
	kind      string // for Stripe
	fee       int64

	answer model.Answer // what it is while the book has nothing of it
	entry  *trueEntry   // the entry that it is, or the debt that it pays
	// related is a transfer's other end, a refund's original, or the loan that the row repays.
	related *trueRow

	number int
	ref    string // known once it has been imported
}

// trueEntry is an entry, a bill or an invoice that the treasurer types in.
type trueEntry struct {
	month int // when it is typed in
	who   string
	post  books.NewTransaction
	row   *trueRow // nil for a debt that nobody pays
}

func newWorld(seed int, mayTypeLate bool) *world {
	w := &world{
		Rand:   rand.New(rand.NewPCG(uint64(seed), 162)),
		totals: map[string]int64{},
		donors: map[string]int64{},
		debts:  map[string]int64{},
	}
	for month := range acceptanceMonths {
		w.playMonth(month)
	}
	for _, e := range w.typed {
		if mayTypeLate && w.IntN(2) == 0 {
			e.month += 1 + w.IntN(3)
		}
	}
	return w
}

func (w *world) pick(from ...string) string { return from[w.IntN(len(from))] }

// The world has few amounts and similar names, so that most lines resemble something else.
func (w *world) amount() int64 { return 2000 * (1 + w.Int64N(4)) }
func (w *world) donor() string { return w.pick("Ann Lee", "Mary Ann Lee", "Tom Reed", "Una Reed") }
func (w *world) fund() string  { return w.pick("General", "General", "Roof") }

func (w *world) add(r trueRow) *trueRow {
	r.number = len(w.rows)
	w.rows = append(w.rows, &r)
	w.totals[r.account] += r.units - r.fee
	if r.entry != nil {
		r.entry.row = &r
	}
	return &r
}

func (w *world) typeIn(day int, who string, post books.NewTransaction, units int64) *trueEntry {
	post.Ref = fmt.Sprint("T", len(w.typed))
	post.Date = dateOf(day).String()
	post.Amount = dollars.Text(units)
	e := &trueEntry{month: day / 30, who: who, post: post}
	w.typed = append(w.typed, e)
	return e
}

func (w *world) playMonth(month int) {
	first := 30 * month
	w.standingOrder(first)
	events := []func(int){w.gift, w.gift, w.payment, w.bill, w.invoice, w.loan, w.charge, w.charge, w.purchase}
	for range 7 {
		events[w.IntN(len(events))](first + w.IntN(20))
	}
	if w.IntN(2) == 0 {
		w.saving(first + w.IntN(20))
	}

	isLast := month == acceptanceMonths-1
	if units := w.totals["Stripe"]; units > 0 {
		if !isLast && w.IntN(3) == 0 {
			units /= 2
		}
		w.transfer("Stripe", "Bank", first+26, units, model.AllFunds).kind = "payout"
	}
	if units := -w.totals["Card"]; units > 0 {
		w.transfer("Bank", "Card", first+26, units, "")
	}
}

func (w *world) give(r trueRow, fund string) *trueRow {
	r.answer.What = model.AsGift
	r.answer.Account = "Gifts"
	r.answer.Fund = fund
	w.totals["Gifts "+fund] += r.units
	w.totals["Aid "+fund] += r.fee
	w.totals["held "+fund] += r.units - r.fee
	w.donors[r.who] += max(r.units, 0) // The list of donors shows each gift before its refunds.
	return w.add(r)
}

func (w *world) spend(fund string, units int64) model.Answer {
	w.totals["Aid "+fund] += units
	w.totals["held "+fund] -= units
	return model.Answer{What: model.AsPayment, Account: "Aid", Fund: fund}
}

func (w *world) standingOrder(day int) {
	remembered := model.Answer{Remember: model.RememberPayee}
	w.give(trueRow{account: "Bank", day: day, units: 2000, who: "Una Reed", text: "standing order", answer: remembered}, "General")
}

func (w *world) gift(day int) {
	fund := w.fund()
	r := trueRow{account: "Bank", day: day, units: w.amount(), who: w.donor(), text: w.pick("thanks", fund)}
	if w.IntN(3) == 0 {
		r.entry = w.typeIn(day, r.who, books.NewTransaction{Type: "donation", From: "Gifts", To: "Bank", Fund: fund}, r.units)
		r.day += w.IntN(45)
	}
	w.give(r, fund)
}

// payee returns a name as the treasurer types it, and as the bank has it.
func (w *world) payee() (typed, listed string) {
	typed = w.pick("Caretaker", "Reed Roofing", "Northern Water")
	if typed == "Caretaker" {
		return typed, "J Smith"
	}
	return typed, typed
}

func (w *world) payment(day int) {
	fund, units := w.fund(), w.amount()
	typed, listed := w.payee()
	r := trueRow{account: "Bank", day: day, units: -units, who: listed, text: "paid", answer: w.spend(fund, units)}
	if w.IntN(2) == 0 {
		r.entry = w.typeIn(day, typed, books.NewTransaction{Type: "payment", From: "Bank", To: "Aid", Fund: fund}, units)
		r.day += w.IntN(45)
	}
	w.add(r)
}

func (w *world) bill(day int) {
	fund, units := w.fund(), w.amount()
	typed, listed := w.payee()
	e := w.typeIn(day, typed, books.NewTransaction{Debt: books.DebtBill, From: "Bills", To: "Aid", Fund: fund}, units)

	paid := units
	switch n := w.IntN(6); {
	case n == 0:
		paid = 0
	case n == 1 && typed == listed:
		paid /= 2
	}
	w.totals["Aid "+fund] += units - paid
	w.debts["Bills "+typed] += units - paid
	if paid > 0 {
		w.add(trueRow{account: "Bank", day: day + w.IntN(60), units: -paid, who: listed, text: "paid", answer: w.spend(fund, paid), entry: e})
	}
}

func (w *world) invoice(day int) {
	who, units := w.donor(), w.amount()
	e := w.typeIn(day, who, books.NewTransaction{Debt: books.DebtInvoice, From: "Hire", To: "Invoices", Fund: "General"}, units)
	w.totals["Hire General"] += units
	if w.IntN(5) == 0 {
		w.debts["Invoices "+who] += units
		return
	}
	w.totals["held General"] += units
	hire := model.Answer{What: model.AsIncome, Account: "Hire", Fund: "General"}
	w.add(trueRow{account: "Bank", day: day + w.IntN(60), units: units, who: who, text: "thanks", answer: hire, entry: e})
}

// loan comes from a donor, and is worded like a gift.
func (w *world) loan(day int) {
	who, units := w.donor(), w.amount()
	owed := model.Answer{What: model.AsOwed, Account: "Loans", Fund: "General", Settles: model.None}
	lent := w.add(trueRow{account: "Bank", day: day, units: units, who: who, text: "thanks", answer: owed})
	if w.IntN(3) == 0 {
		w.debts["Loans "+who] += units
		w.totals["held General"] += units
		return
	}
	w.add(trueRow{account: "Bank", day: day + 1 + w.IntN(90), units: -units, who: who, text: "paid", related: lent})
}

func (w *world) charge(day int) {
	fund, units := w.fund(), w.amount()
	gift := w.give(trueRow{account: "Stripe", day: day, units: units, fee: units / 50, kind: "charge", who: w.donor(), text: "online"}, fund)
	if w.IntN(4) == 0 {
		w.give(trueRow{account: "Stripe", day: day + w.IntN(5), units: -1000, kind: "refund", who: gift.who, related: gift}, fund).answer = model.Answer{}
	}
}

func (w *world) purchase(day int) {
	fund, units := w.fund(), w.amount()
	bought := w.add(trueRow{account: "Card", day: day, units: -units, who: "Print Shop", text: "order", answer: w.spend(fund, units)})
	if w.IntN(3) == 0 {
		w.spend(fund, -1000)
		w.add(trueRow{account: "Card", day: day + 1 + w.IntN(4), units: 1000, who: "Print Shop", text: "refund", related: bought})
	}
}

func (w *world) saving(day int) {
	// Equal transfers have the same fund, because nothing tells which two of their ends belong together.
	units := w.amount()
	fund := "General"
	if units == 4000 {
		fund = "Roof"
	}
	w.transfer("Bank", "Savings", day, units, fund)
}

// transfer adds both ends of a transfer, and returns the paying one.
func (w *world) transfer(from, to string, day int, units int64, fund string) *trueRow {
	end := func(account, other string, day int, units int64) *trueRow {
		a := model.Answer{What: model.AsTransfer, Account: other, Fund: fund}
		return w.add(trueRow{account: account, day: day, units: units, text: "movement", answer: a})
	}
	paid, received := end(from, to, day, -units), end(to, from, day+w.IntN(4), units)
	paid.related = received
	received.related = paid
	return paid
}

// statementFile is one account's rows of one month.
type statementFile struct {
	account string
	month   int // when it is imported
	rows    []*trueRow
}

// statements returns every file. Unless they keep their order, each can be up to three months late.
func (w *world) statements(keepOrder bool) (files []*statementFile) {
	byKey := map[string]*statementFile{}
	for _, r := range slices.SortedStableFunc(slices.Values(w.rows), func(a, b *trueRow) int { return a.day - b.day }) {
		key := fmt.Sprint(r.account, r.day/30)
		if byKey[key] == nil {
			byKey[key] = &statementFile{account: r.account, month: r.day / 30}
			files = append(files, byKey[key])
		}
		byKey[key].rows = append(byKey[key].rows, r)
	}

	latest := map[string]int{}
	for _, f := range files {
		f.month += max(0, w.IntN(6)-2)
		if keepOrder {
			f.month = max(f.month, latest[f.account])
			latest[f.account] = f.month
		}
	}
	return files
}

func (f *statementFile) String() string {
	text := cmp.Or(exportHeadings[f.account], statementHeadings)
	for _, r := range f.rows {
		date, units, words := dateOf(r.day).String(), dollars.Text(r.units), fmt.Sprintf("%s no%d", r.text, 1000+r.number)
		cells := []string{date, r.who, words, units}
		if f.account == "Stripe" {
			id := fmt.Sprint("ch_", r.number)
			charge := id
			if r.kind == "refund" {
				charge = fmt.Sprint("ch_", r.related.number)
			}
			cells = []string{
				fmt.Sprint("txn_", r.number), date + " 10:00:00", "usd", units, dollars.Text(r.fee), dollars.Text(r.units - r.fee),
				r.kind, id, charge, words, r.who,
			}
		}
		text += strings.Join(cells, ",") + "\n"
	}
	return text
}

var rowNumber = regexp.MustCompile(`no1(\d{3})\b`)

// rowIn returns the row that has a text, or nil.
func (w *world) rowIn(said string) *trueRow {
	found := rowNumber.FindStringSubmatch(said)
	if found == nil {
		return nil
	}
	n, _ := strconv.Atoi(found[1]) // The pattern matches only digits.
	return w.rows[n]
}

// isEntry reports whether a reference is that of the row's entry, in any version.
func (r *trueRow) isEntry(ref string) bool {
	return r != nil && r.ref != "" && strings.HasPrefix(ref, r.ref) && !strings.Contains(ref, ",")
}
