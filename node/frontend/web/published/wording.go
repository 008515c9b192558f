package published

import (
	"regexp"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/text/visible"
)

// maxDiffCells bounds the table that compares two wordings. Beyond it, the changed passage is shown
// as replaced in one piece.
const maxDiffCells = 1 << 18

// Passage is a run of words that an amendment keeps, removes or adds.
type Passage struct {
	Text           string
	Removed, Added bool
}

// Asked returns the questions of an item, without results.
func Asked(d *ballots.BallotDraft, weights bool) (all []Question) {
	for _, q := range d.Questions {
		all = append(all, Question{DraftQuestion: q, Ballot: d, Weights: weights, InMeeting: true})
	}
	return all
}

// IsAmendment reports whether the question amends a motion.
func (q Question) IsAmendment() bool {
	return q.Motion && ballots.IsAmendment(q.Ballot.Rewords, q.Ballot.Number)
}

// Wording returns the question's details or, for an amendment, its changes to the motion. Invisible
// characters are escaped, except for line breaks.
func (q Question) Wording() []Passage {
	var all []Passage
	if r := q.Ballot.Rewords; r != nil {
		all = diffWords(r.Base, election.WordingOf(q.Ballot.Title, q.Text, q.Details, q.Amount != ""))
	} else if q.Details != "" {
		all = []Passage{{Text: q.Details}}
	}
	for i := range all {
		lines := strings.Split(all[i].Text, "\n")
		for n := range lines {
			lines[n] = visible.Text(lines[n])
		}
		all[i].Text = strings.Join(lines, "\n")
	}
	return all
}

var spacedWord = regexp.MustCompile(`\s*\S+`)

// diffWords compares two texts by their longest common subsequence of words.
func diffWords(before, after string) []Passage {
	a, b := spacedWord.FindAllString(before, -1), spacedWord.FindAllString(after, -1)
	same := func(i, j int) bool { return strings.TrimSpace(a[i]) == strings.TrimSpace(b[j]) }
	start, endA, endB := 0, len(a), len(b)
	for start < min(endA, endB) && same(start, start) {
		start++
	}
	for start < min(endA, endB) && same(endA-1, endB-1) {
		endA, endB = endA-1, endB-1
	}

	var all []Passage
	add := func(p Passage, words []string) {
		if p.Text = strings.Join(words, ""); p.Text != "" {
			all = append(all, p)
		}
	}
	pairs := commonPairs(endA-start, endB-start, func(i, j int) bool { return same(start+i, start+j) })
	i, j, kept := start, start, 0 // b[kept:j] is unchanged, and not added yet
	for _, pair := range append(pairs, [2]int{endA - start, endB - start}) {
		nextA, nextB := start+pair[0], start+pair[1]
		if nextA > i || nextB > j {
			add(Passage{}, b[kept:j])
			add(Passage{Removed: true}, a[i:nextA])
			add(Passage{Added: true}, b[j:nextB])
			kept = nextB
		}
		i, j = nextA+1, nextB+1
	}
	add(Passage{}, b[kept:])
	return all
}

// commonPairs returns the indexes of a longest common subsequence of two sequences with the given
// lengths, or nil if they are too long.
func commonPairs(n, m int, same func(i, j int) bool) (pairs [][2]int) {
	if n*m > maxDiffCells {
		return nil
	}
	length := make([][]int32, n+1) // of the common subsequence from each pair of indexes on
	for i := n; i >= 0; i-- {
		length[i] = make([]int32, m+1)
		for j := m - 1; j >= 0 && i < n; j-- {
			if same(i, j) {
				length[i][j] = length[i+1][j+1] + 1
			} else {
				length[i][j] = max(length[i+1][j], length[i][j+1])
			}
		}
	}
	for i, j := 0, 0; i < n && j < m; {
		switch {
		case same(i, j):
			pairs = append(pairs, [2]int{i, j})
			i, j = i+1, j+1
		case length[i+1][j] >= length[i][j+1]:
			i++
		default:
			j++
		}
	}
	return pairs
}
