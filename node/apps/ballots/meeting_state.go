package ballots

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// sitting is the state of a meeting against which actions are validated.
type sitting struct {
	*election.Definition
	own             ledger.Origin
	parties         ledger.Parties
	phase           election.Phase
	opened, closing *election.Place
	defined         []*election.Definition // all items, whether opened or not
	items           []election.Item        // the opened ones
	proceedings     *election.Proceedings
	notes           []election.RecordedNote
	members         []member
	attendance      Attendance
	attends         int // see [election.MeetingLog.Attends]
	agenda          *agenda
	restored        time.Time    // see [OfficeReader.lastRestore]
	rows            []AgendaItem // parallel to the agenda's entries as they were loaded
}

// member is an active registration of a meeting.
type member struct {
	*election.Registration
	present    bool
	queued     bool // present by a check-in that is not in the ledger yet
	lastAttend int  // see [election.MeetingLog.LastAttend]
}

// findMeeting looks up a meeting by name.
func (o *OfficeReader) findMeeting(ctx context.Context, name string) (*livetally.Ballot, error) {
	b, _, err := o.find(ctx, name)
	if err == nil && !b.IsMeeting {
		err = notMeeting(b.Title)
	}
	return b, err
}

// loadLog loads the parts of a meeting's state that come from the office's log.
func (o *OfficeReader) loadLog(ctx context.Context, b *livetally.Ballot) (*sitting, error) {
	m := &sitting{parties: o.reader.Genesis().Parties, phase: b.Phase}
	m.own, _ = o.reader.Own()
	return m, o.tallies.Meeting(ctx, b.ID, func(log *election.MeetingLog) {
		m.Definition, m.opened, m.closing, m.attendance = log.Definition, log.Opened, log.Closing, log.Attendance()
		m.defined, m.items = slices.Clone(log.Defined), slices.Clone(log.Items)
		m.members = make([]member, 0, m.attendance.Members.Number)
		for r, present := range log.Members() {
			m.members = append(m.members, member{Registration: r, present: present, lastAttend: log.LastAttend(r.VoterID)})
		}
		m.attends = log.Attends
		m.notes = slices.Clone(log.Notes)
	})
}

// loadSitting looks up a meeting by name and loads its state.
func (o *OfficeReader) loadSitting(ctx context.Context, name string) (*sitting, error) {
	b, err := o.findMeeting(ctx, name)
	if err != nil {
		return nil, err
	}
	m, err := o.loadLog(ctx, b)
	if err != nil {
		return nil, err
	}
	if err := o.loadAgenda(m); err != nil {
		return nil, err
	}
	if m.restored, err = o.lastRestore(ctx, m, b); err != nil {
		return nil, err
	}
	if m.proceedings, err = o.proceedingsOf(ctx, m.items); err != nil {
		return nil, err
	}
	m.agenda.adopt(m.items)
	m.agenda.adoptWithdrawals(m.notes, wordsOf(m.Language).withdrawn)
	return m, o.addRows(ctx, m)
}

func (m *sitting) noteTexts() []string {
	texts := make([]string, len(m.notes))
	for i, note := range m.notes {
		texts[i] = note.Text
	}
	return texts
}

// addRows derives the progress of each agenda entry from the ledger.
func (o *OfficeReader) addRows(ctx context.Context, m *sitting) error {
	m.rows = make([]AgendaItem, 0, len(m.agenda.Entries))
	for _, e := range m.agenda.Entries {
		row := AgendaItem{ID: e.ID, Number: e.Number, Draft: &e.Draft, Phase: ItemWaiting, Amends: e.Amends, RunOffOf: e.RunOffOf}
		if e.NoVote {
			row.Phase = ItemNoVote
			m.rows = append(m.rows, row)
			continue
		}
		if item := m.latest(e.ID); item != nil {
			c, err := o.countItem(ctx, item)
			if err != nil {
				return err
			}
			row.Ballot, row.Phase, row.Result = &item.Definition.ID, c.phase, c.tally
			row.NeedsApproval = c.needsApproval
		}
		if row.isPending() && m.isWithdrawn(&e) {
			row.Phase = ItemWithdrawn
		}
		row.Secret = row.Draft.Sealed != nil || m.Meeting.Secret
		row.Announced = row.Phase == ItemWaiting && slices.ContainsFunc(m.defined, func(d *election.Definition) bool { return d.UUID == e.ID })
		m.setWording(&row)
		m.rows = append(m.rows, row)
	}
	m.markAmendments()
	if i := slices.IndexFunc(m.rows, AgendaItem.isPending); i >= 0 && m.isOffice() && m.closing == nil {
		m.rows[i].Next = true
	}
	return nil
}

