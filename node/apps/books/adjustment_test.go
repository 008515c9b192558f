package books_test

import (
	"slices"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

func refund(ref, target, amount string) books.BookAct {
	return books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "refund", Ref: ref, Target: target, Amount: amount, Date: "2026-04-01"}}
}

func (n *network) check(who string) *books.BookCheck {
	n.t.Helper()
	c, err := n.books[who].Check(n.t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(n.t, err)
	return c
}

func (n *network) entry(ref string) books.BookEntry {
	n.t.Helper()
	found, err := books.Search(n.t.Context(), n.books["alice"], books.EntriesQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Ref: ref}, nil)
	nodetest.Must(n.t, err)
	return found.Entries[0]
}

// approve has bob approve the only open proposal.
func (n *network) approve() books.BookProposal {
	n.sync()
	p := n.check("bob").Proposed[0]
	n.act("bob", books.BookAct{Approve: p.ID.String()})
	n.sync()
	return p
}

func TestRefundsAddUpAcrossNetworks(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t)
	n.act("alice", posting("donation", "G2", "2026-01-11", "500"), refund("R1", "G1", "30"))
	n = n.carried()
	n.act("alice", refund("R2", "G1", "30"))
	n.sync()
	if c, err := n.forwarding("bob").Compare(t.Context(), "Relief", true, nil); err != nil || len(c.Differences) > 0 {
		t.Errorf("the opening after a refund: %+v, %v", c, err)
	}
	n = n.carried()
	twice := books.BookAct{Book: "Relief", Batch: []books.BookAct{refund("R3", "G1", "30"), refund("R4", "G1", "30")}}
	refusedFor(t, n.books["alice"], twice, "only 10.00")
	n.act("alice", refund("R3", "G1", ""))
	refusedFor(t, n.books["alice"], refund("R4", "G1", ""), "given back already")
	if held := n.balance("alice").Held[0].Balance; held != "500.00" {
		t.Errorf("the book holds %s, want 500.00", held)
	}
}

func TestLargeAdjustmentNeedsApproval(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t).carried()
	refusedFor(t, n.books["alice"], refund("R1", "G1", ""), "needs the approval")
	cancel := books.BookAct{Book: "Relief", Correct: &books.NewCorrection{Ref: "G1", Cancel: true}}
	n.act("alice", cancel)
	if p := n.approve(); p.Type != book.Correction || p.Corrects != "G1" || n.entry("G1").Reversed {
		t.Fatalf("the approver sees %+v", p)
	}
	n.act("alice", cancel)
	if !n.entry("G1").Reversed {
		t.Error("the approved correction was not made")
	}
	refusedFor(t, n.books["alice"], cancel, "already")
}

func TestEarlierGiftThatSettledAPledgeCanBeAmended(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t)
	n.act("alice", books.BookAct{Pledge: &books.NewPromise{Amount: "40"}})
	n.act("alice", books.BookAct{Post: &books.NewTransaction{Ref: "G2", Promise: n.balance("alice").Promises[0].ID.String()}})
	done, err := n.carried().books["alice"].Act(t.Context(), books.BookAct{Book: "Relief", Correct: &books.NewCorrection{Ref: "G2", Amount: "30"}}, nil)
	if err != nil || done.Ref != "G2/2" || len(done.Warnings) != 1 {
		t.Errorf("want a replacement and a warning about the pledge: %+v, %v", done, err)
	}
}

// Another program can write adjustments that this one would refuse.
func TestFalseAdjustmentsAreReported(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t).carried()
	n.act("alice", posting("donation", "G2", "2026-01-11", "500"))
	b, id := n.balance("alice"), map[book.Class]record.ContentID{}
	for _, a := range b.Accounts {
		id[a.Class] = a.ID
	}
	move := func(from, to book.Class, units int64) book.Move {
		return book.Move{From: id[from], To: id[to], Fund: b.Funds[0].ID, Units: units}
	}
	for _, c := range []struct {
		ref    string
		target record.ContentID
		stated int64
	}{
		{"understated", n.entry("G1").ID, 1}, {"right", n.entry("G1").ID, 6000}, {"again", n.entry("G1").ID, 6000},
		{"same network", n.entry("G2").ID, 6000}, {"no target", b.ID, 6000},
	} {
		payload, err := book.Payload(b.ID, &book.Transaction{
			Ref: c.ref, Date: 20260401, Type: book.Opening,
			Moves:   []book.Move{move(book.Holding, book.Equity, 6000), move(book.Equity, book.Income, 6000)},
			Adjusts: &book.Adjustment{Type: book.Refund, Target: c.target, Moves: []book.Move{move(book.Holding, book.Income, c.stated)}},
		})
		nodetest.Must(t, err)
		_, err = n.parties["alice"].WriteOne(t.Context(), records.Make(t.Context(), n.genesis, records.ToMake{Kind: book.Kind, Payload: payload}))
		nodetest.Must(t, err)
	}
	var reported []string
	for _, breach := range n.check("alice").Breaches {
		reported = append(reported, breach.Ref)
	}
	if want := []string{"understated", "again", "same network", "no target"}; !slices.Equal(reported, want) {
		t.Errorf("reported %q, want %q", reported, want)
	}
	if got := n.entry("G1").Refunded[0].Balance; got != "60.00" {
		t.Errorf("refunded %s, want 60.00", got)
	}
}

func TestStatedBalanceSurvivesAChangeOfParties(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t)
	confirm := parseAct(t, `"opening": {"account": "Box"}`)
	n.act("alice", parseAct(t, `"account": {"label": "Box", "class": "holding", "asset": "USD"}`),
		parseAct(t, `"opening": {"account": "Box", "amount": "20", "date": "2026-06-30"}`),
		parseAct(t, `"post": {"type": "donation", "to": "Box", "amount": "5", "date": "2026-05-10"}`), confirm)

	n = n.carried()
	n.act("alice", parseAct(t, `"post": {"type": "donation", "to": "Box", "amount": "3", "date": "2026-04-10"}`))
	n.sync()
	if all := n.check("bob").OpeningCorrections; len(all) != 1 || all[0].Amount != "12.00" {
		t.Fatalf("the corrections are %+v", all)
	}
	n.act("alice", confirm)
	if c := n.check("alice"); len(c.OpeningCorrections)+len(c.Shortfalls)+len(c.Breaches) > 0 {
		t.Errorf("the findings are %q", c.Findings())
	}

	refusedFor(t, n.books["alice"], parseAct(t, `"post": {"type": "opening", "to": "Box", "amount": "9", "purpose": "brought forward"}`),
		"already has an opening balance")
}
