package treasury_test

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

var acceptanceBooks = flag.Int("acceptance.books", 2, "the number of books that TestAcceptance plays")

// TestAcceptance plays 18 months with colliding amounts, namesakes, late statements, late bills, undos and
// sorted plans. Its treasurer keeps every filled cell, and fills the empty ones truthfully.
func TestAcceptance(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	t.Parallel()
	for seed := *modelSeed; seed < *modelSeed+*acceptanceBooks; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			planned := newLazyTreasurer(t, seed, withPlans)
			planned.play()
			planned.expectTruth()

			if seed%2 == 0 {
				registered := newLazyTreasurer(t, seed, withRegisters)
				registered.play()
				expectEqualTotals(t, registered.totals(), planned.totals())
				return
			}
			// A suggestion can be wrong, but it never makes an account differ from its statements.
			trusting := newLazyTreasurer(t, seed, withSuggestions)
			trusting.play()
			trusting.expectAccounts()
		})
	}
}

// The ways in which a lazyTreasurer answers.
const (
	withPlans = iota
	withRegisters
	withSuggestions // in plans, accepting every suggestion
)

var worldAccounts = []string{"Bank", "Savings", "Card", "Stripe"}

type lazyTreasurer struct {
	*importer
	*world
	way        int
	keepsOrder bool // Each account's statements come in order, and none is undone.
	sorter     *rand.Rand

	hasAllStatements bool
}

func newLazyTreasurer(t *testing.T, seed, way int) *lazyTreasurer {
	y := newDebtCharity(t)
	for label, class := range map[string]string{"Savings": "holding", "Card": "payable", "Loans": "liability"} {
		y.act(books.BookAct{Account: &books.NewAccount{Label: label, Class: class, Asset: "USD/2"}})
	}
	w := newWorld(seed, way != withSuggestions)
	for _, fund := range []string{"General", "Roof"} {
		y.openFund("Bank", fund, "2024-12-31", "9000")
		w.totals["Bank"] += 900_000
		w.totals["held "+fund] += 900_000
	}
	return &lazyTreasurer{importer: y, world: w, way: way, keepsOrder: seed%4 < 2, sorter: rand.New(rand.NewPCG(uint64(seed), 1))}
}

func (y *lazyTreasurer) totals() map[string]int64 { return y.importer.totals() }

func (y *lazyTreasurer) play() {
	files := y.statements(y.keepsOrder)
	const lastMonth = acceptanceMonths + 7
	for month := range lastMonth + 1 {
		for _, e := range y.typed {
			if e.month == month {
				y.enter(e)
			}
		}
		var imported []*statementFile
		for _, f := range files {
			if f.month == month {
				y.load(f)
				imported = append(imported, f)
			}
		}
		if y.IntN(3) > 0 {
			y.answerOnce()
		}
		if len(imported) > 0 && month < lastMonth && !y.keepsOrder && y.IntN(5) == 0 {
			f := imported[y.IntN(len(imported))]
			y.t.Logf("undo %s", f)
			y.undo(f.account, f.String())
			f.month++
		}
	}
	y.hasAllStatements = true
	for y.answerOnce() {
	}
	if inbox := y.inbox(); inbox.Waiting > 0 || len(inbox.Unread) > 0 {
		y.t.Fatalf("these lines still wait:\n%s%+v", y.plan(), inbox.Unread)
	}
}

// load imports a file, and checks that each row is accounted for. Sometimes a damaged copy comes first.
func (y *lazyTreasurer) load(f *statementFile) {
	y.t.Logf("import into %s\n%s", f.account, f)
	if last := len(f.rows) - 1; y.IntN(8) == 0 && f.account == "Bank" && last > 2 {
		damaged := strings.Replace(f.String(), dateOf(f.rows[last/2].day).String(), "2025-02-31", 1)
		if out := y.importOnly(f.account, damaged); len(out.Unreadable()) != 1 || len(y.inbox().Unread) == 0 {
			y.t.Errorf("the unreadable row is not listed: %s", states(out))
		}
	}

	listed := 0
	for _, l := range y.importOnly(f.account, f.String()).Lines {
		if r := y.rowIn(l.Said); r != nil && l.Units == r.units {
			r.ref = l.BankRef
			listed++
		}
	}
	if listed != len(f.rows) {
		y.t.Fatalf("the report has %d of %d rows", listed, len(f.rows))
	}
}

