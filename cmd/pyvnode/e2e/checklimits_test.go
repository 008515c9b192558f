package e2e

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
)

// TestChecksStateTheirLimits gives false results, stale copies and forks to the commands and the Python
// verifier. Each must report the problem, or say that it did not check.
func TestChecksStateTheirLimits(t *testing.T) {
	t.Parallel()
	python, verifier := ledgertest.FindVerifier(t)
	histories, err := filepath.Abs("../../../ledger/election/testdata/histories")
	if err != nil {
		t.Fatal(err)
	}

	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/limits",
		RequireExplicitExec: true,
		Setup: func(env *testscript.Env) error {
			env.Setenv("HOME", env.WorkDir)
			env.Setenv("XDG_CONFIG_HOME", "")
			env.Setenv("GORACE", "atexit_sleep_ms=0")
			env.Setenv("PYTHON", python)
			env.Setenv("VERIFY", filepath.Join(verifier, "verify.py"))
			env.Setenv("HISTORIES", histories)
			trackProcesses(env)
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits":       exits,
			"field":       field,
			"flip":        flip,
			"startnode":   startNode,
			"stopnode":    stopNode,
			"falsify":     falsifyMotion,
			"certificate": assembleCertificate,
		},
	})
}

// falsifyMotion implements "falsify FILE". It makes the rejected motion in a result document or
// summary carried, and sets $DIGEST to the new digest.
func falsifyMotion(ts *testscript.TestScript, _ bool, args []string) {
	document := []byte(strings.ReplaceAll(ts.ReadFile(args[0]), `"rejected"`, `"carried"`))
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), document, 0o600))
	ts.Setenv("DIGEST", ledger.Hash(sha256.Sum256(document)).String())
}

// assembleCertificate implements "certificate FORMAT DOCUMENT ENTRIES OUTPUT". The signature is the
// entry that contains $DIGEST.
func assembleCertificate(ts *testscript.TestScript, _ bool, args []string) {
	format, err := strconv.Atoi(args[0])
	ts.Check(err)
	c := election.Certificate{Format: format, Document: json.RawMessage(ts.ReadFile(args[1]))}

	file, err := ledger.NewEntryFileReader(strings.NewReader(ts.ReadFile(args[2])))
	ts.Check(err)
	for {
		_, entry, err := file.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		ts.Check(err)
		if strings.Contains(string(entry), ts.Getenv("DIGEST")) {
			c.Results = append(c.Results, slices.Clone(entry))
		}
	}

	raw, err := c.Bytes()
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[3]), raw, 0o600))
}
