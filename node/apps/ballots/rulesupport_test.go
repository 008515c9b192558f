package ballots

import (
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/core/records"
)

func TestNewRulesNeedQuorumAndTrustees(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol")))
	for _, c := range []struct {
		upgraded, trustee string
		ok                bool
	}{{"bob", "alice", true}, {"bob", "bob", true}, {"bob", "carol", false}, {"nobody", "alice", false}} {
		supports := func(o ledger.Origin) (counts, known bool) { return o == ledgertest.Origin(c.upgraded), true }
		d := &election.Definition{Registrar: ledgertest.Origin("alice"),
			Sealed: &election.Sealed{Trustees: []ledger.Origin{ledgertest.Origin(c.trustee)}, Threshold: 1}}
		rules := RuleSupport(func(int) records.Counts { return supports })
		if lacking := rules.lacking(election.ProofRulesVersion, g, d); (len(lacking) == 0) != c.ok {
			t.Errorf("%+v: %v", c, lacking)
		}
	}
}
