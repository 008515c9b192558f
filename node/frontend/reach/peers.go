package reach

import (
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/time/rate"

	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p"
)

const (
	maxMessage   = 4 << 10 // bytes
	exchangeTime = 5 * time.Second
	// A peer may ask for testBurst tests at once, and then for one per testInterval.
	testBurst, testInterval = 10, 10 * time.Second
	// relayName stands for any node that is not a party.
	relayName = "relay"
)

// request is the message that opens a stream of [p2p.AddressProtocolID]. Unknown members are ignored.
type request struct {
	// Test asks the receiver to check that this URL leads to the sender.
	Test string `json:"test,omitempty"`
	// Use tells a relay whether the sender wants the requests for the relay's address.
	Use bool `json:"use,omitempty"`
	// Changed says that the sender's address has changed, so the receiver should ask for it.
	Changed bool `json:"changed,omitempty"`
}

// response describes the receiver's public address, or answers a test.
type response struct {
	offer
	Outcome outcome `json:"outcome,omitempty"`
}

// offer is what a node says about its public address.
type offer struct {
	URL   string `json:"url,omitempty"`   // of the voting page
	Pages string `json:"pages,omitempty"` // URL of the public pages
	// Forwards is set if the node is a relay that forwards requests to another node.
	Forwards bool `json:"forwards,omitempty"`
	// Taken is set if the relay forwards to a node other than the one that asked.
	Taken bool `json:"taken,omitempty"`
	// Names says that the voting page reads links that carry a name. Release 0.9.0 leaves the name out of
	// its links otherwise.
	Names bool `json:"names,omitempty"`
}

// cleaned returns the offer without invalid URLs. They end up on cards and pages.
func (o offer) cleaned() offer {
	clean := func(text string) string {
		site, results := strings.CutSuffix(text, ResultsPath)
		u, err := settings.ParseSite(site)
		if err != nil {
			return ""
		}
		if results {
			u.Path = ResultsPath
		}
		return u.String()
	}
	if o.URL, o.Pages = clean(o.URL), clean(o.Pages); strings.HasSuffix(o.URL, ResultsPath) {
		o.URL = ""
	}
	return o
}

// speaks reports whether a peer is connected and knows the protocol.
func speaks(h host.Host, id peer.ID) bool {
	known, _ := h.Peerstore().SupportsProtocols(id, p2p.AddressProtocolID)
	return len(known) > 0 && h.Network().Connectedness(id) == network.Connected
}

