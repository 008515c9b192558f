package wire

import (
	"bytes"
	"crypto/ecdh"
	"crypto/sha1"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// MaxKeyText is the maximum length in bytes of a key's text form. The longest real key, a 521-bit
// private key, takes about 480.
const MaxKeyText = 2048

// DefaultKeyBits is the original's default key size.
const DefaultKeyBits = 256

// ErrKey indicates an invalid key or key size. Errors that wrap it reveal nothing about a private
// key.
var ErrKey = errors.New("not a key of the original protocol")

// ErrCiphertext indicates a ciphertext that is not valid for the key.
var ErrCiphertext = errors.New("not encrypted for this key")

// A curveSize describes one of the supported NIST curves.
type curveSize struct {
	bits  int
	bytes int // length of a coordinate or scalar
	curve ecdh.Curve
}

var sizes = []curveSize{
	{256, 32, ecdh.P256()},
	{384, 48, ecdh.P384()},
	{521, 66, ecdh.P521()},
}

func sizeOf(bits int) (*curveSize, error) {
	for i := range sizes {
		if sizes[i].bits == bits {
			return &sizes[i], nil
		}
	}
	return nil, fmt.Errorf("%w: %d bits, want 256, 384 or 521", ErrKey, bits)
}

// A KeyID identifies a key pair: the first 8 bytes of the SHA-1 of its public point, encoded as
// UTF-8 text (docs/design/original-protocol.md §4). It is only a label and authenticates nothing.
type KeyID [8]byte

// String returns the ID in hex.
func (id KeyID) String() string { return hex.EncodeToString(id[:]) }

func keyID(point []byte) (id KeyID) {
	digest := sha1.Sum([]byte(textOf(point)))
	copy(id[:], digest[:])
	return id
}

// A PublicKey is a server key with which a client encrypts its session key.
type PublicKey struct {
	key  *ecdh.PublicKey
	size *curveSize
}

// A PrivateKey is a key from the server's pool. It prints as its ID.
type PrivateKey struct {
	key  *ecdh.PrivateKey
	size *curveSize
}

// GenerateKey generates a key pair of 256, 384 or 521 bits. For other sizes the error wraps
// [ErrKey].
func GenerateKey(rand io.Reader, bits int) (*PrivateKey, error) {
	size, err := sizeOf(bits)
	if err != nil {
		return nil, err
	}
	key, err := size.generate(rand)
	if err != nil {
		return nil, err
	}
	return &PrivateKey{key, size}, nil
}

// generate draws a private key by rejection sampling: a non-zero scalar below the curve's order.
func (s *curveSize) generate(rand io.Reader) (*ecdh.PrivateKey, error) {
	scalar := make([]byte, s.bytes)
	for range 128 { // rejection is rare: less than 1 in 2^32 for P-256, and at most 1 in 2 for P-521
		if _, err := io.ReadFull(rand, scalar); err != nil {
			return nil, fmt.Errorf("key of %d bits: %w", s.bits, err)
		}
		scalar[0] &= 0xff >> (8*s.bytes - s.bits)
		if key, err := s.curve.NewPrivateKey(scalar); err == nil {
			return key, nil
		}
	}
	return nil, fmt.Errorf("key of %d bits: the random source is broken", s.bits)
}

// Public returns the public key.
func (k *PrivateKey) Public() *PublicKey { return &PublicKey{k.key.PublicKey(), k.size} }

// ID returns the ID of the pair.
func (k *PrivateKey) ID() KeyID { return k.Public().ID() }

// ID returns the ID of the pair.
func (k *PublicKey) ID() KeyID { return keyID(point(k.key)) }

// Bits returns the size of the key: 256, 384 or 521.
func (k *PrivateKey) Bits() int { return k.size.bits }

// Bits returns the size of the key: 256, 384 or 521.
func (k *PublicKey) Bits() int { return k.size.bits }

// String returns the ID and nothing secret; the key itself is [PrivateKey.Text].
func (k *PrivateKey) String() string { return "private key " + k.ID().String() }

// GoString returns the same as String.
func (k *PrivateKey) GoString() string { return k.String() }

// String returns the ID; the key itself is [PublicKey.Text].
func (k *PublicKey) String() string { return "public key " + k.ID().String() }

// A key's text form is a begin line, one line of base64 and an end line.
const (
	publicKind  = "PUBLIC"
	privateKind = "PRIVATE"
)

func beginLine(kind string) string { return "-----BEGIN " + kind + " ECC-----" }
func endLine(kind string) string   { return "-----END " + kind + " ECC-----" }

// Text returns the key in the form that the original sends and stores, without a trailing newline.
func (k *PublicKey) Text() string { return k.text(publicKind, nil) }

// Text returns the key, including its secret, in the form that the original stores, without a
// trailing newline.
func (k *PrivateKey) Text() string {
	return k.Public().text(privateKind, bytes.TrimLeft(k.key.Bytes(), "\x00"))
}

// text encodes key ID · bits · length · x‖y · length · d.
func (k *PublicKey) text(kind string, d []byte) string {
	id, xy := k.ID(), point(k.key)
	out := id[:]
	out = binary.BigEndian.AppendUint16(out, uint16(k.size.bits))
	out = appendShort(out, xy)
	out = appendShort(out, d)
	return beginLine(kind) + "\n" + base64.StdEncoding.EncodeToString([]byte(textOf(out))) + "\n" + endLine(kind)
}

// ParsePublicKey parses the output of [PublicKey.Text], ignoring white space around the lines. The
// error wraps [ErrKey].
func ParsePublicKey(text string) (*PublicKey, error) {
	public, d, err := parseKey(publicKind, text)
	if err == nil && len(d) > 0 {
		err = fmt.Errorf("%w: the public key contains a private key", ErrKey)
	}
	if err != nil {
		return nil, err
	}
	return public, nil
}

// ParsePrivateKey parses the output of [PrivateKey.Text], ignoring white space around the lines.
// The error wraps [ErrKey].
func ParsePrivateKey(text string) (*PrivateKey, error) {
	public, d, err := parseKey(privateKind, text)
	if err != nil {
		return nil, err
	}
	size := public.size
	if len(d) > size.bytes {
		return nil, fmt.Errorf("%w: a scalar of %d bytes is too long for %d bits", ErrKey, len(d), size.bits)
	}
	key, err := size.curve.NewPrivateKey(leftPad(d, size.bytes))
	if err != nil {
		return nil, fmt.Errorf("%w: the private scalar is 0 or too large", ErrKey)
	}
	if !key.PublicKey().Equal(public.key) {
		return nil, fmt.Errorf("%w: the private key does not match the public key", ErrKey)
	}
	return &PrivateKey{key, size}, nil
}

func parseKey(kind, text string) (*PublicKey, []byte, error) {
	if len(text) > MaxKeyText {
		return nil, nil, fmt.Errorf("%w: %d bytes, at most %d are allowed", ErrKey, len(text), MaxKeyText)
	}
	body, ok := strings.CutPrefix(strings.TrimSpace(text), beginLine(kind))
	if ok {
		body, ok = strings.CutSuffix(body, endLine(kind))
	}
	if !ok {
		return nil, nil, fmt.Errorf("%w: want lines %q and %q", ErrKey, beginLine(kind), endLine(kind))
	}
	utf, err := base64.StdEncoding.Strict().DecodeString(strings.TrimSpace(body))
	if err != nil {
		return nil, nil, fmt.Errorf("%w: the body is not one line of base64", ErrKey)
	}
	raw, ok := bytesOf(string(utf))
	if !ok {
		return nil, nil, fmt.Errorf("%w: not a UTF-8 encoding of byte values", ErrKey)
	}
	r := reader{rest: raw}
	id := KeyID(r.take(len(KeyID{})))
	bits := int(binary.BigEndian.Uint16(r.take(2)))
	xy := r.short()
	d := r.short()
	if r.failed || len(r.rest) > 0 {
		return nil, nil, fmt.Errorf("%w: field lengths do not match the data", ErrKey)
	}
	size, err := sizeOf(bits)
	if err != nil {
		return nil, nil, err
	}
	key, err := size.parsePoint(xy)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrKey, err)
	}
	if want := keyID(xy); id != want {
		return nil, nil, fmt.Errorf("%w: stored ID %v does not match computed ID %v", ErrKey, id, want)
	}
	return &PublicKey{key, size}, d, nil
}

