package csvtable

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

const (
	maxTable        = 16 << 20 // bytes
	maxTableRows    = 100_000
	maxTableColumns = 1000
	maxTableCells   = 2_000_000 // non-empty cells
)

// Cells returns the cells of a row, given the fields that its columns show.
func Cells(fields []*string) (cells []string) {
	for _, field := range fields {
		cells = append(cells, *field)
	}
	return cells
}

// Read parses a table that pyvnode wrote and a spreadsheet saved again, with any separator. It returns
// each row as a map from heading to cell, and the headings. The needed headings must be present.
func Read(in sheet.File, needed ...string) ([]map[string]string, []string, error) {
	rows, headings, err := read(in, needed)
	if bad, ok := errors.AsType[*sheet.FileError](err); ok {
		return nil, nil, bad.Refusal("bad-table", "the table")
	}
	return rows, headings, err
}

func read(in sheet.File, needed []string) (rows []map[string]string, headings []string, err error) {
	raw, err := sheet.ReadAll(in, maxTable)
	if err != nil {
		return nil, nil, err
	}
	text, _, err := sheet.Text(raw, in.Encoding)
	if err != nil {
		return nil, nil, err
	}
	separators := sheet.Separators
	said, text := sheet.Separator(text)
	if said != 0 {
		separators = string(said)
	}
	first, ok := sheet.FindHeading(text, separators, 1, sheet.Needing(needed...))
	if !ok || len(first.Cells) > maxTableColumns {
		return nil, nil, sheet.Unreadable("it does not have the columns "+strings.Join(needed, " and "),
			"leave the first line and its headings as they were written")
	}
	for _, cell := range first.Cells {
		headings = append(headings, strings.ToLower(vault.Clean(cell)))
	}

	c := sheet.NewReader(text, first.Separator)
	if _, err = c.Read(); err == nil { // skip the headings
		rows, err = rowsBy(headings, c)
	}
	if err != nil {
		return nil, nil, sheet.Unreadable(err.Error(), "save it from the spreadsheet again")
	}
	return rows, headings, nil
}

// ParseDate parses a date in any form that a spreadsheet saves, including a two-digit year, which
// is taken to be at most a year ahead, and the serial number of a cell that lost its format.
func ParseDate(text string) (d sheet.Date, ok bool) {
	text = vault.ASCIIDigits(text)
	if n, err := strconv.Atoi(text); err == nil && len(text) == 5 && n > 0 {
		day := time.Date(1899, time.December, 30+n, 0, 0, 0, 0, time.UTC)
		return sheet.Date{Year: day.Year(), Month: int(day.Month()), Day: day.Day()}, day.Year() <= time.Now().Year()+1
	}
	d, bad := sheet.ReadDate(text)
	if bad == sheet.ShortYear {
		if d.Year += 2000; d.Year > time.Now().Year()+1 {
			d.Year -= 100
		}
	}
	return d, bad == "" || bad == sheet.ShortYear
}

// EditedDate returns a date cell as YYYY-MM-DD, or why it cannot be read. An empty cell stays empty.
// The argument was is the date that the cell had when the table was written.
func EditedDate(text, was string, order sheet.DateOrder) (date, bad string) {
	if text == "" {
		return "", ""
	}
	d, ok := ParseDate(text)
	if !ok {
		return "", "this is not a date"
	}
	if d.Unclear && order == sheet.Told {
		dayFirst, monthFirst := d.String(), d.In(sheet.MonthFirst).String()
		if was == dayFirst || was == monthFirst { // The cell was only reformatted.
			return was, ""
		}
		return "", "the date can be " + dayFirst + " or " + monthFirst
	}
	date = d.In(order).String()
	if _, err := book.ParseDate(date); err != nil {
		return "", err.Error()
	}
	return date, ""
}

func rowsBy(headings []string, c *sheet.Reader) (rows []map[string]string, err error) {
	for kept := 0; ; {
		cells, err := c.Read()
		switch {
		case errors.Is(err, io.EOF):
			return rows, nil
		case errors.As(err, new(*sheet.FileError)):
			return nil, err
		case err != nil:
			return nil, errors.New("the quotation marks of the table are not valid CSV")
		case len(rows) == maxTableRows || kept > maxTableCells:
			return nil, fmt.Errorf("the table has more than %d rows or %d cells", maxTableRows, maxTableCells)
		}
		row := map[string]string{}
		for i := range min(len(cells), len(headings)) {
			if text := vault.Clean(sheet.Unescape(cells[i])); text != "" {
				row[headings[i]] = text
			}
		}
		if len(row) > 0 {
			rows, kept = append(rows, row), kept+len(row)
		}
	}
}
