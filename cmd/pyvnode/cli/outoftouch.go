package cli

import (
	"context"

	"pyvnode/node"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/localapi"
)

// warnIfOutOfTouch warns a reader if the running node may lack records.
func (a *App) warnIfOutOfTouch(ctx context.Context, c *localapi.Client) {
	w, _ := localapi.OutOfTouch(ctx, c) // the command's own request reports a failure
	if w != nil && w.Reason != health.MayBeBehind && w.Reason != health.MayHaveLost && w.Reason != health.Counting {
		if a.Quiet { // scheduled jobs would report every partner that is offline
			return
		}
		w.Message = "newer records may be missing: " + w.Message
	}
	a.warnMayLack(w)
}

// warnMayLack prints the reason why the node may lack records, once per command. w may be nil.
func (a *App) warnMayLack(w *health.Warning) {
	if w == nil || a.warnedMayLack {
		return
	}
	a.warnedMayLack = true
	for _, one := range (health.Status{Warnings: health.SplitCounting(*w)}).With(CommandOf).Warnings {
		a.PrintWarning(one)
	}
}

// openForReading is [node.OpenForReading], with a warning if a running node may lack records.
func (a *App) openForReading(ctx context.Context, o node.Options) (*node.Node, error) {
	if c, err := localapi.Dial(ctx, o.Data); err == nil {
		a.warnIfOutOfTouch(ctx, c)
		c.Close()
	}
	return node.OpenForReading(ctx, o)
}
