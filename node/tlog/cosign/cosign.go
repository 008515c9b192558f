package cosign

import (
	"context"
	"crypto"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/records"
)

const (
	answerTime = 20 * time.Second // limit for a whole exchange, including gathering cosignatures
	seenTime   = 2 * time.Second  // how long a cosigner waits to see the entries backed
	maxStreams = 16               // concurrent streams served, and concurrent outgoing requests
	maxKept    = 4096             // cached checkpoints of other logs
)

// Options configure a [Service].
type Options struct {
	Host    host.Host
	Genesis *ledger.Genesis
	Own     ledger.Origin
	Key     crypto.Signer
	Store   *store.Store
	Live    *livecount.Ledger
	// MaySign returns nil once the node has confirmed the head of its own log.
	MaySign func() error
	// File stores the sizes of the checkpoints that this node has cosigned. If empty, they are kept
	// only in memory.
	File string
	// Saved is the file in which checkpoints are saved for the time after the network ends. It may be
	// empty.
	Saved string
	Log   *slog.Logger
}

// Service cosigns other nodes' checkpoints and collects cosignatures for its own.
type Service struct {
	o       Options
	ctx     context.Context
	stop    context.CancelFunc
	streams chan struct{} // semaphore for streams being served

	asking    chan struct{} // semaphore for outgoing checkpoint requests
	gathering chan struct{} // held while collecting cosignatures
	mu        sync.Mutex
	running   sync.WaitGroup
	newest    map[ledger.Origin]*proof.Signed // newest checkpoint of each log with a quorum of cosignatures
	last      *signedSizes
	ended     map[ledger.Hash]*Ended // by network
}

// Serve starts a service.
func Serve(o Options) *Service {
	s := &Service{o: o, streams: make(chan struct{}, maxStreams), asking: make(chan struct{}, maxStreams), gathering: make(chan struct{}, 1), newest: map[ledger.Origin]*proof.Signed{}}
	s.ended = map[ledger.Hash]*Ended{}
	s.last = &signedSizes{file: o.File, rules: &o.Genesis.Rules}
	s.ctx, s.stop = context.WithCancel(context.Background())
	o.Host.SetStreamHandler(ProtocolID, s.serve)
	return s
}

// Close resets all streams and waits for their handlers to return. It saves the newest checkpoints.
func (s *Service) Close() {
	s.o.Host.RemoveStreamHandler(ProtocolID)
	s.mu.Lock()
	s.stop()
	s.mu.Unlock()
	s.running.Wait()
	if err := s.saveNewest(); err != nil {
		s.o.Log.Warn("cannot save the newest checkpoints", "error", err)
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
		return s.savedCheckpoint(ctx, q.Ended)
	case q.Sign != nil && q.Of == nil:
		c, err := proof.OpenCheckpoint(s.o.Genesis, q.Sign)
		if err != nil {
			return nil, err
		}
		if c.Origin.PeerID() != stream.Conn().RemotePeer() {
			return nil, errors.New("only a log's origin can ask for its checkpoint to be cosigned")
		}
		return s.cosign(ctx, c)
	case q.Of != nil && q.Sign == nil:
		return s.localCheckpoint(ctx, q.Of.Origin, q.Of.Seq)
	}
	return nil, errors.New("a request must have exactly one of a checkpoint and an entry")
}

// cosign cosigns a checkpoint if the rules in the package documentation allow it.
func (s *Service) cosign(ctx context.Context, c *proof.Signed) (*proof.Signed, error) {
	if err := s.o.MaySign(); err != nil {
		return nil, err
	}
	if err := s.waitBacked(ctx, c.Origin, c.Size); err != nil {
		return nil, err
	}
	root, err := s.o.Store.Root(ctx, c.Origin, c.Size)
	switch {
	case err != nil:
		return nil, err
	case root != c.Root:
		return nil, fmt.Errorf("in this node's copy, the first %d entries have root %s, not %s", c.Size, root.Beside(c.Root), c.Root.Beside(root))
	}
	var cosigned *proof.Signed
	err = s.last.sign(c.Origin, c.Size, func() (err error) {
		cosigned, err = c.Cosign(s.o.Genesis, s.o.Own, s.o.Key, time.Now())
		return err
	})
	return cosigned, err
}

// waitBacked waits until the first size entries of a log are backed in the causal past of this
// node's newest entry. The live count may lag slightly.
func (s *Service) waitBacked(ctx context.Context, o ledger.Origin, size uint64) error {
	ctx, cancel := context.WithTimeout(ctx, seenTime)
	defer cancel()
	for {
		changed := s.o.Live.Changed()
		seen := s.o.Live.SeenBacked(o)
		if size > 0 && size <= seen {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("for %v, this node has seen %d entries that enough cosigners vouch for, not %d", o, seen, size)
		}
	}
}

