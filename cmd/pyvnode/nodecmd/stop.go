package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
	"pyvnode/node/frontend/localapi"
)

func newStopCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "stop",
		Short: "Stop the running node",
		Long: `Shuts down the node that runs on the data directory, as Ctrl-C does, and waits until it has closed its ledger. A node
that runs as a systemd service stays stopped until you start the service, or the machine restarts.`,
		Example: `  pyvnode stop`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			err := a.WithClient(ctx, func(c *localapi.Client) error { return c.Stop(ctx) })
			stopped, ok := errors.AsType[*localapi.NotRunningError](err)
			if ok && !datadir.HasPendingJoin(a.Config.Data()) { // a node may be waiting to join
				return problem.Refuse(problem.ClassUnreachable, "not-running",
					"there is nothing to stop, unless you meant another data directory", "%v", stopped)
			}
			if err != nil {
				return err
			}

			if err := awaitUnlocked(ctx, a.Config.Data(), func() {}); err != nil {
				return err
			}

			return a.Say(map[string]bool{"stopped": true}, "The node has stopped.")
		},
	}
}

// awaitUnlocked waits until no process has the ledger of a data directory open for writing. It
// calls whileLocked each time that it finds the ledger locked.
func awaitUnlocked(ctx context.Context, data string, whileLocked func()) error {
	const (
		patience = 2 * time.Minute
		retry    = 50 * time.Millisecond
	)
	late := problem.Refuse(problem.ClassPending, "not-stopped", "read the end of its log",
		"the node is still running %v after it was asked to stop", patience)
	ctx, cancel := context.WithTimeoutCause(ctx, patience, late)
	defer cancel()

	for {
		unlock, err := durable.LockDir(filepath.Join(data, store.LedgerDir), true)
		if err == nil {
			return unlock()
		}
		if !errors.Is(err, durable.ErrLocked) {
			return fmt.Errorf("wait for the node to stop: %w", err)
		}

		whileLocked()
		select {
		case <-time.After(retry):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
