package records

import (
	"fmt"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// Fate is the outcome of writing a record, or a stored record's status among its copies.
type Fate string

// The fates of records.
const (
	Stored       Fate = "stored"    // newly stored in this node's own log
	Held         Fate = "held"      // the first copy in canonical order
	NoLongerHeld Fate = "dropped"   // see [Dropped]
	Duplicate    Fate = "duplicate" // the record is already stored, or this is a later copy
	Conflict     Fate = "conflict"  // a different record with the same kind and header is stored
	Refused      Fate = "refused"   // rejected because of its content
	Failed       Fate = "failed"    // not stored for another reason
	LeftOut      Fate = "left-out"  // valid, but skipped because its destination is occupied or its parent was skipped
)

// Summary tallies the fates of submitted records.
type Summary struct {
	Stored     int `json:"stored"`
	Duplicates int `json:"duplicates"`
	Conflicts  int `json:"conflicts"`
	Refused    int `json:"refused"`
	Failed     int `json:"failed"`
}

// Count adds one record to the tally.
func (s *Summary) Count(fate Fate) {
	switch fate {
	case Stored:
		s.Stored++
	case Duplicate:
		s.Duplicates++
	case Conflict:
		s.Conflicts++
	case Refused:
		s.Refused++
	default:
		s.Failed++
	}
}

// Total returns the number of records.
func (s Summary) Total() int { return s.Stored + s.Duplicates + s.Conflicts + s.Refused + s.Failed }

// Bad returns the number of records that were neither stored nor duplicates.
func (s Summary) Bad() int { return s.Conflicts + s.Refused + s.Failed }

// Add adds the counts of another summary.
func (s *Summary) Add(o Summary) {
	s.Stored += o.Stored
	s.Duplicates += o.Duplicates
	s.Conflicts += o.Conflicts
	s.Refused += o.Refused
	s.Failed += o.Failed
}

// Err returns an error if any record was neither stored nor a duplicate.
func (s Summary) Err() error {
	hint := "the output gives the reason for each line"
	if s.Bad() < s.Total() {
		hint += "; the other records are stored"
	}

	total := problem.Plural(s.Total(), "record", "records")
	switch {
	case s.Refused > 0:
		return &problem.Problem{Class: problem.ClassBad, Reason: "records-refused",
			Message: fmt.Sprintf("not stored: %d of %s, %d of them because of their content", s.Bad(), total, s.Refused), Hint: hint}
	case s.Bad() > 0:
		return &problem.Problem{Class: problem.ClassFailure, Reason: "records-not-stored", Message: fmt.Sprintf("not stored: %d of %s", s.Bad(), total), Hint: hint}
	}
	return nil
}

// Outcome is the result of writing one record. Header and ContentID are zero if the record was
// rejected before they were parsed.
type Outcome struct {
	Line      int
	Offset    int64  // position in a chain file
	Key       string // the key under which a chain file stored it
	Kind      string
	Header    uuid.UUID
	ContentID record.ContentID
	Fate      Fate
	Ack       store.Ack // where it was stored
	Held      store.Ref // position of the duplicate or conflicting record
	// Ended is the network of the record at Held, if that is an earlier network.
	Ended ledger.Hash
	Err   error // set for every fate except Stored

	IsPrivate bool
	Warning   string // about the recipients of a private record
}
