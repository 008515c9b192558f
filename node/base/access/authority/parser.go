package authority

import (
	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// The kinds of the records of elections and books. Their roles apply on every node, whether or not it
// runs these applications.
const (
	KindBallot = "ballot"
	KindVote   = "vote"

	kindBook          = "book"
	kindBookRejection = "book-rejection"
	kindBookNote      = "book-note"
)

// Parser reads the records of elections and books exactly as their counts do. It reports facts, and
// this package decides what they require. Package admission implements it.
type Parser interface {
	// Event reads the payload of a ballot or a vote.
	Event(kind string, payload *record.Dict) Event
	// Subject reports what a record defines, whatever the kind under which it is stored.
	Subject(*record.Record) Subject
}

// Event is the meaning of a ballot or vote record, as far as admission depends on it.
type Event struct {
	Step      Step
	Malformed bool // no count accepts it
	Signed    bool // it is a well-formed statement of a card

	Ballot      record.ContentID // valid if NamesBallot is set
	NamesBallot bool
	BUUID       string // the ballot's UUID, by which the original programs refer to it

	Definition   *Definition       // set if it defines a ballot
	Desk         *ledger.Origin    // the voter's desk, if it is a registration
	Registration *record.ContentID // the registration that a vote or withdrawal names, if any
}

// Definition is the part of a ballot's definition that admission depends on.
type Definition struct {
	Registrar       ledger.Origin
	RegistrarIsDesk bool // the registrar is among the desks
	Personal        bool // votes may identify their voters
}

// Step classifies the action of an [Event].
type Step int

// The steps that admission tells apart.
const (
	StepNone      Step = iota // no action, as in the ballots of the original programs
	StepOpen                  // a registrar opens its ballot
	StepServe                 // a node becomes a ballot's desk
	StepWithdraw              // a voter is withdrawn
	StepChallenge             // a voter objects
	StepAutomatic             // a node acts by itself, as a desk, cosigner or trustee
	StepOther
)

// Subject is the type of thing whose audience an access record chooses.
type Subject int

// The subjects.
const (
	SubjectUnknown Subject = iota
	SubjectBallot
	SubjectBook
)
