package sheet

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	unicodeenc "golang.org/x/text/encoding/unicode"

	"pyvnode/ledger/record"
)

// Hints for unreadable files.
const (
	saveAsCSV  = "save it as CSV: in Excel \"CSV UTF-8\", in LibreOffice \"Text CSV\" in UTF-8"
	SaveAsUTF8 = "save it as CSV in UTF-8, or say which encoding it has"
)

// FileError reports that a file cannot be read as a table. It never quotes the file.
type FileError struct {
	Message string
	Hint    string
}

func (e *FileError) Error() string { return e.Message }

// Unreadable returns a [*FileError].
func Unreadable(message, hint string) *FileError { return &FileError{message, hint} }

// ErrUnknownEncoding is the error for a text whose encoding cannot be detected.
var ErrUnknownEncoding = &FileError{"its characters beyond ASCII are in none of the encodings that can be detected: UTF-8, UTF-16, Windows-1252, Latin-1", SaveAsUTF8}

// Separators lists the supported cell separators.
const Separators = ";,\t|"

// ReadAll reads in, and returns an error if it has more than limit bytes.
func ReadAll(in io.Reader, limit int64) ([]byte, error) {
	raw, err := io.ReadAll(io.LimitReader(in, limit+1))
	if err == nil && int64(len(raw)) > limit {
		err = &FileError{fmt.Sprintf("the file is larger than %d bytes", limit), "split it into smaller files"}
	}
	return raw, err
}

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

// byName maps names to the supported encodings. UTF-8 and UTF-16 are also detected automatically.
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
		return &FileError{"this is a zip archive, not a table", saveAsCSV}
	case bytes.HasPrefix(start, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")):
		return &FileError{"this is an old Excel file (XLS), or one with a password", saveAsCSV}
	case bytes.HasPrefix(html, []byte("<")):
		return &FileError{"this is HTML or XML, not a CSV file", "open it in a spreadsheet program and " + saveAsCSV}
	case what != "" && what != "text in UTF-16":
		return &FileError{"this is " + what + ", not a CSV file", hint}
	}
	return nil
}

// Text decodes a file, and returns its text and the name of its encoding, one of [Encodings]. The
// encoding is detected unless given is set. For a workbook, Text returns its only [Sheet] and the
// name "xlsx" or "ods". Any error is a [*FileError].
func Text(raw []byte, given string) (text, name string, err error) {
	if IsWorkbook(raw) {
		return oneSheet(raw)
	}
	if err := foreign(raw); err != nil {
		return "", "", err
	}
	name = given
	if given == "" {
		if name, err = detectEncoding(raw); err != nil {
			return "", "", err
		}
	}
	if byName[name] == nil {
		return "", "", &FileError{"there is no such encoding", "the encodings are: " + strings.Join(Encodings(), ", ")}
	}
	if name == "utf-8" {
		if !utf8.Valid(raw) {
			return "", "", notUTF8(raw)
		}
		return string(record.TrimMark(raw)), name, nil
	}
	text, err = decode(raw, name, CommandLimit)
	return strings.TrimPrefix(text, Mark), name, err
}

// decode converts raw to UTF-8. That can triple its size, so it measures the result before allocating it.
func decode(raw []byte, encoding string, limit TextLimit) (string, error) {
	decoded := func() io.Reader { return byName[encoding].NewDecoder().Reader(bytes.NewReader(raw)) }
	size, err := io.Copy(io.Discard, io.LimitReader(decoded(), int64(limit)+1))
	if size > int64(limit) {
		return "", &FileError{fmt.Sprintf("the file has more than %d MB of text", limit>>20), "split it into smaller files"}
	}

	var text strings.Builder
	if err == nil {
		text.Grow(int(size))
		_, err = io.Copy(&text, decoded())
	}
	if err != nil {
		return "", &FileError{"the file cannot be read as " + encoding, SaveAsUTF8}
	}
	return text.String(), nil
}

