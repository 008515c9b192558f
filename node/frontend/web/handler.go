package web

import (
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	"pyvnode/node/base/problem"
)

// NewHTTPServer returns a server with the timeouts and limits of all sites. Serve it on a listener
// from [LimitConnections].
func NewHTTPServer(h http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           h,
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       readTimeout,
		WriteTimeout:      writeTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeader,
		HTTP2:             &http.HTTP2Config{MaxConcurrentStreams: maxQueries},
		ConnContext:       withConnection,
		ErrorLog:          problem.HTTPErrorLog(log),
	}
}

// LimitConnections returns a listener that evicts idle connections when there are too many. If
// extra is not nil, it returns how many are allowed beyond the usual limit.
func LimitConnections(l net.Listener, extra func() int) net.Listener {
	return &connections{Listener: l, extra: extra, ordinary: newPool(), polling: newPool()}
}

// HostName returns the lower-case name or IP address in a Host header, without the port.
func HostName(host string) string {
	if h, _, err := net.SplitHostPort(host); err == nil {
		host = h
	}
	return strings.ToLower(strings.TrimSuffix(strings.Trim(host, "[]"), "."))
}

// IsLocalhost reports whether a name means loopback to every browser (RFC 6761 §6.3).
func IsLocalhost(name string) bool {
	return name == "localhost" || strings.HasSuffix(name, ".localhost")
}

// visitedHost returns the host by which the visitor came.
func (x *Exchange) visitedHost() string {
	if name := HostName(x.Host); !IsLocalhost(name) {
		return name
	}
	return "localhost"
}

// LinkTo adapts the URL of another site of this node to the visitor. A site that listens on all
// addresses calls itself localhost, so it gets the host by which the visitor came. A site that
// listens only on loopback is of no use to other machines, and the result is then empty.
func (x *Exchange) LinkTo(site string) string {
	u, err := url.Parse(site)
	if err != nil {
		return ""
	}
	loopback := func(name string) bool {
		ip, err := netip.ParseAddr(name)
		return name == "localhost" || (err == nil && ip.IsLoopback())
	}
	switch visited := x.visitedHost(); {
	case u.Hostname() == "localhost":
		u.Host = strings.TrimSuffix(net.JoinHostPort(visited, u.Port()), ":")
	case loopback(u.Hostname()) && !loopback(visited):
		return ""
	}
	return u.String()
}
