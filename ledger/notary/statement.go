package notary

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/google/uuid"
	"github.com/hdevalence/ed25519consensus"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/record"
)

// Action says what a statement claims.
type Action string

// The actions.
const (
	Add      Action = "add"
	Put      Action = "put"   // like Add, for the document of a private record
	Share    Action = "share" // adds recipients, which only its writer serves
	Received Action = "received"
	Erased   Action = "erased"
	Kept     Action = "kept" // declines an erasure, or takes the party's own back
)

// MaxIDs is the number of files that one statement can be about.
const MaxIDs = 512

// maxStatement bounds a statement's length in bytes. One with [MaxIDs] and [MaxRecipients] has about 38,200.
const maxStatement = 40 << 10

// Statement is a party's signed claim about a file or a private record. Its fields are in the order of RFC 8785.
//
// A claim has either ID, or IDs and Header. The second form is bound to the record with that header, so nobody can
// store it again to undo a later claim. [Kept] and [Share] have only that form. Kind and Header bind a [Put] likewise.
type Statement struct {
	Action    Action        `json:"action"`
	By        ledger.Origin `json:"by"`
	Header    uuid.UUID     `json:"header,omitzero"`
	ID        ledger.Hash   `json:"id,omitzero"`
	IDs       []ledger.Hash `json:"ids,omitzero"`
	Kind      string        `json:"kind,omitzero"`
	SHA256    ledger.Hash   `json:"sha256,omitzero"` // of the object of an [Add] or a [Put], including its header
	Signature []byte        `json:"sig,omitzero"`
	Size      int64         `json:"size,omitzero"` // of that object
	// To has the recipients of that object or of a [Share], sorted as text. It is empty but not nil if there are none.
	To []ledger.Origin `json:"to,omitzero"`

	record ledger.Hash // the content ID of a private record
}

// Sign sets By and Signature, and returns the statement's JSON document.
func (s *Statement) Sign(key ed25519.PrivateKey) json.RawMessage {
	s.By = ledger.OriginOf(key)
	s.Signature = ed25519.Sign(key, s.SignedBytes())
	return s.encode()
}

// FileIDs returns the IDs of the files that the statement is about.
func (s *Statement) FileIDs() []ledger.Hash {
	if s.IDs != nil {
		return s.IDs
	}
	return []ledger.Hash{s.FileID()}
}

// FileID returns the ID of the file that the statement is about, unless it has IDs.
func (s *Statement) FileID() ledger.Hash {
	switch s.Action {
	case Add:
		return sha256.Sum256(s.SignedBytes())
	case Put:
		return s.record
	}
	return s.ID
}

// HasObject reports whether the statement commits to a file or a document. s may be nil.
func (s *Statement) HasObject() bool { return s != nil && (s.Action == Add || s.Action == Put) }

// SignedBytes returns the message that Signature covers.
func (s *Statement) SignedBytes() []byte {
	unsigned := *s
	unsigned.Signature = nil
	return append([]byte(version+"\n"), unsigned.encode()...)
}

// encode returns a well-formed statement in RFC 8785 form. None of its texts needs an escape.
func (s *Statement) encode() []byte {
	raw, _ := json.Marshal(s) // cannot fail for a struct of strings and integers
	return raw
}

// Of returns the statement in an entry, or nil if the entry holds an ordinary record.
func Of(e *ledger.Entry) *Statement {
	doc, private := textOf(e)
	if doc == nil {
		return nil
	}
	s := Parse(doc, e.Header.Origin)
	if s == nil || (s.Header != uuid.Nil && s.Header != e.Header.RecordUUID) {
		return nil
	}

	s.record = private
	isPrivate := !private.IsZero()
	if isPrivate != (s.Action == Put) || (isPrivate && s.Kind != e.Header.Kind) {
		return nil
	}
	return s
}

// Decode returns the statement in an entry for which [Of] has found one, without verifying it again.
func Decode(e *ledger.Entry) (*Statement, error) {
	doc, private := textOf(e)
	s := &Statement{record: private}
	if err := json.Unmarshal(doc, s); err != nil {
		return nil, fmt.Errorf("decode the statement in entry %v/%d: %w", e.Header.Origin, e.Header.Seq, err)
	}
	return s, nil
}

