package sealed

import (
	"crypto/sha512"
	"encoding/binary"
	"errors"
	"io"
)

// scalars derives uniform random scalars from a stream, using 64 bytes for each.
type scalars struct{ from io.Reader }

func (s scalars) next() (*scalar, error) {
	var wide [64]byte
	if _, err := io.ReadFull(s.from, wide[:]); err != nil {
		return nil, errors.New("no randomness: " + err.Error())
	}
	return reduce(wide[:]), nil
}

// hedgedReader is an endless stream of hedged randomness: it is unpredictable as long as either the
// random input or the secret is. Reusing a nonce in two signatures reveals the key, and a weak
// generator could cause that. Block i is
//
//	SHA-512(randomness (32 bytes) ‖ secret ‖ purpose ‖ i (8 bytes, big-endian))
type hedgedReader struct {
	input []byte
	count uint64
	rest  []byte
}

// newHedged seeds a stream with 32 bytes from random.
func newHedged(random io.Reader, secret []byte, purpose []byte) (*hedgedReader, error) {
	input := make([]byte, 32, 32+len(secret)+len(purpose)+8)
	if _, err := io.ReadFull(random, input); err != nil {
		return nil, errors.New("no randomness: " + err.Error())
	}
	return &hedgedReader{input: append(append(input, secret...), purpose...)}, nil
}

// Read implements [io.Reader]. It never fails.
func (h *hedgedReader) Read(p []byte) (int, error) {
	if len(h.rest) == 0 {
		block := sha512.Sum512(binary.BigEndian.AppendUint64(h.input, h.count))
		h.rest = block[:]
		h.count++
	}
	n := copy(p, h.rest)
	h.rest = h.rest[n:]
	return n, nil
}
