package books

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/core/records"
)

// about returns a page's heading: the book, and the last entry that the page covers.
func (b *BookName) about(upTo records.Place, more ...[2]string) [][2]string {
	all := slices.Concat([][2]string{{"book", b.Title}, {"ID", b.Short()}}, more, OrganisationFacts(*b))
	return append(all, [2]string{"up to", fmt.Sprintf("%v/%d", upTo.Origin, upTo.Seq)})
}

// String formats the date range.
func (d Days) String() string { return d.In(paper.Words{}) }

// In is like String but formats the dates with w.
func (d Days) In(w paper.Words) string {
	switch {
	case d.Since == 0 && d.Until == endOfDays:
		return "all days"
	case d.Since == 0:
		return "up to " + w.Day(d.Until)
	case d.Until == endOfDays:
		return "from " + w.Day(d.Since)
	}
	return w.Day(d.Since) + " to " + w.Day(d.Until)
}

// Page returns the balances as a printable page.
func (b *BookBalance) Page() *paper.Page { return b.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (b *BookBalance) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Title: "Balances", About: b.about(b.UpTo), Heads: paper.Heads("class,account,fund,#balance,#available,asset")}
	p.Warnings = b.Warnings
	p.About = append(p.About, [2]string{"basis", basisWords[AccrualBasis]})
	if b.Closed != 0 {
		p.About = append(p.About, [2]string{"closed", "up to " + w.Day(b.Closed)})
	}
	if f := b.Forward; f != nil {
		p.About = append(p.About, [2]string{"stable ID", b.StableIDOf(b.ID).String()[:records.ShortVoter]})
		p.About = append(p.About, f.about()...)
	}
	for _, id := range b.After {
		p.About = append(p.About, [2]string{"continued by", id.String()[:records.ShortVoter]})
	}
	if b.Breaches > 0 {
		p.About = append(p.About, [2]string{"breaches", fmt.Sprint(b.Breaches)})
	}
	for _, o := range b.Promises {
		what := "pledged for " + o.Fund
		if o.Account != "" {
			what = "set aside in " + o.Account + " for " + o.Fund
		}
		if o.Due != 0 {
			what += ", due " + w.Day(o.Due)
		}
		p.About = append(p.About, [2]string{o.ID.String()[:records.ShortBallot], w.Amount(o.Open) + " " + o.Asset.Name() + " " + what})
	}
	used := map[string]bool{}
	for _, f := range b.Balances {
		used[f.Account+string(f.Asset)] = true
		p.Rows = append(p.Rows, []string{string(f.Class), f.Account, f.Fund, w.Amount(f.Balance), w.Amount(f.Available), f.Asset.Name()})
	}
	for _, a := range b.Accounts {
		if !used[a.Label+string(a.Asset)] && !a.Retired {
			p.Rows = append(p.Rows, []string{string(a.Class), a.Label, "", w.Amount(a.Balance), w.Amount(a.Balance), a.Asset.Name()})
		}
	}
	return p
}

// owedWords label the direction of a debt in a table.
var owedWords = map[string]string{string(report.Owes): "by us", string(report.Owed): "to us"}

// owedPage fills in the page of an [OwedReport], with totals.
func (r *BookReport) owedPage(w paper.Words, p *paper.Page) *paper.Page {
	p.Title, p.About[2], p.Heads = "What is owed", [2]string{"at the end of", w.Day(r.Until)}, paper.Heads("owed,account,who,since,reference,fund,#amount,asset")
	if r.Until == endOfDays {
		p.About[2][1] = "the newest entry"
	}
	p.Notes = append([]string{"A negative amount means that more was paid than was owed."}, r.guessNotes()...)
	type sum struct {
		what  string
		asset book.Asset
	}
	p.Heads[5].Spare = !slices.ContainsFunc(r.Lines, func(l ReportLine) bool { return l.FundID != r.Lines[0].FundID }) // all lines have the same fund
	var order []sum
	sums := map[sum]int64{}
	for _, l := range r.Lines {
		of, fund := sum{l.What, l.Asset}, l.Fund
		if p.Heads[5].Spare {
			fund = ""
		}
		if sums[of] += l.Units; !slices.Contains(order, of) {
			order = append(order, of)
		}
		who := cmp.Or(l.Who, l.Purpose)
		if IsPrivateID(l.Who) {
			who = cmp.Or(l.Purpose, "kept private")
		}
		p.Rows = append(p.Rows, []string{owedWords[l.What], l.Of, who, w.Date(l.Since), l.Ref, fund, w.Amount(l.Amount), l.Asset.Name()})
	}
	for _, of := range order {
		p.About = append(p.About, [2]string{of.what, w.Amount(of.asset.Text(sums[of])) + " " + of.asset.Name()})
	}
	return p
}

