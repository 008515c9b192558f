package livetally

import (
	"context"
	"errors"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// A hall waits for the result of each item, so nodes respond faster than in other ballots.
const (
	// ItemViewAfter is how long a cosigner waits between an item's closing and its view, so that the
	// votes which nodes have just accepted can arrive. The same applies to the end of a meeting.
	ItemViewAfter = time.Second
	// ItemWitnessAfter limits the delay of witness entries from an item's opening until itemAftermath
	// after its close, which leaves time for the decryption.
	ItemWitnessAfter = 300 * time.Millisecond
	itemAftermath    = 20 * time.Second
)

// meetingLog is a cached replay of a meeting.
type meetingLog struct {
	*election.MeetingLog
	tip        count.ID
	generation uint64
}

// Meeting calls use with the state of a meeting according to all stored entries of its office. use
// must return quickly, must not call e, and must not keep or modify its argument. Registrations and
// definitions are immutable and may be kept. The errors are those of [election.ReplayMeeting].
func (e *Elections) Meeting(ctx context.Context, meeting record.ContentID, use func(*election.MeetingLog)) error {
	def, err := e.Definition(ctx, meeting)
	if err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	tip, ok := e.board.index.Tip(e.graph, &e.domain, def.Registrar)
	if !ok {
		return &election.UnknownBallotError{Ballot: meeting}
	}
	known := e.meetings[meeting]
	cached := known != nil && known.generation == e.generation

	// A replay can be extended only along a single chain.
	branched := len(e.graph.Chains(e.graph.Log(tip))) > 1
	switch {
	case !cached || (branched && known.tip != tip):
		m, err := election.ReplayMeeting(e.graph, e.board.rules, e.events, meeting, tip)
		if err != nil {
			return err
		}
		if len(e.meetings) >= maxCachedResults {
			clear(e.meetings)
		}
		known = &meetingLog{m, tip, e.generation}
		e.meetings[meeting] = known
	case known.tip != tip:
		known.Extend(tip)
		known.tip = tip
	}
	use(known.MeetingLog)
	return nil
}

// MeetingAt replays a meeting up to an entry of its office's log. It fails like
// [election.ReplayMeeting], or with a [*NotFoundError].
func (e *Elections) MeetingAt(ctx context.Context, meeting record.ContentID, at election.Place) (*election.MeetingLog, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	id, ok := e.graph.Find(at.Origin, at.Seq, at.Hash)
	ok = ok && e.domain.Has(id)
	now := e.snapshot(meeting)
	e.mu.Unlock()
	if !ok {
		return nil, &NotFoundError{store.Ref{Origin: at.Origin, Seq: at.Seq}}
	}
	return election.ReplayMeeting(now.graph, e.board.rules, now.events, meeting, id)
}

// Item returns the state of an item according to its meeting, or nil if the meeting does not know it
// as opened. That includes ballots which name something other than a meeting of their registrar.
func (e *Elections) Item(ctx context.Context, def *election.Definition) (item *election.Item, err error) {
	if def.Item == nil {
		return nil, nil
	}
	err = e.Meeting(ctx, *def.Item, func(m *election.MeetingLog) {
		if i := m.Item(def.ID); i != nil {
			item = new(*i)
		}
	})
	if errors.Is(err, election.ErrNotMeeting) {
		return nil, nil
	}
	return item, ignoreMissing(err)
}

// ItemOf returns the state of the opened item that r counts. If the office's log has forked, it follows
// the branch of r's close. An item that its meeting does not list is reported as invalid.
func (e *Elections) ItemOf(ctx context.Context, r *election.Result) (*election.Item, error) {
	def := r.Definition
	e.mu.Lock()
	forked := ballotindex.Forked(e.graph, &e.domain, def.Registrar)
	e.mu.Unlock()
	item, err := e.Item(ctx, def)
	if err == nil && forked && r.Close != nil {
		var m *election.MeetingLog
		if m, err = e.MeetingAt(ctx, *def.Item, *r.Close); err == nil {
			item = m.Item(def.ID)
		} else if item = nil; errors.Is(err, election.ErrNotMeeting) || ignoreMissing(err) == nil {
			err = nil
		}
	}
	return ballotindex.CheckListed(item, r), err
}

// PlaceOf returns the place of a stored entry.
func (e *Elections) PlaceOf(ctx context.Context, o ledger.Origin, seq uint64) (election.Place, error) {
	stored, err := e.store.Get(ctx, store.Ref{Origin: o, Seq: seq})
	if err != nil {
		return election.Place{}, err
	}
	return election.Place{Origin: o, Seq: seq, Hash: stored.Hash}, nil
}

// CheckIns returns the members' own statements in a meeting, without requiring cosigners.
func (e *Elections) CheckIns(ctx context.Context, meeting record.ContentID) (all []election.CheckIn, err error) {
	err = e.count(ctx, countKey{meeting, true}, nil, func(l *election.Live) (err error) {
		all, err = l.CheckIns()
		return err
	})
	return all, err
}

// Consented reports whether a party's officer has consented to a meeting, or to an earlier version
// that it replaces. The office consents by defining the meeting.
func (e *Elections) Consented(meeting record.ContentID, party ledger.Origin) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	b := e.board.ballots[meeting]
	if b == nil {
		return false
	}
	return party == b.Registrar || b.consents[party] || slices.ContainsFunc(b.Amends, func(id record.ContentID) bool {
		former := e.board.ballots[id]
		return former != nil && former.consents[party] && b.Replaces(former.Definition)
	})
}

// WeightsAccepted reports whether the office has consented to an item. It thereby says that the chair
// has accepted that weights can reveal the item's votes.
func (e *Elections) WeightsAccepted(item record.ContentID) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	b := e.board.ballots[item]
	return b != nil && b.Item != nil && b.consents[b.Registrar]
}

// consented processes a consent, and reports whether a trustee of a meeting, or the office of an item,
// wrote it.
func (b *board) consented(f fact) bool {
	of := b.ballots[*f.event.Consent]
	if of == nil {
		return false
	}
	byTrustee := of.Meeting != nil && of.Meeting.Sealed != nil && slices.Contains(of.Meeting.Sealed.Trustees, f.at.Origin)
	byOffice := of.Item != nil && of.Registrar == f.at.Origin
	if !byTrustee && !byOffice {
		return false
	}
	of.consents[f.at.Origin] = true
	return true
}

// hurryUntil returns the time until which an item needs prompt witness entries.
func (b *board) hurryUntil(g *count.Graph, now time.Time) (until time.Time) {
	for _, of := range b.ballots {
		if of.Item == nil || of.stepped.IsZero() {
			continue
		}
		last := of.stepped
		if b.phase(g, of.ID) != election.PhaseClosed {
			// The item is not closed yet, so each new entry extends the time.
			last = now
		}
		if end := last.Add(itemAftermath); end.After(until) {
			until = end
		}
	}
	return until
}
