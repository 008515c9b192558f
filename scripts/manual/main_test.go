package main

import (
	"io/fs"
	"maps"
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestLinksLeadToPackagedFiles(t *testing.T) {
	const page = "docs/design/architecture.md"
	repository := fstest.MapFS{
		"README.md":       {Data: []byte("[a](" + page + "#top) [b](node/app.go) [c](https://example.org/x) [d](#here)")},
		page:              {Data: []byte("[a](../../README.md) [b](../../cmd/README.md#usage) [c](../../p2p)")},
		"cmd/README.md":   {Data: []byte("[a](main.go) [b](../README.md)")},
		"cmd/main.go":     {Data: []byte("f[i](x)")},
		"node/app.go":     {Data: []byte("app")},
		"node/other.go":   {Data: []byte("other")},
		"p2p/doc.go":      {Data: []byte("doc")},
		"p2p/relay/do.go": {Data: []byte("relay")},
	}
	want := map[string]string{
		"README.md":            "[a](" + page + "#top) [b](source/node/app.go) [c](https://example.org/x) [d](#here)",
		page:                   "[a](../../README.md) [b](../../source/cmd/README.md#usage) [c](../../source/p2p)",
		"source/cmd/README.md": "[a](main.go) [b](../../README.md)",
		"source/cmd/main.go":   "f[i](x)",
		"source/node/app.go":   "app",
		"source/p2p/doc.go":    "doc",
	}

	root := t.TempDir()
	if err := os.CopyFS(root, repository); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := write(root, slices.Sorted(maps.Keys(repository)), dir); err != nil {
		t.Fatal(err)
	}

	got := map[string]string{}
	manual := os.DirFS(dir)
	err := fs.WalkDir(manual, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := fs.ReadFile(manual, file)
		got[file] = string(content)
		return err
	})
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("got %q, %v\nwant %q", got, err, want)
	}
}
