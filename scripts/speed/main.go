//go:build linux

// Speed compares pyvnode with CometBFT as users get them: real processes, HTTP and default settings.
//
//	speed [flags] SYSTEM=PROGRAM…
//
// SYSTEM is cometbft, cometbft-tuned, or any other name for a build of pyvnode. The systems take turns,
// each run on a new network, and the medians are printed at the end, with the ratio of the first
// system to each other one. A run fails unless every counted record is read back from every running node.
//
// It needs root, because it runs in namespaces of its own. scripts/bench calls it.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"
)

var (
	parties   = flag.Int("parties", 4, "number of cosigners or validators")
	runs      = flag.Int("runs", 7, "runs of each system")
	chosen    = flag.String("measure", "latency,stream,catchup,down", "measurements of each run, in order")
	window    = flag.Duration("window", 10*time.Second, "length of one measurement")
	records   = flag.Int("records", 200_000, "records that \"fill\" and \"features\" write")
	entries   = flag.Uint64("entries", 1_000_000, "entries in the ledger of \"aged\" and \"hourly\"")
	observers = flag.Int("observers", 24, "observers in \"uplink\" and \"audience\"")
	bridge    = flag.Bool("bridge", false, "give each node an interface on a bridge, instead of loopback")
	delay     = flag.Duration("delay", 0, "one-way delay between nodes; needs -hub")
	hub       = flag.String("hub", "", "the program built from scripts/hub")
)

func main() {
	log.SetFlags(0)
	flag.Parse()
	if os.Getpid() != 1 {
		log.Fatal(isolate())
	}
	if err := compare(flag.Args()); err != nil {
		log.Fatal(err)
	}
}

// isolate restarts the program in new namespaces, which end all nodes with it, and without the
// caller's settings. It returns only on failure.
func isolate() error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	unshare, err := exec.LookPath("unshare")
	if err != nil {
		return err
	}

	args := append([]string{"unshare", "--net", "--pid", "--mount-proc", "--kill-child", self}, os.Args[1:]...)
	return syscall.Exec(unshare, args, []string{"PATH=" + os.Getenv("PATH")})
}

func compare(systems []string) error {
	if len(systems) == 0 {
		return errors.New("usage: speed [flags] SYSTEM=PROGRAM…")
	}
	if err := createLinks(); err != nil {
		return fmt.Errorf("create the network: %w", err)
	}

	results := &results{values: map[cell][]float64{}}
	for range *runs {
		for _, arg := range systems {
			name, program, _ := strings.Cut(arg, "=")
			if err := newRun(name, program, results).measure(strings.Split(*chosen, ",")); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return results.print()
}

// results collects the figures of all runs.
type results struct {
	systems []string
	figures []string
	values  map[cell][]float64
}

type cell struct{ system, figure string }

func (r *results) add(system, figure string, value float64) {
	log.Printf("%-16s %s: %.1f", system, figure, value)
	if !slices.Contains(r.systems, system) {
		r.systems = append(r.systems, system)
	}
	if !slices.Contains(r.figures, figure) {
		r.figures = append(r.figures, figure)
	}

	at := cell{system, figure}
	r.values[at] = append(r.values[at], value)
}

func (r *results) print() error {
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	fmt.Fprintf(table, "median (range) of %d\t%s\n", *runs, strings.Join(r.systems, "\t"))
	first := r.systems[0]
	for _, figure := range r.figures {
		fmt.Fprint(table, figure)
		for _, system := range r.systems {
			fmt.Fprint(table, "\t")
			if values := r.values[cell{system, figure}]; len(values) > 0 {
				fmt.Fprintf(table, "%.0f (%.0f–%.0f)", median(values), slices.Min(values), slices.Max(values))
			}
			if ratios := r.ratios(first, system, figure); system != first && len(ratios) > 0 {
				fmt.Fprintf(table, ", ratio %.2f (%.2f–%.2f)", median(ratios), slices.Min(ratios), slices.Max(ratios))
			}
		}
		fmt.Fprintln(table)
	}
	return table.Flush()
}

// ratios returns one system's figure divided by another's, for each round.
func (r *results) ratios(system, other, figure string) (ratios []float64) {
	values, others := r.values[cell{system, figure}], r.values[cell{other, figure}]
	for i := range min(len(values), len(others)) {
		ratios = append(ratios, values[i]/others[i])
	}
	return ratios
}

func median(values []float64) float64 {
	return slices.Sorted(slices.Values(values))[len(values)/2]
}
