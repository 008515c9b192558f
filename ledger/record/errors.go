package record

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// A Reason is a machine-readable code for why input was rejected. Reasons are stable and may be
// stored and transmitted; the text of an [Error] is not.
type Reason string

// Reasons for rejection.
const (
	// MalformedPacking: the bytes are not canonical packed text.
	MalformedPacking Reason = "malformed-packing"
	// NotRecord: valid packing, but not a single dict whose top-level keys are all text.
	NotRecord Reason = "not-a-record"
	// NotNormalForm: a record, but not in normal form. [Parse] and [Record.Normal] may be able to
	// normalize it.
	NotNormalForm Reason = "not-normal-form"
	// TooLarge: longer than [MaxRecord] or [MaxJSON].
	TooLarge Reason = "too-large"
	// TooDeep: nested deeper than [MaxDepth].
	TooDeep Reason = "too-deep"
	// BadValue: a value that cannot be packed, such as an infinite float.
	BadValue Reason = "bad-value"
	// BadJSON: not the JSON form of a value or of a record.
	BadJSON Reason = "bad-json"
	// BadHeader: header is missing or is not a UUID in canonical form.
	BadHeader Reason = "bad-header"
	// BadPayload: PayLoad is missing or is not a dict.
	BadPayload Reason = "bad-payload"
	// MissingHash: there is no _Hash.
	MissingHash Reason = "missing-hash"
	// HashMismatch: _Hash is not the hash of the content.
	HashMismatch Reason = "hash-mismatch"
	// MissingProof: there is no _Proof.
	MissingProof Reason = "missing-proof"
	// WeakProof: _Proof ends in fewer zero digits than required.
	WeakProof Reason = "weak-proof"
	// ProofMismatch: _Proof is not the hash of content and _PowRand.
	ProofMismatch Reason = "proof-mismatch"
	// LinkMismatch: _Link is not the hash of content and _PrevHash, or
	// there is no _PrevHash for it to link to.
	LinkMismatch Reason = "link-mismatch"
)

// An Error reports rejected input. Every error about the content of a value or record, or about its
// packed or JSON form, is an *Error; find it with [errors.As].
type Error struct {
	// Reason is the machine-readable cause. If a record has several failures, it is the first in
	// the original server's order: header, hash, strength, proof, link.
	Reason Reason
	// Detail is the human-readable cause: what was found, where, and what was expected. It lists
	// any further failures after the first.
	Detail string
}

func (e *Error) Error() string {
	return "record: " + string(e.Reason) + ": " + e.Detail
}

func errorf(r Reason, format string, args ...any) *Error {
	return &Error{r, fmt.Sprintf(format, args...)}
}

// joinFailures combines a record's failures into one Error with the first one's reason.
func joinFailures(fails []*Error) *Error {
	if len(fails) == 1 {
		return fails[0]
	}
	var also []string
	for _, f := range fails[1:] {
		also = append(also, string(f.Reason)+": "+f.Detail)
	}
	return &Error{fails[0].Reason, fails[0].Detail + "; also " + strings.Join(also, "; also ")}
}

// quoteShort quotes untrusted text for an error message, truncated to maxQuoted bytes.
func quoteShort[T ~string | ~[]byte](text T) string {
	if len(text) <= maxQuoted {
		return fmt.Sprintf("%q", text)
	}
	cut := maxQuoted
	for cut > maxQuoted-utf8.UTFMax && !utf8.RuneStart(text[cut]) {
		cut--
	}
	return fmt.Sprintf("%q… (%d bytes)", text[:cut], len(text))
}

// quoteHash quotes both ends of a digest. They usually suffice to tell digests apart, and the last
// digits show the strength.
func quoteHash[T ~string | ~[]byte](hex T) string {
	if len(hex) != 64 {
		return quoteShort(hex)
	}
	return fmt.Sprintf("%q…%q", hex[:12], hex[56:])
}

// quoteHashes quotes two different digests, in full if their abbreviations would be the same.
func quoteHashes[T, U ~string | ~[]byte](a T, b U) (string, string) {
	x, y := quoteHash(a), quoteHash(b)
	if x == y {
		x, y = fmt.Sprintf("%q", a), fmt.Sprintf("%q", b)
	}
	return x, y
}