// Checkpoint returns a checkpoint that covers an entry and is signed by a quorum of cosigners. For
// another party's log it asks that party first and then the cosigners, which may have one cached.
// The error may be an [*records.UnconfirmedError] or a [*proof.CosignersError].
func (s *Service) Checkpoint(ctx context.Context, o ledger.Origin, seq uint64) (*proof.Signed, error) {
	c, err := s.localCheckpoint(ctx, o, seq)
	if err == nil || o == s.o.Own {
		return c, err
	}
	select {
	case s.asking <- struct{}{}:
		defer func() { <-s.asking }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	var failed []error
	asked := map[ledger.Origin]bool{s.o.Own: true}
	for _, from := range append([]ledger.Origin{o}, s.o.Genesis.Cosigners...) {
		if asked[from] {
			continue
		}
		asked[from] = true
		c, err := s.ask(ctx, from, &request{Of: &entry{o, seq}})
		if err == nil {
			err = s.keep(ctx, c, o, seq)
		}
		if err == nil {
			return c, nil
		}
		failed = append(failed, fmt.Errorf("%v: %w", from, err))
	}
	return nil, fmt.Errorf("%w: %w", &proof.CosignersError{Quorum: s.o.Genesis.Quorum}, errors.Join(failed...))
}

// localCheckpoint returns a cached checkpoint or, for this node's own log, collects a new one.
func (s *Service) localCheckpoint(ctx context.Context, o ledger.Origin, seq uint64) (*proof.Signed, error) {
	s.mu.Lock()
	c := s.newest[o]
	s.mu.Unlock()
	switch {
	case c != nil && seq < c.Size:
		return c, nil
	case o == s.o.Own:
		return s.gather(ctx, seq)
	}
	return nil, errors.New("this node has no checkpoint that covers the entry")
}

// keep verifies a checkpoint and caches it.
func (s *Service) keep(ctx context.Context, c *proof.Signed, o ledger.Origin, seq uint64) error {
	if c.Origin != o || c.Size <= seq {
		return errors.New("it sent a different checkpoint from the one requested")
	}
	if err := c.Enough(s.o.Genesis); err != nil {
		return err
	}
	if root, err := s.o.Store.Root(ctx, o, c.Size); err == nil && root != c.Root {
		return fmt.Errorf("its checkpoint has root %s, but the local copy of the log has %s", c.Root.Beside(root), root.Beside(c.Root))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if had := s.newest[o]; had == nil || had.Size < c.Size {
		if had == nil && len(s.newest) >= maxKept {
			clear(s.newest)
		}
		s.newest[o] = c
	}
	return nil
}

// Covered returns the number of entries of a log that a checkpoint can cover: the confirmed ones.
// In a network without cosigners, a checkpoint rests on its origin alone and covers all undisputed
// entries.
func (s *Service) Covered(o ledger.Origin) uint64 {
	if s.o.Genesis.Quorum > 0 {
		return s.o.Live.Log(o).Confirmed
	}
	info, _ := s.o.Store.LogInfo(o)
	return info.Undisputed
}

// gather signs a checkpoint of the confirmed part of this node's log and collects cosignatures for
// it.
func (s *Service) gather(ctx context.Context, seq uint64) (*proof.Signed, error) {
	select {
	case s.gathering <- struct{}{}:
		defer func() { <-s.gathering }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	if err := s.o.MaySign(); err != nil {
		return nil, err
	}
	size := s.Covered(s.o.Own)
	if seq >= size {
		return nil, &records.UnconfirmedError{Origin: s.o.Own, Seq: seq}
	}
	root, err := s.o.Store.Root(ctx, s.o.Own, size)
	if err != nil {
		return nil, err
	}
	c, err := proof.SignCheckpoint(s.o.Genesis, s.o.Key, proof.Checkpoint{Origin: s.o.Own, Size: size, Root: root})
	if err != nil {
		return nil, err
	}
	if c, err = s.gatherFrom(ctx, c); err != nil {
		return nil, err
	}
	return c, s.keep(ctx, c, s.o.Own, seq)
}

// gatherFrom asks all cosigners concurrently and stops at a quorum.
func (s *Service) gatherFrom(ctx context.Context, c *proof.Signed) (*proof.Signed, error) {
	type signature struct {
		by  ledger.Origin
		c   *proof.Signed
		err error
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	signatures := make(chan signature, len(s.o.Genesis.Cosigners))
	first := c
	for _, by := range s.o.Genesis.Cosigners {
		go func() {
			var signed *proof.Signed
			var err error
			if by == s.o.Own {
				signed, err = s.cosign(ctx, first)
			} else {
				signed, err = s.ask(ctx, by, &request{Sign: first.Note})
			}
			signatures <- signature{by, signed, err}
		}()
	}
	var refused []string
	for range s.o.Genesis.Cosigners {
		if c.Enough(s.o.Genesis) == nil {
			break
		}
		one := <-signatures
		if one.err == nil {
			one.c, one.err = c.Merge(s.o.Genesis, one.c)
		}
		if one.err == nil {
			c = one.c
		} else {
			refused = append(refused, fmt.Sprintf("%v: %v", one.by, one.err))
		}
	}
	if err := c.Enough(s.o.Genesis); err != nil {
		return nil, fmt.Errorf("%w: %s", err, strings.Join(refused, "; "))
	}
	return c, nil
}

// ask sends a request to another node and returns the checkpoint in its response.
func (s *Service) ask(ctx context.Context, o ledger.Origin, q *request) (*proof.Signed, error) {
	return s.askIn(ctx, o.PeerID(), s.o.Genesis, q)
}

// askIn is like ask for a checkpoint of the network g.
func (s *Service) askIn(ctx context.Context, id peer.ID, g *ledger.Genesis, q *request) (*proof.Signed, error) {
	raw, err := json.Marshal(q)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	stream, err := s.o.Host.NewStream(ctx, id, ProtocolID)
	if err != nil {
		return nil, fmt.Errorf("unreachable: %w", err)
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
	return proof.OpenCheckpoint(g, a.Checkpoint)
}
