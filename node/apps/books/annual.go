package books

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// AnnualAccounts are the accounts that a board signs: a statement of financial activities and a
// balance sheet, on an accrual or a cash basis.
type AnnualAccounts struct {
	Previous Days         `json:"previous"` // the period that is shown beside the report's
	Closed   bool         `json:"closed"`   // the report's period is closed, so its figures are final
	Lines    []AnnualLine `json:"lines"`    // by asset, in the order in which they are printed

	// Organisation is the writer's legal name, or else its name as a party.
	Organisation string       `json:"organisation,omitempty"`
	Funds        []AnnualFund `json:"funds,omitempty"`

	// Reconciliations has a bank reconciliation for each account, in the account's own currency.
	Reconciliations []BankReconciliation `json:"reconciliations,omitempty"`

	// The results of the automatic checks, and the notes to the accounts, as English sentences.
	Concerns []string `json:"concerns,omitempty"`
	Passed   []string `json:"passed,omitempty"`
	Notes    []string `json:"notes,omitempty"`
}

// AnnualFund is a fund's movement over the year, in its asset's smallest units.
type AnnualFund struct {
	Fund       string     `json:"fund"`
	Restricted bool       `json:"restricted,omitempty"`
	Asset      book.Asset `json:"asset"`
	Opening    int64      `json:"opening_units"` // includes opening balances that were entered during the year
	Received   int64      `json:"received_units"`
	Spent      int64      `json:"spent_units"`
	Closing    int64      `json:"closing_units"`
}

// AnnualLine is a line of [AnnualAccounts]. Spending is positive, and debts to others are negative.
type AnnualLine struct {
	Section string `json:"section"` // income, spending, movement, funds or assets; on a cash basis also debts
	Label   string `json:"label"`
	// Sum marks a line that adds up other lines.
	Sum          bool       `json:"sum,omitempty"`
	Asset        book.Asset `json:"asset"`
	Unrestricted string     `json:"unrestricted"`
	Restricted   string     `json:"restricted"`
	Total        string     `json:"total"`
	Previous     string     `json:"previous"` // the total of the previous period
}

// The sections of the annual accounts.
const (
	incomeSection   = "income"
	spendingSection = "spending"
	movementSection = "movement"
	fundsSection    = "funds"
	assetsSection   = "assets"
	debtsSection    = "debts"
)

var sectionTitles = map[string]string{
	incomeSection: "Income", spendingSection: "Spending", movementSection: "Movement in funds",
	fundsSection: "Funds at the end", assetsSection: "Assets and debts at the end",
	debtsSection: "Debts, not included above",
}

// cashTerms replaces the titles and labels that differ on a cash basis.
var cashTerms = map[string]string{
	"Income":                      "Receipts",
	"Spending":                    "Payments",
	"Total income":                "Total receipts",
	"Total spending":              "Total payments",
	"Income less spending":        "Receipts less payments",
	"Assets and debts at the end": "Cash funds at the end",
	"Net assets":                  "Total cash funds",
}

// term returns a title or label as the report's basis calls it.
func (r *BookReport) term(accrual string) string {
	if r.Basis == CashBasis {
		return cmp.Or(cashTerms[accrual], accrual)
	}
	return accrual
}

// annualDays completes the period of an annual report. Without dates it is the last financial year
// that has ended, or the current one if the book had only opening balances by then.
func (v *bookView) annualDays(d Days) (Days, error) {
	switch {
	case d.Since == 0 && d.Until == endOfDays:
		start := v.YearStart()
		d.Since, d.Until = start.Around(book.DateOf(time.Now()))
		for i := range v.Transactions() {
			if t := v.Transaction(i); t.Date < d.Since && t.Type != book.Opening {
				d.Since, d.Until = start.Around(d.Since.AddDays(-1))
				break
			}
		}
	case d.Since == 0:
		d.Since = d.Until.AddDays(1).AddMonths(-12)
	case d.Until == endOfDays:
		d.Until = d.Since.AddMonths(12).AddDays(-1)
	}
	if d.Since.Time().Year() < 2 || d.Until > endOfDays {
		return d, problem.Refuse(problem.ClassUsage, "usage", "check the dates", "the period is out of range")
	}
	return d, nil
}

// previous returns the same days a year earlier, cut short if the two periods would overlap.
func (d Days) previous() Days {
	return Days{d.Since.AddMonths(-12), min(d.Until.AddDays(1).AddMonths(-12), d.Since).AddDays(-1)}
}

// annualRow holds the amounts of an [AnnualLine] in the asset's smallest units.
type annualRow struct{ unrestricted, restricted, previous int64 }

func (r annualRow) plus(other annualRow, sign int64) annualRow {
	return annualRow{r.unrestricted + sign*other.unrestricted, r.restricted + sign*other.restricted, r.previous + sign*other.previous}
}

// annualSheet collects the accounts in one asset.
type annualSheet struct {
	listed map[string]map[string]annualRow // by section and label
	sums   map[report.Way]annualRow
	funds  map[record.ContentID]AnnualFund
}

