package tasklist

import (
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/reach"
)

// Outages returns the times before the deadline at which members could not vote in a ballot that
// this node organises.
func (l *Lister) Outages(b ballotpage.View) []reach.Outage {
	period, ok := ballots.VotingPeriod(b.BallotStatus)
	if !ok {
		return nil
	}
	return l.Node.Address().Outages(period.Opened, period.Until)
}

// LostTime returns how long members could not vote in a ballot that this node organises, since its
// deadline was last moved.
func (l *Lister) LostTime(b ballotpage.View) time.Duration {
	period, ok := ballots.VotingPeriod(b.BallotStatus)
	if !ok {
		return 0
	}
	return l.Node.Address().LostTime(period)
}

// MaySleep reports whether members depend on this machine to vote, and nothing keeps it awake.
func (l *Lister) MaySleep(b ballotpage.View) bool {
	return b.Phase == election.PhaseOpen && b.Is("registrar") && l.Node.Address().MaySleep()
}
