package books_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/durable"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// billsNetwork returns a book with an approval limit of 80, and two bills of 90: the printer's B1,
// and the landlord's newer B2.
func billsNetwork(t *testing.T) *network {
	n := reliefNetwork(t)
	n.act("alice", posting("donation", "G2", "2026-01-10", "500"),
		books.BookAct{Account: &books.NewAccount{Label: "Bills", Class: "liability", Asset: "USD/2"}},
		books.BookAct{Post: &books.NewTransaction{Debt: books.DebtBill, Ref: "B1", Date: "2026-01-11", Amount: "90", Recipient: "Print Shop"}},
		books.BookAct{Post: &books.NewTransaction{Debt: books.DebtBill, Ref: "B2", Date: "2026-01-12", Amount: "90", Recipient: "Land Lord"}})
	return n
}

func repayment(ref string) books.BookAct {
	return books.BookAct{Book: "Relief", Post: &books.NewTransaction{Debt: books.DebtRepay, Settles: ref, Ref: "P", Date: "2026-02-01"}}
}

// importPayment imports the bank's line for the landlord's bill.
func (n *network) importPayment() *treasury.ImportedStatement {
	n.t.Helper()
	deriver, err := vault.NewDeriver([]byte("seed"))
	nodetest.Must(n.t, err)
	tr := treasurytest.New(n.t)
	tr.Books = n.books["alice"]

	in := treasury.Importing{BookQuestion: books.BookQuestion{Book: "Relief"}, Account: "Bank"}
	const file = "date,payee,description,amount\n2026-02-01,Land Lord,rent,-90\n"
	waiting, _ := tr.Import(n.t.Context(), in, strings.NewReader(file), bank.Mapping{Out: "-"}, &deriver, nil) // The line waits.
	line := waiting.Lines[0]
	in.Answers = map[string]model.Answer{line.BankRef: {Who: line.Answer.Who, Settles: line.Candidates[0].Ref, Seen: line.Seen()}}
	imported, err := tr.Import(n.t.Context(), in, strings.NewReader(file), bank.Mapping{Out: "-"}, &deriver, nil)
	nodetest.Must(n.t, err)
	return imported
}

func TestApprovedPaymentSettlesItsBill(t *testing.T) {
	t.Parallel()
	linked := repayment("B2").Post
	unlinked := &books.NewTransaction{Type: "payment", Amount: "90", To: "Bills"}
	toPayee := &books.NewTransaction{Type: "payment", Amount: "90", To: "Bills", Recipient: "LAND LORD"}
	transfer := &books.NewTransaction{Type: "transfer", Amount: "90", To: "Bills", Recipient: "Land Lord"}

	repeat := func(n *network, _ string) { n.act("alice", repayment("B2")) }
	byImport := func(n *network, _ string) { n.importPayment() }
	byID := func(n *network, id string) {
		n.act("alice", books.BookAct{Post: &books.NewTransaction{Proposal: id}})
	}

	for name, c := range map[string]struct {
		proposed *books.NewTransaction
		book     func(n *network, proposal string)
	}{
		"linked, repeated":   {linked, repeat},
		"linked, by its ID":  {linked, byID},
		"linked, imported":   {linked, byImport},
		"unlinked, repeated": {unlinked, repeat},
		"unlinked, imported": {unlinked, byImport},
		"payee, imported":    {toPayee, byImport},
		"transfer, imported": {transfer, byImport},
	} {
		t.Run(name, func(t *testing.T) {
			n := billsNetwork(t)
			n.act("alice", books.BookAct{Propose: c.proposed})
			c.book(n, n.approve().ID.String())

			q := books.ReportQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Kind: books.OwedReport}
			owed, err := n.books["alice"].Report(t.Context(), q, nil)
			nodetest.Must(t, err)
			if len(owed.Lines) != 1 || owed.Lines[0].Ref != "B1" || owed.Lines[0].Amount != "90.00" {
				t.Errorf("owed: %+v, want only B1", owed.Lines)
			}
			refusedFor(t, n.books["alice"], books.BookAct{Book: "Relief", Post: unlinked}, "needs the approval")
		})
	}
}

