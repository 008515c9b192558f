package election

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// MeetingLog is the state of a meeting after a prefix of its office's log: who is present, which
// items were opened, and whether they are valid. It does not depend on cosigners or on votes.
type MeetingLog struct {
	Definition      *Definition
	Opened, Closing *Place        // nil until then
	Defined         []*Definition // all items in log order, whether opened or not
	Items           []Item        // the opened items, in the order of their openings
	Notes           []RecordedNote
	Attends         int // the number of attend records in session

	roll        *tally              // only its walk is used
	checkedIn   map[string]bool     // false for those who have left
	lastAttend  map[string]int      // see LastAttend
	proxies     map[string]string   // current holders, by voter ID
	represented map[string][]string // see Holders
	answered    map[ledger.Hash]bool
	items       map[uint32]*itemLog // by ballot number
	read        map[uint32]int      // by ballot number: how many of its events were read
	remarks     int                 // how many of the meeting's remarks were read
}

// Item is an opened item of a meeting.
type Item struct {
	Definition *Definition
	Opened     Place
	Closing    *Place     // the first one; nil until then
	Stopped    bool       // the closing abandons the item
	Attendance Attendance // at the opening
	// Fault describes the first condition of validity that the item breaks, and is empty if there is
	// none. FaultSeq is the position in the office's log at which it does; see [Item.Invalid].
	Fault    string
	FaultSeq uint64

	Tellers    *TellersCount // the last valid count before the closing, or nil
	Superseded *Place        // see [Item.Abandoned]
	// For an amendment, Moved is its motion's last definition before it opened, and Followed is the
	// next opening of that motion or of an amendment to it. Each may be nil.
	Moved    *Definition
	Followed *Place
}

// Invalid returns the reason why the item is invalid, or "" if it is valid. Entries after its close
// do not matter. Pass nil for an item without a close.
func (i *Item) Invalid(close *Place) string {
	if close != nil && close.Seq < i.FaultSeq {
		return ""
	}
	return i.Fault
}

// RecordedNote is a note and its entry in the office's log.
type RecordedNote struct {
	At        Place
	Text      string
	Withdraws string // see [MeetingNote]
}

// itemLog tracks an item while the log is read.
type itemLog struct {
	def     *Definition
	roll    *tally // from the definition to the opening
	index   int    // in MeetingLog.Items; -1 until it is opened
	ignored bool   // a record about it precedes its definition
}

// remark is a record whose subject is a meeting. It is not an event, because no count reads it.
type remark struct {
	id           count.ID
	hash         ledger.Hash
	attend       *Attend
	note         *MeetingNote
	tellers      *TellersReport
	supersession *Supersession
}

// addRemark stores an entry's remark, if it has one.
func (ev *Events) addRemark(id count.ID, hash ledger.Hash, e *Event) {
	r, meeting := remark{id: id, hash: hash, attend: e.Attend}, record.ContentID{}
	switch {
	case e.Attend != nil:
		meeting = e.Attend.Meeting
	case e.Tellers != nil:
		meeting, r.tellers = e.Tellers.Meeting, e.Tellers
	case e.Supersession != nil:
		meeting, r.supersession = e.Supersession.Meeting, e.Supersession
	case e.Note != nil:
		meeting, r.note = e.Note.Meeting, e.Note
	default:
		return
	}
	if number := ev.ballotNumber(meeting); ev.remarked.Add(id) { // unless the entry is rejoining the domain
		ev.ballots[number].remarks = append(ev.ballots[number].remarks, r)
	}
}

// ErrNotMeeting reports that a ballot is not a meeting.
var ErrNotMeeting = errors.New("the ballot is not a meeting")

