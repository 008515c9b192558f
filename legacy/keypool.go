package legacy

import (
	crand "crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"pyvnode/ledger/durable"
	"pyvnode/legacy/dataroot"
	"pyvnode/legacy/wire"
)

// DirName is the name of the adapter directory inside a node's data directory. It is laid out like
// the original's data directory (docs/design/original-protocol.md §9).
const DirName = "legacy"

// Key locations in the adapter directory. The two files of a pair share a base name.
const (
	publicDir  = "keys"
	publicExt  = ".pub"
	privateDir = "private"
	privateExt = ".pem"
)

// ErrKeyReadable indicates that other users of this machine can read a private key.
var ErrKeyReadable = errors.New("can be read by other users of this machine")

// ErrTooManyKeys indicates that a pool has, or would have, more than [dataroot.MaxKeys] pairs.
var ErrTooManyKeys = fmt.Errorf("more than %d key pairs", dataroot.MaxKeys)

// KeyFileError reports an unusable key file. It wraps [wire.ErrKey], [ErrKeyReadable] or a file
// system error.
type KeyFileError struct {
	Path string
	Err  error
}

func (e *KeyFileError) Error() string { return e.Path + ": " + e.Err.Error() }

func (e *KeyFileError) Unwrap() error { return e.Err }

// A KeyPool holds a server's key pairs. The server answers each akey command with a random one
// (docs/design/original-protocol.md §4). A KeyPool is safe for concurrent use.
type KeyPool struct {
	keys []*wire.PrivateKey
}

// OpenKeyPool reads all private keys in an adapter directory. If there are none, it generates one
// of [wire.DefaultKeyBits]. It returns a [*KeyFileError] for a key file that is invalid or readable
// by others, and ignores files with other extensions.
func OpenKeyPool(dir string) (*KeyPool, error) {
	names, err := keyNames(dir)
	if err != nil {
		return nil, err
	}
	if len(names) == 0 {
		k, err := GenerateKey(dir, wire.DefaultKeyBits)
		if err != nil {
			return nil, err
		}
		return &KeyPool{[]*wire.PrivateKey{k}}, nil
	}
	p := new(KeyPool)
	for _, name := range names {
		k, err := readPrivateKey(dir, name)
		if err != nil {
			return nil, err
		}
		p.keys = append(p.keys, k)
	}
	return p, nil
}

// CheckKeys returns a [*KeyFileError] if a private key in an adapter directory is damaged.
func CheckKeys(dir string) error {
	names, err := keyNames(dir)
	for _, name := range names {
		if _, err := readPrivateKey(dir, name); err != nil && !errors.Is(err, ErrKeyReadable) {
			return err
		}
	}
	return err
}

// Len returns the number of key pairs, at least 1.
func (p *KeyPool) Len() int { return len(p.keys) }

// Pick returns a random key pair.
func (p *KeyPool) Pick() *wire.PrivateKey { return p.keys[rand.IntN(len(p.keys))] }

// KeyFiles returns the paths of the two files of a key pair.
func KeyFiles(dir string, id wire.KeyID) (public, private string) {
	return filepath.Join(dir, publicDir, id.String()+publicExt), filepath.Join(dir, privateDir, id.String()+privateExt)
}

// GenerateKey generates a key pair of 256, 384 or 521 bits and stores it durably in an adapter
// directory, which it creates if necessary. The error wraps [wire.ErrKey] for other sizes and
// [ErrTooManyKeys] if the pool is full.
func GenerateKey(dir string, bits int) (*wire.PrivateKey, error) {
	names, err := keyNames(dir)
	if err != nil {
		return nil, err
	}
	if len(names) >= dataroot.MaxKeys {
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, privateDir), ErrTooManyKeys)
	}
	k, err := wire.GenerateKey(crand.Reader, bits)
	if err != nil {
		return nil, err
	}
	for _, sub := range []string{privateDir, publicDir} {
		if err := durable.MkdirAll(filepath.Join(dir, sub)); err != nil {
			return nil, err
		}
	}
	// Write the private key first: it contains both halves, and the public key is useless without
	// it.
	public, private := KeyFiles(dir, k.ID())
	if err := durable.WriteFile(private, []byte(k.Text()), 0o600); err != nil {
		return nil, err
	}
	if err := durable.WriteFile(public, []byte(k.Public().Text()), 0o644); err != nil {
		return nil, err
	}
	return k, durable.SyncDir(filepath.Dir(filepath.Clean(dir)))
}

// keyNames lists the private key files. A missing directory is treated as empty.
func keyNames(dir string) ([]string, error) {
	entries, err := os.ReadDir(filepath.Join(dir, privateDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var names []string
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), privateExt) {
			names = append(names, e.Name())
		}
	}
	if len(names) > dataroot.MaxKeys {
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, privateDir), ErrTooManyKeys)
	}
	return names, nil
}

func readPrivateKey(dir, name string) (*wire.PrivateKey, error) {
	path := filepath.Join(dir, privateDir, name)
	bad := func(err error) (*wire.PrivateKey, error) { return nil, &KeyFileError{Path: path, Err: err} }
	f, err := os.Open(path)
	if err != nil {
		return nil, err // already names the file
	}
	defer func() { _ = f.Close() }()
	if readable, err := othersCanRead(f); err != nil {
		return nil, err
	} else if readable {
		return bad(ErrKeyReadable)
	}
	text, err := io.ReadAll(io.LimitReader(f, wire.MaxKeyText+1))
	if err != nil {
		return nil, err
	}
	k, err := wire.ParsePrivateKey(string(text))
	if err != nil {
		return bad(err)
	}
	return k, nil
}

// othersCanRead reports whether the modes of a file and its directory let other users read it. Both
// matter, because the original creates world-readable files in a private directory.
func othersCanRead(f *os.File) (bool, error) {
	if runtime.GOOS == "windows" { // no permission bits
		return false, nil
	}
	file, err := f.Stat()
	if err != nil {
		return false, err
	}
	dir, err := os.Stat(filepath.Dir(f.Name()))
	if err != nil {
		return false, err
	}
	return file.Mode().Perm()&0o077 != 0 && dir.Mode().Perm()&0o077 != 0, nil
}
