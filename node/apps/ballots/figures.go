package ballots

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recount/wording"
	"pyvnode/node/base/problem"
)

// Turnout is the participation in the unit that decides: weight if votes are weighted, else voters.
type Turnout struct {
	Voted      int64 `json:"voted"`
	Registered int64 `json:"registered"`
	ByWeight   bool  `json:"by_weight"`
}

// Turnout returns the turnout of a ballot with or without weights.
func (r Roll) Turnout(weights bool) Turnout {
	return Turnout{Voted: r.Voted.Measure(weights), Registered: r.Registered.Measure(weights), ByWeight: weights}
}

// Percent returns the turnout as a percentage, marked if it is by weight. It is empty if nobody is
// registered.
func (t Turnout) Percent() string {
	switch {
	case t.Registered == 0:
		return ""
	case t.ByWeight:
		return problem.Percent(t.Voted, t.Registered) + " by weight"
	}
	return problem.Percent(t.Voted, t.Registered)
}

// String returns the turnout in the form "20 of 100 (20.0 % by weight)".
func (t Turnout) String() string {
	if t.Registered == 0 {
		return "0 of 0"
	}
	return fmt.Sprintf("%d of %d (%s)", t.Voted, t.Registered, t.Percent())
}

// Figures are the numbers that decide a question. They are weights if votes are weighted. Every
// command and page shows results through them; they are not part of the signed result document.
type Figures struct {
	Question string `json:"question"` // its ID
	// Base is the total that shares refer to: the base of the threshold, or else the valid votes.
	Base   int64 `json:"base"`
	Needed int64 `json:"needed,omitempty"` // fewest votes that pass the threshold
	// Options are in the order of the definition, and empty until a secret count is decrypted.
	Options       []OptionFigures `json:"options"`
	Turnout       Turnout         `json:"turnout"`
	TurnoutNeeded int64           `json:"turnout_needed,omitempty"` // lowest turnout that decides anything
	// LooksReversed marks a motion whose answers seem to be stored in the wrong order.
	LooksReversed bool `json:"looks_reversed,omitempty"`
}

// OptionFigures are the figures of one option.
type OptionFigures struct {
	ID    string `json:"id"`
	Role  string `json:"role,omitempty"` // in a motion: for, against or abstain
	Votes int64  `json:"votes"`
	// Base is that of the question, or 0 for abstentions that the threshold leaves out.
	Base int64 `json:"base"`
	// Doubtful is set if late, replaced or contested voters could have changed this option's outcome.
	Doubtful bool `json:"doubtful,omitempty"`
}

// Share returns the option's share of its base as a percentage, or "" if it has none.
func (o OptionFigures) Share() string {
	if o.Base == 0 {
		return ""
	}
	return problem.Percent(o.Votes, o.Base)
}

// figuresOf computes the figures of a question. Doubtful lists option IDs.
func figuresOf(q *DraftQuestion, r *election.QuestionResult, weights bool, doubtful []string) Figures {
	f := Figures{
		Question: r.ID, Options: []OptionFigures{}, LooksReversed: q.LooksReversed(),
		Turnout: Roll{Registered: r.All.Registered, Voted: r.All.Voted()}.Turnout(weights),
	}
	if r.Turnout != nil {
		f.TurnoutNeeded = r.Turnout.Needed(f.Turnout.Registered)
	}
	if r.All.Options == nil {
		return f
	}
	if f.Base = r.Base(weights); r.Threshold != nil {
		f.Needed = r.Threshold.Needed(f.Base)
	}
	for i, got := range r.All.Options {
		f.Options = append(f.Options, OptionFigures{
			ID:       got.ID,
			Role:     q.Role(i),
			Votes:    got.Measure(weights),
			Base:     wording.ShareBase(r, i, weights),
			Doubtful: slices.Contains(doubtful, got.ID),
		})
	}
	return f
}

// addFigures computes the figures of all questions. The outcomes must have been added.
func (t *Tally) addFigures() {
	for i := range t.Document.Questions {
		t.Figures = append(t.Figures, figuresOf(&t.Definition.Questions[i], t.counted(i), t.Definition.Weights, t.OutcomeOf(i).Doubtful))
	}
}

// isDoubtful reports whether doubtful voters could have changed the outcome for an option.
func (t *Tally) isDoubtful(question, option string) bool {
	return slices.ContainsFunc(t.Figures, func(f Figures) bool {
		return f.Question == question && slices.ContainsFunc(f.Options, func(o OptionFigures) bool { return o.ID == option && o.Doubtful })
	})
}

// checkTurnout warns before the end of voting if half of the voters have not voted, or if a
// question lacks its minimum turnout.
func (p *recordPlan) checkTurnout(d *election.Definition, on Roll) {
	turnout := on.Turnout(d.Weights)
	if d.Weights {
		p.changes("the turnout is %v", turnout)
	}
	left := on.Registered
	left.Sub(on.Voted)
	left.Sub(on.Withdrawn)
	switch {
	case left.Number == 0:
	case d.Weights && 2*left.Weight >= on.Registered.Weight:
		p.warns("voters with a weight of %d out of %d have not voted", left.Weight, on.Registered.Weight)
	case 2*left.Number >= on.Registered.Number:
		p.warns("%d of %s not voted", left.Number, problem.Plural(uint64(on.Registered.Number), "voter has", "voters have"))
	}
	for _, q := range d.Questions {
		if q.Turnout == nil {
			continue
		}
		if needed := q.Turnout.Needed(turnout.Registered); turnout.Voted < needed {
			p.warnOfRisk(MissesTurnout, "too few have voted to decide %q: the turnout is %v, and it needs %d",
				record.Shorten(cmp.Or(q.Text, d.Title)), turnout, needed)
		}
	}
}
