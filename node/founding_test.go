package node

import (
	"errors"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

var quietLog = slog.New(slog.DiscardHandler)

// TestAgain runs a node that was only started, and puts it into a network that is decided on while it runs. Its console
// stays where it is, and its key as it is.
func TestAgain(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "n") // short enough for a socket
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	made, err := DataDir(dir).FoundProvisional(t.Context())
	must(t, err)
	options := func() (RunOptions, error) {
		o := RunOptions{Options: Options{Data: dir, Logger: quietLog}, Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}}, Web: &web.Options{Listen: "127.0.0.1:0"}}
		return o, DataDir(dir).Settle(t.Context(), quietLog)
	}
	o, err := options()
	must(t, err)
	r, err := Run(t.Context(), o)
	must(t, err)
	before := r.Status()
	if !r.core.Vacant() || before.Name != made.Name || r.WelcomeLink() == "" {
		t.Errorf("the node runs in %q, vacant %v, with the link %q", before.Name, r.core.Vacant(), r.WelcomeLink())
	}
	must(t, r.consoleNode().FoundAlone("Village poll", "Office", true))
	if err := r.Wait(t.Context()); !errors.Is(err, ErrDecided) {
		t.Fatalf("it goes on: %v", err)
	}
	r, err = r.Again(t.Context(), options)
	must(t, err)
	defer func() { must(t, r.Close()) }()
	after := r.Status()
	if after.Name != "Village poll" || after.Parties[r.host.Own] != "Office" || after.ID != before.ID || after.Web != before.Web || after.Listen[0] != before.Listen[0] || r.core.Vacant() {
		t.Errorf("before %+v\nafter %+v", before, after)
	}
	answer, err := http.Get(after.Web + "/welcome")
	must(t, err)
	must(t, answer.Body.Close())
	if answer.StatusCode != http.StatusOK {
		t.Errorf("its console answers %s", answer.Status)
	}
	if err := r.consoleNode().FoundAlone("Another", "Office", false); err == nil {
		t.Error("a network that was chosen was replaced")
	}
}

// TestSettle changes the network of a directory only if nobody has chosen or used the one that is there, and goes on where
// it was interrupted.
func TestSettle(t *testing.T) {
	t.Parallel()
	network := func(dir string) string {
		t.Helper()
		g, err := records.OwnGenesis(dir)
		must(t, err)
		return g.Name
	}
	for _, c := range []struct {
		name    string
		prepare func(t *testing.T, dir string)
		settles bool
	}{
		{"made up", func(t *testing.T, dir string) { _, err := DataDir(dir).FoundProvisional(t.Context()); must(t, err) }, true},
		{"interrupted", func(t *testing.T, dir string) {
			_, err := DataDir(dir).FoundProvisional(t.Context())
			must(t, err)
			other := handover.NewChain(ledgertest.Genesis(t, ledgertest.Doc("alice")))
			if left, err := DataDir(dir).LeaveUnused(t.Context(), other); left == nil || err != nil {
				t.Fatalf("the provisional network was not discarded: %v", err)
			}
		}, true},
		{"named", func(t *testing.T, dir string) {
			_, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Mine"})
			must(t, err)
		}, false},
		{"used", func(t *testing.T, dir string) {
			_, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{})
			must(t, err)
			putNote(t, dir)
		}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			c.prepare(t, dir)
			key, err := identity.Read(dir)
			must(t, err)
			doc := datadir.DefaultGenesis()
			doc.Name = "Decided"
			g, err := datadir.NewGenesis(ledger.OriginOf(key), doc)
			must(t, err)
			must(t, (&founding.State{Decided: g.Bytes()}).Write(dir))
			for range 2 { // the second time, there is nothing to do
				must(t, DataDir(dir).Settle(t.Context(), quietLog))
				if got := network(dir) == "Decided"; got != c.settles {
					t.Errorf("it is in %q", network(dir))
				}
			}
			if now, err := identity.Read(dir); err != nil || !now.Equal(key) {
				t.Errorf("the key has changed: %v", err)
			}
		})
	}
}

// TestJoinOverMadeUp lets a command take the place of a network that a node made up when it first ran, but not of one that
// somebody has created.
func TestJoinOverMadeUp(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, err := DataDir(dir).FoundProvisional(t.Context())
	must(t, err)
	_, _, err = FoundNetwork(t.Context(), dir, ledger.GenesisDoc{})
	must(t, err)
	if _, _, err = FoundNetwork(t.Context(), dir, ledger.GenesisDoc{}); !errors.Is(err, store.ErrLedgerExists) {
		t.Errorf("a network that was created is gone: %v", err)
	}
	if _, err := os.Stat(filepath.Join(dir, identity.File)); err != nil {
		t.Error(err)
	}
}

