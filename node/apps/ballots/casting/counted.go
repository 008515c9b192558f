package casting

import (
	"context"
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
)

// Counted returns a [Counts] backed by a node's live tally.
func Counted(e *livetally.Elections, s *store.Store) Counts { return &counted{elections: e, store: s} }

type counted struct {
	elections *livetally.Elections
	store     *store.Store
	shared    ballotCache[*ledger.Entry]
}

// Held implements [Counts]. The answer is:
//
//   - nil for an unknown ballot, and for an invalid item of a meeting;
//   - only the definition and its successor for a ballot that was amended;
//   - otherwise the ballot's entries, whether the card can still vote, and the card's statements.
//
// For example, a card that has voted once in an open ballot gets the definition, the opening, its
// registration and one statement. An unknown card gets only the first two.
func (c *counted) Held(ctx context.Context, ballot record.ContentID, card *election.CardKey) (*Held, error) {
	// The answer must reflect a statement that was acknowledged a moment ago.
	if err := c.elections.Update(ctx); err != nil {
		return nil, err
	}
	def, err := c.elections.Definition(ctx, ballot)
	if errors.As(err, new(*election.UnknownBallotError)) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if h, err := c.amended(ctx, def); h != nil || err != nil {
		return h, err
	}
	var key election.CardKey
	if card != nil {
		key = *card
	}
	state, err := c.elections.Card(ctx, ballot, key)
	if err != nil {
		return nil, err
	}
	h := &Held{Restored: len(c.elections.Gaps(ballot)) > 0}
	if h.Ended, err = c.ended(ctx, def, key, &state); err != nil {
		return nil, err
	}
	if h.Ended == "" && state.Opened != nil {
		if err := c.addDeadline(ctx, ballot, h); err != nil {
			return nil, err
		}
	}
	if def.InMeeting() && state.Opened != nil {
		if offered, err := c.addMeeting(ctx, def, h); err != nil || !offered {
			return nil, err
		}
	}

	if err := c.addBallotEntries(ctx, &state, h); err != nil {
		return nil, err
	}
	if err := c.addCard(ctx, def, key, &state, h); err != nil {
		return nil, err
	}
	return h, nil
}

// addBallotEntries adds the definition, the opening and a secret ballot's key, as far as they exist.
func (c *counted) addBallotEntries(ctx context.Context, state *election.CardState, h *Held) (err error) {
	if h.Definition, err = c.ballotEntry(ctx, state.Definition); err != nil {
		return err
	}
	if state.Opened != nil {
		if h.Open, err = c.ballotEntry(ctx, *state.Opened); err != nil {
			return err
		}
	}
	if state.Election == nil {
		return nil
	}

	h.Key = &Key{Election: state.Election}
	for _, at := range state.Ready {
		e, err := c.ballotEntry(ctx, at)
		if err != nil {
			return err
		}
		h.Key.Ready = append(h.Key.Ready, e)
	}
	return nil
}

// addCard adds the card's registration and vote, and as many of its statements as fit in an answer.
func (c *counted) addCard(ctx context.Context, def *election.Definition, key election.CardKey, state *election.CardState, h *Held) (err error) {
	if state.Registration != nil {
		if h.Registration, err = c.entry(ctx, *state.Registration); err != nil {
			return err
		}
		if h.Vote, err = c.elections.VoteOf(ctx, def, key); err != nil {
			return err
		}
	}

	room := maxKnown
	for _, carrier := range state.Carriers[:min(len(state.Carriers), MaxStatements)] {
		k, err := c.known(ctx, carrier)
		if err != nil {
			return err
		}
		if room -= len(k.Statement.Sealed); room < 0 {
			break
		}
		h.Statements = append(h.Statements, k)
	}
	return nil
}

// addDeadline ends voting if an automatic end has passed. The closing may come much later, because
// the registrar can be asleep, or hold the closing back after an outage.
func (c *counted) addDeadline(ctx context.Context, ballot record.ContentID, h *Held) error {
	course, err := c.elections.Course(ctx, ballot)
	if err != nil {
		return err
	}
	if h.Deadline = ballots.PassedDeadline(course.Plan); !h.Deadline.IsZero() {
		h.Ended = RefusedClosed
	}
	return nil
}

