//go:build unix

package cli

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"pyvnode/ledger/durable"
)

func TestOutputNeverReplacesAStream(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	pipe := filepath.Join(dir, "pipe")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}

	// Such a link is /dev/stdout, when standard output is redirected to a file.
	redirected, err := os.Create(filepath.Join(dir, "redirected"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = redirected.Close() })
	link := filepath.Join(dir, "stdout")
	if err := os.Symlink("/dev/fd/"+strconv.Itoa(int(redirected.Fd())), link); err != nil {
		t.Fatal(err)
	}

	for _, path := range []string{pipe, link} {
		for _, force := range []bool{false, true} {
			if _, err := CreateOutput(path, force, durable.Readable); err == nil || !strings.Contains(err.Error(), "a device or a stream") {
				t.Errorf("%s, with force %t: %v", path, force, err)
			}
		}
	}
}
