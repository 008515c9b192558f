package sheet

import (
	"encoding/csv"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"
)

// Separators lists the supported cell separators.
const Separators = ";,\t|"

// Separator parses Excel's optional first line, such as "sep=;", and returns the separator and the
// remaining text. Without such a line it returns 0 and text.
func Separator(text string) (rune, string) {
	line, after, ok := strings.Cut(text, "\n")
	said, is := strings.CutPrefix(strings.ToLower(line), "sep=")
	if r, size := utf8.DecodeRuneInString(said); ok && is && size > 0 && size == len(said) && strings.ContainsRune(Separators, r) {
		return r, after
	}
	return 0, text
}

// Heading is the row of a table that names its columns.
type Heading struct {
	Line      int // on which it begins, from 1
	Separator rune
	Cells     []string
}

// FindHeading finds a table's headings, and with them its separator. It splits the first rows at each
// of the separators, and returns the first row with the highest score above 0.
func FindHeading(text, separators string, rows int, score func(Heading) int) (best Heading, ok bool) {
	most := 0
	for _, separator := range separators {
		r := NewReader(text, separator)
		for range rows {
			cells, err := r.Read()
			if errors.As(err, new(*csv.ParseError)) {
				continue
			}
			if err != nil {
				break
			}
			row := Heading{Line: r.Line(), Separator: separator, Cells: cells}
			if n := score(row); n > most {
				most = n
				best = row
				best.Cells = slices.Clone(cells)
			}
		}
	}
	return best, most > 0
}

// Needing returns a score for [FindHeading] that accepts a row with all the given headings, in lower
// case.
func Needing(headings ...string) func(Heading) int {
	return func(row Heading) int {
		for _, heading := range headings {
			matches := func(cell string) bool { return strings.EqualFold(strings.TrimSpace(cell), heading) }
			if !slices.ContainsFunc(row.Cells, matches) {
				return 0
			}
		}
		return 1
	}
}
