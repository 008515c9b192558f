package networkcmd

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/services/serviceops"
	"pyvnode/node/services/unconfirmed"
)

func newNetworkUnconfirmedCmd(a *cli.App) *cobra.Command {
	var resubmit, dismiss bool
	cmd := &cobra.Command{
		Use:   "unconfirmed [HEADER …]",
		Short: "List the records that came too late for a change of parties",
		Long: `Lists the records of this node's log that an earlier network never confirmed, such as those put after a quorum was lost.
After a change of parties, the node stores its dropped records again by itself, unless its key changed or raised an alarm,
or it was restored. Check those that are left: if the key was stolen, some may be the thief's.

--resubmit writes plain records and transactions to the current network: those with the given headers, or all. Other
records have to be entered again. A record is left out if this party has since put a newer one with the same key.
A JSON document that the earlier network's final ledger already holds is stored again with a time 100 ns later.
--dismiss stops listing them, and deletes nothing.`,
		Example: `  pyvnode network unconfirmed
  pyvnode network unconfirmed --resubmit`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if dismiss && (resubmit || len(args) > 0) {
				return terminal.UsageError("--dismiss applies to all records, and cannot be used with --resubmit", terminal.HelpHint(cmd))
			}
			ctx := cmd.Context()
			all, incomplete, err := listUnconfirmed(ctx, a, args)
			switch {
			case err != nil:
			case dismiss:
				err = serviceops.DismissUnconfirmed.Do(ctx, a.Caller(), operations.None{}, all)
				all = nil
			case resubmit && len(all) > 0:
				all, err = resubmitRecords(ctx, a, all)
			}
			if err != nil {
				return err
			}
			show := func(w io.Writer) error { return printUnconfirmed(a, w, all, incomplete) }
			if err := a.Buffered(show); err != nil || !resubmit || len(all) == 0 {
				return err
			}
			return problem.Refuse(problem.ClassFailure, "not-resubmitted", "the list says why", "%s not resubmitted", problem.Plural(len(all), "record was", "records were"))
		},
	}
	cmd.Flags().BoolVar(&resubmit, "resubmit", false, "write the records to the current network")
	cmd.Flags().BoolVar(&dismiss, "dismiss", false, "stop listing the records")
	return cmd
}

// listUnconfirmed returns the unconfirmed records with the given headers, or all if none is given.
// incomplete means that there may be more, because the node lacks an earlier network's final ledger.
func listUnconfirmed(
	ctx context.Context, a *cli.App, headers []string,
) (all []unconfirmed.Record, incomplete bool, err error) {
	err = a.WithReader(ctx, func(r *records.Reader) error {
		incomplete = r.Missing(ctx) != nil
		all, err = unconfirmed.List(ctx, r, books.NewBooks(r, nil, nil))
		return err
	})
	if err != nil || len(headers) == 0 {
		return all, incomplete, err
	}

	hint := "list them"
	if incomplete {
		hint = "list them once this node has the earlier networks' final ledgers"
	}
	for _, header := range headers {
		if !slices.ContainsFunc(all, func(r unconfirmed.Record) bool { return r.Header.String() == header }) {
			return nil, incomplete, problem.Refuse(problem.ClassNotFound, "not-found", hint, "no unconfirmed record has the header %q", header).Try(problem.ListUnconfirmed)
		}
	}
	return slices.DeleteFunc(all, func(r unconfirmed.Record) bool { return !slices.Contains(headers, r.Header.String()) }), incomplete, nil
}

// resubmitRecords writes records again, and returns those that it could not write.
func resubmitRecords(ctx context.Context, a *cli.App, some []unconfirmed.Record) (left []unconfirmed.Record, err error) {
	err = a.WithClientOrWriter(ctx, func(c *localapi.Client) error {
		w, err := c.Writer(ctx)
		if err != nil {
			return err
		}
		left, err = serviceops.Resubmit.Run(ctx, a.Caller(), serviceops.Writers{Records: w.Writer, Books: remote.Books(c)}, some)
		return errors.Join(err, w.Close())
	}, func(n *node.Node, w *intake.Writer) error {
		left, err = serviceops.Resubmit.Run(ctx, a.Caller(), serviceops.Writers{Records: w, Books: books.NewBooks(n.Reader, w, nil)}, some)
		return err
	})
	if err == nil {
		a.Talk("Resubmitted %s.", problem.Plural(len(some)-len(left), "record", "records"))
	}
	return left, err
}

func printUnconfirmed(a *cli.App, w io.Writer, all []unconfirmed.Record, incomplete bool) error {
	if a.JSON() {
		return terminal.EachJSON(w, all)
	}
	if len(all) == 0 && incomplete {
		return terminal.PrintLine(w, "not known yet: ask again once this node has the earlier networks' final ledgers")
	}
	if len(all) == 0 {
		return terminal.PrintLine(w, "none")
	}
	for _, r := range all {
		if err := terminal.PrintLine(w, "%v  %s  %s", r.Header, terminal.UTC(r.Time.Time), r.Kind); err != nil {
			return err
		}
		for _, line := range []string{r.Says, r.Why} {
			if line == "" {
				continue
			}
			if err := terminal.Indented(w, line); err != nil {
				return err
			}
		}
	}
	return nil
}
