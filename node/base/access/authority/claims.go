package authority

import (
	"strings"
	"unicode"

	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
)

// Claims is what admission to a node's own log needs to know about a record. It is read with the parser
// that gives the record its effect, so a record cannot mean one thing here and another in a count.
type Claims struct {
	Kind   string
	Action string // the record's Action field, if that is text

	Event Event // for a ballot or a vote
	// HasBallot means that a vote has a "ballot" field, even if counts ignore its value.
	HasBallot bool
	Personal  string // the field of a vote that identifies the voter, or ""
	// Subject is the content ID that a choice of audience, or a report on a key share, is about.
	Subject *record.ContentID
	// Handover means that the record is a well-formed step of a handover.
	Handover bool

	// unparsed means that the record is a ballot or a vote, but no parser was given.
	unparsed bool
}

// Payload fields that admission depends on.
const (
	fieldAction  = record.Text("Action")
	fieldBallot  = record.Text("ballot")
	fieldBUUID   = record.Text("buuid")
	fieldVoterID = record.Text("nuuid")

	// FieldSubject is the content ID that a record of kind [KindKeyShare] or [KindAccess] is about.
	FieldSubject = "subject"

	// The original programs put a voter's personal data in these fields.
	FieldBorn = "ndob"
	FieldName = "name"
)

// ReadClaims extracts the claims from a payload, which may be nil. Most kinds have no claims. The
// parser is used only for [Claims.Event], and may be nil.
func ReadClaims(kind string, payload *record.Dict, p Parser) Claims {
	c := Claims{Kind: kind, Action: text(payload, fieldAction)}
	switch kind {
	case KindBallot:
		c.readEvent(payload, p)
	case KindVote:
		c.readEvent(payload, p)
		c.readVote(payload)
	case KindAccess, KindKeyShare:
		if id, err := record.ParseContentID(text(payload, FieldSubject)); err == nil {
			c.Subject = &id
		}
	case handover.Kind:
		_, err := handover.Decode(payload)
		c.Handover = err == nil
	}
	return c
}

func (c *Claims) readEvent(payload *record.Dict, p Parser) {
	if p == nil {
		c.unparsed = true
		return
	}
	c.Event = p.Event(c.Kind, payload)
}

func (c *Claims) readVote(payload *record.Dict) {
	c.HasBallot = has(payload, fieldBallot)
	if c.Event.Malformed { // the parser may have stopped early, but the ballot's privacy rule still applies
		c.Event.BUUID = text(payload, fieldBUUID)
	}

	switch {
	case hasBirthDate(payload):
		c.Personal = FieldBorn
	case hasName(payload):
		c.Personal = FieldName
	}
}

func has(payload *record.Dict, key record.Text) bool {
	_, found := payload.Get(key)
	return found
}

// text returns the value of a text field, and "" for any other type.
func text(payload *record.Dict, key record.Text) string {
	v, _ := payload.Get(key)
	t, _ := v.(record.Text)
	return string(t)
}

// hasBirthDate reports whether a vote contains a birth date. All zeros, which the original programs
// accept as a placeholder, does not count.
func hasBirthDate(vote *record.Dict) bool {
	v, found := vote.Get(record.Text(FieldBorn))
	if text, ok := v.(record.Text); ok {
		return text != "None" && strings.ContainsFunc(string(text), func(r rune) bool { return !unicode.IsSpace(r) && r != '0' && r != '/' && r != '-' && r != '.' })
	}
	return found
}

// hasName reports whether a vote in a ballot has both a voter ID and part of a name. Words that
// start with # or a digit are numbers, not names.
func hasName(vote *record.Dict) bool {
	voter, _ := vote.Get(fieldVoterID)
	name, _ := vote.Get(record.Text(FieldName))
	hasVoterID := voter != nil && voter != record.Text("")
	if !hasVoterID || name == record.Text("None") {
		return false
	}
	if inBallot := has(vote, fieldBUUID) || has(vote, fieldBallot); !inBallot {
		return false
	}

	text, ok := name.(record.Text)
	if !ok {
		return name != nil
	}
	for word := range strings.FieldsSeq(string(text)) {
		isNumber := word[0] == '#' || ('0' <= word[0] && word[0] <= '9')
		if !isNumber && strings.ContainsFunc(word, unicode.IsLetter) {
			return true
		}
	}
	return false
}
