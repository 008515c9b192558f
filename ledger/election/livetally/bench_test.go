//go:build unix

package livetally

import (
	"cmp"
	"crypto/ed25519"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
)

// BenchmarkResult counts a ballot with all verdicts from a ledger on disk, which four cosigners wrote:
// half of the voters vote by card, the others at a desk. First it reads what arrived, checks the
// signatures of cards, and says what an entry more takes, the story of a voter, and 100 events of all.
// Then the ledger is opened again, as after a restart, and it says how long the count takes, with how
// much processor time, and how much memory is kept. Beside that is a verification with crypto/ed25519 at
// that time. PYVNODE_ENTRIES is how many entries there are. PYVNODE_LEDGER is a directory that keeps the
// ledger: what is there already is only counted, which needs none of the minutes of writing it.
func BenchmarkResult(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(200)) // as the program does
	entries := ledgertest.Number(b, "PYVNODE_ENTRIES", 20_000)
	names := []string{"alice", "bob", "carol", "dave"}
	doc := ledgertest.Doc(names...)
	doc.Cosigners, doc.Quorum = doc.Members, 3
	g := ledgertest.Genesis(b, doc)
	for b.Loop() {
		dir := cmp.Or(os.Getenv("PYVNODE_LEDGER"), b.TempDir())
		db, checked := filepath.Join(dir, "db"), filepath.Join(dir, "checked")
		open := func() (*store.Store, func()) {
			d, err := pebbledb.Open(db, pebbledb.Options{})
			must(b, err)
			s, _, err := store.Open(b.Context(), d, g, store.Options{})
			must(b, err)
			return s, func() {
				must(b, s.Close())
				must(b, d.Close())
			}
		}
		var arrival time.Duration
		cards := 0
		if _, err := os.Stat(db); err != nil {
			s, done := open()
			l := electiontest.New(b, g, s, names, entries)
			cards, arrival = l.Cards+l.Voters/2, benchmarkFollowing(b, s, l, checked)
			done()
		}
		s, done := open()
		reading := benchmarkRestart(b, s, checked, entries)
		done()
		if cards > 0 {
			report(b, arrival-reading, cards, "check-cpu-ns/card")
		}
		b.ReportMetric(0, "ns/op")
	}
}

func report(b *testing.B, figure time.Duration, of int, unit string) {
	b.ReportMetric(float64(figure.Nanoseconds())/float64(of), unit)
}

// benchmarkFollowing returns the processor time that it takes to read what arrived.
func benchmarkFollowing(b *testing.B, s *store.Store, l *electiontest.Ledger, checked string) (arrival time.Duration) {
	own := ledgertest.Origin("alice")
	counted := livecount.New(s, own)
	e := New(s, counted, own)
	e.Remember(OpenChecked(checked, slog.Default()))
	begun := processorTime()
	must(b, e.Update(b.Context()))
	arrival = processorTime() - begun
	e.keepChecked()
	_, err := e.Brief(b.Context(), l.Ballot.ID, false, nil)
	must(b, err)
	const more = 500
	var took, told time.Duration
	for range more {
		l.Cast()
		_, err := counted.Update(b.Context(), time.Now())
		must(b, err)
		begin := processorTime()
		must(b, e.follow(b.Context()))
		followed := processorTime()
		_, err = e.Brief(b.Context(), l.Ballot.ID, false, nil)
		took, told = took+followed-begin, told+processorTime()-followed
		must(b, err)
	}
	report(b, took, more, "follow-cpu-ns/update")
	report(b, told, more, "brief-cpu-ns/update")
	const asked = 20
	begun = processorTime()
	for i := range asked {
		of, err := e.Story(b.Context(), l.Ballot.ID, l.VoterID(i*l.Voters/asked))
		must(b, err)
		part, err := e.Part(b.Context(), l.Ballot.ID, of, nil)
		must(b, err)
		if len(part.Registrations) != 1 || len(part.Verdicts) < 2 {
			b.Fatalf("a voter with %d registrations and %d verdicts", len(part.Registrations), len(part.Verdicts))
		}
	}
	report(b, processorTime()-begun, asked, "voter-cpu-ns")
	begun = processorTime()
	var after ledger.Hash
	for range asked {
		page, _, err := e.Page(b.Context(), l.Ballot.ID, after, 100, nil)
		must(b, err)
		after = page.Verdicts[99].Event
	}
	report(b, processorTime()-begun, asked, "page-of-events-cpu-ns")
	return arrival
}

// benchmarkRestart returns the processor time that it takes to read everything when signatures need not
// be checked again.
func benchmarkRestart(b *testing.B, s *store.Store, checked string, entries int) (reading time.Duration) {
	runtime.GC()
	report(b, verification(b), 1, "verify-cpu-ns")
	own := ledgertest.Origin("alice")
	e := New(s, livecount.New(s, own), own)
	e.Remember(OpenChecked(checked, slog.Default()))
	begin, used := time.Now(), processorTime()
	must(b, e.Update(b.Context()))
	read := processorTime()
	ballots, err := e.Ballots(b.Context())
	must(b, err)
	ballot := ballots[0].ID
	r, err := e.Result(b.Context(), ballot, nil)
	must(b, err)
	report(b, time.Since(begin), entries, "all-ns/entry")
	report(b, read-used, entries, "reading-cpu-ns/entry")
	report(b, processorTime()-read, entries, "counting-cpu-ns/entry")
	if r.Questions[0].All.Valid.Number == 0 {
		b.Fatal("no vote counts")
	}
	_, err = e.Brief(b.Context(), ballot, false, nil)
	must(b, err)
	with := heap()
	runtime.KeepAlive(e)
	runtime.KeepAlive(r)
	b.ReportMetric(float64(with-heap())/float64(entries), "kept-B/entry")
	return read - used
}

// verification returns the processor time of one verification of a signature with crypto/ed25519.
func verification(b *testing.B) time.Duration {
	const some = 2000
	key, message := ledgertest.Key("alice"), make([]byte, 400)
	signature := ed25519.Sign(key, message)
	begin := processorTime()
	for range some {
		if !ed25519.Verify(key.Public().(ed25519.PublicKey), message, signature) {
			b.Fatal("refused")
		}
	}
	return (processorTime() - begin) / some
}

// processorTime returns what this process has used of all processors.
func processorTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func heap() int64 {
	runtime.GC()
	runtime.GC() // what had a finalizer goes now
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
