package node

import (
	"context"
	"crypto/rand"
	"path/filepath"

	"pyvnode/p2p"
	"pyvnode/p2p/relay"
)

// RelayDir is the directory, in a data directory, of a standalone relay. The relay has
// its own key, so that it can never be mistaken for the node.
const RelayDir = "relay"

// StartRelay starts the relay of a data directory, and creates its key on first use. It sets o.Key and
// o.MembersFile.
func StartRelay(ctx context.Context, data string, o p2p.RelayOptions) (_ *p2p.Relay, err error) {
	dir := filepath.Join(data, RelayDir)
	if o.Key, _, err = CreateIdentity(dir, rand.Reader); err != nil {
		return nil, err
	}
	if err := checkFree(ctx, o.Listen, o.Logger); err != nil {
		return nil, err
	}
	o.MembersFile = filepath.Join(dir, "members.json")
	return p2p.StartRelay(o)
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
