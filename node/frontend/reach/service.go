package reach

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/caddyserver/certmagic"
	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p"
)

// ResultsPath is the path of the public pages below a public address. The voting page is at the root.
const ResultsPath = "/results"

// StateFile is the file in a data directory that keeps other nodes' addresses, and what is known of
// this node's, between runs.
const StateFile = "addresses.json"

const (
	// refreshInterval is the time between checks of the listener and of other nodes' addresses.
	refreshInterval = 30 * time.Second
	// minPause is the minimum time between checks, so that peers cannot keep a node busy.
	minPause = 200 * time.Millisecond
	maxState = 1 << 20 // bytes
)

// Options configures a [Service].
type Options struct {
	Config
	Dir  string // the data directory
	Host host.Host
	// Parties maps each party to its name.
	Parties map[peer.ID]string
	// Relays are the other nodes whose addresses may be used: relays and configured peers.
	Relays []peer.ID
	// Replaced maps retired keys to their parties' current ones.
	Replaced map[peer.ID]peer.ID
	// Site serves the pages, and Votes says whether they include the voting page.
	Site  http.Handler
	Votes bool
	// Separate returns the URLs of the voting page and public pages that have their own listeners.
	Separate func() (voting, pages string)
	// Voting reports whether any ballot is open.
	Voting func(context.Context) bool
	// StayAwake, if set, runs while a ballot is open; see [StayAwake].
	StayAwake func(context.Context) error
	// Cards, if set, returns the URLs on the cards of the ballots that have not ended.
	Cards func(context.Context) []string
	Log   *slog.Logger
}

// state is the content of [StateFile].
type state struct {
	Offers map[string]offer `json:"offers"`           // by peer ID
	Voting string           `json:"voting,omitempty"` // the URL at which the open ballots began
	Visit  proxyVisit       `json:"visit,omitzero"`
	Uptime uptime           `json:"uptime,omitzero"`
}

// Service serves and tests a node's public address.
type Service struct {
	o       Options
	stop    context.CancelFunc
	wake    chan struct{}
	running sync.WaitGroup

	allowSleep context.CancelFunc // ends Options.StayAwake, or nil; owned by run

	changing  sync.Mutex // serialises refresh and Choose, and guards the next three fields
	closed    bool
	announced string // the URL that peers were last told about
	saved     []byte // the content of the state file

	mu            sync.Mutex
	address       settings.Address
	endpoint      *endpoint
	failure       *health.AddressProblem // why there is no endpoint
	lan           netip.Addr
	state         state
	cards         []string // see Options.Cards
	tested        result
	arrived       time.Time
	fromInternet  time.Time // the last arrival from a public IP address
	reachesItself bool      // a test from this machine has succeeded, so its failures are real
	started       time.Time // zero until Start has begun to listen
	checked       time.Time // when watch last ran, by the wall clock
	sleepErr      error     // why Options.StayAwake failed in this period of voting
}

// New returns a service that does nothing until [Service.Start].
func New(o Options) *Service {
	if o.FindLAN == nil {
		o.FindLAN = findLAN
	}
	if o.HasRouteOut == nil {
		o.HasRouteOut = hasRouteOut
	}
	s := &Service{o: o, address: o.Address, stop: func() {}, wake: make(chan struct{}, 1)}
	if _, err := jsonfile.Read(filepath.Join(o.Dir, StateFile), maxState, &s.state); err != nil {
		// An unreadable file is ignored, because peers send their addresses again.
		s.state = state{}
	}
	if s.state.Offers == nil {
		s.state.Offers = map[string]offer{}
	}
	s.checked = s.state.Uptime.Seen
	s.saved, _ = json.Marshal(s.state)
	for old, now := range o.Replaced {
		s.replaceKey(old.String(), now.String())
	}
	return s
}

// replaceKey lets a party's address follow it to its new key.
func (s *Service) replaceKey(old, now string) {
	if s.address.Via == old {
		s.address.Via = now
	}
	if theirs, ok := s.state.Offers[old]; ok {
		s.state.Offers[now] = cmp.Or(s.state.Offers[now], theirs)
		delete(s.state.Offers, old)
	}
}

