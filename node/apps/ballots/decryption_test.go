package ballots_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// riggedNode holds a closed ballot whose true totals are 7:4.
type riggedNode struct {
	*secretNode
	shares map[string]ceremony.Share
}

func newRiggedNode(t *testing.T, rules int) *riggedNode {
	t.Helper()
	s, wrong := electiontest.NewRigged(t, rules)
	s.Close()
	shares := map[string]ceremony.Share{"shifted": wrong.Shifted, "garbled": wrong.Garbled}
	for number := 1; number <= 3; number++ {
		share := s.Share(number, 0, s.Sum())
		shares[fmt.Sprint("proved", number)] = share
		share.Proof = nil
		shares[fmt.Sprint("bare", number)] = share
	}
	return &riggedNode{nodeOf(t, s), shares}
}

// play takes steps, each of which is "settle" or PARTY:SHARE. The node counts after each, as a running
// one would.
func (n *riggedNode) play(steps string) {
	n.t.Helper()
	for step := range strings.FieldsSeq(steps) {
		if party, share, ok := strings.Cut(step, ":"); ok {
			n.Publish(party, n.shares[share])
		} else {
			n.Settle()
		}
		n.take()
		n.tally()
	}
}

// totalsOf describes the totals of a tally and their state.
func totalsOf(t *ballots.Tally) string {
	options := t.Document.Questions[0].All.Options
	if options == nil {
		return "waits" + string(t.Decryption)
	}
	return fmt.Sprintf("%d:%d %s", options[0].Number, options[1].Number, t.Decryption)
}

func TestDecryptionStates(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for _, c := range []struct{ name, steps, rules3, rules5 string }{
		{"honest", "anna:proved1 bert:proved2", "7:4 proved", "7:4 proved"},
		{"one proof", "anna:bare1 bert:proved2 settle", "7:4 unproved", "waits"},
		{"late proofs", "anna:bare1 bert:bare2 settle anna:proved1 cora:proved3", "7:4 proved", "7:4 proved"},
		{"copy without the proof", "registrar:bare1 anna:proved1 bert:proved2", "7:4 proved", "7:4 proved"},
		{"shifted", "anna:shifted bert:proved2 settle", "2:9 unproved", "waits"},
		{"shifted and exposed", "anna:shifted bert:proved2 settle cora:proved3", "2:9 contradicted", "7:4 proved"},
		{"shifted after settlement", "bert:bare2 cora:bare3 settle anna:shifted", "7:4 unproved", "waits"},
		{"garbled before settlement", "bert:bare2 cora:bare3 anna:garbled", "waits", "waits"},
		{"garbled and outvoted", "anna:garbled bert:proved2 settle cora:proved3", "7:4 proved", "7:4 proved"},
		{"altered copy", "anna:bare1 registrar:garbled bert:bare2 settle", "7:4 unproved", "waits"},
		{"altered copy after settlement", "anna:bare1 bert:bare2 settle registrar:garbled", "7:4 unproved", "waits"},
		{"shifted after proofs settled it", "registrar:garbled bert:proved2 registrar:proved3 settle anna:shifted settle", "7:4 proved", "7:4 proved"},
	} {
		for rules, want := range map[int]string{3: c.rules3, 5: c.rules5} {
			t.Run(fmt.Sprint(c.name, " under rules ", rules), func(t *testing.T) {
				t.Parallel()
				n := newRiggedNode(t, rules)
				n.play(c.steps)
				running := n.tally()
				if got := totalsOf(running); got != want {
					t.Errorf("got %s, want %s", got, want)
				}

				n.e = ballottest.Elections(n.node)
				if restarted := n.tally(); totalsOf(restarted) != want || restarted.Digest != running.Digest {
					t.Errorf("after a restart: %s, with the document %s instead of %s", totalsOf(restarted), restarted.Bytes, running.Bytes)
				}
			})
		}
	}
}

// exported returns the archive with its proofs, for which the Python verifier should give a reason.
func (n *secretNode) exported(reason string) ledgertest.Case {
	n.t.Helper()
	var archive bytes.Buffer
	nodetest.Must(n.t, ballots.WriteArchive(n.t.Context(), n.e, n.q, nil, &archive))
	proofs, err := ballots.ProofsOf(n.t.Context(), n.e, n.q, nil)
	nodetest.Must(n.t, err)
	return ledgertest.Case{Name: "export " + reason, Reason: reason, Archive: archive.Bytes(), Proofs: proofs}
}

