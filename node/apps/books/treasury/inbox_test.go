package treasury_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

// newCharity returns a book with the further accounts Bank, PayPal and Stripe, and the fund Zakat.
func newCharity(t *testing.T) *importer {
	y := newImporter(t, books.BookAct{Fund: &books.NewFund{Label: "Zakat", Restricted: true}})
	for _, label := range []string{"Bank", "PayPal", "Stripe"} {
		y.act(books.BookAct{Account: &books.NewAccount{Label: label, Class: "holding", Asset: "USD/2"}})
	}
	return y
}

func (y *importer) file(in treasury.Importing, m bank.Mapping, text string) *treasury.ImportedStatement {
	y.t.Helper()
	in.BookQuestion = relief
	in.Fund = "General"
	m.Out = "-"
	out, err := y.Import(y.t.Context(), in, strings.NewReader(text), m, &y.deriver, nil)
	if out == nil {
		y.t.Fatalf("%v\n%s", err, text)
	}
	return out
}

func (y *importer) review(account, text string) *treasury.ImportedStatement {
	y.t.Helper()
	return y.file(treasury.Importing{Account: account, Review: true}, bank.Mapping{}, text)
}

func (y *importer) script(account, text string) *treasury.ImportedStatement {
	y.t.Helper()
	return y.file(treasury.Importing{Account: account}, bank.Mapping{}, text)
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

func (y *importer) rules() *classify.Rules {
	rules, err := y.Rules(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)
	return rules
}

func TestInbox(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	file := statementHeadings + strings.Repeat("2025-03-01,Ann,thanks,5\n", 40) + "2025-03-02,Ben,zakah,30\n2025-03-03,,Service charge,-2\n"
	y.review("Bank", file)
	y.review("Bank", file)
	y.expectTotals(map[string]int64{"Bank": 0})
	stale := y.expectInbox("40 gift, Gifts, General; 1 gift, Gifts, Zakat; 1 follows")[:1]

	for until, want := range map[string]bool{"2025-02-28": false, "2025-03-01": true} {
		closed, err := y.checker().Act(t.Context(), books.BookAct{Book: "Relief", Close: until, DryRun: true}, nil)
		nodetest.Must(t, err)
		if strings.Contains(strings.Join(closed.Warnings, "; "), "42 statement lines still wait in the inbox, the oldest from 2025-03-01; lines cannot") != want {
			t.Errorf("closing %s: %q", until, closed.Warnings)
		}
	}

	var backup []vault.Entry
	for e, err := range y.Vault.All() {
		nodetest.Must(t, err)
		backup = append(backup, e)
	}
	y.decide(treasury.Decisions{Accept: stale, Only: []string{y.inbox().Groups[0].Lines[0].BankRef}})
	if _, err := y.tryDeciding(treasury.Decisions{Accept: stale}); err == nil {
		t.Error("a group that has changed was accepted")
	}
	y.acceptFirst("39 gift, Gifts, General; 1 gift, Gifts, Zakat") // identical lines are not duplicates
	_, err := y.Vault.Put(t.Context(), backup...)
	nodetest.Must(t, err)
	y.decide(treasury.Decisions{Accept: y.expectInbox("1 gift, Gifts, Zakat"), Change: model.Answer{What: model.AsSkipped}})
	y.review("Bank", file)
	y.expectInbox("")
	y.expectTotals(map[string]int64{"Bank": 198, "Gifts General": 200})
}

func TestFallbackIsNamed(t *testing.T) {
	t.Parallel()
	out := newCharity(t).script("Bank", statementHeadings+
		"2025-03-01,Ann,BANK GIRO CREDIT,5\n2025-03-01,Ben,,7\n2025-03-02,Cash and Carry,CARD PAYMENT,-3\n2025-03-03,,Fee,-1\n2025-03-04,,ATM WITHDRAWAL,-2\n")
	for _, want := range []string{"2 lines, 12.00 in all: no rule matches, so money in", "1 line, 3.00 in all: no rule matches, so money out"} {
		if !strings.Contains(fmt.Sprint(out.Warnings), want) {
			t.Errorf("no %q in %q", want, out.Warnings)
		}
	}
	if got, want := fmt.Sprint(out.Sums), "[{file  USD/2 5 12.00 6.00} {booked  USD/2 4 12.00 4.00} {waiting  USD/2 1 0.00 2.00}]"; got != want {
		t.Errorf("sums %s, want %s", got, want)
	}
}

func TestRulesAndUndo(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	old := `{"says":"STANDING ORDER","way":"in","what":"gift","who":"Ida","fund":"Zakat"}`
	_, err := y.Vault.Put(t.Context(), vault.NewEntry(y.rules().ID.String(), vault.Person{Name: "rule for bank statements", Notes: old}))
	nodetest.Must(t, err)
	const file = statementHeadings + "2025-03-01,Ann,thanks,5\n2025-03-02,Ben,zakat,30\n2025-03-03,,STANDING ORDER 41,9\n"
	ref := y.review("Bank", file).Lines[0].Ref

	all := classify.Rule{Says: "*", Way: classify.CameIn, Answer: model.Answer{What: model.AsGift, Fund: "General"}}
	if lines, err := y.Treasury.TryRule(t.Context(), relief, all, nil); err != nil || len(lines) != 3 || len(y.rules().Rules) != 1 {
		t.Errorf("trying a rule: %d lines, %v", len(lines), err)
	}
	y.decide(treasury.Decisions{Rule: &all})
	y.expectInbox("1 gift, Gifts, Zakat; 1 gift, Gifts, Zakat") // held by the guard, and by the digits

	// Editing the table keeps a rule's import, and a deleted starter rule stays deleted.
	var table bytes.Buffer
	nodetest.Must(t, y.rules().Page().CSV(&table))
	edit, err := treasury.ReadRules(sheet.File{Reader: &table})
	nodetest.Must(t, err)
	edit.BookQuestion = relief
	edit.Rules = slices.Delete(edit.Rules, 1, 2)
	_, err = y.Treasury.EditRules(t.Context(), edit, nil)
	nodetest.Must(t, err)
	if got := y.rules().All(); !slices.Equal(got, edit.Rules) {
		t.Errorf("rules %v, want %v", got, edit.Rules)
	}

	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: ref, To: "PayPal"}})
	y.undo("Bank", file)
	y.expectInbox("")
	y.expectTotals(map[string]int64{"Gifts": 0})
	if rules := y.rules().Rules; len(rules) != 1 || rules[0].Who != "Ida" {
		t.Errorf("rules after the undo: %v", rules)
	}
	if out := y.script("Bank", file); !strings.Contains(fmt.Sprint(out.Warnings), "digits are ignored") {
		t.Errorf("warnings %q", out.Warnings)
	}
	y.expectTotals(map[string]int64{"Gifts General": 5, "Gifts Zakat": 39})
}

