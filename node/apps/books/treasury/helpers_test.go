package treasury_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// importer imports statements into a test book.
type importer struct {
	*treasury.Treasury
	t       *testing.T
	deriver vault.Deriver
	writer  records.Writer
}

var relief = books.BookQuestion{Book: "Relief"}

const (
	statementHeadings = "date,payee,description,amount\n"
	textHeadings      = "date,description,amount\n"
)

func newImporter(t *testing.T, acts ...books.BookAct) *importer {
	t.Helper()
	d, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	n := nodetest.NewNode(t)
	y := &importer{treasurytest.On(t, n), t, d, n.Writer}
	for _, a := range acts {
		y.act(a)
	}
	return y
}

// newCharity returns a book with the further accounts Bank, PayPal and Stripe, and the fund Zakat.
func newCharity(t *testing.T) *importer {
	y := newImporter(t, books.BookAct{Fund: &books.NewFund{Label: "Zakat", Restricted: true}})
	for _, label := range []string{"Bank", "PayPal", "Stripe"} {
		y.act(books.BookAct{Account: &books.NewAccount{Label: label, Class: "holding", Asset: "USD/2"}})
	}
	return y
}

// newDebtCharity returns a book with accounts for bills, invoices and a provider, and a fund with terms.
func newDebtCharity(t *testing.T) *importer {
	y := newRoofCharity(t)
	zakat := &books.NewFund{Label: "Zakat", Restricted: true, Categories: []string{"poor"}, Administration: "amil", Cap: "1/8", Payout: "0"}
	y.act(books.BookAct{Batch: []books.BookAct{
		{Fund: zakat},
		{Account: &books.NewAccount{Label: "Stripe", Class: "holding", Asset: "USD/2"}},
		{Account: &books.NewAccount{Label: "Bills", Class: "liability", Asset: "USD/2"}},
		{Account: &books.NewAccount{Label: "Invoices", Class: "receivable", Asset: "USD/2"}},
		{Account: &books.NewAccount{Label: "Hire", Class: "income", Asset: "USD/2", Income: "fees"}},
	}})
	return y
}

// newDebtor returns such a book with money, and with bills from Dora Finch and Northern Water.
func newDebtor(t *testing.T) *importer {
	y := newDebtCharity(t)
	y.openFund("Bank", "General", "2024-12-31", "5000")
	y.withPayee("Dora Finch", books.NewTransaction{Debt: books.DebtBill, Ref: "B1", Date: "2025-02-01", Amount: "80"})
	y.withPayee("Dora Finch", books.NewTransaction{Debt: books.DebtBill, Ref: "B2", Date: "2025-03-01", Amount: "50"})
	y.withPayee("Northern Water", books.NewTransaction{Debt: books.DebtBill, Ref: "W", Date: "2025-02-01", Amount: "300"})
	return y
}

const allOwed = "Dora 80.00, Northern 300.00, Dora 50.00"

func (y *importer) act(a books.BookAct) {
	y.t.Helper()
	a.Book = "Relief"
	_, err := y.Books.Act(y.t.Context(), a, nil)
	nodetest.Must(y.t, err)
}

// withPayee books a transaction of the general fund with a private name, and returns its warnings.
func (y *importer) withPayee(who string, n books.NewTransaction) string {
	y.t.Helper()
	n.Fund = "General"
	done, err := y.Act(y.t.Context(), books.BookAct{Book: "Relief", Post: &n}, treasury.Private{Recipient: &vault.Person{Name: who}}, nil)
	nodetest.Must(y.t, err)
	return strings.Join(done.Warnings, "\n")
}

func (y *importer) file(in treasury.Importing, m bank.Mapping, text string) *treasury.ImportedStatement {
	y.t.Helper()
	in.BookQuestion = relief
	in.Fund = "General"
	in.Opening = cmp.Or(in.Opening, new(false))
	m.Out = "-"
	m.Decimal = cmp.Or(m.Decimal, ".")
	out, err := y.Import(y.t.Context(), in, strings.NewReader(text), m, &y.deriver, nil)
	if out == nil {
		y.t.Fatalf("%v\n%s", err, text)
	}
	return out
}