func putNote(t *testing.T, dir string) {
	t.Helper()
	n, err := OpenForWriting(t.Context(), Options{Data: dir}, nil)
	must(t, err)
	wait, err := n.Submit(t.Context(), ledgertest.Draft(t, n.Genesis(), "note", 1))
	must(t, err)
	must(t, wait(t.Context())[0].Err)
	must(t, n.Close())
}

// TestJoinToRead has a node that was only started join a network that exists, by the invitation of a party.
func TestJoinToRead(t *testing.T) {
	t.Parallel()
	home, err := os.MkdirTemp("", "j") // short enough for a socket
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(home) })
	run := func(name string) (*Running, func() (RunOptions, error)) {
		dir := filepath.Join(home, name)
		options := func() (RunOptions, error) {
			return RunOptions{Options: Options{Data: dir, Logger: quietLog}, Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}}}, DataDir(dir).Settle(t.Context(), quietLog)
		}
		o, err := options()
		must(t, err)
		r, err := Run(t.Context(), o)
		must(t, err)
		return r, options
	}
	_, _, err = FoundNetwork(t.Context(), filepath.Join(home, "a"), ledger.GenesisDoc{Name: "Village", Parties: ledger.Parties{{}: "Office"}})
	must(t, err)
	_, err = DataDir(filepath.Join(home, "b")).FoundProvisional(t.Context())
	must(t, err)
	office, _ := run("a")
	defer func() { must(t, office.Close()) }()
	reader, options := run("b")
	i, err := founding.Parse(office.core.Founding().ToRead(office.host.Genesis()).String())
	must(t, err)
	wrong := *i
	wrong.Founded = new(reader.host.Genesis().Network())
	if err := reader.core.Founding().JoinFounded(t.Context(), &wrong); err == nil {
		t.Error("another network than that of the invitation was joined")
	}
	must(t, reader.core.Founding().JoinFounded(t.Context(), i))
	if err := reader.Wait(t.Context()); !errors.Is(err, ErrDecided) {
		t.Fatal(err)
	}
	reader, err = reader.Again(t.Context(), options)
	must(t, err)
	defer func() { must(t, reader.Close()) }()
	if is := reader.Status(); is.Name != "Village" || is.Signing != netstatus.SigningNever {
		t.Errorf("it is in %q, and %s", is.Name, is.Signing)
	}
}

// TestAgainAfterCommand has a command open the ledger just when the node has closed it: before the node carries out what was
// decided, or after that. The node waits, and runs in the new network.
func TestAgainAfterCommand(t *testing.T) {
	t.Parallel()
	for _, when := range []string{"before", "after"} {
		t.Run(when, func(t *testing.T) {
			t.Parallel()
			dir, err := os.MkdirTemp("", "n") // short enough for a socket
			must(t, err)
			t.Cleanup(func() { _ = os.RemoveAll(dir) })
			_, err = DataDir(dir).FoundProvisional(t.Context())
			must(t, err)
			var command *Node
			waited := false
			log := slog.New(slog.NewTextHandler(logLines(func(line string) {
				if strings.Contains(line, "waiting to start again") {
					waited = true
					must(t, command.Close())
				}
			}), nil))
			o := RunOptions{Options: Options{Data: dir, Logger: log}, Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}}}
			r, err := Run(t.Context(), o)
			must(t, err)
			must(t, r.consoleNode().FoundAlone("Village poll", "Office", true))
			intrude := func(now string) {
				if now == when && command == nil {
					command, err = OpenForReading(t.Context(), Options{Data: dir})
					must(t, err)
				}
			}
			r, err = r.Again(t.Context(), func() (RunOptions, error) {
				intrude("before")
				defer intrude("after")
				return o, DataDir(dir).Settle(t.Context(), quietLog)
			})
			must(t, err)
			defer func() { must(t, r.Close()) }()
			if name := r.Status().Name; name != "Village poll" || !waited {
				t.Errorf("the node runs in %q, and has waited: %v", name, waited)
			}
		})
	}
}

// logLines is called with each line of a log.
type logLines func(line string)

func (l logLines) Write(line []byte) (int, error) {
	l(string(line))
	return len(line), nil
}

func TestRestartSurvivesLosingItsRandomPort(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, err := DataDir(dir).FoundProvisional(t.Context())
	must(t, err)
	o := RunOptions{Options: Options{Data: dir, Logger: quietLog}, Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}}}
	r, err := Run(t.Context(), o)
	must(t, err)
	port := strings.Split(r.Status().Listen[0], "/")[4]

	r, err = r.Again(t.Context(), func() (RunOptions, error) {
		if l, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil { // or else it is taken already
			t.Cleanup(func() { _ = l.Close() })
		}
		return o, nil
	})
	must(t, err)
	must(t, r.Close())
}
