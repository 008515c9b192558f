package electioncmd

import (
	"strings"
	"testing"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
)

func TestStatusSaysThatAnEarlierItemNeedsApproval(t *testing.T) {
	t.Parallel()
	item := &ballots.AgendaItem{
		Draft:         &ballots.BallotDraft{Title: "Chair"},
		Ballot:        new(record.ContentID),
		Phase:         ballots.ItemCounting,
		NeedsApproval: true,
	}
	if text := itemText(new(ballots.MeetingStatus), item); !strings.Contains(text, "election trustee count") {
		t.Errorf("the item is described as %q", text)
	}
}
