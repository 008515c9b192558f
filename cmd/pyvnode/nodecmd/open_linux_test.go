package nodecmd

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestSetupCopyIsPrivateAndVisibleToSnaps(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	hidden := filepath.Join(home, ".setup.html")
	const page = "the link"
	if err := errors.Join(os.Mkdir(filepath.Join(home, "snap"), 0o700), os.WriteFile(hidden, []byte(page), 0o600)); err != nil {
		t.Fatal(err)
	}

	path, err := copyForSnaps(hidden)
	if err != nil || filepath.Dir(path) != home || filepath.Base(path)[0] == '.' {
		t.Fatalf("the browser gets %q, %v", path, err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 || info.Size() != int64(len(page)) {
		t.Errorf("the copy is %v, %v", info, err)
	}

	removeSetupCopy()
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the copy was not removed: %v", err)
	}
}
