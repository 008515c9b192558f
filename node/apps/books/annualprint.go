package books

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// annualDocument lays out the annual accounts for trustees. After a summary, it follows the Charity
// Commission's form CC16. Identifiers come last.
func (r *BookReport) annualDocument() *paper.Document {
	d := &paper.Document{Sender: cmp.Or(r.Annual.Organisation, r.Title), Title: "Accounts", Subtitle: r.Days.In(inEnglish())}
	if r.Registration != "" {
		d.Registration = "Registration number " + r.Registration
	}
	if r.wholeMonths() == 12 {
		d.Title = "Annual accounts " + yearName(r.Since)
	}
	if !r.Annual.Closed {
		d.Title += " (Draft)"
		d.Subtitle += ". The period is not closed, so these figures can still change."
	}

	var assets []book.Asset
	for _, l := range r.Annual.Lines {
		assets = append(assets, l.Asset)
	}
	var tables []paper.Section
	for _, asset := range slices.Compact(assets) {
		accounts := printedAccounts{r, asset}
		d.Sections = append(d.Sections, accounts.summary())
		if chart := accounts.chart(); len(chart.Bars) > 0 {
			d.Sections = append(d.Sections, paper.Section{Heading: "Where the money went", Chart: chart})
		}
		tables = append(tables, accounts.tables()...)
	}
	if table := reconciliationTable(inEnglish(), r.Annual.Reconciliations); table != nil {
		tables = append(tables, paper.Section{Heading: table.Title, Table: table})
	}
	d.Sections = slices.Concat(d.Sections, r.checkSections(), tables, r.closingSections())
	return d
}

func (r *BookReport) checkSections() []paper.Section {
	checks := paper.Section{Heading: "Checks", Concerns: r.Annual.Concerns, Passed: r.Annual.Passed}
	if n := len(checks.Concerns); n > 0 {
		checks.Heading += ": " + problem.Plural(n, "thing", "things") + " for trustees to look at"
	}
	const caveat = "These automatic checks rely on the treasurer’s entries. They are not an independent examination."
	return []paper.Section{checks, {SmallPrint: true, Paragraphs: []string{caveat}}}
}

func (r *BookReport) closingSections() []paper.Section {
	notes := []string{"These are accruals accounts. Income and spending count when they are due, whenever they are paid."}
	if r.Basis == CashBasis {
		notes[0] = "These are receipts and payments accounts. Money counts when it is received or paid."
	}
	for _, rate := range r.Rates {
		addSentence(&notes, "exchange rate: %s", rate.in(inEnglish()))
	}
	if r.Currency != "" && slices.ContainsFunc(r.Annual.Lines, func(l AnnualLine) bool { return l.Asset != r.Currency }) {
		addSentence(&notes, "currencies without an exchange rate are listed separately")
	}

	return []paper.Section{
		{Heading: "Notes", Notes: append(notes, r.Annual.Notes...)},
		{
			Heading:    "Approval",
			Paragraphs: []string{"The trustees approved these accounts, and we sign for them."},
			Signatures: slices.Repeat([]string{"Trustee’s signature", "Name", "Date of approval"}, 2),
		},
		{
			SmallPrint: true,
			Heading:    "For the examiner",
			Paragraphs: []string{"Anyone with a copy of the record can reproduce these figures. Ask the treasurer for " +
				"the audit pack, and compare the closing balances with the bank’s own statements."},
			Facts: [][2]string{
				{"Book", r.Title + ", " + r.Short()},
				{"Last entry", fmt.Sprintf("%v/%d", r.UpTo.Origin, r.UpTo.Seq)},
			},
		},
	}
}

// printedAccounts lays out the part of an annual report that is in one asset.
type printedAccounts struct {
	*BookReport
	asset book.Asset
}

func (p printedAccounts) lines(section string) []AnnualLine {
	return slices.DeleteFunc(slices.Clone(p.Annual.Lines), func(l AnnualLine) bool { return l.Asset != p.asset || l.Section != section })
}

// total returns the line that adds up a section.
func (p printedAccounts) total(section string) (sum AnnualLine) {
	for _, l := range p.lines(section) {
		if l.Sum {
			sum = l
		}
	}
	return sum
}

// unitsIn is the inverse of [book.Asset.Text].
func unitsIn(amount string) int64 {
	units, _ := strconv.ParseInt(strings.Replace(amount, ".", "", 1), 10, 64) // the report wrote it
	return units
}

func (p printedAccounts) money(units int64) string { return printedMoney(p.asset.Text(units), p.asset) }

