package vault

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/google/uuid"

	"pyvnode/ledger"
)

// Salt blinds a commitment against guessing. It is redacted when printed.
type Salt [32]byte

// Format implements [fmt.Formatter].
func (Salt) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, private) }

// LogValue implements [slog.LogValuer].
func (Salt) LogValue() slog.Value { return slog.StringValue(private) }

// MarshalText implements [encoding.TextMarshaler]. It is not redacted, since the vault file and
// revelations contain the salt.
func (s Salt) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, s[:]), nil }

// UnmarshalText implements [encoding.TextUnmarshaler]: 64 lower-case hex digits.
func (s *Salt) UnmarshalText(text []byte) error {
	if len(text) != 2*len(s) || bytes.ContainsAny(text, "ABCDEF") {
		return errors.New("a salt is 64 lower-case hex digits")
	}
	if _, err := hex.Decode(s[:], text); err != nil {
		return errors.New("a salt is 64 lower-case hex digits")
	}
	return nil
}

// Entry is a person stored under an ID.
type Entry struct {
	ID uuid.UUID
	// Ballot is the content ID, in 64 hex digits, of the ballot or book that the entry belongs to,
	// or empty. It is not part of the commitment.
	Ballot string
	Salt   Salt
	Person Person
	Details
}

// Details are stored with an entry. The commitment does not cover them, and revelations omit them.
type Details struct {
	// Member is the ID of the entry in the member list that this entry was copied from, if any.
	Member uuid.UUID `json:"member,omitzero"`
	// Weight is a member's voting weight. It is 0 if none was given.
	Weight int64 `json:"weight,omitzero"`
	// CorrectedEmail overrides a voter's address, which the commitment keeps from being changed.
	CorrectedEmail string `json:"corrected_email,omitempty"`
	// FileKey encrypts the entry's file. It is zero if there is none; see [NewFile].
	FileKey Salt `json:"file_key,omitzero"`
}

// MemberList is the value of [Entry.Ballot] for the organisation's own list of members. It is the
// SHA-256 of "pyvnode/vault/members/1\n", which no ballot or book can have as its ID.
var MemberList = ledger.Hash(sha256.Sum256([]byte("pyvnode/vault/members/1\n"))).String()

// NewEntry returns an entry with a random ID and salt.
func NewEntry(ballot string, p Person) Entry {
	e := Entry{ID: uuid.New(), Ballot: ballot, Person: p}
	_, _ = rand.Read(e.Salt[:]) // never fails
	return e
}

// Format implements [fmt.Formatter]. It prints only the ID.
func (e Entry) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, e.ID.String()) }

// LogValue implements [slog.LogValuer].
func (e Entry) LogValue() slog.Value { return slog.StringValue(e.ID.String()) }

func (e *Entry) stored() storedEntry {
	return storedEntry{e.ID, e.Ballot, e.Salt, e.Person.Canonical(), e.Details}
}

func (e *Entry) check() error {
	if e.ID == uuid.Nil {
		return &FieldError{"id", "it is missing"}
	}
	if err := CheckBallot(e.Ballot); err != nil {
		return err
	}
	return e.Person.Check()
}

// CheckBallot returns a [*FieldError] unless ballot is empty or a content ID.
func CheckBallot(ballot string) error {
	if ballot == "" {
		return nil
	}
	if h, err := ledger.ParseHash(ballot); err != nil || h.String() != ballot {
		return &FieldError{"ballot", "it is not a content ID of 64 lower-case hex digits"}
	}
	return nil
}

const commitDomain = "pyvnode/vault/1\n"

// commitment returns the commitment to a person's canonical bytes.
func commitment(network ledger.Hash, id uuid.UUID, salt Salt, person []byte) ledger.Hash {
	h := sha256.New()
	for _, part := range [][]byte{[]byte(commitDomain), network[:], id[:], salt[:], person} {
		h.Write(part)
	}
	return ledger.Hash(h.Sum(nil))
}

// Commitment returns the entry's commitment, the only value published for it.
func (e *Entry) Commitment(network ledger.Hash) ledger.Hash {
	return commitment(network, e.ID, e.Salt, e.Person.Canonical())
}

// Revelation is the opening of a commitment: an entry with everything needed to verify it.
type Revelation struct {
	Format  string      `json:"format"`
	Version int         `json:"version"`
	Network ledger.Hash `json:"network"`
	ID      uuid.UUID   `json:"id"`
	Salt    Salt        `json:"salt"`
	Person  Person      `json:"person"`
	Commit  ledger.Hash `json:"commit"`
}

const (
	revelationFormat  = "pyvnode-vault-revelation"
	revelationVersion = 1
	// MaxRevelation is the maximum size of a revelation in bytes.
	MaxRevelation = 64 << 10
)

// Reveal returns the revelation of an entry.
func (e *Entry) Reveal(network ledger.Hash) Revelation {
	return Revelation{revelationFormat, revelationVersion, network, e.ID, e.Salt, e.Person, e.Commitment(network)}
}

// ParseRevelation parses and verifies a revelation. It returns [ErrMismatch] if the commitment does
// not match the revealed data, and other errors for malformed input. Errors never quote the input.
func ParseRevelation(raw []byte) (*Revelation, error) {
	if len(raw) > MaxRevelation {
		return nil, fmt.Errorf("it is longer than %d bytes", MaxRevelation)
	}
	var parts struct {
		Revelation
		Person json.RawMessage `json:"person"`
	}
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&parts); err != nil {
		return nil, errors.New("not a valid pyvnode revelation")
	}
	r := parts.Revelation
	if _, err := dec.Token(); !errors.Is(err, io.EOF) || r.Format != revelationFormat {
		return nil, errors.New("not a valid pyvnode revelation")
	}
	if r.Version != revelationVersion {
		return nil, fmt.Errorf("it has version %d, but this pyvnode supports only version %d", r.Version, revelationVersion)
	}
	var err error
	if r.Person, err = ParsePerson(parts.Person); err != nil {
		return nil, fmt.Errorf("the person: %w", err)
	}
	if commitment(r.Network, r.ID, r.Salt, r.Person.Canonical()) != r.Commit {
		return nil, ErrMismatch
	}
	return &r, nil
}
