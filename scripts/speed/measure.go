//go:build linux

package main

import (
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

// clients is the number of concurrent writers, which are spread over the parties.
const clients = 64

var measurements = map[string]func(*run) error{
	"latency": func(r *run) error { return r.latency("one record, ms") },
	"down":    (*run).down,
	"stream":  func(r *run) error { return r.stream("records/s", false) },
	"waiting": func(r *run) error { return r.stream("records/s if clients wait", true) },
	"catchup": (*run).catchUp,
	"batches": onlyPyvnode((*run).batches),
	"follow":  onlyPyvnode((*run).follow),
	"idle":    onlyPyvnode((*run).idle),
	"cost":    onlyPyvnode((*run).cost),
	"trickle": onlyPyvnode((*run).trickle),
}

// onlyPyvnode skips a measurement for CometBFT, which has no counterpart.
func onlyPyvnode(measure func(*run, *pyvnode) error) func(*run) error {
	return func(r *run) error {
		if p, ok := r.system.(*pyvnode); ok {
			return measure(r, p)
		}
		return nil
	}
}

// latency reports the median time until an isolated record is final.
func (r *run) latency(figure string) error {
	var took []float64
	for began := time.Now(); time.Since(began) < *window; {
		time.Sleep(300*time.Millisecond + rand.N(700*time.Millisecond)) // at any point of a block's interval
		ms, err := r.put(len(took)%r.up, true)
		if err != nil {
			return err
		}
		took = append(took, ms)
	}

	r.report(figure, median(took))
	return nil
}

// down kills a party, and measures the latency without it.
func (r *run) down() error {
	r.up--
	if err := r.verify(r.up); err != nil {
		return err
	}
	r.kill(r.up)
	return r.latency("one record with a node down, ms")
}

// stream reports the throughput of clients that send one record at a time.
func (r *run) stream(figure string, wait bool) error {
	return r.load(figure, clients, func(node int) error {
		_, err := r.put(node, wait)
		return err
	})
}

// load calls write from many goroutines. It reports the records a second, from the first request until
// the last record is final on all parties, and the highest peak of a node's memory.
func (r *run) load(figure string, writers int, write func(node int) error) error {
	before := len(r.written)
	began := time.Now()
	var group errgroup.Group
	for writer := range writers {
		group.Go(func() error {
			for time.Since(began) < *window {
				if err := write(writer % r.up); errors.Is(err, errBusy) {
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
	r.report(figure, float64(len(r.written)-before)/last.Sub(began).Seconds())

	var peak float64
	for node := range r.up {
		kibibytes, err := r.procNumbers(node, "status", "VmHWM:")
		if err != nil {
			return err
		}
		peak = max(peak, kibibytes[0]/1024)
	}
	r.report(figure+": peak MiB", peak)
	return nil
}

// catchUp times a newcomer from its start until all records are final there.
func (r *run) catchUp() error {
	newcomer := *parties
	began := time.Now()
	if err := r.start(newcomer); err != nil {
		return err
	}
	defer r.kill(newcomer)

	if err := r.awaitFinal(newcomer); err != nil {
		return err
	}
	r.report("catching up, records/s", float64(len(r.written))/time.Since(began).Seconds())
	return r.verify(newcomer)
}

// trickle writes ten records a second to one party, so that all others must write witness entries.
func (r *run) trickle(p *pyvnode) error {
	const interval = 100 * time.Millisecond
	took := make([]float64, *window/interval)
	var group errgroup.Group
	for i := range took {
		group.Go(func() (err error) {
			time.Sleep(time.Duration(i) * interval)
			took[i], err = r.put(0, true)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}

	entries, err := p.at(0, "export", "--raw")
	if err != nil {
		return err
	}
	r.report("ten records a second: slowest, ms", slices.Max(took))
	r.report("ten records a second: ledger bytes per record", float64(len(entries))/float64(len(r.written)))
	return nil
}

// warmUp writes a record, and waits until the nodes have finished discovering each other.
func (r *run) warmUp() error {
	_, err := r.put(0, true)
	time.Sleep(time.Minute)
	return err
}

// idle reports the traffic of a party, and the growth of the ledger, while nobody writes.
func (r *run) idle(p *pyvnode) error {
	if err := r.warmUp(); err != nil {
		return err
	}

	entries := p.metric(0, "pyvnode_ledger_entries")
	received, sent, err := r.trafficDuring(func() error { return nil })
	if err != nil {
		return err
	}
	r.report("idle party, kB an hour in both directions", (received+sent)/1000/float64(r.up)/window.Hours())
	r.report("idle network, new entries", float64(p.metric(0, "pyvnode_ledger_entries")-entries))
	return nil
}

// cost reports what all parties send because of one record. It includes their idle traffic.
func (r *run) cost(*pyvnode) error {
	if err := r.warmUp(); err != nil {
		return err
	}

	var all []float64
	for sample := range 5 {
		_, sent, err := r.trafficDuring(func() error {
			_, err := r.put(sample%r.up, true)
			return err
		})
		if err != nil {
			return err
		}
		all = append(all, sent/1000)
	}
	r.report("one record, kB in all", median(all))
	return nil
}

// trafficDuring returns the traffic of all parties while do runs, and for one window afterwards.
func (r *run) trafficDuring(do func() error) (received, sent float64, err error) {
	receivedBefore, sentBefore, err := r.traffic()
	if err != nil {
		return 0, 0, err
	}
	if err := do(); err != nil {
		return 0, 0, err
	}
	time.Sleep(*window)

	received, sent, err = r.traffic()
	return received - receivedBefore, sent - sentBefore, err
}
