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
	maxStreams = 2               // that are served at once
	idleTime   = 2 * time.Minute // without a byte
	askSoon    = 2 * time.Second // between two rounds of questions, at first
	askLater   = 10 * time.Minute
)

// Ledger is one that others can have.
type Ledger interface {
	ExportEntries(ctx context.Context, w io.Writer, progress func(done uint64)) (uint64, error)
}

// Options say what a [Service] has, and what it lacks.
type Options struct {
	Host    host.Host
	Ledgers map[ledger.Hash]Ledger // of earlier networks, which others can have
	// Missing is the network whose ledger is not here; nil if none is missing. Parties are asked for it, and Take keeps it if it is the right one.
	Missing *ledger.Hash
	Parties []peer.ID
	Take    func(context.Context, io.Reader) error
	Log     *slog.Logger
}

// Service gives others what this node has, and gets what it lacks.
type Service struct {
	o       Options
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup

	mu      sync.Mutex
	streams int
}

// Start begins to serve, and to ask for what is missing.
func Start(o Options) *Service {
	s := &Service{o: o}
	s.ctx, s.stop = context.WithCancel(context.Background())
	o.Host.SetStreamHandler(p2p.EarlierProtocolID, s.serve)
	if o.Missing != nil {
		s.running.Go(s.fetch)
	}
	return s
}

// Close returns when nothing of the service runs any more.
func (s *Service) Close() {
	s.o.Host.RemoveStreamHandler(p2p.EarlierProtocolID)
	s.mu.Lock()
	s.stop()
	s.mu.Unlock()
	s.running.Wait()
}

// enter finds a place for a stream.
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
		err = s.send(patient{stream})
	}
	if err != nil {
		s.o.Log.Debug("an earlier ledger was not taken", "peer", stream.Conn().RemotePeer(), "error", err)
		_ = stream.Reset()
	}
}

// send sends the ledger that is asked for; nothing if it is not here.
func (s *Service) send(stream patient) error {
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

// patient gives a stream time as long as bytes go through it.
type patient struct{ network.Stream }

func (p patient) Write(b []byte) (int, error) {
	if err := p.SetDeadline(time.Now().Add(idleTime)); err != nil {
		return 0, err
	}
	return p.Stream.Write(b)
}

func (p patient) Read(b []byte) (int, error) {
	if err := p.SetDeadline(time.Now().Add(idleTime)); err != nil {
		return 0, err
	}
	return p.Stream.Read(b)
}

// fetch asks the parties again and again until one of them has the ledger.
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
				s.o.Log.Info("another party does not give the ledger of the earlier network", "peer", party, "error", err)
			}
		}
	}
}

func (s *Service) ask(party peer.ID) error {
	stream, err := s.o.Host.NewStream(network.WithNoDial(s.ctx, "connected"), party, p2p.EarlierProtocolID)
	if err != nil {
		return err
	}
	defer func() { _ = stream.Reset() }() // all that counts has come
	defer context.AfterFunc(s.ctx, func() { _ = stream.Reset() })()
	in := patient{stream}
	if _, err := in.Write(s.o.Missing[:]); err != nil {
		return err
	}
	var first [1]byte
	if _, err := io.ReadFull(in, first[:]); err != nil {
		return errors.New("it has none")
	}
	return s.o.Take(s.ctx, io.MultiReader(bytes.NewReader(first[:]), in))
}
