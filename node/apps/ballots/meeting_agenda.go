package ballots

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// maxAgenda limits the entries of an agenda. It leaves room below [maxItemKeys] for items that are
// defined more than once.
const maxAgenda = 200

// agenda is the office's local plan for a meeting. It holds no progress: that is derived from the
// ledger, so that a crash cannot make the two disagree.
type agenda struct {
	Version  int           `json:"version"`
	Door     bool          `json:"door,omitempty"`
	Entries  []agendaEntry `json:"items"`
	Arrivals arrivals      `json:"arrivals,omitzero"`
	// DoorAfter is the time of the last restore before the chair set Door; see [sitting.staffOnly].
	DoorAfter time.Time `json:"door_after,omitzero"`
	// RiskAccepted is set once the chair has accepted that weights can reveal secret votes.
	RiskAccepted bool `json:"risk_accepted,omitempty"`

	withdrawn []string // the item numbers that the ledger reports as withdrawn
}

// agendaEntry is a planned item. Its ballots have its ID as their uuid.
type agendaEntry struct {
	ID        string      `json:"id"`
	Number    string      `json:"number"`
	Draft     BallotDraft `json:"draft"`
	Amends    string      `json:"amends,omitempty"`
	RunOffOf  string      `json:"run_off_of,omitempty"`
	Withdrawn bool        `json:"withdrawn,omitempty"`
	NoVote    bool        `json:"no_vote,omitempty"`
}

// clone returns a copy that shares only the drafts and the list of arrivals, which are never modified.
func (a *agenda) clone() *agenda {
	out := *a
	out.Entries = slices.Clone(a.Entries)
	return &out
}

func (a *agenda) index(id string) int {
	return slices.IndexFunc(a.Entries, func(e agendaEntry) bool { return e.ID == id })
}

// validate checks that every vote has a question, and that amendments precede their motions.
func (a *agenda) validate() error {
	for i, e := range a.Entries {
		if len(e.Draft.Questions) == 0 && !e.NoVote {
			return fmt.Errorf("item %s has no question", e.Number)
		}
		if e.Amends != "" && a.index(e.Amends) <= i {
			return fmt.Errorf("amendment %s must come before its motion", e.Number)
		}
	}
	return nil
}

// adopt adds the opened items that the agenda lacks, and the motions that they amend, as after a
// restore or on any node but the office.
func (a *agenda) adopt(items []election.Item) {
	at := 0
	add := func(d *election.Definition) {
		if d == nil || a.index(d.UUID) >= 0 {
			return
		}
		e, before := agendaEntry{ID: d.UUID, Number: d.Number, Draft: *DraftOf(d)}, at
		e.Draft.By = "" // it is chosen at each opening
		if d.Rewords != nil && a.index(d.Rewords.Motion) >= 0 {
			e.Amends, before = d.Rewords.Motion, a.index(d.Rewords.Motion)
		}
		a.Entries = slices.Insert(a.Entries, before, e)
		if before <= at {
			at++
		}
	}
	for _, item := range items {
		add(item.Moved)
		add(item.Definition)
		if d := item.Definition; d.Number != "" {
			a.adoptNumber(a.index(d.UUID), d.Number)
		}
	}
}

// adoptWithdrawals applies the notes that [sitting.withdrawalNote] wrote, which a restored agenda may
// not know. word is their first word, in the meeting's language.
func (a *agenda) adoptWithdrawals(notes []election.RecordedNote, word string) {
	a.withdrawn = nil
	for _, note := range notes {
		number, ok := withdrawnNumber(note.Text, word)
		if !ok {
			continue
		}

		a.withdrawn = append(a.withdrawn, number)
		i := a.index(note.Withdraws)
		if note.Withdraws == "" { // release 0.2.0 wrote only the number
			i = slices.IndexFunc(a.Entries, func(e agendaEntry) bool { return e.Number == number })
		}
		a.adoptNumber(i, number)
		if i >= 0 {
			a.Entries[i].Withdrawn = true
		}
	}
}

// adoptNumber gives entry i the number under which the ledger knows it; i is -1 if the agenda lacks the
// item. An agenda that was restored in an earlier order may have given that number to another entry.
func (a *agenda) adoptNumber(i int, number string) {
	if i >= 0 {
		a.Entries[i].Number = number
	}
	for other := range a.Entries {
		if e := &a.Entries[other]; other != i && e.Number == number {
			e.Number = a.freeNumber("")
		}
	}
}

