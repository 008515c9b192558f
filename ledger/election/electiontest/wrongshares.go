package electiontest

import (
	_ "embed"
	"encoding/json"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/sealed/ceremony"
)

// wrongShares holds votes and wrong partial decryptions of their sum, by version of the rules. The
// program that made them is deliberately not published.
//
//go:embed testdata/wrongshares.json
var wrongShares []byte

// WrongShares are partial decryptions in the name of trustee 1 that release 0.2.0 accepts. Each
// carries the share proof of that trustee's honest share.
type WrongShares struct {
	Shifted ceremony.Share // with trustee 2's share, it yields Ana 2, Ben 9
	Garbled ceremony.Share // it yields no totals
}

// NewRigged is like [NewSecret] under rules 3 or 5, with stored votes for which wrong shares are known.
// The true totals are blank 1, Ana 7, Ben 4.
func NewRigged(tb testing.TB, rules int) (*Secret, WrongShares) {
	tb.Helper()
	var all map[int]struct {
		Election         ledger.Hash
		Definition       []byte
		Votes            [][]byte
		Shifted, Garbled []byte
	}
	must(tb, json.Unmarshal(wrongShares, &all))
	stored := all[rules]

	s := openSecret(tb, secretPlan{voters: SecretVoters, rules: rules, defined: stored.Definition})
	if s.Election.Hash() != stored.Election {
		tb.Fatal("the stored shares are for another election: the simulated network, ballot and key must not change")
	}
	for v, vote := range stored.Votes {
		s.cast(v, vote)
	}
	s.vouch()

	honest := s.Share(1, 0, s.Sum())
	wrong := WrongShares{honest, honest}
	wrong.Shifted.Share.Share = stored.Shifted
	wrong.Garbled.Share.Share = stored.Garbled
	return s, wrong
}
