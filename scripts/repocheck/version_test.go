package repocheck

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/semver"

	"pyvnode/ledger/needtest"
)

// TestVersionOfClone builds the versions of a release commit and a later one from shallow clones, which have no tags.
func TestVersionOfClone(t *testing.T) {
	t.Parallel()
	needtest.Program(t, "git")
	repository := t.TempDir()
	run := func(dir, name string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), name, args...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s %q: %v\n%s", name, args, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	script, err := os.ReadFile(filepath.Join("..", "..", "scripts", "version"))
	must(t, err)
	for name, content := range map[string][]byte{"scripts/version": script, "cmd/pyvnode/VERSION": []byte("0.2.0\n")} {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(repository, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(repository, name), content, 0o600))
	}
	run(repository, "git", "init")
	run(repository, "git", "add", ".")
	versionAfter := func(subject string) string {
		run(repository, "git", "-c", "user.name=Test", "-c", "user.email=test@example.org", "commit", "--allow-empty", "-m", subject)
		clone := t.TempDir()
		run(clone, "git", "clone", "--depth=1", "file://"+repository, ".")
		return run(clone, "bash", "scripts/version")
	}
	if got := versionAfter("Release 0.2.0"); got != "0.2.0" {
		t.Errorf("the release commit has the version %q", got)
	}
	if got := "v" + versionAfter("Fix a typo"); semver.Compare(got, "v0.2.0") <= 0 || semver.Compare(got, "v0.2.1") >= 0 {
		t.Errorf("a later commit has the version %q", got)
	}

	// A packager unpacks the source inside a repository of their own.
	archive := filepath.Join(repository, "source")
	for _, dir := range []string{"scripts", "cmd"} {
		must(t, os.CopyFS(filepath.Join(archive, dir), os.DirFS(filepath.Join(repository, dir))))
	}
	if got := run(archive, "sh", "scripts/version") + run(archive, "sh", "scripts/version", "--revision"); got != "0.2.0" {
		t.Errorf("an archive inside another repository has the version and revision %q, want only 0.2.0", got)
	}
}
