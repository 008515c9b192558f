package change

import (
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/p2p"
)

const (
	maxServed    = 16 // concurrent streams of peers that are not parties
	maxFetched   = 4  // concurrent requests to such peers
	exchangeTime = 30 * time.Second
	askInterval  = 2 * time.Second  // for new neighbours, and for all of them after a seal
	maxBehind    = 64               // peers remembered as left behind
	behindTime   = 30 * time.Second // for how long; neighbours compare every ten seconds
	followTime   = 5 * time.Second  // in which a peer that can follow by itself does so
)

// Exchange serves a node's chain, and asks its neighbours for theirs.
type Exchange struct {
	p           *Party
	host        host.Host
	adopt       func(*handover.Chain) error
	beforeServe func(peer.ID)
	served      chan struct{} // semaphores
	fetched     chan struct{}
}

// NewExchange starts serving the party's chain on h, until h is closed. It passes the chains of
// peers to adopt, and calls beforeServe before it sends its own chain to a peer.
func NewExchange(p *Party, h host.Host, adopt func(*handover.Chain) error, beforeServe func(peer.ID)) *Exchange {
	x := &Exchange{
		p:           p,
		host:        h,
		adopt:       adopt,
		beforeServe: beforeServe,
		served:      make(chan struct{}, maxServed),
		fetched:     make(chan struct{}, maxFetched),
	}
	h.SetStreamHandler(p2p.HandoverProtocolID, x.serve)
	return x
}

// enter reserves a slot for a peer. Parties need none, so strangers cannot crowd them out.
func (x *Exchange) enter(slots chan struct{}, id peer.ID) (leave func(), ok bool) {
	if o, err := ledger.ParseOrigin(id.String()); err == nil && x.p.genesis.Names(o) {
		return func() {}, true
	}
	select {
	case slots <- struct{}{}:
		return func() { <-slots }, true
	default:
		return nil, false
	}
}

func (x *Exchange) serve(s network.Stream) {
	leave, ok := x.enter(x.served, s.Conn().RemotePeer())
	if !ok {
		_ = s.Reset()
		return
	}
	defer leave()

	x.beforeServe(s.Conn().RemotePeer())
	err := errors.Join(s.Scope().SetService("handover"), s.SetDeadline(time.Now().Add(exchangeTime)))
	if err == nil {
		_, err = s.Write(x.p.Chain().Bytes())
	}
	if err != nil || s.Close() != nil {
		_ = s.Reset()
	}
}

// fetchChain reads the chain of a connected peer.
func fetchChain(ctx context.Context, h host.Host, id peer.ID) (*handover.Chain, error) {
	s, err := h.NewStream(network.WithNoDial(ctx, "connected"), id, p2p.HandoverProtocolID)
	if err != nil {
		return nil, err
	}
	defer func() { _ = s.Reset() }() // the response has been read by then
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
	raw, err := io.ReadAll(io.LimitReader(s, handover.MaxChain+1))
	if err != nil {
		return nil, err
	}
	return handover.ParseChain(raw)
}

// Ask fetches and adopts a peer's chain. If the peer is not connected, it connects as an anonymous
// client, which nodes of any network admit.
func (x *Exchange) Ask(ctx context.Context, from peer.AddrInfo) (c *handover.Chain, err error) {
	leave, ok := x.enter(x.fetched, from.ID)
	if !ok {
		return nil, errBusy
	}
	defer leave()
	ctx, cancel := context.WithTimeout(ctx, exchangeTime)
	defer cancel()
	h := x.host
	if len(from.Addrs) > 0 && h.Network().Connectedness(from.ID) != network.Connected {
		if h, err = p2p.NewClientHost(); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, h.Close()) }()
		if err := h.Connect(ctx, from); err != nil {
			return nil, err
		}
	}
	if c, err = fetchChain(ctx, h, from.ID); err != nil {
		return nil, err
	}
	return c, x.adopt(c)
}

// OtherNetwork handles a peer that reports another network, and reports whether the two chains have a
// network in common. The connection is then worth keeping, to follow the peer or to compare ledgers.
func (x *Exchange) OtherNetwork(ctx context.Context, id peer.ID, theirs ledger.Hash) (related bool) {
	if x.p.Chain().Index(theirs) >= 0 {
		x.p.noteBehind(id)
		return true
	}
	c, err := x.Ask(ctx, peer.AddrInfo{ID: id})
	if err != nil {
		x.p.o.Log.Debug("cannot get the chain of a peer in another network", "peer", id, "error", err)
		return false
	}
	return c.Index(x.p.genesis.Network()) >= 0 || c.Index(x.p.Chain().First.Network()) >= 0
}

// lag is the period in which a peer has reported an earlier network.
type lag struct{ first, last time.Time }

// noteBehind records that a peer is still in an earlier network.
func (p *Party) noteBehind(id peer.ID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	maps.DeleteFunc(p.behind, func(_ peer.ID, l lag) bool { return now.Sub(l.last) > behindTime })
	if l, known := p.behind[id]; known {
		p.behind[id] = lag{l.first, now}
	} else if len(p.behind) < maxBehind {
		p.behind[id] = lag{now, now}
	}
}

// Run asks each new neighbour for its chain, and all of them periodically while the node holds a
// seal, until ctx is done.
func (x *Exchange) Run(ctx context.Context, neighbours func() []peer.ID) {
	var asking sync.WaitGroup
	defer asking.Wait()
	var answered, busy sync.Map // sets of peer IDs
	for {
		select {
		case <-time.After(askInterval):
		case <-ctx.Done():
			return
		}
		now, sealed := neighbours(), x.p.o.Gate.Check(ctx) != nil
		for id := range answered.Range {
			if sealed || !slices.Contains(now, id.(peer.ID)) {
				answered.Delete(id)
			}
		}
		for _, id := range now {
			if _, done := answered.Load(id); done {
				continue
			}
			if _, running := busy.LoadOrStore(id, true); running {
				continue
			}
			asking.Go(func() {
				defer busy.Delete(id)
				if _, err := x.Ask(ctx, peer.AddrInfo{ID: id}); !errors.Is(err, errBusy) {
					answered.Store(id, true)
				}
			})
		}
	}
}

var errBusy = errors.New("too many chains are being fetched")
