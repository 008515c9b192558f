package trustee_test

import (
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/nodetest/ballottest"
)

// withoutProof makes a node publish one share without a proof, as release 0.2.0 does.
func withoutProof() func(ceremony.Statement) ceremony.Statement {
	given := false
	return func(says ceremony.Statement) ceremony.Statement {
		share, ok := says.(ceremony.Share)
		if !ok {
			return says
		}
		if given {
			return nil
		}
		given = true
		share.Proof = nil
		return share
	}
}

func TestUpgradedTrusteeProvesEarlierCount(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, "anna", "bert")
		anna, bert := w.parties[0], w.parties[1]
		bert.lies = withoutProof()
		withOlderRules := draft("anna", "bert")
		withOlderRules.Sealed.Threshold = 2
		writer := admission.NewWriter(w.g, intake.SubmitTo(anna.node.Submit), authority.Operator())
		w.ballot = ballottest.DefineUnchecked(t, writer, anna.own, withOlderRules, func(*election.Definition) {})
		w.pass(10 * time.Second)
		anna.accept()
		bert.accept()
		w.pass(time.Minute)
		w.vote(10, true)
		if s := anna.status(); s.Decryption != election.DecryptionUnproved {
			t.Fatalf("before the upgrade, the decryption is %q", s.Decryption)
		}

		share, err := ballots.KeyPartOf(bert.status(), trustee.In(bert.dir))
		w.must(err)
		if err := share.Forget(t.Context(), false); err == nil {
			t.Error("a key share was destroyed before its proof was published")
		}

		bert.stop()
		bert.lies = nil
		bert.start(false)
		w.pass(time.Minute)
		if s := anna.status(); s.Decryption != election.DecryptionProved {
			t.Errorf("after the upgrade, the decryption is %q", s.Decryption)
		}

		bert.restart()
		w.pass(time.Minute)
		bert.wantsSaid("key-offer", "key-deal", "key-ready", "count-sum", "count-share", "count-share")
	})
}
