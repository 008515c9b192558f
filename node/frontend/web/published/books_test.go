package published

import (
	"fmt"
	"slices"
	"testing"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestPublishBook: everybody sees what came in and what it was used for, by fund, and finds a gift by all that
// its donor may have.
func TestPublishBook(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	for _, a := range []books.BookAct{
		{Fund: &books.NewFund{Label: "Wells"}}, {Account: &books.NewAccount{Label: "Before", Class: "equity", Asset: "USD/2"}},
		{Post: &books.NewTransaction{Type: "donation", Amount: "100", Fund: "General", Ref: "A17", Donor: "4e8b3f0a-51a3-4b9d-9d35-0d9c1c1f7a10"}},
		{Post: &books.NewTransaction{Type: "fund-change", Amount: "30", Fund: "General", ToFund: "Wells"}},
		{Post: &books.NewTransaction{Type: "payment", Amount: "50", Fund: "General", Purpose: "blankets"}},
		{Post: &books.NewTransaction{Type: "payment", Amount: "12.50", Fund: "Wells", Category: "pumps"}},
		{Post: &books.NewTransaction{Type: "refund", Target: "A17", Amount: "5"}},
		{Post: &books.NewTransaction{Type: "donation", Amount: "7", Fund: "Wells", Ref: "wrong"}},
		{Post: &books.NewTransaction{Type: "correction", Target: "wrong"}},
	} {
		a.Book = "Relief"
		_, err := y.Books.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	p, err := PublishBook(t.Context(), y.Books, "Relief")
	nodetest.Must(t, err)
	told := func(flows []BookFlow) (all []string) {
		for _, f := range flows {
			all = append(all, fmt.Sprint(f.Fund.Label, ": ", f.Received, " ", f.Other, " ", f.Paid, " ", f.Left))
		}
		slices.Sort(all)
		return all
	}
	if got := told(append(p.Flows, p.Totals...)); fmt.Sprint(got) != "[: 95.00 0.00 62.50 32.50 General: 95.00 -30.00 50.00 15.00 Wells: 0.00 30.00 12.50 17.50]" {
		t.Errorf("came in and went out: %q", got)
	}
	if p.Gifts() != 2 || !p.Gift(2).Reversed {
		t.Fatalf("%d gifts", p.Gifts())
	}
	gift := p.Gift(1)
	if fmt.Sprint(gift.Spent, gift.Unused, gift.Refunded) != "[{USD/2 62.50 6250}] [{USD/2 32.50 3250}] [{USD/2 5.00 500}]" {
		t.Errorf("the gift: spent %v, unused %v, given back %v", gift.Spent, gift.Unused, gift.Refunded)
	}
	all, ok := p.Bucket("")
	if !ok || len(all) != 7 {
		t.Errorf("%d names, want three of each gift and the donor's", len(all))
	}
	for _, name := range []string{"a17", "1", gift.ID.String(), gift.Donor} {
		if !slices.ContainsFunc(all, func(g PublishedGift) bool {
			return g.ID == gift.ID && g.Name == publishedName{name: nameOfID(name)}.String()
		}) {
			t.Errorf("the gift is not found by %q", name)
		}
	}
}

// TestGiftBuckets looks up each of many gifts. The node must not be able to tell the wanted gift
// from hundreds of others.
func TestGiftBuckets(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const donor = "4e8b3f0a-51a3-4b9d-9d35-0d9c1c1f7a10"
	p := new(PublishedBook)
	for n := range 5000 {
		gift := PublishedGift{Number: n + 1}
		gift.Ref, gift.ID, gift.Donor = fmt.Sprint("R", n), record.ContentID{byte(n), byte(n >> 8)}, donor
		p.gifts = append(p.gifts, gift)
	}
	p.nameGifts()
	if p.Bits() != 5 {
		t.Errorf("%d bits for %d names", p.Bits(), len(p.names))
	}
	for n := range p.gifts {
		name := nameOfID(fmt.Sprint("r", n))
		found, ok := p.Bucket(fmt.Sprintf("%064b", name)[:p.Bits()])
		i := slices.IndexFunc(found, func(g PublishedGift) bool { return g.Name == publishedName{name: name}.String() })
		if !ok || i < 0 || found[i].Number != n+1 || len(found) < bucketSize {
			t.Fatalf("gift %d: %d look alike, %v", n+1, len(found), ok)
		}
	}
	if _, ok := p.Bucket("1"); ok {
		t.Error("half of all gifts are given away")
	}
	if found, _ := p.Bucket(fmt.Sprintf("%064b", nameOfID(donor))[:p.Bits()]); len(found) > 2*bucketSize+sameDonor {
		t.Errorf("one private ID in all gifts makes an answer of %d", len(found))
	}
}

// TestCorrectedGift checks that the link on an old letter leads to the corrected entry.
func TestCorrectedGift(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	for _, a := range []books.BookAct{
		{Post: &books.NewTransaction{Type: "donation", Amount: "21", Ref: "G4"}},
		{Correct: &books.NewCorrection{Ref: "G4", Amount: "13"}}, {Correct: &books.NewCorrection{Ref: "G4/2", Amount: "12"}},
	} {
		a.Book = "Relief"
		_, err := y.Books.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	p, err := PublishBook(t.Context(), y.Books, "Relief")
	nodetest.Must(t, err)
	all, _ := p.Bucket("")
	name := publishedName{name: nameOfID(p.Gift(1).ID.String())}.String()
	all = slices.DeleteFunc(all, func(g PublishedGift) bool { return g.Name != name })
	if len(all) != 1 || all[0].Reversed || all[0].Given[0].Balance != "12.00" {
		t.Errorf("found %+v", all)
	}
}
