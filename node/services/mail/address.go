package mail

import (
	netmail "net/mail"
	"strings"

	"golang.org/x/net/idna"

	"pyvnode/node/base/problem"
)

// maxAddress is the longest address that SMTP allows (RFC 5321, section 4.5.3.1.3).
const maxAddress = 254

// ErrAddress reports text that is not a usable email address.
var ErrAddress = problem.New(problem.ClassUsage, "bad-address", "this is not an email address", "give one address, such as name@example.org")

// parseAddress validates a single address without a display name, and returns it with its domain
// in lower-case ASCII. It rejects local parts that need quoting or SMTPUTF8, which many servers
// cannot deliver.
func parseAddress(text string) (string, error) {
	local, domain, _ := strings.Cut(strings.TrimSpace(text), "@")
	if len(text) > 4*maxAddress || strings.ContainsFunc(local, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return "", ErrAddress
	}
	domain, err := idna.Lookup.ToASCII(domain)
	if err != nil || !strings.Contains(domain, ".") {
		return "", ErrAddress
	}
	address := local + "@" + domain
	if parsed, err := netmail.ParseAddress(address); err != nil || parsed.Address != address || len(address) > maxAddress {
		return "", ErrAddress
	}
	return address, nil
}

// sameAddress reports whether two texts name one mailbox.
func sameAddress(a, b string) bool { return strings.EqualFold(normalAddress(a), normalAddress(b)) }

// normalAddress is like parseAddress, but returns a malformed address unchanged.
func normalAddress(text string) string {
	if address, err := parseAddress(text); err == nil {
		return address
	}
	return text
}
