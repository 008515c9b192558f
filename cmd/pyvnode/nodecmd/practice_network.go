package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/localapi"
	"pyvnode/p2p/netstatus"
)

// practiceRun runs the nodes of a practice network in this process, each as "pyvnode run" would.
// Commands can therefore stop any of them, and start it again in a process of its own.
type practiceRun struct {
	app     *cli.App
	network *node.PracticeNetwork
	// nodes has the nodes as they were first started, in the order of network.Nodes.
	nodes   []*node.Running
	running sync.WaitGroup
}

// practiseNetwork runs a practice network until ctx is done, and then deletes it.
func practiseNetwork(ctx context.Context, a *cli.App, parties int, browser bool) (err error) {
	network, err := node.NewPracticeNetwork(ctx, parties)
	if err != nil {
		return err
	}
	p := &practiceRun{app: a, network: network}
	ctx, stop := context.WithCancel(ctx)
	defer func() {
		stop()
		err = errors.Join(err, p.close(context.WithoutCancel(ctx)))
	}()

	if err := p.start(ctx); err != nil {
		if ctx.Err() != nil { // Ctrl-C is how every practice ends
			return nil
		}
		return err
	}
	guide, err := p.guide(ctx)
	if err != nil {
		return err
	}
	if err := guide.print(a); err != nil {
		return err
	}
	if browser {
		if err := openConsole(a, guide.Link, ""); err != nil {
			return err
		}
	}

	<-ctx.Done()
	return nil
}

// start starts all nodes, and waits until they are connected.
func (p *practiceRun) start(ctx context.Context) error {
	for _, n := range p.network.Nodes {
		r, err := p.startNode(ctx, n)
		if err != nil {
			return fmt.Errorf("start %s: %w", n.Name, err)
		}
		p.nodes = append(p.nodes, r)

		if n != p.network.Auditor() {
			if err := p.network.SharePeers(n, r.Status().Listen); err != nil {
				return err
			}
		}
	}
	return p.awaitConnected(ctx)
}

// startNode returns once the node is running. It reads only the node's own configuration file, and none
// of the user's settings.
func (p *practiceRun) startNode(ctx context.Context, n node.PracticeNode) (*node.Running, error) {
	sources := settings.Sources{File: n.Config, Flags: map[string]string{settings.LogLevel: "info"}}
	load := func() (*settings.Config, error) { return settings.Load(sources) }
	config, err := load()
	if err != nil {
		return nil, err
	}
	levels := settings.NewLevels(config.LogLevel())
	silent := &cli.App{
		Terminal: terminal.Terminal{
			Stdout: io.Discard,
			Stderr: io.Discard,
			Quiet:  true,
			Log:    slog.New(levels.Handler(slog.NewTextHandler(io.Discard, nil))), // the console's Live page shows the log
		},
		Version: p.app.Version,
		Hangups: p.app.Hangups,
		Config:  config,
		Levels:  levels,
	}

	started := make(chan *node.Running)
	failed := make(chan error)
	p.running.Go(func() {
		ready := false
		err := runNode(ctx, silent, runFlags{disposable: true}, load, func(r *node.Running) error {
			ready = true
			started <- r
			return nil
		})
		if !ready {
			failed <- err
		} else if err != nil {
			p.app.Log.Error("a practice node has failed", "node", n.Name, "error", err)
		}
	})

	select {
	case r := <-started:
		return r, nil
	case err := <-failed:
		return nil, err
	}
}

// awaitConnected waits until every party can write, and every node has compared ledgers with the parties.
func (p *practiceRun) awaitConnected(ctx context.Context) error {
	const (
		patience = 2 * time.Minute
		retry    = 50 * time.Millisecond
	)
	ctx, cancel := context.WithTimeoutCause(ctx, patience, fmt.Errorf("the nodes have not connected within %v", patience))
	defer cancel()

	for _, r := range p.nodes {
		for !isConnected(r.Status()) {
			select {
			case <-time.After(retry):
			case <-ctx.Done():
				return context.Cause(ctx)
			}
		}
	}
	return nil
}

func isConnected(s health.Status) bool {
	if s.Signing == netstatus.SigningNever { // a verifying node need not connect to every party
		return s.Agreeing > 0
	}
	for _, party := range s.Named {
		if party.Mood != health.Good {
			return false
		}
	}
	return true
}

// close waits for the nodes of this process, stops those that the user has started again, and deletes
// all files.
func (p *practiceRun) close(ctx context.Context) (err error) {
	p.running.Wait()
	for _, n := range p.network.Nodes {
		if stopErr := stopIfRunning(ctx, n.Data); stopErr != nil {
			err = errors.Join(err, fmt.Errorf("stop %s: %w", n.Name, stopErr))
		}
	}
	return errors.Join(err, p.network.Remove())
}

// stopIfRunning stops the node on a data directory, and waits until its ledger is closed. A node that is
// still starting has the ledger open before it answers, so the request is repeated.
func stopIfRunning(ctx context.Context, data string) error {
	// The user may have deleted the data directory.
	if !durable.Exists(filepath.Join(data, store.LedgerDir)) {
		return nil
	}
	return awaitUnlocked(ctx, data, func() {
		if c, err := localapi.Dial(ctx, data); err == nil {
			defer c.Close()
			_ = c.Stop(ctx) // if this fails, the ledger stays locked, which is reported
		}
	})
}
