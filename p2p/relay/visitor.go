package relay

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
	"golang.org/x/time/rate"
)

// Limits on the circuits of visitors. A vote or an answer to an invitation takes a few seconds and
// well under a megabyte.
const (
	maxVisitors    = 128 // circuits in total
	maxFromAddress = 64  // circuits from one IP address, which a whole hall may share
	visitTime      = 2 * time.Minute
	visitBytes     = 16 << 20 // for each circuit, in both directions together
	visitorRate    = 1 << 20  // bytes per second for all visitors together
)

var errVisitOver = errors.New("the visitor's circuit has used up its allowance")

// meteredHost applies the visitor limits to the streams that libp2p's relay handles. That relay has
// only one set of limits, which would apply to members too.
type meteredHost struct {
	host.Host
	s *Service
}

func (h meteredHost) SetStreamHandler(id protocol.ID, handle network.StreamHandler) {
	h.Host.SetStreamHandler(id, func(stream network.Stream) {
		if h.s.IsMember(stream.Conn().RemotePeer()) {
			handle(stream)
		} else if visit := h.s.visitors.admit(stream); visit != nil {
			handle(visit)
		} else {
			_ = stream.ResetWithError(network.StreamResourceLimitExceeded)
		}
	})
}

// visitors counts the open circuits of visitors.
type visitors struct {
	bandwidth *rate.Limiter

	mu     sync.Mutex
	total  int
	byHost map[string]int
}

func newVisitors() *visitors {
	return &visitors{bandwidth: rate.NewLimiter(visitorRate, visitorRate), byHost: map[string]int{}}
}

// admit wraps a visitor's stream in its limits, or returns nil if there is no free slot.
func (v *visitors) admit(stream network.Stream) *visit {
	from := stream.Conn().RemoteMultiaddr()[0].Value()
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.total == maxVisitors || v.byHost[from] == maxFromAddress {
		return nil
	}
	v.total++
	v.byHost[from]++
	s := &visit{Stream: stream, bandwidth: v.bandwidth}
	s.ctx, s.end = context.WithTimeout(context.Background(), visitTime)
	context.AfterFunc(s.ctx, func() {
		if errors.Is(s.ctx.Err(), context.DeadlineExceeded) {
			_ = stream.Reset()
		}
		v.mu.Lock()
		defer v.mu.Unlock()
		v.total--
		if v.byHost[from]--; v.byHost[from] == 0 {
			delete(v.byHost, from)
		}
	})
	return s
}

// visit is a visitor's stream to the relay. Closing it frees its slot.
type visit struct {
	network.Stream
	ctx       context.Context
	end       context.CancelFunc
	bandwidth *rate.Limiter
	used      atomic.Int64 // bytes
}

func (s *visit) charge(n int) error {
	if s.used.Add(int64(n)) > visitBytes {
		return errVisitOver
	}
	return s.bandwidth.WaitN(s.ctx, n)
}

func (s *visit) Read(p []byte) (int, error) {
	n, err := s.Stream.Read(p)
	if err == nil {
		err = s.charge(n)
	}
	return n, err
}

func (s *visit) Write(p []byte) (int, error) {
	if err := s.charge(len(p)); err != nil {
		return 0, err
	}
	return s.Stream.Write(p)
}

func (s *visit) Close() error {
	s.end()
	return s.Stream.Close()
}

func (s *visit) Reset() error {
	s.end()
	return s.Stream.Reset()
}
