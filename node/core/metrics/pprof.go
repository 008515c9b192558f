package metrics

import (
	"net/http"
	"net/http/pprof"
	"net/netip"
	"net/url"
)

// EnableProfiles serves Go's profiles at /debug/pprof/. It leaves out the command line, which can
// contain secrets such as a relay's code.
func (m *Server) EnableProfiles() {
	m.mux.Handle("GET /debug/pprof/", loopbackOnly(pprof.Index))
	m.mux.Handle("GET /debug/pprof/profile", loopbackOnly(pprof.Profile))
	m.mux.Handle("GET /debug/pprof/trace", loopbackOnly(pprof.Trace))
}

// loopbackOnly refuses requests from other machines. It also checks the Host header, because a web
// page could otherwise read profiles through DNS rebinding.
func loopbackOnly(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !isLoopback(r.RemoteAddr) || !isLoopback(r.Host) {
			http.Error(w, "profiles are served only on loopback", http.StatusForbidden)
			return
		}
		next(w, r)
	}
}

func isLoopback(hostPort string) bool {
	host := (&url.URL{Host: hostPort}).Hostname()
	addr, err := netip.ParseAddr(host)
	return host == "localhost" || (err == nil && addr.IsLoopback())
}
