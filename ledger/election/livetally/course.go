package livetally

import (
	"context"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Course is how far a ballot is, by what its desks said, and what desks and cosigners said of its
// closing.
type Course struct {
	Quorum int // how many views the close takes
	Desks  []DeskCourse
	// Closing is the announced end; nil if there is none that is to be answered. Views are the
	// first ones of cosigners for it.
	Closing *election.Place
	Views   []election.Place
	// Closes are the first records of the registrar that say that they close the ballot after that.
	// The count of the past of each says whether it does.
	Closes    []election.Place
	Moved     []MovedEnd        // before the closing
	Plan      election.Schedule // the planned end in force now, or at the closing
	cosigners []ledger.Origin
}

// MovedEnd is a record by which the registrar moved the planned end.
type MovedEnd struct {
	election.Schedule
	At election.Place
}

// DeskCourse is what a desk said. It is frozen if there is evidence against it.
type DeskCourse struct {
	Origin               ledger.Origin
	Serves, Shut, Frozen bool
}

// Course returns how far an official ballot is.
func (e *Elections) Course(ctx context.Context, ballot record.ContentID) (*Course, error) {
	if err := e.begun(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	c := &Course{Quorum: e.board.rules.Quorum, cosigners: e.board.rules.Cosigners}
	b := e.board.ballots[ballot]
	if b == nil {
		return c, nil
	}
	var answered *closing
	for _, m := range b.marks {
		if of := e.board.closings[m.at.Hash]; of != nil {
			answered = of
			break // the first one after the opening is the one
		}
	}
	c.Plan = election.Schedule{Closes: b.Closes, Autoclose: b.Autoclose}
	for _, f := range b.moved {
		if answered == nil || !e.graph.Precedes(answered.id, f.id) {
			c.Moved = append(c.Moved, MovedEnd{*f.event.Schedule, f.at})
			c.Plan = *f.event.Schedule
		}
	}
	for _, desk := range b.Desks {
		d := DeskCourse{Origin: desk, Serves: b.serving[desk], Frozen: e.held.Evidence(desk) != nil}
		d.Shut = answered != nil && answered.shuts[desk]
		c.Desks = append(c.Desks, d)
	}
	if answered == nil {
		return c, nil
	}
	c.Closing = &answered.at
	for _, o := range c.cosigners {
		if views := answered.views[o]; len(views) > 0 {
			c.Views = append(c.Views, election.Place{Origin: o, Seq: e.graph.Seq(views[0])})
		}
	}
	for _, m := range b.marks {
		if m.event.Action == election.ActionClose && e.graph.Precedes(answered.id, m.id) && len(c.Closes) < mostCloses {
			c.Closes = append(c.Closes, m.at)
		}
	}
	return c, nil
}

// TimeOf returns when an entry was written, by the clock of its node.
func (e *Elections) TimeOf(ctx context.Context, at election.Place) (time.Time, error) {
	stored, err := e.store.Get(ctx, store.Ref{Origin: at.Origin, Seq: at.Seq})
	if err != nil {
		return time.Time{}, err
	}
	return ledger.EntryTime(&stored.Header), nil
}

func (c *Course) desk(o ledger.Origin) DeskCourse {
	if i := slices.IndexFunc(c.Desks, func(d DeskCourse) bool { return d.Origin == o }); i >= 0 {
		return c.Desks[i]
	}
	return DeskCourse{Origin: o}
}

// Serves reports whether an origin serves the ballot as a desk.
func (c *Course) Serves(o ledger.Origin) bool { return c.desk(o).Serves }

// Shut reports whether a desk has shut for the closing.
func (c *Course) Shut(o ledger.Origin) bool { return c.desk(o).Shut }

// Unshut returns the desks that cosigners wait for.
func (c *Course) Unshut() (desks []ledger.Origin) {
	for _, d := range c.Desks {
		if c.Closing != nil && d.Serves && !d.Shut && !d.Frozen {
			desks = append(desks, d.Origin)
		}
	}
	return desks
}

// Unviewed returns the cosigners without a view of the closing.
func (c *Course) Unviewed() (cosigners []ledger.Origin) {
	for _, o := range c.cosigners {
		if c.Closing != nil && !slices.ContainsFunc(c.Views, func(v election.Place) bool { return v.Origin == o }) {
			cosigners = append(cosigners, o)
		}
	}
	return cosigners
}
