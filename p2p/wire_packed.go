package p2p

import (
	"encoding/binary"
	"fmt"

	"github.com/klauspost/compress/zstd"
	"google.golang.org/protobuf/encoding/protowire"

	"pyvnode/ledger"
)

// The body of a packed frame is compressed with Zstandard (RFC 8878). It expands to at most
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

// packer encodes the entries of a pull's response as frames.
type packer struct {
	codec   *codec // nil for older nodes, which get plain entry frames
	plain   []byte // content of the next packed frame
	scratch []byte
	frames  []byte // ready to be sent
}

func (p *packer) add(e *ledger.Entry, hops uint8) {
	if p.codec == nil {
		p.scratch = e.Append(p.scratch[:0])
		p.frames = appendFrame(p.frames, frameEntry, p.scratch)
		return
	}

	if len(p.plain)+1+binary.MaxVarintLen32+e.Len() > packedBytes {
		p.endFrame()
	}
	p.plain = appendRun(append(p.plain, hops), e)
}

// endFrame moves the entries that were added into frames.
func (p *packer) endFrame() {
	if len(p.plain) == 0 {
		return
	}
	p.scratch = p.codec.encoder.EncodeAll(p.plain, p.scratch[:0])
	p.frames = appendFrame(p.frames, framePacked, p.scratch)
	p.plain = p.plain[:0]
}

// unpacker reads the response to a pull, and presents packed frames as entry frames.
type unpacker struct {
	codec *codec
	read  func() (frameKind, []byte, error)
	plain []byte // content of the last packed frame
	rest  []byte // the part of plain that has not been returned
	hops  uint8  // of the last entry; 0 if unknown
}

// next returns the next frame. Its body is valid until the next call.
func (u *unpacker) next() (frameKind, []byte, error) {
	if len(u.rest) == 0 {
		u.hops = 0
		kind, body, err := u.read()
		if err != nil || kind != framePacked {
			return kind, body, err
		}

		u.plain, err = u.codec.decoder.DecodeAll(body, u.plain[:0])
		if err != nil {
			return 0, nil, fmt.Errorf("%w: packed frame: %w", errFrame, err)
		}
		if len(u.plain) == 0 || len(u.plain) > packedBytes {
			return 0, nil, fmt.Errorf("%w: packed frame expands to %d bytes, 1 to %d are allowed", errFrame, len(u.plain), packedBytes)
		}
		u.rest = u.plain
	}

	entry, size := protowire.ConsumeBytes(u.rest[1:])
	if size < 0 {
		return 0, nil, fmt.Errorf("%w: packed frame ends inside an entry", errFrame)
	}
	u.hops = u.rest[0]
	u.rest = u.rest[1+size:]
	return frameEntry, entry, nil
}
