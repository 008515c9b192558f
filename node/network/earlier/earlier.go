package earlier

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/p2p"
)

const (
	maxStreams = 2               // served concurrently
	idleTime   = 2 * time.Minute // idle timeout of a stream
	askSoon    = 2 * time.Second // initial retry interval
	askLater   = 10 * time.Minute
)

// Ledger is a ledger that can be served to peers.
type Ledger interface {
	ExportEntries(ctx context.Context, w io.Writer, progress func(done uint64)) (uint64, error)
}

// Options configures a [Service].
type Options struct {
	Host    host.Host
	Ledgers map[ledger.Hash]Ledger // the earlier ledgers to serve
	// Missing is the network whose ledger to fetch from Parties, or nil. Take validates and stores
	// it.
	Missing *ledger.Hash
	Parties []peer.ID
	Take    func(context.Context, io.Reader) error
	Log     *slog.Logger
}

// Service serves earlier ledgers and fetches a missing one.
type Service struct {
	o       Options
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup

	mu      sync.Mutex
	streams int
}

// Start starts the service.
func Start(o Options) *Service {
	s := &Service{o: o}
	s.ctx, s.stop = context.WithCancel(context.Background())
	o.Host.SetStreamHandler(p2p.EarlierProtocolID, s.serve)
	if o.Missing != nil {
		s.running.Go(s.fetch)
	}
	return s
}

// Close stops the service and waits for its goroutines.
func (s *Service) Close() {
	s.o.Host.RemoveStreamHandler(p2p.EarlierProtocolID)
	s.mu.Lock()
	s.stop()
	s.mu.Unlock()
	s.running.Wait()
}

// enter reserves a stream slot, and reports whether one was free.
func (s *Service) enter() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil || s.streams >= maxStreams {
		return false
	}
	s.running.Add(1)
	s.streams++
	return true
}

func (s *Service) leave() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.streams--
	s.running.Done()
}

func (s *Service) serve(stream network.Stream) {
	if !s.enter() {
		_ = stream.Reset()
		return
	}
	defer s.leave()
	defer context.AfterFunc(s.ctx, func() { _ = stream.Reset() })()
	err := stream.Scope().SetService("earlier")
	if err == nil {
		err = s.send(idleStream{stream})
	}
	if err != nil {
		s.o.Log.Debug("sending an earlier ledger failed", "peer", stream.Conn().RemotePeer(), "error", err)
		_ = stream.Reset()
	}
}

// send sends the requested ledger, or nothing if this node lacks it.
func (s *Service) send(stream idleStream) error {
	var wanted ledger.Hash
	if _, err := io.ReadFull(stream, wanted[:]); err != nil {
		return err
	}
	if l := s.o.Ledgers[wanted]; l != nil {
		if _, err := l.ExportEntries(s.ctx, stream, nil); err != nil {
			return err
		}
	}
	return stream.Close()
}

// idleStream extends a stream's deadline on every read and write.
type idleStream struct{ network.Stream }

func (p idleStream) Write(b []byte) (int, error) {
	if err := p.SetDeadline(time.Now().Add(idleTime)); err != nil {
		return 0, err
	}
	return p.Stream.Write(b)
}

func (p idleStream) Read(b []byte) (int, error) {
	if err := p.SetDeadline(time.Now().Add(idleTime)); err != nil {
		return 0, err
	}
	return p.Stream.Read(b)
}

// fetch polls the parties, with backoff, until one sends the ledger.
func (s *Service) fetch() {
	for pause := askSoon; ; pause = min(2*pause, askLater) {
		select {
		case <-time.After(pause):
		case <-s.ctx.Done():
			return
		}
		for _, party := range s.o.Parties {
			if party == s.o.Host.ID() || s.o.Host.Network().Connectedness(party) != network.Connected {
				continue
			}
			err := s.ask(party)
			if err == nil {
				return
			}
			if s.ctx.Err() == nil {
				s.o.Log.Info("fetching the earlier network's ledger failed", "peer", party, "error", err)
			}
		}
	}
}

func (s *Service) ask(party peer.ID) error {
	stream, err := s.o.Host.NewStream(network.WithNoDial(s.ctx, "connected"), party, p2p.EarlierProtocolID)
	if err != nil {
		return err
	}
	defer func() { _ = stream.Reset() }() // the response has been read by then
	defer context.AfterFunc(s.ctx, func() { _ = stream.Reset() })()
	in := idleStream{stream}
	if _, err := in.Write(s.o.Missing[:]); err != nil {
		return err
	}
	var first [1]byte
	if _, err := io.ReadFull(in, first[:]); err != nil {
		return errors.New("the peer does not have it")
	}
	return s.o.Take(s.ctx, io.MultiReader(bytes.NewReader(first[:]), in))
}
