package p2p

import (
	"crypto/ed25519"
	"errors"
	"log/slog"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"pyvnode/ledger"
	"pyvnode/p2p/relay"
)

// RelayOptions configure [StartRelay].
type RelayOptions struct {
	Key              ed25519.PrivateKey
	Listen, Announce []string        // as in [Options]
	Genesis          *ledger.Genesis // names members in advance; may be nil
	MembersFile      string          // see [relay.Options.File]
	Logger           *slog.Logger
}

// Relay is a relay that is not a node: it has no ledger and no vote.
type Relay struct {
	host      host.Host
	service   *relay.Service
	announced []ma.Multiaddr
	token     string
}

// StartRelay returns once the relay is listening.
func StartRelay(o RelayOptions) (*Relay, error) {
	announced, err := parseAddrs(o.Announce)
	if err != nil {
		return nil, err
	}
	h, _, err := newHost(&Options{Key: o.Key, Listen: o.Listen, Announce: o.Announce, VisitorLimits: relayVisitorLimits}, relay.MaxMembers, nil)
	if err != nil {
		return nil, err
	}
	r := &Relay{host: h, announced: announced, token: relay.Token(o.Key)}
	r.service, err = relay.Start(h, relay.Options{
		Genesis: o.Genesis,
		Token:   func() string { return r.token },
		File:    o.MembersFile, Logger: o.Logger,
	})
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return r, nil
}

// Addrs returns the relay's addresses, best first, each ending in its peer ID.
func (r *Relay) Addrs() []string {
	return withID(directAddrs(r.host, r.announced, machineIPs()), r.host.ID())
}

// Code returns the text that lets a node use this relay for its network.
func (r *Relay) Code() string { return r.Addrs()[0] + "#" + r.token }

// Host returns the relay's libp2p host.
func (r *Relay) Host() host.Host { return r.host }

// IsMember reports whether the relay serves a node.
func (r *Relay) IsMember(id peer.ID) bool { return r.service.IsMember(id) }

// Close stops the relay.
func (r *Relay) Close() error { return errors.Join(r.service.Close(), r.host.Close()) }
