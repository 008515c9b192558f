package election

import (
	"cmp"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/hdevalence/ed25519consensus"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
)

// CardKey is the Ed25519 public key of a voter's card, as stored in a registration. Its text form
// is 64 lower-case hex digits.
type CardKey [ed25519.PublicKeySize]byte

// CardKeyOf returns the public key of a card's private key.
func CardKeyOf(key ed25519.PrivateKey) CardKey { return CardKey(key.Public().(ed25519.PublicKey)) }

// ParseCardKey parses 64 lower-case hex digits. It rejects values that no key pair can have,
// because anyone could forge signatures for them; see [ledger.Origin.IsKey].
func ParseCardKey(text string) (CardKey, error) {
	k, err := parseCardKey(text)
	if err == nil && !ledger.Origin(k).IsKey() {
		return CardKey{}, fmt.Errorf("card key %s is not a valid Ed25519 public key", text)
	}
	return k, err
}

// parseCardKey is like ParseCardKey, but skips the curve check.
func parseCardKey(text string) (CardKey, error) {
	var k CardKey
	if !lowerHex(text, len(k)) {
		return CardKey{}, fmt.Errorf("card key %q: want %d lower-case hex digits", record.Shorten(text), 2*len(k))
	}
	_, _ = hex.Decode(k[:], []byte(text)) // validated above
	return k, nil
}

// String returns the key as 64 hex digits.
func (k CardKey) String() string { return hex.EncodeToString(k[:]) }

// MarshalText implements [encoding.TextMarshaler].
func (k CardKey) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, k[:]), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (k *CardKey) UnmarshalText(text []byte) error {
	parsed, err := ParseCardKey(string(text))
	if err == nil {
		*k = parsed
	}
	return err
}

// Signature is a card's signature over a statement. Its text form is 128 lower-case hex digits.
type Signature [ed25519.SignatureSize]byte

// ParseSignature parses 128 lower-case hex digits.
func ParseSignature(text string) (Signature, error) {
	var s Signature
	if !lowerHex(text, len(s)) {
		return s, fmt.Errorf("signature %q: want %d lower-case hex digits", record.Shorten(text), 2*len(s))
	}
	_, _ = hex.Decode(s[:], []byte(text)) // validated above
	return s, nil
}

// String returns the signature as 128 hex digits.
func (s Signature) String() string { return hex.EncodeToString(s[:]) }

// MarshalText implements [encoding.TextMarshaler].
func (s Signature) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, s[:]), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (s *Signature) UnmarshalText(text []byte) error {
	parsed, err := ParseSignature(string(text))
	if err == nil {
		*s = parsed
	}
	return err
}

// lowerHex reports whether text is the lower-case hex encoding of size bytes.
func lowerHex(text string, size int) bool {
	if len(text) != 2*size {
		return false
	}
	for i := range len(text) {
		if c := text[i]; (c < '0' || c > '9') && (c < 'a' || c > 'f') {
			return false
		}
	}
	return true
}

// statementDomain is the domain separation prefix for signed statements, so that a signature made
// for another purpose cannot be reused.
const statementDomain = "pyvnode/vote/1\n"

// Limits on a statement. One that exceeds them is malformed.
const (
	MaxN             = 1 << 32 // highest statement number; the lowest is 1
	MaxChallengeText = 1000    // length of a challenge's text in bytes
)

// Statement is a message signed by a card, independent of the record and log that carry it. Only
// these fields are signed, so only they determine its meaning.
type Statement struct {
	Network ledger.Hash      `json:"network"`
	Ballot  record.ContentID `json:"ballot"`            // content ID of the definition
	Reg     record.ContentID `json:"reg"`               // content ID of the registration
	Action  Action           `json:"action"`            // cast, uncast, withdraw or challenge
	Choices Choices          `json:"choices,omitempty"` // for a cast; an empty or omitted question is blank
	Sealed  []byte           `json:"sealed,omitempty"`  // for a cast in a sealed ballot, instead of Choices
	N       uint64           `json:"n"`                 // 1 to [MaxN]; a card's highest-numbered statement wins
	Text    string           `json:"text,omitempty"`    // for a challenge
	Sig     Signature        `json:"sig,omitzero"`
}

// Validate checks that a statement is well-formed, independent of any ballot or card. A valid
// statement has exactly one encoding.
func (s *Statement) Validate() error {
	switch s.Action {
	case ActionCast, ActionUncast, ActionWithdraw, ActionChallenge:
	default:
		return fmt.Errorf("action %q is not valid for a card: want cast, uncast, withdraw or challenge", record.Shorten(string(s.Action)))
	}
	switch {
	case s.N < 1 || s.N > MaxN:
		return fmt.Errorf("n is %d; want 1 to %d", s.N, uint64(MaxN))
	case s.Action != ActionCast && len(s.Choices) > 0:
		return fmt.Errorf("%s has choices, which only a cast has", s.Action)
	case s.Sealed != nil && !s.isSealedCast():
		return fmt.Errorf("invalid sealed vote of %d bytes: it must be in a cast without other choices, and have 1 to %d bytes", len(s.Sealed), sealed.MaxVote)
	case s.Action != ActionChallenge && s.Text != "":
		return fmt.Errorf("%s has a text, which only a challenge has", s.Action)
	case len(s.Text) > MaxChallengeText:
		return fmt.Errorf("the challenge's text has %d bytes; %d are allowed", len(s.Text), MaxChallengeText)
	case !utf8.ValidString(s.Text):
		return fmt.Errorf("the challenge's text is not UTF-8")
	}
	return s.Choices.Validate()
}