// Start listens, and starts exchanging and watching addresses. A failure to listen is reported in
// the status and retried, so that the console stays available to correct it.
func (s *Service) Start() error {
	peers, err := s.o.Host.EventBus().Subscribe([]any{new(event.EvtPeerIdentificationCompleted), new(event.EvtPeerProtocolsUpdated)})
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(context.Background())
	s.stop = stop
	s.changing.Lock()
	s.listen()
	s.changing.Unlock()
	s.mu.Lock()
	s.started = time.Now()
	s.mu.Unlock()
	member := func(id peer.ID) bool { return slices.Contains(s.known(), id) }
	(&responder{host: s.o.Host, config: &s.o.Config, member: member, offer: s.ownOffer}).start(ctx)
	context.AfterFunc(ctx, func() { _ = peers.Close() })
	s.running.Go(func() {
		for e := range peers.Out() {
			var id peer.ID
			switch e := e.(type) {
			case event.EvtPeerIdentificationCompleted:
				id = e.Peer
			case event.EvtPeerProtocolsUpdated:
				id = e.Peer
			}
			if speaks(s.o.Host, id) && member(id) {
				s.wakeUp()
			}
		}
	})
	s.running.Go(func() { s.run(ctx) })
	return nil
}

func (s *Service) run(ctx context.Context) {
	for retry := minPause; ctx.Err() == nil; retry = min(2*retry, refreshInterval) {
		s.refresh(ctx)
		s.watch(ctx)
		s.changing.Lock()
		s.save()
		s.changing.Unlock()

		pause := refreshInterval
		if s.awaitsOffer() { // a relay offers its address to a new key only after the enrolment
			pause = retry
		}
		select {
		case <-time.After(minPause):
		case <-ctx.Done():
		}
		select {
		case <-time.After(pause):
		case <-s.wake:
			retry = minPause
		case <-ctx.Done():
		}
	}
}

// awaitsOffer reports whether the chosen address is another node's, and is not available.
func (s *Service) awaitsOffer() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	via := s.viaLocked()
	return s.address.Via != "" && (via == "" || s.state.Offers[via.String()].Taken)
}

// Release gives up the relay's address until the next start. Only [Service.Close] may follow.
func (s *Service) Release(ctx context.Context) {
	s.stop()
	s.changing.Lock()
	defer s.changing.Unlock()
	s.closed = true
	s.mu.Lock()
	via := s.viaLocked()
	s.mu.Unlock()
	if via == "" {
		return
	}
	if _, err := ask(ctx, s.o.Host, via, request{Use: false}); err != nil {
		s.o.Log.Debug("cannot release the relay's address", "relay", via, "error", err)
	}
}

func (s *Service) wakeUp() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Close stops serving, and waits for requests in progress.
func (s *Service) Close() {
	s.o.Host.RemoveStreamHandler(p2p.AddressProtocolID)
	s.stop()
	s.running.Wait()
	s.changing.Lock()
	defer s.changing.Unlock()
	s.closed = true
	s.switchTo(settings.Address{})
	s.save()
}

// Choose changes the address at once, saves it for later runs, and tests it. The error reports an
// invalid choice; a failed test is part of the result.
func (s *Service) Choose(ctx context.Context, text string) (*health.Address, error) {
	a, err := settings.ParseAddress(text)
	if err != nil {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "write a name such as vote.example.org", "this is not a web address: %v", err)
	}
	if s.o.Fixed {
		return nil, problem.Refuse(problem.ClassDenied, "address-fixed", "change it there, and start the node again",
			"the setting %s is given by a flag, a variable or the configuration file", settings.PublicAddress)
	}
	if a, err = s.resolve(ctx, a); err != nil {
		return nil, err
	}
	s.changing.Lock()
	if err = settings.Choose(s.o.Dir, map[string]string{settings.PublicAddress: a.String()}); err == nil && a.String() != s.address.String() {
		s.switchTo(a)
	}
	s.changing.Unlock()
	if err != nil {
		return nil, err
	}
	return s.Test(ctx), nil
}

