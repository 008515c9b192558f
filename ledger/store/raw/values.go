package raw

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
)

// Value is the value under an entry's key: local metadata followed by the encoded entry. The
// metadata is the position (8 bytes), the route (1), the direct flag (1) and the hop count (2), all
// big-endian.
type Value struct {
	Position uint64
	Hops     uint32
	Route    Route
	Direct   bool // the entry's origin delivered it
	Entry    []byte
}

// Route is the transport that delivered an entry from a peer.
type Route uint8

// The values of a [Route]. They are stored.
const (
	NoRoute Route = iota // written or imported here, or stored by an older release
	ByLink
	ByGossip
	BySync
)

// ValuePrefix is the length of the metadata that precedes the entry in a value.
const ValuePrefix = 8 + 4

// EncodeValue returns the value for an entry, with its position not yet set.
func EncodeValue(e *ledger.Entry) []byte {
	return AppendValue(make([]byte, 0, ValuePrefix+e.Len()), e)
}

// AppendValue is like EncodeValue but appends to dst.
func AppendValue(dst []byte, e *ledger.Entry) []byte {
	return e.Append(append(dst, make([]byte, ValuePrefix)...))
}

// SetPosition sets the position in a value.
func SetPosition(value []byte, position uint64) { binary.BigEndian.PutUint64(value, position) }

// SetHops sets the hops in a value, and clears its route.
func SetHops(value []byte, hops uint32) { binary.BigEndian.PutUint32(value[8:], hops) }

// SetRoute sets the route in a value.
func SetRoute(value []byte, route Route, direct bool) {
	value[8] = byte(route)
	value[9] = 0
	if direct && route != NoRoute {
		value[9] = 1
	}
}

// HasRoute reports whether a value has a route, and so needs [FormatRoutes].
func HasRoute(value []byte) bool { return Route(value[8]) != NoRoute }

// ParseValue parses a value and range-checks its metadata. It does not decode the entry.
func ParseValue(value []byte) (Value, error) {
	if len(value) < ValuePrefix {
		return Value{}, fmt.Errorf("%d bytes are too short for an entry", len(value))
	}
	st := Value{
		Position: binary.BigEndian.Uint64(value),
		Hops:     uint32(binary.BigEndian.Uint16(value[10:])),
		Route:    Route(value[8]),
		Direct:   value[9] == 1,
		Entry:    value[ValuePrefix:],
	}
	if st.Position >= ledger.MaxSeq {
		return Value{}, errors.New("local position is damaged")
	}
	if st.Hops > ledger.MaxHops {
		return Value{}, errors.New("local hop count is damaged")
	}
	outOfRange := st.Route > BySync || value[9] > 1
	directWithoutRoute := st.Direct && st.Route == NoRoute
	routeWithoutHops := st.Route != NoRoute && st.Hops == 0
	if outOfRange || directWithoutRoute || routeWithoutHops {
		return Value{}, errors.New("local route is damaged")
	}
	return st, nil
}

// Head is the value under a log's key.
type Head struct {
	Number   uint32
	Verified uint64 // entries below this have verified signatures
	Log      ledger.Log
}

const (
	headNumber   protowire.Number = 1
	headSize     protowire.Number = 2
	headHash     protowire.Number = 3
	headHeight   protowire.Number = 4
	headPeaks    protowire.Number = 5
	headVerified protowire.Number = 6
)

// Size returns the number of entries in the log, or 0 if h is nil.
func (h *Head) Size() uint64 {
	if h == nil {
		return 0
	}
	return h.Log.Size()
}

// Append appends the encoded head.
func (h *Head) Append(dst []byte) []byte {
	dst = protowire.AppendVarint(protowire.AppendTag(dst, headNumber, protowire.VarintType), uint64(h.Number))
	dst = protowire.AppendVarint(protowire.AppendTag(dst, headSize, protowire.VarintType), h.Log.Size())
	dst = protowire.AppendBytes(protowire.AppendTag(dst, headHash, protowire.BytesType), h.Log.Head[:])
	dst = protowire.AppendVarint(protowire.AppendTag(dst, headHeight, protowire.VarintType), h.Log.Height)
	dst = protowire.AppendTag(dst, headPeaks, protowire.BytesType)
	dst = protowire.AppendVarint(dst, uint64(len(h.Log.Tree.Peaks())*ledger.HashSize))
	for _, peak := range h.Log.Tree.Peaks() {
		dst = append(dst, peak[:]...)
	}
	return protowire.AppendVarint(protowire.AppendTag(dst, headVerified, protowire.VarintType), h.Verified)
}

// ParseHead parses the key and value of a log's head.
func ParseHead(key, value []byte) (*Head, error) {
	h := new(Head)
	text := key[len(PrefixLog):]
	if len(text) != 2*len(h.Log.Origin) {
		return nil, fmt.Errorf("key %q does not name an origin", key)
	}
	if _, err := hex.Decode(h.Log.Origin[:], text); err != nil {
		return nil, fmt.Errorf("key %q does not name an origin: %w", key, err)
	}
	var size uint64
	var peaks []ledger.Hash
	for at := value; len(at) > 0; {
		field, typ, n := protowire.ConsumeTag(at)
		if n < 0 {
			return nil, protowire.ParseError(n)
		}
		at = at[n:]
		switch typ {
		case protowire.VarintType:
			v, m := protowire.ConsumeVarint(at)
			if m < 0 {
				return nil, protowire.ParseError(m)
			}
			at = at[m:]
			switch field {
			case headNumber:
				h.Number = uint32(v)
			case headSize:
				size = v
			case headHeight:
				h.Log.Height = v
			case headVerified:
				h.Verified = v
			}
		case protowire.BytesType:
			b, m := protowire.ConsumeBytes(at)
			if m < 0 {
				return nil, protowire.ParseError(m)
			}
			at = at[m:]
			switch field {
			case headHash:
				copy(h.Log.Head[:], b)
			case headPeaks:
				for p := range slices.Chunk(b, ledger.HashSize) {
					var peak ledger.Hash
					copy(peak[:], p)
					peaks = append(peaks, peak)
				}
			}
		default:
			return nil, fmt.Errorf("wire type %d", typ)
		}
	}
	var err error
	if h.Log.Tree, err = ledger.NewTree(size, peaks); err != nil {
		return nil, err
	}
	if h.Verified > size {
		return nil, fmt.Errorf("%d of %d signatures checked", h.Verified, size)
	}
	if LogKey(h.Log.Origin) != string(key) || !bytes.Equal(h.Append(nil), value) { // accept only the canonical form
		return nil, errors.New("not in the format that pyvnode writes")
	}
	return h, nil
}

// FrozenRow returns the marker row for a piece of evidence. It is written after the evidence in the
// same batch, so that opening the store detects lost evidence, just as a log's head reveals lost
// entries.
func FrozenRow(ev *proof.Evidence) KeyValue {
	id := ev.ID()
	return KeyValue{Key: FrozenKey(ev.Origin()), Value: append(binary.BigEndian.AppendUint64(nil, ev.Seq()), id[:]...)}
}

// BranchHops is the hop count stored with side-branch entries, which are fetched directly from a
// peer. It is a constant only so that their values have a single encoding.
const BranchHops = 1
