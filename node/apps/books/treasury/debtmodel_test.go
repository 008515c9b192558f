package treasury_test

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

// The debt model enters a [debtHistory] twice: through plan files, and through the operations behind the
// console's register. The treasurer closes every month but December, which waits for the year's
// corrections. Both books must have the true balances, debts and annual reports, and no finding.
//
// "scripts/release-check books" runs it with 500 books.
func TestDebtModel(t *testing.T) {
	t.Parallel()
	count := *debtBooks
	if testing.Short() {
		count = 1
	}

	for n := range count {
		seed := uint64(*modelSeed + n)
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			h := newDebtHistory(seed)
			t.Run("plans", func(t *testing.T) {
				k := newDebtKeeper(t, h, seed)
				k.keep(k.enterByPlans)
			})
			t.Run("console", func(t *testing.T) {
				k := newDebtKeeper(t, h, seed)
				k.inConsole = true
				k.keep(k.enterInRegister)
			})
		})
	}
}

var debtBooks = flag.Int("debt.books", 4, "number of books in the model of debts")

// debtKeeper enters a history into a book.
type debtKeeper struct {
	*importer
	truth     *debtHistory
	random    *rand.Rand
	inConsole bool
	refs      map[*trueLine]string // in the book
}

func newDebtKeeper(t *testing.T, h *debtHistory, seed uint64) *debtKeeper {
	k := &debtKeeper{importer: newDebtCharity(t), truth: h, random: rand.New(rand.NewPCG(seed, 3)), refs: map[*trueLine]string{}}
	for _, fund := range modelFunds {
		k.post(books.NewTransaction{Type: "opening", To: "Bank", Fund: fund, Date: "2023-12-31", Units: startCents})
	}
	return k
}

// keep enters all months with enter, and checks the book.
func (k *debtKeeper) keep(enter func(*trueMonth)) {
	typed := 0
	for i, m := range k.truth.months {
		// A treasurer who is behind with the statements has already typed in later bills.
		for ahead := min(i+k.random.IntN(3), modelMonths-1); typed <= ahead; typed++ {
			k.typeDebts(k.truth.months[typed])
		}
		enter(m)
		k.typeCreditNotes(m)
		k.act(assertion("Bank", m.last.String(), dollars.Text(m.closing)))

		if m.last == modelYear {
			continue
		}
		if m.first == modelYear.AddDays(1) {
			k.correctTheYear()
		}
		k.act(books.BookAct{Close: m.last.String()})
	}

	k.expectWarnings(books.Days{}, "")
	k.checkBalances()
	k.checkDebts(modelYear.String(), k.truth.owed[0])
	k.checkDebts("", k.truth.owed[1])
	k.checkReports()
}

func (k *debtKeeper) typeDebts(m *trueMonth) {
	for _, d := range m.debts {
		n := &books.NewTransaction{Debt: books.DebtBill, Ref: d.ref, Date: d.date.String(), Units: d.cents, Fund: "General", Category: d.typedCategory}
		if d.category == "" {
			n.Debt = books.DebtInvoice
			n.From = "Hire"
		}
		_, err := k.Act(k.t.Context(), books.BookAct{Book: "Relief", Post: n}, treasury.Private{Recipient: &vault.Person{Name: d.who}}, nil)
		nodetest.Must(k.t, err)
	}
}

func (k *debtKeeper) typeCreditNotes(m *trueMonth) {
	for _, c := range m.credits {
		k.act(books.BookAct{Post: &books.NewTransaction{Type: "refund", Ref: c.ref, Target: c.of.ref, Date: c.date.String(), Units: c.cents}})
	}
}

// correctTheYear corrects the year's mistakes. Commands have two ways to keep a correction in its year.
func (k *debtKeeper) correctTheYear() {
	correct := func(c books.NewCorrection, mayMove bool) {
		if !k.inConsole && mayMove && k.random.IntN(2) == 0 {
			c.Date = modelYear.String()
		} else {
		}
		k.act(books.BookAct{Correct: &c})
	}

	for _, m := range k.truth.months {
		for _, l := range m.lines {
			if c := l.corrected; c != nil {
				correct(books.NewCorrection{Ref: k.refs[l], Fund: c.Fund, Category: &c.Category}, m.last < modelYear)
			}
		}
		for _, d := range m.debts {
			if d.typedCategory != d.category {
				correct(books.NewCorrection{Ref: d.ref, Category: &d.category}, false)
			}
		}
	}
}

// find returns the line with a date and an amount. For a fee or a payout, it returns one without an answer.
func (k *debtKeeper) find(m *trueMonth, date book.Date, cents int64, ref string) *trueLine {
	at := slices.IndexFunc(m.lines, func(l *trueLine) bool { return l.date == date && l.cents == cents })
	if at < 0 {
		return new(trueLine)
	}
	k.refs[m.lines[at]] = ref
	return m.lines[at]
}

