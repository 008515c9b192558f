package authority

import (
	"strings"
	"unicode"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Claims holds the record fields that admission to a node's own log depends on. They are parsed
// once for all rules, and byte strings are treated as text. Counting later determines whether the
// claims are true and the record is well formed.
type Claims struct {
	Action       string
	HasAction    bool // with any value
	HasQuestions bool
	NamesBallot  bool   // has a "ballot" field, with any value; or is a report on a key share
	Ballot       string // the content ID of a ballot's definition
	BUUID        string // the ballot's UUID, as the original programs name it
	Registration string // the content ID of the voter's registration
	Signed       bool   // claims to carry a statement signed by a card
	Personal     string // the field of a vote that identifies the voter, or ""

	// PrivateNetwork is not read from the record. The caller sets it from the genesis document.
	PrivateNetwork bool
}

// Withdraws reports whether a vote's action ends a registration.
func (c *Claims) Withdraws() bool { return c.Action == "withdraw" || c.Action == "unregister" }

// Payload fields that admission depends on.
const (
	fieldAction    = record.Text("Action")
	fieldQuestions = record.Text("questions")
	fieldBallot    = record.Text("ballot")
	fieldBUUID     = record.Text("buuid")
	fieldReg       = record.Text("reg")
	fieldSignature = record.Text("sig")
	fieldVoterID   = record.Text("nuuid")

	// FieldSubject is the ballot's ID in a report of kind [KindKeyShare].
	FieldSubject = "subject"

	// The original programs put a voter's personal data in these fields.
	FieldBorn = "ndob"
	FieldName = "name"
)

// ReadClaims extracts the claims from a payload, which may be nil. Most kinds have no claims.
func ReadClaims(kind string, payload *record.Dict) Claims {
	switch kind {
	case kindBallot, kindVote, kindBook, kindRejection, KindAccess, ledger.KindWitness:
	case KindKeyShare:
		_, err := record.ParseContentID(text(payload, FieldSubject))
		return Claims{NamesBallot: err == nil}
	default:
		return Claims{}
	}
	c := Claims{Action: text(payload, fieldAction), HasAction: has(payload, fieldAction), HasQuestions: has(payload, fieldQuestions),
		NamesBallot: has(payload, fieldBallot), Ballot: text(payload, fieldBallot), BUUID: text(payload, fieldBUUID)}
	if kind == kindVote {
		c.Registration = text(payload, fieldReg)
		c.Signed = text(payload, fieldSignature) != ""
		switch {
		case hasBirthDate(payload):
			c.Personal = FieldBorn
		case hasName(payload):
			c.Personal = FieldName
		}
	}
	return c
}

func has(payload *record.Dict, key record.Text) bool {
	_, found := payload.Get(key)
	return found
}

// text returns the value of a text or bytes field, and "" for any other type.
func text(payload *record.Dict, key record.Text) string {
	switch v, _ := payload.Get(key); v := v.(type) {
	case record.Text:
		return string(v)
	case record.Bytes:
		return string(v)
	}
	return ""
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
	if voter == nil || voter == record.Text("") || name == record.Text("None") || !has(vote, fieldBUUID) && !has(vote, fieldBallot) {
		return false
	}
	text, ok := name.(record.Text)
	if !ok {
		return name != nil
	}
	for word := range strings.FieldsSeq(string(text)) {
		if word[0] != '#' && (word[0] < '0' || word[0] > '9') && strings.ContainsFunc(word, unicode.IsLetter) {
			return true
		}
	}
	return false
}
