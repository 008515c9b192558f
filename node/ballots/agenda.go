package ballots

import (
	"context"
	"fmt"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/record"
	"pyvnode/node/problem"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"
)

// maxAgenda limits the entries of an agenda. It leaves room below [maxItemKeys] for items that are
// defined more than once.
const maxAgenda = 200

// agenda is the office's local plan for a meeting. It holds no progress: that is derived from the
// ledger, so that a crash cannot make the two disagree.
type agenda struct {
	Version int           `json:"version"`
	Door    bool          `json:"door,omitempty"`
	Entries []agendaEntry `json:"items"`
}

// agendaEntry is a planned item. Its ballots have its ID as their uuid.
type agendaEntry struct {
	ID        string      `json:"id"`
	Number    string      `json:"number"`
	Draft     BallotDraft `json:"draft"`
	Amends    string      `json:"amends,omitempty"`
	RunOffOf  string      `json:"run_off_of,omitempty"`
	Withdrawn bool        `json:"withdrawn,omitempty"`
}

// clone returns a copy that shares only the contents of the drafts, which are never modified.
func (a *agenda) clone() *agenda { return &agenda{a.Version, a.Door, slices.Clone(a.Entries)} }

func (a *agenda) index(id string) int {
	return slices.IndexFunc(a.Entries, func(e agendaEntry) bool { return e.ID == id })
}

// validate checks that every entry has a question, and that amendments precede their motions.
func (a *agenda) validate() error {
	for i, e := range a.Entries {
		if len(e.Draft.Questions) == 0 {
			return fmt.Errorf("item %s has no question", e.Number)
		}
		if e.Amends != "" && a.index(e.Amends) <= i {
			return fmt.Errorf("amendment %s must come before its motion", e.Number)
		}
	}
	return nil
}

