package cosign

import (
	"bytes"
	"context"
	"crypto"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
)

const (
	answerTime = 20 * time.Second // limit for a whole exchange, including gathering cosignatures
	seenTime   = 2 * time.Second  // how long a node waits to catch up with a peer's request
	maxStreams = 16               // concurrent streams served, and concurrent outgoing requests
)

// Options configure a [Service].
type Options struct {
	Host  host.Host
	Own   ledger.Origin
	Key   crypto.Signer
	Store *store.Store
	Live  *livecount.Ledger
	// MaySign returns nil once the node has confirmed the head of its own log.
	MaySign func() error
	Files   Files
	Log     *slog.Logger
}

// Service cosigns other nodes' checkpoints and collects cosignatures for its own.
type Service struct {
	*Checkpoints // of the current network

	o       Options
	ctx     context.Context
	stop    context.CancelFunc
	streams chan struct{} // semaphore for streams being served
	asking  chan struct{} // semaphore for outgoing checkpoint requests

	mu       sync.Mutex
	running  sync.WaitGroup
	networks []*Checkpoints // the current one first
}

// Serve starts answering peers. [Service.Run] does the background work.
func Serve(o Options) *Service {
	s := &Service{o: o, streams: make(chan struct{}, maxStreams), asking: make(chan struct{}, maxStreams)}
	s.Checkpoints = s.newCheckpoints(o.Store, o.Files)
	s.live = o.Live
	s.networks = []*Checkpoints{s.Checkpoints}

	s.ctx, s.stop = context.WithCancel(context.Background())
	o.Host.SetStreamHandler(ProtocolID, s.serve)
	return s
}

// AddEnded starts serving the checkpoints of an earlier network. certified says whether a quorum
// signed its final ledger.
func (s *Service) AddEnded(final *store.Store, certified bool, files Files) *Checkpoints {
	n := s.newCheckpoints(final, files)
	n.certified = certified

	s.mu.Lock()
	defer s.mu.Unlock()
	s.networks = append(s.networks, n)
	return n
}

func (s *Service) allNetworks() []*Checkpoints {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.networks
}

// Close resets all streams and waits for their handlers to return.
func (s *Service) Close() {
	s.o.Host.RemoveStreamHandler(ProtocolID)
	s.mu.Lock()
	s.stop()
	s.mu.Unlock()
	s.running.Wait()

	for _, n := range s.allNetworks() {
		n.save() // in case an earlier attempt failed
	}
}

// serve handles one stream.
func (s *Service) serve(stream network.Stream) {
	s.mu.Lock()
	closing := s.ctx.Err() != nil
	if !closing {
		s.running.Add(1)
	}
	s.mu.Unlock()
	if closing {
		_ = stream.Reset()
		return
	}
	defer s.running.Done()
	ctx, cancel := context.WithTimeout(s.ctx, answerTime)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = stream.Reset() })
	defer stop()
	a := new(answer)
	select {
	case s.streams <- struct{}{}:
		defer func() { <-s.streams }()
		signed, err := s.answer(ctx, stream)
		if err != nil {
			s.o.Log.Debug("a checkpoint was not signed", "peer", stream.Conn().RemotePeer(), "error", err)
			a.Refused = err.Error()
		} else {
			a.Checkpoint = signed.Note
		}
	default:
		a.Refused = "the node is too busy at the moment"
	}
	raw, err := json.Marshal(a)
	if err == nil {
		_, err = stream.Write(raw)
	}
	if err != nil || stream.Close() != nil {
		_ = stream.Reset()
	}
}

func (s *Service) answer(ctx context.Context, stream network.Stream) (*proof.Signed, error) {
	if err := stream.Scope().SetService("cosign"); err != nil {
		return nil, err
	}
	q := new(request)
	if err := read(stream, q); err != nil {
		return nil, err
	}
	switch {
	case q.Ended != nil && q.Sign == nil && q.Of == nil:
		for _, n := range s.allNetworks() {
			if n.genesis.Network() == q.Ended.Network {
				return n.local(ctx, store.Ref(q.Ended.entry))
			}
		}
		return nil, errors.New("this node has no ledger of that network")
	case q.Sign != nil && q.Of == nil:
		return s.answerSign(ctx, stream.Conn().RemotePeer(), q.Sign)
	case q.Of != nil && q.Sign == nil:
		return s.local(ctx, store.Ref(*q.Of))
	}
	return nil, errors.New("a request must have exactly one of a checkpoint and an entry")
}

// answerSign cosigns a peer's checkpoint, or keeps it if it has a quorum's signatures already.
func (s *Service) answerSign(ctx context.Context, from peer.ID, note []byte) (*proof.Signed, error) {
	origin, err := ledger.ParseOrigin(from.String())
	if err != nil {
		return nil, err
	}
	for _, n := range s.allNetworks() {
		if !bytes.HasPrefix(note, []byte(proof.PartyName(n.genesis.Network(), origin)+"\n")) {
			continue
		}
		c, err := proof.OpenCheckpoint(n.genesis, note)
		if err != nil {
			return nil, err
		}
		if n.genesis.Quorum > 0 && c.Enough(n.genesis) == nil {
			return c, n.keep(ctx, c)
		}
		return n.cosign(ctx, c)
	}
	return nil, errors.New("only a log's origin can ask for its checkpoint to be cosigned, in a network that this node has")
}

// ask sends a request to a peer, and verifies the response as a checkpoint of the network g.
func (s *Service) ask(ctx context.Context, id peer.ID, g *ledger.Genesis, q *request) (*proof.Signed, error) {
	note, err := s.exchange(ctx, id, q)
	if err != nil {
		return nil, err
	}
	return proof.OpenCheckpoint(g, note)
}

// exchange sends a request to a peer, and returns the unverified checkpoint in its response.
func (s *Service) exchange(ctx context.Context, id peer.ID, q *request) ([]byte, error) {
	raw, err := json.Marshal(q)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	stream, err := s.o.Host.NewStream(ctx, id, ProtocolID)
	if err != nil {
		s.o.Log.Debug("cannot open a stream for a checkpoint", "peer", id, "error", err)
		return nil, errors.New("unreachable")
	}
	stop := context.AfterFunc(ctx, func() { _ = stream.Reset() })
	defer stop()
	defer func() { _ = stream.Reset() }() // the response has been read by then
	if _, err = stream.Write(raw); err == nil {
		err = stream.CloseWrite()
	}
	a := new(answer)
	if reading := read(stream, a); reading != nil {
		return nil, errors.Join(err, reading)
	}
	if a.Refused != "" {
		return nil, fmt.Errorf("refused: %.300s", a.Refused)
	}
	return a.Checkpoint, nil
}
