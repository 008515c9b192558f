package p2p

import (
	"context"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// AskFrontier returns the frontier of a connected peer in the network of own.
func AskFrontier(ctx context.Context, h host.Host, id peer.ID, own *store.Store) (theirs ledger.Frontier, err error) {
	held := own.Held()
	mine := have{network: own.Genesis().Network(), digest: held.Digest, entries: held.Entries}

	err = query(ctx, h, id, func(s *session) error {
		answer, rows, err := s.frontier(&mine, nil)
		theirs = rows
		if answer.digest == mine.digest {
			theirs = held.Frontier
		}
		return err
	})
	return theirs, err
}

// FindDifferences compares each party's log in own with a connected peer's copy of it. For each log
// that differs, it calls found with the peer's entry at the first difference. That entry is
// unverified, and has no record. own must be a ledger of the peer's network, which need not be this
// node's network.
func FindDifferences(ctx context.Context, h host.Host, id peer.ID, own *store.Store, found func(*ledger.Entry) error) error {
	if gated, ok := h.(gatedHost); ok {
		// Bypass the gate, which would refuse a peer whose key has been retired and is no longer a
		// reader. That is safe, because the requests below reveal only log positions.
		h = gated.Host
	}
	holds := func(c ledger.Citation) bool {
		e, err := own.Get(ctx, store.Ref{Origin: c.Origin, Seq: c.Seq})
		return err == nil && e.Hash == c.Hash
	}

	return query(ctx, h, id, func(s *session) error {
		for _, party := range own.Genesis().Named() {
			head, err := s.statement(party, newest)
			if err != nil {
				return err
			}
			size := own.Held().Undisputed(party)
			if head == nil || size == 0 {
				continue
			}

			first, err := firstDifference(s, party, min(head.Header.Seq, size-1), holds)
			if first != nil {
				err = found(first)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// query runs ask on a new sync stream. It returns [netstatus.ErrNotAdmitted] if a private network
// refuses this node.
func query(ctx context.Context, h host.Host, id peer.ID, ask func(*session) error) error {
	stream, err := h.NewStream(network.WithNoDial(ctx, "connected"), id, syncProtocols...)
	if err != nil {
		return explainRefusal(err)
	}
	defer context.AfterFunc(ctx, func() { _ = stream.Reset() })()

	s := newSession(stream)
	err = ask(s)
	s.close(err)
	return explainRefusal(err)
}
