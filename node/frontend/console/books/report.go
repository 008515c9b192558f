package books

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/base/problem"
	printed "pyvnode/node/base/text/paper"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/logo"
)

// reports are the reports on a book. Those without a text are linked from other pages.
var reports = []report{
	{"balances", "report.balances"}, {books.AnnualReport, "report.annual"}, {books.ReceiptsReport, "report.receipts"}, {books.IncomeReport, "report.income"}, {books.SpendingReport, "report.spending"}, {books.BudgetReport, "report.budget"}, {books.OwedReport, "report.owed"}, {statementsReport, "report.donors"}, {giftsReport, "report.gifts"}, {claimReport, "report.tax-claim"}, {calendarReport, "report.calendar"}, {"statement", ""}, {"trace", ""}, {"acknowledgement", ""},
}

// calendarReport is the report for books that manage a resource.
const calendarReport = "calendar"

type report struct{ Name, Text string }

// reportData is what the page "report" shows.
type reportData struct {
	bookpage.View
	books.Period
	Kind     string
	Of       string // account or fund of a statement
	Ref      string // the transaction to trace
	Currency string // the currency to convert totals to; empty to keep them separate
	Scheme   string // the scheme of a tax claim
	Locked   bool   // unlocking the vault would show names
	Basis    string // of the annual report
	Unnamed  int    // donations that are in no letter
	NoBudget bool
	By       string // the budget's interval: month, year or empty
	In       string // language of a letter to a donor; empty for English
	Claim    *taxclaim.ClaimDraft
	Sheet    *printed.Page
	More     int // rows that are only in the files
	Flow     *moneyFlow
	Gift     bool // it traces a gift, not a payment

	Reconciliations []bookpage.Reconciliation // of the annual report

	Renamed  bool                 // an edited table of donors was uploaded
	Changed  int                  // the number of gifts whose donor changed
	Encoding *site.EncodingChoice // of an uploaded table; nil unless the user has to choose one
	Problem  *problem.Problem
	text     func(key string, pairs ...any) string
	words    printed.Words // formats dates and amounts
}

// CurrencyOf returns the currency of a row of the sheet, or "" if it has no such column.
func (d reportData) CurrencyOf(row []string) string {
	for i, head := range d.Sheet.Heads {
		if head.Name == "asset" {
			return row[i]
		}
	}
	return ""
}

// Variant implements [web.Varied].
func (d reportData) Variant() string { return d.Kind }

// showReport shows a report, or answers with a file: ?as=csv, or ?as=html to print.
func (h *Handlers) showReport(x *web.Exchange) error {
	b, err := h.Treasuries.LoadWithTabs(x, "report")
	if err != nil {
		return err
	}
	q := x.URL.Query()
	data := reportData{View: b, text: x.Text, Kind: x.PathValue("report"), Period: books.Period{Since: q.Get("since"), Until: q.Get("until")}, Of: q.Get("of"), Ref: q.Get("ref"), In: q.Get("language"), Currency: q.Get("currency"), By: q.Get("by"), Scheme: q.Get("scheme")}
	if named := data.Kind == statementsReport || data.Kind == claimReport; named && !q.Has("since") && !q.Has("until") {
		data.Period = books.LastYear(0, time.Now())
		if scheme, err := data.scheme(); err == nil && data.Kind == claimReport && scheme.ByFinancialYear() {
			data.Period = books.LastYear(b.YearStart, time.Now())
		}
	}
	if q.Get("as") != "csv" {
		data.words.Format = x.Format()
	}
	data.Basis = q.Get("basis")

	err = h.readReport(x, &data)
	if refused, ok := errors.AsType[*problem.RefusedError](err); ok && refused.Reason == "no-plan" && q.Get("as") == "" {
		data.NoBudget = true
		data.Sheet = &printed.Page{Title: x.Text("report.budget")}
		return x.ShowPage("report", data)
	}
	if err != nil {
		return err
	}
	if !slices.Contains([]string{statementsReport, giftsReport, claimReport, "acknowledgement"}, data.Kind) { // these are about donors
		if data.Sheet.Warnings, err = h.Treasuries.Checker(x).Warnings(x.Context(), b.Question(), data.Period); err != nil {
			return err
		}
	}
	if q.Get("as") == "csv" && q.Has("left-out") && data.Sheet.Annex != nil {
		data.Sheet, data.Kind = data.Sheet.Annex, "left-out"
	}
	var out bytes.Buffer
	switch as := q.Get("as"); as {
	case "":
		data.Sheet = data.Sheet.Bare()
		return x.ShowPage("report", data)
	case "csv":
		if err := data.Sheet.CSV(&out); err != nil {
			return err
		}
		return x.SendFile(data.Kind+".csv", "text/csv; charset=utf-8", out.Bytes())
	case "html", "print":
		if err := data.Sheet.HTML(&out); err != nil {
			return err
		}
		if as == "print" {
			return site.SendPrintable(x, out.Bytes())
		}
		return x.SendFile(data.Kind+".html", "text/html; charset=utf-8", out.Bytes())
	default:
		return web.BadRequest("", "there is no format %q; want csv or html", web.Shorten(as))
	}
}