// enter types an entry in. If it has candidates, the treasurer picks the true one or none.
func (y *lazyTreasurer) enter(e *trueEntry) {
	private := treasury.Private{Recipient: &vault.Person{Name: e.who}}
	if e.post.Type == "donation" {
		private = treasury.Private{Donor: &vault.Person{Name: e.who}}
	}
	write := func(sameAs string) error {
		post := e.post
		post.SameAs = sameAs
		y.t.Logf("type %s: %s %s%s %s %s, the same as %q", post.Ref, post.Date, post.Type, post.Debt, e.who, post.Amount, sameAs)
		_, err := y.Act(y.t.Context(), books.BookAct{Book: "Relief", Post: &post}, private, nil)
		return err
	}

	err := write("")
	if refused, ok := errors.AsType[*treasury.MayRepeatError](err); ok {
		sameAs := model.None
		for _, c := range refused.Candidates {
			if e.row.isEntry(c.Ref) {
				sameAs = c.Ref
			}
		}
		err = write(sameAs)
	}
	nodetest.Must(y.t, err)
}

// answerOnce answers the waiting lines, and reports whether that has changed what they show.
func (y *lazyTreasurer) answerOnce() bool {
	before := y.plan()
	if len(before.rows) == 0 {
		return false
	}
	if y.way == withRegisters {
		y.answerRegisters()
	} else {
		y.answerPlan(y.plan())
	}
	return y.plan().String() != before.String()
}

var candidateInPlan = regexp.MustCompile(`(?:^|; )([^;(]+) \(`)

func (y *lazyTreasurer) answerPlan(p *planTable) {
	y.expectNoEffect("an unedited plan", p)
	for _, row := range p.rows {
		suggestion := *p.cell(row, "suggestion")
		isComplete := suggestion != "" && !strings.HasPrefix(suggestion, "refund:") // That one lacks its original.
		if (y.way == withSuggestions && isComplete) || *p.cell(row, "note") == classify.RuleDecides {
			*p.cell(row, "accept") = "yes"
			continue
		}
		var candidates []string
		for _, found := range candidateInPlan.FindAllStringSubmatch(*p.cell(row, "may be"), -1) {
			candidates = append(candidates, found[1])
		}
		a := y.trueAnswer(*p.cell(row, "bank says"), candidates)
		cells := map[string]string{"what": a.What, "account": a.Account, "fund": a.Fund, "settles": a.Settles, "remember": a.Remember}
		for column, value := range cells {
			*p.cell(row, column) = cmp.Or(*p.cell(row, column), value)
		}
		if y.hasAllStatements && y.way == withSuggestions && strings.Contains(*p.cell(row, "note"), "no ID shows") {
			// A suggestion has made the gift pay an invoice, and no part of that can be refunded.
			*p.cell(row, "what") = model.AsPayment
			*p.cell(row, "account") = "Aid"
			*p.cell(row, "fund") = "General"
		}
	}
	y.sorter.Shuffle(len(p.rows), func(i, j int) { p.rows[i], p.rows[j] = p.rows[j], p.rows[i] })

	y.t.Logf("book\n%s", p)
	y.book(p.answers(y.t))
	y.expectNoEffect("a plan that is booked twice", p)
}

func (y *lazyTreasurer) expectNoEffect(name string, p *planTable) {
	before := y.transactions()
	y.book(p.answers(y.t))
	if n := y.transactions() - before; n != 0 {
		y.t.Fatalf("%s writes %d transactions:\n%s", name, n, p)
	}
}

