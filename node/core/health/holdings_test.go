package health

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
)

func frontierWith(sizes map[string]uint64) (f ledger.Frontier) {
	for name, size := range sizes {
		f = append(f, ledger.Row{Citation: ledger.Citation{Origin: ledgertest.Origin(name), Seq: size - 1, Hash: ledger.Hash{1}}})
	}
	f.Sort()
	return f
}

func TestHoldingsCompareEachLog(t *testing.T) {
	t.Parallel()
	s := &Status{
		Overview: p2p.Overview{Peers: 1001, Agreeing: 990, Signing: p2p.SigningReady},
		Named: []Party{
			{Origin: ledgertest.Origin("alice"), Own: true},
			{Origin: ledgertest.Origin("bob"), Peer: new(Peer)},
			{Origin: ledgertest.Origin("carol")},
		},
	}
	own := frontierWith(map[string]uint64{"alice": 5, "bob": 2, "guest": 4})
	report := p2p.Report{At: time.Unix(1e9, 0), Frontier: frontierWith(map[string]uint64{"alice": 3, "bob": 3, "guest": 1, "visitor": 3})}
	h := HoldingsOf(s, own, map[peer.ID]p2p.Report{ledgertest.Origin("bob").PeerID(): report})

	if len(h.Logs) != 4 || !h.Logs[3].Others() {
		t.Fatalf("the columns are %v; want three parties and the other logs", h.Logs)
	}
	for i, want := range [][]Held{
		{{Entries: 5}, {Entries: 2}, {}, {Entries: 4}},
		{{Entries: 3, Behind: 2}, {Entries: 3, Ahead: 1}, {}, {Entries: 4}},
		nil, // not compared
	} {
		if got := h.Holders[i].Held; !slices.Equal(got, want) {
			t.Errorf("row %d is %v, want %v", i, got, want)
		}
	}
	if !h.Holders[1].Reported.Equal(report.At) || !h.Holders[2].Reported.IsZero() {
		t.Errorf("the rows have the wrong dates: %+v", h.Holders)
	}
	if h.Observers != 1000 || h.ObserversAgreeing != 990 {
		t.Errorf("%d of %d observers agree, want 990 of 1000", h.ObserversAgreeing, h.Observers)
	}
}

func TestHoldingsOfAnObserverInALargeNetwork(t *testing.T) {
	t.Parallel()
	s := &Status{
		Overview: p2p.Overview{Signing: p2p.SigningNever},
		Named:    []Party{{Origin: ledgertest.Origin("observer"), Own: true}},
	}
	sizes := map[string]uint64{}
	for i := range maxLogColumns + 3 {
		name := fmt.Sprint("party", i)
		s.Named = append(s.Named, Party{Origin: ledgertest.Origin(name)})
		sizes[name] = 2
	}
	h := HoldingsOf(s, frontierWith(sizes), nil)

	if len(h.Logs) != maxLogColumns+1 || h.Logs[0].Origin != ledgertest.Origin("party0") {
		t.Fatalf("the columns are %v; want none for the observer, and one for the other logs", h.Logs)
	}
	if others := h.Holders[0].Held[maxLogColumns].Entries; others != 6 {
		t.Errorf("the other logs have %d entries, want 6", others)
	}
}
