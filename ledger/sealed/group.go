package sealed

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"filippo.io/edwards25519"
	"filippo.io/edwards25519/field"
)

// The group is the prime-order subgroup of Ed25519, with order q and generator G (§5.2.1, RFC
// 8032). It is written additively: xG is g^x in the specification.

// Point is a point encoded as in RFC 8032 §5.1.2, the form used in records and statements. It can
// hold any 32 bytes; group membership is checked on use. Its text form is that of Belenios: the
// bytes in reverse order, in hex.
type Point [32]byte

// Scalar is a little-endian integer modulo q. Its text form is decimal.
type Scalar [32]byte

// Decoded points and scalars, for arithmetic.
type (
	point  = edwards25519.Point
	scalar = edwards25519.Scalar
)

// groupOrder is q.
var groupOrder, _ = new(big.Int).SetString("7237005577332262213973186563042994240857116359379907606001950938285454250989", 10)

var errNotMember = errors.New("a point is not of the prime-order group, or is not canonically encoded")

// CheckPoint returns an error unless p is the canonical encoding of a group element other than the
// identity. A card whose key fails this check cannot vote in a sealed ballot.
func CheckPoint(p Point) error {
	_, err := p.member()
	return err
}

// member decodes a point, which must have prime order.
func (p Point) member() (*point, error) { return p.memberWith(new(multiples)) }

// memberWith is like member, and also stores the point's multiples in m.
func (p Point) memberWith(m *multiples) (*point, error) {
	v, err := p.onCurve()
	if err != nil {
		return nil, err
	}
	if p == neutral || !m.of(v).inGroup() {
		return nil, errNotMember
	}
	return v, nil
}

// neutral is the encoding of the identity element.
var neutral = Point{1}

// onCurve decodes a canonically encoded point of any order. The two points with x = 0 also have
// non-canonical encodings that it accepts; neither has prime order.
func (p Point) onCurve() (*point, error) {
	y := p
	y[31] &= 0x7f
	e, err := new(field.Element).SetBytes(y[:])
	if err != nil || [32]byte(e.Bytes()) != y {
		return nil, errNotMember
	}
	v, err := new(point).SetBytes(p[:])
	if err != nil {
		return nil, errNotMember
	}
	return v, nil
}

func encodePoint(p *point) Point { return Point(p.Bytes()) }

// text returns the point's Belenios text form, without quotes.
func (p Point) text() string { return string(p.appendText(nil)) }

func (p Point) appendText(dst []byte) []byte {
	slices.Reverse(p[:])
	return hex.AppendEncode(dst, p[:])
}

// String returns the point's Belenios text form.
func (p Point) String() string { return p.text() }

// MarshalText implements [encoding.TextMarshaler].
func (p Point) MarshalText() ([]byte, error) { return p.appendText(nil), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (p *Point) UnmarshalText(text []byte) error {
	if len(text) != hex.EncodedLen(len(p)) {
		return fmt.Errorf("a point has %d hex digits, not %d", hex.EncodedLen(len(p)), len(text))
	}
	if _, err := hex.Decode(p[:], text); err != nil {
		return err
	}
	slices.Reverse(p[:])
	return nil
}

// value decodes a scalar, which must be less than q.
func (s Scalar) value() (*scalar, error) { return new(scalar).SetCanonicalBytes(s[:]) }

func encodeScalar(s *scalar) Scalar { return Scalar(s.Bytes()) }

func (s Scalar) appendText(dst []byte) []byte {
	slices.Reverse(s[:])
	return new(big.Int).SetBytes(s[:]).Append(dst, 10)
}

// maxDigits is the maximum number of decimal digits in a scalar.
const maxDigits = 76

// MarshalText implements [encoding.TextMarshaler].
func (s Scalar) MarshalText() ([]byte, error) { return s.appendText(nil), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (s *Scalar) UnmarshalText(text []byte) error {
	if len(text) > maxDigits {
		return fmt.Errorf("a scalar of %d digits is too long", len(text))
	}
	n, ok := new(big.Int).SetString(string(text), 10)
	hasSign := len(text) > 0 && (text[0] == '+' || text[0] == '-')
	leadingZero := len(text) > 1 && text[0] == '0'
	if !ok || hasSign || leadingZero || n.Cmp(groupOrder) >= 0 {
		return errors.New("a scalar is out of range or not in canonical form")
	}
	n.FillBytes(s[:])
	slices.Reverse(s[:])
	return nil
}

// reduce reduces a little-endian integer of at most 64 bytes modulo q.
func reduce(n []byte) *scalar {
	var wide [64]byte
	copy(wide[:], n)
	s, err := new(scalar).SetUniformBytes(wide[:])
	if err != nil {
		panic(err) // unreachable: the length is fixed
	}
	return s
}

// hashScalar derives a challenge as Belenios does: the SHA-256 of text, as a big-endian integer
// modulo q.
func hashScalar(text []byte) *scalar {
	h := sha256.Sum256(text)
	slices.Reverse(h[:])
	return reduce(h[:])
}

// times returns n·p for a small, public n.
func times(n int64, p *point) *point {
	if n == 1 {
		return new(point).Set(p)
	}
	sum := edwards25519.NewIdentityPoint()
	for bit := int64(1) << 62; bit > 0; bit >>= 1 {
		if n >= bit { // skip doublings before the top bit
			sum.Double(sum)
		}
		if n&bit != 0 {
			sum.Add(sum, p)
		}
	}
	return sum
}
