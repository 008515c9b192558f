package bank

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"

	"pyvnode/node/base/text/sheet"
)

// declaration matches the encoding that an XML declaration or an OFX header names.
var declaration = sheet.Pattern(`(?i)^<\?xml[^>]*encoding=["']([\w.-]+)["']|^OFXHEADER:[^<]*CHARSET:([\w-]+)`)

// decode returns a statement's text, or asks for its encoding.
func (r *parser) decode(raw []byte) (string, error) {
	start := bytes.TrimLeft(raw, " \t\r\n")
	given := r.Encoding
	if r.EncodingRemembered || given == "" {
		if text, ok := decodeDeclared(start); ok {
			return text, nil
		}
	}
	if r.EncodingRemembered && given != sheet.UTF8 && isUnmarkedUTF8(raw) {
		return "", r.askEncoding(fmt.Sprintf("this account's statements were in %s, but this one may be in UTF-8", given),
			sheet.QuestionAmong(raw, sheet.UTF8, given))
	}

	read := sheet.Text
	if bytes.HasPrefix(bytes.TrimLeft(bytes.TrimPrefix(raw, []byte(sheet.Mark)), " \t\r\n"), []byte("<")) {
		read = sheet.Decode // XML is no table
	}
	text, _, err := read(raw, given)
	bad, ok := errors.AsType[*sheet.FileError](err)
	switch {
	case !ok:
		return text, err
	case bad.Question != nil:
		return "", r.askEncoding(bad.Message, bad.Question)
	}
	return "", explainBinary(raw, bad)
}

// decodeDeclared decodes a file that names its own encoding. Valid UTF-8 is taken as it is, because
// banks often leave an older declaration in place.
func decodeDeclared(raw []byte) (text string, ok bool) {
	found := declaration().FindSubmatch(raw[:min(len(raw), 512)])
	if found == nil {
		return "", false
	}
	if utf8.Valid(raw) {
		return string(raw), true
	}
	name := string(found[1]) + string(found[2])
	if _, err := strconv.Atoi(name); err == nil { // OFX gives the number of a code page
		name = "windows-" + name
	}
	named, err := htmlindex.Get(name)
	if err != nil {
		return "", false
	}
	decoded, err := named.NewDecoder().Bytes(raw)
	return string(decoded), err == nil && !bytes.ContainsRune(decoded, utf8.RuneError)
}

// isUnmarkedUTF8 reports whether a file without a byte order mark is valid UTF-8, and not only ASCII.
func isUnmarkedUTF8(raw []byte) bool {
	beyondASCII := slices.ContainsFunc(raw, func(b byte) bool { return b >= utf8.RuneSelf })
	return beyondASCII && utf8.Valid(raw) && !bytes.HasPrefix(raw, []byte(sheet.Mark))
}

func (r *parser) askEncoding(cause string, q *sheet.EncodingQuestion) error {
	var choices []Choice
	for _, reading := range q.Readings {
		choices = append(choices, Choice{fmt.Sprintf("“%s”", reading.Sample), Mapping{Encoding: reading.Encoding}})
	}
	if len(choices) == 0 {
		return sheet.Unreadable(cause, sheet.SaveAsUTF8+": "+r.Say(SayEncoding, "NAME"))
	}
	return r.ask(cause+"; which of these reads right?", choices...)
}
