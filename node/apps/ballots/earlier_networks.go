package ballots

import (
	"context"
	"errors"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// noSuchBallot is the reason code for an unknown ballot.
const noSuchBallot = "no-such-ballot"

// ErrEnded refuses an action on a ballot of an earlier network.
var ErrEnded = problem.Refuse(problem.ClassFailure, "network-ended",
	"unless it was counted, the change has cancelled it: define it again",
	"this ballot is from before the parties changed, and can only be read")

// ErrNeverCertified refuses the certificate of a result that too few parties signed in an earlier network.
var ErrNeverCertified = problem.Refuse(problem.ClassFailure, "no-certificate", "the result stands, and an audit can recount it",
	"there is no certificate: the parties changed before enough of them had signed")

// earlierOffice returns the read-only ballots of an earlier ledger.
func earlierOffice(e *records.Earlier) *OfficeReader {
	return newOfficeReader(e.Reader, ElectionOptions{Follows: TallyOf(e), Secrets: trustee.In(e.Data)})
}

// holder returns the office of the newest ledger that has an official ballot with the given name, or
// o if none has. Any writer can store an unofficial copy, so that must not hide an earlier ballot. Each
// query of one ballot starts here.
func (o *OfficeReader) holder(ctx context.Context, name string, p problem.Progress) (*OfficeReader, error) {
	if o.reader.Genesis().Predecessor == nil {
		return o, o.countHeld(ctx, p)
	}
	found, err := records.Locate(ctx, o.reader, func(e *records.Earlier) (*OfficeReader, error) {
		at := o
		if e != nil {
			at = earlierOffice(e)
			at.meetings = o.meetings // agendas stay in the node's own directory
			at.reachable = o.reachable
		}
		if err := at.countHeld(ctx, p); err != nil {
			return at, err
		}
		_, _, err := at.find(ctx, name)
		return at, err
	})
	// A query may accept a name that find refuses, and otherwise refuses it in its own words. Only
	// the hint about a missing ledger has to come from here.
	if refused, ok := errors.AsType[*problem.RefusedError](err); ok {
		unknownName := name != "" && refused.Class == problem.ClassNotFound
		mayBeInMissingLedger := unknownName && o.reader.Missing(ctx) != nil
		if !mayBeInMissingLedger {
			return found, nil
		}
	}
	return found, err
}

// knows reports whether name is a ballot of this ledger, as far as that has been counted.
func (o *OfficeReader) knows(ctx context.Context, name string) bool {
	_, _, err := o.find(ctx, name)
	return err == nil
}

// refuseEnded returns ErrEnded if name is a ballot of an earlier network.
func (o *OfficeReader) refuseEnded(ctx context.Context, name string, p problem.Progress) error {
	of, err := o.holder(ctx, name, p)
	if err == nil && of != o && name != "" {
		return ErrEnded
	}
	return err
}

// changeEarlierTopic adds, moves or removes a topic of a meeting that ended in an earlier network. That
// only changes the local agenda. It returns ErrEnded for any other action.
func (o *Office) changeEarlierTopic(ctx context.Context, c *Chairing, p problem.Progress) (*MeetingStatus, error) {
	o.acting.Lock()
	defer o.acting.Unlock()

	earlier, err := o.holder(ctx, c.Meeting, p)
	if err != nil {
		return nil, err
	}
	m, err := earlier.loadSitting(ctx, c.Meeting)
	if err != nil {
		return nil, err
	}
	if !m.isOffice() || m.closing == nil || !m.changesTopic(c) {
		return nil, ErrEnded
	}

	if _, err := o.applyChairing(ctx, m, c); err != nil {
		return nil, err
	}
	return earlier.Meeting(ctx, MeetingQuestion{Meeting: m.ID.String()}, p)
}

// listEarlier returns the official ballots of earlier networks, oldest first.
func (o *OfficeReader) listEarlier(ctx context.Context, p problem.Progress) (all []ListedBallot, err error) {
	for e := range o.reader.History(ctx) {
		some, err := earlierOffice(e).List(ctx, ListBallots{}, p)
		if err != nil {
			return nil, err
		}
		all = append(slices.DeleteFunc(some, func(b ListedBallot) bool { return !b.Official }), all...)
	}
	return all, nil
}

// The values of [ListedBallot.EndedAs].
const (
	Cancelled   = "cancelled"
	Interrupted = "interrupted"
)

// endedAs returns the [ListedBallot.EndedAs] of a ballot in this reader's network. hidden means that its
// totals are encrypted. item is nil unless the ballot is an item of a meeting.
func (o *OfficeReader) endedAs(phase election.Phase, hidden bool, item *ItemFacts) string {
	counted := phase == election.PhaseClosed && !hidden
	switch {
	case o.reader.Ended().IsZero() || counted:
		return ""
	// Such an item had no count to interrupt.
	case item != nil && (item.Void() || phase == election.PhaseDefined):
		return ""
	case phase == election.PhaseDefined:
		return Cancelled
	}
	return Interrupted
}

// EndedWarning explains a value of [ListedBallot.EndedAs]. It returns "" for an empty one.
func EndedWarning(endedAs string) string {
	switch endedAs {
	case Cancelled:
		return "cancelled: the parties changed before it opened, so it has to be defined again, with new cards"
	case Interrupted:
		return "interrupted: the parties changed before this ballot was counted, so it has to be defined again"
	}
	return ""
}

// Interrupted reports whether the ballot's network ended before the ballot was closed and counted.
// That includes a cancelled ballot.
func (b ListedBallot) Interrupted() bool { return b.EndedAs != "" }

// Cancelled reports whether the ballot's network ended before the ballot opened.
func (b ListedBallot) Cancelled() bool { return b.EndedAs == Cancelled }

// Interrupted is like [ListedBallot.Interrupted].
func (b *BallotStatus) Interrupted() bool { return b.EndedAs != "" }

// markEnded notes in the status of an earlier network's ballot that nothing more can happen to it.
func (o *OfficeReader) markEnded(b *BallotStatus) {
	if b.Ended = o.reader.Ended(); b.Ended.IsZero() {
		return
	}
	b.Awaited = []Awaited{}
	if b.Phase != election.PhaseClosed || b.Sealed.Hides() {
		b.Roles = []string{}
	}
	if b.EndedAs = o.endedAs(b.Phase, b.Sealed.Hides(), b.Item); b.Interrupted() {
		b.Warnings = []string{EndedWarning(b.EndedAs)}
	}
}

// DestroySpentShares destroys this node's key shares of the ballots that were counted in an earlier
// network, never opened there, or that its final ledger lacks. It returns the ballots whose shares it kept.
func DestroySpentShares(ctx context.Context, e *records.Earlier) (kept []BallotName, err error) {
	o := earlierOffice(e)
	secrets := trustee.In(e.Data)
	ids, err := secrets.Ballots()
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		s, err := o.Status(ctx, BallotQuestion{Ballot: id.String()}, nil)
		refused, _ := errors.AsType[*problem.RefusedError](err)
		switch {
		case err != nil && (refused == nil || refused.Class != problem.ClassNotFound):
			return nil, err
		case err == nil && s.ID == id && s.Interrupted() && s.Phase != election.PhaseDefined:
			kept = append(kept, s.BallotName)
		default:
			if err := secrets.Forget(ctx, id); err != nil {
				return nil, err
			}
		}
	}
	return kept, nil
}

// TallyOf returns the count of an earlier ledger's ballots, which all its readers share.
func TallyOf(e *records.Earlier) *livetally.Elections {
	return records.Shared(e, func() *livetally.Elections {
		own, _ := e.Own()
		return livetally.New(e.Store(), e.Counted, own)
	})
}