// ReplayMeeting reads the log of a meeting's office up to and including the entry tip, which selects
// the branch if the log has forked (rule M2). The events may be a snapshot for the meeting. The
// error is an [*UnknownBallotError] or [ErrNotMeeting].
func ReplayMeeting(g *count.Graph, rules *ledger.Rules, ev *Events, meeting record.ContentID, tip count.ID) (*MeetingLog, error) {
	t, err := newTally(g, rules, ev, meeting)
	switch {
	case err != nil:
		return nil, err
	case t.def.Meeting == nil:
		return nil, ErrNotMeeting
	case g.Log(tip) != t.log || !slices.ContainsFunc(t.ballot.official, func(id count.ID) bool { return g.Precedes(id, tip) }):
		return nil, &UnknownBallotError{Ballot: meeting}
	}
	m := &MeetingLog{
		Definition: t.def, roll: t.walker(t.number), checkedIn: map[string]bool{}, answered: map[ledger.Hash]bool{},
		items: map[uint32]*itemLog{}, read: map[uint32]int{}, proxies: map[string]string{}, represented: map[string][]string{},
		lastAttend: map[string]int{},
	}
	m.Extend(tip)
	return m, nil
}

// walker returns a tally of another ballot of the same registrar that can only walk along its log.
func (t *tally) walker(number uint32) *tally {
	b := t.ev.ballots[number]
	return &tally{
		g: t.g, rules: t.rules, ev: t.ev, number: number, ballot: b, def: b.definition, log: t.log, following: t.following,
		served: map[uint32][]serveRecord{}, walk: newWalk(t.ev, 0), voterTotals: newVoterTotals(b.definition, 0),
	}
}

// logStep is an entry of the office's log that concerns a meeting: an event or a remark.
type logStep struct {
	id     count.ID
	event  uint32
	remark *remark
}

// Extend reads the entries that were added to the events since the last call. It is valid only if
// all the office's events preceded the last tip, and the new tip follows that one.
func (m *MeetingLog) Extend(tip count.ID) {
	t := m.roll
	onBranch := func(id count.ID) bool { return t.g.Log(id) == t.log && t.g.Sound(id) && t.g.Precedes(id, tip) }
	var steps []logStep
	for _, number := range append([]uint32{t.number}, t.ballot.items...) {
		b := t.ev.ballots[number]
		if b.definition.Registrar != m.Definition.Registrar || b.definition.hiddenFrom(m.Definition) {
			continue
		}
		for _, i := range b.events[m.read[number]:] {
			if e := &t.ev.list[i]; !e.is(carrier) && !e.is(malformed) && onBranch(e.id) {
				steps = append(steps, logStep{id: e.id, event: i})
			}
		}
		m.read[number] = len(b.events)
	}
	for ; m.remarks < len(t.ballot.remarks); m.remarks++ {
		if r := &t.ballot.remarks[m.remarks]; onBranch(r.id) {
			steps = append(steps, logStep{id: r.id, remark: r})
		}
	}
	slices.SortFunc(steps, func(a, b logStep) int { return cmp.Compare(t.g.Seq(a.id), t.g.Seq(b.id)) })
	for _, s := range steps {
		switch e := &t.ev.list[s.event]; {
		case s.remark != nil:
			m.applyRemark(s.remark)
		case e.ballot == t.number:
			m.applyToMeeting(s.event, e)
		default:
			m.applyToItem(s.event, e)
		}
	}
}

// walkTo applies one of the registrar's events to a ballot's roll.
func (t *tally) walkTo(i uint32, e *event) fate {
	if !t.ofRegistrar(e) || t.checkStateless(e) != undecided {
		return undecided
	}
	return t.step(i, e)
}

func (m *MeetingLog) applyToMeeting(i uint32, e *event) {
	switch m.roll.walkTo(i, e) {
	case opens:
		m.Opened = new(m.roll.entryOf(e.id))
	case announces:
		m.Closing = new(m.roll.entryOf(e.id))
	}
	if e.action == doesRegister && m.Closing == nil {
		m.updateProxy(m.roll.ev.regs[e.reg].registration.VoterID)
	}
}

// updateProxy notes a member's current proxy holder, and whether that holder is present.
func (m *MeetingLog) updateProxy(voterID string) {
	r := m.Member(voterID)
	if r == nil || m.Definition.Holder(r) == "" {
		delete(m.proxies, voterID)
		return
	}
	m.proxies[voterID] = r.Proxy
	if m.checkedIn[r.Proxy] {
		m.noteHolder(voterID, r.Proxy)
	}
}

// noteHolder records that a proxy holder is present for a member.
func (m *MeetingLog) noteHolder(voterID, holder string) {
	if _, last := m.Came(voterID); last != holder {
		m.represented[voterID] = append(m.represented[voterID], holder)
	}
}

