package books

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// NewPlan is a budget line: a fund's planned spending in a category, or its planned income, for a
// month, a year or a date range.
type NewPlan struct {
	Amount   string `json:"amount"` // 0 removes the plan
	Fund     string `json:"fund,omitempty"`
	Category string `json:"category,omitempty"` // spending category; if empty, all spending without a plan of its own
	Income   string `json:"income,omitempty"`   // the income account, for planned income
	For      string `json:"for,omitempty"`      // a financial year (YYYY) or a month (YYYY-MM), instead of Period
	Period
	Motion string `json:"motion,omitempty"` // as in a [NewCitation]
}

// PlannedLine compares a planned amount with the actual one.
type PlannedLine struct {
	FundID  record.ContentID `json:"fund_id"`
	Fund    string           `json:"fund"`
	Income  bool             `json:"income,omitempty"` // income rather than spending
	Of      string           `json:"of,omitempty"`     // the category or the income account
	In      string           `json:"in,omitempty"`     // if the report is by month or year: such as 2026-04, 2026, 2026/27, or a first day
	Asset   book.Asset       `json:"asset"`
	Planned string           `json:"planned"`
	Actual  string           `json:"actual"` // spent or earned
	Left    string           `json:"left"`   // negative if the plan was exceeded
}

// Month is a number of months since January of year 0.
type Month int

// MonthOf returns the month that contains d.
func MonthOf(d book.Date) Month { return Month(int(d/10000)*12 + int(d/100%100) - 1) }

func (m Month) String() string { return fmt.Sprintf("%04d-%02d", int(m)/12, int(m)%12+1) }

// days returns the first and the last day of a month.
func (m Month) days() (book.Date, book.Date) {
	first := time.Date(int(m)/12, time.Month(int(m)%12+1), 1, 0, 0, 0, 0, time.UTC)
	return book.DateOf(first), book.DateOf(first.AddDate(0, 1, -1))
}

// readFor parses a financial year (YYYY) or a month (YYYY-MM) and returns its first and last day.
func (v *bookView) readFor(text string) (since, until book.Date, err error) {
	if year, err := v.financialYear(text); err == nil {
		return year.Since, year.Until, nil
	}
	if at, err := time.Parse("2006-01", text); err == nil && at.Year() > 0 {
		since, until = MonthOf(book.DateOf(at)).days()
		return since, until, nil
	}
	return 0, 0, problem.Refuse(problem.ClassUsage, "usage", "write a year such as 2027, or a month such as 2027-01", "%q is neither a year nor a month", record.Shorten(text))
}

// plan builds a budget note.
func (v *bookView) plan(plan *BookActed, n *NewPlan) (any, error) {
	out := &book.Plan{Category: strings.TrimSpace(n.Category)}
	var err error
	if out.Fund, err = v.findOne("fund", "fund", n.Fund, v.funds()); err != nil {
		return nil, err
	}
	accounts := v.accounts("", book.Spending)
	if n.Income != "" {
		accounts = v.accounts("", book.Income)
	}
	account, err := v.findOne("account", "income", n.Income, v.filterByAmount(accounts, n.Amount))
	if err != nil && n.Income == "" && len(accounts) > 0 { // any account will do, if all have the same asset
		account, err = accounts[0], nil
		for _, id := range v.filterByAmount(accounts, n.Amount) {
			if v.asset(id) != v.asset(v.filterByAmount(accounts, n.Amount)[0]) {
				return nil, problem.Refuse(problem.ClassUsage, "usage", "write it after the amount, such as 500.00 USD", "the book has several currencies")
			}
			account = id
		}
	}
	if err != nil {
		return nil, err
	}
	if out.Asset = v.asset(account); n.Income != "" {
		out.Account = &account
	}
	if strings.Trim(n.Amount, "0.,") != "" {
		if out.Units, err = readAmount(out.Asset, n.Amount); err != nil {
			return nil, err
		}
	}
	if n.For != "" {
		out.Since, out.Until, err = v.readFor(n.For)
	} else {
		var days Days
		days, err = n.Days()
		if out.Since, out.Until = days.Since, days.Until; err == nil && (out.Since == 0 || out.Until == endOfDays) {
			err = problem.Refuse(problem.ClassUsage, "usage", "name a year or a month, such as 2027", "a plan needs a period").Try(problem.GiveOption, "for")
		}
	}
	if err != nil {
		return nil, err
	}
	v.warnIfClosed(plan, "budget", out.Since)
	what := cmp.Or(out.Category, "everything else")
	if out.Account != nil {
		what = "income from " + v.Label(account)
	}
	plan.What = fmt.Sprintf("a plan, which changes no balance: %s for %s, %s, %s to %s", v.money(out.Asset, out.Units), what, v.Label(out.Fund), v.words.Day(out.Since), v.words.Day(out.Until))
	v.citeInPlan(plan, out, n.Motion)
	return out, nil
}

