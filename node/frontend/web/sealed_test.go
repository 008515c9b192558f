package web_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger/sealed"
	"pyvnode/node/frontend/web/scripttest"
)

// device is a voter's, which draws its random numbers from one seed.
type device struct {
	*rand.ChaCha8
	card ed25519.PrivateKey
}

func newDevice(seed byte) *device {
	d := &device{ChaCha8: rand.NewChaCha8([32]byte{seed})}
	d.card = ed25519.NewKeyFromSeed(d.bytes(32))
	return d
}

func (d *device) bytes(n int) []byte {
	b := make([]byte, n)
	_, _ = d.Read(b) // which never fails
	return b
}

func (d *device) key() sealed.Point { return sealed.Point(d.card.Public().(ed25519.PublicKey)) }

// election makes one with the key of nobody.
func (d *device) election(t *testing.T, questions ...sealed.Question) *sealed.Election {
	t.Helper()
	e, err := sealed.NewElection([32]byte(d.bytes(32)), [32]byte(d.bytes(32)), "Board “2026” <\"&\\>\n⚖\u2028", questions, d.key())
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func question(options, least, most int) sealed.Question {
	q := sealed.Question{Text: "¿Who? 🗳", Min: least, Max: most}
	for i := range options {
		q.Options = append(q.Options, fmt.Sprintf("Option %d\t\x7f", i+1))
	}
	return q
}

// openedVote is a vote with what checks the device that made it, as sealed.js has them.
type openedVote struct {
	Card    string         `json:"card"`
	Sealed  []byte         `json:"sealed"`
	Tracker string         `json:"tracker"`
	Opening sealed.Opening `json:"opening"`
}

func (d *device) vote(t *testing.T, e *sealed.Election, n uint64, chosen [][]bool, random []byte) openedVote {
	t.Helper()
	vote, opening, err := e.Encrypt(d.card, n, chosen, bytes.NewReader(random))
	if err != nil {
		t.Fatal(err)
	}
	tracker, err := e.Tracker(d.key(), vote)
	if err != nil {
		t.Fatal(err)
	}
	return openedVote{hex.EncodeToString(d.card.Public().(ed25519.PublicKey)), vote, tracker, *opening}
}

// script has what the tests below need of sealed.js.
const script = `
import { SealedError, checkOpening, encrypt, readElection } from './sealed.js';
const bytes = (text) => new Uint8Array(Buffer.from(text, 'base64'));
const said = (work) => {
  try {
    work();
    return '';
  } catch (error) {
    if (!error.fault || !error.message) throw error;
    return error.fault + ': ' + error.message;
  }
};
`

// scriptFor is script with an election that it has read.
func scriptFor(e *sealed.Election) string {
	return fmt.Sprintf("%sconst election = readElection(Buffer.from('%x', 'hex').toString());\n", script, e.Document())
}

// TestSealedVotes has sealed.js encrypt votes: with the randomness that Go has they are the same, and with its own they
// are valid.
func TestSealedVotes(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	type ballot struct {
		Document string   `json:"document"`
		Seed     []byte   `json:"seed"`
		N        uint64   `json:"n"`
		Chosen   [][]bool `json:"chosen"`
		Random   []byte   `json:"random"`
	}
	d := newDevice(1)
	var elections []*sealed.Election
	var ballots []ballot
	for i, questions := range [][]sealed.Question{
		{question(1, 0, 1)},
		{question(10, 1, 1), question(3, 2, 3)},
		{question(4, 4, 4), question(2, 0, 2), question(1, 1, 1)},
		{question(sealed.MaxOptions, 0, 2)},
	} {
		e := d.election(t, questions...)
		b := ballot{string(e.Document()), d.card.Seed(), 1<<32 - uint64(i), nil, d.bytes(32)}
		for n, q := range questions {
			chosen := make([]bool, len(q.Options))
			for at := range max(q.Min, 1) {
				chosen[len(chosen)-1-at] = n != 1 // the second is left blank
			}
			b.Chosen = append(b.Chosen, chosen)
		}
		elections, ballots = append(elections, e), append(ballots, b)
	}
	var votes [][]openedVote
	scripttest.Run(t, script+`
const ready = (vote) => ({ ...vote, sealed: Buffer.from(vote.sealed).toString('base64') });
console.log(JSON.stringify(input.map(({ document, seed, n, chosen, random }) => {
  const election = readElection(document);
  return [encrypt(election, bytes(seed), n, chosen, bytes(random)), encrypt(election, bytes(seed), n, chosen)].map(ready);
})));
`, ballots, &votes)
	for i, e := range elections {
		if diff := cmp.Diff(d.vote(t, e, ballots[i].N, ballots[i].Chosen, ballots[i].Random), votes[i][0]); diff != "" {
			t.Errorf("ballot %d, with the same randomness: %s", i, diff)
		}
		if err := e.CheckOpening(d.key(), votes[i][1].Sealed, &votes[i][1].Opening); err != nil {
			t.Errorf("ballot %d, with fresh randomness: %v", i, err)
		}
		if votes[i][0].Tracker == votes[i][1].Tracker {
			t.Errorf("ballot %d: fresh randomness is the same", i)
		}
	}
}

// TestSealedChoices has sealed.js refuse choices that a ballot does not allow.
func TestSealedChoices(t *testing.T) {
	t.Parallel()
	d := newDevice(4)
	e := d.election(t, question(4, 2, 3), question(1, 0, 1))
	choices := []struct {
		Chosen any `json:"chosen"`
		fault  string
	}{
		{[][]bool{{true, true, true, false}, {true}}, ""},
		{[][]bool{{false, false, false, false}, {false}}, ""},
		{[][]bool{{true, true, true, true}, {true}}, "choices: question 1: 4 options chosen; 2 to 3 are allowed, or none for a blank vote"},
		{[][]bool{{false, false, false, true}, {true}}, "choices: question 1: 1 options chosen; 2 to 3 are allowed, or none for a blank vote"},
		{[][]bool{{true, true, false, false, false}, {true}}, "choices: not a choice for each option of each question"},
		{[][]bool{{true, true, false, false}}, "choices: not a choice for each option of each question"},
		{[][]int{{1, 1, 0, 0}, {1}}, "choices: not a choice for each option of each question"},
		{nil, "choices: not a choice for each option of each question"},
	}
	var said []string
	scripttest.Run(t, scriptFor(e)+"console.log(JSON.stringify(input.map(({ chosen }) => said(() => encrypt(election, new Uint8Array(32), 1, chosen)))));\n", choices, &said)
	for i, c := range choices {
		if said[i] != c.fault {
			t.Errorf("%v: sealed.js says %q, want %q", c.Chosen, said[i], c.fault)
		}
	}
}

// TestSealedElections has sealed.js refuse the election documents that Go refuses, and no others.
func TestSealedElections(t *testing.T) {
	t.Parallel()
	d := newDevice(2)
	e := d.election(t, question(3, 1, 2))
	document := string(e.Document())
	key := e.Key.String()
	documents := []string{document, string(d.election(t, question(1, 0, 1)).Document()), "", "null", "[]", "7", `{"questions":[null]}`, `{"questions":[{"answers":[1]}]}`, document + " ", strings.Repeat("[", 100_000)}
	for _, change := range [][2]string{
		{key, "0000000000000000000000000000000000000000000000000000000000000001"}, // neutral
		{key, "0000000000000000000000000000000000000000000000000000000000000000"}, // of order 4
		{key, "7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffee"}, // neutral, in another form
		{key, "0000000000000000000000000000000000000000000000000000000000000002"}, // not on the curve
		{key, "20b7da4d670151901fd391eb766db999ced7d13576bcf4a2ef2de07c29893700"}, // outside the prime-order group
		{key, strings.ToUpper(key)}, {key, key[2:]}, {`"` + key + `"`, "null"},
		{e.Network.String(), "a network"}, {e.UUID(), "1" + e.UUID()}, {e.UUID(), strings.Repeat("z", 44)}, {e.UUID(), e.UUID()[1:]},
		{e.UUID(), strings.Repeat("1", 32)}, {e.UUID(), strings.Repeat("1", 31)}, {e.UUID(), strings.Repeat("1", 31) + "2"}, {e.UUID(), "0OIl"},
		{`"version":1`, `"version":2`}, {`"blank":true`, `"blank":false`}, {`"Ed25519"`, `"RFC-3526-2048"`}, {`"min":1`, `"min":1.0`},
		{`"min":1`, `"min":0`}, {`"min":1`, `"min":3`}, {`"max":2`, `"max":4`}, {`"max":2`, `"max":3`}, {`"max":2`, `"max":1e999`}, {`"max":2`, `"max":"2"`},
		{`{"version"`, `{"administrator":"Eve","version"`}, {`¿`, `\ud800`}, {`¿`, `\u00bf`}, {`¿`, strings.Repeat("é", 2000)}, {`¿`, strings.Repeat("é", 1994)},
		{`"answers":[`, `"answers":[` + strings.Repeat(`"x",`, sealed.MaxOptions-3)}, {`"answers":[`, `"answers":[` + strings.Repeat(`"x",`, sealed.MaxOptions-2)},
		{`"questions":[`, `"questions":[` + strings.Repeat(`{"answers":["x"],"blank":true,"min":1,"max":1,"question":""},`, 49)},
		{`"questions":[`, `"questions":[` + strings.Repeat(`{"answers":["x"],"blank":true,"min":1,"max":1,"question":""},`, 51)},
	} {
		changed := strings.Replace(document, change[0], change[1], 1)
		if changed == document {
			t.Fatalf("nothing was changed: %s", change)
		}
		documents = append(documents, changed)
	}
	var said []string
	scripttest.Run(t, script+"console.log(JSON.stringify(input.map((document) => said(() => readElection(document)))));\n", documents, &said)
	taken := 0
	for i, document := range documents {
		_, err := sealed.ParseElection([]byte(document))
		if (said[i] == "") != (err == nil) {
			t.Errorf("sealed.js says %q, Go %v, of %.300s", said[i], err, document)
		}
		if err == nil {
			taken++
		}
	}
	t.Logf("%d of %d documents are taken", taken, len(documents))
}

// TestSealedOpenings has sealed.js check openings that say something wrong anywhere.
func TestSealedOpenings(t *testing.T) {
	t.Parallel()
	type check struct {
		Vote        any `json:"vote"`
		fault, what string
	}
	d := newDevice(3)
	e := d.election(t, question(2, 0, 1))
	vote := func() *openedVote {
		v := d.vote(t, e, 1, [][]bool{{true, false}}, make([]byte, 32))
		return &v
	}
	var checks []check
	changed := func(fault, what string, change func(*openedVote)) {
		v := vote()
		change(v)
		checks = append(checks, check{v, fault, what})
	}
	// retracked has the tracker that follows from what was changed, so that it does not tell.
	retracked := func(what string, change func(*openedVote)) {
		changed("device", what, func(v *openedVote) {
			change(v)
			tracker, err := e.Tracker(d.key(), v.Sealed)
			if err != nil {
				t.Fatal(err)
			}
			v.Tracker = tracker
			if e.CheckOpening(d.key(), v.Sealed, &v.Opening) == nil {
				t.Errorf("Go takes it: %s", what)
			}
		})
	}
	changed("", "a right one", func(*openedVote) {})
	changed("device", "another tracker", func(v *openedVote) { v.Tracker = strings.ToLower(v.Tracker) })
	changed("device", "another card", func(v *openedVote) { v.Card = strings.Repeat("58", 32) })
	changed("opening", "no card", func(v *openedVote) { v.Card = "" })
	changed("opening", "a byte short", func(v *openedVote) { v.Sealed = v.Sealed[1:] })
	changed("opening", "no choices", func(v *openedVote) { v.Opening.Plain = nil })
	changed("opening", "a question too many", func(v *openedVote) { v.Opening.Plain = append(v.Opening.Plain, nil) })
	changed("opening", "a random number short", func(v *openedVote) { v.Opening.Random[0] = v.Opening.Random[0][1:] })
	changed("opening", "a choice of 2", func(v *openedVote) { v.Opening.Plain[0][1] = 2 })
	changed("opening", "a number that is not modulo q", func(v *openedVote) { v.Opening.Random[0][1] = sealed.Scalar(bytes.Repeat([]byte{0xff}, 32)) })
	checks = append(checks, check{map[string]any{"sealed": ""}, "opening", "nothing"})
	retracked("another choice", func(v *openedVote) { v.Opening.Plain[0] = []int{0, 0, 1} })
	retracked("another random number", func(v *openedVote) { v.Opening.Random[0][0][0] ^= 1 })
	retracked("a random number of 0", func(v *openedVote) { v.Opening.Random[0][0] = sealed.Scalar{} })
	for at := range len(vote().Sealed) / 32 {
		retracked(fmt.Sprintf("part %d changed", at), func(v *openedVote) { v.Sealed[32*at+at%31] ^= 1 << (at % 8) })
	}
	var said []string
	scripttest.Run(t, scriptFor(e)+"console.log(JSON.stringify(input.map(({ vote }) => said(() => {\n"+
		"  if (checkOpening(election, { ...vote, sealed: bytes(vote.sealed) }) !== vote.tracker) throw new SealedError('device', 'another tracker');\n"+
		"}))));\n", checks, &said)
	for i, c := range checks {
		if fault, _, _ := strings.Cut(said[i], ": "); fault != c.fault {
			t.Errorf("%s: sealed.js says %q, want the fault %q", c.what, said[i], c.fault)
		}
	}
}
