package ballots

import (
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
)

func TestRules4NeedQuorumAndTrustees(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol")))
	for _, c := range []struct {
		upgraded, trustee string
		ok                bool
	}{{"bob", "alice", true}, {"bob", "bob", true}, {"bob", "carol", false}, {"nobody", "alice", false}} {
		supports := func(o ledger.Origin) (counts, known bool) { return o == ledgertest.Origin(c.upgraded), true }
		d := &election.Definition{Registrar: ledgertest.Origin("alice"),
			Sealed: &election.Sealed{Trustees: []ledger.Origin{ledgertest.Origin(c.trustee)}, Threshold: 1}}
		if err := checkRules4(supports, g, d); (err == nil) != c.ok || err != nil && !strings.Contains(err.Error(), "version 4") {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
