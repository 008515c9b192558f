package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	publicSource = `package api
import "example/inner"
type (
	Report = inner.Report
	Row    = inner.Row
	Sink   = inner.Sink
)`
	innerSource = `package inner
type Report struct {
	Differ bool
	Rows   []Row
	base
}
type base struct{ ID int }
type Row struct{ N int }
func (r *Row) Keep(name string) error { return nil }
type Sink interface{ Put(Row) }`
)

// loadEdited loads the example module after replacing old by new in its source.
func loadEdited(t *testing.T, oldNew ...string) *surface {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module example\ngo 1.26", "api/a.go": publicSource, "inner/a.go": innerSource} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(strings.NewReplacer(oldNew...).Replace(text)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s, err := load(dir, "./api")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestBreaksBehindAliases(t *testing.T) {
	released := loadEdited(t).lines
	for _, c := range []struct {
		name   string
		edit   []string
		broken string // prefix of the first broken line; empty if the edit is compatible
	}{
		{"renamed field", []string{"Differ", "Differing"}, "api.Report.Differ field"},
		{"promoted field", []string{"ID int", "ID uint"}, "api.Report.ID field"},
		{"added result", []string{"error { return nil", "(int, error) { return 0, nil"}, "api.Row.Keep pointer method"},
		{"added interface method", []string{"Put(Row)", "Put(Row); Flush()"}, "api.Sink type interface"},
		{"lost comparability", []string{"N int", "N int; tags []string"}, "api.Row is comparable"},
		{"added field", []string{"Differ bool", "Differ, Same bool"}, ""},
		{"renamed parameter", []string{"name string", "file string"}, ""},
		{"renamed internal type", []string{"inner.Sink", "inner.Writer", "type Sink", "type Writer"}, ""},
	} {
		got := breaks(released, loadEdited(t, c.edit...).lines)
		if (len(got) == 0) != (c.broken == "") || (len(got) > 0 && !strings.HasPrefix(got[0], c.broken)) {
			t.Errorf("%s: broken lines are %q, want %q", c.name, got, c.broken)
		}
	}
}