// isSealedCast reports whether s casts a sealed vote of a valid size, and no other choices.
func (s *Statement) isSealedCast() bool {
	return s.Action == ActionCast && len(s.Choices) == 0 && len(s.Sealed) > 0 && len(s.Sealed) <= sealed.MaxVote
}

// The keys of the signed dict, in bytewise order. Some are spelled differently from the record's
// fields.
const (
	signedAction  = "action"
	signedBallot  = "ballot"
	signedChoices = "choices"
	signedN       = "n"
	signedNetwork = "network"
	signedReg     = "reg"
	signedText    = "text" // only in a challenge
)

// usualStatement is a buffer size in bytes that fits all but the largest statements.
const usualStatement = 1 << 10

// Bytes returns the signed message: a domain separation prefix and the canonical encoding of all
// fields except the signature; see docs/design/formats.md. It also works for statements that
// [Statement.Validate] rejects, as long as their text is valid UTF-8.
func (s *Statement) Bytes() []byte { return s.appendBytes(make([]byte, 0, usualStatement)) }

// packing pools encoding buffers, because a count encodes every card's statement.
var packing = sync.Pool{New: func() any { return new(record.Fields) }}

func (s *Statement) appendBytes(dst []byte) []byte {
	if s.Sealed != nil {
		signed, err := sealed.AppendStatement(dst, s.Network, s.Ballot, s.Reg, min(s.N, MaxN+1), s.Sealed)
		if err != nil {
			return nil // unreachable: there is no text that could be invalid
		}
		return signed
	}
	f := packing.Get().(*record.Fields)
	defer packing.Put(f)
	f.Reset()
	f.Text(signedAction, string(s.Action))
	f.Hex(signedBallot, s.Ballot[:])
	f.Value(signedChoices, s.Choices.dict())
	f.Int(signedN, int64(min(s.N, MaxN+1)))
	f.Hex(signedNetwork, s.Network[:])
	f.Hex(signedReg, s.Reg[:])
	if s.Action == ActionChallenge {
		f.Text(signedText, s.Text)
	}
	signed, err := f.AppendPack(append(dst, statementDomain...))
	if err != nil {
		return nil // invalid UTF-8, which Validate rejects
	}
	return signed
}

// Maximum size in bytes of a request to store a card's vote.
const (
	MaxCast       = 4 << 10
	MaxSealedCast = 48 << 10 // in a sealed ballot
)

// LargestCast returns the size in bytes of the largest possible vote request for the ballot, which
// chooses the maximum number of the longest options in every question.
func (d *Definition) LargestCast() int {
	const around = 128 // request overhead around the statement
	s := Statement{Action: ActionCast, Choices: Choices{}, N: MaxN, Sig: Signature{1}}
	if d.Sealed != nil {
		s.Sealed = make([]byte, (&sealed.Election{Questions: d.sealedQuestions()}).VoteSize())
		return sizeOf(s) + around
	}
	for i := range d.Questions {
		q := &d.Questions[i]
		ids := make([]string, len(q.Options))
		for n, o := range q.Options {
			ids[n] = o.ID
		}
		slices.SortFunc(ids, func(a, b string) int { return cmp.Compare(sizeOf(b), sizeOf(a)) })
		if s.Choices[q.ID] = ids[:min(q.Max, len(ids))]; q.Rule != "" {
			s.Choices[q.ID] = Rank(s.Choices[q.ID])
		}
	}
	return sizeOf(s) + around
}

// sizeOf returns the length of v's JSON encoding.
func sizeOf(v any) int {
	raw, err := json.Marshal(v)
	if err != nil {
		return math.MaxInt32
	}
	return len(raw)
}

// In returns a copy of the statement with the network set, since records omit it.
func (s *Statement) In(network ledger.Hash) *Statement {
	of := *s
	of.Network = network
	return &of
}

// ID returns the event ID, which is the SHA-256 of the signed message. Statements with the same ID
// have the same content.
func (s *Statement) ID() ledger.Hash {
	var room [usualStatement]byte
	return sha256.Sum256(s.appendBytes(room[:0]))
}

// Sign signs the statement with a card's private key. It fails like [Statement.Validate].
func (s *Statement) Sign(key ed25519.PrivateKey) error {
	if err := s.Validate(); err != nil {
		return err
	}
	s.Sig = Signature(ed25519.Sign(key, s.Bytes()))
	return nil
}

// Check reports whether the statement is well-formed and signed by the card. The card's key must
// satisfy [ledger.Origin.IsKey]. As for entries, validity follows ZIP 215, so that all nodes agree,
// whether they verify singly or in batches.
func (s *Statement) Check(card CardKey) bool {
	return s.Validate() == nil && ledger.Origin(card).IsKey() && ed25519consensus.Verify(card[:], s.Bytes(), s.Sig[:])
}
