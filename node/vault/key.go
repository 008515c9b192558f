package vault

import (
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/chacha20poly1305"
	"golang.org/x/text/unicode/norm"

	"pyvnode/ledger/durable"
)

// Bounds of a new passphrase, in characters. Whoever copies the files can try passphrases for as
// long as he likes.
const (
	MinPassphrase = 12
	MaxPassphrase = 1024
)

// Key opens a vault: a passphrase or the content of a key file. It prints as nothing.
type Key struct {
	passphrase string
	file       []byte // keySize; nil for a passphrase
}

// Format implements [fmt.Formatter].
func (Key) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, private) }

// LogValue implements [slog.LogValuer].
func (Key) LogValue() slog.Value { return slog.StringValue(private) }

// Passphrase returns the key that is a passphrase, in whatever normalisation form of Unicode it was
// typed. The error is [ErrPassphrase].
func Passphrase(text string) (Key, error) {
	text = norm.NFC.String(text)
	if n := utf8.RuneCountInString(text); n < MinPassphrase || n > MaxPassphrase {
		return Key{}, ErrPassphrase
	}
	return Key{passphrase: text}, nil
}

// ReadKeyFile returns the key in a key file, which no other user may be able to read
// ([*durable.PermissionError]) and which must not be kept in the data directory, whose copies would
// open themselves ([ErrKeyFile]).
func ReadKeyFile(path, data string) (Key, error) {
	if err := apart(path, data); err != nil {
		return Key{}, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return Key{}, err
	}
	if err := durable.CheckPrivate(path, info); err != nil {
		return Key{}, err
	}
	raw, err := durable.ReadFile(path, 2*keySize+2)
	key, bad := hex.DecodeString(strings.TrimRight(string(raw), "\r\n"))
	if err != nil && errors.As(err, new(*fs.PathError)) {
		return Key{}, err
	}
	if err != nil || bad != nil || len(key) != keySize {
		return Key{}, fmt.Errorf("%s: %w: it is not a line of %d hex digits", path, ErrKeyFile, 2*keySize)
	}
	return Key{file: key}, nil
}

// CreateKeyFile makes a key file that is not there yet, outside the data directory, and returns its
// key. The error wraps [fs.ErrExist] if there is one, and [ErrKeyFile] for a place in the data
// directory.
func CreateKeyFile(path, data string) (Key, error) {
	if err := apart(path, data); err != nil {
		return Key{}, err
	}
	key := make([]byte, keySize)
	_, _ = rand.Read(key) // never fails
	f, err := durable.CreateNew(path)
	if err != nil {
		return Key{}, err
	}
	f.Mode = 0o600
	if _, err := fmt.Fprintf(f, "%x\n", key); err != nil {
		return Key{}, errors.Join(err, f.Abort())
	}
	return Key{file: key}, f.Commit()
}

// apart refuses a place inside the data directory.
func apart(path, data string) error {
	real := func(path string) string {
		path, _ = filepath.Abs(path) // fails when the working directory is gone; then nothing is found
		if dir, err := filepath.EvalSymlinks(path); err == nil {
			return dir
		}
		if dir, err := filepath.EvalSymlinks(filepath.Dir(path)); err == nil {
			return filepath.Join(dir, filepath.Base(path))
		}
		return path
	}
	rest, err := filepath.Rel(real(data), real(path))
	if err == nil && filepath.IsLocal(rest) {
		return fmt.Errorf("%s: %w: it must be kept apart from the data directory, or every copy of the directory could open the vault", path, ErrKeyFile)
	}
	return nil
}

// The names of the two ways from a key to what wraps the data key.
const (
	byPassphrase = "argon2id"
	byKeyFile    = "key-file"
)

// derivation says how the wrapping key is derived, and stands in the file.
type derivation struct {
	Way     string `json:"key"`
	Memory  uint32 `json:"m,omitempty"` // KiB
	Time    uint32 `json:"t,omitempty"` // passes
	Threads uint8  `json:"p,omitempty"`
	Salt    string `json:"salt"` // hex
}

// recommended is RFC 9106's second choice for argon2id. A vault is opened by a person, now and then:
// a tenth of a second is nothing to him, and much to who guesses.
var recommended = derivation{Way: byPassphrase, Memory: 64 << 10, Time: 3, Threads: 4}

// today is what new vaults cost to open.
var today = recommended

// CheapInTests makes new vaults cost next to nothing to open. Tests call it, which would wait for little else.
func CheapInTests() { today = derivation{Way: byPassphrase, Memory: 8, Time: 1, Threads: 1} }

const (
	keySize  = chacha20poly1305.KeySize
	saltSize = 16

	// Bounds on what a file may ask for.
	maxMemory  = 256 << 10 // KiB, four times what any release has asked for
	maxTime    = 16
	maxThreads = 16
)

// newDerivation returns how the wrapping key of a new file is derived.
func newDerivation(k Key) derivation {
	d := today
	if k.file != nil {
		d = derivation{Way: byKeyFile}
	}
	salt := make([]byte, saltSize)
	_, _ = rand.Read(salt) // never fails
	d.Salt = hex.EncodeToString(salt)
	return d
}

func (d *derivation) check() error {
	salt, err := hex.DecodeString(d.Salt)
	switch {
	case err != nil || len(salt) != saltSize:
		return errors.New("its salt is damaged")
	case d.Way == byKeyFile && d.Memory == 0 && d.Time == 0 && d.Threads == 0:
		return nil
	case d.Way != byPassphrase,
		d.Threads < 1 || d.Threads > maxThreads,
		d.Memory < 8*uint32(d.Threads) || d.Memory > maxMemory,
		d.Time < 1 || d.Time > maxTime:
		return errors.New("its key derivation parameters are out of bounds")
	}
	return nil
}

const keyFileDomain = "pyvnode/vault/key-file/1\n"

// wrapping derives what wraps the data key. The error is [ErrKeyKind].
func (d *derivation) wrapping(k Key) ([]byte, error) {
	salt, err := hex.DecodeString(d.Salt)
	if err != nil {
		return nil, err
	}
	switch {
	case d.Way == byPassphrase && k.file == nil:
		return argon2.IDKey([]byte(k.passphrase), salt, d.Time, d.Memory, d.Threads, keySize), nil
	case d.Way == byKeyFile && k.file != nil:
		return hkdf.Key(sha256.New, k.file, salt, keyFileDomain, keySize)
	case k.file != nil:
		return nil, fmt.Errorf("%w: the vault is opened by a passphrase", ErrKeyKind)
	}
	return nil, fmt.Errorf("%w: the vault is opened by a key file", ErrKeyKind)
}
