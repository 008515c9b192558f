package main

import (
	"errors"
	"fmt"
	"io"
	"math"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

func newLogCmd(a *app) *cobra.Command {
	var from, to uint64
	var file string
	cmd := &cobra.Command{
		Use:   "log [ORIGIN]",
		Short: "Show the entries of one log, or list the logs",
		Long: `Shows the signed headers of a log's entries: this node's own log, or that of ORIGIN. A node without a key, or with an
empty log, lists the logs that it stores. --from is inclusive, --to exclusive.`,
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
			return a.readingFile(cmd.Context(), file, func(r *records.Reader) error {
				if own, hasKey := r.Own(); origin == nil && hasKey && r.HoldsLog(own) {
					origin = &own
				}
				part := cmd.Flags().Changed("from") || cmd.Flags().Changed("to")
				switch {
				case origin == nil && part:
					return &terminal.Failure{Code: terminal.ExitNotFound, Reason: "not-found", Message: "--from and --to need a log, and this node has none of its own",
						Hint: "name the log by its origin: pyvnode log ORIGIN; pyvnode log lists them"}
				case origin == nil:
					return a.listLogs(r)
				}
				entries, err := r.Log(cmd.Context(), *origin, from, to)
				if err != nil {
					return err
				}
				return a.Buffered(func(w io.Writer) error {
					if from == to && !a.JSON() {
						return terminal.PrintLine(w, "none")
					}
					for e, err := range entries {
						if err == nil {
							err = a.printLogged(w, e, e.Seq == from)
						}
						if err != nil {
							return err
						}
					}
					return nil
				})
			})
		},
	}
	addEntriesFlag(cmd.Flags(), &file)
	cmd.Flags().Uint64Var(&from, "from", 0, "first sequence number")
	cmd.Flags().Uint64Var(&to, "to", math.MaxUint64, "sequence number to stop before (default: the end)")
	cmd.Flags().Lookup("to").DefValue = "0" // hide the default in the help
	return cmd
}

func (a *app) listLogs(r *records.Reader) error {
	return a.Buffered(func(w io.Writer) error {
		widths := []int{peerIDColumns, 12, 0}
		logs := r.Logs()
		if len(logs) == 0 && !a.JSON() {
			return terminal.PrintLine(w, "none")
		}
		for i, info := range logs {
			var err error
			if a.JSON() {
				err = terminal.PrintJSON(w, info)
			} else {
				if i == 0 {
					err = terminal.Columns(w, widths, "ORIGIN", "ENTRIES", "HEIGHT")
				}
				err = errors.Join(err, terminal.Columns(w, widths, info.Origin.String(), fmt.Sprint(info.Entries), fmt.Sprint(info.Height)),
					terminal.Indented(w, fmt.Sprintf("head %s, %s verified", info.Head.Short(), problem.Plural(info.Verified, "signature", "signatures"))))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func (a *app) printLogged(w io.Writer, e records.LogEntry, first bool) error {
	if a.JSON() {
		return terminal.PrintJSON(w, e)
	}
	widths := []int{8, 19, 36, 0}
	if first {
		if err := terminal.Columns(w, widths, "SEQ", "STORED (UTC)", "HEADER", "KIND"); err != nil {
			return err
		}
	}
	return errors.Join(
		terminal.Columns(w, widths, fmt.Sprint(e.Seq), terminal.ShortUTC(e.Time.Time), e.Header.String(), e.Kind),
		terminal.Indented(w, fmt.Sprintf("hash %s, height %d, cites %s", e.Hash.Short(), e.Height, problem.Plural(len(e.Seen), "log", "logs"))))
}
