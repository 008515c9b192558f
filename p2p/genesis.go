package p2p

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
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
// network ID or trust the peer. The error is an [*UnreachableError] or describes the peer's
// protocol violation.
func FetchGenesis(ctx context.Context, from peer.AddrInfo) (raw []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, ioTimeout)
	defer cancel()
	h, err := NewClientHost()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, h.Close()) }()
	if err := h.Connect(ctx, from); err != nil {
		return nil, &UnreachableError{from, err}
	}
	s, err := h.NewStream(network.WithNoDial(ctx, "connected"), from.ID, GenesisProtocolID)
	if err != nil {
		return nil, &UnreachableError{from, err}
	}
	stop := context.AfterFunc(ctx, func() { _ = s.Reset() })
	defer stop()
	_ = s.CloseWrite() // fails over QUIC if the node has already answered and stopped reading
	raw, err = io.ReadAll(io.LimitReader(s, ledger.MaxGenesis+1))
	switch {
	case ctx.Err() != nil:
		err = &UnreachableError{from, fmt.Errorf("no genesis document received: %w", context.Cause(ctx))}
	case err != nil:
		err = &UnreachableError{from, err}
	case len(raw) > ledger.MaxGenesis:
		err = fmt.Errorf("%w: genesis document exceeds %d bytes", errFrame, ledger.MaxGenesis)
	}
	_ = s.Reset() // the response is complete
	if err != nil {
		return nil, err
	}
	return raw, nil
}
