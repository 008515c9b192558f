package announce_test

import (
	"strings"
	"testing"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/locale/localetest"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

func inEnglish(t *testing.T, sentences []announce.Sentence) string {
	t.Helper()
	texts, err := locale.Read(sentence.Files)
	nodetest.Must(t, err)
	return sentence.Plain(texts.In(language.English), sentences)
}

func TestLanguages(t *testing.T) {
	t.Parallel()
	localetest.Complete(t, localetest.Messages(t, sentence.Files, "texts/*.en.json"), sentence.Files)
}

func TestOnlyAnAutomaticEndIsPromised(t *testing.T) {
	t.Parallel()
	const future, past = "2099-01-18T11:00:00Z", "2020-01-18T11:00:00Z"
	for _, c := range []struct {
		closes          string
		autoclose, held bool
		want            string
	}{
		{"", false, false, ""},
		{future, true, false, "Voting closes on 18 January 2099, 20:00 Asia/Tokyo."},
		{future, false, false, "Please vote by 18 January 2099, 20:00 Asia/Tokyo. Voting stays open until the organiser closes it."},
		{past, false, false, "The deadline has passed (18 January 2020, 20:00 Asia/Tokyo), and members can still vote."},
		{past, true, false, "Voting closed at the deadline, on 18 January 2020, 20:00 Asia/Tokyo. The count starts"},
		{past, true, true, "Voting has been on hold since the deadline, on 18 January 2020, 20:00 Asia/Tokyo. Members could not vote"},
	} {
		b := &ballots.BallotStatus{
			Phase:       election.PhaseOpen,
			Definition:  &ballots.BallotDraft{Closes: c.closes, Autoclose: &c.autoclose, Zone: "Asia/Tokyo"},
			ClosingHeld: c.held,
		}
		if got := inEnglish(t, announce.Deadline(b)); !strings.HasPrefix(got, c.want) || (c.want == "" && got != "") {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestReplacedCardsAreNamedOnce(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	options := []ballots.DraftOption{{Label: "Ana"}, {Label: "Ben"}}
	draft := &ballots.BallotDraft{Title: "Board", Recorded: true, Questions: []ballots.DraftQuestion{{Text: "Chair", Options: options}, {Text: "Roof", Motion: true}}}
	act := func(action election.Action, register *ballots.Registering) {
		ballottest.Act(t, e, ballots.Act{Action: action, Ballot: draft.Title, Register: register})
	}
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: draft})
	for _, voter := range []string{"v1", "v2"} {
		act(election.ActionRegister, &ballots.Registering{VoterID: voter, Commit: ballottest.Commitment, NewCard: true})
	}
	act(election.ActionOpen, nil)
	for _, voter := range []string{"v1", "v2"} {
		act(election.ActionRegister, &ballots.Registering{Replaces: voter, NewCard: true})
	}
	act(election.ActionClosing, nil)
	act(election.ActionClose, nil)

	tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: draft.Title}}, nil)
	nodetest.Must(t, err)
	caveats := announce.Caveats(tally)
	if len(caveats) != 1 {
		t.Fatalf("caveats = %v, want one", caveats)
	}
	if got := inEnglish(t, caveats[0].Text); got != "Two members got a replacement card." {
		t.Errorf("the caveat is %q", got)
	}
	if got := inEnglish(t, caveats[0].Details); !strings.Contains(got, "It concerns Ana, Ben and Roof.") {
		t.Errorf("its details are %q", got)
	}
}
