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

// statementLine is a transaction's net effect on an account or a fund.
type statementLine struct {
	transaction int
	date        book.Date
	asset       book.Asset
	units       int64
}

// linesOf returns the changes to an account, or to a fund's holding accounts, in date order.
func (v *bookView) linesOf(of record.ContentID) (lines []statementLine) {
	v.Moves(func(i int, at book.Cell, units int64) {
		a := v.Account(at.Account)
		belongs := at.Account == of || (at.Fund == of && a.Class == book.Holding)
		if !belongs || units == 0 {
			return
		}
		units *= SignOf(a.Class)
		if n := len(lines); n > 0 && lines[n-1].transaction == i && lines[n-1].asset == a.Asset {
			lines[n-1].units += units
			return
		}
		lines = append(lines, statementLine{i, v.Transaction(i).Date, a.Asset, units})
	})
	slices.SortStableFunc(lines, func(a, b statementLine) int { return cmp.Compare(a.date, b.date) })
	return lines
}

// Statement implements [Books].
func (k *Local) Statement(ctx context.Context, q StatementQuestion, p problem.Progress) (out *BookStatement, err error) {
	days, err := q.Days()
	if err != nil {
		return nil, err
	}
	err = k.unjoinedIf(q.Unjoined).view(ctx, q.Book, p, func(v *bookView) error {
		all := []record.ContentID{}
		for id := range v.Accounts() {
			all = append(all, id)
		}
		for id := range v.Funds() {
			all = append(all, id)
		}
		of, err := v.findOne("account", "of", q.Of, all)
		if err != nil {
			return err
		}
		out = &BookStatement{BookName: v.BookName, Days: days, UpTo: records.Place(v.Newest()), OfID: of, Of: v.Label(of), Account: v.Account(of) != nil, Lines: []BookLine{}, Totals: []StatementTotals{}}
		breaches := map[int]bool{} // true if one of them is a finding
		for b := range v.Breaches() {
			breaches[b.Transaction] = breaches[b.Transaction] || !v.toBreach(&b).ByEntryOrder
		}
		sums := map[book.Asset]*totals{}
		if a := v.Account(of); a != nil {
			sums[a.Asset] = &totals{}
		}
		for _, l := range v.linesOf(of) {
			if l.date > days.Until {
				break
			}
			t, sum := v.Transaction(l.transaction), sums[l.asset]
			if sum == nil {
				sum = &totals{}
				sums[l.asset] = sum
			}
			if sum.closing += l.units; l.date < days.Since {
				sum.opening += l.units
				continue
			}
			sum.add(v, &t, out.Account, l.units)
			if l.units != 0 {
				isFinding, breach := breaches[l.transaction]
				out.Lines = append(out.Lines, BookLine{
					Ref:          t.Ref,
					Date:         t.Date,
					Type:         t.Type,
					Income:       v.earned(l.transaction, &t),
					Asset:        l.asset,
					Amount:       l.asset.Text(l.units),
					Balance:      l.asset.Text(sum.closing),
					Units:        l.units,
					Reversed:     t.Reversed,
					Breach:       breach,
					ByEntryOrder: breach && !isFinding,
				})
			}
		}
		for a, t := range sums {
			out.Totals = append(out.Totals, StatementTotals{a, a.Text(t.opening), a.Text(t.in), a.Text(t.out), a.Text(t.moved), a.Text(t.closing)})
		}
		slices.SortFunc(out.Totals, func(a, b StatementTotals) int { return cmp.Compare(a.Asset, b.Asset) })
		return nil
	})
	return out, err
}

// totals accumulates one asset's totals for a statement.
type totals struct{ opening, in, out, moved, closing int64 }

// add adds a transaction's effect. A correction reduces the total that its target added to.
func (s *totals) add(v *bookView, t *book.Posted, account bool, units int64) {
	of, sign := t.Type, int64(1)
	if t.Type == book.Correction {
		i, _ := v.FindID(*t.Target)
		of, sign = v.Transaction(i).Type, -1
	}
	switch {
	case !account && (of == book.FundChange || of == book.Exchange):
		s.moved += units
	case sign*units > 0:
		s.in += units
	default:
		s.out -= units
	}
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

// Report implements [Books].
func (k *Local) Report(ctx context.Context, q ReportQuestion, p problem.Progress) (out *BookReport, err error) {
	days, err := q.Days()
	if err != nil {
		return nil, err
	}

	var overdue []OverdueMoney // only the money that fell due within the report's period or before
	err = k.unjoinedIf(q.Unjoined).view(ctx, q.Book, p, func(v *bookView) error {
		if days, err = v.reportDays(&q, days); err != nil {
			return err
		}
		out = &BookReport{BookName: v.BookName, Days: days, UpTo: records.Place(v.Newest()), Kind: q.Kind, Lines: []ReportLine{}}
		add := func(fund record.ContentID, what, of string, a book.Asset, units int64) {
			out.Lines = append(out.Lines, ReportLine{FundID: fund, Fund: v.Label(fund), What: what, Of: of, Asset: a, Amount: a.Text(units), Units: units})
		}
		out.Basis = AccrualBasis
		switch q.Kind {
		case ReceiptsReport:
			out.Basis = CashBasis
			out.Guessed = v.guessedPayments(days)
			for _, s := range report.Receipts(v.Book, days.Since, days.Until) {
				add(s.Fund, string(s.Way), v.Label(s.Of), s.Asset, s.Units)
			}
		case IncomeReport:
			for _, s := range report.Activity(v.Book, days.Since, days.Until) {
				if s.Way == report.Paid {
					s.Way = SpentLine
				}
				add(s.Fund, string(s.Way), v.Label(s.Of), s.Asset, s.Units)
			}
		case SpendingReport:
			for _, s := range report.Spending(v.Book, days.Since, days.Until) {
				add(s.Fund, SpentLine, s.Category, s.Asset, s.Units)
			}
			for _, s := range report.Receipts(v.Book, days.Since, days.Until) {
				switch s.Way {
				case report.Closed:
					add(s.Fund, "left", "", s.Asset, s.Units)
				case report.Owes, report.Owed, report.Net:
					add(s.Fund, string(s.Way), v.Label(s.Of), s.Asset, s.Units)
				}
			}
		case BudgetReport:
			return v.planned(out, q.By)
		case AnnualReport:
			overdue = v.overdue(min(book.DateOf(time.Now()), days.Until+1))
			if q.Basis == CashBasis {
				out.Guessed = v.guessedPayments(days)
			}
			return v.annual(out, &q)
		case OwedReport:
			out.Guessed = v.guessedPayments(Days{Until: days.Until})
			if out.Lines = v.owedLines(days.Until); q.Currency != "" {
				return v.convertReport(out, q.Currency)
			}
			if out.Guessed != nil {
				out.GuessedDebts = v.openLines(v.guessedDebts(), endOfDays)
			}
			return nil
		default:
			return problem.Refuse(problem.ClassUsage, "usage", "", "there is no report %q; want %s, %s, %s, %s, %s or %s", record.Shorten(q.Kind), AnnualReport, ReceiptsReport, IncomeReport, SpendingReport, BudgetReport, OwedReport)
		}
		slices.SortStableFunc(out.Lines, func(a, b ReportLine) int {
			return cmp.Or(strings.Compare(a.Fund, b.Fund), cmp.Compare(a.Asset, b.Asset))
		})
		if q.Currency != "" {
			return v.convertReport(out, q.Currency)
		}
		return nil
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
