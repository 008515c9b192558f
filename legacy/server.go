package legacy

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"pyvnode/legacy/dataroot"
)

// Server serves the original protocol from a node's ledger and accounts.
//
// The protocol's encryption deters only casual eavesdroppers: all messages of a session share one
// key stream and none is authenticated. The server therefore listens on loopback by default.
type Server struct {
	options  Options
	ledger   Ledger
	accounts Accounts
	log      *slog.Logger

	site      *site
	homes     *homes
	throttle  *throttle
	visits    logLimiter
	listener  net.Listener
	checking  chan struct{} // semaphore for the single running `rcheck`
	transfers chan struct{} // semaphore for uploads and downloads
	coding    chan struct{} // semaphore for encoding and decoding messages

	stopping chan struct{}   // closed when Close begins
	ctx      context.Context // cancelled when running commands must abort
	cancel   context.CancelFunc
	lastID   atomic.Uint64
	done     sync.WaitGroup

	mu      sync.Mutex
	closing bool
	open    map[*connection]struct{}
	from    map[netip.Prefix]int // open connections per address
	delayed int                  // connections whose greeting is being delayed
}

// closeGrace is how long [Server.Close] waits for running commands.
const closeGrace = 5 * time.Second

// Start opens the data root, listens and serves until Close is called. Errors come from the file
// system or the listener, and include advice where the fix is not obvious.
func Start(ctx context.Context, o Options, ledger Ledger, accounts Accounts) (*Server, error) {
	s, err := newServer(o, ledger, accounts)
	if err != nil {
		return nil, err
	}
	o = s.options
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", o.Address)
	if err != nil {
		s.cancel()
		return nil, fmt.Errorf("cannot listen on %s for the original protocol (is another server running?): %w", o.Address, err)
	}
	s.listen(listener)
	return s, nil
}

// Serve is like [Start] but uses an existing listener, which Close closes.
func Serve(listener net.Listener, o Options, ledger Ledger, accounts Accounts) (*Server, error) {
	s, err := newServer(o, ledger, accounts)
	if err != nil {
		return nil, err
	}
	s.listen(listener)
	return s, nil
}

func (s *Server) listen(listener net.Listener) {
	s.listener = listener
	s.announce()
	s.done.Go(s.accept)
}

// newServer returns a server that is not listening yet.
func newServer(o Options, ledger Ledger, accounts Accounts) (*Server, error) {
	o = o.withDefaults()
	if o.Dir == "" {
		return nil, errors.New("the server for the original protocol requires a directory")
	}
	site, err := openSite(o.Dir)
	if err != nil {
		return nil, err
	}
	homes, err := openHomes(filepath.Join(o.Dir, payloadDir), o.Limits)
	if err != nil {
		return nil, err
	}
	s := &Server{
		options: o, ledger: ledger, accounts: accounts, log: o.Logger,
		site: site, homes: homes, throttle: newThrottle(!o.ThrottleOff),
		checking: make(chan struct{}, 1), transfers: make(chan struct{}, o.Limits.Transfers), coding: make(chan struct{}, maxCoding),
		stopping: make(chan struct{}), open: map[*connection]struct{}{}, from: map[netip.Prefix]int{},
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	return s, nil
}

// announce logs the server's address, and warns if other machines can reach it.
func (s *Server) announce() {
	s.log.Info("serving the original protocol", "address", s.Addr().String(), "version", Version, "site", s.site.id)

	// On loopback the operator has nothing to fix, so the protocol's limits are only information.
	level := slog.LevelInfo
	if a, isTCP := s.Addr().(*net.TCPAddr); isTCP && !a.IP.IsLoopback() {
		level = slog.LevelWarn
		s.log.Warn("the original protocol is reachable from other machines; listen on loopback and connect clients through a tunnel", "address", a.String())
	}

	s.log.Log(s.ctx, level, "the encryption of the original protocol is weak: "+
		"all messages of a session share one key stream, and tampering is not detected")
	if !s.options.Production {
		s.log.Log(s.ctx, level, "development mode: rput and rcheck do not require a second factor")
	}
}

// Addr returns the address on which the server listens.
func (s *Server) Addr() net.Addr { return s.listener.Addr() }

// Connections returns how many connections are open.
func (s *Server) Connections() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.open)
}

