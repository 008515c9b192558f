// Package identity stores a node's Ed25519 key, and the key that is to replace it.
//
// This package is internal to pyvnode, and can change with every release.
package identity

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// File is the name of the node's key in its data directory: an Ed25519 key in PKCS #8 and
// PEM (RFC 8410, RFC 7468), compatible with openssl. Anyone who has the file can write in the
// node's name.
const File = "identity.pem"

const (
	identityBlock = "PRIVATE KEY"
	maxIdentity   = 16 << 10
)

// ErrMissing means that a data directory has no key.
var ErrMissing error = noIdentity{}

type noIdentity struct{}

func (noIdentity) Error() string { return "this node has no key to sign with" }

// Explain implements [problem.Explained].
func (noIdentity) Explain() *problem.Problem {
	return &problem.Problem{Class: problem.ClassDenied, Reason: "no-identity",
		Hint: "put the node's key back from a backup, or make a new one", ToDo: problem.Do(problem.CreateIdentity)}
}

// Error reports an invalid key file.
type Error struct {
	Path   string
	Detail string
}

func (e *Error) Error() string {
	return fmt.Sprintf("%s is not a usable key: %s", e.Path, e.Detail)
}

// Explain implements [problem.Explained].
func (e *Error) Explain() *problem.Problem {
	return &problem.Problem{
		Class:  problem.ClassBad,
		Reason: "bad-identity",
		Hint:   "put the node's own key back from a backup; reading needs no key",
	}
}

// Read reads the node's key. It may return [ErrMissing], a [*durable.PermissionError] or
// an [*Error].
func Read(dir string) (ed25519.PrivateKey, error) { return readKey(dir, File) }

// ReadFile is like [Read] for a copy of a key under any name.
func ReadFile(file string) (ed25519.PrivateKey, error) { return readKey(filepath.Split(file)) }

func readKey(dir, name string) (ed25519.PrivateKey, error) {
	file := filepath.Join(dir, name)
	f, err := os.Open(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w", file, ErrMissing)
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if err := durable.CheckPrivate(file, info); err != nil {
		return nil, err
	}
	raw, err := io.ReadAll(io.LimitReader(f, maxIdentity+1))
	if err != nil {
		return nil, err
	}
	key, err := parseIdentity(raw)
	if err != nil {
		return nil, &Error{Path: file, Detail: err.Error()}
	}
	return key, nil
}

// CheckFile reports damage to a key file, whatever its permissions.
func CheckFile(path string) error {
	raw, err := durable.ReadFile(path, maxIdentity)
	if err != nil {
		return err
	}
	if _, err := parseIdentity(raw); err != nil {
		return &Error{Path: path, Detail: err.Error()}
	}
	return nil
}

func parseIdentity(raw []byte) (ed25519.PrivateKey, error) {
	if len(raw) > maxIdentity {
		return nil, fmt.Errorf("larger than %d bytes", maxIdentity)
	}
	if what, hint := record.ForeignForm(raw); what != "" {
		return nil, fmt.Errorf("it is %s; %s", what, hint)
	}
	block, rest := pem.Decode(record.TrimMark(raw))
	switch {
	case block == nil:
		return nil, errors.New("no PEM block in it")
	case block.Type != identityBlock:
		return nil, fmt.Errorf("holds %q, want %q, unencrypted", block.Type, identityBlock)
	}
	if next, _ := pem.Decode(rest); next != nil {
		return nil, errors.New("more than one key in it")
	}
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return nil, errors.New("damaged, or not PKCS #8") // x509's own error is about ASN.1 details
	}
	key, ok := parsed.(ed25519.PrivateKey)
	if !ok {
		return nil, errors.New("it holds a key of another type, want Ed25519: openssl genpkey -algorithm ed25519")
	}
	return key, nil
}

// Create generates the node's key in dir, creating the directory if necessary. An existing
// key is never overwritten: it is returned with created set to false.
func Create(dir string, rand io.Reader) (key ed25519.PrivateKey, created bool, err error) {
	if key, created, err = createKey(dir, File, rand); created && err == nil {
		err = forgetID(dir)
	}
	return key, created, err
}

func createKey(dir, name string, rand io.Reader) (key ed25519.PrivateKey, created bool, err error) {
	if err := durable.MkdirAll(dir); err != nil {
		return nil, false, err
	}
	if key, err := readKey(dir, name); !errors.Is(err, ErrMissing) {
		return key, false, err
	}
	_, key, err = ed25519.GenerateKey(rand)
	if err != nil {
		return nil, false, err
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, false, err
	}
	// Unlike a rename, a hard link never replaces a key that another process created meanwhile.
	file := filepath.Join(dir, name)
	fresh := file + ".new"
	if err := durable.WriteFile(fresh, pem.EncodeToMemory(&pem.Block{Type: identityBlock, Bytes: der}), 0o600); err != nil {
		return nil, false, err
	}
	err = os.Link(fresh, file)
	if err == nil || errors.Is(err, fs.ErrExist) {
		created = err == nil
		err = os.Remove(fresh)
	} else if _, missing := os.Lstat(file); errors.Is(missing, fs.ErrNotExist) { // a file system without hard links
		created, err = true, durable.Rename(fresh, file)
	}
	if err != nil {
		return nil, false, err
	}
	if err := durable.SyncDir(dir); err != nil {
		return nil, false, err
	}
	key, err = readKey(dir, name) // reread it, in case two processes raced
	return key, created, err
}
