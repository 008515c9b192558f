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

	"pyvnode/ledger/jsonscan"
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
	s := jsonscan.New(doc)
	if err := check(kind, doc, s); err != nil {
		return nil, err
	}

	if s.Spaced() {
		var compact bytes.Buffer
		if err := json.Compact(&compact, doc); err != nil {
			return nil, fmt.Errorf("the document is not JSON: %w", err)
		}
		doc = compact.Bytes()
	}
	return new(record.Dict).Set(field, record.Text(doc)), nil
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
	if check(kind, doc, jsonscan.New(doc)) != nil {
		return nil
	}
	return doc
}

// check validates a document, by reading it with the new scanner s.
func check(kind string, doc []byte, s *jsonscan.Scanner) error {
	if err := s.Only(); err != nil {
		return fmt.Errorf("the document is not JSON: %w", err)
	}

	switch {
	case IsBuiltIn(kind):
		return fmt.Errorf("the kind %q is built in, and cannot hold a JSON document", kind)
	case !utf8.Valid(doc):
		return errors.New("the document is not UTF-8")
	case s.Deepest() > maxDepth:
		return fmt.Errorf("the document is nested more than %d levels deep", maxDepth)
	}
	return nil
}

// Header returns the record header for an idempotency key. Every node derives the same one, so the
// ledger's index of headers detects a retry, and no table of keys is needed.
func Header(kind, key string, at time.Time) (uuid.UUID, error) {
	sum := sha256.Sum256([]byte("pyvnode/key/1\n" + kind + "\n" + key))
	return record.NewHeader(at, bytes.NewReader(sum[:]))
}
