//go:build linux

package main

import (
	"fmt"
	"time"
)

// The measurements in this file need -bridge. Observers are numbered after the newcomer.

// startObservers starts observers that open no port, and waits until they have synced.
func (r *run) startObservers(p *pyvnode) error {
	for i := range *observers {
		node := *parties + 1 + i
		if _, err := p.at(node, p.join...); err != nil {
			return err
		}

		command := []string{p.program, "--data", nameOf(node), "run", "--metrics", fmt.Sprint("127.0.0.1:", metricsPort+node)}
		if err := r.startCommand(node, command); err != nil {
			return err
		}
		if err := await(nameOf(node)+" runs", func() bool { return p.metric(node, "pyvnode_ledger_entries") >= 0 }); err != nil {
			return err
		}
	}
	return r.awaitObservers(p)
}

// awaitObservers waits until all observers have the first party's entries.
func (r *run) awaitObservers(p *pyvnode) error {
	entries := p.metric(0, "pyvnode_ledger_entries")
	for i := range *observers {
		node := *parties + 1 + i
		if err := await(nameOf(node)+" follows", func() bool { return p.metric(node, "pyvnode_ledger_entries") >= entries }); err != nil {
			return err
		}
	}
	return nil
}

// uplink measures confirmation at a party that sends 2 Mbit/s, without observers and with them.
func (r *run) uplink(p *pyvnode) error {
	if err := shell("tc -n $1 qdisc add dev $1 "+shaping+"2mbit", nameOf(0)); err != nil {
		return err
	}
	if err := r.twoBatches("100 records at 2 Mbit/s, ms"); err != nil {
		return err
	}
	if err := r.startObservers(p); err != nil {
		return err
	}
	if err := r.twoBatches("the same with observers, ms"); err != nil {
		return err
	}
	if err := r.awaitObservers(p); err != nil {
		return err
	}
	return shell("tc -n $1 qdisc del dev $1 root", nameOf(0))
}

// twoBatches reports the slower of two batches. Observers still fetch the first when the second is sent.
func (r *run) twoBatches(figure string) error {
	time.Sleep(5 * time.Second)

	var slowest time.Duration
	for range 2 {
		began := time.Now()
		accepted, err := r.writeBatch(0, newValues(100))
		if err != nil {
			return err
		}
		slowest = max(slowest, time.Since(began))
		r.remember(accepted...)
		time.Sleep(time.Second)
	}
	r.report(figure, float64(slowest.Milliseconds()))
	return nil
}

// audience measures parties that may have more observers than slots.
func (r *run) audience(p *pyvnode) error {
	if err := r.startObservers(p); err != nil {
		return err
	}
	time.Sleep(time.Minute) // until the new connections have gone quiet

	_, sent, err := r.trafficDuring(func() error { return nil })
	if err != nil {
		return err
	}
	r.report("an idle party sends, kB an hour", sent/1000/float64(r.up)/window.Hours())

	began := time.Now()
	if _, err := r.put(0, true); err != nil {
		return err
	}
	if err := r.awaitObservers(p); err != nil {
		return err
	}
	r.report("until all observers have a record, ms", float64(time.Since(began).Milliseconds()))
	return r.firstSync(p, *parties+1+*observers, "a new sync, ms")
}
