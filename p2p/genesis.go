package p2p

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
)

// serveGenesis handles one stream of the genesis protocol.
func (n *Network) serveGenesis(s network.Stream) {
	leave, ok := n.enter(s)
	if !ok {
		return
	}
	defer leave()
	err := s.Scope().SetService("genesis")
	if err == nil {
		err = s.SetDeadline(time.Now().Add(ioTimeout))
	}
	if err == nil {
		_, err = s.Write(n.genesis.Bytes())
	}
	if err != nil {
		n.log.Debug("cannot send the genesis document", "peer", s.Conn().RemotePeer(), "error", err)
		_ = s.Reset()
	}
}

// FetchGenesis fetches a node's genesis document, waiting up to 20 seconds. The result is at most
// [ledger.MaxGenesis] bytes long and is not validated: the caller must compare its SHA-256 with the
// network ID or trust the peer. The error is a [*netstatus.UnreachableError] or describes the peer's
// protocol violation.
func FetchGenesis(ctx context.Context, from peer.AddrInfo) ([]byte, error) {
	return fetchDocument(ctx, from, GenesisProtocolID, "genesis document", ledger.MaxGenesis)
}

// FetchChain is like [FetchGenesis] for the node's chain of networks.
func FetchChain(ctx context.Context, from peer.AddrInfo) ([]byte, error) {
	return fetchDocument(ctx, from, HandoverProtocolID, "chain", handover.MaxChain)
}

func fetchDocument(ctx context.Context, from peer.AddrInfo, name protocol.ID, what string, limit int) (raw []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, ioTimeout)
	defer cancel()
	h, err := NewClientHost()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, h.Close()) }()
	if err := h.Connect(ctx, from); err != nil {
		return nil, NewUnreachableError(from, err)
	}
	s, err := h.NewStream(network.WithNoDial(ctx, "connected"), from.ID, name)
	if err != nil {
		return nil, NewUnreachableError(from, err)
	}
	stop := context.AfterFunc(ctx, func() { _ = s.Reset() })
	defer stop()
	_ = s.CloseWrite() // fails over QUIC if the node has already answered and stopped reading
	raw, err = io.ReadAll(io.LimitReader(s, int64(limit)+1))
	switch {
	case ctx.Err() != nil:
		err = NewUnreachableError(from, fmt.Errorf("no %s received: %w", what, context.Cause(ctx)))
	case err != nil:
		err = NewUnreachableError(from, err)
	case len(raw) > limit:
		err = fmt.Errorf("%w: %s exceeds %d bytes", errFrame, what, limit)
	}
	_ = s.Reset() // the response is complete
	if err != nil {
		return nil, err
	}
	return raw, nil
}
