//go:build linux

package e2e

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/node"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/nodetest"
)

// chainCost is the cost of getting and checking a copy of a ledger.
type chainCost struct {
	received            time.Duration // until all entries were stored; the sync ends when all are verified
	sync, audit         processCost
	byHeader, byContent time.Duration // mean of one lookup
}

type processCost struct {
	elapsed time.Duration
	peakMiB float64
}

// BenchmarkChain compares PYVNODE_ENTRIES entries in one network with the same entries spread over ten
// changes of parties. A new node syncs and audits each, in processes of their own.
func BenchmarkChain(b *testing.B) {
	entries := ledgertest.Number(b, "PYVNODE_ENTRIES", 1100)
	for b.Loop() {
		one := measureChain(b, entries, 1)
		ten := measureChain(b, entries, 11)

		row := func(name string, of func(chainCost) float64) {
			b.Logf("%-26s %10.3f %12.3f %6.2f", name, of(one), of(ten), of(ten)/of(one))
		}
		b.Logf("%-25s %11s %12s %6s", fmt.Sprint(entries, " entries"), "one network", "ten changes", "ratio")
		row("all entries received, s", func(c chainCost) float64 { return c.received.Seconds() })
		row("synced and verified, s", func(c chainCost) float64 { return c.sync.elapsed.Seconds() })
		row("audit, s", func(c chainCost) float64 { return c.audit.elapsed.Seconds() })
		row("sync and audit, s", func(c chainCost) float64 { return (c.sync.elapsed + c.audit.elapsed).Seconds() })
		row("sync, peak MiB", func(c chainCost) float64 { return c.sync.peakMiB })
		row("audit, peak MiB", func(c chainCost) float64 { return c.audit.peakMiB })
		row("lookup by header, ms", func(c chainCost) float64 { return c.byHeader.Seconds() * 1e3 })
		row("lookup by content ID, ms", func(c chainCost) float64 { return c.byContent.Seconds() * 1e3 })
	}
}

func measureChain(b *testing.B, entries, networks int) (cost chainCost) {
	work, err := os.MkdirTemp("", "c") // short enough for a socket
	nodetest.Must(b, err)
	defer func() { nodetest.Must(b, os.RemoveAll(work)) }()
	command := func(line string) *exec.Cmd {
		cmd := exec.CommandContext(b.Context(), "pyvnode", strings.Fields("--quiet --format json "+line)...)
		cmd.Dir = work
		cmd.Env = []string{"HOME=" + work} // without GOGC and the like
		return cmd
	}

	chain := nodetest.WriteChain(b, filepath.Join(work, "source"), networks, func(i int, put nodetest.Put) {
		for n := i * entries / networks; n < (i+1)*entries/networks; n++ {
			put(nodetest.ChainParties[n/64%3], "note", n)
		}
	})
	const run = " run --listen /ip4/127.0.0.1/tcp/0 --legacy-listen off --web-listen off"
	nodetest.Must(b, command("--data source identity --create").Run())
	source, err := launch(command("--data source" + run))
	nodetest.Must(b, err)
	listening, err := source.ready()
	nodetest.Must(b, err)

	network := " --network " + chain.First.Network().String()
	nodetest.Must(b, command("--data copy network join --from "+listening.tcp()+network).Run())
	start := time.Now()
	cost.sync, _ = measureProcess(b, command("--data copy"+run), func() bool {
		s, err := statusOf(b.Context(), filepath.Join(work, "copy"))
		if err != nil || len(s.Kinds) == 0 || s.Kinds[0].Records < uint64(entries) {
			return false
		}
		cost.received = cmp.Or(cost.received, time.Since(start))
		return s.Unverified == 0
	})
	nodetest.Must(b, source.stop())

	var out []byte
	cost.audit, out = measureProcess(b, command("--data copy audit"+network), nil)
	var report struct{ Signatures int }
	if err := json.Unmarshal(out, &report); err != nil || report.Signatures < entries {
		b.Fatalf("the audit is incomplete: %v\n%s", err, out)
	}

	n, err := node.OpenForReading(b.Context(), node.Options{Data: filepath.Join(work, "copy")})
	nodetest.Must(b, err)
	cost.byHeader = measureLookups(b, n, entries, func(f *record.Facts) records.Reference { return records.Reference{Header: &f.Header} })
	cost.byContent = measureLookups(b, n, entries, func(f *record.Facts) records.Reference { return records.Reference{Content: &f.ContentID} })
	nodetest.Must(b, n.Close())
	return cost
}

// measureProcess runs a command until it ends or done, which may be nil, reports true. It samples the
// peak resident size from /proc, because the figure in rusage includes the memory of the parent.
func measureProcess(b *testing.B, cmd *exec.Cmd, done func() bool) (cost processCost, out []byte) {
	var stdout, stderr bytes.Buffer
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	start := time.Now()
	nodetest.Must(b, cmd.Start())
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()

	for {
		select {
		case err := <-ended:
			if err != nil {
				b.Fatalf("%v: %v\n%s", cmd, err, &stderr)
			}
			cost.elapsed = time.Since(start)
			return cost, stdout.Bytes()
		case <-time.After(100 * time.Millisecond):
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid)) // empty once it has ended
			_, peak, _ := strings.Cut(string(status), "VmHWM:")
			var kib float64
			if _, err := fmt.Sscan(peak, &kib); err == nil {
				cost.peakMiB = kib / 1024
			}
			if done != nil && done() {
				done = nil
				nodetest.Must(b, cmd.Process.Signal(syscall.SIGTERM))
			}
		}
	}
}

// measureLookups returns the mean time to find a record, over records from all parts of the ledger.
func measureLookups(b *testing.B, n *node.Node, entries int, by func(*record.Facts) records.Reference) time.Duration {
	const lookups = 5000
	for _, l := range n.Reader.Ledgers(b.Context()) { // count beforehand, as a running node does
		counted := livecount.New(l.Store(), ledger.Origin{})
		_, err := counted.Update(b.Context(), time.Now())
		nodetest.Must(b, err)
		l.VouchedBy(records.Counting(counted))
	}

	var total time.Duration
	for i := range lookups {
		ref := by(&ledgertest.Draft(b, n.Genesis(), "note", i*104729%entries).Facts)
		start := time.Now()
		_, err := n.Find(b.Context(), ref, "")
		total += time.Since(start)
		nodetest.Must(b, err)
	}
	return total / lookups
}

func statusOf(ctx context.Context, dir string) (*health.Status, error) {
	c, err := localapi.Dial(ctx, dir)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	return c.Status(ctx)
}