// detectEncoding detects a file's encoding from its bytes.
func detectEncoding(raw []byte) (string, error) {
	switch {
	case bytes.HasPrefix(raw, []byte("\xff\xfe")):
		return "utf-16le", nil
	case bytes.HasPrefix(raw, []byte("\xfe\xff")):
		return "utf-16be", nil
	case bytes.HasPrefix(raw, []byte("\xef\xbb\xbf")):
		return "utf-8", nil
	case bytes.IndexByte(raw, 0) >= 0:
		return detectUTF16(raw)
	case utf8.Valid(raw):
		return "utf-8", nil
	}
	good, bad := 0, 0 // valid non-ASCII UTF-8 characters, and invalid bytes
	windows := false
	for rest := raw; len(rest) > 0; {
		r, size := utf8.DecodeRune(rest)
		switch {
		case r == utf8.RuneError && size == 1:
			bad++
		case size > 1:
			good++
		}
		rest = rest[size:]
	}
	if good > bad {
		return "", notUTF8(raw)
	}
	for _, b := range raw {
		switch {
		case b == 0x81 || b == 0x8d || b == 0x8f || b == 0x90 || b == 0x9d:
			return "", ErrUnknownEncoding
		case 0x80 <= b && b < 0xa0:
			windows = true
		}
	}
	if windows {
		return "windows-1252", nil
	}
	return "latin-1", nil // identical to Windows-1252 for these bytes
}

// guesses lists the encodings to try when detection is inconclusive, most common first.
var guesses = []string{"windows-1251", "gb18030", "big5", "windows-1250", "windows-1254", "windows-1253", "windows-1256", "windows-1257", "koi8-r", "cp850", "cp852", "macintosh", "cp437",
	"iso-8859-2", "iso-8859-5", "iso-8859-6"}

// EncodingByWords guesses an encoding by decoding the first lines in each candidate and counting
// the recognised words with known. It returns "" if the bytes already identify the encoding, or if
// no candidate beats Latin-1.
func EncodingByWords(raw []byte, known func(text string) int) string {
	const enough = 16 << 10
	start := raw[:min(len(raw), enough)]
	if end := bytes.LastIndexByte(start, '\n'); end > 0 && len(raw) > enough {
		start = start[:end+1]
	}
	if IsWorkbook(raw) || foreign(raw) != nil || bytes.IndexByte(start, 0) >= 0 || utf8.Valid(start) {
		return ""
	}
	latin, _, _ := Text(start, "latin-1")
	found, most := "", known(latin)
	for _, name := range guesses {
		text, _, err := Text(start, name)
		if err != nil || strings.ContainsRune(text, utf8.RuneError) || signInWord(text) {
			continue
		}
		if n := known(text); n > most {
			found, most = name, n
		}
	}
	return found
}

// detectUTF16 detects the byte order of UTF-16 without a BOM. Newlines, separators and digits,
// which every table has, each contain one zero byte.
func detectUTF16(raw []byte) (string, error) {
	zeros := [2]int{}
	for i, b := range raw {
		if b == 0 {
			zeros[i%2]++
		}
	}
	const least = 50 // at least one byte in this many must be zero
	switch {
	case least*(zeros[0]+zeros[1]) < len(raw):
	case len(raw)%2 == 0 && zeros[1] > 8*zeros[0]:
		return "utf-16le", nil
	case len(raw)%2 == 0 && zeros[0] > 8*zeros[1]:
		return "utf-16be", nil
	}
	return "", &FileError{"this is not text: it contains zero bytes", saveAsCSV}
}

func notUTF8(raw []byte) *FileError {
	valid := 0
	for valid < len(raw) {
		r, size := utf8.DecodeRune(raw[valid:])
		if r == utf8.RuneError && size == 1 {
			break
		}
		valid += size
	}
	return &FileError{fmt.Sprintf("it is text in UTF-8 except for some bytes, the first of them in line %d", 1+bytes.Count(raw[:valid], []byte("\n"))), SaveAsUTF8}
}

// signInWord reports whether text has a symbol between two letters, a sign of the wrong encoding.
func signInWord(text string) bool {
	var before, last rune // the previous two characters
	for _, r := range text {
		if unicode.IsLetter(r) && unicode.IsLetter(before) && strings.ContainsRune("‚ƒ„…†‡ˆ‰‹“”•˜™›¤¦§¨©«¬®¯±²³µ¶¸¹»¼½¾¿×÷", last) {
			return true
		}
		before, last = last, r
	}
	return false
}

// Doubtful reports whether text decoded as Latin-1 or Windows-1252 may really be in another
// single-byte encoding.
func Doubtful(text string) bool {
	letters, beyond := 0, 0
	for _, r := range text {
		if unicode.IsLetter(r) {
			letters++
			if r > unicode.MaxASCII {
				beyond++
			}
		}
	}
	const most = 3 // in 10: no Latin-script language has more non-ASCII letters
	return (10*beyond > most*letters && beyond >= 4) || signInWord(text)
}
