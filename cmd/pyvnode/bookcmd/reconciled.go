package bookcmd

import (
	"fmt"
	"io"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/problem"
)

// reconciled is the result of "book reconcile". It has no private names, so printing it is no export.
type reconciled struct {
	Book     books.BookName `json:"book"`
	Account  string         `json:"account"`
	Asset    book.Asset     `json:"asset"`
	Date     book.Date      `json:"date"`
	Imported bool           `json:"imported"` // the date and balance are those of an imported statement

	Statement  string `json:"statement"`
	Booked     string `json:"booked"`
	Difference string `json:"difference"` // Statement plus the uncleared entries, minus Booked

	Uncleared []reconciledEntry `json:"uncleared"`
	Cleared   []reconciledEntry `json:"cleared"` // only those that --uncleared could change
	Waiting   int               `json:"waiting"` // statement lines up to Date that need an answer

	Recorded bool `json:"recorded"`
	DryRun   bool `json:"dry_run,omitempty"`
}

type reconciledEntry struct {
	Ref       string    `json:"ref"`
	Date      book.Date `json:"date"`
	Amount    string    `json:"amount"`
	ClearedOn book.Date `json:"cleared_on,omitempty"` // set if a later statement has the entry
}

func newReconciled(b *books.BookBalance, account *books.BookAccount, c *treasury.Comparison) *reconciled {
	asset := account.Asset
	r := &reconciled{
		Book:       b.BookName,
		Account:    account.Label,
		Asset:      asset,
		Date:       c.Date,
		Imported:   c.Imported,
		Statement:  asset.Text(c.Closing),
		Booked:     asset.Text(c.Booked),
		Difference: asset.Text(c.Difference()),
		Uncleared:  []reconciledEntry{},
		Cleared:    []reconciledEntry{},
		Waiting:    c.Waiting,
	}
	for _, item := range c.Items {
		e := reconciledEntry{Ref: item.Ref, Date: item.Date, Amount: asset.Text(item.Units), ClearedOn: item.ClearedOn}
		if item.Cleared {
			r.Cleared = append(r.Cleared, e)
		} else {
			r.Uncleared = append(r.Uncleared, e)
		}
	}
	return r
}

func (r *reconciled) print(a *cli.App) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, r)
	}
	money := func(amount string) string { return amount + " " + r.Asset.Name() }
	var rows [][2]string
	add := func(label, text string) { rows = append(rows, [2]string{label, text}) }

	if r.DryRun {
		add("dry run", "nothing was written")
	}
	add("book", r.Book.Title)
	add("account", r.Account)
	add("statement", fmt.Sprintf("%s on %v", money(r.Statement), r.Date))
	for _, e := range r.Uncleared {
		text := fmt.Sprintf("%s on %v, entry %s", money(e.Amount), e.Date, e.Ref)
		if e.ClearedOn != 0 {
			text += fmt.Sprintf(", which cleared on %v", e.ClearedOn)
		}
		add("uncleared", text)
	}
	add("in the book", money(r.Booked))
	add("difference", money(r.Difference))
	if r.Waiting > 0 {
		add("waiting", problem.Plural(r.Waiting, "statement line needs", "statement lines need")+" an answer")
	}
	if r.Recorded {
		add("reconciled to", r.Date.String())
	}
	return a.Buffered(func(w io.Writer) error { return terminal.Pairs(w, rows...) })
}