// annual fills in an [AnnualReport]. With a currency, each year is converted at the rates of its
// last day, and its opening balances at those of the day before its first.
func (v *bookView) annual(out *BookReport, q *ReportQuestion) (err error) {
	accounts := report.Annual
	switch q.Basis {
	case AccrualBasis:
	case "", CashBasis:
		accounts = report.AnnualCash
		out.Basis = CashBasis
		out.Guessed = v.guessedPayments(out.Days)
	default:
		return problem.Refuse(problem.ClassUsage, "usage", "want cash or accrual", "%q is not an accounting basis", record.Shorten(q.Basis))
	}

	if q.Currency != "" {
		if out.Currency, err = v.assetNamed(q.Currency); err != nil {
			return err
		}
	}
	out.Annual = &AnnualAccounts{Previous: out.previous(), Closed: out.Until <= v.Closed(), Lines: []AnnualLine{}}
	sheets, spellings := map[book.Asset]*annualSheet{}, map[string]string{}
	rate := v.ratesFor(out)
	for _, period := range []Days{out.Days, out.Annual.Previous} {
		items := accounts(v.Book, v.firstDayOfFlows(period), period.Until)
		for _, at := range slices.SortedFunc(maps.Keys(items), func(a, b report.Item) int { return strings.Compare(a.Category, b.Category) }) {
			asset, units := v.asset(at.Account), items[at]
			if closing := rate(asset, period.Until); closing != nil {
				if at.Way == report.Opened {
					closing = cmp.Or(rate(asset, period.Since.AddDays(-1)), closing)
				}
				asset, units = out.Currency, convert(units, asset, out.Currency, closing)
			}
			row := annualRow{unrestricted: units}
			if period != out.Days {
				row = annualRow{previous: units}
			} else if v.Fund(at.Fund).Restricted {
				row = annualRow{restricted: units}
			}
			if sheets[asset] == nil {
				sheets[asset] = &annualSheet{map[string]map[string]annualRow{}, map[report.Way]annualRow{}, map[record.ContentID]AnnualFund{}}
			}
			folded := strings.ToLower(at.Category) // "Rent" and "rent" are one line, as in a budget
			spellings[folded] = cmp.Or(spellings[folded], at.Category)
			at.Category = spellings[folded]
			sheets[asset].add(v, at, row)
			if period == out.Days {
				sheets[asset].addToFund(v, at, asset, units)
			}
		}
	}
	for _, asset := range slices.Sorted(maps.Keys(sheets)) {
		out.Annual.Lines = append(out.Annual.Lines, sheets[asset].lines(asset, out.term)...)
		byLabel := func(a, b AnnualFund) int { return compareLabels(a.Fund, b.Fund) }
		out.Annual.Funds = append(out.Annual.Funds, slices.SortedFunc(maps.Values(sheets[asset].funds), byLabel)...)
	}
	out.Annual.Organisation = cmp.Or(v.LegalName, v.parties[v.Writer], v.Title)
	review := report.ReviewOf(v.Book)
	out.Annual.Reconciliations = v.bankReconciliations(review, out.Days)
	v.reviewEntries(review, out)
	v.noteTakeovers(out)
	for _, text := range v.laterOpenings(out.Until) {
		out.Annual.Concerns = append(out.Annual.Concerns, Sentence(text))
	}
	out.Annual.Notes = append(out.Annual.Notes, v.openingsWithin(out.Days)...)

	slices.SortFunc(out.Rates, func(a, b BookRate) int { return strings.Compare(a.String(), b.String()) })
	return nil
}

// ratesFor returns a function that looks up an asset's rate in the report's currency, and lists the
// rate in the report. That function returns nil if there is nothing to convert, or no rate.
func (v *bookView) ratesFor(out *BookReport) func(book.Asset, book.Date) *big.Rat {
	known := map[BookRate]*big.Rat{}
	return func(of book.Asset, on book.Date) *big.Rat {
		key := BookRate{Of: of, Date: on}
		value, ok := known[key]
		if ok || out.Currency == "" || of == out.Currency {
			return value
		}
		value, used := v.rateOn(of, out.Currency, on)
		if known[key] = value; value != nil && !slices.Contains(out.Rates, used) {
			out.Rates = append(out.Rates, used)
		}
		return value
	}
}

func (s *annualSheet) add(v *bookView, at report.Item, row annualRow) {
	list := func(section, label string, sign int64) {
		if s.listed[section] == nil {
			s.listed[section] = map[string]annualRow{}
		}
		s.listed[section][label] = s.listed[section][label].plus(row, sign)
	}
	switch s.sums[at.Way] = s.sums[at.Way].plus(row, 1); at.Way {
	case report.Received:
		list(incomeSection, v.Label(at.Account), 1)
	case report.Paid:
		list(spendingSection, cmp.Or(at.Category, v.Label(at.Account)+" (no category)"), -1)
	case report.Net:
		list(debtsSection, v.Label(at.Account), 1)
	case report.Closed:
		list(fundsSection, v.Label(at.Fund), 1)
		list(assetsSection, v.Label(at.Account), 1)
	}
}

