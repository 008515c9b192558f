package books

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// endOfDays is the last day of an open-ended period.
const endOfDays = book.Date(99991231)

// Days parses the period.
func (p Period) Days() (d Days, err error) {
	d.Until = endOfDays
	if p.Since != "" {
		if d.Since, err = readDate(p.Since); err != nil {
			return d, err
		}
	}
	if p.Until != "" {
		if d.Until, err = readDate(p.Until); err != nil {
			return d, err
		}
	}
	if d.Since > d.Until {
		err = problem.Refuse(problem.ClassUsage, "usage", "", "the period ends on %v, before it begins", d.Until)
	}
	return d, err
}

// reportDays returns the period of a report, given the dates in its question.
func (v *bookView) reportDays(q *ReportQuestion, given Days) (Days, error) {
	switch {
	case q.Year != "" && q.Period != (Period{}):
		return given, problem.Refuse(problem.ClassUsage, "usage", "give one of them", "the request has both a year and dates")
	case q.Year != "":
		return v.financialYear(q.Year)
	case q.Kind == AnnualReport:
		return v.annualDays(given)
	}
	return given, nil
}

// Report implements [Books]. The question's Kind selects the content. Take a bill for 30 that arrived
// in March and was paid in April:
//
//   - [ReceiptsReport] counts the 30 in April, when the money moved.
//   - [IncomeReport] counts them in March, under their account.
//   - [SpendingReport] counts them in March, under their category, and adds what is left and owed.
//   - [BudgetReport] compares them with the budget.
//   - [OwedReport] lists the bill if the period ends between its arrival and its payment.
//   - [AnnualReport] counts them on either basis, and adds the findings of the book's check.
func (k *Local) Report(ctx context.Context, q ReportQuestion, p problem.Progress) (out *BookReport, err error) {
	days, err := q.Days()
	if err != nil {
		return nil, err
	}

	// An annual report mentions only the money that fell due within its period or before.
	var overdue []OverdueMoney
	err = k.unjoinedIf(q.Unjoined).view(ctx, q.Book, p, func(v *bookView) error {
		if days, err = v.reportDays(&q, days); err != nil {
			return err
		}
		if q.Kind == AnnualReport {
			overdue = v.overdue(min(book.DateOf(time.Now()), days.Until+1))
		}

		out = &BookReport{
			BookName: v.BookName,
			Days:     days,
			UpTo:     records.Place(v.Newest()),
			Kind:     q.Kind,
			Basis:    AccrualBasis,
			Lines:    []ReportLine{},
		}
		return v.fillReport(out, &q)
	})
	if err != nil || out.Annual == nil {
		return out, err
	}

	check, err := k.Check(ctx, q.BookQuestion, p)
	if err != nil {
		return nil, err
	}
	check.Overdue = overdue
	out.addChecks(check)
	out.Annual.Notes = append(out.Annual.Notes, out.guessNotes()...)
	return out, nil
}

// fillReport fills in the content of a report whose period is set.
func (v *bookView) fillReport(out *BookReport, q *ReportQuestion) error {
	switch q.Kind {
	case BudgetReport:
		return v.planned(out, q.By)
	case OwedReport:
		return v.fillOwed(out, q.Currency)
	case AnnualReport:
		return v.annual(out, q)
	case ReceiptsReport:
		v.fillReceipts(out)
	case IncomeReport:
		v.fillIncome(out)
	case SpendingReport:
		v.fillSpending(out)
	default:
		return problem.Refuse(problem.ClassUsage, "usage", "", "there is no report %q; want %s, %s, %s, %s, %s or %s",
			record.Shorten(q.Kind), AnnualReport, ReceiptsReport, IncomeReport, SpendingReport, BudgetReport, OwedReport)
	}

	slices.SortStableFunc(out.Lines, func(a, b ReportLine) int {
		return cmp.Or(strings.Compare(a.Fund, b.Fund), cmp.Compare(a.Asset, b.Asset))
	})
	if q.Currency != "" {
		return v.convertReport(out, q.Currency)
	}
	return nil
}

// fillReceipts fills in a [ReceiptsReport].
func (v *bookView) fillReceipts(out *BookReport) {
	out.Basis = CashBasis
	out.Guessed = v.guessedPayments(out.Days)
	for _, s := range report.Receipts(v.Book, out.Since, out.Until) {
		v.addReportLine(out, s.Fund, string(s.Way), v.Label(s.Of), s.Asset, s.Units)
	}
}

// fillIncome fills in an [IncomeReport].
func (v *bookView) fillIncome(out *BookReport) {
	for _, s := range report.Activity(v.Book, out.Since, out.Until) {
		if s.Way == report.Paid {
			s.Way = SpentLine
		}
		v.addReportLine(out, s.Fund, string(s.Way), v.Label(s.Of), s.Asset, s.Units)
	}
}

// fillSpending fills in a [SpendingReport].
func (v *bookView) fillSpending(out *BookReport) {
	for _, s := range report.Spending(v.Book, out.Since, out.Until) {
		v.addReportLine(out, s.Fund, SpentLine, s.Category, s.Asset, s.Units)
	}
	for _, s := range report.Receipts(v.Book, out.Since, out.Until) {
		switch s.Way {
		case report.Closed:
			v.addReportLine(out, s.Fund, "left", "", s.Asset, s.Units)
		case report.Owes, report.Owed, report.Net:
			v.addReportLine(out, s.Fund, string(s.Way), v.Label(s.Of), s.Asset, s.Units)
		}
	}
}

// fillOwed fills in an [OwedReport], and converts it if currency is not empty.
func (v *bookView) fillOwed(out *BookReport, currency string) error {
	out.Guessed = v.guessedPayments(Days{Until: out.Until})
	out.Lines = v.owedLines(out.Until)
	if currency != "" {
		return v.convertReport(out, currency)
	}
	if out.Guessed != nil {
		out.GuessedDebts = v.openLines(v.guessedDebts(), endOfDays)
	}
	return nil
}

func (v *bookView) addReportLine(out *BookReport, fund record.ContentID, what, of string, a book.Asset, units int64) {
	out.Lines = append(out.Lines, ReportLine{
		FundID: fund,
		Fund:   v.Label(fund),
		What:   what,
		Of:     of,
		Asset:  a,
		Amount: a.Text(units),
		Units:  units,
	})
}
