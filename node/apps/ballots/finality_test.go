package ballots_test

import (
	"context"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/nodetest"
	"pyvnode/node/services/motions"
)

// TestResultIsFinalOnlyOnceConfirmed gives a node the close, and then the cosigners' entries one by one.
func TestResultIsFinalOnlyOnceConfirmed(t *testing.T) {
	t.Parallel()
	s := electiontest.NewSecret(t, false)
	s.Close()
	all := s.Network.Entries
	closed := len(all)
	for all[closed-1].Header.Kind != election.KindBallot {
		closed--
	}

	s.Network.Entries = all[:closed]
	n := nodeOf(t, s)

	// Two entries back the close. With the third, two cosigners have seen it backed, which confirms it.
	for vouching, want := range []ballots.Finality{ballots.Provisional, ballots.Provisional, ballots.Provisional, ballots.Final} {
		s.Network.Entries = all[:closed+vouching]
		n.take()
		if tally := n.tally(); tally.Phase != election.PhaseClosed || tally.Final != want {
			t.Errorf("after %d entries of cosigners: %s and %s, want closed and %s", vouching, tally.Phase, tally.Final, want)
		}
	}
}

// witness adds a witness entry of the registrar that cites the trustees, and that nobody cites.
func (n *secretNode) witness() {
	n.t.Helper()
	d, err := livecount.Draft(n.t.Context(), n.Network.Genesis, ledger.KindWitness, new(record.Dict), nil)
	nodetest.Must(n.t, err)
	n.Network.PutDraft("registrar", d, "anna", "bert", "cora")
	n.take()
}

func TestSummaryAtAWitnessEntryIsFinal(t *testing.T) {
	t.Parallel()
	n := newRiggedNode(t, 3)
	n.play("anna:proved1 bert:proved2")
	n.Network.Put("anna", "bert") // confirms the registrar's last record
	n.witness()
	witness := n.Network.Entries[len(n.Network.Entries)-1]

	s, err := ballots.SummaryOf(t.Context(), n.e, n.q, nil)
	nodetest.Must(t, err)
	if s.At.Hash != witness.Hash || s.Final != ballots.Final {
		t.Errorf("the summary is %s as of %v, want final as of %v", s.Final, s.At.Hash, witness.Hash)
	}

	_, err = n.e.Act(t.Context(), ballots.Act{Action: election.ActionCertify, Ballot: n.q.Ballot}, nil)
	nodetest.Must(t, err)
}

func TestWitnessEntriesDoNotHideAnUnconfirmedRecord(t *testing.T) {
	t.Parallel()
	n := newRiggedNode(t, 3)
	n.Network.Put("registrar")
	n.witness()
	n.play("anna:proved1")
	n.witness()
	n.q.At = n.Network.Entries[len(n.Network.Entries)-1].Hash.String()

	s, err := ballots.SummaryOf(t.Context(), n.e, n.q, nil)
	nodetest.Must(t, err)
	if !s.Ended || s.Final != ballots.Provisional {
		t.Errorf("ended is %v and the summary is %s, want true and provisional", s.Ended, s.Final)
	}
}

// fixedTally gives the same count for every ballot.
type fixedTally struct {
	ballots.Reader
	tally *ballots.Tally
}

func (f fixedTally) Tally(context.Context, ballots.TallyQuestion, problem.Progress) (*ballots.Tally, error) {
	return f.tally, nil
}

func TestMotionIsCarriedOnlyWithEvidence(t *testing.T) {
	t.Parallel()
	alarms := make([]election.Alarm, 1)
	for name, c := range map[string]struct {
		change func(*ballots.Tally)
		want   books.MotionState
	}{
		"all evidence":  {func(*ballots.Tally) {}, books.MotionCarried},
		"not closed":    {func(t *ballots.Tally) { t.Phase = election.PhaseOpen }, books.MotionPending},
		"not confirmed": {func(t *ballots.Tally) { t.Final = ballots.Provisional }, books.MotionPending},
		"no finality":   {func(t *ballots.Tally) { t.Final = "" }, books.MotionPending},
		"not decrypted": {func(t *ballots.Tally) { t.Sealed = new(ballots.SealedStatus) }, books.MotionPending},
		"an alarm":      {func(t *ballots.Tally) { t.Document.Alarms = alarms }, books.MotionPending},
		"contradicted":  {func(t *ballots.Tally) { t.Decryption = election.DecryptionContradicted }, books.MotionContradicted},
		"a rehearsal":   {func(t *ballots.Tally) { t.Test = true }, books.MotionRehearsal},
		"no quorum":     {func(t *ballots.Tally) { t.Item.Attendance.QuorumMet = false }, books.MotionNoQuorum},
		"stopped":       {func(t *ballots.Tally) { t.Item.Stopped = true }, books.MotionRejected},
		"no outcome":    {func(t *ballots.Tally) { t.Outcomes = nil }, books.MotionRejected},
	} {
		tally := &ballots.Tally{
			Phase:      election.PhaseClosed,
			Final:      ballots.Final,
			Definition: &ballots.BallotDraft{Questions: []ballots.DraftQuestion{{Motion: true}}},
			Document:   new(election.Document),
			Item:       &ballots.ItemFacts{Attendance: ballots.Attendance{QuorumMet: true}},
			Outcomes:   []election.QuestionOutcome{{Motion: election.Carried}},
		}
		c.change(tally)

		found, err := motions.Finder{Ballots: fixedTally{tally: tally}}.Of(t.Context(), "any", nil)
		nodetest.Must(t, err)
		if got := found[0].State; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestResultIsCertifiedOnlyByAQuorum(t *testing.T) {
	t.Parallel()
	for name, remove := range map[string]func(*ballots.BallotStatus, *ballots.Tally){
		"nothing":                 func(*ballots.BallotStatus, *ballots.Tally) {},
		"a signature":             func(s *ballots.BallotStatus, _ *ballots.Tally) { s.Results = s.Results[:1] },
		"a cosigner's signature":  func(s *ballots.BallotStatus, _ *ballots.Tally) { s.Results[0].Counts = false },
		"the same digest":         func(s *ballots.BallotStatus, _ *ballots.Tally) { s.Results[0].Digest[0]++ },
		"the same close":          func(s *ballots.BallotStatus, _ *ballots.Tally) { s.Results[0].Of[0]++ },
		"cosigners":               func(s *ballots.BallotStatus, _ *ballots.Tally) { *s = ballots.BallotStatus{} },
		"a count":                 func(_ *ballots.BallotStatus, t *ballots.Tally) { *t = ballots.Tally{} },
		"totals that may be true": func(_ *ballots.BallotStatus, t *ballots.Tally) { t.Decryption = election.DecryptionContradicted },
	} {
		signed := ballots.StatedResult{Counts: true, Of: ledger.Hash{1}, Digest: ledger.Hash{2}}
		status := &ballots.BallotStatus{Quorum: 2, Results: []ballots.StatedResult{signed, signed}}
		tally := &ballots.Tally{Document: &election.Document{Domain: signed.Of}, Digest: signed.Digest}
		remove(status, tally)
		if got := status.Certifies(tally); got != (name == "nothing") {
			t.Errorf("without %s: certified is %v", name, got)
		}
	}
}
