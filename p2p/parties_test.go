package p2p_test

import (
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
)

// TestPartiesFindEachOther: four parties joined through the first, whose address is the only one that
// they were given. It stops. The others go on and confirm each other's entries, also after each of them
// has been restarted, and say who is away.
func TestPartiesFindEachOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := found(t, 3, []string{"office", "north", "south", "auditors"}, nil, nil)
		remembered := t.TempDir()
		options := func(name string) p2p.Options {
			return p2p.Options{Alone: true, PeersFile: filepath.Join(remembered, name)}
		}
		for _, name := range []string{"office", "north", "south", "auditors"} {
			w.peers[name] = []peer.AddrInfo{w.sim.Info("office")}
			p := w.add(name, options(name))
			w.honest = append(w.honest, p)
		}
		office := w.honest[0]
		all := func(what string) {
			t.Helper()
			var put []place
			for _, p := range w.honest {
				ack := p.put()
				put = append(put, place{ack.Ref, ack.Hash, true})
			}
			w.agree()
			w.confirmed(what, put, longest)
		}
		all("was written by all")
		counts := func(p *party, of string) string {
			said := ""
			for _, name := range []protocol.ID{p2p.BallotsProtocolID, p2p.Ballots4ProtocolID, p2p.Ballots5ProtocolID, p2p.BooksProtocolID} {
				yes, known := p.Supports(ledgertest.Origin(of), name)
				said += fmt.Sprintln(yes, known)
			}
			return said
		}
		for _, p := range w.honest {
			if got := counts(p, "north") + counts(p, "office"); got != strings.Repeat("true true\n", 8) {
				t.Errorf("%s knows of the newest rules: %s", p.Name, got)
			}
			for _, name := range []protocol.ID{p2p.BallotsProtocolID, p2p.Ballots4ProtocolID, p2p.Ballots5ProtocolID, p2p.BooksProtocolID} {
				if yes, known := p.SaidToCount(ledgertest.Origin("south"), name); p.Name != "south" && !(yes && known) {
					t.Errorf("%s hears from others who counts by %s: %v %v", p.Name, name, yes, known)
				}
			}
		}
		office.leave()
		w.honest = w.honest[1:]
		time.Sleep(10 * time.Second)
		for _, p := range w.honest {
			if away := p.Overview().Away; len(away) != 1 || away[0].ID != ledgertest.Origin("office").PeerID() {
				t.Errorf("%s says that %v are away", p.Name, away)
			}
			if got := counts(p, "office"); got != strings.Repeat("true true\n", 4) {
				t.Errorf("%s forgot the rules of an offline party: %s", p.Name, got)
			}
		}
		all("was written without the first")
		for _, p := range slices.Clone(w.honest) {
			p.leave()
			p.start(options(p.Name))
		}
		all("was written after restarts")
		office.start(options("office"))
		time.Sleep(2 * time.Minute)
		for _, p := range append(w.honest, office) {
			if s := p.Overview(); s.Peers != 3 || len(s.Away) != 0 {
				t.Errorf("%s has %d neighbours, and %v are away", p.Name, s.Peers, s.Away)
			}
		}
	})
}

// TestPartiesKeepTelling: neighbours that stay connected tell each other of a party each time that it goes,
// more often than a peer may have streams open, and no stream is left open by that.
func TestPartiesKeepTelling(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := found(t, 4, []string{"office", "north", "south"}, nil, nil)
		office, north, south := w.add("office"), w.add("north"), w.add("south")
		for round := range 2 * p2p.SyncStreams {
			time.Sleep(10 * time.Second)
			south.leave()
			time.Sleep(10 * time.Second)
			for _, p := range []*party{office, north} {
				if away := p.Overview().Away; len(away) != 1 || away[0].ID != ledgertest.Origin("south").PeerID() {
					t.Fatalf("round %d: %s says that %v are away", round, p.Name, away)
				}
			}
			south.start(p2p.Options{Alone: true})
		}
		for _, c := range office.Host().Network().ConnsToPeer(north.Host().ID()) {
			for _, s := range c.GetStreams() {
				if s.Protocol() == p2p.PartiesProtocolID {
					t.Errorf("stream %s is still open", s.ID())
				}
			}
		}
	})
}

// officeAndNorth starts the office's node, and a bare host for the north that answers streams of the
// parties protocol as it is told to. The south never comes.
func officeAndNorth(t *testing.T, answer network.StreamHandler) (*party, host.Host) {
	w := found(t, 5, []string{"office", "north", "south"}, nil, nil)
	north := w.sim.Host("north", ledgertest.Key("north"))
	t.Cleanup(func() { _ = north.Close() })
	north.SetStreamHandler(p2p.PartiesProtocolID, answer)
	return w.add("office"), north
}

// sayConnected sends a message of the parties protocol.
func sayConnected(t *testing.T, s network.Stream, at time.Time, connected ...peer.ID) {
	must(t, json.NewEncoder(s).Encode(map[string]any{"time": at.UnixMilli(), "connected": connected}))
	must(t, s.CloseWrite())
	_, _ = io.Copy(io.Discard, s)
	_ = s.Close()
}

// TestPartiesAskAgain: an exchange that failed is repeated within a minute or so, although nothing has changed.
func TestPartiesAskAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		office, _ := officeAndNorth(t, func(s network.Stream) {
			if time.Since(begin) < 30*time.Second {
				_ = s.Reset()
				return
			}
			sayConnected(t, s, time.Now())
		})
		time.Sleep(30 * time.Second)
		if s := office.Overview(); s.Peers != 1 || len(s.Away) != 0 {
			t.Fatalf("before the north has said whom it sees: %d neighbours, and %v are away", s.Peers, s.Away)
		}
		time.Sleep(time.Minute)
		if away := office.Overview().Away; len(away) != 1 {
			t.Errorf("%v are away, want the south", away)
		}
	})
}

// TestPartiesOvertaken: what a neighbour said before does not replace what it said later, unless its
// clock was set back.
func TestPartiesOvertaken(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		office, north := officeAndNorth(t, func(s network.Stream) { sayConnected(t, s, time.Now()) })
		time.Sleep(10 * time.Second)
		now, south := time.Now(), []peer.ID{ledgertest.Origin("south").PeerID()}
		for _, step := range []struct {
			what      string
			at        time.Time
			connected []peer.ID
			away      int
		}{
			{"it saw the south", now.Add(-2 * time.Second), south, 0},
			{"the south has gone", now, nil, 1},
			{"an older message comes late", now.Add(-time.Second), south, 1},
			{"its clock was set back", now.Add(-time.Hour), south, 0},
		} {
			s, err := north.NewStream(t.Context(), office.Host().ID(), p2p.PartiesProtocolID)
			must(t, err)
			sayConnected(t, s, step.at, step.connected...)
			if away := office.Overview().Away; len(away) != step.away {
				t.Errorf("%s: %v are away, want %d", step.what, away, step.away)
			}
		}
	})
}
