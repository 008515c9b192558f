package node

import (
	"context"
	"crypto/rand"
	"errors"
	"path/filepath"

	"pyvnode/node/reach"
	"pyvnode/node/settings"
	"pyvnode/p2p"
	"pyvnode/p2p/relay"
)

// RelayDir is the directory, in a data directory, of a standalone relay. The relay has
// its own key, so that it can never be mistaken for the node.
const RelayDir = "relay"

const relayMembersFile = "members.json"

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
	if o.Key, _, err = CreateIdentity(dir, rand.Reader); err != nil {
		return nil, err
	}
	if err := checkFree(ctx, o.Listen, o.Logger); err != nil {
		return nil, err
	}
	o.MembersFile = filepath.Join(dir, relayMembersFile)
	setAsideDamagedCaches(data, true, settings.PartLogger(o.Logger, settings.PartNode))
	r := new(Relay)
	if r.Relay, err = p2p.StartRelay(o); err != nil {
		return nil, err
	}
	r.gateway, err = reach.StartGateway(reach.GatewayOptions{Config: address, Dir: dir, Host: r.Host(), Member: r.IsMember, Log: o.Logger})
	if err != nil {
		return nil, errors.Join(err, r.Relay.Close())
	}
	return r, nil
}

// relayCode returns the code with which a founder can use this node as its relay. It is empty once
// the node has a network, and if it has no direct address.
func (r *Running) relayCode() string {
	key, err := ReadIdentity(r.o.Data)
	addrs := r.net.Overview().Listen
	if err != nil || !r.vacant() || len(addrs) == 0 {
		return ""
	}
	code := addrs[0] + "#" + relay.Token(key)
	if _, err := relay.ParseCode(code); err != nil {
		return ""
	}
	return code
}
