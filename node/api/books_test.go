package api_test

import (
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/api"
)

func TestResource(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	p := newParty(t, "alice")
	b := api.NewBooks(p.reader, p.writer, nil)
	lathe := api.BookQuestion{Book: "Lathe"}

	defined := must(api.DefineResource(ctx, b, api.NewResource{Title: "Lathe", Unit: "hour/0", Holders: []string{"North"}}, nil))
	contains(t, strings.Join(defined.Made, ", "), "North")
	issue := &api.NewTransaction{Type: "opening", Amount: "40", From: api.ResourceIssued, To: api.ResourcePool}
	must(b.Act(ctx, api.BookAct{Book: "Lathe", Post: issue}, nil))

	equal(t, must(api.StatusOfResource(ctx, b, lathe, nil)).Pool, "40")
	equal(t, must(api.HistoryOfResource(ctx, b, lathe, nil)).Steps[0].What, "issue")
	equal(t, len(must(api.PublishBook(ctx, b, "Lathe")).Newest), 1)
}

func TestProposals(t *testing.T) {
	t.Parallel()
	p := newParty(t, "alice", "bob")
	b := api.NewBooks(p.reader, p.writer, nil)
	for _, act := range []api.BookAct{
		{Create: &api.NewBook{Title: "Club", Approver: ledgertest.Origin("bob").String(), Above: []string{"100.00 GBP/2"}}},
		{Book: "Club", Fund: &api.NewFund{Label: "General"}},
		{Book: "Club", Account: &api.NewAccount{Label: "Bank", Class: "holding", Asset: "GBP/2"}},
		{Book: "Club", Account: &api.NewAccount{Label: "Repairs", Class: "spending", Asset: "GBP/2"}},
		{Book: "Club", Propose: &api.NewTransaction{Type: "payment", Amount: "500.00", From: "Bank", To: "Repairs"}},
	} {
		must(b.Act(t.Context(), act, nil))
	}

	proposals := must(api.Proposals(t.Context(), b, "", nil))
	equal(t, len(proposals), 1)
	contains(t, proposals[0].What, "500.00")
}

func TestSumUnbooked(t *testing.T) {
	gift := api.BookIncoming{Kind: book.KindCharity, Amount: "12.5", Currency: "GBP"}
	want := api.UnbookedGifts{Kind: book.KindCharity, Currency: "GBP", Gifts: 2, Amount: "25"}
	equal(t, api.SumUnbooked([]api.BookIncoming{gift, gift}), []api.UnbookedGifts{want})
}
