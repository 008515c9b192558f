package reach

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/needtest"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/reach/acmetest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

func newHost(t *testing.T) host.Host {
	t.Helper()
	h, err := libp2p.New(libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"), libp2p.DisableMetrics())
	must(t, err)
	t.Cleanup(func() { _ = h.Close() })
	return h
}

func connect(t *testing.T, a, b host.Host) {
	t.Helper()
	must(t, a.Connect(t.Context(), peer.AddrInfo{ID: b.ID(), Addrs: b.Addrs()}))
	eventually(t, "the peers' protocols", func() bool { return speaks(a, b.ID()) && speaks(b, a.ID()) })
}

// freeAddress returns a loopback address that nothing listens on.
func freeAddress(t *testing.T) netip.AddrPort {
	t.Helper()
	port, err := acmetest.FreePort()
	must(t, err)
	return netip.MustParseAddrPort("127.0.0.1:" + strconv.Itoa(port))
}

// start starts a service whose site responds with the visitor's IP address.
func start(t *testing.T, o Options) *Service {
	t.Helper()
	if o.Host == nil {
		o.Host = newHost(t)
	}
	if o.Dir == "" {
		o.Dir = t.TempDir()
	}
	if o.Voting == nil {
		o.Voting = func(context.Context) bool { return false }
	}
	o.Votes, o.Log, o.Separate = true, slog.New(slog.DiscardHandler), func() (string, string) { return "", "" }
	o.Site = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ip, _, _ := net.SplitHostPort(r.RemoteAddr)
		_, _ = io.WriteString(w, "page for "+ip)
	})
	s := New(o)
	must(t, s.Start())
	t.Cleanup(s.Close)
	return s
}

func choose(t *testing.T, s *Service, address string) *health.Address {
	t.Helper()
	a, err := s.Choose(t.Context(), address)
	must(t, err)
	return a
}

func wantWorks(t *testing.T, a *health.Address, tester string) {
	t.Helper()
	if !a.Works() || a.TestedBy != tester {
		t.Fatalf("got %+v with problem %+v; want it to work, tested by %q", a, a.Problem, tester)
	}
}

func wantProblem(t *testing.T, a *health.Address, reason string) {
	t.Helper()
	if a.Problem == nil || a.Problem.Reason != reason || a.Err() == nil {
		t.Fatalf("got %+v with problem %+v; want problem %s", a, a.Problem, reason)
	}
}

// startCA starts a CA, and returns the settings and the port with which to use it.
func startCA(t *testing.T, lifetime time.Duration) (*acmetest.CA, Config, string) {
	t.Helper()
	at := freeAddress(t)
	ca, err := acmetest.Start(int(at.Port()), lifetime)
	must(t, err)
	t.Cleanup(func() { must(t, ca.Close()) })
	c := Config{Listen: at.String(), Directory: ca.Directory, Roots: x509.NewCertPool(), Resolver: ca.Resolver()}
	c.Roots.AppendCertsFromPEM(ca.Roots)
	return ca, c, ":" + strconv.Itoa(int(at.Port()))
}

const otherDevice = "127.0.0.9"

// visit opens a page as a browser on another device does, and returns the status and the body.
func visit(t *testing.T, c Config, url string) (int, string) {
	t.Helper()
	needtest.LoopbackAddress(t, otherDevice)
	dialer := net.Dialer{Resolver: c.Resolver, LocalAddr: &net.TCPAddr{IP: net.ParseIP(otherDevice)}}
	transport := &http.Transport{DialContext: dialer.DialContext, TLSClientConfig: &tls.Config{RootCAs: c.Roots}, DisableKeepAlives: true}
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	must(t, err)
	request.Header.Set("Accept", "text/html")
	request.Header.Set(clientHeader, "198.51.100.1:1") // must not be believed
	response, err := transport.RoundTrip(request)
	must(t, err)
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	must(t, err)
	return response.StatusCode, string(body)
}

