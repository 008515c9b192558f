package classify

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// lineDay is the date of the lines in the table tests.
var lineDay, _ = book.ParseDate("2025-06-10")

// newTestClassifier returns a classifier for one account of an empty book in memory. The book has
// the starter rules, the own accounts Bank, Savings and Card, and the funds General and Zakat.
func newTestClassifier(t *testing.T, account string, review bool) *Classifier {
	t.Helper()
	const asset = "USD/2"
	b := &books.BookBalance{
		Accounts: []books.BookAccount{
			{ID: record.ContentID{1}, Label: "Bank", Class: book.Holding, Asset: asset},
			{ID: record.ContentID{2}, Label: "Savings", Class: book.Holding, Asset: asset},
			{ID: record.ContentID{3}, Label: "Card", Class: book.Payable, Asset: asset},
			{ID: record.ContentID{4}, Label: "Gifts", Class: book.Income, Asset: asset},
			{ID: record.ContentID{5}, Label: "Costs", Class: book.Spending, Asset: asset},
		},
		Funds: []books.BookFund{{Label: "General"}, {Label: "Zakat", Restricted: true}},
	}
	noTransactions := func(func(*books.BookTransaction)) error { return nil }
	ix := model.NewIndex(b, nil)
	if err := ix.Load(noTransactions, nil, nil); err != nil {
		t.Fatal(err)
	}

	view := ix.NewView(ix.ByLabel[model.AccountKey{Label: cmp.Or(account, "Bank"), Asset: asset}])
	view.SetExpected(nil, nil, nil, nil)
	history := NewHistory(ix)
	history.byAccount[view.Account] = &payees{byName: map[payeeKey][]precedent{}} // Learning them needs a vault.
	options := &Options{
		Review:     review,
		AskPerLine: review,
		Stated:     func() []books.StatedBalance { return nil },
	}
	return New(view, &Rules{Starters: StarterRules(b)}, history, options)
}

// newTestLine returns a line of lineDay whose default fund is General.
func newTestLine(ref string, cells bank.Line) *model.Line {
	cells.Date = lineDay
	l := &model.Line{Line: &cells, Source: &bankfeed.Source{Fund: "General"}, Ref: ref}
	l.Prepare()
	return l
}

// newTestEntry returns a gift or payment in the fund General, dated some days before lineDay.
func newTestEntry(ref, who string, units int64, daysAgo int) *model.Entry {
	return &model.Entry{
		Key:     ref,
		Ref:     ref,
		Date:    lineDay.AddDays(-daysAgo),
		Units:   units,
		Fund:    "General",
		Simple:  true,
		Details: &books.PrivateDetails{Who: who},
	}
}

// addOldestEntry puts an entry before the account's others, where refunds and fees can find it.
func addOldestEntry(c *Classifier, e *model.Entry) {
	c.Account.Entries = slices.Insert(c.Account.Entries, 0, e)
	c.Originals = c.NewView(c.Account).Originals
}

// wantedDecision is the part of a [Decision] that the table tests compare.
type wantedDecision struct {
	answer  string // its kind, account, fund and category, without the empty ones
	settles string
	by      string
	doubt   string

	// The decision's texts must contain why and warning, and must be empty if these are.
	why, warning string
}

func (want wantedDecision) check(t *testing.T, d Decision) {
	t.Helper()
	cells := []string{d.What, d.Account, d.Fund, d.Category}
	cells = slices.DeleteFunc(cells, func(cell string) bool { return cell == "" })

	got := wantedDecision{strings.Join(cells, ", "), d.Settles, d.By, d.Doubt, d.Why, d.Warning}
	if want.why != "" && strings.Contains(got.why, want.why) {
		got.why = want.why
	}
	if want.warning != "" && strings.Contains(got.warning, want.warning) {
		got.warning = want.warning
	}
	if got != want {
		t.Errorf("\n got %+v\nwant %+v", got, want)
	}
}
