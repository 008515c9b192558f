package nodecmd

import (
	"context"
	"os/exec"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/timerslack"
	"pyvnode/node/frontend/localapi"
)

func newOpenCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "open",
		Short: "Open the console in a browser, starting the node if necessary",
		Long: `Opens the console in this machine's browser. If no node is running on the data directory, it starts one
like "pyvnode run" and keeps running until stopped. Until there is an administrator, the browser shows the set-up page.
After a failed "pyvnode network join", it keeps trying to join, and opens the browser once it has joined.

Double-clicking the program runs this command.`,
		Example: `  pyvnode open`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := localapi.Dial(cmd.Context(), a.Config.Data())
			if err != nil {
				defer removeSetupCopy()
				load := func() (*settings.Config, error) { return a.LoadConfig(cmd) }
				ready := func(r *node.Running) error { return openConsole(a, r.Status().Web, r.WelcomeLink()) }
				return runNode(cmd.Context(), a, runFlags{browser: true}, load, ready)
			}
			defer c.Close()
			s, err := c.Status(cmd.Context())
			if err != nil {
				return err
			}
			noteOtherVersion(a, s)

			welcome, err := c.Welcome(cmd.Context())
			if err != nil {
				return err
			}
			return openConsole(a, s.Web, welcome)
		},
	}
	return cmd
}

// openConsole opens the console in a browser. The setup link is secret, so it is opened through a
// file: other users of the machine can see process arguments.
func openConsole(a *cli.App, console, welcome string) error {
	if console == "" {
		return problem.ErrNoConsole
	}
	removeSetupCopy()
	to := console
	if welcome != "" {
		file, err := filepath.Abs(filepath.Join(a.Config.Data(), node.WelcomeFile))
		if err != nil {
			return err
		}
		to = file
		if copied, err := copyForSnaps(file); err != nil {
			a.Talk("A sandboxed browser may not be able to open the set-up page: %v", err)
		} else if copied != "" {
			to = copied
		}
		a.Talk("If the browser does not show the page, open this link in it: %s", welcome)
	}
	if err := startBrowser(context.Background(), to); err != nil {
		a.Talk("No browser could be started (%v). Open this in one: %s", err, console)
	}
	return nil
}

// startBrowser opens a file or URL in the user's browser.
func startBrowser(ctx context.Context, what string) error {
	command := []string{"xdg-open", what}
	switch runtime.GOOS {
	case "darwin":
		command = []string{"open", what}
	case "windows":
		command = []string{"rundll32", "url.dll,FileProtocolHandler", what}
	}
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	if err := timerslack.Start(cmd); err != nil {
		return err
	}
	go func() { _ = cmd.Wait() }() // do not block: the process may be the browser itself
	return nil
}
