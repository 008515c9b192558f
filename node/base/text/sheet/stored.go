package sheet

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

// storedMark separates a cell's displayed text from its stored number.
const storedMark = "\x1f"

// StoredSheets is like [Sheets], but a numeric cell also holds its stored value, which [SplitCell]
// extracts. A number format can hide a sign or round, so money must not be read from the display.
func StoredSheets(raw []byte, limit TextLimit) ([]Sheet, error) {
	sheets, _, err := readSheets(raw, limit, true)
	return sheets, err
}

// SplitCell returns the displayed text of a cell from [StoredSheets], and its stored number, which
// is empty for other cells. The number has a decimal point, and never exactly three decimals, which
// could be mistaken for thousands.
func SplitCell(cell string) (shown, number string) {
	shown, number, _ = strings.Cut(cell, storedMark)
	return shown, number
}

// numberCell returns the text of a cell with the given display and stored value.
func (w *workbook) numberCell(shown, stored string) string {
	if !w.stored {
		return shown
	}
	value, err := strconv.ParseFloat(strings.TrimSpace(stored), 64)
	if err != nil || math.IsNaN(value) || math.Abs(value) > 1e18 {
		return shown
	}
	// Spreadsheets compute in binary. Digits after the 15th, or the 9th decimal, are rounding noise.
	whole := len(strconv.FormatInt(int64(math.Abs(value)), 10))
	number := strconv.FormatFloat(value, 'f', max(1, min(9, 15-whole)), 64)
	number = strings.TrimSuffix(strings.TrimRight(number, "0"), ".")
	if _, decimals, _ := strings.Cut(number, "."); len(decimals) == 3 {
		number += "0"
	}
	return shown + storedMark + number
}

// Day interprets a stored number as a date, and returns it as YYYY-MM-DD. A number that is too
// large to count days, such as 20261116, is returned unchanged.
func (s *Sheet) Day(number string) string {
	const lastDay = 2_958_465 // 31 December 9999
	days, err := strconv.ParseFloat(number, 64)
	if err != nil || days > lastDay {
		return number
	}
	t, err := excelize.ExcelDateToTime(math.Floor(days), s.from1904)
	if err != nil {
		return number
	}
	return t.Format(time.DateOnly)
}
