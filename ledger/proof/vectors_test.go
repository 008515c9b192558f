package proof_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
)

var update = flag.Bool("update", false, "write the vectors in testdata instead of checking them")

const vectorsFile = "testdata/receipts.json"

// vectors are receipts with what every verifier has to say of them: this package, the one in
// docs/design/verifier and that of browsers. vectorcases_test.go makes them.
type vectors struct {
	Genesis string      `json:"genesis"` // text; its SHA-256 is the network
	Network ledger.Hash `json:"network"`
	Cases   []vector    `json:"cases"`
}

type vector struct {
	Name    string       `json:"name"`
	Genesis string       `json:"genesis,omitempty"` // in place of the one above
	Reason  proof.Reason `json:"reason"`            // empty if it holds
	Receipt string       `json:"receipt"`
}

func (v *vectors) genesisOf(t *testing.T, c vector) *ledger.Genesis {
	t.Helper()
	text := v.Genesis
	if c.Genesis != "" {
		text = c.Genesis
	}
	g, err := ledger.ParseGenesis([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return g
}

// TestVectors checks that each receipt is judged as its case says, and that the file has these cases.
// The reasons are written beside the cases, not taken from the code.
func TestVectors(t *testing.T) {
	t.Parallel()
	v := makeVectors(t)
	names := map[string]bool{}
	for _, c := range v.Cases {
		if names[c.Name] {
			t.Errorf("two cases are called %q", c.Name)
		}
		names[c.Name] = true
		var got proof.Reason
		_, err := verify(v.genesisOf(t, c), []byte(c.Receipt))
		if bad := new(proof.ReceiptError); errors.As(err, &bad) {
			got = bad.Reason
		} else if err != nil {
			t.Errorf("%s: an error without a reason: %v", c.Name, err)
		}
		if got != c.Reason {
			t.Errorf("%s: got %q, want %q (%v)", c.Name, got, c.Reason, err)
		}
	}
	checkVectorsFile(t, vectorsFile, v)
}

// checkVectorsFile checks that a file has exactly these vectors. With -update, it writes the file first.
func checkVectorsFile(t *testing.T, name string, vectors any) {
	t.Helper()
	var file bytes.Buffer
	e := json.NewEncoder(&file)
	e.SetEscapeHTML(false)
	e.SetIndent("", " ")
	must(t, e.Encode(vectors))

	if *update {
		must(t, os.WriteFile(name, file.Bytes(), 0o644))
	}
	if old, err := os.ReadFile(name); err != nil || !bytes.Equal(old, file.Bytes()) {
		t.Errorf("%s does not have these cases: run this test with -update (%v)", name, err)
	}
}
