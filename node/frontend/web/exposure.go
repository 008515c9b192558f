package web

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"

	"pyvnode/node/base/access/users"
)

// exposed reports whether the settings let other machines reach this server, directly or through a
// proxy.
func (s *Server) exposed() bool {
	if s.listener == nil { // it is served through another listener
		return true
	}
	at, ok := s.listener.Addr().(*net.TCPAddr)
	return !ok || !at.IP.IsLoopback() || len(s.o.Proxies) > 0 || s.o.URL != nil || s.o.Base != ""
}

// proxyHeaders are the beginnings of the names of headers that proxies and tunnels add.
var proxyHeaders = []string{
	"Forwarded", "Via", "X-Forwarded-", "X-Real-Ip", "X-Original-", "X-Client-Ip", "True-Client-Ip", "Cf-", "Cdn-Loop", "Tailscale-",
}

// Local reports whether the request comes from a browser on this machine, to a server that is not
// exposed. Only then is a password enough to log in.
//
// The request is examined too, because a proxy on this machine may have been set up without telling
// the node. A client behind a proxy can add headers, but cannot remove those that the proxy adds.
func (x *Exchange) Local() bool {
	if x.server.exposed() || !remoteAddress(x.Request).IsLoopback() || !isLoopbackHost(x.Host) {
		return false
	}
	if !x.ProtoAtLeast(1, 1) { // no browser uses HTTP/1.0, but proxies do
		return false
	}
	for name := range x.Header {
		if slices.ContainsFunc(proxyHeaders, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			return false
		}
	}
	return true
}

// isLoopbackHost reports whether a Host header means this machine to every browser.
func isLoopbackHost(host string) bool {
	name := HostName(host)
	addr, err := netip.ParseAddr(name)
	return (err == nil && addr.Unmap().IsLoopback()) || IsLocalhost(name)
}

// mayEnter returns an error if the user cannot have a session, on a local or an exposed console.
func mayEnter(u users.User, local bool) error {
	if local {
		return u.MayEnterLocally()
	}
	return u.MayEnter()
}

// warnOfLockedOut logs the users who cannot log in because the console has become exposed.
func (s *Server) warnOfLockedOut(ctx context.Context) error {
	if s.site.Public || !s.exposed() {
		return nil
	}
	all, err := s.o.Users.Users(ctx)
	for _, u := range all {
		if u.MayEnter() != nil && u.MayEnterLocally() == nil {
			s.o.Log.Warn("other machines can reach the console, so this user cannot log in until they are enrolled in a second factor", "user", u.Name)
		}
	}
	return err
}