// isOpen reports whether the meeting is open and has no closing.
func (m *MeetingLog) isOpen() bool { return m.Opened != nil && m.Closing == nil }

func (m *MeetingLog) applyRemark(r *remark) {
	at := Place{m.Definition.Registrar, m.roll.g.Seq(r.id), r.hash}
	switch {
	case r.tellers != nil:
		item, count := m.Item(r.tellers.Item), r.tellers.Count
		if item != nil && item.Closing == nil && item.CheckCount(&count, m.Attendance()) == nil {
			item.Tellers = &count
		}
	case r.supersession != nil:
		item := m.Item(r.supersession.Item)
		if item != nil && item.Definition.Sealed != nil && item.Closing != nil && !item.Stopped && item.Superseded == nil {
			item.Superseded = &at
		}
	case r.attend == nil:
		m.Notes = append(m.Notes, RecordedNote{at, r.note.Text, r.note.Withdraws})
	case m.isOpen():
		m.applyAttend(r.attend)
	}
}

func (m *MeetingLog) applyAttend(a *Attend) {
	m.Attends++
	for _, id := range slices.Concat(a.In, a.Out) {
		if m.roll.active(id) >= 0 {
			m.lastAttend[id] = m.Attends
		}
	}

	for _, id := range a.In {
		if m.roll.active(id) >= 0 {
			m.checkedIn[id] = true
		}
	}
	for _, id := range a.Out {
		if m.checkedIn[id] {
			m.checkedIn[id] = false
		}
	}
	for id, holder := range m.proxies {
		if m.checkedIn[holder] {
			m.noteHolder(id, holder)
		}
	}
	for _, h := range a.Answers {
		m.answered[h] = true
	}
}

func (m *MeetingLog) applyToItem(i uint32, e *event) {
	t, item := m.roll, m.items[e.ballot]
	if item == nil {
		item = &itemLog{def: t.ev.ballots[e.ballot].definition, index: -1, ignored: e.action != doesDefine}
		if m.items[e.ballot] = item; !item.ignored {
			item.roll, m.Defined = t.walker(e.ballot), append(m.Defined, item.def)
		}
	}
	switch {
	case item.ignored:
	case item.index >= 0:
		m.applyToOpenItem(&m.Items[item.index], e)
	case item.roll.walkTo(i, e) == opens:
		opened := Item{Definition: item.def, Opened: t.entryOf(e.id), Attendance: m.Attendance()}
		if err := m.checkOpening(item.roll); err != nil {
			opened.Fault, opened.FaultSeq = err.Error(), opened.Opened.Seq
		}
		m.linkAmendments(&opened)
		item.roll, item.index, m.Items = nil, len(m.Items), append(m.Items, opened)
	}
}

// linkAmendments sets Moved in a newly opened item, and Followed in the amendments that it follows.
func (m *MeetingLog) linkAmendments(opened *Item) {
	for _, d := range m.Defined {
		if r := opened.Definition.Rewords; r != nil && d.UUID == r.Motion {
			opened.Moved = d
		}
	}
	for i := range m.Items {
		earlier := &m.Items[i]
		if r := earlier.Definition.Rewords; r != nil && earlier.Followed == nil && opened.Definition.Concerns(r.Motion) {
			earlier.Followed = new(opened.Opened)
		}
	}
}

func (m *MeetingLog) applyToOpenItem(item *Item, e *event) {
	t := m.roll
	switch {
	case e.action == doesClosing && item.Closing == nil && t.ev.uuidFits(e, item.Definition):
		item.Closing = new(t.entryOf(e.id))
		item.Stopped = e.is(stops) || (item.Definition.By != "" && item.Tellers == nil)
	case e.action == doesRegister && item.Fault == "":
		r := t.ev.regs[e.reg].registration
		if member := m.Member(r.VoterID); member == nil || !m.Definition.SameVoter(member, r) {
			item.Fault = fmt.Sprintf("the late registration of voter %q is not that of a member", record.Shorten(r.VoterID))
			item.FaultSeq = t.g.Seq(e.id)
		}
	}
}

