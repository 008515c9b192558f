//go:build linux

package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"pyvnode/node/client"
)

const (
	clients      = 64 // concurrent writers of single records
	batchWriters = 8  // concurrent writers of batches
	batchSize    = client.MaxBatch
)

// stream measures clients that send one record at a time, spread over the parties.
func (r *run) stream(row string, writers int, wait bool) error {
	return r.load(row, writers, func(writer int) error {
		_, err := r.put(writer%r.up, wait)
		return err
	})
}

// streamByClient is like stream without waiting, but uses pyvnode's Go client. CometBFT gets the usual requests,
// because its client does not combine calls.
func (r *run) streamByClient() error {
	const row = "single records through the client"
	p, ok := r.system.(*pyvnode)
	if !ok {
		return r.stream(row, clients, false)
	}
	return r.load(row, clients, func(writer int) error {
		value := newValue()
		r.remember(value)
		return p.writeByClient(writer%r.up, value)
	})
}

// batches measures clients that send full batches, spread over the first nodes.
func (r *run) batches(row string, nodes int) error {
	return r.load(row, batchWriters, func(writer int) error {
		accepted, err := r.writeBatch(writer%nodes, newValues(batchSize))
		r.remember(accepted...)
		return err
	})
}

// load calls write from many goroutines. It measures from the first request until the last record is
// final on all parties, and reports the throughput, its cost in processor time, and peak memory.
func (r *run) load(row string, writers int, write func(writer int) error) error {
	before := len(r.written)
	cpuBefore, err := r.processorTime()
	if err != nil {
		return err
	}

	began := time.Now()
	var group errgroup.Group
	for writer := range writers {
		group.Go(func() error {
			for time.Since(began) < *window {
				if err := write(writer); errors.Is(err, errBusy) {
					time.Sleep(50 * time.Millisecond)
				} else if err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}

	last, err := r.settle()
	if err != nil {
		return err
	}
	cpu, err := r.processorTime()
	if err != nil {
		return err
	}
	peak, err := r.peakMebibytes()
	if err != nil {
		return err
	}

	records := float64(len(r.written) - before)
	r.report(row+": records/s", records/last.Sub(began).Seconds())
	r.report(row+": processor µs per record", float64((cpu-cpuBefore).Microseconds())/records)
	r.report(row+": peak MiB", peak)
	return nil
}

// peakMebibytes returns the highest peak of a running party's memory.
func (r *run) peakMebibytes() (peak float64, err error) {
	for node := range r.up {
		kibibytes, err := r.procNumbers(node, "status", "VmHWM:")
		if err != nil {
			return 0, err
		}
		peak = max(peak, kibibytes[0]/1024)
	}
	return peak, nil
}

// processorTime returns the time that all running parties have used, in user and kernel mode.
func (r *run) processorTime() (total time.Duration, err error) {
	for node := range r.up {
		used, err := r.processorTimeOf(node)
		if err != nil {
			return 0, err
		}
		total += used
	}
	return total, nil
}

func (r *run) processorTimeOf(node int) (total time.Duration, err error) {
	const (
		tick         = 10 * time.Millisecond // USER_HZ is 100 on Linux
		user, kernel = 11, 12                // fields after the program's name; see proc(5)
	)
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", r.nodes[node].Process.Pid))
	if err != nil {
		return 0, err
	}
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))

	for _, field := range []int{user, kernel} {
		ticks, err := strconv.Atoi(fields[field])
		if err != nil {
			return 0, fmt.Errorf("processor time of %s: %w", nameOf(node), err)
		}
		total += time.Duration(ticks) * tick
	}
	return total, nil
}
