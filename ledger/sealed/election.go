package sealed

import (
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Question is a question on a ballot. A vote chooses Min to Max options, or none. A blank vote is
// allowed regardless of Min.
type Question struct {
	Text     string
	Options  []string
	Min, Max int
}

// least returns the minimum number of options in a vote that is not blank.
func (q *Question) least() int { return max(q.Min, 1) }

// choices returns the number of ciphertexts in an answer: one for the blank flag and one per
// option.
func (q *Question) choices() int { return 1 + len(q.Options) }

// Election is a ballot with the public key that votes are encrypted to. It is safe for concurrent
// use.
type Election struct {
	Network   ledger.Hash
	Ballot    record.ContentID
	Title     string
	Questions []Question
	Key       Point // the trustees' joint public key

	uuid     string
	document []byte
	hash     ledger.Hash
	key      *point
	keyBase  func() *fixedBase // precomputed table for key
}

// electionDocument is the election structure of §4.10.
type electionDocument struct {
	Version     int                `json:"version"`
	Description string             `json:"description"`
	Name        string             `json:"name"`
	Group       string             `json:"group"`
	PublicKey   Point              `json:"public_key"`
	Questions   []questionDocument `json:"questions"`
	UUID        string             `json:"uuid"`
}

type questionDocument struct { // question_h of §4.9
	Answers  []string `json:"answers"`
	Blank    bool     `json:"blank"`
	Min      int      `json:"min"`
	Max      int      `json:"max"`
	Question string   `json:"question"`
}

const groupName = "Ed25519"

// NewElection returns the Election for a ballot and its trustees' public key.
func NewElection(network ledger.Hash, ballot record.ContentID, title string, questions []Question, key Point) (*Election, error) {
	e := &Election{Network: network, Ballot: ballot, Title: title, Questions: questions, Key: key, uuid: base58(ballot[:])}
	if err := e.validate(); err != nil {
		return nil, err
	}
	var err error
	if e.key, err = key.member(); err != nil {
		return nil, fmt.Errorf("the key: %w", err)
	}
	e.keyBase = sync.OnceValue(func() *fixedBase { return newFixedBase(e.key) })
	d := electionDocument{Version: 1, Description: network.String(), Name: title, Group: groupName, PublicKey: key, UUID: e.uuid}
	for i := range questions {
		q := &questions[i]
		d.Questions = append(d.Questions, questionDocument{Answers: q.Options, Blank: true, Min: q.least(), Max: q.Max, Question: q.Text})
	}
	e.document = mustJSON(d)
	e.hash = sha256.Sum256(e.document)
	return e, nil
}

// CheckQuestions returns an error if the questions are not valid for a sealed ballot.
func CheckQuestions(title string, questions []Question) error {
	return (&Election{Title: title, Questions: questions}).validate()
}

// validate checks the title and questions against the limits.
func (e *Election) validate() error {
	if len(e.Questions) == 0 {
		return errors.New("a ballot without questions")
	}
	texts := []string{e.Title}
	for i := range e.Questions {
		q := &e.Questions[i]
		if n := len(q.Options); n < 1 || n > MaxOptions {
			return fmt.Errorf("question %d has %d options; in a sealed ballot it has 1 to %d", i+1, n, MaxOptions)
		}
		if q.Min < 0 || q.Max > len(q.Options) || q.least() > q.Max {
			return fmt.Errorf("question %d takes %d to %d of %d options", i+1, q.Min, q.Max, len(q.Options))
		}
		texts = append(append(texts, q.Text), q.Options...)
	}
	for _, t := range texts {
		if len(t) > MaxText || !utf8.ValidString(t) {
			return fmt.Errorf("a text of %d bytes is longer than %d, or is not UTF-8", len(t), MaxText)
		}
	}
	if size := e.VoteSize(); size > MaxVote {
		return fmt.Errorf("a sealed vote would have %d bytes, over the limit of %d: ask less in one ballot", size, MaxVote)
	}
	return nil
}

// choices returns the number of ciphertexts in a vote.
func (e *Election) choices() int {
	n := 0
	for i := range e.Questions {
		n += e.Questions[i].choices()
	}
	return n
}

// ParseElection reads an election document.
func ParseElection(document []byte) (*Election, error) {
	if len(document) > maxDocument {
		return nil, errors.New("the election document is too long")
	}
	var d electionDocument
	if err := decodeJSON(document, &d); err != nil {
		return nil, fmt.Errorf("the election document: %w", err)
	}
	network, err := ledger.ParseHash(string(d.Description))
	if err != nil {
		return nil, fmt.Errorf("the election document names no network: %w", err)
	}
	ballot, err := parseBase58(string(d.UUID))
	if err != nil {
		return nil, fmt.Errorf("the election document names no ballot: %w", err)
	}
	questions := make([]Question, len(d.Questions))
	for i, q := range d.Questions {
		questions[i] = Question{Text: string(q.Question), Min: q.Min, Max: q.Max}
		for _, a := range q.Answers {
			questions[i].Options = append(questions[i].Options, string(a))
		}
	}
	e, err := NewElection(network, ballot, string(d.Name), questions, d.PublicKey)
	if err != nil {
		return nil, err
	}
	if !slices.Equal(e.document, document) {
		return nil, errors.New("the election document does not describe a sealed ballot")
	}
	return e, nil
}

// Document returns the election document.
func (e *Election) Document() []byte { return slices.Clone(e.document) }

// Hash returns the hash of the election document, which every key-ready record confirms.
func (e *Election) Hash() ledger.Hash { return e.hash }

// UUID returns the ballot's Belenios UUID, which is its ID in Base58.
func (e *Election) UUID() string { return e.uuid }

// fingerprint returns the election fingerprint, φ in the specification.
func (e *Election) fingerprint() string { return base64.RawStdEncoding.EncodeToString(e.hash[:]) }

const base58Alphabet = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"

// base58 encodes raw as a big-endian Base58 number, with a 1 for each leading zero byte.
func base58(raw []byte) string {
	var text []byte
	n, digit := new(big.Int).SetBytes(raw), new(big.Int)
	for n.Sign() > 0 {
		n.DivMod(n, big.NewInt(58), digit)
		text = append(text, base58Alphabet[digit.Int64()])
	}
	for i := 0; i < len(raw) && raw[i] == 0; i++ {
		text = append(text, base58Alphabet[0])
	}
	slices.Reverse(text)
	return string(text)
}

func parseBase58(text string) (record.ContentID, error) {
	var id record.ContentID
	n := new(big.Int)
	for _, c := range []byte(text[:min(len(text), 2*len(id))]) {
		digit := strings.IndexByte(base58Alphabet, c)
		if digit < 0 {
			return id, fmt.Errorf("%q is not a Base58 character", c)
		}
		n.Add(n.Mul(n, big.NewInt(58)), big.NewInt(int64(digit)))
	}
	if n.BitLen() <= 8*len(id) {
		n.FillBytes(id[:])
	}
	if base58(id[:]) != text {
		return id, fmt.Errorf("not a ballot ID in Base58")
	}
	return id, nil
}
