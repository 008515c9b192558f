package health

import (
	"time"

	"pyvnode/node/base/problem"
)

// AddressKind says how voters reach a public address.
type AddressKind string

// The kinds of public addresses.
const (
	AddressLAN      AddressKind = "lan"      // this machine's address on the local network, without TLS
	AddressOwn      AddressKind = "own"      // a name or IP address that leads to this node
	AddressProxy    AddressKind = "proxy"    // the address of a tunnel or reverse proxy on this machine
	AddressVia      AddressKind = "via"      // the address of another party or a relay
	AddressSeparate AddressKind = "separate" // the voting page has its own listener and settings
)

// Address is the state of the public address, at which voters vote and everybody sees results.
type Address struct {
	Kind   AddressKind `json:"kind,omitempty"`   // empty if there is no address
	URL    string      `json:"url,omitempty"`    // empty until it is known
	Listen string      `json:"listen,omitempty"` // where this node listens for it
	Via    string      `json:"via,omitempty"`    // the party or relay whose address it is
	Fixed  bool        `json:"fixed,omitempty"`  // set by a flag, variable or file, so it cannot be changed at run time
	// Pending is set while the first certificate is being obtained.
	Pending bool            `json:"pending,omitempty"`
	Problem *AddressProblem `json:"problem,omitempty"` // why voters cannot use it
	// Tested is the time of the last test. TestedBy names the tester, unless it was this node.
	Tested   time.Time `json:"tested,omitzero"`
	TestedBy string    `json:"tested_by,omitempty"`
	// NoWebSockets means that voters can use the address, but observers cannot follow through it.
	NoWebSockets bool `json:"no_websockets,omitempty"`
	// Arrived is when another device last opened a page at this address.
	Arrived     time.Time           `json:"arrived,omitzero"`
	Certificate *AddressCertificate `json:"certificate,omitempty"`
	// Previous is the former URL, if it is on cards, or changed while voting was open.
	Previous string `json:"previous,omitempty"`
	// Offers are the public addresses of other parties and relays.
	Offers []AddressOffer `json:"offers,omitempty"`
}

// Works reports whether the address passed its last test.
func (a *Address) Works() bool { return a.Problem == nil && !a.Pending && !a.Tested.IsZero() }

// AddressProblem explains why an address does not work.
type AddressProblem struct {
	Reason  string `json:"reason"` // machine-readable code
	Message string `json:"message"`
	Hint    string `json:"hint"`
	Detail  string `json:"detail,omitempty"` // the underlying error
}

// AddressCertificate describes the TLS certificate of a public address.
type AddressCertificate struct {
	Issued  time.Time `json:"issued"`
	Expires time.Time `json:"expires"`
	// Renewal says why the last attempt to renew it failed.
	Renewal *AddressProblem `json:"renewal,omitempty"`
}

// AddressOffer is the public address of another node.
type AddressOffer struct {
	ID   string `json:"id"`              // peer ID
	Name string `json:"name"`            // the party's name, or "relay"
	URL  string `json:"url,omitempty"`   // of its voting page
	Site string `json:"pages,omitempty"` // URL of its public pages
}

// expiryShare is the fraction of a certificate's lifetime that is left when the warning starts.
// Renewal starts at one third, so it has been failing for a while by then.
const expiryShare = 4

func (w *warnings) checkAddress(a *Address) {
	if a == nil {
		return
	}
	if p := a.Problem; p != nil {
		w.warn("address-"+p.Reason, p.Hint, "voters cannot reach the voting page: %s", p.Message).try(problem.TestAddress)
	}
	if a.NoWebSockets {
		w.all = append(w.all, NoWebSocketsWarning())
	}
	if a.Previous != "" && a.URL != "" {
		w.warn("address-changed", "print or send the cards again (this warning can take a minute to clear), or have members type their codes at the new address, which a meeting's projector shows",
			"the public address changed from %s to %s, so the links on earlier cards may not work", a.Previous, a.URL)
	}
	c := a.Certificate
	if c == nil || c.Expires.Sub(w.now) > c.Expires.Sub(c.Issued)/expiryShare {
		return
	}
	hint, why := "renew it; with ACME, keep this node running and its port open", ""
	if c.Renewal != nil {
		hint, why = c.Renewal.Hint, ", and renewing it failed: "+c.Renewal.Message
	}
	if w.now.After(c.Expires) {
		w.grave("certificate-expired", hint, "the certificate of %s expired on %s%s", a.URL, c.Expires.Format(onDay), why)
	} else {
		w.warn("certificate-expiring", hint, "the certificate of %s expires on %s%s", a.URL, c.Expires.Format(onDay), why)
	}
}

// NoWebSocketsWarning returns the warning for [Address.NoWebSockets].
func NoWebSocketsWarning() Warning {
	return Warning{
		Reason:  "no-websockets",
		Message: "observers cannot follow this node through its public address: the proxy blocks WebSockets",
		Hint:    `voters are not affected. Make the proxy pass on WebSocket upgrades, as the help topic "addresses" shows, and test again`,
		ToDo:    problem.Do(problem.TestAddress),
	}
}

// Err returns an error unless the address is usable.
func (a *Address) Err() error {
	switch {
	case a.Problem != nil:
		return problem.Refuse(problem.ClassUnreachable, "address-"+a.Problem.Reason, a.Problem.Hint, "%s", a.Problem.Message)
	case a.Pending:
		return problem.Refuse(problem.ClassPending, "address-pending", "try again in a minute", "the certificate for %s has not arrived yet", a.URL)
	}
	return nil
}

// ErrNoPhone is the error for an address of which [Address.AwaitsPhone] is true.
var ErrNoPhone = problem.New(problem.ClassPending, "address-no-phone",
	"no phone has opened the voting page through the tunnel yet", "open its address on a phone with Wi-Fi turned off")

// AwaitsPhone reports whether an address belongs to a proxy through which no other device has come yet.
// The node's own test is not enough, because it can bypass a tunnel.
func (a *Address) AwaitsPhone() bool { return a.Kind == AddressProxy && a.Arrived.IsZero() }