// addMeeting applies the rules of meetings to an opened meeting or item. It reports false for an
// invalid item, which nodes do not offer.
func (c *counted) addMeeting(ctx context.Context, def *election.Definition, h *Held) (offered bool, err error) {
	var closing *election.Place
	if def.Item != nil {
		item, err := c.elections.Item(ctx, def)
		if err != nil || item == nil || item.Invalid(item.Closing) != "" {
			return false, err
		}
		closing = item.Closing
	} else {
		err = c.elections.Meeting(ctx, def.ID, func(m *election.MeetingLog) {
			closing = m.Closing
			for i := range m.Items {
				if item := &m.Items[i]; item.Invalid(item.Closing) == "" {
					h.Item = &item.Definition.ID
				}
			}
		})
	}
	if closing != nil { // cosigners write their views a second later
		h.Ended = RefusedClosed
	}
	return true, err
}

// amended returns the state of a superseded ballot whose cards now vote in its successor, and nil
// for any other ballot.
func (c *counted) amended(ctx context.Context, def *election.Definition) (*Held, error) {
	newest, err := c.elections.Newest(ctx, def.ID)
	if err != nil || newest == def.ID {
		return nil, err
	}
	if by, err := c.elections.Definition(ctx, newest); err != nil || !by.Replaces(def) {
		return nil, err
	}
	all, err := c.elections.Ballots(ctx)
	if err != nil {
		return nil, err
	}
	for _, b := range all {
		if b.ID == def.ID && b.Standing == livetally.Official {
			e, err := c.entry(ctx, b.At)
			return &Held{Definition: e, AmendedBy: &newest}, err
		}
	}
	return nil, nil
}

// ProofsHold implements [Counts]. The tally reuses the result.
func (c *counted) ProofsHold(in *sealed.Election, s *election.Statement, card election.CardKey) bool {
	return c.elections.ProofsHold(in, s, card)
}

// Safety implements [Counts].
func (c *counted) Safety(ctx context.Context, ballot record.ContentID, at election.Place) (livetally.Safety, error) {
	return livetally.SafetyOf(ctx, c.elections, ballot, at)
}

func (c *counted) entry(ctx context.Context, at election.Place) (*ledger.Entry, error) {
	return c.store.Exact(ctx, store.Ref{Origin: at.Origin, Seq: at.Seq}, at.Hash)
}

// ballotEntry reads an entry that every voter of a ballot needs.
func (c *counted) ballotEntry(ctx context.Context, at election.Place) (*ledger.Entry, error) {
	return c.shared.get(at.Hash, func() (*ledger.Entry, error) { return c.entry(ctx, at) })
}

// known reads the statement of a carrier.
func (c *counted) known(ctx context.Context, carrier election.Carrier) (k Known, err error) {
	e, err := c.entry(ctx, carrier.Place)
	if err != nil {
		return k, err
	}
	ev, err := eventOf(e)
	if err != nil {
		return k, err
	}
	k.Statement = *ev.Statement // a carrier always has one
	k.Statement.Network = c.store.Genesis().Network()
	k.Received = ledger.EntryTime(&e.Header)
	if carrier.Opened || k.Statement.Action != election.ActionCast {
		at := records.PlaceOf(e)
		k.Place = &at
	}
	return k, nil
}

// ended returns the reason why a card can no longer vote, or "" if it can.
func (c *counted) ended(ctx context.Context, def *election.Definition, card election.CardKey, s *election.CardState) (RefusalReason, error) {
	switch {
	case s.Closed:
		return RefusedClosed, nil
	case s.Withdrawn:
		return RefusedWithdrawn, nil
	case s.Replaced:
		return RefusedReplaced, nil
	}
	if sums, err := c.elections.NamedSums(ctx, def); err != nil || len(sums) > 0 {
		return RefusedCounting, err
	}
	// Older clients follow any amendment, so the node checks for them.
	weakened, err := c.elections.Weakened(ctx, def)
	if err != nil {
		return "", err
	}
	for _, id := range weakened {
		if before, err := c.elections.Card(ctx, id, card); err != nil || before.Registration != nil {
			return RefusedSecrecy, err
		}
	}
	return "", nil
}