func TestApprovalIsNotUsedForAnotherBill(t *testing.T) {
	t.Parallel()
	for _, proposed := range []*books.NewTransaction{
		repayment("B2").Post,
		{Type: "payment", Amount: "90", To: "Bills", Recipient: "Land Lord"},
	} {
		n := billsNetwork(t)
		n.act("alice", books.BookAct{Propose: proposed})
		refusedFor(t, n.books["alice"], repayment("B2"), "needs the approval")

		n.approve()
		refusedFor(t, n.books["alice"], repayment("B1"), "needs the approval")
	}
}

func TestHintForLargeBillKeepsItsDebt(t *testing.T) {
	t.Parallel()
	_, err := billsNetwork(t).books["alice"].Act(t.Context(), repayment("B2"), nil)

	var refused *problem.RefusedError
	if !errors.As(err, &refused) {
		t.Fatalf("got %v, want a refusal", err)
	}
	want := []string{"90.00", "Bank", "Bills", "Wells", "B2"}
	if do := refused.ToDo; do.Task != problem.ProposeRepayment || !slices.Equal(do.On[1:], want) {
		t.Errorf("the hint is %+v, want a proposal with %q", do, want)
	}
}

func TestProposalWithoutDebtWarnsOfSeveralBills(t *testing.T) {
	t.Parallel()
	n := billsNetwork(t)
	n.act("alice", books.BookAct{Propose: &books.NewTransaction{Type: "payment", Amount: "90", To: "Bills"}})
	post := &books.NewTransaction{Proposal: n.approve().ID.String()}

	done, err := n.books["alice"].Act(t.Context(), books.BookAct{Book: "Relief", Post: post}, nil)
	nodetest.Must(t, err)
	if !strings.Contains(strings.Join(done.Warnings, "\n"), "reports will guess") {
		t.Errorf("the warnings are %q", done.Warnings)
	}
}

func TestWrongAccountForDebtIsExplained(t *testing.T) {
	t.Parallel()
	n := billsNetwork(t)
	n.act("alice", books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})

	transfer := &books.NewTransaction{Type: "transfer", Amount: "5", To: "Card"}
	refusedFor(t, n.books["alice"], books.BookAct{Book: "Relief", Post: transfer}, "Card is an account for debts")

	reversed := &books.NewTransaction{Debt: books.DebtRepay, Settles: "B1", From: "Bills", To: "Bank"}
	refusedFor(t, n.books["alice"], books.BookAct{Book: "Relief", Post: reversed}, "B1 is owed in the account Bills")
}

func TestProposalShowsItsBill(t *testing.T) {
	t.Parallel()
	n := billsNetwork(t)
	tr := treasurytest.New(t)
	tr.Books = n.books["alice"]

	bill := &books.NewTransaction{Debt: books.DebtBill, Ref: "B3", Date: "2026-01-13", Amount: "95", Purpose: "deep clean"}
	private := treasury.Private{
		Recipient: &vault.Person{Name: "Beta Cleaning"},
		Receipts:  []treasury.File{{Name: "invoice.pdf", Content: []byte("%PDF-1.4")}},
	}
	_, err := tr.Act(t.Context(), books.BookAct{Book: "Relief", Post: bill}, private, nil)
	nodetest.Must(t, err)

	// The invoice is given again, so there is nothing new to attach.
	propose := books.BookAct{Book: "Relief", Propose: repayment("B3").Post}
	_, err = tr.Act(t.Context(), propose, treasury.Private{Receipts: private.Receipts}, nil)
	nodetest.Must(t, err)

	all, err := tr.Revealer().Proposals(t.Context(), "Relief", nil)
	nodetest.Must(t, err)
	if p := all[0]; p.Payee != "Beta Cleaning" || p.Purpose != "deep clean" || len(p.Receipts) != 1 {
		t.Errorf("the proposal is %+v", p)
	}
	sealed, err := durable.Glob(tr.Vault.DataDir(), "disclosures/*/*")
	if err != nil || len(sealed) != 2 {
		t.Errorf("encrypted for the approver: %q, %v; want the payee and the invoice", sealed, err)
	}
}

func TestImportedPaymentOfBillKeepsTheBanksPayee(t *testing.T) {
	t.Parallel()
	n := billsNetwork(t)
	n.act("alice", books.BookAct{Propose: repayment("B2").Post})
	n.approve()

	q := books.EntriesQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Ref: n.importPayment().Lines[0].Ref}
	found, err := books.Search(t.Context(), n.books["alice"], q, nil)
	nodetest.Must(t, err)
	if e := found.Entries[0]; !books.IsPrivateID(e.Recipient) || len(e.Commits) == 0 {
		t.Errorf("the payment does not commit to the name in the statement: %+v", e)
	}
}

