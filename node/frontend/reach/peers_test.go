package reach

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/node/base/settings"
	"pyvnode/p2p"
)

func TestPartner(t *testing.T) {
	officeHost, oakHost, oldHost := newHost(t), newHost(t), newHost(t)
	parties := map[peer.ID]string{officeHost.ID(): "Office", oakHost.ID(): "Oak", oldHost.ID(): "Old"}
	office := start(t, Options{Host: officeHost, Parties: parties})
	oak := start(t, Options{Host: oakHost, Parties: parties})
	connect(t, officeHost, oakHost)
	must(t, oakHost.Connect(t.Context(), peer.AddrInfo{ID: oldHost.ID(), Addrs: oldHost.Addrs()})) // lacks the protocol

	url := "http://" + freeAddress(t).String()
	wantWorks(t, choose(t, oak, url), "Office")
	eventually(t, "Oak's address", func() bool { return slices.Equal(office.Partners("localhost"), []string{url + ResultsPath}) })
	if links := office.Partners("vote.example.org"); len(links) > 0 {
		t.Errorf("visitors from the internet are sent to %v", links)
	}
	wantWorks(t, choose(t, office, "via:oak"), "")
	if oak.Test(t.Context()); len(oak.Status().Offers) > 0 {
		t.Errorf("the office passes on Oak's address as its own: %+v", oak.Status().Offers)
	}

	if !oak.ownOffer(office.o.Host.ID(), request{}).Names {
		t.Error("Oak did not say that its page reads names")
	}

	moved := "http://" + freeAddress(t).String()
	choose(t, oak, moved)
	eventually(t, "Oak's new address", func() bool { return office.Status().URL == moved })
	oak.Close()
	wantProblem(t, office.Test(t.Context()), "port-closed")
	office.Close()

	again := start(t, Options{Parties: parties, Dir: office.o.Dir, Config: Config{Address: settings.Address{Via: "Oak"}}})
	if voting, pages := again.Links(); voting != moved || pages != moved+ResultsPath {
		t.Errorf("after a restart without Oak, links are %q and %q", voting, pages)
	}
	again.Close()

	newKey := newHost(t).ID()
	rotated := start(t, Options{Parties: map[peer.ID]string{newKey: "Oak"}, Replaced: map[peer.ID]peer.ID{oakHost.ID(): newKey},
		Dir: office.o.Dir, Config: Config{Address: settings.Address{Via: oakHost.ID().String()}}})
	if voting, _ := rotated.Links(); voting != moved {
		t.Errorf("after Oak replaced its key, the voting page is %q", voting)
	}
}

func TestPeerCannotChooseURL(t *testing.T) {
	var requests, strays atomic.Int32
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1); r.URL.RequestURI() != identityPath {
			strays.Add(1)
		}
		http.Redirect(w, r, "/secret", http.StatusFound)
	}))
	defer site.Close()
	party, stranger := start(t, Options{}).o.Host, start(t, Options{}).o.Host
	tester := start(t, Options{Parties: map[peer.ID]string{party.ID(): "Oak"}}).o.Host
	connect(t, party, tester)
	connect(t, stranger, tester)

	if a, err := ask(t.Context(), stranger, tester.ID(), request{Test: site.URL}); err != nil || a.Outcome != notAllowed {
		t.Errorf("a stranger gets %q, %v", a.Outcome, err)
	}
	test := func(url string) outcome {
		a, err := ask(t.Context(), party, tester.ID(), request{Test: url})
		must(t, err)
		return a.Outcome
	}
	otherMachine := strings.Replace(site.URL, "127.0.0.1", "127.0.0.2", 1)
	for _, url := range []string{site.URL + "/secret", site.URL + "?x", otherMachine} {
		if got := test(url); got != notAllowed || requests.Load() > 0 {
			t.Errorf("%s: %q after %d requests", url, got, requests.Load())
		}
	}
	if got := test(site.URL); got != otherSite || requests.Load() != 1 || strays.Load() > 0 {
		t.Errorf("a redirect: %q after %d requests", got, requests.Load())
	}
	eventually(t, "the rate limit", func() bool { return test(site.URL) == notAllowed })
}

