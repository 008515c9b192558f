package p2p

import (
	"context"
	"errors"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"

	"pyvnode/ledger"
)

// publish publishes this node's entries in order once they are durable. They are sent immediately,
// unless the node is busy and the [pacer] batches them. Entries written before the node started
// are not published; peers get them by sync.
func (g *gossip) publish(ctx context.Context) {
	changed, stop := g.n.store.Watch()
	defer stop()
	var due <-chan time.Time // non-nil while entries are being batched
	for {
		select {
		case <-changed:
		case <-due:
			due = nil
			if pause := g.pace.extend(g.unpublished()); pause > 0 {
				due = time.After(pause)
			}
		case <-g.pace.interrupt:
			due = nil
		case ev := <-g.accuse:
			g.n.uplink.ChargeGossip(len(ev.Bytes()), connHigh)
			if err := g.evidence.Publish(ctx, ev.Bytes()); err != nil && ctx.Err() == nil {
				g.n.log.Debug("cannot publish evidence", "error", err)
			}
		case <-ctx.Done():
			return
		}
		if due != nil {
			continue
		}
		entries := g.publishNew(ctx)
		if entries == 0 {
			continue
		}
		if pause := g.pace.sent(entries); pause > 0 {
			due = time.After(pause)
		}
	}
}

// unpublished returns the number of this node's entries that wait to be published.
func (g *gossip) unpublished() int {
	g.publishing.Lock()
	defer g.publishing.Unlock()

	row, _ := g.n.store.Row(g.n.own)
	return int(row.Size() - min(g.next, row.Size()))
}

// publishNew publishes this node's waiting entries, and returns their number.
func (g *gossip) publishNew(ctx context.Context) int {
	g.publishing.Lock()
	defer g.publishing.Unlock()

	row, _ := g.n.store.Row(g.n.own)
	from, to := g.next, min(row.Size(), g.n.withheld.limit(g.n.own))
	if to <= from {
		return 0
	}

	if err := g.publishRuns(ctx, from, to); err != nil && ctx.Err() == nil {
		g.n.log.Debug("cannot publish entries; peers will get them by sync", "error", err)
	}
	g.next = to
	g.published = time.Now()
	return int(to - from)
}

// publishRuns publishes this node's own entries with from ≤ seq < to.
func (g *gossip) publishRuns(ctx context.Context, from, to uint64) error {
	out := outbox{n: g.n, topic: g.runs, encoder: g.encoder, isOwn: true}
	if g.hasOlderPeers() {
		out.topic = g.entries
		out.encoder = new(plainEncoder)
	}

	for e, err := range g.n.store.Stored(ctx, g.n.own, from, to) {
		if err == nil {
			err = out.add(ctx, e.Entry, e.NextHops(g.n.own))
		}
		if err != nil {
			return errors.Join(err, out.flush(ctx)) // The next call needs an empty encoder.
		}
	}
	return out.flush(ctx)
}

// runEncoder builds the messages of a topic. See [pyvnode/ledger/packed.Encoder] for its methods.
type runEncoder interface {
	Fits(*ledger.Entry) bool
	Add(*ledger.Entry)
	Finish(dst []byte) []byte
}

// outbox publishes consecutive entries of one log, in as few messages as possible.
type outbox struct {
	n       *Network
	topic   *pubsub.Topic
	encoder runEncoder
	isOwn   bool    // The entries are this node's.
	hops    []uint8 // one for each entry in the encoder
}

func (o *outbox) add(ctx context.Context, e *ledger.Entry, hops uint8) error {
	if !o.encoder.Fits(e) {
		if err := o.flush(ctx); err != nil {
			return err
		}
	}
	o.encoder.Add(e)
	o.hops = append(o.hops, hops)
	return nil
}

// flush publishes the entries that have been added, if there are any.
func (o *outbox) flush(ctx context.Context) error {
	if len(o.hops) == 0 {
		return nil
	}
	message := o.encoder.Finish(nil) // GossipSub retains it.
	hops := o.hops
	o.hops = nil

	if o.isOwn {
		o.n.uplink.NoteWrite(len(message), len(message) >= largeMessage)
	}
	o.n.uplink.ChargeGossip(len(message), connHigh)
	return o.topic.Publish(ctx, message, pubsub.WithValidatorData(hops))
}
