package books_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// correctedBook has 1,000 in the bank, an account for bills, and an approval limit of 80.
type correctedBook struct {
	*network
	y *treasury.Treasury
}

func newCorrectedBook(t *testing.T) *correctedBook {
	b := &correctedBook{network: reliefNetwork(t), y: treasurytest.New(t)}
	b.y.Books = b.books["alice"]
	b.act("alice", posting("donation", "G2", "2026-01-10", "900"),
		books.BookAct{Account: &books.NewAccount{Label: "Bills", Class: "liability", Asset: "USD/2"}})
	return b
}

// write writes an act with a private payee, who may be empty.
func (b *correctedBook) write(payee string, a books.BookAct, receipts ...treasury.File) {
	b.t.Helper()
	a.Book = "Relief"
	private := treasury.Private{Receipts: receipts}
	if payee != "" {
		private.Recipient = &vault.Person{Name: payee}
	}
	_, err := b.y.Act(b.t.Context(), a, private, nil)
	nodetest.Must(b.t, err)
}

func (b *correctedBook) bill(payee, amount string) {
	b.t.Helper()
	b.write(payee, books.BookAct{Post: &books.NewTransaction{Debt: books.DebtBill, Ref: "B", Date: "2026-01-11", Amount: amount}})
}

// approvedPayment books the payment P of 100 to Blue Builders, with an invoice.
func (b *correctedBook) approvedPayment() {
	b.t.Helper()
	invoice := treasury.File{Name: "invoice.pdf", Content: []byte("%PDF-1.4 invoice")}
	b.write("Blue Builders", books.BookAct{Propose: &books.NewTransaction{Type: "payment", Amount: "100", Date: "2026-02-01"}}, invoice)
	b.act("alice", books.BookAct{Post: &books.NewTransaction{Proposal: b.approve().ID.String(), Ref: "P"}})
}

func (b *correctedBook) try(changes books.NewCorrection, name *string) (*books.BookActed, error) {
	return b.y.Correct(b.t.Context(), treasury.Correction{BookQuestion: treasurytest.Relief, Changes: changes, Name: name}, nil)
}

func (b *correctedBook) correct(changes books.NewCorrection, name *string, want book.Action) {
	b.t.Helper()
	done, err := b.try(changes, name)
	nodetest.Must(b.t, err)
	if done.Action != want {
		b.t.Fatalf("the correction has the action %q, want %q", done.Action, want)
	}
}

func (b *correctedBook) shown(ref string) reveal.Entry {
	b.t.Helper()
	found, err := b.y.Revealer().Search(b.t.Context(), books.EntriesQuestion{BookQuestion: treasurytest.Relief, Ref: ref}, nil)
	nodetest.Must(b.t, err)
	return found.Entries[0]
}

func (b *correctedBook) expectName(ref, want string) {
	b.t.Helper()
	if e := b.shown(ref); e.Who != want || e.Hidden {
		b.t.Errorf("entry %s has the name %q (hidden: %v), want %q", ref, e.Who, e.Hidden, want)
	}
}

func (b *correctedBook) expectOwed(want string) {
	b.t.Helper()
	owed, err := b.y.Revealer().Owed(b.t.Context(), books.ReportQuestion{BookQuestion: treasurytest.Relief}, nil)
	nodetest.Must(b.t, err)
	var lines []string
	for _, l := range owed.Lines {
		lines = append(lines, fmt.Sprint(l.Who, " ", l.Fund, " ", l.Amount))
	}
	if got := strings.Join(lines, ", "); got != want {
		b.t.Errorf("owed: %q, want %q", got, want)
	}
}

// disclosedPayee returns the name that the approver is sent for the first proposal.
func (b *correctedBook) disclosedPayee() string {
	b.t.Helper()
	b.sync()
	p := b.check("bob").Proposed[0]
	for _, commit := range p.Commits {
		sealed, err := filepath.Glob(filepath.Join(b.y.Vault.DataDir(), disclosure.Dir, "*", commit.String()))
		nodetest.Must(b.t, err)
		e, err := b.y.Vault.ByCommitment(commit)
		if nodetest.Must(b.t, err); len(sealed) > 0 && e.ID.String() == p.Recipient {
			return e.Person.Name
		}
	}
	return ""
}

