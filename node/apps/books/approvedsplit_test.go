package books_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/text/sheet"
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
	warnings := b.actFor(payee, books.BookAct{Propose: proposal})
	isBuilder := payee == "Best Builders"
	if warns := strings.Contains(warnings, "open debts"); warns != isBuilder {
		b.t.Errorf("the proposal to %s has the warnings %q", payee, warnings)
	}
	b.approve()
}

// importLine imports a payment to the builder.
func (b *builderBook) importLine(date, amount string, review bool) model.ImportedLine {
	b.t.Helper()
	return b.importRow(date+",Best Builders,invoices,-"+amount, review)
}

// importRow imports a row with a date, a payee, a description and an amount.
func (b *builderBook) importRow(row string, review bool) model.ImportedLine {
	b.t.Helper()
	in := treasury.Importing{BookQuestion: reliefBook, Account: "Bank", Review: review}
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

func (b *builderBook) bookUneditedPlan() error {
	b.t.Helper()
	inbox, err := b.treasury.ListInbox(b.t.Context(), reliefBook, nil)
	nodetest.Must(b.t, err)
	var plan bytes.Buffer
	nodetest.Must(b.t, inbox.Plan(&plan))
	answers, err := treasury.ReadPlan(sheet.File{Reader: &plan})
	nodetest.Must(b.t, err)
	return b.decide(treasury.Decisions{Plan: answers})
}

// acceptGroup accepts the inbox's first group, as "book inbox --accept" does.
func (b *builderBook) acceptGroup() error {
	b.t.Helper()
	inbox, err := b.treasury.ListInbox(b.t.Context(), reliefBook, nil)
	nodetest.Must(b.t, err)
	return b.decide(treasury.Decisions{Accept: []string{inbox.Groups[0].ID}})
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

// answerRow answers the register's only waiting row.
func (b *builderBook) answerRow(answer treasury.RowAnswer) error {
	b.t.Helper()
	r, err := b.treasury.ReadRegister(b.t.Context(), treasury.RegisterQuestion{BookQuestion: reliefBook})
	nodetest.Must(b.t, err)
	if len(r.Waiting) != 1 {
		b.t.Fatalf("%d lines wait, want 1", len(r.Waiting))
	}
	answer.Seen = r.Waiting[0].Seen
	return b.decide(treasury.Decisions{Rows: map[string]treasury.RowAnswer{r.Waiting[0].BankRef: answer}})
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
	for name, confirm := range map[string]func(*builderBook) error{
		"plan":     (*builderBook).bookUneditedPlan,
		"accepted": func(b *builderBook) error { return b.answerRow(treasury.RowAnswer{Accept: true}) },
		"ticked":   func(b *builderBook) error { return b.answerRow(treasury.RowAnswer{Debts: "B50\nB45"}) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBuilderBook(t)
			b.importLine("2026-02-01", "95", true)
			if err := confirm(b); err == nil || !strings.Contains(err.Error(), "approval limit") {
				t.Fatalf("without an approval: %v", err)
			}

			b.approveSpending("Best Builders", "95")
			nodetest.Must(t, confirm(b))
			b.expect(0, 0)
		})
	}
}

func TestApprovalForAnotherPayeeSettlesNoBills(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	b.approveSpending("Land Lord", "95")
	b.importLine("2026-02-01", "95", true)
	if err := b.bookUneditedPlan(); err == nil {
		t.Error("the unedited plan books the line")
	}
	b.expect(2, 1)
}

func TestApprovalDoesNotHideOpenBills(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		amount string
		review bool
		waits  bool
	}{
		"their sum, in a review":     {"95", true, true},
		"their sum, in a script":     {"95", false, true},
		"a part, in a review":        {"90", true, true},
		"a part, in a script":        {"90", false, false},
		"more than all, in a review": {"99", true, false},
		"more than all, in a script": {"99", false, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBuilderBook(t)
			b.approveSpending("Best Builders", c.amount)

			line := b.importLine("2026-02-01", c.amount, c.review)
			if waits := len(line.Debts) == 2; waits != c.waits {
				t.Fatalf("the line is %+v", line)
			}
			if c.waits { // The line pays none of the bills, so it is the approved spending.
				nodetest.Must(t, b.answerRow(treasury.RowAnswer{Reject: true}))
				nodetest.Must(t, b.answerRow(treasury.RowAnswer{Accept: true}))
			} else if !strings.Contains(line.Remark, "open debts") {
				t.Errorf("the remark is %q", line.Remark)
			}
			b.expect(2, 0)
		})
	}
}

