package node

import (
	"context"
	"crypto/rand"
	"errors"
	"path/filepath"

	"pyvnode/node/base/settings"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/listen"
	"pyvnode/node/frontend/reach"
	"pyvnode/p2p"
)

// Relay is a standalone relay.
type Relay struct {
	*p2p.Relay
	gateway *reach.Gateway
}

// Close stops the relay.
func (r *Relay) Close() error {
	r.gateway.Close()
	return r.Relay.Close()
}

// StartRelay starts the relay of a data directory, and creates its key on first use. It sets o.Key and
// o.MembersFile. If there is a public address, the relay serves a member's pages there.
func StartRelay(ctx context.Context, data string, o p2p.RelayOptions, address reach.Config) (_ *Relay, err error) {
	dir := filepath.Join(data, RelayDir)
	if o.Key, _, err = identity.Create(dir, rand.Reader); err != nil {
		return nil, err
	}
	if err := listen.CheckFree(ctx, o.Listen, o.Logger); err != nil {
		return nil, err
	}
	o.MembersFile = filepath.Join(dir, RelayMembersFile)
	relayStores.SetAsideDamagedCaches(data, settings.PartLogger(o.Logger, settings.PartNode))
	r := new(Relay)
	if r.Relay, err = p2p.StartRelay(o); err != nil {
		return nil, err
	}
	r.gateway, err = reach.StartGateway(reach.GatewayOptions{
		Config: address,
		Dir:    dir,
		Host:   r.Host(),
		Member: r.IsMember,
		Log:    o.Logger,
	})
	if err != nil {
		return nil, errors.Join(err, r.Relay.Close())
	}
	return r, nil
}
