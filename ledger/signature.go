package ledger

import (
	"crypto"
	"crypto/ed25519"
	"crypto/sha512"
	"errors"
	"io"
	"sync"

	"filippo.io/edwards25519"
	"github.com/hdevalence/ed25519consensus"
)

// Signatures are validated according to ZIP 215 (https://zips.z.cash/zip-0215). It settles the edge
// cases that RFC 8032 leaves to implementations, and does so identically for single and batch
// verification. This matters because an entry's validity must not depend on which node checks it,
// or how. Signatures made by crypto/ed25519 are valid under both specifications.

// signatureDomain is prepended to the header before signing, so that a signature made for another
// purpose cannot pass as an entry's (domain separation).
const signatureDomain = "pyvnode/entry/1\n"

// VerifySignature reports whether the origin named in the header signed it.
func (e *Entry) VerifySignature() bool {
	m := messages.Get().(*message)
	defer messages.Put(m)
	return ed25519consensus.Verify(e.Header.Origin[:], m.of(e), e.Signature[:])
}

// CheckSignature returns an [*InvalidError] unless the origin signed the entry.
func (e *Entry) CheckSignature() error {
	if !e.VerifySignature() {
		return invalid(&e.Header, ReasonSignature, "the signature is not the origin's over this header")
	}
	return nil
}

// Signer produces the same signatures as crypto/ed25519, bit for bit (RFC 8032 §5.1.6), in about
// five sixths of the time. That package encodes R twice, and each encoding's field inversion costs
// a sixth of a signature. Signing limits how fast a log can grow. Signer implements [crypto.Signer]
// and is safe for concurrent use.
type Signer struct {
	public crypto.PublicKey // an ed25519.PublicKey
	raw    []byte           // the same key as bytes
	prefix []byte           // hashed with the message to derive the nonce
	secret *edwards25519.Scalar
}

// NewSigner returns a Signer for key, which must be ed25519.PrivateKeySize bytes long.
func NewSigner(key ed25519.PrivateKey) (*Signer, error) {
	if len(key) != ed25519.PrivateKeySize {
		return nil, errors.New("invalid Ed25519 private key length")
	}
	h := sha512.Sum512(key.Seed())
	secret, err := edwards25519.NewScalar().SetBytesWithClamping(h[:32])
	if err != nil {
		return nil, err
	}
	return &Signer{public: key.Public(), raw: key[ed25519.SeedSize:], prefix: h[32:], secret: secret}, nil
}

// Public returns the ed25519.PublicKey.
func (s *Signer) Public() crypto.PublicKey { return s.public }

// Sign signs message deterministically. As with ed25519.PrivateKey, opts.HashFunc() must be 0.
func (s *Signer) Sign(_ io.Reader, message []byte, opts crypto.SignerOpts) ([]byte, error) {
	if opts.HashFunc() != 0 {
		return nil, errors.New("cannot sign a prehashed message with Ed25519")
	}
	var digest [sha512.Size]byte
	h := sha512.New()
	h.Write(s.prefix)
	h.Write(message)
	r, err := edwards25519.NewScalar().SetUniformBytes(h.Sum(digest[:0]))
	if err != nil {
		return nil, err
	}
	signature := append(make([]byte, 0, ed25519.SignatureSize), new(edwards25519.Point).ScalarBaseMult(r).Bytes()...)
	h.Reset()
	h.Write(signature)
	h.Write(s.raw)
	h.Write(message)
	k, err := edwards25519.NewScalar().SetUniformBytes(h.Sum(digest[:0]))
	if err != nil {
		return nil, err
	}
	return append(signature, k.MultiplyAdd(k, s.secret, r).Bytes()...), nil
}

// message is a reusable buffer for the signed bytes.
type message []byte

func (m *message) of(e *Entry) []byte {
	*m = append(append((*m)[:0], signatureDomain...), e.RawHeader...)
	return *m
}

var messages = sync.Pool{New: func() any { return new(message) }}
