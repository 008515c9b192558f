package tasklist

import (
	"time"

	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/reach"
)

// Outages returns the times before the deadline at which members could not vote in a ballot that
// this node organises.
func (l *Lister) Outages(b ballotpage.View) []reach.Outage {
	if b.Opened == nil || b.IsMeeting || !b.Is("registrar") {
		return nil
	}
	until := time.Now()
	if b.Closing != nil {
		until = b.Closing.Time.Time
	}
	if end := b.PlannedEnd(); end.After(b.Opened.Time.Time) && end.Before(until) {
		until = end
	}
	return l.Node.Address().Outages(b.Opened.Time.Time, until)
}

// LostTime returns the length of the outages since the deadline was last moved.
func LostTime(b ballotpage.View, outages []reach.Outage) (total time.Duration) {
	for _, o := range outages {
		if n := len(b.Moved); n == 0 || o.From.After(b.Moved[n-1].Time.Time) {
			total += o.Until.Sub(o.From)
		}
	}
	return total
}
