package books

import (
	"cmp"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
)

// act converts the form into a request to the book. A person's name is returned as private data,
// unless the user chose to publish it.
func (d *entryData) act() (a books.BookAct, private treasury.Private) {
	in := entryInput{values: map[string]string{}}
	for _, f := range d.Fields {
		switch text := d.Typed[f.Name]; {
		case f.Kind == kindParts:
			in.parts = d.parts()
		case text == "":
		case f.Kind == kindOpenItem && len(text) > 2*idDigits:
			in.values["fund"], in.values[f.accountName], in.values[f.Name] = text[:idDigits], text[idDigits:2*idDigits], text[2*idDigits:]
		case f.Kind == kindPerson && d.Typed["named"] == "":
			who := &vault.Person{Name: vault.Clean(text)}
			if f.Name == donorField.Name {
				private.Donor = who
			} else {
				private.Recipient = who
			}
		case f.Kind == kindPerson:
			in.values[f.Name] = vault.Clean(text)
			in.named = true
		default:
			in.values[f.Name] = text
		}
	}
	a = d.build(in)
	a.Book = d.Book.ID.String()
	if a.Post != nil {
		a.Post.SameAs = d.Typed[sameAsField]
	}
	return a, private
}

// entryInput holds the public values of a submitted form. Fields that the form lacks read as empty.
type entryInput struct {
	values map[string]string
	parts  []books.NewPart
	named  bool // the user chose to publish the name
}

func (in entryInput) value(name string) string { return validUTF8(in.values[name]) }

func (in entryInput) checked(name string) bool { return in.values[name] != "" }

