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
	// privateField has the statement of a private record, whose document is outside the ledger.
	privateField = record.Text("_Private")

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
	doc, err := Compact(kind, doc)
	if err != nil {
		return nil, err
	}
	return new(record.Dict).Set(field, record.Text(doc)), nil
}

// Compact validates a document, and returns it without insignificant white space.
func Compact(kind string, doc []byte) ([]byte, error) {
	s := jsonscan.New(doc)
	if err := check(kind, doc, s); err != nil {
		return nil, err
	}
	if !s.Spaced() {
		return doc, nil
	}

	var compact bytes.Buffer
	if err := json.Compact(&compact, doc); err != nil {
		return nil, fmt.Errorf("the document is not JSON: %w", err)
	}
	return compact.Bytes(), nil
}

// Of returns the document in a payload, or nil if it is not one that [Payload] would accept.
func Of(kind string, payload *record.Dict) json.RawMessage { return jsonIn(kind, payload, field) }

// PrivatePayload returns the payload of a private record.
func PrivatePayload(statement []byte) *record.Dict {
	return new(record.Dict).Set(privateField, record.Text(statement))
}

// StatementOf returns the unverified statement in the payload of a private record, or nil for any other payload.
func StatementOf(kind string, payload *record.Dict) json.RawMessage {
	return jsonIn(kind, payload, privateField)
}

// MayBePrivate is a quick test of a packed record. If it is false, the record is not private.
func MayBePrivate(packed []byte) bool { return bytes.Contains(packed, []byte("'"+privateField+"'")) }

// jsonIn returns the valid JSON in a payload's only field, or nil.
func jsonIn(kind string, payload *record.Dict, only record.Text) json.RawMessage {
	var text record.Text
	for key, value := range payload.All() {
		switch name, _ := key.(record.Text); name {
		case only:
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