// freeNumber returns an unused number for a new item, or for one that derives from the item parent.
func (a *agenda) freeNumber(parent string) string {
	for n := 1; ; n++ {
		number := strconv.Itoa(n)
		if parent != "" && n <= 'z'-'a'+1 {
			number = parent + string(rune('a'+n-1))
		}
		taken := slices.ContainsFunc(a.Entries, func(e agendaEntry) bool { return e.Number == number })
		if !taken && !slices.Contains(a.withdrawn, number) && len(number) <= election.MaxNumber {
			return number
		}
	}
}

// renumber numbers the items in their order. Numbers are fixed once the meeting is open. An
// amendment's title follows its motion's number, unless it was edited.
func (a *agenda) renumber(amendmentTitle string) {
	old := map[string]string{} // numbers by ID
	for i := range a.Entries {
		old[a.Entries[i].ID] = a.Entries[i].Number
		a.Entries[i].Number = ""
	}
	for i := range a.Entries {
		if e := &a.Entries[i]; e.Amends == "" {
			e.Number = a.freeNumber("")
		}
	}
	for i := range slices.Backward(a.Entries) {
		e := &a.Entries[i]
		if e.Amends == "" {
			continue
		}
		motion := a.Entries[a.index(e.Amends)].Number
		e.Number = a.freeNumber(motion)
		if d := &e.Draft; d.Title == fmt.Sprintf(amendmentTitle, old[e.Amends]) && d.Questions[0].Text == d.Title {
			d.Title, d.Questions = fmt.Sprintf(amendmentTitle, motion), slices.Clone(d.Questions)
			d.Questions[0].Text = d.Title
		}
	}
}

// saveAgenda validates and stores the changed agenda of a meeting.
func (o *Office) saveAgenda(m *sitting) error {
	if err := m.agenda.validate(); err != nil {
		return badAgenda("%v", err)
	}
	if m.opened == nil {
		m.agenda.renumber(wordsOf(m.Language).amendment)
	}
	name := nameOf(m.Definition)
	return o.venue.save(name.First(), m.agenda)
}

func badAgenda(format string, args ...any) error {
	return problem.Refuse(problem.ClassUsage, "bad-agenda", "", format, args...)
}

// position returns the index at which an entry comes before the named item and its amendments.
func (m *sitting) position(before string) (int, error) {
	if before == "" {
		return len(m.agenda.Entries), nil
	}
	item, err := m.named(before)
	if err != nil {
		return 0, err
	}
	return slices.IndexFunc(m.agenda.Entries, func(e agendaEntry) bool { return e.ID == item.ID || e.Amends == item.ID }), nil
}

// checkedDraft returns the parts of a draft that an item uses, normalised, if they make a valid one.
// rewords is nil unless the item is an amendment.
func (o *OfficeReader) checkedDraft(m *sitting, d *BallotDraft, rewords *election.Rewording) (BallotDraft, error) {
	if d.By != "" {
		return BallotDraft{}, badAgenda("hands or paper are chosen when an item is opened, not in its draft")
	}
	d, err := d.Normalised(m.Language)
	if err != nil {
		return BallotDraft{}, err
	}
	out := BallotDraft{Title: d.Title, Questions: d.Questions, Unopposed: d.Unopposed, Overwrite: d.Overwrite, Rewords: rewords}
	if d.Recorded && m.Meeting.Secret {
		return out, badAgenda("%q is a recorded vote, but the meeting allows only secret ones", record.Shorten(d.Title))
	}
	out.Recorded = d.Sealed == nil && !m.Meeting.Secret
	if !out.Recorded {
		if out.Sealed = new(DraftSealed); m.Meeting.Sealed == nil {
			return out, badAgenda("%q is secret, but the meeting has no trustees", record.Shorten(d.Title))
		}
	}
	_, err = m.definitionOf(&AgendaItem{ID: uuid.NewString(), Draft: &out, Secret: out.Sealed != nil})
	return out, err
}

func (o *Office) addItems(m *sitting, c *Chairing) error {
	at, err := m.position(c.Before)
	if err != nil {
		return err
	}
	if len(c.Drafts) == 0 || len(c.Drafts) > maxAgenda {
		return badAgenda("there are %d items to add; want 1 to %d", len(c.Drafts), maxAgenda)
	}
	for i := range c.Drafts {
		given, err := m.withSecrecy(&c.Drafts[i], m.Meeting.Sealed != nil)
		if err != nil {
			return err
		}
		d, err := o.checkedDraft(m, given, nil)
		if err != nil {
			return err
		}
		m.agenda.Entries = slices.Insert(m.agenda.Entries, at+i, agendaEntry{ID: uuid.NewString(), Number: m.agenda.freeNumber(""), Draft: d})
	}
	return o.saveAgenda(m)
}

