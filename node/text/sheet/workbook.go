package sheet

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

// Bounds of a workbook, whose parts are packed: a small file can become a large one.
const (
	maxUnpacked = 256 << 20 // bytes of all parts, and of the text of all sheets
	maxColumns  = 1000
	maxLines    = 1 << 20 // of a sheet, as spreadsheets have it
)

// Sheet is a sheet of a workbook as a CSV file would have it: each row is one line, each cell stands in quotation marks,
// and commas stand between them.
type Sheet struct {
	Name   string
	Text   string
	Hidden []int // lines that the spreadsheet does not show, such as those that a filter leaves out
}

// IsWorkbook reports whether a file is a workbook of Excel (XLSX) or OpenDocument (ODS), by its parts.
func IsWorkbook(raw []byte) bool { return kindOf(raw) != "" }

// Kinds of workbooks.
const (
	xlsx = "xlsx"
	ods  = "ods"
)

func kindOf(raw []byte) string {
	if !bytes.HasPrefix(raw, []byte("PK\x03\x04")) {
		return ""
	}
	parts, err := zip.NewReader(bytes.NewReader(raw), int64(len(raw)))
	if err != nil {
		return ""
	}
	for _, part := range parts.File {
		switch part.Name {
		case "xl/workbook.xml":
			return xlsx
		case "content.xml":
			return ods
		}
	}
	return ""
}

// Sheets returns those sheets of a workbook that are shown and have anything in them, and what kind of file it is. The
// error is a [*FileError].
func Sheets(raw []byte) (sheets []Sheet, kind string, err error) {
	defer func() {
		if recover() != nil { // what a broken file does to a library is no reason to stop a node
			sheets, err = nil, brokenWorkbook()
		}
	}()
	kind = kindOf(raw)
	if kind == ods {
		sheets, err = readODS(raw)
	} else {
		sheets, err = readXLSX(raw)
	}
	if err != nil && !errors.As(err, new(*FileError)) {
		err = brokenWorkbook()
	}
	return slices.DeleteFunc(sheets, func(s Sheet) bool { return strings.Trim(s.Text, "\n") == "" }), kind, err
}

func brokenWorkbook() *FileError {
	return &FileError{"this workbook is incomplete, or has a password", "open it in a spreadsheet program, and save it again, without a password; or " + saveAsCSV}
}

func largeWorkbook() *FileError {
	return &FileError{fmt.Sprintf("this workbook has more than %d MB, %d rows or %d columns when it is unpacked", maxUnpacked>>20, maxLines, maxColumns), "keep the table alone, or " + saveAsCSV}
}

// oneSheet returns the text of the only sheet with anything in it.
func oneSheet(raw []byte) (text, kind string, err error) {
	sheets, kind, err := Sheets(raw)
	switch {
	case err != nil:
		return "", "", err
	case len(sheets) > 1:
		return "", "", &FileError{fmt.Sprintf("this workbook has %d sheets with something in them", len(sheets)), "keep the one that is meant, or save it as CSV"}
	case len(sheets) == 0:
		return "", kind, nil
	}
	return sheets[0].Text, kind, nil
}

// quoting writes the text of sheets.
type quoting struct {
	strings.Builder
	left  *int // bytes that may still be written, for all sheets
	width int  // cells of the widest row so far; the others end in empty ones, as CSV has it
}

// row writes a row.
func (q *quoting) row(cells []string) error {
	for len(cells) > 0 && strings.TrimSpace(cells[len(cells)-1]) == "" {
		cells = cells[:len(cells)-1]
	}
	if len(cells) > maxColumns {
		return largeWorkbook()
	}
	if len(cells) > 0 {
		q.width = max(q.width, len(cells))
		cells = append(cells, make([]string, q.width-len(cells))...)
	}
	for i, cell := range cells {
		if *q.left -= len(cell) + len(`"",`); *q.left < 0 {
			return largeWorkbook()
		}
		if i > 0 {
			q.WriteByte(',')
		}
		if cell == "" {
			continue
		}
		q.WriteByte('"')
		_, _ = inCell.WriteString(q, cell)
		q.WriteByte('"')
	}
	*q.left--
	return q.WriteByte('\n')
}

// Lines of a cell are parted by LineInCell, so that each row stays one line.
var inCell = strings.NewReplacer(`"`, `""`, "\r\n", LineInCell, "\n", LineInCell, "\r", LineInCell)

// LineInCell stands between two lines of a cell.
const LineInCell = "\u2028"

func readXLSX(raw []byte) (sheets []Sheet, err error) {
	// Parts above the limit for XML would be unpacked into files, which people's data must not be.
	f, err := excelize.OpenReader(bytes.NewReader(raw), excelize.Options{UnzipSizeLimit: maxUnpacked, UnzipXMLSizeLimit: maxUnpacked, ShortDatePattern: "yyyy-mm-dd"})
	if err != nil {
		if strings.Contains(err.Error(), "unzip size") {
			return nil, largeWorkbook()
		}
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	props, err := f.GetWorkbookProps()
	if err != nil {
		return nil, err
	}
	from1904 := props.Date1904 != nil && *props.Date1904
	left := maxUnpacked
	for _, name := range f.GetSheetList() {
		visible, err := f.GetSheetVisible(name)
		if err != nil {
			return nil, err
		}
		if !visible {
			continue
		}
		s, err := readXLSXSheet(f, name, from1904, &left)
		if err != nil && strings.HasSuffix(err.Error(), "is not a worksheet") { // a chart
			continue
		}
		if err != nil {
			return nil, err
		}
		sheets = append(sheets, *s)
	}
	return sheets, nil
}

// readXLSXSheet reads a sheet twice at a time: as it is shown, and as it is stored, which tells the days of dates.
func readXLSXSheet(f *excelize.File, name string, from1904 bool, left *int) (*Sheet, error) {
	shown, err := f.Rows(name)
	if err != nil {
		return nil, err
	}
	stored, err := f.Rows(name)
	if err != nil {
		return nil, err
	}
	s, text := &Sheet{Name: name}, quoting{left: left}
	for line := 1; shown.Next() && stored.Next(); line++ {
		cells, err := shown.Columns()
		if err != nil {
			return nil, err
		}
		values, err := stored.Columns(excelize.Options{RawCellValue: true})
		if err != nil {
			return nil, err
		}
		for i := range cells {
			if i < len(values) && cells[i] != values[i] {
				cells[i] = dayOf(cells[i], values[i], from1904)
			}
		}
		if line > maxLines {
			return nil, largeWorkbook()
		}
		if len(cells) > 0 && shown.GetRowOpts().Hidden {
			s.Hidden = append(s.Hidden, line)
		}
		if err := text.row(cells); err != nil {
			return nil, err
		}
	}
	s.Text = text.String()
	return s, errors.Join(shown.Close(), stored.Close())
}

// dayOf returns a date as YYYY-MM-DD that is stored as a number of days, however it is shown; anything else as it is shown.
func dayOf(shown, stored string, from1904 bool) string {
	days, err := strconv.ParseFloat(stored, 64)
	if _, bad := ReadDate(shown); err != nil || bad != "" && bad != ShortYear {
		return shown
	}
	t, err := excelize.ExcelDateToTime(days, from1904)
	if err != nil {
		return shown
	}
	return t.Format(time.DateOnly)
}
