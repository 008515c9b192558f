package auditcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/election"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/services/recount"
)

// recountLedger counts everything in an audited directory or entry file. It does so in this process
// even if a node is running, so that it relies on none of the node's results.
func recountLedger(ctx context.Context, a *cli.App, path string, audited *audit.Report) (report *recount.Report, err error) {
	if !audited.Clean() {
		return recount.Skip("the audit has findings"), nil
	}
	if audited.Network.IsZero() {
		return nil, terminal.UsageError("--recount needs signed entries, and "+path+" has none", "make an entry file: pyvnode export --raw")
	}

	count := func(r *records.Reader, file string) (err error) {
		p := a.ShowProgress()
		defer p.Stop()
		report, err = recount.Run(ctx, r, file, p.Show)
		return err
	}
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		err = a.WithFileReader(ctx, path, func(r *records.Reader) error { return count(r, path) })
		return report, err
	}

	o := a.NodeOptions()
	o.Data = a.ReadableCopy(ctx, path)
	n, err := node.OpenForReading(ctx, o)
	err = a.UseNode(n, err, func(n *node.Node) error { return count(n.Reader, "") })
	if why := health.Incomplete(audited); why != "" && errors.As(err, new(*records.MissingError)) {
		return recount.Skip(why), nil // the node has no last copy to count instead
	}
	return report, err
}

func printRecount(w io.Writer, c *recount.Report) (err error) {
	if c.Skipped != "" {
		return terminal.PrintLine(w, "nothing was recounted: %s", c.Skipped)
	}

	skipped := 0
	section := func(rows [][2]string, whySkipped string, warnings, failures []string) {
		if whySkipped != "" {
			skipped++
			rows = append(rows, [2]string{"skipped", whySkipped})
		}
		for _, text := range warnings {
			rows = append(rows, [2]string{"WARNING", text})
		}
		for _, text := range failures {
			rows = append(rows, [2]string{"FAILED", text})
		}
		err = errors.Join(err, terminal.PrintLine(w, ""), terminal.Pairs(w, rows...))
	}

	for _, b := range c.Ballots {
		rows := [][2]string{cli.BallotRow(b.BallotName)}
		if b.Test {
			rows = append(rows, [2]string{"test", "this is a rehearsal, which decides nothing"})
		}
		if b.Tally != nil {
			rows = append(rows, resultRows(b)...)
		}
		if !b.Digest.IsZero() {
			rows = append(rows, [2]string{"digest", b.Digest.String()})
		}
		if b.Decryption != "" {
			rows = append(rows, [2]string{"decryption", string(b.Decryption)})
		}
		switch {
		case b.Agreeing > 0:
			rows = append(rows, [2]string{"compared", problem.Plural(b.Agreeing, "signed result matches", "signed results match")})
		case b.Skipped != "" || len(b.Failures) > 0:
		case b.ItemOf != nil && b.Signed:
			rows = append(rows, [2]string{"compared", "as part of its meeting's summary"})
		case b.ItemOf != nil:
			rows = append(rows, [2]string{"compared", "with nothing: no signed summary of its meeting has this result"})
		default:
			rows = append(rows, [2]string{"compared", "with nothing: nobody has signed a result"})
		}
		section(rows, b.Skipped, b.Warnings, b.Failures)
	}
	for _, b := range c.Books {
		rows := append(cli.BookCheckRows(b.Check), [2]string{"recounted", problem.Plural(b.Transactions, "transaction", "transactions")})
		for _, held := range b.Held {
			rows = append(rows, [2]string{"holds", held.Balance + " " + held.Asset.Name()})
		}
		if b.Agreeing > 0 {
			rows = append(rows, [2]string{"compared", problem.Plural(b.Agreeing, "opening matches", "openings match") + " the earlier balances"})
		}
		section(rows, b.Skipped, nil, b.Failures)
	}
	for _, u := range c.Uncounted {
		skipped++
		section([][2]string{{"UNCOUNTED", u.Message + " (" + u.ID.Short() + ")"}}, "", nil, nil)
	}

	return errors.Join(err, terminal.PrintLine(w, ""), terminal.PrintLine(w, "recount of %s and %s: %s, %d skipped",
		problem.Plural(len(c.Ballots), "ballot", "ballots"), problem.Plural(len(c.Books), "book", "books"),
		problem.Plural(c.Failures, "failure", "failures"), skipped))
}

// resultRows lists a counted ballot's totals and the decisions that settled its ties, or the outcome
// that the chair declared without a count.
func resultRows(b ballots.Recounted) (rows [][2]string) {
	t := b.Tally
	if c := t.Tellers(); c != nil && c.Declared != "" {
		declared := string(c.Declared)
		if t.InDoubt() {
			declared = string(ballots.Undetermined)
		}
		return [][2]string{{"declared", declared + ", by the chair and without a count"}}
	}

	for i, q := range b.Totals {
		rows = append(rows, totalRows(q, t.Definition)...)
		for _, d := range t.DecisionsOn(i) {
			if d.State == ballots.DecisionApplied {
				text := "the registrar states that " + t.Definition.Questions[i].DescribeDecision(&d)
				rows = append(rows, [2]string{"tie", text})
			}
		}
	}
	return rows
}

// totalRows lists the votes for each option of a question.
func totalRows(q ballots.QuestionTotals, ballot *ballots.BallotDraft) [][2]string {
	amount := func(votes election.Amount) string {
		switch {
		case q.WeightsOnly:
			return fmt.Sprintf("weight %d", votes.Weight)
		case ballot.Weights:
			return fmt.Sprintf("%d, weight %d", votes.Number, votes.Weight)
		}
		return fmt.Sprint(votes.Number)
	}

	title := q.Text
	if q.Ranked {
		title += " (first preferences)"
	}
	rows := [][2]string{{"totals", title}}

	for _, o := range q.Options {
		text := o.Label + ": " + amount(o.Votes)
		if o.Outcome != "" {
			text += " (" + o.Outcome + ")"
		}
		rows = append(rows, [2]string{"", text})
	}

	if ballot.By != "" { // the count adds the tellers' spoilt papers to the blank ones
		return append(rows, [2]string{"", "blank or spoilt: " + amount(q.Blank)})
	}
	return append(rows, [2]string{"", "blank: " + amount(q.Blank)})
}
