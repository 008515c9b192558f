package books_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/nodetest"
)

func TestApprovalThatIsSetAsideStaysValid(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	b.approveSpending("Land Lord", "99")
	id := b.check("alice").Proposed[0].ID.String()

	done, err := b.books["alice"].Act(t.Context(), books.BookAct{Book: "Relief", SetAside: &books.NewRejection{Proposal: id}}, nil)
	nodetest.Must(t, err)
	if !slices.Contains(done.Warnings, books.StaysValid) {
		t.Errorf("the warnings are %q", done.Warnings)
	}
	b.sync()
	if check := b.check("bob"); !check.Proposed[0].SetAside || len(check.Proposals) > 0 {
		t.Errorf("the approver sees %+v and %q", check.Proposed, check.Proposals)
	}

	if line := b.importRow("2026-02-01,Land Lord,rent,-99"); line.State != model.LineWrong || len(line.Candidates) > 0 {
		t.Errorf("the line is %+v", line)
	}

	b.act("alice", books.BookAct{Post: &books.NewTransaction{Proposal: id, Date: "2026-02-01"}})
	b.expect(2, 0)
}

func TestApprovedPartPaymentSettlesItsBillOnce(t *testing.T) {
	t.Parallel()
	for name, proposal := range map[string]*books.NewTransaction{
		"approved for the bill":    {Debt: books.DebtRepay, Settles: "B200", Amount: "90"},
		"approved as new spending": {Type: "payment", Amount: "90"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBuilderBook(t)
			b.actFor("Slate Roofing", books.BookAct{Propose: &books.NewTransaction{Debt: books.DebtBill, Ref: "B200", Amount: "200"}})
			b.approve()
			id := b.check("alice").Proposed[0].ID.String()
			b.actFor("Slate Roofing", books.BookAct{Post: &books.NewTransaction{Proposal: id, Ref: "B200", Date: "2026-01-12"}})
			spent := b.spending()

			b.actFor("Slate Roofing", books.BookAct{Propose: proposal})
			b.approve()
			b.importRow("2026-02-01,Slate Roofing,deposit,-90")
			nodetest.Must(t, b.settle("B200"))
			b.expect(3, 0)
			b.expectSpending(spent)
			owed, err := b.treasury.Revealer().Owed(t.Context(), books.ReportQuestion{BookQuestion: reliefBook}, nil)
			nodetest.Must(t, err)
			if last := owed.Lines[2]; last.Ref != "B200" || last.Amount != "110.00" {
				t.Errorf("the bill is %+v", last)
			}

		})
	}
}

func TestLargeBounceNeedsAnApproval(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	b.act("alice", books.BookAct{Account: &books.NewAccount{Label: "Invoices", Class: "receivable", Asset: "USD/2"}})
	b.actFor("Yoga Club", books.BookAct{Post: &books.NewTransaction{Debt: books.DebtInvoice, Ref: "I1", Date: "2026-01-12", Amount: "99"}})
	paid := b.importRow("2026-02-01,Yoga Club,hire,99").Ref
	nodetest.Must(t, b.settle("I1"))
	b.importRow("2026-02-03,Yoga Club,returned,-99")
	if err := b.settle(paid); err == nil || !strings.Contains(err.Error(), "approval of a transfer") {
		t.Fatalf("without an approval: %v", err)
	}

	b.act("alice", books.BookAct{Propose: &books.NewTransaction{Type: "transfer", From: "Bank", To: "Invoices", Amount: "99", Purpose: "bounced"}})
	b.approve()
	nodetest.Must(t, b.settle(paid))

	b.expect(3, 0)
	owed, err := b.treasury.Revealer().Owed(t.Context(), books.ReportQuestion{BookQuestion: reliefBook}, nil)
	nodetest.Must(t, err)
	if !slices.ContainsFunc(owed.Lines, func(o books.ReportLine) bool { return o.Ref == "I1" }) {
		t.Errorf("the open items are %+v", owed.Lines)
	}
}
