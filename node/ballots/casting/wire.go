package casting

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/records"
	"pyvnode/p2p"
)

// ProtocolID is the protocol. Each stream has one request, which is a JSON object to the end of
// what the voter's program sends, and one answer, a JSON object to the end of the stream. Members
// that a reader does not know are passed over.
const ProtocolID = p2p.CastProtocolID

// Bounds of messages, in bytes.
const (
	MaxRequest = election.MaxSealedCast // with a sealed vote; others have [election.MaxCast]
	MaxAnswer  = 2 << 20                // of which a genesis document and the entries can take half, in base64
)

// MaxStatements is how many statements of a card an answer has: those with the highest numbers.
const MaxStatements = 32

// Request is what a voter's program asks.
type Request struct {
	Ballot record.ContentID `json:"ballot"`
	// Card is whose registration and statements are asked for; nil asks for the ballot only.
	Card *election.CardKey `json:"card,omitempty"`
	// Statement is to be stored, unless it is already.
	Statement *election.Statement `json:"statement,omitempty"`
	// Wait is how far the statement is to be vouched for before the answer comes. After a while, or
	// if too many wait, it comes anyhow.
	Wait Level `json:"wait,omitempty"`
	// Rules are the newest rules of ballots by which the program can vote. Those of releases that did not say
	// are [election.RulesVersion].
	Rules int `json:"rules,omitempty"`
}

// mostBytes returns how long a request may be.
func (q *Request) mostBytes() int {
	if q.Statement != nil && q.Statement.Sealed != nil {
		return election.MaxSealedCast
	}
	return election.MaxCast
}

// Answer is what a node answers: Refused, or Stored to a statement, or else the rest.
type Answer struct {
	Refused *Refusal `json:"refused,omitempty"`
	Stored  *Stored  `json:"stored,omitempty"`

	Genesis []byte `json:"genesis,omitempty"` // the document that founds the network
	// Entries in their encoding: the definition, the newest registration of the card, and what
	// opened the ballot. Missing is what the node does not hold.
	Definition   []byte `json:"definition,omitempty"`
	Registration []byte `json:"registration,omitempty"`
	Open         []byte `json:"open,omitempty"`
	// Of a secret ballot that is open: the document that votes are encrypted to, and for each trustee, in the
	// definition's order, the entry in which it confirms that.
	Election string   `json:"election,omitempty"`
	Ready    [][]byte `json:"ready,omitempty"`
	// AmendedBy is the ballot that took the place of the one that was asked for, of which there is only the definition then.
	AmendedBy *record.ContentID `json:"amended_by,omitempty"`
	// Ended says why no more votes of this card count; empty if they may.
	Ended RefusalReason `json:"ended,omitempty"`
	// Statements are those of the card, highest number first.
	Statements []Known `json:"statements,omitempty"`
}

// Known is a statement that a node holds.
type Known struct {
	Statement election.Statement `json:"statement"`
	// Place is that of an entry that carries it; nil if none counts.
	Place *records.Place `json:"place,omitempty"`
}

// Stored says where a statement stands.
type Stored struct {
	Entry    []byte           `json:"entry"` // that carries it, in its encoding
	Standing records.Standing `json:"standing"`
	Safe     bool             `json:"safe"` // see [Safe]
	New      bool             `json:"new"`  // it was stored by this request
}

// Level returns how far a statement is vouched for.
func (s *Stored) Level() Level {
	if s.Safe {
		return Safe
	}
	return Level(s.Standing.State)
}

// Level is how far the cosigners of a network vouch for a statement.
type Level string

// The levels, from the least on: those of an entry, and one more. A vote is safe when it, its
// registration and what opened the ballot are confirmed, and the count accepts it: then no close can
// leave it out.
const (
	Recorded  = Level(records.Recorded)
	Backed    = Level(records.Backed)
	Confirmed = Level(records.Confirmed)
	Safe      = Level("safe")
)

// ParseLevel reads a level.
func ParseLevel(text string) (Level, error) {
	l := Level(text)
	if l.rank() < 0 {
		return "", fmt.Errorf("%q: want recorded, backed, confirmed or safe", record.Shorten(text))
	}
	return l, nil
}

func (l Level) rank() int {
	for i, other := range []Level{Recorded, Backed, Confirmed, Safe} {
		if l == other {
			return i
		}
	}
	return -1
}

// AtLeast reports whether a level is another one or more.
func (l Level) AtLeast(other Level) bool { return l.rank() >= other.rank() }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (l *Level) UnmarshalText(text []byte) (err error) {
	*l, err = ParseLevel(string(text))
	return err
}

// readRequest reads and checks the form of a request.
func readRequest(in io.Reader) (*Request, *Refusal) {
	raw, err := io.ReadAll(io.LimitReader(in, MaxRequest+1))
	switch {
	case err != nil:
		return nil, refuse(RefusedMalformed, "the request did not arrive completely in time")
	case len(raw) > MaxRequest:
		return nil, refuse(RefusedTooLong, "the request has more than %d bytes", MaxRequest)
	}
	q := new(Request)
	if err := json.Unmarshal(raw, q); err != nil {
		return nil, refuse(RefusedMalformed, "the request: %s", record.ExplainJSON(raw, err))
	}
	switch s := q.Statement; {
	case len(raw) > q.mostBytes():
		return nil, refuse(RefusedTooLong, "the request has %d bytes, and without an encrypted vote %d are allowed", len(raw), q.mostBytes())
	case s == nil && q.Wait != "":
		return nil, refuse(RefusedMalformed, "there is no statement to wait for")
	case s == nil:
	case q.Card == nil:
		return nil, refuse(RefusedMalformed, "the statement comes without the card's key")
	case s.Ballot != q.Ballot:
		return nil, refuse(RefusedMalformed, "the statement is for ballot %v, and the request for %v", s.Ballot, q.Ballot)
	default:
		if err := s.Validate(); err != nil {
			return nil, refuse(RefusedMalformed, "%v", err)
		}
	}
	return q, nil
}

// readAnswer reads an answer. It checks nothing but the form.
func readAnswer(in io.Reader) (*Answer, error) {
	raw, err := io.ReadAll(io.LimitReader(in, MaxAnswer+1))
	switch {
	case err != nil:
		return nil, err
	case len(raw) > MaxAnswer:
		return nil, &LieError{fmt.Sprintf("its answer has more than %d bytes", MaxAnswer)}
	case len(raw) == 0:
		return nil, errors.New("it ended the stream without an answer")
	}
	a := new(Answer)
	if err := json.Unmarshal(raw, a); err != nil {
		return nil, &LieError{"its answer: " + record.ExplainJSON(raw, err)}
	}
	return a, nil
}

// decodeEntry reads an entry of an answer, and checks all that bytes and the genesis document decide.
func decodeEntry(c *ledger.Checker, raw []byte, kind string) (*ledger.Entry, error) {
	e, err := ledger.DecodeEntry(raw)
	if err != nil {
		return nil, err
	}
	if e.Header.Kind != kind {
		return nil, fmt.Errorf("it is of kind %q, not %q", e.Header.Kind, kind)
	}
	if _, err := c.Check(e); err != nil {
		return nil, err
	}
	return e, e.CheckSignature()
}

// sortKnown puts the highest number first.
func sortKnown(all []Known) {
	slices.SortStableFunc(all, func(a, b Known) int { return cmp.Compare(b.Statement.N, a.Statement.N) })
}
