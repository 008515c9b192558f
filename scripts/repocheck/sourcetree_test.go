package repocheck

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestSourceTree checks that the tree in docs/design/architecture.md lists every package and nothing else.
// It may leave out test helpers, whose names end in "test", and the contents of scripts.
func TestSourceTree(t *testing.T) {
	t.Parallel()
	_, tree, _ := strings.Cut(readText(t, "../../docs/design/architecture.md"), "\n## Source tree\n")
	tree = strings.Split(tree, "```")[1]
	listed := map[string]bool{".": true}
	dirName := regexp.MustCompile(`[a-z0-9/]+/`)
	const descriptionColumn = 22
	var top string
	for line := range strings.Lines(tree) {
		parent := top
		for i, at := range dirName.FindAllStringIndex(line, -1) {
			dir := path.Join(parent, line[at[0]:at[1]])
			switch {
			case at[0] == 0:
				dir = path.Clean(line[:at[1]])
				top, parent = dir, dir
			case i == 0 && dirName.FindStringIndex(line[at[1]:min(descriptionColumn, len(line))]) == nil:
				parent = dir // its description names its subdirectories
			}
			listed[dir] = true
			if info, err := os.Stat(filepath.Join("../..", dir)); err != nil || !info.IsDir() {
				t.Errorf("the tree lists %s, which is not a directory", dir)
			}
		}
	}
	err := fs.WalkDir(os.DirFS("../.."), ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		dir := path.Dir(file)
		if d.IsDir() && (d.Name() == "testdata" || d.Name() == "scripts" || d.Name() == ".git" || strings.HasSuffix(d.Name(), "test")) {
			return fs.SkipDir
		}
		source := strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go")
		if source && !listed[dir] {
			t.Errorf("the layout lacks %s", dir)
			listed[dir] = true // once is enough
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
