package node

import (
	"bytes"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots"
)

func (r *meetingRig) summary(node int) *ballots.Summary {
	r.Helper()
	s, err := ballots.SummaryOf(r.Context(), r.elections(node), ballots.BallotQuestion{Ballot: r.id.String()}, nil)
	must(r, err)
	return s
}

func (r *meetingRig) certify(node int, at string) error {
	_, err := r.elections(node).Act(r.Context(), ballots.Act{Action: election.ActionCertify, Ballot: r.id.String(), At: at}, nil)
	return err
}

// TestPartiesCertifyMeeting lets two of three parties sign a meeting without conferring. The third was
// offline, and comes to the same summary, as does the second verifier.
func TestPartiesCertifyMeeting(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	r := newMeetingRig(t, 3, true)
	r.convene(ballots.BallotDraft{Meeting: new(ballots.DraftMeeting)}, 5, nil)
	r.attend(voterIDs(0, 4), nil)
	r.add(motion("Fee", true))
	item := r.open().Ballot
	r.vote(1, "yes", voterIDs(0, 2)...)
	r.vote(2, "no", voterIDs(2, 4)...)
	r.stop(2)
	r.close()
	r.refused(r.certify(0, ""), "not-closed")
	r.chair(ballots.Chairing{Action: ballots.ChairEnd})
	r.until("the partner signs", func() bool { return r.certify(1, "") == nil })
	tied := r.summary(1)

	// A casting vote changes the summary, so the partner has to sign again.
	r.act(0, ballots.Act{Action: election.ActionDecide, Ballot: item.String(), Decide: &ballots.TieBreak{By: election.ByChair, Order: []string{"yes"}}})
	r.refused(r.certify(0, tied.At.Hash.String()), "incomplete")
	r.until("the office signs", func() bool { return r.certify(0, "") == nil })
	r.refused(r.certify(0, ""), "already")
	if s := r.summary(0); s.Certified() || len(s.Signed) != 1 || s.Digest == tied.Digest {
		t.Errorf("after the decision, %v have signed %v", s.Signed, s.Digest)
	}
	r.until("the partner signs again", func() bool { return r.certify(1, "") == nil })
	r.start(2)
	r.until("the third party has the certificate", func() bool { return r.summary(2).Certified() })

	s := r.summary(2)
	checked, signed, err := election.CheckSummaryCertificate(r.genesis(), s.Certificate)
	must(t, err)
	if len(signed) != 2 || checked.Items[0].Outcome[0].Motion != election.Carried || checked.Items[0].Roll.Unsigned != 4 {
		t.Errorf("%v signed %+v", signed, checked.Items[0])
	}
	var export bytes.Buffer
	_, err = r.nodes[2].host.Reader.ExportEntries(t.Context(), &export, nil)
	must(t, err)
	ledgertest.Verifier(t, r.genesis(), []ledgertest.Case{
		{Name: "summary", Export: export.Bytes(), Summary: s.Bytes},
		{Name: "before the decision", Export: export.Bytes(), Summary: tied.Bytes},
		{Name: "certificate", Certificate: s.Certificate},
	})
}
