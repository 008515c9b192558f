package sheet

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
)

// Sheet is a sheet of a workbook as CSV: each row is one line, and cells are quoted and separated
// by commas.
type Sheet struct {
	Name   string
	Text   string
	Hidden []int // lines that the spreadsheet does not show, such as those that a filter leaves out

	from1904 bool // the epoch of its dates
}

// IsWorkbook reports whether a file is an Excel (XLSX) or OpenDocument (ODS) workbook.
func IsWorkbook(raw []byte) bool { return openWorkbook(raw) != nil }

// Kinds of workbooks.
const (
	xlsx = "xlsx"
	ods  = "ods"
)

// workbook is a zip archive that is being read, with the share of each limit that it has used.
type workbook struct {
	kind   string
	parts  map[string]*zip.File // by lower-case name
	sheets []Sheet
	stored bool // cells also hold their stored numbers
	limit  TextLimit

	unpacked    uint64
	text, cells int
}

// openWorkbook returns nil if the file is not a workbook.
func openWorkbook(raw []byte) *workbook {
	const fileHeader, directoryHeader = "PK\x03\x04", "PK\x01\x02"
	if !bytes.HasPrefix(raw, []byte(fileHeader)) || bytes.Count(raw, []byte(directoryHeader)) > maxParts {
		return nil
	}
	archive, err := zip.NewReader(bytes.NewReader(raw), int64(len(raw)))
	if err != nil {
		return nil
	}
	w := &workbook{parts: map[string]*zip.File{}}
	for _, part := range archive.File {
		w.parts[strings.ToLower(strings.ReplaceAll(part.Name, `\`, "/"))] = part
	}
	switch {
	case w.parts[xlsxWorkbook] != nil:
		w.kind = xlsx
	case w.parts[odsContent] != nil:
		w.kind = ods
	default:
		return nil
	}
	return w
}

// Sheets returns the visible, non-empty sheets of a workbook, and the kind of file. The error is a
// [*FileError].
func Sheets(raw []byte, limit TextLimit) (sheets []Sheet, kind string, err error) {
	return readSheets(raw, limit, false)
}

func readSheets(raw []byte, limit TextLimit, stored bool) (sheets []Sheet, kind string, err error) {
	defer func() {
		if recover() != nil { // a number format that crashes the library must not stop the node
			sheets, err = nil, brokenWorkbook()
		}
	}()
	w := openWorkbook(raw)
	if w == nil {
		return nil, "", brokenWorkbook()
	}
	w.stored = stored
	w.limit = limit
	if w.kind == ods {
		err = w.readODS()
	} else {
		err = w.readXLSX()
	}
	switch {
	case errors.Is(err, ErrXMLLimit), errors.Is(err, errLimit):
		return nil, w.kind, largeWorkbook(limit)
	case errors.As(err, new(*FileError)):
		return nil, w.kind, err
	case err != nil:
		return nil, w.kind, brokenWorkbook()
	}
	return slices.DeleteFunc(w.sheets, func(s Sheet) bool { return s.Text == "" }), w.kind, nil
}

func brokenWorkbook() *FileError {
	return Unreadable("this workbook is incomplete, or has a password", "open it in a spreadsheet program, and save it again, without a password; or "+saveAsCSV)
}

// oneSheet returns the text of the only non-empty sheet.
func oneSheet(raw []byte) (text, kind string, err error) {
	sheets, kind, err := Sheets(raw, UploadLimit)
	switch {
	case err != nil:
		return "", "", err
	case len(sheets) > 1:
		return "", "", Unreadable(fmt.Sprintf("this workbook has %d sheets with something in them", len(sheets)), "keep the one that is meant, or save it as CSV")
	case len(sheets) == 0:
		return "", kind, nil
	}
	return sheets[0].Text, kind, nil
}

// scan calls visit with each XML token of a part. The error is [fs.ErrNotExist] if the part is missing.
func (w *workbook) scan(name string, visit func(*XMLScanner, xml.Token) error) error {
	part := w.parts[strings.ToLower(name)]
	if part == nil {
		return fs.ErrNotExist
	}
	// Package zip fails if a part is longer than it claims.
	if part.UncompressedSize64 > maxUnpacked-w.unpacked {
		return errLimit
	}
	w.unpacked += part.UncompressedSize64
	content, err := part.Open()
	if err != nil {
		return err
	}
	defer func() { _ = content.Close() }() // opened for reading only
	for in := NewXMLScanner(content); ; {
		token, err := in.Token()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = visit(in, token)
		}
		if err != nil {
			return err
		}
	}
}

// reserve counts bytes that are about to be kept against the limit.
func (w *workbook) reserve(size int) error {
	if size > int(w.limit)-w.text {
		return errLimit
	}
	w.text += size
	return nil
}

// sheetWriter turns the cells of one sheet into CSV.
type sheetWriter struct {
	book  *workbook
	sheet Sheet
	text  strings.Builder
	cells []string // of the current row, without trailing empty ones
	line  int      // lines written
	width int      // cells of the widest row so far; narrower rows are padded to it
}

// newSheet begins a sheet.
func (w *workbook) newSheet(name string) (*sheetWriter, error) {
	if len(w.sheets) == maxSheets {
		return nil, errLimit
	}
	return &sheetWriter{book: w, sheet: Sheet{Name: name}}, w.reserve(len(name))
}

// set sets a cell of the current row. Columns count from 0.
func (s *sheetWriter) set(column int, text string) error {
	if text == "" {
		return nil
	}
	if s.book.cells++; column >= maxColumns || s.book.cells > s.book.limit.cells() {
		return errLimit
	}
	if missing := column + 1 - len(s.cells); missing > 0 {
		s.cells = append(s.cells, make([]string, missing)...)
	}
	s.cells[column] = text
	return nil
}

// endRow writes the current row a number of times, beginning on a line that counts from 1.
func (s *sheetWriter) endRow(line, times int, hidden bool) error {
	cells := s.cells
	s.cells = s.cells[:0]
	if len(cells) == 0 {
		return nil
	}
	gap := max(0, line-s.line-1)
	if s.line+gap+times > maxLines {
		return errLimit
	}
	s.width = max(s.width, len(cells))
	size := s.width // commas and the line end
	if hidden {
		size += 8 // its entry in Hidden
	}
	for _, cell := range cells {
		if size += quotedSize(cell); size > int(s.book.limit) {
			return errLimit
		}
	}
	if size > int(s.book.limit)/times {
		return errLimit
	}
	if err := s.book.reserve(gap + size*times); err != nil {
		return err
	}
	s.text.Grow(gap + size*times)
	s.text.WriteString(strings.Repeat("\n", gap))
	s.line += gap
	for range times {
		s.writeRow(cells)
		if s.line++; hidden {
			s.sheet.Hidden = append(s.sheet.Hidden, s.line)
		}
	}
	return nil
}

func (s *sheetWriter) writeRow(cells []string) {
	for i := range s.width {
		if i > 0 {
			s.text.WriteByte(',')
		}
		if i < len(cells) && cells[i] != "" {
			s.text.WriteByte('"')
			_, _ = inCell.WriteString(&s.text, cells[i])
			s.text.WriteByte('"')
		}
	}
	s.text.WriteByte('\n')
}

// close adds the sheet to its workbook.
func (s *sheetWriter) close() {
	s.sheet.Text = s.text.String()
	s.book.sheets = append(s.book.sheets, s.sheet)
}

// LineInCell replaces line breaks inside a cell, so that each row stays one line.
const LineInCell = "\u2028"

var inCell = strings.NewReplacer(`"`, `""`, "\r\n", LineInCell, "\n", LineInCell, "\r", LineInCell)

// quotedSize returns the greatest number of bytes that writeRow writes for a cell.
func quotedSize(cell string) int {
	if cell == "" {
		return 0
	}
	breaks := strings.Count(cell, "\n") + strings.Count(cell, "\r")
	return len(`""`) + len(cell) + strings.Count(cell, `"`) + breaks*(len(LineInCell)-1)
}

// cellText collects the text of one cell.
type cellText []byte

func (c *cellText) add(text []byte) error {
	if len(*c)+len(text) > maxPiece {
		return errLimit
	}
	*c = append(*c, text...)
	return nil
}

// take returns the text and starts a new one. White space alone counts as an empty cell.
func (c *cellText) take() string {
	text := *c
	*c = text[:0]
	if len(bytes.TrimSpace(text)) == 0 {
		return ""
	}
	return string(text)
}