// resolve replaces a name after "via:" with that node's ID. It rejects
// addresses for which no public certificate authority would issue a certificate.
func (s *Service) resolve(ctx context.Context, a settings.Address) (settings.Address, error) {
	s.refresh(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	if a.Via != "" {
		id := s.findLocked(a.Via)
		if id == "" {
			return a, problem.Refuse(problem.ClassNotFound, "not-found", "check that it runs this release, is connected, and has a public address", "%q has not offered an address", a.Via)
		}
		return settings.Address{Via: id.String()}, nil
	}
	if a.URL == nil {
		return a, nil
	}
	name := a.URL.Hostname()
	if isExample(name) {
		return a, problem.Refuse(problem.ClassUsage, "usage", "write a name that belongs to your organisation", "the name %s is only an example", name)
	}
	publicCA := !a.Proxy && a.URL.Scheme == "https" && s.o.TLS == settings.TLSByACME && s.o.Directory == settings.LetsEncrypt
	if publicCA && !canHavePublicCertificate(name) {
		return a, problem.Refuse(problem.ClassUsage, "usage", "for phones on the same Wi-Fi, choose the local network instead", "%s cannot be reached from the internet", name)
	}
	return a, nil
}

// canHavePublicCertificate reports whether a host is a qualified name or an IP address on the internet.
func canHavePublicCertificate(host string) bool {
	return certmagic.SubjectQualifiesForPublicCert(host) && scopeOf(host) == internet && strings.ContainsAny(host, ".:")
}

// switchTo closes the current endpoint and forgets its tests. The caller holds changing.
func (s *Service) switchTo(a settings.Address) {
	s.mu.Lock()
	old := s.endpoint
	s.address, s.endpoint, s.failure = a, nil, nil
	s.tested, s.arrived, s.fromInternet = result{}, time.Time{}, time.Time{}
	s.reachesItself = false
	s.mu.Unlock()
	old.close()
}

// refresh retries listening, follows the local network, and exchanges addresses with other nodes.
func (s *Service) refresh(ctx context.Context) {
	s.changing.Lock()
	defer s.changing.Unlock()
	if s.closed {
		return
	}
	s.listen()
	now := s.Status().URL
	s.exchange(ctx, now != s.announced)
	if learned := s.Status().URL; learned != now {
		s.exchange(ctx, false) // a relay that has just become known must be asked to forward
	}
	s.announced = now
	s.save()
}

// listen opens the endpoint if there should be one. The caller holds changing.
func (s *Service) listen() {
	a, e, failure := s.address, s.endpoint, s.failure
	var lan netip.Addr
	if a.LAN {
		lan, _ = s.o.FindLAN()
	}
	switch {
	case e != nil || a.String() == "":
	case a.Via != "":
		e, failure = s.serveRelay()
	default:
		e, failure = s.o.open(a, s.o.Dir, s.Observe(s.o.Site), s.o.Log)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if lan != s.lan {
		s.arrived = time.Time{}
	}
	if failure != nil && s.failure == nil {
		s.o.Log.Warn("cannot serve the public address", "why", failure.Message, "error", failure.Detail)
	}
	s.endpoint, s.failure, s.lan = e, failure, lan
}

func (s *Service) save() {
	s.mu.Lock()
	raw, err := json.Marshal(s.state)
	s.mu.Unlock()
	if err == nil && !bytes.Equal(raw, s.saved) {
		err = jsonfile.Write(filepath.Join(s.o.Dir, StateFile), json.RawMessage(raw), 0o600)
	}
	if err != nil {
		s.o.Log.Warn("cannot save the state of the public address", "error", err)
		return
	}
	s.saved = raw
}

// Observe returns a handler that answers tests and notes visitors before it calls next.
func (s *Service) Observe(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == identityPath {
			w.Header().Set("Content-Type", "application/json")
			w.Header().Set("Cache-Control", "no-store")
			_ = json.NewEncoder(w).Encode(identity{s.o.Host.ID().String()}) // the client may be gone
			return
		}
		if strings.Contains(r.Header.Get("Accept"), "text/html") {
			s.noteVisitor(r)
		}
		next.ServeHTTP(w, r)
	})
}

