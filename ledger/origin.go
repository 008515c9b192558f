package ledger

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"
	"strings"

	"filippo.io/edwards25519"
	"github.com/ipfs/go-cid"
	"github.com/multiformats/go-multihash"
)

// Origin identifies a node that accepts records, and its log. It is the node's raw Ed25519 public
// key. As text and on the wire it is the libp2p peer ID of that key ("12D3KooW…").
type Origin [ed25519.PublicKeySize]byte

// originPrefix precedes the key in the binary peer ID of an Ed25519 key: an identity multihash of
// 36 bytes, then the protobuf key message (type 1 = Ed25519, 32 bytes of data). See the libp2p
// peer-ids specification.
var originPrefix = [...]byte{0x00, 0x24, 0x08, 0x01, 0x12, 0x20}

// originWire is the length of an origin on the wire, in bytes.
const originWire = len(originPrefix) + ed25519.PublicKeySize

// OriginOf returns the origin of a private key.
func OriginOf(key ed25519.PrivateKey) Origin { return Origin(key.Public().(ed25519.PublicKey)) }

// IsKey reports whether o could be the public half of a real key pair: a canonically encoded curve
// point that is not of small order. Under ZIP 215, anyone can forge signatures for a small-order
// key.
func (o Origin) IsKey() bool {
	if !o.reduced() {
		return false
	}
	// The only points with a non-canonical sign bit have small order, so this rejects them too.
	p, err := new(edwards25519.Point).SetBytes(o[:])
	return err == nil && p.MultByCofactor(p).Equal(edwards25519.NewIdentityPoint()) == 0
}

// reduced reports whether the encoded y coordinate is less than 2^255 − 19.
func (o *Origin) reduced() bool {
	if o[0] < 0xed || o[31]&0x7f != 0x7f {
		return true
	}
	for _, b := range o[1:31] {
		if b != 0xff {
			return true
		}
	}
	return false
}

// ParseOrigin parses a peer ID in text form. It rejects key types other than Ed25519.
func ParseOrigin(s string) (Origin, error) {
	if len(s) > 128 {
		return Origin{}, fmt.Errorf("origin %q is too long for a peer ID", clip(s, 40))
	}
	id, err := decodePeerID(s)
	if err != nil {
		return Origin{}, fmt.Errorf("origin %q is not a peer ID, which has 52 characters and begins with 12D3KooW", s)
	}
	o, err := originFromWire(id)
	if err != nil {
		return Origin{}, fmt.Errorf("origin %q: %w", s, err)
	}
	return o, nil
}

// decodePeerID accepts both text forms of the libp2p peer-ids specification: a multihash in base58,
// and a CID.
func decodePeerID(s string) (multihash.Multihash, error) {
	if strings.HasPrefix(s, "1") || strings.HasPrefix(s, "Qm") {
		return multihash.FromB58String(s)
	}

	id, err := cid.Decode(s)
	if err != nil {
		return nil, err
	}
	if id.Type() != cid.Libp2pKey {
		return nil, errors.New("the CID does not name a key")
	}
	return id.Hash(), nil
}

func originFromWire(b []byte) (Origin, error) {
	var o Origin
	if len(b) != originWire || !bytes.Equal(b[:len(originPrefix)], originPrefix[:]) {
		return o, fmt.Errorf("not the peer ID of an Ed25519 key (%d bytes, want %d)", len(b), originWire)
	}
	copy(o[:], b[len(originPrefix):])
	return o, nil
}

func (o Origin) appendWire(dst []byte) []byte {
	dst = append(dst, originPrefix[:]...)
	return append(dst, o[:]...)
}

// String returns the peer ID as text.
func (o Origin) String() string { return multihash.Multihash(o.appendWire(nil)).B58String() }

// Short returns the last eight characters of the peer ID, for display.
func (o Origin) Short() string {
	s := o.String()
	return s[len(s)-8:]
}

// Compare orders origins by key bytes, which is also the order of their binary peer IDs.
func (o Origin) Compare(p Origin) int { return bytes.Compare(o[:], p[:]) }

// MarshalText implements [encoding.TextMarshaler].
func (o Origin) MarshalText() ([]byte, error) { return []byte(o.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (o *Origin) UnmarshalText(text []byte) error {
	parsed, err := ParseOrigin(string(text))
	if err != nil {
		return err
	}
	*o = parsed
	return nil
}

// OriginProof is the proof of work that an open network requires in the first entry of a new log.
// It makes flooding the network with throwaway origins (a Sybil attack) costly. It does not entitle
// the origin to be counted.
type OriginProof [8]byte

const originProofDomain = "pyvnode/origin-proof/1\n"

// Bits returns the number of leading zero bits in the SHA-256 of domain ‖ network ‖ origin ‖ proof.
func (p OriginProof) Bits(network Hash, origin Origin) int {
	buf := make([]byte, 0, len(originProofDomain)+len(network)+len(origin)+len(p))
	buf = append(buf, originProofDomain...)
	buf = append(buf, network[:]...)
	buf = append(buf, origin[:]...)
	return leadingZeros(sha256.Sum256(append(buf, p[:]...)))
}

// FindOriginProof tries the proofs from, from+1, … and returns the first with at least zeroBits
// leading zero bits. If it finds none within the given number of tries, ok is false. The expected
// number of tries is 2^zeroBits.
func FindOriginProof(network Hash, origin Origin, zeroBits int, from uint64, tries int) (proof OriginProof, ok bool) {
	buf := make([]byte, 0, 128)
	buf = append(buf, originProofDomain...)
	buf = append(buf, network[:]...)
	buf = append(buf, origin[:]...)
	at := len(buf)
	buf = buf[:at+len(proof)]
	for n := range tries {
		binary.BigEndian.PutUint64(buf[at:], from+uint64(n))
		if leadingZeros(sha256.Sum256(buf)) >= zeroBits {
			return OriginProof(buf[at:]), true
		}
	}
	return OriginProof{}, false
}

func leadingZeros(sum [sha256.Size]byte) int {
	for i := 0; i < len(sum); i += 8 {
		if word := binary.BigEndian.Uint64(sum[i:]); word != 0 {
			return i*8 + bits.LeadingZeros64(word)
		}
	}
	return 8 * len(sum)
}