func TestCorrectedNameOfBillReachesEveryReader(t *testing.T) {
	t.Parallel()
	b := newCorrectedBook(t)
	b.bill("Blue Builders", "90")
	b.correct(books.NewCorrection{Ref: "B"}, new("Green Gardens"), "")
	b.expectOwed("Green Gardens Wells 90.00")
	b.act("alice", books.BookAct{Correct: &books.NewCorrection{Ref: "B", Amount: "95"}})
	b.expectOwed("Green Gardens Wells 95.00")

	b.write("", books.BookAct{Propose: &books.NewTransaction{Debt: books.DebtRepay, Settles: "B"}})
	if got := b.disclosedPayee(); got != "Green Gardens" {
		t.Errorf("the approver gets the payee %q", got)
	}
	_, err := b.try(books.NewCorrection{Ref: "B/2"}, new("Red Roofs"))
	treasurytest.ExpectRefusal(t, err, "sent for approval")
}

func TestCorrectedNameIsNotDisclosedInItsOldForm(t *testing.T) {
	t.Parallel()
	b := newCorrectedBook(t)
	b.bill("Blue Builders", "90")
	b.correct(books.NewCorrection{Ref: "B"}, new("Green Gardens"), "")
	b.act("alice", books.BookAct{Propose: &books.NewTransaction{Debt: books.DebtRepay, Settles: "B"}}) // without the vault
	nodetest.Must(t, b.y.Disclose(t.Context(), treasurytest.Relief, nil))
	if got := b.disclosedPayee(); got != "" {
		t.Errorf("the approver gets the payee %q", got)
	}
}

func TestCorrectedIncomeBecomesItsPayersGift(t *testing.T) {
	t.Parallel()
	b := newCorrectedBook(t)
	b.act("alice", books.BookAct{Account: &books.NewAccount{Label: "Sales", Class: "income", Asset: "USD/2", Income: "sales"}})
	b.write("Ida Marsh", books.BookAct{Post: &books.NewTransaction{Type: "donation", Earned: true, Ref: "S", Amount: "60"}})
	b.correct(books.NewCorrection{Ref: "S", From: "Gifts"}, nil, book.ActionPost)

	one, err := b.y.Letters().Statement(t.Context(), treasurytest.Relief, "Ida Marsh", books.Period{}, nil)
	nodetest.Must(t, err)
	all, err := b.y.Letters().MailMerge(t.Context(), treasurytest.Relief, books.Period{}, nil)
	nodetest.Must(t, err)
	if len(one.Gifts) != 1 || len(all.Givers) != 1 || !slices.Equal(all.Givers[0].Gifts, one.Gifts) {
		t.Errorf("her letter has %+v, and all letters have %+v", one.Gifts, all.Givers)
	}
	thanks, err := b.y.Letters().Acknowledge(t.Context(), books.TraceQuestion{BookQuestion: treasurytest.Relief, Ref: "S/2"}, nil)
	if nodetest.Must(t, err); thanks.Donor != "Ida Marsh" {
		t.Errorf("the acknowledgement is for %q", thanks.Donor)
	}
}

func TestCorrectedNameIsSavedWithTheRestOrNotAtAll(t *testing.T) {
	t.Parallel()
	b := newCorrectedBook(t)
	b.bill("Blue Builders", "50")
	for _, refused := range []books.NewCorrection{{Ref: "B", Amount: "8o"}, {Ref: "B", Fund: "Nothing"}, {Ref: "B", Cancel: true}} {
		if _, err := b.try(refused, new("Green Gardens")); err == nil {
			t.Errorf("%+v was accepted", refused)
		}
	}
	if _, err := b.try(books.NewCorrection{Ref: "B", Amount: "60"}, new(strings.Repeat("x", 100_000))); err == nil {
		t.Error("an endless name was accepted")
	}
	treasurytest.ExpectVaultLen(t, b.y, 1)
	b.expectOwed("Blue Builders Wells 50.00")

	b.correct(books.NewCorrection{Ref: "B", Amount: "60"}, new("Green Gardens"), book.ActionPost)
	b.expectOwed("Green Gardens Wells 60.00")
	b.correct(books.NewCorrection{Ref: "B/2"}, new(""), "")
	b.expectName("B/2", "")
	b.expectOwed(" Wells 60.00")
}

func TestCorrectedPayeeNeedsAnotherApproval(t *testing.T) {
	t.Parallel()
	b := newCorrectedBook(t)
	b.approvedPayment()
	b.correct(books.NewCorrection{Ref: "P"}, new("Green Gardens"), book.ActionPropose)
	b.expectName("P", "Blue Builders")
	if got := b.disclosedPayee(); got != "Green Gardens" {
		t.Errorf("the approver gets the payee %q", got)
	}
	b.approve()

	b.correct(books.NewCorrection{Ref: "P"}, new("Red Roofs"), book.ActionPropose)
	b.correct(books.NewCorrection{Ref: "P", Date: "2026-02-02"}, new("Green Gardens"), book.ActionPropose)
	b.correct(books.NewCorrection{Ref: "P"}, new("Green Gardens"), book.ActionPost)
	if e := b.shown("P/2"); e.Who != "Green Gardens" || !e.Approved {
		t.Errorf("the replacement is for %q, approved: %v", e.Who, e.Approved)
	}
	_, err := b.try(books.NewCorrection{Ref: "P"}, new("Red Roofs"))
	if err == nil {
		t.Error("a corrected version was renamed")
	}
}

