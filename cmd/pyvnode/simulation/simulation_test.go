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
	soak     = flag.Duration("sim.soak", 0, "run only sequences with new seeds, for this long")
	workers  = flag.Int("sim.workers", 4, "number of sequences that run at once")
	patience = flag.Duration("sim.patience", 3*time.Minute, "how long to wait for a command or a condition")
)

// fixedSequences once failed, or cover events that the seeds may miss.
var fixedSequences = map[string]string{
	"lost votes":      "open vote backup vote setting user:0 restore:confirm vote crash close",
	"application":     "application:600",
	"damaged vault":   "attach:0 backup damage:vault/sealed:corrupt backup repair gift backup damage:vault:rollback damage:vault:remove restore",
	"earlier ledger":  "rotate-key backup damage:earlier/*/ledger:empty backup restore",
	"outdated backup": "unplug add-party vote restore",
	"lost key":        "attach:0 erase-vote vote recover restore recover",
	"links":           "symlink:vault symlink:identity.pem gift backup damage-backup:0:corrupt",
	"missing disk":    "unplug rotate-key next-day replug next-day blind-backup",
	"late backup":     "unschedule rotate-key backup-during:gift revive-card",
	"three parties":   "restore-behind:0 restore-partner:0 fork",
	"copies":          "roll-back:0 clone:0",
	"rebuild":         "observer vote relocate add-party add-party vote rebuild:0:*.log",
	"lost ledgers":    "gift rotate-key observer vote rebuild-from-backup vote",
	"lost names":      "add-party backup gift restore stop-partner restart gift",
	"emailed cards":   "cards:hang-up move:0:list move:1:card crash deliver backup restore move:2:list cards:policy",
	"upgrade outbox":  "cards:limit upgrade move:0:list",
	"handover":        "refund:0 busy-switch amend:0 refund:0 import mail erase:0 backup purge damage-relay:empty",
	"new treasurer":   "attach:0 import-refund add-party claim new-treasurer claim mail remove-party restart",
	"inbox":           "review overlap clear-late add-party backup accept restore accept review new-treasurer review erase:2",
	"bank balance":    "import import-balance opening opening rotate-key opening backup gift restore",
	"meetings":        "meeting minutes add-party minutes backup meeting minutes restore",
	"caches":          "add-party vote check damage:ledger/cache:corrupt damage:comparisons.json:corrupt check backup restore check",
	"outage":          "outage vote close",
	"private":         "observer rotate-key observer add-party backup observer restore",
	"upgrade":         "attach:0 vote rotate-key import backup upgrade backup vote restore",
}

const (
	fixedSeeds  = 2
	fixedLength = 10
	soakLength  = 20
)

func TestSimulation(t *testing.T) {
	if *replay == "" && *soak == 0 {
		t.Skip("TestSimulation_Long runs the fixed sequences; this test needs -sim.replay or -sim.soak")
	}
	r := newRunner(t)
	defer r.wait()

	if *replay != "" {
		r.start("replay", strings.Fields(*replay))
		return
	}
	for end := time.Now().Add(*soak); time.Now().Before(end); {
		seed := int(rand.Int32())
		r.start(fmt.Sprint("seed ", seed), sequences(soakLength, r.programs.release != "").Example(seed))
	}
}

func TestSimulation_Long(t *testing.T) {
	if *replay != "" || *soak > 0 {
		t.Skip("TestSimulation runs the sequences that the flags ask for")
	}
	r := newRunner(t)
	defer r.wait()

	for seed := range fixedSeeds {
		r.start(fmt.Sprint("seed ", seed), sequences(fixedLength, false).Example(seed))
	}
	for _, name := range slices.Sorted(maps.Keys(fixedSequences)) {
		r.start(name, strings.Fields(fixedSequences[name]))
	}
}

// runner runs sequences as subtests. They mostly wait, so more run at once than t.Parallel would allow.
type runner struct {
	t        *testing.T
	programs programs
	group    errgroup.Group
}

func newRunner(t *testing.T) *runner {
	if otherFileSystem() == "" { // doctor then accepts no backup, so checkDoctor checks nothing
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
