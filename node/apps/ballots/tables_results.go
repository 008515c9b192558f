package ballots

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/node/base/text/sheet"
)

// writeResults writes the results table. For each question and each class of voter, it has a row for
// each option, and rows for the sums such as "not voted". The rounds of a ranked count follow. An
// option's row looks like this:
//
//	Chair,final,Who?,all,ana,Ana,3,3,elected
//
// Some cells are empty:
//
//   - Without totals, the options have no figures and no outcome, and there are no rounds.
//   - If the chair declared the outcome, no row has figures.
//   - A weighted secret ballot reveals each option's weight, but not its number of votes.
//   - While the votes are encrypted, one row of "secret votes" replaces the options.
func writeResults(to io.Writer, t *Tally, totals bool) error {
	w, err := sheet.New(to, "ballot", "count", "question", "voters", "option", "label", "votes", "weight", "outcome")
	if err != nil {
		return err
	}
	for i := range t.Document.Questions {
		rows := questionRows{w: w, t: t, q: &t.Definition.Questions[i], r: t.ResultOf(i), totals: totals}
		if err := rows.write(); err != nil {
			return err
		}
	}
	return w.Flush()
}

// questionRows writes the rows of one question in the results table.
type questionRows struct {
	w      *sheet.Writer
	t      *Tally
	q      *DraftQuestion
	r      *election.QuestionResult
	totals bool // If it is false, the votes for the options are withheld.
}

// allVoters names the class of voters whose rows carry the outcomes.
const allVoters = "all"

func (x questionRows) write() error {
	for _, class := range []struct {
		name   string
		totals *election.DocumentTotals
	}{
		{allVoters, &x.r.All},
		{"without contested", &x.r.WithoutContested},
		{"roll", &x.r.Roll},
		{"late", &x.r.Late},
		{"replaced", &x.r.Replaced},
		{"contested", &x.r.Contested},
	} {
		if err := x.writeOptions(class.name, class.totals); err != nil {
			return err
		}
		if err := x.writeSums(class.name, class.totals); err != nil {
			return err
		}
	}

	if !x.totals {
		return nil
	}
	return writeRounds(x.w, x.t, x.q, x.r)
}

func (x questionRows) writeOptions(class string, totals *election.DocumentTotals) error {
	for n, o := range totals.Options {
		outcome := ""
		if class == allVoters {
			outcome = x.outcome(n, o.ID)
		}
		if err := x.writeRow(class, o.ID, x.q.Options[n].Label, o.Amount, outcome); err != nil {
			return err
		}
	}
	return nil
}

// outcome returns the outcome of the option at index n, followed by any warnings about it.
func (x questionRows) outcome(n int, id string) string {
	outcome := x.t.Outcome(x.r, id)
	if n == roleFor && x.q.LooksReversed() {
		outcome += "; " + x.q.ReversalWarning()
	}
	if c := x.t.Tellers(); c != nil {
		outcome = strings.TrimPrefix(outcome+"; "+DescribeAttested(x.t.Definition.By, c), "; ")
	}
	if x.t.Decryption.Doubtful() {
		outcome = strings.TrimPrefix(outcome+"; totals "+string(x.t.Decryption), "; ")
	}
	return outcome
}

// writeSums writes how many voters of a class voted, did not vote, were withdrawn and are registered.
func (x questionRows) writeSums(class string, totals *election.DocumentTotals) error {
	type sum struct {
		label  string
		amount election.Amount
		note   string
	}
	sums := []sum{{label: "valid votes", amount: totals.Valid}, {label: "blank votes", amount: totals.Blank}}
	switch {
	case totals.Options == nil:
		sums = []sum{{label: "secret votes", amount: totals.Voted(), note: x.t.Secrecy()}}
	case totals.WeightsAlone():
		sums = append(sums, sum{label: "secret votes", amount: totals.Voted()})
	}
	sums = append(sums,
		sum{label: "not voted", amount: totals.NotVoted},
		sum{label: "withdrawn", amount: totals.Withdrawn},
		sum{label: "registered", amount: totals.Registered},
	)

	for _, s := range sums {
		if err := x.writeRow(class, "", s.label, s.amount, s.note); err != nil {
			return err
		}
	}
	return nil
}

// writeRow writes one row. option is empty for a sum.
func (x questionRows) writeRow(class, option, label string, a election.Amount, outcome string) error {
	votes := strconv.FormatInt(a.Number, 10)
	weight := strconv.FormatInt(a.Weight, 10)
	switch c := x.t.Tellers(); {
	case !x.totals && option != "":
		votes, weight, outcome = "", "", ""
	case c != nil && c.Declared != "":
		votes, weight = "", ""
	case a.Number == 0 && a.Weight > 0: // The number of votes is unknown.
		votes = ""
	}
	return x.w.Row(x.t.Title, string(x.t.Final), x.q.Text, class, option, label, votes, weight, outcome)
}

// writeRounds writes each option's votes in every round of a ranked count.
func writeRounds(w *sheet.Writer, t *Tally, q *DraftQuestion, r *election.QuestionResult) error {
	if r.Ranked == nil {
		return nil
	}
	for i, round := range r.Ranked.Rounds {
		for n, o := range q.Options {
			elected := slices.Contains(round.Elected, o.ID)
			excluded := round.From == o.ID && round.Action == ranked.Exclusion
			outcome := ""
			switch {
			case !elected && !excluded:
			case t.InDoubt():
				outcome = string(Undetermined)
			case elected:
				outcome = string(Elected)
			default:
				outcome = "excluded"
			}
			if err := w.Row(t.Title, string(t.Final), q.Text, fmt.Sprintf("round %d", i+1), o.ID, o.Label, round.Votes[n], "", outcome); err != nil {
				return err
			}
		}
	}
	return nil
}
