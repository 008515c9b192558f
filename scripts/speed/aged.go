//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime/debug"
	"strings"
	"syscall"

	"filippo.io/age"

	"pyvnode/ledger/durable"
)

// crashRecords is the number of records written before a crash. It is just below the interval between
// saves of the count, so the restart has nearly the most entries to count again.
const crashRecords = 24_000

// aged measures the starts, the audit, a restore and a rebuild of a party with an old ledger, which begins with a
// finished ballot. It must be a run's only measurement, because it leaves no node running.
func (r *run) aged(p *pyvnode) error {
	if err := holdBallot(p); err != nil {
		return fmt.Errorf("hold a ballot: %w", err)
	}
	if err := r.awaitIdle(); err != nil {
		return err
	}
	for node := range r.up {
		r.stop(node)
	}
	r.up = 1
	defer func() { r.up = 0 }()

	records, heapPerEntry, err := growLedger(*entries)
	if err != nil {
		return fmt.Errorf("generate the ledger: %w", err)
	}
	r.report("live heap for 100 further entries, bytes", 100*heapPerEntry)
	start := func(figure string) error {
		if err := r.timeStart(figure, records, "--alone", "--audit-every", "0"); err != nil {
			return err
		}
		return r.awaitIdle()
	}

	if err := start("start after generating"); err != nil { // may include compactions
		return err
	}
	r.stop(0)
	if err := start("start after a stop"); err != nil {
		return err
	}

	if err := putMany(p, crashRecords); err != nil {
		return err
	}
	r.kill(0)
	if err := start("start after kill -9"); err != nil {
		return err
	}
	r.stop(0)

	if err := r.timeCommand(p, nameOf(0), "audit"); err != nil {
		return err
	}
	if err := r.timeRestore(p); err != nil {
		return err
	}

	if err := forkOfflineParty(); err != nil {
		return fmt.Errorf("fork a log: %w", err)
	}
	if err := start("first start after a fork"); err != nil { // checks the ballots again
		return err
	}
	r.stop(0)
	if err := start("start with an old fork"); err != nil {
		return err
	}
	r.stop(0)

	if err := loseManifest(); err != nil {
		return err
	}
	return r.timeCommand(p, nameOf(0), "rebuild", "--offline")
}

// timeRestore backs up the stopped node 0, and measures a restore into a new directory.
func (r *run) timeRestore(p *pyvnode) error {
	const backup, restored, keyFile = "backup", "restored", "backup.key"
	key, err := age.GenerateHybridIdentity()
	if err != nil {
		return err
	}
	if err := os.WriteFile(keyFile, []byte(key.String()), 0o600); err != nil {
		return err
	}
	if _, err := p.at(0, "backup", backup, "--recipient", key.Recipient().String(), "--new"); err != nil {
		return err
	}

	err = r.timeCommand(p, restored, "restore", backup, "--identity", keyFile, "--no-secrets")
	return errors.Join(err, os.RemoveAll(backup), os.RemoveAll(restored))
}

// loseManifest damages the ledger of node 0 without losing any entry.
func loseManifest() error {
	manifests, err := durable.Glob(nameOf(0), "ledger/MANIFEST-*")
	for _, path := range manifests {
		err = errors.Join(err, os.Remove(path))
	}
	return err
}

func holdBallot(p *pyvnode) error {
	for _, command := range []string{
		"define --title Chair --option a=A --option b=B --desk this",
		"register Chair --voter ada --desk this --commit " + strings.Repeat("ab", 32),
		"open Chair",
		"serve Chair",
		"cast Chair ada a",
		"closing Chair",
		"close Chair",
	} {
		if _, err := p.at(0, strings.Fields("election "+command)...); err != nil {
			return err
		}
	}
	return nil
}

func putMany(p *pyvnode, count int) error {
	var lines []byte
	for _, value := range newValues(count) {
		lines = fmt.Appendf(lines, `{"kind":"order","json":%q}`+"\n", value)
	}
	if err := os.WriteFile("orders.ndjson", lines, 0o600); err != nil {
		return err
	}
	_, err := p.at(0, "put", "--batch", "--file", "orders.ndjson")
	return err
}

// timeCommand reports the processor time and the peak memory of a command on a stopped node's data directory.
func (r *run) timeCommand(p *pyvnode, data, name string, flags ...string) error {
	// A child inherits the peak memory of this process, unless that is reset; see proc_pid_clear_refs(5).
	debug.FreeOSMemory()
	if err := os.WriteFile("/proc/self/clear_refs", []byte("5"), 0); err != nil {
		return err
	}

	cmd := exec.Command(p.program, append([]string{"--data", data, name}, flags...)...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", name, err, out)
	}

	used := cmd.ProcessState
	r.report(name+", processor ms", float64((used.UserTime() + used.SystemTime()).Milliseconds()))
	r.report(name+", peak MiB", float64(used.SysUsage().(*syscall.Rusage).Maxrss)/1024)
	return nil
}
