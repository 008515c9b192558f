package health_test

import (
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

func TestOutOfTouch(t *testing.T) {
	t.Parallel()
	four := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol", "dave")))
	sole := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	bob := ledgertest.Origin("bob").PeerID()
	away := func(names ...string) (all []netstatus.OfflineParty) {
		for _, name := range names {
			all = append(all, netstatus.OfflineParty{ID: ledgertest.Origin(name).PeerID()})
		}
		return all
	}

	for _, c := range []struct {
		name     string
		own      string
		sole     bool
		overview netstatus.Overview
		cutOff   *livecount.Since
		space    *store.Space
		stopped  string
		want     string
	}{
		{name: "connected", overview: netstatus.Overview{Peers: 3}},
		{name: "one party is offline", overview: netstatus.Overview{Peers: 2, Away: away("bob")}},
		{name: "a small backlog", overview: netstatus.Overview{Peers: 3, Missing: 2, MissingFrom: bob}},
		{name: "no peer", want: "alone"},
		{name: "half of the network", overview: netstatus.Overview{Peers: 1, Away: away("bob", "carol")}, want: "cosigner-away"},
		{name: "nobody vouches", overview: netstatus.Overview{Peers: 1}, cutOff: new(livecount.Since), want: "cut-off"},
		{name: "catching up", overview: netstatus.Overview{Peers: 3, Missing: 5000, MissingFrom: bob}, want: "behind"},
		{name: "only outdated peers", overview: netstatus.Overview{Peers: 1, TooOld: []peer.ID{bob}}, want: "old-release"},
		{name: "a failed fetch", overview: netstatus.Overview{Peers: 3, Missing: 2, MissingFrom: bob, FetchError: "reset"}, want: "behind"},
		{name: "a full disk", overview: netstatus.Overview{Peers: 3}, space: &store.Space{Free: 1, Least: 2}, want: "disk-full"},
		{name: "a disk that is filling up", overview: netstatus.Overview{Peers: 3}, space: &store.Space{Free: 3, Least: 2}},
		{name: "a failed store", overview: netstatus.Overview{Peers: 3}, stopped: "input/output error", want: "disk"},
		{name: "a sole party", sole: true},
		{name: "a sole party with a full disk", sole: true, space: &store.Space{Free: 1, Least: 2}},
		{name: "a sole party that lacks its own entries", sole: true, overview: netstatus.Overview{Signing: netstatus.SigningBehind}, want: "not-writing"},
		{name: "its observer", own: "olga", sole: true, want: "alone"},
		{name: "two observers", own: "olga", sole: true, overview: netstatus.Overview{Peers: 1, Away: away("alice")}, want: "party-away"},
	} {
		g := sole
		s := &health.Status{Overview: c.overview, Space: c.space, Stopped: c.stopped}
		if !c.sole {
			g = four
			s.Vouched = &health.Vouched{Cosigners: 4, Quorum: 3, CutOff: c.cutOff}
		}
		own := ledgertest.Origin("alice")
		if c.own != "" {
			own = ledgertest.Origin(c.own)
		}

		got := ""
		if w := health.OutOfTouch(s, g, own, time.Now()); w != nil {
			got = w.Reason
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