// commitmentNetwork returns a book with an approval limit of 80, and the ID of a commitment of 90.
func commitmentNetwork(t *testing.T) (*network, string) {
	n := reliefNetwork(t)
	n.act("alice", posting("donation", "G2", "2026-01-10", "500"))

	done, err := n.books["alice"].Act(t.Context(), books.BookAct{Book: "Relief", Commit: &books.NewPromise{Amount: "90"}}, nil)
	nodetest.Must(t, err)
	return n, done.ID.String()
}

func TestHintForLargeCommitmentSettlesIt(t *testing.T) {
	t.Parallel()
	n, commitment := commitmentNetwork(t)
	settle := books.BookAct{Book: "Relief", Post: &books.NewTransaction{Promise: commitment}}
	_, err := n.books["alice"].Act(t.Context(), settle, nil)

	var refused *problem.RefusedError
	if !errors.As(err, &refused) {
		t.Fatalf("got %v, want a refusal", err)
	}
	want := []string{"90.00", "Bank", "Aid", "Wells", "payment"}
	if !slices.Equal(refused.ToDo.On[1:], want) || !strings.Contains(refused.Hint, "repeat this entry") {
		t.Errorf("the hint is %q with %+v, want a proposal with %q", refused.Hint, refused.ToDo, want)
	}
}

func TestApprovedPaymentSettlesCommitmentOrWarns(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ proposal, commitment bool }{
		"repeated":       {commitment: true},
		"both IDs":       {proposal: true, commitment: true},
		"proposal alone": {proposal: true},
	} {
		t.Run(name, func(t *testing.T) {
			n, commitment := commitmentNetwork(t)
			n.act("alice", books.BookAct{Propose: &books.NewTransaction{Promise: commitment}})
			proposal := n.approve().ID.String()

			post := new(books.NewTransaction)
			if c.proposal {
				post.Proposal = proposal
			}
			if c.commitment {
				post.Promise = commitment
			}
			done, err := n.books["alice"].Act(t.Context(), books.BookAct{Book: "Relief", Post: post}, nil)
			nodetest.Must(t, err)

			balance, err := n.books["alice"].Balance(t.Context(), books.BookQuestion{Book: "Relief"}, nil)
			nodetest.Must(t, err)
			open := len(balance.Promises) > 0
			warned := strings.Contains(strings.Join(done.Warnings, "\n"), "still set aside")
			if open == c.commitment || warned != open {
				t.Errorf("open promises: %+v, warnings: %q", balance.Promises, done.Warnings)
			}
		})
	}
}

func TestImportedApprovedPaymentWarnsOfCommitment(t *testing.T) {
	t.Parallel()
	n, _ := commitmentNetwork(t)
	n.act("alice", books.BookAct{Propose: &books.NewTransaction{Type: "payment", Amount: "90", Recipient: "Land Lord"}})
	n.approve()

	if l := n.importPayment().Lines[0]; !strings.Contains(strings.Join(l.Findings, "\n"), "still set aside") {
		t.Errorf("the line is %+v", l)
	}
}

func TestOnlyAWrittenProposalDisclosesItsPayee(t *testing.T) {
	t.Parallel()
	tr := treasurytest.New(t)
	tr.Books = billsNetwork(t).books["alice"]

	for _, c := range []struct {
		name   string
		fund   string
		dryRun bool
		stored int
	}{
		{name: "a dry run", dryRun: true},
		{name: "a refused proposal", fund: "No such fund"},
		{name: "a written proposal", stored: 1},
	} {
		payment := &books.NewTransaction{Type: "payment", Amount: "95", Fund: c.fund, Recipient: "Beta Cleaning"}
		_, err := tr.ActUnnamed(t.Context(), books.BookAct{Book: "Relief", DryRun: c.dryRun, Propose: payment}, nil)
		if (err != nil) != (c.fund != "") {
			t.Fatalf("%s: got the error %v", c.name, err)
		}

		treasurytest.ExpectVaultLen(t, tr, c.stored)
		sealed, err := durable.Glob(tr.Vault.DataDir(), "disclosures/*/*")
		if err != nil || len(sealed) != c.stored {
			t.Errorf("%s: encrypted for the approver: %q, %v", c.name, sealed, err)
		}
	}
}
