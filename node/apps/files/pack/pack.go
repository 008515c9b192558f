// Package pack stores many small objects in one file, so that they share an fsync, and erases each in place.
// A database would keep the bytes of deleted values.
//
// This package is internal to pyvnode, and can change with every release.
//
// A pack is a sequence of frames. Each is the byte 0xFF, a [State], the object's ID, length and CRC-32 in hex, and
// the object. Objects are UTF-8, which never has that byte, so a damaged frame does not hide those after it.
package pack

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"strconv"

	"pyvnode/ledger"
)

// MaxSize is the size in bytes from which a pack gets no more frames.
const MaxSize = 16 << 20

const (
	delimiter = 0xFF

	stateAt    = 1
	idAt       = stateAt + 1
	lengthAt   = idAt + 2*ledger.HashSize
	checksumAt = lengthAt + 8
	headerSize = checksumAt + 8
)

// State says what a frame holds.
type State byte

// The states of a frame.
const (
	Live   State = 'o' // an object
	Erased State = 'e' // zeros, and the object must not be fetched again
	Void   State = 'v' // zeros, because the object was refused or replaced
)

// Frame locates an object in a pack.
type Frame struct {
	ID     ledger.Hash `json:"-"`
	State  State       `json:"-"`
	Offset int64       `json:"offset"` // of its header
	Size   int64       `json:"size"`   // the bytes between its header and the next frame

	length   int64 // of the object, as it was written
	checksum uint32
}

// Object returns the frame's bytes in a pack.
func (f Frame) Object(pack io.ReaderAt) *io.SectionReader {
	return io.NewSectionReader(pack, f.Offset+headerSize, f.Size)
}

// Append appends a frame for an object to a pack's content, which starts at an offset of its file.
func Append(content []byte, offset int64, id ledger.Hash, object []byte) ([]byte, Frame) {
	f := Frame{ID: id, State: Live, Offset: offset + int64(len(content)), Size: int64(len(object))}
	content = append(content, delimiter, byte(Live))
	content = fmt.Appendf(content, "%v%08x%08x", id, len(object), crc32.ChecksumIEEE(object))
	return append(content, object...), f
}

// parseHeader returns the frame with which some bytes begin, without its place.
func parseHeader(b []byte) (f Frame, ok bool) {
	if len(b) < headerSize || b[0] != delimiter {
		return f, false
	}
	id, idErr := ledger.ParseHash(string(b[idAt:lengthAt]))
	length, lengthErr := strconv.ParseUint(string(b[lengthAt:checksumAt]), 16, 32)
	checksum, checksumErr := strconv.ParseUint(string(b[checksumAt:headerSize]), 16, 32)

	f = Frame{ID: id, State: State(b[stateAt]), length: int64(length), checksum: uint32(checksum)}
	if f.State != Erased && f.State != Void { // Damage must not hide an object from an erasure.
		f.State = Live
	}
	return f, errors.Join(idErr, lengthErr, checksumErr) == nil
}

// Frames returns the frames in a pack's content. Bytes that are no frame count as part of the one before them.
func Frames(content []byte) (frames []Frame) {
	for at := 0; ; at++ {
		skipped := bytes.IndexByte(content[at:], delimiter)
		if skipped < 0 {
			break
		}
		at += skipped
		if f, ok := parseHeader(content[at:]); ok {
			f.Offset = int64(at)
			frames = append(frames, f)
		}
	}

	end := int64(len(content))
	for i := len(frames) - 1; i >= 0; i-- {
		frames[i].Size = end - frames[i].Offset - headerSize
		end = frames[i].Offset
	}
	return frames
}

// Reread returns a frame as it is on the disk now. Its state is [Void] if the pack no longer has it.
func Reread(path string, f Frame) (Frame, error) {
	f.State = Void
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return f, err
	}
	defer func() { _ = file.Close() }()

	header := make([]byte, headerSize)
	n, err := file.ReadAt(header, f.Offset)
	if err != nil && err != io.EOF {
		return f, err
	}
	if now, ok := parseHeader(header[:n]); ok && now.ID == f.ID {
		f.State = now.State
	}
	return f, nil
}

// Wipe durably overwrites a frame's object with zeros, and then sets its state. It needs no free space.
func Wipe(path string, f Frame, to State) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	write := func(b []byte, at int64) error {
		if _, err := file.WriteAt(b, at); err != nil {
			return err
		}
		return file.Sync()
	}

	// The state comes last, because it says that the bytes are gone.
	if err = write(make([]byte, f.Size), f.Offset+headerSize); err == nil {
		err = write([]byte{byte(to)}, f.Offset+stateAt)
	}
	return errors.Join(err, file.Close())
}

// Clean returns a pack's content for a backup, and overwrites its argument. It wipes the objects that isErased
// selects, leaves out a frame that was not written to its end, and returns an error if any other is damaged.
func Clean(content []byte, isErased func(ledger.Hash) bool) ([]byte, error) {
	frames := Frames(content)
	if len(content) >= headerSize && (frames == nil || frames[0].Offset > 0) {
		return nil, errors.New("its first document is damaged")
	}

	end := int64(0)
	for i, f := range frames {
		object := content[f.Offset+headerSize:][:f.Size]
		isLast := i == len(frames)-1
		if isLast && f.Size >= f.length && f.Size < f.length+headerSize { // The next header is incomplete.
			object = object[:f.length]
		}

		switch {
		case f.State != Live:
		case isErased(f.ID):
			clear(object)
			content[f.Offset+stateAt] = byte(Erased)
		case isLast && f.Size < f.length:
			continue
		case crc32.ChecksumIEEE(object) != f.checksum:
			return nil, fmt.Errorf("the document of the record %s is damaged", f.ID.Short())
		}
		end = f.Offset + headerSize + int64(len(object))
	}
	return content[:end], nil
}
