package recordcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/files"
	"pyvnode/node/client"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/core/tlog/cosign"
	"pyvnode/node/frontend/localapi"
)

func newHistoryCmd(a *cli.App) *cobra.Command {
	var kind, key string
	var limit int
	cmd := &cobra.Command{
		Use:   "history --kind KIND --key KEY",
		Short: "Show every record that was put with a key",
		Long: `Shows the records that any party has put with this kind and key, including those from before a change of parties.
Causes come before effects, so each writer's records are in the order in which it stored them, whatever their times.

Each line has the record's state, its place as NETWORK/ORIGIN/SEQ, its time, its party and its contents.
"pyvnode put --if-newest" takes that place.`,
		Example: `  pyvnode history --kind delivery --key order-17
  pyvnode history --kind delivery --key order-17 --format json`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if kind == "" || key == "" {
				return terminal.UsageError("--kind and --key are required", terminal.HelpHint(cmd))
			}
			if limit < 0 {
				return terminal.UsageError(fmt.Sprintf("--limit is %d; want 0 or more", limit), "")
			}
			return showHistory(cmd.Context(), a, ledgerapi.HistoryRequest{Kind: kind, Key: []byte(key), Rows: limit})
		},
	}
	cmd.Flags().StringVar(&kind, "kind", "", "kind of the records")
	cmd.Flags().StringVar(&key, "key", "", "the key with which they were put")
	cmd.Flags().IntVar(&limit, "limit", 0, "show at most this many; 0 means all")
	return cmd
}

// historySource returns one page of a key's history.
type historySource func(ledgerapi.HistoryRequest) (*ledgerapi.HistoryPage, error)

// showHistory prints a key's history. It queries the running node, which has the key index open. If
// no node is running, it opens the index itself.
func showHistory(ctx context.Context, a *cli.App, req ledgerapi.HistoryRequest) error {
	running := func(c *localapi.Client) error {
		return printHistory(a, req, func(req ledgerapi.HistoryRequest) (*ledgerapi.HistoryPage, error) {
			return localapi.Call(ctx, c, operations.History, req, nil)
		})
	}
	stopped := func(r *records.Reader) error {
		index := keyindex.New(r, a.Config.Data(), a.Log)
		defer index.Close()

		documents := files.OpenDocuments(a.Config.Data(), r, a.Log)
		defer documents.Close()

		covered := cosign.SavedCoverage(r.Store(), filepath.Join(a.Config.Data(), datadir.CheckpointsFile))
		return printHistory(a, req, func(req ledgerapi.HistoryRequest) (*ledgerapi.HistoryPage, error) {
			return ledgerapi.History(ctx, index, documents, req, covered)
		})
	}
	return a.WithSource(ctx, cli.Source{}, running, stopped)
}

// printHistory prints req.Rows records, or all if that is 0.
func printHistory(a *cli.App, req ledgerapi.HistoryRequest, next historySource) error {
	return a.Buffered(func(w io.Writer) error {
		for {
			page, err := next(req)
			if err != nil {
				return err
			}
			if len(page.Rows) == 0 && req.After == "" && !a.JSON() {
				return terminal.PrintLine(w, "none")
			}
			for _, e := range page.Rows {
				if err := printHistoryRow(a, w, &e); err != nil {
					return err
				}
			}

			if page.Next == "" || len(page.Rows) == req.Rows {
				return nil
			}
			req.After = page.Next
			req.Rows = max(0, req.Rows-len(page.Rows))
		}
	})
}

func printHistoryRow(a *cli.App, w io.Writer, e *client.Entry) error {
	if a.JSON() {
		return terminal.PrintJSON(w, e)
	}
	return terminal.PrintLine(w, "%s %s %s %s %s", stateText(e), e.Ref, terminal.ShortUTC(e.Time), cmp.Or(e.Party, "-"), contentText(e))
}

func stateText(e *client.Entry) string {
	if e.Disputed {
		return string(e.State) + ",disputed"
	}
	return string(e.State)
}

func contentText(e *client.Entry) string {
	text := terminal.Printable(string(e.JSON) + string(e.Payload))
	if e.Private == "" {
		return text
	}
	return strings.TrimSpace("private: " + e.Private + "  " + text)
}
