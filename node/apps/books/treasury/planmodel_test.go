package treasury_test

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

var planBooks = flag.Int("plan.books", 8, "number of books in the model of plans")

// The model of plans enters a [planHistory] through the inbox's plans, through each file's plans, and through
// the register. Plans are edited, sorted and reformatted, and entries are typed in meanwhile. It checks that:
//
//  1. every complete row is booked as written, or waits for a reason that the history gives;
//  2. no money counts twice, and booking a plan again changes nothing;
//  3. editing one row changes only that row, and the empty cells that follow it;
//  4. all three ways give the true book, also after an interruption and an undo.
//
// TestOldImports in cmd/pyvnode/e2e covers the older ways. "scripts/release-check books" runs 500 books.
func TestPlanModel(t *testing.T) {
	t.Parallel()
	count := *planBooks
	if testing.Short() {
		count = 1
	}

	ways := map[string]func(*planKeeper){
		"inbox":    (*planKeeper).answerByInboxPlan,
		"files":    (*planKeeper).answerByFilePlans,
		"register": (*planKeeper).answerInRegister,
	}
	for n := range count {
		seed := uint64(*modelSeed + n)
		for name, way := range ways {
			t.Run(fmt.Sprint("seed ", seed, " ", name), func(t *testing.T) {
				t.Parallel()
				newPlanKeeper(t, seed).keep(way)
			})
		}
	}
}

// planKeeper enters a history into a book.
type planKeeper struct {
	*importer
	truth  *planHistory
	random *rand.Rand

	// isCareless is set while the treasurer leaves some rows unanswered.
	isCareless bool
}

func newPlanKeeper(t *testing.T, seed uint64) *planKeeper {
	k := &planKeeper{importer: newDebtCharity(t), truth: newPlanHistory(seed), random: rand.New(rand.NewPCG(seed, 7))}
	k.act(books.BookAct{Batch: []books.BookAct{
		{Account: &books.NewAccount{Label: "Savings", Class: "holding", Asset: "USD/2"}},
		{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}},
	}})
	for _, at := range [][2]string{{"Bank", "General"}, {"Bank", "Roof"}, {"Savings", "General"}} {
		k.post(books.NewTransaction{Type: "opening", To: at[0], Fund: at[1], Date: "2024-12-31", Units: planOpening})
	}
	k.typeEntries(false)
	return k
}

func (k *planKeeper) keep(answer func(*planKeeper)) {
	finish := func() {
		for round := 0; round == 0 || (k.inbox().Waiting > 0 && round < 6); round++ {
			k.isCareless = round == 0
			answer(k)
		}
		k.expectInbox("")
		k.checkBook()
	}
	finish()

	account := planAccounts[k.random.IntN(len(planAccounts))]
	if text := k.truth.statement(account); text != "" && !k.t.Failed() {
		k.undo(account, text)
		finish()
	}
}

func (k *planKeeper) typeEntries(late bool) {
	for _, e := range k.truth.typed {
		if e.isTyped || (e.isLate && !late) {
			continue
		}
		of := treasury.Private{Recipient: &vault.Person{Name: e.who}}
		if e.Type == "donation" {
			of = treasury.Private{Donor: of.Recipient}
		}
		_, err := k.Act(k.t.Context(), books.BookAct{Book: "Relief", Post: &e.NewTransaction}, of, nil)
		nodetest.Must(k.t, err)
		e.isTyped = true
	}
}

func (k *planKeeper) load(ctx context.Context, in treasury.Importing, p problem.Progress) (*treasury.ImportedStatement, error) {
	in.BookQuestion = relief
	return k.Import(ctx, in, strings.NewReader(k.truth.statement(in.Account)), bank.Mapping{Out: "-"}, &k.deriver, p)
}

func (k *planKeeper) mustLoad(in treasury.Importing) *treasury.ImportedStatement {
	out, err := k.load(k.t.Context(), in, nil)
	if out == nil {
		k.t.Fatal(err)
	}
	return out
}

