package election_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/ledgertest"
)

// TestRecountText checks the verifier's report for people. The comparisons read only its JSON.
func TestRecountText(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	python, dir := ledgertest.FindVerifier(t)
	for _, c := range []struct{ vector, want, unwanted string }{
		{"testdata/meetings/tellers", "tellers    1 for 'Label a'", "0 for 'Ana'"},
		{"testdata/histories/nobody", "rests on one party's word", "not final"},
		{"testdata/histories/plain", "the recount does not hold (difference)", "holds:"},
		{"../book/testdata/histories/forward", "no signed result to compare", "no difference was found"},
		{"../book/testdata/histories/forward", "this book continues 6eeda5b1", "DIFFERENCE"},
	} {
		out, err := exec.CommandContext(t.Context(), python, "-B", filepath.Join(dir, "verify.py"), "recount", c.vector+".entries").CombinedOutput()
		if text := string(out); !strings.Contains(text, c.want) || strings.Contains(text, c.unwanted) {
			t.Errorf("%s: want %q without %q, got (%v):\n%s", c.vector, c.want, c.unwanted, err, text)
		}
	}
}
