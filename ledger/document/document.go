// Package document stores arbitrary JSON in records, and derives headers from idempotency keys.
//
// This package is internal to pyvnode, and can change with every release.
//
// The packed record format has no true, false or null, and keeps only six decimals. A document is
// therefore stored as text, in one field of the payload. docs/design/formats.md specifies the details.
package document

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
)

const (
	field = record.Text("_JSON")

	// maxDepth keeps one document from making a whole page of results too deep for a reader's parser.
	maxDepth = 64
)

// builtInKinds have rules for roles and personal data, which could not see into a document.
var builtInKinds = []string{
	"access", "ballot", "book", "book-note", "book-rejection", "handover", "key-share", "revocation", "vote", "witness",
}

// IsBuiltIn reports whether the node itself gives a meaning to the records of a kind.
func IsBuiltIn(kind string) bool { return slices.Contains(builtInKinds, kind) }

// Payload returns the payload that holds a document. It removes insignificant white space, and changes
// nothing else.
func Payload(kind string, doc []byte) (*record.Dict, error) {
	var compact bytes.Buffer
	if err := json.Compact(&compact, doc); err != nil {
		return nil, fmt.Errorf("the document is not JSON: %w", err)
	}
	if err := check(kind, compact.Bytes()); err != nil {
		return nil, err
	}
	return new(record.Dict).Set(field, record.Text(compact.String())), nil
}

// Of returns the document in a payload, or nil if it is not one that [Payload] would accept.
func Of(kind string, payload *record.Dict) json.RawMessage {
	var text record.Text
	for key, value := range payload.All() {
		switch name, _ := key.(record.Text); name {
		case field:
			text, _ = value.(record.Text)
		case "Default": // see [record.Make]
		default:
			return nil
		}
	}

	doc := []byte(text)
	if !json.Valid(doc) || check(kind, doc) != nil {
		return nil
	}
	return doc
}

func check(kind string, doc []byte) error {
	switch {
	case IsBuiltIn(kind):
		return fmt.Errorf("the kind %q is built in, and cannot hold a JSON document", kind)
	case !utf8.Valid(doc):
		return errors.New("the document is not UTF-8")
	case depth(doc) > maxDepth:
		return fmt.Errorf("the document is nested more than %d levels deep", maxDepth)
	}
	return nil
}

// depth returns the deepest nesting in valid JSON.
func depth(doc []byte) (deepest int) {
	level := 0
	inString := false
	for i := 0; i < len(doc); i++ {
		switch c := doc[i]; {
		case c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == '[' || c == '{':
			level++
			deepest = max(deepest, level)
		case c == ']' || c == '}':
			level--
		}
	}
	return deepest
}

// Header returns the record header for an idempotency key. Every node derives the same one, so the
// ledger's index of headers detects a retry, and no table of keys is needed.
func Header(kind, key string, at time.Time) (uuid.UUID, error) {
	sum := sha256.Sum256([]byte("pyvnode/key/1\n" + kind + "\n" + key))
	return record.NewHeader(at, bytes.NewReader(sum[:]))
}
