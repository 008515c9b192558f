package bookcmd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// printInbox prints the groups, and the other items that need an answer.
func printInbox(w io.Writer, inbox *treasury.Inbox, first ...[2]string) error {
	first = append(first, [2]string{"waiting", problem.Plural(inbox.Waiting, "line", "lines")})
	for _, gap := range inbox.Gaps {
		first = append(first, [2]string{"balance", gap.String()})
	}
	for _, d := range inbox.Dropped {
		first = append(first, [2]string{"dropped", d.String()})
	}
	for _, u := range inbox.Unchecked {
		first = append(first, [2]string{"not checked", u.String()})
	}
	err := terminal.Pairs(w, first...)
	for _, u := range inbox.Unread {
		_, failed := fmt.Fprintln(w)
		err = errors.Join(err, failed, terminal.Pairs(w,
			[2]string{"group", u.ID},
			[2]string{"unreadable", u.String()},
			[2]string{"suggestion", "--accept dismisses these rows"}))
	}
	for _, o := range inbox.Openings {
		pairs := [][2]string{{"group", o.ID}, {"opening", o.Describe()}}
		if o.Obstacle == "" {
			pairs = append(pairs, [2]string{"suggestion", "--accept sets this opening balance; money without a stated fund is in " + o.Fund})
		}
		_, failed := fmt.Fprintln(w)
		err = errors.Join(err, failed, terminal.Pairs(w, pairs...))
	}
	for _, c := range inbox.Dates {
		_, failed := fmt.Fprintln(w)
		err = errors.Join(err, failed, terminal.Pairs(w,
			[2]string{"group", c.ID},
			[2]string{"wrong year", c.MisdatedEntry.Describe()},
			[2]string{"suggestion", "--accept amends the date"}))
	}
	for _, e := range inbox.Doubled {
		_, failed := fmt.Fprintln(w)
		err = errors.Join(err, failed, terminal.Pairs(w,
			[2]string{"group", e.ID},
			[2]string{"entry", fmt.Sprintf("%s in %s on %v, %s %s", e.Ref, e.Account, e.Date, e.Amount, e.Asset.Name())},
			[2]string{"why", "it may be the same payment as " + e.Like},
			[2]string{"suggestion", "--accept cancels the entry, and --reject keeps both"}))
	}
	for i := range inbox.Guesses {
		_, failed := fmt.Fprintln(w)
		err = errors.Join(err, failed, terminal.Pairs(w, guessRows(&inbox.Guesses[i])...))
	}
	for i := range inbox.Groups {
		_, failed := fmt.Fprintln(w)
		err = errors.Join(err, failed, terminal.Pairs(w, groupRows(&inbox.Groups[i])...))
	}
	return err
}

// groupRows describes a group of waiting lines, with everybody who is in it.
func groupRows(g *treasury.InboxGroup) [][2]string {
	first := &g.Lines[0]
	rows := [][2]string{
		{"group", g.ID},
		{"lines", fmt.Sprintf("%d in %s from %v, %s %s in all", len(g.Lines), g.Account, first.Date, g.Total, g.Asset.Name())},
		{"who", strings.Join(g.Names, ", ")},
		{"text", g.Shared},
		{"why", g.Why},
		{"known", treasury.Summarise(first.Answer)},
	}

	picksCandidates := g.Acceptable && first.Suggestion.Settles != ""
	switch {
	case picksCandidates:
		for i := range g.Lines {
			l := &g.Lines[i]
			rows = append(rows, [2]string{"suggestion", fmt.Sprintf("%s on %v is %s", l.Amount, l.Date, describeCandidate(&l.Candidates[0]))})
		}
	case g.Acceptable:
		rows = append(rows, [2]string{"suggestion", treasury.Summarise(first.Suggestion.Answer) + ": " + first.Suggestion.Why})
	default:
		rows = append(rows, [2]string{"suggestion", "none"})
	}
	if !picksCandidates {
		for i := range first.Candidates {
			rows = append(rows, [2]string{"may be", describeCandidate(&first.Candidates[i])})
		}
	}
	return slices.DeleteFunc(rows, func(row [2]string) bool { return row[1] == "" })
}

func describeCandidate(c *model.Candidate) string { return strings.TrimSpace(c.String() + " " + c.Who) }

// guessRows describes a guess, and says how to end it.
func guessRows(g *treasury.Guess) [][2]string {
	rows := [][2]string{{"group", g.ID}, {"guess", "in " + g.Account + ": " + g.Why}}
	for _, e := range g.Entries {
		rows = append(rows, [2]string{"entry", e.Ref + ", " + e.Text})
	}

	next := `correct any wrong entry with "pyvnode book amend", and confirm the rest with --accept`
	if g.Matched {
		next = "--accept confirms that the line is this entry, and --reject returns the line to the inbox"
	}
	return append(rows, [2]string{"next", next})
}
