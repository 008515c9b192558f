//go:build unix

package simulation

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"pyvnode/ledger/needtest"
)

var (
	replay   = flag.String("sim.replay", "", "run only this `sequence`")
	shrink   = flag.Bool("sim.shrink", false, "shorten a sequence that fails")
	keep     = flag.Bool("sim.keep", false, "keep the directories and logs of a sequence that fails")
	all      = flag.Bool("sim.all", false, "run all fixed sequences, and not only the sample")
	soak     = flag.Duration("sim.soak", 0, "run only sequences with new seeds, for this long")
	workers  = flag.Int("sim.workers", 4, "number of sequences that run at once")
	patience = flag.Duration("sim.patience", 3*time.Minute, "how long to wait for a command or a condition")
)

// randomLength is the number of events in a random sequence.
const randomLength = 20

// TestSimulation runs the fixed sequences, or those that -sim.replay or -sim.soak ask for.
func TestSimulation(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	r := newRunner(t)
	defer r.wait()

	switch {
	case *replay != "":
		r.start("replay", strings.Fields(*replay))
	case *soak > 0:
		r.startRandom(*soak)
	default:
		r.startFixed()
	}
}

// startRandom starts sequences with new seeds until the duration has passed.
func (r *runner) startRandom(duration time.Duration) {
	for end := time.Now().Add(duration); time.Now().Before(end); {
		seed := int(rand.Int32())
		r.start(fmt.Sprint("seed ", seed), sequences(randomLength, r.programs.release != "").Example(seed))
	}
}

// startFixed starts the sample, or every fixed sequence if -sim.all is set.
func (r *runner) startFixed() {
	chosen := maps.Clone(sampleSequences)
	if *all {
		maps.Copy(chosen, soakSequences)
		maps.Copy(chosen, upgradeSequences)
		maps.Copy(chosen, pairSequences())
	}

	for _, name := range slices.Sorted(maps.Keys(chosen)) {
		r.start(name, strings.Fields(chosen[name]))
	}
}

// runner runs sequences as subtests. They mostly wait, so more run at once than t.Parallel would allow.
type runner struct {
	t        *testing.T
	programs programs
	group    errgroup.Group
}

func newRunner(t *testing.T) *runner {
	if otherFileSystem() == "" { // doctor then accepts no backup, so that assurance is never given
		t.Run("doctor", func(t *testing.T) { needtest.Skip(t, "a second file system at /dev/shm") })
	}
	r := &runner{t: t, programs: findPrograms(t)}
	r.group.SetLimit(*workers)
	return r
}

func (r *runner) start(name string, s sequence) {
	r.group.Go(func() error {
		r.t.Run(name, func(t *testing.T) { testSequence(t, r.programs, s) })
		return nil
	})
}

func (r *runner) wait() { _ = r.group.Wait() } // subtests report their own failures

func testSequence(t *testing.T, p programs, s sequence) {
	if s.upgrades() && p.release == "" {
		needtest.Skip(t, `the latest release's program in PYVNODE_SIM_RELEASE ("make releases" runs this)`)
	}
	ctx := t.Context()
	if deadline, ok := t.Deadline(); ok { // a timeout would leave the child processes running
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-10*time.Second))
		defer cancel()
	}

	t.Log(s)
	applied, err := simulate(ctx, p, s)
	if err == nil {
		return
	}
	for i := len(applied) - 2; *shrink && i >= 0 && ctx.Err() == nil; i-- {
		if shorter, again := simulate(ctx, p, slices.Concat(applied[:i], applied[i+1:])); again != nil {
			applied = shorter
			err = again
			i = min(i, len(applied)-1)
		}
	}
	t.Errorf("%v\nreplay: go test ./cmd/pyvnode/simulation -sim.keep -sim.replay '%v'", err, applied)
}

// simulate runs a sequence in a new world. On failure, it returns the steps that reproduce it.
func simulate(ctx context.Context, p programs, s sequence) (sequence, error) {
	w := &world{ctx: ctx, programs: p, upgrades: s.upgrades(), onRelease: s.upgrades(), model: newModel()}
	done := 0
	err := attempt(func() {
		w.setUp()
		for _, step := range s {
			done++
			w.apply(step)
			w.checkInvariants()
			for _, m := range w.parties() {
				m.rolledBack = false
			}
		}
		w.deliverCards(nil)
	})
	w.shutDown()

	if err != nil && *keep {
		err = fmt.Errorf("%w\nthe files are in %s and %s", err, w.dir, w.disks)
	} else {
		err = errors.Join(err, os.RemoveAll(w.dir), os.RemoveAll(w.disks))
	}
	applied := slices.Clone(s[:max(done, min(1, len(s)))])
	if s.upgrades() && !applied.upgrades() {
		applied = append(applied, "upgrade")
	}
	return applied, err
}

// programs holds the paths of the program under test and, optionally, of the latest release.
type programs struct{ current, release string }

func findPrograms(t *testing.T) programs {
	p := programs{current: os.Getenv("PYVNODE_SIM_PROGRAM"), release: os.Getenv("PYVNODE_SIM_RELEASE")}
	if p.current == "" {
		p.current = filepath.Join(t.TempDir(), "pyvnode")
		build := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-o", p.current, "pyvnode/cmd/pyvnode")
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", build, err, out)
		}
	}
	return p
}
