// Package acmetest runs a certificate authority for tests: Let's Encrypt's Pebble, with a DNS server
// of its own. It listens and validates on loopback only.
//
// This package is internal to pyvnode, and can change with every release.
package acmetest

import (
	"context"
	"encoding/pem"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/letsencrypt/pebble/v2/ca"
	"github.com/letsencrypt/pebble/v2/db"
	"github.com/letsencrypt/pebble/v2/va"
	"github.com/letsencrypt/pebble/v2/wfe"
	"github.com/miekg/dns"
)

// Missing is the one name that does not resolve. All others resolve to 127.0.0.1.
const Missing = "missing.test"

// CA is a running certificate authority.
type CA struct {
	Directory string // URL of the ACME directory
	Roots     []byte // PEM: the root of issued certificates, and the certificate of Directory
	// Orders counts the requests for certificates. While Limited is set, they hit a rate limit.
	Orders  atomic.Int32
	Limited atomic.Bool

	api *httptest.Server
	dns *dns.Server
}

// Start starts a CA that validates TLS-ALPN challenges on the given port, and issues certificates
// with the given lifetime.
func Start(port int, lifetime time.Duration) (*CA, error) {
	// By default Pebble sleeps and rejects nonces at random.
	for name, value := range map[string]string{"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0"} {
		if err := os.Setenv(name, value); err != nil {
			return nil, err
		}
	}
	l, err := new(net.ListenConfig).Listen(context.Background(), "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	started := make(chan struct{})
	c := &CA{dns: &dns.Server{Listener: l, Handler: dns.HandlerFunc(answer), NotifyStartedFunc: func() { close(started) }}}
	go func() { _ = c.dns.ActivateAndServe() }() // ends with Close
	<-started

	quiet, store := log.New(io.Discard, "", 0), db.NewMemoryStore()
	issuer := ca.New(quiet, store, "", "ecdsa", 0, 1, map[string]ca.Profile{"default": {ValidityPeriod: uint64(lifetime.Seconds())}})
	front := wfe.New(quiet, store, va.New(quiet, 0, port, false, l.Addr().String(), store), issuer, []string{"ca.test"}, false, false, 0, 0)
	c.api = httptest.NewTLSServer(c.limit(front.Handler()))
	c.Directory = c.api.URL + wfe.DirectoryPath
	c.Roots = append(issuer.GetRootCert(0).PEM(), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.api.Certificate().Raw})...)
	return c, nil
}

// limit adds rate limits, which Pebble lacks.
func (c *CA) limit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/order-plz") {
			if c.Orders.Add(1); c.Limited.Load() {
				w.Header().Set("Content-Type", "application/problem+json")
				w.WriteHeader(http.StatusTooManyRequests)
				_, _ = io.WriteString(w, `{"type": "urn:ietf:params:acme:error:rateLimited", "detail": "too many certificates"}`)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

func answer(w dns.ResponseWriter, query *dns.Msg) {
	reply := new(dns.Msg).SetReply(query)
	reply.Authoritative = true
	for _, q := range query.Question {
		if strings.HasPrefix(q.Name, Missing+".") {
			reply.Rcode = dns.RcodeNameError
		} else if q.Qtype == dns.TypeA {
			reply.Answer = append(reply.Answer, &dns.A{Hdr: dns.RR_Header{Name: q.Name, Rrtype: dns.TypeA, Class: dns.ClassINET}, A: net.IPv4(127, 0, 0, 1)})
		}
	}
	_ = w.WriteMsg(reply) // the client may be gone
}

// Resolver returns a resolver that asks the CA's DNS server.
func (c *CA) Resolver() *net.Resolver {
	return &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", c.dns.Listener.Addr().String())
	}}
}

// Close stops the CA.
func (c *CA) Close() error {
	c.api.Close()
	return c.dns.Shutdown()
}