func TestCorrectedPayeeOfOlderReleaseIsNotApproved(t *testing.T) {
	t.Parallel()
	b := newCorrectedBook(t)
	b.approvedPayment()
	has, err := b.y.Books.Balance(t.Context(), treasurytest.Relief, nil)
	nodetest.Must(t, err)
	person := vault.NewEntry(has.ID.String(), vault.Person{Name: "Green Gardens"})
	_, err = b.y.Vault.Put(t.Context(), person, bookvault.NewAttribution(has.ID.String(), "P", person.ID))
	nodetest.Must(t, err)
	if e := b.shown("P"); e.Who != "Green Gardens" || e.Approved {
		t.Errorf("the entry is for %q, approved: %v", e.Who, e.Approved)
	}
}

func TestCorrectedValuesReachTheApprover(t *testing.T) {
	t.Parallel()
	b := newCorrectedBook(t)
	b.approvedPayment()
	if got := b.entry("P").Date; got != 20260201 {
		t.Errorf("the approved payment is dated %v", got)
	}

	b.correct(books.NewCorrection{Ref: "P", Amount: "110", Date: "2026-02-03", Reason: "a typo"}, nil, book.ActionPropose)
	p := b.approve()
	c := p.Correction
	got := fmt.Sprintln(c.Before.Date, c.Before.Moves[0].Amount, c.After.Date, c.After.Moves[0].Amount, c.Reason, len(p.Attached))
	if want := "2026-02-01 100.00 2026-02-03 110.00 a typo 1\n"; got != want || !strings.Contains(p.What, "a typo") {
		t.Errorf("the approver sees %q and %q, want %q", got, p.What, want)
	}
}

// Only the reversal of a large gift needs an approval, so its proposal must describe the replacement.
func TestCorrectedGiftWaitsWithItsName(t *testing.T) {
	t.Parallel()
	b := newCorrectedBook(t)
	changes := books.NewCorrection{Ref: "G2", Amount: "800"}
	b.correct(changes, new("Ida Marsh"), book.ActionPropose)
	b.expectName("G2", "")
	p := b.approve()
	if p.Correction.After.Moves[0].Amount != "800.00" || len(p.Commits) > 0 {
		t.Errorf("the approver sees %+v", p)
	}

	has, err := b.y.Books.Balance(t.Context(), treasurytest.Relief, nil)
	nodetest.Must(t, err)
	name, err := b.y.Revealer().ProposedName(has, p.ID)
	nodetest.Must(t, err)
	b.correct(changes, name, book.ActionPost)
	b.expectName("G2/2", "Ida Marsh")
}

func TestCorrectedBillTakesItsPaymentsAlong(t *testing.T) {
	t.Parallel()
	b := newCorrectedBook(t)
	b.bill("Blue Builders", "200")
	b.act("alice", books.BookAct{Post: &books.NewTransaction{Debt: books.DebtRepay, Settles: "B", Ref: "P1", Amount: "20"}},
		books.BookAct{Propose: &books.NewTransaction{Debt: books.DebtRepay, Settles: "B", Amount: "100"}})
	b.act("alice", books.BookAct{Post: &books.NewTransaction{Proposal: b.approve().ID.String(), Ref: "P2"}},
		books.BookAct{Fund: &books.NewFund{Label: "Roof"}},
		books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "500", Fund: "Roof", Date: "2026-01-10"}})

	toRoof := books.NewCorrection{Ref: "B", Fund: "Roof"}
	b.correct(toRoof, nil, book.ActionPropose)
	b.expectOwed("Blue Builders Wells 80.00")
	if p := b.approve(); p.Corrects != "B" {
		t.Errorf("the proposal corrects %q, want the bill", p.Corrects)
	}
	b.correct(toRoof, nil, book.ActionPost)
	b.expectOwed("Blue Builders Roof 80.00")
	for _, ref := range []string{"P1/2", "P2/2"} {
		if got := b.entry(ref).Moves[0].Fund; got != "Roof" {
			t.Errorf("payment %s is in the fund %s", ref, got)
		}
	}
}
