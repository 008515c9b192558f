package ballots

import (
	"cmp"
	"context"
	"errors"
	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/records"
	"reflect"
	"slices"
	"strings"
	"time"
)

const (
	// chairPatience is how long the chair's call waits for other parties: for a key, or for a result.
	chairPatience = 20 * time.Second
	// chairPoll is how often such a call checks for timeouts while the ledger does not change.
	chairPoll = 100 * time.Millisecond
	// itemWaitsFactor is how long the office waits for missing views, as a multiple of itemPause.
	itemWaitsFactor = 3
)

// itemPause returns how long votes that nodes accepted before an item's closing have to arrive.
func (o *office) itemPause() time.Duration { return min(o.o.ViewAfter, livetally.ItemViewAfter) }

// asOffice calls do with the current state of a meeting, which nothing else changes meanwhile. It
// refuses on any node but the office.
func (o *office) asOffice(ctx context.Context, meeting string, p problem.Progress, do func(*sitting) error) error {
	if err := records.MayWrite(o.r); err != nil {
		return err
	}
	if o.w == nil {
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

// put writes a ballot record that needs no citations.
func (o *office) put(ctx context.Context, payload *record.Dict) error {
	return o.write(ctx, &recordPlan{Acted: &Acted{Kind: election.KindBallot}, payload: payload}, nil)
}

// Chair implements [Meetings].
func (o *office) Chair(ctx context.Context, c Chairing, p problem.Progress) (*MeetingStatus, error) {
	var ended *record.ContentID // the ballot whose close to wait for
	opens := c.Action == ChairOpen || c.Action == ChairRunOff
	if opens {
		o.o.Venue.opening.Add(1)
		defer o.o.Venue.opening.Add(-1)
	}
	err := o.asOffice(ctx, c.Meeting, p, func(m *sitting) (err error) {
		if m.closing != nil && c.Action != ChairEnd && c.Action != ChairClose {
			return m.mustBeOpen()
		}
		c.Meeting = m.ID.String()
		switch c.Action {
		case ChairAdd:
			return o.addItems(m, &c)
		case ChairEdit, ChairMove, ChairRemove:
			return o.changeItem(m, &c)
		case ChairDoor:
			m.agenda.Door = c.Door
			return o.saveAgenda(m)
		case ChairWithdraw:
			return o.withdrawItem(ctx, m, &c)
		case ChairNote:
			return o.writeNote(ctx, m, strings.TrimSpace(c.Text))
		case ChairAmend:
			return o.amendItem(ctx, m, &c)
		case ChairRunOff:
			c.Item, err = o.addRunOff(ctx, m, &c)
		case ChairOpen:
		case ChairClose, ChairStop:
			ended, err = o.endItem(ctx, m, &c)
		case ChairEnd:
			ended, err = &m.ID, o.endMeeting(ctx, m)
		default:
			err = problem.Refuse(problem.ClassUsage, "usage", "", "unknown action %q", record.Shorten(string(c.Action)))
		}
		return err
	})
	if err == nil && opens {
		err = o.openItem(ctx, &c, p)
	}
	if err == nil && (o.o.Follows == nil || ended != nil && !c.NoWait && c.Action != ChairStop) {
		err = o.finish(ctx, c.Meeting, ended, p)
	}
	if err != nil {
		return nil, err
	}
	return o.Meeting(ctx, MeetingQuestion{Meeting: c.Meeting}, p)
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

// openItem completes the preparation of an item, and opens it. Members may arrive while it waits for
// the key, so each step starts from the current state.
func (o *office) openItem(ctx context.Context, c *Chairing, p problem.Progress) error {
	for last := time.Now(); ; {
		changed, opened := o.b.Changed(), false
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
		case o.o.Follows == nil || time.Since(last) > chairPatience:
			return step.keyless
		default:
			if err := await(ctx, changed); err != nil {
				return err
			}
		}
	}
}

// definitionOf returns the definition of an agenda item as of now, with all of the meeting's trustees.
func (m *sitting) definitionOf(item *AgendaItem) (*election.Definition, error) {
	d := &BallotDraft{
		Title: item.Draft.Title, UUID: item.ID, Questions: item.Draft.Questions, Unopposed: item.Draft.Unopposed, Overwrite: item.Draft.Overwrite,
		Late: true, Weights: m.Weights, Proxies: m.Proxies, Test: m.Test, Contact: m.Contact, Language: m.Language,
		Item: &m.ID, Members: max(1, m.attendance.Members.Measure(m.Weights)), Number: item.Number,
	}
	if item.Secret {
		if d.Sealed = draftSealed(m.Meeting.Sealed); d.Sealed == nil {
			return nil, badAgenda("item %s is secret, but the meeting has no trustees", item.Number)
		}
	}
	def, err := d.Definition(m.Registrar, m.parties)
	if err != nil {
		return nil, err
	}
	def.Version = m.Rules()
	// Return it as it would be read back, so that it can be compared with a prepared definition.
	payload, err := def.Payload()
	if err != nil {
		return nil, err
	}
	r, err := record.FromDict(new(record.Dict).Set(record.Text(record.KeyPayload), payload))
	if err != nil {
		return nil, err
	}
	return election.Decode(election.KindBallot, r).Definition, nil
}

// prepared returns the newest item if it is unopened, and nil otherwise. Older unopened items are
// abandoned, so that trustees follow only one key generation.
func (m *sitting) prepared() *election.Definition {
	if len(m.defined) == 0 {
		return nil
	}
	d := m.defined[len(m.defined)-1]
	if slices.ContainsFunc(m.items, func(i election.Item) bool { return i.Definition == d }) {
		return nil
	}
	return d
}

// sameButForTrustees reports whether two definitions differ at most in their trustees.
func sameButForTrustees(a, b *election.Definition) bool {
	x, y := DraftOf(a), DraftOf(b)
	if x.Sealed != nil && y.Sealed != nil {
		x.Sealed.Trustees = y.Sealed.Trustees
	}
	return reflect.DeepEqual(x, y)
}

// preparation is the result of one step toward opening an item. If both fields are nil, the step wrote
// something and the next one can follow at once.
type preparation struct {
	ready   *election.Definition // the item can be opened
	keyless error                // it waits for its key; this says for whom
}

// prepare takes the next step toward opening an item: defining it, copying the roll, or making its key.
func (o *office) prepare(ctx context.Context, m *sitting, item *AgendaItem, p problem.Progress) (step preparation, err error) {
	want, err := m.definitionOf(item)
	if err != nil {
		return step, err
	}
	def := m.prepared()
	if def != nil && !sameButForTrustees(def, want) {
		def = nil
	}
	if want.Sealed != nil {
		if want.Sealed.Trustees, err = o.newTrustees(ctx, m, def); err != nil {
			return step, err
		} else if want.Sealed.Trustees != nil {
			def = nil
		}
	}
	if def == nil {
		payload, err := want.Payload()
		if err != nil {
			return step, err
		}
		return step, o.put(ctx, payload)
	}
	if err := o.joinKey(ctx, def); err != nil {
		return step, err
	}
	if err := o.advanceSoleTrustee(ctx, def.ID); err != nil {
		return step, err
	}
	if equal, err := o.updateRoll(ctx, m, def, p); err != nil || !equal {
		return step, err
	}
	if def.Sealed == nil {
		return preparation{ready: def}, nil
	}
	key, err := o.b.Key(ctx, def.ID)
	if err != nil || key.Stage == ceremony.Made {
		return preparation{ready: def}, err
	}
	var awaited []ledger.Origin
	for _, n := range slices.Concat(key.Waits, key.Guilty) {
		awaited = append(awaited, def.Sealed.Trustees[n-1])
	}
	step.keyless = problem.Refuse(problem.ClassFailure, "no-key", "try again when their nodes are running",
		"the item has no key: %s did not take part, and too few trustees are left", m.parties.List(awaited))
	return step, nil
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

// closeDue writes the closes that are due in a meeting and its items, and reports whether any is still
// to come. The caller holds acting.
func (o *office) closeDue(ctx context.Context, meeting record.ContentID) (waits bool, err error) {
	all, err := o.b.Ballots(ctx)
	if err != nil {
		return false, err
	}
	own, _ := o.r.Own()
	for _, b := range slices.Backward(all) { // items before their meeting
		if b.Phase != election.PhaseClosing || b.Registrar != own || b.ID != meeting && (b.ItemOf == nil || *b.ItemOf != meeting) {
			continue
		}
		closed, err := o.closeIfDue(ctx, b.ID)
		if err != nil {
			return true, err
		}
		waits = waits || !closed
	}
	return waits, nil
}

// closeIfDue closes an item or a meeting once all cosigners have written their views, or a quorum has
// and the others are late.
func (o *office) closeIfDue(ctx context.Context, ballot record.ContentID) (closed bool, err error) {
	course, err := o.b.Course(ctx, ballot)
	if err != nil || course.Closing == nil || len(course.Views) < course.Quorum {
		return false, err
	}
	closing, err := o.timeOf(ctx, *course.Closing)
	if err != nil {
		return false, err
	}
	var wait time.Duration
	if len(course.Unviewed()) > 0 {
		wait = itemWaitsFactor * o.itemPause()
	} else if course.Quorum == 0 && o.o.Follows != nil {
		wait = o.itemPause()
	}
	if since := time.Since(closing); since >= 0 && since < wait {
		return false, nil
	}
	_, err = o.perform(ctx, &Act{Action: election.ActionClose, Ballot: ballot.String()}, nil)
	if err != nil && explain.Error(err).Reason == "early-close" { // the closing is not backed yet
		return false, nil
	}
	return err == nil, err
}

// finish waits a limited time until a ballot of a meeting, which may be nil, is closed and counted. If
// the node is not running, it does instead what the node would do now.
func (o *office) finish(ctx context.Context, meeting string, ballot *record.ContentID, p problem.Progress) error {
	for start := time.Now(); ; {
		changed, done := o.b.Changed(), true
		err := o.asOffice(ctx, meeting, p, func(m *sitting) error {
			if _, err := o.closeDue(ctx, m.ID); err != nil {
				return err
			}
			if o.o.Follows == nil {
				return o.advanceItemKeys(ctx, m)
			}
			if *ballot == m.ID {
				done = m.phase == election.PhaseClosed
				return nil
			}
			i := slices.IndexFunc(m.items, func(i election.Item) bool { return i.Definition.ID == *ballot })
			if i < 0 {
				return nil
			}
			c, err := o.countItem(ctx, &m.items[i])
			done = err != nil || c.phase != ItemCounting || c.needsApproval
			return err
		})
		if err != nil || done || time.Since(start) > chairPatience {
			return err
		}
		p.Tell(problem.Work{What: "counting"})
		if err := await(ctx, changed); err != nil {
			return err
		}
	}
}

// advanceItemKeys takes a sole trustee's steps in those items of a meeting whose keys still exist.
func (o *office) advanceItemKeys(ctx context.Context, m *sitting) error {
	if o.o.Secrets == nil {
		return nil
	}
	kept, err := o.o.Secrets.Ballots()
	for _, d := range m.defined {
		if err == nil && slices.Contains(kept, d.ID) {
			err = o.advanceSoleTrustee(ctx, d.ID)
		}
	}
	return err
}
