package books_test

import (
	"slices"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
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

	if line := b.importRow("2026-02-01,Land Lord,rent,-99", false); line.State != treasury.LineWrong || line.Answer.Settles != "" {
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
			if line := b.importRow("2026-02-01,Slate Roofing,deposit,-90", true); line.State == treasury.LineWrong {
				nodetest.Must(t, b.answerRow(treasury.RowAnswer{Debts: "B200"}))
			}

			b.expect(3, 0)
			b.expectSpending(spent)
			owed, err := b.treasury.Owed(t.Context(), books.ReportQuestion{BookQuestion: reliefBook}, nil)
			nodetest.Must(t, err)
			if last := owed.Lines[2]; last.Ref != "B200" || last.Amount != "110.00" {
				t.Errorf("the bill is %+v", last)
			}
		})
	}
}
