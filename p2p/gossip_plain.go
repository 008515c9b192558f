package p2p

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"
	"google.golang.org/protobuf/encoding/protowire"

	"pyvnode/ledger"
)

// Release 0.9.0 knows only the topic of plain entries. A node with such a peer publishes its own entries on
// that topic, and repeats there the packed runs that it forwards.

// maxRun is the maximum number of entries in a plain message.
const maxRun = 64

// hasOlderPeers reports whether some peer takes plain entries, but no packed runs.
func (g *gossip) hasOlderPeers() bool {
	current := g.runs.ListPeers()
	return slices.ContainsFunc(g.entries.ListPeers(), func(id peer.ID) bool { return !slices.Contains(current, id) })
}

// repeatPlain publishes another node's entries as plain ones, with their hop counts at the receivers.
func (g *gossip) repeatPlain(ctx context.Context, run []*ledger.Entry, hops []uint8) error {
	out := outbox{n: g.n, topic: g.entries, encoder: new(plainEncoder)}
	for i, e := range run {
		if err := out.add(ctx, e, hops[i]); err != nil {
			return err
		}
	}
	return out.flush(ctx)
}

// plainEncoder is the [runEncoder] of plain messages.
type plainEncoder struct {
	message []byte
	entries int
}

func (p *plainEncoder) Fits(e *ledger.Entry) bool {
	return p.entries < maxRun && len(p.message)+binary.MaxVarintLen32+e.Len() <= MaxGossipBytes
}

func (p *plainEncoder) Add(e *ledger.Entry) {
	p.message = appendRun(p.message, e)
	p.entries++
}

func (p *plainEncoder) Finish(dst []byte) []byte {
	dst = append(dst, p.message...)
	p.message = p.message[:0]
	p.entries = 0
	return dst
}

// appendRun appends an entry to a message, prefixed with its length as a uvarint.
func appendRun(dst []byte, e *ledger.Entry) []byte {
	return e.Append(binary.AppendUvarint(dst, uint64(e.Len())))
}

// parseRun parses a message of 1 to [maxRun] consecutive entries of one log.
func parseRun(message []byte) ([]*ledger.Entry, error) {
	var run []*ledger.Entry
	for len(message) > 0 {
		length, n := protowire.ConsumeVarint(message)
		if n < 0 || n != protowire.SizeVarint(length) || length > uint64(len(message)-n) || len(run) == maxRun {
			return nil, fmt.Errorf("%w: entry %d of a run", errFrame, len(run))
		}
		e, err := ledger.DecodeEntry(message[n : n+int(length)])
		if err != nil {
			return nil, err
		}
		run, message = append(run, e), message[n+int(length):]
	}
	if len(run) == 0 {
		return nil, fmt.Errorf("%w: no entry", errFrame)
	}
	return run, checkConsecutive(run)
}
