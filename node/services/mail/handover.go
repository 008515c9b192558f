package mail

import (
	"context"
	"fmt"
	"slices"

	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
)

// Handover is the outcome of [Sender.HandOver], or of its dry run.
type Handover struct {
	Changes  []string // the effects on the roll; a dry run names the voters in them
	Warnings []string

	Name     string // the person who now votes
	Address  string // their address
	Shared   bool   // the card is emailed to an address that another voter has too
	Unsent   string // why the card is not emailed; empty if it is
	Notified string // the address that is told that its card is cancelled; empty if there is none
}

// HandOver appoints, moves or ends a proxy, and replaces the voter's card in the same record. The new
// card is emailed to whoever now votes, if that is possible, and can be printed in any case.
//
// The card is always replaced, because the node cannot know who has seen a printed or forwarded one.
// A crash cannot separate the steps, for the same reason as in replaceCard.
func (s Sender) HandOver(ctx context.Context, v *vault.Vault, of registry.Proxy) (done *Handover, err error) {
	// Testing the voting page is slow, so it happens before the outbox is locked.
	obstacle := s.CardObstacle(ctx)

	page, _ := s.o.Links()
	r := &registry.Registry{Elections: s.Elections, Genesis: s.o.Genesis, Vault: v, Page: page}
	err = s.withOutbox(ctx, v, func(o *outbox) (err error) {
		done, err = s.handOver(ctx, r, o, of, obstacle)
		return err
	})
	return done, r.NameVotersInError(ctx, of.Ballot, err)
}

// CardObstacle returns the reason why an emailed card would be useless now, or nil.
func (s *Service) CardObstacle(ctx context.Context) error {
	if s.config.Load().Setup == nil {
		return errNoMailbox
	}
	if s.awaitsPhone() {
		return health.ErrNoPhone
	}
	return s.o.VerifyAddress(ctx)
}

// awaitsPhone reports whether the voting page is behind a tunnel that no other device has tested.
func (s *Service) awaitsPhone() bool {
	address := s.o.Status().Address
	return address != nil && address.AwaitsPhone()
}

// handOver does the work of [Sender.HandOver]. The caller must hold mu.
func (s Sender) handOver(ctx context.Context, r *registry.Registry, o *outbox, of registry.Proxy, obstacle error) (*Handover, error) {
	m := &Mailing{Kind: Card, Of: of.Ballot}
	a, err := s.audience(ctx, r.Vault, o, m, r.Language, true)
	if err != nil {
		return nil, err
	}
	t, err := a.retarget(of)
	if err != nil {
		return nil, err
	}
	done := a.describeHandover(t, obstacle)

	keep := func(about *cards.About, made *cards.Voter) error {
		if err := registry.StoreCodes(ctx, r.Vault, about, *made); err != nil {
			return fmt.Errorf("store the new card: %w", err)
		}
		card := a.newDelivery(o, m, t)
		if done.Unsent != "" { // the delivery still directs later mailings to whoever now votes
			card = card.ended(NotSent, "")
			card.Address = ""
		}
		return s.stageReplacement(o, a, t, card, about, made)
	}
	ask := registry.Reissue{Ballot: of.Ballot, Voter: of.Voter, Holder: of.Holder, InPerson: of.InPerson, DryRun: of.DryRun}
	plan, err := r.Reissue(ctx, ask, nil, keep)
	if err != nil {
		return nil, err
	}

	if of.DryRun {
		err = r.NameVoters(ctx, plan)
	} else {
		err = o.sweep(context.WithoutCancel(ctx), s.o.Elections, nil)
	}
	done.Changes = plan.Changes
	done.Warnings = append(plan.Warnings, done.Warnings...)
	return done, err
}

// retarget changes a voter's target to the person who votes after a change of proxy, and returns it.
// The request must name the voter and the holder by their IDs.
func (a *audience) retarget(of registry.Proxy) (*target, error) {
	tb := a.builder
	at := slices.IndexFunc(a.targets, func(t *target) bool { return t.ID == of.Voter })
	holder := tb.byID[of.Holder]
	if at < 0 || (holder == nil && !of.InPerson) {
		return nil, problem.Refuse(problem.ClassNotFound, "not-registered", "see who can vote", "this member is not on the roll, or has withdrawn")
	}

	old := a.targets[at]
	voter := *tb.byID[of.Voter]
	if voter.Proxy == of.Holder { // a second click must not replace the card again
		return nil, problem.Refuse(problem.ClassFailure, "unchanged", "", "voter %s already votes that way", voter.VoterID)
	}
	voter.Proxy = of.Holder

	t := contact(&voter, tb.emailedCard(&voter), tb.addresses)
	if holder != nil {
		t.redirect(contact(holder, tb.emailedCard(holder), tb.addresses))
	}
	t.ID = old.ID
	t.reached = old.reached
	t.voter = new(factsOf(&voter, holder, old.voter.Language))

	a.targets[at] = t
	a.checkAddresses()
	return t, nil
}

// describeHandover says where a target's new card goes. obstacle is the result of [Service.CardObstacle].
func (a *audience) describeHandover(t *target, obstacle error) *Handover {
	done := &Handover{Name: t.voter.Name, Address: t.Address}
	if t.proxy != "" {
		done.Name = t.voter.Holder
	}
	if t.leavesAddress() {
		done.Notified = t.reached
	}

	switch {
	case obstacle != nil:
		done.Unsent = problem.MessageOf(obstacle)
	case a.Blocked != nil:
		done.Unsent = a.Blocked.Message
	case t.Obstacle != "":
		done.Unsent = done.Name + " has no valid email address"
	default:
		done.Shared = t.Shared
		done.Warnings = a.Warnings
	}
	return done
}