func TestApprovalNamesThePayeeOfItsLine(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	t.Parallel()
	names := map[string]string{
		"full name": "Best Builders,invoices",
		"shortened": "B BUILDERS,invoices",
		"cheque":    ",CHQ 1002",
		"in a text": ",FPO BEST BUIL 1002",
	}
	answers := map[string]struct {
		review  bool
		confirm func(*builderBook) error
	}{
		"register":     {true, func(b *builderBook) error { return b.answerRow(treasury.RowAnswer{Accept: true}) }},
		"plan":         {true, (*builderBook).bookUneditedPlan},
		"accept":       {true, (*builderBook).acceptGroup},
		"plain import": {false, (*builderBook).acceptGroup},
	}
	for name, cells := range names {
		for way, answer := range answers {
			t.Run(name+", "+way, func(t *testing.T) {
				t.Parallel()
				b := newBuilderBook(t)
				b.approveSpending("Best Builders", "95")
				if line := b.importRow("2026-02-01,"+cells+",-95", answer.review); line.State != model.LineWrong {
					t.Fatalf("the line does not wait: %+v", line)
				}

				nodetest.Must(t, answer.confirm(b))
				b.expectSpending("95.00")
				b.expect(0, 0)
			})
		}
	}
}

func TestShortenedNameIsOfferedItsDebts(t *testing.T) {
	t.Parallel()
	for cells, offered := range map[string]int{
		"HAMPSHIRE ROOFING SE,inv":               1,
		"Hampshire Roofing Services Limited,inv": 1,
		",FPO HAMPSHIRE ROOFING SE 1002":         1,
		"HAMPSHIRE ROOF,inv":                     0,
		"Hampshire Bakers,inv":                   0,
	} {
		t.Run(cells, func(t *testing.T) {
			t.Parallel()
			b := newBuilderBook(t)
			bill := &books.NewTransaction{Debt: books.DebtBill, Date: "2026-01-11", Amount: "30"}
			b.actFor("The Hampshire Roofing Services Ltd", books.BookAct{Post: bill})

			line := b.importRow("2026-02-01,"+cells+",-20", true)
			if line.State != model.LineWrong || len(line.Debts) != offered {
				t.Errorf("the line is %+v, want %d debts", line, offered)
			}
		})
	}
}