// accounts returns the accounts that have statements.
func (k *planKeeper) accounts() []string {
	return slices.DeleteFunc(slices.Clone(planAccounts), func(a string) bool { return k.truth.statement(a) == "" })
}

func (k *planKeeper) reviewAll() {
	for _, account := range k.accounts() {
		k.mustLoad(treasury.Importing{Account: account, Review: true})
	}
}

// sometimesInterrupt starts a booking, and cancels it once it has begun to write.
func (k *planKeeper) sometimesInterrupt(run func(context.Context, problem.Progress)) {
	if k.random.IntN(3) > 0 {
		return
	}
	ctx, cancel := context.WithCancel(k.t.Context())
	defer cancel()
	run(ctx, func(w problem.Work) {
		if w.What == books.Booking {
			cancel()
		}
	})
}

func (k *planKeeper) answerByInboxPlan() {
	k.reviewAll()
	plan := k.planWithoutGuesses()
	rows := k.fillIn(plan)
	k.typeEntries(true)

	k.sometimesInterrupt(func(ctx context.Context, p problem.Progress) {
		d := treasury.Decisions{BookQuestion: relief, Deriver: &k.deriver, Plan: plan.answers(k.t)}
		_, err := k.Treasury.Decide(ctx, d, p)
		k.t.Log("interrupted:", err)
	})
	k.bookTwice(rows, func() {
		out, err := k.tryDeciding(treasury.Decisions{Plan: plan.answers(k.t)})
		k.t.Log(err)
		if out != nil {
			expectUnusedRows(k.t, out.Warnings, "")
		}
	})
}

func (k *planKeeper) answerByFilePlans() {
	for _, account := range k.accounts() {
		tried := k.mustLoad(treasury.Importing{Account: account, ForPlan: true, DryRun: true})
		treasury.DropGuesses(tried.Lines)
		var text bytes.Buffer
		nodetest.Must(k.t, tried.Plan(&text))
		plan := parsePlan(k.t, text.String())
		if len(plan.rows) == 0 {
			continue
		}

		rows := k.fillIn(plan)
		in := treasury.Importing{Account: account, ForPlan: true, LeaveRest: true, Answers: plan.answers(k.t)}
		k.checkOneEdit(in, plan)
		if account == "Bank" {
			k.typeEntries(true)
		}

		k.sometimesInterrupt(func(ctx context.Context, p problem.Progress) {
			_, err := k.load(ctx, in, p)
			k.t.Log("interrupted:", err)
		})
		k.bookTwice(rows, func() { expectUnusedRows(k.t, k.mustLoad(in).Warnings, "") })
	}
}

// writtenRow is what a plan says about a line.
type writtenRow struct {
	*planLine
	model.Answer
	wasTyped bool // The line's entry or bill was in the book when the plan was written.
}

// fillIn answers a plan as a treasurer does in a spreadsheet, and returns its rows by reference.
func (k *planKeeper) fillIn(plan *planTable) map[string]writtenRow {
	written := map[string]writtenRow{}
	for _, row := range plan.rows {
		cell := func(column string) *string { return plan.cell(row, column) }
		date, err := book.ParseDate(*cell("date"))
		nodetest.Must(k.t, err)
		cents := k.cents(*cell("amount"))
		if !slices.ContainsFunc(k.truth.lines, func(l *planLine) bool { return l.date == date && l.cents == cents }) {
			k.t.Fatalf("the plan splits a line:\n%s", plan)
		}

		l := k.truth.find(date, cents)
		a := l.known()
		isShownTransfer := a.What == model.AsTransfer && (*cell("what") == model.AsSkipped || *cell("account") == a.Account)
		switch {
		case *cell("what") == "" && k.isCareless && k.random.IntN(6) == 0:
		case a.What == model.AsFee, a.What == model.AsRefund, isShownTransfer && a.Fund == "":
		default:
			*cell("what"), *cell("account"), *cell("fund"), *cell("category") = a.What, a.Account, a.Fund, a.Category
			if !isShownTransfer {
				*cell("settles") = a.Settles
			}
		}

		ref, _, _ := strings.Cut(*cell("reference"), "/")
		written[ref] = writtenRow{
			planLine: l,
			Answer:   model.Answer{What: *cell("what"), Account: *cell("account"), Fund: *cell("fund"), Category: *cell("category")},
			wasTyped: l.entry != nil && l.entry.isTyped,
		}
		*cell("amount") = strings.TrimSuffix(strings.TrimRight(*cell("amount"), "0"), ".")
	}

	k.random.Shuffle(len(plan.rows), func(i, j int) { plan.rows[i], plan.rows[j] = plan.rows[j], plan.rows[i] })
	k.t.Log(plan)
	return written
}

