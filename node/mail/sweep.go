package mail

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/cards"
	"pyvnode/node/vault"
)

// Sweep does the erasing of [Service.Resume] while no node is running. The caller must hold the
// ledger open, which keeps a node from starting.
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
	if v != nil {
		err = o.sweepForgotten(v)
	}
	live := map[record.ContentID][]*delivery{} // by ballot
	for _, d := range o.deliveries {
		if d.Card != nil || d.Kind == Reminder && d.State == Queued {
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

func (o *outbox) sweepBallot(ctx context.Context, elections ballots.Reader, ballot record.ContentID, all []*delivery) error {
	b, err := elections.Status(ctx, ballots.BallotQuestion{Ballot: ballot.String()}, nil)
	if err != nil {
		return err
	}
	if b.Phase == election.PhaseClosed {
		for _, d := range all {
			erased := new(*d)
			if d.State == Queued {
				erased = d.ended(Cancelled, "voting closed before it was sent")
			}
			erased.Card = nil
			o.set(erased)
		}
		return nil
	}
	registered, valid, voted := map[string]bool{}, map[election.CardKey]bool{}, map[string]bool{}
	err = elections.Voters(ctx, ballots.VotersQuestion{Ballot: b.ID.String()}, nil, func(v *ballots.Voter) error {
		registered[v.Commit], voted[v.VoterID] = true, v.Stands == election.ActionCast
		if v.Card != nil && entitled(v) {
			valid[*v.Card] = true
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, d := range all {
		switch {
		// A voter who is merely absent keeps the code: an amendment may still be copying the roll.
		case d.Card != nil && registered[d.Card.Commit] && !valid[d.Card.Key]:
			o.remove(d.deliveryKey)
		case d.Kind == Reminder && d.State == Queued && voted[d.Recipient]:
			o.set(d.ended(Cancelled, "voted before it was sent"))
		}
	}
	return nil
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
