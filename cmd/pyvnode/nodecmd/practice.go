package nodecmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
)

func newPracticeCmd(a *cli.App) *cobra.Command {
	var lan, noBrowser bool
	var parties int
	cmd := &cobra.Command{
		Use:     "practice",
		Aliases: []string{"practise"},
		Short:   "Try a throw-away network, or a meeting and a book",
		Long: `Starts a node with invented members, a meeting and a book, and opens its console in a browser. It uses neither your
data directory nor your settings, and has no peers, email or backups. Ctrl-C stops it and deletes everything.

With --parties, it starts a network instead: a node for each party, and a verifying node for an auditor. They listen on
free ports of this machine only. The first party also serves original clients. The command opens that party's Network
page, and prints the other consoles, a peer list, and commands to try in another terminal. The data directories are
ordinary ones, so every command works on them. Ctrl-C also stops the nodes that you have started again yourself.`,
		Example: `  pyvnode practice
  pyvnode practice --lan
  pyvnode practice --parties 4`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("parties") {
				if err := checkPracticeParties(parties, lan); err != nil {
					return err
				}
				return practiseNetwork(cmd.Context(), a, parties, !noBrowser)
			}

			p, err := node.StartPractice(cmd.Context(), lan)
			if err != nil {
				return err
			}
			return errors.Join(practise(cmd.Context(), a, p, !noBrowser), p.Close())
		},
	}
	cmd.Flags().BoolVar(&lan, "lan", false, "let phones on the local network vote")
	cmd.Flags().IntVar(&parties, "parties", 0, "start a network of this many parties, 2 to 7")
	cmd.Flags().BoolVar(&noBrowser, "no-browser", false, "only print the link")
	return cmd
}

func checkPracticeParties(parties int, lan bool) error {
	if parties < node.MinPracticeParties || parties > node.MaxPracticeParties {
		message := fmt.Sprintf("--parties is %d; want %d to %d", parties, node.MinPracticeParties, node.MaxPracticeParties)
		return terminal.UsageError(message, "for a single node, leave out --parties")
	}
	if lan {
		return terminal.UsageError("--lan cannot be used with --parties: a practice network stays on this machine", "")
	}
	return nil
}

func practise(ctx context.Context, a *cli.App, p *node.Practice, browser bool) error {
	link, err := p.Link(ctx)
	if err != nil {
		return err
	}

	login := map[string]string{"link": link, "user": node.PracticeUser, "password": p.Password}
	rows := [][2]string{{"link", link}, {"user", node.PracticeUser}, {"password", p.Password}}
	if err := a.Show(login, rows...); err != nil {
		return err
	}

	a.Talk("The link logs you in once. Ctrl-C ends the practice and deletes it.")
	if browser {
		if err := openConsole(a, link, ""); err != nil {
			return err
		}
	}
	return p.Wait(ctx)
}
