package auditcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/compare"
)

// listedMissing is the default for --limit.
const listedMissing = 20

func newDiffCmd(a *cli.App) *cobra.Command {
	limit := listedMissing
	cmd := &cobra.Command{
		Use:   "diff A B",
		Short: "Compare two ledgers, and show where they first differ",
		Long: `Compares two ledgers of one network. A and B are each a data directory (even of a running node), an
entry file, or the address of a running node with /p2p/PEERID. The result is one of:

  same      both have the same entries
  behind    one lacks entries, and none conflict
  fork      a node signed two different entries for the same position
  disputed  only one has the evidence against a node

It also shows where each log first differs, and which entries each side lacks. The exit code is 0 if the ledgers are the
same, 5 if not, 3 if there is no ledger to compare, and 6 if a peer is unreachable. Ledgers that are the same can still
be damaged, forked or out of date: check them with "pyvnode audit".`,
		Example: `  pyvnode diff ~/.pyvnode backup.entries
  pyvnode diff ~/.pyvnode /ip4/192.0.2.1/tcp/4711/p2p/12D3KooW...`,
		Args: terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkLimit(limit); err != nil {
				return err
			}
			return diff(cmd.Context(), a, args[0], args[1], limit)
		},
	}
	cmd.Flags().IntVar(&limit, "limit", limit, "list at most this many missing entries; all are counted")
	return cmd
}

func checkLimit(limit int) error {
	const most = 1_000_000
	if limit < 0 || limit > most {
		return terminal.UsageError(fmt.Sprintf("--limit is %d; 0 to %d are allowed", limit, most), "")
	}
	return nil
}

// diff prints the differences between two ledgers, and returns an error if there are any.
func diff(ctx context.Context, a *cli.App, nameA, nameB string, limit int) error {
	// Without a key, a peer of a private network refuses the request and says why.
	key, _ := identity.Read(a.Config.Data())
	sides := compare.Sides{
		Key: key,
		Open: func(ctx context.Context, dir string) (*records.Reader, func() error, error) {
			o := a.NodeOptions()
			o.Data = dir
			n, err := node.OpenForReading(ctx, o)
			if err != nil {
				return nil, nil, err
			}
			return n.Reader, n.Close, nil
		},
		Genesis: a.OwnGenesis,
	}
	c, err := sides.Compare(ctx, nameA, nameB, limit)
	if err != nil {
		return err
	}
	if a.JSON() {
		err = terminal.PrintJSON(a.Stdout, c)
	} else {
		err = a.Buffered(func(w io.Writer) error { return printComparison(w, c, nameA, nameB) })
	}
	if err != nil {
		return err
	}
	return c.Err(nameA, nameB)
}

func printComparison(w io.Writer, c *compare.Comparison, nameA, nameB string) error {
	side := func(letter, name string, s compare.SideSummary) [][2]string {
		return [][2]string{
			{letter, name},
			{"", fmt.Sprintf("%s in %s, digest %s", problem.Plural(s.Entries, "entry", "entries"), problem.Plural(uint64(s.Logs), "log", "logs"), s.Digest)},
		}
	}
	if err := terminal.Pairs(w, append(side("A", nameA, c.A), side("B", nameB, c.B)...)...); err != nil {
		return err
	}
	print := func(format string, args ...any) error {
		return terminal.PrintLine(w, format, args...)
	}
	var errs []error
	for _, l := range c.Logs {
		errs = append(errs, print("log of %s: %s", cli.Party(c.Parties, l.Origin), logText(&l)))
	}
	if more := c.Differ - len(c.Logs); more > 0 {
		errs = append(errs, print("and %s", problem.Plural(more, "more log", "more logs")))
	}
	for _, m := range c.Missing {
		place := cli.NamedPlace(c.Parties, m.Origin, m.Seq)
		errs = append(errs, print("missing on %s: %s %v %s", strings.ToUpper(m.On), m.Kind, m.Header, place))
	}
	if more := c.A.Lacks + c.B.Lacks - uint64(len(c.Missing)); more > 0 {
		errs = append(errs, print("and %d more missing", more))
	}
	for _, o := range c.Frozen {
		errs = append(errs, print("WARNING: both have evidence against %s", cli.Party(c.Parties, o)))
	}
	errs = append(errs, terminal.Pairs(w, cli.NotCheckedRows(c.NotChecked)...))
	return errors.Join(append(errs, print("%s", c.Verdict))...)
}

// logText describes how two copies of a log differ.
func logText(l *compare.LogComparison) string {
	short, long, ahead := l.A, l.B, "B"
	if l.A > l.B {
		short, long, ahead = l.B, l.A, "A"
	}
	switch l.Verdict {
	case compare.Forked:
		return fmt.Sprintf("fork: the first %d are the same, then entry %d is %s on A and %s on B; A has %d, B has %d",
			l.Common, l.Common, l.HashA, l.HashB, l.A, l.B)
	case compare.Disputed:
		text := "disputed"
		for _, f := range []struct {
			who    string
			freeze *ledger.Freeze
		}{{"A", l.FrozenA}, {"B", l.FrozenB}} {
			if f.freeze != nil {
				text += fmt.Sprintf("; on %s from entry %d on, by evidence %s", f.who, f.freeze.Seq, f.freeze.Evidence.Short())
			}
		}
		return text
	}
	return fmt.Sprintf("the same up to %d, then %s has %d more", short, ahead, long-short)
}
