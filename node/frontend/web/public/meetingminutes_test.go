package public

import (
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
)

func TestMinutesSayQuorateOnlyIfEveryVoteWas(t *testing.T) {
	t.Parallel()
	met := election.ItemSummary{Attendance: &election.Attendance{QuorumMet: true}}
	missed := election.ItemSummary{Attendance: new(election.Attendance)}
	for name, items := range map[string][]election.ItemSummary{
		"all":        {met, met},
		"one missed": {met, missed},
		"no votes":   nil,
	} {
		m := meetingMinutes{Summary: &ballots.Summary{Document: &election.Summary{Items: items}}}
		if got := m.AlwaysQuorate(); got != (name == "all") {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
