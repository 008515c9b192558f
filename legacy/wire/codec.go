package wire

import (
	"crypto/cipher"
	"errors"
	"fmt"
	"math/rand/v2"

	"pyvnode/ledger/record"
)

// MaxText is the maximum length in bytes of a message's packed text, after decryption and
// decompression. Real messages are far smaller: text that compresses to [MaxFrame] is rarely four
// times as long.
const MaxText = 256 << 10

// ErrMessage indicates that a frame's payload is not a valid message, often because of a wrong
// session key. The original replies "cannot unwrap / decode data." and keeps the connection open.
var ErrMessage = errors.New("not a message of the original protocol")

// A Codec encodes and decodes the messages of one connection (docs/design/original-protocol.md §3). The
// zero value is ready to use. A Codec is not safe for concurrent use.
//
// The caller owns encoded payloads. Decoding neither modifies the payload nor shares memory with
// it.
type Codec struct {
	key   SessionKey // the key from which block was derived
	block cipher.Block
}

// padding gives the lengths of the random bytes around a message (docs/design/original-protocol.md §3).
// They are neither secret nor checked, and only make equal commands produce different frames.
type padding struct{ beforeMin, beforeMax, afterMin, afterMax int }

var (
	requestPadding = padding{4, 14, 4, 16}
	replyPadding   = padding{14, 24, 24, 36}
)

// EncodeRequest encodes a command, name first, as a frame payload. The error wraps [ErrTooLong], or
// is a [*record.Error] if a value cannot be packed.
func (c *Codec) EncodeRequest(key SessionKey, command []record.Value) ([]byte, error) {
	return c.EncodeRequestValue(key, record.List(command))
}

// EncodeRequestValue is like EncodeRequest for any value. A Bytes value is a chunk of an upload,
// and an empty one ends the upload (docs/design/original-protocol.md §7).
func (c *Codec) EncodeRequestValue(key SessionKey, request record.Value) ([]byte, error) {
	w := getWorkspace()
	defer w.put()
	return c.encode(w, key, requestPadding, request)
}

// EncodeReply encodes a server's reply as a frame payload. The error wraps [ErrTooLong], or is a
// [*record.Error] if a value cannot be packed.
func (c *Codec) EncodeReply(key SessionKey, reply record.Value) ([]byte, error) {
	w := getWorkspace()
	defer w.put()
	var err error
	if w.inner, err = record.AppendPack(w.inner[:0], reply); err != nil {
		return nil, err
	}
	return c.encode(w, key, replyPadding, record.Text(w.inner))
}

func (c *Codec) encode(w *workspace, key SessionKey, p padding, middle record.Value) ([]byte, error) {
	before, after := w.pad(p.beforeMin, p.beforeMax, 0), w.pad(p.afterMin, p.afterMax, p.beforeMax)
	var err error
	if w.text, err = record.AppendPack(w.text[:0], before, middle, after); err != nil {
		return nil, err
	}
	if len(w.text) > MaxText {
		return nil, fmt.Errorf("%w: %d bytes of text, at most %d are allowed", ErrTooLong, len(w.text), MaxText)
	}
	payload, err := w.deflate(w.text)
	if err != nil {
		return nil, err
	}
	if len(payload) > MaxFrame {
		return nil, fmt.Errorf("%w: %d bytes after compression, the limit is %d", ErrTooLong, len(payload), MaxFrame)
	}
	if stream := c.stream(key); stream != nil {
		stream.XORKeyStream(payload, payload)
	}
	return payload, nil
}

// DecodeRequest decodes a client's message: a List for a command, or Bytes for a chunk of an
// upload. The caller must reject other values. The error wraps [ErrMessage].
func (c *Codec) DecodeRequest(key SessionKey, payload []byte) (record.Value, error) {
	w := getWorkspace()
	defer w.put()
	return c.decode(w, key, payload)
}

// DecodeReply decodes a server's reply, a List or a Tuple. The error wraps [ErrMessage].
func (c *Codec) DecodeReply(key SessionKey, payload []byte) (record.Value, error) {
	w := getWorkspace()
	defer w.put()
	middle, err := c.decode(w, key, payload)
	if err != nil {
		return nil, err
	}
	packed, ok := middle.(record.Text)
	if !ok {
		return nil, fmt.Errorf("%w: the reply is not double-packed", ErrMessage)
	}
	w.inner = append(w.inner[:0], packed...)
	items, err := record.Unpack(w.inner)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMessage, err)
	}
	if len(items) == 1 {
		switch items[0].(type) {
		case record.List, record.Tuple:
			return items[0], nil
		}
	}
	return nil, fmt.Errorf("%w: the reply is not a single list", ErrMessage)
}

func (c *Codec) decode(w *workspace, key SessionKey, payload []byte) (record.Value, error) {
	if len(payload) > MaxFrame {
		return nil, fmt.Errorf("%w: %d bytes, a frame has at most %d", ErrMessage, len(payload), MaxFrame)
	}
	if stream := c.stream(key); stream != nil {
		w.plain = append(w.plain[:0], payload...)
		stream.XORKeyStream(w.plain, w.plain)
		payload = w.plain
	}
	text, err := w.inflate(payload)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMessage, err)
	}
	items, err := record.Unpack(text)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMessage, err)
	}
	if len(items) != 3 {
		return nil, fmt.Errorf("%w: %d items, want 3", ErrMessage, len(items))
	}
	return items[1], nil
}

// stream is like key.Stream but caches the block cipher across messages.
func (c *Codec) stream(key SessionKey) cipher.Stream {
	if key == "" {
		return nil
	}
	if key != c.key {
		c.key, c.block = key, key.block()
	}
	return key.stream(c.block)
}

// pad returns between least and most random bytes, stored in w.pads at offset.
func (w *workspace) pad(least, most, offset int) record.Bytes {
	pad := w.pads[offset:][:least+rand.IntN(most-least+1)]
	for i := range pad {
		pad[i] = byte(rand.Uint32())
	}
	return pad
}
