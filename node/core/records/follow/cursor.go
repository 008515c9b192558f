package follow

import (
	"encoding/base64"
	"encoding/binary"
	"hash/crc32"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
)

const (
	cursorVersion = 1
	maxLogs       = 4096

	// MaxCursor bounds the length of an encoded cursor in bytes.
	MaxCursor = (maxLogs + 1) * 128
)

// cursor is a follower's place in a chain of networks. Programs store cursors, so the encoding must stay
// readable: the header, each position in the order of origins, and a CRC-32, in big-endian and base64url.
type cursor struct {
	cursorHeader
	logs map[ledger.Origin]position
}

type cursorHeader struct {
	Version uint8
	Filter  [8]byte // see [Query.fingerprint]
	Network ledger.Hash
	// Network is Depth certified handovers after Root. A node that does not know it can therefore tell
	// whether it is behind, or in another network altogether.
	Root  ledger.Hash
	Depth uint32
	Turn  uint16 // selects the log to read first, so that a busy one cannot starve the others
}

// position is a follower's place in one log.
type position struct {
	Origin    ledger.Origin
	Passed    uint64      // number of entries delivered or skipped
	Last      ledger.Hash // of the last of them; zero if unknown
	Delivered uint64      // no entry from here on was delivered
	Confirmed uint64      // number of passed entries that are known to be confirmed
	Fork      uint64      // 1 + the first disputed entry of the reported fork, or 0
}

func (c *cursor) String() string {
	// Values of a fixed size always encode.
	raw, _ := binary.Append(nil, binary.BigEndian, c.cursorHeader)
	for _, o := range slices.SortedFunc(maps.Keys(c.logs), ledger.Origin.Compare) {
		raw, _ = binary.Append(raw, binary.BigEndian, c.logs[o])
	}
	raw = binary.BigEndian.AppendUint32(raw, crc32.ChecksumIEEE(raw))
	return base64.RawURLEncoding.EncodeToString(raw)
}

func parseCursor(text string) (*cursor, error) {
	damaged := badCursor("the cursor is damaged or incomplete")
	if len(text) > MaxCursor {
		return nil, damaged
	}
	raw, err := base64.RawURLEncoding.Strict().DecodeString(text)
	end := len(raw) - crc32.Size
	if err != nil || end < 0 || binary.BigEndian.Uint32(raw[end:]) != crc32.ChecksumIEEE(raw[:end]) {
		return nil, damaged
	}

	c := &cursor{logs: map[ledger.Origin]position{}}
	n, err := binary.Decode(raw[:end], binary.BigEndian, &c.cursorHeader)
	if err != nil {
		return nil, damaged
	}
	if c.Version != cursorVersion {
		return nil, badCursor("the cursor is from a newer release")
	}

	for rest := raw[n:end]; len(rest) > 0; rest = rest[n:] {
		var p position
		n, err = binary.Decode(rest, binary.BigEndian, &p)
		if err != nil || p.Passed > ledger.MaxSeq || max(p.Delivered, p.Confirmed) > p.Passed {
			return nil, damaged
		}
		c.logs[p.Origin] = p
	}
	return c, nil
}

func badCursor(why string) error {
	const hint = "send the last page's cursor unchanged, with the same filter; or start again without one"
	return problem.Refuse(problem.ClassUsage, "bad-cursor", hint, "%s", why)
}