// agrees reports whether a suggestion is a line's answer, apart from the name.
func (l *trueLine) agrees(suggested []model.Answer) bool {
	return slices.EqualFunc(l.answer, suggested, func(a, b model.Answer) bool {
		b.Settles = strings.TrimSuffix(b.Settles, "/2")
		if len(suggested) == 1 {
			b.Amount = a.Amount
		}
		return fmt.Sprint(a.What, a.Account, a.Fund, a.Category, a.Settles, a.Amount) == fmt.Sprint(b.What, b.Account, b.Fund, b.Category, b.Settles, b.Amount)
	})
}

// statements returns a month's files by account, in a random order.
func (k *debtKeeper) statements(m *trueMonth) [][2]string {
	files := [][2]string{{"Stripe", m.stripe}, {"Bank", m.bank}}
	if m.stripe == "" {
		return files[1:]
	}
	k.random.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
	return files
}

func (k *debtKeeper) load(in treasury.Importing, text string) *treasury.ImportedStatement {
	in.BookQuestion = relief
	out, err := k.Import(k.t.Context(), in, strings.NewReader(text), bank.Mapping{}, &k.deriver, nil)
	if out == nil {
		k.t.Fatalf("%v\n%s", err, text)
	}
	return out
}

// enterByPlans books a month with one plan for the whole inbox, or with one for each statement.
func (k *debtKeeper) enterByPlans(m *trueMonth) {
	if k.random.IntN(2) == 0 {
		for _, file := range k.statements(m) {
			k.load(treasury.Importing{Account: file[0], Review: true}, file[1])
		}
		plan := bytes.NewBufferString(k.planWithoutGuesses().String())
		k.decide(treasury.Decisions{Plan: k.editPlan(m, plan)})
	} else {
		for _, file := range [][2]string{{"Stripe", m.stripe}, {"Bank", m.bank}} {
			if file[1] == "" {
				continue
			}
			var plan bytes.Buffer
			tried := k.load(treasury.Importing{Account: file[0], ForPlan: true, DryRun: true}, file[1])
			treasury.DropGuesses(tried.Lines)
			nodetest.Must(k.t, tried.Plan(&plan))
			k.load(treasury.Importing{Account: file[0], ForPlan: true, LeaveRest: true, Answers: k.editPlan(m, &plan)}, file[1])
		}
	}
	k.expectInbox("")
}

// editPlan replaces the rows that are wrong, as a treasurer does in a spreadsheet, and reads the plan back.
func (k *debtKeeper) editPlan(m *trueMonth, plan *bytes.Buffer) map[string]model.Answer {
	const date, amount, what, who, account, fund, category, settles, ref = 1, 2, 4, 5, 6, 7, 8, 9, 11
	k.t.Log(plan)
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(plan.String(), "\ufeff"))).ReadAll()
	nodetest.Must(k.t, err)

	edited := [][]string{rows[0]}
	for rows = rows[1:]; len(rows) > 0; {
		var parts [][]string
		var suggested []model.Answer
		var cents int64
		for first := rows[0]; len(rows) > 0 && rows[0][ref] == first[ref]; rows = rows[1:] {
			row := rows[0]
			parts = append(parts, row)
			cents += k.cents(row[amount])
			suggested = append(suggested, model.Answer{
				What: row[what], Account: row[account], Fund: row[fund], Category: row[category], Settles: row[settles], Amount: row[amount],
			})
		}

		day, err := book.ParseDate(parts[0][date])
		nodetest.Must(k.t, err)
		lineRef, _, _ := strings.Cut(parts[0][ref], "/")
		l := k.find(m, day, cents, lineRef)
		if l.answer == nil && parts[0][what] == "" { // It is a first payout, whose account the plan does not guess.
			parts[0][what] = model.AsTransfer
			parts[0][account] = map[bool]string{true: "Bank", false: "Stripe"}[cents < 0]
		}
		if l.answer == nil || l.agrees(suggested) {
			edited = append(edited, parts...)
			continue
		}
		for _, a := range l.answer {
			row := slices.Clone(parts[0])
			row[amount] = cmp.Or(a.Amount, dollars.Text(cents))
			copy(row[what:], []string{a.What, row[who], a.Account, a.Fund, a.Category, a.Settles})
			edited = append(edited, row)
		}
	}

	plan.Reset()
	nodetest.Must(k.t, csv.NewWriter(plan).WriteAll(edited))
	answers, err := treasury.ReadPlan(sheet.File{Reader: plan})
	nodetest.Must(k.t, err)
	return answers
}

