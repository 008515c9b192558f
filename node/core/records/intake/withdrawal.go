package intake

import (
	"context"
	"fmt"

	"pyvnode/node/base/access/authority"
)

// A registrar that is also a desk can write a withdrawal that gets two verdicts, after which nobody can
// ever count the ballot (rule V10). Released rules cannot change, so such a record must not be written.

// mayBreakCount reports whether a record is a withdrawal that must pass [Desk.checkWithdrawal].
func (d *Desk) mayBreakCount(ctx context.Context, c *authority.Claims) (bool, error) {
	vote := &c.Event
	if d == nil || !dependsOnDesk(c) || vote.Malformed || vote.Step != authority.StepWithdraw || vote.Registration == nil {
		return false, nil
	}

	ballot, err := d.event(ctx, authority.KindBallot, vote.Ballot)
	if err != nil {
		return false, fmt.Errorf("read the ballot of a withdrawal: %w", err)
	}
	if ballot.Definition == nil {
		return true, nil // the definition may still be queued
	}
	return d.isRegistrarAndDesk(ballot.Definition), nil
}

func (d *Desk) isRegistrarAndDesk(ballot *authority.Definition) bool {
	return ballot != nil && ballot.Registrar == d.own && ballot.RegistrarIsDesk
}

// checkWithdrawal asks the count whether a withdrawal is safe after all records that are queued. The
// caller has locked d.order.
func (d *Desk) checkWithdrawal(ctx context.Context, vote *authority.Event) error {
	barrier, err := d.s.Submit(ctx) // requests complete in order
	if err == nil {
		_, err = barrier.Wait(ctx)
	}
	if err != nil {
		return fmt.Errorf("wait for the records before a withdrawal: %w", err)
	}

	ballot, err := d.event(ctx, authority.KindBallot, vote.Ballot)
	if err != nil || !d.isRegistrarAndDesk(ballot.Definition) {
		return err
	}
	return d.count().CheckWithdrawal(ctx, vote.Ballot, *vote.Registration)
}
