package wire

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"log/slog"
)

// The length limits of a session key in characters. Original clients use 172, the base64 of 128
// bytes. The minimum covers the 32 characters of the cipher key and the 8 of the nonce.
const (
	MinSessionKey = aesKey + aesNonce
	MaxSessionKey = 1024
)

const (
	aesKey   = 32 // characters from the front
	aesNonce = 8  // characters from the end
)

// A SessionKey is the text from which both sides of a connection derive their cipher
// (docs/design/original-protocol.md §4). The empty key means no encryption; any other must come from
// [NewSessionKey] or [ParseSessionKey]. It prints as a placeholder to keep it out of logs. Use
// string(k) for the key itself.
type SessionKey string

// ErrSessionKey indicates an invalid session key.
var ErrSessionKey = errors.New("not a session key")

// NewSessionKey generates a key as the original's clients do: the base64 of 128 random bytes, 172
// characters.
func NewSessionKey(rand io.Reader) (SessionKey, error) {
	var random [128]byte
	if _, err := io.ReadFull(rand, random[:]); err != nil {
		return "", fmt.Errorf("session key: %w", err)
	}
	return SessionKey(base64.StdEncoding.EncodeToString(random[:])), nil
}

// ParseSessionKey validates a client's key, which must have [MinSessionKey] to [MaxSessionKey]
// printable ASCII characters. The error wraps [ErrSessionKey] and reveals nothing of the key.
func ParseSessionKey(text []byte) (SessionKey, error) {
	if len(text) < MinSessionKey || len(text) > MaxSessionKey {
		return "", fmt.Errorf("%w: it has %d characters, want %d to %d", ErrSessionKey, len(text), MinSessionKey, MaxSessionKey)
	}
	for i, c := range text {
		if c <= ' ' || c > '~' {
			return "", fmt.Errorf("%w: character %d is not printable ASCII", ErrSessionKey, i)
		}
	}
	return SessionKey(text), nil
}

// Stream returns the cipher for one message or one download: AES-256-CTR with a 64-bit counter
// starting at 0, so every call yields the same key stream. It returns nil for the empty key and
// panics if the key is shorter than [MinSessionKey].
func (k SessionKey) Stream() cipher.Stream {
	if k == "" {
		return nil
	}
	return k.stream(k.block())
}

func (k SessionKey) block() cipher.Block {
	if len(k) < MinSessionKey {
		panic(fmt.Sprintf("wire: a session key of %d characters, want at least %d", len(k), MinSessionKey))
	}
	block, err := aes.NewCipher([]byte(k[:aesKey]))
	if err != nil {
		panic(err) // unreachable: the key length is fixed
	}
	return block
}

func (k SessionKey) stream(block cipher.Block) cipher.Stream {
	var iv [aes.BlockSize]byte // nonce, then counter
	copy(iv[:], k[len(k)-aesNonce:])
	return cipher.NewCTR(block, iv[:])
}

// String returns a placeholder.
func (k SessionKey) String() string {
	if k == "" {
		return "no session key"
	}
	return "session key (hidden)"
}

// GoString returns a placeholder.
func (k SessionKey) GoString() string { return k.String() }

// LogValue returns a placeholder.
func (k SessionKey) LogValue() slog.Value { return slog.StringValue(k.String()) }

// MarshalText returns a placeholder: keys are not stored.
func (k SessionKey) MarshalText() ([]byte, error) { return []byte(k.String()), nil }
