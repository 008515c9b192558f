package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"syscall"

	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/node/settings"
)

// ListenError says that a node cannot listen where a setting says.
type ListenError struct {
	Setting string // its name
	Err     error
}

func (e *ListenError) Error() string { return e.Err.Error() }

// Unwrap returns why.
func (e *ListenError) Unwrap() error { return e.Err }

// listening makes an error that says why nothing listens one that names the setting; others it
// leaves as they are.
func listening(setting string, err error) error {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "listen" || addressInUse(err) {
		return &ListenError{setting, err}
	}
	return err
}

// givingWay calls listen, which listens where a setting says, and names the setting if that fails.
// Where nobody asked for the address and another program has it, it moves away and listens again.
func (r *Running) givingWay(setting string, listen func() error, move func()) error {
	err := listening(setting, listen())
	if !slices.Contains(r.o.GiveWay, setting) || !addressInUse(err) {
		return err
	}
	r.log.Warn("another program listens on the default port; this node takes any free one", "setting", setting, "error", err)
	move()
	return listening(setting, listen())
}

func addressInUse(err error) bool {
	return errors.Is(err, syscall.EADDRINUSE) || err != nil && strings.Contains(err.Error(), "address already in use") // libp2p does not wrap it
}

// anyPort returns HOST:PORT with any free port.
func anyPort(address string) string {
	host, _, _ := net.SplitHostPort(address) // a default
	return net.JoinHostPort(host, "0")
}

// anyPorts returns multiaddrs with any free ports.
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

// checkFree refuses addresses on which another program listens. libp2p would share the port of
// another libp2p program, and each would get some of the other's connections, or be content with
// half of the addresses.
func checkFree(ctx context.Context, addrs []string) error {
	var lc net.ListenConfig
	for _, text := range addrs {
		addr, err := multiaddr.NewMultiaddr(text)
		if err != nil {
			return fmt.Errorf("listen on %q: %w", text, err)
		}
		kind, host, err := manet.DialArgs(addr)
		if err != nil {
			continue // nothing that the system's listeners know: libp2p decides
		}
		var probe io.Closer
		if strings.HasPrefix(kind, "udp") {
			probe, err = lc.ListenPacket(ctx, kind, host)
		} else {
			probe, err = lc.Listen(ctx, kind, host)
		}
		if err != nil {
			return &ListenError{settings.Listen, fmt.Errorf("listen on %s: %w", text, err)}
		}
		if err := probe.Close(); err != nil {
			return err
		}
	}
	return nil
}
