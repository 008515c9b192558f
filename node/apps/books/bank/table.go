package bank

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"pyvnode/node/base/text/sheet"
)

// header says where a table begins and what its columns are called.
type header struct {
	line      int // The table's rows come after this line.
	separator rune
	headings  []string // They are empty strings if the table has no headings.
	profile   *profile
}

// workbook parses the sheet of a workbook that holds the statement.
func (r *parser) workbook(raw []byte, profiles []*profile) error {
	sheets, err := sheet.StoredSheets(raw, cmp.Or(r.Limit, sheet.UploadLimit))
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(sheets, func(s sheet.Sheet) bool { return strings.EqualFold(s.Name, r.Sheet) }); i >= 0 {
		sheets = sheets[i : i+1]
	}
	var choices []Choice
	for i := range sheets {
		if _, ok := r.findHeader(sheets[i].Text, ",", profiles); ok {
			r.sheet = &sheets[i]
			choices = append(choices, Choice{fmt.Sprintf("%q", shorten(r.sheet.Name)), Mapping{Sheet: r.sheet.Name}})
		}
	}
	switch len(choices) {
	case 0:
		return noTable()
	case 1:
		return r.table(r.sheet.Text, profiles)
	}
	return r.ask("which sheet of the workbook is this account's statement?", choices...)
}

func noTable() error {
	return sheet.Unreadable(fmt.Sprintf("none of the first %d lines has both a date and an amount, or their headings", headingWithin), askFor)
}

var dateLike = sheet.Pattern(`^(\d{1,4}[-/. ]+\pL*\d*[-/. ]+\d{2,4}|\d{10,14})\b`)

// explainNoTable names the cell that keeps a row with an amount from being read, if it resembles a
// date or the user has called it one.
func (r *parser) explainNoTable(text, separators string) error {
	for _, separator := range separators {
		for line, cells := range rows(text, separator, nil) {
			if line > headingWithin {
				break
			}
			if !slices.ContainsFunc(cells, isMoney) {
				continue
			}
			for i, cell := range cells {
				if r.isMeantAsDate(i, cell) {
					return sheet.Unreadable(fmt.Sprintf("line %d has an amount, but %.30q is not a known form of date", line, cell),
						"write the dates as YYYY-MM-DD")
				}
			}
		}
	}
	return noTable()
}

// isMeantAsDate reports whether the user has called a cell's column the date. If they have named no
// columns, it reports whether the cell resembles a date.
func (r *parser) isMeantAsDate(column int, cell string) bool {
	if len(r.given) > 0 {
		return r.given[strconv.Itoa(column+1)] == Date
	}
	return !isMoney(cell) && dateLike().MatchString(cell)
}

// table parses CSV.
func (r *parser) table(text string, profiles []*profile) error {
	for line := range strings.Lines(text) {
		if len(line) > maxColumns && slices.ContainsFunc([]string{";", ",", "\t", "|"}, func(separator string) bool { return strings.Count(line, separator) > maxColumns }) {
			return sheet.Unreadable(fmt.Sprintf("a line has more than %d cells", maxColumns), askFor)
		}
	}
	said, rest := sheet.Separator(text)
	separators, skipped := sheet.Separators, 0
	if r.sheet != nil {
		separators = ","
	} else if said != 0 {
		separators, skipped = string(said), 1
	}
	h, ok := r.findHeader(rest, separators, profiles)
	if !ok {
		return r.explainNoTable(rest, separators)
	}
	r.begin()
	r.useHeader(h, profiles)
	var err error
	bad := func(line int, why error) {
		if errors.As(why, new(*sheet.FileError)) {
			err = why
		} else if line > h.line {
			r.wrong(line+skipped, "its quotation marks are not valid CSV")
		}
	}
	kept := 0
	for line, cells := range rows(rest, h.separator, bad) {
		if line <= h.line {
			r.above(line+skipped, cells)
			continue
		}
		if strings.TrimSpace(strings.Join(cells, "")) == "" {
			continue
		}
		cells = cells[:min(len(cells), len(r.columns)+moreCells)]
		if kept += len(cells); len(r.rows) == MaxLines || kept > maxCells {
			return tooLong()
		}
		of := row{line: line + skipped, cells: slices.Clone(cells)}
		if r.profile.isFrame(&of) || slices.Equal(cells, h.headings) {
			of.state = summary
		}
		r.rows = append(r.rows, of)
	}
	if err != nil {
		return err
	}
	if len(r.rows) == 0 && len(r.Findings) > 0 {
		return nil
	}
	if err := r.completeLayout(); err != nil {
		return err
	}
	r.markRows()
	r.markTestRows()
	return nil
}

