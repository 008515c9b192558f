package ballots

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

const (
	// chairPatience is how long the chair's call waits for other parties: for a key, or for a result.
	chairPatience = 20 * time.Second
	// chairPoll is how often such a call checks for timeouts while the ledger does not change.
	chairPoll = 100 * time.Millisecond
)

// Chair implements [Meetings]. It applies the action, opens an item if the action asks for that,
// and waits for the result of a ballot that the action ended.
//
// Each item of a meeting is a ballot of its own, and goes through these stages:
//
//  1. Planned. It exists only in the office's local agenda (agenda.go).
//  2. Prepared. prepare writes its definition, copies the members present to its roll and, if it is
//     secret, starts the key generation (itemprepare.go).
//  3. Open. openItem completes the preparation and writes the opening record.
//  4. Closing. endItem writes the closing record, or stops the item without a result.
//  5. Closed. closeDue writes the close once the cosigners have reported the votes that they hold,
//     and finish waits for the count (itemclose.go).
//
// On a running node, the conductor also performs stages 2 and 5 in the background. Progress is
// always read from the ledger (sitting.go), so it survives a crash. Records that any ballot has
// are validated and written by perform.
func (o *office) Chair(ctx context.Context, c Chairing, p problem.Progress) (*MeetingStatus, error) {
	opens := c.Action == ChairOpen || c.Action == ChairRunOff
	if opens { // keep the conductor from preparing another item meanwhile
		o.opts.Venue.opening.Add(1)
		defer o.opts.Venue.opening.Add(-1)
	}

	var ended *record.ContentID
	err := o.asOffice(ctx, c.Meeting, p, func(m *sitting) (err error) {
		c.Meeting = m.ID.String()
		ended, err = o.applyChairing(ctx, m, &c)
		return err
	})
	if err == nil && opens {
		err = o.openItem(ctx, &c, p)
	}
	if err != nil {
		return nil, err
	}

	offline := o.opts.Follows == nil // there is no conductor to continue
	wantsResult := ended != nil && !c.NoWait && c.Action != ChairStop
	if offline || wantsResult {
		if err := o.finish(ctx, c.Meeting, ended, p); err != nil {
			return nil, err
		}
	}
	return o.Meeting(ctx, MeetingQuestion{Meeting: c.Meeting}, p)
}

// applyChairing calls the function that checks and writes an action. It returns the ballot that the
// action ended, if any.
func (o *office) applyChairing(ctx context.Context, m *sitting, c *Chairing) (ended *record.ContentID, err error) {
	if m.closing != nil && c.Action != ChairEnd && c.Action != ChairClose {
		return nil, m.mustBeOpen()
	}
	switch c.Action {
	case ChairAdd:
		return nil, o.addItems(m, c)
	case ChairEdit, ChairMove, ChairRemove:
		return nil, o.changeItem(m, c)
	case ChairDoor:
		m.agenda.Door = c.Door
		return nil, o.saveAgenda(m)
	case ChairWithdraw:
		return nil, o.withdrawItem(ctx, m, c)
	case ChairNote:
		return nil, o.writeNote(ctx, m, strings.TrimSpace(c.Text))
	case ChairAmend:
		return nil, o.amendItem(ctx, m, c)
	case ChairRunOff:
		c.Item, err = o.addRunOff(ctx, m, c)
		return nil, err
	case ChairOpen:
		return nil, nil // openItem may wait for other parties, so it takes the lock itself
	case ChairClose, ChairStop:
		return o.endItem(ctx, m, c)
	case ChairEnd:
		return &m.ID, o.endMeeting(ctx, m)
	}
	return nil, problem.Refuse(problem.ClassUsage, "usage", "", "unknown action %q", record.Shorten(string(c.Action)))
}

// asOffice calls do with the current state of a meeting, which nothing else changes meanwhile. It
// refuses on any node but the office.
func (o *office) asOffice(ctx context.Context, meeting string, p problem.Progress, do func(*sitting) error) error {
	if err := records.MayWrite(o.reader); err != nil {
		return err
	}
	if o.writer == nil {
		return errors.ErrUnsupported
	}
	o.acting.Lock()
	defer o.acting.Unlock()
	if err := o.refuseEnded(ctx, meeting, p); err != nil {
		return err
	}
	m, err := o.loadSitting(ctx, meeting)
	if err != nil {
		return err
	}
	if !m.isOffice() {
		return problem.Refuse(problem.ClassDenied, "not-registrar", "do it on the office's node",
			"only the meeting's office, %s, can run it; this node is %s", m.parties.Of(m.Registrar), m.parties.Of(m.own))
	}
	return do(m)
}

