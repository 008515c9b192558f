package ballots

import (
	"context"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// If a registrar is lost, officers sign or decrypt the result at an entry of their choice. This file
// keeps that choice from dropping votes unnoticed.

// refuseEarlyResult returns an error if r was counted up to an entry so early that it may omit
// votes that voters were told are safe. It concerns only a result without a close record, for which
// the officers choose the entry themselves.
//
// The rule applies once this node knows that the registrar has announced the end of voting (the
// closing). The causal past of the chosen entry must then hold the announcement, as well as the
// responses (view records) of a quorum of cosigners. Every safe vote precedes such an entry.
func (o *OfficeReader) refuseEarlyResult(s *ballotState, r *election.Result) error {
	const hint = "name a later entry, the same as the other officers"
	rules := &o.reader.Genesis().Rules
	views := len(rules.Cosigners) - len(r.Missing.Cosigners)

	switch {
	case r.Close != nil:
		return nil
	case r.Closing != nil && views < rules.Quorum:
		return problem.Refuse(problem.ClassFailure, "early-close", hint,
			"the past of this entry shows what %d cosigners had seen when the end was announced, and a result takes %d", views, rules.Quorum)
	case r.Closing == nil && (s.word.Closing != nil || s.course.Closing != nil):
		return problem.Refuse(problem.ClassFailure, "early-close", hint,
			"the end of the ballot was announced, but not in the past of this entry, or too few cosigners had seen it by then")
	}
	return nil
}

// leftOut returns how many voters have a confirmed vote that the whole ledger accepts, and that is
// missing from r. Changing a vote or taking it back counts as a vote.
func (o *OfficeReader) leftOut(ctx context.Context, r *election.Result) (int, error) {
	whole, err := o.tallies.Result(ctx, r.Definition.ID, nil)
	if err != nil {
		return 0, fmt.Errorf("count the whole ledger: %w", err)
	}

	missing := map[ledger.Hash]bool{}
	for _, v := range whole.Verdicts {
		switch v.Class {
		case election.Counted, election.Superseded, election.Uncast, election.Withdrawn:
			then, _, found := r.Verdicts.Find(v.Event)
			missing[v.Event] = !found || then.Class == election.Refused
		}
	}
	votes, err := o.tallies.Locate(ctx, r.Definition.ID, missing)
	if err != nil {
		return 0, err
	}

	places := make([]records.Place, len(votes))
	for i, vote := range votes {
		places[i] = records.Place(vote.At)
	}
	standings, err := o.reader.Standings(ctx, places)
	if err != nil {
		return 0, err
	}

	voters := map[string]bool{}
	for i, standing := range standings {
		if standing != nil && standing.State == records.Confirmed {
			voters[votes[i].Voter] = true
		}
	}
	return len(voters), nil
}

// describeLeftOut words the result of [OfficeReader.leftOut].
func describeLeftOut(votes int) string {
	return fmt.Sprintf("this result leaves out %s that this copy of the ledger holds", problem.Plural(votes, "confirmed vote", "confirmed votes"))
}

// leftOutUnknown is listed among the things that were not checked, if a certificate has no close and
// is checked without the ledger.
const leftOutUnknown = "how many confirmed votes it leaves out: the registrar did not close this result, so its signers chose where to stop counting"
