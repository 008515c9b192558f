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
	"pyvnode/node/problem"
	"pyvnode/node/text/paper"
)

// NewPlan is a budget line: a fund's planned spending in a category, or its planned income, for a
// month, a year or a date range.
type NewPlan struct {
	Amount   string `json:"amount"` // 0 removes the plan
	Fund     string `json:"fund,omitempty"`
	Category string `json:"category,omitempty"` // spending category; if empty, all spending without a plan of its own
	Income   string `json:"income,omitempty"`   // the income account, for planned income
	For      string `json:"for,omitempty"`      // YYYY or YYYY-MM, instead of Period
	Period
}

// PlannedLine compares a planned amount with the actual one.
type PlannedLine struct {
	FundID  record.ContentID `json:"fund_id"`
	Fund    string           `json:"fund"`
	Income  bool             `json:"income,omitempty"` // income rather than spending
	Of      string           `json:"of,omitempty"`     // the category or the income account
	In      string           `json:"in,omitempty"`     // YYYY-MM or YYYY, if the report is by month or year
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

// readFor parses YYYY or YYYY-MM and returns its first and last day.
func readFor(text string) (since, until book.Date, err error) {
	if at, err := time.Parse("2006", text); err == nil && at.Year() > 0 {
		return book.DateOf(at), book.DateOf(at.AddDate(1, 0, -1)), nil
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
		out.Since, out.Until, err = readFor(n.For)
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
	what := cmp.Or(out.Category, "everything else")
	if out.Account != nil {
		what = "income from " + v.Label(account)
	}
	plan.What = fmt.Sprintf("a plan, which changes no balance: %s for %s, %s, %s to %s", v.money(out.Asset, out.Units), what, v.Label(out.Fund), v.words.Day(out.Since), v.words.Day(out.Until))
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

// plans returns the plans in effect, grouped by budget line. For each period, the newest plan wins.
func (v *bookView) plans() map[plannedKey][]*book.Plan {
	newest, all := map[book.Plan]int{}, map[plannedKey][]*book.Plan{}
	periodOf := func(p *book.Plan) book.Plan { // the plan's key and period, without the amount
		k := keyOf(p)
		return book.Plan{Fund: k.fund, Category: k.category + k.account.String(), Asset: k.asset, Since: p.Since, Until: p.Until}
	}
	n := 0
	for _, note := range v.Notes() {
		if p, ok := note.(*book.Plan); ok {
			n++
			newest[periodOf(p)] = n
		}
	}
	n = 0
	for _, note := range v.Notes() {
		if p, ok := note.(*book.Plan); ok {
			if n++; newest[periodOf(p)] == n && p.Units > 0 && v.Fund(p.Fund) != nil {
				k := keyOf(p)
				all[k] = append(all[k], p)
				all[k] = all[k][max(0, len(all[k])-maxPlans):]
			}
		}
	}
	return all
}

// plannedFor returns the amount planned for a month. If several plans cover it, the shortest wins.
// A plan's amount is spread evenly over its months.
func plannedFor(plans []*book.Plan, m Month) int64 {
	var best *book.Plan
	for _, p := range plans {
		if first, last := MonthOf(p.Since), MonthOf(p.Until); first <= m && m <= last && (best == nil || last-first <= MonthOf(best.Until)-MonthOf(best.Since)) {
			best = p
		}
	}
	if best == nil {
		return 0
	}
	first, months := MonthOf(best.Since), int64(MonthOf(best.Until)-MonthOf(best.Since)+1)
	share := func(n int64) int64 { return best.Units/months*n + best.Units%months*n/months }
	n := int64(m - first)
	return share(n+1) - share(n)
}

// planned fills in a [BudgetReport], comparing planned and actual amounts over whole months.
func (v *bookView) planned(out *BookReport, by string) error {
	plans := v.plans()
	if len(plans) == 0 {
		return problem.Refuse(problem.ClassFailure, "no-plan", "plan something first", "nothing is planned in the book %q", v.Title).Try(problem.PlanBook, v.Short())
	}
	first, last := MonthOf(out.Since), MonthOf(out.Until)
	since, until := book.Date(endOfDays), book.Date(0)
	for _, all := range plans {
		for _, p := range all {
			since, until = min(since, p.Since), max(until, p.Until)
		}
	}
	if out.Since == 0 {
		first = MonthOf(since)
	}
	if out.Until == endOfDays {
		last = MonthOf(until)
	}
	if last-first >= maxMonths {
		return problem.Refuse(problem.ClassUsage, "usage", "name a shorter one", "the period has %d months, and at most %d are compared", last-first+1, maxMonths)
	}
	out.Since, _ = first.days()
	_, out.Until = last.days()
	out.Planned = []PlannedLine{}
	switch by {
	case "":
		v.addPlanned(out, plans, first, last, "")
	case "month":
		for m := first; m <= last; m++ {
			v.addPlanned(out, plans, m, m, m.String())
		}
	case "year":
		for m := first; m <= last; m = (m/12 + 1) * 12 {
			v.addPlanned(out, plans, m, min(last, m/12*12+11), m.String()[:len("2006")])
		}
	default:
		return problem.Refuse(problem.ClassUsage, "usage", "want month or year", "cannot break a budget down by %q", record.Shorten(by))
	}
	return nil
}

// maxMonths limits the period of a budget report.
const maxMonths = 600

// addPlanned adds the report lines for a range of months. Spending in a category without its own
// plan goes to the fund's catch-all line, if there is one.
func (v *bookView) addPlanned(out *BookReport, plans map[plannedKey][]*book.Plan, first, last Month, label string) {
	planned, actual, labels := map[plannedKey]int64{}, map[plannedKey]int64{}, map[plannedKey]string{}
	for k, all := range plans {
		p := all[0]
		labels[k] = p.Category
		if p.Account != nil {
			labels[k] = v.Label(*p.Account)
		}
		for m := first; m <= last; m++ {
			planned[k] += plannedFor(all, m)
		}
	}
	since, _ := first.days()
	_, until := last.days()
	for _, s := range report.Spending(v.Book, since, until) {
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
	for _, s := range report.Activity(v.Book, since, until) {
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
		p.Rows = append(p.Rows, []string{w.Month(l.In), l.Fund, what, w.Amount(l.Planned), w.Amount(l.Actual), w.Amount(l.Left), l.Asset.Name()})
	}
	return p
}
