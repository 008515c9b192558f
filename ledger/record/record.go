package record

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
)

// The standard top-level keys (docs/design/original-protocol.md §6). [Record] describes their values.
const (
	KeyHeader     = "header"
	KeyPayload    = "PayLoad"
	KeyNow        = "now"
	KeyStamp      = "stamp"
	KeyISO        = "iso"
	KeyReplicated = "Replicated"
	KeyHash       = "_Hash"
	KeyPowRand    = "_PowRand"
	KeyProof      = "_Proof"
	KeyPrevHash   = "_PrevHash"
	KeyLink       = "_Link"
)

// A role classifies a top-level key and determines which hashes cover it.
type role uint8

const (
	roleOther role = iota // unknown keys, and now, stamp and iso
	roleHeader
	rolePayload
	roleReplicated
	roleHash
	rolePowRand
	roleProof
	rolePrevHash
	roleLink
	numRoles
)

func roleOf[T string | []byte](key T) role {
	switch string(key) {
	case KeyHeader:
		return roleHeader
	case KeyPayload:
		return rolePayload
	case KeyReplicated:
		return roleReplicated
	case KeyHash:
		return roleHash
	case KeyPowRand:
		return rolePowRand
	case KeyProof:
		return roleProof
	case KeyPrevHash:
		return rolePrevHash
	case KeyLink:
		return roleLink
	}
	return roleOther
}

// A roleSet is a bit set of roles.
type roleSet uint16

func roles(rs ...role) (set roleSet) {
	for _, r := range rs {
		set |= 1 << r
	}
	return set
}

func (s roleSet) has(r role) bool { return s>>r&1 != 0 }

// The roles that each hash excludes (docs/design/original-protocol.md §6; the content ID is not part of
// the original protocol).
var (
	notInHash  = roles(roleHash, rolePrevHash, roleLink, rolePowRand, roleProof, roleReplicated)
	notInProof = roles(roleHash, rolePrevHash, roleLink, roleProof, roleReplicated)
	notInLink  = roles(roleHash, roleLink, roleProof, roleReplicated)
	notInID    = roles(roleReplicated, rolePrevHash, roleLink, rolePowRand, roleProof)
)

// isExtra reports whether key is not one that original clients write.
func isExtra(key string) bool {
	return roleOf(key) == roleOther && key != KeyNow && key != KeyStamp && key != KeyISO
}

// A Record is a decoded, mutable record. It is not necessarily valid; see [Checker.Check].
//
//	header      text, a UUID that names the record
//	PayLoad     dict, the application's content
//	now         text, the creation time as "Sun, 22 Nov 2026 01:22:44"
//	stamp       text, the same in Unix seconds as "1795310564.0"
//	iso         text, the same as "2026-11-22T01:22:44"
//	Replicated  int, how many times original servers forwarded it
//	_Hash       see ComputeHash
//	_PowRand    bytes, the nonce that makes _Proof strong enough
//	_Proof      see ComputeProof
//	_PrevHash   text, optional: the _Link of another record
//	_Link       optional, see ComputeLink
//
// Other keys are allowed, as in the original, and are covered by the hashes. A Record must not be
// modified concurrently with any other use.
//
// The zero value is an empty record.
type Record struct{ dict Dict }

// Parse parses a packed record: one dict whose top-level keys are text, in any order. It does not
// verify the hashes or require any key. The error is an [*Error] with reason [TooLarge] for input
// over [MaxRecord] or [NotRecord], or comes from [Unpack].
func Parse(packed []byte) (*Record, error) {
	if err := checkSize(len(packed)); err != nil {
		return nil, err
	}
	vs, err := Unpack(packed)
	if err != nil {
		return nil, err
	}
	if len(vs) != 1 {
		return nil, errorf(NotRecord, "packed text holds %d items, want one dict", len(vs))
	}
	d, ok := vs[0].(*Dict)
	if !ok {
		return nil, errorf(NotRecord, "packed text holds %s, want a dict", kind(letterOf(vs[0])))
	}
	if err := checkKeys(d); err != nil {
		return nil, err
	}
	return &Record{*d}, nil
}

// FromDict returns a record made from a copy of d. Floats are rounded to the six decimals that
// packing preserves, because a proof over more decimals would fail on every other node. If a
// top-level key is not text, the error is an [*Error] with reason [NotRecord]; other errors are
// those of [AppendPack] and [Record.Normal].
func FromDict(d *Dict) (*Record, error) {
	if _, err := packedSize(d); err != nil {
		return nil, err
	}
	if err := checkKeys(d); err != nil {
		return nil, err
	}
	r := &Record{*roundedCopy(d).(*Dict)}
	if err := r.checkNormal(); err != nil {
		return nil, err
	}
	return r, nil
}

func checkSize(n int) error {
	if n > MaxRecord {
		return errorf(TooLarge, "the record has %d bytes, at most %d are allowed", n, MaxRecord)
	}
	return nil
}

func checkKeys(d *Dict) error {
	for key := range d.All() {
		if _, ok := key.(Text); !ok {
			return errorf(NotRecord, "top-level key %s is %s, want text", quoteShort(PythonStr(key)), kind(letterOf(key)))
		}
	}
	return nil
}

