package earlier

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/p2p"
)

const (
	maxStreams = 4               // served concurrently
	idleTime   = 2 * time.Minute // idle timeout of a stream
	askSoon    = time.Second     // initial retry interval
	askLater   = time.Minute
)

// Ledger is a ledger that can be served to peers.
type Ledger interface {
	ExportEntries(ctx context.Context, w io.Writer, progress func(done uint64)) (uint64, error)
}

// Options configures a [Service].
type Options struct {
	Host    host.Host
	Ledgers map[ledger.Hash]Ledger // the earlier ledgers to serve
	// FetchMissing fetches the ledgers that the node lacks, and is retried until it succeeds. It is
	// nil if there are none.
	FetchMissing func(context.Context, *Service) error
	// Neighbours returns the peers to ask, in order.
	Neighbours func() []peer.ID
	// MayFetch reports whether a peer may have a ledger or a cut.
	MayFetch func(id peer.ID, wanted ledger.Hash) bool
	// Cut writes the cut with a digest, or nothing. It serves requests that Ledgers does not.
	Cut func(ctx context.Context, digest ledger.Hash, w io.Writer) error
	// Evidence returns the evidence about earlier networks that their final ledgers lack.
	Evidence func(context.Context) [][]byte
	Log      *slog.Logger
}

// Service serves earlier ledgers and fetches missing ones.
type Service struct {
	o       Options
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup
	// skipping is held while a request is skipping to its offset. That costs the client no bandwidth,
	// so all clients together get only one core for it.
	skipping sync.Mutex

	mu      sync.Mutex
	streams int
}

// Start starts the service.
func Start(o Options) *Service {
	s := &Service{o: o}
	s.ctx, s.stop = context.WithCancel(context.Background())
	o.Host.SetStreamHandler(p2p.EarlierProtocolID, s.serve)
	o.Host.SetStreamHandler(p2p.HasEarlierProtocolID, func(stream network.Stream) { _ = stream.Reset() })
	if o.FetchMissing != nil {
		o.Host.SetStreamHandler(p2p.IncompleteProtocolID, func(stream network.Stream) { _ = stream.Reset() })
		s.running.Go(s.fetch)
	}
	return s
}

// Close stops the service and waits for its goroutines.
func (s *Service) Close() {
	s.o.Host.RemoveStreamHandler(p2p.EarlierProtocolID)
	s.o.Host.RemoveStreamHandler(p2p.HasEarlierProtocolID)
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
	var offset uint64
	if err := binary.Read(stream, binary.BigEndian, &offset); err != nil {
		return err
	}
	if !s.o.MayFetch(stream.Conn().RemotePeer(), wanted) {
		return stream.ResetWithError(network.StreamGated)
	}

	var out io.Writer = stream
	if offset > 0 {
		deadline := time.Now().Add(idleTime)
		s.skipping.Lock()
		unlock := sync.OnceFunc(s.skipping.Unlock)
		defer unlock()
		out = &skipWriter{w: stream, skip: offset, deadline: deadline, skipped: unlock}
	}

	var err error
	switch l := s.o.Ledgers[wanted]; {
	case l != nil:
		_, err = l.ExportEntries(s.ctx, out, nil)
	case wanted == evidenceRequest:
		err = writeEvidence(out, s.o.Evidence(s.ctx))
	default:
		err = s.o.Cut(s.ctx, wanted, out)
	}
	if err != nil {
		return err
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

// fetch polls the neighbours, with backoff, until they have sent the missing ledgers. A new neighbour
// ends the wait, because it may stay only for one sync.
func (s *Service) fetch() {
	var asked []peer.ID
	var retry time.Time
	isNew := func(id peer.ID) bool { return !slices.Contains(asked, id) }

	for pause := askSoon; ; {
		select {
		case <-time.After(askSoon):
		case <-s.ctx.Done():
			return
		}

		neighbours := s.o.Neighbours()
		due := time.Now().After(retry) || slices.ContainsFunc(neighbours, isNew)
		asked = neighbours
		if !due {
			continue
		}

		err := s.o.FetchMissing(s.ctx, s)
		if err == nil || s.ctx.Err() != nil {
			return
		}
		s.o.Log.Debug("fetching the earlier network's ledger failed", "error", err)
		retry = time.Now().Add(pause)
		pause = min(2*pause, askLater)
	}
}

// Fetch asks the neighbours for the ledger of a network, or for the cut with a digest, until take
// accepts one.
func (s *Service) Fetch(ctx context.Context, wanted ledger.Hash, take func(context.Context, io.Reader) error) error {
	errs := []error{errors.New("no neighbour sent the ledger")}
	for _, id := range s.o.Neighbours() {
		err := s.Ask(ctx, id, wanted, take)
		if err == nil {
			return nil
		}
		errs = append(errs, fmt.Errorf("%v: %w", id, err))
	}
	return errors.Join(errs...)
}

// Ask is like [Service.Fetch] for one connected peer.
func (s *Service) Ask(ctx context.Context, id peer.ID, wanted ledger.Hash, take func(context.Context, io.Reader) error) error {
	downloading, stop := context.WithCancel(ctx)
	defer stop() // resets the stream; the response has been read by then
	in := &download{s: s, ctx: downloading, peer: id, wanted: wanted}
	if err := in.open(); err != nil {
		return err
	}

	var first [1]byte
	if _, err := io.ReadFull(in, first[:]); err != nil {
		return errors.New("the peer does not have it")
	}
	err := take(ctx, io.MultiReader(bytes.NewReader(first[:]), in))
	if err != nil && ctx.Err() == nil {
		s.o.Log.Info("a peer's answer about an earlier network was not accepted", "peer", id, "error", err)
	}
	return err
}
