package books_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// builderBook has an approval limit of 80, and a builder's bills of 50 and 45.
type builderBook struct {
	*network
	treasury *treasury.Treasury
	deriver  vault.Deriver
}

var reliefBook = books.BookQuestion{Book: "Relief"}

func newBuilderBook(t *testing.T) *builderBook {
	deriver, err := vault.NewDeriver([]byte("seed"))
	nodetest.Must(t, err)
	b := &builderBook{network: reliefNetwork(t), treasury: treasurytest.New(t), deriver: deriver}
	b.treasury.Books = b.books["alice"]

	b.act("alice", posting("donation", "G2", "2026-01-10", "500"),
		books.BookAct{Account: &books.NewAccount{Label: "Bills", Class: "liability", Asset: "USD/2"}})
	for _, amount := range []string{"50", "45"} {
		bill := &books.NewTransaction{Debt: books.DebtBill, Ref: "B" + amount, Date: "2026-01-11", Amount: amount}
		b.actFor("Best Builders", books.BookAct{Post: bill})
	}
	return b
}

// actFor writes an act with a private payee, and returns its warnings.
func (b *builderBook) actFor(payee string, a books.BookAct) string {
	b.t.Helper()
	a.Book = "Relief"
	done, err := b.treasury.Act(b.t.Context(), a, treasury.Private{Recipient: &vault.Person{Name: payee}}, nil)
	nodetest.Must(b.t, err)
	return strings.Join(done.Warnings, "\n")
}

// approveSpending has a payment approved that names no debt.
func (b *builderBook) approveSpending(payee, amount string) {
	b.t.Helper()
	proposal := &books.NewTransaction{Type: "payment", Amount: amount, Category: "Repairs", Purpose: "the roof"}
	b.actFor(payee, books.BookAct{Propose: proposal})
	b.approve()
}

// importLine imports a payment to the builder.
func (b *builderBook) importLine(date, amount string) model.ImportedLine {
	b.t.Helper()
	return b.importRow(date + ",Best Builders,invoices,-" + amount)
}

// importRow imports a row with a date, a payee, a description and an amount.
func (b *builderBook) importRow(row string) model.ImportedLine {
	b.t.Helper()
	in := treasury.Importing{BookQuestion: reliefBook, Account: "Bank"}
	file := strings.NewReader("date,payee,description,amount\n" + row + "\n")
	out, err := b.treasury.Import(b.t.Context(), in, file, bank.Mapping{Out: "-"}, &b.deriver, nil)
	if out == nil {
		b.t.Fatal(err)
	}
	return out.Lines[0]
}

func (b *builderBook) decide(d treasury.Decisions) error {
	d.BookQuestion = reliefBook
	d.Deriver = &b.deriver
	_, err := b.treasury.Decide(b.t.Context(), d, nil)
	return err
}

// spending returns the balance of the book's spending account.
func (b *builderBook) spending() string {
	b.t.Helper()
	balance, err := b.treasury.Books.Balance(b.t.Context(), reliefBook, nil)
	nodetest.Must(b.t, err)
	at := slices.IndexFunc(balance.Accounts, func(a books.BookAccount) bool { return a.Class == "spending" })
	return balance.Accounts[at].Balance
}

func (b *builderBook) expectSpending(want string) {
	b.t.Helper()
	if got := b.spending(); got != want {
		b.t.Errorf("spending is %s, want %s", got, want)
	}
}

// waiting returns the line with a reference as the inbox shows it now, or else the first line.
func (b *builderBook) waiting(ref string) *model.ImportedLine {
	b.t.Helper()
	r, err := b.treasury.ReadRegister(b.t.Context(), treasury.RegisterQuestion{BookQuestion: reliefBook})
	nodetest.Must(b.t, err)
	at := slices.IndexFunc(r.Waiting, func(row *treasury.WaitingRow) bool { return row.BankRef == ref })
	return r.Waiting[max(at, 0)].ImportedLine
}

// settle answers the first waiting line with what it settles.
func (b *builderBook) settle(refs string) error {
	b.t.Helper()
	return b.answer(*b.waiting(""), model.Answer{Settles: refs})
}

