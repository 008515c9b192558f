package nodecmd

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
)

func newPracticeCmd(a *cli.App) *cobra.Command {
	var lan, noBrowser bool
	cmd := &cobra.Command{
		Use:     "practice",
		Aliases: []string{"practise"},
		Short:   "Try a meeting and a book on a throw-away node",
		Long: `Starts a node with invented members, a meeting and a book, and opens its console in a browser. It uses neither your
data directory nor your settings, and has no peers, email or backups. Ctrl-C stops it and deletes everything.`,
		Example: `  pyvnode practice
  pyvnode practice --lan`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			p, err := node.StartPractice(cmd.Context(), lan)
			if err != nil {
				return err
			}
			return errors.Join(practise(cmd.Context(), a, p, !noBrowser), p.Close())
		},
	}
	cmd.Flags().BoolVar(&lan, "lan", false, "let phones on the local network vote")
	cmd.Flags().BoolVar(&noBrowser, "no-browser", false, "only print the link")
	return cmd
}

func practise(ctx context.Context, a *cli.App, p *node.Practice, browser bool) error {
	link, err := p.Link(ctx)
	if err != nil {
		return err
	}
	if a.JSON() {
		err = terminal.PrintJSON(a.Stdout, map[string]string{"link": link, "user": node.PracticeUser, "password": p.Password})
	} else {
		err = terminal.Pairs(a.Stdout, [2]string{"link", link}, [2]string{"user", node.PracticeUser}, [2]string{"password", p.Password})
	}
	if err != nil {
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
