package p2p_test

import (
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// rolledBackNow returns the options of a party that has just been restored.
func rolledBackNow() p2p.Options {
	at := time.Now()
	return p2p.Options{LastRollback: func() time.Time { return at }}
}

func TestAnswersLapseWhenAPartyReportsARollback(t *testing.T) {
	withRestoreRig(t, threeParties, func(r *restoreRig) {
		alice := r.restoreAlice(p2p.Options{})
		must(r.T, r.start("bob", p2p.Options{}).Close())
		r.start("carol", rolledBackNow())
		r.wantRefusal(alice, "Earlier answers no longer count")
		if !alice.Overview().Confirmable {
			r.Error("the operator cannot end the wait")
		}

		r.start("bob", p2p.Options{}, r.backedUp...) // he got them from carol, before she lost them
		goesOn(r.T, alice, 3)
	})
}

func TestLapsedAnswersStillCountAsConfirmations(t *testing.T) {
	withRestoreRig(t, threeParties, func(r *restoreRig) {
		alice := r.restoreAlice(p2p.Options{Confirmations: 2})
		must(r.T, r.start("bob", p2p.Options{}).Close())
		r.start("carol", rolledBackNow())
		goesOn(r.T, alice, 1)
	})
}

func TestPartiesThatWereAllRolledBackGoOn(t *testing.T) {
	withRestoreRig(t, threeParties, func(r *restoreRig) {
		alice := r.restoreAlice(rolledBackNow())
		r.start("bob", rolledBackNow())
		r.start("carol", rolledBackNow())
		goesOn(r.T, alice, 1)
	})
}

func TestReturnedEntriesPauseTheNode(t *testing.T) {
	withRestoreRig(t, threeParties, func(r *restoreRig) {
		alice := r.start("alice", p2p.Options{})
		r.start("bob", p2p.Options{}, r.backedUp[0])
		if s := alice.Overview(); s.Paused != netstatus.PauseCopied {
			r.Fatalf("alice is %s, with the pause %q", s.Signing, s.Paused)
		}

		r.start("carol", p2p.Options{}, r.backedUp...)
		goesOn(r.T, alice, 3)
	})
}

func TestStoredConfirmationsDoNotShortenALatePause(t *testing.T) {
	withRestoreRig(t, threeParties, func(r *restoreRig) {
		alice := r.start("alice", p2p.Options{Confirmations: 1, FullPause: true})
		r.start("bob", p2p.Options{}, r.backedUp[0])
		r.wantRefusal(alice, "have not answered: "+ledgertest.Origin("carol").PeerID().String())

		r.start("carol", p2p.Options{}, r.backedUp...)
		goesOn(r.T, alice, 3)
	})
}

func TestOfflineObserverDoesNotProlongThePause(t *testing.T) {
	withRestoreRig(t, []string{"alice", "bob"}, func(r *restoreRig) {
		observer := peer.AddrInfo{ID: ledgertest.Origin("observer").PeerID()}
		alice := r.restoreAlice(p2p.Options{Peers: []peer.AddrInfo{observer}})
		r.sim.Start(r.genesis, "bob", p2p.Options{Peers: []peer.AddrInfo{alice.Info()}}) // he has no entries
		goesOn(r.T, alice, 1)
	})
}

func TestLossIsSuggestedOnlyAfterAllPartiesHaveAnswered(t *testing.T) {
	withRestoreRig(t, threeParties, func(r *restoreRig) {
		alice := r.restoreAlice(p2p.Options{})
		must(r.T, r.start("bob", p2p.Options{}).Close()) // this answer is older than the entry that is shown
		must(r.T, alice.Store.NoteSigned(r.Context(), r.backedUp[1]))
		r.start("carol", p2p.Options{})
		r.wantRefusal(alice, "whenever a peer that has them is connected")

		r.start("bob", p2p.Options{})
		r.wantRefusal(alice, "have a rebuild accept the loss")
		if s := alice.Overview(); s.OwnMissing != 2 || s.Confirmable {
			r.Errorf("%d entries are missing, and the wait can be ended: %t", s.OwnMissing, s.Confirmable)
		}
	})
}
