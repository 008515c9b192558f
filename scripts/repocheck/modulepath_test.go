package repocheck

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/needtest"
)

// clone is a small Git repository with a copy of scripts/module-path.
type clone struct {
	t   *testing.T
	dir string
}

func newClone(t *testing.T, files map[string]string) clone {
	needtest.Program(t, "git")
	c := clone{t, t.TempDir()}
	files["scripts/module-path"] = readText(t, repositoryRoot+"scripts/module-path")
	for name, text := range files {
		file := filepath.Join(c.dir, name)
		must(t, os.MkdirAll(filepath.Dir(file), 0o700))
		must(t, os.WriteFile(file, []byte(text), 0o600))
	}

	c.git("init")
	c.git("add", ".")
	return c
}

func (c clone) run(name string, args ...string) (string, error) {
	cmd := exec.CommandContext(c.t.Context(), name, args...)
	cmd.Dir = c.dir
	cmd.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (c clone) git(args ...string) {
	c.t.Helper()
	if out, err := c.run("git", args...); err != nil {
		c.t.Fatalf("git %q: %v\n%s", args, err, out)
	}
}

func (c clone) rename(args ...string) (string, error) {
	return c.run("bash", append([]string{"scripts/module-path"}, args...)...)
}

func (c clone) read(name string) string { return readText(c.t, filepath.Join(c.dir, name)) }

// moduleFiles returns a module in which MODULE stands for its path. Its program is called "old".
func moduleFiles(module string) map[string]string {
	files := map[string]string{
		"go.mod":      "module MODULE\n",
		"node/doc.go": "// Package node uses [MODULE/ledger].\npackage node\n\nimport _ \"MODULE/ledger\"\n",
		"ledger/a.go": "package ledger\n\nconst domain, log = \"old/vote/1\", \"old/\"\n",
		"page/a.go":   "package page\n\nimport (\n\troot \"MODULE\"\n)\n",
		"methods.txt": "(*MODULE/node.T).F MODULE/node MODULE/ledger MODULE/...\n",
		"a guide.md": "go mod edit -require MODULE@v0.0.0 -replace \"MODULE=$DIR\"\n" +
			"old=1; old run; ls cmd/old/node ~/.old/ledger old/nodes; old/receipt@v1\n",
	}
	for name, text := range files {
		files[name] = strings.ReplaceAll(text, "MODULE", module)
	}
	return files
}

func TestModulePathChangesOnlyThePath(t *testing.T) {
	t.Parallel()
	c := newClone(t, moduleFiles("old"))
	for _, module := range []string{"example.org/old", "example.org/old", "git.example.org/someone/new"} {
		if out, err := c.rename(module); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		for name, want := range moduleFiles(module) {
			if got := c.read(name); got != want {
				t.Errorf("%s: got\n%s\nwant\n%s", name, got, want)
			}
		}
	}
}

func TestModulePathDefaultsToTheRemote(t *testing.T) {
	t.Parallel()
	const renamed = "is now example.org/Some/new."
	for url, want := range map[string]string{
		"https://user:secret@Example.org/Some/new.git/": renamed,
		"ssh://git@example.org:2222/Some/new.git":       renamed,
		"git@example.org:Some/new":                      renamed,
		"":                                              "no remote",
		"../a:b/new":                                    "local path",
		"file:///srv/new.git":                           "local path",
		"alias:Some/new":                                "no module path",
		"https://user:secret@example.org:8443/new": "no module path",
	} {
		c := newClone(t, moduleFiles("old"))
		if url != "" {
			c.git("remote", "add", "upstream", url)
		}

		out, err := c.rename()
		if !strings.Contains(out, want) || strings.Contains(out, "secret") || (err == nil) != (want == renamed) {
			t.Errorf("remote %q: got %v, %q; want %q", url, err, out, want)
		}
		if err != nil && c.read("go.mod") != "module old\n" {
			t.Errorf("remote %q: it was refused, but go.mod has changed", url)
		}
	}
}

// If this fails after a document was reworded, adjust the sentences in scripts/module-path.
func TestModulePathCorrectsTheDocuments(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"go.mod":      readText(t, repositoryRoot+"go.mod"),
		"node/doc.go": "package node\n\nimport _ \"pyvnode/node\"\n",
	}
	for name, text := range repositoryTexts(t) {
		if path.Ext(name) == ".md" {
			files[name] = text
		}
	}
	c := newClone(t, files)
	if out, err := c.rename("example.org/first"); err != nil {
		t.Errorf("%v\n%s", err, out)
	}

	must(t, os.WriteFile(filepath.Join(c.dir, "README.md"), []byte("The module still has no domain.\n"), 0o600))
	if out, err := c.rename("example.org/second"); err == nil || !strings.Contains(out, "README.md:1:") {
		t.Errorf("a sentence that it cannot correct is not reported: %v\n%s", err, out)
	}
}
