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

var update = flag.Bool("update", false, "write testdata/receipts.json in place of checking it")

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
	var file bytes.Buffer
	e := json.NewEncoder(&file)
	e.SetEscapeHTML(false)
	e.SetIndent("", " ")
	if err := e.Encode(v); err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile(vectorsFile, file.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if old, err := os.ReadFile(vectorsFile); err != nil || !bytes.Equal(old, file.Bytes()) {
		t.Errorf("%s does not have these cases: run this test with -update (%v)", vectorsFile, err)
	}
}