// settleClosest answers the first waiting line with its closest candidate.
func (b *builderBook) settleClosest() error {
	b.t.Helper()
	return b.settle(b.waiting("").Candidates[0].Ref)
}

// expect checks the number of open bills and of unused proposals, and that the book has no breach.
func (b *builderBook) expect(bills, proposals int) {
	b.t.Helper()
	owed, err := b.treasury.Revealer().Owed(b.t.Context(), books.ReportQuestion{BookQuestion: reliefBook}, nil)
	nodetest.Must(b.t, err)
	b.sync()
	check := b.check("bob")
	if len(owed.Lines) != bills || len(check.Proposed) != proposals || len(check.Breaches) > 0 {
		b.t.Errorf("owed: %+v, want %d; proposed: %+v, want %d; breaches: %+v",
			owed.Lines, bills, check.Proposed, proposals, check.Breaches)
	}
}

func TestApprovalOfTheWholeSettlesSeveralBills(t *testing.T) {
	t.Parallel()
	for name, cells := range map[string]string{"full name": "Best Builders,invoices", "cheque": ",CHQ 1002"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBuilderBook(t)
			b.approveSpending("Best Builders", "95")
			if line := b.importRow("2026-02-01," + cells + ",-95"); len(line.Candidates) != 3 || line.Suggestion != nil {
				t.Fatalf("the approval hides the bills: %+v", line)
			}
			nodetest.Must(t, b.settle("B50,B45"))
			b.expectSpending("95.00")
			b.expect(0, 0)
		})
	}
}

func TestApprovalForAnotherPayeeSettlesNoBills(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	b.approveSpending("Land Lord", "95")
	b.importLine("2026-02-01", "95")
	if err := b.settle("B50,B45"); err == nil || !strings.Contains(err.Error(), "approval limit") {
		t.Errorf("without an approval of its own: %v", err)
	}
	b.expect(2, 1)
}

func TestApprovedChequeCanBeNewSpending(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	b.approveSpending("Best Builders", "99")
	line := b.importRow("2026-02-01,,CHQ 1002,-99")
	if b.answer(line, model.Answer{What: model.AsPayment, Settles: model.None}) == nil {
		t.Fatal("the line was booked without its approval")
	}
	nodetest.Must(t, b.settle(b.check("alice").Proposed[0].ID.String()[:8]))
	b.expectSpending("194.00")
	b.expect(2, 0)
}

func TestShortenedNameIsOfferedItsDebts(t *testing.T) {
	t.Parallel()
	for cells, offered := range map[string]int{
		"HAMPSHIRE ROOFING SE,inv":               1,
		"Hampshire Roofing Services Limited,inv": 1,
		",FPO HAMPSHIRE ROOFING SE 1002":         1,
		"Hampshire Bakers,inv":                   0,
	} {
		t.Run(cells, func(t *testing.T) {
			t.Parallel()
			b := newBuilderBook(t)
			bill := &books.NewTransaction{Debt: books.DebtBill, Date: "2026-01-11", Amount: "30"}
			b.actFor("The Hampshire Roofing Services Ltd", books.BookAct{Post: bill})

			line := b.importRow("2026-02-01," + cells + ",-20")
			if line.State != model.LineWrong || len(line.Candidates) != offered {
				t.Errorf("the line is %+v, want %d debts", line, offered)
			}
		})
	}
}

func TestAcceptingAnApprovedSplitCausesNoBreach(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	roof := &books.NewFund{Label: "Roof", Restricted: true, Categories: []string{"Wood"}}
	gift := &books.NewTransaction{Type: "donation", Date: "2026-01-10", Amount: "100", Fund: "Roof"}
	b.act("alice", books.BookAct{Fund: roof}, books.BookAct{Post: gift})
	line := b.importRow("2026-02-01,Oak Joinery,inv,-90")
	parts := []model.Answer{
		{What: model.AsPayment, Amount: "50", Fund: "Wells", Category: "Tools"},
		{What: model.AsPayment, Amount: "40", Fund: "Roof", Category: "Wood"},
	}
	id := b.approveParts("Oak Joinery", "", parts...)[:8]

	if err := b.settle(id); err == nil || !strings.Contains(err.Error(), "its category") {
		t.Fatalf("accepting gives %v", err)
	}
	if again := b.importRow("2026-02-01,Oak Joinery,inv,-90"); again.State != model.LineWrong {
		t.Fatalf("a review books the line: %+v", again)
	}
	parts[0].Settles = id
	nodetest.Must(t, b.answer(line, parts...))
	b.expect(2, 0)
}

