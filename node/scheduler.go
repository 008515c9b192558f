package node

import (
	"context"

	"pyvnode/node/access/journal"
	"pyvnode/node/ballots"
)

// attend does what officers of this node have decided before, such as to end a ballot at its planned end, until ctx ends.
func (r *Running) attend(ctx context.Context) {
	writer := r.node.Noting(r.journal, journal.Entry{Way: journal.Itself, Who: "node"})
	ballots.RunScheduler(ctx, ballots.SchedulerOptions{
		Elections: r.office(writer), MaySign: r.mayWrite, Write: r.write, Logger: r.log,
		LostShares: func(losses []ballots.ShareLoss) { r.lostShares.Store(&losses) },
	})
}