// readReport reads the report that the page shows.
func (h *Handlers) readReport(x *web.Exchange, d *reportData) error {
	of, b := books.BookQuestion{Book: d.ID.String()}, h.Books(x)
	var err error
	switch d.Kind {
	case "balances":
		d.Sheet = d.BookBalance.PageIn(d.words)
	case books.AnnualReport:
		err = h.readAnnualReport(x, d)
	case books.OwedReport:
		d.Locked = d.Own && h.Treasuries.NamesLocked()
		d.Sheet, err = d.words.Of(h.owed(x, books.ReportQuestion{BookQuestion: of, Period: d.Period, Currency: d.Currency}))
	case books.ReceiptsReport, books.IncomeReport, books.SpendingReport, books.BudgetReport:
		d.Sheet, err = d.words.Of(b.Report(x.Context(), books.ReportQuestion{BookQuestion: of, Period: d.Period, Kind: d.Kind, Currency: d.Currency, By: d.By}, nil))
	case "statement":
		d.Sheet, err = d.words.Of(b.Statement(x.Context(), books.StatementQuestion{BookQuestion: of, Period: d.Period, Of: d.Of}, nil))
	case "trace":
		var t *books.BookTrace
		if t, err = b.Trace(x.Context(), books.TraceQuestion{BookQuestion: of, Ref: d.Ref}, nil); err == nil {
			d.Sheet, d.Flow, d.Gift = t.PageIn(d.words), drawFlow(d.words, t), len(t.Taken) == 0 && len(t.Used)+len(t.Left) > 0
		}
	case calendarReport:
		d.Sheet, err = d.words.Of(books.CalendarOf(x.Context(), b, of, d.Period, nil))
	case statementsReport, giftsReport, claimReport:
		d.Sheet, err = h.donors(x, d, of)
	case "acknowledgement":
		d.Sheet, err = h.acknowledgement(x, books.TraceQuestion{BookQuestion: of, Ref: d.Ref}, d.In)
	default:
		err = web.ErrNoPage
	}
	if err != nil {
		return err
	}
	if x.URL.Query().Get("as") == "" && d.Kind != books.AnnualReport { // Rows that are not shown need no names.
		d.More = max(0, len(d.Sheet.Rows)-web.MaxRows)
		d.Sheet.Rows = d.Sheet.Rows[d.More:] // the newest rows are last
	}
	if d.Kind != "statement" && d.Kind != "trace" {
		return nil
	}
	d.Locked = d.Own && h.Treasuries.NamesLocked()
	return h.withReportNames(x, of.Book, func(t *treasury.Treasury) error {
		return t.Revealer().AddNames(x.Context(), d.BookBalance, d.Sheet)
	})
}

// withReportNames is like WithNames, but journals a report that is downloaded or printed.
func (h *Handlers) withReportNames(x *web.Exchange, book string, do func(*treasury.Treasury) error) error {
	return h.Treasuries.WithNames(x, func(t *treasury.Treasury) error {
		if x.URL.Query().Get("as") == "" {
			return do(t)
		}
		_, err := bookops.ReadBookNames(x.Context(), h.Caller(x), t, book, x.PathValue("report"), func() (operations.None, error) {
			return operations.None{}, do(t)
		})
		return err
	})
}

// readAnnualReport reads the annual report, and shows its dates in the form if it chose them.
func (h *Handlers) readAnnualReport(x *web.Exchange, d *reportData) error {
	q := books.ReportQuestion{BookQuestion: d.Question(), Period: d.Period, Kind: d.Kind, Currency: d.Currency, Basis: d.Basis}
	r, err := h.Treasuries.Checker(x).Report(x.Context(), q, nil)
	if err != nil {
		return err
	}

	d.Locked = d.Own && h.Treasuries.NamesLocked()
	err = h.Treasuries.WithNames(x, func(t *treasury.Treasury) error {
		own, err := letters.ReadStationery(bookvault.NewReader(t.Vault), d.BookBalance)
		r.Annual.Notes = append(r.Annual.Notes, letters.Lines(own.Notes)...)
		return err
	})
	if err != nil {
		return err
	}

	d.Reconciliations = bookpage.Reconciliations(r.Annual.Reconciliations)
	d.Period, d.Sheet = books.Period{Since: r.Since.String(), Until: r.Until.String()}, r.PageIn(d.words)
	if d.Own {
		d.Sheet.Logo, err = logo.Read(h.Data)
	}
	return err
}

