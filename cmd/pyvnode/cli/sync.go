package cli

import (
	"context"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
)

// SyncFunc catches up with the network once, whether or not a node is running.
type SyncFunc func(context.Context, *App, TrustFlags) (*SyncResult, error)

// SyncResult describes a node at the end of a sync.
type SyncResult struct {
	State   health.SyncState
	Status  *health.Status
	Stalled error // why the node has not caught up, or nil
}

// AddSyncFlags adds the flags of a command that calls a [SyncFunc].
func AddSyncFlags(flags *pflag.FlagSet, trust *TrustFlags) {
	terminal.AddSettings(flags, func(s settings.Setting) bool {
		return slices.Contains([]string{settings.Peers, settings.Listen, settings.Relays}, s.Name)
	})
	trust.AddFlags(flags)
}

// StoredAnswers returns the other parties' last answers, as a stopped node has recorded them.
func (a *App) StoredAnswers() ([]health.PartySync, error) {
	g, err := a.OwnGenesis()
	if err != nil {
		return nil, err
	}

	var own peer.ID
	if key, err := identity.Read(a.Config.Data()); err == nil {
		own = ledger.OriginOf(key).PeerID()
	}
	last, err := health.ReadComparisons(a.Config.Data())
	return health.PartySyncs(&g.Rules, own, last, time.Now()), err
}