// setWording gives a row the wording on which it was voted, or else the one that it has now. Its
// amendments must have their rows already.
func (m *sitting) setWording(row *AgendaItem) {
	if !row.isPending() && row.Phase != ItemWithdrawn {
		d, voted := row.Draft, DraftOf(m.latest(row.ID).Definition)
		d.Title, d.Questions, d.Rewords, d.By = voted.Title, voted.Questions, voted.Rewords, voted.By
		row.Secret = voted.Sealed != nil
		return
	}

	// Release 0.2.0 stored drafts as they were typed, and without a base. An invalid draft, which only
	// another program can have defined, is shown as it is, and refused when it is opened.
	normalised := func(d *BallotDraft) *BallotDraft {
		valid, _ := d.Normalised(m.Language)
		return cmp.Or(valid, d)
	}
	row.Draft = normalised(row.Draft)
	if row.Amends != "" && row.Draft.Rewords == nil {
		moved := normalised(&m.agenda.Entries[m.agenda.index(row.Amends)].Draft)
		row.Draft.Rewords = &election.Rewording{Motion: row.Amends, Base: moved.fullWording()}
	}
	if amendment := m.adopted(row.ID); amendment != nil {
		row.Draft = normalised(m.asAmended(row, amendment))
	}
}

// isWithdrawn reports whether an entry was withdrawn, or the motion that it amends. An amendment also
// falls once its motion is put to the vote, which a restored agenda may not know.
func (m *sitting) isWithdrawn(e *agendaEntry) bool {
	if e.Withdrawn || e.Amends == "" {
		return e.Withdrawn
	}
	motion := m.latest(e.Amends)
	putToVote := motion != nil && !motion.Stopped && motion.Fault == ""
	return putToVote || m.isWithdrawn(&m.agenda.Entries[m.agenda.index(e.Amends)])
}

// isPending reports whether the item has yet to be voted on.
func (i AgendaItem) isPending() bool {
	return i.Phase == ItemWaiting || i.Phase == ItemStopped || i.Phase == ItemInvalid
}

// latest returns the last opened item of an agenda entry, or nil.
func (m *sitting) latest(id string) *election.Item {
	for i := range slices.Backward(m.items) {
		if m.items[i].Definition.UUID == id {
			return &m.items[i]
		}
	}
	return nil
}

// openItem returns the item that has no closing, or nil.
func (m *sitting) openItem() *election.Item {
	if i := slices.IndexFunc(m.items, func(i election.Item) bool { return i.Closing == nil }); i >= 0 {
		return &m.items[i]
	}
	return nil
}

// next returns the next item on the agenda, or nil.
func (m *sitting) next() *AgendaItem {
	if i := slices.IndexFunc(m.rows, func(r AgendaItem) bool { return r.Next }); i >= 0 {
		return &m.rows[i]
	}
	return nil
}

// named looks up an agenda item; see [Chairing.Item].
func (m *sitting) named(name string) (*AgendaItem, error) {
	if open := m.openItem(); name == "" && open != nil {
		name = open.Definition.UUID
	}
	for i := range m.rows {
		if r := &m.rows[i]; r.isCalled(name) {
			return r, nil
		}
	}
	if name == "" {
		return nil, problem.Refuse(problem.ClassNotFound, "no-such-item", "add one", "no item is left on the agenda").Try(problem.AddItem, m.short())
	}
	return nil, problem.Refuse(problem.ClassNotFound, "no-such-item", "see the agenda", "there is no item %q", record.Shorten(name)).Try(problem.ShowMeeting, m.short())
}