// reports checks the state and the warning in the tally, the status, the list and the summary.
func (n *secretNode) reports(state election.Decryption, warning string) {
	n.t.Helper()
	tally, status := n.tally(), statusOf(n.t, n.e, "Board")
	list, err := n.e.List(n.t.Context(), ballots.ListBallots{}, nil)
	nodetest.Must(n.t, err)
	summary, err := ballots.SummaryOf(n.t.Context(), n.e, n.q, nil)
	nodetest.Must(n.t, err)

	recounted := recountOf(n.t, n.node.Reader).Ballots
	if failed := len(recounted[0].Failures) > 0; failed != (state == election.DecryptionContradicted) {
		n.t.Errorf("with %s totals, the recount fails with %q", state, recounted[0].Failures)
	}

	for i, got := range []election.Decryption{tally.Decryption, status.Decryption, list[0].Decryption, summary.Decryption} {
		if got != state {
			n.t.Errorf("report %d says %q, want %q", i, got, state)
		}
	}
	for i, got := range [][]string{tally.Warnings, status.Warnings, summary.Items[0].Tally.Warnings, recounted[0].Warnings} {
		if !strings.Contains(strings.Join(got, "\n"), warning) {
			n.t.Errorf("report %d warns %q, want %q", i, got, warning)
		}
	}
}

func TestLateProofContradictsResult(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	n := newRiggedNode(t, 3)
	n.play("anna:shifted bert:proved2 settle settle")
	n.reports(election.DecryptionUnproved, "no proof from Anna's club, Cora's church")
	for _, action := range []election.Action{election.ActionResult, election.ActionCertify} {
		plan := ballottest.Act(t, n.e, ballots.Act{Action: action, Ballot: "Board", DryRun: true})
		if !strings.Contains(string(plan.Payload), `"decryption":"unproved"`) || !strings.Contains(fmt.Sprint(plan.Warnings), "unproved") {
			t.Errorf("%s writes %s, and warns %q", action, plan.Payload, plan.Warnings)
		}
	}
	before, unproved := n.tally(), n.exported("unproved")
	n.Sign(&election.ResultClaim{At: *before.Document.Close, Digest: before.Digest})

	n.play("cora:proved3")
	n.reports(election.DecryptionContradicted, `"Ana" 7, "Ben" 4, blank 1`)
	contradicted := n.exported("contradicted")
	if n.tally().Digest != before.Digest || !bytes.Equal(contradicted.Archive, unproved.Archive) {
		t.Error("a late proof changed the result document or the archive")
	}
	for _, action := range []election.Action{election.ActionResult, election.ActionCertify} {
		refused(t, n.e, ballots.Act{Action: action, Ballot: "Board"}, "contradicted", "trustees' proofs")
	}
	if _, err := n.e.Certificate(t.Context(), n.q, nil); nodetest.Reason(err) != "contradicted" {
		t.Errorf("asking for the certificate: %v", err)
	}
	ledgertest.Verifier(t, n.Network.Genesis, []ledgertest.Case{unproved, contradicted})
}

func TestWrongShareIsBlamedOnItsLog(t *testing.T) {
	t.Parallel()
	n := newRiggedNode(t, 5)
	n.play("cora:garbled anna:proved1 bert:proved2")
	if all := n.tally().Sealed.Trustees; all[0].Problem != "" || !strings.Contains(all[2].Problem, "invalid share proof") {
		t.Errorf("the trustees are %+v", all)
	}
}

func TestCertificateStatesDecryption(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for _, c := range []struct {
		rules        int
		signed, want election.Decryption
	}{
		{3, "", election.DecryptionUnproved},
		{3, election.DecryptionProved, election.DecryptionProved},
		{5, "", election.DecryptionProved},
	} {
		n := newRiggedNode(t, c.rules)
		n.play("anna:proved1 bert:proved2")
		tally := n.tally()
		n.Sign(&election.ResultClaim{At: *tally.Document.Close, Digest: tally.Digest, Decryption: c.signed})
		n.take()
		certificate, err := n.e.Certificate(t.Context(), n.q, nil)
		nodetest.Must(t, err)

		if got, err := election.CertifiedDecryption(n.Network.Genesis, certificate.Bytes); got != c.want || err != nil {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
		ledgertest.Verifier(t, n.Network.Genesis, []ledgertest.Case{
			{Name: fmt.Sprint(c), Certificate: certificate.Bytes, Unproved: c.want == election.DecryptionUnproved},
		})
	}
}
