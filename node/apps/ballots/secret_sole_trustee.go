package ballots

import (
	"context"
	"errors"
	"log/slog"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
)

// SoleTrusteeWarning is what an officer must know before defining a ballot with a sole trustee.
const SoleTrusteeWarning = "this computer holds the only key. It decrypts only the totals, then destroys the key. " +
	"Until then, anyone who controls it could copy the key and read every vote unnoticed. " +
	"If it fails before the count and has no backup, the vote must be repeated. " +
	"For a contested election, add independent parties"

// OneParty reports whether a network has a single party. Only there may one trustee hold the whole key
// of a secret ballot.
func OneParty(rules *ledger.Rules) bool { return len(rules.Named()) == 1 }

// Sole reports whether one trustee holds the whole key. It is false for an open ballot.
func (s *SealedStatus) Sole() bool { return s != nil && len(s.Trustees) == 1 }

// refuseSoleTrustee returns a refusal if a ballot has a sole trustee although the key could be shared.
func (o *OfficeReader) refuseSoleTrustee(d *election.Definition) error {
	own, _ := o.reader.Own()
	s := d.Trustees()
	if s == nil || len(s.Trustees) > 1 {
		return nil
	}
	if isOnlyParty := OneParty(&o.reader.Genesis().Rules) && s.Trustees[0] == own; isOnlyParty {
		return nil
	}
	return problem.Refuse(problem.ClassUsage, "sole-trustee", "name at least two trustees",
		"a sole trustee could read every vote, so only the node of a one-party network can be one")
}

// planSoleTrustee completes the plan of a definition that makes this node the sole trustee.
func (o *Office) planSoleTrustee(p *recordPlan) {
	p.warns(SoleTrusteeWarning)
	p.Next, p.ToDo = "register the voters, then open the ballot", problem.Do(problem.EnterRoll)
	if o.secrets == nil || o.nodeWrite == nil {
		p.blocked = errors.ErrUnsupported
	}
}

// owesOffer reports whether this node has defined a ballot as its sole trustee, which accepts the role,
// but has not written its offer yet.
func (o *OfficeReader) owesOffer(ctx context.Context, d *election.Definition) (bool, error) {
	if !d.SoleTrustee() || o.refuseSoleTrustee(d) != nil {
		return false, nil
	}
	key, err := o.tallies.Key(ctx, d.ID)
	return err == nil && key.Stage == ceremony.AwaitsOffers, err
}

// followUp takes a sole trustee's steps right after the record that makes them due, so that they are
// done when the officer's request returns, even if the node is not running. The record is written by
// then, so a failure is only a warning: a running node retries.
func (o *Office) followUp(ctx context.Context, p *recordPlan) {
	switch p.Action {
	case election.ActionDefine, ActionAmend, election.ActionKeyOffer, election.ActionOpen, election.ActionClose, election.ActionCountSum:
		if err := o.advanceSoleTrustee(ctx, p.Ballot.ID); err != nil {
			p.warns("this node could not finish its work as trustee, and tries again while it runs: %s", problem.MessageOf(err))
		}
	}
}

func (o *Office) advanceSoleTrustee(ctx context.Context, ballot record.ContentID) error {
	d, err := o.tallies.Definition(ctx, ballot)
	if err != nil || !d.SoleTrustee() || o.secrets == nil || o.nodeWrite == nil {
		return err
	}
	owed, err := o.owesOffer(ctx, d)
	if err != nil {
		return err
	}
	if owed {
		offer, err := o.plan(ctx, &Act{Action: election.ActionKeyOffer, Ballot: ballot.String()}, nil)
		if err != nil {
			return err
		}
		if err := o.write(ctx, offer, nil); err != nil {
			return err
		}
	}
	own, _ := o.reader.Own()
	return trustee.Advance(ctx, trustee.Options{
		Secrets: o.secrets, Elections: o.tallies, Own: own, Write: o.nodeWrite, Logger: slog.New(slog.DiscardHandler),
		MaySign: func() error { return nil }, // the node has just signed the officer's record
	}, ballot)
}

// planSoleDecryption says what follows the close of a ballot with a sole trustee.
func (o *OfficeReader) planSoleDecryption(ctx context.Context, p *recordPlan, s *ballotState) error {
	lacksKey, err := o.lacksKeyShares(ctx, s)
	if err != nil {
		return err
	}
	if lacksKey {
		p.next("the totals stay encrypted until you restore the key from a backup or a saved copy", problem.RestoreTrustee)
		return nil
	}

	closing, err := o.timeOf(ctx, *s.word.Closing)
	if err != nil {
		return err
	}
	exposure, votes, err := o.exposure(ctx, s, closing)
	if err != nil {
		return err
	}
	if exposure.Any() {
		p.warnOfExposure(exposure, votes)
		p.NeedsApproval = true
		p.next("the totals stay encrypted until you approve", problem.CountTrustee)
		return nil
	}
	p.changes("this node decrypts the totals, then destroys the key")
	p.next("see the result", problem.CountBallot)
	return nil
}
