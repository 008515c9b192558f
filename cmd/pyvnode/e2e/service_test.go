//go:build linux

package e2e

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/needtest"
	"pyvnode/node/maintenance/service"
)

// TestServiceUnit lets systemd judge the unit: what it means, and how much it leaves open.
func TestServiceUnit(t *testing.T) {
	t.Parallel()
	needtest.Program(t, "systemd-analyze")
	program := filepath.Join(binary(t), "pyvnode") // not where systemd looks
	text := strings.Replace(string(service.Unit(terminal.NeedPerson())), "ExecStart=pyvnode", "ExecStart="+program, 1)
	file := filepath.Join(t.TempDir(), "pyvnode.service")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("systemd-analyze", "verify", file).CombinedOutput()
	if err != nil || strings.Contains(string(out), "pyvnode") {
		t.Errorf("verify: %v\n%s", err, out)
	}
	if out, err := exec.Command("systemd-analyze", "security", "--offline=true", "--threshold=20", file).CombinedOutput(); err != nil {
		t.Errorf("security: %v\n%s", err, out)
	}
}

// TestServiceRuns runs the unit's command line as its user, with a stand-in for the service manager.
func TestServiceRuns(t *testing.T) {
	t.Parallel()
	needtest.Program(t, "systemd-analyze")
	s := newStandIn(t)

	// Before anybody has chosen a network, it runs in one that it made up, which is in nobody's way.
	first := s.start(t)
	s.hears(t, "READY=1")
	if err := first.stop(); err != nil {
		t.Fatal(err)
	}
	s.hears(t, "STOPPING=1")
	if out, err := s.command("init", "--public").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	node := s.start(t)
	s.hears(t, "READY=1")
	for range 3 {
		s.hears(t, "WATCHDOG=1")
	}
	if err := node.cmd.Process.Signal(syscall.SIGHUP); err != nil { // as ExecReload does
		t.Fatal(err)
	}
	s.hears(t, "RELOADING=1")
	s.hears(t, "READY=1")
	if err := node.stop(); err != nil {
		t.Fatal(err)
	}
	s.hears(t, "STOPPING=1")

	// As the watchdog ends it. An exit code would be Go's 2, after which it would stay down.
	node = s.start(t)
	s.hears(t, "READY=1")
	var exit *exec.ExitError
	if err := node.end(syscall.SIGABRT); !errors.As(err, &exit) || exit.Sys().(syscall.WaitStatus).Signal() != syscall.SIGABRT {
		t.Errorf("aborted, it ends with %v", err)
	}
}

// standIn is what systemd is to the node, with a directory in place of the machine's root.
type standIn struct {
	*net.UnixConn
	root    string
	user    *syscall.Credential // nil if the test may not choose
	program string
}

func newStandIn(t *testing.T) *standIn {
	root, err := os.MkdirTemp("", "s") // short enough for sockets
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(root) })
	s := &standIn{root: root, program: filepath.Join(root, "pyvnode")}
	self, err := os.ReadFile(filepath.Join(binary(t), "pyvnode"))
	config := `{"listen": ["/ip4/127.0.0.1/tcp/0"], "legacy_listen": "off", "web_listen": "off"}`
	socket, state, settings := filepath.Join(root, "notify"), filepath.Join(root, "state"), filepath.Join(root, "etc/pyvnode")
	err = errors.Join(err, os.WriteFile(s.program, self, 0o755), os.Mkdir(state, 0o700), os.MkdirAll(settings, 0o755),
		os.WriteFile(filepath.Join(settings, "config.json"), []byte(config), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	if s.UnixConn, err = net.ListenUnixgram("unixgram", &net.UnixAddr{Name: socket, Net: "unixgram"}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	if os.Getuid() != 0 {
		return s
	}
	s.user = s.makeUser(t)
	for _, path := range []string{root, socket, state} {
		if err := os.Chown(path, int(s.user.Uid), int(s.user.Gid)); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// makeUser makes the user as "service install" says, below the root.
func (s *standIn) makeUser(t *testing.T) *syscall.Credential {
	said, err := exec.Command(s.program, "service", "install", "--dir", s.root).CombinedOutput()
	command := regexp.MustCompile(`systemd-sysusers( .*)`).FindSubmatch(said)
	if err != nil || command == nil {
		t.Fatalf("%v\n%s", err, said)
	}
	if out, err := exec.Command("sh", "-c", "systemd-sysusers --root="+s.root+string(command[1])).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	users, err := os.ReadFile(filepath.Join(s.root, "etc/passwd"))
	ids := regexp.MustCompile(`(?m)^pyvnode:x:(\d+):(\d+):`).FindSubmatch(users)
	if err != nil || ids == nil {
		t.Fatalf("%v\n%s", err, users)
	}
	uid, _ := strconv.ParseUint(string(ids[1]), 10, 32)
	gid, _ := strconv.ParseUint(string(ids[2]), 10, 32)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
}

// settings returns the values that the unit gives a key, with paths below the root.
func (s *standIn) settings(key string) (values []string) {
	below := strings.NewReplacer("/var/lib/pyvnode", filepath.Join(s.root, "state"), "=/etc", "="+filepath.Join(s.root, "etc"))
	for line := range strings.Lines(string(service.Unit(terminal.NeedPerson()))) {
		if name, value, _ := strings.Cut(strings.TrimSpace(line), "="); name == key {
			values = append(values, strings.Fields(below.Replace(value))...)
		}
	}
	return values
}

// command returns a command of the program as the unit's user, with the unit's environment and no
// other.
func (s *standIn) command(args ...string) *exec.Cmd {
	cmd := exec.Command(s.program, args...)
	cmd.Dir = "/"
	cmd.Env = append([]string{"NOTIFY_SOCKET=" + filepath.Join(s.root, "notify"), "WATCHDOG_USEC=" + fmt.Sprint(time.Second.Microseconds())}, s.settings("Environment")...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.user}
	return cmd
}

// start runs what the unit says.
func (s *standIn) start(t *testing.T) *process {
	t.Helper()
	cmd := s.command(s.settings("ExecStart")[1:]...)
	cmd.Stderr = t.Output()
	p, err := launch(cmd)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill() })
	return p
}

// hears waits until the node says something to the service manager. Meanwhile it may feed the
// watchdog, and do nothing else.
func (s *standIn) hears(t *testing.T, want string) {
	t.Helper()
	if err := s.SetReadDeadline(time.Now().Add(patience)); err != nil {
		t.Fatal(err)
	}
	for said := ""; said != want; {
		var message [64]byte
		n, err := s.Read(message[:])
		if err != nil {
			t.Fatalf("no %s: %v", want, err)
		}
		if said = string(message[:n]); said != want && said != "WATCHDOG=1" {
			t.Fatalf("it says %q, want %q", said, want)
		}
	}
}
