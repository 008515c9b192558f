//go:build unix

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/needtest"
	"pyvnode/node/frontend/reach/acmetest"
	"pyvnode/node/nodetest"
)

// The tutorial's commands and its programs print what it shows.
func TestBuildOnTheLedger(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for _, program := range []string{"curl", "jq"} {
		if _, err := exec.LookPath(program); err != nil {
			needtest.Missing(t, program, "apt-get install "+program)
		}
	}

	python, _ := ledgertest.FindVerifier(t)

	dir := t.TempDir()
	var script, promised string
	for _, b := range blocks(t, "docs/guides/build-on-the-ledger.md", "") {
		switch b.language {
		case "sh":
			script += b.text
		case "text":
			promised += b.text
		case "go":
			if lines := strings.Count(b.text, "\n"); lines >= 60 {
				t.Errorf("the program has %d lines, want under 60", lines)
			}
			nodetest.Must(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(b.text), 0o600))
		case "python":
			nodetest.Must(t, os.WriteFile(filepath.Join(dir, "stock.py"), []byte(b.text), 0o600))
		}
	}

	// The saved cursor keeps the Python program from processing a delivery again.
	const again = "python3 stock.py\n"
	script = strings.Replace(script, again, again+`[ -z "$(python3 stock.py)" ] || exit 1`+"\n", 1)

	// A receipt's own handovers prove nothing without the right ID.
	script += "\nif pyvnode verify order-17.json; then exit 1; fi\n"
	script += "if pyvnode verify order-17.json --network " + strings.Repeat("ab", 32) + "; then exit 1; fi\n"

	// The test downloads nothing, and uses free ports.
	replace := []string{"go mod tidy", `cp "$CHECKOUT/go.sum" . && GOPROXY=off go list -mod=mod -deps >/dev/null`, "python3 ", python + " "}
	for _, port := range []string{"4711", "4781", "4782"} {
		free, err := acmetest.FreePort()
		nodetest.Must(t, err)
		replace = append(replace, port, strconv.Itoa(free))
	}
	checkout, err := filepath.Abs("../../..")
	nodetest.Must(t, err)
	env := []string{
		"CHECKOUT=" + checkout,
		"PATH=" + binary(t) + string(os.PathListSeparator) + os.Getenv("PATH"),
		"PYTHONDONTWRITEBYTECODE=1", // keeps bytecode files out of the checkout
	}
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} { // the script has another home directory
		value, err := exec.CommandContext(t.Context(), "go", "env", name).Output()
		nodetest.Must(t, err)
		env = append(env, name+"="+strings.TrimSpace(string(value)))
	}

	out, err := bash(t, dir, env, "go telemetry off\n"+strings.NewReplacer(replace...).Replace(script))
	if missing := lacks(out, promised); err != nil || missing != "" {
		t.Errorf("error %v, missing line %q:\n%s", err, missing, out)
	}
}
