package ballots

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/election"
	"pyvnode/ledger/recount/wording"
	"pyvnode/node/base/problem"
)

// isMotion reports whether a normalised draft consists of a single motion.
func (d *BallotDraft) isMotion() bool { return len(d.Questions) == 1 && d.Questions[0].Motion }

// fullWording is [election.Definition.Wording] for a normalised draft.
func (d *BallotDraft) fullWording() string {
	q := &d.Questions[0]
	return election.WordingOf(d.Title, q.Text, q.Details, q.Amount != "")
}

// IsAmendment reports whether a motion amends another.
func IsAmendment(rewords *election.Rewording, number string) bool {
	return wording.IsAmendment(rewords, number)
}

// adopted returns the amendment whose wording a motion has now, or nil.
func (m *sitting) adopted(motion string) (amendment *BallotDraft) {
	if d := m.proceedings.Adopted[motion]; d != nil {
		return DraftOf(d)
	}
	// Release 0.2.0 linked amendments only in the agenda, and a meeting may outlast an upgrade.
	for _, r := range m.rows {
		if t := r.Result; r.Amends == motion && t != nil && t.Definition.Rewords == nil && t.OutcomeOf(0).Motion == election.Carried {
			amendment = t.Definition
		}
	}
	return amendment
}

// asAmended returns a motion with an amendment's wording. Its title may describe the old wording, so
// that is replaced too.
func (m *sitting) asAmended(motion *AgendaItem, amendment *BallotDraft) *BallotDraft {
	d, q := *motion.Draft, motion.Draft.Questions[0]
	if motion.Amends == "" {
		d.Title = fmt.Sprintf(wordsOf(m.Language).asAmended, motion.Number)
	}
	if text := amendment.Wording(0); q.TypedDetails() == "" && len(text) <= election.MaxText {
		q.Text, q.Details = text, ""
	} else {
		q.Text, q.Details = d.Title, text
	}
	q.Amount = amendment.Questions[0].Amount
	d.Questions = []DraftQuestion{q}
	return &d
}

// row returns the agenda item with an ID, which must exist.
func (m *sitting) row(id string) *AgendaItem {
	return &m.rows[slices.IndexFunc(m.rows, func(r AgendaItem) bool { return r.ID == id })]
}

// markAmendments sets Outdated, Lapses and Awaits in the rows.
func (m *sitting) markAmendments() {
	for i := range m.rows {
		r := &m.rows[i]
		if !r.isPending() {
			continue
		}
		r.Outdated = r.Amends != "" && r.Draft.Rewords.Base != m.row(r.Amends).Draft.fullWording()
		for _, other := range m.rows {
			related := other.Amends != "" && (other.Amends == r.ID || other.Amends == r.Amends)
			if t := other.Result; related && t != nil && len(t.OutcomeOf(0).Tied) > 0 && len(t.Decisions) == 0 && m.latest(other.ID).Followed == nil {
				r.Lapses = other.Number
			}
			if related && other.Phase == ItemCounting {
				r.Awaits = other.Number
			}
		}
	}
}

// refuseUnsettled returns a refusal if an item cannot be put to the vote in its present wording.
func (m *sitting) refuseUnsettled(item *AgendaItem) error {
	for _, r := range m.rows {
		amendsIt := r.Amends == item.ID && r.Phase != ItemCounted && r.Phase != ItemWithdrawn
		competes := r.Amends != "" && r.Amends == item.Amends && r.ID != item.ID && r.Phase == ItemCounting
		if amendsIt || competes {
			return problem.Refuse(problem.ClassFailure, "amendment-first", "finish or withdraw that first",
				"amendment %s to this motion is %s", r.Number, r.Phase).Try(problem.ShowMeeting, m.short())
		}
	}
	if item.Outdated {
		return problem.Refuse(problem.ClassFailure, "outdated-amendment", "restate it against the current wording, or withdraw it",
			"the motion has changed since amendment %s was written", item.Number)
	}
	return nil
}

// refuseEdit returns a refusal if the meeting has a say in an item's wording.
func (m *sitting) refuseEdit(item *AgendaItem) error {
	if m.adopted(item.ID) != nil {
		return badAgenda("the meeting has amended item %s, so only another amendment can change it", item.Number)
	}
	for _, r := range m.rows {
		beingDecided := r.Phase == ItemOpen || r.Phase == ItemCounting
		awaitsCastingVote := r.Number == item.Lapses
		if r.Amends == item.ID && (beingDecided || awaitsCastingVote) {
			return badAgenda("the vote on amendment %s is not settled, and would undo an edit", r.Number)
		}
	}
	return nil
}