func (k *planKeeper) cents(amount string) int64 {
	text, negative := strings.CutPrefix(amount, "-")
	cents, err := dollars.Units(text)
	nodetest.Must(k.t, err)
	if negative {
		return -cents
	}
	return cents
}

// bookTwice books a plan and checks its rows. It then checks that booking it again changes nothing.
func (k *planKeeper) bookTwice(rows map[string]writtenRow, run func()) {
	run()
	waiting := k.waitingLines()
	entries := k.entriesByLine()
	for ref, row := range rows {
		l, waits := waiting[ref]
		missedEntry := row.entry != nil && !row.wasTyped && row.entry.isTyped
		switch {
		case row.What == "" || missedEntry:
			if entries[ref] != nil {
				k.t.Errorf("%s is booked, although its row is empty or outdated", ref)
			}
		case waits && !k.mayFollow(row, waiting):
			k.t.Errorf("%s waits, because %s", ref, l.Why)
		case entries[ref] != nil:
			k.checkEntry(ref, row, entries[ref])
		}
	}

	before := k.transactions()
	run()
	if k.transactions() != before || len(k.waitingLines()) != len(waiting) {
		k.t.Errorf("booking the plan again has changed the book")
	}
}

// mayFollow reports whether a row has an empty fund, and a line waits that can decide that fund.
func (k *planKeeper) mayFollow(row writtenRow, waiting map[string]model.ImportedLine) bool {
	for _, l := range waiting {
		other := k.truth.find(l.Date, l.Units)
		isRelated := other.account == row.account || other.account == row.Account
		if row.Fund == "" && isRelated && other.answer[0].Fund != "" && other.date <= row.date {
			return true
		}
	}
	return false
}

func (k *planKeeper) waitingLines() map[string]model.ImportedLine {
	waiting := map[string]model.ImportedLine{}
	for _, g := range k.inbox().Groups {
		for _, l := range g.Lines {
			waiting[l.BankRef] = l
		}
	}
	return waiting
}

// entriesByLine returns the transactions that count, by the reference of their line.
func (k *planKeeper) entriesByLine() map[string]*books.BookTransaction {
	all := map[string]*books.BookTransaction{}
	err := k.Books.Transactions(k.t.Context(), books.TransactionsQuestion{BookQuestion: relief}, nil, func(t *books.BookTransaction) error {
		if ref, _, _ := strings.Cut(t.Ref, "/"); !t.Reversed && t.Type != book.Correction {
			all[ref] = new(*t)
		}
		return nil
	})
	nodetest.Must(k.t, err)
	return all
}

func (k *planKeeper) checkEntry(ref string, row writtenRow, t *books.BookTransaction) {
	m := t.Moves[0]
	hasAccount := row.Account == "" || row.Account == m.From || row.Account == m.To
	hasFund := row.Fund == "" || row.Fund == m.Fund
	if row.What == model.AsSkipped || !hasAccount || !hasFund || row.Category != t.Category {
		k.t.Errorf("%s is booked as %+v with the category %q, but its row says %s", ref, m, t.Category, treasury.Summarise(row.Answer))
	}
}

