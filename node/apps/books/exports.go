package books

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/currency"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/core/records"
)

// Export formats.
const (
	AsHledger   = "hledger"
	AsCleared   = "hledger-cleared" // with clearing dates
	AsBeancount = "beancount"
	AsTable     = "csv"           // one row per debit or credit, for an auditor's spreadsheet
	AsGrants    = "360giving"     // grants awarded, as 360Giving Data Standard JSON
	AsGrantsCSV = "360giving-csv" // the same, as CSV
)

// ExportForms lists all export formats.
var ExportForms = []string{AsHledger, AsBeancount, AsTable, AsGrants, AsGrantsCSV, AsCleared}

// ExportQuestion requests a book in a format that other programs read.
type ExportQuestion struct {
	BookQuestion
	Period        // applies to tables and grants; journals are always complete
	As     string `json:"as,omitempty"` // one of [ExportForms]; default hledger
	// For grants only: the spending category (default "grants"); the publisher's prefix, such as
	// 360G-relief; and this organisation's identifier, such as GB-CHC-1164883.
	Category     string `json:"category,omitempty"`
	Prefix       string `json:"prefix,omitempty"`
	Organisation string `json:"organisation,omitempty"`
	// Private adds details from the vault, by reference, to journals and tables. It is a pointer
	// so that questions stay comparable.
	Private *map[string]PrivateDetails `json:"private,omitempty"`
}

// PrivateDetails are the parts of an entry that only the vault has.
type PrivateDetails struct {
	Who  string `json:"who,omitempty"`  // the donor or the payee
	Text string `json:"text,omitempty"` // what the bank statement says
}

// private returns the details from the vault, if any.
func (q *ExportQuestion) private() map[string]PrivateDetails {
	if q.Private == nil {
		return nil
	}
	return *q.Private
}

// journalDetails returns the private details as one text for each reference.
func (q *ExportQuestion) journalDetails() map[string]string {
	all := make(map[string]string, len(q.private()))
	for ref, d := range q.private() {
		if all[ref] = d.Who + d.Text; d.Who != "" && d.Text != "" {
			all[ref] = d.Who + ": " + d.Text
		}
	}
	return all
}

// Journal implements [Books].
func (k *Local) Journal(ctx context.Context, q BookQuestion, p problem.Progress, each func(part string) error) error {
	return k.Export(ctx, ExportQuestion{BookQuestion: q}, p, each)
}

// Export implements [Books].
func (k *Local) Export(ctx context.Context, q ExportQuestion, p problem.Progress, each func(part string) error) error {
	const atOnce = 64 << 10
	days, err := q.Days()
	if err != nil {
		return err
	}
	var out bytes.Buffer // buffered, so that a slow reader does not hold the lock
	if err := k.unjoinedIf(q.Unjoined).view(ctx, q.Book, p, func(v *bookView) error {
		switch q.As {
		case "", AsHledger:
			return report.WriteHledger(&out, v.Book, q.journalDetails())
		case AsCleared:
			return report.WriteHledgerCleared(&out, v.Book, q.journalDetails())
		case AsBeancount:
			return report.WriteBeancount(&out, v.Book, q.journalDetails())
		case AsTable:
			return v.writeTable(&out, days, q.private())
		case AsGrants, AsGrantsCSV:
			return v.writeGrants(&out, &q, days)
		}
		return problem.Refuse(problem.ClassUsage, "usage", "", "there is no format %q; want %s", record.Shorten(q.As), strings.Join(ExportForms, ", "))
	}); err != nil {
		return err
	}
	for out.Len() > 0 {
		part := string(out.Next(atOnce))
		rest, _ := out.ReadString('\n') // each part ends at a line break
		if err := each(part + rest); err != nil {
			return err
		}
	}
	return nil
}

// writeTable writes two CSV rows per posting, one for each account. A transaction's amounts sum to
// zero, and an account's amounts sum to its balance. Private details get two more columns.
func (v *bookView) writeTable(to io.Writer, days Days, private map[string]PrivateDetails) error {
	headings := []string{"date", "reference", "type", "account", "class", "fund", "debit", "credit", "amount", "currency", "category", "purpose", "with", "reverses", "entry"}
	if len(private) > 0 {
		headings = append(headings, "name", "statement text")
	}
	w, err := sheet.New(to, headings...)
	if err != nil {
		return err
	}
	for i := range v.Transactions() {
		t := v.Transaction(i)
		if t.Date < days.Since || t.Date > days.Until {
			continue
		}
		of, number, sign, reverses := t, i, int64(1), ""
		if t.Type == book.Correction {
			number, _ = v.FindID(*t.Target)
			of, sign = v.Transaction(number), -1
			reverses = of.Ref
		}
		with := of.Recipient
		if with == "" {
			with = of.Donor
		}
		for _, m := range of.Moves {
			for _, end := range []struct {
				account record.ContentID
				units   int64
			}{{m.To, sign * m.Units}, {m.From, -sign * m.Units}} {
				a := v.Account(end.account)
				debit, credit := a.Asset.Text(end.units), ""
				if end.units < 0 {
					debit, credit = "", a.Asset.Text(-end.units)
				}
				row := []string{t.Date.String(), t.Ref, typeText(t.Type, v.earned(number, &of)), v.Label(end.account), string(a.Class), v.Label(m.Fund), debit, credit, a.Asset.Text(end.units), a.Asset.Name(),
					of.Category, of.Purpose, with, reverses, t.ID.String(), private[of.Ref].Who, private[of.Ref].Text}
				if err := w.Row(row[:len(headings)]...); err != nil {
					return err
				}
			}
		}
	}
	return w.Flush()
}