// isCalled reports whether name is the item's ID or number. An empty name means the next item.
func (r *AgendaItem) isCalled(name string) bool {
	if name == "" {
		return r.Next
	}
	return r.ID == name || strings.EqualFold(r.Number, name)
}

// pending is like named, but refuses an item that is not waiting for a vote.
func (m *sitting) pending(name string) (*AgendaItem, error) {
	item, err := m.named(name)
	if err == nil && item.Phase == ItemNoVote {
		return item, badAgenda("item %s has no vote, so it can only be moved or removed", item.Number)
	}
	if err == nil && !item.isPending() {
		err = problem.Refuse(problem.ClassFailure, "already", "see the agenda", "item %s is %s", item.Number, item.Phase).Try(problem.ShowMeeting, m.short())
	}
	return item, err
}

func (m *sitting) short() string { return nameOf(m.Definition).Short() }

func (m *sitting) isOffice() bool { return m.own == m.Registrar }

// mustBeOpen returns a refusal unless the meeting is open.
func (m *sitting) mustBeOpen() error {
	switch {
	case m.opened == nil:
		return problem.Refuse(problem.ClassFailure, "not-open", "open it first", "the meeting is not open yet").Try(problem.StartMeeting, m.short())
	case m.closing != nil:
		return problem.Refuse(problem.ClassFailure, "closed", "", "the meeting has ended")
	}
	return nil
}

// itemCount is the phase of an opened item and, once it is counted, its result.
type itemCount struct {
	phase         ItemPhase
	tally         *Tally
	roll          *Roll // nil without a close
	needsApproval bool
	marks         int // see [OfficeReader.marksOf]
}

// marksOf returns a number that grows whenever the final result of an item may have changed, and
// whether that result may be cached. The entries of a frozen log can replace each other without
// changing the number.
func (o *OfficeReader) marksOf(item *election.Definition, course *livetally.Course) (marks int, cacheable bool) {
	marks = len(course.Closes) + course.Decided + o.tallies.TrusteeRecords(item.ID) + len(o.reader.Evidence())
	return marks, o.reader.Store().EvidenceOf(item.Registrar) == nil
}

