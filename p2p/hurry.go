package p2p

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/time/rate"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// hints tracks the entries that clients are waiting for. A hint is a number: somebody waits for that
// many entries of the sender's log. It travels on a direct stream, so no peer can speak for another
// log. A lost hint only costs time.
type hints struct {
	raised  chan struct{}   // see [Network.HurrySignal]
	senders []chan struct{} // one for each other cosigner; set before start

	mu   sync.Mutex
	logs map[ledger.Origin]logHints // only members and cosigners
}

type logHints struct {
	highest uint64
	heeded  uint64 // the last hint that shortened this node's pauses
}

func newHints() *hints {
	return &hints{raised: make(chan struct{}, 1), logs: map[ledger.Origin]logHints{}}
}

// raise records a hint about a log with the given number of stored entries, and reports whether to
// heed it. A hint usually arrives before its entries. The next hint is heeded only after those
// entries have arrived, so a party cannot keep this node at the hurried pace without writing.
func (h *hints) raise(o ledger.Origin, entries, stored uint64) (heed bool) {
	h.mu.Lock()
	defer h.mu.Unlock()

	log := h.logs[o]
	heed = entries > log.highest && stored >= log.heeded
	if heed {
		log.heeded = entries
	}
	log.highest = max(log.highest, entries)
	h.logs[o] = log
	return heed
}

func (h *hints) of(o ledger.Origin) uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.logs[o].highest
}

// resend sends this node's highest hint to all cosigners.
func (h *hints) resend() {
	for _, wake := range h.senders {
		kick(wake)
	}
}

// HurryCosigners tells the cosigners that a client waits for an entry to be confirmed. It does
// nothing unless the entry is in this node's log, and this node is a member or cosigner. It does not
// block.
func (n *Network) HurryCosigners(at store.Ref) {
	if at.Origin != n.own || !n.genesis.Names(n.own) {
		return
	}
	if row, _ := n.store.Row(n.own); at.Seq >= row.Size() { // the hint would cover records not yet written
		return
	}

	n.takeHint(n.own, at.Seq+1)
	n.hints.resend() // even if the hint is not new, because a client that retries may have lost the last one
}

// AwaitedEntries returns how many entries of a log clients have waited for. known is false if the
// log's node cannot send hints, because it runs an older release or is not connected to this one.
func (n *Network) AwaitedEntries(o ledger.Origin) (entries uint64, known bool) {
	return n.hints.of(o), o == n.own || n.exchangesHints(o.PeerID())
}

// HurrySignal returns a channel that receives when a client has begun to wait. It serves one reader.
func (n *Network) HurrySignal() <-chan struct{} { return n.hints.raised }

func (n *Network) exchangesHints(id peer.ID) bool {
	return n.host.Network().Connectedness(id) == network.Connected && n.speaks(id, HurryProtocolID)
}

func (n *Network) takeHint(o ledger.Origin, entries uint64) {
	row, _ := n.store.Row(o)
	if n.hints.raise(o, entries, row.Size()) {
		n.gossip.pace.hurry()
		kick(n.hints.raised)
	}
}

// startHints starts sending hints to the other cosigners.
func (n *Network) startHints() {
	for _, cosigner := range n.genesis.Cosigners {
		if cosigner == n.own {
			continue
		}
		sender := &hintSender{n: n, to: cosigner.PeerID(), wake: make(chan struct{}, 1)}
		n.hints.senders = append(n.hints.senders, sender.wake)
		n.running.Go(sender.run)
	}
}

// hintSender sends this node's hints to one cosigner, so that a slow cosigner does not delay the
// others.
type hintSender struct {
	n      *Network
	to     peer.ID
	wake   chan struct{}
	stream network.Stream // nil before the first hint, and after a failure
}

func (h *hintSender) run() {
	for {
		select {
		case <-h.wake:
		case <-h.n.ctx.Done():
			return
		}
		if h.n.hints.of(h.n.own) == 0 || !h.n.exchangesHints(h.to) {
			continue
		}

		reused := h.stream != nil
		err := h.send()
		if err != nil && reused { // the cosigner may have restarted since the last hint
			err = h.send()
		}
		if err != nil {
			h.n.log.Debug("cannot hurry a cosigner", "peer", h.to, "error", err)
		}

		time.Sleep(hintInterval) // the next hint covers all clients that begin to wait meanwhile
	}
}

// send sends the newest hint.
func (h *hintSender) send() error {
	if h.stream == nil {
		ctx, cancel := context.WithTimeout(network.WithNoDial(h.n.ctx, "connected"), ioTimeout)
		defer cancel()

		stream, err := h.n.host.NewStream(ctx, h.to, HurryProtocolID)
		if err != nil {
			return fmt.Errorf("open a stream: %w", err)
		}
		h.stream = stream
	}

	_ = h.stream.SetWriteDeadline(time.Now().Add(ioTimeout))
	_, err := h.stream.Write(binary.BigEndian.AppendUint64(nil, h.n.hints.of(h.n.own)))
	if err != nil {
		_ = h.stream.Reset()
		h.stream = nil
	}
	return err
}

// serveHints handles one stream of the hurry protocol.
func (n *Network) serveHints(s network.Stream) {
	leave, ok := n.enter(s)
	if !ok {
		return
	}
	defer leave()

	if err := n.receiveHints(s); !errors.Is(err, io.EOF) {
		n.log.Debug("no more hints from a peer", "peer", s.Conn().RemotePeer(), "error", err)
		_ = s.Reset()
	}
}

// receiveHints reads hints until the stream ends.
func (n *Network) receiveHints(s network.Stream) error {
	writer := originOf(s.Conn().RemotePeer())
	if !n.genesis.Names(writer) {
		return errors.New("the peer is neither a member nor a cosigner")
	}

	limit := rate.NewLimiter(hintRate, hintBurst)
	var hint [8]byte
	for {
		if _, err := io.ReadFull(s, hint[:]); err != nil {
			return err
		}
		if err := limit.Wait(n.ctx); err != nil {
			return err
		}
		n.takeHint(writer, binary.BigEndian.Uint64(hint[:]))
	}
}
