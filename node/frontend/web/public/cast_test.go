package public

import (
	"encoding/json"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots/casting"
)

// TestSecretPaper: of a secret ballot the page gets what it needs to check the key, in bytes that others signed, and of the
// card's votes the trackers.
func TestSecretPaper(t *testing.T) {
	t.Parallel()
	net := ledgertest.NewNetwork(t, ledgertest.Genesis(t, ledgertest.Doc("a", "b")))
	d := &election.Definition{ID: record.ContentID{1}, Title: "\u202eBoard", Voters: election.ByCard,
		Questions: []election.Question{{ID: "q", Text: "Who?", Max: 1, Options: []election.Option{{ID: "a", Label: "Ana"}, {ID: "b", Label: "Ben"}}}},
		Sealed:    &election.Sealed{Trustees: []ledger.Origin{ledgertest.Origin("a"), ledgertest.Origin("b")}, Threshold: 2}}
	e := electiontest.NewTrustees(t, d, net.Genesis.Network()).Election
	card := ledgertest.Key("card")
	vote, _, err := e.Encrypt(card, 1, [][]bool{{true, false}}, ledgertest.NewRand(1))
	if err != nil {
		t.Fatal(err)
	}
	p := &casting.Paper{
		Genesis: net.Genesis, Definition: d, Defined: net.Put("a"), Open: true, Key: &casting.Key{Election: e, Ready: []*ledger.Entry{net.Put("a"), net.Put("b")}},
		Registration: &election.Registration{ID: record.ContentID{2}, Weight: 1, Card: election.CardKeyOf(card)},
		Known:        []casting.Known{{Statement: election.Statement{Action: election.ActionUncast, N: 2}}, {Statement: election.Statement{Action: election.ActionCast, N: 1, Sealed: vote}}},
	}
	raw, err := json.Marshal(cardPaperOf(p))
	if err != nil {
		t.Fatal(err)
	}
	var got struct {
		Entry    []byte `json:"definition_entry"`
		Election string
		Ready    [][]byte
		Known    []struct {
			Sealed  []byte
			Tracker string
		}
	}
	if err := json.Unmarshal(raw, &got); err != nil {
		t.Fatal(err)
	}
	tracker, err := e.Tracker(sealed.Point(p.Registration.Card), vote)
	if err != nil || got.Election != string(e.Document()) || got.Known[1].Tracker != tracker || got.Known[0].Tracker != "" || !slices.Equal(got.Known[1].Sealed, vote) {
		t.Errorf("%s, %v", raw, err)
	}
	for i, entry := range append([]*ledger.Entry{p.Defined}, p.Key.Ready...) {
		if read, err := ledger.DecodeEntry(append([][]byte{got.Entry}, got.Ready...)[i]); err != nil || read.Hash != entry.Hash {
			t.Errorf("entry %d: %v, %v", i, read, err)
		}
	}
	d.Sealed, p.Key = nil, nil
	if open := paperOf(p); open.DefinitionEntry == nil || open.Ready != nil || open.Election != "" {
		t.Errorf("an open ballot: %+v", open)
	}
}
