package settings

import (
	"errors"
	"net/netip"
	"net/url"
	"path"
	"strings"
)

// ParseURL parses a site's address, which must consist of only a scheme and a host.
func ParseURL(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	switch {
	case err != nil:
		return nil, errors.New("it is not a URL")
	case u.Scheme != "https" && u.Scheme != "http":
		return nil, errors.New("it does not begin with https:// or http://")
	case u.Host == "" || u.User != nil || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "":
		return nil, errors.New("it must have only a scheme and a host; a path below a proxy goes into " + WebBase)
	}
	u.Path = ""
	return u, nil
}

func checkURL(text string) error {
	_, err := ParseURL(text)
	return err
}

// checkHost validates a URL host without a port.
func checkHost(text string) error {
	if strings.ContainsAny(text, "/:@ ?#\\*") {
		if _, err := netip.ParseAddr(strings.Trim(text, "[]")); err != nil {
			return errors.New("it is not a host name, or includes a port")
		}
	}
	return nil
}

// checkBase validates a path that starts with a slash and does not end with one.
func checkBase(text string) error {
	u, err := url.Parse(text)
	if err != nil || !strings.HasPrefix(text, "/") || text == "/" || path.Clean(text) != text || u.EscapedPath() != text || u.Path != text {
		return errors.New("it does not begin with a slash, ends with one, or has characters that must be escaped in a URL")
	}
	return nil
}

// ParsePrefix parses an IP address or a CIDR prefix.
func ParsePrefix(text string) (netip.Prefix, error) {
	if addr, err := netip.ParseAddr(text); err == nil {
		return addr.Unmap().WithZone("").Prefix(addr.Unmap().BitLen())
	}
	p, err := netip.ParsePrefix(text)
	if err != nil {
		return p, errors.New("it is neither an address nor an address prefix")
	}
	return p.Masked(), nil
}

func checkPrefix(text string) error {
	_, err := ParsePrefix(text)
	return err
}
