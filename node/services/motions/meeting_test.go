package motions_test

import (
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/services/motions"
)

// TestItemsOfAMeeting checks that a carried item authorises a payment while the meeting goes on, and
// that its amendment, its abandoned first vote and an item without a quorum do not.
func TestItemsOfAMeeting(t *testing.T) {
	t.Parallel()
	s := newSociety(t)
	votes := ballots.NewElections(s.node.Reader, ballots.ElectionOptions{Writer: s.node.Writer, Venue: ballots.NewVenue(t.TempDir())})
	meetings := ballots.MeetingsOf(votes)
	ballottest.Act(t, votes, ballots.Act{Action: election.ActionDefine, Draft: &ballots.BallotDraft{Title: "AGM", Meeting: &ballots.DraftMeeting{Recorded: true, Quorum: 2}}})
	for _, id := range []string{"v0", "v1"} {
		in := &ballots.Registering{VoterID: id, Commit: id, Card: election.CardKeyOf(ledgertest.Key(id)).String()}
		ballottest.Act(t, votes, ballots.Act{Action: election.ActionRegister, Ballot: "AGM", Register: in})
	}
	ballottest.Act(t, votes, ballots.Act{Action: election.ActionOpen, Ballot: "AGM"})
	attend := func(in, out []string) {
		_, err := meetings.Attend(t.Context(), ballots.Attending{Meeting: "AGM", In: in, Out: out}, nil)
		nodetest.Must(t, err)
	}
	chair := func(c ballots.Chairing) *ballots.MeetingStatus {
		c.Meeting = "AGM"
		status, err := meetings.Chair(t.Context(), c, nil)
		nodetest.Must(t, err)
		return status
	}
	// open opens the next item, in which v0 votes yes, and returns its ballot.
	open := func(withoutQuorum bool) string {
		item := chair(ballots.Chairing{Action: ballots.ChairOpen, WithoutQuorum: withoutQuorum}).Item.Ballot
		counts := livetally.New(s.node.S, livecount.New(s.node.S, s.node.Own), s.node.Own)
		def, err := counts.Definition(t.Context(), item)
		nodetest.Must(t, err)
		regs, err := counts.Find(t.Context(), item, "v0")
		nodetest.Must(t, err)
		paper := casting.Paper{Genesis: s.node.Genesis(), Definition: def, Registration: regs[0].Registration}
		vote, _, err := paper.Next(ledgertest.Key("v0"), election.ActionCast, election.Choices{"q1": {"yes"}}, "", time.Now())
		nodetest.Must(t, err)
		nodetest.Must(t, vote.Sign(ledgertest.Key("v0")))
		payload, err := vote.Payload(def, paper.Registration)
		nodetest.Must(t, err)
		_, err = s.node.Writer.WriteOne(t.Context(), records.Make(t.Context(), s.node.Genesis(), records.ToMake{Kind: election.KindVote, Payload: payload}))
		nodetest.Must(t, err)
		return item.String()
	}
	for _, title := range []string{"Roof", "Van"} {
		chair(ballots.Chairing{Action: ballots.ChairAdd, Drafts: []ballots.BallotDraft{{Title: title, Recorded: true, Questions: []ballots.DraftQuestion{{Text: "Spend £900", Amount: "900 GBP", Motion: true}}}}})
	}
	attend([]string{"v0", "v1"}, nil)
	abandoned := open(false)
	chair(ballots.Chairing{Action: ballots.ChairAmend, Item: "1", Text: "Spend £700", Amount: "700 GBP"})
	amendment := open(false)
	chair(ballots.Chairing{Action: ballots.ChairClose})
	amended := open(false)
	chair(ballots.Chairing{Action: ballots.ChairClose})
	attend(nil, []string{"v1"})
	inquorate := open(true)
	chair(ballots.Chairing{Action: ballots.ChairClose})

	for item, want := range map[string]string{abandoned: "was not carried", amendment: "only amends", inquorate: "without a quorum"} {
		if _, err := s.act("Main", pay("", "1", item)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
	offered, err := motions.Finder{Ballots: votes}.Carried(t.Context())
	if err != nil || len(offered) != 1 || offered[0].Ballot.String() != amended {
		t.Fatalf("offered %+v, %v", offered, err)
	}
	s.must("Main", pay("tiles", "800", offered[0].Name()))
	if got := s.findings(); got != "Motion 1, as amended carried [{GBP/2 700.00 800.00 }]; tiles over-motion" {
		t.Error(got)
	}
}