// countItem returns the progress of an opened item. Final results are cached, because a meeting has
// more items than the live tally keeps.
func (o *OfficeReader) countItem(ctx context.Context, item *election.Item) (*itemCount, error) {
	switch {
	case item.Invalid(item.Closing) != "":
		return &itemCount{phase: ItemInvalid}, nil
	case item.Closing == nil:
		return &itemCount{phase: ItemOpen}, nil
	case item.Stopped:
		return &itemCount{phase: ItemStopped}, nil
	}
	id, v := item.Definition.ID, o.meetings
	course, err := o.tallies.Course(ctx, id)
	if err != nil || len(course.Closes) == 0 {
		return &itemCount{phase: ItemCounting}, err
	}
	marks, cacheable := o.marksOf(item.Definition, course)
	c := &itemCount{phase: ItemCounting, marks: marks}
	v.mu.Lock()
	known := v.results[id]
	v.mu.Unlock()
	if cacheable && known != nil && known.marks == c.marks {
		return known, nil
	}
	s, err := o.loadState(ctx, id.String(), nil)
	if err != nil || s.closed == nil {
		return c, err
	}
	c.roll = new(rollOf(s.closed))
	switch {
	case item.Invalid(s.closed.Close) != "":
		c.phase = ItemInvalid
	case s.worth == Provisional:
		return c, nil
	case !s.closed.Known():
		c.needsApproval, err = o.needsApproval(ctx, s)
		return c, err
	default:
		if c.tally, err = o.Tally(ctx, TallyQuestion{BallotQuestion: BallotQuestion{Ballot: id.String()}}, nil); err != nil {
			return nil, err
		}
		c.phase, c.tally.Bytes = ItemCounted, nil
		if slices.ContainsFunc(c.tally.Decisions, func(d RecordedDecision) bool { return d.State == DecisionPending }) {
			return c, nil
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.results[id] = c
	return c, nil
}

// itemFacts returns what its meeting says about the item that r counts, or nil for any other ballot.
func (o *OfficeReader) itemFacts(ctx context.Context, r *election.Result) (*ItemFacts, error) {
	d := r.Definition
	if d.Item == nil {
		return nil, nil
	}
	facts := &ItemFacts{Meeting: *d.Item, Number: d.Number}
	if meeting, err := o.tallies.Definition(ctx, *d.Item); err == nil { // an invalid item can name an unknown meeting
		facts.Zone = meeting.Zone
	}
	if r.Opened == nil {
		return facts, nil
	}
	item, err := o.tallies.ItemOf(ctx, r)
	if err != nil {
		return nil, err
	}
	facts.Attendance, facts.Stopped, facts.Invalid = item.Attendance, item.Abandoned(r), item.Invalid(r.Close)
	if facts.Invalid == "" {
		facts.Invalid, err = o.contradiction(ctx, d)
	}
	if r.Close != nil && !facts.Void() {
		facts.Tellers = item.Tellers
	}
	return facts, err
}

// Void reports whether the item has no outcome, because it was stopped or is invalid. It is false if f
// is nil.
func (f *ItemFacts) Void() bool { return f != nil && (f.Stopped || f.Invalid != "") }

// Warning returns what every display of the item's result must say, or "".
func (f *ItemFacts) Warning() string {
	switch {
	case f == nil:
	case f.Void():
		return ballotindex.WhyVoid(f.Invalid, f.Stopped)
	case f.Attendance.Quorum > 0 && !f.Attendance.QuorumMet:
		return fmt.Sprintf("the meeting had no quorum when this item was opened: it needs %d", f.Attendance.Quorum)
	}
	return ""
}

// refuseVoid refuses to decrypt or sign an item that was stopped, is invalid or has no cards.
func (o *OfficeReader) refuseVoid(ctx context.Context, r *election.Result) error {
	if r.Definition.By != "" {
		return problem.Refuse(problem.ClassUsage, "meeting-item", "sign the minutes of the meeting",
			"tellers counted this item, so its result is only in the meeting's summary")
	}
	facts, err := o.itemFacts(ctx, r)
	if err != nil || !facts.Void() {
		return err
	}
	return problem.Refuse(problem.ClassFailure, "void-item", "the chair can put it to the vote again", "%s", facts.Warning())
}

// refuseItemAct refuses to change an item other than through its meeting, which keeps it valid.
func (o *OfficeReader) refuseItemAct(ctx context.Context, a *Act) error {
	const hint = "the chair adds items to the agenda, and opens them there"
	if a.Draft != nil && a.Draft.hasItemFields() {
		return problem.Refuse(problem.ClassUsage, "meeting-item", hint, "item, members, number, rewords and by are set by a meeting")
	}
	switch a.Action {
	case election.ActionOpen, election.ActionRegister, election.ActionReschedule, ActionAmend:
		b, _, err := o.find(ctx, a.Ballot)
		if err != nil || b.ItemOf == nil {
			return err
		}
		return problem.Refuse(problem.ClassUsage, "meeting-item", hint, "%q is an item of a meeting", b.Title).
			Try(problem.ShowMeeting, BallotName{ID: *b.ItemOf}.Short())
	}
	return nil
}

// hasItemFields reports whether the draft has any field that only a meeting may set.
func (d *BallotDraft) hasItemFields() bool {
	return d.Item != nil || d.Members != 0 || d.Number != "" || d.Rewords != nil || d.By != ""
}
