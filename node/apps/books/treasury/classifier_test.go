package treasury

import (
	"cmp"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
)

// lineDay is the date of the lines in the table tests.
var lineDay, _ = book.ParseDate("2025-06-10")

// nthDay returns the nth day after lineDay.
func nthDay(n int) book.Date { return lineDay.AddDays(n) }

// newTestClassifier returns a classifier for one account of an empty book in memory. The book has
// the starter rules, the own accounts Bank, Savings and Card, and the funds General and Zakat.
func newTestClassifier(t *testing.T, account string, review bool) *classifier {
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
	ix := newIndex(b, nil)
	if err := ix.load(noTransactions, nil, nil); err != nil {
		t.Fatal(err)
	}

	view := ix.newAccountView(ix.byLabel[accountKey{cmp.Or(account, "Bank"), asset}])
	view.setExpected(nil, nil, nil, nil)
	history := newPayeeHistory(ix)
	history.byAccount[view.account] = &payees{byName: map[payeeKey][]precedent{}} // Learning them needs a vault.
	options := &runOptions{
		Review:     review,
		AskPerLine: review,
		Stated:     func() []books.StatedBalance { return nil },
	}
	return newClassifier(view, &Rules{Starters: starterRules(b)}, history, options)
}

// newTestLine returns a line of lineDay whose default fund is General.
func newTestLine(ref string, cells bank.Line) *line {
	cells.Date = lineDay
	l := &line{Line: &cells, Source: &bankfeed.Source{Fund: "General"}, ref: ref}
	l.prepare()
	return l
}

// newTestEntry returns a gift or payment in the fund General, dated some days before lineDay.
func newTestEntry(ref, who string, units int64, daysAgo int) *entry {
	return &entry{
		key:     ref,
		ref:     ref,
		date:    lineDay.AddDays(-daysAgo),
		units:   units,
		fund:    "General",
		simple:  true,
		details: &books.PrivateDetails{Who: who},
	}
}

// wantedDecision is the part of a [decision] that the table tests compare.
type wantedDecision struct {
	answer  string // as [Summarise] writes it
	settles string
	by      string
	doubt   string

	// The decision's texts must contain why and warning, and must be empty if these are.
	why, warning string
}

func (want wantedDecision) check(t *testing.T, d decision) {
	t.Helper()
	got := wantedDecision{Summarise(d.Answer), d.Settles, d.by, d.doubt, d.why, d.warning}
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
