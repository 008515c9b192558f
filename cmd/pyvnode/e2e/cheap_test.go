package e2e

import (
	"os/exec"
	"strings"
	"testing"
)

func TestCheapHashesAreRefusedOutsideTests(t *testing.T) {
	t.Parallel()
	out, err := exec.CommandContext(t.Context(), "go", "run", "./testdata/cheap").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, pkg := range []string{"users", "vault"} {
		if !strings.Contains(string(out), pkg+": CheapInTests called outside a test") {
			t.Errorf("%s.CheapInTests did not panic:\n%s", pkg, out)
		}
	}
}