// openItem completes the preparation of an item, and opens it. Members may arrive while it waits for
// the key, so each step starts from the current state.
func (o *office) openItem(ctx context.Context, c *Chairing, p problem.Progress) error {
	for last := time.Now(); ; {
		changed, opened := o.tallies.Changed(), false
		var step preparation
		err := o.asOffice(ctx, c.Meeting, p, func(m *sitting) error {
			if err := m.mayOpen(c.WithoutQuorum); err != nil {
				return err
			}
			item, err := m.pending(c.Item)
			if err != nil {
				return err
			}
			if first := m.undecidedAmendment(item); first != nil {
				return problem.Refuse(problem.ClassFailure, "amendment-first", "finish or withdraw that first", "amendment %s to this motion is %s", first.Number, first.Phase).
					Try(problem.ShowMeeting, m.short())
			}
			c.Item = item.ID
			if step, err = o.prepare(ctx, m, item, p); err != nil || step.ready == nil {
				return err
			}
			_, err = o.perform(ctx, &Act{Action: election.ActionOpen, Ballot: step.ready.ID.String()}, p)
			opened = true
			return err
		})
		switch {
		case err != nil || opened:
			return err
		case step.keyless == nil:
			last = time.Now()
		case o.opts.Follows == nil || time.Since(last) > chairPatience:
			return step.keyless
		default:
			if err := await(ctx, changed); err != nil {
				return err
			}
		}
	}
}

// mayOpen returns a refusal if no item can be opened now.
func (m *sitting) mayOpen(withoutQuorum bool) error {
	if err := m.mustBeOpen(); err != nil {
		return err
	}
	switch a, open := m.attendance, m.openItem(); {
	case open != nil:
		return problem.Refuse(problem.ClassFailure, "item-open", "close or stop it first", "item %s is open", open.Definition.Number).
			Try(problem.CloseItem, m.short())
	case a.Present.Number == 0:
		return problem.Refuse(problem.ClassFailure, "no-voters", "check members in first", "nobody is present").Try(problem.CheckIn, m.short())
	case !a.QuorumMet && !withoutQuorum:
		return problem.Refuse(problem.ClassFailure, "no-quorum", "wait for more members, or open it anyway: the result will say that there was no quorum",
			"the meeting has no quorum: it needs %d, and has %d", a.Quorum, a.Present.Measure(m.Weights)).Try(problem.GiveOption, "without-quorum")
	}
	return nil
}

// undecidedAmendment returns an amendment that can still change an item's wording, or nil.
func (m *sitting) undecidedAmendment(item *AgendaItem) *AgendaItem {
	for i := range m.rows {
		if r := &m.rows[i]; r.Amends == item.ID && r.Phase != ItemCounted && r.Phase != ItemWithdrawn {
			return r
		}
	}
	return nil
}

// endItem closes or stops the open item, and returns its ID. If none is open, closing continues with
// the last item, unless that has its result.
func (o *office) endItem(ctx context.Context, m *sitting, c *Chairing) (*record.ContentID, error) {
	item := m.openItem()
	if item == nil && len(m.items) > 0 {
		item = &m.items[len(m.items)-1]
	}
	if item == nil {
		return nil, problem.Refuse(problem.ClassFailure, "not-open", "see the agenda", "no item is open").Try(problem.ShowMeeting, m.short())
	}
	row, err := m.named(cmp.Or(c.Item, item.Definition.UUID))
	switch {
	case err != nil:
		return nil, err
	case row.Phase == ItemCounting && c.Action == ChairClose:
		return row.Ballot, nil
	case row.ID != item.Definition.UUID || item.Closing != nil:
		return nil, problem.Refuse(problem.ClassFailure, "not-open", "see the agenda", "item %s is %s", row.Number, row.Phase).Try(problem.ShowMeeting, m.short())
	case c.Action == ChairStop:
		return row.Ballot, o.stopItem(ctx, row)
	}
	_, err = o.perform(ctx, &Act{Action: election.ActionClosing, Ballot: row.Ballot.String()}, nil)
	return row.Ballot, err
}

func (o *office) stopItem(ctx context.Context, item *AgendaItem) error {
	payload, err := election.StopPayload(*item.Ballot)
	if err != nil {
		return err
	}
	return o.put(ctx, payload)
}

func (o *office) endMeeting(ctx context.Context, m *sitting) error {
	if m.phase == election.PhaseClosing {
		return nil
	}
	_, err := o.perform(ctx, &Act{Action: election.ActionClosing, Ballot: m.ID.String()}, nil)
	return err
}

// refuseOpenItem refuses to end a meeting while one of its items is open.
func (o *office) refuseOpenItem(ctx context.Context, s *ballotState) error {
	if s.Meeting == nil {
		return nil
	}
	m, err := o.loadLog(ctx, &livetally.Ballot{ID: s.ID})
	if err != nil || m.openItem() == nil {
		return err
	}
	return m.mayOpen(true)
}

// put writes a ballot record that needs no citations.
func (o *office) put(ctx context.Context, payload *record.Dict) error {
	return o.write(ctx, &recordPlan{Acted: &Acted{Kind: election.KindBallot}, payload: payload}, nil)
}

// await waits for the ledger to change, or briefly.
func await(ctx context.Context, changed <-chan struct{}) error {
	select {
	case <-changed:
	case <-time.After(chairPoll):
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	return nil
}