func TestPartAboveTheLimitIsApprovedAlone(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	line := b.importRow("2026-02-01,Oak Joinery,inv,-90")
	large := model.Answer{What: model.AsPayment, Amount: "85", Fund: "Wells", Category: "Wood"}
	small := model.Answer{What: model.AsPayment, Amount: "5", Fund: "Wells", Category: "Tools"}
	if err := b.answer(line, large, small); err == nil || !strings.Contains(err.Error(), "that part alone") {
		t.Fatalf("the first answer gives %v", err)
	}

	large.Settles = b.approveParts("Oak Joinery", "", large)[:8]
	nodetest.Must(t, b.answer(line, large, small))
	if got := b.spentOnLines(); got != "5.00 Wells Tools; 85.00 Wells Wood" {
		t.Errorf("booked %q", got)
	}
	b.expect(2, 0)
}

func TestAnsweringAnotherLineUsesNoApproval(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	b.importRow("2026-02-01,Land Lord,rent,-90")
	small := b.importRow("2026-02-02,Corner Shop,tea,-5")
	b.approveSpending("Land Lord", "90")

	nodetest.Must(t, b.answer(small, model.Answer{What: model.AsPayment}))
	b.expect(2, 1)
	nodetest.Must(t, b.settleClosest())
	b.expect(2, 0)
}

// answer answers a line with a plan that has a row for each part.
func (b *builderBook) answer(l model.ImportedLine, parts ...model.Answer) error {
	a := parts[0].And(parts[1:]...)
	a.Who = l.Answer.Who
	a.Seen = b.waiting(l.BankRef).Seen()
	return b.decide(treasury.Decisions{Rows: map[string]model.Answer{l.BankRef: a}})
}

// approveParts has a payment with the amounts and funds of some parts approved, and returns its ID.
func (b *builderBook) approveParts(payee, category string, parts ...model.Answer) string {
	b.t.Helper()
	proposal := &books.NewTransaction{Type: "payment", Category: category}
	for _, part := range parts {
		proposal.Parts = append(proposal.Parts, books.NewPart{Amount: part.Amount, Fund: part.Fund})
	}
	b.actFor(payee, books.BookAct{Propose: proposal})
	b.sync()

	proposed := b.check("bob").Proposed
	at := slices.IndexFunc(proposed, func(p books.BookProposal) bool { return p.State == books.ProposalWaits })
	id := proposed[at].ID.String()
	b.act("bob", books.BookAct{Approve: id})
	b.sync()
	return id
}

// spentOnLines lists the payments that were booked from statements as "amount fund category", sorted.
func (b *builderBook) spentOnLines() string {
	b.t.Helper()
	found, err := books.Search(b.t.Context(), b.treasury.Books, books.EntriesQuestion{BookQuestion: reliefBook}, nil)
	nodetest.Must(b.t, err)
	var spent []string
	for _, e := range found.Entries {
		for _, m := range e.Moves {
			if m.From == "Bank" {
				spent = append(spent, strings.TrimSpace(m.Amount+" "+m.Fund+" "+e.Category))
			}
		}
	}
	slices.Sort(spent)
	return strings.Join(spent, "; ")
}

