package health

import (
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/ledger"
)

// Invitation has the details needed to join a network through a running node. It contains no
// secret: the genesis document determines who may write.
type Invitation struct {
	Name    string      `json:"name"`    // the network's name
	Network ledger.Hash `json:"network"` // hash of the genesis document, to verify out of band
	Address string      `json:"address"` // the node's multiaddr
	// Nearby means that only this machine can reach the address.
	Nearby bool `json:"nearby,omitempty"`
	// Command is the command line that joins the network, also shown as a QR code.
	Command string `json:"command"`
}

// Invite returns an invitation with the node's first address, which is its best.
func (s *Status) Invite() Invitation {
	i := Invitation{Name: s.Name, Network: s.Network}
	if len(s.Listen) > 0 {
		i.Address = s.Listen[0]
		addr, err := multiaddr.NewMultiaddr(i.Address)
		i.Nearby = err != nil || manet.IsIPLoopback(addr)
	}
	i.Command = "pyvnode network join --from " + i.Address + " --network " + i.Network.String()
	return i
}