// addTopic adds an item without a vote. It is never published.
func (o *Office) addTopic(m *sitting, c *Chairing) error {
	at, err := m.position(c.Before)
	if err != nil {
		return err
	}
	title := strings.TrimSpace(c.Text)
	if title == "" || len(title) > election.MaxLabel {
		return badAgenda("a title must be 1 to %d bytes long", election.MaxLabel)
	}

	m.agenda.Entries = slices.Insert(m.agenda.Entries, at, agendaEntry{
		ID:     uuid.NewString(),
		Number: m.agenda.freeNumber(""),
		Draft:  BallotDraft{Title: title, Questions: []DraftQuestion{}},
		NoVote: true,
	})
	return o.saveAgenda(m)
}

// changesTopic reports whether an action adds, moves or removes an item without a vote. That stays
// possible after the meeting, when the minutes are written.
func (m *sitting) changesTopic(c *Chairing) bool {
	if c.Action != ChairMove && c.Action != ChairRemove {
		return c.Action == ChairTopic
	}
	item, err := m.named(c.Item)
	return err == nil && item.Phase == ItemNoVote
}

// changeItem edits, moves or removes an item on which no vote stands.
func (o *Office) changeItem(m *sitting, c *Chairing) error {
	find := m.pending
	if m.changesTopic(c) {
		find = m.named
	}
	item, err := find(c.Item)
	if err != nil {
		return err
	}
	a, i := m.agenda, m.agenda.index(item.ID)
	switch c.Action {
	case ChairEdit:
		if len(c.Drafts) != 1 {
			return badAgenda("an edit takes one draft, not %d", len(c.Drafts))
		}
		if a.Entries[i].Draft, err = o.editedDraft(m, item, c.Drafts[0]); err != nil {
			return err
		}
	case ChairMove:
		at, err := m.position(c.Before)
		if err != nil {
			return err
		}
		if a.Entries = slices.Insert(a.Entries, at, a.Entries[i]); at <= i {
			i++
		}
		a.Entries = slices.Delete(a.Entries, i, i+1)
	default:
		if item.Ballot != nil || slices.ContainsFunc(a.Entries, func(e agendaEntry) bool { return e.Amends == item.ID }) {
			return badAgenda("item %s was opened or has amendments: withdraw it instead", item.Number)
		}
		a.Entries = slices.Delete(a.Entries, i, i+1)
	}
	return o.saveAgenda(m)
}

// editedDraft checks the new version of an item. An amendment keeps its base: only restating it
// confirms that the chair has seen the current motion.
func (o *OfficeReader) editedDraft(m *sitting, item *AgendaItem, d BallotDraft) (BallotDraft, error) {
	if err := m.refuseEdit(item); err != nil {
		return d, err
	}
	d.Questions = slices.Clone(d.Questions)
	for i := range d.Questions {
		q := &d.Questions[i]
		at := slices.IndexFunc(item.Draft.Questions, func(was DraftQuestion) bool { return was.ID == q.ID })
		if at >= 0 && len(q.Options) == 0 && q.expandAnswers(m.Language) == nil { // checkedDraft reports an error
			q.inheritAnswerIDs(&item.Draft.Questions[at])
		}
	}

	given, err := m.withSecrecy(&d, item.Secret)
	if err != nil {
		return d, err
	}
	d, err = o.checkedDraft(m, given, item.Draft.Rewords)
	hasAmendment := slices.ContainsFunc(m.rows, func(r AgendaItem) bool { return r.Amends == item.ID && r.isPending() })
	switch {
	case err != nil:
	case !d.isMotion() && (item.Amends != "" || hasAmendment):
		err = badAgenda("an amendment and its motion must each remain a single motion")
	case item.Amends != "" && d.Wording(0) == d.Title:
		err = badAgenda("give the wording of the motion as it would read if amended")
	}
	return d, err
}

// withdrawItem takes an item off the agenda, with a note in the minutes.
func (o *Office) withdrawItem(ctx context.Context, m *sitting, c *Chairing) error {
	item, err := o.reopenable(ctx, m, c.Item)
	if err != nil {
		return err
	}
	text := m.withdrawalNote(item)
	if reason := strings.TrimSpace(c.Text); reason != "" {
		text += " (" + reason + ")"
	}
	if err := o.writeNote(ctx, m, text, item.ID); err != nil {
		return err
	}
	m.agenda.Entries[m.agenda.index(item.ID)].Withdrawn = true
	return o.saveAgenda(m)
}

// withdrawalNote returns the public note for a withdrawn item. It has a title only if one is published.
func (m *sitting) withdrawalNote(item *AgendaItem) string {
	name := item.Number + "."
	for _, d := range slices.Backward(m.defined) {
		if d.UUID == item.ID {
			name += " " + d.Title
			break
		}
	}
	return labelled(wordsOf(m.Language).withdrawn, name, election.MaxNote)
}

