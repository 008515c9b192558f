package network

import (
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/ledger"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/relay"
)

// reachData is the part of the set-up and network pages that shows and changes how this node is reached.
type reachData struct {
	Page       string   // to return to
	Addrs      []string // direct addresses, as HOST:PORT
	Nearby     string   // key of a warning about them; empty if there is none
	Fixed      bool     // the operator has set the addresses outside the console
	RelayFixed bool     // likewise the relays
	Relays     []netstatus.RelayInfo
}

func (h *Handlers) reachData(s *health.Status, page string) reachData {
	d := reachData{
		Page: page, Relays: s.Relays,
		Fixed: h.Settings.IsFixed(settings.Listen) || h.Settings.IsFixed(settings.Announce), RelayFixed: h.Settings.IsFixed(settings.Relays),
	}
	d.Addrs, d.Nearby = reachedAt(s.Listen)
	return d
}

// reachedAt returns a node's direct addresses as HOST:PORT, and the key of a warning if the node
// cannot be reached from the internet.
func reachedAt(listen []string) (all []string, warning string) {
	warning = "setup.only-here"
	for _, text := range listen {
		addr, err := multiaddr.NewMultiaddr(text)
		if err != nil || manet.IsIPLoopback(addr) {
			continue
		}
		if strings.HasPrefix(text, "/dns") || manet.IsPublicAddr(addr) {
			warning = ""
		} else if warning != "" {
			warning = "setup.only-near"
		}
		transport, _ := peer.SplitAddr(addr)
		if _, at, err := manet.DialArgs(transport); err == nil && !relay.IsCircuit(addr) && !slices.Contains(all, at) {
			all = append(all, at)
		}
	}
	return all, warning
}

// announceAddress sets the name or router address at which others reach this node.
func (h *Handlers) announceAddress(x *web.Exchange) error {
	addr, err := addressOf(x.PostFormValue("address"))
	if err == nil {
		err = h.chooseReach(x, settings.Announce, addr, addr)
	}
	return h.restartAfter(x, err)
}

// chooseRelay sets the relay through which others reach this node, or removes it.
func (h *Handlers) chooseRelay(x *web.Exchange) error {
	text := strings.Join(strings.Fields(x.PostFormValue("relay")), "") // mail programs break long lines
	if _, err := relay.ParseCode(text); err != nil && text != "" {
		return h.restartAfter(x, web.BadRequest("", "%v", err))
	}
	address, _, _ := strings.Cut(text, "#") // the token stays out of the journal
	return h.restartAfter(x, h.chooseReach(x, settings.Relays, text, address))
}

// chooseReach saves a setting that makes this node reachable, which also needs it to listen beyond
// loopback.
func (h *Handlers) chooseReach(x *web.Exchange, name, value, detail string) error {
	err := operations.ChooseSettings.Do(x.Context(), h.Caller(x), h.Data, operations.Choice{Values: map[string]string{name: value}, On: name, Detail: detail})
	if err == nil && value != "" {
		_, err = h.listenForPartners(x)
	}
	return err
}

// changePeerAddress sets the address at which this node dials another party.
func (h *Handlers) changePeerAddress(x *web.Exchange) error {
	party, err := ledger.ParseOrigin(x.PostFormValue("party"))
	if err != nil || !h.Reader().Genesis().Names(party) {
		return web.BadRequest("choose one from the list", "there is no such party")
	}
	if h.Settings.IsFixed(settings.Peers) {
		return web.BadRequest("change the address in that file", "this node reads its peers from %s", h.Settings.Text(settings.Peers))
	}
	addr, err := addressOf(x.PostFormValue("address"))
	if err == nil && addr == "" {
		err = errNoAddress
	}
	if err == nil {
		err = operations.SetPeerAddress.Do(x.Context(), h.Caller(x), h.Data, operations.PeerAddress{Party: party, Address: addr})
	}
	return h.restartAfter(x, err)
}

// restartAfter restarts the node with its new addresses, unless err is set, and returns to the page
// that sent the form.
func (h *Handlers) restartAfter(x *web.Exchange, err error) error {
	fromNetwork := x.PostFormValue("page") == "/network"
	switch {
	case err != nil && fromNetwork:
		return err
	case err != nil:
		return h.showSetupProblem(x, err)
	}
	h.Node.Restart()
	if fromNetwork {
		return x.Redirect("/network#addresses")
	}
	return x.Redirect("/setup")
}

var errNoAddress = web.BadRequest("write a name such as node.example.org, or an address such as 203.0.113.5", "this is not the address of a machine")

// addressOf turns HOST or HOST:PORT into a multiaddr. An empty text gives an empty result.
func addressOf(text string) (string, error) {
	if text = strings.TrimSpace(text); text == "" {
		return "", nil
	}
	host, port, err := net.SplitHostPort(text)
	if err != nil {
		host, port = strings.Trim(text, "[]"), "4711"
	}
	kind := "dns"
	if ip := net.ParseIP(host); ip != nil {
		kind = "ip6"
		if ip.To4() != nil {
			kind = "ip4"
		}
	}
	addr, err := multiaddr.NewMultiaddr(fmt.Sprintf("/%s/%s/tcp/%s", kind, host, port))
	if err != nil || strings.ContainsAny(host+port, "/ ") {
		return "", errNoAddress
	}
	return addr.String(), nil
}
