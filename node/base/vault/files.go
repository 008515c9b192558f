package vault

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/google/uuid"
	"golang.org/x/crypto/chacha20poly1305"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
)

const (
	// MaxFile is the maximum size of a stored file in bytes.
	MaxFile = 20 << 20

	filesDir      = "files"
	fileUnit      = 16 << 10 // a file's plaintext is padded to a multiple of this
	maxStoredFile = MaxFile + fileUnit + frameExtra
	fileDomain    = "pyvnode/vault/file/1\n"
)

// ErrNoFile indicates that the vault has an entry for a file, but not the file.
var ErrNoFile = problem.New(problem.ClassNotFound, "no-such-file", "the file is not on this computer", "restore it from a backup, or ask the treasurer who attached it")

// NewFile returns the entry for a file. The entry's number is the file's SHA-256, so its commitment
// is a salted hash of the file's name and content.
func NewFile(ballot, name string, content []byte) Entry {
	e := NewEntry(ballot, Person{Name: Clean(name), Number: fileDigest(content)})
	_, _ = rand.Read(e.FileKey[:]) // never fails
	return e
}

func fileDigest(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:])
}

// HasFile reports whether the entry was stored with a file.
func (e *Entry) HasFile() bool { return e.FileKey != Salt{} }

// Describes reports whether p is the entry of a file with the given content; see [NewFile].
func (p *Person) Describes(content []byte) bool { return p.Number == fileDigest(content) }

func (v *Vault) filePath(id uuid.UUID) string { return filepath.Join(v.dir, filesDir, id.String()) }

func (v *Vault) writeFile(id uuid.UUID, sealed []byte) error {
	if err := durable.MkdirAll(v.path(filesDir)); err != nil {
		return err
	}
	return durable.WriteFile(v.filePath(id), sealed, 0o600)
}

// PutFile stores an entry from [NewFile] with its content. Forgetting the entry erases the file.
func (v *Vault) PutFile(ctx context.Context, e Entry, content []byte) error {
	if len(content) > MaxFile {
		return errTooLarge
	}
	aead, err := chacha20poly1305.NewX(e.FileKey[:])
	if err != nil {
		return err
	}
	plain := make([]byte, (framed+len(content)+fileUnit-1)/fileUnit*fileUnit)
	defer clear(plain)
	binary.BigEndian.PutUint32(plain, uint32(len(content)))
	copy(plain[framed:], content)
	// The file comes first: a crash then leaves only a file that nobody can decrypt.
	err = v.update(ctx, func() error { return v.writeFile(e.ID, appendSealed(nil, aead, plain, []byte(fileDomain))) })
	if err != nil {
		return err
	}
	if _, err := v.Put(ctx, e); err != nil {
		return errors.Join(err, v.removeFiles([]uuid.UUID{e.ID}))
	}
	return nil
}

// ReadFile returns an entry's file, after checking it against the entry's SHA-256. It returns
// [ErrNoFile] if there is none.
func (v *Vault) ReadFile(e Entry) ([]byte, error) {
	raw, err := durable.ReadFile(v.filePath(e.ID), maxStoredFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNoFile
	}
	if err != nil {
		return nil, err
	}
	return v.decryptFile(e, raw)
}

// decryptFile decrypts an entry's file in place.
func (v *Vault) decryptFile(e Entry, raw []byte) ([]byte, error) {
	aead, err := chacha20poly1305.NewX(e.FileKey[:])
	if err != nil {
		return nil, err
	}
	if len(raw) >= frameExtra+framed {
		nonce, sealed := raw[:aead.NonceSize()], raw[aead.NonceSize():]
		if plain, err := aead.Open(sealed[:0], nonce, sealed, []byte(fileDomain)); err == nil {
			size, rest := int64(binary.BigEndian.Uint32(plain)), plain[framed:]
			if size <= int64(len(rest)) && e.Person.Describes(rest[:size]) {
				return rest[:size], nil
			}
		}
	}
	return nil, v.damaged(filepath.Join(filesDir, e.ID.String()), errBadFrame)
}

func (v *Vault) removeFiles(ids []uuid.UUID) (err error) {
	for _, id := range ids {
		if failed := os.Remove(v.filePath(id)); !errors.Is(failed, fs.ErrNotExist) {
			err = errors.Join(err, failed)
		}
	}
	return err
}
