package networkcmd

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

func newObserverCmd(a *cli.App) *cobra.Command {
	return cli.Group("observer", "Admit, list and remove the observers of a private network",
		newObserverAdmitCmd(a), newObserverListCmd(a), newObserverRemoveCmd(a),
	)
}

func newObserverAdmitCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "admit NAME PEERID",
		Short: "Let a node copy the whole ledger",
		Long: `Lets a node copy the whole ledger from every party, and then lists the observers. PEERID is the ID that its
"pyvnode identity" prints; confirm it by phone. NAME stays in the ledger for good.`,
		Example: `  pyvnode network observer admit Auditors 12D3KooW...`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeObserver(cmd.Context(), a, args[1], func(w records.Writer, c operations.ObserverChange) error {
				c.Name = args[0]
				return operations.AdmitObserver.Do(cmd.Context(), a.Caller(), w, c)
			})
		},
	}
}

func newObserverRemoveCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "remove NAME|PEERID",
		Short: "Stop serving an observer",
		Long: `Removes an observer, whichever party admitted it, and then lists the others. Each party refuses the observer as soon as
it receives the removal. The observer keeps what it has copied.`,
		Example: `  pyvnode network observer remove 12D3KooW...`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeObserver(cmd.Context(), a, args[0], func(w records.Writer, c operations.ObserverChange) error {
				return operations.RemoveObserver.Do(cmd.Context(), a.Caller(), w, c)
			})
		},
	}
}

func newObserverListCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the observers",
		Long:    `Lists the observers. An admission lapses when the key that made it is replaced, removed or frozen.`,
		Example: `  pyvnode network observer list`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE:    func(cmd *cobra.Command, _ []string) error { return printObservers(cmd.Context(), a) },
	}
}

// readAccess returns the state of the access records, or an error in a public network.
func readAccess(ctx context.Context, a *cli.App) (s *readers.State, parties ledger.Parties, err error) {
	err = a.WithReader(ctx, func(r *records.Reader) error {
		if err := readers.RequirePrivate(r.Genesis()); err != nil {
			return err
		}
		parties = r.Genesis().Parties
		s, err = readers.Read(ctx, r)
		return err
	})
	return s, parties, err
}

func changeObserver(ctx context.Context, a *cli.App, peer string, write func(records.Writer, operations.ObserverChange) error) (err error) {
	var c operations.ObserverChange
	if c.State, _, err = readAccess(ctx, a); err != nil {
		return err
	}
	if c.Peer, err = c.State.FindPeer(peer); err != nil {
		return err
	}
	if err := a.WithWriter(ctx, func(w *intake.Writer) error { return write(w, c) }); err != nil {
		return err
	}
	return printObservers(ctx, a)
}

func printObservers(ctx context.Context, a *cli.App) error {
	s, parties, err := readAccess(ctx, a)
	if err != nil {
		return err
	}
	a.WarnOfSuspension()
	all := s.Observers()
	return a.Buffered(func(w io.Writer) error {
		if a.JSON() {
			return terminal.EachJSON(w, all)
		}
		if len(all) == 0 {
			return terminal.PrintLine(w, "no observers")
		}
		var rows [][2]string
		for _, o := range all {
			rows = append(rows, [2]string{"observer", o.Name}, [2]string{"peer", o.Peer.String()},
				[2]string{"admitted", terminal.UTC(o.Since) + " by " + parties.Of(o.By)})
			if o.Lapsed {
				rows = append(rows, [2]string{"lapsed", "refused until a party admits it again"})
			}
		}
		return terminal.Pairs(w, rows...)
	})
}
