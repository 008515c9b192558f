package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"
)

// MaxFrame is the maximum payload size in bytes, since the length prefix is a signed 16-bit integer
// (docs/design/original-protocol.md §1).
const MaxFrame = 1<<15 - 1

const frameHeader = 2 // bytes before the payload

var (
	// ErrFrame indicates a frame with a negative length. The stream cannot be read any further.
	ErrFrame = errors.New("not a frame of the original protocol")
	// ErrTooLong indicates a message that does not fit in one frame.
	ErrTooLong = errors.New("too long for one frame of the original protocol")
)

// ReadFrame reads one frame and returns its payload, reusing buf if it is large enough. An empty
// frame, which ends a file transfer, yields an empty, non-nil payload. The error is io.EOF if r
// ends before the frame, io.ErrUnexpectedEOF if it ends inside it, and wraps [ErrFrame] if the
// length is negative.
func ReadFrame(r io.Reader, buf []byte) ([]byte, error) {
	if cap(buf) < frameHeader {
		buf = make([]byte, frameHeader, 512)
	}
	header := buf[:frameHeader]
	if _, err := io.ReadFull(r, header); err != nil {
		return nil, err
	}
	length := int(int16(binary.BigEndian.Uint16(header)))
	if length < 0 {
		return nil, fmt.Errorf("%w: length %d", ErrFrame, length)
	}
	if cap(buf) < length {
		buf = make([]byte, length)
	}
	payload := buf[:length]
	if _, err := io.ReadFull(r, payload); err != nil {
		if err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
		return nil, err
	}
	return payload, nil
}

var frames = sync.Pool{New: func() any { return new([frameHeader + MaxFrame]byte) }}

// WriteFrame writes one frame with a single call to w.Write. If the payload exceeds [MaxFrame], it
// writes nothing and the error wraps [ErrTooLong].
func WriteFrame(w io.Writer, payload []byte) error {
	if len(payload) > MaxFrame {
		return fmt.Errorf("%w: %d bytes, the limit is %d", ErrTooLong, len(payload), MaxFrame)
	}
	frame := frames.Get().(*[frameHeader + MaxFrame]byte)
	defer frames.Put(frame)
	binary.BigEndian.PutUint16(frame[:], uint16(len(payload)))
	n := copy(frame[frameHeader:], payload)
	_, err := w.Write(frame[:frameHeader+n])
	return err
}
