package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"

	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/ledger/oserror"
	"pyvnode/node/settings"
)

// ListenError reports that a node cannot listen on a configured address.
type ListenError struct {
	Setting string // the setting's name
	Err     error
}

func (e *ListenError) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e *ListenError) Unwrap() error { return e.Err }

// wrapListenError wraps a listen failure in a [*ListenError] for setting. It returns other errors
// unchanged.
func wrapListenError(setting string, err error) error {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "listen" || oserror.IsAddressInUse(err) {
		return &ListenError{setting, err}
	}
	return err
}

// listenWithFallback calls listen. If the address is a default and is in use, it calls move to pick
// a free port and tries again.
func (r *Running) listenWithFallback(setting string, listen func() error, move func()) error {
	err := wrapListenError(setting, listen())
	if !slices.Contains(r.o.FallbackPorts, setting) || !oserror.IsAddressInUse(err) {
		return err
	}
	r.log.Warn("another program listens on the default port; this node takes any free one", "setting", setting, "error", err)
	move()
	return wrapListenError(setting, listen())
}

// listener identifies a server by its setting and its configured address.
type listener struct{ setting, address string }

// listenTCP is [Running.listenWithFallback] for a HOST:PORT address. After [Running.Again], a server
// that fell back stays where it was: the default port may be free only because its owner is
// restarting too, as all nodes do when the parties change.
func (r *Running) listenTCP(setting, address string, listen func(address string) (net.Addr, error)) error {
	key := listener{setting, address}
	if before, ok := r.o.fallbacks[key]; ok && slices.Contains(r.o.FallbackPorts, setting) {
		address = before
	}
	return r.listenWithFallback(setting, func() error {
		at, err := listen(address)
		if err == nil && address != key.address {
			if r.o.fallbacks == nil {
				r.o.fallbacks = map[listener]string{}
			}
			r.o.fallbacks[key] = at.String()
		}
		return err
	}, func() { address = anyPort(address) })
}

// anyPort replaces the port in HOST:PORT with 0.
func anyPort(address string) string {
	host, _, _ := net.SplitHostPort(address) // a default address, known to be valid
	return net.JoinHostPort(host, "0")
}

// anyPorts replaces the ports in multiaddrs with 0.
func anyPorts(addrs []string) []string {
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

// checkFree rejects addresses on which another program listens. libp2p would share the port with
// another libp2p program, or silently use only some of the addresses.
//
// A machine may lack UDP or IPv6 altogether. That is logged and tolerated if another address works.
func checkFree(ctx context.Context, addrs []string, log *slog.Logger) error {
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
		optional := strings.HasPrefix(kind, "udp") || kind == "tcp6" && manet.IsIPUnspecified(addr)
		err = &ListenError{settings.Listen, fmt.Errorf("listen on %s: %w", text, err)}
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
