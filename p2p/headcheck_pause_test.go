package p2p_test

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/p2ptest"
)

// twinRig is a network of four cosigners, which tolerates one Byzantine fault. Sleeps take fake time.
type twinRig struct {
	*testing.T
	sim     *p2ptest.Sim
	genesis *ledger.Genesis
	others  []peer.AddrInfo // all parties but alice

	mu     sync.Mutex
	pauses []string // the arguments of PauseChanged
}

func withTwinRig(t *testing.T, test func(r *twinRig)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := &twinRig{T: t, sim: p2ptest.NewSim(t, 1)}
		t.Cleanup(r.sim.Close)
		r.genesis = ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol", "dave")))
		for _, name := range []string{"bob", "carol", "dave"} {
			r.others = append(r.others, r.sim.Start(r.genesis, name, p2p.Options{}).Info())
		}
		test(r)
	})
}

// startAlice starts alice's node on a machine of its own.
func (r *twinRig) startAlice(machine, paused string) *p2ptest.Node {
	return p2ptest.Start(r.T, r.genesis, "alice", p2p.Options{
		Host:   r.sim.Host(machine, ledgertest.Key("alice")),
		Peers:  r.others,
		Paused: paused,
		PauseChanged: func(cause string) {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.pauses = append(r.pauses, machine+":"+cause)
		},
	})
}

// report has peers tell a node of a twin every ten seconds, for the given time.
func (r *twinRig) report(n *p2ptest.Node, duration time.Duration, from ...string) {
	for end := time.Now().Add(duration); time.Now().Before(end); time.Sleep(10 * time.Second) {
		for _, name := range from {
			n.ToldOfTwin(ledgertest.Origin(name).PeerID())
		}
	}
}

func (r *twinRig) want(n *p2ptest.Node, paused string) {
	r.Helper()
	if s := n.Overview(); s.Paused != paused || (s.Signing == netstatus.SigningReady) != (paused == "") {
		r.Fatalf("the node is %s with the pause %q, want %q: %s", s.Signing, s.Paused, paused, s.SigningWhy)
	}
}

func (r *twinRig) wantPauses(want ...string) {
	r.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(r.pauses, want) {
		r.Errorf("the pauses changed as %q, want %q", r.pauses, want)
	}
}

// The original is idle, so its run ID would alternate with the copy's only after a minute or two.
func TestCopyBesideLiveNodeNeverSigns(t *testing.T) {
	for name, paused := range map[string]string{"files": netstatus.PauseCopied, "whole machine": ""} {
		t.Run(name, func(t *testing.T) {
			withTwinRig(t, func(r *twinRig) {
				original := r.startAlice("original", "")
				p2ptest.Ready(r.T, original)
				original.Put(r.T, 1)
				time.Sleep(2 * time.Minute)

				clone := r.startAlice("clone", paused)
				for range 300 {
					if clone.MaySign() == nil {
						r.Fatal("the copy may sign while the original runs")
					}
					time.Sleep(500 * time.Millisecond)
				}
				r.want(original, netstatus.PauseTwin)
				if why := original.Overview().SigningWhy; !strings.Contains(why, "another node with its key") {
					r.Errorf("the reason is %q", why)
				}

				must(r.T, clone.Close())
				time.Sleep(3 * time.Minute)
				r.want(original, "")
				if seq := original.Put(r.T, 2).Seq; seq != 1 {
					r.Errorf("the original goes on with entry %d, want 1", seq)
				}
			})
		})
	}
}

func TestOneReportDelaysOnlyTheFirstSignature(t *testing.T) {
	withTwinRig(t, func(r *twinRig) {
		alice := r.startAlice("alice", "")
		p2ptest.Ready(r.T, alice)
		r.report(alice, time.Minute, "stranger", "another stranger")
		r.want(alice, "")

		r.report(alice, 110*time.Second, "bob")
		r.want(alice, netstatus.PauseTwin)
		r.report(alice, 10*time.Second, "bob")
		r.want(alice, "")

		time.Sleep(2 * time.Minute)
		r.report(alice, 10*time.Second, "carol") // the two minutes are used up
		r.want(alice, "")
		r.wantPauses()
	})
}

func TestNodeThatHasSignedBelievesOnlyTwoReports(t *testing.T) {
	withTwinRig(t, func(r *twinRig) {
		alice := r.startAlice("alice", "")
		p2ptest.Ready(r.T, alice)
		alice.Put(r.T, 1)
		r.report(alice, 10*time.Second, "bob")
		r.want(alice, "")

		r.report(alice, 3*time.Minute, "bob", "carol")
		r.want(alice, netstatus.PauseTwin)
		r.report(alice, 90*time.Second, "bob") // one party cannot prolong the pause
		r.want(alice, "")

		r.report(alice, 10*time.Second, "bob", "carol")
		must(r.T, alice.ConfirmOnlyCopy())
		r.report(alice, 2*time.Minute, "bob", "carol", "dave")
		r.want(alice, "")

		time.Sleep(2 * time.Minute)
		r.report(alice, 10*time.Second, "bob", "carol") // the confirmation does not cover a later twin
		r.want(alice, netstatus.PauseTwin)
		r.wantPauses("alice:twin", "alice:", "alice:twin", "alice:", "alice:twin")
	})
}

func TestCopyBelievesOneReport(t *testing.T) {
	withTwinRig(t, func(r *twinRig) {
		alice := r.startAlice("alice", netstatus.PauseCopied)
		r.report(alice, 3*time.Minute, "bob")
		r.want(alice, netstatus.PauseCopied)

		time.Sleep(80 * time.Second)
		r.want(alice, "")
		r.wantPauses("alice:")
	})
}