// writeNote adds a note to the minutes. withdraws is the ID of the item that it withdraws, if any.
func (o *Office) writeNote(ctx context.Context, m *sitting, text, withdraws string) error {
	if err := m.mustBeOpen(); err != nil {
		return err
	}
	if text == "" || len(text) > election.MaxNote {
		return problem.Refuse(problem.ClassUsage, "bad-text", "", "a note must be 1 to %d bytes long", election.MaxNote)
	}
	payload, err := (&election.MeetingNote{Meeting: m.ID, Text: text, Withdraws: withdraws}).Payload()
	if err != nil {
		return err
	}
	return o.put(ctx, payload)
}

// addRunOff records that a tie goes to a run-off, and puts that after the tied item. It returns the
// run-off's ID. It skips what an interrupted call has done.
func (o *Office) addRunOff(ctx context.Context, m *sitting, c *Chairing) (string, error) {
	name := c.Item
	if name == "" && len(m.items) > 0 {
		name = m.items[len(m.items)-1].Definition.UUID
	}
	tied, err := m.named(name)
	if err != nil {
		return "", err
	}
	if tied.Result == nil {
		return "", problem.Refuse(problem.ClassFailure, "no-tie", "", "item %s is %s, so it has no tie", tied.Number, tied.Phase)
	}
	if err := m.mayOpen(c.WithoutQuorum); err != nil {
		return "", err
	}
	t := tied.Result
	var decisions []election.Decision // including those that are not confirmed yet
	for _, d := range t.Decisions {
		decisions = append(decisions, d.Decision)
	}
	s, err := o.loadState(ctx, t.ID.String(), nil)
	if err != nil {
		return "", err
	}
	outcomes, err := s.closed.Attested(t.Tellers()).Outcomes(decisions)
	if err != nil {
		return "", err
	}
	for i := range outcomes {
		outcome := &outcomes[i]
		if len(outcome.Tied)+len(outcome.RunOff) == 0 || (c.Question != "" && c.Question != outcome.Question) {
			continue
		}
		done := slices.IndexFunc(m.rows, func(r AgendaItem) bool { return r.RunOffOf == tied.ID && r.Draft.Questions[0].ID == outcome.Question })
		if done >= 0 && m.rows[done].Phase != ItemWaiting {
			continue
		} else if done >= 0 {
			return m.rows[done].ID, nil
		}
		if len(outcome.Tied) > 0 {
			decide := &TieBreak{Question: outcome.Question, By: election.ByRunOff}
			if _, err := o.perform(ctx, &Act{Action: election.ActionDecide, Ballot: t.ID.String(), Decide: decide}, nil); err != nil {
				return "", err
			}
		}
		d, err := o.checkedDraft(m, &BallotDraft{
			Title: labelled(wordsOf(m.Language).runOff, t.Title, election.MaxLabel), Sealed: cmp.Or(t.Definition.Sealed, tied.Draft.Sealed),
			Questions: []DraftQuestion{runOffOf(t.Definition.Questions[i], outcome)},
		}, nil)
		if err != nil {
			return "", err
		}
		entry := agendaEntry{ID: uuid.NewString(), Number: m.agenda.freeNumber(tied.Number), Draft: d, RunOffOf: tied.ID}
		m.agenda.Entries = slices.Insert(m.agenda.Entries, m.agenda.index(tied.ID)+1, entry)
		return entry.ID, o.saveAgenda(m)
	}
	return "", problem.Refuse(problem.ClassFailure, "no-tie", "", "no tie in item %s is waiting for a run-off", tied.Number)
}

// runOffOf returns the question that fills the seats which a tie left open. The candidates are the tied
// ones or, in a ranked count, all who were still standing when it stopped.
func runOffOf(q DraftQuestion, o *election.QuestionOutcome) DraftQuestion {
	out := func(option DraftOption) bool {
		if o.Ranked == nil {
			return !slices.Contains(o.Tied, option.ID) && !slices.Contains(o.RunOff, option.ID)
		}
		return slices.Contains(o.Elected, option.ID) || slices.Contains(o.NoVotes, option.ID) ||
			slices.ContainsFunc(o.Ranked.Rounds, func(r election.RankedRound) bool { return r.Action == ranked.Exclusion && r.From == option.ID })
	}
	q.Options, q.Seats, q.Lot = slices.DeleteFunc(slices.Clone(q.Options), out), q.Seats-len(o.Elected), nil
	if q.Max = len(q.Options); q.Rule == "" {
		q.Max = min(q.Max, q.Seats)
	}
	q.Min = min(q.Min, q.Max)
	return q
}
