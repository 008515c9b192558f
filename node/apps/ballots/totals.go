package ballots

import "pyvnode/ledger/election"

// QuestionTotals holds the recounted totals of one question.
type QuestionTotals struct {
	ID      string          `json:"id"`
	Text    string          `json:"text"`
	Ranked  bool            `json:"ranked,omitempty"` // the totals are first preferences
	Options []OptionTotal   `json:"options"`
	Blank   election.Amount `json:"blank"`
	// WeightsOnly means that the numbers of votes are unknown, as in a weighted secret ballot.
	WeightsOnly bool `json:"weights_only,omitempty"`
}

// OptionTotal holds the votes for one option.
type OptionTotal struct {
	ID      string          `json:"id"`
	Label   string          `json:"label"`
	Votes   election.Amount `json:"votes"`
	Outcome string          `json:"outcome,omitempty"` // such as "elected" or "motion carried"
}

// totalsOf returns the totals of a tally's questions. It returns nil for an item that was decided
// without a count.
func totalsOf(t *Tally) (all []QuestionTotals) {
	if c := t.Tellers(); t.Definition.By != "" && (c == nil || c.Declared != "") {
		return nil
	}

	for i := range t.Document.Questions {
		q, r := &t.Definition.Questions[i], t.ResultOf(i)
		totals := QuestionTotals{
			ID:          q.ID,
			Text:        q.Text,
			Ranked:      r.Ranked != nil,
			Blank:       r.All.Blank,
			WeightsOnly: r.All.WeightsAlone(),
		}
		for n, o := range q.Options {
			totals.Options = append(totals.Options, OptionTotal{
				ID:      o.ID,
				Label:   o.Label,
				Votes:   r.All.Options[n].Amount,
				Outcome: t.Outcome(r, o.ID),
			})
		}
		all = append(all, totals)
	}
	return all
}

// whyUnverified says why a recount has to take a tally's totals on trust. It is empty if it need not.
func whyUnverified(t *Tally) string {
	switch {
	case t.Definition.By != "":
		return "the vote was taken in the room, and the ledger has only its result"
	case t.Decryption == election.DecryptionUnproved:
		return "their decryption is unproved"
	}
	return ""
}
