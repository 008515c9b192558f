package notary

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/proof"
)

const (
	// DocumentName is the name in the header of a document's object.
	DocumentName = "record"
	// MaxDocument is the size limit of a private record's document, in bytes.
	MaxDocument = 59 << 10
	// MaxDocumentObject is an upper bound on the size of a document's object.
	MaxDocumentObject = MaxHeader + MaxDocument

	// A document is padded to a multiple of paddingUnit bytes, so that its size does not reveal a short value.
	paddingUnit = 256
)

// PutOf returns the statement in an entry if that holds a private record, and nil otherwise.
func PutOf(e *ledger.Entry) *Statement {
	if e.Header.Kind == Kind {
		return nil
	}
	return Of(e)
}

// NewObject returns an object for a document, with a random salt.
func NewObject(owner ledger.Origin, doc []byte) []byte {
	h := Header{Owner: owner, Name: DocumentName}
	rand.Read(h.Salt[:])
	padding := (paddingUnit - len(doc)%paddingUnit) % paddingUnit
	return slices.Concat(h.Line(), doc, bytes.Repeat([]byte(" "), padding))
}

// Document checks an object against a [Put], and returns its document. Any error wraps [ErrMismatch].
func (s *Statement) Document(object []byte) (json.RawMessage, error) {
	line, content, _ := bytes.Cut(object, []byte("\n"))
	h, err := ParseHeader(string(line))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMismatch, err)
	}
	if err := s.CheckContent(h, bytes.NewReader(content)); err != nil {
		return nil, err
	}
	doc, err := document.Compact(s.Kind, content)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMismatch, err)
	}
	return doc, nil
}

// ReceiptFields returns the fields "file" and "content" of a receipt, for a document's object.
func ReceiptFields(object []byte) (line, content string) {
	header, padded, _ := bytes.Cut(object, []byte("\n"))
	return string(header), base64.StdEncoding.EncodeToString(padded)
}

// CheckFields checks the fields "file" and "content" of a JSON receipt against its verified entry. It returns the
// document of a private record, or nil if the receipt has none. The error is a [*proof.ReceiptError].
//
// The fields are ignored in the receipt of an ordinary record, where another program may have added them.
func CheckFields(e *ledger.Entry, line, content string) (json.RawMessage, error) {
	s := Of(e)
	hasDocument := s.HasObject() && s.Action == Put && (line != "" || content != "")
	if !s.HasObject() || (line == "" && !hasDocument) {
		return nil, nil
	}
	if _, err := CheckReceipt(e, line, nil); err != nil || !hasDocument {
		return nil, err
	}

	padded, err := base64.StdEncoding.DecodeString(content)
	if err != nil || base64.StdEncoding.EncodeToString(padded) != content || !utf8.Valid(padded) {
		return nil, &proof.ReceiptError{Reason: ReasonContent, Err: errors.New(`its field "content" is not text in base64`)}
	}
	doc, err := s.Document(slices.Concat([]byte(line+"\n"), padded))
	if err != nil {
		return nil, &proof.ReceiptError{Reason: ReasonContent, Err: errors.New("its document differs from the one that was recorded")}
	}
	return doc, nil
}