// checkOpening checks the conditions of validity that apply when an item opens with the given roll
// (rule M4).
func (m *MeetingLog) checkOpening(roll *tally) error {
	if err := m.Definition.CheckItem(roll.def); err != nil {
		return err
	}
	a := m.Attendance()
	switch members := a.Members.Measure(m.Definition.Weights); {
	case !m.isOpen():
		return errors.New("the meeting was not open")
	case slices.ContainsFunc(m.Items, func(i Item) bool { return i.Closing == nil }):
		return errors.New("an earlier item was still open")
	case roll.def.Members != members:
		return fmt.Errorf("it counts %d members, but the meeting had %d", roll.def.Members, members)
	case roll.def.By != "" && roll.roll.Number > 0:
		return errors.New("tellers count it, but it has voters with cards")
	case roll.def.By != "":
		return nil
	case roll.roll != a.Present:
		return fmt.Errorf("its roll of %d is not the %d members who were present", roll.roll.Number, a.Present.Number)
	}
	for member, present := range m.Members() {
		if n := roll.active(member.VoterID); present && (n < 0 || !m.Definition.SameVoter(member, roll.regs[n].Registration)) {
			return fmt.Errorf("voter %q was present, and is not on its roll with the same card", record.Shorten(member.VoterID))
		}
	}
	return nil
}

// Member returns the active registration of a voter ID, or nil.
func (m *MeetingLog) Member(voterID string) *Registration {
	if n := m.roll.active(voterID); n >= 0 {
		return m.roll.regs[n].Registration
	}
	return nil
}

// Members iterates over the active registrations, and reports whether each is present. A member who
// has given a proxy is present exactly when its holder is.
func (m *MeetingLog) Members() iter.Seq2[*Registration, bool] {
	return func(yield func(*Registration, bool) bool) {
		for _, v := range m.roll.voters {
			if v.gone {
				continue
			}
			r := m.roll.regs[v.newest].Registration
			if !yield(r, m.checkedIn[m.Definition.CastBy(r)]) {
				return
			}
		}
	}
}

// Attendance counts the members who are present (rule M3).
func (m *MeetingLog) Attendance() Attendance {
	a := Attendance{Quorum: m.Definition.Meeting.Quorum}
	for r, present := range m.Members() {
		one := Amount{1, r.Weight}
		if a.Members.Add(one); !present {
			continue
		}
		if a.Present.Add(one); m.Definition.Holder(r) != "" {
			a.ByProxy.Add(one)
		}
	}
	a.QuorumMet = a.MeetsQuorum(m.Definition.Weights)
	return a
}

// LastAttend returns the number, from 1, of the last attend record that checked a member in or out. It
// returns 0 if there is none.
func (m *MeetingLog) LastAttend(voterID string) int { return m.lastAttend[voterID] }

// Came reports whether a member was ever checked in, and returns the last proxy holder who was
// present for them, if any.
func (m *MeetingLog) Came(voterID string) (inPerson bool, holder string) {
	_, inPerson = m.checkedIn[voterID]
	if holders := m.represented[voterID]; len(holders) > 0 {
		holder = holders[len(holders)-1]
	}
	return inPerson, holder
}

// Holders returns the voter IDs of the proxy holders who were present for a member, in turn. A holder
// appears again if the proxy came back to them.
func (m *MeetingLog) Holders(voterID string) []string { return slices.Clone(m.represented[voterID]) }

// Attended counts the members who were present at any time, in person or by proxy (rule M3). Before
// [ProofRulesVersion], it takes the current proxies to have applied throughout.
func (m *MeetingLog) Attended() (a Amount) {
	for r := range m.Members() {
		came, holder := m.Came(r.VoterID)
		represented := holder != ""
		if m.Definition.Rules() < ProofRulesVersion {
			_, represented = m.checkedIn[m.Definition.Holder(r)]
		}
		if came || represented {
			a.Add(Amount{1, r.Weight})
		}
	}
	return a
}

// Answered reports whether the office has acted on a member's statement; see [Attend.Answers].
func (m *MeetingLog) Answered(statement ledger.Hash) bool { return m.answered[statement] }

// Item returns the item with the given ID, or nil unless it was opened.
func (m *MeetingLog) Item(ballot record.ContentID) *Item {
	if i := slices.IndexFunc(m.Items, func(i Item) bool { return i.Definition.ID == ballot }); i >= 0 {
		return &m.Items[i]
	}
	return nil
}
