package books

import (
	"context"
	"fmt"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/currency"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// Setup describes a new book with the usual accounts and a general fund.
type Setup struct {
	NewBook
	Currency  string // such as GBP
	Opening   string // the balance of the bank account; empty or 0 for none
	Date      string // of the opening balance; default: today
	YearStart string // as in a [BookAct]; default: 1 January
	DryRun    bool
	Header    *uuid.UUID // as in a [BookAct]
}

// The labels of the usual accounts that [Start] refers to, and of the first fund.
const (
	BankAccount    = "Bank"
	OpeningAccount = "Opening balances"
	GeneralFund    = report.GeneralFund
)

var usualAccounts = []NewAccount{
	{Label: BankAccount, Class: string(book.Holding)},
	{Label: "Cash", Class: string(book.Holding), Refuse: true},
	{Label: "Donations", Class: string(book.Income)},
	{Label: "Interest", Class: string(book.Income), Income: string(book.Interest)},
	{Label: "Other income", Class: string(book.Income), Income: string(book.OtherIncome)},
	{Label: "Spending", Class: string(book.Spending)},
	{Label: OpeningAccount, Class: string(book.Equity)},
	{Label: "Unpaid bills", Class: string(book.Liability)},
	{Label: "Owed to us", Class: string(book.Receivable)},
}

// withPlaces completes an ISO 4217 code with its decimal places, as in GBP/2. It returns other text
// unchanged.
func withPlaces(text string) string {
	unit, err := currency.ParseISO(text)
	if err != nil {
		return text
	}
	places, _ := currency.Standard.Rounding(unit)
	return fmt.Sprintf("%v/%d", unit, places)
}

// ParseCurrency parses a currency code such as GBP, or any asset with its decimal places.
func ParseCurrency(text string) (book.Asset, error) {
	asset, err := book.ParseAsset(withPlaces(strings.TrimSpace(text)))
	if err != nil {
		return "", problem.Refuse(problem.ClassUsage, "usage", "use its three-letter code, such as GBP, EUR or USD", "%q is not a currency", record.Shorten(text))
	}
	return asset, nil
}

// OpeningEntry validates the opening balance, and returns its transaction, or nil if there is none.
func (s *Setup) OpeningEntry(asset book.Asset) (*NewTransaction, error) {
	amount, overdrawn := strings.CutPrefix(strings.TrimSpace(s.Opening), "-")
	if strings.Trim(paper.WithoutSymbol(amount, asset.Name()), "0.,") == "" {
		return nil, nil
	}
	t := &NewTransaction{Type: string(book.Opening), From: OpeningAccount, To: BankAccount, Date: s.Date}
	if overdrawn {
		t.From, t.To = t.To, t.From
	}
	var err error
	t.Units, err = readAmount(asset, amount)
	return t, err
}

// Start creates a book with the usual accounts, a general fund and the opening balance. It returns
// the result of creating the book, with the results of the other records in Batch.
func Start(ctx context.Context, b Books, s Setup, p problem.Progress) (*BookActed, error) {
	asset, err := ParseCurrency(s.Currency)
	if err != nil {
		return nil, err
	}
	opening, err := s.OpeningEntry(asset)
	if err == nil && s.Date != "" {
		_, err = readDate(s.Date)
	}
	if err == nil && s.YearStart != "" {
		_, err = ParseYearStart(s.YearStart)
	}
	if err != nil {
		return nil, err
	}
	for _, above := range s.Above {
		if limit, err := ParseAmounts([]string{above}); err == nil && limit[0].Asset != asset && strings.EqualFold(limit[0].Asset.Name(), asset.Name()) {
			return nil, problem.Refuse(problem.ClassUsage, "usage", "write both the same way", "the currency is %s, but the approval limit is in %s", asset, limit[0].Asset)
		}
	}
	created, err := b.Act(ctx, BookAct{Create: &s.NewBook, DryRun: s.DryRun, Header: s.Header}, p)
	if err != nil || s.DryRun {
		return created, err
	}
	rest := BookAct{Book: created.Book.ID.String(), Batch: []BookAct{{Fund: &NewFund{Label: GeneralFund}}}}
	for _, account := range usualAccounts {
		account.Asset = string(asset)
		rest.Batch = append(rest.Batch, BookAct{Account: &account})
	}
	if s.YearStart != "" {
		rest.Batch = append(rest.Batch, BookAct{YearStart: s.YearStart})
	}
	if opening != nil {
		rest.Batch = append(rest.Batch, BookAct{Post: opening})
	}
	for i := range rest.Batch {
		rest.Batch[i].Header = partHeader(s.Header, i+1)
	}
	done, err := b.Act(ctx, rest, p)
	if err != nil {
		return nil, err
	}
	created.Batch = done.Batch
	created.Balances = append(created.Balances, done.Batch[len(done.Batch)-1].Balances...)
	return created, nil
}
