package p2p

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/client"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/pb"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/proto"
	"github.com/libp2p/go-libp2p/p2p/protocol/holepunch"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/ledger/handover"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/relay"
)

// relays makes this node reachable from behind NAT. It reserves a slot at every party, configured
// peer and relay to which it has a direct connection. Other parties dial it through any of those,
// and libp2p then tries to replace the circuit with a direct connection by hole punching.
//
// libp2p's AutoRelay is not used: it waits until several peers agree on the node's reachability,
// which never happens in a network with one reachable machine.
type relays struct {
	n       *Network
	service *relay.Service // nil if the host does not support circuits; set before start
	wake    chan struct{}

	mu sync.Mutex
	// extra holds the peers that this node stays connected to only in order to use them as relays.
	extra        map[peer.ID]relay.Code
	reservations map[network.Conn]*reservation
}

// reservation is the state of this node's slot at one relay. It ends with the connection.
type reservation struct {
	since     time.Time // when the relay granted the slot; zero if it has not
	renewAt   time.Time
	err       error     // the error of the last attempt
	observers []peer.ID // the observers at the last attempt; a change triggers a renewal
}

func newRelays(n *Network) *relays {
	return &relays{n: n, wake: make(chan struct{}, 1), extra: map[peer.ID]relay.Code{}, reservations: map[network.Conn]*reservation{}}
}

func (r *relays) start() (err error) {
	n := r.n
	if !slices.Contains(n.host.Mux().Protocols(), proto.ProtoIDv2Stop) {
		return nil
	}
	r.service, err = relay.Start(n.host, relay.Options{Member: n.isRelayMember, Token: n.relayToken, Logger: n.log})
	if err != nil {
		return err
	}
	for _, code := range n.o.Relays {
		r.add(code)
	}
	for _, p := range n.o.Peers {
		r.learn(p.Addrs)
	}
	n.running.Go(r.run)
	return nil
}

// relayToken returns the token with which a founder can use this node as its relay, while this node
// is free to join a network.
func (n *Network) relayToken() string {
	if n.o.MayJoin == nil || !n.o.MayJoin() {
		return ""
	}
	return relay.Token(n.o.Key)
}

// add keeps this node connected to a relay from now on.
func (r *relays) add(code relay.Code) {
	r.mu.Lock()
	_, known := r.extra[code.ID]
	if known = known || code.ID == r.n.host.ID() || len(r.extra) >= maxRelays; !known {
		r.extra[code.ID] = code
	}
	r.mu.Unlock()
	if !known {
		r.n.spawn(func() { r.n.keepConnected(code.AddrInfo) })
	}
}

// learn adds the relays through which another node's addresses lead. One party's relay thus becomes
// the whole network's.
func (r *relays) learn(addrs []ma.Multiaddr) {
	for _, a := range addrs {
		if via := relay.Of(a); len(via.Addrs) > 0 && !r.n.known[via.ID] {
			r.add(relay.Code{AddrInfo: via})
		}
	}
}

func (r *relays) has(id peer.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, ok := r.extra[id]
	return ok
}

func (r *relays) run() {
	n := r.n
	connected := &network.NotifyBundle{ConnectedF: func(network.Network, network.Conn) { kick(r.wake) }}
	n.host.Network().Notify(connected)
	defer n.host.Network().StopNotify(connected)
	for {
		for _, id := range n.parties.kept {
			r.learn(n.parties.addrs(id))
		}
		r.renewReservations()
		n.routes.update()
		select {
		case <-time.After(relayPoll):
		case <-r.wake:
			select { // wait for the peer to announce its protocols
			case <-time.After(changeDelay):
			case <-n.ctx.Done():
			}
		case <-n.ctx.Done():
			return
		}
	}
}

func (r *relays) renewReservations() {
	n := r.n
	// libp2p punches only when a circuit opens, and its service starts a few seconds after the first
	// connection. A circuit that came earlier would stay relayed.
	punching := slices.Contains(n.host.Mux().Protocols(), holepunch.Protocol)
	offers := slices.DeleteFunc(n.host.Network().Conns(), func(c network.Conn) bool {
		id, remote := c.RemotePeer(), c.RemoteMultiaddr()
		early := !punching && n.punches && manet.IsPublicAddr(remote) && time.Since(c.Stat().Opened) < punchStartTime
		if early || relay.IsCircuit(remote) {
			return true
		}
		isStranger := !n.isTrusted(id) && !r.has(id)
		return isStranger || !n.speaks(id, proto.ProtoIDv2Hop)
	})
	observers := n.observers()
	r.mu.Lock()
	maps.DeleteFunc(r.reservations, func(c network.Conn, _ *reservation) bool { return c.IsClosed() })
	offers = slices.DeleteFunc(offers, func(c network.Conn) bool {
		if r.reservations[c] == nil {
			r.reservations[c] = new(reservation)
		}
		state := r.reservations[c]
		if time.Now().Before(state.renewAt) && slices.Equal(observers, state.observers) {
			return true
		}
		state.observers = observers
		state.renewAt = time.Now().Add(reserveInterval)
		return false
	})
	r.mu.Unlock()
	for _, c := range offers {
		n.spawn(func() { r.record(c, r.reserve(c.RemotePeer())) })
	}
}

