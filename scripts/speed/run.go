//go:build linux

package main

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// A run is a series of measurements on one new network.
type run struct {
	system
	name    string
	results *results
	nodes   map[int]*exec.Cmd
	up      int // parties 0 to up-1 are running

	mu      sync.Mutex // held by concurrent writers
	written []string
}

func newRun(name, program string, results *results) *run {
	r := &run{name: name, results: results, nodes: map[int]*exec.Cmd{}, up: *parties}
	switch name {
	case "cometbft":
		r.system = &comet{program: program}
	case "cometbft-tuned":
		r.system = &comet{program: program, settings: cometTuning}
	default:
		r.system = &pyvnode{program: program}
	}
	return r
}

func (r *run) report(figure string, value float64) { r.results.add(r.name, figure, value) }

// measure makes the named measurements in a temporary directory, which it keeps after a failure.
func (r *run) measure(names []string) error {
	home, err := os.MkdirTemp("", "speed")
	if err != nil {
		return err
	}
	if err := r.startNetwork(home); err != nil {
		return fmt.Errorf("start the network in %s: %w", home, err)
	}

	for _, name := range names {
		measurement, ok := measurements[name]
		if !ok {
			return fmt.Errorf("unknown measurement %q", name)
		}
		if err := measurement(r); err != nil {
			return fmt.Errorf("%s in %s: %w", name, home, err)
		}
	}

	var checks errgroup.Group
	for node := range r.up {
		checks.Go(func() error { return r.verify(node) })
	}
	if err := checks.Wait(); err != nil {
		return fmt.Errorf("read the records back in %s: %w", home, err)
	}
	for node := range r.nodes {
		r.kill(node)
	}
	return os.RemoveAll(home)
}

func (r *run) startNetwork(home string) error {
	if err := os.Chdir(home); err != nil {
		return err
	}
	if err := os.Setenv("HOME", home); err != nil {
		return err
	}
	if err := r.found(); err != nil {
		return err
	}

	for node := range r.up {
		if err := r.start(node); err != nil {
			return err
		}
	}
	for node := range r.up {
		if err := r.connect(node); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) start(node int) error { return r.startCommand(node, r.command(node)) }

// startCommand starts a node's process. All nodes that are not parties share the newcomer's namespace.
func (r *run) startCommand(node int, args []string) error {
	if separate() {
		args = append([]string{"ip", "netns", "exec", nameOf(min(node, *parties))}, args...)
	}
	logFile, err := os.Create(nameOf(node) + ".log")
	if err != nil {
		return err
	}
	defer logFile.Close()

	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdout = logFile
	cmd.Stderr = logFile
	r.nodes[node] = cmd
	return cmd.Start()
}

func (r *run) kill(node int) {
	_ = r.nodes[node].Process.Kill()
	_ = r.nodes[node].Wait() // reports the signal
	delete(r.nodes, node)
}

// newValue returns 250 random characters.
func newValue() string {
	random := make([]byte, 187)
	_, _ = rand.Read(random) // never fails
	return base64.RawURLEncoding.EncodeToString(random)
}

func newValues(count int) []string {
	values := make([]string, count)
	for i := range values {
		values[i] = newValue()
	}
	return values
}

// put writes a new record, and returns how many milliseconds that took.
func (r *run) put(node int, wait bool) (float64, error) {
	value := newValue()
	began := time.Now()
	if err := r.write(node, value, wait); err != nil {
		return 0, err
	}

	r.remember(value)
	return 1000 * time.Since(began).Seconds(), nil
}

func (r *run) remember(values ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.written = append(r.written, values...)
}

// settle waits until all records are final on all running parties, and returns when the last became so.
// CometBFT drops acknowledged records if its mempool is full. They are not counted.
func (r *run) settle() (last time.Time, err error) {
	final := -1
	err = await("all records are final", func() bool {
		least := r.final(0)
		for node := 1; node < r.up; node++ {
			least = min(least, r.final(node))
		}
		if least > final {
			final = least
			last = time.Now()
		}
		return final >= len(r.written) || r.dropped(r.up, time.Since(last))
	})
	if err != nil || final >= len(r.written) {
		return last, err
	}

	held, err := r.values(0)
	r.written = slices.DeleteFunc(r.written, func(value string) bool { return !held[value] })
	return last, err
}

// awaitFinal waits until all records are final on a node. It asks less often while many are missing,
// because each answer costs the node processor time.
func (r *run) awaitFinal(node int) error {
	const (
		many  = 20_000 // more than either system finalises during a pause
		pause = 400 * time.Millisecond
	)
	return await(nameOf(node)+" has all records", func() bool {
		missing := len(r.written) - r.final(node)
		if missing > many {
			time.Sleep(pause)
		}
		return missing <= 0
	})
}

// verify reads every counted record back from a node.
func (r *run) verify(node int) error {
	if err := r.awaitFinal(node); err != nil {
		return err
	}
	return r.readBack(node)
}

func (r *run) readBack(node int) error {
	held, err := r.values(node)
	if err != nil {
		return err
	}

	for _, value := range r.written {
		if !held[value] {
			return fmt.Errorf("%s lacks the record %s", nameOf(node), value)
		}
	}
	return nil
}