// lines returns the lines of a field that are not blank.
func (in entryInput) lines(name string) (lines []string) {
	for line := range strings.FieldsFuncSeq(in.value(name), func(r rune) bool { return r == '\n' || r == '\r' }) {
		if strings.TrimSpace(line) != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// validUTF8 replaces each invalid byte with U+FFFD, as the API's JSON decoder does.
func validUTF8(text string) string { return string([]rune(text)) }

// transaction returns the transaction that the form describes. A type chosen in the form overrides t.
func (in entryInput) transaction(t book.Type) *books.NewTransaction {
	return &books.NewTransaction{
		Type: cmp.Or(in.value("type"), string(t)), Parts: in.parts,
		Amount: in.value("amount"), Gets: in.value("gets"), Date: in.value("date"), Ref: in.value("ref"),
		From: in.value("from"), To: in.value("to"), Fund: in.value("fund"), ToFund: in.value("to_fund"),
		Category: in.value("category"), Purpose: in.value("purpose"),
		Donor: in.value("donor"), Recipient: in.value("recipient"), Named: in.named,
		Target: in.value("target"), Promise: in.value("promise"), Proposal: in.value("proposal"),
		Settles: in.value("settles"), Source: in.value("source"), Motion: in.value("motion"),
	}
}

func (in entryInput) promise() *books.NewPromise {
	return &books.NewPromise{
		Amount: in.value("amount"), Account: in.value("account"), Fund: in.value("fund"),
		Due: in.value("due"), Donor: in.value("donor"), Named: in.named,
	}
}

func (in entryInput) book() books.NewBook {
	return books.NewBook{Title: in.value("title"), Trustees: in.lines("trustees"), Approver: in.value("approver"), Above: in.lines("above")}
}

// actBuilder constructs a form's request from its input.
type actBuilder func(entryInput) books.BookAct

// buildPost returns a builder of transactions of a type. If t is empty, the type comes from the form,
// or from the promise or proposal that it names.
func buildPost(t book.Type) actBuilder {
	return func(in entryInput) books.BookAct { return books.BookAct{Post: in.transaction(t)} }
}

// buildDebt returns a builder of a debt operation such as [books.DebtBill].
func buildDebt(operation string) actBuilder {
	return func(in entryInput) books.BookAct {
		t := in.transaction("")
		t.Debt = operation
		return books.BookAct{Post: t}
	}
}

func buildEarnedIncome(in entryInput) books.BookAct {
	t := in.transaction(book.Donation)
	t.Earned = true
	return books.BookAct{Post: t}
}

func buildProposal(in entryInput) books.BookAct {
	return books.BookAct{Propose: in.transaction(book.Payment)}
}

// buildCommitmentProposal builds a proposal whose type, account and fund are those of a commitment.
func buildCommitmentProposal(in entryInput) books.BookAct {
	return books.BookAct{Propose: in.transaction("")}
}

// buildDebtProposal returns a builder of proposals for a debt operation such as [books.DebtRepay].
func buildDebtProposal(operation string) actBuilder {
	return func(in entryInput) books.BookAct { return books.BookAct{Propose: buildDebt(operation)(in).Post} }
}

func buildPledge(in entryInput) books.BookAct { return books.BookAct{Pledge: in.promise()} }

func buildCommit(in entryInput) books.BookAct { return books.BookAct{Commit: in.promise()} }

func buildContinue(in entryInput) books.BookAct {
	return books.BookAct{Continue: &books.Continuing{After: in.value("after"), NewBook: in.book()}}
}

func buildUpgrade(entryInput) books.BookAct { return books.BookAct{Upgrade: true} }

func buildApprove(in entryInput) books.BookAct { return books.BookAct{Approve: in.value("approve")} }

func buildCancel(in entryInput) books.BookAct { return books.BookAct{Cancel: in.value("cancel")} }

func buildOpening(in entryInput) books.BookAct {
	return books.BookAct{Opening: &books.NewOpening{
		Account: in.value("account"),
		Fund:    in.value("fund"),
		Amount:  in.value("amount"),
		Date:    in.value("date"),
	}}
}

func buildClose(in entryInput) books.BookAct { return books.BookAct{Close: in.value("close")} }

func buildYearStart(in entryInput) books.BookAct {
	return books.BookAct{YearStart: in.value("year_start")}
}

func buildOrganisation(in entryInput) books.BookAct {
	return books.BookAct{Organisation: &book.Organisation{LegalName: in.value("legal_name"), Registration: in.value("registration")}}
}

func buildRelease(in entryInput) books.BookAct { return books.BookAct{Release: in.value("release")} }

func buildRetire(in entryInput) books.BookAct { return books.BookAct{Retire: in.value("retire")} }

func buildAccount(in entryInput) books.BookAct {
	return books.BookAct{Account: &books.NewAccount{
		Label: in.value("label"), Class: in.value("class"), Income: in.value("income"),
		Asset: in.value("asset"), Refuse: in.checked("refuse"),
	}}
}

func buildFund(in entryInput) books.BookAct {
	return books.BookAct{Fund: &books.NewFund{
		Label: in.value("label"), Purpose: in.value("purpose"), Restricted: in.checked("restricted"),
		Categories: in.lines("categories"), Budget: in.lines("budget"),
		Administration: in.value("administration"), Cap: in.value("cap"), Payout: in.value("payout"),
	}}
}

func buildPayout(in entryInput) books.BookAct {
	return books.BookAct{Payout: &books.NewPayout{Fund: in.value("fund"), Days: in.value("payout")}}
}

func buildCitation(in entryInput) books.BookAct {
	return books.BookAct{Cite: &books.NewCitation{Ref: in.value("target"), Motion: in.value("motion")}}
}

func buildAdoption(in entryInput) books.BookAct {
	return books.BookAct{Adopted: &books.NewAdoption{Source: in.value("source"), Ref: in.value("target")}}
}

func buildAllocation(in entryInput) books.BookAct {
	allocation := &books.NewAllocation{Ref: in.value("target")}
	if debt := in.value("settles"); debt != "" {
		allocation.Debts = []string{debt}
	}
	return books.BookAct{Allocate: allocation}
}

func buildExplanation(in entryInput) books.BookAct {
	return books.BookAct{Explain: &books.NewExplanation{Finding: in.value("finding"), Reason: in.value("reason")}}
}

func buildTemplate(in entryInput) books.BookAct {
	return books.BookAct{Template: &books.NewTemplate{
		Label: in.value("label"), Type: in.value("type"), Parts: in.parts,
		Purpose: in.value("purpose"), Category: in.value("category"),
	}}
}

func buildPlan(in entryInput) books.BookAct {
	return books.BookAct{Plan: &books.NewPlan{
		Amount: in.value("amount"), For: in.value("for"), Fund: in.value("fund"),
		Category: in.value("category"), Income: in.value("income"), Motion: in.value("motion"),
	}}
}

func buildRate(in entryInput) books.BookAct {
	return books.BookAct{Rate: &books.NewRate{
		Of: in.value("of"), Worth: in.value("worth"), In: in.value("in"), Date: in.value("date"), Source: in.value("source"),
	}}
}

func buildBooking(in entryInput) books.BookAct {
	return books.BookAct{Booking: &books.NewBooking{
		Holder: in.value("holder"), Since: in.value("since"), Until: in.value("until"),
		What: in.value("what"), Purpose: in.value("purpose"),
	}}
}

func buildRename(in entryInput) books.BookAct {
	return books.BookAct{Rename: &books.NewLabel{
		Of: in.value("of"), Label: in.value("label"),
	}}
}

func buildSetAside(in entryInput) books.BookAct {
	return books.BookAct{SetAside: &books.NewRejection{
		Proposal: in.value("proposal"),
		Reason:   in.value("reason"),
	}}
}

func buildReject(in entryInput) books.BookAct {
	return books.BookAct{Reject: &books.NewRejection{
		Proposal: in.value("proposal"), Reason: in.value("reason"),
	}}
}
