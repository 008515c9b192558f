package ballots

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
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
//  1. Planned. It exists only in the office's local agenda (meeting_agenda.go).
//  2. Prepared. prepare writes its definition, copies the members present to its roll and, if it is
//     secret, starts the key generation (meeting_item_prepare.go). That publishes the item, so it happens
//     only when the chair announces or opens it.
//  3. Open. openItem completes the preparation and writes the opening record.
//  4. Closing. endItem writes the closing record, or stops the item without a result.
//  5. Closed. closeDue writes the close once the cosigners have reported the votes that they hold,
//     and finish waits for the count (meeting_item_close.go).
//
// On a running node, the conductor also performs stage 5 in the background. Progress is
// always read from the ledger (meeting_state.go), so it survives a crash. Records that any ballot has
// are validated and written by perform.
func (o *Office) Chair(ctx context.Context, c Chairing, p problem.Progress) (*MeetingStatus, error) {
	var ended *record.ContentID
	var warnings []string
	err := o.asOffice(ctx, c.Meeting, p, func(m *sitting) (err error) {
		c.Meeting = m.ID.String()
		if warnings, err = o.chairWarnings(ctx, m, &c); err != nil {
			return err
		}
		ended, err = o.applyChairing(ctx, m, &c)
		return err
	})
	if errors.Is(err, ErrEnded) {
		return o.changeEarlierTopic(ctx, &c, p)
	}
	publishesItem := c.Action == ChairOpen || c.Action == ChairRunOff || c.Action == ChairAnnounce
	if err == nil && publishesItem {
		err = o.openItem(ctx, &c, p)
	}
	if err != nil {
		return nil, err
	}

	// Without a running node, nothing continues the work in the background.
	offline := !o.live
	wantsResult := ended != nil && !c.NoWait && c.Action != ChairStop
	if offline || wantsResult {
		if err := o.finish(ctx, c.Meeting, ended, p); err != nil {
			return nil, err
		}
	}
	s, err := o.Meeting(ctx, MeetingQuestion{Meeting: c.Meeting}, p)
	if err != nil {
		return nil, err
	}
	s.Warnings = append(s.Warnings, warnings...)
	return s, nil
}

// chairWarnings returns the consequences of an action that the chair may not expect.
func (o *OfficeReader) chairWarnings(ctx context.Context, m *sitting, c *Chairing) (all []string, err error) {
	item, _ := m.named(c.Item) // the action itself reports a wrong name
	switch {
	case c.Action == ChairEnd:
		for _, r := range m.rows {
			if r.isPending() {
				all = append(all, fmt.Sprintf("no decision was taken on item %s", r.Number))
			} else if r.NeedsApproval {
				all = append(all, fmt.Sprintf("item %s has no result yet: it waits for approval, because its totals could reveal votes. "+
					"Before you sign the minutes, have the trustees' officers agree to decrypt it, or stop it", r.Number))
			} else if r.Phase == ItemCounting {
				all = append(all, fmt.Sprintf("item %s has no result yet: if it cannot be counted, stop it before you sign the minutes", r.Number))
			}
		}
	case item == nil:
	case c.Action == ChairOpen:
		if item.Secret && c.By == election.ByHands {
			all = append(all, "the item was planned as a secret ballot, but a show of hands is not secret")
		}
		if c.By == election.ByPaper {
			all = append(all, "the totals of fewer than three papers, or of weighted ones, can reveal votes")
		}
	case c.Action == ChairClose && item.Phase == ItemOpen:
		attendees, err := o.attendees(ctx, m)
		if err != nil {
			return nil, err
		}
		if n := awaitedVotes(attendees); n > 0 {
			all = append(all, problem.Plural(n, "member", "members")+" present had not voted")
		}
	}
	return all, nil
}

