package p2p

import (
	"fmt"
	"slices"

	"github.com/libp2p/go-libp2p/core/protocol"
	"google.golang.org/protobuf/encoding/protowire"

	"pyvnode/ledger"
	"pyvnode/ledger/packed"
)

// entryFramer encodes the entries of a pull's response. Its methods append to the frames that are ready to be sent.
type entryFramer interface {
	// add adds an entry with its hop count at the receiver. It may keep the entry for a later frame.
	add(frames []byte, e *ledger.Entry, hops uint8) []byte
	// flush adds the entries that were kept.
	flush(frames []byte) []byte
}

func (n *Network) newEntryFramer(name protocol.ID) entryFramer {
	switch name {
	case RunsSyncProtocolID:
		return &runFramer{encoder: packed.NewEncoder(n.genesis)}
	case PackedSyncProtocolID:
		return &packedFramer{codec: n.codec}
	}
	return new(plainFramer)
}

// plainFramer makes a frame of each entry.
type plainFramer struct{ encoded []byte }

func (p *plainFramer) add(frames []byte, e *ledger.Entry, _ uint8) []byte {
	p.encoded = e.Append(p.encoded[:0])
	return appendFrame(frames, frameEntry, p.encoded)
}

func (p *plainFramer) flush(frames []byte) []byte { return frames }

// runFramer makes run frames. Each has the number of its entries as a uvarint, their hop counts, and a packed run.
type runFramer struct {
	encoder *packed.Encoder
	hops    []uint8
	body    []byte
}

func (p *runFramer) add(frames []byte, e *ledger.Entry, hops uint8) []byte {
	if !p.encoder.Fits(e) {
		frames = p.flush(frames)
	}
	p.encoder.Add(e)
	p.hops = append(p.hops, hops)
	return frames
}

func (p *runFramer) flush(frames []byte) []byte {
	if len(p.hops) == 0 {
		return frames
	}
	p.body = p.encoder.Finish(protowire.AppendBytes(p.body[:0], p.hops))
	p.hops = p.hops[:0]
	return appendFrame(frames, frameRun, p.body)
}

// parseEntries returns the entries in a frame of an [entryFramer], and the hop count of each, or 0 where that is
// unknown. The results share no memory with body. An error that does not wrap [errFrame] is about an entry.
func (c *codec) parseEntries(g *ledger.Genesis, kind frameKind, body []byte) ([]*ledger.Entry, []uint8, error) {
	switch kind {
	case frameRun:
		return parseRunFrame(g, body)
	case framePacked:
		return c.parsePacked(body)
	}
	e, err := ledger.DecodeEntry(slices.Clone(body))
	if err != nil {
		return nil, nil, err
	}
	return []*ledger.Entry{e}, []uint8{0}, nil
}

func parseRunFrame(g *ledger.Genesis, body []byte) ([]*ledger.Entry, []uint8, error) {
	hops, size := protowire.ConsumeBytes(body)
	if size < 0 {
		return nil, nil, fmt.Errorf("%w: run frame ends inside its hop counts", errFrame)
	}
	entries, err := packed.Decode(g, body[size:])
	if err != nil {
		return nil, nil, err
	}
	if len(entries) != len(hops) {
		return nil, nil, fmt.Errorf("%w: run frame has %d hop counts for %d entries", errFrame, len(hops), len(entries))
	}
	return entries, slices.Clone(hops), nil
}