// These types follow the 360Giving Data Standard.
type (
	organisation struct {
		ID   string `json:"id"`
		Name string `json:"name"`
	}
	programme struct {
		Title string `json:"title"`
	}
	grant struct {
		ID          string         `json:"id"`
		Title       string         `json:"title"`
		Description string         `json:"description"`
		Currency    string         `json:"currency"`
		Awarded     json.Number    `json:"amountAwarded"`
		Date        string         `json:"awardDate"`
		Recipient   []organisation `json:"recipientOrganization"`
		Funder      []organisation `json:"fundingOrganization"`
		Programme   []programme    `json:"grantProgramme"`
	}
)

// grantHeadings are the standard's column titles.
var grantHeadings = []string{"Identifier", "Title", "Description", "Currency", "Amount Awarded", "Award Date", "Recipient Org:Identifier", "Recipient Org:Name",
	"Funding Org:Identifier", "Funding Org:Name", "Grant Programme:Title"}

// writeGrants writes the payments in one category to publicly named organisations, net of refunds.
func (v *bookView) writeGrants(to io.Writer, q *ExportQuestion, days Days) error {
	if q.Prefix == "" || q.Organisation == "" {
		return problem.Refuse(problem.ClassUsage, "usage", "360Giving gives you the prefix; the identifier is that of org-id.guide, such as GB-CHC- and the number of your charity",
			"grants need the publisher's prefix and the identifier of your organisation")
	}
	grants := v.grants(q, days)
	if len(grants) == 0 {
		return problem.Refuse(problem.ClassFailure, "no-grants", "book grants as payments of that category, to a recipient whose name is public",
			"there are no grants: no payment of the category %q in a currency names its recipient", grantCategory(q))
	}
	if q.As == AsGrants {
		e := json.NewEncoder(to)
		e.SetIndent("", "  ")
		e.SetEscapeHTML(false)
		return e.Encode(struct {
			Version string  `json:"version"`
			Grants  []grant `json:"grants"`
		}{"1.1", grants})
	}
	w, err := sheet.New(to, grantHeadings...)
	if err != nil {
		return err
	}
	for i := range grants {
		g := &grants[i]
		if err := w.Row(g.ID, g.Title, g.Description, g.Currency, g.Awarded.String(), g.Date, g.Recipient[0].ID, g.Recipient[0].Name, g.Funder[0].ID, g.Funder[0].Name, g.Programme[0].Title); err != nil {
			return err
		}
	}
	return w.Flush()
}

func grantCategory(q *ExportQuestion) string { return cmp.Or(q.Category, "grants") }

func (v *bookView) grants(q *ExportQuestion, days Days) (all []grant) {
	ids := grantIDs{}
	for i := range v.Transactions() {
		t := v.Transaction(i)
		if t.Type != book.Payment || t.Recipient == "" || IsPrivateID(t.Recipient) {
			continue
		}
		id := ids.assign(v, &t) // before the filters, so that every export gives a grant the same ID
		if t.Reversed || t.Date < days.Since || t.Date > days.Until || !strings.EqualFold(t.Category, grantCategory(q)) {
			continue
		}
		awarded, fund := map[book.Asset]int64{}, ""
		for _, m := range t.Moves {
			if v.Account(m.To).Class == book.Spending {
				awarded[v.asset(m.From)] += m.Units
				fund = v.Label(m.Fund)
			}
		}
		for _, back := range t.Refunded {
			awarded[back.Asset] -= back.Units
		}
		for _, a := range slices.Sorted(maps.Keys(awarded)) {
			units := awarded[a]
			unit, err := currency.ParseISO(a.Name())
			if err != nil || units <= 0 {
				continue
			}
			title := t.Purpose
			if title == "" {
				title = "Grant to " + t.Recipient
			}
			all = append(all, grant{ID: q.Prefix + "-" + id[a], Title: title, Description: title + ", from the fund " + fund, Currency: unit.String(), Awarded: json.Number(a.Text(units)), Date: t.Date.String(),
				Recipient: []organisation{{q.Prefix + "-org:" + idPart(t.Recipient), t.Recipient}}, Funder: []organisation{{q.Organisation, cmp.Or(v.LegalName, v.Title)}}, Programme: []programme{{fund}}})
		}
	}
	slices.SortStableFunc(all, func(a, b grant) int { return strings.Compare(a.Date, b.Date) })
	return all
}

// grantIDs holds the identifiers that earlier payments have taken.
type grantIDs map[string]bool

// assign returns a payment's identifier for each of its assets. The first payment keeps the one that
// its reference suggests. Later ones, such as g-1 after G/1, get a suffix from their content ID.
func (taken grantIDs) assign(v *bookView, t *book.Posted) map[book.Asset]string {
	all := map[book.Asset]string{}
	for _, m := range t.Moves {
		if a := v.asset(m.From); all[a] == "" {
			id := idPart(t.Ref)
			for n := 1; id == "" || taken[id]; n++ {
				id = fmt.Sprintf("%s_%s_%d", idPart(t.Ref), t.ID.String()[:records.ShortBallot], n)
			}
			all[a], taken[id] = id, true
		}
	}
	return all
}

// idPart derives a stable identifier component from a text.
func idPart(text string) string {
	return strings.Trim(strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return '-'
	}, text), "-")
}
