package recordcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/files"
	"pyvnode/node/client"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/frontend/localapi"
)

// stateLister implements "state".
type stateLister struct {
	request    ledgerapi.StateRequest
	cursorFile string
}

func newStateCmd(a *cli.App) *cobra.Command {
	var l stateLister
	req := &l.request
	cmd := &cobra.Command{
		Use:   "state --kind KIND [--key KEY | --prefix TEXT]",
		Short: "Show the current value of each key",
		Long: `Lists the keys that "pyvnode put --replaces" has published, each with the party, the content ID and the document
of its current record. A key has a conflict if several parties have changed it without seeing each other's changes. To
resolve that, put a record that replaces all of its current records.

Only confirmed records count, unless you give --unconfirmed. A key whose document is null is deleted. --key also shows
such a key, and one that no record has published.`,
		Example: `  pyvnode state --kind order --prefix A
  pyvnode state --kind order --conflicts
  pyvnode state --kind order --key A1 --unconfirmed --format json`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			for name, value := range map[string]string{"key": req.Key, "party": req.Party} {
				if cmd.Flags().Changed(name) && value == "" {
					return terminal.UsageError("--"+name+" is empty", "")
				}
			}
			if l.cursorFile != "" && terminal.IsPipe(a.Stdout) {
				return terminal.UsageError(cursorFileWithPipe, "redirect the output to a file")
			}
			if _, err := req.Query(); err != nil { // The socket would replace invalid UTF-8.
				return err
			}
			return l.show(cmd.Context(), a)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&req.Kind, "kind", "", "kind of the records")
	flags.StringVar(&req.Key, "key", "", "show only this key")
	flags.StringVar(&req.Prefix, "prefix", "", "show only the keys that begin with this text")
	flags.StringVar(&req.Party, "party", "", "show this party's last records, and ignore all other parties")
	flags.BoolVar(&req.Conflicts, "conflicts", false, "show only the keys with a conflict")
	flags.BoolVar(&req.Unconfirmed, "unconfirmed", false, "also count unconfirmed records, as a put does")
	flags.IntVar(&req.Rows, "limit", 0, "show at most this many keys; 0 means all")
	flags.StringVar(&l.cursorFile, "cursor-file", "", `save the cursor here from which "pyvnode list" gets all later changes`)
	return cmd
}

// stateSource returns one page of keys.
type stateSource func(ledgerapi.StateRequest) (*client.StatePage, error)

// show queries the running node, which has the key index open. If no node is running, it opens the index itself.
func (l *stateLister) show(ctx context.Context, a *cli.App) error {
	running := func(c *localapi.Client) error {
		return l.print(a, func(req ledgerapi.StateRequest) (*client.StatePage, error) {
			return localapi.Call(ctx, c, operations.State, req, nil)
		})
	}
	stopped := func(r *records.Reader) error {
		index := keyindex.New(r, a.Config.Data(), a.Log)
		defer index.Close()

		chain, err := r.Chain()
		if err != nil {
			return err
		}
		documents := files.OpenDocuments(a.Config.Data(), r, a.Log)
		defer documents.Close()

		source := &follow.Source{Reader: r, Live: r.Count(), Chain: chain, Documents: documents}
		return l.print(a, func(req ledgerapi.StateRequest) (*client.StatePage, error) {
			return ledgerapi.State(ctx, source, index, req)
		})
	}
	return a.WithSource(ctx, cli.Source{}, running, stopped)
}

// print prints the keys, and only then saves the cursor.
func (l *stateLister) print(a *cli.App, next stateSource) error {
	first, err := next(l.request)
	if err != nil {
		return err
	}
	if err := a.Buffered(func(w io.Writer) error { return l.printFrom(a, w, first, next) }); err != nil {
		return err
	}

	if first.Unlisted {
		a.PrintWarning(health.Warning{
			Reason:  "unlisted-keys",
			Message: "some records of this kind were put without --replaces, so their keys may be missing here; --key finds them",
		})
	}
	if l.cursorFile == "" {
		return nil
	}
	return writeCursor(l.cursorFile, first.Cursor)
}

// printFrom prints a page and those after it, up to the request's number of keys.
func (l *stateLister) printFrom(a *cli.App, w io.Writer, page *client.StatePage, next stateSource) (err error) {
	req := l.request
	printed := 0
	for {
		for _, row := range page.Rows {
			if err := printStateRow(a, w, &row); err != nil {
				return err
			}
		}
		printed += len(page.Rows)
		if page.Next == "" || (req.Rows > 0 && len(page.Rows) == req.Rows) {
			break
		}

		req.After = page.Next
		req.Rows = max(0, req.Rows-len(page.Rows))
		if page, err = next(req); err != nil {
			return err
		}
	}

	if printed == 0 && !a.JSON() {
		return terminal.PrintLine(w, "none")
	}
	return nil
}

func printStateRow(a *cli.App, w io.Writer, row *client.Row) error {
	if a.JSON() {
		return terminal.PrintJSON(w, row)
	}
	key := terminal.Printable(row.Key)
	if !row.Conflict {
		return terminal.PrintLine(w, "%s  %s", key, versionText(&row.Current[0]))
	}

	err := terminal.PrintLine(w, "%s  conflict", key)
	for _, e := range row.Current {
		err = cmp.Or(err, terminal.PrintLine(w, "    %s", versionText(&e)))
	}
	return err
}

func versionText(e *client.Entry) string {
	text := fmt.Sprintf("%s  %s  %s", e.Party, e.ID, contentText(e))
	if e.State != client.Confirmed || e.Disputed {
		text += "  (" + stateText(e) + ")"
	}
	return text
}
