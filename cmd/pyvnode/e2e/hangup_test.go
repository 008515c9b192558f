//go:build linux

package e2e

import (
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"pyvnode/cmd/pyvnode/terminal"
)

// TestHangUp starts a node in a terminal. It reads its settings anew when somebody tells it to, and ends
// in order when the terminal goes. While it hangs, other commands soon say so.
func TestHangUp(t *testing.T) {
	t.Parallel()
	signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP) // under nohup the node would ignore it as the tests do
	dir, err := os.MkdirTemp("/tmp", "hangup")             // TMPDIR may be too long for a socket
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })

	program, data := filepath.Join(binary(t), "pyvnode"), filepath.Join(dir, "n")
	cmd := exec.Command(program, "--data", data, "run",
		"--listen", "/ip4/127.0.0.1/tcp/0", "--legacy-listen", "off", "--web-listen", "off")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	p := atTerminal(t, cmd)
	t.Cleanup(func() { _ = cmd.Process.Kill() })
	p.reads("Ctrl-C stops")
	if err := cmd.Process.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	p.reads("settings were reloaded")
	if err := cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"status"}, {"list"}} {
		out, err := exec.Command(program, append([]string{"--data", data}, args...)...).CombinedOutput()
		var exit *exec.ExitError
		if !errors.As(err, &exit) || exit.ExitCode() != terminal.ExitUnreachable || !strings.Contains(string(out), "has not answered for 5s") {
			t.Errorf("%q of a node that hangs: %v\n%s", args, err, out)
		}
	}
	if err := cmd.Process.Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	if err := p.screen.Close(); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Errorf("without its terminal it ends with %v", err)
	}
}
