package treasury_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/nodetest"
)

// The balance model adds to the feed's model what the checks around it must cope with: late card payments,
// pending rows, balances from a later day, opening balances, any order of import, and reconciliations. The
// finished book must have no warning. The treasurer then makes one mistake, which must be reported.
//
//	go test ./node/apps/books/treasury -run BalanceModel -feed.books 2000
func TestBalanceModel_Long(t *testing.T) {
	t.Parallel()
	seeds := []int{537, 1598, 1698} // in these, amounts agree by chance
	for n := range *modelBooks {
		seeds = append(seeds, *modelSeed+n)
	}
	for _, seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			m := newBalanceModel(t, seed)
			m.keepBook()
			m.checkCorrect()
			if m.balances == runningBalances {
				m.checkMistake()
			}
		})
	}
}

// How a bank's files give the balance.
const (
	runningBalances = "running"
	laterBalance    = "as of a later day"
	noBalances      = "none"
)

const (
	modelOpening = 1000
	modelHold    = "Fuel Stop" // its pending payments are always dropped
)

// balanceModel holds its history in the order in which the bank posted it.
type balanceModel struct {
	*model
	balances                                   string
	pending, newestFirst, shuffled, reconciles bool
}

func newBalanceModel(t *testing.T, seed int) *balanceModel {
	bankAccount := books.BookAct{Account: &books.NewAccount{Label: "Bank", Class: "holding", Asset: "USD/2"}}
	m := &balanceModel{model: &model{importer: newImporter(t, bankAccount), random: rand.New(rand.NewPCG(uint64(seed), 111))}}
	m.balances = pick(m.model, runningBalances, runningBalances, runningBalances, runningBalances, laterBalance, noBalances)
	m.pending = m.balances == runningBalances && m.chance(40)
	m.newestFirst = m.chance(40)
	m.shuffled = m.chance(40)
	m.reconciles = m.chance(60)
	m.traits.commands = m.chance(60)
	t.Logf("%+v, commands: %v", m, m.traits.commands)

	late := m.chance(60)
	for day := 5; len(m.truth) < 14; day += pick(m.model, 0, 0, 1, 1, 2) {
		one := movement{number: len(m.truth), day: min(day, modelDays), dollars: pick(m.model, 10, 10, 20, 25), who: pick(m.model, modelDonors...)}
		if m.chance(35) {
			one.who = pick(m.model, modelShops...)
			one.dollars = pick(m.model, -12, -31)
			if late && m.chance(50) {
				one.day -= 1 + m.random.IntN(3)
			}
		}
		if m.balances != runningBalances { // only balances can tell a late payment from an equal, earlier one
			one.dollars = cmp.Compare(one.dollars, 0) * (40 + one.number)
		}
		one.who += fmt.Sprintf(" N%02d", one.number)
		m.truth = append(m.truth, one)
	}

	// A download ends at any hour, and the next begins there or overlaps it.
	from := 0
	for _, to := range []int{3 + m.random.IntN(3), 8 + m.random.IntN(3), len(m.truth)} {
		m.addFile(from, to)
		from = max(0, to-pick(m.model, 0, 0, 1, 2, 3, 7))
	}
	return m
}

// heldAfter returns the balance after the first n movements.
func (m *balanceModel) heldAfter(n int) int {
	held := modelOpening
	for _, one := range m.truth[:n] {
		held += one.dollars
	}
	return held
}

func (m *balanceModel) addFile(from, to int) {
	cells := func(one movement) string { return fmt.Sprintf("%s,%s,%d.00", one.date(), one.who, one.dollars) }
	var rows []string
	for n := from; n < to; n++ {
		row := cells(m.truth[n])
		if m.balances == runningBalances {
			row += fmt.Sprintf(",%d.00", m.heldAfter(n+1))
		}
		rows = append(rows, row)
	}
	if m.pending && to < len(m.truth) {
		hold := movement{day: m.truth[to].day, who: modelHold, dollars: -100 - to}
		rows = append(rows, cells(pick(m.model, hold, m.truth[to]))+",")
	}
	if m.newestFirst {
		slices.Reverse(rows)
	}

	top := "Date,Description,Amount"
	switch m.balances {
	case runningBalances:
		top += ",Balance"
	case laterBalance:
		top = fmt.Sprintf("Balance as of 2025-11-20:,%d.00\n\n%s", m.heldAfter(len(m.truth))+pick(m.model, 0, 77), top)
	}
	m.files = append(m.files, &download{rows: m.truth[from:to], text: top + "\n" + strings.Join(rows, "\n")})
}

