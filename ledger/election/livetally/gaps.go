package livetally

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

// restored processes the notice of a gap, and reports whether a party or a desk wrote it.
func (b *board) restored(f fact) bool {
	of := b.ballots[f.event.Gap.Ballot]
	if of == nil || (!b.rules.Names(f.at.Origin) && !of.serving[f.at.Origin]) {
		return false
	}
	of.gaps = append(of.gaps, f)
	return true
}

// Gaps returns, for each node that was restored during a ballot or a version that it amends, one
// interval that covers all of its notices.
func (e *Elections) Gaps(ballot record.ContentID) map[ledger.Origin]election.Gap {
	e.mu.Lock()
	defer e.mu.Unlock()

	newest := e.board.ballots[ballot]
	if newest == nil {
		return nil
	}
	gaps := map[ledger.Origin]election.Gap{}
	for _, id := range append([]record.ContentID{ballot}, newest.Amends...) {
		version := e.board.ballots[id]
		if version == nil {
			continue
		}
		for _, f := range version.gaps {
			gap, seen := gaps[f.at.Origin]
			gap.Ballot = ballot
			if !seen || f.event.Gap.From.Before(gap.From) {
				gap.From = f.event.Gap.From
			}
			if !seen || f.event.Gap.Until.After(gap.Until) {
				gap.Until = f.event.Gap.Until
			}
			gaps[f.at.Origin] = gap
		}
	}
	return gaps
}

// GapBefore reports whether a log has a notice of a gap in a ballot before the given entry.
func GapBefore(e *Elections, ballot record.ContentID, at election.Place) bool {
	e.mu.Lock()
	defer e.mu.Unlock()

	b := e.board.ballots[ballot]
	if b == nil {
		return false
	}
	precedes := func(f fact) bool { return f.at.Origin == at.Origin && f.at.Seq < at.Seq }
	return slices.ContainsFunc(append([]record.ContentID{ballot}, b.Amends...), func(id record.ContentID) bool {
		version := e.board.ballots[id]
		return version != nil && slices.ContainsFunc(version.gaps, precedes)
	})
}