// A name that only resembles a debt's never settles that debt without a person's choice.
func TestSimilarNameSettlesNoDebt(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	t.Parallel()
	const (
		firm    = "Hampshire Roofing Services"
		cutName = "HAMPSHIRE ROOFING SE"
	)
	for name, c := range map[string]struct {
		creditor, payee, amount string // The creditor has bills of 60 and 30.
		approved                string // the payee of an approval of that amount
		hasRule, review         bool
		offered                 int
		warns, planWaits        bool
	}{
		"complete name":            {creditor: "Christine Smithson", payee: "Christine Smith", amount: "30"},
		"complete name, review":    {creditor: "David Williamson", payee: "David Williams", amount: "20", review: true},
		"complete name, rule":      {creditor: "David Williamson", payee: "David Williams", amount: "20", review: true, hasRule: true},
		"complete name, approved":  {creditor: "Christine Smithson", payee: "Christine Smith", amount: "90", approved: "Christine Smith"},
		"cut off":                  {creditor: firm, payee: cutName, amount: "30", warns: true},
		"cut off, review":          {creditor: firm, payee: cutName, amount: "30", review: true, offered: 2, planWaits: true},
		"cut off, another amount":  {creditor: firm, payee: cutName, amount: "20", review: true, offered: 2},
		"cut off, rule":            {creditor: firm, payee: cutName, amount: "20", review: true, hasRule: true, warns: true},
		"cut off, rule for a bill": {creditor: firm, payee: cutName, amount: "30", review: true, hasRule: true, offered: 2},
		"cut off, approved":        {creditor: firm, payee: cutName, amount: "99", approved: cutName, review: true, warns: true},
		"cut off, approved sum":    {creditor: firm, payee: cutName, amount: "90", approved: cutName, offered: 2, planWaits: true},
		"sum approved in full":     {creditor: firm, payee: cutName, amount: "90", approved: firm, review: true, offered: 2, planWaits: true},
		"fewer words, approved":    {creditor: firm, payee: "Hampshire Roofing", amount: "99", approved: "Hampshire Roofing", review: true, warns: true},
		"fewer words, rule":        {creditor: firm, payee: "Hampshire Roofing", amount: "20", review: true, hasRule: true, warns: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBuilderBook(t)
			for _, amount := range []string{"60", "30"} {
				bill := &books.NewTransaction{Debt: books.DebtBill, Ref: "B" + amount, Date: "2026-01-11", Amount: amount}
				b.actFor(c.creditor, books.BookAct{Post: bill})
			}
			if c.approved != "" {
				b.approveParts(c.approved, "", model.Answer{Amount: c.amount, Fund: "Wells"})
			}
			if c.hasRule {
				rule := &classify.Rule{Says: c.payee, Way: classify.Left, Answer: model.Answer{What: model.AsPayment, Fund: "Wells"}}
				nodetest.Must(t, b.decide(treasury.Decisions{Rule: rule}))
			}

			line := b.importRow("2026-02-01,"+c.payee+",inv,-"+c.amount, c.review)
			warns := strings.Contains(line.Remark, "similar name")
			if len(line.Debts) != c.offered || line.Answer.What == model.AsOwed || warns != c.warns {
				t.Fatalf("the line is %+v", line)
			}
			mayWait := c.offered > 0 || (c.review && !c.hasRule && c.approved == "")
			if waits := line.State == model.LineWrong; waits != mayWait {
				t.Fatalf("the line is %+v", line)
			}
			if !c.planWaits {
				if mayWait {
					nodetest.Must(t, b.acceptGroup())
				}
				b.expect(4, 0)
				return
			}

			var plan bytes.Buffer
			nodetest.Must(t, (&treasury.ImportedStatement{Lines: []model.ImportedLine{line}}).Plan(&plan))
			if !strings.Contains(plan.String(), firm) {
				t.Errorf("the plan lacks the name on the debts: %s", &plan)
			}
			if b.bookUneditedPlan() == nil || b.acceptGroup() == nil {
				t.Fatal("the line is booked without a choice")
			}
			ticked := map[string]string{"30": "B30", "90": "B60\nB30"}[c.amount]
			nodetest.Must(t, b.answerRow(treasury.RowAnswer{Debts: ticked}))
			b.expectSpending("185.00")
			b.expect(4-len(strings.Fields(ticked)), 0)
		})
	}
}

func TestAcceptingAnApprovedSplitCausesNoBreach(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	roof := &books.NewFund{Label: "Roof", Restricted: true, Categories: []string{"Wood"}}
	gift := &books.NewTransaction{Type: "donation", Date: "2026-01-10", Amount: "100", Fund: "Roof"}
	b.act("alice", books.BookAct{Fund: roof}, books.BookAct{Post: gift})
	line := b.importRow("2026-02-01,Oak Joinery,inv,-90", true)
	parts := []model.Answer{
		{What: model.AsPayment, Amount: "50", Fund: "Wells", Category: "Tools"},
		{What: model.AsPayment, Amount: "40", Fund: "Roof", Category: "Wood"},
	}
	b.approveParts("Oak Joinery", "", parts...)

	if err := b.answerRow(treasury.RowAnswer{Accept: true}); err == nil || !strings.Contains(err.Error(), "Edit or split") {
		t.Fatalf("accepting gives %v", err)
	}
	if again := b.importRow("2026-02-01,Oak Joinery,inv,-90", true); again.State != model.LineWrong {
		t.Fatalf("a review books the line: %+v", again)
	}
	nodetest.Must(t, b.answer(line, parts...))
	b.expect(2, 0)
}

