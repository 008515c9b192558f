package health

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/ledger"
	"pyvnode/p2p/tunnel"
)

// Invitation has the details needed to join a network through a running node. It contains no
// secret: the genesis document determines who may write.
type Invitation struct {
	Name        string      `json:"name"`        // the network's name
	Network     ledger.Hash `json:"network"`     // hash of the genesis document, to verify out of band
	Fingerprint ledger.Hash `json:"fingerprint"` // see [Status]
	Address     string      `json:"address"`     // the node's multiaddr
	// Nearby means that only this machine can reach the address.
	Nearby bool `json:"nearby,omitempty"`
	// Command is the command line that joins the network, also shown as a QR code.
	Command string `json:"command"`
}

// Invite returns an invitation with the node's first address, which is its best.
func (s *Status) Invite() Invitation {
	if len(s.Listen) == 0 {
		return s.invitationTo("")
	}
	return s.invitationTo(s.Listen[0])
}

// InviteObserver is like [Status.Invite], but falls back on the public address if the node has no open
// port. That address lets a stranger follow the ledger, and nothing else.
func (s *Status) InviteObserver() Invitation {
	if tunnel := s.TunnelAddr(); tunnel != "" && s.Invite().Nearby {
		return s.invitationTo(tunnel)
	}
	return s.Invite()
}

func (s *Status) invitationTo(address string) Invitation {
	return Invitation{
		Name:        s.Name,
		Network:     s.Network,
		Fingerprint: s.Fingerprint,
		Address:     address,
		Nearby:      address != "" && isLoopback(address),
		Command:     "pyvnode network join --from " + address + " --network " + cmp.Or(s.Fingerprint, s.Network).String(),
	}
}

// TunnelAddr returns the multiaddr at which other nodes reach this one through its public address, or
// "" if the node does not serve such an address itself.
func (s *Status) TunnelAddr() string {
	if s.Address == nil || !slices.Contains([]AddressKind{AddressLAN, AddressOwn, AddressProxy}, s.Address.Kind) {
		return ""
	}
	u, err := url.Parse(s.Address.URL)
	if err != nil || u.Host == "" {
		return ""
	}
	return tunnel.Addr(u, s.ID)
}

// PeerListAddrs returns the addresses for a peer list: those of the node, and of its dialable peers.
// Loopback addresses are left out if the node has a port that other machines can reach. They are kept
// if the node is reachable only through its public address.
func (s *Status) PeerListAddrs(peers []Peer) []string {
	addrs := append([]string{}, s.Listen...)
	if tunnel := s.TunnelAddr(); tunnel != "" && s.Invite().Nearby {
		addrs = slices.Insert(addrs, 0, tunnel) // "peers" shows the first address of a peer that is offline
	} else if tunnel != "" {
		addrs = append(addrs, tunnel)
	}
	for _, p := range peers {
		if p.Listen != "" && p.Network.IsZero() {
			addrs = append(addrs, p.Listen+"/p2p/"+p.ID.String())
		}
	}

	if s.Invite().Nearby {
		return addrs
	}
	return slices.DeleteFunc(addrs, isLoopback)
}

// isLoopback reports whether a multiaddr is of no use to other machines.
func isLoopback(text string) bool {
	addr, err := multiaddr.NewMultiaddr(text)
	return err != nil || manet.IsIPLoopback(addr)
}
