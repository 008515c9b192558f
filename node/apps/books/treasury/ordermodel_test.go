package treasury_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/nodetest"
)

// The order model extends the balance model to two years with a restricted fund, cash and cheques. It
// enters each book's facts in several random orders, and closes each year after its facts. Every order
// must end with the true balances, the same reports and no warning.
//
// "scripts/release-check books" runs it with 2,000 books.
func TestOrderModel(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const orders = 3
	for n := range *modelBooks {
		seed := uint64(*modelSeed + n)
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			h := newHistory(seed)
			var first []*books.AnnualAccounts
			for order := range uint64(orders) {
				reports := newBookkeeper(t, h, rand.New(rand.NewPCG(seed, order))).keep()
				if first == nil {
					first = reports
				} else if diff := cmp.Diff(first, reports); diff != "" {
					t.Errorf("order %d has other reports:\n%s", order, diff)
				}
			}
		})
	}
}

var (
	yearEnds      = []book.Date{20241231, 20251231}
	statementEnds = []book.Date{20240430, 20240831, 20241231, 20250630, 20251231, 20260228}
	modelPots     = []pot{{"Bank", "General"}, {"Bank", "Roof"}, {"Cash", "General"}, {"Cash", "Roof"}}
)

// pot is a fund's money in one account.
type pot struct{ account, fund string }

// payment is a true movement of money. Its amount is unique in its book.
type payment struct {
	pot
	dollars       int
	date, cleared book.Date
	typed         book.Date // the date with which the treasurer types it in; 0 if it is only imported
}

// history is what happened to a charity's money.
type history struct {
	start    map[pot]int
	stated   map[pot]book.Date // the days for which the treasurer knows the balances
	payments []payment         // by clearing date
	balances bool              // the statements have them
	mistake  bool              // the first year has a gift that never came, which the second year reverses
}

const mistakeDollars = 7

func newHistory(seed uint64) *history {
	random := rand.New(rand.NewPCG(seed, 1<<32))
	h := &history{start: map[pot]int{}, stated: map[pot]book.Date{}, balances: random.IntN(4) > 0, mistake: random.IntN(4) == 0}
	held := map[pot]int{}
	for _, p := range modelPots {
		h.start[p] = 100 * random.IntN(6)
		held[p] = h.start[p]
	}

	sizes := random.Perm(150)
	add := func(p payment, out bool) {
		p.dollars = 11 + 2*sizes[len(h.payments)] // odd, so that no two add up to a third
		if out && held[p.pot] >= p.dollars {
			p.dollars = -p.dollars
		}
		switch {
		case p.account == "Cash":
			p.typed = p.date
			p.cleared = p.date
		case p.dollars > 0 && p.typed <= p.date, p.cleared == 0:
			p.typed = 0
			p.cleared = p.date
		}
		held[p.pot] += p.dollars
		h.payments = append(h.payments, p)
	}
	for _, end := range yearEnds {
		for day := end.AddMonths(-12).AddDays(1 + random.IntN(3)); day < end.AddDays(-12); day = day.AddDays(1 + random.IntN(50)) {
			p := payment{pot: modelPots[random.IntN(6)%4], date: day}
			if random.IntN(3) == 0 { // a cheque
				p.typed = day
				p.cleared = day.AddDays(random.IntN(45))
			}
			add(p, random.IntN(2) == 0)
		}

		written, made := end.AddDays(-10), end.AddDays(-1)
		add(payment{pot: modelPots[random.IntN(2)], date: written, typed: written, cleared: end.AddDays(9)}, true)
		add(payment{pot: modelPots[random.IntN(2)], date: made, typed: end.AddDays(2), cleared: made}, random.IntN(3) > 0)
	}
	slices.SortStableFunc(h.payments, func(a, b payment) int { return int(a.cleared - b.cleared) })

	days := []book.Date{20231231, 20240430, 20240630, 20240831}
	for _, p := range modelPots {
		h.stated[p] = days[random.IntN(len(days))]
	}
	if h.balances && random.IntN(2) == 0 { // the statements give it
		delete(h.stated, modelPots[0])
	}
	return h
}

