package sheet

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// EncodingQuestion asks which encoding a file has, by showing some of its text in each.
type EncodingQuestion struct {
	Readings []Reading // no two have the same sample
}

// Reading is a sample of a file's text in one encoding.
type Reading struct {
	Encoding string
	Sample   string
}

// usualEncodings are the encodings that a question offers, with those of Excel on Windows first.
var usualEncodings = []string{
	"windows-1252", "windows-1250", "windows-1254", "windows-1251", "windows-1256", "windows-1253", "windows-1257",
	"macintosh", "cp850", "cp852", "gb18030", "big5",
}

// maxSampleCell limits each cell of a sample, in bytes.
const maxSampleCell = 60

// AskEncoding returns the question for a file that [Text] refuses only because it is not UTF-8, or
// nil. It does not open a workbook.
func AskEncoding(raw []byte, given string) *EncodingQuestion {
	if IsWorkbook(raw) || (given != "" && given != UTF8) {
		return nil
	}
	_, _, err := Text(raw, given)
	if bad, ok := err.(*FileError); ok {
		return bad.Question
	}
	return nil
}

// notUTF8 returns the error for a file that is not valid UTF-8.
func notUTF8(raw []byte) *FileError {
	number := 0
	for line := range bytes.Lines(raw) {
		if number++; !utf8.Valid(line) {
			break
		}
	}
	message := fmt.Sprintf("line %d is not UTF-8", number)
	if markedEncoding(raw) != "" {
		return Unreadable(message+", although the file is marked as UTF-8", "correct that line, and save the file again")
	}
	return &FileError{Message: message, Hint: SaveAsUTF8, Question: QuestionAmong(raw, usualEncodings...)}
}

// QuestionAmong returns the readings of a file in the given encodings. "Müller" reads the same in
// several of them, so the sample goes on until it has a cell for each difference, such as "Ayşe" and "Ayþe".
func QuestionAmong(raw []byte, encodings ...string) *EncodingQuestion {
	var readings []Reading
	for _, name := range encodings {
		readings = append(readings, Reading{Encoding: name})
	}
	for _, cell := range cellsWithNewBytes(raw) {
		var possible, longer []Reading
		for _, r := range readings {
			text, err := byName[r.Encoding].NewDecoder().String(string(cell))
			if err != nil || strings.ContainsFunc(text, isUndecoded) {
				continue
			}
			possible = append(possible, r)
			r.Sample = strings.TrimPrefix(r.Sample+" · "+strings.Map(dropInvisible, text), " · ")
			longer = append(longer, r)
		}
		readings = possible
		isFirst := len(possible) > 0 && possible[0].Sample == ""
		if isFirst || len(distinct(longer)) > len(distinct(possible)) {
			readings = longer
		}
	}
	return &EncodingQuestion{Readings: distinct(readings)}
}

func isUndecoded(r rune) bool { return r == utf8.RuneError || unicode.IsControl(r) }

// dropInvisible drops the characters that only steer the direction or the breaks of a text.
func dropInvisible(r rune) rune {
	if unicode.Is(unicode.Cf, r) {
		return -1
	}
	return r
}

// distinct returns the first reading with each sample.
func distinct(readings []Reading) (some []Reading) {
	for _, r := range readings {
		if !slices.ContainsFunc(some, func(other Reading) bool { return other.Sample == r.Sample }) {
			some = append(some, r)
		}
	}
	return some
}

// cellsWithNewBytes returns the cells in which each byte beyond ASCII first appears. Of a long cell,
// it returns the word.
func cellsWithNewBytes(raw []byte) (cells [][]byte) {
	// No encoding uses these bytes within a character.
	isBoundary := func(b byte) bool { return b < ' ' || strings.IndexByte(`;,"<>`, b) >= 0 }
	isSpace := func(b byte) bool { return b == ' ' || isBoundary(b) }

	var seen [256]bool
	for at, b := range raw {
		if b < utf8.RuneSelf || seen[b] {
			continue
		}
		seen[b] = true
		cell := around(raw, at, isBoundary)
		if cell == nil {
			cell = around(raw, at, isSpace)
		}
		if cell != nil {
			cells = append(cells, bytes.TrimSpace(cell))
		}
	}
	return cells
}

// around returns the bytes between the boundaries on either side of an index, or nil if they are too
// many for a sample.
func around(raw []byte, at int, isBoundary func(byte) bool) []byte {
	from, to := at, at
	for from > 0 && !isBoundary(raw[from-1]) && to-from <= maxSampleCell {
		from--
	}
	for to < len(raw) && !isBoundary(raw[to]) && to-from <= maxSampleCell {
		to++
	}
	if to-from > maxSampleCell {
		return nil
	}
	return raw[from:to]
}
