package ballots_test

import (
	"testing"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
)

// A copy that lacks the partial decryptions must neither confirm a secret result nor call it false.
func TestRecountCertificateOfSecretBallot(t *testing.T) {
	t.Parallel()
	n := newRiggedNode(t, 3)
	check := func(c *ballots.CheckedCertificate, want bool, reason string) {
		t.Helper()
		got, err := ballots.RecountCertificate(t.Context(), n.e, c)
		if got != want || (err != nil) != (reason != "") || (err != nil && nodetest.Reason(err) != reason) {
			t.Errorf("got %v, %v; want %v, %q", got, err, want, reason)
		}
	}

	n.play("anna:shifted")
	check(&ballots.CheckedCertificate{Document: n.tally().Document}, false, "")

	malformed := *n.tally().Document
	malformed.Questions = append(malformed.Questions[:1:1], malformed.Questions...)
	check(&ballots.CheckedCertificate{Document: &malformed}, false, "recount-failed")

	n.play("bert:proved2 settle settle")
	signed := &ballots.CheckedCertificate{Document: n.tally().Document}
	check(signed, true, "")

	n.play("cora:proved3")
	check(signed, true, "contradicted")
}
