package ballots

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// AnnounceGap writes a notice for each ballot that may have lost votes in a gap. It skips ballots that
// have the notice, so it can be retried.
func (o *Office) AnnounceGap(ctx context.Context, gap health.Gap) error {
	return o.announceGap(ctx, gap, func(*livetally.Ballot) bool { return true })
}

// AnnounceGapIfClosing is like [Office.AnnounceGap], but only for ballots in which voting has ended.
func (o *Office) AnnounceGapIfClosing(ctx context.Context, gap health.Gap) error {
	return o.announceGap(ctx, gap, func(b *livetally.Ballot) bool {
		return b.Phase == election.PhaseClosing || b.Phase == election.PhaseClosed
	})
}

// announceGapBefore writes the unsigned notice of a ballot if the planned record ends its voting. An item
// uses the roll of its meeting, so the meeting gets its notice too.
func (o *Office) announceGapBefore(ctx context.Context, plan *recordPlan) error {
	gap := o.unsignedGap()
	if gap.IsZero() || (plan.Action != election.ActionClosing && plan.Action != election.ActionClose) {
		return nil
	}

	def, err := o.tallies.Definition(ctx, plan.Ballot.ID)
	if err != nil {
		return err
	}
	return o.announceGap(ctx, gap, func(b *livetally.Ballot) bool {
		return b.ID == def.ID || (def.Item != nil && b.ID == *def.Item)
	})
}

func (o *Office) announceGap(ctx context.Context, gap health.Gap, wanted func(*livetally.Ballot) bool) error {
	if gap.IsZero() || !store.HasKind(ctx, o.reader.Store(), election.KindBallot) {
		return nil
	}
	if err := o.countHeld(ctx, nil); err != nil {
		return err
	}
	all, err := o.tallies.Ballots(ctx)
	if err != nil {
		return err
	}

	for _, b := range all {
		if !wanted(&b) {
			continue
		}
		if err := o.writeNotice(ctx, &b, gap); err != nil {
			return fmt.Errorf("announce possibly lost votes in %q: %w", b.Title, err)
		}
	}
	return o.countHeld(ctx, nil)
}

// writeNotice writes a ballot's notice of a gap, if one is missing.
func (o *Office) writeNotice(ctx context.Context, b *livetally.Ballot, gap health.Gap) error {
	notice, err := o.missingNotice(ctx, b, gap)
	if notice == nil {
		return err
	}
	payload, err := notice.Payload()
	if err != nil {
		return err
	}

	own, _ := o.reader.Own()
	cite := map[ledger.Origin]uint64{b.At.Origin: b.At.Seq}
	delete(cite, own)
	return o.nodeWrite(ctx, election.KindBallot, payload, cite)
}

// missingNotice returns the notice of a gap that this node still has to write for a ballot, or nil.
func (o *OfficeReader) missingNotice(ctx context.Context, b *livetally.Ballot, gap health.Gap) (*election.Gap, error) {
	if b.Standing != livetally.Official || b.Newest != b.ID {
		return nil, nil
	}
	defined, err := o.firstDefined(ctx, b)
	if err != nil || defined.After(gap.Until) {
		return nil, err
	}

	notice := &election.Gap{
		Ballot: b.ID,
		From:   cmp.Or(gap.From, defined).UTC().Truncate(time.Second),
		Until:  gap.Until.UTC().Truncate(time.Second),
	}
	own, _ := o.reader.Own()
	if signed := o.tallies.Gaps(b.ID)[own]; !signed.From.After(notice.From) && !signed.Until.Before(notice.Until) {
		return nil, nil
	}

	if affected, err := o.mayLackVotes(ctx, b, gap.Until); err != nil || !affected {
		return nil, err
	}
	return notice, nil
}

// firstDefined returns the time at which the first version of a ballot was defined.
func (o *OfficeReader) firstDefined(ctx context.Context, b *livetally.Ballot) (time.Time, error) {
	all, err := o.tallies.Ballots(ctx)
	if err != nil {
		return time.Time{}, err
	}
	if i := slices.IndexFunc(all, func(version livetally.Ballot) bool { return version.Newest == b.ID }); i >= 0 {
		b = &all[i]
	}
	return o.timeOf(ctx, b.At)
}

// mayLackVotes reports whether this node could have taken votes in a ballot that was unfinished at the
// time of a rollback.
func (o *OfficeReader) mayLackVotes(ctx context.Context, b *livetally.Ballot, rollback time.Time) (bool, error) {
	if closed, err := o.closedBy(ctx, b, rollback); err != nil || closed {
		return false, err
	}

	s, err := o.loadState(ctx, b.ID.String(), nil)
	switch {
	case err != nil:
		return false, err
	case s.own == s.Registrar && b.ItemOf == nil: // the opening itself may be lost
		return s.word.Opened != nil || rollOf(s.word).Registered.Number > 0, nil
	case s.word.Opened == nil, s.own != s.Registrar && !o.reader.Genesis().Names(s.own) && !slices.Contains(s.Desks, s.own):
		return false, nil
	}
	opened, err := o.timeOf(ctx, *s.word.Opened)
	return !opened.After(rollback), err
}

