package ballots

import (
	"cmp"
	"context"
	"fmt"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// List implements [Elections]. It lists:
//
//   - the ballots of earlier networks, if q.Earlier is set;
//   - the newest version of each official ballot, with its phase and turnout;
//   - each unofficial ballot, with the reason why it does not count.
//
// For example, if "Roof" was amended to "New roof", only "New roof" is listed. The items of a
// meeting are left to their meeting. q.Deciding limits this network's ballots to those that may
// await a decision of this node's officer, and then includes items.
func (o *OfficeReader) List(ctx context.Context, q ListBallots, p problem.Progress) ([]ListedBallot, error) {
	if err := o.countHeld(ctx, p); err != nil {
		return nil, err
	}
	all, err := o.tallies.Ballots(ctx)
	if err != nil {
		return nil, err
	}

	list := make([]ListedBallot, 0, len(all))
	if q.Earlier {
		earlier, err := o.listEarlier(ctx, p)
		if err != nil {
			return nil, err
		}
		list = append(list, earlier...)
	}

	for _, b := range all {
		listed, err := o.isListed(ctx, &b, q)
		if err != nil {
			return nil, err
		}
		if !listed {
			continue
		}
		l, err := o.listedBallot(ctx, &b, p)
		if err != nil {
			return nil, err
		}
		list = append(list, l)
	}
	return list, nil
}

// isListed reports whether a ballot belongs in the list that q asks for.
func (o *OfficeReader) isListed(ctx context.Context, b *livetally.Ballot, q ListBallots) (bool, error) {
	if q.Deciding {
		if may, err := o.mayDecide(ctx, b); err != nil || !may {
			return false, err
		}
	}
	if b.Standing != livetally.Official {
		return true, nil
	}

	superseded := b.Newest != b.ID
	leftToItsMeeting := b.ItemOf != nil && !q.Deciding
	return !superseded && !leftToItsMeeting, nil
}

// listedBallot describes a ballot for a list.
func (o *OfficeReader) listedBallot(ctx context.Context, b *livetally.Ballot, p problem.Progress) (l ListedBallot, err error) {
	l = ListedBallot{
		BallotName: BallotName{ID: b.ID, Title: b.Title, UUID: b.UUID, Test: b.Test},
		Registrar:  b.Registrar,
		Official:   b.Standing == livetally.Official,
		At:         records.Place(b.At),
		Ended:      o.reader.Ended(),
	}
	switch b.Standing {
	case livetally.Copied:
		l.Why = fmt.Sprintf("a copy in the log of %v; its registrar is %v", b.At.Origin, b.Registrar)
	case livetally.Other:
		l.Why = fmt.Sprintf("its registrar, %v, is not named in the genesis document", b.Registrar)
	default:
		err = o.addProgress(ctx, &l, b, p)
	}
	return l, err
}

// addProgress adds an official ballot's phase and turnout, and any decision that it awaits here.
func (o *OfficeReader) addProgress(ctx context.Context, l *ListedBallot, b *livetally.Ballot, p problem.Progress) error {
	s, err := o.loadState(ctx, b.ID.String(), p)
	if err != nil {
		return err
	}
	r := s.closed
	if r == nil {
		if r, err = o.tallies.Brief(ctx, b.ID, false, p.Counting); err != nil {
			return err
		}
	}
	l.BallotName = nameOf(s.Definition)
	l.Phase = s.phase()

	sealed, err := o.sealedStatus(ctx, s, s.closed)
	if err != nil {
		return err
	}
	if sealed != nil {
		l.Election = sealed.Election
		l.Decides = sealed.decides()
	}
	if o.owesConsent(s.Definition, l.Phase) {
		l.Decides = election.ActionConsent
	}

	roll := rollOf(r)
	l.Registered = roll.Registered.Number
	l.Voted = roll.Voted.Number
	l.Hidden = !r.Known()
	l.Decryption = r.Sealed.Decryption()
	l.pastDeadline = !PassedDeadline(s.plan()).IsZero()
	l.Gaps = o.gapCaveats(b.ID)
	l.EndedAs = o.endedAs(l.Phase, l.Hidden, nil)
	l.date, err = o.timeOf(ctx, *cmp.Or(s.word.Opened, &s.at))
	return err
}
