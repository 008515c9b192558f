//go:build linux

package main

import (
	"errors"
	"syscall"
	"time"
)

// restart measures a party from its start until all records are final there again.
func (r *run) restart() error {
	if err := r.awaitIdle(); err != nil {
		return err
	}

	r.kill(0)
	if err := r.timeStart("start after kill -9", len(r.written)); err != nil {
		return err
	}
	if err := r.awaitIdle(); err != nil {
		return err
	}

	r.stop(0)
	return r.timeStart("start after a stop", len(r.written))
}

// stop lets a node shut down in order.
func (r *run) stop(node int) {
	_ = r.nodes[node].Process.Signal(syscall.SIGTERM)
	_ = r.nodes[node].Wait() // may report the signal
	delete(r.nodes, node)
}

// timeStart starts node 0, and reports the time, processor time and memory that it needs until the
// given number of records are final. It then waits, and reports the further processor time, which
// reveals background work.
func (r *run) timeStart(figure string, records int, flags ...string) error {
	began := time.Now()
	if err := r.startCommand(0, append(r.command(0), flags...)); err != nil {
		return err
	}
	if err := await("the restarted node has all records", func() bool { return r.final(0) >= records }); err != nil {
		return err
	}
	took := time.Since(began)
	cpu, cpuErr := r.processorTimeOf(0)

	time.Sleep(*window)
	later, laterErr := r.processorTimeOf(0)
	kibibytes, memoryErr := r.procNumbers(0, "status", "VmRSS:")
	if err := errors.Join(cpuErr, laterErr, memoryErr); err != nil {
		return err
	}

	r.report(figure+", ms", float64(took.Milliseconds()))
	r.report(figure+", processor ms", float64(cpu.Milliseconds()))
	r.report(figure+", further processor ms in the window", float64((later - cpu).Milliseconds()))
	r.report(figure+", MiB", kibibytes[0]/1024)
	return nil
}