func TestFundAndCategoryAreAskedOnce(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	const file = "Date,Name,Fund,Category,Amount\n2025-0%d-01,Ann,Ramadan,,50\n2025-0%[1]d-02,Shop,,Utilities,-5\n"
	y.review("Bank", fmt.Sprintf(file, 3))
	ids := y.expectInbox("1 gift, Gifts, General; 1 payment, Aid, General, Utilities")
	y.decide(treasury.Decisions{Accept: ids[:1], Change: model.Answer{Fund: "Zakat"}})
	y.decide(treasury.Decisions{Accept: ids[1:]})
	if l := y.script("Bank", fmt.Sprintf(file, 4)).Lines; l[0].Answer.Fund != "Zakat" || l[1].Answer.Category != "Utilities" {
		t.Errorf("the next month: %+v", l)
	}
}

func TestPayoutAfterItWasBookedAsGift(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	const arrival = statementHeadings + "2025-03-08,SPUK LTD,,147\n2025-03-09,Shop,,-40\n"
	stripe := exportHeadings["Stripe"] + "txn_1,2025-03-01 10:00:00,usd,100.00,2.00,98.00,charge,ch_1,ch_1,Zakat,Ann\n" +
		"txn_2,2025-03-01 10:00:00,usd,50.00,1.00,49.00,charge,ch_2,ch_2,,Ben\ntxn_3,2025-03-02 10:00:00,usd,-147.00,0.00,-147.00,payout,po_1,,,\n"
	y.script("Bank", arrival)
	y.script("Stripe", stripe)
	if out := y.acceptFirst("1 transfer, Bank transfer"); len(out.Warnings) > 0 {
		t.Errorf("breaches %q", out.Warnings)
	}
	y.script("Bank", arrival)
	y.expectTotals(map[string]int64{"Gifts": 150, "Bank Zakat": 98, "Bank General": 9, "Stripe": 0})

	y.undo("Stripe", stripe)
	y.expectInbox("1 gift, Gifts, General")
}

func TestReturnedFeeAndCardCredit(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	y.script("Bank", statementHeadings+"2025-03-01,Host,Fee,-5\n2025-03-02,Host,Refund of fee,5\n")
	y.acceptFirst("1 income, Refunds received, General")
	y.script("Card", statementHeadings+"2025-03-01,Shop,ink,-9\n2025-03-02,Shop,refund,4\n")
	y.acceptFirst("1 income, Refunds received, General")
	y.expectTotals(map[string]int64{"Refunds received": 9, "Card": 5, "Bank": 0, "Cash": 0, "Gifts": 0})
}

func TestLineFromAnotherExport(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.review("Bank", statementHeadings+"2025-03-01,Ann Lee,thanks,5\n")
	y.review("Bank", "Date,Description,Amount\n2025-03-01,FPI ANN LEE,5\n")
	y.acceptFirst("1 gift, Gifts, General")
	y.review("Bank", statementHeadings+"2025-03-01,Ann Lee,thanks,5\n")
	y.expectInbox("")

	y.file(treasury.Importing{Account: "Bank"}, bank.Mapping{Columns: map[string]bank.Column{"Cleared": bank.Date}},
		"Date,Cleared,Name,Amount\n2025-03-01,2025-03-03,Ann Lee,5\n")
	y.acceptFirst("1 skip duplicate")
	y.script("Bank", "Date,Description,Amount\n2025-03-01,FPI TOM REED,5\n")
	y.expectTotals(map[string]int64{"Gifts": 5})
}

