package tasklist

import (
	"slices"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/reach"
)

// Outages returns the times before the deadline at which members could not vote in a ballot that
// this node organises. It leaves out the time since a restored backup, which only looks like an outage:
// the node may have run, and taken votes that are now lost.
func (l *Lister) Outages(b ballotpage.View) []reach.Outage {
	period, ok := b.BallotStatus.VotingPeriod()
	if !ok {
		return nil
	}
	return withoutRestore(l.Node.Address().Outages(period.Opened, period.Until), b.OwnRestore())
}

// withoutRestore removes the outages that overlap the period of a restore, which may be nil.
func withoutRestore(all []reach.Outage, restore *ballots.Caveat) []reach.Outage {
	if restore == nil {
		return all
	}
	return slices.DeleteFunc(all, func(o reach.Outage) bool {
		return o.Until.After(restore.From) && !o.From.After(restore.Until)
	})
}

// LostTime returns how long members could not vote in a ballot that this node organises, since its
// deadline was last moved. A restore counts only if it has put the closing on hold.
func (l *Lister) LostTime(b ballotpage.View) time.Duration {
	period, ok := b.BallotStatus.VotingPeriod()
	if !ok {
		return 0
	}
	switch {
	case b.ClosingHeld:
		return max(l.Node.Address().LostTime(period), b.TimeLostToRestore())
	case len(l.Outages(b)) == 0:
		return 0
	}
	return l.Node.Address().LostTime(period)
}

// MaySleep reports whether members depend on this machine to vote, and nothing keeps it awake.
func (l *Lister) MaySleep(b ballotpage.View) bool {
	return b.Phase == election.PhaseOpen && b.Is("registrar") && l.Node.Address().MaySleep()
}
