package node

import (
	"context"

	"pyvnode/node/access/journal"
	"pyvnode/node/ballots"
)

// attend runs the actions that officers scheduled, such as closing a ballot at its planned end,
// until ctx is done.
func (r *Running) attend(ctx context.Context) {
	writer := r.node.Noting(r.journal, journal.Entry{Way: journal.Itself, Who: "node"})
	ballots.RunScheduler(ctx, ballots.SchedulerOptions{
		Elections: r.office(writer), MaySign: r.mayWrite, Write: r.write, Logger: r.log,
		LostShares: func(losses []ballots.ShareLoss) { r.lostShares.Store(&losses) },
	})
}

// conduct does the node's automatic work in meetings until ctx is done.
func (r *Running) conduct(ctx context.Context) {
	writer := r.node.Noting(r.journal, journal.Entry{Way: journal.Itself, Who: "node"})
	ballots.RunMeetings(ctx, ballots.SchedulerOptions{Elections: r.office(writer), MaySign: r.mayWrite, Logger: r.log})
}
