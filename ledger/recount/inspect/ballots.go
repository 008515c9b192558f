package inspect

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/recount"
)

// Ballot is a recounted ballot, meeting or item of a meeting.
type Ballot struct {
	Title     string      `json:"title"`
	Digest    ledger.Hash `json:"digest,omitzero"` // zero without a result
	Votes     int64       `json:"votes"`           // those that the ledger holds one by one
	Questions []Question  `json:"questions,omitempty"`

	Signed   bool `json:"signed"`   // a party signed this result
	Shown    bool `json:"shown"`    // the visitor was shown this result
	InRoom   bool `json:"in_room"`  // the ledger has only the tellers' result
	Unproved bool `json:"unproved"` // the totals rest on the trustees' word
}

// Question holds the totals of a question. In a weighted ballot, they are weights.
type Question struct {
	Text    string                 `json:"text"`
	Ranked  bool                   `json:"ranked"` // the totals are first preferences
	Motion  election.MotionOutcome `json:"motion,omitempty"`
	Options []Option               `json:"options,omitempty"` // empty if the chair declared the outcome
	Blank   int64                  `json:"blank"`
}

// Option holds the total of an option.
type Option struct {
	Label   string `json:"label"`
	Total   int64  `json:"total"`
	Elected bool   `json:"elected"`
}

func (r *Report) addBallots(ballots []recount.Ballot, q *Request) {
	for _, b := range ballots {
		for _, why := range b.Failures {
			r.fail(Differs, b.Title+": "+why)
		}
		if b.Item != nil && b.Phase == election.PhaseDefined {
			continue // it was never put to the vote
		}

		one := describeBallot(&b, q.Digests)
		if one.hasResult() && !one.Signed && !one.Shown {
			r.conclude(Counted)
		}
		r.Ballots = append(r.Ballots, one)
	}

	for _, shown := range q.Digests {
		if !slices.ContainsFunc(r.Ballots, func(b Ballot) bool { return b.Digest == shown }) {
			r.conclude(NotAsShown)
		}
	}
}

func (b Ballot) hasResult() bool { return len(b.Questions) > 0 }

func describeBallot(b *recount.Ballot, shown []ledger.Hash) Ballot {
	if b.Void || b.Digest.IsZero() {
		return Ballot{Title: b.Title}
	}

	one := Ballot{
		Title:    b.Title,
		Digest:   b.Digest,
		Signed:   b.Signed,
		Shown:    slices.Contains(shown, b.Digest),
		InRoom:   b.By != "",
		Unproved: b.Decryption == election.DecryptionUnproved,
	}
	if len(b.Totals) > 0 && !one.InRoom {
		one.Votes = b.Totals[0].Voted().Number // the same for every question
	}
	for i := range b.Outcomes {
		one.Questions = append(one.Questions, describeQuestion(b, i))
	}
	return one
}

func describeQuestion(b *recount.Ballot, i int) Question {
	asked := &b.Questions[i]
	q := Question{Text: asked.Text, Ranked: asked.Rule != "", Motion: b.Outcomes[i].Motion}
	if b.Totals == nil {
		return q
	}

	q.Blank = b.Totals[i].Blank.Measure(b.Weights)
	for n, o := range asked.Options {
		q.Options = append(q.Options, Option{
			Label:   o.Label,
			Total:   b.Totals[i].Options[n].Measure(b.Weights),
			Elected: slices.Contains(b.Outcomes[i].Elected, o.ID),
		})
	}
	return q
}