func (m *balanceModel) keepBook() {
	switch {
	case m.balances != runningBalances || m.chance(20):
		m.open("2025-09-30", fmt.Sprint(modelOpening), "General")
	case m.chance(40): // with the balance of the day on which the book was started
		m.open("2025-10-28", fmt.Sprint(m.heldAfter(len(m.truth))), "General")
	}

	files := slices.Clone(m.files)
	if m.shuffled {
		m.random.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
	}
	for _, d := range files {
		m.t.Logf("import\n%s", d.text)
		out := m.file(treasury.Importing{Account: "Bank", Review: !m.traits.commands, Opening: true}, bank.Mapping{}, d.text)
		m.t.Logf("%s; %v; %+v", states(out), out.Held, out.Opening)
		if !m.shuffled && !m.pending && !m.traits.commands && out.Held != nil && !out.Held.Explained() {
			m.t.Errorf("false alarm in the preview: %v", out.Held)
		}
		m.answerAll()
		for _, l := range out.Lines {
			if l.State == treasury.LineBooked && strings.Contains(l.Said, modelHold) {
				m.cancel(l.Ref)
			}
		}
		if m.reconciles && !m.reconcile() && !m.shuffled {
			m.t.Error("a correct book cannot be reconciled")
		}
	}
}

// answerAll empties the inbox. Each movement has its number in its text, so the treasurer makes no mistake.
func (m *balanceModel) answerAll() {
	isSame := func(said, evidence string) bool {
		text, _, _ := strings.Cut(said, ",")
		return strings.Contains(evidence, text)
	}
	for inbox := m.inbox(); inbox.Waiting+len(inbox.Doubled) > 0; {
		d := treasury.Decisions{Plan: map[string]treasury.Answer{}}
		for _, e := range inbox.Doubled {
			if isSame(e.Said, e.Evidence) {
				d.Accept = append(d.Accept, e.ID)
			} else {
				d.Reject = append(d.Reject, e.ID)
			}
		}
		for _, g := range inbox.Groups {
			for _, l := range g.Lines {
				what := treasury.AsGift
				if strings.Contains(l.Said, modelHold) || l.Doubt == treasury.DoubtDuplicate && isSame(l.Said, l.Evidence) {
					what = treasury.AsSkipped
				} else if l.Units < 0 {
					what = treasury.AsPayment
				}
				d.Plan[l.BankRef()] = treasury.Answer{What: what, Fund: "General"}
			}
		}
		inbox = &m.decide(d).Inbox
	}
}

func (m *balanceModel) checkCorrect() {
	if got, want := m.totals()["Bank"], int64(100*m.heldAfter(len(m.truth))); got != want {
		m.t.Fatalf("the balance is %d, want %d; the warnings are %q", got, want, m.checked(books.Days{}).Warnings)
	}
	m.expectWarnings(books.Days{}, "")
	for _, d := range m.files {
		m.expectWarnings(books.Days{Until: book.Date(20251000 + d.rows[len(d.rows)-1].day)}, "")
	}
}

// checkMistake makes the balance wrong. Only the undo of an import uses the vault.
func (m *balanceModel) checkMistake() {
	var refs []string
	nodetest.Must(m.t, m.Books.Transactions(m.t.Context(), books.TransactionsQuestion{BookQuestion: relief}, nil, func(t *books.BookTransaction) error {
		if !t.Reversed && t.Type != book.Correction {
			refs = append(refs, t.Ref)
		}
		return nil
	}))
	ref := pick(m.model, refs...)

	mistake := pick(m.model, "cancelled", "mistyped", "second opening", "invented", "missing file")
	switch mistake {
	case "cancelled":
		m.cancel(ref)
	case "mistyped":
		m.act(books.BookAct{Correct: &books.NewCorrection{Ref: ref, Amount: "1234"}})
	case "second opening":
		m.open(pick(m.model, "2025-09-01", "2025-11-01"), "500", "General")
	case "invented":
		m.typeIn("donation", "2025-09-20", "10")
	case "missing file":
		m.undo("Bank", m.files[1].text)
	}

	isWrong := m.totals()["Bank"] != int64(100*m.heldAfter(len(m.truth)))
	if c := m.checked(books.Days{}); isWrong && len(c.Backlog.Gaps) == 0 {
		m.t.Errorf("%s (%s): no gap is reported; the warnings are %q", mistake, ref, c.Warnings)
	}
}
