package records

import (
	"errors"
	"fmt"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

// PutResult is the outcome of submitting one record.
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
	Position  *uint64           `json:"position,omitempty"` // index among this node's records of its kind
	Held      string            `json:"held,omitempty"`     // position of the duplicate or conflicting record
	Ended     ledger.Hash       `json:"ended,omitzero"`     // the network of Held, if that is an earlier one
	Error     *problem.Problem  `json:"error,omitempty"`    // why it was not stored
	Warning   string            `json:"warning,omitempty"`  // about the recipients of a private record
	Why       string            `json:"-"`                  // short, human-readable form of Error
}

// Result converts an outcome to its API form. file is the source name to display.
func (o *Outcome) Result(file string) PutResult {
	r := PutResult{Fate: o.Fate, File: file, Line: o.Line, Kind: o.Kind, Ended: o.Ended, Warning: o.Warning}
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

// MaxProblems is the maximum number of failed records that an [intake.Imported] lists. The rest are
// only counted.
const MaxProblems = 1000

// OfSource prefixes an [*InputError] with the name of its source and returns other errors
// unchanged.
func OfSource(name string, err error) error {
	if errors.As(err, new(*InputError)) {
		return fmt.Errorf("%s: %w", name, err)
	}
	return err
}
