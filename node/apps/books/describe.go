package books

import (
	"fmt"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// description collects the clauses that describe a record, so that the user can review it before it
// becomes permanent.
type description []string

func (s *description) add(format string, args ...any) { *s = append(*s, fmt.Sprintf(format, args...)) }

// addField adds a labelled value, unless it is empty.
func (s *description) addField(what, text string) {
	if text != "" {
		s.add("%s: %s", what, text)
	}
}

// privateParty replaces a private ID in the description of a record that is about to be written.
const privateParty = "stays private, behind a random ID"

// addParty adds a donor or a recipient.
func (s *description) addParty(what, text string) {
	if IsPrivateID(text) {
		text = privateParty
	}
	s.addField(what, text)
}

func amountsText(w paper.Words, all []book.Amount) string {
	texts := make([]string, len(all))
	for i, a := range all {
		texts[i] = w.Amount(a.Asset.Text(a.Units)) + " " + a.Asset.Name()
	}
	return strings.Join(texts, ", ")
}

// money formats an amount with its asset name.
func (v *bookView) money(a book.Asset, units int64) string {
	return v.words.Amount(a.Text(units)) + " " + a.Name()
}

// describeBook describes a new book.
func describeBook(w paper.Words, d *book.Definition, parties ledger.Parties) string {
	s := description{fmt.Sprintf("the book %q begins, and only %s writes it", d.Title, parties.Of(d.Writer))}
	s.addField("trustees", parties.List(d.Trustees))
	if d.Approver != (ledger.Origin{}) {
		s.add("%s approves payments above %s", parties.Of(d.Approver), amountsText(w, d.Above))
	}
	return strings.Join(s, "; ")
}

// classPurposes says in plain words what an account of each class is for.
var classPurposes = map[book.Class]string{
	book.Holding:    "money or goods that you hold",
	book.Income:     "income",
	book.Spending:   "spending",
	book.Equity:     "opening balances",
	book.Payable:    "a payment card",
	book.Liability:  "money that you owe",
	book.Receivable: "money that is owed to you",
}

// describeBody describes the body of a record that is about to be written.
func (v *bookView) describeBody(body any) string {
	var s description
	switch b := body.(type) {
	case *book.Transaction:
		s.add("%s", v.describeMoves(&book.Proposal{Type: b.Type, Moves: b.Moves, Target: b.Target}))
		s.add("reference %s, on %s", b.Ref, v.words.Day(b.Date))
		if ref := v.refOf(b.Settles); ref != "" {
			s.add("settles %s", ref)
		}
		s.addField("purpose", b.Purpose)
		s.addField("category", b.Category)
		s.addParty("who gave it", b.Donor)
		s.addParty("who gets it", b.Recipient)
		s.addField("motion", v.describeMotion(b.Motion))
	case *book.Proposal:
		s.add("%s", v.describeMoves(b))
		if ref := v.refOf(b.Settles); ref != "" {
			s.add("settles %s", ref)
		}
		if b.Recipient != "" {
			s.add("recipient %s", b.Recipient)
		}
		if b.Purpose != "" {
			s.add("purpose %s", b.Purpose)
		}
		if b.Date != 0 {
			s.add("on %s", v.words.Day(b.Date))
		}
		s = append(s, v.describeCorrection(b)...)
		s.addField("motion", v.describeMotion(b.Motion))
	case *book.Account:
		s.add("an account %q begins, in %s, for %s", b.Label, b.Asset.Name(), classPurposes[b.Class])
		if b.Limit.Refuse {
			s.add("it can never be overdrawn")
		}
		if b.Income != "" {
			s.add("it is for income other than gifts: %s", b.Income)
		}
	case *book.Fund:
		s.add("a fund %q begins", b.Label)
		s.addField("purpose", b.Purpose)
		if b.Restricted {
			s.add("its money may be used for nothing else")
		}
		s.addField("categories", strings.Join(b.Terms.Categories, ", "))
		s.addField("purposes", strings.Join(b.Terms.Purposes, ", "))
		if b.Terms.Administration != "" {
			s.add("at most %d/%d of it for %s", b.Terms.Cap[0], b.Terms.Cap[1], b.Terms.Administration)
		}
		s.addField("at most", amountsText(v.words, b.Terms.Budget))
		if b.Payout > 0 {
			s.add("it %s", promiseText(b.Payout))
		}
	case *book.Promise:
		asset, what := b.Asset, "pledged"
		if b.Account != nil {
			asset, what = v.asset(*b.Account), "set aside in "+v.Label(*b.Account)
		}
		s.add("%s are %s for %s", v.money(asset, b.Units), what, v.Label(b.Fund))
		s.addField("due", v.words.Day(b.Due))
		s.addParty("who promises it", b.Donor)
	case *book.Release:
		for _, p := range v.promises() {
			if p.ID == b.Promise {
				s.add("nothing is promised any more of the %s %s for %s", v.words.Amount(p.Open), p.Asset.Name(), p.Fund)
			}
		}
	case *book.Rename:
		s.add("%s is called %q from now on", v.Label(b.Of), b.Label)
	case *book.Retire:
		s.add("nothing can be entered for %s any more", v.Label(b.Of))
	case *book.Assertion:
		s.add("%s", v.describeAssertion(b))
	case *book.Close:
		s.add("nothing can be entered or corrected any more with a date up to %s; %s such a date", v.words.Day(b.Date), v.datedUpTo(b.Date))
	}
	return strings.Join(s, "; ")
}

// datedUpTo returns a phrase such as "3 transactions of this book have", with the number of
// transactions that are dated on or before last.
func (v *bookView) datedUpTo(last book.Date) string {
	n := 0
	for i := range v.Transactions() {
		if v.Transaction(i).Date <= last {
			n++
		}
	}
	return problem.Plural(n, "transaction of this book has", "transactions of this book have")
}

// describeAssertion describes whether a balance assertion matches the book.
func (v *bookView) describeAssertion(a *book.Assertion) string {
	booked := int64(0)
	v.Moves(func(i int, at book.Cell, units int64) {
		if cleared, _ := v.clearing().Date(i, at.Account); at.Account == a.Account && cleared != 0 && cleared <= a.Date {
			booked += units
		}
	})
	of := v.Account(a.Account)
	amount := func(units int64) string { return v.words.Amount(accountText(of, units)) + " " + of.Asset.Name() }
	text := fmt.Sprintf("by the statement %s had %s at the end of %s, ", of.Label, amount(a.Units), v.words.Day(a.Date))
	if a.Units == booked {
		return text + "and so it has in the book"
	}
	return text + fmt.Sprintf("and in the book %s: they differ by %s, which every report shows until the book agrees or that day is checked again. "+
		"If a cheque or a deposit had not cleared by then, import the statement that has it, or reconcile the account",
		amount(booked), amount(a.Units-booked))
}

// describeMoves describes the postings of a proposal, or of a transaction converted to one.
func (v *bookView) describeMoves(p *book.Proposal) string {
	what := string(p.Type)
	if p.Target != nil {
		if i, ok := v.FindID(*p.Target); ok {
			what += " of " + v.Transaction(i).Ref
		}
	}
	var texts []string
	for _, m := range v.movesOf(p) {
		a := v.asset(m.From)
		texts = append(texts, fmt.Sprintf("%s from %s to %s, for %s", v.money(a, m.Units), v.Label(m.From), v.Label(m.To), v.Label(m.Fund)))
	}
	return what + ": " + strings.Join(texts, "; ")
}