// owed lists the open items, with names if the vault is unlocked.
func (h *Handlers) owed(x *web.Exchange, of books.ReportQuestion) (out *books.BookReport, err error) {
	err = h.withReportNames(x, of.Book, func(t *treasury.Treasury) error {
		out, err = t.Revealer().Owed(x.Context(), of, nil)
		return err
	})
	return out, err
}

// scheme returns the chosen tax scheme.
func (d reportData) scheme() (*taxclaim.Scheme, error) {
	return taxclaim.SchemeNamed(cmp.Or(d.Scheme, taxclaim.Schemes()[0]))
}

// LeftOut returns the first rows of the gifts that a claim leaves out.
func (d reportData) LeftOut() [][]string {
	if d.Sheet.Annex == nil || d.Kind == books.AnnualReport {
		return nil
	}
	return d.Sheet.Annex.Rows[:min(len(d.Sheet.Annex.Rows), web.MaxRows)]
}

// Schemes returns the built-in tax schemes.
func (reportData) Schemes() []string { return taxclaim.Schemes() }

// acknowledgement is the letter to a donor.
func (h *Handlers) acknowledgement(x *web.Exchange, of books.TraceQuestion, in string) (page *printed.Page, err error) {
	err = h.withAllNames(x, func(t *treasury.Treasury) error {
		letter, err := bookops.Acknowledge.Run(x.Context(), h.Caller(x), t, of)
		if err == nil {
			letter.Language = spokenIn(in)
			page = letter.Page()
		}
		return err
	})
	return page, err
}

// reportWords maps the terms of printed reports, which commands share, to the keys of the console's.
var reportWords = map[string]string{
	"asset": "report.currency-column", "class": "report.type", "of": "report.detail", "gifts": "report.donations", "addr1": "report.address", "addr2": "report.address", "zip": "report.postcode",
	"in all": "report.total", "holding": "report.money", "equity": "entry.equity", "payable": "report.card", "liability": "accounts.by-us", "receivable": "accounts.to-us",
}

// Heading returns the console's word for a report's heading or an account class.
func (d reportData) Heading(term string) string {
	if key, ok := reportWords[term]; ok {
		return d.text(key)
	}
	return strings.TrimSuffix(web.Sentence(term), ".")
}

// Imported reports whether a reference was derived from a statement's line, and means nothing to
// the user.
func (reportData) Imported(ref string) bool { return strings.HasPrefix(ref, "b-") && len(ref) > 20 }

// Lead returns the index of the column that names a row on a phone.
func (d reportData) Lead() int {
	for _, name := range []string{"who and what", "name", "who", "account", "category", "what"} {
		if i := slices.IndexFunc(d.Sheet.Heads, func(h printed.Head) bool { return h.Name == name }); i >= 0 {
			return i
		}
	}
	return 0
}

// Reports returns the reports that the page links to.
func (d reportData) Reports() []report {
	return slices.DeleteFunc(slices.Clone(reports), func(r report) bool { return r.Text == "" || (r.Name == calendarReport && !d.IsResource()) })
}

// Facts returns the facts to show above the table, without those in the page header.
func (d reportData) Facts() [][2]string {
	if len(d.Sheet.Heads) == 0 {
		return d.Sheet.About
	}
	return slices.DeleteFunc(slices.Clone(d.Sheet.About), func(fact [2]string) bool {
		return slices.Contains([]string{"book", "ID", "stable ID", "reference", "up to", "to check"}, fact[0])
	})
}

// Currencies returns the book's currencies if there are several and the report can convert them.
func (d reportData) Currencies() (all []string) {
	for _, a := range d.Accounts {
		all = append(all, a.Asset.Name())
	}
	slices.Sort(all)
	if all = slices.Compact(all); len(all) < 2 || !slices.Contains([]string{books.AnnualReport, books.ReceiptsReport, books.IncomeReport, books.SpendingReport, books.OwedReport}, d.Kind) {
		return nil
	}
	return all
}

// HasPeriod reports whether the report has a period.
func (d reportData) HasPeriod() bool { return d.Kind != "balances" && d.Ref == "" }
