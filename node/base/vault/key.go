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
	"testing"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/chacha20poly1305"
	"golang.org/x/text/unicode/norm"

	"pyvnode/ledger/durable"
)

// Length limits for a new passphrase, in characters. Anyone who copies the files can guess
// passphrases offline.
const (
	MinPassphrase = 12
	MaxPassphrase = 1024
)

// Key opens a vault. It is a passphrase or the content of a key file, and is redacted when printed.
type Key struct {
	passphrase string
	file       []byte // keySize bytes; nil for a passphrase
}

// Format implements [fmt.Formatter].
func (Key) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, private) }

// LogValue implements [slog.LogValuer].
func (Key) LogValue() slog.Value { return slog.StringValue(private) }

// Export returns the secret, for handing the key to the running node. [ImportKey] reverses it.
func (k Key) Export() (passphrase string, file []byte) { return k.passphrase, k.file }

// ImportKey returns the key whose secret [Key.Export] returned.
func ImportKey(passphrase string, file []byte) (Key, error) {
	switch len(file) {
	case 0:
		return Passphrase(passphrase)
	case keySize:
		return Key{file: file}, nil
	}
	return Key{}, ErrKeyFile
}

// Passphrase returns the key for a passphrase, normalised to Unicode NFC. The error is
// [ErrPassphrase].
func Passphrase(text string) (Key, error) {
	text = norm.NFC.String(text)
	if n := utf8.RuneCountInString(text); n < MinPassphrase || n > MaxPassphrase {
		return Key{}, ErrPassphrase
	}
	return Key{passphrase: text}, nil
}

// ReadKeyFile reads a key file. The file must not be readable by other users
// ([*durable.PermissionError]) or lie inside the data directory, where it would be copied along
// with the vault ([ErrKeyFile]).
func ReadKeyFile(path, data string) (Key, error) {
	if err := checkOutside(path, data); err != nil {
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

// CreateKeyFile creates a new key file outside the data directory and returns its key. The error
// wraps [fs.ErrExist] if the file exists, and [ErrKeyFile] if the path is inside the data
// directory.
func CreateKeyFile(path, data string) (Key, error) {
	if err := checkOutside(path, data); err != nil {
		return Key{}, err
	}
	key := make([]byte, keySize)
	_, _ = rand.Read(key) // never fails
	f, err := durable.CreateNew(path, durable.Private)
	if err != nil {
		return Key{}, err
	}
	if _, err := fmt.Fprintf(f, "%x\n", key); err != nil {
		return Key{}, errors.Join(err, f.Abort())
	}
	return Key{file: key}, f.Commit()
}

// checkOutside rejects a path inside the data directory.
func checkOutside(path, data string) error {
	real := func(path string) string {
		path, _ = filepath.Abs(path) // fails only if the working directory is gone, and then so does opening the file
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

// The two methods of deriving the wrapping key.
const (
	byPassphrase = "argon2id"
	byKeyFile    = "key-file"
)

// derivation holds the key derivation parameters, as stored in the file header.
type derivation struct {
	Way     string `json:"key"`
	Memory  uint32 `json:"m,omitempty"` // KiB
	Time    uint32 `json:"t,omitempty"` // passes
	Threads uint8  `json:"p,omitempty"`
	Salt    string `json:"salt"` // hex
}

// recommended is the second recommended argon2id option of RFC 9106. It takes about 0.1 s, which is
// negligible for a person opening a vault but expensive for an attacker guessing passphrases.
var recommended = derivation{Way: byPassphrase, Memory: 64 << 10, Time: 3, Threads: 4}

// defaultDerivation is used for new vaults.
var defaultDerivation = recommended

// CheapInTests minimises the key derivation cost of new vaults, which would otherwise dominate test
// time. It panics outside tests.
func CheapInTests() {
	if !testing.Testing() {
		panic("vault: CheapInTests called outside a test")
	}
	defaultDerivation = derivation{Way: byPassphrase, Memory: 8, Time: 1, Threads: 1}
}

const (
	keySize  = chacha20poly1305.KeySize
	saltSize = 16

	// Limits on the parameters that a file may request.
	maxMemory  = 256 << 10 // KiB, four times what any release has asked for
	maxTime    = 16
	maxThreads = 16
)

// newDerivation returns derivation parameters with a fresh salt for a new file.
func newDerivation(k Key) derivation {
	d := defaultDerivation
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

// wrapping derives the key that wraps the data key. The error is [ErrKeyKind].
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
