package reach

import (
	"crypto/x509"
	"net"
	"net/netip"
	"time"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/sandbox"
	"pyvnode/node/base/settings"
	"pyvnode/p2p/tunnel"
)

// Config holds the settings of a public address.
type Config struct {
	// ExtraConnections, if set, raises the limit on connections; see [web.LimitConnections].
	ExtraConnections func() int
	// Tunnel, if set, accepts other nodes at the address. Proxies lists the proxies that are trusted
	// to report those nodes' IP addresses.
	Tunnel  *tunnel.Tunnel
	Proxies []netip.Prefix

	Address settings.Address
	Fixed   bool     // the operator set Address, so it cannot be changed at run time
	Listen  string   // HOST:PORT; if empty, it follows from the address
	Hosts   []string // more host names to answer to

	TLS       string // settings.TLSByACME if empty
	Cert, Key string // files, for settings.TLSByFiles
	Directory string // URL of the ACME directory
	Email     string // contact for the CA; may be empty
	// Roots are trusted for the CA and in tests of addresses. Nil means those of the system.
	Roots *x509.CertPool

	// Resolver, FindLAN and HasRouteOut replace the system's DNS, network interfaces and routes, if set.
	Resolver    *net.Resolver
	FindLAN     func() (netip.Addr, bool)
	HasRouteOut func() bool

	redirectListen string        // replaces port 80
	renewCheck     time.Duration // how often certificates are checked for renewal; 0 means ten minutes
}

// ConfigOf reads the settings of the public address.
func ConfigOf(c *settings.Config) (Config, error) {
	address, _ := settings.ParseAddress(c.Text(settings.PublicAddress)) // checked when it was set
	o := Config{
		Address: address, Fixed: c.Explicit(settings.PublicAddress), Listen: c.Text(settings.PublicListen),
		Hosts: c.List(settings.WebHosts), TLS: c.Text(settings.PublicTLS), Cert: c.Text(settings.WebCert), Key: c.Text(settings.WebKey),
		Directory: c.Text(settings.ACMEDirectory), Email: c.Text(settings.ACMEEmail),
	}
	if o.TLS == settings.TLSByFiles && (o.Cert == "" || o.Key == "") {
		return o, &settings.Error{Where: settings.PublicTLS, Detail: "there are no certificate files", Hint: "set " + settings.WebCert + " and " + settings.WebKey}
	}
	file := c.Text(settings.ACMERoots)
	if file == "" {
		return o, nil
	}
	const maxRoots = 4 << 20 // bytes
	raw, err := durable.ReadFile(file, maxRoots)
	if err != nil {
		return o, &settings.Error{Where: settings.ACMERoots, Detail: err.Error(), Hint: sandbox.Cause(err)}
	}
	if o.Roots, err = x509.SystemCertPool(); err != nil {
		o.Roots = x509.NewCertPool()
	}
	if !o.Roots.AppendCertsFromPEM(raw) {
		return o, &settings.Error{Where: settings.ACMERoots, Detail: file + " contains no certificate in PEM format"}
	}
	return o, nil
}
