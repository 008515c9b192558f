// Package pack stores many small objects in one file, so that they share an fsync, and erases each in place.
// A database would keep the bytes of deleted values.
//
// This package is internal to pyvnode, and can change with every release.
//
// A pack is a sequence of frames. Each is the byte 0xFF, a [State], the object's ID and length and a CRC-32 in hex,
// and the object. Objects are UTF-8, which never has that byte, so a damaged frame does not hide those after it.
package pack

import (
	"bytes"
	"crypto/sha256"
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

// State says what a frame holds. A frame is [Live] unless its bytes are zeros, whatever its header says.
type State byte

// The states of a frame.
const (
	Live   State = 'o' // an object
	Erased State = 'e' // zeros, and the object must not be fetched again
	Void   State = 'v' // zeros, because the object was refused or replaced, or a backup or restore left it out
)

// Frame locates an object in a pack.
type Frame struct {
	ID     ledger.Hash `json:"-"`
	State  State       `json:"-"`
	Offset int64       `json:"offset"` // of its header
	Size   int64       `json:"size"`   // the number of bytes after the header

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
	return append(f.appendHeader(content, checksumOf(id, object)), object...), f
}

func (f Frame) appendHeader(b []byte, checksum uint32) []byte {
	return fmt.Appendf(append(b, delimiter, byte(f.State)), "%v%08x%08x", f.ID, f.Size, checksum)
}

func checksumOf(id ledger.Hash, object []byte) uint32 {
	return crc32.Update(crc32.ChecksumIEEE(id[:]), crc32.IEEETable, object)
}

// parseHeader returns the frame for a header, without its place. Even a damaged header has an ID, so that users can
// see and erase the bytes after it.
func parseHeader(header []byte) (f Frame, isValid bool) {
	id, idErr := ledger.ParseHash(string(header[idAt:lengthAt]))
	if idErr != nil {
		id = sha256.Sum256(header[idAt:headerSize])
	}
	length, lengthErr := strconv.ParseUint(string(header[lengthAt:checksumAt]), 16, 32)
	checksum, checksumErr := strconv.ParseUint(string(header[checksumAt:headerSize]), 16, 32)

	f = Frame{ID: id, State: State(header[stateAt]), length: int64(length), checksum: uint32(checksum)}
	if f.State != Erased && f.State != Void {
		f.State = Live
	}
	return f, header[0] == delimiter && errors.Join(idErr, lengthErr, checksumErr) == nil
}

// isWhole reports whether some bytes are exactly the frame's object, or its zeros.
func (f Frame) isWhole(object []byte) bool {
	if f.State == Live {
		return checksumOf(f.ID, object) == f.checksum
	}
	return isZeros(object)
}

func isZeros(b []byte) bool { return bytes.Count(b, []byte{0}) == len(b) }

// Frames returns the frames in a pack's content. They cover all of it, apart from an incomplete header at the end.
func Frames(content []byte) (frames []Frame) {
	for at := 0; at+headerSize <= len(content); {
		f, isValid := parseHeader(content[at:])
		f.Offset = int64(at)
		rest := content[at+headerSize:]
		f.Size = f.sizeIn(rest)
		switch {
		case !isZeros(rest[:f.Size]):
			f.State = Live
		case !isValid && f.State == Live: // A power cut can leave zeros at the end of a file.
			f.State = Void
		}
		frames = append(frames, f)
		at += headerSize + int(f.Size)
	}
	return frames
}

// sizeIn returns how many of the bytes after its header belong to a frame. After damage it errs on the short side,
// because wiping a frame must not destroy its neighbour. The rest then becomes a frame of its own.
func (f Frame) sizeIn(rest []byte) int64 {
	if f.length > 0 && f.length <= int64(len(rest)) && f.isWhole(rest[:f.length]) {
		return f.length
	}
	next := int64(nextHeader(rest))
	if leavesRoom := f.length > 0 && f.length+headerSize <= next; leavesRoom && !f.isWhole(rest[:next]) {
		return f.length
	}
	return next
}

// nextHeader returns the position of the first header in some bytes, or else their length. A header whose delimiter is
// damaged counts if its checksum is right, because its object can still be read.
func nextHeader(b []byte) int {
	for at := 0; at+headerSize <= len(b); at++ {
		if b[at] != delimiter && !isHex(b[at+idAt:at+headerSize]) {
			continue
		}
		f, isValid := parseHeader(b[at:])
		rest := b[at+headerSize:]
		if isValid || (f.length > 0 && f.length <= int64(len(rest)) && checksumOf(f.ID, rest[:f.length]) == f.checksum) {
			return at
		}
	}
	return len(b)
}

func isHex(b []byte) bool { return len(bytes.TrimLeft(b, "0123456789abcdef")) == 0 }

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
	if _, err := file.ReadAt(header, f.Offset); err == io.EOF {
		return f, nil
	} else if err != nil {
		return f, err
	}
	now, _ := parseHeader(header)
	if now.ID != f.ID {
		return f, nil
	}
	if f.State = now.State; f.State == Live {
		return f, nil
	}

	object, err := io.ReadAll(f.Object(file))
	if !isZeros(object) {
		f.State = Live
	}
	return f, err
}

// Read returns the bytes at a frame's place, whatever its header says now. It returns none if the pack is gone.
func Read(path string, f Frame) ([]byte, error) {
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	return io.ReadAll(f.Object(file))
}

// Wipe durably overwrites a frame's object with zeros, and sets its state. It needs no free space.
func Wipe(path string, f Frame, to State) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	for _, w := range f.wipeSteps(to) {
		if _, err = file.WriteAt(w.bytes, w.offset); err == nil {
			err = file.Sync()
		}
		if err != nil {
			break
		}
	}
	return errors.Join(err, file.Close())
}

// write is a change to a pack.
type write struct {
	offset int64
	bytes  []byte
}

// wipeSteps returns the writes that wipe a frame. After each one the frame is either intact or wiped, so neither
// a crash nor a concurrent backup finds it damaged.
func (f Frame) wipeSteps(to State) []write {
	f.State = to
	return []write{
		{f.Offset + stateAt, []byte{byte(to)}}, // It has no effect while the object is there.
		{f.Offset + headerSize, make([]byte, f.Size)},
		{f.Offset, f.appendHeader(nil, 0)}, // Writing all of the header repairs any damage.
	}
}
