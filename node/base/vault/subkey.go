package vault

import (
	"crypto/cipher"
	"crypto/rand"
	"errors"
	"io/fs"
	"slices"

	"golang.org/x/crypto/chacha20poly1305"

	"pyvnode/ledger/durable"
)

const wrappedSize = frameExtra + keySize

// subkey names a file with a random key that the vault's key wraps. Subkeys encrypt the stores that
// are left out of backups.
type subkey struct{ file, domain string }

var (
	outboxKey = subkey{outboxKeyFile, outboxHeader}
	codesKey  = subkey{codesKeyFile, "pyvnode/vault/codes/1\n"}
)

// cipher returns the subkey's cipher. It creates a missing key, unless data was encrypted with it.
func (k subkey) cipher(v *Vault, used bool) (cipher.AEAD, error) {
	key, err := k.read(v)
	if errors.Is(err, fs.ErrNotExist) {
		if used {
			return nil, v.damaged(k.file, errors.New("it is missing"))
		}
		key = make([]byte, keySize)
		_, _ = rand.Read(key) // never fails
		err = k.write(v, key, v.wrapping)
	}
	if err != nil {
		return nil, err
	}
	defer clear(key)
	return chacha20poly1305.NewX(key)
}

// read unwraps the key. During a rotation the file holds it twice.
func (k subkey) read(v *Vault) ([]byte, error) {
	raw, err := durable.ReadFile(v.path(k.file), 2*wrappedSize)
	if err != nil {
		return nil, err
	}
	aead, err := chacha20poly1305.NewX(v.wrapping)
	if err != nil {
		return nil, err
	}
	for wrapped := range slices.Chunk(raw, wrappedSize) {
		if key, err := openSealed(aead, wrapped, []byte(k.domain)); err == nil {
			return key, nil
		}
	}
	return nil, v.damaged(k.file, errors.New("the vault's key does not open it"))
}

func (k subkey) write(v *Vault, key []byte, wrappings ...[]byte) error {
	var raw []byte
	for _, wrapping := range wrappings {
		aead, err := chacha20poly1305.NewX(wrapping)
		if err != nil {
			return err
		}
		raw = appendSealed(raw, aead, key, []byte(k.domain))
	}
	return durable.WriteFile(v.path(k.file), raw, 0o600)
}

// rewrap calls rotate, which changes the vault's wrapping key to next. Meanwhile both keys unwrap the
// subkey, so that it survives a crash at any point.
func (k subkey) rewrap(v *Vault, next []byte, rotate func() error) error {
	key, err := k.read(v)
	if errors.Is(err, fs.ErrNotExist) {
		return rotate()
	}
	if err != nil {
		return err
	}
	defer clear(key)
	if err := k.write(v, key, v.wrapping, next); err != nil {
		return err
	}
	if err := rotate(); err != nil {
		return err
	}
	return k.write(v, key, next)
}

// appendSealed appends a random nonce and the encrypted plaintext.
func appendSealed(to []byte, aead cipher.AEAD, plain, additional []byte) []byte {
	nonce := make([]byte, aead.NonceSize())
	_, _ = rand.Read(nonce) // never fails
	return aead.Seal(append(to, nonce...), nonce, plain, additional)
}

// openSealed reverses appendSealed.
func openSealed(aead cipher.AEAD, sealed, additional []byte) ([]byte, error) {
	if len(sealed) < frameExtra {
		return nil, errCutFrame
	}
	return aead.Open(nil, sealed[:aead.NonceSize()], sealed[aead.NonceSize():], additional)
}
