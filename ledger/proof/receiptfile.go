package proof

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"unicode/utf8"

	"pyvnode/ledger/record"
)

// ReceiptFile holds the unverified parts of a receipt's file, which is either text or JSON.
type ReceiptFile struct {
	Text      []byte          // the input of [ParseReceipt]
	Handovers json.RawMessage // nil if the file has none
	Seen      json.RawMessage // the input of [Proven.Existence]; nil if the file has none
	File      string          // the header line of a notarised file; empty if there is none
	Content   string          // the document of a private record, in base64; likewise
}

// ParseReceiptFile splits a receipt's file into its parts, and ignores a leading byte order mark. It
// restores the line endings of a text receipt. In JSON, member names must match exactly, and the last
// of a repeated member counts. The error is a [*ReceiptError].
func ParseReceiptFile(raw []byte) (*ReceiptFile, error) {
	raw = record.TrimMark(raw)
	if !bytes.HasPrefix(bytes.TrimLeft(raw, " \t\r\n"), []byte("{")) {
		return &ReceiptFile{Text: restoreLineEndings(raw)}, nil
	}

	// A struct would match member names in any case, which the other verifiers do not.
	var members map[string]json.RawMessage
	if err := json.Unmarshal(raw, &members); err != nil || !utf8.Valid(raw) {
		return nil, &ReceiptError{ReasonForm, fmt.Errorf("it is not valid JSON: %s", record.ExplainJSON(raw, err))}
	}
	var text *string
	if json.Unmarshal(members["receipt"], &text) != nil || text == nil {
		return nil, &ReceiptError{ReasonForm, errors.New(`it is JSON, but has no string named "receipt"`)}
	}

	parts := &ReceiptFile{Text: []byte(*text), Handovers: members["handovers"], Seen: members["seen"]}
	_ = json.Unmarshal(members["file"], &parts.File) // anything but a string counts as absent
	_ = json.Unmarshal(members["content"], &parts.Content)
	return parts, nil
}

// restoreLineEndings undoes the changes that editors and mail programs make to a text. Every line of the result ends
// with one line feed, and no empty line follows the last one.
func restoreLineEndings(text []byte) []byte {
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	return append(bytes.TrimRight(text, "\n"), '\n')
}
