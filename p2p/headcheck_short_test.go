package p2p_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/p2ptest"
)

func TestNothingOverridesAShortLog(t *testing.T) {
	for name, o := range map[string]p2p.Options{"all answers": {}, "alone": {Alone: true}, "confirmations": {Confirmations: 1}} {
		t.Run(name, func(t *testing.T) {
			withTwinRig(t, func(r *twinRig) {
				o.Peers = r.others
				o.Paused = netstatus.PauseRebuilt
				o.FormerSize = 3
				alice := r.sim.Start(r.genesis, "alice", o)
				time.Sleep(time.Minute)

				if err := alice.ConfirmOnlyCopy(); err == nil || alice.Overview().OwnMissing != 3 {
					r.Errorf("confirming gives %v, and the status is %+v", err, alice.Overview())
				}
			})
		})
	}
}

func TestObserverNeverEndsASolePartysPause(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := p2ptest.NewSim(t, 1)
		t.Cleanup(sim.Close)
		g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
		observer := sim.Start(g, "observer", p2p.Options{})
		alice := sim.Start(g, "alice", p2p.Options{Peers: []peer.AddrInfo{observer.Info()}, Paused: netstatus.PauseCopied})
		time.Sleep(time.Minute)

		if s := alice.Overview(); s.Agreeing != 1 || s.Paused != netstatus.PauseCopied {
			t.Fatalf("the status is %+v", s)
		}
		must(t, alice.ConfirmOnlyCopy())
	})
}

func TestPartyVouchesOnlyForTheTimeAfterItsRollback(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := p2ptest.NewSim(t, 1)
		t.Cleanup(sim.Close)
		g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
		rollback := time.Now()
		bob := sim.Start(g, "bob", p2p.Options{LastRollback: func() time.Time { return rollback }})
		alice := sim.Start(g, "alice", p2p.Options{Peers: []peer.AddrInfo{bob.Info()}, Paused: netstatus.PauseCopied})
		p2ptest.Ready(t, alice)

		for since, want := range map[time.Time]bool{{}: false, rollback.Add(-time.Hour): false, rollback.Add(time.Second): true} {
			if got := alice.AllPartiesVouch(since); got != want {
				t.Errorf("since %v: got %v, want %v", since, got, want)
			}
		}
	})
}
