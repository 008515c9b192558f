package ballots

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/node/base/problem"
)

// Ranking is a ranked vote, and how often it was cast.
type Ranking struct {
	Options []string `json:"options"` // IDs, the most preferred first; empty for a blank vote
	Weight  int64    `json:"weight"`  // the number of such votes, or their weight if votes are weighted
}

// rankingsOf returns the counted votes of each ranked question. Equal ones are merged and the list is
// sorted, so that every node returns the same.
func rankingsOf(r *election.Result) map[string][]Ranking {
	all := map[string][]Ranking{}
	for i, q := range r.Definition.Questions {
		if q.Rule == "" {
			continue
		}
		votes := slices.SortedFunc(slices.Values(r.Questions[i].Rankings), func(a, b ranked.Ballot) int { return slices.Compare(a.Ranking, b.Ranking) })
		merged := []Ranking{}
		for n, v := range votes {
			if n == 0 || !slices.Equal(v.Ranking, votes[n-1].Ranking) {
				ids := make([]string, len(v.Ranking))
				for place, option := range v.Ranking {
					ids[place] = q.Options[option].ID
				}
				merged = append(merged, Ranking{Options: ids})
			}
			merged[len(merged)-1].Weight += v.Weight
		}
		all[q.ID] = merged
	}
	return all
}

// WriteBLT writes the votes of a ranked question in the BLT format, which most programs for counting
// rankings read. The tally must have its rankings. Options without a vote are marked as withdrawn if
// the ballot excludes them.
func (t *Tally) WriteBLT(to io.Writer, question int) error {
	q, w := &t.Definition.Questions[question], bufio.NewWriter(to)
	number := map[string]int{}
	for i, o := range q.Options {
		number[o.ID] = i + 1
	}
	fmt.Fprintln(w, len(q.Options), q.Seats)
	if unvoted := t.OutcomeOf(question).NoVotes; len(unvoted) > 0 && !t.Definition.Unopposed {
		var withdrawn []any
		for _, id := range unvoted {
			withdrawn = append(withdrawn, -number[id])
		}
		fmt.Fprintln(w, withdrawn...)
	}
	for _, v := range t.Rankings[q.ID] {
		line := []any{v.Weight}
		for _, id := range v.Options {
			line = append(line, number[id])
		}
		fmt.Fprintln(w, append(line, 0)...)
	}
	fmt.Fprintln(w, 0)
	for _, o := range q.Options {
		fmt.Fprintln(w, quoteBLT(o.Label))
	}
	fmt.Fprintln(w, quoteBLT(q.Text))
	return w.Flush() // reports the first error of any write
}

// quoteBLT quotes a name. The format has no escapes, so quotes and line breaks are replaced.
func quoteBLT(name string) string {
	return `"` + strings.Map(func(r rune) rune {
		switch {
		case r == '"':
			return '\''
		case unicode.IsControl(r) || unicode.IsSpace(r):
			return ' '
		}
		return r
	}, name) + `"`
}

// BLTName returns the file name for the votes of the question at an index. It has the question's number,
// because an ID need not be a safe file name.
func (t *Tally) BLTName(question int) string { return fmt.Sprintf("%s-%d.blt", t.Short(), question+1) }

// WriteBLTFiles writes a file for each ranked question into the current directory, and returns their
// names. It overwrites files only if force is set.
func WriteBLTFiles(ctx context.Context, e Reader, q BallotQuestion, force bool, p problem.Progress) (names []string, err error) {
	t, err := e.Tally(ctx, TallyQuestion{BallotQuestion: q, Rankings: true}, p)
	if err != nil {
		return nil, err
	}
	var questions []int
	for i, question := range t.Definition.Questions {
		if _, ok := t.Rankings[question.ID]; ok {
			questions, names = append(questions, i), append(names, t.BLTName(i))
		}
	}
	if len(questions) == 0 {
		return nil, problem.Refuse(problem.ClassFailure, "not-ranked", "export tables instead", "the ballot has no ranked question")
	}
	if err := Vacant(force, "", names...); err != nil {
		return nil, err
	}
	for n, i := range questions {
		if err := writeWhole(names[n], force, func(w io.Writer) error { return t.WriteBLT(w, i) }); err != nil {
			return names[:n], err
		}
	}
	return names, nil
}
