package operations

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/records"
)

// ObserverChange names an observer, and the state that the change overrides.
type ObserverChange struct {
	State *readers.State
	Peer  ledger.Origin
	Name  string // only for an admission
}

// The operations on the observers of a private network.
var (
	AdmitObserver = Action(&Table, Spec{Effect: Records, Needs: users.Admin},
		func(ctx context.Context, _ *Call, w records.Writer, in ObserverChange) error {
			return in.State.Admit(ctx, w, in.Peer, in.Name)
		})
	RemoveObserver = Action(&Table, Spec{Effect: Records, Needs: users.Admin},
		func(ctx context.Context, _ *Call, w records.Writer, in ObserverChange) error {
			return in.State.Remove(ctx, w, in.Peer)
		})
)