// enterInRegister imports a month's statements, and sends each account's register until nothing waits.
func (k *debtKeeper) enterInRegister(m *trueMonth) {
	files := k.statements(m)
	for _, file := range files {
		k.load(treasury.Importing{Account: file[0], Review: true}, file[1])
	}

	for round, done := 0, false; !done && round < 4; round++ {
		done = true
		for _, file := range files {
			r, err := k.Treasury.ReadRegister(k.t.Context(), treasury.RegisterQuestion{BookQuestion: relief, Account: k.account(file[0]).ID})
			nodetest.Must(k.t, err)
			rows := map[string]treasury.RowAnswer{}
			for _, row := range r.Waiting {
				done = false
				if row.Doubt != model.DoubtFollows {
					rows[row.BankRef] = answerRow(row, k.find(m, row.Date, row.Units, row.BankRef))
					k.t.Logf("%v %s %s: %#v", row.Date, row.Amount, row.Why, rows[row.BankRef])
				}
			}
			if len(rows) > 0 {
				k.decide(treasury.Decisions{Rows: rows})
			}
		}
	}
	k.expectInbox("")
}

// answerRow uses only the choices that the register offers for a row.
func answerRow(row *treasury.WaitingRow, l *trueLine) treasury.RowAnswer {
	answer := treasury.RowAnswer{Seen: row.Seen, Who: row.Who}
	suggested := row.Parts
	if suggested == nil {
		suggested = []model.Answer{row.Answer}
	}

	switch {
	case l.answer == nil && (row.IsMatch || row.IsComplex()), row.IsMatch && l.agrees(suggested):
		answer.Accept = true
	case l.answer == nil:
		answer.Category = classify.CategoryOf(row.Answer)
		answer.Fund = row.Fund
	case l.answer[0].What == model.AsOwed:
		for _, part := range l.answer {
			answer.Debts += part.Settles + "\n" + part.Settles + "/2\n" // the reference changes with a correction
		}
	case row.IsMatch:
		answer.Reject = true
	default:
		answer.Category = classify.CategoryOf(l.answer[0])
		answer.Fund = l.answer[0].Fund
	}
	return answer
}

func (k *debtKeeper) cents(amount string) int64 {
	units, err := books.ParseBalance(dollars, amount)
	nodetest.Must(k.t, err)
	return units
}

// expectSame compares two sets of amounts, in which zero is the same as absent.
func expectSame[K comparable](t *testing.T, what string, want, got map[K]int64) {
	t.Helper()
	nonZero := func(amounts map[K]int64) map[string]int64 {
		all := map[string]int64{}
		for key, cents := range amounts {
			all[fmt.Sprint(key)] = cents
		}
		maps.DeleteFunc(all, func(_ string, cents int64) bool { return cents == 0 })
		return all
	}
	if diff := gocmp.Diff(nonZero(want), nonZero(got)); diff != "" {
		t.Errorf("%s (-true +book):\n%s", what, diff)
	}
}

func (k *debtKeeper) checkBalances() {
	held := k.totals()
	maps.DeleteFunc(held, func(key string, _ int64) bool {
		return !strings.HasPrefix(key, "Bank ") && !strings.HasPrefix(key, "Stripe ")
	})
	expectSame(k.t, "balances", k.truth.held, held)
}

func (k *debtKeeper) checkDebts(until string, want map[string]int64) {
	r, err := k.Revealer().Owed(k.t.Context(), books.ReportQuestion{BookQuestion: relief, Period: books.Period{Until: until}}, nil)
	nodetest.Must(k.t, err)
	got := map[string]int64{}
	for _, l := range r.Lines {
		got[l.Who] += l.Units
	}
	expectSame(k.t, "debts until "+until, want, got)
	if r.Guessed != nil {
		k.t.Errorf("the report guessed the debts of %q", r.Guessed)
	}
}

func (k *debtKeeper) checkReports() {
	got := map[figure]int64{}
	for _, year := range []int{2024, 2025} {
		for _, basis := range bothBases {
			q := books.ReportQuestion{BookQuestion: relief, Kind: books.AnnualReport, Year: fmt.Sprint(year), Basis: basis}
			r, err := k.checker().Report(k.t.Context(), q, nil)
			nodetest.Must(k.t, err)
			for _, l := range r.Annual.Lines {
				if !l.Sum && (l.Section == "income" || l.Section == "spending") {
					got[figure{year, basis, l.Label, false}] = k.cents(l.Unrestricted)
					got[figure{year, basis, l.Label, true}] = k.cents(l.Restricted)
				}
			}

			isBank := func(one books.BankReconciliation) bool { return one.Account == "Bank" && one.Agrees }
			if r.Warnings != nil || (year == 2024 && !slices.ContainsFunc(r.Annual.Reconciliations, isBank)) {
				k.t.Errorf("the report for %d has the warnings %q and the concerns %q", year, r.Warnings, r.Annual.Concerns)
			}
		}
	}
	expectSame(k.t, "annual figures", k.truth.figures, got)
}
