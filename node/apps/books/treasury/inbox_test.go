package treasury_test

import (
	"bytes"
	"context"
	"errors"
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

var asGift = model.Answer{What: model.AsGift}

func TestInbox(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	file := statementHeadings + strings.Repeat("2025-03-01,Ann,thanks,5\n", 40) + "2025-03-02,Ben,zakah,30\n2025-03-03,,Service charge,-2\n"
	y.importOnly("Bank", file)
	y.importOnly("Bank", file)
	y.expectTotals(map[string]int64{"Bank": 0})
	stale := y.expectInbox("40; 1; 1 fee")[:1]

	var backup []vault.Entry
	for e, err := range y.Vault.All() {
		nodetest.Must(t, err)
		backup = append(backup, e)
	}
	y.decide(treasury.Decisions{Accept: stale, Change: asGift, Only: []string{y.inbox().Groups[0].Lines[0].BankRef}})
	if _, err := y.tryDeciding(treasury.Decisions{Accept: stale, Change: asGift}); err == nil {
		t.Error("a group that has changed was accepted")
	}
	y.acceptFirst("39 gift, Gifts, General; 1; 1 fee") // identical lines are not duplicates
	_, err := y.Vault.Put(t.Context(), backup...)
	nodetest.Must(t, err)
	y.decide(treasury.Decisions{Accept: y.expectInbox("1; 1 fee")[:1], Change: model.Answer{What: model.AsSkipped}})
	y.acceptFirst("1 fee")
	y.importOnly("Bank", file)
	y.expectInbox("")
	y.expectTotals(map[string]int64{"Bank": 198, "Gifts General": 200})
}

func TestRulesAndUndo(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	old := `{"says":"STANDING ORDER","way":"in","what":"gift","who":"Ida","fund":"Zakat"}`
	_, err := y.Vault.Put(t.Context(), vault.NewEntry(y.rules().ID.String(), vault.Person{Name: "rule for bank statements", Notes: old}))
	nodetest.Must(t, err)
	const file = statementHeadings + "2025-03-01,Ann,thanks,5\n2025-03-02,Ben,zakat,30\n2025-03-03,,STANDING ORDER 41,9\n"
	ref := y.importOnly("Bank", file).Lines[0].Ref

	all := classify.Rule{Says: "*", Way: classify.CameIn, Answer: model.Answer{What: model.AsGift, Fund: "General"}}
	if lines, err := y.Treasury.TryRule(t.Context(), relief, all, nil); err != nil || len(lines) != 2 || len(y.rules().Rules) != 1 {
		t.Errorf("trying a rule: %d lines, %v", len(lines), err)
	}
	y.decide(treasury.Decisions{Rule: &all})
	y.expectInbox("1 gift, Zakat fund; 1 gift, Zakat") // One names a fund, and the old rule fits only without digits.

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
	y.importAnswered("Bank", file)
	y.expectTotals(map[string]int64{"Gifts General": 5, "Gifts Zakat": 39})
}

func TestLineFromAnotherExport(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.importOnly("Bank", statementHeadings+"2025-03-01,Ann Lee,thanks,5\n")
	y.importOnly("Bank", "Date,Description,Amount\n2025-03-01,FPI ANN LEE,5\n")
	y.decide(treasury.Decisions{Accept: y.expectInbox("1"), Change: asGift})
	y.importOnly("Bank", statementHeadings+"2025-03-01,Ann Lee,thanks,5\n")
	y.expectInbox("")

	y.file(treasury.Importing{Account: "Bank"}, bank.Mapping{Columns: map[string]bank.Column{"Cleared": bank.Date}},
		"Date,Cleared,Name,Amount\n2025-03-01,2025-03-03,Ann Lee,5\n")
	y.acceptFirst("1 candidates")
	y.importAnswered("Bank", "Date,Description,Amount\n2025-03-01,FPI TOM REED,5\n")
	y.expectTotals(map[string]int64{"Gifts": 5})
}

func TestOversizedLineWaits(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	long := strings.Repeat(`\`, 999)
	y.importOnly("Bank", statementHeadings+"2025-03-01,A"+long+",B"+long+",5\n")
	y.decide(treasury.Decisions{Accept: y.expectInbox("1"), Change: asGift})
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
	y.importOnly("Bank", file)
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
	refused(asGift, 100)
	y.decide(treasury.Decisions{Accept: y.expectInbox("1 gift, Gifts, General"), Change: split})
	y.importAnswered("Bank", file)
	y.expectTotals(map[string]int64{"Gifts Zakat": 200, "Gifts General": 100})

	y.undo("Bank", file)
	y.importAnswered("Bank", file)
	y.expectTotals(map[string]int64{"Gifts Zakat": 0, "Gifts General": 300})
}

func TestDividedGiftAndItsRefund(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.decide(treasury.Decisions{Rule: &classify.Rule{Says: "*zakat*", Way: classify.CameIn, Answer: model.Answer{What: model.AsGift, Fund: "Zakat"}}})
	gifts := y.importOnly("Bank", statementHeadings+
		"2025-03-01,Ann,zakat 30 dues 20.00,50\n2025-03-01,Ben,Zakat and sadaqah,50\n2025-03-01,Cy,zakat 2025 3/4,7\n").Lines
	parts := []model.Answer{{What: model.AsGift, Amount: "30", Fund: "Zakat"}, {What: model.AsGift, Amount: "20", Fund: "General"}}
	y.decide(treasury.Decisions{Accept: y.expectInbox("1 fund; 1 fund"), Parts: parts})

	y.importOnly("Bank", statementHeadings+"2025-03-05,Ann,refund,-50\n2025-03-05,Ben,refund,-10\n")
	nodetest.Must(t, y.bookPlan(y.plan().edit("Ann", "accept=yes").edit("Ben", "settles="+gifts[1].Ref+"+2")))
	y.expectTotals(map[string]int64{"Bank Zakat": 37, "Bank General": 10})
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
