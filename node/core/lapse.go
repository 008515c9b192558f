package core

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	libp2pnet "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/p2p"
)

// In a private network, an observer's admission lapses when the party that admitted it forks. The
// observer is then refused before it can sync the evidence, although catching that fork is its job.
// So it may still fetch that one piece of evidence, even if the fork disputes the admission itself.

const (
	lapseTimeout = 10 * time.Second
	lapseCheck   = time.Second      // how often an observer looks whether it is refused
	lapseRetry   = 20 * time.Second // how long a refused observer waits before it asks again
)

// exchangeLapses serves and fetches the evidence behind lapsed admissions until ctx is done.
func (a *Access) exchangeLapses(ctx context.Context, net Network, log *slog.Logger) {
	g := a.reader.Genesis()
	switch {
	case !g.Private:
	case g.Names(a.own):
		net.Host().SetStreamHandler(p2p.LapseProtocolID, func(s libp2pnet.Stream) { a.serveLapse(ctx, s) })
		<-ctx.Done()
		net.Host().RemoveStreamHandler(p2p.LapseProtocolID)
	default:
		a.fetchLapses(ctx, net, log)
	}
}

func (a *Access) serveLapse(ctx context.Context, s libp2pnet.Stream) {
	defer func() { _ = s.Close() }()

	if ev := a.lapseEvidence(ctx, s.Conn().RemotePeer()); ev != nil {
		_ = s.SetWriteDeadline(time.Now().Add(lapseTimeout))
		_, _ = s.Write(ev.Bytes()) // if the write fails, the observer asks again
	}
}

// lapseEvidence returns the evidence against the key that admitted an observer, or nil. It
// withholds evidence that contains a record, because a thief may have used the key to admit the
// observer, who must then not see the ledger's contents.
func (a *Access) lapseEvidence(ctx context.Context, observer peer.ID) *proof.Evidence {
	state, err := a.Records.State(ctx)
	if err != nil {
		return nil
	}
	key, err := ledger.ParseOrigin(observer.String())
	if err != nil {
		return nil
	}

	for _, by := range state.AdmittedBy(key) {
		ev := a.reader.Store().EvidenceOf(by)
		if ev != nil && ev.Kind() != proof.KindInvalidEntry && ev.Kind() != proof.KindRepeated {
			return ev
		}
	}
	return nil
}

// fetchLapses asks each party that refuses this node for the evidence against the key that admitted
// this node. It keeps doing so until ctx is done.
func (a *Access) fetchLapses(ctx context.Context, net Network, log *slog.Logger) {
	for {
		pause := lapseCheck
		for _, id := range net.Overview().RefusedBy {
			if key, err := ledger.ParseOrigin(id.String()); err != nil || !a.reader.Genesis().Names(key) {
				continue
			}
			pause = lapseRetry
			if err := a.fetchLapse(ctx, net.Host(), id); err != nil {
				log.Debug("a party that refuses this node sent no evidence", "peer", id, "error", err)
			}
		}

		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}

func (a *Access) fetchLapse(ctx context.Context, h host.Host, party peer.ID) error {
	ctx, cancel := context.WithTimeout(ctx, lapseTimeout)
	defer cancel()

	s, err := h.NewStream(libp2pnet.WithAllowLimitedConn(ctx, "evidence"), party, p2p.LapseProtocolID)
	if err != nil {
		return fmt.Errorf("open a stream: %w", err)
	}
	context.AfterFunc(ctx, func() { _ = s.Reset() })

	raw, err := io.ReadAll(io.LimitReader(s, proof.MaxEvidence))
	if err != nil {
		return fmt.Errorf("read the answer: %w", err)
	}
	ev, err := proof.ParseEvidence(raw)
	if err != nil {
		return err
	}
	_, err = a.reader.Store().AddEvidence(ctx, ev) // which verifies it
	return err
}
