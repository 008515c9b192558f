//go:build !windows

package reach

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDesktopLocks(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	install := func(program, script string) {
		must(t, os.WriteFile(filepath.Join(dir, program), []byte("#!/bin/sh\n"+script+"\n"), 0o700))
	}
	const holds, fails = `echo "$@" >"$0.called"; exec cat`, "exit 1"

	install("systemd-inhibit", fails)
	install("gnome-session-inhibit", fails)
	if err := holdDesktopLocks(t.Context(), "KDE"); err == nil {
		t.Error("no lock was taken, and there is no error")
	}

	install("systemd-inhibit", "exec cat")
	if err := holdDesktopLocks(t.Context(), "ubuntu:GNOME"); err == nil {
		t.Error("systemd's lock alone is taken to be enough on GNOME")
	}

	install("gnome-session-inhibit", holds)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- holdDesktopLocks(ctx, "GNOME") }()
	eventually(t, "GNOME's lock", func() bool {
		options, _ := os.ReadFile(filepath.Join(dir, "gnome-session-inhibit.called")) // not there yet
		return strings.Contains(string(options), "--inhibit suspend cat")
	})
	cancel()
	must(t, <-ended)
}
