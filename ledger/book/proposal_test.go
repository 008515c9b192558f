package book_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// TestProposal follows one from the writer to the approver. What it is for decides nothing: a node that does not
// read it comes to the same verdicts, so it may be anything.
func TestProposal(t *testing.T) {
	t.Parallel()
	h := begin(t, 7, &history{honest: true})
	f := newFed(h)
	for _, e := range h.items {
		f.add(t, e)
	}
	write := func(who int, of record.ContentID, want string, body any, cite ...*item) *item {
		t.Helper()
		payload, err := book.Payload(of, body)
		must(t, err)
		event, packed := h.read(book.KindOf(body), payload)
		e := h.put(who, event, packed, cite...)
		f.add(t, e)
		if v, _, ok := f.books.Verdicts(f.domain).Find(e.Hash); ok != (want != "") || string(v.Reason) != want {
			t.Fatalf("%T is %q, want %q", body, v.Reason, want)
		}
		return e
	}
	id := func(e *item) record.ContentID { return e.event.Content }
	of := id(write(writer, record.ContentID{}, "counted", &book.Definition{Writer: h.parties[writer], Title: "Board", Approver: h.parties[approver], Above: []book.Amount{{Asset: first, Units: 40}}}))
	cash := id(write(writer, of, "counted", &book.Account{Label: "Cash", Class: book.Holding, Asset: first}))
	aid := id(write(writer, of, "counted", &book.Account{Label: "Aid", Class: book.Spending, Asset: first}))
	fund := id(write(writer, of, "counted", &book.Fund{Label: "General"}))
	moves := []book.Move{{From: cash, To: aid, Fund: fund, Units: 41}}
	pumps := &book.Proposal{Type: book.Payment, Moves: moves, Purpose: "two pumps", Recipient: "Hill Street Shop"}
	proposed := write(writer, of, "propose", pumps)
	reason := func() string {
		v, err := f.books.Book(f.domain, of)
		must(t, err)
		p := v.Proposals()[0]
		if p.Purpose != pumps.Purpose || p.Recipient != pumps.Recipient {
			t.Errorf("it is for %q, to %q", p.Purpose, p.Recipient)
		}
		if p.Rejection == nil {
			return ""
		}
		return p.Rejection.Reason
	}
	write(trustee, of, "", &book.Rejection{Proposal: id(proposed), Reason: "not mine to say"}, proposed)
	if got := reason(); got != "" {
		t.Errorf("a trustee rejects it: %q", got)
	}
	write(approver, of, "", &book.Rejection{Proposal: id(proposed), Reason: "three offers"}, proposed)
	if got := reason(); got != "three offers" {
		t.Errorf("the approver rejects it: %q", got)
	}
	approved := write(approver, of, "approve", &book.Approval{Proposal: id(proposed)}, proposed)
	if got := reason(); got != "" {
		t.Errorf("approved after all, it is rejected: %q", got)
	}
	proposal, approval := id(proposed), id(approved)

	// An approval pays only its own proposal, even if another one has the same moves.
	other := id(write(writer, of, "propose", &book.Proposal{Type: book.Payment, Moves: moves, Purpose: "a party"}))
	unapproved := &book.Transaction{Ref: "2", Date: 20261218, Type: book.Payment, Moves: moves, Proposal: &other, Approval: &approval}
	write(writer, of, "not-approved", unapproved, approved)

	write(writer, of, "breach", &book.Transaction{Ref: "1", Date: 20261218, Type: book.Payment, Moves: moves, Proposal: &proposal, Approval: &approval}, approved)

	if _, err := book.Payload(of, &book.Proposal{Type: book.Payment, Moves: moves, Purpose: strings.Repeat("x", book.MaxLabel+1)}); err == nil {
		t.Error("a purpose that is too long is written")
	}
	for name, odd := range map[string]record.Value{"purpose": record.NewInt(7), "recipient": record.Text(strings.Repeat("x", book.MaxLabel+1)), "commits": record.Text("none")} {
		payload, err := book.Payload(of, pumps)
		must(t, err)
		payload.Set(record.Text(name), odd)
		event, _ := h.read(book.Kind, payload)
		if body, ok := event.Body.(*book.Proposal); !ok || len(body.Moves) != 1 || body.Purpose != "" {
			t.Errorf("with an odd %s it is %q, %+v", name, event.Malformed, event.Body)
		}
	}
}

func TestPaymentsNearTheApprovalLimitAreListed(t *testing.T) {
	t.Parallel()
	h := begin(t, 7, &history{honest: true})
	write := func(of record.ContentID, body any) record.ContentID {
		payload, err := book.Payload(of, body)
		must(t, err)
		event, packed := h.read(book.KindOf(body), payload)
		return h.put(writer, event, packed).event.Content
	}
	of := write(record.ContentID{}, &book.Definition{Writer: h.parties[writer], Title: "Board",
		Approver: h.parties[approver], Above: []book.Amount{{Asset: first, Units: 100}}})
	cash := write(of, &book.Account{Label: "Cash", Class: book.Holding, Asset: first})
	aid := write(of, &book.Account{Label: "Aid", Class: book.Spending, Asset: first})
	fund := write(of, &book.Fund{Label: "General"})
	pay := func(recipient string, amounts ...int64) {
		for _, units := range amounts {
			write(of, &book.Transaction{Ref: fmt.Sprint(recipient, units), Date: 20261218, Type: book.Payment,
				Recipient: recipient, Moves: []book.Move{{From: cash, To: aid, Fund: fund, Units: units}}})
		}
	}
	pay("Shop", 90, 91, 100)
	pay("Garage", 95, 101)

	f := newFed(h)
	for _, e := range h.items {
		f.add(t, e)
	}
	v, err := f.books.Book(f.domain, of)
	must(t, err)
	want := []book.NearLimit{
		{Recipient: "Shop", Payments: 2, Amount: book.Amount{Asset: first, Units: 191}},
		{Recipient: "Garage", Payments: 1, Amount: book.Amount{Asset: first, Units: 95}},
	}
	if got := v.NearLimit(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := v.Balance(aid, fund).Units; got != 90+91+100+95 {
		t.Errorf("%d were spent; only the payment above the limit must be refused", got)
	}
}