// An answer is booked as it was given, or else refused with advice that leads to that result.
func TestApprovalNeverOverridesAnAnswer(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	t.Parallel()
	part := func(amount, fund, category string) model.Answer {
		return model.Answer{What: model.AsPayment, Amount: amount, Fund: fund, Category: category}
	}
	for name, c := range map[string]struct {
		category string // of the first approval, which is for 90 from Wells
		answer   []model.Answer
		differs  bool
		want     string
	}{
		"added category":   {"", []model.Answer{part("90", "Wells", "Tools")}, false, "90.00 Wells Tools"},
		"another category": {"Rent", []model.Answer{part("90", "Wells", "Tools")}, true, "90.00 Wells Tools"},
		"another fund":     {"", []model.Answer{part("90", "Roof", "Tools")}, true, "90.00 Roof Tools"},
		"two categories": {"", []model.Answer{part("50", "Wells", "Tools"), part("40", "Wells", "Wood")},
			false, "40.00 Wells Wood; 50.00 Wells Tools"},
		"two funds": {"", []model.Answer{part("85", "Wells", "Wood"), part("5", "Roof", "Wood")},
			true, "5.00 Roof Wood; 85.00 Wells Wood"},
		"two funds and categories": {"", []model.Answer{part("50", "Wells", "Tools"), part("40", "Roof", "Wood")},
			true, "40.00 Roof Wood; 50.00 Wells Tools"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBuilderBook(t)
			gift := &books.NewTransaction{Type: "donation", Date: "2026-01-10", Amount: "100", Fund: "Roof"}
			b.act("alice", books.BookAct{Fund: &books.NewFund{Label: "Roof", Restricted: true}}, books.BookAct{Post: gift})
			const row = "2026-02-01,Oak Joinery,inv,-90"
			line := b.importRow(row)
			id := b.approveParts("Oak Joinery", c.category, part("90", "Wells", ""))

			answer := slices.Clone(c.answer)
			for i := range answer {
				answer[i].Settles = id[:8]
			}
			err := b.answer(line, answer...)
			unused := 0
			if c.differs {
				if err == nil || !strings.Contains(err.Error(), id[:8]+" is for 90.00") {
					t.Fatalf("the answer gives %v", err)
				}
				if again := b.importRow(row); again.State != model.LineWrong {
					t.Fatalf("another import books the line: %+v", again)
				}
				id = b.approveParts("Oak Joinery", "", answer...)
				for i := range answer {
					answer[i].Settles = id[:8]
				}
				unused = 1
				err = b.answer(line, answer...)
			}

			nodetest.Must(t, err)
			if got := b.spentOnLines(); got != c.want {
				t.Errorf("booked %q, want %q", got, c.want)
			}
			b.expect(2, unused)
		})
	}
}

func TestPaymentThatNamesBillsSettlesThem(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	line := b.importLine("2026-02-01", "95")
	b.approveSpending("Best Builders", "95")

	// Without the bills, the answer could count them twice.
	if err := b.answer(line, model.Answer{What: model.AsPayment}); err == nil || !strings.Contains(err.Error(), "the same money") {
		t.Fatalf("as new spending: %v", err)
	}
	nodetest.Must(t, b.answer(line,
		model.Answer{What: model.AsPayment, Amount: "50", Settles: "B50"},
		model.Answer{What: model.AsPayment, Amount: "45", Settles: "B45"}))
	b.expectSpending("95.00")
	b.expect(0, 0)
}

func TestBookingAProposalAsksAboutOpenDebts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		payee, sameAs string
		locked        bool
		spending      string // empty if the entry is refused
		bills         int
	}{
		"no answer":             {payee: "Best Builders"},
		"names are locked":      {payee: "Other Traders", locked: true},
		"another payee":         {payee: "Other Traders", spending: "190.00", bills: 2},
		"none":                  {payee: "Best Builders", sameAs: "none", spending: "190.00", bills: 2},
		"one bill":              {payee: "Best Builders", sameAs: "B50", spending: "140.00", bills: 1},
		"both bills":            {payee: "Best Builders", sameAs: "B50,B45", spending: "95.00"},
		"both bills, if locked": {payee: "Best Builders", sameAs: "B50,B45", locked: true, spending: "95.00"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBuilderBook(t)
			b.approveSpending(c.payee, "95")
			writer := *b.treasury
			if c.locked {
				writer.Vault = nil
			}

			post := &books.NewTransaction{Proposal: b.check("alice").Proposed[0].ID.String(), SameAs: c.sameAs}
			_, err := writer.Write(t.Context(), books.BookAct{Book: "Relief", Post: post}, nil)
			if c.spending == "" {
				if repeat, ok := errors.AsType[*treasury.MayRepeatError](err); !ok || len(repeat.Candidates) != 2 {
					t.Errorf("got %v, want a question about both bills", err)
				}
				return
			}
			nodetest.Must(t, err)
			b.expectSpending(c.spending)
			b.expect(c.bills, 0)
		})
	}
}
