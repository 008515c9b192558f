package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// The instrumented templates call a function, which the overlay adds to the functions in functionsFile.
const (
	functionsFile = "node/frontend/web/format.go"
	functionsMap  = "return template.FuncMap{"
	recorderFile  = "node/frontend/web/pagecover.go"
)

// recorder is the text of recorderFile. It writes at once, because tests kill nodes.
const recorder = `package web

import (
	"os"
	"sync"
)

var reachedBranches sync.Map

func reached(id string) (bool, error) {
	if _, known := reachedBranches.LoadOrStore(id, true); known {
		return false, nil
	}
	f, err := os.OpenFile(%q, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return false, err
	}
	defer f.Close()
	_, err = f.WriteString(id + "\n")
	return false, err
}
`

// writeOverlay writes the instrumented sources into dir, and lists them in overlay.json.
func writeOverlay(dir string, files []templateFile) error {
	functions, err := os.ReadFile(functionsFile)
	if err != nil {
		return err
	}
	before, after, found := strings.Cut(string(functions), functionsMap)
	if !found {
		return fmt.Errorf("%s no longer has %q", functionsFile, functionsMap)
	}

	sources := map[string]string{
		functionsFile: before + functionsMap + `"reached": reached,` + after,
		recorderFile:  fmt.Sprintf(recorder, filepath.Join(dir, reachedFile)),
	}
	for _, f := range files {
		sources[f.path] = f.instrumented()
	}

	replace := map[string]string{}
	for path, text := range sources {
		original, err := filepath.Abs(path)
		if err != nil {
			return err
		}
		replace[original] = filepath.Join(dir, path)
		if err := writeFile(replace[original], []byte(text)); err != nil {
			return err
		}
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return err
	}
	return writeFile(filepath.Join(dir, "overlay.json"), overlay)
}

func writeFile(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return os.WriteFile(path, content, 0o600)
}

// instrumented returns the file's text with a call of "reached" at the start of each branch. The
// call prints nothing, so it fits anywhere in a page.
func (f *templateFile) instrumented() string {
	var out strings.Builder
	done := 0
	for _, b := range f.branches {
		out.WriteString(f.text[done:b.offset])
		done = b.offset

		opening := "{{"
		if strings.HasPrefix(f.text[done:], "{{- ") { // The white space before it must still be trimmed.
			opening = "{{- "
		}
		fmt.Fprintf(&out, "%sif reached %q}}{{end}}", opening, b.id)
	}
	out.WriteString(f.text[done:])
	return out.String()
}
