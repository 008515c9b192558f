package nodecmd

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/ledger"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

func TestSyncCompletesOrSaysWhyNot(t *testing.T) {
	t.Parallel()
	same := netstatus.PeerInfo{ID: "same", Digest: new(ledger.Hash), Entries: 5}
	ahead := netstatus.PeerInfo{ID: "ahead", Digest: new(ledger.Hash), Entries: 9}
	for _, c := range []struct {
		name     string
		overview netstatus.Overview
		peers    []netstatus.PeerInfo
		synced   bool
		want     string
	}{
		{"silent peer", netstatus.Overview{Entries: 5, Agreeing: 1}, []netstatus.PeerInfo{same, {ID: "silent"}}, true, "Synced"},
		{"false report", netstatus.Overview{Entries: 5, Agreeing: 1}, []netstatus.PeerInfo{same, ahead}, true, "does not send them"},
		{"only peer withholds", netstatus.Overview{Entries: 5}, []netstatus.PeerInfo{ahead}, false, "lacks at least 4 entries"},
		{"peer left", netstatus.Overview{Entries: 5, Agreeing: 1, Missing: 4, Stalled: true}, []netstatus.PeerInfo{same}, false, "before disconnecting"},
		{"other network", netstatus.Overview{OtherNetwork: []peer.ID{"other"}}, nil, false, "another network"},
		{"not admitted", netstatus.Overview{RefusedBy: []peer.ID{"party"}}, []netstatus.PeerInfo{{ID: "party"}}, false, "once a party has admitted"},
		{"no peers", netstatus.Overview{NoPeers: true}, nil, false, "no peers are configured"},
		{"offline", netstatus.Overview{}, nil, false, "no peer can be reached"},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var out strings.Builder
				a := &cli.App{Config: new(settings.Config)}
				a.Stderr = &out
				a.Log = slog.New(slog.NewTextHandler(&out, nil))

				watch := &syncWatch{stop: true}
				err := watch.await(t.Context(), a, func() (health.SyncState, error) {
					return health.SyncStateOf(c.overview, c.peers, new(ledger.Rules)), nil
				})
				if err != nil {
					out.WriteString(err.Error() + explain.Error(err).Hint)
				}
				if (err == nil) != c.synced || !strings.Contains(out.String(), c.want) {
					t.Errorf("got %q, error %v; want %q, synced %v", &out, err, c.want, c.synced)
				}
			})
		})
	}
}

// The first peer to agree may be a stale reader, so "sync" gives the parties time to answer.
func TestSyncWaitsForParties(t *testing.T) {
	t.Parallel()
	for delay, wantSame := range map[time.Duration]bool{0: true, 10 * time.Second: true, time.Hour: false} {
		synctest.Test(t, func(t *testing.T) {
			a := &cli.App{Config: new(settings.Config)}
			a.Stderr = new(strings.Builder)

			start := time.Now()
			s, err := awaitSync(t.Context(), a, syncAllParties, func() (health.SyncState, error) {
				party := health.PartySync{Same: time.Since(start) >= delay}
				return health.SyncState{Peers: 1, Agreeing: 1, Parties: []health.PartySync{party}}, nil
			})
			if err != nil || s.Parties[0].Same != wantSame || (len(s.Warnings()) == 0) != wantSame {
				t.Errorf("a party that answers after %v: %+v, warnings %v, error %v", delay, s, s.Warnings(), err)
			}
		})
	}
}

func TestSyncReportsAnEarlierLedgerThatDoesNotArrive(t *testing.T) {
	t.Parallel()
	for failures, patience := range map[int]time.Duration{0: earlierPatience, maxEarlierFailures: syncPatience} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			a := &cli.App{Config: new(settings.Config)}
			a.Stderr = &out
			a.Log = slog.New(slog.NewTextHandler(&out, nil))

			start := time.Now()
			_, err := awaitSync(t.Context(), a, syncAllParties, func() (health.SyncState, error) {
				return health.SyncState{Peers: 1, Agreeing: 1, Earlier: true, EarlierFailures: failures, Obstacle: "no ledger"}, nil
			})
			if err == nil || !strings.Contains(explain.Error(err).Hint, "export") || time.Since(start) != patience {
				t.Errorf("after %d failures and %v: %v", failures, time.Since(start), err)
			}
			if patience > syncPatience && !strings.Contains(out.String(), "still trying") {
				t.Errorf("it waited for %v without a warning: %q", patience, &out)
			}
		})
	}
}
