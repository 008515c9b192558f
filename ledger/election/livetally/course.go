package livetally

import (
	"cmp"
	"context"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Course is the progress of a ballot: which desks serve it, and how desks and cosigners responded
// to its closing.
type Course struct {
	Quorum int // number of views that the close needs
	Desks  []DeskCourse
	Opened bool // the registrar has opened the voting
	// Closing is the announced end of the ballot, or nil if no closing needs a response. Views
	// holds each cosigner's first view of it.
	Closing *election.Place
	Views   []election.Place
	// Closes lists the registrar's first close records after a closing, backed ones first. Only
	// counting the causal past of each shows whether it is valid.
	Closes  []election.Place
	Moved   []MovedEnd        // reschedules before the closing
	Plan    election.Schedule // the planned end in force now, or at the closing
	Decided int               // the number of the registrar's decisions on ties, whether they count or not
	// NeedsBacking means that the registrar has forked its log, so only its backed entries show the
	// ballot's phase.
	NeedsBacking bool

	cosigners []ledger.Origin
}

// MovedEnd is a record in which the registrar rescheduled the end of the ballot.
type MovedEnd struct {
	election.Schedule
	At election.Place
}

// DeskCourse is the state of a desk. Frozen means that there is evidence of misbehavior against it.
type DeskCourse struct {
	Origin               ledger.Origin
	Serves, Shut, Frozen bool
}

// Course returns the progress of an official ballot.
func (e *Elections) Course(ctx context.Context, ballot record.ContentID) (*Course, error) {
	if err := e.ensureLoaded(ctx); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	c := &Course{Quorum: e.board.rules.Quorum, cosigners: e.board.rules.Cosigners}
	b := e.board.ballots[ballot]
	if b == nil {
		return c, nil
	}
	answered := e.board.closingOf(b)
	c.NeedsBacking = e.board.index.NeedsBacking(e.graph, &e.domain, b.Registrar)
	c.Opened = b.Opened()
	c.Decided = len(b.Decided)
	c.Plan = election.Schedule{Closes: b.Closes, Autoclose: b.Autoclose}
	for _, r := range b.Reschedules(e.graph) {
		c.Moved = append(c.Moved, MovedEnd{*r.Event.Schedule, r.At})
		c.Plan = *r.Event.Schedule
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
			first := slices.MinFunc(views, func(a, b count.ID) int { return cmp.Compare(e.graph.Seq(a), e.graph.Seq(b)) })
			c.Views = append(c.Views, election.Place{Origin: o, Seq: e.graph.Seq(first)})
		}
	}
	c.Closes = b.CandidateCloses()
	return c, nil
}

// TimeOf returns when an entry was written, according to its author's clock.
func (e *Elections) TimeOf(ctx context.Context, at election.Place) (time.Time, error) {
	stored, err := e.store.Exact(ctx, store.Ref{Origin: at.Origin, Seq: at.Seq}, at.Hash)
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

// Shut reports whether a desk has shut in response to the closing.
func (c *Course) Shut(o ledger.Origin) bool { return c.desk(o).Shut }

// Unshut returns the desks that the cosigners are waiting for.
func (c *Course) Unshut() (desks []ledger.Origin) {
	for _, d := range c.Desks {
		if c.Closing != nil && d.Serves && !d.Shut && !d.Frozen {
			desks = append(desks, d.Origin)
		}
	}
	return desks
}

// Unviewed returns the cosigners that have not yet written a view of the closing.
func (c *Course) Unviewed() (cosigners []ledger.Origin) {
	for _, o := range c.cosigners {
		if c.Closing != nil && !slices.ContainsFunc(c.Views, func(v election.Place) bool { return v.Origin == o }) {
			cosigners = append(cosigners, o)
		}
	}
	return cosigners
}
