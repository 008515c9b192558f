package proof_test

import (
	"cmp"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
)

const sightingsFile = "testdata/sightings.json"

// sightingVectors are receipts with the times that every verifier must find in them.
// docs/design/formats/receipts.md describes the file, and sightingcases_test.go makes it.
type sightingVectors struct {
	Genesis string           `json:"genesis"`
	Cases   []sightingVector `json:"cases"`
}

type sightingVector struct {
	Name      string       `json:"name"`
	Genesis   string       `json:"genesis,omitempty"` // replaces that of the file
	Reason    proof.Reason `json:"reason"`            // empty if the receipt holds
	Existence *existence   `json:"existence,omitempty"`
	Flip      bool         `json:"flip,omitempty"` // any flipped bit in a sighting must be refused
	Receipt   string       `json:"receipt"`        // text or JSON
}

// existence is a [proof.Existence] with names for parties, and texts for times.
type existence struct {
	By       string   `json:"by"`
	Parties  []string `json:"parties"`
	Seen     []string `json:"seen"` // a name, a space and a time
	NotShown []string `json:"not_shown"`
}

func summarize(e *proof.Existence) *existence {
	format := func(t time.Time) string {
		if t.IsZero() {
			return ""
		}
		return t.Format(time.DateTime + " MST")
	}

	out := existed(format(e.By), "", "")
	for _, p := range e.Parties {
		out.Parties = append(out.Parties, p.Party)
	}
	for _, p := range e.Seen {
		out.Seen = append(out.Seen, p.Party+" "+format(p.Time))
	}
	for _, p := range e.NotShown {
		out.NotShown = append(out.NotShown, p.Party)
	}
	return out
}

// verifyFile verifies a receipt as text or JSON.
func verifyFile(g *ledger.Genesis, text string) (*proof.Existence, error) {
	file, err := proof.ParseReceiptFile([]byte(text))
	if err != nil {
		return nil, err
	}
	proven, err := verify(g, file.Text)
	if err != nil {
		return nil, err
	}
	return proven.Existence(g, file.Seen)
}

func reasonOf(err error) proof.Reason {
	if bad, ok := errors.AsType[*proof.ReceiptError](err); ok {
		return bad.Reason
	}
	return ""
}

func TestSightingVectors(t *testing.T) {
	t.Parallel()
	v := makeSightingVectors(t)
	for _, c := range v.Cases {
		g, err := ledger.ParseGenesis([]byte(cmp.Or(c.Genesis, v.Genesis)))
		must(t, err)

		got, err := verifyFile(g, c.Receipt)
		if reasonOf(err) != c.Reason || (err == nil) != (c.Reason == "") {
			t.Errorf("%s: got %v, want the reason %q", c.Name, err, c.Reason)
		}
		if err == nil && !reflect.DeepEqual(summarize(got), c.Existence) {
			t.Errorf("%s: got %+v, want %+v", c.Name, summarize(got), c.Existence)
		}
	}
	checkVectorsFile(t, sightingsFile, v)
}

func TestPythonVerifierAgreesOnSightings(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	ledgertest.VerifierFile(t, sightingsFile)
}

// provenBid returns a verified receipt without sightings, and the JSON of two valid ones.
func provenBid(tb testing.TB) (g *ledger.Genesis, proven *proof.Proven, sightings []string) {
	b := newBid(tb, namedGenesis(tb, 3, 4), "alice", after(0))
	proven, err := verify(b.genesis, []byte(b.text(late)))
	if err != nil {
		tb.Fatal(err)
	}
	return b.genesis, proven, []string{
		mustJSON(tb, []any{b.direct("bob", after(time.Second))}),
		mustJSON(tb, []any{b.indirect("carol", after(time.Second))}),
	}
}

// TestFlippedSighting flips bits of the JSON, so it covers the syntax as well as the signed bytes.
func TestFlippedSighting(t *testing.T) {
	t.Parallel()
	g, proven, sightings := provenBid(t)
	for _, seen := range sightings {
		_, err := proven.Existence(g, []byte(seen))
		must(t, err)

		for bit := range 8 * len(seen) {
			changed := []byte(seen)
			changed[bit/8] ^= 1 << (bit % 8)
			if _, err := proven.Existence(g, changed); reasonOf(err) != proof.ReasonSeen {
				t.Fatalf("got %v for %s", err, changed)
			}
		}
	}
}

func TestSightingsAreBoundedBeforeParsing(t *testing.T) {
	t.Parallel()
	g, proven, _ := provenBid(t)
	padded := "[" + strings.Repeat(" ", proof.MaxSightingsJSON-2) + "]"

	_, err := proven.Existence(g, []byte(padded))
	must(t, err)
	if _, err := proven.Existence(g, []byte(padded+" ")); reasonOf(err) != proof.ReasonSeen {
		t.Errorf("got %v, want the reason %q", err, proof.ReasonSeen)
	}
}

func FuzzSightings(f *testing.F) {
	g, proven, sightings := provenBid(f)
	for _, seen := range sightings {
		f.Add([]byte(seen))
	}
	signed := bidTime.Add(2 * time.Second).Truncate(time.Second)

	f.Fuzz(func(t *testing.T, seen []byte) {
		e, err := proven.Existence(g, seen)
		if err != nil {
			if reasonOf(err) != proof.ReasonSeen {
				t.Errorf("got %v, want the reason %q", err, proof.ReasonSeen)
			}
			return
		}
		for _, p := range e.Seen {
			if !p.Time.Equal(signed) {
				t.Errorf("%s never signed the time %v", p.Party, p.Time)
			}
		}
	})
}