// Encrypt encrypts a session key, or other text with one byte per character
// (docs/design/original-protocol.md §4). The result is the UTF-8 encoding of length · ephemeral public
// point · length · ciphertext. It fails only if rand does, or with an error that wraps [ErrTooLong]
// if plain exceeds [MaxFrame].
func (k *PublicKey) Encrypt(rand io.Reader, plain []byte) (string, error) {
	if len(plain) > MaxFrame {
		return "", fmt.Errorf("%w: %d bytes of plaintext", ErrTooLong, len(plain))
	}
	once, err := k.size.generate(rand)
	if err != nil {
		return "", err
	}
	out := appendShort(nil, point(once.PublicKey()))
	out = binary.BigEndian.AppendUint32(out, uint32(len(plain)))
	start := len(out)
	out = append(out, plain...)
	if err := crypt(once, k.key, out[start:]); err != nil {
		return "", err
	}
	return textOf(out), nil
}

// Decrypt reverses [PublicKey.Encrypt]. The error wraps [ErrCiphertext] if the text is malformed.
// The format has no integrity check, so a ciphertext for another key is not detected.
func (k *PrivateKey) Decrypt(text string) ([]byte, error) {
	if len(text) > MaxFrame {
		return nil, fmt.Errorf("%w: %d bytes, at most %d are allowed", ErrCiphertext, len(text), MaxFrame)
	}
	raw, ok := bytesOf(text)
	if !ok {
		return nil, fmt.Errorf("%w: not a UTF-8 encoding of byte values", ErrCiphertext)
	}
	r := reader{rest: raw}
	xy := r.short()
	length := binary.BigEndian.Uint32(r.take(4))
	if r.failed || uint64(length) != uint64(len(r.rest)) {
		return nil, fmt.Errorf("%w: field lengths do not match the data", ErrCiphertext)
	}
	once, err := k.size.parsePoint(xy)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrCiphertext, err)
	}
	if err := crypt(k.key, once, r.rest); err != nil {
		return nil, err
	}
	return r.rest, nil
}

