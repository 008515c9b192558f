package inspect

import (
	"fmt"
	"testing"

	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recount"
)

func TestOnlyReceiptsOfTheSubjectDecide(t *testing.T) {
	t.Parallel()
	asked, other := record.ContentID{1}, record.ContentID{2}
	file := func(format string, ballot record.ContentID, dismissed string) File {
		return File{Text: fmt.Sprintf(`{"%s_proof":1,"ballot":"%v","dismissed":%q}`, format, ballot, dismissed), Saved: true}
	}
	type effect struct {
		outcome                  Outcome
		apart, noted, hasReceipt bool
	}

	for name, test := range map[string]struct {
		file  File
		state recount.Presence
		want  effect
	}{
		"own vote":        {file("vote", asked, ""), recount.Present, effect{outcome: Same, hasReceipt: true}},
		"own result":      {file("result", asked, ""), recount.Present, effect{outcome: Same}},
		"lost vote":       {file("vote", asked, ""), recount.Contradicted, effect{outcome: Rewritten, hasReceipt: true}},
		"known loss":      {file("vote", asked, "missing"), recount.Contradicted, effect{outcome: Same, noted: true, hasReceipt: true}},
		"replaced result": {file("result", asked, "missing"), recount.Contradicted, effect{outcome: Rewritten}},
		"other vote":      {file("vote", other, ""), recount.Present, effect{outcome: Same, apart: true}},
		"other loss":      {file("vote", other, ""), recount.Absent, effect{outcome: Same, apart: true}},
		"other file":      {File{Text: file("vote", other, "").Text}, recount.Contradicted, effect{outcome: Same, apart: true, noted: true}},
	} {
		r := &Report{Outcome: Same, Ballots: []Ballot{{id: asked}}}
		r.addReceipt(test.file, test.state, asked)
		if got := (effect{r.Outcome, len(r.Others) > 0, r.Noted, r.Ballots[0].HasReceipt}); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestReceiptsOfVotesNameTheirBallot(t *testing.T) {
	t.Parallel()
	s := electiontest.NewSecret(t, false)
	votes := 0
	for _, e := range s.Network.Entries {
		if scopeOfEntry(e) == (scope{subject: s.Definition.ID, personal: true}) {
			votes++
		}
	}
	if votes < 11 {
		t.Errorf("found %d votes, but 11 are counted", votes)
	}
}