// checkedAmendment gives a draft the wording and amount that the chair entered for a motion.
func (o *OfficeReader) checkedAmendment(m *sitting, motion *AgendaItem, d BallotDraft, c *Chairing) (BallotDraft, error) {
	q := d.Questions[0]
	q.Text, q.Details, q.Amount = d.Title, cleanParagraphs(c.Text), strings.TrimSpace(c.Amount)
	switch limit := motion.Draft.Questions[0].Amount; {
	case !motion.Draft.isMotion():
		return d, badAgenda("only an item with a single motion can be amended")
	case q.TypedDetails() == "":
		return d, badAgenda("give the wording of the motion as it would read if amended")
	case limit != "" && q.Amount == "":
		return d, badAgenda("the motion allows %s to be spent: give the amount as amended, or %q", limit, NoAmount)
	}
	d.Questions = []DraftQuestion{q}
	return o.checkedDraft(m, &d, &election.Rewording{Motion: motion.ID, Base: motion.Draft.fullWording()})
}

// amendItem stops a motion if it is open, and puts an amendment before it.
func (o *Office) amendItem(ctx context.Context, m *sitting, c *Chairing) error {
	motion, err := m.named(c.Item)
	if err == nil && motion.Phase != ItemOpen {
		_, err = m.pending(motion.ID)
	}
	if err != nil {
		return err
	}
	amendment, err := o.checkedAmendment(m, motion, BallotDraft{
		Title:     fmt.Sprintf(wordsOf(m.Language).amendment, motion.Number),
		Sealed:    motion.Draft.Sealed,
		Questions: []DraftQuestion{{Motion: true}},
	}, c)
	if err != nil {
		return err
	}

	if motion.Phase == ItemOpen {
		if err := o.stopItem(ctx, motion); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(m.rows, func(r AgendaItem) bool {
		return r.Amends == motion.ID && r.Phase == ItemWaiting && !r.Outdated && r.Draft.fullWording() == amendment.fullWording()
	}) {
		return nil // the call is repeated
	}
	entry := agendaEntry{ID: uuid.NewString(), Number: m.agenda.freeNumber(motion.Number), Draft: amendment, Amends: motion.ID}
	m.agenda.Entries = slices.Insert(m.agenda.Entries, m.agenda.index(motion.ID), entry)
	return o.saveAgenda(m)
}

// restateItem gives a waiting amendment a new wording, against its motion as that reads now.
func (o *Office) restateItem(m *sitting, c *Chairing) error {
	item, err := m.pending(c.Item)
	if err != nil {
		return err
	}
	if item.Amends == "" {
		return badAgenda("item %s is not an amendment", item.Number)
	}
	if err := m.refuseEdit(item); err != nil {
		return err
	}
	entry := &m.agenda.Entries[m.agenda.index(item.ID)]
	if entry.Draft, err = o.checkedAmendment(m, m.row(item.Amends), *item.Draft, c); err != nil {
		return err
	}
	return o.saveAgenda(m)
}

// publishMotion defines the motion that an item amends, unless the ledger has its wording. It reports
// whether it wrote a record.
func (o *Office) publishMotion(ctx context.Context, m *sitting, item *AgendaItem) (bool, error) {
	if item.Amends == "" || m.proceedings.Adopted[item.Amends] != nil {
		return false, nil
	}
	def, err := m.definitionOf(m.row(item.Amends))
	if err != nil {
		return false, err
	}
	published := ""
	for _, d := range m.defined {
		if d.UUID == def.UUID {
			published = d.Wording()
		}
	}
	if published == def.Wording() {
		return false, nil
	}
	payload, err := def.Payload()
	if err != nil {
		return false, err
	}
	return true, o.put(ctx, payload)
}

// citeAmendments puts the results of the secret amendments on which an item builds into the causal
// past of its opening. They would lapse otherwise.
func (o *OfficeReader) citeAmendments(ctx context.Context, p *recordPlan, m *sitting, item *election.Definition) error {
	for _, earlier := range m.items {
		d := earlier.Definition
		if d.Sealed == nil || d.Rewords == nil || earlier.Followed != nil || !item.Concerns(d.Rewords.Motion) {
			continue
		}
		s, err := o.loadState(ctx, d.ID.String(), nil)
		if err == nil && s.closed != nil && s.closed.Known() {
			err = o.citeShares(ctx, p, s)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// refuseLapsed refuses to settle the tie of an amendment after the meeting has gone on without it.
func (o *OfficeReader) refuseLapsed(ctx context.Context, d *election.Definition) error {
	item, err := o.tallies.Item(ctx, d)
	if err != nil || item == nil || item.Followed == nil {
		return err
	}
	return problem.Refuse(problem.ClassFailure, "outdated-amendment", "it can be moved again until the motion is decided",
		"amendment %s can no longer be decided, because the next vote on its motion has opened", d.Number)
}
