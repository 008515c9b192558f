package published_test

import (
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/frontend/web/published"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

func TestNoWinnerIsHighlightedAfterAnAlarm(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	ballot := ballots.BallotQuestion{Ballot: ballottest.Outcomes()[0].Hold(t, e)}
	tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballot}, nil)
	nodetest.Must(t, err)

	for alarms, want := range []bool{true, false} {
		tally.Document.Alarms = make([]election.Alarm, alarms)
		q := published.Questions(tally)[0]
		green := q.Announced[0].Tone == sentence.Good
		if tagged := q.Options[0].Elected; green != want || tagged != want {
			t.Errorf("with %d alarms: green headline %v, tag %v; want %v", alarms, green, tagged, want)
		}
		if doubted := q.Announced[0].Key == "announce.in-doubt"; doubted == want {
			t.Errorf("with %d alarms, the headline is %s", alarms, q.Announced[0].Key)
		}
	}
}
