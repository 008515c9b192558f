package livecount_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
)

// envKillDir makes the test program a node to be killed: a data directory.
const envKillDir = "PYVNODE_TEST_KILL_DIR"

func TestMain(m *testing.M) {
	if dir := os.Getenv(envKillDir); dir != "" {
		fmt.Fprintln(os.Stderr, confirmUntilKilled(dir))
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// panicker is a testing.TB for a process that is no test.
type panicker struct{ testing.TB }

func (panicker) Helper()           {}
func (panicker) Fatal(args ...any) { panic(fmt.Sprint(args...)) }

var killed = []string{"alice", "bob"}

// confirmUntilKilled lets alice and bob vouch for each other's entries, and prints how many entries
// of each are confirmed whenever there are more.
func confirmUntilKilled(dir string) error {
	ctx := context.Background()
	d, _, err := store.OpenDir(ctx, dir, store.DirOptions{Options: store.Options{Key: ledgertest.Key("alice")}, MarkInterval: time.Millisecond})
	if err != nil {
		return err
	}
	bob := &ledger.Log{Origin: ledgertest.Origin("bob")}
	for e, err := range d.Log(ctx, bob.Origin, 0, ledger.MaxSeq) {
		if err != nil {
			return err
		}
		bob.Advance(e)
	}
	wrong := make(chan error, 2)
	go func() { wrong <- showConfirmed(ctx, d.Store) }()
	go func() {
		own, _ := d.Row(ledgertest.Origin("alice"))
		for n := own.Size(); ; n++ {
			ack, err := d.Append(ctx, ledgertest.Draft(panicker{}, d.Genesis(), "vote", int(n)))
			if err == nil {
				cite := ledger.Citation{Origin: ack.Origin, Seq: ack.Seq, Hash: ack.Hash, Height: ack.Height}
				e := ledgertest.Sign(panicker{}, d.Genesis(), "bob", bob, int(1_000_000+bob.Size()), cite)
				bob.Advance(e)
				_, err = d.Ingest(ctx, e)
			}
			if err != nil {
				wrong <- err
				return
			}
		}
	}()
	return <-wrong
}

func showConfirmed(ctx context.Context, s *store.Store) error {
	changed, stop := s.Watch()
	defer stop()
	l := livecount.New(s, ledgertest.Origin("alice"))
	shown := map[string]uint64{}
	for range changed {
		if _, err := l.Update(ctx, time.Now()); err != nil {
			return err
		}
		for _, name := range killed {
			if n := l.Log(ledgertest.Origin(name)).Confirmed; n > shown[name] {
				shown[name] = n
				fmt.Println(name, n)
			}
		}
	}
	return errors.New("nothing changes any more")
}

// TestKill kills a node with kill -9 at random moments, over and over on one directory. What it has
// shown as confirmed is so when the directory is opened again.
func TestKill(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	must(t, store.CreateDir(t.Context(), dir, cosigned(t, 2, killed...)))
	r := rand.New(rand.NewPCG(3, 1))
	shown := map[string]uint64{}
	for kill := range 5 {
		child := exec.CommandContext(t.Context(), os.Args[0])
		child.Env = append(os.Environ(), envKillDir+"="+dir)
		out, err := child.StdoutPipe()
		must(t, err)
		var complaints strings.Builder
		child.Stderr = &complaints
		must(t, child.Start())
		wait := time.Duration(r.IntN(2000)) * time.Microsecond
		in := bufio.NewReader(out)
		for left := 1 + r.IntN(60); ; left-- {
			line, err := in.ReadString('\n')
			if err == io.EOF {
				break // a last line without end was not wholly written
			}
			must(t, err)
			var name string
			var n uint64
			if _, err := fmt.Sscanf(line, "%s %d", &name, &n); err != nil {
				t.Fatalf("%q: %v", line, err)
			}
			shown[name] = max(shown[name], n)
			if left == 0 {
				go func() {
					time.Sleep(wait) // the moment is random on purpose
					_ = child.Process.Kill()
				}()
			}
		}
		if err := child.Wait(); err == nil || complaints.Len() > 0 {
			t.Fatalf("the node ended by itself: %v %s", err, complaints.String())
		}
		d, _, err := store.OpenDir(t.Context(), dir, store.DirOptions{Options: store.Options{Key: ledgertest.Key("alice")}})
		must(t, err)
		l := livecount.New(d.Store, ledger.Origin{})
		_, err = l.Update(t.Context(), time.Now())
		must(t, err)
		for _, name := range killed {
			if is := l.Log(ledgertest.Origin(name)); is.Confirmed < shown[name] {
				t.Errorf("kill %d: %d entries of %s were confirmed, and now it is %+v", kill, shown[name], name, is)
			}
		}
		must(t, d.Close())
	}
	if shown["alice"] == 0 || shown["bob"] == 0 {
		t.Errorf("confirmed before kills: %v; nothing was tested", shown)
	}
}
