//go:build linux

package e2e

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"pyvnode/node/nodetest"
)

// planted lists the personal data and passphrases that may appear only where a user asked for them.
var planted = []string{
	"Plantagenet", "Zephyrine", "zephyrine@planted", "5550199264", "PLANT-7731", "Hidden Lane", "1931-07-19",
	"planted passphrase", "second planted",
}

// leaks returns the planted texts that occur in raw.
func leaks(raw []byte) []string {
	return nodetest.FindSecrets(raw, planted...)
}

// vaultSite is a data directory with a node that runs on it, and all that its commands say.
type vaultSite struct {
	t    *testing.T
	work string
	env  []string
	bin  string
	said bytes.Buffer // what is not asked for
}

func (s *vaultSite) command(args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(s.bin, "pyvnode"), append([]string{"--data", filepath.Join(s.work, "data"), "--log-level", "debug"}, args...)...)
	cmd.Dir, cmd.Env = s.work, s.env
	return cmd
}

// run runs a command, and returns standard output only where that is asked to show people.
func (s *vaultSite) run(shows bool, code int, stdin string, args ...string) string {
	s.t.Helper()
	cmd := s.command(args...)
	cmd.Stdin = strings.NewReader(stdin)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &s.said
	_ = cmd.Run() // the code tells
	if got := cmd.ProcessState.ExitCode(); got != code {
		s.t.Fatalf("%q exits with %d, want %d\n%s", args, got, code, s.said.String())
	}
	if !shows {
		s.said.Write(out.Bytes())
	}
	return out.String()
}

// TestVaultLeaksNothing plants people in a vault, and looks for them in the ledger, its exports, the
// journal, the logs of commands and of the node, errors, the process list, files for a moment, and every file of the
// data directory.
func TestVaultLeaksNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	work, inputs := t.TempDir(), t.TempDir()
	s := &vaultSite{t: t, work: work, bin: binary(t)}
	s.env = []string{"HOME=" + filepath.Join(work, "home"), "TMPDIR=" + filepath.Join(work, "tmp"), "GORACE=atexit_sleep_ms=0"}
	for _, dir := range []string{"home", "tmp"} {
		if err := os.Mkdir(filepath.Join(work, dir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	input := func(name, text string) string {
		path := filepath.Join(inputs, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	pass, next := input("pass", "planted passphrase words"), input("next", "second planted passphrase")
	const person = `{"name":"Zephyrine Plantagenet","dob":"1931-07-19","phone":"+49 171 5550199264","email":"zephyrine@planted.example","number":"PLANT-7731","addr1":"7 Hidden Lane"}`

	s.run(false, 0, "", "init", "--public", "--strength", "1")
	running := nodeOf(s)
	node, err := launch(running)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = running.Process.Kill() }() // fails when it has stopped
	if _, err := node.ready(); err != nil {
		t.Fatal(err)
	}
	s.run(false, 0, "", "vault", "init", "--passphrase-file", pass)
	id, _, _ := strings.Cut(s.run(false, 0, person, "vault", "put", "-", "--passphrase-file", pass), " ")
	second, _, _ := strings.Cut(s.run(false, 0, person, "vault", "put", "-", "--passphrase-file", pass), " ")
	s.run(false, 0, "", "put", "--kind", "vote", "choice=yes")

	if shown := s.run(true, 0, "", "vault", "get", id, "--passphrase-file", pass); len(leaks([]byte(shown))) < 6 {
		t.Fatalf("what is shown is not found, so nothing would be: %s", shown)
	}
	s.run(true, 0, "zephyrine plantagenet", "vault", "search", "--query-file", "-", "--passphrase-file", pass)
	given := filepath.Join(inputs, "Zephyrine Plantagenet.json")
	s.run(true, 0, "", "vault", "reveal", id, "--passphrase-file", pass, "--output", given)
	s.run(true, 0, "", "vault", "verify", given)

	// What goes wrong is not explained by what is private.
	for _, bad := range []string{
		`{"name":"Zephyrine Plantagenet","dob":"Plantagenet"}`, `{"name":"Zephyrine","name":"Plantagenet"}`, `{"Plantagenet":"Zephyrine"}`, `{"name":5550199264}`,
		`{"name":"Zephyrine Plantagenet`, `Zephyrine;Plantagenet;PLANT-7731`, `{"name":"Zephyrine\u0007"}`,
	} {
		s.run(false, 2, bad, "vault", "put", "-", "--passphrase-file", pass)
	}
	s.run(false, 7, "planted passphrase wrong", "vault", "get", id, "--passphrase-file", "-")
	s.run(false, 2, "", "vault", "get", "no-id", "--passphrase-file", pass)
	if raw, err := os.ReadFile(given); err != nil || os.WriteFile(given, bytes.Replace(raw, []byte("Hidden"), []byte("Hiddem"), 1), 0o600) != nil {
		t.Fatal(err)
	}
	s.run(false, 4, "", "vault", "verify", given)

	s.kill(person, pass)
	s.run(false, 0, "", "vault", "rotate", "--passphrase-file", pass, "--new-passphrase-file", next)
	s.run(false, 0, "", "vault", "forget", second, "--passphrase-file", next)
	s.run(false, 3, "", "vault", "get", second, "--passphrase-file", next)
	s.run(false, 0, "", "journal")
	s.run(false, 0, "", "audit")
	s.run(false, 0, "", "export", "--output", filepath.Join(work, "readable"))
	s.run(false, 0, "", "export", "--raw", "--output", filepath.Join(work, "raw"))
	if err := node.stop(); err != nil {
		t.Error(err)
	}

	s.look(planted...)
}

// look searches for secrets in the output of all commands, and in the names and contents of all files.
func (s *vaultSite) look(secrets ...string) {
	s.t.Helper()
	if found := nodetest.FindSecrets(s.said.Bytes(), secrets...); len(found) > 0 {
		s.t.Errorf("%q in what commands say:\n%s", found, s.said.String())
	}
	files := 0
	err := filepath.WalkDir(s.work, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if found := nodetest.FindSecrets([]byte(d.Name()), secrets...); len(found) > 0 {
			s.t.Errorf("%q in the name of %s", found, path)
		}
		if !d.Type().IsRegular() {
			return nil
		}
		files++
		raw, err := os.ReadFile(path)
		if found := nodetest.FindSecrets(raw, secrets...); len(found) > 0 {
			s.t.Errorf("%q in %s", found, path)
		}
		return err
	})
	if err != nil || files < 10 {
		s.t.Errorf("%d files looked at, %v", files, err)
	}
}

// nodeOf returns the command that runs the node, with its log in a file.
func nodeOf(s *vaultSite) *exec.Cmd {
	cmd := s.command("run", "--format", "json", "--listen", "/ip4/127.0.0.1/tcp/0", "--legacy-listen", "127.0.0.1:0", "--web-listen", "off")
	log, err := os.Create(filepath.Join(s.work, "node.log"))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = log.Close() })
	cmd.Stderr = log
	return cmd
}