// useHeader gives the columns their meanings.
func (r *parser) useHeader(h header, profiles []*profile) {
	r.useLayout(h.headings)
	r.separator = string(h.separator)
	r.headings, r.profile = h.headings, cmp.Or(h.profile, r.profile)
	r.columns = r.columnsOf(h.headings, r.profile)
	r.Profile, r.Dates = r.profile.Name, cmp.Or(r.profile.Dates, r.Dates)
	for i := range r.columns {
		if c := r.given[strconv.Itoa(i+1)]; c != "" && r.name(i) == strconv.Itoa(i+1) {
			r.setColumn(i, c)
		}
	}
	r.typeColumn = r.first(Type)
	if r.Profile == "" {
		var lacks []string
		if r.near, lacks = nearProfile(profiles, h.headings); len(lacks) > 0 {
			r.useNearProfile()
			r.warn("the file nearly matches the profile %q, but lacks %s. Check its amounts and signs, or export it with all columns",
				r.near.Name, quoted(lacks))
		}
	}
	r.findDetails()
	for n, i := range r.indexes(Status) {
		if n == 0 || r.given[key(r.name(i))] == Status {
			r.statuses = append(r.statuses, i)
		}
	}
}

// moreCells is the number of cells kept beyond the last heading. Descriptions may contain unquoted
// separators or continue there.
const moreCells = 8

// findHeader finds the row of headings that names a date and an amount, or else the first rows that
// have both.
func (r *parser) findHeader(text, separators string, profiles []*profile) (best header, ok bool) {
	found, ok := sheet.FindHeading(text, separators, headingWithin, func(row sheet.Heading) int {
		cells := row.Cells[:min(len(row.Cells), maxColumns)]
		hasDay := slices.ContainsFunc(cells, func(cell string) bool { return isDay(shown(cell)) })
		if row.Line > headingWithin || len(cells) < 2 || hasDay {
			return 0
		}
		columns := r.columnsOf(cells, matchProfile(profiles, cells))
		if !slices.Contains(columns, Date) || !hasAmounts(columns) {
			return 0
		}
		return len(slices.Compact(slices.Sorted(slices.Values(append(columns, ""))))) // the number of meanings
	})
	if ok {
		cells := found.Cells[:min(len(found.Cells), maxColumns)]
		return header{found.Line, found.Separator, cells, matchProfile(profiles, cells)}, true
	}

	most := 0
	for _, isAmount := range []func(string) bool{isMoney, isNumber} {
		for _, separator := range separators {
			if h, n := r.findRows(text, separator, isAmount); n > most {
				most, best = n, h
			}
		}
		if most > 0 {
			break
		}
	}
	return best, most > 0
}

// findRows finds a table by its rows with a date and an amount, and counts their cells.
func (r *parser) findRows(text string, separator rune, isAmount func(string) bool) (h header, found int) {
	type sampled struct {
		line  int
		cells []string
		data  bool
	}
	var all []sampled
	widths, usual, seen := map[int]int{}, 0, 0
	for line, cells := range rows(text, separator, nil) {
		seen += len(cells)
		isSampleFull := len(all) == maxSampleRows || seen > maxSampleCells
		isTooLateToBegin := found == 0 && line > headingWithin
		if isSampleFull || isTooLateToBegin {
			break
		}
		data := slices.ContainsFunc(cells, func(cell string) bool { return isDay(shown(cell)) || waiting()[word(cell)] }) &&
			slices.ContainsFunc(cells, func(cell string) bool { return !isDay(shown(cell)) && isAmount(stored(cell)) })
		if all = append(all, sampled{line, slices.Clone(cells), data}); data {
			found += len(cells)
			if widths[len(cells)]++; widths[len(cells)] >= widths[usual] {
				usual = len(cells)
			}
		}
	}
	if found == 0 {
		return h, 0
	}
	h = header{line: all[slices.IndexFunc(all, func(s sampled) bool { return s.data })].line - 1, separator: separator}
	isWord := func(cell string) bool { return strings.ContainsFunc(cell, unicode.IsLetter) }
	for _, s := range all {
		if s.data && len(s.cells) == usual {
			break
		}
		if len(s.cells) >= max(2, usual-1) && slices.ContainsFunc(s.cells[1:], isWord) && !s.data && !slices.ContainsFunc(s.cells, isMoney) {
			h.line, h.headings = s.line, s.cells
		}
	}
	for width := range widths {
		h.headings = append(h.headings, make([]string, max(0, width-len(h.headings)))...)
	}
	return h, found
}

func tooLong() error {
	return sheet.Unreadable(fmt.Sprintf("the statement has more than %d lines", MaxLines), "split it into whole days")
}

// rows yields the rows of a table with the lines on which they begin. It calls bad, if not nil, for
// each row that is not valid CSV, and with a [*sheet.FileError] if it has to stop early.
func rows(text string, separator rune, bad func(line int, err error)) func(yield func(int, []string) bool) {
	return func(yield func(int, []string) bool) {
		c := sheet.NewReader(text, separator)
		for broken := 0; ; {
			cells, err := c.Read()
			if errors.As(err, new(*csv.ParseError)) {
				if broken++; broken > MaxLines {
					err = tooLong()
				}
			}
			if err != nil && !errors.Is(err, io.EOF) && bad != nil {
				bad(c.Line(), err)
			}
			if errors.As(err, new(*csv.ParseError)) {
				continue
			}
			if err != nil || !yield(c.Line(), cells[:min(len(cells), maxColumns)]) {
				return
			}
		}
	}
}
