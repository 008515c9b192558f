package nodecmd

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"pyvnode/ledger/durable"
)

// Ubuntu's browsers are snaps, which can read neither hidden directories in the home directory nor the
// shared /tmp. They get a copy of the set-up file in the home directory itself.
const (
	setupCopyName = "pyvnode-setup-link.html"
	setupCopyLife = 5 * time.Minute // a snap's first start is slow
)

// setupCopyPath returns the path of the copy, or "" if this machine has no snaps.
func setupCopyPath() string {
	home, err := os.UserHomeDir()
	if err != nil || runtime.GOOS != "linux" {
		return ""
	}
	exists := func(path string) bool {
		_, err := os.Stat(path)
		return err == nil
	}
	if !slices.ContainsFunc([]string{filepath.Join(home, "snap"), "/var/lib/snapd"}, exists) {
		return ""
	}
	return filepath.Join(home, setupCopyName)
}

// copyForSnaps makes a private copy of the set-up file, and returns its path, or "" if none is needed.
func copyForSnaps(file string) (string, error) {
	path := setupCopyPath()
	if path == "" {
		return "", nil
	}
	page, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	time.AfterFunc(setupCopyLife, func() { _ = os.Remove(path) })
	return path, durable.WriteFile(path, page, 0o600)
}

func removeSetupCopy() {
	if path := setupCopyPath(); path != "" {
		_ = os.Remove(path) // usually there is none, and its link expires anyway
	}
}