// enrol asks a relay to serve the members of the last network in a chain of handovers.
func (r *relays) enrol(ctx context.Context, id peer.ID, c *handover.Chain) error {
	r.mu.Lock()
	token := r.extra[id].Token
	r.mu.Unlock()
	if token != "" {
		return relay.Enrol(ctx, r.n.host, id, token, c, r.n.observers()...)
	}
	if !r.n.speaks(id, SyncProtocolID) { // a relay that is also a node learns of handovers by itself
		_ = relay.Enrol(ctx, r.n.host, id, "", c) // a relay that does not know the network refuses
	}
	return nil
}

// EnrolSuccessor tells this node's relays about the network that it is about to switch to.
func (n *Network) EnrolSuccessor(ctx context.Context, c *handover.Chain) {
	for _, conn := range n.relays.reservedConns() {
		if err := n.relays.enrol(ctx, conn.RemotePeer(), c); err != nil {
			n.log.Debug("cannot tell a relay about the new parties", "relay", conn.RemotePeer(), "error", err)
		}
	}
}

// reserve enrols this network's members with a relay, and then asks the relay for a slot.
func (r *relays) reserve(id peer.ID) error {
	n := r.n
	ctx, cancel := context.WithTimeout(network.WithNoDial(n.ctx, "connected"), ioTimeout)
	defer cancel()
	enrolErr := r.enrol(ctx, id, cmp.Or(n.o.Chain, handover.NewChain(n.genesis)))
	_, err := client.Reserve(ctx, n.host, peer.AddrInfo{ID: id})
	var refused client.ReservationError
	// If this clock is an hour fast, a granted reservation looks expired and so "malformed".
	if err == nil || (errors.As(err, &refused) && refused.Status == pb.Status_MALFORMED_MESSAGE) {
		return nil
	}
	if enrolErr != nil {
		return enrolErr
	}
	if refused.Status == pb.Status_PERMISSION_DENIED {
		return errors.New("the relay does not serve this node")
	}
	return err
}

func (r *relays) record(c network.Conn, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	state := r.reservations[c]
	switch {
	case state == nil: // the connection has closed
	case err != nil:
		// Another node may be about to enrol this one. Retry less often as the connection ages.
		retry := min(max(time.Since(c.Stat().Opened)/2, relayPoll), reserveInterval)
		*state = reservation{renewAt: time.Now().Add(retry), err: err}
	case state.since.IsZero():
		state.since, state.err = time.Now(), nil
		r.n.redial.notify()
		kick(r.n.parties.wake)
	}
}

// reservedConns returns the connections on which this node holds a reservation, ordered by relay.
func (r *relays) reservedConns() (conns []network.Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for c, state := range r.reservations {
		if !state.since.IsZero() && !c.IsClosed() {
			conns = append(conns, c)
		}
	}
	slices.SortFunc(conns, func(a, b network.Conn) int { return slices.Compare([]byte(a.RemotePeer()), []byte(b.RemotePeer())) })
	return conns
}

// circuitsTo returns addresses that lead to a party through each of this node's relays.
func (r *relays) circuitsTo(party peer.ID) (addrs []ma.Multiaddr) {
	for _, c := range r.reservedConns() {
		if id := c.RemotePeer(); id != party {
			addrs = append(addrs, circuitAddr(nil, id))
		}
	}
	return addrs
}

// circuitAddrs returns the addresses at which strangers reach this node through a relay. A node
// with a public address advertises only its extra relays, so that other parties learn of them.
func (r *relays) circuitAddrs(public bool) (addrs []ma.Multiaddr) {
	conns := r.reservedConns()
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range conns {
		id := c.RemotePeer()
		if code, ok := r.extra[id]; ok {
			addrs = append(addrs, circuitAddr(code.Addrs[0], id))
		} else if listed := r.n.parties.addrs(id); !public && len(listed) > 0 && manet.IsPublicAddr(listed[0]) && !relay.IsCircuit(listed[0]) {
			addrs = append(addrs, circuitAddr(listed[0], id))
		}
	}
	return addrs[:min(len(addrs), advertisedRelays)]
}

func circuitAddr(at ma.Multiaddr, id peer.ID) ma.Multiaddr {
	return slices.Concat(at, ma.StringCast("/p2p/"+id.String()+"/p2p-circuit"))
}

// info describes the extra relays.
func (r *relays) info() (all []netstatus.RelayInfo) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(r.extra)) {
		info := netstatus.RelayInfo{ID: id, Addr: r.extra[id].Addrs[0].String(), LastError: r.n.reach.lastError(id)}
		for c, state := range r.reservations {
			if c.RemotePeer() == id && !c.IsClosed() {
				if info.Ready = info.Ready || !state.since.IsZero(); state.err != nil {
					info.LastError = oneLine(state.err)
				}
			}
		}
		all = append(all, info)
	}
	return all
}