// plannedKey identifies a budget line.
type plannedKey struct {
	fund     record.ContentID
	account  record.ContentID // income only
	category string
	asset    book.Asset
}

func keyOf(p *book.Plan) plannedKey {
	k := plannedKey{fund: p.Fund, category: strings.ToLower(p.Category), asset: p.Asset}
	if p.Account != nil {
		k.account = *p.Account
	}
	return k
}

// maxPlans is the number of most recent plans considered per budget line.
const maxPlans = 1000

// planSpan is a run of days to which one plan applies.
type planSpan struct {
	Days
	plan *book.Plan
}

// plans returns the days to which each plan applies in a report on a period, in date order, by
// budget line.
func (v *bookView) plans(period Days) map[plannedKey][]planSpan {
	overlaps := func(p *book.Plan) bool {
		return p.Since <= period.Until && p.Until >= period.Since && v.Fund(p.Fund) != nil
	}
	written := map[plannedKey][]*book.Plan{}
	for _, p := range notesFor(v, period.Until, overlaps) {
		written[keyOf(p)] = append(written[keyOf(p)], p)
	}

	all := map[plannedKey][]planSpan{}
	for k, plans := range written {
		plans = plans[max(0, len(plans)-maxPlans):]
		var starts []book.Date // the days on which another plan may take over
		for _, p := range plans {
			starts = append(starts, p.Since, p.Until.AddDays(1))
		}
		slices.Sort(starts)
		starts = slices.Compact(starts)
		for i, day := range starts[:len(starts)-1] {
			if p := planOn(plans, day); p != nil {
				all[k] = append(all[k], planSpan{Days{day, starts[i+1].AddDays(-1)}, p})
			}
		}
	}
	return all
}

// planOn returns the plan that applies to a day, or nil. A plan replaces older ones for the same
// period. Of the rest, the shortest wins.
func planOn(plans []*book.Plan, day book.Date) (best *book.Plan) {
	months := func(p *book.Plan) Month { return MonthOf(p.Until) - MonthOf(p.Since) }
	replaced := map[Days]bool{}
	for _, p := range slices.Backward(plans) {
		period := Days{p.Since, p.Until}
		if day < p.Since || day > p.Until || replaced[period] {
			continue
		}
		if replaced[period] = true; p.Units > 0 && (best == nil || months(p) < months(best)) {
			best = p
		}
	}
	return best
}

// plannedUpTo returns a plan's amount up to the end of a day. It is spread evenly over the plan's
// months, and within a month over its days. A plan that is not for whole months is spread by days.
func plannedUpTo(p *book.Plan, day book.Date) int64 {
	share := func(units int64, n, of int) int64 {
		return units/int64(of)*int64(n) + units%int64(of)*int64(n)/int64(of)
	}
	next, months := day.AddDays(1), Days{p.Since, p.Until}.wholeMonths()
	if months == 0 {
		return share(p.Units, next.Sub(p.Since), p.Until.Sub(p.Since)+1)
	}
	n := monthsFrom(p.Since, next)
	before, first := share(p.Units, n, months), p.Since.AddMonths(n)
	return before + share(share(p.Units, n+1, months)-before, next.Sub(first), p.Since.AddMonths(n+1).Sub(first))
}