// crypt encrypts or decrypts text in place. The cipher key is the first 16 bytes of the ECDH shared
// x coordinate, after stripping leading zeros.
func crypt(private *ecdh.PrivateKey, public *ecdh.PublicKey, text []byte) error {
	x, err := private.ECDH(public)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrCiphertext, err)
	}
	x = bytes.TrimLeft(x, "\x00")
	if len(x) > rabbitKey {
		x = x[:rabbitKey]
	}
	newRabbit([rabbitKey]byte(leftPad(x, rabbitKey))).XORKeyStream(text, text)
	return nil
}

// point returns x‖y, with leading zeros stripped and both padded to the length of the longer one.
func point(k *ecdh.PublicKey) []byte {
	xy := k.Bytes()[1:] // skip the uncompressed-point prefix
	x, y := xy[:len(xy)/2], xy[len(xy)/2:]
	for len(x) > 0 && x[0] == 0 && y[0] == 0 {
		x, y = x[1:], y[1:]
	}
	return append(append([]byte{}, x...), y...)
}

// parsePoint parses the output of point and checks that it is on the curve.
func (s *curveSize) parsePoint(xy []byte) (*ecdh.PublicKey, error) {
	half := len(xy) / 2
	if len(xy)%2 != 0 || half > s.bytes {
		return nil, fmt.Errorf("%d bytes is not a valid length for a %d-bit point", len(xy), s.bits)
	}
	raw := append([]byte{4}, leftPad(xy[:half], s.bytes)...)
	key, err := s.curve.NewPublicKey(append(raw, leftPad(xy[half:], s.bytes)...))
	if err != nil {
		return nil, fmt.Errorf("the point is not on the %d-bit curve", s.bits)
	}
	if !bytes.Equal(point(key), xy) {
		return nil, errors.New("the point has leading zeros")
	}
	return key, nil
}

func leftPad(number []byte, length int) []byte {
	out := make([]byte, length)
	copy(out[length-len(number):], number)
	return out
}

func appendShort(dst, part []byte) []byte {
	dst = binary.BigEndian.AppendUint16(dst, uint16(len(part)))
	return append(dst, part...)
}

// A reader consumes fields from a byte slice. Reading past the end returns zeros and sets failed.
type reader struct {
	rest   []byte
	failed bool
}

func (r *reader) take(n int) []byte {
	if n > len(r.rest) {
		r.failed = true
		return make([]byte, n)
	}
	part := r.rest[:n]
	r.rest = r.rest[n:]
	return part
}

func (r *reader) short() []byte { return r.take(int(binary.BigEndian.Uint16(r.take(2)))) }

// textOf interprets raw as Latin-1 and returns it as UTF-8.
func textOf(raw []byte) string {
	out := make([]byte, 0, 2*len(raw))
	for _, c := range raw {
		out = utf8.AppendRune(out, rune(c))
	}
	return string(out)
}

// bytesOf is the inverse of textOf. It returns false if text has characters above U+00FF.
func bytesOf(text string) ([]byte, bool) {
	out := make([]byte, 0, len(text))
	for _, c := range text {
		if c > 0xff { // invalid UTF-8 decodes as U+FFFD
			return nil, false
		}
		out = append(out, byte(c))
	}
	return out, true
}
