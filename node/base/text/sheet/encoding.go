package sheet

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	unicodeenc "golang.org/x/text/encoding/unicode"

	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// Hints for unreadable files.
const (
	saveAsCSV  = "save it as CSV: in Excel \"CSV UTF-8\", in LibreOffice \"Text CSV\" in UTF-8"
	SaveAsUTF8 = "save the file as CSV UTF-8, or name its encoding"
)

// FileError reports that a file cannot be read as a table. Its message and hint never quote the file.
type FileError struct {
	Message string
	Hint    string
	// Question is set if naming the file's encoding would make it readable.
	Question *EncodingQuestion
}

func (e *FileError) Error() string { return e.Message }

// Refusal returns the error as a refusal with the given reason, whose message begins with what.
func (e *FileError) Refusal(reason, what string) error {
	refused := problem.Refuse(problem.ClassBad, reason, e.Hint, "%s cannot be read: %s", what, e.Message)
	if e.Question != nil {
		return refused.Try(problem.GiveOption, "encoding", "NAME")
	}
	return refused
}

// Unreadable returns a [*FileError].
func Unreadable(message, hint string) *FileError { return &FileError{Message: message, Hint: hint} }

// ReadAll reads in, and returns an error if it has more than limit bytes.
func ReadAll(in io.Reader, limit int64) ([]byte, error) {
	raw, err := io.ReadAll(io.LimitReader(in, limit+1))
	if err == nil && int64(len(raw)) > limit {
		err = Unreadable(fmt.Sprintf("the file is larger than %d bytes", limit), "split it into smaller files")
	}
	return raw, err
}

// byName maps names to the supported encodings. The names are stored.
var byName = map[string]encoding.Encoding{
	"utf-8": unicodeenc.UTF8, "utf-16le": unicodeenc.UTF16(unicodeenc.LittleEndian, unicodeenc.UseBOM), "utf-16be": unicodeenc.UTF16(unicodeenc.BigEndian, unicodeenc.UseBOM),
	"latin-1": charmap.ISO8859_1, "iso-8859-2": charmap.ISO8859_2, "iso-8859-5": charmap.ISO8859_5, "iso-8859-6": charmap.ISO8859_6, "iso-8859-9": charmap.ISO8859_9,
	"iso-8859-15": charmap.ISO8859_15, "windows-1250": charmap.Windows1250, "windows-1251": charmap.Windows1251, "windows-1252": charmap.Windows1252,
	"windows-1253": charmap.Windows1253, "windows-1254": charmap.Windows1254, "windows-1256": charmap.Windows1256, "windows-1257": charmap.Windows1257,
	"koi8-r": charmap.KOI8R, "gb18030": simplifiedchinese.GB18030, "big5": traditionalchinese.Big5,
	"macintosh": charmap.Macintosh, "cp437": charmap.CodePage437, "cp850": charmap.CodePage850, "cp852": charmap.CodePage852,
}

// Encodings returns the sorted names of the supported encodings.
func Encodings() []string { return slices.Sorted(maps.Keys(byName)) }

// foreign returns an error that names the file type if raw is not a text table.
func foreign(raw []byte) *FileError {
	start := raw[:min(len(raw), 512)]
	html := bytes.ToLower(bytes.TrimSpace(record.TrimMark(start)))
	what, hint := record.ForeignForm(raw[:min(len(raw), record.SourceBytes)])
	switch {
	case bytes.HasPrefix(start, []byte("PK\x03\x04")):
		return Unreadable("this is a zip archive, not a table", saveAsCSV)
	case bytes.HasPrefix(start, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")):
		return Unreadable("this is an old Excel file (XLS), or one with a password", saveAsCSV)
	case bytes.HasPrefix(html, []byte("<")):
		return Unreadable("this is HTML or XML, not a CSV file", "open it in a spreadsheet program and "+saveAsCSV)
	case what != "" && what != "text in UTF-16":
		return Unreadable("this is "+what+", not a CSV file", hint)
	}
	return nil
}

// File is a table that the user gives.
type File struct {
	io.Reader
	Encoding string // one of [Encodings]; may be empty for UTF-8, or if the file has a byte order mark
}

// Text is like [Decode], but first refuses other types of file. For a workbook, it returns the only
// [Sheet] and the name "xlsx" or "ods".
func Text(raw []byte, given string) (text, name string, err error) {
	if IsWorkbook(raw) {
		return oneSheet(raw)
	}
	if err := foreign(raw); err != nil {
		return "", "", err
	}
	return Decode(raw, given)
}

// Decode returns a file's text and the name of its encoding: that of its byte order mark, or else the
// given one, or else UTF-8. It never guesses. Any error is a [*FileError].
func Decode(raw []byte, given string) (text, name string, err error) {
	if given != "" && byName[given] == nil {
		return "", "", Unreadable("there is no such encoding", "the encodings are: "+strings.Join(Encodings(), ", "))
	}
	name = cmp.Or(markedEncoding(raw), given, UTF8)
	if !strings.HasPrefix(name, "utf-16") && bytes.IndexByte(raw, 0) >= 0 {
		return "", "", Unreadable("this is not text: it contains zero bytes", saveAsCSV)
	}
	if name == UTF8 {
		if !utf8.Valid(raw) {
			return "", "", notUTF8(raw)
		}
		return string(record.TrimMark(raw)), name, nil
	}
	text, err = decode(raw, name, CommandLimit)
	return strings.TrimPrefix(text, Mark), name, err
}

// UTF8 is the name of the default encoding.
const UTF8 = "utf-8"

// markedEncoding returns the encoding that a file's byte order mark names, or "".
func markedEncoding(raw []byte) string {
	switch {
	case bytes.HasPrefix(raw, []byte(Mark)):
		return UTF8
	case bytes.HasPrefix(raw, []byte("\xff\xfe")):
		return "utf-16le"
	case bytes.HasPrefix(raw, []byte("\xfe\xff")):
		return "utf-16be"
	}
	return ""
}

// decode converts raw to UTF-8. That can triple its size, so it measures the result before allocating it.
func decode(raw []byte, encoding string, limit TextLimit) (string, error) {
	decoded := func() io.Reader { return byName[encoding].NewDecoder().Reader(bytes.NewReader(raw)) }
	size, err := io.Copy(io.Discard, io.LimitReader(decoded(), int64(limit)+1))
	if size > int64(limit) {
		return "", Unreadable(fmt.Sprintf("the file has more than %d MB of text", limit>>20), "split it into smaller files")
	}

	var text strings.Builder
	if err == nil {
		text.Grow(int(size))
		_, err = io.Copy(&text, decoded())
	}
	if err != nil {
		return "", Unreadable("the file cannot be read as "+encoding, SaveAsUTF8)
	}
	return text.String(), nil
}
