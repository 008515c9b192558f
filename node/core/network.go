package core

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/listen"
	"pyvnode/node/core/tlog/cosign"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/relay"
	"pyvnode/p2p/tunnel"
)

// Network is the part of [p2p.Network] that a running node uses.
type Network interface {
	Submit(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error)
	MaySign() error
	HurryCosigners(at store.Ref)
	AwaitedEntries(ledger.Origin) (entries uint64, known bool)
	HurrySignal() <-chan struct{}
	ConfirmOnlyCopy() error
	AllPartiesVouch(since time.Time) bool
	Overview() netstatus.Overview
	Peers() []netstatus.PeerInfo
	OtherNetworks() map[peer.ID]netstatus.NetworkReport
	DeliverableLedger() *store.Held
	FrontierReports() map[peer.ID]p2p.FrontierReport
	Links() []netstatus.LinkInfo
	Host() host.Host
	Tunnel() *tunnel.Tunnel
	CompareWithAll()
	TunnelGateway(party peer.ID) peer.ID
	DialReached(id, other peer.ID) bool
	AddPeers(peers []peer.AddrInfo)
	EnrolSuccessor(context.Context, *handover.Chain)
	Supports(party ledger.Origin, name protocol.ID) (supports, known bool)
	Close() error
}

func join(ctx context.Context, o p2p.Options) (Network, error) {
	n, err := p2p.New(ctx, o)
	if err != nil {
		return nil, err // a nil *p2p.Network would make a non-nil interface
	}
	return n, nil
}

// Tunnel returns the [tunnel.Tunnel], which accepts the peers that connect through the public address.
func (n *Node) Tunnel() *tunnel.Tunnel { return n.net.Tunnel() }

func (n *Node) joinNetwork(ctx context.Context) (err error) {
	if n.o.Alone && n.ledger.FormerSize == 0 && n.ledger.Rival == nil {
		n.storePause("")
	}
	o := n.networkOptions(ctx)
	if o.Listen, err = n.o.Ports.Multiaddrs(ctx, o.Listen); err != nil {
		return err
	}
	if err := checkAlone(ctx, n.own.PeerID(), slices.Concat(n.o.Network.Peers, n.o.Network.Links)); err != nil {
		return err
	}

	n.listened = o.Listen
	if n.net, err = n.o.Join(ctx, o); err != nil {
		return listen.WrapError(settings.Listen, fmt.Errorf("join the network: %w", err))
	}
	return nil
}

// networkOptions returns the options for the peer-to-peer layer.
func (n *Node) networkOptions(ctx context.Context) p2p.Options {
	o := n.o.Network
	o.Store = n.ledger.Store()
	o.Key = n.key
	o.Logger = settings.PartLogger(n.o.Logger, settings.PartP2P)
	o.Metrics = n.o.Metrics.Registerer()
	o.PeersFile = filepath.Join(n.o.Data, datadir.RememberedFile)
	o.BacklogFile = filepath.Join(n.o.Data, health.BacklogFile)

	o.Alone = n.o.Alone
	o.LatePause = n.safeguards.latePauses() // first, so that no answer falls between the two
	o.Paused = datadir.Pause(n.o.Data)
	o.PauseChanged = n.storePause
	o.FormerSize = n.ledger.FormerSize
	o.LastRollback = func() time.Time { return n.safeguards.state().LastRollback(n.started) }
	o.LogShared = n.markShared
	o.Contradicted = n.storeRival
	o.Rival = n.ledger.Rival
	o.SetAside = n.safeguards.state().AwaitsRival()
	o.Replaced = n.restartWithoutReplaced
	if netstatus.MayLackOwnEntries(o.Paused) {
		o.Cosigned = cosign.CosignedByOthers(ctx, o.Store, checkpointFiles(n.o.Data).Kept, n.own)
	}

	o.Readers = n.access.ReadingPeers
	o.Suspended = n.access.isSuspended

	o.MayJoin = n.Vacant
	o.Chain = n.parties.chain
	o.Earlier = n.parties.earlierNetworks()
	o.OtherNetwork = n.parties.otherNetwork
	n.followReplacedKeys(&o)

	isOwn := func(p peer.AddrInfo) bool { return p.ID == n.own.PeerID() } // all nodes may share one list
	o.Peers = slices.DeleteFunc(slices.Clone(o.Peers), isOwn)
	o.Links = slices.DeleteFunc(slices.Clone(o.Links), isOwn)
	return o
}

// AddPeers connects the node to more peers.
func (n *Node) AddPeers(peers []peer.AddrInfo) { n.net.AddPeers(peers) }

// Links returns the state of the configured links.
func (n *Node) Links() []netstatus.LinkInfo { return n.net.Links() }

// ListenAddrs returns the listen addresses with the ports in use, so that a restart can keep them.
func (n *Node) ListenAddrs() []string { return listen.SamePorts(n.listened, n.net.Host()) }

// RelayCode returns the code with which a founder can use this node as its relay. It is empty once
// the node has a network, and if it has no direct address.
func (n *Node) RelayCode() string {
	key, err := identity.Read(n.o.Data)
	addrs := n.net.Overview().Listen
	if err != nil || !n.Vacant() || len(addrs) == 0 {
		return ""
	}
	code := addrs[0] + "#" + relay.Token(key)
	if _, err := relay.ParseCode(code); err != nil {
		return ""
	}
	return code
}

// neighbours returns the connected peers that support a protocol, parties first.
func (n *Node) neighbours(name protocol.ID) []peer.ID {
	var named, others []peer.ID
	for _, id := range n.net.Host().Network().Peers() {
		if !n.speaks(id, name) {
			continue
		}
		if o, err := ledger.ParseOrigin(id.String()); err == nil && n.ledger.Genesis().Names(o) {
			named = append(named, id)
		} else {
			others = append(others, id)
		}
	}
	return append(named, others...)
}

func (n *Node) speaks(id peer.ID, name protocol.ID) bool {
	supported, _ := n.net.Host().Peerstore().SupportsProtocols(id, name) // an unknown peer supports none
	return len(supported) > 0
}
