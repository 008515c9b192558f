//go:build unix

package simulation

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"

	"pyvnode/node/frontend/reach/acmetest"
)

// failure is the panic value with which an event or a check gives up. Unlike t.Fatal, it can be
// caught, to retry a check or to shorten a sequence.
type failure struct{ error }

func require(ok bool, format string, args ...any) {
	if !ok {
		panic(failure{fmt.Errorf(format, args...)})
	}
}

func check(err error) { require(err == nil, "%w", err) }

func must[T any](value T, err error) T {
	check(err)
	return value
}

// attempt runs f and returns its failure, if any.
func attempt(f func()) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case failure:
			err = r.error
		default: // the caller still has processes to stop
			err = fmt.Errorf("panic: %v\n%s", r, debug.Stack())
		}
	}()
	f()
	return nil
}

// eventually repeats f until it does not fail. A contradiction is never retried.
func (w *world) eventually(what string, f func()) {
	deadline := time.Now().Add(*patience)
	for pause := 100 * time.Millisecond; ; pause = min(pause*3/2, 2*time.Second) {
		err := attempt(f)
		if err == nil {
			return
		}
		require(!errors.As(err, new(contradiction)), "%w", err)
		require(time.Now().Before(deadline) && w.ctx.Err() == nil, "expected that %s: %w", what, err)
		time.Sleep(pause)
	}
}

// machine is a data directory, and the node or relay that may be running on it.
type machine struct {
	w       *world
	party   string
	data    string
	listen  string    // multiaddr
	console string    // host and port; empty if it is off
	process *exec.Cmd // nil while stopped

	knownNotes int              // the node must report this many notes of model.confirmed as confirmed
	rolledBack bool             // it was restored, put back or rebuilt during the current event
	rot        *rot             // usually nil
	rebuilt    *finishedRebuild // usually nil
}

func (w *world) newMachine(role string) *machine {
	name := fmt.Sprint(role, w.next())
	m := &machine{w: w, party: name, data: w.path(name), listen: fmt.Sprint("/ip4/127.0.0.1/tcp/", must(acmetest.FreePort()))}
	w.machines = append(w.machines, m)
	return m
}

func (m *machine) path(name string) string { return filepath.Join(m.data, name) }

func (m *machine) command(ctx context.Context, args ...string) *exec.Cmd {
	program := m.w.programs.current
	if m.w.onRelease && m != m.w.relay {
		program = m.w.programs.release
	}
	cmd := exec.CommandContext(ctx, program, append([]string{"--data", m.data}, args...)...)
	cmd.Dir = m.w.dir
	cmd.Env = []string{"HOME=" + m.w.dir, "PYVNODE_FORMAT=json", "PYVNODE_MIN_FREE_MIB=0"}
	return cmd
}

// withNewFlag adds a flag for a choice that is still the default of the latest release, unless that is running.
func (w *world) withNewFlag(flag string, args ...string) []string {
	if w.onRelease {
		return args
	}
	return append(args, flag)
}

// output is the result of a command. The error includes the standard error.
type output struct {
	stdout, stderr []byte
	err            error
}

func (o output) String() string {
	if o.err != nil {
		return o.err.Error()
	}
	return string(bytes.TrimSpace(slices.Concat(o.stdout, o.stderr)))
}

// warns reports whether the command printed a warning.
func (o output) warns() bool { return bytes.Contains(o.stderr, []byte(`"level":"WARN"`)) }

// exec runs a command that may fail.
func (m *machine) exec(args ...string) output {
	ctx, cancel := context.WithTimeout(m.w.ctx, *patience)
	defer cancel()

	var stderr bytes.Buffer
	cmd := m.command(ctx, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	m.w.logf("%s %q: %v\n%s%s", filepath.Base(m.data), args, cmd.ProcessState, out, &stderr)

	if err != nil {
		err = fmt.Errorf("%s: pyvnode %s: %w: %s", m.party, strings.Join(args, " "), err, bytes.TrimSpace(stderr.Bytes()))
	}
	require(!strings.Contains(stderr.String(), "\ngoroutine "), "a command panicked: %w", err)
	require(!strings.Contains(string(out)+stderr.String(), m.w.backupKey.String()), "%q printed the backup key", args)
	return output{out, stderr.Bytes(), err}
}

// try runs a command that may fail, and returns its standard output.
func (m *machine) try(args ...string) ([]byte, error) {
	out := m.exec(args...)
	return out.stdout, out.err
}

// run runs a command that must succeed.
func (m *machine) run(args ...string) []byte { return must(m.try(args...)) }

// unlocked runs a command with the vault's key.
func (m *machine) unlocked(args ...string) []byte {
	return m.run(append(args, "--key-file", "vault.key")...)
}

// hasReason reports whether a command failed for the given reason.
func hasReason(err error, reason string) bool {
	return err != nil && strings.Contains(err.Error(), `"reason":"`+reason+`"`)
}

func decode[T any](out []byte) (value T) {
	check(json.Unmarshal(out, &value))
	return value
}

func decodeLines[T any](out []byte) (values []T) {
	for line := range bytes.Lines(out) {
		values = append(values, decode[T](line))
	}
	return values
}

// spawn starts a server, and returns the line that it prints when it is ready.
func (m *machine) spawn(args ...string) []byte {
	log := must(os.OpenFile(m.data+".log", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600))
	defer log.Close()

	cmd := m.command(m.w.ctx, append(args, "--listen", m.listen, "--acme-roots", "roots.pem", "--acme-directory", m.w.ca.Directory)...)
	cmd.Stderr = log
	stdout := bufio.NewReader(must(cmd.StdoutPipe()))
	check(cmd.Start())
	m.process = cmd

	defer time.AfterFunc(*patience, func() { _ = cmd.Process.Kill() }).Stop()
	line, err := stdout.ReadBytes('\n')
	require(err == nil, "%s does not start: %s", m.party, m.logTail())
	go func() { _, _ = io.Copy(io.Discard, stdout) }() // ends with the process
	return line
}

func (m *machine) logTail() []byte {
	log := must(os.ReadFile(m.data + ".log"))
	return log[max(0, len(log)-1000):]
}

// signal ends the server, if it runs, and returns the result of its process.
func (m *machine) signal(s os.Signal) error {
	cmd := m.process
	if cmd == nil {
		return nil
	}
	m.process = nil
	defer time.AfterFunc(*patience, func() { _ = cmd.Process.Kill() }).Stop()
	return errors.Join(cmd.Process.Signal(s), cmd.Wait())
}

func (m *machine) stop() {
	if err := m.signal(syscall.SIGTERM); err != nil {
		check(fmt.Errorf("%s does not stop cleanly: %w: %s", m.party, err, m.logTail()))
	}
}

func (m *machine) kill() { _ = m.signal(os.Kill) }