// held returns an account's money at the end of a day, by clearing date. An empty fund means all.
func (h *history) held(of pot, day book.Date) (dollars int) {
	counts := func(p pot) bool { return p == of || of == pot{account: p.account} }
	for p, start := range h.start {
		if counts(p) {
			dollars += start
		}
	}
	for _, p := range h.payments {
		if counts(p.pot) && p.cleared <= day {
			dollars += p.dollars
		}
	}
	return dollars
}

// statement returns the bank's file for the days after one and up to another, or "" if nothing moved.
func (h *history) statement(after, until book.Date) (text string) {
	balance := h.held(pot{account: "Bank"}, after)
	for n, p := range h.payments {
		if p.account != "Bank" || p.cleared <= after || p.cleared > until {
			continue
		}
		what := "FPI,ANN REED " + p.fund
		if p.dollars < 0 && p.typed == p.date {
			what = fmt.Sprintf("CHQ,%06d", n)
		} else if p.dollars < 0 {
			what = "DD,ELM HALL"
		}
		text += fmt.Sprintf("\n%v,%s,%d.00", p.cleared, what, p.dollars)
		if balance += p.dollars; h.balances {
			text += fmt.Sprintf(",%d.00", balance)
		}
	}

	switch {
	case text == "":
		return ""
	case h.balances:
		return "Date,Type,Description,Amount,Balance" + text
	}
	return "Date,Type,Description,Amount" + text
}

// bookkeeper enters a history in one order.
type bookkeeper struct {
	*importer
	*history
	random *rand.Rand
	todo   []task
}

// task enters one fact. It reports false if the book does not accept the fact yet.
type task struct {
	day     book.Date
	cleared book.Date // set for a typed entry that a statement will list
	do      func() bool
}

func newBookkeeper(t *testing.T, h *history, random *rand.Rand) *bookkeeper {
	k := &bookkeeper{importer: newRoofCharity(t), history: h, random: random}
	for _, p := range modelPots {
		if day := h.stated[p]; day != 0 {
			k.todo = append(k.todo, task{day: day, do: func() bool { return k.stateOpening(p, day) }})
		}
	}
	for _, p := range h.payments {
		typing := task{day: p.date, do: func() bool { return k.typePayment(p) }}
		if p.account == "Bank" {
			typing.cleared = p.cleared
		}
		if p.typed != 0 {
			k.todo = append(k.todo, typing)
		}
	}
	for i, until := range statementEnds {
		var after book.Date
		if i > 0 {
			after = statementEnds[i-1]
		}
		k.todo = append(k.todo, task{day: until, do: func() bool { return k.importStatement(after, until) }})
	}
	return k
}

// attempt reports false if an act would overdraw the cash box.
func (k *bookkeeper) attempt(a books.BookAct) bool {
	a.Book = "Relief"
	done, err := k.Books.Act(k.t.Context(), a, nil)
	if refused, ok := errors.AsType[*problem.RefusedError](err); ok && refused.Reason == string(book.ReasonInsufficient) {
		return false
	}
	nodetest.Must(k.t, err)
	k.t.Log(done.What)
	return true
}

func (k *bookkeeper) stateOpening(p pot, day book.Date) bool {
	amount := fmt.Sprint(k.held(p, day))
	mayBeOpen := p == modelPots[0] && slices.ContainsFunc(k.check().Stated, func(s books.StatedBalance) bool { return s.Fund == "" })
	if amount == "0" || mayBeOpen || k.random.IntN(4) == 0 {
		return k.attempt(books.BookAct{Opening: &books.NewOpening{Account: p.account, Fund: p.fund, Date: day.String(), Amount: amount}})
	}
	return k.attempt(books.BookAct{Post: &books.NewTransaction{Type: "opening", To: p.account, Fund: p.fund, Date: day.String(), Amount: amount}})
}

func (k *bookkeeper) typePayment(p payment) bool {
	amount := fmt.Sprint(max(p.dollars, -p.dollars))
	t := &books.NewTransaction{Type: "donation", Ref: "T" + amount, To: p.account, Fund: p.fund, Date: p.typed.String(), Amount: amount}
	if p.dollars < 0 {
		t.Type = "payment"
		t.From, t.To = t.To, ""
	}
	return k.attempt(books.BookAct{Post: t})
}

