//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// hourlyEntries is the least number of entries that the ledger gains between two checks.
const hourlyEntries = 10_000

// hourly measures an auditor's checks of an old ledger: a full one, and then an incremental one.
// It must be a run's only measurement, because it leaves no node running.
func (r *run) hourly(p *pyvnode) error {
	for node := range r.up {
		r.stop(node)
	}
	r.up = 1
	defer func() { r.up = 0 }()

	if _, _, err := growLedger(*entries); err != nil {
		return fmt.Errorf("generate the ledger: %w", err)
	}
	auditor := *parties
	if err := r.copyLedger(auditor); err != nil {
		return fmt.Errorf("give the auditor a copy: %w", err)
	}
	size, err := r.timeCheck(p, "full check")
	if err != nil {
		return err
	}

	if _, _, err := growLedger(size + hourlyEntries); err != nil {
		return err
	}
	_, err = r.timeCheck(p, "incremental check")
	return err
}

// copyLedger gives a node the ledger of node 0, with the indexes and caches of a node that has run.
func (r *run) copyLedger(to int) error {
	if err := r.startAlone(); err != nil {
		return err
	}
	if err := r.awaitIdle(); err != nil {
		return err
	}
	r.stop(0)

	for _, name := range []string{"ledger", "key-index"} {
		target := filepath.Join(nameOf(to), name)
		if err := os.RemoveAll(target); err != nil {
			return err
		}
		if err := os.CopyFS(target, os.DirFS(filepath.Join(nameOf(0), name))); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) startAlone() error {
	if err := r.startCommand(0, append(r.command(0), "--alone", "--audit-every", "0")); err != nil {
		return err
	}
	return await("the node has counted its ledger", func() bool { return r.final(0) > 0 })
}

// timeCheck runs the auditor's check against node 0, and returns the size of the ledger. The processor time
// includes the sync.
func (r *run) timeCheck(p *pyvnode, figure string) (entries uint64, err error) {
	if err := r.startAlone(); err != nil {
		return 0, err
	}
	defer r.stop(0)

	cmd := exec.Command(p.program, "--data", nameOf(*parties), "--format", "json", "check", "--parties", "1", "--full-every", "1d")
	out, err := cmd.Output()
	if err != nil {
		return 0, fmt.Errorf("%s: %w: %s", figure, err, out)
	}
	used := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()

	var report struct{ Entries, Signatures uint64 }
	if err := json.Unmarshal(out, &report); err != nil {
		return 0, fmt.Errorf("%s: %w", figure, err)
	}
	r.report(figure+", processor ms", float64(used.Milliseconds()))
	r.report(figure+", entries audited", float64(report.Signatures))
	return report.Entries, nil
}
