package ballots

import (
	"context"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// AnnounceGap writes a notice for each ballot that may have lost votes, because a backup made at
// from was restored at until. It skips ballots that have the notice, so it can be retried.
func (o *Office) AnnounceGap(ctx context.Context, from, until time.Time) error {
	if !store.HasKind(ctx, o.reader.Store(), election.KindBallot) {
		return nil
	}
	if err := o.countHeld(ctx, nil); err != nil {
		return err
	}
	all, err := o.tallies.Ballots(ctx)
	if err != nil {
		return err
	}

	own, _ := o.reader.Own()
	for _, b := range all {
		announced := o.tallies.Gaps(b.ID)[own]
		if !announced.From.After(from) && !announced.Until.Before(until.Truncate(time.Second)) {
			continue
		}
		affected, err := o.mayLackVotes(ctx, &b, until)
		if err != nil {
			return err
		}
		if !affected {
			continue
		}
		payload, err := (&election.Gap{Ballot: b.ID, From: from, Until: until}).Payload()
		if err != nil {
			return err
		}
		cite := map[ledger.Origin]uint64{b.At.Origin: b.At.Seq}
		delete(cite, own)
		if err := o.opts.NodeWrite(ctx, election.KindBallot, payload, cite); err != nil {
			return err
		}
	}
	return o.countHeld(ctx, nil)
}

// mayLackVotes reports whether this node could have taken votes in a ballot that was unfinished when
// the node was restored.
func (o *Office) mayLackVotes(ctx context.Context, b *livetally.Ballot, restored time.Time) (bool, error) {
	if b.Standing != livetally.Official || b.Newest != b.ID || b.Phase == election.PhaseClosed {
		return false, nil
	}
	s, err := o.loadState(ctx, b.ID.String(), nil)
	switch {
	case err != nil:
		return false, err
	case s.own == s.Registrar: // the opening itself may be lost
		return s.word.Opened != nil || b.ItemOf == nil && rollOf(s.word).Registered.Number > 0, nil
	case s.word.Opened == nil, !o.reader.Genesis().Names(s.own) && !slices.Contains(s.Desks, s.own):
		return false, nil
	}
	opened, err := o.timeOf(ctx, *s.word.Opened)
	return opened.Before(restored), err
}

const gapLayout = "2006-01-02 15:04 MST"

// gapCaveats returns a caveat for each node that was restored during a ballot.
func (o *Office) gapCaveats(ballot record.ContentID) []Caveat {
	var all caveats
	gaps := o.tallies.Gaps(ballot)
	for _, party := range slices.SortedFunc(maps.Keys(gaps), ledger.Origin.Compare) {
		gap := gaps[party]
		all.add(Caveat{Kind: CaveatRestored, Party: party, From: gap.From, Until: gap.Until},
			"the node of %s was restored from a backup: votes that it received between %s and %s may be missing",
			o.reader.Genesis().Parties.Of(party), gap.From.Format(gapLayout), gap.Until.Format(gapLayout))
	}
	return all
}

// rollCaveats returns a caveat if a restore of the registrar's node may have undone changes to the roll.
// An item uses the roll of its meeting, unless it was closed before the restore. closed may be nil.
func (o *Office) rollCaveats(def *election.Definition, closed *election.Place) []Caveat {
	roll := def.ID
	if def.Item != nil {
		roll = *def.Item
		if closed != nil && !livetally.GapBefore(o.tallies, roll, *closed) {
			return nil
		}
	}

	var all caveats
	if gap, ok := o.tallies.Gaps(roll)[def.Registrar]; ok {
		all.add(Caveat{Kind: CaveatRoll, Party: def.Registrar, From: gap.From, Until: gap.Until},
			"the roll was restored from a backup: cards that were cancelled and voters who were removed between %s and %s may count",
			gap.From.Format(gapLayout), gap.Until.Format(gapLayout))
	}
	return all
}

// warnOfRoll asks the officer to check a restored roll while it can still be corrected.
func (o *Office) warnOfRoll(p *recordPlan, s *ballotState) {
	for _, c := range o.rollCaveats(s.Definition, nil) {
		p.warnOfRisk(RestoredRoll, "%s. Check the roll, and replace those cards again", c.Text)
	}
}

// warnOfGaps warns before voting ends that voters can no longer repeat their lost votes afterwards.
func (o *Office) warnOfGaps(p *recordPlan, s *ballotState) {
	for _, c := range o.gapCaveats(s.ID) {
		p.warnOfRisk(LosesVotes, "%s. Voters can check and repeat their votes only while voting is open", c.Text)
	}
	o.warnOfRoll(p, s)
}
