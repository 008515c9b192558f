package reach

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/caddyserver/certmagic"
	"go.uber.org/zap"

	"pyvnode/node/health"
)

// CertificatesDir is the subdirectory with the ACME account, the certificates and their keys.
const CertificatesDir = "certificates"

const (
	// attemptTime limits one attempt to obtain a certificate.
	attemptTime = 3 * time.Minute
	// The delay between attempts grows from firstRetry to lastRetry. Let's Encrypt allows five
	// failed validations an hour.
	firstRetry, lastRetry = 5 * time.Minute, time.Hour
)

// certificates obtains and renews the certificate of one address. It uses the TLS-ALPN-01
// challenge, so that only the HTTPS port needs to be open.
type certificates struct {
	url    *url.URL
	log    *slog.Logger
	cache  *certmagic.Cache
	config *certmagic.Config
	retry  chan struct{} // requests an attempt at once

	mu      sync.Mutex
	attempt chan struct{} // closed when the current attempt ends; nil between attempts
	failure *health.AddressProblem
}

// unattended stops certmagic from prompting for an email address on the terminal.
type unattended struct{ *certmagic.ACMEIssuer }

func (u unattended) PreCheck(ctx context.Context, names []string, _ bool) error {
	return u.ACMEIssuer.PreCheck(ctx, names, false)
}

// newCertificates returns the manager for u, which is served at the given address. Call run.
func newCertificates(c *Config, dir string, u *url.URL, at *net.TCPAddr, log *slog.Logger) *certificates {
	m := &certificates{url: u, log: log, retry: make(chan struct{}, 1), attempt: make(chan struct{})}
	quiet := zap.NewNop()
	m.cache = certmagic.NewCache(certmagic.CacheOptions{
		Logger: quiet, RenewCheckInterval: c.renewCheck,
		GetConfigForCert: func(certmagic.Certificate) (*certmagic.Config, error) { return m.config, nil },
	})
	m.config = certmagic.New(m.cache, certmagic.Config{
		Storage: &certmagic.FileStorage{Path: filepath.Join(dir, CertificatesDir)}, Logger: quiet, OnEvent: m.onEvent,
		// Browsers send no name for an IP address, and behind a router the local address differs.
		DefaultServerName: u.Hostname(), FallbackServerName: u.Hostname(),
		OCSP: certmagic.OCSPConfig{DisableStapling: true},
	})
	issuer := certmagic.ACMEIssuer{
		CA: c.Directory, TestCA: c.Directory, Email: c.Email, Agreed: true, TrustedRoots: c.Roots, Logger: quiet,
		DisableHTTPChallenge: true, AltTLSALPNPort: at.Port,
	}
	if !at.IP.IsUnspecified() {
		issuer.ListenHost = at.IP.String()
	}
	if certmagic.SubjectIsIP(u.Hostname()) && strings.Contains(c.Directory, ".letsencrypt.org/") {
		issuer.Profile = "shortlived" // its only profile for IP addresses
	}
	m.config.Issuers = []certmagic.Issuer{unattended{certmagic.NewACMEIssuer(m.config, issuer)}}
	return m
}

// run loads or obtains the certificate, retrying until it has one. certmagic then renews it in the
// background until ctx is done.
func (m *certificates) run(ctx context.Context) {
	defer m.cache.Stop()
	for delay := firstRetry; !m.obtain(ctx); delay = min(2*delay, lastRetry) {
		select {
		case <-time.After(delay):
			m.begin()
		case <-m.retry:
		case <-ctx.Done():
			return
		}
	}
	<-ctx.Done()
}

func (m *certificates) obtain(ctx context.Context) bool {
	limited, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	err := m.config.ManageSync(limited, []string{m.url.Hostname()})
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.failure = nil; err != nil {
		m.failure = acmeProblem(m.url, err)
	}
	close(m.attempt)
	m.attempt = nil
	select {
	case <-m.retry: // answered by this attempt
	default:
	}
	// A stored certificate whose renewal failed is in the cache, which keeps trying to renew it.
	return err == nil || m.current() != nil
}

// begin marks an attempt as started, and returns the channel that reports its end.
func (m *certificates) begin() <-chan struct{} {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.attempt == nil {
		m.attempt = make(chan struct{})
		select {
		case m.retry <- struct{}{}:
		default:
		}
	}
	return m.attempt
}

// await waits for the attempt in progress. With again, it first starts one if there is no
// certificate.
func (m *certificates) await(ctx context.Context, again bool) {
	if m.current() != nil {
		return
	}
	m.mu.Lock()
	var attempt <-chan struct{} = m.attempt
	m.mu.Unlock()
	if attempt == nil && again && m.current() == nil {
		attempt = m.begin()
	}
	if attempt != nil {
		select {
		case <-attempt:
		case <-ctx.Done():
		}
	}
}

func (m *certificates) onEvent(_ context.Context, event string, data map[string]any) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err, ok := data["error"].(error); ok && event == "cert_failed" {
		m.failure = acmeProblem(m.url, err)
		m.log.Warn("cannot obtain a certificate", "name", m.url.Hostname(), "error", err)
	} else if event == "cert_obtained" {
		m.failure = nil
		m.log.Info("obtained a certificate", "name", m.url.Hostname())
	}
	return nil
}

// current returns the certificate that expires last, or nil.
func (m *certificates) current() (newest *tls.Certificate) {
	for _, c := range m.cache.AllMatchingCertificates(m.url.Hostname()) {
		if newest == nil || c.Leaf.NotAfter.After(newest.Leaf.NotAfter) {
			newest = &c.Certificate
		}
	}
	return newest
}

// describe adds the state of the certificate to a.
func (m *certificates) describe(a *health.Address) {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch c := m.current(); {
	case c != nil:
		a.Certificate = &health.AddressCertificate{Issued: c.Leaf.NotBefore, Expires: c.Leaf.NotAfter, Renewal: m.failure}
	case m.attempt != nil:
		a.Pending, a.Problem = true, nil
	default:
		a.Problem = m.failure
	}
}
