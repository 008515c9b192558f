package core

import (
	"cmp"
	"context"
	"time"

	"pyvnode/ledger/count/livecount"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/listen"
	"pyvnode/node/core/metrics"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p"
)

// Options configures [Open]. Only the data directory and a listen address are required.
type Options struct {
	datadir.Options
	// Network configures the peer-to-peer layer. Open sets the fields that come from the ledger, the key
	// and the data directory.
	Network p2p.Options
	// Rules reads ballots and votes for admission. Without it, the node replicates them but writes none.
	Rules intake.Rules

	// WitnessAfter is the delay before a witness entry vouches for a new entry; 0 means none.
	WitnessAfter time.Duration
	// HastyWitnessAfter limits the witness interval while an application asks for haste; see [Host].
	HastyWitnessAfter time.Duration
	// UserRate limits the records a second of each user without a role; 0 means no limit.
	UserRate int
	// Patience is the period after startup in which writes wait for the node to become ready, instead
	// of failing.
	Patience time.Duration

	Ports   *listen.Ports // nil allows no fallback ports
	Metrics *metrics.Registry
	Hooks   Hooks

	// Join connects the node to its network; nil means [p2p.New].
	Join func(context.Context, p2p.Options) (Network, error)

	Commands problem.Commands // command lines for the hints that original servers get; may be nil
}

// Hooks tell the program of events in the core. Each may be nil.
type Hooks struct {
	// Progress is called while the proof of work for a new log is computed.
	Progress func(done uint64, expected float64)
	// Locked is called once the node owns its data directory, and before it reads any cache.
	Locked func()
	// Submitted is called with the writer's context after records were queued, or refused with err.
	Submitted func(ctx context.Context, err error)
	// Retiring is called when the node stops in order to switch to a network without its key. The node
	// is still connected.
	Retiring func(context.Context)
}

// witnessInterval returns the interval that paces views, retries and reports of silent cosigners.
func (o *Options) witnessInterval() time.Duration {
	return cmp.Or(o.WitnessAfter, livecount.DefaultWitnessAfter)
}

func (o *Options) setDefaults() {
	if o.Ports == nil {
		o.Ports = listen.NewPorts(nil, nil, settings.PartLogger(o.Logger, settings.PartNode))
	}
	if o.Join == nil {
		o.Join = join
	}
}