func (p printedAccounts) summary() paper.Section {
	in, out, held := p.total(incomeSection), p.total(spendingSection), p.total(fundsSection)

	lead := "We spent as much as we received."
	switch net := unitsIn(in.Total) - unitsIn(out.Total); {
	case net > 0:
		lead = "We received " + p.money(net) + " more than we spent."
	case net < 0:
		lead = "We spent " + p.money(-net) + " more than we received."
	}
	switch free, restricted := unitsIn(held.Unrestricted), unitsIn(held.Restricted); {
	case free < 0 || restricted < 0:
		lead += fmt.Sprintf(" At the end, unrestricted funds stood at %s, and restricted funds at %s.", p.money(free), p.money(restricted))
	case restricted > 0:
		lead += fmt.Sprintf(" Of the funds held at the end, %s can be used for any of our work. "+
			"The other %s is restricted to the purposes for which it was given.", p.money(free), p.money(restricted))
	case free > 0:
		lead += " All funds held at the end can be used for any of our work."
	}

	// A new book knows nothing of the year before, in which the charity may well have had money.
	hasPrevious := slices.ContainsFunc(p.Annual.Lines, func(l AnnualLine) bool { return unitsIn(l.Previous) != 0 })
	figure := func(label string, l AnnualLine) paper.Figure {
		f := paper.Figure{Label: label, Value: printedMoney(l.Total, p.asset)}
		if hasPrevious {
			f.Comparison = printedMoney(l.Previous, p.asset) + " the year before"
		}
		return f
	}
	return paper.Section{Lead: lead, Figures: []paper.Figure{figure("Received", in), figure("Spent", out), figure("Held at the end", held)}}
}

// chart shows the largest categories of spending, and the rest as one bar.
func (p printedAccounts) chart() *paper.Chart {
	const maxBars = 6
	c := &paper.Chart{Description: "Spending by category. The next table has the figures.", Legend: [2]string{"Unrestricted", "Restricted"}}
	lines := slices.DeleteFunc(p.lines(spendingSection), func(l AnnualLine) bool { return l.Sum || unitsIn(l.Total) <= 0 })
	slices.SortStableFunc(lines, func(a, b AnnualLine) int { return cmp.Compare(unitsIn(b.Total), unitsIn(a.Total)) })

	for i, l := range lines {
		if i < maxBars {
			c.Bars = append(c.Bars, paper.Bar{Label: l.Label})
		} else {
			c.Bars[maxBars-1].Label = "Everything else"
		}
		total := unitsIn(l.Total)
		restricted := min(max(unitsIn(l.Restricted), 0), total) // refunds can make either part negative

		bar := &c.Bars[len(c.Bars)-1]
		bar.Parts[0] += total - restricted
		bar.Parts[1] += restricted
		bar.Value = p.money(bar.Parts[0] + bar.Parts[1])
	}
	return c
}

func (p printedAccounts) tables() []paper.Section {
	title := p.term("Income") + " and " + strings.ToLower(p.term("Spending"))
	return []paper.Section{
		{NewPage: true, Heading: title, Table: p.table(incomeSection, spendingSection, movementSection)},
		{Heading: "Each fund", Table: p.fundTable()},
		{NewPage: true, Heading: "Assets and liabilities", Table: p.table(assetsSection, debtsSection)},
	}
}

func (p printedAccounts) newTable(columns string) *paper.Page {
	return &paper.Page{Heads: paper.Heads("In " + p.asset.Name() + "," + columns), Strong: map[int]bool{}}
}

func (p printedAccounts) addRow(table *paper.Page, label string, strong bool, amounts ...int64) {
	row := make([]string, len(table.Heads))
	row[0] = label
	for i, units := range amounts {
		row[i+1] = "–"
		if units != 0 {
			row[i+1] = inEnglish().Amount(p.asset.Text(units))
		}
	}
	table.Strong[len(table.Rows)] = strong
	table.Rows = append(table.Rows, row)
}

func (p printedAccounts) table(sections ...string) *paper.Page {
	table := p.newTable("#Unrestricted,#Restricted,#Total,#Year before")
	for _, section := range sections {
		for i, l := range p.lines(section) {
			if i == 0 {
				p.addRow(table, p.term(sectionTitles[section]), true)
			}
			p.addRow(table, l.Label, l.Sum, unitsIn(l.Unrestricted), unitsIn(l.Restricted), unitsIn(l.Total), unitsIn(l.Previous))
		}
	}
	return table
}

func (p printedAccounts) fundTable() *paper.Page {
	table := p.newTable("#At the start,#Received,#Spent,#Other changes,#At the end")
	var totals [5]int64
	for _, f := range p.Annual.Funds {
		amounts := [5]int64{f.Opening, f.Received, f.Spent, f.Closing - f.Opening - f.Received + f.Spent, f.Closing}
		if f.Asset != p.asset || amounts == [5]int64{} {
			continue
		}
		if f.Restricted {
			f.Fund += " (restricted)"
		}
		p.addRow(table, f.Fund, false, amounts[:]...)
		for i, units := range amounts {
			totals[i] += units
		}
	}
	p.addRow(table, "All funds", true, totals[:]...)
	return table
}
