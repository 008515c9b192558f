package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/health"
	"pyvnode/node/records"
	"pyvnode/node/service"
	"pyvnode/node/settings"
)

func newRunCmd(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Run a node, which keeps a ledger together with others",
		Long: `Runs a node until it is stopped (Ctrl-C, SIGTERM). While it runs, the other commands work through it.

If there is no ledger, it first makes a key and a network of its own, in which this node may write. As long as nobody
administers the node, it shows a link to the page on which it is set up, with others if you like. It listens on this
machine only, unless --listen says otherwise. Clients of the original server find it on their usual port, 6666, of this
machine; their protocol's encryption is weak, so let other machines reach that port only through a tunnel
(--legacy-listen; "off" turns it off). To take part in an existing network, join it first: pyvnode network join.

Once it is listening, it prints one line to standard output, "ready", with its addresses.

On SIGHUP it reloads its settings, and applies log levels, new peers and TLS certificates; other changes need a restart.
It ends with the terminal in which it was started, unless nohup started it.`,
		Example: `  pyvnode run
  pyvnode run --listen /ip4/0.0.0.0/udp/4711/quic-v1 --listen /ip4/0.0.0.0/tcp/4711`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.runNode(cmd.Context(), func() (*settings.Config, error) { return a.load(cmd) }, nil)
		},
	}
	terminal.AddSettings(cmd.Flags(), terminal.OfRun)
	return cmd
}

// runNode runs a node until it stops. load rereads the settings. If ready is not nil, it is called
// once the node is running.
func (a *app) runNode(ctx context.Context, load func() (*settings.Config, error), ready func(*node.Running) error) error {
	collectGarbageOfNode()
	changed := a.hangups.ofNode()
	p := a.Progress("computing this node's proof of work", "hashes", 0)
	options := func() (node.RunOptions, error) {
		if err := node.Settle(ctx, a.cfg.Data(), a.Log); err != nil {
			return node.RunOptions{}, err
		}
		o, err := node.RunOptionsOf(a.cfg, a.Log, a.levels)
		o.Version, o.Commands = thisBuild().Version, commandOf
		o.Progress = func(done uint64, expected float64) {
			p.Expect(uint64(expected))
			p.Set(done)
		}
		return o, err
	}
	o, err := options()
	if err != nil {
		return err
	}
	r, err := node.Run(ctx, o)
	founded := false
	if errors.As(err, new(*records.NoLedgerError)) && len(o.Network.Peers) == 0 && len(o.Network.Links) == 0 { // with peers, the user means to join their network
		if err := a.foundOwn(ctx); err != nil {
			return err
		}
		founded = true
		r, err = node.Run(ctx, o)
	}
	p.Stop()
	if err != nil {
		return err
	}
	if err := a.cfg.KeepStarted(); err != nil {
		a.Log.Warn("other commands will not know the settings with which the node was started", "error", err)
	}
	err = a.printReady(r, founded)
	if err == nil && ready != nil {
		err = ready(r)
	}
	if err == nil {
		var now atomic.Pointer[node.Running]
		now.Store(r)
		stopping := service.Ready(a.Log, func(ctx context.Context) error { return now.Load().Answers(ctx) })
		for {
			err = a.untilEnd(ctx, changed, r, load)
			if !errors.Is(err, node.ErrDecided) {
				break
			}
			a.Talk("restarting, to apply new settings or to switch networks")
			r, err = r.Again(ctx, func() (node.RunOptions, error) {
				if a.cfg, err = load(); err != nil {
					return node.RunOptions{}, err
				}
				return options()
			})
			if err != nil {
				stopping()
				return err
			}
			now.Store(r)
		}
		stopping()
	}
	a.Talk("stopping")
	return errors.Join(err, r.Close())
}

// untilEnd waits for the node to stop, and reloads its settings on request.
func (a *app) untilEnd(ctx context.Context, changed <-chan struct{}, r *node.Running, load func() (*settings.Config, error)) error {
	var reloading sync.WaitGroup
	defer reloading.Wait()
	running, end := context.WithCancel(ctx)
	defer end()
	reloading.Go(func() { a.reloadWhen(running, changed, r, load) })
	return r.Wait(ctx)
}

// reloadWhen reloads the node's settings on every signal from changed. If they are invalid, the
// node keeps the current ones.
func (a *app) reloadWhen(ctx context.Context, changed <-chan struct{}, r *node.Running, load func() (*settings.Config, error)) {
	for {
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
		done := service.Reloading(a.Log)
		c, err := load()
		if err == nil {
			err = r.Reload(a.cfg, c)
		}
		if err != nil {
			a.Log.Error("the settings cannot be reloaded; the node keeps the current ones", "error", err)
		}
		done()
	}
}

// foundOwn creates a network with this node as its only member.
func (a *app) foundOwn(ctx context.Context) error {
	g, err := node.FoundMadeUp(ctx, a.cfg.Data())
	if err != nil {
		return err
	}
	return a.noteInJournalAfter(ctx, "network created", g.Name, g.Network().String())
}

// printReady prints the "ready" line for programs on standard output, and details for people on
// standard error.
func (a *app) printReady(r *node.Running, founded bool) error {
	s, welcome := r.Status(), r.WelcomeLink()
	if founded {
		a.Talk("There was no ledger in %s: made a key and the network %q, in which only this node may write, so nobody vouches for anything.", s.Data, s.Name)
	}
	rows := [][2]string{{"node", s.ID.String()}, {"network", fmt.Sprintf("%s (%s)", s.Name, s.Network)}}
	rows = append(rows, statusAddresses(s)...)
	if !a.Quiet {
		_ = terminal.Pairs(a.Stderr, rows...) // informational only
	}
	if s.SigningWhy != "" {
		a.Talk("It does not write yet: %s", s.SigningWhy)
	}
	if welcome != "" {
		a.Talk("To set this node up, open this link in a browser on this machine: %s", welcome)
	}
	a.Talk("Next, in another terminal: pyvnode put --kind KIND key=value …, or pyvnode status. Ctrl-C stops.")
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, s)
	}
	_, err := fmt.Fprintf(a.Stdout, "ready %s %s\n", s.ID, strings.Join(s.Listen, " "))
	return err
}

func statusAddresses(s health.Status) (rows [][2]string) {
	for _, addr := range s.Listen {
		rows = append(rows, [2]string{"listens", addr})
	}
	rows = append(rows, [2]string{"api", s.API})
	if s.Web != "" {
		rows = append(rows, [2]string{"console", s.Web + ", to log in: pyvnode web login NAME"})
	}
	if s.Public != "" {
		rows = append(rows, [2]string{"public", s.Public + ", for everybody"})
	}
	if s.CastPage != "" {
		rows = append(rows, [2]string{"cast", s.CastPage + ", for voters with cards"})
	}
	if s.Legacy != "" {
		rows = append(rows, [2]string{"originals", s.Legacy + ", for original clients"})
	}
	if s.Metrics != "" {
		rows = append(rows, [2]string{"metrics", s.Metrics})
	}
	return append(rows, [2]string{"data", s.Data})
}
