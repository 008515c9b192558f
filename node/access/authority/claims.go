package authority

import (
	"strings"
	"unicode"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Claims are what a record says, as far as any rule asks that decides what goes into a node's own log. They are read
// once, and in one way: text that is written as bytes is text. Whether a claim is true, or the record well formed, the
// counts find out.
type Claims struct {
	Action       string
	HasAction    bool // whatever it is
	HasQuestions bool
	NamesBallot  bool   // it has a field "ballot", whatever is in it
	Ballot       string // the content ID of a ballot's definition
	BUUID        string // the ballot's uuid, by which programs of the original name it
	Signed       bool   // it claims to carry a card's statement
	Personal     string // the field in which a vote says who its voter is; "" if there is none
}

// The fields that decide.
const (
	fieldAction    = record.Text("Action")
	fieldQuestions = record.Text("questions")
	fieldBallot    = record.Text("ballot")
	fieldBUUID     = record.Text("buuid")
	fieldSignature = record.Text("sig")
	fieldVoterID   = record.Text("nuuid")

	// In these, programs of the original say who a voter is.
	FieldBorn = "ndob"
	FieldName = "name"
)

// ReadClaims reads what a payload says; that of a record without one is nil. Most kinds claim nothing.
func ReadClaims(kind string, payload *record.Dict) Claims {
	switch kind {
	case kindBallot, kindVote, kindBook, kindRejection, ledger.KindWitness:
	default:
		return Claims{}
	}
	c := Claims{Action: text(payload, fieldAction), HasAction: has(payload, fieldAction), HasQuestions: has(payload, fieldQuestions),
		NamesBallot: has(payload, fieldBallot), Ballot: text(payload, fieldBallot), BUUID: text(payload, fieldBUUID)}
	if kind == kindVote {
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

// text returns a field that is text or bytes; empty for all others.
func text(payload *record.Dict, key record.Text) string {
	switch v, _ := payload.Get(key); v := v.(type) {
	case record.Text:
		return string(v)
	case record.Bytes:
		return string(v)
	}
	return ""
}

// hasBirthDate reports whether a vote has a birth date: anything in its field but zeros, with which the programs are
// content.
func hasBirthDate(vote *record.Dict) bool {
	v, found := vote.Get(record.Text(FieldBorn))
	if text, ok := v.(record.Text); ok {
		return text != "None" && strings.ContainsFunc(string(text), func(r rune) bool { return !unicode.IsSpace(r) && r != '0' && r != '/' && r != '-' && r != '.' })
	}
	return found
}

// hasName reports whether a vote in a ballot has a voter ID and a part of a name beside it. What begins with # or a digit
// is a number.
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
