package p2p

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// Client queries a node's ledger without joining the network as a node. It is used to audit a peer
// and to compare two peers. It is not safe for concurrent use.
type Client struct {
	host       host.Host
	to         peer.AddrInfo
	codec      *codec
	genesis    *ledger.Genesis
	frontier   ledger.Frontier
	delegation []byte // nil for an anonymous client
}

// Dial connects to a node using an ephemeral identity, and reads with the rights of key unless that is
// nil. The error is a [*netstatus.UnreachableError], or wraps [store.ErrOtherNetwork] or, if a
// private network refuses the client, [netstatus.ErrNotAdmitted].
func Dial(ctx context.Context, to peer.AddrInfo, g *ledger.Genesis, key ed25519.PrivateKey) (*Client, error) {
	codec, err := newCodec()
	if err != nil {
		return nil, err
	}
	h, err := NewClientHost()
	if err != nil {
		return nil, err
	}
	c := &Client{host: h, to: to, codec: codec, genesis: g}
	if key != nil {
		c.delegation = delegate(key, h.ID(), to.ID)
	}
	if err := h.Connect(ctx, to); err != nil {
		return nil, errors.Join(NewUnreachableError(to, err), h.Close())
	}
	if _, err := c.Frontier(ctx); err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return c, nil
}

// NewClientHost returns a dial-only host with an ephemeral identity.
func NewClientHost() (host.Host, error) { return newClientHost() }

// NewClientHostWithKey returns a dial-only host that identifies itself with key.
func NewClientHostWithKey(key ed25519.PrivateKey) (host.Host, error) {
	identity, err := crypto.UnmarshalEd25519PrivateKey(key)
	if err != nil {
		return nil, err
	}
	return newClientHost(libp2p.Identity(identity))
}

func newClientHost(more ...libp2p.Option) (host.Host, error) {
	return libp2p.New(append(more, transports(nil), libp2p.NoListenAddrs, libp2p.EnableRelay(), libp2p.DisableMetrics(), libp2p.UserAgent(userAgent))...)
}

func (c *Client) newStream(ctx context.Context) (network.Stream, error) {
	if c.delegation == nil {
		return c.host.NewStream(ctx, c.to.ID, syncProtocols...)
	}
	s, err := c.host.NewStream(ctx, c.to.ID, InspectProtocolID)
	if err != nil {
		return nil, err
	}
	if _, err := s.Write(c.delegation); err != nil {
		return nil, errors.Join(err, s.Reset())
	}
	return s, nil
}

func (c *Client) open(ctx context.Context) (*session, func(error), error) {
	s, err := c.newStream(network.WithNoDial(ctx, "connected"))
	if err != nil {
		return nil, nil, NewUnreachableError(c.to, explainRefusal(err))
	}
	stop := context.AfterFunc(ctx, func() { _ = s.Reset() })
	session := newSession(s)
	return session, func(err error) { stop(); session.close(err) }, nil
}

// Frontier returns the frontier that the node reports.
func (c *Client) Frontier(ctx context.Context) (f ledger.Frontier, err error) {
	s, end, err := c.open(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { end(err) }()
	own := have{network: c.genesis.Network()}
	_, c.frontier, err = s.frontier(&own, nil)
	if err != nil && !errors.Is(err, store.ErrOtherNetwork) {
		return nil, NewUnreachableError(c.to, explainRefusal(err))
	}
	return slices.Clone(c.frontier), err
}

// Entries yields the node's entries of one log with from ≤ seq < to. They are decoded but not
// validated.
func (c *Client) Entries(ctx context.Context, o ledger.Origin, from, to uint64) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		for seq := from; seq < to; {
			var failed error
			n := uint64(0)
			for e, err := range c.pullFrom(ctx, o, seq) {
				if err != nil {
					failed = err
					break
				}
				if e.Header.Origin != o || e.Header.Seq != seq+n {
					failed = fmt.Errorf("%w: wrong entry in response", errFrame)
					break
				}
				n++
				if !yield(e, nil) || seq+n == to {
					return
				}
			}
			if failed != nil {
				yield(nil, failed)
				return
			}
			if n == 0 {
				return
			}
			seq += n
		}
	}
}

// pullFrom pulls one log starting at from. A pull must name the preceding entry, so it asks the
// node for that entry first.
func (c *Client) pullFrom(ctx context.Context, o ledger.Origin, from uint64) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		s, end, err := c.open(ctx)
		if err != nil {
			yield(nil, err)
			return
		}
		defer func() { end(errors.New("done")) }()
		start := logStart{origin: o, size: from, before: newest}
		if from > 0 {
			before, err := s.statement(o, from-1)
			if err != nil {
				yield(nil, err)
				return
			}
			if before == nil {
				return
			}
			start.head = before.Hash
		}
		_ = s.s.SetDeadline(time.Now().Add(ioTimeout))
		if err := s.send(framePull, start.append(nil)); err != nil {
			yield(nil, err)
			return
		}

		for {
			kind, body, err := s.answer()
			if err != nil {
				yield(nil, err)
				return
			}
			switch kind {
			case frameEntry, framePacked, frameRun:
				entries, _, err := c.codec.parseEntries(c.genesis, kind, body)
				if err != nil {
					yield(nil, err)
					return
				}
				for _, e := range entries {
					if !yield(e, nil) {
						return
					}
				}
			case frameBatch:
				if err := s.send(frameMore, nil); err != nil {
					yield(nil, err)
					return
				}
			case frameEnd, frameOther:
				return
			default:
				yield(nil, unexpected(kind))
				return
			}
		}
	}
}

// Evidence returns the node's encoded evidence against an origin, or nil if it has none. The
// evidence is not verified.
func (c *Client) Evidence(ctx context.Context, o ledger.Origin) (raw []byte, err error) {
	s, end, err := c.open(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { end(err) }()
	p := entryRef{origin: o}
	kind, body, err := s.ask(frameEvidence, p.append(nil))
	if err != nil || kind != frameEvidence {
		return nil, err
	}
	return slices.Clone(body), nil
}

// Close closes the connection.
func (c *Client) Close() error { return c.host.Close() }
