package web

import (
	"net"
	"net/netip"
	"strings"
)

// answersToHost reports whether a Host header names this server. This prevents DNS rebinding, in
// which another site points its own name at this address.
func (s *Server) answersToHost(host string) bool {
	name := HostName(host)
	if s.listener == nil || IsLocalhost(name) {
		return true
	}
	if addr, err := netip.ParseAddr(name); err == nil {
		addr = addr.Unmap()
		if addr.IsLoopback() {
			return true
		}
		// Rebinding needs a name, so IP addresses are safe.
		if s.listensOn(addr) {
			return true
		}
	}
	if s.o.URL != nil && strings.EqualFold(name, s.o.URL.Hostname()) {
		return true
	}
	for _, known := range s.o.Hosts {
		if strings.EqualFold(name, strings.Trim(known, "[]")) {
			return true
		}
	}
	return false
}

// listensOn reports whether the listener is bound to an address, or to all of this machine's addresses
// including that one.
func (s *Server) listensOn(addr netip.Addr) bool {
	bound, err := netip.ParseAddrPort(s.listener.Addr().String())
	if err != nil {
		return false
	}
	return bound.Addr().Unmap() == addr || (bound.Addr().IsUnspecified() && IsOwnAddress(addr))
}

// IsOwnAddress reports whether an address is one of this machine.
func IsOwnAddress(addr netip.Addr) bool {
	all, err := net.InterfaceAddrs()
	if err != nil {
		return false
	}
	for _, a := range all {
		if p, err := netip.ParsePrefix(a.String()); err == nil && p.Addr().Unmap() == addr {
			return true
		}
	}
	return false
}