// fileIf is like fileAnswered if answered is set, and otherwise like file.
func (y *importer) fileIf(answered bool, in treasury.Importing, text string) *treasury.ImportedStatement {
	y.t.Helper()
	if answered {
		return y.fileAnswered(in, bank.Mapping{}, text)
	}
	return y.file(in, bank.Mapping{}, text)
}

// fileAnswered is like file, but gives the obvious answers.
func (y *importer) fileAnswered(in treasury.Importing, m bank.Mapping, text string) *treasury.ImportedStatement {
	y.t.Helper()
	trial := in
	trial.DryRun = true
	in.Answers = treasurytest.ObviousAnswers(y.file(trial, m, text).Lines, "Zakat", "Roof")
	return y.file(in, m, text)
}

// importOnly imports a file, and answers nothing.
func (y *importer) importOnly(account, text string) *treasury.ImportedStatement {
	y.t.Helper()
	return y.file(treasury.Importing{Account: account}, bank.Mapping{}, text)
}

// importAnswered imports a file with the obvious answers.
func (y *importer) importAnswered(account, text string) *treasury.ImportedStatement {
	y.t.Helper()
	return y.fileAnswered(treasury.Importing{Account: account}, bank.Mapping{}, text)
}

// try imports lines into Cash with the obvious answers.
func (y *importer) try(in treasury.Importing, m bank.Mapping, lines string) (*treasury.ImportedStatement, error) {
	in.BookQuestion, in.Account, in.Fund = relief, "Cash", "General"
	m.Out = "-"
	return treasurytest.ImportAnswered(y.t.Context(), y.Treasury, in, statementHeadings+lines, m, &y.deriver)
}

// expect imports lines and checks the state, type and fund of each.
func (y *importer) expect(in treasury.Importing, lines, want string) *treasury.ImportedStatement {
	y.t.Helper()
	out, err := y.try(in, bank.Mapping{}, lines)
	if out == nil {
		y.t.Fatal(err)
	}
	var got []string
	for _, l := range out.Lines {
		got = append(got, strings.TrimSpace(fmt.Sprint(l.State, " ", l.Answer.What, " ", l.Answer.Fund)))
	}
	if got := strings.Join(got, "; "); got != want {
		y.t.Errorf("%q: got %s, want %s", lines, got, want)
	}
	return out
}

func (y *importer) undo(account, text string) {
	y.t.Helper()
	id, err := y.ImportOf(y.t.Context(), treasury.Importing{BookQuestion: relief, Account: account}, strings.NewReader(text), &y.deriver, nil)
	nodetest.Must(y.t, err)
	_, err = y.ReverseImport(y.t.Context(), relief, id, false, nil)
	nodetest.Must(y.t, err)
}

func (y *importer) inbox() *treasury.Inbox {
	y.t.Helper()
	inbox, err := y.Treasury.ListInbox(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)
	return inbox
}

func (y *importer) register() *treasury.Register {
	y.t.Helper()
	r, err := y.Treasury.ReadRegister(y.t.Context(), treasury.RegisterQuestion{BookQuestion: relief})
	nodetest.Must(y.t, err)
	return r
}

func (y *importer) rules() *classify.Rules {
	rules, err := y.Rules(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)
	return rules
}

func (y *importer) tryDeciding(d treasury.Decisions) (*treasury.Decided, error) {
	d.BookQuestion = relief
	d.Deriver = &y.deriver
	return y.Treasury.Decide(y.t.Context(), d, nil)
}

func (y *importer) decide(d treasury.Decisions) *treasury.Decided {
	y.t.Helper()
	out, err := y.tryDeciding(d)
	nodetest.Must(y.t, err)
	return out
}

// addCatchAlls saves the rules that make every line a gift or a payment.
func (y *importer) addCatchAlls() {
	y.t.Helper()
	treasurytest.AddCatchAlls(y.t, y.Treasury)
}

// waiting returns the waiting lines whose text contains a word.
func (y *importer) waiting(word string) (lines []model.ImportedLine) {
	y.t.Helper()
	for _, g := range y.inbox().Groups {
		for _, l := range g.Lines {
			if strings.Contains(l.Said, word) {
				lines = append(lines, l)
			}
		}
	}
	return lines
}