func wantPage(t *testing.T, c Config, url string) {
	t.Helper()
	if status, body := visit(t, c, url); status != http.StatusOK || body != "page for "+otherDevice {
		t.Fatalf("%s: %d %q", url, status, body)
	}
}

func TestLAN(t *testing.T) {
	var mu sync.Mutex
	var lan netip.Addr
	move := func(to netip.Addr) {
		mu.Lock()
		defer mu.Unlock()
		lan = to
	}
	at := freeAddress(t)
	s := start(t, Options{Voting: func(context.Context) bool { return true }, Config: Config{Listen: at.String(), FindLAN: func() (netip.Addr, bool) {
		mu.Lock()
		defer mu.Unlock()
		return lan, lan.IsValid()
	}}})
	wantProblem(t, choose(t, s, settings.LAN), "no-network")

	move(at.Addr())
	must(t, s.Verify(t.Context()))
	url := "http://" + at.String()
	if voting, pages := s.Links(); voting != url || pages != url+ResultsPath || !s.Status().Arrived.IsZero() {
		t.Fatalf("links are %s and %s, with %+v", voting, pages, s.Status())
	}
	if wantPage(t, Config{}, url); s.Status().Arrived.IsZero() {
		t.Error("the phone was not noticed")
	}

	s.watch(t.Context())
	move(netip.MustParseAddr(otherDevice)) // where nothing listens
	a := s.Test(t.Context())
	if wantProblem(t, a, "port-closed"); a.Previous != url || !a.Arrived.IsZero() || s.Verify(t.Context()) == nil {
		t.Errorf("after moving to another network: %+v", a)
	}

	if a := choose(t, s, settings.Off); a.Kind != "" {
		t.Errorf("turned off: %+v", a)
	}
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", at.String())
	must(t, err)
	must(t, l.Close())
}

func TestBestLAN(t *testing.T) {
	const up = net.FlagUp | net.FlagRunning
	ip := netip.MustParseAddr
	useless := []localAddress{
		{ip("127.0.0.1"), "lo", up}, {ip("172.17.0.1"), "docker0", up}, {ip("10.8.0.2"), "tun0", up | net.FlagPointToPoint},
		{ip("192.168.9.9"), "eth1", net.FlagUp}, {ip("169.254.1.1"), "eth2", up}, {ip("fd00::1"), "wlan0", up},
	}
	if got, ok := bestLAN(useless, ip("10.8.0.2")); ok {
		t.Errorf("chose %v", got)
	}
	all := append(useless, localAddress{ip("198.51.100.7"), "eth0", up}, localAddress{ip("192.168.1.5"), "wlan0", up})
	for routed, want := range map[string]string{"10.8.0.2": "192.168.1.5", "198.51.100.7": "198.51.100.7"} {
		if got, _ := bestLAN(all, ip(routed)); got != ip(want) {
			t.Errorf("with the default route at %s: got %v, want %s", routed, got, want)
		}
	}
}

func TestCertificateSurvivesRestart(t *testing.T) {
	for _, name := range []string{"vote.test", "127.0.0.1"} {
		ca, c, port := startCA(t, 90*24*time.Hour)
		s := start(t, Options{Config: c})
		first := choose(t, s, name+port)
		wantWorks(t, first, "")
		wantPage(t, c, first.URL)
		s.Close()

		saved, err := settings.Load(settings.Sources{Flags: map[string]string{settings.Data: s.o.Dir}})
		must(t, err)
		c.Address, err = settings.ParseAddress(saved.Text(settings.PublicAddress))
		must(t, err)
		again := start(t, Options{Config: c, Dir: s.o.Dir}).Test(t.Context())
		if wantWorks(t, again, ""); !again.Certificate.Expires.Equal(first.Certificate.Expires) || ca.Orders.Load() != 1 {
			t.Errorf("%s: %d certificates were ordered", name, ca.Orders.Load())
		}
	}
}

