package users

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/removals"
)

const (
	// File is the name of the user database in a data directory.
	File = "accounts.json"
	// LockFile is the name of the empty file that is locked during changes.
	LockFile = "accounts.lock"

	fileFormat  = "pyvnode-accounts"
	fileVersion = 1
)

// document is the content of the file.
type document struct {
	Format  string     `json:"format"`
	Version int        `json:"version"`
	Users   []*account `json:"users"`
}

// table is an immutable snapshot of all users.
type table struct {
	users  map[string]*account
	names  []string            // sorted
	tokens map[string]*account // owners by token ID
}

func newTable(users map[string]*account) *table {
	t := &table{users: users, names: slices.Sorted(maps.Keys(users)), tokens: map[string]*account{}}
	for _, u := range users {
		for i := range u.Tokens {
			t.tokens[u.Tokens[i].ID] = u
		}
	}
	return t
}

// parse parses the file's contents. Its errors quote nothing but user names.
func parse(raw []byte) (*table, error) {
	var doc document
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	err := dec.Decode(&doc)
	if err == nil && doc.Format == fileFormat && doc.Version > fileVersion {
		return nil, &durable.NewerError{Version: doc.Version, Known: fileVersion}
	}
	var syntax *json.SyntaxError
	switch {
	case errors.As(err, &syntax):
		return nil, fmt.Errorf("it is not JSON from byte %d on", syntax.Offset)
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return nil, errors.New("it is cut off")
	case err != nil || doc.Format != fileFormat || doc.Version != fileVersion:
		return nil, errors.New("it is not a valid user database")
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("it has trailing data")
	}
	if len(doc.Users) > MaxUsers {
		return nil, ErrTooMany
	}
	users := make(map[string]*account, len(doc.Users))
	initial := 0
	for _, u := range doc.Users {
		if u == nil {
			return nil, errors.New("it is not a valid user database")
		}
		if err := u.check(); err != nil {
			return nil, err
		}
		if users[u.Name] != nil {
			return nil, fmt.Errorf("user %q is in it twice", u.Name)
		}
		u.migrate()
		if users[u.Name] = u; u.Flags.Has(Initial) {
			initial++
		}
	}
	if initial > 1 {
		return nil, errors.New("there are two initial users in it")
	}
	return newTable(users), nil
}

// encode returns the file's contents: one user per line, sorted by name.
func (t *table) encode() ([]byte, error) {
	if len(t.users) > MaxUsers {
		return nil, ErrTooMany
	}
	var out bytes.Buffer
	fmt.Fprintf(&out, "{%q:%q,%q:%d,%q:[", "format", fileFormat, "version", fileVersion, "users")
	for i, name := range t.names {
		if i > 0 {
			out.WriteByte(',')
		}
		line, err := json.Marshal(t.users[name])
		if err != nil {
			return nil, err
		}
		out.WriteByte('\n')
		out.Write(line)
	}
	out.WriteString("\n]}\n")
	if out.Len() > MaxFile {
		return nil, ErrTooMany
	}
	return out.Bytes(), nil
}

// file is the user file and its cached contents.
type file struct {
	dir  string        // absolute
	turn chan struct{} // semaphore, held while this process changes the file
	// write is durable.WriteFile, except in tests that inject failures.
	write func(file string, data []byte, mode fs.FileMode) error

	mu    sync.Mutex // guards the fields below
	table *table
	info  fs.FileInfo // of the file that table was read from; nil if it is missing
	// held keeps that file open so that its inode cannot be reused, which makes inode, time and
	// size a reliable identity. It is nil on Windows, where an open file cannot be replaced and
	// file IDs are unique.
	held *os.File
}

func newFile(dir string) (*file, error) {
	dir, err := filepath.Abs(dir) // see durable.Lock
	return &file{dir: dir, turn: make(chan struct{}, 1), write: durable.WriteFile, table: newTable(nil)}, err
}

func (f *file) path() string { return filepath.Join(f.dir, File) }

// close releases the file. f remains usable.
func (f *file) close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.keep(newTable(nil), nil, nil)
}