// ask sends a request to a connected peer.
func ask(ctx context.Context, h host.Host, id peer.ID, q request) (a response, err error) {
	limit := exchangeTime
	if q.Test != "" {
		limit += probeTime
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	stream, err := h.NewStream(network.WithNoDial(ctx, "connected"), id, p2p.AddressProtocolID)
	if err != nil {
		return a, err
	}
	context.AfterFunc(ctx, func() { _ = stream.Reset() })
	if err := json.NewEncoder(stream).Encode(q); err != nil {
		return a, err
	}
	return a, json.NewDecoder(io.LimitReader(stream, maxMessage)).Decode(&a)
}

// responder serves the protocol, for a node or a relay.
type responder struct {
	host   host.Host
	config *Config
	member func(peer.ID) bool // only members may ask for tests
	offer  func(peer.ID, request) offer

	mu     sync.Mutex
	limits map[peer.ID]*rate.Limiter // bounded by the number of members
}

func (r *responder) start(ctx context.Context) {
	r.limits = map[peer.ID]*rate.Limiter{}
	r.host.SetStreamHandler(p2p.AddressProtocolID, func(stream network.Stream) {
		_ = stream.SetDeadline(time.Now().Add(exchangeTime + probeTime))
		var q request
		if json.NewDecoder(io.LimitReader(stream, maxMessage)).Decode(&q) != nil {
			_ = stream.Reset()
			return
		}
		var a response
		if from := stream.Conn().RemotePeer(); q.Test == "" {
			a.offer = r.offer(from, q)
		} else {
			a.Outcome = r.test(ctx, from, q.Test)
		}
		_ = json.NewEncoder(stream).Encode(a) // the peer asks again
		_ = stream.Close()
	})
}

func (r *responder) test(ctx context.Context, from peer.ID, address string) outcome {
	u, err := settings.ParseSite(address)
	if err != nil || !r.member(from) || !r.allow(from) {
		return notAllowed
	}
	return r.config.probe(ctx, u, from, destinationsOf(r.host, from, u))
}

func (r *responder) allow(id peer.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.limits[id] == nil {
		r.limits[id] = rate.NewLimiter(rate.Every(testInterval), testBurst)
	}
	return r.limits[id].Allow()
}

// known returns the other parties, sorted, and then the relays.
func (s *Service) known() []peer.ID {
	all := slices.Sorted(maps.Keys(s.o.Parties))
	for _, id := range s.o.Relays {
		if !slices.Contains(all, id) {
			all = append(all, id)
		}
	}
	return slices.DeleteFunc(all, func(id peer.ID) bool { return id == s.o.Host.ID() })
}

func (s *Service) nameOf(id peer.ID) string {
	name, party := s.o.Parties[id]
	switch {
	case !party:
		return relayName
	case name == "":
		return id.String()
	}
	return name
}

// ownOffer answers a peer. An address that belongs to another node is not passed on.
func (s *Service) ownOffer(from peer.ID, q request) (o offer) {
	if q.Changed && slices.Contains(s.known(), from) {
		s.wakeUp()
	}
	o.URL, o.Pages = s.o.Separate()
	s.mu.Lock()
	defer s.mu.Unlock()
	if own := s.urlLocked(); own != "" && s.address.Via == "" {
		if o.Pages = own + ResultsPath; s.o.Votes {
			o.URL = own
		}
	}
	o.Names = o.URL != ""
	return o
}

// exchange asks the connected parties and relays for their addresses. With changed, it also has
// them ask for this node's.
func (s *Service) exchange(ctx context.Context, changed bool) {
	known := s.known()
	s.mu.Lock()
	via := s.viaLocked()
	s.mu.Unlock()
	var asking sync.WaitGroup
	for _, id := range known {
		if !speaks(s.o.Host, id) {
			continue
		}
		asking.Go(func() {
			a, err := ask(ctx, s.o.Host, id, request{Use: id == via, Changed: changed})
			if err != nil {
				s.o.Log.Debug("cannot ask a peer for its public address", "peer", id, "error", err)
				return
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			if s.state.Offers[id.String()] = a.cleaned(); a.cleaned() == (offer{}) {
				delete(s.state.Offers, id.String())
			}
		})
	}
	asking.Wait()
}

// viaLocked returns the peer whose address is used, or "" if there is none or it is not known yet.
func (s *Service) viaLocked() peer.ID {
	if s.address.Via == "" {
		return ""
	}
	return s.findLocked(s.address.Via)
}

// findLocked returns the party or relay with the given name or ID, if it has a voting page.
func (s *Service) findLocked(name string) peer.ID {
	for _, id := range s.known() {
		if s.state.Offers[id.String()].URL != "" && (id.String() == name || strings.EqualFold(s.nameOf(id), name)) {
			return id
		}
	}
	return ""
}

// offersLocked returns the addresses of the other nodes that this node's voters might reach.
func (s *Service) offersLocked() (all []health.AddressOffer) {
	for _, id := range s.known() {
		if o, ok := s.state.Offers[id.String()]; ok && !o.Taken {
			all = append(all, health.AddressOffer{ID: id.String(), Name: s.nameOf(id), URL: o.URL, Site: o.Pages})
		}
	}
	return all
}

// Partners returns the URLs of the other parties' public pages, for a visitor who came by the given
// host. Addresses on a local network are of use only to visitors on one, and those of loopback only
// to visitors on this machine.
func (s *Service) Partners(visited string) (all []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(s.o.Parties)) {
		if u, err := url.Parse(s.state.Offers[id.String()].Pages); err == nil && u.Host != "" && scopeOf(u.Hostname()) >= scopeOf(visited) {
			all = append(all, u.String())
		}
	}
	return all
}

// scope ranks hosts by how far away they can be reached from.
type scope int

const (
	thisMachine scope = iota
	localNetwork
	internet
)

func scopeOf(name string) scope {
	ip, err := netip.ParseAddr(name)
	switch {
	case web.IsLocalhost(name) || (err == nil && ip.IsLoopback()):
		return thisMachine
	case err == nil && !isPublic(ip.Unmap()):
		return localNetwork
	}
	return internet
}
