package mail

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
)

// Sender is the mail service, acting with the authority of one user.
type Sender struct {
	*Service
	Elections ballots.Elections // registers replacement cards and signs results with that user's authority
}

// replaceCard cancels a voter's card, and queues a new one and a notice to the old address. Both
// messages are stored before the card is registered, and the sweep that finds it on the ledger queues
// them, so a crash cannot separate the steps.
func (s Sender) replaceCard(ctx context.Context, v *vault.Vault, o *outbox, a *audience, m *Mailing) error {
	t := a.find(m.Only)
	key := a.key(o, t)
	keep := func(about *cards.About, made *cards.Voter) error {
		if err := registry.StoreCodes(ctx, v, about, *made); err != nil {
			return err
		}
		card := a.newDelivery(o, m, t)
		card.Card = &storedCard{made.Code.Print(), about.ID, about.CardKey(made), t.commit, t.voter.Language}
		card.Undelivered = true

		old := *cmp.Or(o.deliveries[key], &delivery{deliveryKey: key, Entry: t.entry, State: NotSent})
		old.Replacement = []*delivery{card}
		if t.reached != "" && !sameAddress(t.reached, t.Address) {
			old.Replacement = append(old.Replacement, s.cancellationNotice(a, t, card))
		}
		return errors.Join(o.file.SetWaiting(true), o.update(&old))
	}

	page, _ := s.o.Links()
	r := &registry.Registry{Elections: s.Elections, Genesis: s.o.Genesis, Vault: v, Page: page}
	done, err := r.Reissue(ctx, registry.Reissue{Ballot: a.ID.String(), Voter: t.ID, DryRun: m.DryRun}, nil, keep)
	if err != nil {
		return err
	}
	if m.DryRun {
		if err := r.NameVoters(ctx, done); err != nil {
			return err
		}
	}
	a.Changes = slices.Concat(done.Changes, []string{"the new card goes to " + t.Address}, a.Changes)
	a.Warnings = append(a.Warnings, done.Warnings...)
	if t.voted {
		a.Warnings = append(a.Warnings, "a vote has already been cast for this voter, perhaps by somebody else; it counts unless they vote with the new card")
	}
	switch {
	case t.reached == "" && t.trace != "":
		a.Warnings = append(a.Warnings, "the old address is no longer on record, so it is not told")
	case t.reached != "" && !sameAddress(t.reached, t.Address):
		a.Changes = append(a.Changes, "a notice that the old card is cancelled goes to "+t.reached)
	}
	if m.DryRun {
		return nil
	}

	err = o.sweep(context.WithoutCancel(ctx), s.o.Elections, nil)
	t.setState(o.deliveries[key])
	return err
}

// cancellationNotice returns the message to the old address. A stranger may read it, so it names
// neither the voter nor their new address.
func (s *Service) cancellationNotice(a *audience, t *target, card *delivery) *delivery {
	c := newLetter(t.voter.Language, "replaced.subject", "Title", a.Title)
	c.say("replaced.body", "Organisation", s.o.Branding().Name, "Title", a.Title)
	return &delivery{
		deliveryKey: deliveryKey{cancellation, card.Subject, card.Card.Key.String()},
		Entry:       t.entry,
		Address:     t.reached,
		State:       Queued,
		At:          time.Now(),
		Message:     &message{attempts: newAttempts(), Letter: c.Letter},
	}
}