// applyChairing calls the function that checks and writes an action. It returns the ballot that the
// action ended, if any.
func (o *Office) applyChairing(ctx context.Context, m *sitting, c *Chairing) (ended *record.ContentID, err error) {
	endsBallot := c.Action == ChairEnd || c.Action == ChairClose || c.Action == ChairStop
	if m.closing != nil && !endsBallot && !m.changesTopic(c) {
		return nil, m.mustBeOpen()
	}
	switch c.Action {
	case ChairAdd:
		return nil, o.addItems(m, c)
	case ChairTopic:
		return nil, o.addTopic(m, c)
	case ChairEdit, ChairMove, ChairRemove:
		return nil, o.changeItem(m, c)
	case ChairDoor:
		m.agenda.Door = c.Door
		m.agenda.DoorAfter = m.restored
		return nil, o.saveAgenda(m)
	case ChairWithdraw:
		return nil, o.withdrawItem(ctx, m, c)
	case ChairNote:
		return nil, o.addNote(ctx, m, c)
	case ChairAmend:
		return nil, o.amendItem(ctx, m, c)
	case ChairRunOff:
		c.Item, err = o.addRunOff(ctx, m, c)
		return nil, err
	case ChairRestate:
		return nil, o.restateItem(m, c)
	case ChairOpen, ChairAnnounce:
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
func (o *Office) asOffice(ctx context.Context, meeting string, p problem.Progress, do func(*sitting) error) error {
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

// openItem completes the preparation of an item, and opens it unless it is only announced. Members may
// arrive while it waits for the key, so each step starts from the current state.
func (o *Office) openItem(ctx context.Context, c *Chairing, p problem.Progress) error {
	for last := time.Now(); ; {
		changed, done := o.tallies.Changed(), false
		var step preparation
		err := o.asOffice(ctx, c.Meeting, p, func(m *sitting) error {
			item, err := o.itemToOpen(ctx, m, c)
			if err != nil {
				return err
			}
			c.Item = item.ID
			if err := o.flushArrivals(ctx, m); err != nil {
				return err
			}
			if step, err = o.prepare(ctx, m, item, p); err != nil || step.ready == nil {
				return err
			}
			done = true
			if c.Action == ChairAnnounce {
				return nil
			}
			if err := o.publishAcceptedRisk(ctx, m, step.ready); err != nil {
				return err
			}
			return o.writeOpening(ctx, m, step.ready, p)
		})
		switch {
		case err != nil || done:
			return err
		case step.keyless == nil:
			last = time.Now()
		case !o.live || time.Since(last) > chairPatience:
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

// itemToOpen returns the item that the chair opens or announces, if that is possible now.
func (o *Office) itemToOpen(ctx context.Context, m *sitting, c *Chairing) (*AgendaItem, error) {
	if err := m.mayOpen(c.WithoutQuorum || c.Action == ChairAnnounce); err != nil {
		return nil, err
	}
	item, err := m.named(c.Item)
	if err != nil {
		return nil, err
	}
	if item, err = m.withMethod(item, c.By); err != nil {
		return nil, err
	}
	if err := m.refuseUnsettled(item); err != nil {
		return nil, err
	}
	if c.Action == ChairAnnounce {
		_, err = m.pending(item.ID)
		return item, err
	}
	if err := o.checkItemRisks(m, item, c.AcceptRisk); err != nil {
		return nil, err
	}
	_, err = o.reopenable(ctx, m, item.ID)
	return item, err
}

// writeOpening opens a prepared item.
func (o *Office) writeOpening(ctx context.Context, m *sitting, item *election.Definition, p problem.Progress) (err error) {
	plan := &recordPlan{Acted: &Acted{Kind: election.KindBallot}}
	if item.By == "" {
		plan, err = o.plan(ctx, &Act{Action: election.ActionOpen, Ballot: item.ID.String()}, p)
	} else {
		// The opening is empty, because no card is on the item's roll.
		plan.payload, err = new(election.Open).Payload(item.ID)
	}
	if err != nil {
		return err
	}
	if err := cmp.Or(plan.blocked, o.citeAmendments(ctx, plan, m, item)); err != nil {
		return err
	}
	return o.write(ctx, plan, nil)
}

// endItem closes or stops the open item, and returns its ID. If none is open, closing continues with
// the last item, unless that has its result.
func (o *Office) endItem(ctx context.Context, m *sitting, c *Chairing) (*record.ContentID, error) {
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
	case row.Phase == ItemCounting && c.Item != "":
		return row.Ballot, o.supersede(ctx, m, row)
	case row.ID != item.Definition.UUID || item.Closing != nil:
		return nil, problem.Refuse(problem.ClassFailure, "not-open", "see the agenda", "item %s is %s", row.Number, row.Phase).Try(problem.ShowMeeting, m.short())
	case c.Action == ChairStop:
		return row.Ballot, o.stopItem(ctx, row)
	}
	if err := o.writeCount(ctx, m, item, c); err != nil {
		return nil, err
	}
	_, err = o.perform(ctx, &Act{Action: election.ActionClosing, Ballot: row.Ballot.String()}, nil)
	return row.Ballot, err
}

func (o *Office) stopItem(ctx context.Context, item *AgendaItem) error {
	payload, err := election.StopPayload(*item.Ballot)
	if err != nil {
		return err
	}
	return o.put(ctx, payload)
}

func (o *Office) endMeeting(ctx context.Context, m *sitting) error {
	if m.phase == election.PhaseClosing {
		return nil
	}
	_, err := o.perform(ctx, &Act{Action: election.ActionClosing, Ballot: m.ID.String()}, nil)
	return err
}

// refuseUnfinishedItem refuses to end a meeting while one of its items is open, or waits for this node's
// officer to approve its decryption.
func (o *OfficeReader) refuseUnfinishedItem(ctx context.Context, s *ballotState) error {
	if s.Meeting == nil {
		return nil
	}
	m, err := o.loadSitting(ctx, s.ID.String())
	if err != nil {
		return err
	}
	if m.openItem() != nil {
		return m.mayOpen(true)
	}

	for _, r := range m.rows {
		if r.Phase != ItemCounting {
			continue
		}
		item, err := o.loadState(ctx, r.Ballot.String(), nil)
		if err != nil {
			return err
		}
		trustees, err := o.sealedStatus(ctx, item, item.closed)
		if err != nil {
			return err
		}
		if trustees != nil && trustees.decides() == election.ActionCountSum {
			return problem.Refuse(problem.ClassFailure, "not-counted", "first set it aside by stopping it, or agree to decrypt its totals",
				"item %s is not counted, because its totals could reveal votes", r.Number).Try(problem.CountTrustee, nameOf(item.Definition).Short())
		}
	}
	return nil
}

// put writes a ballot record that needs no citations.
func (o *Office) put(ctx context.Context, payload *record.Dict) error {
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
