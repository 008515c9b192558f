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

// In a private network, a fork ends the access of the party that forked, and of the observers that it
// admitted. They are refused before they can sync the evidence. But the party needs it to stop writing,
// and catching that fork is an observer's job. So both may still fetch that one piece of evidence.

const (
	lapseTimeout = 10 * time.Second
	lapseCheck   = time.Second      // how often a node looks whether it is refused
	lapseRetry   = 20 * time.Second // how long a refused node waits before it asks again
)

// exchangeLapses serves and fetches the evidence that has ended a reader's access, until ctx is done.
func (a *Access) exchangeLapses(ctx context.Context, net Network, log *slog.Logger) {
	if !a.reader.Genesis().Private {
		return
	}

	net.Host().SetStreamHandler(p2p.LapseProtocolID, func(s libp2pnet.Stream) { a.serveLapse(ctx, s) })
	defer net.Host().RemoveStreamHandler(p2p.LapseProtocolID)
	a.fetchLapses(ctx, net, log)
}

func (a *Access) serveLapse(ctx context.Context, s libp2pnet.Stream) {
	defer func() { _ = s.Close() }()

	if ev := a.lapseEvidence(ctx, s.Conn().RemotePeer()); ev != nil {
		_ = s.SetWriteDeadline(time.Now().Add(lapseTimeout))
		_, _ = s.Write(ev.Bytes()) // if the write fails, the observer asks again
	}
}

// lapseEvidence returns the evidence against a peer's key or the key that admitted it, or nil. It
// withholds evidence that contains a record, because the peer may be a thief of that key, who must
// not see the ledger's contents.
func (a *Access) lapseEvidence(ctx context.Context, id peer.ID) *proof.Evidence {
	state, err := a.Records.State(ctx)
	if err != nil {
		return nil
	}
	key, err := ledger.ParseOrigin(id.String())
	if err != nil {
		return nil
	}

	accused := []ledger.Origin{key}
	if a.reader.Genesis().Names(a.own) { // an observer may have missed the removal of another
		accused = append(accused, state.AdmittedBy(key)...)
	}
	for _, origin := range accused {
		ev := a.reader.Store().EvidenceOf(origin)
		if ev != nil && ev.Kind() != proof.KindInvalidEntry && ev.Kind() != proof.KindRepeated {
			return ev
		}
	}
	return nil
}

// fetchLapses asks each peer that refuses this node for the evidence behind the refusal. It keeps
// doing so until ctx is done.
func (a *Access) fetchLapses(ctx context.Context, net Network, log *slog.Logger) {
	for {
		pause := lapseCheck
		for _, p := range net.Peers() {
			if !p.Refuses {
				continue
			}

			pause = lapseRetry
			if err := a.fetchLapse(ctx, net.Host(), p.ID, log); err != nil {
				log.Debug("a peer that refuses this node sent no evidence", "peer", p.ID, "error", err)
			}
		}

		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}

func (a *Access) fetchLapse(ctx context.Context, h host.Host, from peer.ID, log *slog.Logger) error {
	ctx, cancel := context.WithTimeout(ctx, lapseTimeout)
	defer cancel()

	s, err := h.NewStream(libp2pnet.WithAllowLimitedConn(ctx, "evidence"), from, p2p.LapseProtocolID)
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

	added, err := a.reader.Store().AddEvidence(ctx, ev) // which verifies it
	if added {
		log.Warn("a peer refuses this node because a log is frozen", "peer", from, "evidence", ev.ID(), "what", ev.String())
	}
	return err
}
