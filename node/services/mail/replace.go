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
		return s.stageReplacement(o, a, t, a.newDelivery(o, m, t), about, made)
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
	case t.leavesAddress():
		a.Changes = append(a.Changes, "a notice that the old card is cancelled goes to "+t.reached)
	}
	if m.DryRun {
		return nil
	}

	err = o.sweep(context.WithoutCancel(ctx), s.o.Elections, nil)
	t.setState(o.deliveries[key])
	return err
}

// leavesAddress reports whether the target's old card has reached another address than the new one will.
func (t *target) leavesAddress() bool { return t.reached != "" && !sameAddress(t.reached, t.Address) }

// stageReplacement stores the delivery of a new card, and any notice to the old address. They take
// effect once the card is on the ledger.
func (s *Service) stageReplacement(o *outbox, a *audience, t *target, card *delivery, about *cards.About, made *cards.Voter) error {
	card.Card = &storedCard{made.Code.Print(), about.ID, about.CardKey(made), t.commit, t.voter.Language}
	card.Undelivered = true

	key := card.deliveryKey
	old := *cmp.Or(o.deliveries[key], &delivery{deliveryKey: key, Entry: t.entry, State: NotSent})
	old.Replacement = []*delivery{card}
	if t.leavesAddress() {
		old.Replacement = append(old.Replacement, s.cancellationNotice(a, t, &old, card))
	}
	return errors.Join(o.file.SetWaiting(true), o.update(&old))
}

// cancellationNotice returns the message to the old address. It names the voter, as the cancelled card
// did. A stranger may read it, so it does not say who has the new card.
func (s *Service) cancellationNotice(a *audience, t *target, old, card *delivery) *delivery {
	c := newLetter(t.voter.Language, "replaced.subject", "Name", t.voter.Name, "Title", a.Title)
	c.say("replaced.body", "Organisation", s.o.Branding().Name, "Name", t.voter.Name, "Title", a.Title)
	c.say(cancellationReason(old.Proxy, card.Proxy), "Name", t.voter.Name)
	c.say("replaced.unexpected")
	return &delivery{
		deliveryKey: deliveryKey{cancellation, card.Subject, card.Card.Key.String()},
		Entry:       old.Entry,
		Address:     t.reached,
		State:       Queued,
		At:          time.Now(),
		Message:     &message{attempts: newAttempts(), Letter: c.Letter},
	}
}

// cancellationReason returns the key of the text that says why a card was cancelled. The arguments are
// the proxy holders who got the old and the new card, or "" for the voter.
func cancellationReason(before, now string) string {
	switch {
	case before == now:
		return "replaced.address"
	case before == "":
		return "replaced.appointed"
	case now == "":
		return "replaced.ended"
	}
	return "replaced.moved"
}
