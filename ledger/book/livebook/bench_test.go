//go:build unix

package livebook

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/booktest"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
)

// BenchmarkUpdate reads a book from a ledger on disk, to all verdicts and balances. It has
// PYVNODE_ENTRIES gifts and payments of one move each; a cosigner cites every hundredth. It says how
// long that takes, with how much processor time, and what a balance, a trace, and an entry more take. Beside it, hledger
// computes the balances from a journal of the same book, if it is installed.
func BenchmarkUpdate(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(200)) // as the program does
	n := ledgertest.Number(b, "PYVNODE_ENTRIES", 20_000)
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob"))
	g := ledgertest.Genesis(b, doc)
	d, err := pebbledb.Open(b.TempDir(), pebbledb.Options{})
	must(b, err)
	s, _, err := store.Open(b.Context(), d, g, store.Options{})
	must(b, err)
	defer func() { must(b, s.Close()) }()
	w := booktest.New(b, g, s, "alice", "bob")
	w.Post(n)
	for b.Loop() {
		books := New(s, livecount.New(s, ledger.Origin{}))
		runtime.GC()
		begin, used := time.Now(), processorTime()
		must(b, books.Update(b.Context()))
		b.ReportMetric(time.Since(begin).Seconds(), "all-s")
		b.ReportMetric(float64((processorTime()-used).Nanoseconds())/float64(n), "cpu-ns/move")
		books.View(func(all *book.Books, d *book.Domain) {
			begin := time.Now()
			v, err := all.Book(d, w.Book)
			must(b, err)
			balance := v.Balance(w.Holding, w.Fund)
			b.ReportMetric(float64(time.Since(begin).Nanoseconds())/1000, "balance-µs")
			begin = time.Now()
			trace := v.Trace()
			b.ReportMetric(float64(time.Since(begin).Microseconds())/1000, "trace-ms")
			if balance.Units <= 0 || len(trace.Credits) < n/2 {
				b.Fatalf("the balance is %+v, and %d credits are traced", balance, len(trace.Credits))
			}
			askHledger(b, v)
		})
		const more = 200
		var took time.Duration
		for range more {
			w.Post(1)
			begin := time.Now()
			must(b, books.Update(b.Context()))
			took += time.Since(begin)
		}
		b.ReportMetric(float64(took.Microseconds())/more, "update-µs")
		b.ReportMetric(0, "ns/op")
	}
}

// askHledger lets hledger compute the balances of a book.
func askHledger(b *testing.B, v *book.Book) {
	b.Helper()
	if _, err := exec.LookPath("hledger"); err != nil {
		return
	}
	file := filepath.Join(b.TempDir(), "journal")
	journal, err := os.Create(file)
	must(b, err)
	must(b, report.WriteHledger(journal, v, nil))
	must(b, journal.Close())
	begin := time.Now()
	out, err := exec.CommandContext(b.Context(), "hledger", "-f", file, "balance", "--flat", "-N").CombinedOutput()
	must(b, err)
	b.ReportMetric(time.Since(begin).Seconds(), "hledger-s")
	if lines := bytes.Count(out, []byte("\n")); lines != 3 {
		b.Fatalf("hledger prints %d accounts:\n%s", lines, out)
	}
}

// processorTime returns what this process has used of all processors.
func processorTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
