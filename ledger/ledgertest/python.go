package ledgertest

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/needtest"
)

// Case is a test case for the Python verifier in docs/design/verifier: an export, a certificate, or the
// archive of a secret ballot with an optional certificate. Reason is the expected failure, or empty
// if the input is valid.
type Case struct {
	Name        string `json:"name"`
	Reason      string `json:"reason"`
	Export      []byte `json:"export,omitempty"`
	Certificate []byte `json:"certificate,omitempty"`
	Archive     []byte `json:"archive,omitempty"`
	Proofs      []byte `json:"proofs,omitempty"`  // must prove the totals of Archive
	Summary     []byte `json:"summary,omitempty"` // checked against Export
	// Unproved says whether Certificate, if it comes alone, lacks a statement of proof that it needs.
	Unproved bool `json:"unproved,omitempty"`
	// Chain is a chain of handovers. Its Reason is "genesis", or the first network of each network.
	Chain string `json:"chain,omitempty"`
}

// Verifier runs the Python verifier in docs/design/verifier on cases, and fails the test if it disagrees
// with any.
func Verifier(tb testing.TB, g *ledger.Genesis, cases []Case) {
	tb.Helper()
	raw, err := json.Marshal(map[string]any{"genesis": string(g.Bytes()), "cases": cases})
	if err != nil {
		tb.Fatal(err)
	}
	file := filepath.Join(tb.TempDir(), "cases.json")
	if err := os.WriteFile(file, raw, 0o600); err != nil {
		tb.Fatal(err)
	}
	VerifierFile(tb, file)
}

// VerifierFile is like [Verifier], with the cases in a file.
func VerifierFile(tb testing.TB, file string) {
	tb.Helper()
	python, dir := FindVerifier(tb)
	out, err := exec.CommandContext(tb.Context(), python, "-B", filepath.Join(dir, "test_verify.py"), file).CombinedOutput()
	if err != nil {
		tb.Errorf("the Python verifier disagrees: %v\n%s", err, out)
	}
}

// FindVerifier returns a Python interpreter and the absolute path of the verifier's directory. Unless
// CI is set, it skips the test if Python or its cryptography package is missing.
func FindVerifier(tb testing.TB) (python, dir string) {
	tb.Helper()
	dir, err := filepath.Abs(filepath.Join(root(tb), "docs", "design", "verifier"))
	if err != nil {
		tb.Fatal(err)
	}
	if _, err := os.ReadDir(dir); err != nil { // makes go test's cache depend on the verifier's files
		tb.Fatal(err)
	}

	python = "python3"
	if exec.CommandContext(tb.Context(), python, "-c", "import cryptography").Run() != nil {
		needtest.Missing(tb, "Python with the cryptography package", "pip install cryptography")
	}
	return python, dir
}

// root returns the directory of the module.
func root(tb testing.TB) string {
	tb.Helper()
	for dir := "."; ; dir = filepath.Join("..", dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
		if len(dir) > 60 {
			tb.Fatal("no go.mod above this test")
		}
	}
}