func TestRenewal(t *testing.T) {
	ca, c, port := startCA(t, 6*time.Second)
	c.renewCheck = 200 * time.Millisecond
	s := start(t, Options{Config: c})
	choose(t, s, "vote.test"+port)
	first := s.Status().Certificate
	eventually(t, "a new certificate", func() bool { return s.Status().Certificate.Expires.After(first.Expires) })
	ca.Limited.Store(true)
	eventually(t, "a failed renewal", func() bool {
		c := s.Status().Certificate
		return c.Renewal != nil && c.Renewal.Reason == "rate-limit"
	})
}

func TestTestRenewsExpiredCertificate(t *testing.T) {
	ca, c, port := startCA(t, 3*time.Second)
	s := start(t, Options{Config: c})
	first := choose(t, s, "vote.test"+port).Certificate
	eventually(t, "its expiry", func() bool { return time.Now().After(first.Expires) })

	ca.Limited.Store(true)
	if a := s.Test(t.Context()); a.Works() || a.Certificate.Renewal == nil {
		t.Errorf("while the authority refuses: %+v", a)
	}
	ca.Limited.Store(false)
	if now := s.Test(t.Context()).Certificate; !now.Expires.After(first.Expires) || now.Renewal != nil {
		t.Errorf("the certificate is %+v", now)
	}
}

func TestPlainHTTPRedirects(t *testing.T) {
	_, c, port := startCA(t, time.Hour)
	c.redirectListen = freeAddress(t).String()
	s := start(t, Options{Config: c})
	a := choose(t, s, "vote.test"+port)
	const path = "//other.example/en?x=1"
	if status, body := visit(t, c, "http://"+c.redirectListen+path); status != http.StatusFound || !strings.Contains(body, `"`+a.URL+path+`"`) {
		t.Errorf("%d %s", status, body)
	}

	// The port is given back, and the site works without it.
	choose(t, s, settings.Off)
	l, err := net.Listen("tcp", c.redirectListen)
	must(t, err)
	defer l.Close()
	wantWorks(t, choose(t, s, "vote.test"+port), "")
}

func TestCertificateFailures(t *testing.T) {
	ca, c, port := startCA(t, time.Hour)
	s := start(t, Options{Config: c})
	wantProblem(t, choose(t, s, acmetest.Missing+port), "dns")
	ca.Limited.Store(true)
	wantProblem(t, choose(t, s, "vote.test"+port), "rate-limit")
	ca.Limited.Store(false)
	wantWorks(t, s.Test(t.Context()), "")

	second := start(t, Options{Config: c})
	wantProblem(t, choose(t, second, "second.test"+port), "port-taken")
	second.Close()

	c.Listen = freeAddress(t).String() // the CA connects to the first service
	elsewhere := start(t, Options{Config: c})
	s.Close()
	wantProblem(t, choose(t, elsewhere, "third.test"+port), "port-closed")

	c.Listen, c.Directory = freeAddress(t).String(), "https://"+freeAddress(t).String()
	wantProblem(t, choose(t, start(t, Options{Config: c}), "vote.test"+port), "ca-unreachable")
}

func TestRejectedChoices(t *testing.T) {
	// Only resolve is called, so nothing would be ordered even if a choice were accepted.
	s := start(t, Options{Config: Config{TLS: settings.TLSByACME, Directory: settings.LetsEncrypt}})
	for _, address := range []string{"192.168.1.5", "laptop", "laptop.local", "localhost", "vote.example.org", "via:nobody"} {
		a, err := settings.ParseAddress(address)
		must(t, err)
		if _, err := s.resolve(t.Context(), a); err == nil {
			t.Errorf("%q is accepted", address)
		}
	}
	if _, err := start(t, Options{Config: Config{Fixed: true}}).Choose(t.Context(), settings.Off); err == nil {
		t.Error("an address from the configuration file was changed")
	}
}
