package reach

import (
	"cmp"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/web"
)

// proxyListen has no fallback port, because the tunnel would keep forwarding to this one.
var proxyListen = "127.0.0.1:" + strconv.Itoa(settings.VotingPort)

// tailnet holds the addresses of Tailscale's private network. Its devices reach the machine even
// while the public tunnel is off.
var tailnet = []netip.Prefix{netip.MustParsePrefix("100.64.0.0/10"), netip.MustParsePrefix("fd7a:115c:a1e0::/48")}

// proxyVisit is the first request from another device through a proxy.
type proxyVisit struct {
	URL string    `json:"url"`
	At  time.Time `json:"at"`
}

// ProxyTarget returns the host and port to which a tunnel or reverse proxy must forward.
func (s *Service) ProxyTarget() string { return cmp.Or(s.o.Listen, proxyListen) }

// Tailscale returns the command that runs Tailscale's command line on a system, as [runtime.GOOS] names it.
// The macOS app does not put it on the path, and on Linux only root may change its settings.
func Tailscale(system string) string {
	switch system {
	case "darwin":
		return "/Applications/Tailscale.app/Contents/MacOS/Tailscale"
	case "windows":
		return "tailscale"
	}
	return "sudo tailscale"
}

// fromProxy replaces the remote address of a request from this machine by that of the proxy's client.
// Only the last hop counts, because the client can supply the earlier ones.
func fromProxy(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		hops := strings.Join(r.Header.Values("X-Forwarded-For"), ",")
		last := hops[strings.LastIndexByte(hops, ',')+1:]
		client, err := netip.ParseAddr(strings.TrimSpace(last))
		proxy, _ := netip.ParseAddrPort(r.RemoteAddr) // the zero address is not trusted

		if err == nil && proxy.Addr().IsLoopback() {
			r = r.WithContext(r.Context())
			r.RemoteAddr = netip.AddrPortFrom(client.Unmap().WithZone(""), 0).String()
		}
		next.ServeHTTP(w, r)
	})
}

// noteProxyVisitLocked reports whether a visitor shows that the proxy is open to members, and
// remembers the first one who does.
func (s *Service) noteProxyVisitLocked(ip netip.Addr) bool {
	url := s.urlLocked()
	switch {
	case inTailnet(ip):
		return false
	case s.state.Visit.URL == url:
		return true
	case web.IsOwnAddress(ip):
		return false
	}

	s.state.Visit = proxyVisit{URL: url, At: time.Now()}
	s.tested = result{} // an earlier failure is out of date
	s.wakeUp()
	return true
}

// proxyProblem replaces advice about routers and DNS records by advice about the tunnel.
func proxyProblem(p health.AddressProblem, target string) *health.AddressProblem {
	switch p.Reason {
	case "port-taken":
		p.Hint = "turn the tunnel off, because it now leads to another program; then stop that program, or set public_listen"
	case "other-site": // a stopped tunnel often answers with an error page of its own
		p.Message = "the tunnel answers, but not with the voting page"
		fallthrough
	case "dns", "port-closed":
		p.Hint = "check the spelling, and that the tunnel is running and forwards to " + target + "; a new name can take some minutes to work"
	}
	return &p
}
