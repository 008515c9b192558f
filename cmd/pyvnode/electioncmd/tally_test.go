package electioncmd

import (
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

func TestCommandsElectNobodyAfterAnAlarm(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	ballot := ballots.BallotQuestion{Ballot: ballottest.Outcomes()[0].Hold(t, e)}
	tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballot}, nil)
	nodetest.Must(t, err)
	tally.Item = &ballots.ItemFacts{}

	for alarms, want := range []string{"elected", "in doubt"} {
		tally.Document.Alarms = make([]election.Alarm, alarms)
		var printed strings.Builder
		nodetest.Must(t, printTally(&printed, tally))

		for _, text := range []string{printed.String(), outcomeSummary(tally)} {
			if !strings.Contains(text, want) || strings.Contains(text, "elected") != (alarms == 0) {
				t.Errorf("with %d alarms, want %q in:\n%s", alarms, want, text)
			}
		}
	}
}
