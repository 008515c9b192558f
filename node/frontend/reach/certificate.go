package reach

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/caddyserver/certmagic"
	"github.com/mholt/acmez/v3"
	"go.uber.org/zap"

	"pyvnode/node/core/health"
)

// CertificatesDir is the subdirectory with the ACME account, the certificates and their keys.
const CertificatesDir = "certificates"

const (
	// attemptTime limits one attempt to obtain a certificate.
	attemptTime = 3 * time.Minute
	// checkInterval is the usual time between checks whether a renewal is due.
	checkInterval = 10 * time.Minute
	// The delay between attempts grows from firstRetry to lastRetry. Let's Encrypt allows five
	// failed validations an hour.
	firstRetry, lastRetry = 5 * time.Minute, time.Hour
)

// certificates obtains and renews the certificate of one address. It uses the TLS-ALPN-01
// challenge, so that only the HTTPS port needs to be open.
type certificates struct {
	url      *url.URL
	log      *slog.Logger
	settings *Config
	dir      string
	at       *net.TCPAddr
	retry    chan struct{} // requests an attempt at once

	session atomic.Pointer[acmeSession]     // nil between attempts
	loaded  atomic.Pointer[tls.Certificate] // by the last attempt that found one

	mu      sync.Mutex
	attempt chan struct{} // closed when the current attempt ends; nil between attempts
	failure *health.AddressProblem
}

// acmeSession is certmagic's state for one attempt. A lasting one would renew in the background, and
// hold a lock through hours of retries, during which a test of the address could not renew.
type acmeSession struct {
	cache  *certmagic.Cache
	config *certmagic.Config
}

// unattended stops certmagic from prompting for an email address on the terminal.
type unattended struct{ *certmagic.ACMEIssuer }

func (u unattended) PreCheck(ctx context.Context, names []string, _ bool) error {
	return u.ACMEIssuer.PreCheck(ctx, names, false)
}

// newCertificates returns the manager for u, which is served at the given address. Call run.
func newCertificates(c *Config, dir string, u *url.URL, at *net.TCPAddr, log *slog.Logger) *certificates {
	return &certificates{url: u, log: log, settings: c, dir: dir, at: at, retry: make(chan struct{}, 1), attempt: make(chan struct{})}
}

func (m *certificates) newSession() *acmeSession {
	s := new(acmeSession)
	c := m.settings
	quiet := zap.NewNop()
	s.cache = certmagic.NewCache(certmagic.CacheOptions{
		Logger:           quiet,
		GetConfigForCert: func(certmagic.Certificate) (*certmagic.Config, error) { return s.config, nil },
	})
	s.config = certmagic.New(s.cache, certmagic.Config{
		Storage: &certmagic.FileStorage{Path: filepath.Join(m.dir, CertificatesDir)}, Logger: quiet, OnEvent: m.onEvent,
		// Browsers send no name for an IP address, and behind a router the local address differs.
		DefaultServerName: m.url.Hostname(), FallbackServerName: m.url.Hostname(),
		OCSP: certmagic.OCSPConfig{DisableStapling: true},
	})
	issuer := certmagic.ACMEIssuer{
		CA: c.Directory, TestCA: c.Directory, Email: c.Email, Agreed: true, TrustedRoots: c.Roots, Logger: quiet,
		DisableHTTPChallenge: true, AltTLSALPNPort: m.at.Port,
	}
	if !m.at.IP.IsUnspecified() {
		issuer.ListenHost = m.at.IP.String()
	}
	if certmagic.SubjectIsIP(m.url.Hostname()) && strings.Contains(c.Directory, ".letsencrypt.org/") {
		issuer.Profile = "shortlived" // its only profile for IP addresses
	}
	s.config.Issuers = []certmagic.Issuer{unattended{certmagic.NewACMEIssuer(s.config, issuer)}}
	return s
}

// run loads, obtains and renews the certificate until ctx is done.
func (m *certificates) run(ctx context.Context) {
	for backoff := firstRetry; ; {
		delay := cmp.Or(m.settings.renewCheck, checkInterval)
		if m.obtain(ctx) {
			backoff = firstRetry
		} else {
			delay = backoff
			backoff = min(2*backoff, lastRetry)
		}
		select {
		case <-time.After(delay):
			m.begin()
		case <-m.retry:
		case <-ctx.Done():
			return
		}
	}
}

// obtain loads the stored certificate, and asks for a new one if it is missing or due for renewal.
func (m *certificates) obtain(ctx context.Context) bool {
	limited, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	s := m.newSession()
	m.session.Store(s)
	err := s.config.ManageSync(limited, []string{m.url.Hostname()})
	m.loaded.Store(m.current())
	m.session.Store(nil)
	s.cache.Stop()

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
	return err == nil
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
// valid certificate, or its renewal has failed.
func (m *certificates) await(ctx context.Context, again bool) {
	m.mu.Lock()
	var attempt <-chan struct{} = m.attempt
	retry := again && m.failure != nil
	m.mu.Unlock()
	if c := m.current(); c != nil && time.Now().Before(c.Leaf.NotAfter) && !retry {
		return
	}
	if again {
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
	s := m.session.Load()
	if s == nil {
		return m.loaded.Load()
	}
	for _, c := range s.cache.AllMatchingCertificates(m.url.Hostname()) {
		if newest == nil || c.Leaf.NotAfter.After(newest.Leaf.NotAfter) {
			newest = &c.Certificate
		}
	}
	return cmp.Or(newest, m.loaded.Load())
}

// get returns the certificate for a visitor, or for the authority's challenge.
func (m *certificates) get(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if c := m.current(); c != nil && !slices.Contains(hello.SupportedProtos, acmez.ACMETLS1Protocol) {
		return c, nil
	}
	if s := m.session.Load(); s != nil {
		return s.config.GetCertificate(hello)
	}
	return nil, errors.New("there is no certificate")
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