// Hosts returns the configured replication hosts.
func (s *Server) Hosts() []string { return s.site.hosts() }

// AddHost adds a replication host, given as host:port.
func (s *Server) AddHost(host string) error {
	switch {
	case !dataroot.IsHost(host):
		return errors.New("the host must be given as host:port")
	case s.options.ReplicationOff:
		return errors.New("replication is off on this server")
	}
	return s.site.addHost(host)
}

// RemoveHost removes a replication host.
func (s *Server) RemoveHost(host string) error { return s.site.deleteHost(host) }

// Close stops accepting connections and waits for the server to shut down. Idle connections are
// closed immediately, and others when their command finishes or after a grace period.
func (s *Server) Close() error {
	var err error
	if s.listener != nil {
		err = s.listener.Close()
	}
	s.mu.Lock()
	if !s.closing {
		s.closing = true
		close(s.stopping)
	}
	for c := range s.open {
		c.stopReading()
	}
	s.mu.Unlock()
	grace := time.AfterFunc(closeGrace, func() {
		s.cancel()
		s.mu.Lock()
		defer s.mu.Unlock()
		for c := range s.open {
			_ = c.conn.Close()
		}
	})
	s.done.Wait()
	grace.Stop()
	s.cancel()
	return err
}

func (s *Server) accept() {
	for {
		conn, err := s.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			// Out of file descriptors, or the client disconnected early. Existing connections are
			// unaffected.
			s.log.Warn("cannot accept connection", "error", err)
			select {
			case <-time.After(100 * time.Millisecond):
			case <-s.stopping:
				return
			}
			continue
		}
		s.serve(conn)
	}
}

// serve starts serving a connection or refuses it with a reason. It does not block.
func (s *Server) serve(conn net.Conn) {
	c := s.newConnection(conn, remoteAddr(conn))
	wait, refusal := s.admit(c)
	if refusal != "" {
		c.session.logAnonymous(slog.LevelWarn, refused, "reason", refusal)
		c.refuse(refusal)
		return
	}
	s.done.Go(func() {
		defer s.leave(c)
		if wait > 0 && !s.pause(wait) {
			_ = conn.Close()
			return
		}
		c.serve()
	})
}

func remoteAddr(conn net.Conn) netip.Addr {
	if a, isTCP := conn.RemoteAddr().(*net.TCPAddr); isTCP {
		return a.AddrPort().Addr().Unmap()
	}
	return netip.Addr{}
}

// admit registers a connection and returns the delay for its greeting, or the reason for refusing
// it.
func (s *Server) admit(c *connection) (wait time.Duration, refusal string) {
	from := clientPrefix(c.session.from)
	wait = s.throttle.delay(from, time.Now())
	s.mu.Lock()
	defer s.mu.Unlock()
	limits := s.options.Limits
	switch {
	case s.closing:
		return 0, "The server is stopping."
	case len(s.open) >= limits.Connections:
		return 0, "Too many connections, try again later."
	case s.from[from] >= limits.PerAddress:
		return 0, "Too many connections from your address, close some first."
	case wait > 0 && s.delayed >= limits.Delayed:
		return 0, "Too many connections at once, try again later."
	}
	s.open[c] = struct{}{}
	s.from[from]++
	if wait > 0 {
		s.delayed++
	}
	return wait, ""
}

// pause delays a greeting. It returns false if the server is stopping.
func (s *Server) pause(wait time.Duration) bool {
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.delayed--
	}()
	select {
	case <-time.After(wait):
		return true
	case <-s.stopping:
		return false
	}
}

func (s *Server) leave(c *connection) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, c)
	from := clientPrefix(c.session.from)
	if s.from[from]--; s.from[from] <= 0 {
		delete(s.from, from)
	}
}

func (s *Server) nextID() string { return strconv.FormatUint(s.lastID.Add(1), 10) }
