package ballots

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

const (
	// StateWait is how long [Meetings.State] waits for a change. It is below the idle timeout of
	// common proxies.
	StateWait = 25 * time.Second
	// statePause is the minimum time between two computations of a state that callers wait for.
	statePause = 50 * time.Millisecond
)

// stateWatch shares a meeting's state among all who ask for it. One of the waiting callers at a time
// follows the ledger for the others, so there is no goroutine to stop.
type stateWatch struct {
	computing sync.Mutex
	// following holds a token while one of the callers follows the ledger.
	following chan struct{}
	current   atomic.Pointer[watchedState]
}

// watchedState is a meeting's state, with the channels that signal when it is outdated.
type watchedState struct {
	*MeetingState
	began time.Time
	// gapUntil is the end of [OfficeReader.unsignedGap], which can change without closing any of
	// the channels.
	gapUntil       time.Time
	ledger, agenda <-chan struct{} // closed when the state may have changed
	// replaced is closed when a newer state has another Version.
	replaced chan struct{}
	// stepped is closed when a newer state has another Step.
	stepped chan struct{}
}

func (s *watchedState) outdated() bool {
	select {
	case <-s.ledger:
		return true
	case <-s.agenda:
		return true
	default:
		return false
	}
}

func (v *meetingCache) watch(meeting record.ContentID) *stateWatch {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.watches[meeting] == nil {
		v.watches[meeting] = &stateWatch{following: make(chan struct{}, 1)}
	}
	return v.watches[meeting]
}

// State implements [Meetings].
func (o *OfficeReader) State(ctx context.Context, q MeetingQuestion, p problem.Progress) (*MeetingState, error) {
	if q.After == "" || !o.live || !o.knows(ctx, q.Meeting) {
		var err error
		if o, err = o.holder(ctx, q.Meeting, p); err != nil {
			return nil, err
		}
	}
	b, err := o.findMeeting(ctx, q.Meeting)
	if err != nil {
		return nil, err
	}
	if !o.live || !o.reader.Ended().IsZero() {
		m, err := o.loadSitting(ctx, b.ID.String())
		if err != nil {
			return nil, err
		}
		return o.stateOf(ctx, m)
	}
	w := o.meetings.watch(b.ID)
	if err := o.refresh(ctx, w, b.ID); err != nil {
		return nil, err
	}
	waiting, stop := context.WithTimeout(ctx, StateWait)
	defer stop()
	for {
		s := w.current.Load()
		changed := s.replaced
		if q.After == s.Step {
			changed = s.stepped
		} else if q.After != s.Version || waiting.Err() != nil {
			return s.MeetingState, nil
		}
		select {
		case <-changed:
		case w.following <- struct{}{}:
			if w.current.Load().Version == s.Version && awaitOutdated(waiting, w.current.Load(), changed) {
				err = o.refresh(ctx, w, b.ID)
			}
			if <-w.following; err != nil {
				return nil, err
			}
		case <-waiting.Done():
			return w.current.Load().MeetingState, nil
		}
	}
}

// awaitOutdated waits until a state may have changed, and reports false if ctx or done ends the wait.
func awaitOutdated(ctx context.Context, s *watchedState, done <-chan struct{}) bool {
	select {
	case <-s.ledger:
	case <-s.agenda:
	case <-done:
		return false
	case <-ctx.Done():
		return false
	}
	time.Sleep(statePause - time.Since(s.began))
	return true
}

// refresh brings a watched state up to date. Concurrent callers share one computation.
func (o *OfficeReader) refresh(ctx context.Context, w *stateWatch, meeting record.ContentID) error {
	asked := time.Now()
	w.computing.Lock()
	defer w.computing.Unlock()
	old := w.current.Load()
	gapUntil := o.unsignedGap().Until
	if old != nil && old.gapUntil.Equal(gapUntil) {
		computedSinceAsked := old.began.After(asked)
		if !old.outdated() || computedSinceAsked {
			return nil
		}
	}

	s := &watchedState{
		began:    time.Now(),
		gapUntil: gapUntil,
		ledger:   o.tallies.Changed(),
		agenda:   o.meetings.agendaChanged(),
		replaced: make(chan struct{}),
		stepped:  make(chan struct{}),
	}
	m, err := o.loadSitting(ctx, meeting.String())
	if err != nil {
		return err
	}
	if s.MeetingState, err = o.stateOf(ctx, m); err != nil {
		return err
	}
	if old != nil && old.Version == s.Version {
		s.replaced = old.replaced
	} else if old != nil {
		defer close(old.replaced)
	}
	if old != nil && old.Step == s.Step {
		s.stepped = old.stepped
	} else if old != nil {
		defer close(old.stepped)
	}
	w.current.Store(s)
	return nil
}

// stateOf returns the public state of a meeting.
func (o *OfficeReader) stateOf(ctx context.Context, m *sitting) (*MeetingState, error) {
	s := &MeetingState{BallotName: nameOf(m.Definition), Phase: m.phase, Attendance: m.attendance, Door: m.staffOnly()}
	for _, r := range m.members {
		if r.present {
			s.arrivals[r.Card[0]]++
		}
	}
	s.proxies = m.proxiesTag()
	if next := m.next(); next != nil {
		s.Next = &UpcomingItem{Number: next.Number, Title: next.Draft.Title, Position: m.agenda.index(next.ID) + 1, Of: len(m.rows)}
	}
	for _, item := range m.items {
		if item.Stopped {
			s.Stopped = append(s.Stopped, item.Definition.ID)
		}
	}
	for i := len(m.items) - 1; i >= 0 && s.Result == nil; i-- {
		c, err := o.countItem(ctx, &m.items[i])
		if err == nil && s.Item == nil && c.phase != ItemInvalid {
			s.Item, err = o.itemState(ctx, &m.items[i], c)
		}
		if err != nil {
			return nil, err
		}
		s.Result = c.tally
	}
	return s, s.setVersions()
}