func TestPartAboveTheLimitIsApprovedAlone(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	line := b.importRow("2026-02-01,Oak Joinery,inv,-90", true)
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

func TestApprovalSuggestsNoDebtsForAnotherName(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	b.approveSpending("Best Builders", "95")
	if line := b.importRow("2026-02-01,Youth Club,grant,-95", true); len(line.Debts) != 2 || line.Answer.Settles != "" {
		t.Errorf("the line is %+v", line)
	}
	if err := b.bookUneditedPlan(); err == nil {
		t.Error("the unedited plan books the line")
	}
}

func TestAnsweringAnotherLineUsesNoApproval(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	b.importRow("2026-02-01,Land Lord,rent,-90", true)
	small := b.importRow("2026-02-02,Corner Shop,tea,-5", true)
	b.approveSpending("Land Lord", "90")

	nodetest.Must(t, b.answer(small, model.Answer{What: model.AsPayment}))
	b.expect(2, 1)
	nodetest.Must(t, b.acceptGroup())
	b.expect(2, 0)
}

// answer answers a line with a plan that has a row for each part.
func (b *builderBook) answer(l model.ImportedLine, parts ...model.Answer) error {
	return b.decide(treasury.Decisions{Plan: map[string]model.Answer{l.BankRef: parts[0].And(parts[1:]...)}})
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
		for way, namesApproval := range map[string]bool{"named": true, "not named": false} {
			t.Run(name+", "+way, func(t *testing.T) {
				t.Parallel()
				b := newBuilderBook(t)
				gift := &books.NewTransaction{Type: "donation", Date: "2026-01-10", Amount: "100", Fund: "Roof"}
				b.act("alice", books.BookAct{Fund: &books.NewFund{Label: "Roof", Restricted: true}}, books.BookAct{Post: gift})
				const row = "2026-02-01,Oak Joinery,inv,-90"
				line := b.importRow(row, true)
				id := b.approveParts("Oak Joinery", c.category, part("90", "Wells", ""))

				answer := slices.Clone(c.answer)
				for i := range answer {
					if namesApproval {
						answer[i].Settles = id[:8]
					}
				}
				err := b.answer(line, answer...)
				unused := 0
				if c.differs {
					if err == nil || !strings.Contains(err.Error(), id[:8]+" is for 90.00") {
						t.Fatalf("the answer gives %v", err)
					}
					if again := b.importRow(row, true); again.State != model.LineWrong {
						t.Fatalf("another import books the line: %+v", again)
					}
					b.approveParts("Oak Joinery", "", answer...)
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
}

func TestPaymentThatNamesBillsSettlesThem(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	line := b.importLine("2026-02-01", "95", true)
	b.approveSpending("Best Builders", "95")

	// Without the bills, the answer could count them twice.
	if err := b.answer(line, model.Answer{What: model.AsPayment}); err == nil || !strings.Contains(err.Error(), "open debt") {
		t.Fatalf("as new spending: %v", err)
	}
	nodetest.Must(t, b.answer(line,
		model.Answer{What: model.AsPayment, Amount: "50", Settles: "B50"},
		model.Answer{What: model.AsPayment, Amount: "45", Settles: "B45"}))
	b.expectSpending("95.00")
	b.expect(0, 0)
}

func TestApprovedChequeCanBeNewSpending(t *testing.T) {
	t.Parallel()
	for name, confirm := range map[string]func(*builderBook) error{
		"accept": (*builderBook).acceptGroup,
		"register": func(b *builderBook) error {
			nodetest.Must(b.t, b.answerRow(treasury.RowAnswer{Reject: true}))
			return b.answerRow(treasury.RowAnswer{Accept: true})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBuilderBook(t)
			b.approveSpending("Best Builders", "99")
			b.importRow("2026-02-01,,CHQ 1002,-99", true)

			nodetest.Must(t, confirm(b))
			b.expectSpending("194.00")
			b.expect(2, 0)
		})
	}
}

func TestBookingAProposalWarnsOfOpenDebts(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	b.approveSpending("Best Builders", "95")
	post := &books.NewTransaction{Proposal: b.check("alice").Proposed[0].ID.String()}
	expectWarning := func(dryRun, want bool) {
		t.Helper()
		done, err := b.treasury.Books.Act(t.Context(), books.BookAct{Book: "Relief", DryRun: dryRun, Post: post}, nil)
		nodetest.Must(t, err)
		if strings.Contains(strings.Join(done.Warnings, "\n"), "open debts") != want {
			t.Errorf("the warnings are %q", done.Warnings)
		}
	}

	expectWarning(true, true)
	expectWarning(false, true)

	for _, ref := range []string{"B50", "B45"} {
		b.act("alice", books.BookAct{Post: &books.NewTransaction{Debt: books.DebtRepay, Settles: ref}})
	}
	b.actFor("Best Builders", books.BookAct{Propose: &books.NewTransaction{Type: "payment", Amount: "90"}})
	b.approve()
	post.Proposal = b.check("alice").Proposed[0].ID.String()
	expectWarning(false, false)
}