func TestOversizedLineWaits(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	long := strings.Repeat(`\`, 999)
	y.review("Bank", statementHeadings+"2025-03-01,A"+long+",B"+long+",5\n")
	y.acceptFirst("1 gift, Gifts, General")
}

// cutShort writes only the first record of a batch.
type cutShort struct{ books.Books }

func (c cutShort) Act(ctx context.Context, a books.BookAct, p problem.Progress) (*books.BookActed, error) {
	if a.DryRun {
		return c.Books.Act(ctx, a, p)
	}
	a.Batch = a.Batch[:1]
	_, err := c.Books.Act(ctx, a, p)
	return nil, errors.Join(err, context.Canceled)
}

func TestSplit(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	const file = statementHeadings + "2025-03-01,Ann,see letter,300\n"
	y.review("Bank", file)
	part := func(amount, fund string) model.Answer {
		return model.Answer{What: model.AsGift, Amount: amount, Fund: fund}
	}
	refused := func(a model.Answer, booked int64) {
		t.Helper()
		if _, err := y.tryDeciding(treasury.Decisions{Accept: []string{y.inbox().Groups[0].ID}, Change: a}); err == nil {
			t.Fatalf("%+v was booked", a)
		}
		y.expectTotals(map[string]int64{"Bank": booked})
	}
	refused(part("200", "Zakat"), 0)
	refused(part("200", "Zakat").And(part("101", "General")), 0)
	refused(part("200", "Unknown").And(part("100", "General")), 0)

	split, whole := part("200", "Zakat").And(part("100", "General")), y.Books
	y.Books = cutShort{whole}
	refused(split, 100)
	y.Books = whole
	refused(model.Answer{}, 100)
	y.decide(treasury.Decisions{Accept: y.expectInbox("1 gift, Gifts, General"), Change: split})
	y.script("Bank", file)
	y.expectTotals(map[string]int64{"Gifts Zakat": 200, "Gifts General": 100})

	y.undo("Bank", file)
	y.script("Bank", file)
	y.expectTotals(map[string]int64{"Gifts Zakat": 0, "Gifts General": 300})
}

func TestDividedGiftAndItsRefund(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.script("Bank", statementHeadings+"2025-03-01,Ann,zakat 30 dues 20.00,50\n2025-03-01,Ben,Zakat and sadaqah,50\n2025-03-01,Cy,zakat 2025 3/4,7\n")
	parts := []model.Answer{{What: model.AsGift, Amount: "30", Fund: "Zakat"}, {What: model.AsGift, Amount: "20", Fund: "General"}}
	y.decide(treasury.Decisions{Accept: y.expectInbox("2 gift, Gifts fund"), Parts: parts})

	y.script("Bank", statementHeadings+"2025-03-05,Ann,refund,-50\n2025-03-05,Ben,refund,-10\n")
	if left := y.acceptFirst("1 refund settles; 1 refund settles").Groups; len(left) != 1 || !strings.Contains(left[0].Why, "which part") {
		t.Errorf("a partial refund: %+v", left)
	}
	y.expectTotals(map[string]int64{"Bank Zakat": 37, "Bank General": 20})
}

func TestTransferIsNotPairedWithEqualGift(t *testing.T) {
	t.Parallel()
	for _, arrival := range []string{"STRIPE UK,", ",internal transfer"} {
		y := newCharity(t)
		y.script("Stripe", statementHeadings+"2025-03-01,Ben,gift,97\n2025-03-02,,payout to bank,-97\n")
		lines := y.review("Bank", statementHeadings+"2025-03-03,Ann,gift,97\n2025-03-04,"+arrival+",97\n").Lines
		if lines[0].Answer.What != model.AsGift || lines[1].Doubt != model.DoubtTransfer {
			t.Errorf("%s: %+v", arrival, lines)
		}
		for _, g := range y.inbox().Groups {
			if g.Account == "Stripe" && g.Lines[0].Like != lines[1].Ref {
				t.Errorf("%s: the payout is paired with %s", arrival, g.Lines[0].Evidence)
			}
		}
	}
}

func TestBookingNoteNames(t *testing.T) {
	t.Parallel()
	for note, want := range map[string]bool{
		`{"texts":{"who":"MRS LEE, ANN B 0042"}}`:                true,
		`{"texts":{"who":"Tom Reed","text":"for Ann Lee"}}`:      true,
		`{"says":"*Tom Reed | Ann Lee*"}`:                        true,
		`{"says":"ORDER ANN LEE","who":"Ann Lee"}`:               true,
		`{"says":"Ann Lee-Smith"}`:                               false,
		`{"texts":{"who":"Mary Ann Lee","text":"MARY ANN LEE"}}`: false,
		`{"texts":{"who":"Ann Reed","text":"Lee Road"}}`:         false,
	} {
		if got := treasury.BookingNoteNames(&vault.Person{Notes: note}, "Ann Lee"); got != want {
			t.Errorf("%s: got %v", note, got)
		}
	}
}
