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
}

// Read returns the content of a record of a kind.
func Read(kind string, r *record.Record) (c Content, err error) {
	if c.ID, err = r.ContentID(); err != nil {
		return c, err
	}
	if c.Header, err = r.Header(); err != nil {
		return c, err
	}
	if c.JSON = Of(kind, r.Payload()); c.JSON == nil {
		c.Payload, err = record.AppendJSON(nil, r.Payload())
	}
	return c, err
}
