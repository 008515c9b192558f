package reach

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/gostream"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p"
)

// backendFile is the file in a relay's directory with the ID of the node that gets its requests.
const backendFile = "pages"

const (
	// clientHeader carries the visitor's address from the relay, so that limits apply per visitor.
	clientHeader = "Pyvnode-Client"
	// These limit the requests and the distinct long polls in flight to the node, in all and for one
	// visitor. Others wait.
	maxRequests, visitorRequests = 128, 96
	maxPolls, visitorPolls       = 64, 32
	// maxForwardedBody is the size in bytes of the largest request that the public sites accept.
	maxForwardedBody = 64 << 10
	// forwardTime limits the wait for a response. A vote can wait over a minute for cosigners.
	forwardTime = 2 * time.Minute
)

// GatewayOptions configures a [Gateway].
type GatewayOptions struct {
	Config
	Dir    string // the relay's directory
	Host   host.Host
	Member func(peer.ID) bool
	Log    *slog.Logger
}

// Gateway is the public address of a standalone relay. It forwards requests to the first member
// that asks for them, until that member gives them up. It also tests its members' own addresses.
type Gateway struct {
	o               GatewayOptions
	stop            context.CancelFunc
	endpoint        *endpoint // nil without an address
	requests, polls *http.Transport

	mu      sync.Mutex
	backend peer.ID
}

// StartGateway starts a gateway. Without an address, it only runs tests.
func StartGateway(o GatewayOptions) (*Gateway, error) {
	if o.Address.LAN || o.Address.Via != "" {
		return nil, &settings.Error{Where: settings.PublicAddress, Detail: "a relay needs a domain name or an IP address"}
	}
	g := &Gateway{o: o}
	raw, err := durable.ReadFile(filepath.Join(o.Dir, backendFile), maxIdentity)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	g.backend, _ = peer.Decode(strings.TrimSpace(string(raw))) // empty if no node has asked
	g.requests = backendTransport(o.Host, maxRequests)
	g.polls = backendTransport(o.Host, maxPolls)
	if o.Address.URL != nil {
		var failure *health.AddressProblem
		if g.endpoint, failure = o.open(o.Address, o.Dir, admit(g.proxy(g.requests), g.proxy(g.polls)), o.Log); failure != nil {
			return nil, (&health.Address{Problem: failure}).Err()
		}
	}
	ctx, stop := context.WithCancel(context.Background())
	g.stop = stop
	(&responder{host: o.Host, config: &g.o.Config, member: o.Member, offer: g.offer}).start(ctx)
	return g, nil
}

func backendTransport(h host.Host, connections int) *http.Transport {
	return &http.Transport{
		DialContext: dialBackend(h), MaxConnsPerHost: connections, MaxIdleConnsPerHost: connections / 4,
		IdleConnTimeout: 10 * time.Second, ResponseHeaderTimeout: forwardTime, DisableCompression: true,
	}
}

// dialBackend returns a dial function for URLs whose host is a peer ID.
func dialBackend(h host.Host) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, _, address string) (net.Conn, error) {
		name, _, _ := strings.Cut(address, ":")
		id, err := peer.Decode(name)
		if err != nil {
			return nil, errors.New("no node uses this relay's address")
		}
		return gostream.Dial(network.WithNoDial(ctx, "members connect to the relay"), h, id, p2p.PagesProtocolID)
	}
}

func (g *Gateway) proxy(transport *http.Transport) http.Handler {
	return &httputil.ReverseProxy{
		Transport: transport,
		Rewrite: func(r *httputil.ProxyRequest) {
			g.mu.Lock()
			defer g.mu.Unlock()
			r.Out.URL.Scheme, r.Out.URL.Host = "http", g.backend.String()
			r.Out.Header.Set(clientHeader, r.In.RemoteAddr)
		},
		ErrorLog: slog.NewLogLogger(g.o.Log.Handler(), slog.LevelDebug),
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			g.o.Log.Debug("cannot forward a request", "error", err)
			w.Header().Set("Retry-After", "30")
			http.Error(w, "The organiser's computer is offline. Please try again later.", http.StatusBadGateway)
		},
	}
}

