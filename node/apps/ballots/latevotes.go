package ballots

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
)

// lateCaveats returns a caveat for each node that accepted votes after the deadline. No rule depends on
// a clock, so those votes count, and the result document does not mention them. The caveat has only
// their number: anything about their choices could reveal a secret vote.
func (o *OfficeReader) lateCaveats(ctx context.Context, r *election.Result, closes string) ([]Caveat, error) {
	deadline, err := time.Parse(time.RFC3339, closes)
	if err != nil || r.Opened == nil || r.Definition.InMeeting() {
		return nil, nil
	}
	opened, err := o.timeOf(ctx, *r.Opened)
	if err != nil || opened.After(deadline) { // a past paper vote was entered
		return nil, err
	}

	byLog, err := o.decidingVotes(ctx, r)
	if err != nil {
		return nil, err
	}
	var all caveats
	for _, party := range slices.SortedFunc(maps.Keys(byLog), ledger.Origin.Compare) {
		late, err := o.countAfter(ctx, byLog[party], deadline)
		if err != nil {
			return nil, err
		}
		if late > 0 {
			all.add(Caveat{Kind: CaveatLate, Party: party, Count: late},
				"the result includes %s cast or changed after the deadline, by the clock of %s",
				problem.Plural(late, "vote that was", "votes that were"), o.reader.Genesis().Parties.Of(party))
		}
	}
	return all, nil
}

// decidingVotes returns the entries with each voter's deciding cast, uncast or withdrawal, grouped by
// log.
func (o *OfficeReader) decidingVotes(ctx context.Context, r *election.Result) (map[ledger.Origin][]election.Place, error) {
	deciding := map[ledger.Hash]bool{}
	for _, v := range r.Verdicts {
		if v.Class == election.Counted || v.Class == election.Uncast || v.Class == election.Withdrawn {
			deciding[v.Event] = true
		}
	}
	if len(deciding) == 0 {
		return nil, nil
	}

	events, err := o.tallies.Locate(ctx, r.Definition.ID, deciding)
	byLog := map[ledger.Origin][]election.Place{}
	for _, e := range events {
		byLog[e.At.Origin] = append(byLog[e.At.Origin], e.At)
	}
	return byLog, err
}

// countAfter returns how many entries of one log were written after the deadline. It reads them
// newest first, and stops at the first one that met the deadline, because all remaining entries are
// older.
func (o *OfficeReader) countAfter(ctx context.Context, entries []election.Place, deadline time.Time) (int, error) {
	slices.SortFunc(entries, func(a, b election.Place) int { return cmp.Compare(b.Seq, a.Seq) })
	for n, at := range entries {
		written, err := o.timeOf(ctx, at)
		if err != nil || !written.After(deadline) {
			return n, err
		}
	}
	return len(entries), nil
}
