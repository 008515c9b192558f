package node

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/listen"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/web"
)

// ErrDecided means that the node must restart with [Running.Again], to apply the network or the
// settings that an administrator chose.
var ErrDecided = errors.New("the node must restart")

// Again restarts the node with new options, which it loads after closing. It keeps its listen
// addresses, so that browsers and peers can reconnect.
func (r *Running) Again(ctx context.Context, options func() (RunOptions, error)) (*Running, error) {
	defer localapi.BeginRestart(ctx, r.o.Data)()

	var kept *web.Handover
	if r.pages.console != nil {
		kept = r.pages.console.Keep()
	}
	listened := r.core.ListenAddrs()
	if err := r.Close(); err != nil {
		r.log.Error("the node did not shut down cleanly", "error", err)
	}
	o, err := retryWhileLocked(ctx, r.log, options)
	if err != nil {
		return nil, errors.Join(err, kept.Close())
	}
	o.portsBefore = r.ports
	wanted := o.Network.Listen
	if slices.Equal(wanted, r.wanted) {
		o.Network.Listen = listened
		if slices.Equal(wanted, listen.AnyPorts(wanted)) { // another program may be given the same port meanwhile
			o.FallbackPorts = append(slices.Clip(o.FallbackPorts), settings.Listen)
		}
	}
	if kept != nil && o.Web != nil && o.Web.Listen == r.o.Web.Listen {
		o.Web.Kept = kept
	} else if err := kept.Close(); err != nil {
		return nil, err
	}
	next, err := retryWhileLocked(ctx, r.log, func() (*Running, error) { return Run(ctx, o) })
	if err != nil {
		return nil, errors.Join(err, kept.Close())
	}
	next.wanted = wanted
	return next, nil
}

// lockRetry is the interval at which a restarting node tries to lock its data directory.
const lockRetry = 50 * time.Millisecond

// retryWhileLocked repeats step while the data directory is locked. A command may open the ledger
// during a restart, and if the node gave up, nothing would start it again.
func retryWhileLocked[T any](ctx context.Context, log *slog.Logger, step func() (T, error)) (T, error) {
	for first := true; ; first = false {
		result, err := step()
		if !errors.Is(err, durable.ErrLocked) {
			return result, err
		}
		if first {
			log.Info("waiting to start again", "reason", err)
		}
		select {
		case <-time.After(lockRetry):
		case <-ctx.Done():
			return result, err
		}
	}
}

// reloaded lists the settings that take effect without a restart.
var reloaded = []string{settings.LogLevel, settings.LogLevels, settings.Peers}

// Reload applies the configuration changes that need no restart: log levels, new peers and TLS
// certificates. It logs which other changed settings require one. On error nothing changes.
func (r *Running) Reload(old, c *settings.Config) error {
	list, err := c.PeerList()
	if err != nil {
		return err
	}
	level := strings.ToLower(c.LogLevel().String())
	if err := r.o.Levels.Set(append([]string{level}, c.LogLevels()...)...); err != nil {
		return err
	}
	r.core.AddPeers(list.Peers)
	for _, s := range r.pages.all() {
		s.RenewCertificate()
	}
	r.log.Info("settings were reloaded")
	waiting := slices.DeleteFunc(c.ChangedSince(old), func(name string) bool { return slices.Contains(reloaded, name) })
	if len(waiting) > 0 {
		r.log.Warn("some changed settings take effect only at the next start", "settings", strings.Join(waiting, ", "))
	}
	return nil
}
