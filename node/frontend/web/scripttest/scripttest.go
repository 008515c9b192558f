// Package scripttest tests the pages' JavaScript modules without a browser, and their templates
// without a node.
//
// This package is internal to pyvnode, and can change with every release.
package scripttest

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"pyvnode/ledger/needtest"
	"pyvnode/node/frontend/web"
)

// Run runs a module in Node.js next to the modules of [web.AssetFiles]. The module reads the
// constant input and prints its output as JSON.
func Run(t testing.TB, module string, input, output any) {
	t.Helper()
	needtest.Program(t, "node")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	must(os.CopyFS(dir, web.AssetFiles))
	assets := filepath.Join(dir, "assets")
	module = "import { readFileSync } from 'node:fs';\nconst input = JSON.parse(readFileSync(0));\n" + module
	must(os.WriteFile(filepath.Join(assets, "package.json"), []byte(`{"type":"module"}`), 0o600))
	must(os.WriteFile(filepath.Join(assets, "main.js"), []byte(module), 0o600))
	given, err := json.Marshal(input)
	must(err)
	cmd := exec.CommandContext(t.Context(), "node", "--no-warnings", filepath.Join(assets, "main.js"))
	cmd.Stdin, cmd.Stderr = bytes.NewReader(given), os.Stderr
	out, err := cmd.Output()
	must(err)
	must(json.Unmarshal(out, output))
}