// kill kills a process that has the vault open and reads somebody, after a look at what others on the
// machine see of it.
func (s *vaultSite) kill(person, pass string) {
	s.t.Helper()
	cmd := s.command("vault", "put", "-", "--passphrase-file", pass)
	cmd.Stderr = &s.said
	in, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		s.t.Fatal(err)
	}
	proc := fmt.Sprintf("/proc/%d/", cmd.Process.Pid)
	if _, err := io.WriteString(in, person+"\n"+person[:40]); err != nil {
		s.t.Fatal(err)
	}
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_CORE, &limit); err != nil {
		s.t.Fatal(err)
	}
	want := fmt.Sprint(min(1, limit.Max))
	for deadline := time.Now().Add(patience); ; time.Sleep(10 * time.Millisecond) { // it lowers its limit before it opens the vault
		raw, err := os.ReadFile(proc + "limits")
		if err != nil {
			s.t.Fatal(err)
		}
		_, rest, _ := strings.Cut(string(raw), "Max core file size")
		if fields := strings.Fields(rest); len(fields) > 0 && fields[0] == want {
			break
		}
		if time.Now().After(deadline) {
			s.t.Fatalf("it would write a core:\n%s", raw)
		}
	}
	for _, name := range []string{"cmdline", "environ", "comm", "status"} {
		raw, err := os.ReadFile(proc + name)
		if found := leaks(raw); err != nil || len(found) > 0 {
			s.t.Errorf("%q in %s of the process, %v", found, name, err)
		}
	}
	_ = cmd.Process.Kill()
	_ = cmd.Wait() // it was killed
}