// planned fills in a [BudgetReport], comparing planned and actual amounts.
func (v *bookView) planned(out *BookReport, by string) error {
	plans := v.plans(Days{Until: endOfDays})
	if len(plans) == 0 { // a closed period keeps a plan that was removed later
		plans = v.plans(out.Days)
	}
	if len(plans) == 0 {
		return problem.Refuse(problem.ClassFailure, "no-plan", "plan something first", "nothing is planned in the book %q", v.Title).Try(problem.PlanBook, v.Short())
	}
	all := Days{Since: endOfDays}
	for _, spans := range plans {
		all = Days{min(all.Since, spans[0].Since), max(all.Until, spans[len(spans)-1].Until)}
	}
	if out.Since == 0 {
		out.Since = min(all.Since, out.Until)
	}
	if out.Until == endOfDays {
		out.Until = max(all.Until, out.Since)
	}
	if months := monthsFrom(out.Since, out.Until) + 1; months > maxMonths {
		return problem.Refuse(problem.ClassUsage, "usage", "name a shorter one", "the period has %d months, and at most %d are compared", months, maxMonths)
	}
	plans = v.plans(out.Days)
	out.Planned = []PlannedLine{}
	step, ok := map[string]int{"month": 1, "year": 12}[by]
	switch {
	case by == "":
		v.addPlanned(out, plans, out.Days, "")
		return nil
	case !ok:
		return problem.Refuse(problem.ClassUsage, "usage", "want month or year", "cannot break a budget down by %q", record.Shorten(by))
	}
	// A period such as 6 April to 5 April brings its own months, whatever the book's year is.
	origin, _ := v.YearStart().Around(out.Since)
	if out.Since.Time().Day() != 1 && out.wholeMonths() > 0 {
		origin = out.Since
	}
	for n := monthsFrom(origin, out.Since) / step * step; origin.AddMonths(n) <= out.Until; n += step {
		first := origin.AddMonths(n)
		label := first.String()
		if by == "year" {
			label = yearName(first)
		} else if first.Time().Day() == 1 {
			label = MonthOf(first).String()
		}
		v.addPlanned(out, plans, Days{max(first, out.Since), min(origin.AddMonths(n+step).AddDays(-1), out.Until)}, label)
	}
	return nil
}

// maxMonths limits the period of a budget report.
const maxMonths = 600

// addPlanned adds the report lines for a period. Spending in a category without its own plan for
// that period goes to the fund's catch-all line, if there is one.
func (v *bookView) addPlanned(out *BookReport, plans map[plannedKey][]planSpan, d Days, label string) {
	planned, actual, labels := map[plannedKey]int64{}, map[plannedKey]int64{}, map[plannedKey]string{}
	for k, spans := range plans {
		for _, s := range spans {
			if s.Until < d.Since || s.Since > d.Until {
				continue
			}
			if s.plan.Account != nil {
				labels[k] = v.Label(*s.plan.Account)
			} else {
				labels[k] = spans[0].plan.Category
			}
			planned[k] += plannedUpTo(s.plan, min(s.Until, d.Until)) - plannedUpTo(s.plan, max(s.Since, d.Since).AddDays(-1))
		}
	}
	for _, s := range report.Spending(v.Book, d.Since, d.Until) {
		k := plannedKey{fund: s.Fund, category: strings.ToLower(s.Category), asset: s.Asset}
		if _, own := planned[k]; !own {
			if rest := (plannedKey{fund: s.Fund, asset: s.Asset}); labels[rest] == "" && planned[rest] != 0 {
				k = rest
			} else {
				labels[k] = s.Category
			}
		}
		actual[k] += s.Units
	}
	for _, s := range report.Activity(v.Book, d.Since, d.Until) {
		if s.Way == report.Received || s.Way == report.Earned {
			k := plannedKey{fund: s.Fund, account: s.Of, asset: s.Asset}
			labels[k] = v.Label(s.Of)
			actual[k] += s.Units
		}
	}
	before := len(out.Planned)
	for k := range labels {
		if planned[k] == 0 && actual[k] == 0 {
			continue
		}
		text := k.asset.Text
		out.Planned = append(out.Planned, PlannedLine{k.fund, v.Label(k.fund), k.account != (record.ContentID{}), labels[k], label, k.asset, text(planned[k]), text(actual[k]), text(planned[k] - actual[k])})
	}
	slices.SortFunc(out.Planned[before:], func(a, b PlannedLine) int {
		last := map[bool]int{true: 1}
		return cmp.Or(strings.Compare(a.Fund, b.Fund), last[b.Income]-last[a.Income], strings.Compare(a.Of, b.Of), cmp.Compare(a.Asset, b.Asset))
	})
}

// period formats the line's month or year.
func (l *PlannedLine) period(w paper.Words) string {
	if first, err := book.ParseDate(l.In); err == nil {
		return "from " + w.Date(first)
	}
	return w.Month(l.In)
}

// plannedPage fills in the page of a [BudgetReport].
func (r *BookReport) plannedPage(w paper.Words, p *paper.Page) *paper.Page {
	p.Title, p.Heads = "Planned, spent and left", paper.Heads("in,fund,what,#planned,#so far,#left,asset")
	p.Heads[0].Spare = true
	p.Notes = []string{"A plan for a year is spread evenly over its months; one for a month takes precedence. A negative amount left means that more was spent than planned, or more came in."}
	for _, l := range r.Planned {
		what := cmp.Or(l.Of, "all else")
		if l.Income {
			what = "income: " + l.Of
		}
		p.Rows = append(p.Rows, []string{l.period(w), l.Fund, what, w.Amount(l.Planned), w.Amount(l.Actual), w.Amount(l.Left), l.Asset.Name()})
	}
	return p
}