// closedBy reports whether a ballot was closed by a given time, without counting it.
func (o *OfficeReader) closedBy(ctx context.Context, b *livetally.Ballot, at time.Time) (bool, error) {
	if b.Phase != election.PhaseClosed {
		return false, nil
	}
	course, err := o.tallies.Course(ctx, b.ID)
	if err != nil || len(course.Closes) == 0 {
		return true, err
	}
	closed, err := o.timeOf(ctx, course.Closes[0])
	return !closed.After(at), err
}

// unsignedGap returns the gap that this node has yet to announce, which is usually zero.
func (o *OfficeReader) unsignedGap() health.Gap {
	if o.gap == nil || records.MayWrite(o.reader) != nil {
		return health.Gap{}
	}
	return o.gap()
}

// Gaps returns, for each node that may have lost votes in a ballot, the period in question. It includes a
// notice that this node shows but has not signed.
func (o *OfficeReader) Gaps(ballot record.ContentID) map[ledger.Origin]election.Gap {
	unsigned := o.unsignedNotice(ballot) // first, so that a notice that is being signed is never missed
	gaps := o.tallies.Gaps(ballot)
	if unsigned == nil || gaps == nil {
		return gaps
	}

	own, _ := o.reader.Own()
	if signed, ok := gaps[own]; ok && signed.From.Before(unsigned.From) {
		unsigned.From = signed.From
	}
	gaps[own] = *unsigned
	return gaps
}

// unsignedNotice returns the notice that this node shows for a ballot without having signed it, or nil.
func (o *OfficeReader) unsignedNotice(ballot record.ContentID) *election.Gap {
	gap := o.unsignedGap()
	if gap.IsZero() {
		return nil
	}

	// Errors can be ignored here: the caller is showing the ballot, so it has loaded the ballot
	// already, and reports any failure to read it.
	ctx := context.Background()
	b, _, err := o.find(ctx, ballot.String())
	if err != nil {
		return nil
	}
	notice, _ := o.missingNotice(ctx, b, gap)
	return notice
}

const gapLayout = "2006-01-02 15:04 MST"

// gapCaveats returns a caveat for each node that was restored during a ballot.
func (o *OfficeReader) gapCaveats(ballot record.ContentID) []Caveat {
	var all caveats
	gaps := o.Gaps(ballot)
	for _, party := range slices.SortedFunc(maps.Keys(gaps), ledger.Origin.Compare) {
		gap := gaps[party]
		all.add(Caveat{Kind: CaveatRestored, Party: party, From: gap.From, Until: gap.Until},
			"the node of %s was restored from a backup or a copy: votes that it received between %s and %s may be missing",
			o.reader.Genesis().Parties.Of(party), gap.From.Format(gapLayout), gap.Until.Format(gapLayout))
	}
	return all
}

// rollCaveats returns a caveat if a restore of the registrar's node may have undone changes to the roll.
// An item uses the roll of its meeting, unless it was closed before the restore. closed may be nil.
func (o *OfficeReader) rollCaveats(def *election.Definition, closed *election.Place) []Caveat {
	roll := def.ID
	if def.Item != nil {
		roll = *def.Item
		if closed != nil && !livetally.GapBefore(o.tallies, roll, *closed) {
			return nil
		}
	}

	var all caveats
	if gap, ok := o.Gaps(roll)[def.Registrar]; ok {
		all.add(Caveat{Kind: CaveatRoll, Party: def.Registrar, From: gap.From, Until: gap.Until},
			"the roll was restored from a backup or a copy: cards that were cancelled and voters who were removed between %s and %s may count",
			gap.From.Format(gapLayout), gap.Until.Format(gapLayout))
	}
	return all
}

// warnOfGaps warns before voting ends that voters can no longer repeat their lost votes afterwards.
func (o *OfficeReader) warnOfGaps(p *recordPlan, s *ballotState) {
	for _, c := range o.gapCaveats(s.ID) {
		p.warnOfRisk(LosesVotes, "%s. Voters can check and repeat their votes only while voting is open", c.Text)
	}
	for _, c := range o.rollCaveats(s.Definition, nil) {
		p.warnOfRisk(RestoredRoll, "%s. Check the roll, and replace those cards again", c.Text)
	}

	if o.unsignedNotice(s.ID) != nil {
		p.warns("this step writes the notice of missing votes into the ledger for good. " +
			"If this node was only moved, have its administrator say first that nothing was lost")
	}
}
