package mail

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Sweep erases outdated codes and messages, as [Service.Resume] does, while no node is running. The
// caller must hold the ledger open, which keeps a node from starting.
func Sweep(ctx context.Context, v *vault.Vault, elections ballots.Reader) error {
	o, err := openOutbox(ctx, v)
	if err != nil {
		return err
	}
	if err := o.sweep(ctx, elections, v); err != nil || len(o.queue) > 0 {
		return err
	}
	return o.close()
}

// SweepForgotten erases the mail of forgotten people from a vault that no node sends from.
func SweepForgotten(ctx context.Context, v *vault.Vault) error {
	o, err := openOutbox(ctx, v)
	if err != nil {
		return err
	}
	if err := o.sweepForgotten(v); err != nil || o.superseded == 0 {
		return err
	}
	return o.compact()
}

// sweep erases the codes of replaced cards and closed ballots, and cancels the messages that are
// no longer true. With a vault, it also erases everything about the people it has forgotten.
func (o *outbox) sweep(ctx context.Context, elections ballots.Reader, v *vault.Vault) (err error) {
	before := o.superseded
	o.swept = time.Now()
	o.ballots = map[record.ContentID]*ballotView{}
	o.gifts = map[record.ContentID]giftStates{}
	if v != nil {
		err = o.sweepForgotten(v)
	}
	live := map[record.ContentID][]*delivery{} // by ballot
	for _, d := range o.deliveries {
		holdsCode := d.Card != nil || d.Replacement != nil
		dependsOnBallot := d.State == Queued && (d.Kind == Reminder || d.Kind == Result)
		if holdsCode || dependsOnBallot {
			live[d.Subject] = append(live[d.Subject], d)
		}
	}
	for ballot, all := range live {
		err = errors.Join(err, o.sweepBallot(ctx, elections, ballot, all))
	}
	if o.superseded > before {
		err = errors.Join(err, o.compact())
	}
	return err
}

func (o *outbox) sweepForgotten(v *vault.Vault) error {
	keys, entries := map[uuid.UUID][]deliveryKey{}, []uuid.UUID{}
	for key, d := range o.deliveries {
		if d.Entry != uuid.Nil {
			keys[d.Entry], entries = append(keys[d.Entry], key), append(entries, d.Entry)
		}
	}
	missing, err := v.Missing(entries...)
	for _, entry := range missing {
		for _, key := range keys[entry] {
			o.remove(key)
		}
		delete(keys, entry)
	}
	return err
}

// ballotView is a ballot as a sweep found it.
type ballotView struct {
	status  *ballots.BallotStatus
	results *results // read when it is first needed

	// These are empty once the ballot is closed.
	voters     map[string]voterState // by ID
	registered map[string]bool       // by commitment
	valid      map[election.CardKey]bool
}

type voterState struct {
	left, voted, atDesk bool
	formerVote          bool
	proxy               string
}

// votesAsIn reports whether the voter still has the proxy that a message names, and still votes at a
// desk or by card as it says.
func (s voterState) votesAsIn(facts *voterFacts) bool {
	return s.proxy == facts.Proxy && s.atDesk == (facts.Desk != "")
}

func isNotFound(err error) bool {
	return err != nil && explain.Error(err).Class == problem.ClassNotFound
}

// readBallot returns nil if the ballot is not on the ledger, as after a change of parties.
func readBallot(ctx context.Context, elections ballots.Reader, ballot record.ContentID) (*ballotView, error) {
	b, err := elections.Status(ctx, ballots.BallotQuestion{Ballot: ballot.String()}, nil)
	if isNotFound(err) {
		return nil, nil
	}
	if err != nil || b.Phase == election.PhaseClosed {
		return &ballotView{status: b}, err
	}

	view := &ballotView{status: b, voters: map[string]voterState{}, registered: map[string]bool{}, valid: map[election.CardKey]bool{}}
	return view, elections.Voters(ctx, ballots.VotersQuestion{Ballot: b.ID.String()}, nil, func(v *ballots.Voter) error {
		view.registered[v.Commit] = true
		view.voters[v.VoterID] = voterState{
			left: !entitled(v), atDesk: v.Desk != nil, proxy: v.Proxy,
			voted: v.Stands == election.ActionCast, formerVote: v.FormerVote,
		}
		if v.Card != nil && entitled(v) {
			view.valid[*v.Card] = true
		}
		return nil
	})
}

func (o *outbox) sweepBallot(ctx context.Context, elections ballots.Reader, ballot record.ContentID, all []*delivery) error {
	view, err := readBallot(ctx, elections, ballot)
	if err != nil {
		return err
	}
	o.ballots[ballot] = view

	for _, d := range all {
		switch {
		case d.Kind == Result:
		case view == nil || view.status.Phase == election.PhaseClosed:
			erased := new(*d)
			if d.State == Queued {
				erased = d.ended(Cancelled, "voting closed before it was sent")
			}
			erased.Card = nil
			erased.Replacement = nil
			o.set(erased)
		case d.Replacement != nil && view.valid[d.Replacement[0].Card.Key]:
			for _, next := range slices.Backward(d.Replacement) {
				o.set(next)
				if next.State == Queued {
					o.hurry()
				}
			}
			err = errors.Join(err, o.file.SetWaiting(true))
		// A voter who is merely absent keeps the code: an amendment may still be copying the roll.
		case d.Card != nil && view.registered[d.Card.Commit] && !view.valid[d.Card.Key]:
			o.set(&delivery{deliveryKey: d.deliveryKey, Entry: d.Entry, Address: d.Address, Listed: d.Listed, Proxy: d.Proxy, State: NotSent})
		case d.Kind == Reminder && d.State == Queued:
			if reason := view.needsNoReminder(d); reason != "" {
				o.set(d.ended(Cancelled, reason))
			}
		}
	}
	return err
}

// needsNoReminder returns the reason why a queued reminder no longer applies, or "".
func (view *ballotView) needsNoReminder(d *delivery) string {
	now, known := view.voters[d.Recipient]
	switch then := d.Message.Voter; {
	case now.voted && !now.formerVote:
		return "voted before it was sent"
	case now.left:
		return "left the roll before it was sent"
	case known && then != nil && !now.votesAsIn(then):
		return "the way of voting changed before it was sent"
	}
	return ""
}

// entitled reports whether a voter is still on the roll.
func entitled(v *ballots.Voter) bool {
	return v.Class != election.OffRoll && v.Stands != election.ActionWithdraw
}

// Codes returns the codes of a ballot's emailed cards that are still valid, for printing them
// again. The ballot is identified by its ID before any amendment.
func (s *Service) Codes(ctx context.Context, v *vault.Vault, ballot record.ContentID) (all []cards.Held, err error) {
	if !vault.HasOutbox(s.o.Data) {
		return nil, nil
	}
	err = s.withOutbox(ctx, v, func(o *outbox) error {
		for _, d := range o.deliveries {
			if d.Kind != Card || d.Subject != ballot || d.Card == nil {
				continue
			}
			code, err := election.ParseCode(d.Card.Code)
			if err != nil {
				return err
			}
			all = append(all, cards.Held{Entry: d.Entry, Ballot: d.Card.Ballot, VoterID: d.Recipient, Code: code, Language: d.Card.Language})
		}
		return nil
	})
	return all, err
}