// TestPeerDestinations checks the rule alone, and connects to nothing.
func TestPeerDestinations(t *testing.T) {
	own := []netip.Addr{netip.MustParseAddr("192.168.1.5")}
	for to, want := range map[string]bool{
		"192.168.1.5:4782": true, "[::ffff:192.168.1.5]:443": true, "11.0.0.1:443": true, "11.0.0.1:25": false,
		"192.168.1.1:443": false, "127.0.0.1:443": false, "169.254.0.1:443": false, "100.64.0.1:443": false,
		"0.0.0.0:443": false, "[::1]:443": false, "[fd00::1]:443": false, "[::ffff:10.0.0.1]:443": false,
	} {
		if got := peerDestinations(own, "https")(netip.MustParseAddrPort(to)); got != want {
			t.Errorf("%s: got %v", to, got)
		}
	}
	if peerDestinations(own, "http")(netip.MustParseAddrPort("11.0.0.1:443")) {
		t.Error("plain HTTP to the internet is allowed")
	}
}

func TestOffersAreCleaned(t *testing.T) {
	for _, url := range []string{"javascript:alert(1)", "https://a.example/path", "https://a.example#x", `https://a"b.example`, "https://u@a.example"} {
		if got := (offer{URL: url, Pages: url}).cleaned(); got != (offer{}) {
			t.Errorf("%q is kept as %+v", url, got)
		}
	}
}

func TestRelay(t *testing.T) {
	_, c, port := startCA(t, time.Hour)
	relayHost, dir := newHost(t), t.TempDir()
	member := func() *Service {
		return start(t, Options{Relays: []peer.ID{relayHost.ID()}, Config: Config{Roots: c.Roots, Resolver: c.Resolver}})
	}
	office, rival, stranger := member(), member(), member()
	c.Address, _ = settings.ParseAddress("relay.test" + port)
	startGateway := func() *Gateway {
		g, err := StartGateway(GatewayOptions{Config: c, Dir: dir, Host: relayHost, Log: slog.New(slog.DiscardHandler),
			Member: func(id peer.ID) bool { return id != stranger.o.Host.ID() }})
		must(t, err)
		g.endpoint.acme.await(t.Context(), false)
		return g
	}
	g := startGateway()
	defer func() { g.Close() }()
	url := c.Address.String()
	if status, _ := visit(t, c, url); status != http.StatusBadGateway {
		t.Errorf("a relay without a node answers %d", status)
	}
	for _, s := range []*Service{office, rival, stranger} {
		connect(t, s.o.Host, relayHost)
	}
	if _, err := stranger.Choose(t.Context(), "via:relay"); err == nil {
		t.Error("a stranger can use the relay's address")
	}
	wantWorks(t, choose(t, office, "via:relay"), "")
	wantPage(t, c, url)

	g.Close()
	g = startGateway()
	connect(t, rival.o.Host, relayHost)
	wantProblem(t, choose(t, rival, "via:relay"), "relay-taken")
	wantWorks(t, office.Test(t.Context()), "")

	// Only the chosen relay may send requests, and claim a visitor's address.
	connect(t, rival.o.Host, office.o.Host)
	direct := &http.Transport{DialContext: dialBackend(rival.o.Host)}
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+office.o.Host.ID().String(), nil)
	must(t, err)
	if response, err := direct.RoundTrip(request); err == nil {
		_ = response.Body.Close()
		t.Error("another peer's request was answered")
	}

	choose(t, office, settings.Off)
	wantWorks(t, rival.Test(t.Context()), "")
	rival.Release(t.Context())
	wantWorks(t, choose(t, office, "via:relay"), "")
}

func TestSecondNodeOverrulesAFailedTest(t *testing.T) {
	oak, elm := newHost(t), newHost(t)
	office := start(t, Options{Parties: map[peer.ID]string{oak.ID(): "Oak", elm.ID(): "Elm"}})
	var asked atomic.Int32
	for _, h := range []host.Host{oak, elm} {
		h.SetStreamHandler(p2p.AddressProtocolID, func(stream network.Stream) {
			defer func() { _ = stream.Close() }()
			q, a := request{}, response{Outcome: reached}
			if json.NewDecoder(stream).Decode(&q) == nil && q.Test != "" && asked.Add(1) == 1 {
				a.Outcome = noAnswer
			}
			_ = json.NewEncoder(stream).Encode(a) // a lost answer fails the check below
		})
		connect(t, office.o.Host, h)
	}

	got, _ := office.testOwn(t.Context(), &url.URL{Scheme: "http", Host: freeAddress(t).String()})

	if got != reached || asked.Load() != 2 {
		t.Errorf("got %q after %d tests, want %q after 2", got, asked.Load(), reached)
	}
}