// importStatement waits for the typed entries that the file lists, because the book warns against typing
// in a payment that was imported.
func (k *bookkeeper) importStatement(after, until book.Date) bool {
	if slices.ContainsFunc(k.todo, func(t task) bool { return after < t.cleared && t.cleared <= until }) {
		return false
	}
	text := k.statement(after, until)
	if text == "" {
		return true
	}
	out := k.file(treasury.Importing{Account: "Bank", Review: true, Opening: k.random.IntN(2) == 0}, bank.Mapping{}, text)
	k.t.Logf("import\n%s\n%+v", text, out.Opening)

	plan := map[string]model.Answer{}
	for _, l := range out.Lines {
		p := k.payments[slices.IndexFunc(k.payments, func(p payment) bool { return int64(100*p.dollars) == l.Units })]
		answer := model.Answer{What: model.AsGift, Fund: p.fund}
		if p.typed != 0 && l.Doubt == model.DoubtDuplicate {
			answer = model.Answer{What: model.AsSkipped}
		} else if p.dollars < 0 {
			answer.What = model.AsPayment
		}
		plan[l.BankRef] = answer
	}
	k.decide(treasury.Decisions{Plan: plan})
	_, err := k.EditRules(k.t.Context(), treasury.RuleEdit{BookQuestion: relief}, nil) // one payee has payments from both funds
	nodetest.Must(k.t, err)
	return true
}

// acceptOffers accepts the corrections that the inbox offers. It reports false if the cash box refuses a
// lower opening balance, because spending has been entered before the gifts that paid for it.
func (k *bookkeeper) acceptOffers() bool {
	accepted := true
	inbox := k.inbox()
	var d treasury.Decisions
	for _, o := range inbox.Openings {
		k.t.Log("accept: ", o.Describe())
		if o.Account == "Cash" {
			accepted = k.attempt(books.BookAct{Opening: &books.NewOpening{Account: o.Account}})
		} else {
			d.Accept = append(d.Accept, o.ID)
		}
	}
	for _, c := range inbox.Dates {
		d.Accept = append(d.Accept, c.ID)
	}
	if d.Accept != nil {
		k.decide(d)
	}
	return accepted
}

// restateCash states what the cash box held before its first entry. The treasurer needs that if an
// earlier payment is larger than the balance today, because the box cannot be overdrawn.
func (k *bookkeeper) restateCash() {
	first := k.payments[slices.IndexFunc(k.payments, func(p payment) bool { return p.account == "Cash" })]

	// The other orders open the box on this day. A later one would be another fact, and give other reports.
	day := min(k.stated[modelPots[2]], k.stated[modelPots[3]], first.date.AddDays(-1))
	for _, p := range modelPots[2:] {
		k.attempt(books.BookAct{Opening: &books.NewOpening{Account: p.account, Fund: p.fund, Date: day.String(), Amount: fmt.Sprint(k.held(p, day))}})
	}
}

// enterUntil enters facts of any year in a random order, until none is left up to a day and the offered
// corrections are made.
func (k *bookkeeper) enterUntil(day book.Date) {
	isDue := func(t task) bool { return t.day <= day }
	for tries := 0; slices.ContainsFunc(k.todo, isDue) || !k.acceptOffers(); tries++ {
		if tries%300 == 299 {
			k.restateCash()
		}
		if tries == 2000 || len(k.todo) == 0 {
			k.t.Fatalf("the book accepts none of the %d remaining facts", len(k.todo))
		}
		if i := k.random.IntN(len(k.todo)); k.todo[i].do() {
			k.todo = slices.Delete(k.todo, i, i+1)
		}
		if k.random.IntN(15) == 0 {
			k.acceptOffers()
		}
	}
}

