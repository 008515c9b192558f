package sheet

import (
	"encoding/xml"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

// numberFormats applies the number formats of an XLSX file, so that member 7 is "007" if the
// spreadsheet shows that. Excelize formats only cells, so each number passes through the one cell
// of a scratch workbook.
type numberFormats struct {
	scratch  *excelize.File
	from1904 bool

	codes  map[int]string // custom formats by ID
	styles []int          // the format ID of each cell style
	made   map[int]int    // styles of the scratch workbook by format ID

	section string // of styles.xml that is being read
}

const (
	scratchSheet, scratchCell = "Sheet1", "A1"

	maxFormatSize = 1 << 10 // bytes; Excel allows 255 characters
	maxNumberSize = 1 << 9  // bytes; a float64 has up to 309 digits
)

func newNumberFormats() *numberFormats {
	return &numberFormats{
		scratch: excelize.NewFile(excelize.Options{ShortDatePattern: "yyyy-mm-dd"}),
		codes:   map[int]string{}, made: map[int]int{},
	}
}

func (f *numberFormats) close() error { return f.scratch.Close() }

// countFrom1904 selects the epoch of old Macintosh workbooks.
func (f *numberFormats) countFrom1904() error {
	f.from1904 = true
	return f.scratch.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &f.from1904})
}

// visit reads a token of styles.xml.
func (f *numberFormats) visit(in *XMLScanner, token xml.Token) error {
	e, ok := token.(xml.StartElement)
	if !ok {
		return nil
	}
	id, _ := strconv.Atoi(attr(&e, "numFmtId")) // the default is 0
	switch {
	case in.depth == 2:
		f.section = e.Name.Local
	case f.section == "numFmts" && e.Name.Local == "numFmt":
		f.codes[id] = attr(&e, "formatCode")
		if len(f.codes) > maxFormats || len(f.codes[id]) > maxFormatSize {
			return errLimit
		}
	case f.section == "cellXfs" && e.Name.Local == "xf":
		if f.styles = append(f.styles, id); len(f.styles) > maxStyles {
			return errLimit
		}
	}
	return nil
}

// format returns a number as a cell style shows it, but a date always as YYYY-MM-DD.
func (f *numberFormats) format(number string, style int) (string, error) {
	if len(number) > maxNumberSize {
		return number, nil
	}
	id := 0
	if 0 <= style && style < len(f.styles) {
		id = f.styles[style]
	}
	made, err := f.scratchStyle(id)
	if err != nil {
		return "", err
	}
	err = errors.Join(
		f.scratch.SetCellDefault(scratchSheet, scratchCell, number),
		f.scratch.SetCellStyle(scratchSheet, scratchCell, scratchCell, made))
	if err != nil {
		return "", err
	}
	shown, err := f.scratch.GetCellValue(scratchSheet, scratchCell)
	if err != nil || shown == number || !isDateFormat(f.codes[id]) {
		return shown, err
	}
	return dayOf(shown, number, f.from1904), nil
}

// scratchStyle returns the style of the scratch workbook that has a number format.
func (f *numberFormats) scratchStyle(id int) (int, error) {
	if made, ok := f.made[id]; ok || (id == 0 && f.codes[id] == "") {
		return made, nil
	}
	if len(f.made) == maxFormats {
		return 0, errLimit
	}
	style := excelize.Style{NumFmt: id}
	if code := f.codes[id]; code != "" {
		style = excelize.Style{CustomNumFmt: &code}
	}
	made, err := f.scratch.NewStyle(&style)
	f.made[id] = made
	return made, err
}

// literals matches the parts of a number format that are not placeholders.
var literals = Pattern(`"[^"]*"|\[[^\]]*\]|[\\_*].`)

// isDateFormat reports whether a custom format can show a date. Digits that are only padded or
// grouped, as in 00000101 or 01-02-03, can resemble one. No built-in format, whose code is "", does that.
func isDateFormat(code string) bool {
	return code == "" || strings.ContainsAny(literals().ReplaceAllString(code, ""), "dDmMyY")
}

// dayOf returns a date that is stored as a number of days as YYYY-MM-DD, and anything else as shown.
func dayOf(shown, stored string, from1904 bool) string {
	days, err := strconv.ParseFloat(stored, 64)
	if _, bad := ReadDate(shown); err != nil || (bad != "" && bad != ShortYear) {
		return shown
	}
	t, err := excelize.ExcelDateToTime(days, from1904)
	if err != nil {
		return shown
	}
	return t.Format(time.DateOnly)
}
