package core

import (
	"context"
	"net"

	"pyvnode/legacy"
	"pyvnode/legacy/replicate"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/original"
)

// ServeOriginals starts the server for the original protocol, and replicates to the original servers
// that administrators have named, with the given login. Call it at most once, before the node's status
// is first read. The accounts must stay open until the node is closed.
func (n *Node) ServeOriginals(ctx context.Context, server legacy.Options, accounts *users.Accounts, login original.Login) error {
	server.Vacant = n.Vacant
	return n.o.Ports.TCP(settings.LegacyListen, server.Address, func(address string) (_ net.Addr, err error) {
		server.Address = address
		n.originals, err = original.Start(ctx, original.Options{
			Data:     n.o.Data,
			Server:   server,
			Commands: n.o.Commands,
			Login:    login,
			Reader:   n.host.Reader,
			Writer:   n.host.Writer,
			Users:    accounts,
			Journal:  n.journal,
			Log:      settings.PartLogger(n.o.Logger, settings.PartLegacy),
		})
		if err != nil {
			return nil, err
		}
		return n.originals.Addr(), nil
	})
}

// Originals returns the server for the original protocol, or nil.
func (n *Node) Originals() *original.Server { return n.originals }

// Replication returns the replication status of the configured original servers.
func (n *Node) Replication(ctx context.Context) ([]replicate.HostInfo, error) {
	if n.originals == nil {
		return []replicate.HostInfo{}, nil
	}
	return n.originals.Replication(ctx)
}