func (k *bookkeeper) reconcileOn(day book.Date) {
	for _, account := range []string{"Bank", "Cash"} {
		in := treasury.Reconciling{BookQuestion: relief, Account: k.account(account).ID, Date: day.String()}
		in.Balance = fmt.Sprint(k.held(pot{account: account}, day))
		c, err := k.Treasury.Compare(k.t.Context(), in)
		nodetest.Must(k.t, err)
		in.Digest = c.Digest
		nodetest.Must(k.t, k.Treasury.Reconcile(k.t.Context(), in))
	}
}

// keep enters the whole history, checks the book, and returns its annual accounts.
func (k *bookkeeper) keep() (reports []*books.AnnualAccounts) {
	k.t.Logf("NEW ORDER %+v", k.history)
	var closed [][]books.AnnualLine
	for i, end := range yearEnds {
		k.enterUntil(end)
		if k.mistake && i == 0 {
			k.enter("wrong", "2024-12-29", fmt.Sprint(mistakeDollars), "General")
		} else if k.mistake {
			k.act(books.BookAct{Post: &books.NewTransaction{Type: "correction", Target: "wrong", Date: "2025-02-01"}})
		}

		// A bare assertion knows nothing of outstanding cheques, so the report must not simply agree with it.
		k.act(assertion("Bank", end.String(), fmt.Sprint(k.held(pot{account: "Bank"}, end))))
		k.checkedReport(end)
		k.reconcileOn(end)
		k.act(books.BookAct{Close: end.String()})
		closed = append(closed, k.checkedReport(end).Lines)
	}
	last := statementEnds[len(statementEnds)-1]
	k.enterUntil(last)

	k.expectWarnings(books.Days{}, "")
	for _, p := range modelPots {
		k.expectTotals(map[string]int64{p.account + " " + p.fund: int64(k.held(p, last))})
	}
	for i, end := range yearEnds {
		a := k.checkedReport(end)
		k.checkFunds(a, end)
		if !slices.Equal(a.Lines, closed[i]) || slices.ContainsFunc(a.Reconciliations, func(r books.BankReconciliation) bool { return !r.Agrees }) {
			k.t.Errorf("the closed year to %v has changed, or does not agree: %+v", end, a)
		}

		// Such a note records the order of entry on purpose: income was entered after its spending.
		a.Notes = slices.DeleteFunc(append([]string{}, a.Notes...), func(note string) bool { return strings.Contains(note, "seemed short") })
		reports = append(reports, a)
	}
	return reports
}

// checkFunds checks that each payment is in the year in which it was made.
func (k *bookkeeper) checkFunds(a *books.AnnualAccounts, end book.Date) {
	for _, f := range a.Funds {
		want := k.history.start[pot{"Bank", f.Fund}] + k.history.start[pot{"Cash", f.Fund}]
		for _, p := range k.payments {
			if p.fund == f.Fund && p.date <= end {
				want += p.dollars
			}
		}
		if k.mistake && f.Fund == "General" && end == yearEnds[0] {
			want += mistakeDollars
		}
		if f.Closing != int64(100*want) {
			k.t.Errorf("%s has %d cents on %v, want %d dollars", f.Fund, f.Closing, end, want)
		}
	}
}

// checkedReport returns a year's accounts. It checks that an account is said to agree exactly if its
// printed figure is the true balance, adjusted by the listed items.
func (k *bookkeeper) checkedReport(end book.Date) *books.AnnualAccounts {
	cents := func(amount string) int64 {
		units, err := books.ParseBalance(dollars, amount)
		nodetest.Must(k.t, err)
		return units
	}
	a := k.annual(fmt.Sprint(end.Time().Year())).Annual
	for _, r := range a.Reconciliations {
		rest := int64(100 * k.held(pot{account: r.Account}, end))
		for _, item := range r.Items {
			rest += cents(item.Amount)
		}
		for _, l := range a.Lines {
			if l.Section == "assets" && l.Label == r.Account {
				rest -= cents(l.Total)
			}
		}

		says := strings.Contains(fmt.Sprint(a.Passed), r.Account+" agrees")
		if says != (rest == 0 && r.StatementDate == end) || says != r.Agrees {
			k.t.Errorf("the printed figure is off by %d cents: %+v; passed: %q", rest, r, a.Passed)
		}
	}
	return a
}
