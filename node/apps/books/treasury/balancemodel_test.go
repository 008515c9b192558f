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
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/nodetest"
)

// The balance model extends the feed's model with late card payments, pending rows, balances from a
// later day, opening balances, any order of import, and reconciliations. The finished book must have
// no warning. The treasurer then makes one mistake, which must be reported.
//
//	go test ./node/apps/books/treasury -run BalanceModel -feed.books 2000
func TestBalanceModel(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	seeds := []int{495, 537, 1110, 1598, 1698} // in these, amounts agree by chance
	for n := range *modelBooks {
		seeds = append(seeds, *modelSeed+n)
	}
	for _, seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			m := newBalanceModel(t, seed)
			m.keepBook()
			m.checkCorrect()
			if m.balances != noBalances {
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
	*feedModel
	balances                                   string
	pending, newestFirst, shuffled, reconciles bool

	ofx        bool     // the files with a later balance are OFX
	oneDay     bool     // the first file has only two rows of one day, which cancel out
	keepsHolds bool     // the treasurer books holds, and cancels them only when the check names them
	holds      []string // the references of the holds that are in the book
	covered    []coveredBalance
}

// coveredBalance is a balance from a later day that newer files go past.
type coveredBalance struct {
	movements int   // the number that it includes
	leeway    int64 // the total of the rows whose dates do not show whether it includes them
}

func newBalanceModel(t *testing.T, seed int) *balanceModel {
	bankAccount := books.BookAct{Account: &books.NewAccount{Label: "Bank", Class: "holding", Asset: "USD/2"}}
	m := &balanceModel{feedModel: &feedModel{importer: newImporter(t, bankAccount), random: rand.New(rand.NewPCG(uint64(seed), 111))}}
	m.balances = pick(m.feedModel, runningBalances, runningBalances, runningBalances, runningBalances, laterBalance, noBalances)
	m.pending = m.balances == runningBalances && m.chance(40)
	m.newestFirst = m.chance(40)
	m.shuffled = m.chance(40)
	m.reconciles = m.chance(60)
	m.traits.commands = m.chance(60)
	m.ofx = m.balances == laterBalance && seed%2 == 0
	m.oneDay = m.balances == runningBalances && seed%5 == 0
	m.keepsHolds = seed%3 == 1
	t.Logf("%+v, commands: %v", m, m.traits.commands)

	late := m.chance(60)
	for day := 5; len(m.truth) < 14; day += pick(m.feedModel, 0, 0, 1, 1, 2) {
		one := movement{number: len(m.truth), day: min(day, modelDays), dollars: pick(m.feedModel, 10, 10, 20, 25), who: pick(m.feedModel, modelDonors...)}
		if m.chance(35) {
			one.who = pick(m.feedModel, modelShops...)
			one.dollars = pick(m.feedModel, -12, -31)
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
	if m.oneDay {
		gift := movement{day: 1, dollars: 15, who: "Ann Reed N98"}
		payment := movement{day: 1, dollars: -15, who: "Elm Hall N99"}
		m.truth = append([]movement{gift, payment}, m.truth...)
		m.addFile(0, 2)
		from = pick(m.feedModel, 0, 1, 2, 2)
	}
	for _, to := range []int{len(m.truth) - 11 + m.random.IntN(3), len(m.truth) - 6 + m.random.IntN(3), len(m.truth)} {
		m.addFile(from, to)
		from = max(0, to-pick(m.feedModel, 0, 0, 1, 2, 3, 7))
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
		rows = append(rows, cells(pick(m.feedModel, hold, m.truth[to]))+",")
	}
	if m.newestFirst {
		slices.Reverse(rows)
	}

	d := &download{rows: m.truth[from:to]}
	table := "\n" + strings.Join(rows, "\n")
	switch m.balances {
	case runningBalances:
		d.text = "Date,Description,Amount,Balance" + table
	case noBalances:
		d.text = "Date,Description,Amount" + table
	case laterBalance:
		day, held := m.laterBalance(to)
		d.text = fmt.Sprintf("Balance as of %v:,%d.00\n\nDate,Description,Amount%s", day, held, table)
		if m.ofx {
			d.text = ofxOf(d.rows, day, held)
		}
	}
	m.files = append(m.files, d)
}

// lastDay returns the latest date among some movements.
func lastDay(all []movement) book.Date {
	return book.Date(20251000 + slices.MaxFunc(all, func(a, b movement) int { return a.day - b.day }).day)
}

// laterBalance returns the day and the balance of a download that is made some time after n movements.
// That may be after all of them, when the account has received money that no file lists.
func (m *balanceModel) laterBalance(n int) (book.Date, int) {
	at := min(n+1+m.random.IntN(5), len(m.truth))
	if day := lastDay(m.truth[:at]); lastDay(m.truth[:n]) < day && day < lastDay(m.truth) {
		balance := coveredBalance{movements: at}
		for _, one := range m.truth[n:] {
			if date := lastDay([]movement{one}); date == day || (date < day && one.dollars < 0) {
				balance.leeway += int64(100 * max(one.dollars, -one.dollars))
			}
		}
		m.covered = append(m.covered, balance)
		return day, m.heldAfter(at)
	}
	return 20251120, m.heldAfter(len(m.truth)) + pick(m.feedModel, 0, 77)
}

func ofxOf(rows []movement, asOf book.Date, held int) string {
	text := fmt.Sprintf("<OFX><STMTRS><BANKTRANLIST><DTEND>%d\n", int(lastDay(rows)))
	for _, one := range rows {
		text += fmt.Sprintf("<STMTTRN><DTPOSTED>202510%02d<TRNAMT>%d.00<MEMO>%s</STMTTRN>\n", one.day, one.dollars, one.who)
	}
	return text + fmt.Sprintf("</BANKTRANLIST><LEDGERBAL><BALAMT>%d.00<DTASOF>%d</LEDGERBAL></STMTRS></OFX>", held, int(asOf))
}

func (m *balanceModel) keepBook() {
	forgetsOpening := m.balances == laterBalance && m.chance(50)
	switch {
	case forgetsOpening:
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
		out := m.fileIf(m.traits.commands, treasury.Importing{Account: "Bank", Opening: new(true)}, d.text)
		m.t.Logf("%s; %v; %+v", states(out), out.Held, out.Opening)
		isComplete := !m.shuffled && !forgetsOpening
		isDoubled := strings.Contains(fmt.Sprint(out.Warnings), "booked twice")
		if isComplete && !isDoubled && out.Held != nil && !out.Held.Explained() {
			m.t.Errorf("false alarm in the preview: %v", out.Held)
		}

		m.answerAll()
		if m.oneDay { // an answer can settle the order of that day
			for _, o := range m.inbox().Openings {
				m.decide(treasury.Decisions{Accept: []string{o.ID}})
			}
		}
		for _, l := range out.Lines {
			if strings.Contains(l.Said, modelHold) && (m.keepsHolds || l.State == model.LineBooked) {
				m.holds = append(m.holds, l.Ref)
			}
		}
		if !m.keepsHolds {
			m.cancelHolds()
		}
		if m.reconciles && !m.reconcile() && isComplete {
			m.t.Error("a correct book cannot be reconciled")
		}
	}

	m.checkHoldsAreNamed()
	m.cancelHolds()
	if forgetsOpening {
		m.expectReported("no opening balance", 0)
		m.open("2025-09-30", fmt.Sprint(modelOpening), "General")
	}
}

func (m *balanceModel) cancelHolds() {
	for _, ref := range m.holds {
		m.cancel(ref)
	}
	m.holds = nil
}

// checkHoldsAreNamed checks that the booked holds are reported one by one, and not as a difference.
func (m *balanceModel) checkHoldsAreNamed() {
	for _, ref := range m.holds {
		m.expectWarnings(books.Days{}, "entry "+ref)
	}
	if len(m.holds) > 0 {
		if got := m.checked(books.Days{}); len(got.Warnings) != len(m.holds) || len(got.Backlog.Gaps) > 0 {
			m.t.Errorf("with %d holds, the warnings are %q", len(m.holds), got.Warnings)
		}
	}
}

// expectReported checks that a wrong balance after n movements is a gap. If the files have only balances
// from later days, and none proves the mistake, the check must say that it could not verify the newest.
func (m *balanceModel) expectReported(mistake string, n int) {
	c := m.checked(books.Days{})
	off := m.totals()["Bank"] - int64(100*m.heldAfter(len(m.truth)))
	proves := func(b coveredBalance) bool { return n < b.movements && max(off, -off) > b.leeway }
	isProvable := m.balances == runningBalances || slices.ContainsFunc(m.covered, proves)
	if len(c.Backlog.Gaps) == 0 && (isProvable || len(c.Backlog.Unchecked) == 0) {
		m.t.Errorf("%s is not reported; the warnings are %q", mistake, c.Warnings)
	}
}

// answerAll empties the inbox. Each movement has its number in its text, so the treasurer makes no mistake.
func (m *balanceModel) answerAll() {
	isSame := func(said, evidence string) bool {
		text, _, _ := strings.Cut(said, ",")
		return strings.Contains(evidence, text)
	}
	for inbox := m.inbox(); inbox.Waiting+len(inbox.Doubled) > 0; {
		d := treasury.Decisions{Rows: map[string]model.Answer{}}
		for _, e := range inbox.Doubled {
			if isSame(e.Said, e.Evidence) {
				d.Accept = append(d.Accept, e.ID)
			} else {
				d.Reject = append(d.Reject, e.ID)
			}
		}
		for _, g := range inbox.Groups {
			for _, l := range g.Lines {
				a := model.Answer{What: model.AsGift, Fund: "General", Settles: model.None}
				at := slices.IndexFunc(l.Candidates, func(c model.Candidate) bool { return isSame(l.Said, c.Who) })
				switch {
				case at >= 0:
					a = model.Answer{Settles: l.Candidates[at].Ref}
				case strings.Contains(l.Said, modelHold) && !m.keepsHolds:
					a = model.Answer{What: model.AsSkipped, Settles: model.None}
				case l.Units < 0:
					a.What = model.AsPayment
				}
				a.Seen = l.Seen()
				d.Rows[l.BankRef] = a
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
	positions := map[string]int{} // of the first movement with the entry's amount, or -1
	nodetest.Must(m.t, m.Books.Transactions(m.t.Context(), books.TransactionsQuestion{BookQuestion: relief}, nil, func(t *books.BookTransaction) error {
		if !t.Reversed && t.Type != book.Correction {
			refs = append(refs, t.Ref)
			positions[t.Ref] = slices.IndexFunc(m.truth, func(one movement) bool {
				return int64(100*max(one.dollars, -one.dollars)) == t.Moves[0].Units
			})
		}
		return nil
	}))
	ref := pick(m.feedModel, refs...)

	mistake := pick(m.feedModel, "cancelled", "mistyped", "invented", "missing file")
	position := 0
	switch mistake {
	case "cancelled": // as release 0.9.0 did, after which the line stays out
		position = max(0, positions[ref])
		m.cancelAsOlderRelease(ref, "")
	case "mistyped":
		position = max(0, positions[ref])
		m.act(books.BookAct{Correct: &books.NewCorrection{Ref: ref, Amount: "1234"}})
	case "invented":
		m.typeIn("donation", "2025-09-20", "10")
	case "missing file":
		position = len(m.truth) // the file takes its balance with it
		m.undo("Bank", m.files[len(m.files)-2].text)
	}

	if m.totals()["Bank"] != int64(100*m.heldAfter(len(m.truth))) {
		m.expectReported(mistake+" "+ref, position)
	}
}
