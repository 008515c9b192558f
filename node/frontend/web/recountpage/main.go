// Command recountpage builds recount.html, the single file that recounts a ledger in a browser.
// "make build" runs it from the repository's root:
//
//	go run ./node/frontend/web/recountpage FILE
//
// It compiles ledger/recount/wasm, and puts the module into page.html with this directory's scripts
// and texts. The output depends only on those sources and on the version of Go.
package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: recountpage FILE")
		os.Exit(2)
	}

	page, err := build(".")
	if err == nil {
		err = os.WriteFile(os.Args[1], page, 0o644)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "recountpage:", err)
		os.Exit(1)
	}
}

// build returns the page for the source tree at root.
func build(root string) ([]byte, error) {
	module, err := compile(root)
	if err != nil {
		return nil, fmt.Errorf("compile the count: %w", err)
	}

	goroot, err := runGo(root, "env", "GOROOT")
	if err != nil {
		return nil, fmt.Errorf("find Go: %w", err)
	}
	loader, err := os.ReadFile(filepath.Join(goroot, "lib", "wasm", "wasm_exec.js"))
	if err != nil {
		return nil, fmt.Errorf("read Go's loader for WebAssembly: %w", err)
	}

	return assemble(os.DirFS(filepath.Join(root, "node", "frontend", "web")), loader, module)
}

// compile returns the WebAssembly module.
func compile(root string) ([]byte, error) {
	dir, err := os.MkdirTemp("", "pyvnode-recount-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	file := filepath.Join(dir, "recount.wasm")
	if _, err := runGo(root, "build", "-ldflags=-s -w -buildid=", "-o", file, "./ledger/recount/wasm"); err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}

// runGo runs the go command, and returns its output. It overrides the user's settings that would
// change the module.
func runGo(dir string, args ...string) (string, error) {
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	cmd.Stderr = os.Stderr
	cmd.Env = append(cmd.Environ(),
		"GOOS=js", "GOARCH=wasm", "CGO_ENABLED=0",
		"GOWASM=", "GOEXPERIMENT=", "GOFIPS140=off", "GOWORK=off",
		"GOFLAGS=-trimpath -buildvcs=false -gcflags=all=-dwarf=false",
	)
	out, err := cmd.Output()
	return string(bytes.TrimSpace(out)), err
}
