package vault

import (
	"bytes"
	"context"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/crypto/chacha20poly1305"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
)

const (
	recoveryFile   = "recovery"
	recoveryDomain = "pyvnode/vault/recovery/1\n"
	recoverySize   = wrappedSize + sha256.Size
	secretSize     = 20 // bytes of a printed secret
)

// Errors of [Recover].
var (
	ErrNoRecoveryKey = problem.New(problem.ClassNotFound, "no-recovery-key", "the vault has no recovery key",
		"changing the passphrase revokes it. Without either, an administrator can set the vault aside and start afresh", problem.Do(problem.SetVaultAside))
	ErrWrongRecoveryKey = problem.New(problem.ClassDenied, "wrong-recovery-key", "this recovery key does not open the vault",
		"check it for typing mistakes. Only the newest one works, but a restored vault needs the one from the time of its backup, "+
			"even if that was used or replaced since")
)

// crockford is Crockford's base32, which omits the letters that are easily misread.
var crockford = base32.NewEncoding("0123456789ABCDEFGHJKMNPQRSTVWXYZ")

// NewSecret returns 160 random bits as text that a person can copy.
func NewSecret() string {
	raw := make([]byte, secretSize)
	_, _ = rand.Read(raw) // never fails
	groups := slices.Collect(slices.Chunk(crockford.AppendEncode(nil, raw), 4))
	return string(bytes.Join(groups, []byte("-")))
}

// recoveryCipher derives a cipher from a recovery key. It ignores case, separators and look-alike letters.
func recoveryCipher(secret string) (cipher.AEAD, error) {
	secret = strings.NewReplacer("O", "0", "I", "1", "L", "1").Replace(strings.ToUpper(compact(secret)))
	key, err := hkdf.Key(sha256.New, []byte(secret), nil, recoveryDomain, keySize)
	if err != nil {
		return nil, err
	}
	return chacha20poly1305.NewX(key)
}

// withRecoverySum appends a checksum. It covers the salt of the vault's key, so a file that is damaged
// or predates a rotation is recognised without any key.
func withRecoverySum(wrapped []byte, file *preamble) []byte {
	sum := sha256.Sum256(append([]byte(file.Salt), wrapped...))
	return slices.Concat(wrapped, sum[:])
}

// NewRecoveryKey returns a secret that opens the vault until the next call, or the next [Vault.Rotate].
func (v *Vault) NewRecoveryKey(ctx context.Context) (string, error) {
	secret := NewSecret()
	aead, err := recoveryCipher(secret)
	if err != nil {
		return "", err
	}
	return secret, v.update(ctx, func() error {
		return durable.WriteFile(v.path(recoveryFile), withRecoverySum(appendSealed(nil, aead, v.wrapping, nil), v.file), 0o600)
	})
}

// readRecovery returns the wrapping key, encrypted with the recovery key.
func (v *Vault) readRecovery() ([]byte, error) {
	file, err := v.loadPreamble()
	if err != nil {
		return nil, err
	}
	raw, err := durable.ReadFile(v.path(recoveryFile), recoverySize)
	if err != nil {
		return nil, replaced(err, fs.ErrNotExist, ErrNoRecoveryKey)
	}
	if len(raw) != recoverySize || !bytes.Equal(raw, withRecoverySum(raw[:wrappedSize], file)) {
		return nil, ErrNoRecoveryKey
	}
	return raw[:wrappedSize], nil
}

// HasRecoveryKey reports whether a recovery key opens a data directory's vault.
func HasRecoveryKey(data string) bool {
	_, err := (&Vault{dir: filepath.Join(data, Dir), anyNetwork: true}).readRecovery()
	return err == nil
}

// Recover gives a vault a new key, and thereby revokes the recovery key. After a crash, either the new
// key works, or both the old key and the recovery key do.
func Recover(ctx context.Context, data string, network ledger.Hash, secret string, next Key) error {
	v, err := in(data, network)
	if err != nil {
		return err
	}
	v.anyNetwork = true
	wrapped, err := v.readRecovery()
	if err != nil {
		return err
	}
	aead, err := recoveryCipher(secret)
	if err != nil {
		return err
	}
	if v.wrapping, err = openSealed(aead, wrapped, nil); err != nil {
		return ErrWrongRecoveryKey
	}

	err = v.refresh()
	if err == nil {
		err = v.bindToNetwork(ctx)
	}
	if err == nil {
		_, err = v.Rotate(ctx, next)
	}
	return errors.Join(err, v.Close())
}

// KeyID identifies the secrets that open a data directory's vault: its passphrase or key file, and its
// recovery key. It changes whenever one of them does, and reveals neither. It is empty if there is no
// readable vault.
func KeyID(data string) string {
	v := &Vault{dir: filepath.Join(data, Dir), anyNetwork: true}
	file, err := v.loadPreamble()
	if err != nil {
		return ""
	}
	return v.keyID(file)
}

func (v *Vault) keyID(file *preamble) string {
	recovery, _ := durable.ReadFile(v.path(recoveryFile), recoverySize) // there may be none
	sum := sha256.Sum256(append([]byte(file.Salt), recovery...))
	return hex.EncodeToString(sum[:8])
}
