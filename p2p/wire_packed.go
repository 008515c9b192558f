package p2p

import (
	"encoding/binary"
	"fmt"

	"github.com/klauspost/compress/zstd"
	"google.golang.org/protobuf/encoding/protowire"

	"pyvnode/ledger"
)

// Release 0.9.0 pulls entries in packed frames. The body of such a frame is compressed with Zstandard (RFC 8878). It expands to at most
// [packedBytes]: for each entry its hop count, its length as a uvarint, and the entry. Frames are
// independent of each other, so all pulls share one compressor, and a stalled pull does not pin it.

// codec compresses and expands packed frames. It is safe for concurrent use.
type codec struct {
	encoder *zstd.Encoder
	decoder *zstd.Decoder
}

func newCodec() (*codec, error) {
	encoder, err := zstd.NewWriter(nil,
		zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithEncoderConcurrency(1),
		zstd.WithWindowSize(packedBytes),
		zstd.WithLowerEncoderMem(true),
		zstd.WithEncoderCRC(false), // entries have hashes
	)
	if err != nil {
		return nil, fmt.Errorf("create a compressor: %w", err)
	}

	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(packedBytes))
	if err != nil {
		return nil, fmt.Errorf("create a decompressor: %w", err)
	}
	return &codec{encoder, decoder}, nil
}

// packedFramer is the [entryFramer] of [PackedSyncProtocolID].
type packedFramer struct {
	codec      *codec
	plain      []byte // content of the next frame
	compressed []byte
}

func (p *packedFramer) add(frames []byte, e *ledger.Entry, hops uint8) []byte {
	if len(p.plain)+1+binary.MaxVarintLen32+e.Len() > packedBytes {
		frames = p.flush(frames)
	}
	p.plain = appendRun(append(p.plain, hops), e)
	return frames
}

func (p *packedFramer) flush(frames []byte) []byte {
	if len(p.plain) == 0 {
		return frames
	}
	p.compressed = p.codec.encoder.EncodeAll(p.plain, p.compressed[:0])
	p.plain = p.plain[:0]
	return appendFrame(frames, framePacked, p.compressed)
}

// parsePacked returns the entries in the body of a packed frame, and the hop count of each.
func (c *codec) parsePacked(body []byte) (entries []*ledger.Entry, hops []uint8, err error) {
	plain, err := c.decoder.DecodeAll(body, nil)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: packed frame: %w", errFrame, err)
	}
	if len(plain) == 0 || len(plain) > packedBytes {
		return nil, nil, fmt.Errorf("%w: packed frame expands to %d bytes, 1 to %d are allowed", errFrame, len(plain), packedBytes)
	}

	for len(plain) > 0 {
		encoded, size := protowire.ConsumeBytes(plain[1:])
		if size < 0 {
			return nil, nil, fmt.Errorf("%w: packed frame ends inside an entry", errFrame)
		}
		e, err := ledger.DecodeEntry(encoded)
		if err != nil {
			return nil, nil, err
		}
		entries = append(entries, e)
		hops = append(hops, plain[0])
		plain = plain[1+size:]
	}
	return entries, hops, nil
}
