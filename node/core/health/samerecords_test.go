package health

import (
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p/netstatus"
)

func TestEqualDigestsClaimSameRecordsOnlyWithoutDoubt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		own       Doubt
		peerLacks bool
		same      bool
	}{
		"no doubt":                 {same: true},
		"this node lacks a ledger": {own: DoubtEarlierMissing},
		"the peers lack a ledger":  {peerLacks: true},
		"a sole party has forked":  {own: DoubtFork},
	} {
		peers := make([]Peer, 2) // a party and an observer
		for i := range peers {
			peers[i].Agrees = true
			peers[i].SetDoubt(c.own, c.peerLacks)
		}
		s := &Status{Overview: netstatus.Overview{Peers: 2, Agreeing: 2}}
		s.SetDoubts(c.own, peers)

		party := Party{Origin: ledgertest.Origin("party"), Peer: &peers[0], Doubt: peers[0].Doubt}
		party.Mood, party.State = party.describe(&s.Overview)
		s.Named = []Party{party}
		s.AddComparisons(Comparisons{party.Origin: Comparison{}.With(ResultSame, time.Now())})

		_, sentence := s.Sentence()
		holdings := HoldingsOf(s, OwnHoldings{}, nil)
		for place, claimed := range map[string]bool{
			"the peer list": peers[0].HasSameRecords(),
			"the summary":   strings.Contains(sentence, "has the same records"),
			"doctor":        strings.Contains(s.Named[0].State, "same"),
			"the drawing":   strings.Contains(holdings.Holders[0].Summary, "same"),
			"the observers": holdings.ObserversWithSameRecords == 1,
		} {
			if claimed != c.same {
				t.Errorf("%s: %s claims the same records: %v", name, place, claimed)
			}
		}
	}
}
