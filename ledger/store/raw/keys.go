package raw

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strconv"

	"github.com/google/uuid"
	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Versions of the key and value layout. A store with another version does not open.
const (
	// FormatVersion is the version of a new store.
	FormatVersion = 2
	// FormatRoutes is the version once a value has a [Route]. It needs no migration.
	FormatRoutes = 3
)

// Singleton keys and key prefixes. See the package documentation.
const (
	KeyMeta    = "/meta"
	KeyGenesis = "/genesis"
	KeyFloor   = "/floor"

	PrefixLog      = "/log/"
	PrefixKind     = "/kind/"
	PrefixEntry    = "/e/"
	PrefixEvidence = "/v/"
	PrefixFrozen   = "/frozen/"
	PrefixBranch   = "/b/"
	PrefixContent  = "/c/"
	PrefixHeader   = "/h/"
	PrefixPosition = "/p/"
)

// After returns the least key greater than every key with the given prefix, which must end in '/'.
func After(prefix string) string { return prefix[:len(prefix)-1] + "0" }

// Place locates an entry in this store by local log number and sequence number. As text it is
// "<log>/<seq>" in 8 and 12 hex digits.
type Place struct {
	Log uint32
	Seq uint64
}

// PlaceText is the length of a place as text.
const PlaceText = 8 + 1 + 12

// Append appends the place as text.
func (p Place) Append(dst []byte) []byte {
	return AppendHex(append(AppendHex(dst, uint64(p.Log), 8), '/'), p.Seq, 12)
}

// ParsePlace parses the output of [Place.Append].
func ParsePlace(text []byte) (Place, error) {
	if len(text) != PlaceText {
		return Place{}, fmt.Errorf("invalid entry location %q", text)
	}
	log, err1 := strconv.ParseUint(string(text[:8]), 16, 32)
	seq, err2 := strconv.ParseUint(string(text[9:]), 16, 64)
	p := Place{Log: uint32(log), Seq: seq}
	if err1 != nil || err2 != nil || !bytes.Equal(p.Append(nil), text) { // accept only the canonical form
		return Place{}, fmt.Errorf("invalid entry location %q", text)
	}
	return p, nil
}

// AppendHex appends value as a fixed number of hex digits, at most 16.
func AppendHex(dst []byte, value uint64, digits int) []byte {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], value)
	var text [16]byte
	hex.Encode(text[:], b[:])
	return append(dst, text[16-digits:]...)
}

// LogEntries returns the key prefix of a log's entries.
func LogEntries(log uint32) string {
	return string(append(AppendHex([]byte(PrefixEntry), uint64(log), 8), '/'))
}

// EntryKey returns the key of an entry.
func EntryKey(p Place) string {
	return string(p.Append(append(make([]byte, 0, len(PrefixEntry)+PlaceText), PrefixEntry...)))
}

// ContentKey returns the index prefix for all entries with the given kind and content, which
// together identify a record. With an empty kind it returns the prefix for that content under every
// kind.
func ContentKey(kind string, id record.ContentID) string {
	return string(appendContentKey(make([]byte, 0, 128), kind, id))
}

func appendContentKey(dst []byte, kind string, id record.ContentID) []byte {
	dst = append(hex.AppendEncode(append(dst, PrefixContent...), id[:]), '/')
	if kind == "" {
		return dst
	}
	return append(append(dst, kind...), '/')
}

// HeaderKey returns the index prefix for all entries with the given kind and record header. These
// keys sort a kind's records by the time in their UUIDs.
func HeaderKey(kind string, id uuid.UUID) string {
	return string(appendHeaderKey(make([]byte, 0, 128), kind, id))
}

func appendHeaderKey(dst []byte, kind string, id uuid.UUID) []byte {
	dst = append(append(append(dst, PrefixHeader...), kind...), '/')
	return append(hex.AppendEncode(AppendHex(dst, UUIDTime(id), TimeDigits), id[:]), '/')
}

// TimeDigits is the number of hex digits in the 60-bit time of a version-1 UUID.
const TimeDigits = 15

// UUIDTime returns the time of a version-1 UUID in units of 100 ns since 15 October 1582 (RFC 9562
// §5.1), and 0 for other versions, which carry none.
func UUIDTime(id uuid.UUID) uint64 {
	if id.Version() != 1 || id.Variant() != uuid.RFC4122 {
		return 0
	}
	return uint64(id.Time())
}

// PositionKey returns the index key for a position in a kind's arrival order.
func PositionKey(kind string, position uint64) string {
	return string(appendPositionKey(make([]byte, 0, 96), kind, position))
}

func appendPositionKey(dst []byte, kind string, position uint64) []byte {
	return AppendHex(append(append(append(dst, PrefixPosition...), kind...), '/'), position, 12)
}

// Rows returns an entry's index rows. Stores write exactly these rows, and audits expect exactly
// these.
func Rows(p Place, kind string, position uint64, facts record.Facts) [3]KeyValue {
	return [3]KeyValue{
		RowUnder(ContentKey(kind, facts.ContentID), p),
		RowUnder(HeaderKey(kind, facts.Header), p),
		{Key: PositionKey(kind, position), Value: p.Append(nil)},
	}
}

// RowUnder returns an entry's index row under a prefix. The place is part of the key rather than a
// list in the value, so many entries under one prefix cost no more than under different ones.
func RowUnder(prefix string, p Place) KeyValue {
	return KeyValue{Key: string(p.Append(append(make([]byte, 0, len(prefix)+PlaceText), prefix...))), Value: nil}
}

// Key converts a key to the datastore's key type.
func Key(key string) ds.Key { return ds.RawKey(key) }

// EvidenceKey returns the key of the piece of evidence against an origin.
func EvidenceKey(o ledger.Origin) string { return PrefixEvidence + hex.EncodeToString(o[:]) }

// BranchKey returns the key of a side-branch entry.
func BranchKey(o ledger.Origin, seq uint64, hash ledger.Hash) string {
	key := append(hex.AppendEncode([]byte(PrefixBranch), o[:]), '/')
	key = append(AppendHex(key, seq, 12), '/')
	return string(hex.AppendEncode(key, hash[:]))
}

// KindKey returns the key of a kind's entry counter.
func KindKey(kind string) string { return PrefixKind + kind }

// FrozenKey returns the key of the marker that records which evidence against an origin is stored.
func FrozenKey(o ledger.Origin) string { return PrefixFrozen + hex.EncodeToString(o[:]) }

// KeyValue is a key and the value to write to it.
type KeyValue struct {
	Key   string
	Value []byte
}

// LogKey returns the key of a log's head.
func LogKey(o ledger.Origin) string { return PrefixLog + hex.EncodeToString(o[:]) }