// Arrivals counts the members present by the first byte of their card's key, modulo 256. A waiting
// phone can tell from it that most check-ins are not its own, without a request.
func (s *MeetingState) Arrivals() []byte { return s.arrivals[:] }

// ProxiesTag returns a text that changes when a proxy is appointed, moved or ended, or gets another
// card. Version and Step change with it, so that phones learn which cards their members now hold.
func (s *MeetingState) ProxiesTag() string { return s.proxies }

func (m *sitting) proxiesTag() string {
	var proxies []string
	for _, r := range m.members {
		if r.Proxy != "" {
			proxies = append(proxies, r.Card.String()+r.Proxy)
		}
	}
	if len(proxies) == 0 {
		return ""
	}

	slices.Sort(proxies)
	return fmt.Sprintf("%.6x", sha256.Sum256([]byte(strings.Join(proxies, "\n"))))
}

// itemState returns the public state of a valid item, or nil until its opening is backed.
func (o *OfficeReader) itemState(ctx context.Context, item *election.Item, c *itemCount) (*ItemState, error) {
	d, roll := item.Definition, c.roll
	if roll == nil {
		r, err := o.tallies.Brief(ctx, d.ID, false, nil)
		if err != nil || r.Opened == nil {
			return nil, err
		}
		roll = new(rollOf(r))
	}
	opened, err := o.timeOf(ctx, item.Opened)
	return &ItemState{
		Ballot: d.ID, Number: d.Number, Title: d.Title, Definition: DraftOf(d), Secret: d.Sealed != nil, Phase: c.phase, Opened: problem.Moment{Time: opened},
		Registered: roll.Registered.Number, Voted: roll.Voted.Number, Attendance: item.Attendance, NeedsApproval: c.needsApproval,
	}, err
}

// setVersions derives Version and Step from the content, so that they survive a restart.
func (s *MeetingState) setVersions() error {
	step := *s
	if step.Attendance = (Attendance{}); s.Item != nil {
		step.Item = new(*s.Item)
		step.Item.Registered, step.Item.Voted = 0, 0
	}
	whole, err := json.Marshal(s)
	if err != nil {
		return err
	}
	part, err := json.Marshal(&step)
	s.Version = fmt.Sprintf("v%.12x", sha256.Sum256(append(whole, s.proxies...)))
	s.Step = fmt.Sprintf("s%.12x", sha256.Sum256(append(part, s.proxies...)))
	return err
}

// Meeting implements [Meetings].
func (o *OfficeReader) Meeting(ctx context.Context, q MeetingQuestion, p problem.Progress) (*MeetingStatus, error) {
	o, err := o.holder(ctx, q.Meeting, p)
	if err != nil {
		return nil, err
	}
	m, err := o.loadSitting(ctx, q.Meeting)
	if err != nil {
		return nil, err
	}
	state, err := o.stateOf(ctx, m)
	if err != nil {
		return nil, err
	}
	s := &MeetingStatus{
		MeetingState: *state, Office: m.isOffice(), Definition: DraftOf(m.Definition), Agenda: m.rows, Trustees: o.trusteesOf(m),
		Notes: m.noteTexts(), Warnings: append([]string{}, textsOf(o.gapCaveats(m.ID))...),
		RevealingWeights: m.isOffice() && len(m.revealingWeights()) > 0,
	}
	if s.EndedAs = o.endedAs(m.phase, false, nil); s.EndedAs != "" {
		s.Warnings = append(s.Warnings, EndedWarning(s.EndedAs))
		return s, nil
	}
	pending, err := o.changeWarning(ctx, s.BallotName, m.phase)
	if err != nil {
		return nil, err
	}
	s.Warnings = appendWarning(s.Warnings, pending)
	s.Warnings = append(s.Warnings, m.restoreWarnings()...)
	needsTrustees := m.Meeting.Sealed != nil && m.closing == nil
	if needsTrustees && (m.opened != nil || o.live) {
		if _, err := o.availableTrustees(m); err != nil {
			s.Warnings = append(s.Warnings, problem.MessageOf(err))
		}
	}
	lostKeys, err := o.lostKeyWarnings(ctx, m)
	if err != nil {
		return nil, err
	}
	s.Warnings = append(s.Warnings, lostKeys...)
	if s.open = m.openItem(); s.open == nil {
		return s, nil
	}
	all, err := o.attendees(ctx, m)
	s.Awaited = awaitedVotes(all)
	ownPhone := map[string]bool{}
	for _, a := range all {
		ownPhone[a.VoterID] = a.Signed && !a.SharedDevice
	}
	for _, a := range all {
		if a.OnRoll && a.Present && !a.Voted && !ownPhone[cmp.Or(a.Proxy, a.VoterID)] {
			s.Unassisted++
		}
	}
	return s, err
}