// Page returns the statement as a printable page.
func (s *BookStatement) Page() *paper.Page { return s.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (s *BookStatement) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Title: "Statement of " + s.Of, About: s.about(s.UpTo, [2]string{"period", s.Days.In(w)}), Heads: paper.Heads("date,reference,what,#amount,#balance,asset")}
	p.Warnings = s.Warnings
	if !s.Account { // a fund's statement covers only holding accounts
		p.About = append(p.About, [2]string{"basis", basisWords[CashBasis]})
	}
	for _, t := range s.Totals {
		text := fmt.Sprintf("%s → %s: in %s, out %s", w.Amount(t.Opening), w.Amount(t.Closing), w.Amount(t.In), w.Amount(t.Out))
		if !s.Account {
			text += ", moved " + w.Amount(t.Moved)
		}
		p.About = append(p.About, [2]string{t.Asset.Name(), text})
	}
	for _, l := range s.Lines {
		what := typeText(l.Type, l.Income)
		if l.Reversed {
			what += ", reversed"
		}
		if l.Breach && !l.ByEntryOrder {
			what += ", breach"
		}
		p.Rows = append(p.Rows, []string{w.Date(l.Date), l.Ref, what, w.Amount(l.Amount), w.Amount(l.Balance), l.Asset.Name()})
	}
	return p
}

// Page returns the trace as a printable page.
func (t *BookTrace) Page() *paper.Page { return t.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (t *BookTrace) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Title: "Trace of " + t.Ref, About: t.about(t.UpTo, [2]string{"reference", t.Ref}), Heads: paper.Heads("how,reference,date,for,fund,#amount,asset"),
		Notes: []string{"Money has no colour. By convention what came first is used first, for each fund. A later correction can shift this."}}
	p.Warnings = t.Warnings
	if t.Undone != "" {
		p.About = append(p.About, [2]string{"no trace", t.Undone})
	}
	p.About = append(p.About, t.Payout.facts(w)...)
	add := func(how string, parts []BookPart) {
		for _, part := range parts {
			what, ref := how, part.Ref
			if part.Moved {
				what = "moved by"
			}
			if ref == "" && how != "left" {
				ref = "nothing yet"
			}
			p.Rows = append(p.Rows, []string{what, ref, w.Date(part.Date), cmp.Or(part.Purpose, part.Category), part.Fund, w.Amount(part.Amount), part.Asset.Name()})
		}
	}
	add("used by", t.Used)
	add("paid with", t.Taken)
	add("left", t.Left)
	return p
}

// basisWords explain each accounting basis.
var basisWords = map[string]string{
	CashBasis:    "cash: money counts when it moves",
	AccrualBasis: "accrual: income and spending count when they are owed, whenever they are paid",
}

// Page returns the report as a printable page.
func (r *BookReport) Page() *paper.Page { return r.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (r *BookReport) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Title: "Receipts and payments", About: r.about(r.UpTo, [2]string{"period", r.Days.In(w)}, [2]string{"basis", basisWords[r.Basis]}), Heads: paper.Heads("fund,what,of,#amount,asset"),
		Notes: []string{"What left is negative: each fund adds up to its closing balance. What is still owed is listed below that."}}
	p.Warnings = r.Warnings
	for _, rate := range r.Rates {
		p.About = append(p.About, [2]string{"rate", rate.in(w)})
	}
	for _, l := range r.Lines {
		if text := "no rate for " + l.Asset.Name() + ": it is not in the sums"; r.Currency != "" && l.Asset != r.Currency && !slices.Contains(p.About, [2]string{"left out", text}) {
			p.About = append(p.About, [2]string{"left out", text})
		}
	}
	switch r.Kind {
	case ReceiptsReport:
		p.Notes = append(p.Notes, r.guessNotes()...)
	case AnnualReport:
		return r.annualPage(w, p)
	case BudgetReport:
		return r.plannedPage(w, p)
	case IncomeReport:
		p.Title, p.Notes = "Income and spending", []string{"Each fund adds up to its closing balance: what its holding accounts have, and what it is owed, less what it owes."}
	case SpendingReport:
		p.Title, p.Notes = "Spending by category", []string{"A bill counts as spending on the day it was booked. What is left is in the holding accounts at the end of the period; what is still owed is listed below that."}
	case OwedReport:
		return r.owedPage(w, p)
	}
	for _, l := range r.Lines {
		of := l.Of
		if l.What == SpentLine {
			of = cmp.Or(of, "no category")
		}
		p.Rows = append(p.Rows, []string{l.Fund, l.What, of, w.Amount(l.Amount), l.Asset.Name()})
	}
	return p
}

// about describes how a book relates to the one that it was brought forward from.
func (f *BookForward) about() (rows [][2]string) {
	if f.Joined {
		rows = append(rows, [2]string{"history", "one book with the one before the parties changed"})
	}
	for _, change := range f.Changes {
		rows = append(rows, [2]string{"changed", fmt.Sprintf("%s: %s (before: %s)", change.Role, cmp.Or(change.After, "none"), cmp.Or(change.Before, "none"))})
	}
	if !f.Joined || !f.Approved {
		rows = append(rows, [2]string{"opening", fmt.Sprintf("brought forward from an earlier network; %d of %d trustees needed have compared it", min(f.Trustees, f.Needed), f.Needed)})
	}
	for _, why := range f.Differences {
		rows = append(rows, [2]string{"separate", why})
	}
	return rows
}