// Dict returns the record's dict itself, not a copy.
func (r *Record) Dict() *Dict { return &r.dict }

// Get returns the value under a top-level key, and whether there is one.
func (r *Record) Get(key string) (Value, bool) { return r.dict.Get(Text(key)) }

// Set puts a value under a top-level key. It does not update any hash.
func (r *Record) Set(key string, v Value) { r.dict.Set(Text(key), v) }

// Delete removes a top-level key.
func (r *Record) Delete(key string) { r.dict.Delete(Text(key)) }

// text returns the value under key, and whether it exists and is text.
func (r *Record) text(key string) (string, bool) {
	v, _ := r.Get(key)
	t, ok := v.(Text)
	return string(t), ok
}

// Header returns the record's UUID. The error is an [*Error] with reason [BadHeader] if it is
// missing or not in canonical form: 36 characters, hyphenated, in lower case.
func (r *Record) Header() (uuid.UUID, error) {
	v, ok := r.Get(KeyHeader)
	if !ok {
		return uuid.UUID{}, errorf(BadHeader, "there is no header")
	}
	text, ok := v.(Text)
	if !ok {
		return uuid.UUID{}, errorf(BadHeader, "header is %s, want text", kind(letterOf(v)))
	}
	id, ok := parseUUID(text)
	if !ok {
		return uuid.UUID{}, errorf(BadHeader, "header is %s, want a UUID in lower case with hyphens", quoteShort(text))
	}
	return id, nil
}

// Payload returns the PayLoad dict, not a copy, or nil if there is none.
func (r *Record) Payload() *Dict {
	v, _ := r.Get(KeyPayload)
	d, _ := v.(*Dict)
	return d
}

// parseUUID accepts only the canonical form, because headers are compared as text.
func parseUUID[T ~string | ~[]byte](text T) (id uuid.UUID, ok bool) {
	if len(text) != 36 {
		return id, false
	}
	n := 0 // hex digits read
	for i := range len(text) {
		c := text[i]
		switch {
		case i == 8 || i == 13 || i == 18 || i == 23:
			if c != '-' {
				return id, false
			}
			continue
		case '0' <= c && c <= '9':
			c -= '0'
		case 'a' <= c && c <= 'f':
			c -= 'a' - 10
		default:
			return id, false
		}
		id[n/2] = id[n/2]<<4 | c
		n++
	}
	return id, true
}

// HeaderTime returns the time in a version-1 UUID, in UTC with 100 ns precision, or the zero time
// for other versions. It comes from the creator's clock, and is the sort key for listings by time
// (docs/design/original-protocol.md §6).
func HeaderTime(id uuid.UUID) time.Time {
	if id.Version() != 1 || id.Variant() != uuid.RFC4122 {
		return time.Time{}
	}
	return time.Unix(id.Time().UnixTime()).UTC()
}

// Normal returns the record's normal form, the only form that is stored and hashed. It is packed as
// one dict with the top-level keys sorted bytewise and Replicated set to the int 0. Nested dicts
// keep their order. A record therefore has the same bytes whichever route it took. Normal does not
// modify r.
//
// The error is an [*Error] with reason [TooLarge] if the result exceeds [MaxRecord], or [NotRecord]
// if a top-level key is not text; other errors are those of [AppendPack].
func (r *Record) Normal() ([]byte, error) {
	d, err := r.normalDict()
	if err != nil {
		return nil, err
	}
	packed, err := withPacked(d, bytes.Clone)
	if err != nil {
		return nil, err
	}
	if err := checkSize(len(packed)); err != nil {
		return nil, err
	}
	return packed, nil
}

// checkNormal returns the error that [Record.Normal] would return.
func (r *Record) checkNormal() error {
	d, err := r.normalDict()
	if err != nil {
		return err
	}
	size, err := packedSize(d)
	if err != nil {
		return err
	}
	return checkSize(size)
}

// normalDict returns the dict whose packed form is the record's normal form.
func (r *Record) normalDict() (*Dict, error) {
	if err := checkKeys(&r.dict); err != nil {
		return nil, err
	}
	d := r.sorted(0)
	d.Set(Text(KeyReplicated), Int{})
	d.sort()
	return d, nil
}

// sorted returns a new dict of the keys whose role is not in without, sorted
// bytewise. Values are shared.
func (r *Record) sorted(without roleSet) *Dict {
	d := &Dict{pairs: make([]pair, 0, len(r.dict.pairs)+1)} // room for Replicated
	for _, p := range r.dict.pairs {
		if text, ok := p.key.(Text); ok && without.has(roleOf(string(text))) {
			continue
		}
		d.pairs = append(d.pairs, p)
	}
	d.sort()
	if len(d.pairs) > smallDict {
		d.reindex()
	}
	return d
}

// sort sorts a dict by its keys, which are text in every record that can be
// packed; other keys come last.
func (d *Dict) sort() {
	slices.SortStableFunc(d.pairs, func(a, b pair) int {
		at, aok := a.key.(Text)
		bt, bok := b.key.(Text)
		switch {
		case aok && bok:
			return strings.Compare(string(at), string(bt))
		case aok:
			return -1
		case bok:
			return 1
		}
		return 0
	})
	if d.index != nil {
		d.reindex()
	}
}