// admit passes on complete requests, within each visitor's share. Long polls have their own handler.
func admit(requests, polls http.Handler) http.Handler {
	shares := newVisitorShares(visitorRequests)
	polls = &sharedPolls{next: polls, shares: newVisitorShares(visitorPolls)}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !bufferBody(w, r) {
			return
		}
		control := http.NewResponseController(w)
		_ = control.SetWriteDeadline(time.Now().Add(forwardTime)) // on failure the old deadline stays
		w = web.DownloadWriter(w)
		if isPoll(r) {
			polls.ServeHTTP(w, r)
			return
		}

		release, ok := shares.acquire(r.Context(), r.RemoteAddr)
		if !ok {
			return
		}
		defer release()
		defer web.KeepConnection(r.Context())()
		requests.ServeHTTP(w, r)
	})
}

// bufferBody reads a request's body, so that a slow upload holds no connection to the node. If that
// fails, it answers the request and reports false.
func bufferBody(w http.ResponseWriter, r *http.Request) bool {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxForwardedBody))
	switch {
	case errors.As(err, new(*http.MaxBytesError)):
		http.Error(w, "The request is too large.", http.StatusRequestEntityTooLarge)
	case err != nil:
		http.Error(w, "The request is incomplete.", http.StatusBadRequest)
	default:
		r.Body = io.NopCloser(bytes.NewReader(body))
	}
	return err == nil
}

// offer describes the address to a member, and assigns or releases it as asked.
func (g *Gateway) offer(from peer.ID, q request) offer {
	if g.endpoint == nil || !g.o.Member(from) {
		return offer{}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	switch free := g.backend == "" || !g.o.Member(g.backend); {
	case q.Use && free:
		g.assign(from)
	case !q.Use && g.backend == from:
		g.assign("")
	}
	url := g.o.Address.String()
	return offer{URL: url, Pages: url + ResultsPath, Forwards: true, Taken: g.backend != from && g.backend != "" && g.o.Member(g.backend)}
}

func (g *Gateway) assign(id peer.ID) {
	if err := durable.WriteFile(filepath.Join(g.o.Dir, backendFile), []byte(id.String()+"\n"), 0o600); err != nil {
		g.o.Log.Error("cannot save which node serves the pages", "error", err)
		return
	}
	g.backend = id
	g.o.Log.Info("the node that serves the pages has changed", "peer", id)
}

// Close stops the gateway.
func (g *Gateway) Close() {
	g.o.Host.RemoveStreamHandler(p2p.AddressProtocolID)
	g.stop()
	g.endpoint.close()
	g.requests.CloseIdleConnections()
	g.polls.CloseIdleConnections()
}

// serveRelay serves the requests that the chosen relay forwards.
func (s *Service) serveRelay() (*endpoint, *health.AddressProblem) {
	l, err := gostream.Listen(s.o.Host, p2p.PagesProtocolID)
	if err != nil {
		return nil, explain("relay", "start the node again", err, "cannot accept requests from a relay")
	}
	site := s.Observe(s.o.Site)
	e := &endpoint{listener: relayListener{l, s}}
	e.http = web.NewHTTPServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if client, err := netip.ParseAddrPort(r.Header.Get(clientHeader)); err == nil {
			r.RemoteAddr = client.String()
		}
		site.ServeHTTP(w, r)
	}), s.o.Log)
	e.serve(s.o.Log)
	return e, nil
}

// relayListener accepts streams only from the relay whose address this node uses.
type relayListener struct {
	net.Listener
	s *Service
}

func (l relayListener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		l.s.mu.Lock()
		via := l.s.viaLocked()
		forwards := l.s.state.Offers[via.String()].Forwards
		l.s.mu.Unlock()
		if forwards && c.RemoteAddr().String() == via.String() {
			return c, nil
		}
		_ = c.Close()
	}
}
