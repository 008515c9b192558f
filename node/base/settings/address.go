package settings

import (
	"errors"
	"net"
	"net/mail"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	"golang.org/x/net/idna"
)

// LAN is the value of the setting "public_address" that serves voters on the local network.
const LAN = "lan"

// Via is the prefix of a value of "public_address" that names another node, whose address is used.
const Via = "via:"

// Proxy is the prefix of a value of "public_address" that a tunnel or reverse proxy on this machine serves.
const Proxy = "proxy:"

// The values of the setting "public_tls".
const (
	TLSByACME  = "acme"
	TLSByFiles = "files"
	TLSByProxy = "proxy"
)

// LetsEncrypt is the default ACME directory.
const LetsEncrypt = "https://acme-v02.api.letsencrypt.org/directory"

// VotingPort is the default port of a public address without TLS.
const VotingPort = 4782

// maxAddress is the maximum length of a public address in bytes. A DNS name has at most 253.
const maxAddress = 300

// Address is a parsed value of the setting "public_address". At most one of LAN, Via and URL is set.
type Address struct {
	LAN bool
	Via string   // a party's name, a peer ID or "relay"
	URL *url.URL // scheme and host, in canonical form
	// Proxy means that a tunnel or reverse proxy serves URL, and forwards to a loopback port.
	Proxy bool
}

// ParseAddress parses a public address. A bare host means HTTPS, and HTTP without a port means
// [VotingPort]. An empty text and [Off] give the zero Address.
func ParseAddress(text string) (Address, error) {
	text = strings.TrimSpace(text)
	via, isVia := strings.CutPrefix(text, Via)
	switch {
	case len(text) > maxAddress:
		return Address{}, errors.New("it is too long")
	case text == "" || text == Off:
		return Address{}, nil
	case text == LAN:
		return Address{LAN: true}, nil
	case isVia && via == "":
		return Address{}, errors.New("it names no party or relay")
	case isVia:
		return Address{Via: via}, nil
	}

	text, isProxy := strings.CutPrefix(text, Proxy)
	if ip, err := netip.ParseAddr(text); err == nil && ip.Is6() {
		text = "[" + text + "]"
	}
	if !strings.Contains(text, "://") {
		text = "https://" + text
	}
	u, err := ParseSite(text)
	if err != nil {
		return Address{}, err
	}
	if isProxy && u.Scheme != "https" {
		return Address{}, errors.New("a tunnel or proxy must use HTTPS")
	}
	if u.Scheme == "http" && u.Port() == "" {
		u.Host = net.JoinHostPort(u.Hostname(), strconv.Itoa(VotingPort))
	}
	return Address{URL: u, Proxy: isProxy}, nil
}

// ParseSite is a strict [ParseURL]: the host must be an IP address or a valid DNS name, which it
// converts to lower-case ASCII.
func ParseSite(text string) (*url.URL, error) {
	u, err := ParseURL(text)
	if err != nil || len(text) > maxAddress {
		return nil, errors.New("it is not a name such as vote.example.org, without a path")
	}
	host, port := strings.TrimSuffix(u.Hostname(), "."), u.Port()
	if ip, err := netip.ParseAddr(host); err == nil {
		if ip = ip.Unmap(); ip.IsUnspecified() || ip.IsMulticast() || ip.Zone() != "" {
			return nil, errors.New("no browser can open this IP address")
		}
		host = ip.String()
	} else if host, err = hostNames.ToASCII(host); err != nil {
		return nil, errors.New("it is not a valid domain name")
	}
	if n, err := strconv.ParseUint(port, 10, 16); port != "" && (err != nil || n == 0) {
		return nil, errors.New("its port is not a number from 1 to 65535")
	}
	if u.Scheme == "https" && port == "443" {
		port = ""
	}
	return &url.URL{Scheme: u.Scheme, Host: strings.TrimSuffix(net.JoinHostPort(host, port), ":")}, nil
}

var hostNames = idna.New(idna.MapForLookup(), idna.BidiRule(), idna.VerifyDNSLength(true))

// String returns the address as a value of the setting. It is empty for the zero Address.
func (a Address) String() string {
	switch {
	case a.LAN:
		return LAN
	case a.Via != "":
		return Via + a.Via
	case a.Proxy:
		return Proxy + a.URL.Host
	case a.URL != nil:
		return a.URL.String()
	}
	return ""
}

func checkAddress(text string) error {
	_, err := ParseAddress(text)
	return err
}

func checkEmail(text string) error {
	if a, err := mail.ParseAddress(text); err != nil || a.Address != text {
		return errors.New("it is not a plain email address")
	}
	return nil
}

func checkDirectory(text string) error {
	if u, err := url.Parse(text); err != nil || u.Scheme != "https" || u.Host == "" {
		return errors.New("it is not a URL that begins with https://")
	}
	return nil
}