// noteVisitor records a request for a page, unless it comes from this machine.
func (s *Service) noteVisitor(r *http.Request) {
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	ip := from.Addr().Unmap()
	local, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	if err != nil || (local != nil && local.AddrPort().Addr().Unmap() == ip) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.address.Proxy && !s.noteProxyVisitLocked(ip) {
		return
	}
	s.arrived = time.Now()
	// Scanners come by IP address, which proves nothing about a name.
	if u := s.address.URL; u != nil && isPublic(ip) && web.HostName(r.Host) == u.Hostname() {
		s.fromInternet = s.arrived
	}
}

// urlLocked returns the URL of the public address, or "" if there is none at present.
func (s *Service) urlLocked() string {
	switch a := s.address; {
	case a.URL != nil:
		return a.URL.String()
	case a.Via != "":
		return s.state.Offers[s.viaLocked().String()].URL
	case a.LAN && s.endpoint != nil && s.lan.IsValid():
		return "http://" + netip.AddrPortFrom(s.lan, s.endpoint.addr().AddrPort().Port()).String()
	}
	return ""
}

// Links returns the URLs of the voting page and the public pages. Either may be empty. The public
// address takes precedence over separate listeners.
func (s *Service) Links() (voting, pages string) {
	voting, pages = s.o.Separate()
	s.mu.Lock()
	defer s.mu.Unlock()
	switch own, theirs := s.urlLocked(), s.state.Offers[s.viaLocked().String()]; {
	case own == "":
	case s.address.Via != "" && !theirs.Forwards:
		return own, cmp.Or(theirs.Pages, pages)
	case s.o.Votes:
		return own, own + ResultsPath
	default:
		pages = own + ResultsPath
	}
	return voting, pages
}

// Status returns the state of the address. Its Kind is empty if there is none.
func (s *Service) Status() *health.Address {
	separate, _ := s.o.Separate()
	s.mu.Lock()
	defer s.mu.Unlock()
	a := &health.Address{URL: s.urlLocked(), Fixed: s.o.Fixed, Arrived: s.arrived, Offers: s.offersLocked()}
	var failure *health.AddressProblem
	switch {
	case s.address.LAN:
		if a.Kind = health.AddressLAN; !s.lan.IsValid() {
			failure = noLAN()
		}
	case s.address.Proxy:
		a.Kind = health.AddressProxy
		if a.Arrived.IsZero() && s.state.Visit.URL == a.URL {
			a.Arrived = s.state.Visit.At
		}
	case s.address.URL != nil:
		a.Kind = health.AddressOwn
	case s.address.Via != "":
		a.Kind = health.AddressVia
		a.Via, failure = s.viaStatusLocked()
	case separate != "":
		a.Kind, a.URL = health.AddressSeparate, separate
	}
	if s.tested.url == a.URL {
		a.Tested, a.TestedBy, a.Problem = s.tested.at, s.tested.by, s.tested.problem
		a.NoWebSockets = s.tested.noWebSockets
	}
	if s.endpoint != nil {
		s.endpoint.describe(a)
	}
	a.Problem = cmp.Or(s.failure, failure, a.Problem)
	if s.address.Proxy && a.Problem != nil {
		a.Problem = proxyProblem(*a.Problem, s.ProxyTarget())
	}
	if s.state.Voting != a.URL {
		a.Previous = s.state.Voting
	}
	for _, url := range s.cards {
		if url != a.URL {
			a.Previous = url
		}
	}
	return a
}

func (s *Service) viaStatusLocked() (name string, _ *health.AddressProblem) {
	via := s.viaLocked()
	if via == "" {
		name = s.address.Via
		if id, err := peer.Decode(name); err == nil {
			name = s.nameOf(id)
		}
		return name, explain("not-offered", "ask them to set one up, or choose another address", nil, "%s offers no public address", name)
	}
	if s.state.Offers[via.String()].Taken {
		return s.nameOf(via), explain("relay-taken", "use that party's address, or have it give the relay up", nil, "the relay serves the pages of another party")
	}
	return s.nameOf(via), nil
}
