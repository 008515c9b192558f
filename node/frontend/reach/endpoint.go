package reach

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/mholt/acmez/v3"

	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/web"
)

const (
	// lanPorts is the number of consecutive ports that are tried on the local network. Unlike a
	// random port, the choice is the same after a restart, so printed cards keep working.
	lanPorts = 10
	// shutdownTime is how long requests may take to finish when a listener closes.
	shutdownTime = 5 * time.Second
)

// endpoint serves HTTP or HTTPS on one listener.
type endpoint struct {
	listener net.Listener
	extra    func() int // see Config.ExtraConnections
	http     *http.Server
	acme     *certificates                                        // nil unless the certificate comes from ACME
	files    func(*tls.ClientHelloInfo) (*tls.Certificate, error) // nil unless it comes from files
	redirect *endpoint                                            // for plain HTTP; may be nil
	stop     context.CancelFunc
	running  sync.WaitGroup
}

// listenAddresses returns the addresses to try for a, in order.
func (c *Config) listenAddresses(a settings.Address) (all []string) {
	switch {
	case c.Listen != "":
		return []string{c.Listen}
	case a.LAN:
		for i := range lanPorts {
			all = append(all, "0.0.0.0:"+strconv.Itoa(settings.VotingPort+i))
		}
		return all
	case a.Proxy || c.TLS == settings.TLSByProxy:
		return []string{proxyListen}
	}
	host := a.URL.Hostname()
	if ip, err := netip.ParseAddr(host); err != nil || !ip.IsLoopback() {
		host = ""
	}
	return []string{net.JoinHostPort(host, portOf(a.URL))}
}

// open starts serving h for an address of this machine. Certificates are kept below dir.
func (c *Config) open(a settings.Address, dir string, h http.Handler, log *slog.Logger) (*endpoint, *health.AddressProblem) {
	l, failure := listenFirst(c.listenAddresses(a))
	if failure != nil {
		return nil, failure
	}
	if c.Tunnel != nil {
		h = c.Tunnel.Handler(h, func(r *http.Request) netip.Addr { return web.ClientAddress(r, c.Proxies) })
	}
	if a.Proxy {
		h = fromProxy(h)
	}
	e := &endpoint{listener: l, extra: c.ExtraConnections, http: web.NewHTTPServer(c.checkHost(a, h), log)}
	switch {
	case a.LAN || a.Proxy || a.URL.Scheme == "http" || c.TLS == settings.TLSByProxy:
	case c.TLS == settings.TLSByFiles:
		var err error
		if e.files, err = web.LoadCertificate(c.Cert, c.Key, log); err != nil {
			_ = l.Close()
			return nil, explain("certificate", "check the files in web_tls_cert and web_tls_key", err, "the certificate cannot be read")
		}
		e.http.TLSConfig = &tls.Config{GetCertificate: e.files, MinVersion: tls.VersionTLS12}
	default:
		// The programs that renew certificate files often need port 80, so only this case takes it.
		e.redirect = c.openRedirect(a.URL, e.addr(), log)
		e.acme = newCertificates(c, dir, a.URL, e.addr(), log)
		e.http.TLSConfig = &tls.Config{
			GetCertificate: e.acme.get, MinVersion: tls.VersionTLS12,
			NextProtos: []string{"h2", "http/1.1", acmez.ACMETLS1Protocol},
		}
	}
	if c.Tunnel != nil {
		e.http.ConnState = web.ReleaseHijacked
		e.http.RegisterOnShutdown(c.Tunnel.Disconnect)
	}
	e.serve(log)
	return e, nil
}

func listenFirst(addresses []string) (l net.Listener, _ *health.AddressProblem) {
	var err error
	for _, at := range addresses {
		if l, err = new(net.ListenConfig).Listen(context.Background(), "tcp", at); err == nil {
			return l, nil
		}
	}
	return nil, listenProblem(addresses[0], err)
}

// checkHost rejects requests for other host names. Otherwise DNS rebinding would let a website
// read pages that are meant for the local network.
func (c *Config) checkHost(a settings.Address, next http.Handler) http.Handler {
	names := slices.Clone(c.Hosts)
	if a.URL != nil {
		names = append(names, a.URL.Hostname())
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := web.HostName(r.Host)
		_, err := netip.ParseAddr(name)
		if err != nil && !web.IsLocalhost(name) && !slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) }) {
			http.Error(w, "This server does not answer to that name.", http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func (e *endpoint) serve(log *slog.Logger) {
	ctx, stop := context.WithCancel(context.Background())
	e.stop = stop
	serve := e.http.Serve
	if e.http.TLSConfig != nil {
		serve = func(l net.Listener) error { return e.http.ServeTLS(l, "", "") }
	}
	e.running.Go(func() {
		if err := serve(web.LimitConnections(e.listener, e.extra)); !errors.Is(err, http.ErrServerClosed) {
			log.Error("the public address stopped accepting connections", "error", err)
		}
	})
	if e.acme != nil {
		e.running.Go(func() { e.acme.run(ctx) })
	}
}

// addr returns the listener's address, or nil if it is not TCP.
func (e *endpoint) addr() *net.TCPAddr {
	at, _ := e.listener.Addr().(*net.TCPAddr)
	return at
}

// describe adds the listener and its certificate to a.
func (e *endpoint) describe(a *health.Address) {
	if at := e.addr(); at != nil {
		a.Listen = at.String()
	}
	if e.acme != nil {
		e.acme.describe(a)
	}
	if e.files != nil {
		if c, err := e.files(nil); err == nil {
			a.Certificate = &health.AddressCertificate{Issued: c.Leaf.NotBefore, Expires: c.Leaf.NotAfter}
		}
	}
}

// close finishes the requests in progress. It does nothing if e is nil.
func (e *endpoint) close() {
	if e == nil {
		return
	}
	e.redirect.close()
	e.stop()
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTime)
	defer cancel()
	if e.http.Shutdown(ctx) != nil {
		_ = e.http.Close() // browsers can retry
	}
	e.running.Wait()
}