// adopt adds the opened items that the agenda lacks, as on any node but the office.
func (a *agenda) adopt(items []election.Item) {
	at := 0
	for _, item := range items {
		if d := item.Definition; a.index(d.UUID) < 0 {
			a.Entries = slices.Insert(a.Entries, at, agendaEntry{ID: d.UUID, Number: d.Number, Draft: *DraftOf(d)})
			at++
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
		if !taken && len(number) <= election.MaxNumber {
			return number
		}
	}
}

// renumber numbers the items in their order. Numbers are fixed once the meeting is open.
func (a *agenda) renumber() {
	for i := range a.Entries {
		a.Entries[i].Number = ""
	}
	for i := range a.Entries {
		if e := &a.Entries[i]; e.Amends == "" {
			e.Number = a.freeNumber("")
		}
	}
	for i := range slices.Backward(a.Entries) {
		if e := &a.Entries[i]; e.Amends != "" {
			e.Number = a.freeNumber(a.Entries[a.index(e.Amends)].Number)
		}
	}
}

// saveAgenda validates and stores the changed agenda of a meeting.
func (o *office) saveAgenda(m *sitting) error {
	if err := m.agenda.validate(); err != nil {
		return badAgenda("%v", err)
	}
	if m.opened == nil {
		m.agenda.renumber()
	}
	name := nameOf(m.Definition)
	return o.opts.Venue.save(name.First(), m.agenda)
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

// checkedDraft returns the parts of a draft that an item uses, if they make a valid one.
func (o *office) checkedDraft(m *sitting, d *BallotDraft) (BallotDraft, error) {
	out := BallotDraft{Title: d.Title, Questions: d.Questions, Unopposed: d.Unopposed, Overwrite: d.Overwrite}
	if d.Sealed != nil || m.Meeting.Secret {
		if out.Sealed = new(DraftSealed); m.Meeting.Sealed == nil {
			return out, badAgenda("%q is secret, but the meeting has no trustees", record.Shorten(d.Title))
		}
	}
	_, err := m.definitionOf(&AgendaItem{ID: uuid.NewString(), Draft: &out, Secret: out.Sealed != nil})
	return out, err
}

func (o *office) addItems(m *sitting, c *Chairing) error {
	at, err := m.position(c.Before)
	if err != nil {
		return err
	}
	if len(c.Drafts) == 0 || len(c.Drafts) > maxAgenda {
		return badAgenda("there are %d items to add; want 1 to %d", len(c.Drafts), maxAgenda)
	}
	for i := range c.Drafts {
		d, err := o.checkedDraft(m, &c.Drafts[i])
		if err != nil {
			return err
		}
		m.agenda.Entries = slices.Insert(m.agenda.Entries, at+i, agendaEntry{ID: uuid.NewString(), Number: m.agenda.freeNumber(""), Draft: d})
	}
	return o.saveAgenda(m)
}

// changeItem edits, moves or removes an item on which no vote stands.
func (o *office) changeItem(m *sitting, c *Chairing) error {
	item, err := m.pending(c.Item)
	if err != nil {
		return err
	}
	a, i := m.agenda, m.agenda.index(item.ID)
	switch c.Action {
	case ChairEdit:
		if len(c.Drafts) != 1 {
			return badAgenda("an edit takes one draft, not %d", len(c.Drafts))
		}
		if m.wording(item.ID) != "" {
			return badAgenda("the meeting has amended item %s, so only another amendment can change it", item.Number)
		}
		if a.Entries[i].Draft, err = o.checkedDraft(m, &c.Drafts[0]); err != nil {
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

// withdrawItem takes an item off the agenda, with a note in the minutes.
func (o *office) withdrawItem(ctx context.Context, m *sitting, c *Chairing) error {
	item, err := m.pending(c.Item)
	if err != nil {
		return err
	}
	text := labelled(wordsOf(m.Language).withdrawn, item.Number+". "+item.Draft.Title, election.MaxNote)
	if reason := strings.TrimSpace(c.Text); reason != "" {
		text += " (" + reason + ")"
	}
	if !slices.Contains(m.notes, text) { // an earlier call may have been interrupted
		if err := o.writeNote(ctx, m, text); err != nil {
			return err
		}
	}
	m.agenda.Entries[m.agenda.index(item.ID)].Withdrawn = true
	return o.saveAgenda(m)
}

func (o *office) writeNote(ctx context.Context, m *sitting, text string) error {
	if err := m.mustBeOpen(); err != nil {
		return err
	}
	if text == "" || len(text) > election.MaxNote {
		return problem.Refuse(problem.ClassUsage, "bad-text", "", "a note must be 1 to %d bytes long", election.MaxNote)
	}
	payload, err := (&election.MeetingNote{Meeting: m.ID, Text: text}).Payload()
	if err != nil {
		return err
	}
	return o.put(ctx, payload)
}

// amendItem stops a motion if it is open, and puts an amendment before it.
func (o *office) amendItem(ctx context.Context, m *sitting, c *Chairing) error {
	motion, err := m.named(c.Item)
	if err != nil {
		return err
	}
	if motion.Phase != ItemOpen {
		if _, err := m.pending(motion.ID); err != nil {
			return err
		}
	}
	wording := cleanParagraphs(c.Text)
	switch q := motion.Draft.Questions; {
	case len(q) != 1 || !q[0].Motion && q[0].For == "" && q[0].Against == "" && q[0].Abstain == "" && !q[0].NoAbstain:
		return badAgenda("only an item with a single motion can be amended")
	case wording == "":
		return badAgenda("give the wording of the motion as it would read if amended")
	}
	title := labelled(wordsOf(m.Language).amendment, motion.Draft.Title, election.MaxLabel)
	amendment, err := o.checkedDraft(m, &BallotDraft{
		Title: title, Sealed: motion.Draft.Sealed, Questions: []DraftQuestion{{Text: title, Details: wording, Motion: true}},
	})
	if err != nil {
		return err
	}
	if _, err := o.checkedDraft(m, reworded(motion.Draft, wording)); err != nil {
		return err
	}
	if motion.Phase == ItemOpen {
		if err := o.stopItem(ctx, motion); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(m.rows, func(r AgendaItem) bool {
		return r.Amends == motion.ID && r.Phase == ItemWaiting && r.Draft.Questions[0].Details == wording
	}) {
		return nil
	}
	entry := agendaEntry{ID: uuid.NewString(), Number: m.agenda.freeNumber(motion.Number), Draft: amendment, Amends: motion.ID}
	m.agenda.Entries = slices.Insert(m.agenda.Entries, m.agenda.index(motion.ID), entry)
	return o.saveAgenda(m)
}

// reworded returns a motion with another wording, which replaces its details if it has any.
func reworded(motion *BallotDraft, wording string) *BallotDraft {
	d := *motion
	d.Questions = slices.Clone(d.Questions)
	if q := &d.Questions[0]; q.Details != "" {
		q.Details = wording
	} else {
		q.Text = wording
	}
	return &d
}

// wording returns the wording that a motion has from its last carried amendment, or "".
func (m *sitting) wording(motion string) (text string) {
	for _, r := range m.rows {
		if r.Amends == motion && r.Result != nil && r.Result.OutcomeOf(0).Motion == election.Carried {
			text = r.Draft.Questions[0].Details
		}
	}
	return text
}

// addRunOff records that a tie goes to a run-off, and puts that after the tied item. It returns the
// run-off's ID. It skips what an interrupted call has done.
func (o *office) addRunOff(ctx context.Context, m *sitting, c *Chairing) (string, error) {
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
	outcomes, err := s.closed.Outcomes(decisions)
	if err != nil {
		return "", err
	}
	for i := range outcomes {
		outcome := &outcomes[i]
		if len(outcome.Tied)+len(outcome.RunOff) == 0 || c.Question != "" && c.Question != outcome.Question {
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
			Title: labelled(wordsOf(m.Language).runOff, t.Title, election.MaxLabel), Sealed: t.Definition.Sealed,
			Questions: []DraftQuestion{runOffOf(t.Definition.Questions[i], outcome)},
		})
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
