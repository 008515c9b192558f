package sealed

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// The vectors were made by another program, see testdata/README.md.

// vectorHex is bytes in hex.
type vectorHex []byte

func (h *vectorHex) UnmarshalText(text []byte) (err error) {
	*h, err = hex.DecodeString(string(text))
	return err
}

func readVectors[T any](t testing.TB, name string) *T {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	v := new(T)
	if err := json.Unmarshal(raw, v); err != nil {
		t.Fatal(err)
	}
	return v
}

type cardVectors struct {
	Network ledger.Hash
	Ballot  vectorHex
	UUID    string
	Cards   []struct {
		Card, Seed vectorHex
		Credential Point
		Secret     Scalar
	}
	Refused []struct {
		Card vectorHex
		Why  string
	} `json:"not_for_sealed_ballots"`
}

type voteVectors struct {
	Network ledger.Hash
	Ballot  vectorHex
	Refused []struct {
		Card         vectorHex
		Sealed       []byte
		Vote         int // has the same bytes, unless there are others
		Reason, What string
	}
	Votes []struct {
		Card, Event, Reg, Sig vectorHex
		Choices               [][]int
		N                     uint64
		Opening               *Opening
		Randomness            string
		Sealed                []byte
		Tracker, What         string
	}
}

// testRandomness is the stream that the vectors' proofs were made with: block i is the SHA-512 of
// "pyvnode test randomness " ‖ label ‖ " " ‖ i.
type testRandomness struct {
	label string
	count int
}

func (r *testRandomness) Read(p []byte) (int, error) {
	if len(p) != sha512.Size {
		return 0, io.ErrShortBuffer
	}
	block := sha512.Sum512(fmt.Appendf(nil, "pyvnode test randomness %s %d", r.label, r.count))
	r.count++
	return copy(p, block[:]), nil
}

func vectorScalars(label string) scalars { return scalars{&testRandomness{label: label}} }

// chosenOf returns choices as Encrypt takes them.
func chosenOf(choices [][]int) [][]bool {
	chosen := make([][]bool, len(choices))
	for i, options := range choices {
		for _, m := range options {
			chosen[i] = append(chosen[i], m == 1)
		}
	}
	return chosen
}

func vectorElection(t testing.TB) *Election {
	t.Helper()
	e, err := ParseElection([]byte(readVectors[keyVectors](t, "key.json").Belenios.Election))
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func vectorCards(t testing.TB) map[Point]ed25519.PrivateKey {
	t.Helper()
	cards := make(map[Point]ed25519.PrivateKey)
	for _, c := range readVectors[cardVectors](t, "cards.json").Cards {
		cards[Point(c.Card)] = ed25519.NewKeyFromSeed(c.Seed)
	}
	return cards
}

func TestCardVectors(t *testing.T) {
	t.Parallel()
	v := readVectors[cardVectors](t, "cards.json")
	if got := base58(v.Ballot); got != v.UUID {
		t.Errorf("uuid %s, want %s", got, v.UUID)
	}
	for _, c := range v.Cards {
		key := ed25519.NewKeyFromSeed(c.Seed)
		if card := Point(key.Public().(ed25519.PublicKey)); card != Point(c.Card) || card != c.Credential || CheckPoint(card) != nil {
			t.Errorf("card %s, want %x", card, c.Card)
		}
		if secret := encodeScalar(cardSecret(key)); secret != c.Secret {
			t.Errorf("secret %x, want %x", secret, c.Secret)
		}
	}
	if c := v.Refused[0]; CheckPoint(Point(c.Card)) == nil {
		t.Errorf("taken: %s", c.Why)
	}
}

func TestVoteVectors(t *testing.T) {
	t.Parallel()
	v, e, cards := readVectors[voteVectors](t, "votes.json"), vectorElection(t), vectorCards(t)
	if e.Network != v.Network || e.Ballot != record.ContentID(v.Ballot) {
		t.Errorf("network %s, ballot %s", e.Network, e.Ballot)
	}
	for _, want := range v.Votes {
		t.Run(want.What, func(t *testing.T) {
			t.Parallel()
			card := cards[Point(want.Card)]
			sealed, opening, err := e.encryptVote(card, chosenOf(want.Choices), vectorScalars(want.Randomness))
			if err != nil {
				t.Fatal(err)
			}
			if string(sealed) != string(want.Sealed) {
				t.Errorf("the sealed vote differs")
			}
			if diff := cmp.Diff(want.Opening, opening); diff != "" {
				t.Error(diff)
			}
			if tracker, err := e.Tracker(Point(want.Card), sealed); tracker != want.Tracker || err != nil {
				t.Errorf("tracker %s, %v; want %s", tracker, err, want.Tracker)
			}
			statement, err := AppendStatement(nil, v.Network, record.ContentID(v.Ballot), record.ContentID(want.Reg), want.N, sealed)
			if err != nil {
				t.Fatal(err)
			}
			if id := sha256.Sum256(statement); id != [32]byte(want.Event) {
				t.Errorf("event %x, want %x", id, want.Event)
			}
			if sig := ed25519.Sign(card, statement); string(sig) != string(want.Sig) {
				t.Errorf("signature %x, want %x", sig, want.Sig)
			}
			if err := e.CheckVote(Point(want.Card), sealed); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestRefusedVoteVectors(t *testing.T) {
	t.Parallel()
	v, e := readVectors[voteVectors](t, "votes.json"), vectorElection(t)
	reasons := map[string]error{"malformed": ErrMalformed, "bad-proof": ErrProof}
	for _, r := range v.Refused {
		t.Run(r.What, func(t *testing.T) {
			t.Parallel()
			sealed := r.Sealed
			if sealed == nil {
				sealed = v.Votes[r.Vote].Sealed
			}
			err := e.CheckVote(Point(r.Card), sealed)
			if want := reasons[r.Reason]; want == nil || !errors.Is(err, want) {
				t.Errorf("%v, want %s", err, r.Reason)
			}
			t.Log(err)
		})
	}
}
