package p2p_test

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// readerList is a changeable value for [p2p.Options.Readers].
type readerList struct {
	atomic.Pointer[map[peer.ID]bool]
}

func newReaders(names ...string) *readerList {
	l := new(readerList)
	l.set(names...)
	return l
}

func (l *readerList) get() map[peer.ID]bool { return *l.Load() }

func (l *readerList) set(names ...string) {
	all := map[peer.ID]bool{}
	for _, name := range names {
		all[ledgertest.Origin(name).PeerID()] = true
	}
	l.Store(&all)
}

func genesisOf(tb testing.TB, private bool, members ...string) *ledger.Genesis {
	doc := ledgertest.Doc(members...)
	doc.Private = private
	return ledgertest.Genesis(tb, doc)
}

// TestGate runs a node that syncs, subscribes to gossip and is the target of a link: as a stranger,
// an observer, and a removed observer.
func TestGate(t *testing.T) {
	for _, private := range []bool{false, true} {
		t.Run(fmt.Sprint("private=", private), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g, sim, readers := genesisOf(t, private, "alice"), p2ptest.NewSim(t, 1), newReaders()
				defer sim.Close()
				alice := sim.Start(g, "alice", p2p.Options{Readers: readers.get, Alone: true, Links: []peer.AddrInfo{sim.Info("olive")}})
				defer alice.Close()
				olive := sim.Start(g, "olive", p2p.Options{Readers: newReaders("alice").get, Peers: []peer.AddrInfo{sim.Info("alice")}})
				defer olive.Close()

				var want uint64
				for i, admitted := range []string{"nobody", "olive", "nobody", "olive"} {
					readers.set(admitted)
					alice.Put(t, i)
					time.Sleep(time.Minute) // of simulated time

					reads := !private || admitted == "olive"
					if reads {
						want = uint64(i + 1)
					}
					if s := olive.Overview(); s.Entries != want || (len(s.RefusedBy) == 0) != reads {
						t.Errorf("step %d: %d entries, want %d; refused by %v", i, s.Entries, want, s.RefusedBy)
					}
				}
			})
		})
	}
}

func TestGateStreams(t *testing.T) {
	t.Parallel()
	readers := newReaders("olive")
	alice := p2ptest.Start(t, genesisOf(t, true, "alice"), "alice", p2p.Options{Readers: readers.get})
	alice.Put(t, 0)
	const undeclared = "/test/echo"
	alice.Host().SetStreamHandler(undeclared, func(s network.Stream) { _, _ = io.Copy(s, s) })

	h, err := p2p.NewClientHostWithKey(ledgertest.Key("stranger"))
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	if err := h.Connect(t.Context(), alice.Info()); err != nil {
		t.Fatal(err)
	}
	pull := func(name protocol.ID, delegation []byte) error {
		s, err := h.NewStream(t.Context(), alice.Info().ID, name)
		if err != nil {
			return err
		}
		defer s.Reset()
		_, _ = s.Write(delegation) // a failure also fails the read
		frames := p2p.NewFrames(s)
		_ = frames.Send(p2p.FramePull, p2p.PullBody(ledgertest.Origin("alice"), 0, ledger.Hash{}, 1))
		_, _, err = frames.Read()
		return err
	}
	refusal := &network.StreamError{ErrorCode: network.StreamGated, Remote: true}

	for _, name := range alice.Host().Mux().Protocols() {
		if slices.Contains([]p2p.Audience{p2p.AudienceReaders, p2p.AudienceUndeclared}, p2p.AudienceOf(name)) {
			if err := pull(name, nil); !errors.Is(err, refusal) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}

	key, server, other := ledgertest.Key("olive"), alice.Info().ID, ledgertest.Origin("other").PeerID()
	if err := pull(p2p.InspectProtocolID, p2p.Delegate(key, h.ID(), server)); err != nil {
		t.Errorf("a valid delegation: %v", err)
	}
	for name, delegation := range map[string][]byte{
		"for another client": p2p.Delegate(key, other, server),
		"for another server": p2p.Delegate(key, h.ID(), other),
		"by a stranger":      p2p.Delegate(ledgertest.Key("stranger"), h.ID(), server),
	} {
		if err := pull(p2p.InspectProtocolID, delegation); !errors.Is(err, refusal) {
			t.Errorf("a delegation %s: %v", name, err)
		}
	}
}
