//go:build unix

package service

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/node/base/problem"
)

// These tests call the guards directly. Calling Install or Uninstall with Dir would change the
// machine's services if a guard were broken.

func reasonOf(t *testing.T, err error) string {
	t.Helper()
	if err == nil {
		return ""
	}
	p, ok := errors.AsType[*problem.Problem](err)
	if !ok {
		t.Fatalf("got %v, want a problem with a reason", err)
	}
	return p.Reason
}

func TestChangesNeedSystemdAndRoot(t *testing.T) {
	programs := t.TempDir()
	t.Setenv("PATH", programs)
	if got := reasonOf(t, mayChange()); got != "no-systemd" {
		t.Errorf("without systemd: reason %q, want no-systemd", got)
	}

	if err := os.WriteFile(filepath.Join(programs, "systemd-sysusers"), nil, 0o700); err != nil {
		t.Fatal(err)
	}
	want := "permission"
	if os.Geteuid() == 0 {
		want = ""
	}
	if got := reasonOf(t, mayChange()); got != want {
		t.Errorf("as user %d: reason %q, want %q", os.Geteuid(), got, want)
	}
}

func TestProgramOutsideSystemdsPathIsRefused(t *testing.T) {
	t.Parallel()
	// Test programs run from a build directory.
	if got := reasonOf(t, checkOnPath()); got != "usage" {
		t.Errorf("reason %q, want usage", got)
	}
}