func (y *lazyTreasurer) answerRegisters() {
	rows := map[string]model.Answer{}
	for _, label := range worldAccounts {
		r, err := y.ReadRegister(y.t.Context(), treasury.RegisterQuestion{BookQuestion: relief, Account: y.account(label).ID})
		nodetest.Must(y.t, err)
		for _, row := range r.Waiting {
			if row.Passive {
				continue
			}
			var candidates []string
			for _, c := range row.Candidates {
				candidates = append(candidates, c.Ref)
			}
			truth := y.trueAnswer(row.Said, candidates)
			a := row.Answer
			for i, cell := range a.Fields() {
				*cell = cmp.Or(*cell, *truth.Fields()[i])
			}
			a.Remember = truth.Remember
			a.Seen = row.Seen()
			rows[row.BankRef] = a
		}
	}
	y.book(rows)
}

// book ignores that some lines keep waiting.
func (y *lazyTreasurer) book(rows map[string]model.Answer) {
	if out, err := y.tryDeciding(treasury.Decisions{Rows: rows}); out == nil {
		y.t.Fatal(err)
	}
}

// trueAnswer returns what somebody who knows the truth writes into a row.
func (y *lazyTreasurer) trueAnswer(said string, candidates []string) model.Answer {
	r := y.rowIn(said)
	if r == nil {
		return model.Answer{}
	}
	for _, ref := range candidates {
		if r.related.isEntry(ref) || (r.entry != nil && ref == r.entry.post.Ref) {
			return model.Answer{Settles: ref}
		}
	}

	a := r.answer
	if y.way == withSuggestions && a.What == "" && r.account != "Stripe" {
		// An earlier suggestion may have booked the loan or the purchase as something else.
		a = model.Answer{What: model.AsPayment, Account: "Aid", Fund: "General"}
		if r.units > 0 {
			a = model.Answer{What: model.AsIncome, Account: "Hire", Fund: "General"}
		}
	}
	if len(candidates) > 0 && (a.What != "" || r.account == "Stripe") {
		a.Settles = model.None
	}
	return a
}

func (y *lazyTreasurer) expectAccounts() {
	got := y.totals()
	for _, label := range worldAccounts {
		if want := y.world.totals[label] * books.SignOf(y.account(label).Class); got[label] != want {
			y.t.Errorf("%s has %d, want %d", label, got[label], want)
		}
	}
}

// expectTruth checks every account, fund, debt and donor.
func (y *lazyTreasurer) expectTruth() {
	y.expectAccounts()
	got := y.totals()
	for key, want := range y.world.totals {
		if strings.Contains(key, " ") && got[key] != want {
			y.t.Errorf("%s has %d, want %d", key, got[key], want)
		}
	}
	// The last payout and the last bill empty their accounts. A statement that comes after them can leave
	// shares there, which the next ones would move.
	for _, key := range []string{"Stripe General", "Stripe Roof", "Card General", "Card Roof"} {
		if y.keepsOrder && got[key] != 0 {
			y.t.Errorf("%s has %d, want nothing", key, got[key])
		}
	}

	owed, err := y.Revealer().Owed(y.t.Context(), books.ReportQuestion{BookQuestion: relief}, nil)
	nodetest.Must(y.t, err)
	debts := map[string]int64{}
	for _, l := range owed.Lines {
		debts[l.Of+" "+l.Who] += l.Units
	}
	expectEqualTotals(y.t, debts, y.debts)

	list, err := y.Donors(y.t.Context(), relief, books.Period{}, nil)
	nodetest.Must(y.t, err)
	donors := map[string]int64{}
	for _, gift := range list.Gifts {
		units, err := dollars.Units(gift.Amount)
		nodetest.Must(y.t, err)
		donors[gift.Donor.Name] += units
	}
	expectEqualTotals(y.t, donors, y.donors)
}

func expectEqualTotals(t *testing.T, got, want map[string]int64) {
	t.Helper()
	both := maps.Clone(got)
	maps.Copy(both, want)
	for _, key := range slices.Sorted(maps.Keys(both)) {
		if got[key] != want[key] {
			t.Errorf("%s has %d, want %d", key, got[key], want[key])
		}
	}
}
