//go:build linux

package main

import (
	"math/rand/v2"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

var measurements = map[string]func(*run) error{
	"latency":    func(r *run) error { return r.latency("one record, ms") },
	"down":       (*run).down,
	"serial":     func(r *run) error { return r.stream("one client that waits", 1, true) },
	"waiting":    func(r *run) error { return r.stream("64 clients that wait", clients, true) },
	"stream":     func(r *run) error { return r.stream("single records", clients, false) },
	"client":     (*run).streamByClient,
	"batches":    func(r *run) error { return r.batches("batches", r.up) },
	"onenode":    func(r *run) error { return r.batches("batches to one node", 1) },
	"replace":    onlyPyvnode((*run).replaceSingly),
	"replaceall": onlyPyvnode((*run).replaceInBatches),
	"private":    onlyPyvnode((*run).deliverPrivately),
	"keyed":      onlyPyvnode((*run).keyedBatches),
	"fill":       (*run).fill,
	"slowsync":   onlyPyvnode((*run).slowSync),
	"uplink":     onlyPyvnode((*run).uplink),
	"audience":   onlyPyvnode((*run).audience),
	"catchup":    (*run).catchUp,
	"disk":       (*run).disk,
	"restart":    (*run).restart,
	"aged":       onlyPyvnode((*run).aged),
	"hourly":     onlyPyvnode((*run).hourly),
	"follow":     onlyPyvnode((*run).follow),
	"features":   onlyPyvnode((*run).features),
	"idle":       onlyPyvnode((*run).idle),
	"cost":       onlyPyvnode((*run).cost),
	"warmup":     (*run).warmUp,
	"trickle":    onlyPyvnode((*run).trickle),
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
		// The random pause makes the record arrive at any point between two blocks.
		time.Sleep(300*time.Millisecond + rand.N(700*time.Millisecond))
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

// trickle writes a record every second to one party, so that all others must write witness entries.
// Nobody waits for them. It needs -bridge.
func (r *run) trickle(p *pyvnode) error {
	_, sentBefore, err := r.traffic()
	if err != nil {
		return err
	}
	took := make([]float64, *window/time.Second)
	var group errgroup.Group
	for i := range took {
		group.Go(func() error {
			time.Sleep(time.Duration(i) * time.Second)
			value := newValue()
			began := time.Now()
			header, err := p.post(0, value)
			if err != nil {
				return err
			}
			r.remember(value)

			err = p.poll(0, header)
			took[i] = 1000 * time.Since(began).Seconds()
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}

	_, sent, err := r.traffic()
	if err != nil {
		return err
	}
	r.report("one record a second: bytes sent per record", (sent-sentBefore)/float64(len(took)))

	entries, err := p.at(0, "export", "--raw")
	if err != nil {
		return err
	}
	r.report("one record a second: slowest, ms", slices.Max(took))
	r.report("one record a second: ledger bytes per record", float64(len(entries))/float64(len(r.written)))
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
