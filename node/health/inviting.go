package health

import (
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/ledger"
)

// Invitation is what somebody needs to join a network by a node that runs. It holds no secret: the
// genesis document says who may write.
type Invitation struct {
	Name    string      `json:"name"`    // of the network
	Network ledger.Hash `json:"network"` // to be read out, so that the document is the right one
	Address string      `json:"address"` // of the node
	// Nearby says that only this machine can reach the address.
	Nearby bool `json:"nearby,omitempty"`
	// Command joins the network, on the other's machine. A QR code holds it.
	Command string `json:"command"`
}

// Invite returns an invitation with the node's best address, which is its first.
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
