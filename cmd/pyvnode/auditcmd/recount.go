package auditcmd

import (
	"context"
	"errors"
	"io"
	"os"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/audit"
	"pyvnode/node"
	"pyvnode/node/ballots"
	"pyvnode/node/books"
	"pyvnode/node/books/motions"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// recountReport is the result of audit --recount.
type recountReport struct {
	Ballots  []ballots.Recounted `json:"ballots"`
	Books    []books.Recounted   `json:"books"`
	Failures int                 `json:"failures"`
	Skipped  string              `json:"skipped,omitempty"` // why nothing was recounted
}

// recount counts everything in an audited directory or entry file. It does so in this process even if
// a node is running, so that it relies on none of the node's results.
func recount(ctx context.Context, a *cli.App, path string, audited *audit.Report) (*recountReport, error) {
	report := &recountReport{Ballots: []ballots.Recounted{}, Books: []books.Recounted{}}
	if !audited.Clean() {
		report.Skipped = "the audit has findings"
		return report, nil
	}
	if audited.Network.IsZero() {
		return nil, terminal.UsageError("--recount needs signed entries, and "+path+" has none", "make an entry file: pyvnode export --raw")
	}

	count := func(r *records.Reader) error {
		p := a.ShowProgress()
		defer p.Stop()
		return report.count(ctx, r, p.Show)
	}
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		return report, a.WithFileReader(ctx, path, count)
	}
	o := a.NodeOptions()
	o.Data = a.ReadableCopy(ctx, path)
	n, err := node.OpenForReading(ctx, o)
	return report, a.UseNode(n, err, func(n *node.Node) error { return count(n.Reader) })
}

func (c *recountReport) count(ctx context.Context, r *records.Reader, p problem.Progress) (err error) {
	if missing := records.Missing(ctx, r); missing != nil && missing.Certified {
		return missing
	}
	if c.Ballots, err = ballots.Recount(ctx, r, p); err != nil {
		return err
	}
	if c.Books, err = books.Recount(ctx, motions.Books(r, nil), p); err != nil {
		return err
	}

	for _, b := range c.Ballots {
		c.Failures += len(b.Failures)
	}
	for _, b := range c.Books {
		c.Failures += len(b.Failures)
	}
	return nil
}

// err returns an error if the recount has failures. c may be nil.
func (c *recountReport) err(path string) error {
	if c == nil || c.Failures == 0 {
		return nil
	}
	return problem.Refuse(problem.ClassBad, "recount-failed", "keep this copy, and do not rely on the results that failed",
		"%s: the recount has %s", path, problem.Plural(c.Failures, "failure", "failures"))
}

func (c *recountReport) print(w io.Writer) (err error) {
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
		case b.ItemOf != nil:
			rows = append(rows, [2]string{"compared", "as part of its meeting's summary"})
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

	return errors.Join(err, terminal.PrintLine(w, ""), terminal.PrintLine(w, "recount of %s and %s: %s, %d skipped",
		problem.Plural(len(c.Ballots), "ballot", "ballots"), problem.Plural(len(c.Books), "book", "books"),
		problem.Plural(c.Failures, "failure", "failures"), skipped))
}
