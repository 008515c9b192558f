package casting

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
)

// ProtocolID identifies the protocol. Each stream carries one request and one answer. Each is a
// JSON object that ends when its sender closes its side of the stream. Unknown members are ignored.
const ProtocolID = p2p.CastProtocolID

// Message size limits, in bytes.
const (
	MaxRequest = election.MaxSealedCast // with an encrypted vote; otherwise [election.MaxCast]
	MaxAnswer  = 2 << 20                // the genesis document and entries can take half of this in base64
)

// MaxStatements limits the statements in an answer to those with the highest numbers.
const MaxStatements = 32

// Request is a client's request.
type Request struct {
	Ballot record.ContentID `json:"ballot"`
	// Card selects the registration and statements to return. If nil, only the ballot is returned.
	Card *election.CardKey `json:"card,omitempty"`
	// Statement is a statement to store, unless it is stored already.
	Statement *election.Statement `json:"statement,omitempty"`
	// Wait is the level that the statement should reach before the node answers. The node answers
	// earlier after a timeout, or if too many streams are waiting.
	Wait Level `json:"wait,omitempty"`
	// Rules is the newest version of the ballot rules that the client supports. If omitted, it is
	// [election.RulesVersion].
	Rules int `json:"rules,omitempty"`
	// Proof is the card's signature of [proofText]. Only private networks check it.
	Proof []byte `json:"proof,omitempty"`

	client    peer.ID // who sent it over a stream
	inProcess bool    // see [Server.Client]
}

// mostBytes returns the request's size limit.
func (q *Request) mostBytes() int {
	if q.Statement != nil && q.Statement.Sealed != nil {
		return election.MaxSealedCast
	}
	return election.MaxCast
}

// Answer is a node's response. It holds Refused for a refusal, Stored for a statement, and the
// other fields for a query.
type Answer struct {
	Refused *Refusal `json:"refused,omitempty"`
	Stored  *Stored  `json:"stored,omitempty"`

	Genesis []byte `json:"genesis,omitempty"` // the document that founds the network
	// The encoded entries of the definition, the card's newest registration and the opening.
	// Entries that the node lacks are omitted.
	Definition   []byte `json:"definition,omitempty"`
	Registration []byte `json:"registration,omitempty"`
	Open         []byte `json:"open,omitempty"`
	// For a secret ballot that has opened: the document that votes are encrypted to, and each
	// trustee's entry confirming it, in the order of the definition.
	Election string   `json:"election,omitempty"`
	Ready    [][]byte `json:"ready,omitempty"`
	// AmendedBy is the ballot that superseded the requested one. Of the entries, only Definition is
	// then set.
	AmendedBy *record.ContentID `json:"amended_by,omitempty"`
	// Item is the latest item of the requested meeting, in which the same card votes.
	Item *record.ContentID `json:"item,omitempty"`
	// Restored reports that a node was restored from a backup during the ballot, and may have lost votes.
	Restored bool `json:"restored,omitempty"`
	// Ended is the reason why this card can no longer vote, or empty if it can.
	Ended RefusalReason `json:"ended,omitempty"`
	// Deadline is the planned end of voting. It is set if voting has ended only because that time has
	// passed, in which case the deadline can still be extended.
	Deadline time.Time `json:"deadline,omitzero"`
	// Vote describes how the vote of the card's voter is counted. It is nil unless the card is on the roll.
	Vote *livetally.VoteState `json:"vote,omitempty"`
	// Statements are those of the card, highest number first.
	Statements []Known `json:"statements,omitempty"`
}

// Known is a statement that a node stores.
type Known struct {
	Statement election.Statement `json:"statement"`
	// Place is the position of an entry that carries it, or nil if no such entry counts.
	Place *records.Place `json:"place,omitempty"`
	// Received is the time of the entry that carries it. Only in-process clients get it.
	Received time.Time `json:"-"`
}

// Stored describes a stored statement.
type Stored struct {
	Entry    []byte           `json:"entry"` // the encoded entry that carries it
	Standing records.Standing `json:"standing"`
	Safe     bool             `json:"safe"` // see [Safe]
	New      bool             `json:"new"`  // it was stored by this request

	own *ledger.Entry // Entry as read from this process's store; nil in an answer from another node
}

// Level returns the statement's confirmation level.
func (s *Stored) Level() Level {
	if s.Safe {
		return Safe
	}
	return Level(s.Standing.State)
}

// Level is a statement's confirmation level.
type Level string

// The levels in ascending order: the states of an entry, then Safe. No backed close can leave out a
// safe vote; see [pyvnode/ledger/election/livetally.SafetyOf].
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

// AtLeast reports whether l is at least other.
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
	if err := jsonlimit.Unmarshal(raw, q); err != nil {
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

// readAnswer parses an answer without verifying its content.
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
	if err := jsonlimit.Unmarshal(raw, a); err != nil {
		return nil, &LieError{"its answer: " + record.ExplainJSON(raw, err)}
	}
	return a, nil
}

// decodeEntry decodes an entry and runs every check that needs only the genesis document.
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
