//go:build linux

package main

import (
	"errors"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// fill writes single records until the ledger has the chosen number.
func (r *run) fill() error {
	before, began := len(r.written), time.Now()
	var last time.Time
	for len(r.written) < *records { // CometBFT may drop some
		var left atomic.Int64
		left.Store(int64(*records - len(r.written)))

		var group errgroup.Group
		for writer := range clients {
			group.Go(func() error {
				for left.Add(-1) >= 0 {
					if _, err := r.put(writer%r.up, false); errors.Is(err, errBusy) {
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
		var err error
		if last, err = r.settle(); err != nil {
			return err
		}
	}
	r.report("single records, sustained: records/s", float64(len(r.written)-before)/last.Sub(began).Seconds())
	return nil
}

// awaitIdle waits until the parties have finished the indexing and compaction that follow a burst of
// writes. They share the cores with the newcomer here, which real parties do not.
func (r *run) awaitIdle() error {
	const sample = 3 * time.Second

	idle := sample / 20
	if _, ok := r.system.(*comet); ok {
		// The benchmark turns off CometBFT's pauses, so it polls for work and uses processor time
		// even when idle.
		idle = sample / 2
	}

	return await("the parties are idle", func() bool {
		before, errBefore := r.processorTime()
		time.Sleep(sample)
		after, errAfter := r.processorTime()
		return errBefore == nil && errAfter == nil && after-before < idle
	})
}

// catchUp times a newcomer from its start until all records are final there.
func (r *run) catchUp() error {
	if err := r.awaitIdle(); err != nil {
		return err
	}

	newcomer := *parties
	before, err := r.sentToNewcomer()
	if err != nil {
		return err
	}

	began := time.Now()
	if err := r.start(newcomer); err != nil {
		return err
	}
	defer r.kill(newcomer)
	if err := r.awaitFinal(newcomer); err != nil {
		return err
	}
	took := time.Since(began)

	cpu, cpuErr := r.processorTimeOf(newcomer)
	kibibytes, memoryErr := r.procNumbers(newcomer, "status", "VmHWM:")
	after, trafficErr := r.sentToNewcomer()
	if err := errors.Join(cpuErr, memoryErr, trafficErr); err != nil {
		return err
	}

	r.report("catching up, ms", float64(took.Milliseconds()))
	r.report("catching up, records/s", float64(len(r.written))/took.Seconds())
	r.report("catching up, processor ms", float64(cpu.Milliseconds()))
	r.report("catching up, peak MiB", kibibytes[0]/1024)
	if *bridge {
		r.report("catching up, bytes per record", (after-before)/float64(len(r.written)))
	}
	return r.verify(newcomer)
}

// sentToNewcomer returns the bytes that the bridge has sent to the newcomer, or 0 without a bridge.
func (r *run) sentToNewcomer() (float64, error) {
	if !*bridge {
		return 0, nil
	}
	counters, err := numbersIn("/proc/thread-self/net/dev", "to-"+nameOf(*parties)+":") // dialNode may have moved the main thread
	if err != nil {
		return 0, err
	}
	return counters[8], nil
}

// slowSync times a first "sync" over a link of 10 Mbit/s. It needs -bridge.
func (r *run) slowSync(p *pyvnode) error {
	link := "to-" + nameOf(*parties)
	if err := shell("tc qdisc add dev $1 "+shaping+"10mbit", link); err != nil {
		return err
	}
	if err := r.firstSync(p, *parties+1, "sync at 10 Mbit/s, ms"); err != nil {
		return err
	}
	return shell("tc qdisc del dev $1 root", link)
}

// firstSync times the "sync" of a new node.
func (r *run) firstSync(p *pyvnode, node int, figure string) error {
	if _, err := p.at(node, p.join...); err != nil {
		return err
	}

	began := time.Now()
	if _, err := output("ip", "netns", "exec", nameOf(*parties), p.program, "--data", nameOf(node), "sync"); err != nil {
		return err
	}
	r.report(figure, float64(time.Since(began).Milliseconds()))
	return r.readBack(node)
}
