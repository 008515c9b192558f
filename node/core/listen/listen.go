// Package listen chooses the ports of a node's servers. A default port that another program has taken
// is replaced by a free one, and a node that restarts itself keeps its ports.
//
// This package is internal to pyvnode, and can change with every release.
package listen

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/ledger/oserror"
	"pyvnode/node/base/settings"
)

// Error reports that a node cannot listen on a configured address.
type Error struct {
	Setting string // the setting's name
	Err     error
}

func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e *Error) Unwrap() error { return e.Err }

// WrapError wraps a listen failure in a [*Error] for setting. It returns other errors
// unchanged.
func WrapError(setting string, err error) error {
	var op *net.OpError
	if (errors.As(err, &op) && op.Op == "listen") || oserror.IsAddressInUse(err) {
		return &Error{setting, err}
	}
	return err
}

// Ports remembers where a node's servers listen. It is not safe for concurrent use.
type Ports struct {
	defaults []string            // the settings that may fall back to a free port
	moved    map[listener]string // the addresses used instead
	log      *slog.Logger
}

// listener identifies a server by its setting and its configured address.
type listener struct{ setting, address string }

// NewPorts returns the ports of a node that has left some settings at their defaults. before are its
// ports before a restart, or nil.
func NewPorts(defaults []string, before *Ports, log *slog.Logger) *Ports {
	p := &Ports{defaults: defaults, moved: map[listener]string{}, log: log}
	if before != nil {
		p.moved = before.moved
	}
	return p
}

// TCP calls listen with a HOST:PORT address, or its fallback. After a restart, a server that fell back
// stays where it was: the default port may be free only because its owner is restarting too, as all
// nodes do when the parties change.
func (p *Ports) TCP(setting, address string, listen func(address string) (net.Addr, error)) error {
	key := listener{setting, address}
	if before, ok := p.moved[key]; ok && slices.Contains(p.defaults, setting) {
		address = before
	}

	try := func() error {
		at, err := listen(address)
		if err == nil && address != key.address {
			p.moved[key] = at.String()
		}
		return err
	}
	return p.withFallback(setting, try, func() { address = anyPort(address) })
}

// Multiaddrs returns the addresses on which libp2p can listen: addrs, or their fallbacks.
func (p *Ports) Multiaddrs(ctx context.Context, addrs []string) ([]string, error) {
	try := func() error { return CheckFree(ctx, addrs, p.log) }
	err := p.withFallback(settings.Listen, try, func() { addrs = AnyPorts(addrs) })
	return addrs, err
}

// withFallback calls listen. If the address is a default and is in use, it calls move to pick
// a free port and tries again.
func (p *Ports) withFallback(setting string, listen func() error, move func()) error {
	err := WrapError(setting, listen())
	if !slices.Contains(p.defaults, setting) || !oserror.IsAddressInUse(err) {
		return err
	}
	p.log.Warn("another program listens on the default port; this node takes any free one", "setting", setting, "error", err)
	move()
	return WrapError(setting, listen())
}

// anyPort replaces the port in HOST:PORT with 0.
func anyPort(address string) string {
	host, _, _ := net.SplitHostPort(address) // a default address, known to be valid
	return net.JoinHostPort(host, "0")
}

// AnyPorts replaces the ports in multiaddrs with 0.
func AnyPorts(addrs []string) []string {
	moved := slices.Clone(addrs)
	for i, text := range moved {
		parts := strings.Split(text, "/")
		for j := range parts[1:] {
			if parts[j] == "tcp" || parts[j] == "udp" {
				parts[j+1] = "0"
			}
		}
		moved[i] = strings.Join(parts, "/")
	}
	return moved
}

// SamePorts replaces port 0 in listen with the ports that h actually uses.
func SamePorts(listen []string, h host.Host) []string {
	fixed := slices.Clone(listen)
	for i, text := range AnyPorts(listen) {
		if text != listen[i] {
			continue
		}
		for _, addr := range h.Network().ListenAddresses() {
			if slices.Equal(AnyPorts([]string{addr.String()}), []string{text}) {
				fixed[i] = addr.String()
			}
		}
	}
	return fixed
}

// CheckFree rejects addresses on which another program listens. libp2p would share the port with
// another libp2p program, or silently use only some of the addresses.
//
// A machine may lack UDP or IPv6 altogether. That is logged and tolerated if another address works.
func CheckFree(ctx context.Context, addrs []string, log *slog.Logger) error {
	var unavailable []error
	for _, text := range addrs {
		addr, err := multiaddr.NewMultiaddr(text)
		if err != nil {
			return fmt.Errorf("listen on %q: %w", text, err)
		}
		kind, host, err := manet.DialArgs(addr)
		if err != nil {
			continue // not a system transport, so libp2p decides
		}
		if err = tryListen(ctx, kind, host); err == nil {
			continue
		}
		optional := strings.HasPrefix(kind, "udp") || (kind == "tcp6" && manet.IsIPUnspecified(addr))
		err = &Error{settings.Listen, fmt.Errorf("listen on %s: %w", text, err)}
		if unavailable = append(unavailable, err); !optional || oserror.IsAddressInUse(err) || len(unavailable) == len(addrs) {
			return err
		}
	}
	for _, err := range unavailable {
		log.Warn("continuing without an address", "error", err)
	}
	return nil
}

func tryListen(ctx context.Context, kind, host string) (err error) {
	var lc net.ListenConfig
	var probe io.Closer
	if strings.HasPrefix(kind, "udp") {
		probe, err = lc.ListenPacket(ctx, kind, host)
	} else {
		probe, err = lc.Listen(ctx, kind, host)
	}
	if err != nil {
		return err
	}
	return probe.Close()
}
