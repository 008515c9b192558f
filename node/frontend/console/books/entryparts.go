package books

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/frontend/web"
)

// partsField names the table of amounts, each with its accounts and fund.
const partsField = "parts"

const (
	rowsField = "rows" // the form field with the number of rows
	moreRows  = 4      // the initial number of rows, and the number added at a time
)

// partCells are the input names of a row's cells.
var partCells = []string{"amount", "from", "to", "fund"}

func partCell(cell string, row int) string { return fmt.Sprintf("%s-%d", cell, row) }

// partRow is a row of the table, as typed.
type partRow struct {
	Row                    int
	Amount, From, To, Fund string
}

// readParts reads the rows of the table. A template fills them in if nothing is typed.
func (d *entryData) readParts(x *web.Exchange) {
	rows, _ := strconv.Atoi(x.FormValue(rowsField))
	rows = min(max(rows, moreRows), book.MaxMoves)
	if x.PostFormValue("do") == rowsField {
		rows = min(rows+moreRows, book.MaxMoves)
	}
	typed := false
	for row := range rows {
		for _, cell := range partCells {
			text := strings.TrimSpace(x.FormValue(partCell(cell, row)))
			d.Typed[partCell(cell, row)] = text
			typed = typed || text != ""
		}
	}
	if i := slices.IndexFunc(d.Book.Templates, func(t books.BookTemplate) bool { return t.Label == x.FormValue("template") }); i >= 0 && !typed {
		t := &d.Book.Templates[i]
		for row, m := range t.Moves {
			for cell, text := range map[string]string{"amount": m.Amount, "from": d.accountID(m.From, m.Asset), "to": d.accountID(m.To, m.Asset), "fund": d.fundID(m.Fund)} {
				d.Typed[partCell(cell, row)] = text
			}
		}
		rows = max(rows, len(t.Moves))
		maps.Copy(d.Typed, map[string]string{"type": string(t.Type), "category": t.Category, "purpose": t.Purpose})
	}
	d.Typed[rowsField] = strconv.Itoa(rows)
}

func (d *entryData) accountID(label string, asset book.Asset) string {
	for _, a := range d.Book.Accounts {
		if a.Label == label && a.Asset == asset {
			return a.ID.String()
		}
	}
	return ""
}

func (d *entryData) fundID(label string) string {
	for _, f := range d.Book.Funds {
		if f.Label == label {
			return f.ID.String()
		}
	}
	return ""
}

// Parts returns the rows of the table.
func (d *entryData) Parts() (all []partRow) {
	rows, _ := strconv.Atoi(d.Typed[rowsField])
	for row := range rows {
		all = append(all, partRow{row, d.Typed[partCell("amount", row)], d.Typed[partCell("from", row)], d.Typed[partCell("to", row)], d.Typed[partCell("fund", row)]})
	}
	return all
}

// MoreParts reports whether the table can have more rows.
func (d *entryData) MoreParts() bool { return d.Typed[rowsField] != strconv.Itoa(book.MaxMoves) }

// parts returns the rows that have an amount.
func (d *entryData) parts() []books.NewPart {
	all := []books.NewPart{}
	for _, row := range d.Parts() {
		if row.Amount != "" {
			all = append(all, books.NewPart{Amount: validUTF8(row.Amount), From: validUTF8(row.From), To: validUTF8(row.To), Fund: validUTF8(row.Fund)})
		}
	}
	return all
}

// AccountChoices returns the active accounts as options, with chosen selected.
func (d *entryData) AccountChoices(chosen string) []fieldChoice {
	all := []fieldChoice{emptyChoice}
	for _, a := range d.Book.Accounts {
		if !a.Retired && a.Class != book.Equity {
			all = append(all, fieldChoice{Value: a.ID.String(), Text: d.accountText(&a), Chosen: a.ID.String() == chosen})
		}
	}
	return all
}

// FundChoices returns the options of a field for a fund, with chosen selected.
func (d *entryData) FundChoices(chosen string) []fieldChoice {
	all := d.activeFunds(chosen)
	if len(all) > 1 {
		return unchosen(all)
	}
	return all
}

func (d *entryData) activeFunds(chosen string) (all []fieldChoice) {
	for _, f := range d.Book.Funds {
		if !f.Retired {
			all = append(all, fieldChoice{Value: f.ID.String(), Text: f.Label, Chosen: f.ID.String() == chosen})
		}
	}
	return all
}