// checkOneEdit moves one gift or payment of a plan to another fund, and compares the two dry runs.
func (k *planKeeper) checkOneEdit(in treasury.Importing, plan *planTable) {
	refs := slices.DeleteFunc(slices.Sorted(maps.Keys(in.Answers)), func(ref string) bool {
		return in.Answers[ref].What != model.AsGift && in.Answers[ref].What != model.AsPayment
	})
	if len(refs) == 0 {
		return
	}
	in.DryRun = true
	before := k.mustLoad(in).Lines

	ref := refs[k.random.IntN(len(refs))]
	in.Answers = plan.answers(k.t)
	edited := in.Answers[ref]
	edited.Fund = map[string]string{"General": "Roof", "Roof": "General"}[edited.Fund]
	edited.Who = "Somebody Else"
	in.Answers[ref] = edited

	describe := func(l model.ImportedLine) string {
		return fmt.Sprint(l.State, l.Answer.Who, treasury.Summarise(l.Answer), l.Parts)
	}
	for i, l := range k.mustLoad(in).Lines {
		mayChange := l.BankRef == ref || in.Answers[l.BankRef].Fund == ""
		if changed := describe(l) != describe(before[i]); changed && !mayChange {
			k.t.Errorf("editing %s has changed %s from %s to %s", ref, l.BankRef, describe(before[i]), describe(l))
		}
	}
}

func (k *planKeeper) answerInRegister() {
	k.reviewAll()
	k.typeEntries(true)
	for _, account := range k.accounts() {
		r, err := k.Treasury.ReadRegister(k.t.Context(), treasury.RegisterQuestion{BookQuestion: relief, Account: k.account(account).ID})
		nodetest.Must(k.t, err)

		rows := map[string]treasury.RowAnswer{}
		for _, row := range r.Waiting {
			if row.Doubt != model.DoubtFollows {
				rows[row.BankRef] = answerPlanLine(row, k.truth.find(row.Date, row.Units).known())
				k.t.Logf("%v %s %s: %+v", row.Date, row.Amount, row.Why, rows[row.BankRef])
			}
		}
		_, err = k.tryDeciding(treasury.Decisions{Rows: rows})
		k.t.Log(err)
	}
}

// answerPlanLine uses only the choices that the register offers for a row.
func answerPlanLine(row *treasury.WaitingRow, a model.Answer) treasury.RowAnswer {
	answer := treasury.RowAnswer{Seen: row.Seen, Who: row.Who}
	isSameTransfer := a.What == model.AsTransfer && (row.Doubt == model.DoubtDuplicate || row.Answer.Account == a.Account)
	switch {
	case a.What == model.AsOwed:
		answer.Debts = a.Settles
	case row.IsMatch:
		answer.Accept = a.What == model.AsSkipped || isSameTransfer
		answer.Reject = !answer.Accept
	case a.What == model.AsRefund, row.IsComplex() && isSameTransfer:
		answer.Accept = true
	case a.Fund == "":
		answer.Category = classify.CategoryOf(a)
		answer.Fund = row.Fund
	default:
		answer.Category = classify.CategoryOf(a)
		answer.Fund = a.Fund
	}
	return answer
}

// checkBook compares every balance and every open bill with the history.
func (k *planKeeper) checkBook() {
	totals := k.totals()
	for _, account := range slices.Concat(planAccounts, []string{"Gifts", "Hire", "Aid", "Bills"}) {
		for _, fund := range []string{"General", "Roof"} {
			if cell := account + " " + fund; totals[cell] != k.truth.balances[cell] {
				k.t.Errorf("%s has %d, want %d", cell, totals[cell], k.truth.balances[cell])
			}
		}
	}

	report, err := k.Revealer().Owed(k.t.Context(), books.ReportQuestion{BookQuestion: relief}, nil)
	nodetest.Must(k.t, err)
	want := maps.Clone(k.truth.owed)
	maps.DeleteFunc(want, func(_ string, cents int64) bool { return cents == 0 })
	owed := map[string]int64{}
	for _, l := range report.Lines {
		owed[l.Ref] = l.Units
	}
	if !maps.Equal(owed, want) {
		k.t.Errorf("the open bills are %v, want %v", owed, want)
	}
}
