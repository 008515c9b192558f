package reach

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"strings"

	"github.com/mholt/acmez/v3/acme"

	"pyvnode/node/core/health"
)

func explain(reason, hint string, cause error, format string, args ...any) *health.AddressProblem {
	p := &health.AddressProblem{Reason: reason, Message: fmt.Sprintf(format, args...), Hint: hint}
	if cause != nil {
		p.Detail = fmt.Sprintf("%.500s", cause.Error())
	}
	return p
}

func noLAN() *health.AddressProblem {
	return explain("no-network", "connect it to the Wi-Fi that the phones will use", nil, "this computer is not on a local network")
}

func listenProblem(at string, err error) *health.AddressProblem {
	_, port, _ := net.SplitHostPort(at)
	if errors.Is(err, fs.ErrPermission) {
		return explain("port-denied", "run it as the system service, which may; or have the router forward the port to a higher one, and set public_listen to that",
			err, "this program is not allowed to use port %s", port)
	}
	return explain("port-taken", "stop the other program; if it is a web server, let it forward the address, and set public_tls to proxy",
		err, "port %s is not free on this computer", port)
}

func dnsProblem(u *url.URL, cause error) *health.AddressProblem {
	return explain("dns", "check the spelling; if it is right, add a DNS record (A or AAAA) that points to this computer's public IP address, and allow an hour for it to spread",
		cause, "the name %s was not found", u.Hostname())
}

func closedProblem(u *url.URL, cause error) *health.AddressProblem {
	return explain("port-closed", "check that the address leads to the right computer, and that its router and firewall let port "+portOf(u)+" through",
		cause, "nothing answered at %s", u)
}

func otherSiteProblem(u *url.URL, cause error) *health.AddressProblem {
	return explain("other-site", "point the name at this computer, or use a name that no other website has", cause, "another website answers at %s", u)
}

// testProblem explains the outcome of a test. It returns nil for success.
func testProblem(u *url.URL, o outcome) *health.AddressProblem {
	switch o {
	case reached:
		return nil
	case offline:
		return explain("offline", "connect it to the internet; until then, nobody can vote", nil, "this computer is not connected to the internet")
	case noName:
		return dnsProblem(u, nil)
	case badCertificate:
		return explain("certificate", "check that the address leads to the right computer, and that its certificate is valid", nil, "browsers will not trust the certificate at %s", u)
	case otherSite:
		return otherSiteProblem(u, nil)
	case notAllowed:
		return explain("not-public", "ask its owner for an address with HTTPS on port 443, or use another one", nil, "%s is not a public address of that node", u)
	}
	return closedProblem(u, nil)
}

// acmeProblem explains why a certificate could not be obtained.
func acmeProblem(u *url.URL, err error) *health.AddressProblem {
	var refusal acme.Problem
	if !errors.As(err, &refusal) {
		if errors.As(err, new(*url.Error)) {
			return explain("ca-unreachable", "check this computer's internet connection and its clock", err, "the certificate authority could not be reached")
		}
		return explain("ca-failed", "see the details; the node keeps trying", err, "no certificate could be obtained for %s", u.Hostname())
	}
	// Not every CA uses the specific types for these two.
	if strings.Contains(refusal.Detail, "not resolve") {
		refusal.Type = acme.ProblemTypeDNS
	} else if strings.Contains(refusal.Detail, "Failed to connect") {
		refusal.Type = acme.ProblemTypeConnection
	}
	switch refusal.Type {
	case acme.ProblemTypeDNS:
		return dnsProblem(u, err)
	case acme.ProblemTypeConnection:
		return closedProblem(u, err)
	case acme.ProblemTypeTLS, acme.ProblemTypeUnauthorized, acme.ProblemTypeIncorrectResponse:
		return otherSiteProblem(u, err)
	case acme.ProblemTypeRateLimited:
		return explain("rate-limit", "wait, as the node keeps trying; the details say for how long, and another name works at once",
			err, "the certificate authority has had too many requests for %s", u.Hostname())
	case acme.ProblemTypeCAA:
		return explain("caa", "add the certificate authority to the domain's CAA records", err, "the DNS records of %s do not allow this certificate authority", u.Hostname())
	}
	return explain("ca-refused", "use a public domain name or a public IP address", err, "the certificate authority refused a certificate for %s", u.Hostname())
}

func portOf(u *url.URL) string {
	if u.Scheme == "https" {
		return cmp.Or(u.Port(), "443")
	}
	return cmp.Or(u.Port(), "80")
}
