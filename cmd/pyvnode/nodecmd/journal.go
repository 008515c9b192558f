package nodecmd

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/problem"
)

func newJournalCmd(a *cli.App) *cobra.Command {
	var since string
	var limit int
	cmd := &cobra.Command{
		Use:   "journal",
		Short: "Show the journal of actions taken in this party's name",
		Long: `Shows the journal, this node's audit log, which the console calls the activity log. It lists the actions that
operators and PyvServer users took on behalf of this party, oldest first, with the user, time, target and outcome.
Stored records are included if they need a role. The journal stays on this node, and never contains secrets.`,
		Example: `  pyvnode journal --limit 20
  pyvnode journal --since 2026-11-28`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, _ []string) error {
			q := journal.Query{Limit: limit}
			if limit < 0 {
				return terminal.UsageError(fmt.Sprintf("--limit is %d; want 0 or more", limit), "")
			}
			if since != "" {
				var err error
				if q.Since, err = problem.ParseMoment(since, false); err != nil {
					return terminal.UsageError(fmt.Sprintf("--since: %v", err), "")
				}
			}
			j, err := journal.Open(a.Config.Data(), nil)
			if err != nil {
				return err
			}
			return a.Buffered(func(w io.Writer) error {
				for e, err := range j.Read(cmd.Context(), q) {
					var line *journal.LineError
					switch {
					case errors.As(err, &line):
						a.Log.Warn("a line of the journal was skipped", "why", line)
					case err != nil:
						return err
					default:
						if err := printNoted(a, w, e); err != nil {
							return err
						}
					}
				}
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&since, "since", "", "only actions that ended at or after this date, or a time such as 2026-11-28T08:00:00Z")
	cmd.Flags().IntVar(&limit, "limit", 0, "show only this many of the newest; 0 means all")
	return cmd
}

func printNoted(a *cli.App, w io.Writer, e journal.Entry) error {
	if a.JSON() {
		return terminal.PrintJSON(w, e)
	}
	text := fmt.Sprintf("%s  %s (%s): %s", e.Time.UTC().Format(time.DateTime), e.Who, e.Way, e.What)
	if e.On != "" {
		text += fmt.Sprintf(" %q", e.On)
	}
	if e.Detail != "" {
		text += ", " + e.Detail
	}
	if e.Outcome != journal.Done {
		text += "; " + e.Outcome + ": " + e.Error
	}
	return terminal.PrintLine(w, "%s", text)
}
