package trustee

import (
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// TestNext: what trustee 2 of 3 says by itself, and what it leaves to its officer.
func TestNext(t *testing.T) {
	t.Parallel()
	one, two := ledger.Hash{1}, ledger.Hash{2}
	offers, deals := []record.ContentID{{1}, {2}, {3}}, []record.ContentID{{4}, {5}, {6}}
	key := func(stage ceremony.Stage, waits ...int) *ceremony.KeyState {
		return &ceremony.KeyState{Stage: stage, Waits: waits, OfferIDs: offers, DealIDs: deals}
	}
	count := func(sum ledger.Hash, votes int, confirmed bool, stage ceremony.CountStage, named ledger.Hash, waits ...int) Count {
		return Count{Sum: sum, Votes: votes, Confirmed: confirmed, Exposure: Exposure{FewVotes: votes < LeastVotes}, Opening: &ceremony.CountState{Stage: stage, Sum: named, Waits: waits}}
	}
	share := func(trustee int, sum ledger.Hash) ceremony.Record {
		return ceremony.Record{Trustee: trustee, Says: ceremony.Share{Sum: sum, Share: sealed.Share{Trustee: 2, Proof: make([]byte, 64)}}}
	}
	unproved := func(sum ledger.Hash) []ceremony.Record {
		return []ceremony.Record{{Trustee: 2, Says: ceremony.Share{Sum: sum, Share: sealed.Share{Trustee: 2}}}}
	}
	decrypted := []Count{count(one, 20, true, ceremony.Opened, one)}
	unconfirmed := []Count{count(one, 20, false, ceremony.Opened, one)}
	void := []Count{decrypted[0]}
	void[0].Void = true
	made := key(ceremony.Made)
	for what, c := range map[string]struct {
		key    *ceremony.KeyState
		said   []ceremony.Record
		counts []Count
		gave   ledger.Hash
		want   election.Action
	}{
		"its officer has not accepted":         {key: key(ceremony.AwaitsOffers, 2)},
		"all have offered":                     {key: key(ceremony.AwaitsDeals, 1, 2), want: election.ActionKeyDeal},
		"it has dealt":                         {key: key(ceremony.AwaitsDeals, 1)},
		"it has dealt, which does not count":   {key: key(ceremony.AwaitsDeals, 2), said: []ceremony.Record{{Trustee: 2, Says: ceremony.Deal{Offers: offers}}}},
		"it has dealt for other offers":        {key: key(ceremony.AwaitsDeals, 2), said: []ceremony.Record{{Trustee: 2, Says: ceremony.Deal{Offers: deals}}}, want: election.ActionKeyDeal},
		"another has dealt":                    {key: key(ceremony.AwaitsDeals, 2), said: []ceremony.Record{{Trustee: 1, Says: ceremony.Deal{Offers: offers}}}, want: election.ActionKeyDeal},
		"all have dealt":                       {key: key(ceremony.AwaitsReady, 2), want: election.ActionKeyReady},
		"it complained":                        {key: key(ceremony.AwaitsReady, 2), said: []ceremony.Record{{Trustee: 2, Says: ceremony.Complaint{Deals: deals}}}},
		"there will be no key":                 {key: key(ceremony.Failed)},
		"the ballot is not closed":             {key: made},
		"the close is confirmed":               {key: made, counts: []Count{count(one, 10, true, ceremony.AwaitsSum, ledger.Hash{}, 1, 2, 3)}, want: election.ActionCountSum},
		"it is not":                            {key: made, counts: []Count{count(one, 10, false, ceremony.AwaitsSum, ledger.Hash{}, 1, 2, 3)}},
		"few people voted":                     {key: made, counts: []Count{count(one, 9, true, ceremony.AwaitsSum, ledger.Hash{}, 1, 2, 3)}},
		"its officer named another sum before": {key: made, said: []ceremony.Record{{Trustee: 2, Says: ceremony.NamedSum{Sum: two}}}, counts: []Count{count(one, 10, true, ceremony.AwaitsSum, ledger.Hash{}, 1, 3)}},
		"enough named the sum":                 {key: made, counts: []Count{count(one, 1, false, ceremony.AwaitsShares, one, 1, 2)}, want: election.ActionCountShare},
		"it was interrupted before its share":  {key: made, gave: one, counts: []Count{count(one, 1, false, ceremony.AwaitsShares, one, 1, 2)}, want: election.ActionCountShare},
		"its share does not count":             {key: made, gave: one, said: []ceremony.Record{share(2, one)}, counts: []Count{count(one, 1, false, ceremony.AwaitsShares, one, 1, 2)}},
		"a stranger wrote a share for it":      {key: made, said: []ceremony.Record{share(0, two)}, counts: []Count{count(one, 1, false, ceremony.AwaitsShares, one, 2)}, want: election.ActionCountShare},
		"enough named a sum unknown here":      {key: made, counts: []Count{count(one, 1, false, ceremony.AwaitsShares, two, 1, 2)}},
		"a second close after its share":       {key: made, gave: one, said: []ceremony.Record{share(2, one)}, counts: []Count{count(one, 20, false, ceremony.AwaitsShares, two, 2), count(two, 20, true, ceremony.AwaitsShares, two, 2)}},
		"the same with an older copy of its secret": {key: made, said: []ceremony.Record{share(2, one)},
			counts: []Count{count(two, 20, true, ceremony.AwaitsShares, two, 2)}},
		"the same before its share was written": {key: made, gave: one, counts: []Count{count(two, 20, true, ceremony.AwaitsShares, two, 2)}},

		"decrypted without it":            {key: made, counts: decrypted, want: election.ActionCountShare},
		"decrypted with its proof":        {key: made, counts: decrypted, said: []ceremony.Record{share(2, one)}},
		"decrypted before its upgrade":    {key: made, counts: decrypted, said: unproved(one), want: election.ActionCountShare},
		"decrypted, but it gave another":  {key: made, counts: decrypted, said: unproved(two)},
		"decrypted, but void":             {key: made, counts: void},
		"decrypted, but unconfirmed":      {key: made, counts: unconfirmed},
		"the same after it named the sum": {key: made, counts: unconfirmed, said: []ceremony.Record{{Trustee: 2, Says: ceremony.NamedSum{Sum: one}}}, want: election.ActionCountShare},
	} {
		step := Next(&Seen{Key: c.key, Said: &ceremony.Held{Records: c.said}, Counts: c.counts}, &Secret{Trustee: 2, Sum: c.gave})
		if step.Action != c.want {
			t.Errorf("%s: it says %q, want %q", what, step.Action, c.want)
		}
	}
}
