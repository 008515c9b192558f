package health

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p/netstatus"
)

func sizesOf(byName map[string]uint64) LogSizes {
	sizes := LogSizes{}
	for name, size := range byName {
		sizes[ledgertest.Origin(name)] = size
	}
	return sizes
}

// ownHoldings describes a settled ledger in which each record is followed by one witness entry.
func ownHoldings(byName map[string]uint64) OwnHoldings {
	return OwnHoldings{
		Sizes:   sizesOf(byName),
		Settled: sizesOf(byName),
		Records: func(_ ledger.Origin, entries uint64) uint64 { return (entries + 1) / 2 },
	}
}

func TestHoldingsCompareEachLog(t *testing.T) {
	t.Parallel()
	s := &Status{
		Overview: netstatus.Overview{Peers: 1001, Agreeing: 990, Signing: netstatus.SigningReady},
		Named: []Party{
			{Origin: ledgertest.Origin("alice"), Own: true},
			{Origin: ledgertest.Origin("bob"), Peer: new(Peer)},
			{Origin: ledgertest.Origin("carol")},
		},
	}
	own := ownHoldings(map[string]uint64{"alice": 5, "bob": 2, "guest": 4})
	report := PartyHoldings{Reported: time.Unix(1e9, 0), Sizes: sizesOf(map[string]uint64{"alice": 3, "bob": 3, "guest": 1, "visitor": 3})}
	h := HoldingsOf(s, own, map[ledger.Origin]PartyHoldings{ledgertest.Origin("bob"): report})

	if len(h.Logs) != 4 || !h.Logs[3].Others() {
		t.Fatalf("the columns are %v; want three parties and the other logs", h.Logs)
	}
	for i, want := range [][]Held{
		{{Entries: 5}, {Entries: 2}, {}, {Entries: 4}},
		{
			{Entries: 3, Behind: 2, RecordsBehind: 1, Overdue: true},
			{Entries: 3, Ahead: 1},
			{},
			{Entries: 4, Behind: 3, RecordsBehind: 1, Overdue: true, Ahead: 3},
		},
		nil, // not compared
	} {
		if got := h.Holders[i].Held; !slices.Equal(got, want) {
			t.Errorf("row %d is %v, want %v", i, got, want)
		}
	}
	if !h.Holders[1].Reported.Equal(report.Reported) || !h.Holders[2].Reported.IsZero() {
		t.Errorf("the rows have the wrong dates: %+v", h.Holders)
	}
	if h.Observers != 1000 || h.ObserversAgreeing != 990 {
		t.Errorf("%d of %d observers agree, want 990 of 1000", h.ObserversAgreeing, h.Observers)
	}
}

func TestHoldingsOfAnObserverInALargeNetwork(t *testing.T) {
	t.Parallel()
	s := &Status{
		Overview: netstatus.Overview{Signing: netstatus.SigningNever},
		Named:    []Party{{Origin: ledgertest.Origin("observer"), Own: true}},
	}
	sizes := map[string]uint64{}
	for i := range maxLogColumns + 3 {
		name := fmt.Sprint("party", i)
		s.Named = append(s.Named, Party{Origin: ledgertest.Origin(name)})
		sizes[name] = 2
	}
	h := HoldingsOf(s, ownHoldings(sizes), nil)

	if len(h.Logs) != maxLogColumns+1 || h.Logs[0].Origin != ledgertest.Origin("party0") {
		t.Fatalf("the columns are %v; want none for the observer, and one for the other logs", h.Logs)
	}
	if others := h.Holders[0].Held[maxLogColumns].Entries; others != 6 {
		t.Errorf("the other logs have %d entries, want 6", others)
	}
}

func TestOnlyOldRecordsMakeAPartyOverdue(t *testing.T) {
	t.Parallel()
	alice, bob := ledgertest.Origin("alice"), ledgertest.Origin("bob")

	for name, c := range map[string]struct {
		theirs, settled uint64
		mood            Mood
		summary         string
	}{
		"a witness entry":      {5, 6, None, "has all records that are here"},
		"a new record":         {4, 4, None, "1 record behind"},
		"an old witness entry": {3, 4, None, "1 record behind"},
		"an old record":        {4, 5, Warn, "1 record behind"},
		"other entries":        {6, 6, Warn, "as many entries, but not the same"},
	} {
		peer := &Peer{PeerInfo: netstatus.PeerInfo{Entries: c.theirs, Digest: new(ledger.Hash)}}
		s := &Status{
			Overview: netstatus.Overview{Entries: 6},
			Named:    []Party{{Origin: alice, Own: true}, {Origin: bob, Peer: peer, Mood: Warn}},
		}
		own := ownHoldings(map[string]uint64{"alice": 6})
		own.Settled[alice] = c.settled

		got := HoldingsOf(s, own, map[ledger.Origin]PartyHoldings{bob: {Sizes: LogSizes{alice: c.theirs}}}).Holders[1]
		overdue := c.mood == Warn && c.theirs < 6
		if got.Mood != c.mood || got.Summary != c.summary || got.Held[0].Overdue != overdue {
			t.Errorf("%s: the party is %s, %q, with %+v", name, got.Mood, got.Summary, got.Held[0])
		}
	}
}
