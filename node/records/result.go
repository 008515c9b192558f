package records

import (
	"errors"
	"fmt"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
)

// PutResult is what became of one record on its way in.
type PutResult struct {
	Fate      Fate              `json:"status"`
	File      string            `json:"file,omitempty"`
	Line      int               `json:"line,omitempty"`
	Kind      string            `json:"kind,omitempty"`
	Header    *uuid.UUID        `json:"header,omitempty"`
	ContentID *record.ContentID `json:"content_id,omitempty"`
	Origin    *ledger.Origin    `json:"origin,omitempty"`
	Seq       *uint64           `json:"seq,omitempty"`
	Hash      *ledger.Hash      `json:"hash,omitempty"`
	Height    uint64            `json:"height,omitempty"`
	Position  *uint64           `json:"position,omitempty"` // among the records of its kind here
	Held      string            `json:"held,omitempty"`     // place of the record that is in the way
	Error     *problem.Problem  `json:"error,omitempty"`    // why it was not stored
	Why       string            `json:"-"`                  // likewise, in short, for people
}

// Result returns an outcome as programs get it. The name of the file is for people.
func (o *Outcome) Result(file string) PutResult {
	r := PutResult{Fate: o.Fate, File: file, Line: o.Line, Kind: o.Kind}
	if o.Header != (uuid.UUID{}) && o.Fate != Refused {
		r.Header, r.ContentID = &o.Header, &o.ContentID
	}
	switch o.Fate {
	case Stored:
		r.Origin, r.Seq, r.Hash = &o.Ack.Origin, &o.Ack.Seq, &o.Ack.Hash
		r.Height, r.Position = o.Ack.Height, &o.Ack.Position
	case Duplicate:
		r.Held = o.Held.String()
	case Conflict:
		r.Held = o.Held.String()
		r.Error, r.Why = explain.Error(o.Err), explain.Why(o.Err)
	default:
		r.Error, r.Why = explain.Error(o.Err), explain.Why(o.Err)
	}
	return r
}

// MaxProblems is how many records that were not stored an [intake.Imported] lists; the others are counted.
const MaxProblems = 1000

// OfSource names the file that is not what it should be, and nothing else.
func OfSource(name string, err error) error {
	if errors.As(err, new(*InputError)) {
		return fmt.Errorf("%s: %w", name, err)
	}
	return err
}