// answer gives an answer to the waiting lines whose text contains a word.
func (y *importer) answer(word string, a model.Answer) *treasury.Decided {
	y.t.Helper()
	rows := map[string]model.Answer{}
	for _, l := range y.waiting(word) {
		row := a.Filled(l.Answer)
		row.Who = cmp.Or(row.Who, l.Answer.Who)
		row.Seen = l.Seen()
		rows[l.BankRef] = row
	}
	if len(rows) == 0 {
		y.t.Fatalf("no line with %q waits", word)
	}
	return y.decide(treasury.Decisions{Rows: rows})
}

// answerLine says what some waiting lines are, and that they are none of their candidates.
func (y *importer) answerLine(word, what string) {
	y.t.Helper()
	y.answer(word, model.Answer{What: what, Settles: model.None})
}

func (y *importer) bookAsGift(word string) {
	y.t.Helper()
	y.answerLine(word, model.AsGift)
}

// acceptAll empties the inbox. Each line is its closest candidate, or else has its obvious answer.
func (y *importer) acceptAll() {
	y.t.Helper()
	for lines := y.waiting(""); len(lines) > 0; lines = y.waiting("") {
		rows := treasurytest.ObviousAnswers(lines, "Zakat", "Roof")
		for _, l := range lines {
			if l.Doubt == model.DoubtCandidates {
				rows[l.BankRef] = model.Answer{Settles: l.Candidates[0].Ref, Seen: l.Seen()}
			}
		}
		if out, err := y.tryDeciding(treasury.Decisions{Rows: rows}); out == nil || out.Waiting == len(lines) {
			y.t.Fatalf("these lines keep waiting (%v): %+v", err, lines)
		}
	}
}

// expectInbox checks the size, suggestion and doubt of each group, and returns the groups' IDs.
func (y *importer) expectInbox(want string) (ids []string) {
	y.t.Helper()
	var got, reasons []string
	for _, g := range y.inbox().Groups {
		got = append(got, vault.Clean(fmt.Sprint(len(g.Lines), " ", treasury.Summarise(g.Suggestion), " ", g.Doubt)))
		reasons = append(reasons, g.Account+": "+g.Why)
		ids = append(ids, g.ID)
	}
	if got := strings.Join(got, "; "); got != want {
		y.t.Fatalf("the inbox has %q, want %q; reasons: %q", got, want, reasons)
	}
	return ids
}

// acceptFirst is like expectInbox, and then accepts the first group.
func (y *importer) acceptFirst(want string) *treasury.Decided {
	y.t.Helper()
	return y.decide(treasury.Decisions{Accept: y.expectInbox(want)[:1]})
}

// totals returns the balances by "ACCOUNT", by "ACCOUNT FUND", and of all own accounts by "held FUND".
func (y *importer) totals() map[string]int64 {
	b, err := y.Books.Balance(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)
	all := map[string]int64{}
	for _, cell := range b.Balances {
		var units int64
		_, err := fmt.Sscanf(strings.Replace(cell.Balance, ".", "", 1), "%d", &units)
		nodetest.Must(y.t, err)
		all[cell.Account] += units
		all[cell.Account+" "+cell.Fund] = units
		if cell.Class == "holding" || cell.Class == "payable" {
			all["held "+cell.Fund] += units * books.SignOf(cell.Class)
		}
	}
	return all
}

// expectTotals compares some totals, in whole dollars.
func (y *importer) expectTotals(want map[string]int64) {
	y.t.Helper()
	got := y.totals()
	for key, dollars := range want {
		if got[key] != 100*dollars {
			y.t.Errorf("%s has %d cents, want %d dollars", key, got[key], dollars)
		}
	}
}

// expectOwed checks the payees and amounts of the open items.
func (y *importer) expectOwed(want string) {
	y.t.Helper()
	r, err := y.Revealer().Owed(y.t.Context(), books.ReportQuestion{BookQuestion: relief}, nil)
	nodetest.Must(y.t, err)
	var got []string
	for _, l := range r.Lines {
		got = append(got, strings.Fields(l.Who + " nobody")[0]+" "+l.Amount)
	}
	if got := strings.Join(got, ", "); got != want {
		y.t.Errorf("the open items are %q, want %q", got, want)
	}
}

// states returns the state of each line.
func states(out *treasury.ImportedStatement) string {
	var all []string
	for _, l := range out.Lines {
		all = append(all, l.State)
	}
	return strings.Join(all, " ")
}
