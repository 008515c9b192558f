package recordcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

func newLogCmd(a *cli.App) *cobra.Command {
	var from, to uint64
	var file, network string
	cmd := &cobra.Command{
		Use:   "log [ORIGIN]",
		Short: "Show the entries of one log, or list the logs",
		Long: `Shows the signed entry headers in the log of ORIGIN, or in this node's own log. If the node has no log, it lists the
logs that it stores.

Logs restart at 0 when the parties change, and each network's part is shown in turn. --from (inclusive) and --to
(exclusive) apply to the newest network that has entry --from, unless --network names another.`,
		Example: `  pyvnode log --from 100 --to 110`,
		Args:    terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			var origin *ledger.Origin
			if len(args) == 1 {
				o, err := ledger.ParseOrigin(args[0])
				if err != nil {
					return terminal.UsageError(err.Error(), "list the logs with: pyvnode frontier")
				}
				origin = &o
			}
			if from > to {
				return terminal.UsageError(fmt.Sprintf("--from %d is after --to %d", from, to), "")
			}
			ctx := cmd.Context()
			ranged := cmd.Flags().Changed("from") || cmd.Flags().Changed("to")
			return a.WithChainReader(ctx, file, network, func(r *records.Reader) error {
				parts := logParts(ctx, r, origin)
				switch {
				case len(parts) > 0:
				case origin != nil:
					return fmt.Errorf("log of %v: %w", origin, store.ErrNotFound)
				case ranged:
					return &terminal.Failure{Code: terminal.ExitNotFound, Reason: "not-found", Message: "--from and --to need a log, and this node has none of its own",
						Hint: "name the log by its origin: pyvnode log ORIGIN; pyvnode log lists them"}
				default:
					return listLogs(ctx, a, r)
				}
				if ranged {
					parts = []logPart{partWith(ctx, parts, from)}
				}
				return a.Buffered(func(w io.Writer) error { return printLog(ctx, a, w, parts, from, to) })
			})
		},
	}
	cli.AddEntriesFlag(cmd.Flags(), &file)
	cli.AddNetworkFlag(cmd, &network)
	cmd.Flags().Uint64Var(&from, "from", 0, "first sequence number")
	cmd.Flags().Uint64Var(&to, "to", math.MaxUint64, "sequence number to stop before (default: the end)")
	cmd.Flags().Lookup("to").DefValue = "0" // hide the default in the help
	return cmd
}

// logPart is a party's log in one network.
type logPart struct {
	*records.Reader
	origin ledger.Origin
}

// logParts returns the logs of origin, or this node's own if it is nil, oldest network first.
func logParts(ctx context.Context, r *records.Reader, origin *ledger.Origin) (parts []logPart) {
	for _, l := range r.Ledgers(ctx) {
		o, _ := l.Own()
		if origin != nil {
			o = *origin
		}
		if l.HoldsLog(o) {
			parts = append(parts, logPart{l, o})
		}
	}
	return parts
}

// partWith returns the newest part that has an entry at seq, or else the newest of all.
func partWith(ctx context.Context, parts []logPart, seq uint64) logPart {
	for _, p := range slices.Backward(parts) {
		if _, err := store.EntriesAt(ctx, p.Store(), store.Ref{Origin: p.origin, Seq: seq}); err == nil {
			return p
		}
	}
	return parts[len(parts)-1]
}

func printLog(ctx context.Context, a *cli.App, w io.Writer, parts []logPart, from, to uint64) error {
	if from == to && !a.JSON() {
		return terminal.PrintLine(w, "none")
	}
	for _, p := range parts {
		entries, err := p.Log(ctx, p.origin, from, to)
		onlyCurrentNetwork := len(parts) == 1 && p.Reader.Ended().IsZero()
		if err == nil && !a.JSON() && !onlyCurrentNetwork {
			err = terminal.PrintLine(w, "network %s", p.Genesis().Network().Short())
		}
		if err != nil {
			return err
		}
		first := true
		for e, err := range entries {
			if err == nil {
				err = printLogged(a, w, e, first)
				first = false
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func listLogs(ctx context.Context, a *cli.App, r *records.Reader) error {
	var logs []records.LogInfo
	for _, l := range r.Ledgers(ctx) {
		logs = append(logs, l.Logs()...)
	}

	return cli.Table[records.LogInfo]{
		Heads:  []string{"ORIGIN", "ENTRIES", "HEIGHT"},
		Widths: []int{cli.PeerIDColumns, 12, 0},
		Row: func(info records.LogInfo) (cells, details []string) {
			cells = []string{info.Origin.String(), fmt.Sprint(info.Entries), fmt.Sprint(info.Height)}
			verified := problem.Plural(info.Verified, "signature", "signatures")
			details = []string{fmt.Sprintf("head %s, %s verified%s", info.Head.Short(), verified, cli.InNetwork(info.Ended))}
			return cells, append(details, cli.PartyDetails(partiesOf(ctx, r, info.Ended)[info.Origin])...)
		},
	}.Print(a, logs)
}

func printLogged(a *cli.App, w io.Writer, e records.LogEntry, first bool) error {
	if a.JSON() {
		return terminal.PrintJSON(w, e)
	}
	widths := []int{8, 19, 36, 0}
	if first {
		if err := terminal.Columns(w, widths, "SEQ", "STORED (UTC)", "HEADER", "KIND"); err != nil {
			return err
		}
	}

	detail := fmt.Sprintf("hash %s, height %d, cites %s", e.Hash.Short(), e.Height, problem.Plural(len(e.Seen), "log", "logs"))
	if e.Disputed {
		detail += ", disputed"
	}
	return errors.Join(
		terminal.Columns(w, widths, fmt.Sprint(e.Seq), terminal.ShortUTC(e.Time.Time), e.Header.String(), e.Kind),
		terminal.Indented(w, detail))
}
