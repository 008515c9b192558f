package document

import (
	"encoding/json"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
)

// Content is an application's view of a record. Either JSON or Payload is set.
type Content struct {
	ID      record.ContentID
	Header  uuid.UUID
	JSON    json.RawMessage
	Payload json.RawMessage
	Update  *Update // nil unless the record publishes its key
	// ClaimsPrivacy is set if the payload has the form of a private record. Its statement may be invalid.
	ClaimsPrivacy bool
}

// Key returns the key that the record publishes, or "" if there is none.
func (c *Content) Key() string {
	if c.Update == nil {
		return ""
	}
	return c.Update.Key
}

// Replaces returns the content IDs of the records that this one replaces. It is nil only if it has no update.
func (c *Content) Replaces() []string {
	if c.Update == nil {
		return nil
	}
	ids := make([]string, len(c.Update.Replaces))
	for i, id := range c.Update.Replaces {
		ids[i] = id.String()
	}
	return ids
}

// Read returns the content of a record of a kind.
func Read(kind string, r *record.Record) (c Content, err error) {
	if c.ID, err = r.ContentID(); err != nil {
		return c, err
	}
	if c.Header, err = r.Header(); err != nil {
		return c, err
	}
	if c.JSON, c.Update = Split(kind, c.Header, r.Payload()); c.JSON == nil {
		c.ClaimsPrivacy = StatementOf(kind, r.Payload()) != nil
		c.Payload, err = record.AppendJSON(nil, r.Payload())
	}
	return c, err
}

// Parse is like [Read] for a packed record.
func Parse(kind string, packed []byte) (Content, error) {
	r, err := record.Parse(packed)
	if err != nil {
		return Content{}, err
	}
	return Read(kind, r)
}

// Split returns the document in a record's payload, and its update. Each is nil if there is none. A private
// record can have an update without a document.
func Split(kind string, header uuid.UUID, payload *record.Dict) (json.RawMessage, *Update) {
	doc := Of(kind, payload)
	if doc == nil && StatementOf(kind, payload) == nil {
		return nil, nil
	}
	return doc, updateOf(kind, header, payload)
}