// keep replaces the cache and closes the previously held file.
func (f *file) keep(t *table, info fs.FileInfo, held *os.File) (err error) {
	if f.held != nil {
		err = f.held.Close()
	}
	f.table, f.info, f.held = t, info, held
	return err
}

// current returns the current users, rereading the file only if it has changed.
func (f *file) current() (*table, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	info, err := os.Stat(f.path())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		_ = f.keep(newTable(nil), nil, nil) // opened for reading only
		return f.table, nil
	case err != nil:
		return nil, err
	case f.info != nil && os.SameFile(info, f.info) && info.ModTime().Equal(f.info.ModTime()) && info.Size() == f.info.Size():
		return f.table, durable.CheckPrivate(f.path(), info)
	}
	if err := f.read(); err != nil {
		return nil, err
	}
	return f.table, nil
}

func (f *file) read() (err error) {
	in, err := os.Open(f.path())
	if err != nil {
		return err
	}
	defer func() {
		if in != nil {
			_ = in.Close() // opened for reading only
		}
	}()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	if err := durable.CheckPrivate(f.path(), info); err != nil {
		return err
	}
	if info.Size() > MaxFile {
		return &FileError{f.path(), fmt.Sprintf("it is longer than %d bytes", MaxFile)}
	}
	raw, err := io.ReadAll(io.LimitReader(in, MaxFile))
	if err != nil {
		return err
	}
	t, err := parse(raw)
	if err != nil {
		if errors.As(err, new(*durable.NewerError)) {
			return fmt.Errorf("%s: %w", f.path(), err)
		}
		return &FileError{f.path(), err.Error()}
	}
	held := in
	if in = nil; runtime.GOOS == "windows" {
		in, held = held, nil
	}
	_ = f.keep(t, info, held)
	return nil
}

// change calls do with the current users under an exclusive lock, and durably writes the result. If
// do returns an error, nothing is written.
func (f *file) change(ctx context.Context, do func(users map[string]*account) error) (err error) {
	select {
	case f.turn <- struct{}{}:
		defer func() { <-f.turn }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if err := durable.MkdirAll(f.dir); err != nil {
		return err
	}
	unlock, err := durable.Lock(ctx, filepath.Join(f.dir, LockFile))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	before, err := f.current()
	if err != nil {
		return err
	}
	users := maps.Clone(before.users)
	if users == nil {
		users = map[string]*account{}
	}
	if err := do(users); err != nil {
		return err
	}
	raw, err := newTable(users).encode()
	if err != nil {
		return err
	}
	if err := f.write(f.path(), raw, 0o600); err != nil {
		return err
	}

	for name, was := range before.users {
		if was.losesAccess(users[name]) {
			return removals.Note(f.dir)
		}
	}
	return nil
}

// losesAccess reports whether a change deletes or disables an account, takes a role or a valid token from it,
// or replaces its password or second factor. now is the changed account, or nil.
func (u *account) losesAccess(now *account) bool {
	if now == nil {
		return true
	}
	isRevoked := func(old token) bool {
		isKept := slices.ContainsFunc(now.Tokens, func(t token) bool { return t.ID == old.ID })
		return !isKept && old.Ends.After(time.Now())
	}
	isDisabled := now.Flags.Has(Disabled) && !u.Flags.Has(Disabled)
	lostRoles := u.user().Roles() &^ now.user().Roles()
	hasNewPassword := now.Password != u.Password && now.Generation != u.Generation // A rehash keeps the generation.
	lostFactor := u.Second != nil && (now.Second == nil || now.Second.Secret != u.Second.Secret)
	return isDisabled || lostRoles != 0 || hasNewPassword || lostFactor || slices.ContainsFunc(u.Tokens, isRevoked)
}

// CheckFile reports damage to the [File] at path.
func CheckFile(path string) error {
	raw, err := durable.ReadFile(path, MaxFile)
	if err != nil {
		return err
	}
	if _, err := parse(raw); err != nil {
		return &FileError{path, err.Error()}
	}
	return nil
}
