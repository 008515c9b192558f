package electiontest

import (
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// Trustees simulates the trustees of a sealed ballot. Their secrets derive from their numbers, so
// the key is always the same. The variant arguments produce different records for that key.
type Trustees struct {
	Ballot   *ceremony.Ballot
	Offers   []sealed.Offer // variant 0, like Deals
	Deals    []sealed.Deal
	Election *sealed.Election

	tb  testing.TB
	all []*sealed.Trustee
}

// NewTrustees returns the trustees of a ballot.
func NewTrustees(tb testing.TB, d *election.Definition, network ledger.Hash) *Trustees {
	tb.Helper()
	t := &Trustees{Ballot: d.Ceremony(network), tb: tb}
	for i := range t.Ballot.Trustees {
		trustee, err := sealed.NewTrustee(t.Ballot.Ceremony, i+1, sealed.TrusteeSeed{byte(i + 1)})
		must(tb, err)
		t.all = append(t.all, trustee)
	}
	for i := range t.all {
		t.Offers = append(t.Offers, t.Offer(i+1, 0).Offer)
	}
	for i := range t.all {
		t.Deals = append(t.Deals, t.Deal(i+1, 0, nil, t.Offers).Deal)
	}
	key, err := t.Ballot.NewKey(t.Offers, t.Deals)
	must(tb, err)
	t.Election, err = sealed.NewElection(network, d.ID, t.Ballot.Title, t.Ballot.Questions, key.Public())
	must(tb, err)
	return t
}

// Offer returns a trustee's first DKG message.
func (t *Trustees) Offer(number int, variant uint64) ceremony.Offer {
	t.tb.Helper()
	o, err := t.all[number-1].Offer(ledgertest.NewRand(variant))
	must(t.tb, err)
	return ceremony.Offer{Offer: *o}
}

// Deal returns a trustee's response to the offers, which have the given record IDs.
func (t *Trustees) Deal(number int, variant uint64, records []record.ContentID, offers []sealed.Offer) ceremony.Deal {
	t.tb.Helper()
	d, err := t.all[number-1].Deal(offers, ledgertest.NewRand(variant))
	must(t.tb, err)
	return ceremony.Deal{Offers: records, Deal: *d}
}

// Ready returns a trustee's response to the deals, which have the given record IDs.
func (t *Trustees) Ready(number int, variant uint64, records []record.ContentID, offers []sealed.Offer, deals []sealed.Deal) ceremony.Ready {
	t.tb.Helper()
	key, complaint, err := t.all[number-1].Ready(offers, deals, ledgertest.NewRand(variant))
	must(t.tb, err)
	if complaint != nil {
		t.tb.Fatalf("trustee %d complains about %d", number, complaint.Dealer)
	}
	return ceremony.Ready{Deals: records, Key: *key, Election: t.Election.Hash()}
}

// MakeKey runs the DKG, calling say to write each trustee record. It returns the key reference for
// the ballot's opening.
func (t *Trustees) MakeKey(say func(trustee int, says ceremony.Statement) record.ContentID) *election.OpenKey {
	t.tb.Helper()
	var offers, deals []record.ContentID
	key := &election.OpenKey{Election: t.Election.Hash()}
	for i := range t.all {
		offers = append(offers, say(i+1, ceremony.Offer{Offer: t.Offers[i]}))
	}
	for i := range t.all {
		deals = append(deals, say(i+1, ceremony.Deal{Offers: offers, Deal: t.Deals[i]}))
	}
	for i := range t.all {
		key.Ready = append(key.Ready, say(i+1, t.Ready(i+1, 0, deals, t.Offers, t.Deals)))
	}
	return key
}

// Share returns a trustee's partial decryption of a sum.
func (t *Trustees) Share(number int, variant uint64, sum *sealed.Sum) ceremony.Share {
	t.tb.Helper()
	s, err := t.all[number-1].Share(t.Offers, t.Deals, sum, ledgertest.NewRand(variant))
	must(t.tb, err)
	return ceremony.Share{Sum: sum.Hash(), Share: *s}
}
