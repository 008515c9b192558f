package intake_test

import (
	"slices"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// The raw records go in one stream, so the earlier ones are not durable when a withdrawal is admitted.
func TestRawWithdrawalsLeaveTheBallotCountable(t *testing.T) {
	t.Parallel()
	n := newOffice(t, ledgertest.Genesis(t, ledgertest.Doc("alice")))
	draft := ballottest.Roof()
	draft.Proxies = 1
	ballot := ballottest.Act(t, n.elections, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID
	ballottest.Act(t, n.elections, ballots.Act{Action: election.ActionServe, Ballot: "Roof"})
	nodetest.Must(t, n.tallies.Update(t.Context()))
	definition, err := n.tallies.Definition(t.Context(), ballot)
	nodetest.Must(t, err)

	register := func(voter, proxy string) []byte {
		r := election.Registration{
			Ballot:       ballot,
			BUUID:        definition.UUID,
			VoterID:      voter,
			ElectronicID: voter,
			Weight:       1,
			Commit:       ballottest.Commitment,
			Desk:         n.Own,
			Proxy:        proxy,
		}
		payload, err := r.Payload()
		nodetest.Must(t, err)
		return ledgertest.Fresh(t, payload)
	}
	withdraw := func(registration []byte) []byte {
		r, err := record.Parse(registration)
		nodetest.Must(t, err)
		id, err := r.ContentID()
		nodetest.Must(t, err)
		return ledgertest.Fresh(t, ledgertest.Texts("Action", "withdraw", "ballot", ballot.String(), "reg", id.String()))
	}

	holder := register("holder", "")
	leaver := register("leaver", "")
	texts := [][]byte{withdraw(holder), holder, register("absent", "holder"), withdraw(holder), leaver, withdraw(leaver)}
	want := []records.Fate{records.Refused, records.Stored, records.Stored, records.Refused, records.Stored, records.Stored}

	inputs := func(yield func(records.Input, error) bool) {
		for _, text := range texts {
			if !yield(records.Input{Kind: "vote", Text: text}, nil) {
				return
			}
		}
	}
	var got []records.Fate
	_, err = n.writer.Write(t.Context(), inputs, false, func(out records.Outcome) error {
		got = append(got, out.Fate)
		return nil
	})
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("the outcomes are %v, %v; want %v", got, err, want)
	}

	ballottest.Act(t, n.elections, ballots.Act{Action: election.ActionOpen, Ballot: "Roof"})
	nodetest.Must(t, n.tallies.Update(t.Context()))
	result, err := n.tallies.Result(t.Context(), ballot, nil)
	nodetest.Must(t, err)
	if voters := result.Questions[0].All.Registered.Number; voters != 2 {
		t.Errorf("%d voters are registered, want the holder and the absent one", voters)
	}
}