func (s *annualSheet) addToFund(v *bookView, at report.Item, asset book.Asset, units int64) {
	f := cmp.Or(s.funds[at.Fund], AnnualFund{Fund: v.Label(at.Fund), Restricted: v.Fund(at.Fund).Restricted, Asset: asset})
	switch at.Way {
	case report.Opened, report.Brought:
		f.Opening += units
	case report.Received:
		f.Received += units
	case report.Paid:
		f.Spent -= units
	case report.Closed:
		f.Closing += units
	}
	s.funds[at.Fund] = f
}

// lines lays out the sheet. It omits empty lines, except for the totals and opening balances.
func (s *annualSheet) lines(a book.Asset, term func(string) string) (all []AnnualLine) {
	line := func(section, label string, r annualRow, sum bool) {
		all = append(all, AnnualLine{section, label, sum, a, a.Text(r.unrestricted), a.Text(r.restricted), a.Text(r.unrestricted + r.restricted), a.Text(r.previous)})
	}
	optional := func(section, label string, r annualRow) {
		if r != (annualRow{}) {
			line(section, label, r, false)
		}
	}
	list := func(section, total string) {
		var sum annualRow
		for _, label := range slices.SortedFunc(maps.Keys(s.listed[section]), compareLabels) {
			optional(section, label, s.listed[section][label])
			sum = sum.plus(s.listed[section][label], 1)
		}
		line(section, term(total), sum, true)
	}
	list(incomeSection, "Total income")
	list(spendingSection, "Total spending")
	net := s.sums[report.Received].plus(s.sums[report.Paid], 1)
	revalued := s.sums[report.Closed].plus(net, -1)
	for _, way := range []report.Way{report.Opened, report.Brought, report.Moved, report.Debts} {
		revalued = revalued.plus(s.sums[way], -1)
	}
	line(movementSection, "Brought forward", s.sums[report.Opened], false)
	optional(movementSection, "Opening balances entered", s.sums[report.Brought])
	line(movementSection, term("Income less spending"), net, false)
	optional(movementSection, "Loans, deposits and repayments", s.sums[report.Debts])
	optional(movementSection, "Transfers and exchanges", s.sums[report.Moved])
	optional(movementSection, "Exchange rate differences", revalued)
	line(movementSection, "Carried forward", s.sums[report.Closed], true)
	list(fundsSection, "Total funds")
	list(assetsSection, "Net assets")
	if len(s.listed[debtsSection]) > 0 {
		list(debtsSection, "Owed to us, less owed by us")
	}
	return all
}

// compareLabels sorts alphabetically, whatever the case.
func compareLabels(a, b string) int {
	return cmp.Or(strings.Compare(strings.ToLower(a), strings.ToLower(b)), strings.Compare(a, b))
}

// annualPage fills in the page of an [AnnualReport].
func (r *BookReport) annualPage(w paper.Words, p *paper.Page) *paper.Page {
	p.Title, p.Heads, p.Strong = "Annual report", paper.Heads("what,#unrestricted,#restricted,#total,#previous year"), map[int]bool{}
	if r.wholeMonths() == 12 {
		p.Title += " " + yearName(r.Since)
	}
	p.About = slices.Insert(p.About, 3, [2]string{"previous year", r.Annual.Previous.In(w)})
	if !r.Annual.Closed {
		p.About = append(p.About, [2]string{"draft", "the period is not closed, so these figures can still change"})
	}
	p.Notes = r.Annual.Notes
	p.Signatures = []string{"Approved by the board on", "Chair", "Treasurer"}
	for i, l := range r.Annual.Lines {
		if i == 0 || l.Section != r.Annual.Lines[i-1].Section {
			p.Strong[len(p.Rows)] = true
			p.Rows = append(p.Rows, []string{r.term(sectionTitles[l.Section]) + " (" + l.Asset.Name() + ")", "", "", "", ""})
		}
		if text := "no rate for " + l.Asset.Name() + ": it is listed separately"; r.Currency != "" && l.Asset != r.Currency && !slices.Contains(p.About, [2]string{"left out", text}) {
			p.About = append(p.About, [2]string{"left out", text})
		}
		p.Strong[len(p.Rows)] = l.Sum
		p.Rows = append(p.Rows, []string{l.Label, w.Amount(l.Unrestricted), w.Amount(l.Restricted), w.Amount(l.Total), w.Amount(l.Previous)})
	}
	p.Annex = reconciliationTable(w, r.Annual.Reconciliations)
	for _, one := range r.Annual.Reconciliations {
		p.Annex.Notes = append(p.Annex.Notes, Sentence(one.Text))
	}
	p.PrintAs(r.annualDocument())
	return p
}
