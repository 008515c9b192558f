package casting

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"golang.org/x/sys/unix"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/needtest"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// hallEnv says that this process has a network namespace of its own.
const hallEnv = "PYVNODE_TEST_HALL"

// hall is the address that all in it share. Limits by address do not count on loopback.
const hall = "203.0.113.5"

// TestHall: voters of one hall, who share an address, all get through: fifty at once, and hundreds
// after each other. So they do while strangers take all places for neighbours, and a party of the
// network has its place all the same.
func TestHall(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	if os.Getenv(hallEnv) != "" {
		inHall(t)
		return
	}
	t.Parallel()
	needtest.Root(t)
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestHall$", "-test.v="+map[bool]string{true: "true", false: "false"}[testing.Verbose()])
	cmd.Env = append(os.Environ(), hallEnv+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNET}
	out, err := cmd.CombinedOutput()
	if errors.Is(err, syscall.EPERM) {
		needtest.Skip(t, "permission to make a network namespace")
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Logf("%s", out)
}

// addressHere gives the namespace's loopback interface an address that is not of loopback.
func addressHere(t *testing.T) {
	t.Helper()
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = unix.Close(fd) }()
	set := func(name string, what uint, with func(*unix.Ifreq) error) {
		ifr, err := unix.NewIfreq(name)
		if err == nil {
			err = with(ifr)
		}
		if err == nil {
			err = unix.IoctlIfreq(fd, what, ifr)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	up := func(ifr *unix.Ifreq) error { ifr.SetUint16(unix.IFF_UP | unix.IFF_RUNNING); return nil }
	set("lo", unix.SIOCSIFFLAGS, up)
	set("lo:1", unix.SIOCSIFADDR, func(ifr *unix.Ifreq) error { return ifr.SetInet4Addr(net.ParseIP(hall).To4()) })
}

func inHall(t *testing.T) {
	const atOnce, strangers = 50, 100
	voters := max(atOnce, 300/ledgertest.Stride)
	addressHere(t)
	var node *p2ptest.Node
	w := newWorld(t, worldOptions{cards: atOnce, secret: true, start: func(w *world) host.Host {
		node = p2ptest.Start(t, w.g, "node", p2p.Options{Store: w.store, Listen: []string{"/ip4/" + hall + "/tcp/0"}, VisitorLimits: VisitorLimits, Alone: true})
		return node.Host()
	}})
	w.counts.found = map[election.CardKey]*Held{}
	for range strangers {
		h, err := p2p.NewClientHost()
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = h.Close() }()
		h.SetStreamHandler(p2p.SyncProtocolID, func(s network.Stream) { _ = s.Reset() }) // so it seems to be a node
		if err := h.Connect(t.Context(), w.info); err != nil {
			t.Fatal(err)
		}
		if n := node.Overview().Peers; n > 48 {
			t.Fatalf("%d strangers are neighbours", n)
		}
	}
	p2ptest.WaitFor(t, "strangers to take all places", []*p2ptest.Node{node}, func() bool { return node.Overview().Peers == 48 })
	party := p2ptest.Start(t, w.g, "observer", p2p.Options{Listen: []string{"/ip4/" + hall + "/tcp/0"}, Alone: true})
	if err := party.Host().Connect(t.Context(), w.info); err != nil {
		t.Fatal(err)
	}
	p2ptest.WaitFor(t, "a party to have its place", []*p2ptest.Node{node}, func() bool { return node.Overview().Peers == 49 })

	vote := func(card int) {
		c, err := Dial(t.Context(), w.info)
		if err != nil {
			t.Errorf("card %d: %v", card, err)
			return
		}
		defer func() { _ = c.Close() }()
		p, err := c.Card(t.Context(), w.g.Network(), w.ballot.ID, w.card(card))
		if err == nil {
			_, err = c.Send(t.Context(), w.g, w.next(p, card, election.ActionCast, nil, time.Now()), w.card(card), Recorded)
		}
		if err != nil {
			t.Errorf("card %d: %v", card, err)
		}
	}
	var voting sync.WaitGroup
	begin := time.Now()
	for card := range atOnce {
		voting.Go(func() { vote(card) })
	}
	voting.Wait()
	t.Logf("figure: %d voters at once: %v", atOnce, time.Since(begin).Round(time.Millisecond))
	next := make(chan int)
	for range 4 {
		voting.Go(func() {
			for card := range next {
				vote(card)
			}
		})
	}
	for i := range voters - atOnce {
		next <- i % atOnce
	}
	close(next)
	voting.Wait()
	t.Logf("figure: %d voters: %v", voters, time.Since(begin).Round(time.Millisecond))
}
