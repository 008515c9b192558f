package ballottest

import (
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/node/apps/ballots"
)

// Outcome is a vote of [OutcomeVoters] members that ends in one kind of outcome.
type Outcome struct {
	Name     string
	Question ballots.DraftQuestion
	Votes    []string          // option IDs; the other members do not vote
	Decide   *ballots.TieBreak // nil if no tie is settled
	Says     []string          // the sentences that every output must have, once each
}

// OutcomeVoters is the number of members in every [Outcome].
const OutcomeVoters = 3

// Outcomes returns every kind of outcome.
func Outcomes() []Outcome {
	candidates := []ballots.DraftOption{{Label: "Ana"}, {Label: "Ben"}, {Label: "Cy"}}
	mostVote := &ballots.DraftThreshold{Of: election.OfRegistered, More: [2]int64{1, 2}}
	oneSeat := ballots.DraftQuestion{Options: candidates}
	twoSeats := ballots.DraftQuestion{Options: candidates, Seats: 2}
	ranking := ballots.DraftQuestion{Options: candidates, Rule: ranked.InstantRunoff}
	motion := ballots.DraftQuestion{Motion: true}
	decide := func(by election.DecidedBy, order ...string) *ballots.TieBreak {
		return &ballots.TieBreak{Question: "q1", By: by, Order: order}
	}

	return []Outcome{
		{"winner", oneSeat, []string{"ana", "ana", "ben"}, nil, []string{"Ana is elected."}},
		{"two winners", twoSeats, []string{"ana", "ana", "ben"}, nil, []string{"Ana and Ben are elected."}},
		{"unfilled seat", twoSeats, []string{"ana"}, nil, []string{"Ana is elected.", "One seat is not filled."}},
		{"tie", oneSeat, []string{"ana", "ben"}, nil, []string{"Ana and Ben are tied."}},
		{"tie of three", twoSeats, []string{"ana", "ben", "cy"}, nil, []string{"Ana, Ben and Cy are tied."}},
		{
			"lot", oneSeat, []string{"ana", "ben"}, decide(election.ByLot, "ben"),
			[]string{"Ben is elected.", "The tie was settled by lot."},
		},
		{"run-off", oneSeat, []string{"ana", "ben"}, decide(election.ByRunOff), []string{"Ana and Ben go to a run-off."}},
		{
			"no majority", ballots.DraftQuestion{Options: candidates, Threshold: mostVote}, []string{"ana", "ben"}, nil,
			[]string{"Nobody is elected."},
		},
		{"no votes", oneSeat, nil, nil, []string{"Nobody is elected.", "There are no valid votes."}},
		{
			"low turnout", ballots.DraftQuestion{Options: candidates, Turnout: mostVote}, []string{"ana"}, nil,
			[]string{"Nobody is elected.", "Too few people voted."},
		},
		{"ranked winner", ranking, []string{"ana", "ana", "ben"}, nil, []string{"Ana is elected."}},
		{
			"ranked tie", ranking, []string{"ana", "ben"}, nil,
			[]string{"Ana and Ben are tied.", "The count cannot go on until the tie is settled."},
		},
		{"carried", motion, []string{"yes", "yes", "no"}, nil, []string{"The motion is carried."}},
		{"rejected", motion, []string{"no"}, nil, []string{"The motion is not carried."}},
		{
			"tied motion", motion, []string{"yes", "no"}, nil,
			[]string{"The motion is not carried.", "The votes for and against are equal."},
		},
		{
			"casting vote", motion, []string{"yes", "no"}, decide(election.ByChair, "yes"),
			[]string{"The motion is carried.", "The chair’s casting vote settled the tie."},
		},
	}
}

// Hold holds the vote at this node's desk, counts it, and returns its ID.
func (o Outcome) Hold(t *testing.T, e ballots.Elections) string {
	t.Helper()
	draft := &ballots.BallotDraft{Title: o.Name, Recorded: true, Desks: []string{"this"}, Questions: []ballots.DraftQuestion{o.Question}}
	ballot := Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID.String()

	voters := make([]DeskVoter, max(OutcomeVoters, len(o.Votes)))
	copy(voters, Choosing(o.Votes...))
	VoteAtDesk(t, e, ballot, voters...)
	Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: ballot})
	Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: ballot})
	if o.Decide != nil {
		Act(t, e, ballots.Act{Action: election.ActionDecide, Ballot: ballot, Decide: o.Decide})
	}
	return ballot
}