// textOf returns the unverified statement in an entry, or nil. It also returns the content ID of a private record.
func textOf(e *ledger.Entry) (doc []byte, private ledger.Hash) {
	kind := e.Header.Kind
	if kind != Kind && !document.MayBePrivate(e.Record) {
		return nil, private
	}
	r, err := record.Parse(e.Record)
	if err != nil {
		return nil, private
	}
	if kind == Kind {
		return document.Of(Kind, r.Payload()), private
	}

	id, err := r.ContentID()
	if err != nil {
		return nil, private
	}
	return document.StatementOf(kind, r.Payload()), ledger.Hash(id)
}

// Parse returns the statement in a JSON document. It returns nil unless the document is a
// well-formed statement, in RFC 8785 form, that the entry's writer has signed.
func Parse(doc []byte, writer ledger.Origin) *Statement {
	s := new(Statement)
	if len(doc) > maxStatement || json.Unmarshal(doc, s) != nil {
		return nil
	}
	// The comparison also rejects unknown and repeated fields.
	if s.By != writer || !s.wellFormed() || !bytes.Equal(s.encode(), doc) {
		return nil
	}
	if !ed25519consensus.Verify(writer[:], s.SignedBytes(), s.Signature) { // ZIP 215, as for entries
		return nil
	}
	return s
}

// wellFormed reports whether the statement has exactly the fields of its action, within their limits.
func (s *Statement) wellFormed() bool {
	hasNoObject := s.SHA256.IsZero() && s.Size == 0 && s.To == nil
	hasNoList := s.IDs == nil && s.Header == uuid.Nil
	hasID := !s.ID.IsZero() && hasNoList
	hasList := s.ID.IsZero() && len(s.IDs) > 0 && len(s.IDs) <= MaxIDs && s.Header != uuid.Nil

	hasObject := s.ID.IsZero() && !s.SHA256.IsZero() && s.Size > 0 && validRecipients(s.To)
	if (s.Kind != "") != (s.Action == Put) {
		return false
	}

	switch s.Action {
	case Add:
		return hasObject && hasNoList && s.Size <= MaxHeader+MaxSize
	case Put:
		return hasObject && s.IDs == nil && s.Header != uuid.Nil && s.Size <= MaxDocumentObject
	case Share:
		return hasList && s.SHA256.IsZero() && s.Size == 0 && len(s.To) > 0 && validRecipients(s.To)
	case Received, Erased:
		return hasNoObject && (hasID || hasList)
	case Kept:
		return hasNoObject && hasList
	}
	return false
}

func validRecipients(to []ledger.Origin) bool {
	for i := 1; i < len(to); i++ {
		if to[i-1].String() >= to[i].String() {
			return false
		}
	}
	return to != nil && len(to) <= MaxRecipients
}

// ErrMismatch reports that some bytes are not the file that a statement adds.
var ErrMismatch = errors.New("the content differs from the file that was notarised")

// CheckHeader returns an error unless the statement adds a file, and h names its writer as the owner.
// Without that rule, a party could copy another party's hash, and pass the file off as its own.
func (s *Statement) CheckHeader(h Header) error {
	if !s.HasObject() {
		return errors.New("the record does not add a file")
	}
	if h.Owner != s.By {
		return fmt.Errorf("the file's owner is %v, but %v wrote the record", h.Owner, s.By)
	}
	return nil
}

// CheckContent returns [ErrMismatch] unless a header and content form the object that the statement
// adds. It reads at most one byte more than the object has.
func (s *Statement) CheckContent(h Header, content io.Reader) error {
	sum := sha256.New()
	object := io.MultiReader(bytes.NewReader(h.Line()), content)
	size, err := io.Copy(sum, io.LimitReader(object, s.Size+1))
	if err != nil {
		return fmt.Errorf("read the content: %w", err)
	}
	return s.CheckObject(h, size, ledger.Hash(sum.Sum(nil)))
}

// CheckObject is like [Statement.CheckContent], for an object that the caller has hashed.
func (s *Statement) CheckObject(h Header, size int64, sum ledger.Hash) error {
	if err := s.CheckHeader(h); err != nil {
		return fmt.Errorf("%w: %w", ErrMismatch, err)
	}
	if size != s.Size || sum != s.SHA256 {
		return ErrMismatch
	}
	return nil
}
