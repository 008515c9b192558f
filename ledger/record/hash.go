package record

import (
	"crypto/sha256"
	"encoding/hex"
)

// A ContentID identifies a record's content. It is the SHA-256 of the record packed as one dict
// with sorted top-level keys, in UTF-8, without Replicated, _PrevHash, _Link, _PowRand and _Proof.
// It survives forwarding, relinking and reminting, and changes with anything else. A record's
// identity is its content ID plus its kind, which is stored outside the record: the same content
// under another kind is a different record.
type ContentID [sha256.Size]byte

// String returns the ID as 64 lower-case hex digits.
func (id ContentID) String() string { return hex.EncodeToString(id[:]) }

// ParseContentID is the inverse of [ContentID.String]: exactly 64 lower-case
// hex digits.
func ParseContentID(text string) (ContentID, error) {
	var id ContentID
	ok := len(text) == hex.EncodedLen(len(id))
	for i := 0; ok && i < len(id); i++ {
		high, low := digitOf[text[2*i]], digitOf[text[2*i+1]]
		id[i], ok = high<<4|low, high|low < 16
	}
	if !ok {
		return ContentID{}, errorf(BadValue, "%s is not a content ID: want %d lower-case hex digits", quoteShort(text), hex.EncodedLen(len(id)))
	}
	return id, nil
}

// digitOf maps each lower-case hex digit to its value, and every other byte to 16.
var digitOf = func() (all [256]byte) {
	for c := range all {
		all[c] = 16
	}
	for i, c := range []byte("0123456789abcdef") {
		all[c] = byte(i)
	}
	return all
}()

// MarshalText returns the ID as [ContentID.String] does.
func (id ContentID) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, id[:]), nil }

// UnmarshalText parses the output of MarshalText.
func (id *ContentID) UnmarshalText(text []byte) error {
	parsed, err := ParseContentID(string(text))
	if err != nil {
		return err
	}
	*id = parsed
	return nil
}

// isDigest reports whether text is a SHA-256 in lower-case hex.
func isDigest[T ~string | ~[]byte](text T) bool {
	if len(text) != hex.EncodedLen(sha256.Size) {
		return false
	}
	for i := range len(text) {
		if digitOf[text[i]] > 15 {
			return false
		}
	}
	return true
}

func hexSum(text []byte) string {
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:])
}

// Strength returns how many zero digits a proof ends in.
func Strength(proof string) int { return trailingZeros(proof) }

func trailingZeros[T ~string | ~[]byte](hex T) int {
	n := 0
	for n < len(hex) && hex[len(hex)-1-n] == '0' {
		n++
	}
	return n
}

// ContentID returns the record's content ID. Errors are those of [AppendPack].
func (r *Record) ContentID() (ContentID, error) { return packedSum(r.sorted(notInID)) }

// ComputeHash returns the correct value of _Hash: the hex SHA-256 of the packed list of values in
// sorted key order, without _Hash, _PrevHash, _Link, _PowRand, _Proof and Replicated
// (docs/design/original-protocol.md §6). The keys themselves are not hashed, so the values are
// distinguished only by position.
//
// The text is hashed as UTF-8, as original clients do. Original servers verify it over code page
// 437 and so reject non-ASCII text; a [Checker] accepts either. Errors are those of [AppendPack].
func (r *Record) ComputeHash() (string, error) { return withPacked(r.hashedValues(), hexSum) }

// hashedValues returns the values that _Hash covers.
func (r *Record) hashedValues() List {
	d := r.sorted(notInHash)
	values := make(List, 0, d.Len())
	for _, val := range d.All() {
		values = append(values, val)
	}
	return values
}

// ComputeProof returns the correct value of _Proof for the current _PowRand: the hex SHA-256 of
// each key followed by the [PythonStr] of its value, in sorted key order, without _Hash, _PrevHash,
// _Link, _Proof and Replicated (docs/design/original-protocol.md §6). The text is hashed in code page 437
// if possible, otherwise in UTF-8. [Minter] finds a _PowRand that makes the result end in zeros.
// Errors are those of [AppendPack].
func (r *Record) ComputeProof() (string, error) {
	text, err := r.proofText()
	if err != nil {
		return "", err
	}
	return hexSum(proofBytes(text)), nil
}

func (r *Record) proofText() ([]byte, error) {
	d := r.sorted(notInProof)
	size, err := packedSize(d)
	if err != nil {
		return nil, err // PythonStr accepts values that cannot be packed
	}
	text := make([]byte, 0, size)
	for key, val := range d.All() {
		text = AppendPythonStr(text, key)
		text = AppendPythonStr(text, val)
	}
	return text, nil
}

// ComputeLink returns the correct value of _Link if _PrevHash were prev, the _Link of another
// record. It is the hex SHA-256 of the record packed as one dict with sorted keys, without _Hash,
// _Link, _Proof and Replicated (docs/design/original-protocol.md §6). The text is hashed in code page 437
// if possible, otherwise in UTF-8. If prev is not 64 lower-case hex digits, the error is an
// [*Error] with reason [LinkMismatch]; other errors are those of [AppendPack].
func (r *Record) ComputeLink(prev string) (string, error) {
	if !isDigest(prev) {
		return "", errorf(LinkMismatch, "_PrevHash %s cannot be linked to: want 64 lower-case hex digits", quoteShort(prev))
	}
	d := r.sorted(notInLink)
	d.Set(Text(KeyPrevHash), Text(prev))
	d.sort()
	packed, err := AppendPack(nil, d)
	if err != nil {
		return "", err
	}
	return hexSum(proofBytes(packed)), nil
}

// SetLink sets _PrevHash to prev and _Link to the result of [Record.ComputeLink]. A link covers
// _PowRand, so mint a record before linking it.
func (r *Record) SetLink(prev string) error {
	link, err := r.ComputeLink(prev)
	if err != nil {
		return err
	}
	r.Set(KeyPrevHash, Text(prev))
	r.Set(KeyLink, Text(link))
	return nil
}
