package ballottest

import (
	"fmt"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

// DefineUnchecked writes a ballot that today's checks would refuse, as an earlier release could.
// Change edits the draft's definition first. It returns the ballot's ID.
func DefineUnchecked(t *testing.T, w records.Writer, own ledger.Origin, d *ballots.BallotDraft, change func(*election.Definition)) string {
	t.Helper()
	def, err := d.Definition(own, nil)
	nodetest.Must(t, err)
	def.Version = election.StatutesRulesVersion
	change(def)
	payload, err := def.Payload()
	nodetest.Must(t, err)
	out, err := w.WriteOne(t.Context(), records.Make(t.Context(), w.Genesis(), records.ToMake{Kind: election.KindBallot, Payload: payload}))
	nodetest.Must(t, err)
	return out.ContentID.String()
}

// DeskVoter is a voter of [VoteAtDesk].
type DeskVoter struct {
	Choice string // empty if the voter does not vote
	Weight int64
	Late   bool // registered after the opening
}

// VoteAtDesk registers voters at this node's desk, opens the ballot, and casts their votes.
func VoteAtDesk(t *testing.T, e ballots.Elections, ballot string, voters ...DeskVoter) {
	t.Helper()
	register := func(late bool) {
		for i, v := range voters {
			if v.Late == late {
				in := &ballots.Registering{VoterID: fmt.Sprint("v", i), Weight: v.Weight, Commit: Commitment, Desk: "this"}
				Act(t, e, ballots.Act{Action: election.ActionRegister, Ballot: ballot, Register: in})
			}
		}
	}
	Act(t, e, ballots.Act{Action: election.ActionServe, Ballot: ballot})
	register(false)
	Act(t, e, ballots.Act{Action: election.ActionOpen, Ballot: ballot, AcceptRisk: true})
	register(true)
	for i, v := range voters {
		if v.Choice != "" {
			Act(t, e, ballots.Act{Action: election.ActionCast, Ballot: ballot, Voter: fmt.Sprint("v", i), Chosen: []string{v.Choice}})
		}
	}
}

// Choosing returns one voter for each choice.
func Choosing(choices ...string) (voters []DeskVoter) {
	for _, choice := range choices {
		voters = append(voters, DeskVoter{Choice: choice})
	}
	return voters
}
